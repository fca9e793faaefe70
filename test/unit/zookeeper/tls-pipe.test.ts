// Tests the TLS pipe, a loopback listener that forwards one plaintext connection to a TLS server.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createServer } from 'node:tls';
import { expect, it } from 'vitest';
import { openTlsPipe } from '../../../src/zookeeper/tls-pipe.ts';
import { closedPort, fakeServer } from '../../support/fakes/fake-server.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { createCertificate } from '../../support/server/certificates.ts';

/** Starts a TLS echo server, and returns it with client options that trust its certificate. */
async function startEchoServer() {
  using directory = temporaryDirectory();
  const files = await createCertificate(directory.path, 'IP:127.0.0.1');
  const [key, cert] = [readFileSync(files.key), readFileSync(files.certificate)];
  const server = await fakeServer((socket) => void socket.pipe(socket), {
    make: (listener) => createServer({ key, cert }, listener),
  });
  return { server, clientOptions: { host: '127.0.0.1', port: server.port, ca: cert } };
}

const portOf = (address: string) => Number(address.split(':')[1]);

it('forwards data to a TLS server and back', async () => {
  const { server, clientOptions } = await startEchoServer();
  await using _ = server;
  using pipe = await openTlsPipe(clientOptions);
  pipe.acceptOnly(() => true);
  const client = connect(portOf(pipe.address), '127.0.0.1');
  client.write('hello');
  expect(String((await once(client, 'data'))[0])).toBe('hello');
  client.end();
  await pipe.closed;
});

it('accepts only one connection, and only from the trusted client', async () => {
  const { server, clientOptions } = await startEchoServer();
  await using _ = server;
  const localPort = await closedPort();
  using pipe = await openTlsPipe(clientOptions);
  pipe.acceptOnly(({ remotePort }) => remotePort === localPort);
  const port = portOf(pipe.address);
  // The pipe trusts only the client that connects from `localPort`, and drops any other.
  const stranger = connect(port, '127.0.0.1').resume();
  await once(stranger, 'close');
  expect(server.connections()).toBe(0);
  const client = connect({ port, host: '127.0.0.1', localPort });
  client.write('hello');
  await once(client, 'data');
  // Once the trusted client is connected, the pipe no longer listens.
  const late = connect(port, '127.0.0.1');
  expect(await once(late, 'error')).toMatchObject([{ code: 'ECONNREFUSED' }]);
  expect(server.connections()).toBe(1);
  client.destroy();
});

it('reports why the connection to the server failed', async () => {
  await using plain = await fakeServer((socket) => void socket.end('no TLS'));
  using pipe = await openTlsPipe({ host: '127.0.0.1', port: plain.port });
  pipe.acceptOnly(() => true);
  connect(portOf(pipe.address), '127.0.0.1').on('error', () => {});
  await expect(pipe.failed).rejects.toThrow(/wrong version number|packet length too long|ssl/i);
  await pipe.closed;
});
