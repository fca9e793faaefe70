// Tests zk-ok --session against fake servers.
import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { fakeServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { run } from '../support/process/run.ts';

/** Sends the integers, followed by enough zeros for a password or for the rest of a reply. */
function send(socket: Socket, ...integers: readonly number[]): void {
  const packet = Buffer.alloc(100);
  for (const [index, value] of [packet.length - 4, ...integers].entries())
    packet.writeInt32BE(value, 4 * index);
  socket.write(packet);
}

function grantSession(socket: Socket): void {
  const [protocol, timeoutMs, sessionId, passwordBytes] = [0, 40_000, [1, 1], 16];
  send(socket, protocol, timeoutMs, ...sessionId, passwordBytes);
  socket.on('data', (request: Buffer) => send(socket, request.readInt32BE(4)));
}

it('retries after a late handshake', async () => {
  let isFirstSession = true;
  let delayed: Socket | undefined;
  await using server = await fakeServer((socket) =>
    socket.once('data', (request) => {
      if (request.length > 4 && isFirstSession) [delayed, isFirstSession] = [socket, false];
      else {
        if (delayed) grantSession(delayed);
        delayed = undefined;
        if (request.length > 4) grantSession(socket);
        else socket.end(srvrReply('standalone'));
      }
    }),
  );
  const { status, stderr } = await run('zk-ok', ['--session', '--wait=50', String(server.port)]);
  expect({ status, isFirstSession }, stderr).toEqual({ status: 0, isFirstSession: false });
});

it('opens a session at an IPv6 address', async ({ skip }) => {
  const serve = (socket: Socket) =>
    socket.once('data', (request) =>
      request.length > 4 ? grantSession(socket) : socket.end(srvrReply('standalone')),
    );
  await using server = await fakeServer(serve, { host: '::1' }).catch(() => undefined);
  if (!server) return skip('this machine has no IPv6 loopback');
  const { status, stderr } = await run('zk-ok', [
    '--session',
    '--timeout=10s',
    '--host=::1',
    String(server.port),
  ]);
  expect(status, stderr).toBe(0);
});
