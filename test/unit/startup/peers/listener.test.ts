// Tests the listener that holds the client port while a server waits in startup. It answers probes, and hellos: the
// lines in which starting servers describe their volumes to each other.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import { helloPrefix, listen } from '../../../../src/startup/peers/listener.ts';
import { loopback } from '../../../../src/tools/local/servers/ports.ts';
import { sendCommand } from '../../../../src/zookeeper/four-letter.ts';
import type { Reply } from '../../../../src/zookeeper/status.ts';
import { freePort } from '../../../support/process/free-port.ts';
import { hasIpv6Loopback } from '../../../support/process/ipv6.ts';

/** Starts a listener on loopback, and returns its reply to a command. */
async function sendToListener(
  word: string,
  reply = (line: string): string | undefined => `hello to ${line}`,
): Promise<Reply> {
  const [answer] = await sendToHosts([loopback], loopback, word, reply);
  if (!answer) throw new Error('no answer');
  return answer;
}

/** Starts a listener on `address`, and returns the result of sending a command to each of `hosts`. */
async function sendToHosts(
  hosts: readonly string[],
  address: string | undefined,
  word: string,
  reply: (line: string) => string | undefined,
): Promise<readonly Reply[]> {
  const port = await freePort();
  const listener = await listen(port, address, reply);
  try {
    return await Promise.all(hosts.map((host) => sendCommand({ host, port, word, timeoutMs: 4_000 })));
  } finally {
    await listener.close();
  }
}

const notServing = 'This ZooKeeper instance is not currently serving requests\n';

describe('listen', () => {
  it.each([
    ['ruok', 'imok'],
    ['srvr', notServing],
    ['stat', notServing],
    ['mntr', notServing],
    ['isro', 'null'],
  ])('answers %s like a server without a quorum', async (word, text) => {
    expect(await sendToListener(word)).toEqual({ kind: 'answer', text });
  });

  // The inputs are an unsupported command, HTTP, a ZooKeeper client's handshake, and names on Object.prototype.
  it.each(['conf', 'GET ', '\0\0\0\x2d', 'toString', '__pr'])(
    'closes the connection without a reply to %j',
    async (word) => {
      expect((await sendToListener(word)).kind).toBe('closed');
    },
  );

  it('replies to a hello', async () => {
    expect(await sendToListener(`${helloPrefix}{"id":1}\n`)).toEqual({
      kind: 'answer',
      text: 'hello to {"id":1}',
    });
  });

  it('closes the connection if a hello is invalid or too long', async () => {
    expect((await sendToListener(`${helloPrefix}?\n`, () => undefined)).kind).toBe('closed');
    expect((await sendToListener(`${helloPrefix}${'x'.repeat(70_000)}`)).kind).toBe('closed');
  });

  it.runIf(hasIpv6Loopback).each([undefined, '::'])(
    'answers hellos over IPv4 and IPv6 when it listens on %s',
    async (address) => {
      const replies = await sendToHosts(['127.0.0.1', '::1'], address, `${helloPrefix}1\n`, (line) => line);
      expect(replies).toEqual([
        { kind: 'answer', text: '1' },
        { kind: 'answer', text: '1' },
      ]);
    },
  );

  // The second column has the results of connecting to 127.0.0.1 and to ::1.
  it.runIf(hasIpv6Loopback).each([
    ['127.0.0.1', ['answer', 'refused']],
    ['0.0.0.0', ['answer', 'refused']],
    ['::1', ['refused', 'answer']],
  ])('accepts connections only on the configured address %s', async (address, expected) => {
    const replies = await sendToHosts(['127.0.0.1', '::1'], address, `${helloPrefix}1\n`, (line) => line);
    expect(replies.map(({ kind }) => kind)).toEqual(expected);
  });

  it('reports a port that is in use, and an address that is not local', async () => {
    const occupier = createServer().listen(0, loopback);
    await once(occupier, 'listening');
    const address = occupier.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const problem = (address: string, code: string) => ({
      status: 69,
      problems: [
        {
          id: 'client-port-unavailable',
          subject: `client port ${port} of ${address}`,
          message: expect.stringContaining(code),
        },
      ],
    });
    const listenAt = (address: string) => listen(port, address, () => '');
    await expect(listenAt(loopback)).rejects.toMatchObject(problem(loopback, 'EADDRINUSE'));
    // This address is in TEST-NET-1, so no host has it.
    await expect(listenAt('192.0.2.1')).rejects.toMatchObject(problem('192.0.2.1', 'EADDRNOTAVAIL'));
    occupier.close();
  });

  it('names the address setting if the address does not resolve', async () => {
    // The resolver rejects a label of this length without a DNS query.
    await expect(listen(await freePort(), 'a'.repeat(64), () => '')).rejects.toMatchObject({
      problems: [{ fix: expect.stringContaining('ZK_CLIENT_PORT_ADDRESS') }],
    });
  });

  it('closes after sending a reply, even if the client keeps its connection open', async () => {
    const port = await freePort();
    const listener = await listen(port, loopback, () => undefined);
    const client = connect({ port, host: loopback, allowHalfOpen: true });
    client.write('srvr');
    const [answer] = (await once(client, 'data')) as [Buffer];
    const start = performance.now();
    await listener.close();
    // The listener itself drops idle connections after 5 seconds.
    expect(performance.now() - start).toBeLessThan(4_000);
    expect(String(answer)).toBe(notServing);
    client.destroy();
  });

  it('closes the oldest connection when one address exceeds its limit', async () => {
    const port = await freePort();
    const listener = await listen(port, loopback, () => '');
    let answer = '';
    const first = connect(port, loopback).on('error', () => {});
    first.on('data', (bytes) => {
      answer += bytes;
    });
    const isClosed = once(first, 'close');
    await once(first, 'connect');
    const laterClients = Array.from({ length: 32 }, () => connect(port, loopback).on('error', () => {}));
    // This reply proves that the listener has accepted all earlier connections.
    await sendCommand({ host: loopback, port, word: 'ruok', timeoutMs: 4_000 });
    first.write('ruok');
    await isClosed;
    expect(answer).toBe('');
    for (const socket of laterClients) socket.destroy();
    await listener.close();
  });

  it('answers a probe while idle connections exceed the limit', async () => {
    const port = await freePort();
    const listener = await listen(port, loopback, () => '');
    const idle = Array.from({ length: 100 }, () => connect(port, loopback).on('error', () => {}));
    await Promise.all(idle.map((socket) => once(socket, 'connect')));
    expect(await sendCommand({ host: loopback, port, word: 'ruok', timeoutMs: 4_000 })).toMatchObject({
      text: 'imok',
    });
    for (const socket of idle) socket.destroy();
    await listener.close();
  });

  it('closes immediately even if a client has sent an incomplete command', async () => {
    const port = await freePort();
    const listener = await listen(port, loopback, () => '');
    const silent = sendCommand({ host: loopback, port, word: 'ru', timeoutMs: 10_000 });
    // This reply proves that the listener has accepted the first connection.
    await sendCommand({ host: loopback, port, word: 'ruok', timeoutMs: 4_000 });
    await listener.close();
    expect((await silent).kind).not.toBe('timeout');
  });
});
