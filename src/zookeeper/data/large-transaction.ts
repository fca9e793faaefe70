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

export interface DecodeOptions {
  /** Selects the paths whose operations include their data and ACL. */
  readonly needsContent?: PathFilter | undefined;
  /** A summary keeps only the largest operation of each name, with a count. */
  readonly isSummary?: boolean;
}

interface RecordOptions extends DecodeOptions {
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
  // The checksum covers the whole transaction, so skip to its end and wait until the skipped bytes have arrived.
  input.skipTo(record.length);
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
    const { bytes, dataBytes } = yield* condenseOperation(input, type, length, needsContent);
    const transaction = parseWithBody(bytes);
    return {
      ...transaction,
      operations: transaction.operations.map((operation) => withDataBytes(operation, dataBytes)),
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
    const { bytes, dataBytes } = yield* condenseOperation(input, type, start + length, needsContent);
    const body = new FieldReader(bytes, 0, bytes.length, fileOffset + start);
    addOperation(parts, withDataBytes(parseOperation(type, body, needsContent), dataBytes), isSummary);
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
  const earlier = isSummary ? operations.find(({ name }) => name === operation.name) : undefined;
  if (!earlier) {
    operations.push(operation);
    return;
  }
  const largest = largestOperation([earlier, operation]) ?? earlier;
  operations[operations.indexOf(earlier)] = { ...largest, count: (earlier.count ?? 1) + 1 };
}

interface CondensedOperation {
  /** The encoded operation. Its data and ACL are empty, unless `needsContent` selects its path. */
  readonly bytes: Buffer;
  /** The size of the original data; undefined if the operation has no data field. */
  readonly dataBytes: number | undefined;
}

/**
 * Consumes an operation up to the offset `end`, and returns a small copy. The fields before the data keep their size, so the
 * file position that transaction.ts reports for the data stays correct.
 */
function* condenseOperation(
  input: Input,
  type: number,
  end: number,
  needsContent: PathFilter | undefined,
): Parser<CondensedOperation> {
  const [, fields] = layoutOf(type);
  const path = fields.includes('path') ? yield* parseString(input) : undefined;
  const isNeeded = path !== undefined && needsContent?.(path) === true;
  const kept: PacketField[] = path === undefined ? [] : [{ text: path }];
  if (fields.includes('config')) kept.push({ text: yield* parseString(input) });
  let dataBytes: number | undefined;
  if (fields.includes('data')) {
    const dataStart = input.offset + 4; // After the data's length field.
    kept.push({ buffer: yield* parseData(input, isNeeded) });
    dataBytes = input.offset - dataStart;
  }
  const acl = fields.includes('acl') ? yield* condenseAcl(input, isNeeded, end) : [];
  // Remove the 4-byte length prefix that `encodePacket` adds.
  const head = encodePacket([...kept, ...acl]).subarray(4);
  return { bytes: Buffer.concat([head, yield* takeTail(input, end)]), dataBytes };
}

/** Consumes an ACL, and returns the fields that encode it, or that encode an empty ACL if it is not needed. */
function* condenseAcl(input: Input, isNeeded: boolean, end: number): Parser<readonly PacketField[]> {
  const entries: AclEntry[] = [];
  // `parseAcl` truncates long IDs by default. A valid ID lies between the offsets 0 and `end`, so this limit keeps it whole.
  const maxIdBytes = end;
  if (isNeeded) yield* parseAcl(input, (entry) => entries.push(entry), maxIdBytes);
  else yield* parseAcl(input, () => {});
  return aclFields(entries);
}

/** Restores the original data size in an operation that was parsed from a condensed copy. */
function withDataBytes(operation: Operation, dataBytes: number | undefined): Operation {
  return dataBytes === undefined ? operation : { ...operation, dataBytes };
}

function* parseData(input: Input, isNeeded: boolean): Parser<Buffer | null> {
  yield* input.need(4);
  const length = input.int();
  if (isNeeded && length !== -1) return yield* copy(input, checkedLength(length));
  input.skip(checkedLength(length));
  return null;
}

/** Consumes everything up to the offset `end`. Like the server, it ignores bytes that no field accounts for. */
function* takeTail(input: Input, end: number): Parser<Buffer> {
  if (input.offset > end) throw new FormatError('a field does not fit its record');
  const tail = yield* copy(input, Math.min(end - input.offset, maxTailBytes));
  input.skipTo(end);
  return tail;
}

function* copy(input: Input, count: number): Parser<Buffer> {
  yield* input.need(count);
  return Buffer.from(input.take(count));
}
