// Tests which address and port queryTarget tries, against fake servers on loopback.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { now } from '../../../src/health/clock.ts';
import { queryTarget } from '../../../src/health/query.ts';
import { answering, closedPort, fakeServer } from '../../support/fakes/fake-server.ts';
import { freePort } from '../../support/process/free-port.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const imok = { kind: 'answer', text: 'imok' };

/** Sends ruok to the port. `directory` is the location of zoo.cfg, and `ms` is the time until the deadline. */
function queryPort(
  port: number,
  {
    host,
    mayTryZooCfgPort = false,
    directory = '/nowhere',
    ms = 10_000,
  }: {
    host?: string;
    mayTryZooCfgPort?: boolean;
    directory?: string;
    ms?: number;
  } = {},
) {
  const context = { flags: {}, environment: { ZK_CONF_DIR: directory } };
  return queryTarget(context, { host, port, mayTryZooCfgPort }, 'ruok', now() + ms);
}

it('queries 127.0.0.1 if no host is specified', async () => {
  await using server = await fakeServer(answering('imok'));
  expect(await queryPort(server.port)).toEqual({ host: '127.0.0.1', port: server.port, reply: imok });
});

it('falls back to ::1 if 127.0.0.1 refuses the connection', async ({ skip }) => {
  const server = await fakeServer(answering('imok'), { host: '::1', port: await freePort() }).catch(
    () => undefined,
  );
  if (!server) return skip('this machine has no IPv6 loopback');
  await using _ = server;
  expect(await queryPort(server.port)).toEqual({ host: '::1', port: server.port, reply: imok });
  expect((await queryPort(server.port, { host: '127.0.0.1' })).reply).toEqual({ kind: 'refused' });
});

it('falls back to the port in zoo.cfg only from the default port', async () => {
  using directory = temporaryDirectory();
  await using server = await fakeServer(answering('imok'));
  writeFileSync(join(directory.path, 'zoo.cfg'), `clientPort=${server.port}\n`);
  const closed = await closedPort();
  const fromDefaultPort = await queryPort(closed, { mayTryZooCfgPort: true, directory: directory.path });
  expect(fromDefaultPort).toMatchObject({ port: server.port, reply: imok });
  const fromExplicitPort = await queryPort(closed, { directory: directory.path });
  expect(fromExplicitPort).toEqual({ host: '127.0.0.1', port: closed, reply: { kind: 'refused' } });
});

it('does not fall back to the plaintext port in zoo.cfg with --tls', async () => {
  using directory = temporaryDirectory();
  await using server = await fakeServer(answering('imok'));
  writeFileSync(join(directory.path, 'zoo.cfg'), `clientPort=${server.port}\n`);
  const closed = await closedPort();
  const context = { flags: { tls: true }, environment: { ZK_CONF_DIR: directory.path } };
  const target = { host: undefined, port: closed, mayTryZooCfgPort: true };
  expect(await queryTarget(context, target, 'ruok', now() + 10_000)).toMatchObject({
    port: closed,
    reply: { kind: 'refused' },
  });
});

it('uses the TLS setting and certificate name of the target', async () => {
  await using server = await fakeServer(answering('imok'));
  const target = { host: '127.0.0.1', port: server.port, mayTryZooCfgPort: false };
  const query = (overrides: object, flags = {}) =>
    queryTarget({ flags, environment: {} }, { ...target, ...overrides }, 'ruok', now() + 10_000);
  expect(await query({ isTls: false }, { tls: true })).toMatchObject({ reply: imok, tls: undefined });
  const { reply, tls } = await query({ isTls: true, certificateName: 'zk-0.zk' });
  expect(reply.kind).not.toBe('answer');
  expect(tls?.servername).toBe('zk-0.zk');
  const named = await query({ isTls: true, certificateName: 'zk-0.zk' }, { 'server-name': 'zk' });
  expect(named.tls?.servername).toBe('zk');
});

it('times out at the deadline, or promptly if the deadline has passed', async () => {
  await using server = await fakeServer(() => {});
  for (const ms of [300, -10_000]) {
    const start = performance.now();
    expect((await queryPort(server.port, { ms })).reply).toMatchObject({ kind: 'timeout' });
    expect(performance.now() - start).toBeGreaterThan(ms - 5);
    expect(performance.now() - start).toBeLessThan(9_000);
  }
});

it('falls back to the TLS port in zoo.cfg with --tls', async () => {
  using directory = temporaryDirectory();
  await using server = await fakeServer(answering('imok'));
  writeFileSync(
    join(directory.path, 'zoo.cfg'),
    `clientPort=${await closedPort()}\nsecureClientPort=${server.port}\n`,
  );
  const context = { flags: { tls: true }, environment: { ZK_CONF_DIR: directory.path } };
  const target = { host: undefined, port: await closedPort(), mayTryZooCfgPort: true };
  expect(await queryTarget(context, target, 'ruok', now() + 10_000)).toMatchObject({
    port: server.port,
    tls: expect.anything(),
  });
});

it("falls back to the port in the local server's line", async () => {
  using directory = temporaryDirectory();
  await using server = await fakeServer(answering('imok'));
  const closed = await closedPort();
  writeFileSync(join(directory.path, 'myid'), '2\n');
  writeFileSync(
    join(directory.path, 'zoo.cfg'),
    `dataDir=${directory.path}\nserver.1=a:1:2;${closed}\nserver.2=b:1:2;${server.port}\n`,
  );
  const { reply } = await queryPort(closed, { mayTryZooCfgPort: true, directory: directory.path });
  expect(reply).toEqual(imok);
});
