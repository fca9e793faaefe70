// Tests that a server loads all of a restored backup or fails to start, wherever zk-restore has put the transaction logs.
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { formatRestoreStamp } from '../../src/volume/changes/undo-restore.ts';
import {
  historyPath,
  lockPath,
  markerPath,
  replacedPath,
  restoreExpiryPath,
} from '../../src/volume/paths.ts';
import { parseHistory, renderHistory } from '../../src/volume/records/history-json.ts';
import { emptyFingerprint } from '../../src/volume/volume.ts';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { zxidOf } from '../../src/zookeeper/data/zxid.ts';
import { renderIdentity } from '../../src/zookeeper/ensemble-id.ts';
import { writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { snapshotOf } from '../support/data-files/snapshot.ts';
import { logOf } from '../support/data-files/transaction-log.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { holdLock } from '../support/process/lock.ts';
import { printedIds, type RunResult, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

const backupLog = logOf(1n, 2n, 3n, 4n, 5n);
const snapshots = { first: { 'snapshot.0': snapshotOf() }, later: { 'snapshot.3': snapshotOf('a') }, no: {} };
const lateZxid = zxidOf(0x7000_0000, 1);
/** The directories that exist before the restore. */
const logDirs = {
  empty: {},
  older: { 'log.1': logOf(1n, 2n, 3n, 4n) },
  newer: { 'log.1': logOf(1n, 2n, 3n, 4n), [`log.${lateZxid.toString(16)}`]: logOf(lateZxid) },
};

function createServer(snapshot: keyof typeof snapshots, logDir: string, variables = {}) {
  const directory = temporaryDirectory();
  const { path } = directory;
  const contents = { ...logDirs, data: {}, backup: { ...snapshots[snapshot], 'log.1': backupLog } };
  for (const [name, files] of Object.entries(contents)) {
    mkdirSync(`${path}/${name}/version-2`, { recursive: true });
    for (const [file, bytes] of Object.entries<Buffer>(files))
      writeFileSync(`${path}/${name}/version-2/${file}`, bytes);
  }
  const environment = {
    ...serverEnvironment(path),
    ZK_HOME: createFakeHome(path, '#!/bin/sh\necho started\n'),
    ZK_DATA_LOG_DIR: `${path}/${logDir}`,
    ...variables,
  };
  const restore = (...flags: string[]) => run('zk-restore', [...flags, `${path}/backup`], environment);
  return {
    ...directory,
    run: (name: string, ...args: string[]) => run(name, args, environment),
    async restoreInto(name: string, appliedBy = 'the command'): Promise<void> {
      using _lock = appliedBy === 'startup' ? await holdLock(lockPath(`${path}/data`)) : undefined;
      const other = { ...environment, ZK_DATA_LOG_DIR: `${path}/${name}` };
      const { stderr } = await run('zk-restore', [`${path}/backup`], other);
      expect(stderr).toContain(appliedBy === 'startup' ? 'is pending' : 'restored; start');
    },
    async followFix(fix: string): Promise<void> {
      const flags = extract(fix, /: zk-restore (.*) FILE$/).split(' ');
      const { status, stderr } = await restore(...flags);
      if (status !== 0)
        expect(await restore(...flags, extract(stderr, /(--replace=\w+)/))).toMatchObject({ status: 0 });
    },
    expectWholeBackup({ stdout, stderr }: RunResult): void {
      expect(stdout, stderr).toContain('started');
      const logs = listDataFiles(`${path}/${logDir}`, 'log').map((log) => readFileSync(log.path));
      // The last file is the closing log.
      expect(logs.slice(0, -1)).toEqual([backupLog]);
    },
  };
}

describe.concurrent.each([
  ['first', 'the command'],
  ['first', 'startup'],
  ['later', 'the command'],
  ['later', 'startup'],
] as const)('a backup of the %s snapshot that %s applies', (snapshot, appliedBy) => {
  it.each(['data', 'log'])(
    'starts if the restore and the server both have their logs in %s/',
    async (logDir) => {
      using server = createServer(snapshot, logDir);
      await server.restoreInto(logDir, appliedBy);
      server.expectWholeBackup(await server.run('zk-entrypoint'));
    },
  );

  it.each([
    ['data', 'log', 'files-in-wrong-folder'],
    ['data', 'empty', 'files-in-wrong-folder'],
    ['data', 'older', 'files-in-wrong-folder'],
    ['log', 'data', 'transaction-logs-older'],
    ['log', 'absent', 'transaction-logs-missing'],
    ['log', 'empty', 'transaction-logs-older'],
    ['log', 'older', 'transaction-logs-older'],
    ['log', 'newer', 'transaction-logs-older'],
  ])(
    'rejects logs that were restored to %s/ instead of %s/, until the fix is followed',
    async (restored, used, id) => {
      using server = createServer(snapshot, used);
      await server.restoreInto(restored, appliedBy);
      const { status, stdout, stderr } = await server.run('zk-entrypoint');
      expect({ status, stdout }, stderr).toEqual({ status: 78, stdout: '' });
      expect(stderr.match(/(?<=error\[)[\w-]+/g)).toEqual([id]);
      await server.followFix(findFix(stderr, id));
      server.expectWholeBackup(await server.run('zk-entrypoint'));
    },
  );
});

describe.concurrent('the ensemble ID for another restore', () => {
  const identity = { id: '3f9c2a7b5d1e4c08', createdMs: 0, epoch: 0, ancestors: [] };
  const ensembleFlag = `--replace-ensemble=${identity.id}`;
  const volumeFlag = '--replace=0x7fffffffffffffff';

  function createMember() {
    const server = createServer('first', 'log');
    const dirs = { dataDir: `${server.path}/data`, dataLogDir: `${server.path}/log` };
    writeData(dirs);
    writeHistory(dirs, { origin: 'joined', volumeId: 'v', ensemble: renderIdentity(identity) });
    return server;
  }
  type Server = ReturnType<typeof createServer>;
  async function restoreInto({ path, run }: Server, logDir: string, flag: string): Promise<void> {
    const dirs = [`--data-dir=${path}/data`, `--data-log-dir=${path}/${logDir}`];
    expect(await run('zk-restore', ...dirs, flag, `${path}/backup`)).toMatchObject({ status: 0 });
  }
  const findOffer = async ({ path, run }: Server) =>
    extract((await run('zk-restore', `${path}/backup`)).stderr, /--replace-ensemble=(\w+)/);

  it('comes from the replaced history after each attempt that lost its marker', async () => {
    using server = createMember();
    for (const logDir of ['first', 'second', 'third']) {
      await restoreInto(server, logDir, ensembleFlag);
      expect(await findOffer(server)).toBe(identity.id);
    }
    await restoreInto(server, 'log', ensembleFlag);
    expect(readFileSync(markerPath(`${server.path}/log`), 'utf8')).toContain(`replaces ${identity.id}`);
  });

  it.each([
    [ensembleFlag, identity.id],
    [volumeFlag, 'none'],
  ])('comes from the surviving marker of %s', async (flag, expected) => {
    using server = createMember();
    await restoreInto(server, 'log', flag);
    expect(await findOffer(server)).toBe(expected);
    rmSync(`${server.path}/log/version-2`, { recursive: true });
    expect(await findOffer(server)).toBe(expected);
  });

  it('is none once a server has served the backup without the toolkit', async () => {
    using server = createMember();
    await restoreInto(server, 'log', ensembleFlag);
    rmSync(markerPath(`${server.path}/log`));
    expect(await findOffer(server)).toBe('none');
  });

  it('is none if the volume never had an ensemble, even if two restores have the same stamp', async () => {
    using server = createServer('first', 'log');
    await server.restoreInto('first');
    expect(await findOffer(server)).toBe('none');
    const path = historyPath(`${server.path}/data`);
    const { started } = parseHistory(readFileSync(path, 'utf8')) ?? expect.unreachable();
    copyFileSync(path, replacedPath(path, formatRestoreStamp(started.time)));
    expect(await findOffer(server)).toBe('none');
  });
});

it('does not rebuild a backup without a snapshot from other logs', async () => {
  using server = createServer('no', 'older');
  await server.restoreInto('log');
  await server.followFix(findFix((await server.run('zk-entrypoint')).stderr, 'transaction-logs-older'));
  server.expectWholeBackup(await server.run('zk-entrypoint'));
});

it('neither backs up nor cancels half of a restore', async () => {
  using server = createServer('first', 'data');
  await server.restoreInto('log');
  expect(printedIds((await server.run('zk-backup')).stderr)).toEqual(['transaction-logs-older']);
  expect(printedIds((await server.run('zk-restore', '--cancel')).stderr)).toEqual([
    'restore-already-applied',
  ]);
});

it('starts once a wrong log directory is corrected', async () => {
  using server = createServer('first', 'log');
  await server.restoreInto('log');
  const { stderr } = await server.run('zk-entrypoint', `--data-log-dir=${server.path}/typo`);
  expect(findFix(stderr, 'transaction-logs-missing')).toMatch(
    /^if the log directory .* is wrong, correct it/,
  );
  server.expectWholeBackup(await server.run('zk-entrypoint'));
});

it('cancels an expired restore although the logs have moved', async () => {
  using server = createServer('later', 'empty');
  const { path } = server;
  await server.restoreInto('log', 'startup');
  writeFileSync(restoreExpiryPath(`${path}/data`), 'expires=2020-01-01T00:00:00.000Z,epoch=0');
  writeFileSync(`${path}/data/version-2/snapshot.0`, snapshotOf());
  renameSync(`${path}/older/version-2`, `${path}/empty/version-2`);
  const { stdout, stderr } = await server.run('zk-entrypoint');
  expect(printedIds(stderr)).toContain('request-expired');
  expect(stdout).toContain('started');
  expect(listDataFiles(`${path}/data`, 'snapshot')).toMatchObject([{ name: 'snapshot.0' }]);
});

it('names no other container in a pod', async () => {
  using server = createServer('first', 'data', { KUBERNETES_SERVICE_HOST: '127.0.0.1' });
  await server.restoreInto('log');
  const { stderr } = await server.run('zk-entrypoint');
  expect(findFix(stderr, 'transaction-logs-older')).toContain('again in this pod');
  expect(stderr).not.toMatch(/docker|temporary-container/);
});

it('starts a restore of an earlier release, which recorded no closing log', async () => {
  using server = createServer('first', 'log');
  await server.restoreInto('log');
  const path = historyPath(`${server.path}/data`);
  const history = parseHistory(readFileSync(path, 'utf8')) ?? expect.unreachable();
  writeFileSync(
    path,
    renderHistory({ ...history, started: { ...history.started, before: emptyFingerprint } }),
  );
  server.expectWholeBackup(await server.run('zk-entrypoint'));
});
