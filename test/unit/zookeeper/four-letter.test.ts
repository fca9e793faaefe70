// Tests the client for ZooKeeper's four-letter commands against fake servers on loopback.
import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import {
  answering,
  closedPort,
  fakeServer,
  frozenServer,
  unresolvableHost,
} from '../../support/fakes/fake-server.ts';

const sendRuok = (port: number, timeoutMs = 10_000) =>
  sendCommand({ host: '127.0.0.1', port, word: 'ruok', timeoutMs });

const blockEventLoop = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

describe('sendCommand', () => {
  it('sends the four bytes of the command without a newline', async () => {
    await using server = await fakeServer(answering('imok'));
    expect(await sendRuok(server.port)).toEqual({ kind: 'answer', text: 'imok' });
    expect(server.received()).toBe('ruok');
  });

  it.each<[string, (socket: Socket) => void, object]>([
    ['a connection that is closed without a reply', (socket) => void socket.end(), { kind: 'closed' }],
    [
      'a connection that is reset without a reply',
      (socket) => void socket.resetAndDestroy(),
      { kind: 'closed' },
    ],
    ['non-ASCII bytes unchanged', answering('\xff\0a'), { kind: 'answer', text: '\xff\0a' }],
  ])('reports %s', async (_, behave, reply) => {
    await using server = await fakeServer(behave);
    expect(await sendRuok(server.port)).toEqual(reply);
  });

  it('distinguishes a closed port from an unknown host', async () => {
    expect(await sendRuok(await closedPort())).toEqual({ kind: 'refused' });
    const reply = await sendCommand({ host: unresolvableHost, port: 1, word: 'ruok', timeoutMs: 10_000 });
    expect(reply.kind).toBe('unreachable');
  });

  it('applies the connect timeout only until the connection is accepted', async () => {
    await using slow = await fakeServer((socket) =>
      socket.once('data', () => setTimeout(() => socket.end('imok'), 1_000)),
    );
    await using frozen = await frozenServer();
    const sendWithConnectTimeout = ({ port }: { readonly port: number }) =>
      sendCommand({ host: '127.0.0.1', port, word: 'ruok', connectWithinMs: 500, timeoutMs: 50_000 });
    expect(await sendWithConnectTimeout(slow)).toEqual({ kind: 'answer', text: 'imok' });
    expect(await sendWithConnectTimeout(frozen)).toEqual({ kind: 'timeout', isConnected: false, text: '' });
  });

  it('notices a connection that was accepted while this process had no CPU time', async () => {
    await using silent = await fakeServer(() => {});
    // After this phase of the event loop, Node runs timers before it polls sockets.
    await new Promise(setImmediate);
    const reply = sendRuok(silent.port, 20);
    await new Promise(process.nextTick);
    blockEventLoop(50);
    expect(await reply).toEqual({ kind: 'timeout', isConnected: true, text: '' });
  });

  it('stops reading after a mebibyte', async () => {
    await using server = await fakeServer(answering('x'.repeat(4 * 1024 ** 2)));
    const reply = await sendRuok(server.port);
    expect(reply.kind === 'answer' && reply.text.length).toBeLessThan(2 * 1024 ** 2);
  });

  it('times out with the partial reply, even if the server never stops sending', async () => {
    await using silent = await fakeServer(() => {});
    await using partial = await fakeServer((socket) => void socket.write('im'));
    await using endless = await fakeServer((socket) => {
      const timer = setInterval(() => socket.write('x'), 10);
      socket.on('close', () => clearInterval(timer));
    });
    const start = performance.now();
    const [silentReply, partialReply, endlessReply] = await Promise.all(
      [silent, partial, endless].map(({ port }) => sendRuok(port, 3_000)),
    );
    expect(performance.now() - start).toBeGreaterThan(2_900);
    expect(performance.now() - start).toBeLessThan(30_000);
    expect(silentReply).toEqual({ kind: 'timeout', isConnected: true, text: '' });
    expect(partialReply).toEqual({ kind: 'timeout', isConnected: true, text: 'im' });
    expect(endlessReply).toMatchObject({
      kind: 'timeout',
      isConnected: true,
      text: expect.stringMatching(/^x+$/),
    });
  });
});

it('accepts a complete reply that waited in the socket while this process had no CPU time', async () => {
  const timeoutMs = 1000;
  await using server = await fakeServer((socket) =>
    socket.once('data', () => {
      socket.write('imok');
      socket.destroy();
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, timeoutMs);
    }),
  );
  const reply = await sendCommand({ host: '127.0.0.1', port: server.port, word: 'ruok', timeoutMs });
  expect(reply).toEqual({ kind: 'answer', text: 'imok' });
});
