// Implements a client session on one connection, for the requests that the client library lacks: reconfig, SASL, and
// container and TTL znodes. It has no watches, never reconnects, and sends no pings, so it must not stay idle.
import { connect, type Socket } from 'node:net';
import type { Login } from '../base/parsers.ts';
import { errorCode } from '../base/problem.ts';
import type { SessionServer } from './client.ts';
import { encodePacket, FieldReader, type PacketField } from './jute.ts';
import { answerChallenge } from './sasl.ts';

export interface Credentials {
  readonly digests: readonly Login[];
  readonly sasl?: Login | undefined;
}

export interface Response {
  /** The last transaction that the server had applied. */
  readonly zxid: bigint;
  readonly body: FieldReader;
}

const opCodes = { sync: 9, auth: 100, sasl: 102, close: -11 } as const;
/** The request ID that the protocol reserves for authentication. */
const authXid = -4;
const sessionTimeoutMs = 20_000;

/** A failed request. `code` is ZooKeeper's name for the error; after `ConnectionLoss`, the outcome is unknown. */
export class RequestError extends Error {
  readonly code: string;

  constructor(code: string, options?: ErrorOptions) {
    super(code, options);
    this.code = code;
  }
}

/** True if the server answered the request with an error about a znode, and the session continues. */
export function isZnodeError(error: unknown): error is RequestError {
  return error instanceof RequestError && znodeErrors.includes(error.code);
}

const znodeErrors = ['NoNode', 'NoAuth', 'BadVersion', 'QuotaExceeded'];

/** Requests can be pipelined, because the server replies in order. Every failure is a `RequestError`. */
export class Connection implements AsyncDisposable {
  readonly #socket: Socket;
  readonly #timeoutMs: number;
  readonly #pendingReplies: PromiseWithResolvers<Buffer>[] = [];
  #chunks: Buffer[] = [];
  /** The bytes that the current packet still lacks. Joining the chunks earlier would copy a large reply many times. */
  #missingBytes = 0;
  #failure: RequestError | undefined;
  #xid = 0;
  #lastZxid = 0n;

  /** @param timeoutMs a request that takes longer closes the connection */
  static async open(server: SessionServer, credentials: Credentials, timeoutMs: number): Promise<Connection> {
    const { host, port, tls } = server;
    // Loaded on demand, to keep plaintext sessions fast.
    const socket = tls
      ? process.getBuiltinModule('node:tls').connect({ ...tls, host, port })
      : connect({ host, port });
    const connection = new Connection(socket.setNoDelay(), timeoutMs);
    try {
      await connection.#startSession(credentials);
    } catch (error) {
      socket.destroy();
      throw error;
    }
    return connection;
  }

  private constructor(socket: Socket, timeoutMs: number) {
    this.#socket = socket;
    this.#timeoutMs = timeoutMs;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', (cause) => this.#fail(new RequestError(errorCode(cause), { cause })));
    socket.on('close', () => this.#fail(new RequestError('ConnectionLoss')));
  }

  /** The zxid in the last reply. After a write, it is the zxid of that write. */
  get lastZxid(): bigint {
    return this.#lastZxid;
  }

  async request(type: number, fields: readonly PacketField[], xid = ++this.#xid): Promise<Response> {
    const body = new FieldReader(await this.#exchange([{ int: xid }, { int: type }, ...fields]));
    const [_xid, zxid, code] = [body.int(), body.long(), body.int()];
    this.#lastZxid = zxid;
    if (code !== 0) throw new RequestError(codeName(code));
    return { zxid, body };
  }

  /** Waits until the server has every transaction that the leader committed before this call, and returns its zxid. */
  async sync(): Promise<bigint> {
    return (await this.request(opCodes.sync, [{ text: '/' }])).zxid;
  }

  async close(): Promise<void> {
    await this.request(opCodes.close, []).catch(() => {});
    this.#socket.destroy();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #startSession({ digests, sasl }: Credentials): Promise<void> {
    await this.#exchange([
      { int: 0 }, // protocolVersion
      { long: 0n }, // lastZxidSeen
      { int: sessionTimeoutMs },
      { long: 0n }, // sessionId
      { text: '\0'.repeat(16) }, // passwd
      { boolean: false }, // readOnly
    ]);
    // The fields are an unused type, the authentication scheme and the credentials.
    for (const { name, password } of digests)
      await this.request(
        opCodes.auth,
        [{ int: 0 }, { text: 'digest' }, { text: `${name}:${password}` }],
        authXid,
      );
    if (!sasl) return;
    const challenge = (await this.request(opCodes.sasl, [{ text: '' }])).body.string();
    await this.request(opCodes.sasl, [{ text: answerChallenge(challenge, sasl) }]);
  }

  async #exchange(packet: readonly PacketField[]): Promise<Buffer> {
    if (this.#failure) throw this.#failure;
    const reply = Promise.withResolvers<Buffer>();
    this.#pendingReplies.push(reply);
    const deadline = setTimeout(() => this.#fail(new RequestError('ConnectionLoss')), this.#timeoutMs);
    this.#socket.write(encodePacket(packet));
    try {
      return await reply.promise;
    } finally {
      clearTimeout(deadline);
    }
  }

  /** Splits the input into packets, each of which starts with its length in four bytes. */
  #receive(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    let received = Buffer.concat(this.#chunks);
    const packetBytes = (): number => 4 + received.readUInt32BE();
    while (received.length >= 4 && received.length >= packetBytes()) {
      const end = packetBytes();
      this.#pendingReplies.shift()?.resolve(received.subarray(4, end));
      received = received.subarray(end);
    }
    this.#chunks = [received];
    this.#missingBytes = received.length < 4 ? 0 : packetBytes() - received.length;
  }

  #fail(error: RequestError): void {
    this.#failure ??= error;
    for (const reply of this.#pendingReplies.splice(0)) reply.reject(error);
    this.#socket.destroy();
  }
}

export function codeName(code: number): string {
  return codeNames[code] ?? `code ${code}`;
}

const codeNames: Readonly<Record<number, string>> = {
  [-4]: 'ConnectionLoss',
  [-5]: 'MarshallingError',
  [-6]: 'Unimplemented',
  [-7]: 'OperationTimeout',
  [-8]: 'BadArguments',
  [-12]: 'UnknownSession',
  [-13]: 'NewConfigNoQuorum',
  [-14]: 'ReconfigInProgress',
  [-101]: 'NoNode',
  [-102]: 'NoAuth',
  [-103]: 'BadVersion',
  [-108]: 'NoChildrenForEphemerals',
  [-110]: 'NodeExists',
  [-112]: 'SessionExpired',
  [-114]: 'InvalidACL',
  [-115]: 'AuthFailed',
  [-118]: 'SessionMoved',
  [-122]: 'RequestTimeout',
  [-123]: 'ReconfigDisabled',
  [-124]: 'SessionClosedRequireAuth',
  [-125]: 'QuotaExceeded',
  [-127]: 'ThrottledOp',
};
