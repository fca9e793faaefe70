// Forwards one connection from a loopback port to a TLS server, because the client library does not support TLS.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';

type ConnectionFilter = (connection: Socket) => boolean;

export interface TlsPipe extends Disposable {
  readonly address: string;
  /** Rejects when the connection to the server fails. */
  readonly failed: Promise<never>;
  /** Resolves when the connection to the server is closed. */
  readonly closed: Promise<void>;
  /**
   * Sets which connection the pipe forwards. Until then, it rejects all of them, because other local processes must not be able
   * to use the client certificate.
   */
  acceptOnly(isTrusted: ConnectionFilter): void;
}

export async function openTlsPipe(server: ConnectionOptions): Promise<TlsPipe> {
  let isTrusted: ConnectionFilter = () => false;
  const sockets: Socket[] = [];
  const failed = Promise.withResolvers<never>();
  const closed = Promise.withResolvers<void>();
  // The connection can fail after the caller has stopped waiting, which must not be an unhandled rejection.
  failed.promise.catch(() => {});
  const listener = createServer((local) => {
    local.on('error', () => {});
    if (!isTrusted(local)) {
      local.destroy();
      return;
    }
    listener.close();
    // Loaded on demand, to keep plaintext sessions fast.
    const remote = process.getBuiltinModule('node:tls').connect(server);
    sockets.push(local, remote);
    local.pipe(remote).pipe(local);
    remote.on('error', failed.reject);
    remote.on('close', () => {
      local.destroy();
      closed.resolve();
    });
  });
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  return {
    address: `127.0.0.1:${(listener.address() as AddressInfo).port}`,
    failed: failed.promise,
    closed: closed.promise,
    acceptOnly(filter) {
      isTrusted = filter;
    },
    [Symbol.dispose]() {
      listener.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
