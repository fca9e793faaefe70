// Computes the Adler-32 checksum that protects snapshots and transaction log records. The checksum consists of two 16-bit
// sums: the low half is 1 plus the sum of all bytes, and the high half adds up the low half after each byte.

/** The checksum of no bytes. */
export const initialChecksum = 1;
const modulus = 65_521;
/** The number of bytes passed to zlib per call. Each call sets up a stream, which would dominate the cost of smaller blocks. */
export const checksumBlockBytes = 1024 ** 2;
/** From this size on, zlib is up to ten times faster despite the cost of the call. */
const minBytesForZlib = 16 * 1024;
/** The sums are reduced by the modulus after this many bytes, before they can overflow 31 bits. */
const bytesBetweenReductions = 3_800;
/** Room for the headers and the trailer that zlib adds to a block, so that its output fits one buffer. */
const zlibOverheadBytes = 1024;

/** @param previousChecksum the checksum of the preceding bytes */
export function adler32(
  bytes: Uint8Array,
  previousChecksum = initialChecksum,
  start = 0,
  end = bytes.length,
): number {
  let checksum = previousChecksum;
  let at = start;
  while (end - at >= minBytesForZlib) {
    const blockEnd = Math.min(end, at + checksumBlockBytes);
    checksum = addByZlib(checksum, bytes.subarray(at, blockEnd));
    at = blockEnd;
  }
  return addBytes(checksum, bytes, at, end);
}

function addBytes(previousChecksum: number, bytes: Uint8Array, start: number, end: number): number {
  let high = previousChecksum >>> 16;
  let low = previousChecksum & 0xffff;
  let at = start;
  while (at < end) {
    const batchEnd = Math.min(at + bytesBetweenReductions, end);
    for (; at < batchEnd; at += 1) {
      // `| 0` keeps the sums in V8's fast 32-bit integer arithmetic.
      low = (low + (bytes[at] ?? 0)) | 0;
      high = (high + low) | 0;
    }
    low %= modulus;
    high %= modulus;
  }
  return high * 65_536 + low;
}

/** Node exposes this checksum only as the trailer of a zlib stream, written here without compression. */
function addByZlib(previousChecksum: number, bytes: Uint8Array): number {
  const { deflateSync } = process.getBuiltinModule('node:zlib');
  // The default window and hash table take longer to allocate than the block takes to sum.
  const written = deflateSync(bytes, {
    level: 0,
    windowBits: 9,
    memLevel: 1,
    chunkSize: checksumBlockBytes + zlibOverheadBytes,
  });
  const checksum = written.readUInt32BE(written.length - 4);
  // Frees the memory immediately, so that the next block reuses it.
  written.buffer.transfer(0);
  // zlib summed this block from the initial state (high 0, low 1). Combine that with `previousChecksum`, as
  // adler32_combine does: starting from there raises the low sum by `lowIncrease`, and the high sum by that amount for
  // every byte. Adding the modulus keeps `lowIncrease` from being negative.
  const lowIncrease = (previousChecksum & 0xffff) + modulus - 1;
  const high = ((previousChecksum >>> 16) + (checksum >>> 16) + lowIncrease * bytes.length) % modulus;
  const low = (lowIncrease + (checksum & 0xffff)) % modulus;
  return high * 65_536 + low;
}
