// Entries of a tar archive as POSIX defines them (ustar), which every tar reads. Pure but for Buffer.

export const blockBytes = 512;
/** The largest size in eleven octal digits; a larger one is written in binary, as GNU tar does. */
const mostOctal = 8 ** 11 - 1;

export interface EntryHead {
  readonly path: string;
  readonly bytes: number;
  readonly modifiedMs: number;
}

/** At most 100 characters of path: those of a backup are short. */
export function renderHead({ path, bytes, modifiedMs }: EntryHead): Buffer {
  const head = Buffer.alloc(blockBytes);
  const octal = (value: number, offset: number, length: number) =>
    head.write(value.toString(8).padStart(length - 1, '0'), offset, 'latin1');
  head.write(path, 0, 100);
  octal(0o644, 100, 8);
  octal(process.getuid?.() ?? 0, 108, 8);
  octal(process.getgid?.() ?? 0, 116, 8);
  if (bytes <= mostOctal) octal(bytes, 124, 12);
  else {
    head.writeUInt8(0x80, 124);
    head.writeBigUInt64BE(BigInt(bytes), 128);
  }
  octal(Math.floor(modifiedMs / 1000), 136, 12);
  head.write('0', 156);
  head.write('ustar\x0000', 257);
  // The checksum counts its own field as blanks.
  head.fill(' ', 148, 156);
  octal(sumOf(head), 148, 7);
  return head;
}

/** What follows the content of an entry. */
export function paddingFor(bytes: number): Buffer {
  return Buffer.alloc(-bytes & (blockBytes - 1));
}

export const endOfArchive = Buffer.alloc(2 * blockBytes);

export function sumOf(head: Buffer): number {
  return head.reduce((sum, byte) => sum + byte, 0);
}
