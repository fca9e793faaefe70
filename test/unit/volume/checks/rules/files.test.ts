// Tests the rules for missing, corrupt, misplaced and unreadable data files. The server is server 1 of three, unless a
// case overrides the environment.
import { describe, expect, it } from 'vitest';
import type { ProblemId } from '../../../../../src/base/problem-ids.ts';
import { checkReadable } from '../../../../../src/volume/checks/rules/files.ts';
import type { Volume } from '../../../../../src/volume/volume.ts';
import {
  data,
  dataDir,
  type Environment,
  historyOf,
  logDir,
  validateVolume,
  volumeProblemIds,
} from '../../../../support/fixtures/volume.ts';

describe('the rules for missing and corrupt snapshots', () => {
  const orphaned = { ...data, hasValidSnapshot: false };
  const torn: Partial<Volume> = { tornSnapshots: ['snapshot.9'], isReplayComplete: false };
  const trust = { ZK_SNAPSHOT_TRUST_EMPTY: 'true' };

  // Columns: title, environment, volume, ZooKeeper version, expected problems.
  it.each<[string, Environment, Partial<Volume>, string, readonly ProblemId[]]>([
    ['rejects logs without a snapshot', {}, orphaned, '3.9.4', ['snapshots-missing']],
    ['accepts logs without a snapshot with ZK_SNAPSHOT_TRUST_EMPTY', trust, orphaned, '3.9.4', []],
    [
      'notes that complete logs replace a missing snapshot',
      {},
      { ...orphaned, isReplayComplete: true },
      '3.9.4',
      ['snapshot-rebuilt'],
    ],
    [
      'rejects incomplete logs if the only snapshot is truncated',
      {},
      { ...orphaned, ...torn },
      '3.4.14',
      ['snapshots-missing', 'volume-loss-unprotected'],
    ],
    [
      'accepts a truncated snapshot if the logs continue from the previous snapshot',
      {},
      { ...data, ...torn, isReplayComplete: true },
      '3.9.4',
      [],
    ],
    [
      'rejects a truncated snapshot that the logs do not cover',
      {},
      { ...data, ...torn },
      '3.9.4',
      ['snapshot-torn'],
    ],
    ['accepts logs without a snapshot on ZooKeeper 3.4', { ZK_REPLICAS: '1' }, orphaned, '3.4.14', []],
    [
      'rejects complete logs on a version that always requires a snapshot',
      { ZK_REPLICAS: '1' },
      { ...orphaned, isReplayComplete: true },
      '3.5.4',
      ['snapshot-not-rebuilt'],
    ],
    [
      'notes complete logs on a version that needs no snapshot',
      { ZK_REPLICAS: '1' },
      { ...orphaned, isReplayComplete: true },
      '3.4.14',
      ['snapshot-rebuilt'],
    ],
    [
      'rejects ZK_SNAPSHOT_TRUST_EMPTY if there is a snapshot',
      trust,
      data,
      '3.9.4',
      ['snapshot-trust-not-needed'],
    ],
    ['accepts ZK_SNAPSHOT_TRUST_EMPTY on an empty volume', trust, {}, '3.9.4', []],
  ])('%s', (_name, environment, volume, version, expected) => {
    expect(volumeProblemIds(environment, volume, version)).toEqual(expected);
  });
});

it.each([
  { version: '3.5.4', torn: [], hasSetting: false },
  { version: '3.5.6', torn: [], hasSetting: true },
  { version: '3.9.4', torn: ['snapshot.9'], hasSetting: true },
])(
  'suggests ZK_SNAPSHOT_TRUST_EMPTY only where ZooKeeper supports it ($version)',
  ({ version, torn, hasSetting }) => {
    const volume = { ...data, hasValidSnapshot: false, tornSnapshots: torn };
    const [problem] = validateVolume({ ZK_REPLICAS: '1' }, volume, version).problems;
    expect(problem?.fix.includes('ZK_SNAPSHOT_TRUST_EMPTY=true')).toBe(hasSetting);
    expect(problem?.fix).toContain('zk-restore');
    expect(problem?.message).toContain(torn.length === 0 ? 'has no snapshot,' : 'corrupt: snapshot.9');
  },
);

it('rejects a volume with a pending restore', () => {
  expect(volumeProblemIds({}, { hasPendingRestore: true })).toEqual(['restore-not-finished']);
  expect(volumeProblemIds({}, { hasPendingRestore: false })).toEqual([]);
});

describe('the rules for separate data and log directories', () => {
  it.each<[string, Partial<Volume>, ProblemId, string]>([
    ['logs in the data directory', { misplaced: 'transaction logs' }, 'files-in-wrong-folder', dataDir],
    ['snapshots in the log directory', { misplaced: 'snapshots' }, 'files-in-wrong-folder', logDir],
    ['a missing log directory', { lacksLogDirectory: true }, 'transaction-logs-missing', logDir],
    [
      'misplaced logs without also reporting the missing log directory',
      { misplaced: 'transaction logs', lacksLogDirectory: true },
      'files-in-wrong-folder',
      dataDir,
    ],
  ])('rejects %s', (_name, volume, id, directory) => {
    expect(validateVolume({}, { ...data, ...volume }).problems).toMatchObject([
      { id, severity: 'error', subject: `${directory}/version-2` },
    ]);
  });
});

it('reports all problems of a volume in one run', () => {
  const volume = { ...data, myId: '2\n', misplaced: 'snapshots', history: historyOf([], '3.9.5') } as const;
  expect(volumeProblemIds({}, volume)).toEqual([
    'myid-differs',
    'files-in-wrong-folder',
    'zookeeper-downgrade',
  ]);
});

it.each([
  ['EACCES', 1000, /uid 1000: .*fsGroup/],
  ['EACCES', undefined, /readable by this user/],
  ['EIO', 1000, /check the volume/],
])('suggests a fix for the read error %s (process uid: %s)', (code, uid, fix) => {
  expect(checkReadable([{ path: `${dataDir}/myid`, code }], uid)).toMatchObject([
    {
      id: 'volume-unreadable',
      severity: 'error',
      subject: `${dataDir}/myid`,
      fix: expect.stringMatching(fix),
    },
  ]);
});

it('assumes that an unknown ZooKeeper version can replay complete logs', () => {
  expect(volumeProblemIds({}, { ...data, hasValidSnapshot: false, isReplayComplete: true }, null)).toEqual([
    'snapshot-rebuilt',
  ]);
});
