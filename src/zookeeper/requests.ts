// Encodes the requests that read and change znodes, singly or in one transaction (a multi).
import { type Connection, codeName, isZnodeError } from './connection.ts';
import { aclFields, encodedSize, type FieldReader, type PacketField } from './jute.ts';
import type { Znode } from './znode.ts';

const opCodes = {
  error: -1,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  check: 13,
  multi: 14,
} as const;
const createRequests = {
  persistent: { type: opCodes.create, flags: 0 },
  ephemeral: { type: opCodes.create, flags: 1 },
  container: { type: 19, flags: 4 },
  ttl: { type: 21, flags: 5 },
} as const;
const anyVersion = -1;
/** The request ID and the operation code. */
const requestHeaderBytes = 8;
/** A multi is a sequence of operations, each with a header, followed by this final header. */
const endOfMulti = multiHeader(opCodes.error, true);
const multiHeaderBytes = encodedSize(endOfMulti);
export const emptyMultiBytes = requestHeaderBytes + multiHeaderBytes;

export interface ZnodeStat extends Pick<Znode, 'czxid' | 'sequenceCounter'> {
  readonly ctimeMs: number;
  /** The number of times that the data has been set. */
  readonly version: number;
  readonly dataLength: number;
}

type Unavailable = 'missing' | 'unreadable';

/** @throws {RequestError} if the session fails */
export async function readStat(connection: Connection, path: string): Promise<ZnodeStat | Unavailable> {
  const body = await read(connection, opCodes.exists, path);
  if (typeof body === 'string') return body;
  const [czxid, _mzxid, ctime, _mtime] = [body.long(), body.long(), body.long(), body.long()];
  const [version, cversion] = [body.int(), body.int()];
  body.skip(12); // aversion and ephemeralOwner
  const [dataLength, children] = [body.int(), body.int()];
  // The sequence counter is the number of creates. The server reports cversion = creates + deletes, and children =
  // creates - deletes, so creates = (cversion + children) / 2. `>>> 1` also halves correctly if cversion has overflowed.
  return { czxid, ctimeMs: Number(ctime), version, dataLength, sequenceCounter: (cversion + children) >>> 1 };
}

/** @throws {RequestError} if the session fails */
export async function readData(connection: Connection, path: string): Promise<Buffer | Unavailable> {
  const body = await read(connection, opCodes.getData, path);
  return typeof body === 'string' ? body : (body.buffer() ?? Buffer.of());
}

/**
 * Tests whether the server's jute.maxbuffer allows a request of the given size, without changing anything. The request is a read
 * with padding, which works because the server ignores the bytes after a request's last field.
 * @throws {RequestError} if the session fails, as it does if the size exceeds jute.maxbuffer
 */
export async function sendPaddedRead(connection: Connection, bytes: number): Promise<void> {
  const emptyPadding = { buffer: null };
  const unpaddedBytes = requestHeaderBytes + encodedSize(readFields('/', [emptyPadding]));
  await read(connection, opCodes.exists, '/', [{ buffer: new Uint8Array(bytes - unpaddedBytes) }]);
}

async function read(
  connection: Connection,
  type: number,
  path: string,
  padding: readonly PacketField[] = [],
): Promise<FieldReader | Unavailable> {
  try {
    return (await connection.request(type, readFields(path, padding))).body;
  } catch (error) {
    if (!isZnodeError(error)) throw error;
    return error.code === 'NoNode' ? 'missing' : 'unreadable';
  }
}

function readFields(path: string, padding: readonly PacketField[]): readonly PacketField[] {
  const watch = { boolean: false };
  return [{ text: path }, watch, ...padding];
}

/**
 * Returns the error code if the server rejects the change.
 * @throws {RequestError} if the session fails
 */
export async function setData(
  connection: Connection,
  path: string,
  data: Uint8Array | null,
  version: number,
): Promise<string | undefined> {
  try {
    await connection.request(opCodes.setData, setDataFields(path, data, version));
    return undefined;
  } catch (error) {
    if (isZnodeError(error)) return error.code;
    throw error;
  }
}

function setDataFields(path: string, data: Uint8Array | null, version: number): readonly PacketField[] {
  return [{ text: path }, { buffer: data }, { int: version }];
}

/**
 * Returns the size in bytes of each way to write this znode, excluding the data. `create` (a multi with one operation) and
 * `setData` are whole requests. `setDataInMulti` is only what one more operation adds to a multi.
 */
export function measureRequests({
  path,
  acl,
  mode,
}: Pick<Znode, 'path' | 'acl' | 'mode'>): Readonly<Record<'create' | 'setData' | 'setDataInMulti', number>> {
  const setDataBytes = encodedSize(setDataFields(path, null, anyVersion));
  return {
    create: emptyMultiBytes + encodedSize(createOperation({ path, data: null, acl, mode }).fields),
    setData: requestHeaderBytes + setDataBytes,
    setDataInMulti: multiHeaderBytes + setDataBytes,
  };
}

/** One part of a multi. */
export interface MultiOperation {
  readonly path: string;
  readonly fields: readonly PacketField[];
}

export function createOperation({
  path,
  data,
  acl,
  mode,
}: Pick<Znode, 'path' | 'data' | 'acl' | 'mode'>): MultiOperation {
  const { type, flags } = createRequests[mode.kind];
  const ttl = mode.kind === 'ttl' ? [{ long: mode.ttlMs }] : [];
  return operation(type, path, [{ buffer: data }, ...aclFields(acl), { int: flags }, ...ttl]);
}

export function deleteOperation(path: string): MultiOperation {
  return operation(opCodes.delete, path, [{ int: anyVersion }]);
}

export function setDataOperation(
  path: string,
  data: Uint8Array | null,
  version: number = anyVersion,
): MultiOperation {
  return { path, fields: [...multiHeader(opCodes.setData, false), ...setDataFields(path, data, version)] };
}

/** Fails the multi unless the znode exists and has this data version. */
export function checkOperation(path: string, version: number): MultiOperation {
  return operation(opCodes.check, path, [{ int: version }]);
}

function operation(type: number, path: string, fields: readonly PacketField[]): MultiOperation {
  return { path, fields: [...multiHeader(type, false), { text: path }, ...fields] };
}

/** The last field is an error code, which only replies use. */
function multiHeader(type: number, isEnd: boolean): readonly PacketField[] {
  return [{ int: type }, { boolean: isEnd }, { int: -1 }];
}

export interface MultiFailure {
  readonly operation: MultiOperation;
  readonly code: string;
}

/**
 * Applies all operations or none. Returns the first operation that the server rejected, if any.
 * @param xid the request ID, which the server logs with the transaction; by default, the connection's next ID
 * @throws {RequestError} if the session fails
 */
export async function runMulti(
  connection: Connection,
  operations: readonly MultiOperation[],
  xid?: number,
): Promise<MultiFailure | undefined> {
  const request: PacketField[] = [];
  for (const { fields } of operations) request.push(...fields);
  request.push(...endOfMulti);
  const { body } = await connection.request(opCodes.multi, request, xid);
  // In a failed multi, every result is an error. The operations before the rejected one have the code 0.
  for (const operation of operations) {
    if (body.int() !== opCodes.error) return undefined;
    body.skip(5); // The rest of the result's header.
    const code = body.int();
    if (code !== 0) return { operation, code: codeName(code) };
  }
  return undefined;
}
