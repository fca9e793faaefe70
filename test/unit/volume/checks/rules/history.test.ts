// Tests the rules that compare a volume with its recorded history. The server is server 1 of three, unless a case
// overrides the environment.
import { describe, expect, it } from 'vitest';
import type { ProblemId } from '../../../../../src/base/problem-ids.ts';
import { parseHistory, renderHistory } from '../../../../../src/volume/records/history-json.ts';
import { emptyFingerprint, type Volume, type VolumeFingerprint } from '../../../../../src/volume/volume.ts';
import {
  data,
  dataDir,
  type Environment,
  historyOf,
  servers,
  validateVolume,
  volumeProblemIds,
} from '../../../../support/fixtures/volume.ts';

describe('checkDowngrade', () => {
  it('warns about a version older than the last version used', () => {
    expect(
      validateVolume({}, { ...data, history: historyOf(servers(3), '3.9.4') }, '3.8.4').problems,
    ).toMatchObject([{ id: 'zookeeper-downgrade', severity: 'warning', subject: dataDir }]);
  });

  it.each<[string, Partial<Volume>]>([
    ['the same version', { ...data, history: historyOf(servers(3), '3.9.4') }],
    ['any version if the last version is unknown', { ...data, history: historyOf(servers(3), null) }],
  ])('accepts %s', (_name, volume) => {
    expect(volumeProblemIds({}, volume)).toEqual([]);
  });

  it('does not warn if the current version is unknown', () => {
    expect(volumeProblemIds({}, { ...data, history: historyOf(servers(3), '3.9.4') }, null)).toEqual([]);
  });
});

describe('checkDataLoss', () => {
  const standalone = { ZK_REPLICAS: '1' };
  const historyOnly = { history: historyOf([]) };

  it.each<[string, Environment, Partial<Volume>, readonly ProblemId[]]>([
    ['rejects an empty standalone volume that has a history', standalone, historyOnly, ['data-missing']],
    [
      'rejects an empty standalone volume that has an epoch file',
      standalone,
      { fingerprint: { ...emptyFingerprint, epoch: { value: 1, writtenMs: 1 } } },
      ['data-missing'],
    ],
    [
      'accepts a volume that lost only its initial snapshot',
      standalone,
      { ...historyOnly, tornSnapshots: ['snapshot.0'] },
      [],
    ],
    [
      'rejects a volume that lost its initial snapshot and its first log',
      standalone,
      { ...historyOnly, tornSnapshots: ['snapshot.0'], wasFileDeleted: true },
      ['data-missing'],
    ],
    [
      'accepts the loss with ZK_ENSEMBLE_STATE=new',
      { ...standalone, ZK_ENSEMBLE_STATE: 'new' },
      historyOnly,
      [],
    ],
    [
      'accepts a marked volume whose server never started',
      standalone,
      { ...historyOnly, marker: 'new\n' },
      [],
    ],
    [
      'accepts an ensemble member, which copies the data from its leader',
      {},
      { history: historyOf(servers(3)) },
      [],
    ],
  ])('%s', (_name, environment, volume, expected) => {
    expect(volumeProblemIds(environment, volume)).toEqual(expected);
  });
});

describe('the rules that compare transaction logs with the history', () => {
  /** The state of the data files that the history recorded at the last startup. */
  const before: VolumeFingerprint = {
    ...emptyFingerprint,
    newestLog: 0x200000001n,
    newestSnapshot: 0x100000000n,
    logDirModifiedMs: 5,
  };
  /** The same record at the first startup, when there were no data files. */
  const first: VolumeFingerprint = { ...before, newestLog: null, newestSnapshot: null };

  // Columns: title, recorded state, changes since then, expected problems.
  it.each<[string, VolumeFingerprint, Partial<VolumeFingerprint>, readonly ProblemId[]]>([
    ['accepts unchanged logs', before, {}, []],
    [
      'rejects logs that were deleted after a newer snapshot',
      before,
      { newestLog: null, newestSnapshot: 0x200000009n, logDirModifiedMs: 5 },
      ['transaction-logs-older'],
    ],
    ['accepts a newer log', before, { newestLog: 0x200000009n, logDirModifiedMs: 9 }, []],
    [
      'rejects logs that were deleted after a snapshot with the same zxid',
      before,
      { newestLog: null, newestSnapshot: 0x200000001n },
      ['transaction-logs-older'],
    ],
    [
      'rejects logs older than at the last startup',
      before,
      { newestLog: 0x100000001n },
      ['transaction-logs-older'],
    ],
    [
      'accepts logs that a leader of a later epoch truncated',
      before,
      { newestLog: 0x100000001n, epoch: { value: 3, writtenMs: 1 } },
      [],
    ],
    ['rejects a volume whose logs are all gone', before, { newestLog: null }, ['transaction-logs-older']],
    [
      'rejects a volume whose logs are all gone, even in a later epoch',
      before,
      { newestLog: null, epoch: { value: 3, writtenMs: 1 } },
      ['transaction-logs-older'],
    ],
    [
      'rejects older logs if the epoch has not changed',
      before,
      { newestLog: 0x100000001n, epoch: { value: 2, writtenMs: 1 } },
      ['transaction-logs-older'],
    ],
    [
      'accepts logs of epoch 0 that the first leader truncated',
      { ...before, newestLog: 0x9n, newestSnapshot: 0x0n },
      { newestLog: 0x1n, epoch: { value: 1, writtenMs: 1 } },
      [],
    ],
    ['accepts a volume that never had logs', first, { newestSnapshot: 0x0n }, []],
    [
      'accepts a volume that never had logs and has no separate log directory',
      { ...first, logDirModifiedMs: null },
      { newestSnapshot: 0x0n, logDirModifiedMs: 9 },
      [],
    ],
    [
      'rejects a volume whose logs were created and removed since the bootstrap',
      first,
      { newestSnapshot: 0x0n, logDirModifiedMs: 9 },
      ['transaction-logs-older'],
    ],
  ])('%s', (_name, recorded, changes, expected) => {
    const history = parseHistory(historyOf(servers(3))) ?? expect.unreachable();
    const text = renderHistory({ ...history, started: { ...history.started, before: recorded } });
    const volume = { ...data, history: text, fingerprint: { ...recorded, ...changes } };
    expect(volumeProblemIds({}, volume)).toEqual(expected);
  });

  it.each<[string, Partial<Volume>, ProblemId]>([
    ['the logs are misplaced', { misplaced: 'transaction logs' }, 'files-in-wrong-folder'],
    ['the log directory is missing', { lacksLogDirectory: true }, 'transaction-logs-missing'],
    ['there is no snapshot', { hasValidSnapshot: false }, 'snapshots-missing'],
  ])('reports only the underlying problem if %s', (_name, volume, id) => {
    const history = parseHistory(historyOf(servers(3))) ?? expect.unreachable();
    const text = renderHistory({ ...history, started: { ...history.started, before } });
    const fingerprint = { ...before, newestLog: null };
    expect(volumeProblemIds({}, { ...data, history: text, fingerprint, ...volume })).toEqual([id]);
  });

  const withFiles = (newestSnapshot: bigint, newestLog: bigint | null = null): Partial<Volume> => ({
    fingerprint: { ...emptyFingerprint, newestSnapshot, newestLog },
  });
  const guardRecord = { newestLog: 9n, writtenMs: Date.parse('2026-01-02') };

  it.each<[string, listedServers: number, Partial<Volume>, isRejected: boolean]>([
    ['rejects a sole voter without the log of its last run', 1, { ...withFiles(8n, 1n), guardRecord }, true],
    [
      'rejects a sole voter that lost a log since its bootstrap',
      0,
      { ...withFiles(8n, 1n), guardRecord },
      true,
    ],
    ['accepts the snapshot of an election without writes', 1, withFiles(0x100000000n), false],
    ['accepts a sole voter with that log', 1, { ...withFiles(8n, 9n), guardRecord }, false],
    [
      'ignores the guard record of an earlier run',
      1,
      { ...withFiles(0n), guardRecord: { ...guardRecord, writtenMs: 1 } },
      false,
    ],
    ['ignores the guard record if a leader can truncate', 3, { ...withFiles(8n, 1n), guardRecord }, false],
    ['rejects a standalone server with a new snapshot and no log', 0, withFiles(8n), true],
    ['accepts a standalone server with a new snapshot and a log', 0, withFiles(8n, 1n), false],
    [
      'rejects a standalone server whose first log was deleted',
      0,
      { ...withFiles(0n), wasFileDeleted: true },
      true,
    ],
    [
      'ignores the directory time of a copied volume',
      0,
      { ...withFiles(0n), wasFileDeleted: true, myIdModifiedMs: guardRecord.writtenMs },
      false,
    ],
    ['accepts a standalone server without writes', 0, withFiles(0n), false],
    ['accepts a member that received a snapshot', 3, withFiles(8n), false],
  ])('%s, in a shared directory', (_name, count, volume, isRejected) => {
    const ids = volumeProblemIds(
      { ZK_REPLICAS: String(count || 1) },
      { ...data, history: historyOf(servers(count)), ...volume },
    );
    expect(ids).toEqual(isRejected ? ['transaction-logs-older'] : []);
  });

  it('rejects a log directory with the ID of another volume', () => {
    // `historyOf` records the volume ID b2b7. Without a recorded ID, there is nothing to compare.
    const history = historyOf(servers(3));
    const withoutId = JSON.stringify({ ...JSON.parse(history), volumeId: null });
    expect(volumeProblemIds({}, { ...data, history: withoutId, logVolumeId: 'another' })).toEqual([]);
    expect(volumeProblemIds({}, { ...data, logVolumeId: 'another' })).toEqual([]);
    expect(volumeProblemIds({}, { ...data, history, logVolumeId: 'another' })).toEqual([
      'folders-of-two-volumes',
    ]);
    expect(volumeProblemIds({}, { ...data, history, logVolumeId: 'b2b7' })).toEqual([]);
  });
});
