// Decompresses the formats of `snapshot.compression.method`: gzip, and the block stream of snappy-java.
import { createRequire } from 'node:module';
import type * as minizlib from 'minizlib';
import { FormatError, type Input, type Parser } from './scanner.ts';

/** The path of the bundled package, defined by the build. */
declare const MINIZLIB: string | undefined;

type Write = (chunk: Buffer) => void;

/** Deflate expands at most a thousandfold, so this bounds the memory of one step. */
const gzipStepBytes = 16 * 1024;

/** Node's own zlib streams are asynchronous. The package is loaded on demand, because few volumes need it. */
export function* gunzip(input: Input, write: Write): Parser<void> {
  const { Gunzip }: typeof minizlib = createRequire(import.meta.url)(
    typeof MINIZLIB === 'string' ? MINIZLIB : 'minizlib',
  );
  const stream = new Gunzip({});
  let failure: unknown;
  stream.on('error', (error) => {
    failure = error;
  });
  stream.on('data', write);
  try {
    while (!failure && (yield* input.fill(1)))
      stream.write(input.take(Math.min(gzipStepBytes, input.end - input.at)));
    if (!failure) stream.end();
  } finally {
    stream.close();
  }
  if (failure) throw new FormatError('its gzip stream is corrupt or truncated', { cause: failure });
}

export const snappyMagic = Buffer.from('\x82SNAPPY\0', 'latin1');
const snappyHeaderBytes = 16;
/** The server writes blocks of 32 KiB. */
const maxBlockBytes = 16 * 1024 ** 2;
/** Below this length, a loop is faster than a native copy. */
const nativeCopyBytes = 32;

export function* unsnappy(input: Input, write: Write): Parser<void> {
  yield* input.need(snappyHeaderBytes);
  if (input.take(snappyHeaderBytes).indexOf(snappyMagic) !== 0) throw corruptSnappy();
  let output = Buffer.alloc(0);
  while (yield* input.fill(1)) {
    yield* input.need(4);
    const length = input.int();
    if (length <= 0 || length > maxBlockBytes) throw corruptSnappy();
    yield* input.need(length);
    const block = input.take(length);
    const sizeBytes = block.findIndex((byte) => byte < 128) + 1;
    const size = block.subarray(0, sizeBytes).reduceRight((sum, byte) => sum * 128 + (byte & 127), 0);
    if (size > maxBlockBytes) throw corruptSnappy();
    if (output.length !== size) output = Buffer.alloc(size);
    expandBlock(block, sizeBytes, output);
    write(output);
  }
}

/** A block is a sequence of literals and of copies from earlier output. */
function expandBlock(block: Buffer, start: number, output: Buffer): void {
  let end = 0;
  for (let at = start; at < block.length; ) {
    const tag = block[at++] ?? 0;
    const kind = tag & 3;
    const high = tag >> 2;
    const operandBytes = kind === 0 ? Math.max(0, high - 59) : kind === 3 ? 4 : kind;
    let operand = 0;
    for (let shift = 0; shift < 8 * operandBytes; shift += 8) operand |= (block[at++] ?? 0) << shift;
    const length = kind === 1 ? 4 + (high & 7) : 1 + (kind === 0 && high >= 60 ? operand : high);
    const stop = end + length;
    if (operand < 0 || stop > output.length) throw corruptSnappy();
    if (kind === 0) {
      if (at + length > block.length) throw corruptSnappy();
      if (length >= nativeCopyBytes) at += block.copy(output, end, at, at + length);
      else while (end < stop) output[end++] = block[at++] ?? 0;
    } else {
      let from = end - (kind === 1 ? ((tag >> 5) << 8) | operand : operand);
      if (from < 0 || from === end) throw corruptSnappy();
      // A copy that overlaps its own output repeats it.
      if (length >= nativeCopyBytes && from + length <= end) output.copyWithin(end, from, from + length);
      else while (end < stop) output[end++] = output[from++] ?? 0;
    }
    end = stop;
  }
  if (end !== output.length) throw corruptSnappy();
}

function corruptSnappy(): FormatError {
  return new FormatError('its snappy stream is corrupt');
}
