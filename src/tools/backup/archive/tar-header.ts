// Writes and parses tar headers. A tar archive is a series of 512-byte blocks: for each file a header block, then the
// content, padded with zeros to a full block. Headers are written in the POSIX (ustar) format.
import { CorruptArchiveError } from './byte-stream.ts';

export const blockBytes = 512;

type Field = readonly [offset: number, length: number];

/** The header fields that a backup uses. The last two exist only in the header of a GNU sparse file. */
export const fields = {
  name: [0, 100],
  mode: [100, 8],
  uid: [108, 8],
  gid: [116, 8],
  size: [124, 12],
  mtime: [136, 12],
  checksum: [148, 8],
  type: [156, 1],
  magic: [257, 6],
  pathPrefix: [345, 155],
  sparseMap: [386, 97],
  expandedSize: [483, 12],
} as const satisfies Record<string, Field>;

export function fieldBytes(header: Buffer, [offset, length]: Field): Buffer {
  return header.subarray(offset, offset + length);
}

export interface FileHeader {
  readonly path: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  readonly uid?: number;
  readonly gid?: number;
}

/**
 * Renders the header of a regular file. The path is limited to 100 bytes, which is enough for the paths in a backup.
 */
export function renderHeader({
  path,
  bytes,
  modifiedMs,
  uid = process.getuid?.() ?? 0,
  gid = process.getgid?.() ?? 0,
}: FileHeader): Buffer {
  const header = Buffer.alloc(blockBytes);
  fieldBytes(header, fields.name).write(path);
  writeNumber(fieldBytes(header, fields.mode), 0o644);
  writeNumber(fieldBytes(header, fields.uid), uid);
  writeNumber(fieldBytes(header, fields.gid), gid);
  writeNumber(fieldBytes(header, fields.size), bytes);
  writeNumber(fieldBytes(header, fields.mtime), Math.floor(modifiedMs / 1000));
  fieldBytes(header, fields.type).write('0'); // A regular file.
  const [magicOffset] = fields.magic;
  header.write('ustar\x0000', magicOffset); // The magic, followed by the version 00.
  // The checksum has six digits, followed by two spaces.
  const checksumDigits = checksumOf(header).toString(8).padStart(6, '0');
  fieldBytes(header, fields.checksum).write(`${checksumDigits}  `);
  return header;
}

/** Writes octal digits and a terminator if they fit. Otherwise, writes a binary number and sets the first bit, as GNU tar does. */
function writeNumber(field: Buffer, value: number): void {
  const digits = value.toString(8).padStart(field.length - 1, '0');
  if (digits.length < field.length) field.write(digits, 'latin1');
  else {
    field.writeBigUInt64BE(BigInt(value), field.length - 8);
    field.writeUInt8(0x80);
  }
}

/** Returns the zeros that pad an entry's content to a full block. */
export function paddingFor(bytes: number): Buffer {
  const partialBlockBytes = bytes % blockBytes;
  return Buffer.alloc(partialBlockBytes === 0 ? 0 : blockBytes - partialBlockBytes);
}

export const endOfArchive = Buffer.alloc(2 * blockBytes);

export interface Header {
  readonly path: string;
  readonly bytes: number;
  /** The type flag, such as `0` for a regular file. */
  readonly type: string;
  readonly block: Buffer;
}

/** Returns undefined for the block of zeros that ends an archive. */
export function parseHeader(block: Buffer): Header | undefined {
  if (block.every((byte) => byte === 0)) return undefined;
  const text = (field: Field): string => parseString(fieldBytes(block, field));
  if (Number.parseInt(text(fields.checksum), 8) !== checksumOf(block))
    throw new CorruptArchiveError('it is not a tar archive, or a tar header is corrupt');
  // Only the ustar format has a path prefix. GNU tar stores other fields at that offset.
  const prefix = text(fields.magic) === 'ustar' ? text(fields.pathPrefix) : '';
  return {
    path: prefix === '' ? text(fields.name) : `${prefix}/${text(fields.name)}`,
    bytes: parseNumber(fieldBytes(block, fields.size)),
    type: fieldBytes(block, fields.type).toString('latin1'),
    block,
  };
}

/** The checksum is the sum of the header's bytes, with its own field filled with spaces. */
export function checksumOf(header: Buffer): number {
  const blanked = Buffer.from(header);
  fieldBytes(blanked, fields.checksum).fill(' ');
  return blanked.reduce((sum, byte) => sum + byte, 0);
}

export function parseString(field: Buffer): string {
  return field.toString().replace(/\0.*$/s, '');
}

/** Parses a numeric field, which is octal, or binary if its first bit is set. */
export function parseNumber(field: Buffer): number {
  const isBinary = field.readInt8() < 0;
  return validateSize(
    isBinary
      ? Number(field.readBigUInt64BE(field.length - 8))
      : Number.parseInt(parseString(field) || '0', 8),
  );
}

export function validateSize(size: number): number {
  if (!Number.isSafeInteger(size) || size < 0)
    throw new CorruptArchiveError('a tar header has an invalid size');
  return size;
}
