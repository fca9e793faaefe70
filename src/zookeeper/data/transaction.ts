// Decodes one transaction, as SerializeUtils.deserializeTxn does. log.ts handles the framing around it.
import { FieldReader } from '../jute.ts';
import type { Acl } from '../znode.ts';
import { FormatError } from './scanner.ts';

/** The offsets of the fields that start every transaction, and their total size. */
export const txnHeader = { session: 0, cxid: 8, zxid: 12, time: 20, type: 28, bytes: 32 } as const;

export const opCodes = { closeSession: -11, error: -1, multi: 14, reconfig: 16 } as const;

export interface Operation {
  readonly name: string;
  readonly path?: string;
  /** The data version that `setData` produces. */
  readonly version?: number;
  /** The ACL version that `setACL` produces. */
  readonly aclVersion?: number;
  /** The server lines and version that `reconfig` proposes. */
  readonly config?: string;
  readonly isEphemeral?: boolean;
  /** The parent's sequence counter after a create. */
  readonly parentCounter?: number;
  readonly ttlMs?: bigint;
  /** The size of the data or configuration that the operation writes. */
  readonly dataBytes?: number;
  /** The data and the ACL are decoded only for the paths that a `PathFilter` selects. The scanner reuses the data's memory. */
  readonly data?: Buffer | null;
  /** The position of the data in the log file. */
  readonly dataOffset?: number;
  readonly acl?: Acl;
  /** In the summary of a large transaction, the number of operations with this name. */
  readonly count?: number;
}

export type PathFilter = (path: string) => boolean;

export interface Transaction {
  readonly zxid: bigint;
  /** The time on the leader's clock. */
  readonly timeMs: number;
  readonly session: bigint;
  /** The ID that the client assigned to its request. */
  readonly cxid: number;
  readonly isMulti: boolean;
  /** The parts of a multi, or a closeSession followed by the ephemeral znodes that it deletes; otherwise one. */
  readonly operations: readonly Operation[];
  /** A hash of the whole tree after this transaction (3.6+). */
  readonly treeDigest: bigint | undefined;
}

type MutableOperation = { -readonly [Key in keyof Operation]: Operation[Key] };
type Field = Exclude<keyof Operation, 'name' | 'dataBytes' | 'dataOffset'> | 'unusedInt';
type Layout = readonly [name: string, fields: readonly Field[]];

/** Maps each operation code to its name and its fields, in the order in which they are stored. */
const layouts = new Map<number, Layout>([
  [-10, ['createSession', ['unusedInt']]],
  [opCodes.error, ['error', ['unusedInt']]],
  [1, ['create', ['path', 'data', 'acl', 'isEphemeral', 'parentCounter']]],
  [2, ['delete', ['path']]],
  [5, ['setData', ['path', 'data', 'version']]],
  [7, ['setACL', ['path', 'acl', 'aclVersion']]],
  [13, ['check', ['path', 'unusedInt']]],
  // create2, which differs from create only in its reply.
  [15, ['create', ['path', 'data', 'acl', 'isEphemeral', 'parentCounter']]],
  [opCodes.reconfig, ['reconfig', ['path', 'config', 'unusedInt']]],
  [19, ['createContainer', ['path', 'data', 'acl', 'parentCounter']]],
  [20, ['deleteContainer', ['path']]],
  [21, ['createTTL', ['path', 'data', 'acl', 'parentCounter', 'ttlMs']]],
]);

/** The size of the optional tree digest that ends a transaction: a 4-byte version and an 8-byte hash. */
const digestBytes = 12;
const digestHashBytes = 8;
const digestVersion = 2;

/**
 * @param fileOffset the position of `bytes` in the log file
 * @throws {FormatError} for an unknown operation, or fields that do not fit the record
 */
export function parseTransaction(
  bytes: Buffer,
  start: number,
  end: number,
  needsContent?: PathFilter,
  fileOffset = 0,
): Transaction {
  const body = new FieldReader(bytes, start, end, fileOffset);
  body.skip(txnHeader.bytes);
  const type = bytes.readInt32BE(start + txnHeader.type);
  const isMulti = type === opCodes.multi;
  const operations = parseOperations(type, body, needsContent);
  return {
    zxid: bytes.readBigInt64BE(start + txnHeader.zxid),
    timeMs: Number(bytes.readBigInt64BE(start + txnHeader.time)),
    session: bytes.readBigUInt64BE(start + txnHeader.session),
    cxid: bytes.readInt32BE(start + txnHeader.cxid),
    isMulti,
    operations,
    treeDigest: isAtDigest(body) ? bytes.readBigInt64BE(end - digestHashBytes) : undefined,
  };
}

function parseOperations(type: number, body: FieldReader, needsContent?: PathFilter): readonly Operation[] {
  if (type === opCodes.multi) return parseMulti(body, needsContent);
  if (type === opCodes.closeSession) return parseCloseSession(body);
  return [parseOperation(type, body, needsContent)];
}

function parseMulti(body: FieldReader, needsContent?: PathFilter): readonly Operation[] {
  const operations: Operation[] = [];
  for (let count = body.int(); count > 0; count -= 1)
    operations.push(parseOperation(body.int(), body.nested(), needsContent));
  return effectOfMulti(operations);
}

/** If any part of a multi failed, the multi changed nothing, and the result is a single error. */
export function effectOfMulti(parts: readonly Operation[]): readonly Operation[] {
  return parts.some(({ name }) => name === 'error') ? [{ name: 'error' }] : parts;
}

/** Returns the operation that writes the most data, or else the first one with a path. */
export function largestOperation(operations: readonly Operation[]): Operation | undefined {
  let largest = operations.find(({ path }) => path !== undefined);
  for (const operation of operations)
    if ((operation.dataBytes ?? 0) > (largest?.dataBytes ?? 0)) largest = operation;
  return largest;
}

/** A closeSession may list the ephemeral znodes that it deletes. The list is always absent before ZooKeeper 3.6. */
function parseCloseSession(body: FieldReader): readonly Operation[] {
  const operations: Operation[] = [{ name: 'closeSession' }];
  const hasPaths = body.remaining !== 0 && !isAtDigest(body);
  for (let count = hasPaths ? body.int() : 0; count > 0; count -= 1)
    operations.push({ name: 'deleteEphemeral', path: body.string() });
  return operations;
}

export function layoutOf(type: number): Layout {
  const layout = layouts.get(type);
  if (!layout) throw new FormatError(`unsupported transaction type ${type}`);
  return layout;
}

export function parseOperation(type: number, body: FieldReader, needsContent?: PathFilter): Operation {
  const [name, fields] = layoutOf(type);
  const operation: MutableOperation = { name };
  for (const field of fields) readField(body, field, operation, needsContent);
  return operation;
}

function readField(
  body: FieldReader,
  field: Field,
  operation: MutableOperation,
  needsContent?: PathFilter,
): void {
  switch (field) {
    case 'path':
      operation.path = body.string();
      return;
    case 'config':
      operation.config = body.string();
      operation.dataBytes = Buffer.byteLength(operation.config);
      return;
    case 'version':
    case 'aclVersion':
    case 'parentCounter':
      operation[field] = body.int();
      return;
    case 'isEphemeral':
      operation.isEphemeral = body.boolean();
      return;
    case 'ttlMs':
      operation.ttlMs = body.long();
      return;
    case 'data':
      // Null data has the length -1.
      operation.dataBytes = Math.max(0, body.peekInt());
      if (needsContent?.(operation.path ?? '')) {
        operation.data = body.buffer();
        operation.dataOffset = body.offset - (operation.data?.length ?? 0);
      } else body.skipBuffer();
      return;
    case 'acl':
      if (needsContent?.(operation.path ?? '')) operation.acl = body.acl();
      else body.skipAcl();
      return;
    case 'unusedInt':
      body.skip(4);
  }
}

/** Reads the digest of a transaction without parsing it. In a record without a digest, the last fields may resemble one. */
export function peekTreeDigest(view: DataView, end: number): bigint | undefined {
  const hasDigestVersion = view.getInt32(end - digestBytes) === digestVersion;
  return hasDigestVersion ? view.getBigInt64(end - digestHashBytes) : undefined;
}

function isAtDigest(body: FieldReader): boolean {
  return body.remaining === digestBytes && body.peekInt() === digestVersion;
}
