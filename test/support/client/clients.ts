// Provides ZooKeeper clients for tests: single operations, and background readers and writers.
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import zookeeper from 'node-zookeeper-client';
import { until } from '../process/poll.ts';

const sessionTimeoutMs = 10_000;

/** Creates a znode in a new session. Succeeds if the znode already exists. */
export function create(address: string, path: string, value = ''): Promise<void> {
  return withSession(address, (client) => createWith(client, path, value));
}

/** Returns a znode's data, or undefined if the znode does not exist. */
export function read(address: string, path: string): Promise<string | undefined> {
  return withSession(
    address,
    (client) =>
      new Promise((resolve, reject) =>
        client.getData(path, (error, data) => {
          if (!error) resolve(String(data));
          else if (errorName(error) === 'NO_NODE') resolve(undefined);
          else reject(error);
        }),
      ),
  );
}

/** Creates a znode whose ACL grants access to a single identity. */
export function createWithAcl(address: string, path: string, scheme: string, id: string): Promise<void> {
  const acl = new zookeeper.ACL(zookeeper.Permission.ALL, new zookeeper.Id(scheme, id));
  return withSession(
    address,
    (client) =>
      new Promise<void>((resolve, reject) => {
        client.create(path, Buffer.alloc(0), [acl], (error) => (error ? reject(error) : resolve()));
      }),
  );
}

export function children(address: string, path: string): Promise<readonly string[]> {
  return withSession(address, (client) => childrenWith(client, path));
}

/** Makes the root znode read-only for every client. */
export function sealRoot(address: string): Promise<void> {
  const readOnly = [new zookeeper.ACL(zookeeper.Permission.READ, new zookeeper.Id('world', 'anyone'))];
  return withSession(
    address,
    (client) =>
      new Promise((resolve, reject) =>
        client.setACL('/', readOnly, -1, (error) => (error ? reject(error) : resolve())),
      ),
  );
}

/** Waits until a server returns the value, because it may lag behind the server that took the write. */
export async function untilRead(address: string, path: string, value: string): Promise<void> {
  let actual: string | undefined;
  await until(
    () => `${path} to hold ${value} on ${address}, got ${actual}`,
    async () => {
      actual = await read(address, path);
      return actual === value;
    },
    20_000,
  );
}

/** Tracks the longest interval between two responses. */
class LongestGap {
  ms = 0;
  #last: number | undefined;

  record(): void {
    const nowMs = performance.now();
    if (this.#last !== undefined) this.ms = Math.max(this.ms, Math.round(nowMs - this.#last));
    this.#last = nowMs;
  }
}

/** Reads a znode in a loop through any available server, until it is stopped. */
export class Reader {
  reads = 0;
  readonly gap = new LongestGap();
  #addresses: readonly string[];
  readonly #path: string;
  #isStopped = false;
  #done: Promise<void> | undefined;

  constructor(addresses: readonly string[], path: string) {
    this.#addresses = addresses;
    this.#path = path;
  }

  start(): void {
    this.#done = this.#read();
  }

  /** Switches to a new session on these servers. */
  moveTo(addresses: readonly string[]): void {
    this.#addresses = addresses;
  }

  async stop(): Promise<void> {
    this.gap.record();
    this.#isStopped = true;
    await this.#done;
  }

  async #read(): Promise<void> {
    while (!this.#isStopped) {
      const addresses = this.#addresses;
      const shouldEndSession = () => this.#isStopped || this.#addresses !== addresses;
      try {
        await withSession(addresses.join(','), (client) => this.#readWith(client, shouldEndSession), 2_000);
      } catch {
        await pause(20);
      }
    }
  }

  async #readWith(client: zookeeper.Client, shouldEndSession: () => boolean): Promise<void> {
    for (let count = 1; count <= 300 && !shouldEndSession(); count++) {
      await withTimeout(2_000, childrenWith(client, this.#path));
      this.reads += 1;
      this.gap.record();
      await pause(5);
    }
  }
}

/** Creates znodes in a loop through any available server, and records which writes were acknowledged. */
export class Writer {
  /** The acknowledged writes, as SESSION/WRITE paths relative to the writer's path. */
  readonly acknowledged: string[] = [];
  /** The number of writes without a response, which may or may not have been committed. */
  unanswered = 0;
  readonly gap = new LongestGap();
  #addresses: readonly string[];
  readonly #path: string;
  readonly #pauseMs: number;
  #isStopped = false;
  #done: Promise<void> | undefined;

  /** @param pauseMs the delay between writes, which keeps a long run from filling the servers */
  constructor(addresses: readonly string[], path: string, pauseMs = 0) {
    this.#addresses = addresses;
    this.#path = path;
    this.#pauseMs = pauseMs;
  }

  start(): void {
    this.#done = this.#write();
  }

  /** Switches to a new session on these servers. */
  moveTo(addresses: readonly string[]): void {
    this.#addresses = addresses;
  }

  async stop(): Promise<void> {
    this.gap.record();
    this.#isStopped = true;
    await this.#done;
  }

  /** Waits until `count` more writes are acknowledged. */
  async untilWritten(count: number): Promise<void> {
    const before = this.acknowledged.length;
    await until(
      () => `${count} more writes to be acknowledged, got ${this.acknowledged.length - before}`,
      () => this.acknowledged.length >= before + count,
    );
  }

  /** Returns the acknowledged writes that a server still lacks after 20 seconds to catch up. */
  async missingOn(address: string): Promise<readonly string[]> {
    const deadline = Date.now() + 20_000;
    // Take a copy, because the writer may still be running.
    const acknowledged = [...this.acknowledged];
    for (;;) {
      const present = await this.#listWrites(address);
      const missing = acknowledged.filter((name) => !present.has(name));
      if (missing.length === 0 || Date.now() > deadline) return missing;
      await pause(100);
    }
  }

  #listWrites(address: string): Promise<ReadonlySet<string>> {
    return withSession(address, async (client) => {
      const present = new Set<string>();
      // If the server exits, the library reconnects forever and never fails the pending request.
      const list = (path: string) => withTimeout(60_000, childrenWith(client, path));
      for (const session of await list(this.#path))
        for (const name of await list(`${this.#path}/${session}`)) present.add(`${session}/${name}`);
      return present;
    });
  }

  async #write(): Promise<void> {
    // Open a new session after each failure and every 300 writes, to spread the writes across the servers.
    for (let session = 1; !this.#isStopped; session++) {
      const addresses = this.#addresses;
      const shouldEndSession = () => this.#isStopped || this.#addresses !== addresses;
      try {
        await withSession(
          addresses.join(','),
          (client) => this.#writeWith(client, `s-${session}`, shouldEndSession),
          2_000,
        );
      } catch {
        await pause(20);
      }
    }
  }

  async #writeWith(
    client: zookeeper.Client,
    session: string,
    shouldEndSession: () => boolean,
  ): Promise<void> {
    await withTimeout(2_000, createWith(client, this.#path, ''));
    await withTimeout(2_000, createWith(client, `${this.#path}/${session}`, ''));
    for (let count = 1; count <= 300 && !shouldEndSession(); count++) {
      this.unanswered += 1;
      await withTimeout(2_000, createWith(client, `${this.#path}/${session}/w-${count}`, ''));
      this.unanswered -= 1;
      this.acknowledged.push(`${session}/w-${count}`);
      this.gap.record();
      if (this.#pauseMs > 0) await pause(this.#pauseMs);
    }
  }
}

export function childrenWith(client: zookeeper.Client, path: string): Promise<readonly string[]> {
  return new Promise((resolve, reject) => {
    client.getChildren(path, (error, names) => (error ? reject(error) : resolve(names)));
  });
}

export function createWith(client: zookeeper.Client, path: string, value: string): Promise<void> {
  return new Promise((resolve, reject) => {
    client.create(path, Buffer.from(value), (error) =>
      !error || errorName(error) === 'NODE_EXISTS' ? resolve() : reject(error),
    );
  });
}

/** The session expired, usually because the test process was too busy to send pings. */
export class SessionExpired extends Error {}

/**
 * Runs `work` in a new session, and closes the session afterwards. The close is a transaction, which the server may log
 * after this function has returned.
 * @throws {SessionExpired} if the session expires, because the library then never calls the pending callbacks
 */
export async function withSession<T>(
  address: string,
  work: (client: zookeeper.Client) => Promise<T>,
  connectTimeoutMs = 3 * sessionTimeoutMs,
): Promise<T> {
  const client = zookeeper.createClient(address, {
    sessionTimeout: sessionTimeoutMs,
    retries: 1,
    spinDelay: 200,
  });
  client.on('disconnected', () => discardPartialReply(client));
  try {
    const expired = new Promise<never>((_, reject) =>
      client.once('expired', () => reject(new SessionExpired(`the session at ${address} has expired`))),
    );
    return await Promise.race([connect(client, address, connectTimeoutMs).then(() => work(client)), expired]);
  } finally {
    closeSession(client);
  }
}

/**
 * Opens the session. The library waits forever for the reply to its connect request, so this drops a silent connection
 * after the session timeout, as the Java client does. The library then connects again.
 */
async function connect(client: zookeeper.Client, address: string, timeoutMs: number): Promise<void> {
  const connected = new Promise<void>((resolve) => client.once('connected', resolve));
  const dropConnection = setInterval(() => connectionManagerOf(client).socket?.destroy(), sessionTimeoutMs);
  try {
    client.connect();
    await withTimeout(timeoutMs, connected, `connecting to ${address}`);
  } finally {
    clearInterval(dropConnection);
  }
}

/** Works around a library bug: a partial reply from a broken connection is prepended to the next connection's data. */
function discardPartialReply(client: object): void {
  const { connectionManager }: { connectionManager?: { pendingBuffer: Buffer | null } } = client;
  if (connectionManager) connectionManager.pendingBuffer = null;
}

/** The library internals that `connect` and `closeSession` need. */
interface ConnectionManager {
  readonly socket?: Socket;
  connect: () => void;
  onSocketConnected: () => void;
}

function connectionManagerOf(client: zookeeper.Client): ConnectionManager {
  return (client as unknown as { readonly connectionManager: ConnectionManager }).connectionManager;
}

/**
 * Closes a session, or drops its socket if it is still connecting. Calling close() at that point makes the library
 * mistake the connect response for a reply to a request, and throw an uncatchable error.
 */
function closeSession(client: zookeeper.Client): void {
  if (client.getState() === zookeeper.State.SYNC_CONNECTED) {
    client.close();
    return;
  }
  const connectionManager = connectionManagerOf(client);
  connectionManager.connect = () => {};
  connectionManager.onSocketConnected = () => connectionManager.socket?.destroy();
  connectionManager.socket?.destroy();
}

async function withTimeout<T>(timeoutMs: number, work: Promise<T>, action = 'a request'): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${action} took over ${timeoutMs} ms`)), timeoutMs);
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

function errorName(error: unknown): string {
  if (!(error instanceof Error)) return '';
  return 'getName' in error && typeof error.getName === 'function' ? String(error.getName()) : error.name;
}
