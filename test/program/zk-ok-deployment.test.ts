// Tests what `zk-ok --all` takes from the local server's settings: the members without a zoo.cfg, and the reasons for a wait.
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { writeData } from '../support/data-files/data-directories.ts';
import { answering, fakeServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { freePort, freePorts } from '../support/process/free-port.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

/** Returns the environment of server 1 of three, none of which is running. */
async function configure(directory: string, variables: Readonly<Record<string, string>>) {
  const ports = await freePorts(3);
  const lines = ports.map(({ server, election, client }) => `127.0.0.1:${server}:${election};${client}`);
  return {
    ...serverEnvironment(directory),
    ZK_HOME: createFakeHome(directory, '#!/bin/sh\n'),
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '1',
    ZK_SERVERS: lines.join(','),
    ZK_CLIENT_PORT: String(ports[0]?.client),
    ...variables,
  };
}

describe.concurrent('zk-ok --all', () => {
  it.for(['static', 'dynamic'])(
    'lists the members before any startup, and then why one waits (%s)',
    // The global expect.poll throws once any other concurrent test has finished.
    async (mode, { expect }) => {
      using directory = temporaryDirectory();
      const env = await configure(directory.path, { ZK_MEMBERSHIP: mode });
      const before = await run('zk-ok', ['--all'], env);
      expect({ status: before.status, rows: before.stdout.match(/ refused {2}/g)?.length }).toEqual({
        status: 1,
        rows: 3,
      });

      const child = execa(launcherPath('zk-entrypoint'), { env, extendEnv: false, reject: false });
      try {
        await expect
          .poll(async () => (await run('zk-ok', ['--all'], env)).stdout, { timeout: 60_000 })
          .toMatch(/is waiting: .*note\[waiting-for-peers\].*connection refused.*fix: /);
        expect((await run('zk-ok', ['--ready'], env)).stdout).toMatch(/does not serve clients/);
      } finally {
        child.kill();
        await child;
      }
    },
  );

  it("does not take the local TLS server's reply for a stopped member on the same host", async () => {
    using directory = temporaryDirectory();
    const authority = createAuthority('zk', valid);
    const identity = authority.issue({ commonName: 'zk', names: ['localhost'], validity: valid });
    projectSecret(`${directory.path}/tls`, secretFiles(identity, [authority]));
    const env = await configure(directory.path, {
      ZK_TLS_DIR: `${directory.path}/tls`,
      ZK_CLIENT_TLS: 'allow',
      ZK_SECURE_CLIENT_PORT: String(await freePort()),
    });
    await using _local = await fakeServer(answering(srvrReply('follower')), {
      port: Number(env.ZK_CLIENT_PORT),
    });
    const { stdout } = await run('zk-ok', ['--all'], env);
    expect(stdout.match(/ refused {2}/g) ?? [], stdout).toHaveLength(2);
  });

  it("lists an attaching deployment's servers, and counts only the source's votes", async () => {
    using directory = temporaryDirectory();
    await using source = await fakeServer(answering(srvrReply('leader')));
    const ZK_JOIN_SERVERS = `server.9=127.0.0.1:1:2;${source.port}`;
    const env = await configure(directory.path, { ZK_MEMBERSHIP: 'dynamic', ZK_JOIN_SERVERS });
    const { stdout, stderr } = await run('zk-ok', ['--all', '--json'], env);
    expect(JSON.parse(stdout)).toMatchObject({
      voters: 1,
      servers: [{ id: 9, voter: true, mode: 'leader' }, ...[1, 2, 3].map((id) => ({ id, voter: false }))],
    });
    expect(printedIds(stderr)).not.toContain('join-servers-left-over');
  });

  it('warns about ZK_JOIN_SERVERS once the volume has data without the source', async () => {
    using directory = temporaryDirectory();
    const env = await configure(directory.path, {
      ZK_MEMBERSHIP: 'dynamic',
      ZK_JOIN_SERVERS: 'server.9=127.0.0.1:1:2',
    });
    writeData({ dataDir: `${directory.path}/data`, dataLogDir: `${directory.path}/log` });
    expect(printedIds((await run('zk-ok', ['--all'], env)).stderr)).toEqual(['join-servers-left-over']);
    expect(printedIds((await run('zk-member', ['status'], env)).stderr)).toEqual(['join-servers-left-over']);
  });
});

it.each([
  [1, 'there is no quorum'],
  [2, 'may be serving, but cannot be queried'],
])(
  'reports in zk-member status that %i of 3 members answer only on their election ports',
  async (count, conclusion) => {
    using directory = temporaryDirectory();
    const env = await configure(directory.path, {});
    await using peers = new AsyncDisposableStack();
    for (const port of env.ZK_SERVERS.match(/\d+(?=;)/g)?.slice(-count) ?? [])
      peers.use(await fakeServer(() => {}, { port: Number(port) }));
    expect((await run('zk-member', ['status'], env)).stdout).toContain(conclusion);
  },
);
