// Runs work in a ZooKeeper client session, with a deadline and optional TLS, and always closes the session.
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import zookeeper from 'node-zookeeper-client';
import { addressText } from './address.ts';
import { openTlsPipe } from './tls-pipe.ts';

export interface SessionServer {
  readonly host: string;
  readonly port: number;
  /** Undefined for a plaintext connection. */
  readonly tls: ConnectionOptions | undefined;
}

/** How long the server may take to close a session. */
const closeTimeoutMs = 200;

/**
 * Opens a session, runs `work` in it and closes it. `timeoutMs` covers both connecting and the work.
 * @throws when the TLS connection or the work fails
 */
export async function withSession(
  { tls, ...target }: SessionServer,
  { timeoutMs, retries }: { readonly timeoutMs: number; readonly retries: number },
  work: (client: zookeeper.Client) => Promise<void>,
): Promise<'done' | 'timeout'> {
  // The client library does not support TLS, so it connects to a local pipe that forwards to the server over TLS.
  using pipe = tls && (await openTlsPipe({ ...tls, ...target }));
  const client = zookeeper.createClient(pipe?.address ?? addressText(target), {
    sessionTimeout: Math.max(timeoutMs, 1000),
    retries,
  });
  // The library splits its connection string at every colon, which breaks an IPv6 address.
  if (!pipe) connectionOf(client).servers = [{ host: target.host, port: target.port }];
  pipe?.acceptOnly(({ remotePort }) => remotePort === connectionOf(client).socket?.localPort);
  const timeout = Promise.withResolvers<'timeout'>();
  const timer = setTimeout(() => timeout.resolve('timeout'), timeoutMs);
  const libraryCrash = catchLibraryCrash();
  let hasSession = false;
  client.once('connected', () => {
    hasSession = true;
  });
  const done = runWhenConnected(client, work);
  try {
    client.connect();
    return await Promise.race([done, timeout.promise, libraryCrash.thrown, ...(pipe ? [pipe.failed] : [])]);
  } finally {
    clearTimeout(timer);
    libraryCrash.stop();
    close(client);
    // The request to close the session is still in the pipe. Let it reach the server before the pipe is destroyed.
    if (pipe && hasSession) await Promise.race([pipe.closed, pause(closeTimeoutMs)]);
  }
}

/** The internals of the library that this module uses. */
interface Connection {
  readonly socket?: Socket;
  servers: readonly Pick<SessionServer, 'host' | 'port'>[];
  onSocketConnected(): void;
}

function connectionOf(client: zookeeper.Client): Connection {
  return Reflect.get(client, 'connectionManager');
}

/** Ignores all later replies. A closing client would take a late handshake for a reply, and throw an uncaught exception. */
function close(client: zookeeper.Client): void {
  const connection = connectionOf(client);
  const isConnected = client.getState() === zookeeper.State.SYNC_CONNECTED;
  client.close();
  connection.socket?.removeAllListeners('data').resume();
  if (isConnected) return;
  connection.socket?.destroy();
  // The library may have scheduled another attempt, which cannot be canceled.
  connection.onSocketConnected = () => connection.socket?.destroy();
}

async function runWhenConnected(
  client: zookeeper.Client,
  work: (client: zookeeper.Client) => Promise<void>,
): Promise<'done'> {
  await new Promise<void>((resolve) => client.once('connected', () => resolve()));
  await work(client);
  return 'done';
}

/** Turns a callback request into a promise. */
export function reply<T>(
  send: (callback: (error: Error | zookeeper.Exception | null, value: T) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => send((error, value) => (error ? reject(error) : resolve(value))));
}

/** ZooKeeper's error code for a session that it closed because the client did not authenticate. */
const authRequiredCode = '-124';

/** Intercepts the uncaught exception that the library throws for an error code that it does not know. */
function catchLibraryCrash() {
  const thrown = Promise.withResolvers<never>();
  // The rejection can come after the caller has stopped waiting, which must not be an unhandled rejection.
  thrown.promise.catch(() => {});
  const listener = (error: Error) => {
    const [, code] = /^Unknown code: (-?\d+)$/.exec(error.message) ?? [];
    if (code === undefined) throw error;
    thrown.reject(new Error(code === authRequiredCode ? 'clients must log in' : `code ${code}`));
  };
  process.on('uncaughtException', listener);
  return { thrown: thrown.promise, stop: () => void process.off('uncaughtException', listener) };
}
