// Traces the commands that write data, and checks that a power failure cannot undo or reorder what they have done.
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lockPath } from '../../src/volume/paths.ts';
import { writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { answering, fakeServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { durableCalls, publishedPaths } from '../support/process/durable-calls.ts';
import { freePorts } from '../support/process/free-port.ts';
import { printedIds, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';
import type { Environment } from '../support/server/server-process.ts';

const faultInjector = fileURLToPath(new URL('../support/process/fault-injection.ts', import.meta.url));

/** Creates server 1 of an ensemble whose other members are down. */
async function createServer(size: number, overrides: Environment = {}) {
  const root = temporaryDirectory();
  onTestFinished(() => root[Symbol.dispose]());
  const directory = `${root.path}/pod`;
  const dirs = { dataDir: `${directory}/data`, dataLogDir: `${directory}/log` };
  const backup = `${root.path}/backup`;
  writeData({ dataDir: backup, dataLogDir: backup });
  mkdirSync(`${directory}/backups`, { recursive: true });
  const ports = await freePorts(size);
  const environment: Environment = {
    ...serverEnvironment(directory),
    ZK_HOME: createFakeHome(root.path, '#!/bin/sh\n'),
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '1',
    ZK_SERVERS: ports
      .map(({ server, election, client }) => `127.0.0.1:${server}:${election};${client}`)
      .join(' '),
    ZK_CLIENT_PORT: String(ports[0]?.client),
    ...overrides,
  };

  /** Runs a command, checks its trace, and returns the calls. */
  async function runDurably(
    name: string,
    args: readonly string[],
    { isLocked = false } = {},
  ): Promise<readonly string[]> {
    const trace = `${root.path}/trace`;
    rmSync(trace, { force: true });
    const command = withNodeFlags(name, '--import', faultInjector);
    const settings = { ...environment, FAULTS: JSON.stringify({ directory, trace }) };
    const { status, stderr } = await run(
      name,
      args,
      settings,
      isLocked ? ['flock', lockPath(dirs.dataDir), ...command] : command,
    );
    expect(status, stderr).toBe(0);
    return durableCalls(trace);
  }
  return {
    directory,
    dirs,
    backup,
    ports,
    environment,
    runDurably,
    start: () => runDurably('zk-entrypoint', []),
  };
}

const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);

describe('zk-backup', () => {
  it('syncs a named backup before and after it is published', async () => {
    const { directory, dirs, runDurably } = await createServer(1);
    writeData(dirs);
    const calls = await runDurably('zk-backup', [`--output=${directory}/backups/zk.tar`]);
    expect(calls).toContainEqual(matching(/^write \/backups\//));
    expect(publishedPaths(calls)).toEqual(['/backups/zk.tar']);
  });

  it('makes a new backup durable before it deletes an old backup', async () => {
    const { directory, dirs, runDurably } = await createServer(1);
    writeData(dirs);
    const args = [`--output=${directory}/backups/`, '--keep=1'];
    const [old] = publishedPaths(await runDurably('zk-backup', args));
    const calls = await runDurably('zk-backup', args);
    expect(calls.indexOf(`rm ${old}`)).toBeGreaterThan(calls.indexOf('fsync /backups'));
  });
});

describe('zk-restore', () => {
  it.each([1, 3])('syncs a restore onto an empty volume, in an ensemble of %i', async (size) => {
    const { backup, runDurably } = await createServer(size);
    const calls = await runDurably('zk-restore', [backup]);
    expect(calls).toContain('write /log/zk-restore/version-2/log.200000005');
    expect(publishedPaths(calls)).toContain('/data/version-2');
  });

  it.each([
    ['applied', []],
    ['cancelled', ['--cancel']],
  ])('syncs a restore that is staged beside a running server, and then %s', async (_, args) => {
    const { dirs, backup, runDurably } = await createServer(1);
    writeData(dirs);
    const staging = await runDurably('zk-restore', ['--replace-ensemble=none', backup], { isLocked: true });
    expect(publishedPaths(staging).at(-1)).toBe('/data/zk-restore/order');
    expect(await runDurably('zk-restore', args)).toContain('rm /data/zk-restore/order');
  });
});

describe('zk-member', () => {
  it('syncs a recovery request', async () => {
    const { dirs, runDurably } = await createServer(3);
    writeData(dirs);
    expect(publishedPaths(await runDurably('zk-member', ['recover', '--lost=2,3']))).toEqual([
      '/log/initialize',
    ]);
  });

  it('syncs an abandoned membership change', async () => {
    const { directory, runDurably, start } = await createServer(1, { ZK_MEMBERSHIP: 'dynamic' });
    const zooCfg = publishedPaths(await start()).find((path) => path.endsWith('/zoo.cfg'));
    const servers = [1, 2].map((id) => `server.${id}=zk-${id}:2888:3888:participant\n`);
    writeFileSync(`${directory}${zooCfg}.dynamic.next`, `${servers.join('')}version=200000001\n`);
    expect(await runDurably('zk-member', ['forget'])).toContain(`rm ${zooCfg}.dynamic.next`);
  });

  it('syncs a resync request, and the startup that sets the data aside', async () => {
    const { dirs, ports, runDurably, start } = await createServer(2);
    writeData(dirs);
    await using _ = await fakeServer(answering(srvrReply('leader')), { port: ports[1]?.client });
    expect(publishedPaths(await runDurably('zk-member', ['resync', '--force']))).toHaveLength(1);
    expect(publishedPaths(await start())).toContainEqual(matching(/^\/log\/version-2\.aside-/));
  });
});

describe('startup', () => {
  it('syncs the move of an empty log out of version-2', async () => {
    const { dirs, start } = await createServer(1);
    writeData(dirs);
    writeFileSync(`${dirs.dataLogDir}/version-2/log.20000000a`, '');
    expect(publishedPaths(await start())).toContainEqual(matching(/^\/log\/log\.20000000a\.aside-/));
  });

  it('syncs the undo of a restore', async () => {
    const { dirs, start } = await createServer(1);
    const stamp = '20260301T143000Z';
    writeData(dirs);
    for (const path of Object.values(dirs))
      renameSync(`${path}/version-2`, `${path}/version-2.before-${stamp}`);
    writeData(dirs);
    writeHistory(dirs, {});
    writeFileSync(`${dirs.dataLogDir}/initialize`, 'restored\n');
    writeFileSync(`${dirs.dataDir}/zk-restore-undo`, `${stamp}\n`);
    expect(publishedPaths(await start())).toContain('/log/version-2');
  });

  it('syncs the stored member list, and the removal of the lists that a restore makes obsolete', async () => {
    const { directory, backup, runDurably, start } = await createServer(1, { ZK_MEMBERSHIP: 'dynamic' });
    const zooCfg = publishedPaths(await start()).find((path) => path.endsWith('/zoo.cfg'));
    writeFileSync(`${directory}${zooCfg}.dynamic.next`, '');
    await runDurably('zk-restore', [backup]);
    expect(await start()).toContain(`rm ${zooCfg}.dynamic.next`);
  });

  it('does not start if the data disappears while it queries a serving peer', async () => {
    const { dirs, ports, environment } = await createServer(2);
    writeData(dirs);
    await using _ = await fakeServer(
      (socket) => {
        for (const path of Object.values(dirs)) rmSync(`${path}/version-2`, { recursive: true, force: true });
        answering(srvrReply('leader'))(socket);
      },
      { port: ports[1]?.client },
    );
    const { status, stderr } = await run('zk-entrypoint', [], environment);
    expect([status, printedIds(stderr).at(-1)], stderr).toEqual([78, 'volume-changed-while-waiting']);
    expect(existsSync(`${dirs.dataDir}/zk-bootstrap.json`)).toBe(false);
  });
});
