// Tests readVolume against real files in temporary data and log directories.
import fs, {
  mkdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readVolume } from '../../../src/volume/read.ts';
import { emptyVolume, hasData, type Volume } from '../../../src/volume/volume.ts';
import { withFiles } from '../../support/data-files/diagnosis.ts';
import { snapshotOf, snapshotWith } from '../../support/data-files/snapshot.ts';
import { logOf } from '../../support/data-files/transaction-log.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

/** Creates `data` and `log` directories under `root`, with files whose paths are relative to `root`. */
function createVolume(root: string, files: Readonly<Record<string, string>>): readonly [string, string] {
  const dirs = [join(root, 'data'), join(root, 'log')] as const;
  for (const path of dirs) mkdirSync(join(path, 'version-2'), { recursive: true });
  for (const [path, text] of Object.entries(files)) writeFileSync(join(root, path), text);
  return dirs;
}

function readWithoutErrors(dataDir: string, dataLogDir: string): Volume {
  const { volume, unreadable } = readVolume(dataDir, dataLogDir);
  expect(unreadable).toEqual([]);
  return volume;
}

describe('readVolume', () => {
  it('returns an empty volume if the directories do not exist', () => {
    expect(readVolume('/nowhere/data', '/nowhere/log')).toEqual({ volume: emptyVolume, unreadable: [] });
  });

  it('does not report a changed log directory without the log that a running server has just created', () => {
    using root = temporaryDirectory();
    const [dataDir, dataLogDir] = createVolume(root.path, {});
    utimesSync(`${dataLogDir}/version-2`, 1, 1);
    const { readdirSync } = fs;
    const listing = vi.spyOn(fs, 'readdirSync').mockImplementation((path, options) => {
      const names = readdirSync(path, options);
      if (path === `${dataLogDir}/version-2`) writeFileSync(`${path}/log.1`, '');
      return names;
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      listing.mockRestore();
      syncBuiltinESMExports();
    });
    const { fingerprint } = readWithoutErrors(dataDir, dataLogDir);
    expect(readdirSync(`${dataLogDir}/version-2`)).toEqual(['log.1']);
    expect(fingerprint).toMatchObject({ newestLog: null, logDirModifiedMs: 1000 });
  });

  it('reads myid, the marker and the history', () => {
    using root = temporaryDirectory();
    const files = { 'data/myid': '3\n', 'log/initialize': 'new\n', 'data/zk-bootstrap.json': '{}' };
    expect(readWithoutErrors(...createVolume(root.path, files))).toEqual({
      ...emptyVolume,
      fingerprint: expect.anything(),
      myId: '3\n',
      myIdModifiedMs: expect.any(Number),
      marker: 'new\n',
      history: '{}',
    });
  });

  it.each([
    ['bootstrap 2 3\n', 'bootstrap 2 3\n'],
    // `founding` is the legacy spelling of `bootstrap`.
    ['founding\n', 'bootstrap\n'],
    ['new\n', 'new\n'],
    ['', ''],
  ])('reads the marker %j as %j', (text, expected) => {
    using root = temporaryDirectory();
    expect(readWithoutErrors(...createVolume(root.path, { 'log/initialize': text })).marker).toBe(expected);
  });

  it.each([
    ['no misplaced files', ['data/version-2/snapshot.0', 'log/version-2/log.1'], undefined],
    ['logs in the data directory', ['data/version-2/snapshot.0', 'data/version-2/log.1'], 'transaction logs'],
    ['snapshots in the log directory', ['log/version-2/snapshot.0', 'log/version-2/log.1'], 'snapshots'],
  ])('recognizes a volume with %s', (_name, paths, expected) => {
    using root = temporaryDirectory();
    const dirs = createVolume(root.path, Object.fromEntries(paths.map((path) => [path, 'x'])));
    expect(readWithoutErrors(...dirs).misplaced).toBe(expected);
    // No file can be misplaced if snapshots and logs share one directory.
    for (const shared of dirs) expect(readWithoutErrors(shared, shared).misplaced).toBeUndefined();
  });

  it('reports a missing log directory only if there are snapshots', () => {
    using root = temporaryDirectory();
    const [data, log] = createVolume(root.path, { 'data/version-2/snapshot.0': 'x' });
    const lacks = (logs: string) => readWithoutErrors(data, logs).lacksLogDirectory;
    expect([lacks(log), lacks(data), lacks('/nowhere')]).toEqual([false, false, true]);
    // Without snapshots (`log` serves as an empty data directory), no logs are expected.
    expect(readWithoutErrors(log, '/nowhere').lacksLogDirectory).toBe(false);
  });

  it.each([
    { path: 'data/version-2/snapshot.0', isData: true },
    { path: 'log/version-2/log.100000001', isData: true },
    { path: 'log/version-2/snapshot.ff', isData: true },
    { path: 'data/version-2/log.1', isData: true },
    { path: 'data/version-2/snapshot.100000001.snappy', isData: true },
    { path: 'data/version-2/snapshot.100000001.tmp', isData: false },
    { path: 'data/version-2/acceptedEpoch', isData: false },
    { path: 'data/version-2/currentEpoch', isData: false },
    { path: 'data/version-2/.snapshot.0', isData: false },
    { path: 'data/snapshot.0', isData: false },
  ])('counts $path as data: $isData', ({ path, isData }) => {
    using root = temporaryDirectory();
    expect(hasData(readWithoutErrors(...createVolume(root.path, { [path]: 'x' })))).toBe(isData);
  });

  it('skips a zero-filled compressed snapshot, and detects that the logs do not cover it', () => {
    using root = temporaryDirectory();
    const dirs = createVolume(root.path, {});
    const [data, log] = dirs;
    writeFileSync(`${data}/version-2/snapshot.5`, snapshotOf());
    writeFileSync(`${data}/version-2/snapshot.9.gz`, Buffer.alloc(100));
    writeFileSync(`${log}/version-2/log.a`, logOf(10n, 11n));
    expect(readWithoutErrors(...dirs)).toMatchObject({
      hasValidSnapshot: true,
      tornSnapshots: ['snapshot.9.gz'],
      isReplayComplete: false,
    });
  });

  it.each([
    ['no header', { 'log.c': '' }, true],
    ['only a header', { 'log.c': Buffer.concat([logOf()], 4096) }, true],
    ['an empty successor', { 'log.c': '', 'log.f': '' }, true],
    ['a successor with records', { 'log.c': logOf(), 'log.200000001': logOf(0x200000001n) }, true],
    ['a zero-filled header', { 'log.c': Buffer.alloc(99) }, false],
    ['a torn snapshot in the gap before it', { 'log.c': '', 'snapshot.b': '' }, false],
    ['no valid snapshot', { 'log.c': '', 'snapshot.1': null }, false],
  ])('checks whether the logs cover a torn snapshot, given an empty log with %s', (_, files, isComplete) => {
    using root = temporaryDirectory();
    const [dataDir, dataLogDir] = createVolume(root.path, {});
    const covered = { 'snapshot.1': snapshotOf(), 'snapshot.2': '', 'log.1': logOf(1n, 2n, 3n) };
    for (const change of [covered, files]) withFiles(change)({ dataDir, dataLogDir });
    expect(readWithoutErrors(dataDir, dataLogDir).isReplayComplete).toBe(isComplete);
  });

  it('ignores the temporary snapshot of an interrupted sync', () => {
    using root = temporaryDirectory();
    const dirs = createVolume(root.path, {});
    const [data, log] = dirs;
    writeFileSync(`${data}/version-2/snapshot.5`, snapshotOf());
    writeFileSync(`${data}/version-2/snapshot.100000009.tmp`, snapshotOf().subarray(0, 50));
    writeFileSync(`${log}/version-2/log.6`, logOf(6n, 7n));
    expect(readWithoutErrors(...dirs)).toMatchObject({ hasValidSnapshot: true, tornSnapshots: [] });
  });

  it('ignores a marker in the data directory, as ZooKeeper does', () => {
    using root = temporaryDirectory();
    expect(readWithoutErrors(...createVolume(root.path, { 'data/initialize': '' })).marker).toBeUndefined();
  });

  it('reports every unreadable path', () => {
    using root = temporaryDirectory();
    const dirs = createVolume(root.path, {});
    const [data, log] = dirs;
    // Use errors that also affect root: directories in place of files, and a symlink loop in place of a directory.
    for (const path of [`${data}/myid`, `${log}/initialize`]) mkdirSync(path);
    rmdirSync(`${data}/version-2`);
    symlinkSync('version-2', `${data}/version-2`);
    const { unreadable } = readVolume(...dirs);
    expect(new Map(unreadable.map(({ path, code }) => [path, code]))).toEqual(
      new Map([
        [`${data}/myid`, 'EISDIR'],
        [`${log}/initialize`, 'EISDIR'],
        [`${data}/version-2`, 'ELOOP'],
        [`${data}/version-2/acceptedEpoch`, 'ELOOP'],
        [`${data}/version-2/currentEpoch`, 'ELOOP'],
      ]),
    );
  });

  it.each([
    [
      { 'data/version-2/acceptedEpoch': '-1', 'data/version-2/currentEpoch': '-1' },
      ['acceptedEpoch', 'currentEpoch'],
    ],
    [{ 'data/version-2/acceptedEpoch': '3', 'data/version-2/currentEpoch': '-1\n' }, ['currentEpoch']],
    [{ 'data/version-2/acceptedEpoch': '3', 'data/version-2/currentEpoch': '3' }, []],
    [{}, []],
  ])('finds the epoch files that contain -1 among %j', (files, expected) => {
    using root = temporaryDirectory();
    expect(readWithoutErrors(...createVolume(root.path, files)).epochFilesAtMinusOne).toEqual(expected);
  });
});

it.each([
  ['the last reconfiguration after the snapshot', 'snapshot.1', 'server.3=c:1:2'],
  ['a snapshot that is newer than every reconfiguration', 'snapshot.3', 'server.1=a:1:2'],
])('takes the members of a volume without a history from %s', (_name, snapshot, line) => {
  using root = temporaryDirectory();
  const [dataDir, dataLogDir] = createVolume(root.path, {});
  withFiles({
    [snapshot]: snapshotWith({
      znodes: [{ path: '/zookeeper' }, { path: '/zookeeper/config', data: 'server.1=a:1:2\nversion=0' }],
    }),
    'log.2': logOf({ zxid: 2n, members: 'server.2=b:1:2\nversion=2' }),
    'log.3': logOf({ zxid: 3n, members: 'server.3=c:1:2\nversion=3' }),
    'log.4': logOf(4n),
  })({ dataDir, dataLogDir });
  expect(readWithoutErrors(dataDir, dataLogDir).membersInData).toEqual([line]);
});

it.each<[string, (log: string) => void, true | undefined]>([
  ['deleted', (log) => rmSync(log), true],
  ['set aside', (log) => renameSync(log, join(log, '../../aside')), undefined],
])('reports a deletion only if there was one: the only log is %s', (_name, change, expected) => {
  using root = temporaryDirectory();
  const [dataDir] = createVolume(root.path, { 'data/version-2/snapshot.0': '', 'data/version-2/log.1': '' });
  for (const path of ['', 'version-2', 'version-2/snapshot.0']) utimesSync(join(dataDir, path), 1, 1);
  change(join(dataDir, 'version-2/log.1'));
  expect(readWithoutErrors(dataDir, dataDir).wasFileDeleted).toBe(expected);
});
