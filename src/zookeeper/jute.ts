// Encodes and decodes Jute, the serialization format of ZooKeeper's client protocol and transactions. Numbers are
// big-endian. A string or buffer is prefixed with its length, or with -1 for null, and a list with its item count.
import { FormatError } from './data/scanner.ts';
import type { Acl, AclEntry } from './znode.ts';

export type PacketField =
  | { readonly int: number }
  | { readonly long: bigint }
  | { readonly boolean: boolean }
  | { readonly text: string | null }
  | { readonly buffer: Uint8Array | null };

/** Encodes the fields as a length-prefixed packet. */
export function encodePacket(fields: readonly PacketField[]): Buffer {
  const bodyBytes = encodedSize(fields);
  const packet = Buffer.alloc(4 + bodyBytes);
  let offset = packet.writeInt32BE(bodyBytes);
  for (const field of fields) offset = writeField(packet, offset, field);
  return packet;
}

export function encodedSize(fields: readonly PacketField[]): number {
  let bytes = 0;
  for (const field of fields) {
    if ('int' in field) bytes += 4;
    else if ('long' in field) bytes += 8;
    else if ('boolean' in field) bytes += 1;
    else bytes += 4 + Buffer.byteLength(('text' in field ? field.text : field.buffer) ?? '');
  }
  return bytes;
}

/** Returns the offset after the field. */
function writeField(packet: Buffer, offset: number, field: PacketField): number {
  if ('int' in field) return packet.writeInt32BE(field.int, offset);
  if ('long' in field) return packet.writeBigInt64BE(field.long, offset);
  if ('boolean' in field) return packet.writeUInt8(field.boolean ? 1 : 0, offset);
  const content = 'text' in field ? field.text : field.buffer;
  if (content === null) return packet.writeInt32BE(-1, offset);
  const length = Buffer.byteLength(content);
  const start = packet.writeInt32BE(length, offset);
  if (typeof content === 'string') packet.write(content, start);
  else packet.set(content, start);
  return start + length;
}

export function aclFields(acl: Acl): readonly PacketField[] {
  const fields: PacketField[] = [{ int: acl.length }];
  for (const { permissions, scheme, id } of acl)
    fields.push({ int: permissions }, { text: scheme }, { text: id });
  return fields;
}

/** Reads the fields of one record in order. Throws a `FormatError` instead of passing the record's end. */
export class FieldReader {
  readonly #bytes: Buffer;
  readonly #end: number;
  readonly #fileOffset: number;
  #at: number;

  /** @param fileOffset the position of `bytes` in its file */
  constructor(bytes: Buffer, start = 0, end = bytes.length, fileOffset = 0) {
    this.#fileOffset = fileOffset;
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  /** The read position in the file. */
  get offset(): number {
    return this.#fileOffset + this.#at;
  }

  /** Returns the offset of the skipped bytes. */
  skip(count: number): number {
    if (count < 0 || count > this.remaining) throw new FormatError('a field does not fit its record');
    this.#at += count;
    return this.#at - count;
  }

  peekInt(): number {
    const value = this.int();
    this.#at -= 4;
    return value;
  }

  int(): number {
    return this.#bytes.readInt32BE(this.skip(4));
  }

  long(): bigint {
    return this.#bytes.readBigInt64BE(this.skip(8));
  }

  boolean(): boolean {
    return this.#bytes[this.skip(1)] !== 0;
  }

  /** Skips a length-prefixed field and returns the offset of its content. */
  skipBuffer(): number {
    const length = this.int();
    return this.skip(length === -1 ? 0 : length);
  }

  /** The result shares the record's memory. */
  buffer(): Buffer | null {
    const isNull = this.peekInt() === -1;
    const start = this.skipBuffer();
    return isNull ? null : this.#bytes.subarray(start, this.#at);
  }

  string(): string {
    const start = this.skipBuffer();
    return this.#bytes.toString('utf8', start, this.#at);
  }

  acl(): Acl {
    const acl: AclEntry[] = [];
    for (let count = this.int(); count > 0; count -= 1)
      acl.push({ permissions: this.int(), scheme: this.string(), id: this.string() });
    return acl;
  }

  skipAcl(): void {
    for (let count = this.int(); count > 0; count -= 1) {
      this.skip(4);
      this.skipBuffer();
      this.skipBuffer();
    }
  }

  /** Consumes a length-prefixed field, and returns a reader for its content. */
  nested(): FieldReader {
    const start = this.skipBuffer();
    return new FieldReader(this.#bytes, start, this.#at, this.#fileOffset);
  }
}
