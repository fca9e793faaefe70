// Tests the diagnosis of damaged data files. Each case changes a healthy volume in epoch 2, which has snapshots at
// transactions 1 and 6, and logs with transactions 2 to 9. In a file table, null removes the file.
import { utimesSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { historyPath } from '../../../../../src/volume/paths.ts';
import { readVolume } from '../../../../../src/volume/read.ts';
import { renderHistory } from '../../../../../src/volume/records/history-json.ts';
import { allCorruptions, corruptions, recordGuardedRun } from '../../../../support/data-files/damage.ts';
import { flipped } from '../../../../support/data-files/data-set.ts';
import { type Change, diagnosisAfter, withFiles } from '../../../../support/data-files/diagnosis.ts';
import { snapshotOf } from '../../../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../../../support/data-files/transaction-log.ts';
import { buildHistory, historyOf, servers } from '../../../../support/fixtures/volume.ts';

type Files = Parameters<typeof withFiles>[0];

const problemIdsAfter = (...args: Parameters<typeof diagnosisAfter>) =>
  diagnosisAfter(...args).map(({ id }) => id);
/** Applies the change to a volume whose last run served under the toolkit's guard, so that the full scan is skipped. */
const afterServing =
  (change: Change): Change =>
  (directories) => {
    writeFileSync(historyPath(directories.dataDir), historyOf(servers(3)));
    change(directories);
    recordGuardedRun(directories);
  };
/** A log that continues the healthy volume. */
const nextLog = logOf(0x20000000an, 0x20000000bn, 0x20000000cn);
const intoEpoch3 = { 'log.20000000a': logOf(0x20000000an, 0x300000001n), acceptedEpoch: '3' };
const noData = {
  'snapshot.200000001': null,
  'snapshot.200000006': null,
  'log.200000002': null,
  'log.200000005': null,
};

// `isHidden` marks a corruption that only the full scan detects.
describe.each(allCorruptions)('diagnose with %s', (_name, { id, serverError, isHidden, apply }) => {
  it("reports the file and ZooKeeper's error", () => {
    expect(diagnosisAfter(apply)).toMatchObject([
      { id, subject: expect.stringContaining('/version-2/'), message: expect.stringContaining(serverError) },
    ]);
  });

  it(`${isHidden ? 'skips the full scan' : 'still detects it'} after a guarded run that served`, () => {
    expect(problemIdsAfter(afterServing(apply))).toEqual(isHidden ? [] : [id]);
  });
});

it.each<[string, Files, string]>([
  ['a kill before currentEpoch was written', intoEpoch3, 'current-epoch-stale'],
  ['an empty currentEpoch.tmp', { ...intoEpoch3, 'currentEpoch.tmp': '' }, 'current-epoch-stale'],
  ['a zero-filled acceptedEpoch', { acceptedEpoch: '\0' }, 'epoch-file-corrupt'],
  ['an epoch with a space', { currentEpoch: '2 ' }, 'epoch-file-corrupt'],
  ['a missing acceptedEpoch', { currentEpoch: '3', acceptedEpoch: null }, 'accepted-epoch-stale'],
  [
    'half a header before the last log',
    { 'log.200000005': 'ZKLG', 'log.20000000a': nextLog },
    'transaction-log-corrupt',
  ],
  ['a large znode', { 'snapshot.200000006': snapshotOf('x'.repeat(1001)) }, 'record-exceeds-maxbuffer'],
  [
    'a flipped bit in the only snapshot',
    { ...noData, 'snapshot.200000007': flipped(snapshotOf('x'), 60) },
    'snapshot-corrupt',
  ],
  [
    'a truncated compressed snapshot',
    { ...noData, 'snapshot.200000007.gz': gzipSync(snapshotOf()).subarray(0, 20) },
    'snapshot-corrupt',
  ],
  [
    'a truncated snappy snapshot',
    { ...noData, 'snapshot.200000007.snappy': Buffer.from('\x82SNAPPY\0', 'latin1') },
    'snapshot-corrupt',
  ],
  [
    'the shortest snapshot that looks complete',
    { ...noData, 'snapshot.200000007': 'ZKSN\0\0\0\0\x01/' },
    'snapshot-corrupt',
  ],
  ['text before an epoch', { currentEpoch: 'x2' }, 'epoch-file-corrupt'],
  ['text in currentEpoch.tmp', { ...intoEpoch3, 'currentEpoch.tmp': 'x3' }, 'current-epoch-stale'],
  [
    'an epoch behind the logs, without a snapshot',
    { 'snapshot.200000001': null, 'snapshot.200000006': null, currentEpoch: '1' },
    'current-epoch-stale',
  ],
  [
    'an epoch behind the initial snapshot',
    { ...noData, 'snapshot.0': snapshotOf(), currentEpoch: '-1' },
    'current-epoch-stale',
  ],
  [
    'a flipped bit in the initial snapshot',
    { ...noData, 'snapshot.0': flipped(snapshotOf('x'), 60) },
    'snapshot-corrupt',
  ],
])('detects %s even after a guarded run that served', (_name, files, id) => {
  expect(problemIdsAfter(afterServing(withFiles(files)))).toEqual([id]);
});

it.each<[string, Files]>([
  ['no damage', {}],
  ['a partial last record', { 'log.20000000a': nextLog.subarray(0, -9) }],
  ['a partial last record before zeros', { 'log.20000000a': Buffer.concat([nextLog.subarray(0, -9)], 4096) }],
  ['an empty log after an unsynced tail', { 'log.20000000c': Buffer.concat([logOf()], 4096) }],
  ['a corrupt log that the server does not open', { 'log.200000002': Buffer.alloc(99) }],
  ['a truncated newest snapshot', { 'snapshot.200000008': 'ZKSN' }],
  ['an unknown transaction type', { 'log.20000000a': logOf({ zxid: 0x20000000an, type: 99, fields: [] }) }],
  ['the epochs of a restore', { currentEpoch: '220000000\n', acceptedEpoch: '220000000\n' }],
  ['the epochs of a recovery', { acceptedEpoch: '65538' }],
  ['no epoch files', { currentEpoch: null, acceptedEpoch: null }],
  ['an interrupted update of currentEpoch', { ...intoEpoch3, 'currentEpoch.tmp': '3' }],
  ['an interrupted update of currentEpoch in ZooKeeper 3.4', { ...intoEpoch3, updatingEpoch: '' }],
  ['an interrupted first sync', { ...noData, 'snapshot.200000009': 'ZKSN', currentEpoch: '-1' }],
  ['a snapshot sync', { 'snapshot.200000020': snapshotOf(), 'log.200000021': logOf(0x200000021n) }],
  [
    'a flipped bit in a snapshot that the logs replace',
    { 'snapshot.200000008': flipped(snapshotOf('x'), 60) },
  ],
  [
    'only a snapshot without its end marker',
    { ...noData, 'snapshot.200000007': snapshotOf().subarray(0, -1) },
  ],
  ['only an empty compressed snapshot', { ...noData, 'snapshot.200000007.gz': '' }],
  ['an empty currentEpoch before the first run', { ...noData, currentEpoch: '' }],
])('accepts a volume with %s', (_name, files) => {
  expect(problemIdsAfter(withFiles(files))).toEqual([]);
});

it('ignores the epoch files of a standalone server', () => {
  expect(problemIdsAfter(withFiles({ currentEpoch: '' }), { isStandalone: true })).toEqual([]);
});

it('reports a gap in the logs as an error', () => {
  expect(diagnosisAfter(withFiles({ 'log.20000000c': logOf(0x20000000cn) }))).toMatchObject([
    { id: 'transaction-log-gap', severity: 'error' },
  ]);
});

it('does not report a gap again if the rule for torn snapshots reports it', () => {
  expect(
    problemIdsAfter(withFiles({ 'snapshot.200000020': 'ZKSN', 'log.200000021': logOf(0x200000021n) })),
  ).toEqual([]);
});

it('suggests a jute.maxbuffer that is large enough', () => {
  const record = { zxid: 0x20000000an, ...operations.create('/large', 'x'.repeat(5000)) };
  const change = withFiles({ 'log.20000000a': logOf(record) });
  const recordLimit = Number(/-Djute\.maxbuffer=(\d+)/.exec(diagnosisAfter(change)[0]?.fix ?? '')?.[1]);
  expect(recordLimit).toBeGreaterThan(5000);
  expect(problemIdsAfter(change, { recordLimit })).toEqual([]);
});

it.each<[Files, string]>([
  [{ currentEpoch: '' }, 'echo 2 > \\S+/currentEpoch'],
  [{ currentEpoch: '1' }, 'echo 2 > \\S+/currentEpoch'],
  [{ currentEpoch: '5' }, 'echo 5 > \\S+/acceptedEpoch'],
  [
    { ...noData, 'snapshot.200000009': '', currentEpoch: '0', acceptedEpoch: '' },
    'echo -1 > \\S+/acceptedEpoch',
  ],
])('prints the correct epoch for %j, but prefers a resync', (files, command) => {
  const fixWith = (redundancy: 'quorum' | 'minority') =>
    diagnosisAfter(withFiles(files), { redundancy })[0]?.fix;
  expect(fixWith('quorum')).toMatch(new RegExp(`zk-member resync.*${command}`));
  expect(fixWith('minority')).toMatch(new RegExp(`^correct the file.*${command}`));
});

describe('the full scan', () => {
  const { apply, id } = corruptions['a CRC error'];

  it.each([
    {
      name: 'a standalone server that rewrote its snapshot',
      size: 0,
      snapshotDelayMs: 1000,
      isScanned: false,
    },
    { name: 'a standalone server that changed nothing', size: 0, snapshotDelayMs: 0, isScanned: true },
    { name: 'a guarded member that did not sync', size: 3, snapshotDelayMs: 1000, isScanned: true },
  ])('decides whether to check every record of $name', ({ size, snapshotDelayMs, isScanned }) => {
    const change: Change = (dirs) => {
      apply(dirs);
      withFiles({ 'snapshot.200000001': null })(dirs);
      if (size > 0) recordGuardedRun(dirs);
      const history = buildHistory(
        servers(size),
        readVolume(dirs.dataDir, dirs.dataLogDir).volume.fingerprint,
      );
      writeFileSync(historyPath(dirs.dataDir), renderHistory(history));
      const written = new Date(Date.parse(history.started.time) + snapshotDelayMs);
      utimesSync(`${dirs.dataDir}/version-2/snapshot.200000006`, written, written);
    };
    expect(problemIdsAfter(change, { isStandalone: size === 0 })).toEqual(isScanned ? [id] : []);
  });

  it('checks every record of a standalone server without a history', () => {
    expect(problemIdsAfter(apply, { isStandalone: true })).toEqual([id]);
  });

  it.each([
    ['the only log', { ...noData, 'snapshot.200000009': snapshotOf() }],
    ['the last of several logs', {}],
  ])('finds writes after megabytes of zeros in %s of a single server', (_name, files) => {
    const later = logOf(0x20000000en, 0x300000001n).subarray(logOf().length);
    const log = Buffer.concat([nextLog, Buffer.alloc(1.5 * 1024 ** 2), later]);
    const change = afterServing(withFiles({ ...files, 'log.20000000a': log }));
    expect(problemIdsAfter(change, { isStandalone: true })).toEqual(['transaction-log-hole']);
  });
});
