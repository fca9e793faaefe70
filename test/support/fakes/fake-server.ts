// Starts loopback TCP servers with scripted behavior, for tests of network clients.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { freePort } from '../process/free-port.ts';

export interface FakeServer extends AsyncDisposable {
  readonly port: number;
  /** Returns the number of accepted connections. */
  readonly connections: () => number;
  /** Returns the data received on all connections. */
  readonly received: () => string;
}

/** Calls `behave` for every connection. Disposing of the server also closes its connections. */
export async function fakeServer(
  behave: (socket: Socket) => void,
  {
    host = '127.0.0.1',
    port = 0,
    make = createServer as (listener: (socket: Socket) => void) => Server,
  } = {},
): Promise<FakeServer> {
  const open = new Set<Socket>();
  let connections = 0;
  let received = '';
  const server = make((socket) => {
    connections += 1;
    open.add(socket);
    socket.on('data', (chunk) => {
      received += chunk.toString('latin1');
    });
    socket.on('error', () => {});
    socket.on('close', () => open.delete(socket));
    behave(socket);
  });
  server.listen(port, host);
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    connections: () => connections,
    received: () => received,
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}

/** Returns a handler that replies to the first data with `text`, and closes the connection. */
export function answering(text: string): (socket: Socket) => void {
  return (socket) => socket.once('data', () => socket.end(Buffer.from(text, 'latin1')));
}

/** Returns a port that no process listens on. */
export function closedPort(): Promise<number> {
  return freePort();
}

/** A host name that fails to resolve without a query to any name server, because a DNS label holds 63 characters. */
export const unresolvableHost = `${'x'.repeat(64)}.invalid`;

/** Starts a suspended server with a full accept queue, so that connect() never completes. */
export async function frozenServer(): Promise<AsyncDisposable & { readonly port: number }> {
  const serve = `require('net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 },
    function () { console.log(String(this.address().port)) })`;
  const frozen = spawn(process.execPath, ['-e', serve], { stdio: ['ignore', 'pipe', 'inherit'] });
  const port = Number(String((await once(frozen.stdout, 'data'))[0]));
  frozen.kill('SIGSTOP');
  const waiting = Array.from({ length: 8 }, () => connect(port, '127.0.0.1').on('error', () => {}));
  // The queue is full only once these connections have been attempted.
  await Promise.any(waiting.map((socket) => once(socket, 'connect')));
  return {
    port,
    async [Symbol.asyncDispose]() {
      for (const socket of waiting) socket.destroy();
      frozen.kill('SIGKILL');
      await once(frozen, 'exit');
    },
  };
}
