// Tests which evidence of lost transactions refuses a volume, which only warns, and which is ignored. Each case changes a volume
// in epoch 2 that has snapshot.200000006, and logs up to 0x200000009. test/server/volume-damage.test.ts enumerates real volumes.
import { utimesSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { openSalvage } from '../../../../../src/tools/backup/restore/salvage.ts';
import { listUnusedLogs } from '../../../../../src/volume/changes/unused-logs.ts';
import { findProvenLoss } from '../../../../../src/volume/checks/damage/recorded-zxids.ts';
import { compareMembersFix } from '../../../../../src/volume/checks/redundancy.ts';
import { guardRecordPath, historyPath, legacyGuardRecordPath } from '../../../../../src/volume/paths.ts';
import { justifyResync } from '../../../../../src/volume/problems.ts';
import { readVolume } from '../../../../../src/volume/read.ts';
import { renderGuardRecord } from '../../../../../src/volume/records/guard-record.ts';
import { renderHistory } from '../../../../../src/volume/records/history-json.ts';
import { replayVolume } from '../../../../../src/volume/replay.ts';
import type { DataDirs, VolumeFingerprint } from '../../../../../src/volume/volume.ts';
import { openDataSet } from '../../../../../src/zookeeper/data/files.ts';
import { zxidOf } from '../../../../../src/zookeeper/data/zxid.ts';
import { diagnosisOf, volumeWithData, withFiles } from '../../../../support/data-files/diagnosis.ts';
import { snapshotOf, snapshotWith } from '../../../../support/data-files/snapshot.ts';
import { type LogRecord, logOf, operations } from '../../../../support/data-files/transaction-log.ts';
import { buildHistory, servers, validateVolume } from '../../../../support/fixtures/volume.ts';

interface Case {
  readonly files?: Parameters<typeof withFiles>[0];
  /** The zxid in the guard record. */
  readonly logged?: bigint;
  readonly isRecordOld?: boolean;
  /** The log that the record names. */
  readonly recordedLog?: string;
  /** The run that the record names. */
  readonly run?: 'last' | 'earlier';
  /** The member list of the last startup. By default, a single server is standalone. */
  readonly members?: readonly string[];
  /** What the history recorded at the last startup. */
  readonly before?: Partial<VolumeFingerprint>;
}

const padded = (...records: readonly (bigint | LogRecord)[]) => Buffer.concat([logOf(...records)], 4096);
const inEpoch2 = (...counters: number[]) => counters.map((counter) => zxidOf(2, counter));
const epoch3 = { currentEpoch: '3', acceptedEpoch: '3' };

function prepare(
  dirs: DataDirs,
  size: number,
  { files = {}, logged, isRecordOld, recordedLog = 'log.200000005', run, members, before }: Case,
): void {
  withFiles(files)(dirs);
  const history = buildHistory(members ?? (size === 1 ? [] : servers(size)), {
    newestLog: zxidOf(2, 5),
    ...before,
  });
  writeFileSync(historyPath(dirs.dataDir), renderHistory(history));
  if (logged === undefined) return;
  const runStartedAt = run && { last: history.started.time, earlier: '2001-01-01T00:00:00.000Z' }[run];
  writeFileSync(guardRecordPath(dirs.dataLogDir), renderGuardRecord(recordedLog, logged, runStartedAt));
  if (isRecordOld) utimesSync(guardRecordPath(dirs.dataLogDir), 1, 1);
}

function diagnoseIn(size: number, change: Case) {
  using dirs = volumeWithData();
  prepare(dirs, size, change);
  return diagnosisOf(dirs, { redundancy: size === 1 ? 'none' : 'quorum' });
}

const idsIn = (size: number, change: Case) => diagnoseIn(size, change).map(({ id }) => id);
const [error, warning] = [['transactions-missing'], ['transactions-may-be-lost']];

/** Epoch 2 ends with the digest 5, and epoch 3 starts with the given digest. */
const acrossEpochs = (treeDigest: bigint | undefined) => ({
  ...epoch3,
  'log.20000000a': padded(
    ...inEpoch2(10, 11).map((zxid) => ({ zxid, ...operations.createSession(), treeDigest: 5n })),
  ),
  'log.300000001': padded({
    zxid: zxidOf(3, 1),
    ...operations.createSession(),
    ...(treeDigest && { treeDigest }),
  }),
});

describe('the guard record and the history', () => {
  const atLastStartup = { loggedZxid: zxidOf(2, 20) };
  const truncated = {
    'log.20000000c': logOf({ zxid: zxidOf(2, 12), ...operations.createSession(), treeDigest: 5n }),
  };

  it.each<[string, Case, string[], string[]]>([
    ['a record at the end of the logs', { logged: zxidOf(2, 9) }, [], []],
    ['a record that a power failure left behind the logs', { logged: zxidOf(2, 7) }, [], []],
    ['a record beyond the logs', { logged: zxidOf(2, 10) }, error, warning],
    [
      'a record that a snapshot covers',
      { logged: zxidOf(2, 20), files: { 'snapshot.200000014': snapshotOf() } },
      [],
      [],
    ],
    [
      'a record of the last run, although the clock went back',
      { logged: zxidOf(2, 10), run: 'last', isRecordOld: true },
      error,
      warning,
    ],
    [
      'a record of an earlier run, although a copy has renewed its time',
      { logged: zxidOf(2, 10), run: 'earlier' },
      [],
      [],
    ],
    [
      'a record of an earlier run that the last startup confirmed',
      { logged: zxidOf(2, 20), run: 'earlier', before: atLastStartup },
      error,
      warning,
    ],
    ['a record from before the last startup', { logged: zxidOf(2, 10), isRecordOld: true }, [], []],
    [
      'a record from before an election that may have truncated the log',
      { logged: zxidOf(2, 10), files: epoch3 },
      [],
      [],
    ],
    [
      'an unused first log of the last startup',
      {
        before: { newestLog: zxidOf(2, 7) },
        files: {
          ...epoch3,
          'log.200000002': null,
          'log.200000005': null,
          'log.200000007': padded(),
          'log.300000001': padded(zxidOf(3, 1)),
        },
      },
      [],
      [],
    ],
    [
      'a volume without any data',
      {
        logged: zxidOf(2, 9),
        files: {
          'snapshot.200000001': null,
          'snapshot.200000006': null,
          'log.200000002': null,
          'log.200000005': null,
        },
      },
      [],
      [],
    ],
    ['logs that end earlier than at the last startup', { before: atLastStartup }, error, []],
    [
      'a missing log of the last startup',
      { before: { newestLog: zxidOf(2, 15) }, files: acrossEpochs(undefined) },
      error,
      error,
    ],
    ['a shorter previous epoch', { before: atLastStartup, files: acrossEpochs(undefined) }, error, error],
    [
      'a truncated previous epoch',
      { before: atLastStartup, files: { ...acrossEpochs(undefined), ...truncated } },
      error,
      warning,
    ],
    [
      'a shorter previous epoch and a snapshot ahead of the logs',
      { before: atLastStartup, files: { ...acrossEpochs(undefined), 'snapshot.300000009': '' } },
      error,
      error,
    ],
    [
      'a truncated previous epoch and a changed digest',
      { before: atLastStartup, files: { ...acrossEpochs(6n), ...truncated } },
      error,
      error,
    ],
    [
      'a shorter previous epoch and a new snapshot',
      { before: atLastStartup, files: { ...acrossEpochs(5n), 'snapshot.200000006': snapshotOf() } },
      error,
      [],
    ],
    [
      'an unused log of the last startup',
      { before: { newestLog: zxidOf(2, 20) }, files: { 'log.200000014': padded() } },
      [],
      [],
    ],
    [
      'logs that end earlier than at a startup as the only member',
      { before: atLastStartup, members: servers(1) },
      error,
      warning,
    ],
    [
      'a truncated previous epoch and a torn snapshot',
      {
        before: atLastStartup,
        files: { ...acrossEpochs(undefined), ...truncated, 'snapshot.200000008': '' },
      },
      error,
      warning,
    ],
    [
      'a shorter previous epoch and a truncation elsewhere',
      { before: atLastStartup, files: { ...acrossEpochs(undefined), 'log.300000002': logOf(zxidOf(3, 2)) } },
      error,
      error,
    ],
    [
      'complete logs without a snapshot',
      {
        before: { newestLog: null },
        files: {
          'snapshot.200000001': null,
          'snapshot.200000006': null,
          'log.100000001': padded(zxidOf(1, 1), zxidOf(2, 1)),
        },
      },
      [],
      [],
    ],
  ])('judges %s on a single server and on a member', (_name, change, single, member) => {
    expect([idsIn(1, change), idsIn(3, change)]).toEqual([single, member]);
  });

  it.each<[string, Case]>([
    ['the history', { before: atLastStartup, files: acrossEpochs(undefined) }],
    ['a changed digest', { files: acrossEpochs(6n) }],
  ])('ends a salvage before a later epoch if %s shows a loss', (_name, change) => {
    using dirs = volumeWithData();
    prepare(dirs, 1, change);
    expect(openSalvage(dirs).target).toMatchObject({ lastIntactZxid: zxidOf(2, 11) });
  });

  it.each<[string, Case, boolean]>([
    ['a record beyond the logs', { logged: zxidOf(2, 10) }, true],
    [
      'a record beyond a log that was cut',
      { logged: zxidOf(2, 11), files: { 'log.20000000a': logOf(zxidOf(2, 10)) } },
      true,
    ],
    ['a shorter previous epoch', { before: atLastStartup, files: acrossEpochs(6n) }, true],
    ['a changed digest', { files: acrossEpochs(6n) }, false],
    [
      'a changed digest and a corrupt epoch file',
      { files: { ...acrossEpochs(6n), currentEpoch: '' } },
      false,
    ],
    ['a truncation', { before: atLastStartup, files: { ...acrossEpochs(undefined), ...truncated } }, false],
    [
      'a truncation and a changed digest',
      { before: atLastStartup, files: { ...acrossEpochs(6n), ...truncated } },
      false,
    ],
    [
      'a truncation and a record beyond the logs',
      { before: atLastStartup, logged: zxidOf(3, 5), files: { ...acrossEpochs(undefined), ...truncated } },
      true,
    ],
  ])('decides whether %s justifies an automatic resync', (_name, change, expected) => {
    const problems = diagnoseIn(3, change);
    expect(problems).not.toEqual([]);
    expect(justifyResync(problems)).toBe(expected);
  });

  it.each<[string, number, Case, bigint | undefined]>([
    ['intact logs', 1, { logged: zxidOf(2, 9) }, undefined],
    ['a record beyond the logs', 3, { logged: zxidOf(2, 10) }, zxidOf(2, 10)],
    [
      'a truncation on a member',
      3,
      { before: atLastStartup, files: { ...acrossEpochs(5n), ...truncated } },
      undefined,
    ],
    [
      'a truncation on a single server',
      1,
      { before: atLastStartup, files: { ...acrossEpochs(5n), ...truncated } },
      zxidOf(2, 20),
    ],
  ])('decides whether a loss is proven by %s', (_name, size, change, lastLogged) => {
    using dirs = volumeWithData();
    prepare(dirs, size, change);
    const replay = replayVolume(openDataSet(dirs.dataDir, dirs.dataLogDir));
    const { volume } = readVolume(dirs.dataDir, dirs.dataLogDir);
    expect(findProvenLoss(replay, volume, size === 1)?.lastLogged).toBe(lastLogged);
    expect(findProvenLoss(replay, { ...volume, history: undefined }, size === 1)).toBeUndefined();
  });

  it('counts only the missing transactions of the last epoch', () => {
    expect(diagnoseIn(1, { logged: zxidOf(3, 4), files: epoch3 })[0]?.message).toContain(
      'at least 4 transactions',
    );
  });

  it('advises a comparison of the members after a changed digest', () => {
    expect(diagnoseIn(3, { files: acrossEpochs(6n) })).toMatchObject([
      { subject: expect.stringContaining('log.300000001'), fix: compareMembersFix },
    ]);
  });

  it.each<[string, Case, string[]]>([
    ['is at its end', { logged: zxidOf(2, 11) }, []],
    ['is behind its end', { logged: zxidOf(2, 10) }, warning],
    ['names an earlier log', { logged: zxidOf(2, 11), recordedLog: 'log.200000005' }, warning],
    [
      'predates an unguarded run',
      { logged: zxidOf(2, 11), run: 'earlier', before: { loggedZxid: zxidOf(2, 11) } },
      warning,
    ],
  ])('decides whether to warn of a log without padding if the record %s', (_name, change, expected) => {
    const files = { 'log.20000000a': logOf(...inEpoch2(10, 11)) };
    expect(idsIn(1, { files, recordedLog: 'log.20000000a', run: 'last', ...change })).toEqual(expected);
  });

  it('prefers the legacy record after a rollback', () => {
    using dirs = volumeWithData();
    prepare(dirs, 1, { logged: zxidOf(2, 7), run: 'earlier', before: { loggedZxid: zxidOf(2, 7) } });
    writeFileSync(legacyGuardRecordPath(dirs.dataLogDir), renderGuardRecord('log.200000005', zxidOf(2, 10)));
    expect(diagnosisOf(dirs, { redundancy: 'none' }).map(({ id }) => id)).toEqual(error);
  });

  it('counts the missing transactions, and offers a restore and a salvage', () => {
    expect(diagnoseIn(1, { logged: zxidOf(2, 21) })).toMatchObject([
      {
        message: expect.stringContaining('at least 12 transactions after zxid 0x200000009'),
        fix: expect.stringMatching(/zk-restore FILE.*zk-restore --salvage$/),
      },
    ]);
  });

  it.each([
    [zxidOf(2, 9), zxidOf(2, 9)],
    [zxidOf(2, 10), undefined],
    [zxidOf(1, 9), undefined],
  ])('passes the recorded zxid %i on to the history only if the logs confirm it', (logged, expected) => {
    using dirs = volumeWithData();
    prepare(dirs, 1, { logged });
    expect(readVolume(dirs.dataDir, dirs.dataLogDir).volume.fingerprint.loggedZxid).toBe(expected);
  });
});

describe('signs that may be harmless', () => {
  const containing = (...zxids: bigint[]) =>
    snapshotWith({ znodes: zxids.map((zxid) => ({ path: `/${zxid}`, czxid: zxid, mzxid: zxid })) });
  const afterCut = { 'log.200000005': padded(...inEpoch2(5)), 'log.200000009': padded(...inEpoch2(9)) };

  it.each<[string, Case['files'], string[], string[]]>([
    ['a last log without padding', { 'log.20000000a': logOf(...inEpoch2(10)) }, warning, []],
    [
      'an earlier log without padding',
      { 'log.20000000a': logOf(...inEpoch2(10)), 'log.20000000b': padded(...inEpoch2(11)) },
      [],
      [],
    ],
    [
      'a snapshot with later changes than the logs',
      { 'snapshot.200000006': containing(zxidOf(2, 12)) },
      warning,
      [],
    ],
    [
      'a rollover without a next log',
      { 'log.20000000a': padded(...inEpoch2(10, 11, 12, 13)), 'snapshot.20000000c': snapshotOf() },
      warning,
      [],
    ],
    [
      'a snapshot that is ahead of the logs',
      { 'snapshot.200000009': containing(zxidOf(2, 10)) },
      warning,
      [],
    ],
    ['a changed digest between epochs', acrossEpochs(6n), warning, warning],
    ['an unchanged digest between epochs', acrossEpochs(5n), [], []],
    [
      'a gap that the snapshot contains',
      { ...afterCut, 'snapshot.200000006': containing(...inEpoch2(7, 8)) },
      warning,
      warning,
    ],
    [
      'a gap that the snapshot contains in part',
      { ...afterCut, 'snapshot.200000006': containing(...inEpoch2(8, 9)) },
      ['transaction-log-gap'],
      ['transaction-log-gap'],
    ],
  ])('judges %s on a single server and on a member', (_name, files, single, member) => {
    const change = { ...(files && { files }) };
    expect([idsIn(1, change), idsIn(3, change)]).toEqual([single, member]);
  });
});

it.each<[string, Case['files'], string[]]>([
  ['at the end', { 'log.20000000c': padded(), 'log.20000000d': '' }, ['log.20000000c', 'log.20000000d']],
  [
    'that hides the log in use',
    { 'log.200000006': padded(), 'log.20000000a': padded(...inEpoch2(10)) },
    ['log.200000006'],
  ],
  ['that ZooKeeper does not open', { 'log.200000003': padded() }, []],
  ['without a header in the middle', { 'log.200000007': '', 'log.20000000a': padded(...inEpoch2(10)) }, []],
])('decides whether to set aside an unused log %s', (_name, files = {}, expected) => {
  using dirs = volumeWithData();
  prepare(dirs, 1, { files });
  const { volume } = readVolume(dirs.dataDir, dirs.dataLogDir);
  expect(listUnusedLogs(dirs, volume).map(({ name }) => name)).toEqual(expected);
});

describe('a torn snapshot that is ahead of the logs', () => {
  const torn = { 'snapshot.200000010': 'ZKSN' };
  const logged = zxidOf(2, 9);

  it.each<[string, number, Case, boolean]>([
    ['accepts a guarded member whose log is whole', 3, { files: torn, logged }, false],
    [
      'accepts that member again after a restart',
      3,
      { files: torn, logged, isRecordOld: true, before: { loggedZxid: logged } },
      false,
    ],
    ['refuses a single server', 1, { files: torn, logged }, true],
    ['refuses an unguarded member', 3, { files: torn }, true],
    ['refuses a member whose log is cut', 3, { files: torn, logged: zxidOf(2, 12) }, true],
    [
      'refuses a member that has entered an epoch since its last write',
      3,
      { files: { ...torn, ...epoch3 }, logged },
      true,
    ],
    ['refuses a snapshot from a later epoch', 3, { files: { 'snapshot.300000001': 'ZKSN' }, logged }, true],
    [
      'refuses a gap before the end',
      3,
      { files: { ...torn, 'log.200000020': padded(zxidOf(2, 32)) }, logged },
      true,
    ],
  ])('%s', (_name, size, change, isRefused) => {
    using dirs = volumeWithData();
    prepare(dirs, size, change);
    const { problems } = validateVolume(
      { ZK_REPLICAS: String(size) },
      readVolume(dirs.dataDir, dirs.dataLogDir).volume,
    );
    expect(problems.some(({ id }) => id === 'snapshot-torn')).toBe(isRefused);
  });
});
