// Decodes a transaction that is too large to buffer, which a server with a raised jute.maxbuffer can log. It skips the values
// that the caller does not need, and passes the small remainder to transaction.ts.
import { aclFields, encodePacket, FieldReader, type PacketField } from '../jute.ts';
import type { AclEntry } from '../znode.ts';
import { checkedLength, parseAcl, parseLength, parseString } from './fields.ts';
import { FormatError, type Input, type Parser } from './scanner.ts';
import {
  effectOfMulti,
  largestOperation,
  layoutOf,
  type Operation,
  opCodes,
  type PathFilter,
  parseOperation,
  parseTransaction,
  type Transaction,
  txnHeader,
} from './transaction.ts';

export interface LargeTransaction {
  /** Undefined if the bytes cannot be decoded. */
  readonly transaction: Transaction | undefined;
  readonly checksum: number;
}

/** The tail follows the last field of variable length. It has only fixed-size fields and the digest, which fit this limit. */
const maxTailBytes = 64;
/** A Jute list with no items: the count 0. */
const emptyList = Buffer.alloc(4);

export interface Detail {
  /** Selects the paths whose operations include their data and ACL. */
  readonly needsContent?: PathFilter | undefined;
  /** A summary keeps only the largest operation of each name, with a count. */
  readonly isSummary?: boolean;
}

interface RecordOptions extends Detail {
  readonly length: number;
  /** The position of the transaction in the log file. */
  readonly fileOffset: number;
}

/** @param input has only the bytes of the transaction */
export function* parseLargeTransaction(input: Input, record: RecordOptions): Parser<LargeTransaction> {
  input.isChecksummed = true;
  let transaction: Transaction | undefined;
  try {
    transaction = yield* decode(input, record);
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
  }
  // The checksum covers the whole transaction. Move the read position to its end; `fill(0)` waits for the input to catch up.
  const undecodedBytes = record.length - input.offset;
  input.at += undecodedBytes;
  yield* input.fill(0);
  return { transaction, checksum: input.checksum() };
}

function* decode(input: Input, record: RecordOptions): Parser<Transaction> {
  const { length, fileOffset, needsContent } = record;
  const header = yield* copy(input, txnHeader.bytes);
  const type = header.readInt32BE(txnHeader.type);
  const parseWithBody = (...body: readonly Buffer[]): Transaction => {
    const bytes = Buffer.concat([header, ...body]);
    return parseTransaction(bytes, 0, bytes.length, needsContent, fileOffset);
  };
  if (type !== opCodes.multi && type !== opCodes.closeSession) {
    const { bytes, size } = yield* condenseOperation(input, type, length, needsContent);
    const transaction = parseWithBody(bytes);
    return {
      ...transaction,
      operations: transaction.operations.map((operation) => ({ ...operation, ...size })),
    };
  }
  // The body of a multi or closeSession is a list, which is decoded here. With an empty list in its place, `parseWithBody`
  // decodes only the header and the digest.
  const parseList = type === opCodes.multi ? parseMulti : parseCloseSession;
  const operations = yield* parseList(input, record);
  return { ...parseWithBody(emptyList, yield* takeTail(input, length)), operations };
}

function* parseMulti(
  input: Input,
  { fileOffset, needsContent, isSummary }: RecordOptions,
): Parser<readonly Operation[]> {
  const parts: Operation[] = [];
  for (let count = yield* parseLength(input); count > 0; count -= 1) {
    yield* input.need(4);
    const type = input.int();
    const length = yield* parseLength(input);
    const start = input.offset;
    const { bytes, size } = yield* condenseOperation(input, type, start + length, needsContent);
    const body = new FieldReader(bytes, 0, bytes.length, fileOffset + start);
    addOperation(parts, { ...parseOperation(type, body, needsContent), ...size }, isSummary);
  }
  return effectOfMulti(parts);
}

function* parseCloseSession(input: Input, { isSummary }: RecordOptions): Parser<readonly Operation[]> {
  const operations: Operation[] = [{ name: 'closeSession' }];
  for (let count = yield* parseLength(input); count > 0; count -= 1) {
    const path = yield* parseString(input);
    // Without this check, a region of zeros would pass for millions of paths.
    if (path === '') throw new FormatError('a path is empty');
    addOperation(operations, { name: 'deleteEphemeral', path }, isSummary);
  }
  return operations;
}

/** Appends the operation. In a summary, it is merged with an earlier operation of the same name instead. */
function addOperation(operations: Operation[], operation: Operation, isSummary = false): void {
  const index = isSummary ? operations.findIndex(({ name }) => name === operation.name) : -1;
  const kept = operations[index];
  if (kept)
    operations[index] = { ...(largestOperation([kept, operation]) ?? kept), count: (kept.count ?? 1) + 1 };
  else operations.push(operation);
}

/**
 * Consumes an operation up to the offset `end`, and returns a small copy in `bytes`. The copy has empty data and an empty ACL,
 * unless `needsContent` selects its path. Data that is kept stays at its original offset. `size` is the original data's size.
 */
function* condenseOperation(
  input: Input,
  type: number,
  end: number,
  needsContent: PathFilter | undefined,
): Parser<{ readonly bytes: Buffer; readonly size: Pick<Operation, 'dataBytes'> }> {
  const [, fields] = layoutOf(type);
  const path = fields.includes('path') ? yield* parseString(input) : undefined;
  const isNeeded = path !== undefined && needsContent?.(path) === true;
  const kept: PacketField[] = path === undefined ? [] : [{ text: path }];
  if (fields.includes('config')) kept.push({ text: yield* parseString(input) });
  const dataStart = input.offset + 4; // After the data's length field.
  if (fields.includes('data')) kept.push({ buffer: yield* parseData(input, isNeeded) });
  const size = fields.includes('data') ? { dataBytes: input.offset - dataStart } : {};
  const acl: AclEntry[] = [];
  // `parseAcl` truncates long IDs by default, but a needed ACL must be complete. No valid ID is longer than `end`.
  const maxIdBytes = isNeeded ? end : undefined;
  if (fields.includes('acl')) yield* parseAcl(input, (entry) => isNeeded && acl.push(entry), maxIdBytes);
  const packet = encodePacket(fields.includes('acl') ? [...kept, ...aclFields(acl)] : kept);
  // Remove the 4-byte length prefix that `encodePacket` adds.
  return { bytes: Buffer.concat([packet.subarray(4), yield* takeTail(input, end)]), size };
}

function* parseData(input: Input, isNeeded: boolean): Parser<Buffer | null> {
  yield* input.need(4);
  const length = input.int();
  if (isNeeded && length !== -1) return yield* copy(input, checkedLength(length));
  input.at += checkedLength(length);
  return null;
}

/** Consumes everything up to the offset `end`. Like the server, it ignores bytes that no field accounts for. */
function* takeTail(input: Input, end: number): Parser<Buffer> {
  if (input.offset > end) throw new FormatError('a field does not fit its record');
  const tail = yield* copy(input, Math.min(end - input.offset, maxTailBytes));
  input.at += end - input.offset;
  return tail;
}

function* copy(input: Input, count: number): Parser<Buffer> {
  yield* input.need(count);
  return Buffer.from(input.take(count));
}
