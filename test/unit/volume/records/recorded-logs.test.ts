// Tests what the history and the guard record prove about the logs. By default, a standalone server has log.100000005.
import { describe, expect, it } from 'vitest';
import type { GuardRecord } from '../../../../src/volume/records/guard-record.ts';
import type { History } from '../../../../src/volume/records/history.ts';
import {
  describeLostLog,
  findLastLoggedZxid,
  isEndRecorded,
  lacksRestoredLogs,
  logName,
  selectGuardRecord,
} from '../../../../src/volume/records/recorded-logs.ts';
import {
  emptyFingerprint,
  emptyVolume,
  type Volume,
  type VolumeFingerprint,
} from '../../../../src/volume/volume.ts';
import { zxidOf } from '../../../../src/zookeeper/data/zxid.ts';
import { buildHistory, servers } from '../../../support/fixtures/volume.ts';

interface Case extends Partial<Pick<Volume, 'wasFileDeleted' | 'myIdModifiedMs'>> {
  readonly members?: number;
  readonly volumeId?: null;
  readonly before?: Partial<VolumeFingerprint>;
  readonly now?: Partial<VolumeFingerprint>;
  readonly record?: GuardRecord;
}

const [log, lastZxid, nextLog] = [zxidOf(1, 5), zxidOf(1, 8), zxidOf(1, 9)];
const { time } = buildHistory([]).started;
const startedMs = Date.parse(time);
const inEpoch = (value: number) => ({ epoch: { value, writtenMs: 1 } });

const current: GuardRecord = { newestLog: log, loggedZxid: lastZxid, runStartedAt: time, writtenMs: 0 };
const earlier = { ...current, runStartedAt: '2001-01-01T00:00:00.000Z', writtenMs: startedMs + 1 };
const legacy = { ...earlier, runStartedAt: undefined };
const oldLegacy = { ...legacy, writtenMs: startedMs };
const confirmed = { loggedZxid: lastZxid };

function build({ members = 0, volumeId, before, now, record, ...volume }: Case): [History, Volume] {
  const fingerprint = { ...emptyFingerprint, newestLog: log, ...now };
  return [
    { ...buildHistory(servers(members), before), ...(volumeId === null && { volumeId }) },
    { ...emptyVolume, ...volume, fingerprint, guardRecord: record },
  ];
}

describe('lacksRestoredLogs', () => {
  const closingLog = zxidOf(7, 1);
  const restored: Case = { volumeId: null, before: { newestLog: closingLog } };
  function lacks(now: Case['now'], changes: Partial<History> = {}, misplaced?: Volume['misplaced']): boolean {
    const [history, volume] = build({ ...restored, now: { ...inEpoch(7), ...now } });
    return lacksRestoredLogs({ ...history, origin: 'restored', ...changes }, { ...volume, misplaced });
  }

  it('requires the logs to end in the epoch of the closing log', () => {
    const newestLogs = [null, log, closingLog, closingLog + 1n, zxidOf(8, 1)];
    expect(newestLogs.map((newestLog) => lacks({ newestLog }))).toEqual([true, true, false, false, true]);
  });

  it('rejects a closing log in the wrong directory', () => {
    expect(lacks({ newestLog: closingLog }, {}, 'transaction logs')).toBe(true);
  });

  it('does not apply after a server has run, with or without the toolkit', () => {
    expect(lacks({}, { volumeId: 'a' })).toBe(false);
    expect(lacks(inEpoch(8))).toBe(false);
    expect(lacks({ newestSnapshot: closingLog })).toBe(false);
  });

  it('does not apply without the restored files or a recorded closing log', () => {
    expect(lacks({ epoch: null })).toBe(false);
    expect(lacks({}, { started: buildHistory([]).started })).toBe(false);
    expect(lacksRestoredLogs(undefined, emptyVolume)).toBe(false);
  });
});

describe('describeLostLog', () => {
  const before = { newestLog: nextLog };
  const record = { ...current, newestLog: nextLog, loggedZxid: nextLog };
  const onlySnapshot = (newestSnapshot: bigint) => ({ newestLog: null, newestSnapshot });
  const deletion: Case = { now: onlySnapshot(0n), wasFileDeleted: true };

  it.each<[string, Case]>([
    ['the log of the last startup', { members: 3, before, now: inEpoch(1) }],
    ['all logs, despite an election', { members: 3, before, now: { ...inEpoch(2), newestLog: null } }],
    ['a log that the guard saw committed', { members: 1, record }],
    ['a log that the guard only named', { record: { ...record, loggedZxid: undefined } }],
    ['the log before a new snapshot', { now: onlySnapshot(lastZxid) }],
    ['a file next to the initial snapshot', deletion],
  ])('reports the loss of %s', (_name, change) => {
    expect(describeLostLog(...build(change))).toBeDefined();
  });

  it.each<[string, Case]>([
    ['the recorded log', { before: { newestLog: log }, record: current, now: { newestSnapshot: lastZxid } }],
    ['a truncation by a later leader', { members: 3, before, now: inEpoch(2) }],
    ["a member's loss of a new log", { members: 2, record }],
    ['a record from before a restore', { volumeId: null, record }],
    ['a record of an earlier run', { record: { ...record, runStartedAt: earlier.runStartedAt } }],
    ['the loss of a log without a commit', { record: { ...record, loggedZxid: lastZxid } }],
    ['a separate log directory', { now: { ...onlySnapshot(lastZxid), logDirModifiedMs: 1 } }],
    ['the snapshot of a new epoch', { now: onlySnapshot(zxidOf(2, 0)) }],
    ['a server that never wrote', { now: onlySnapshot(0n) }],
    ['a purge', { ...deletion, before: onlySnapshot(lastZxid), now: onlySnapshot(lastZxid) }],
    ['file times that a copy has reset', { ...deletion, myIdModifiedMs: startedMs + 1 }],
  ])('accepts %s', (_name, change) => {
    expect(describeLostLog(...build(change))).toBeUndefined();
  });
});

it.each<[string, Case, boolean]>([
  ['a record of the last run', { record: current }, true],
  ['a record without a commit', { record: { ...current, loggedZxid: 0n } }, false],
  ['a record of an earlier run', { record: earlier }, false],
  ['a record that the last startup confirmed', { record: earlier, before: confirmed }, true],
  ['a legacy record of the last run', { record: legacy }, true],
  ['a legacy record of an earlier run', { record: oldLegacy }, false],
  ['a member in a later epoch', { record: current, members: 3, before: inEpoch(2), now: inEpoch(2) }, false],
  ['a former member that runs standalone', { record: current, before: inEpoch(2), now: inEpoch(2) }, true],
  ['a standalone server that has since had a leader', { record: current, now: inEpoch(2) }, false],
])('decides whether to trust the zxid of %s', (_name, change, isTrusted) => {
  expect(findLastLoggedZxid(...build(change))).toBe(isTrusted ? lastZxid : undefined);
});

it.each<[string, GuardRecord[], History | undefined, GuardRecord | undefined]>([
  ['an upgrade', [current, oldLegacy], buildHistory([]), current],
  ['a rollback', [earlier, legacy], buildHistory([], confirmed), legacy],
  ['an idle run of an earlier release', [earlier, oldLegacy], buildHistory([]), oldLegacy],
  ['a startup that confirmed the record', [earlier], buildHistory([], confirmed), earlier],
  ['a startup that did not confirm it', [{ ...earlier, loggedZxid: undefined }], buildHistory([]), undefined],
  ['the removal of the history', [current], undefined, undefined],
])('selects the guard record after %s', (_name, records, history, expected) => {
  expect(selectGuardRecord(records, history)).toBe(expected);
});

it.each<[string, Case, boolean]>([
  ['no record', {}, false],
  ['a record at the end', { record: current }, true],
  ['a record below the end', { record: { ...current, loggedZxid: log } }, false],
  ['a record of another log', { record: { ...current, newestLog: nextLog } }, false],
  ['a record of an earlier run', { record: earlier, before: confirmed }, false],
  ['an idle run', { record: { ...current, loggedZxid: 0n }, before: { newestLog: log } }, true],
  ['forceSync=no', { record: { ...current, loggedZxid: undefined }, before: { newestLog: log } }, false],
])('decides whether the end of the logs is known with %s', (_name, change, expected) => {
  expect(isEndRecorded(...build(change), log, lastZxid)).toBe(expected);
});

it('names a log after its zxid', () => {
  expect([log, null].map(logName)).toEqual(['log.100000005', 'none']);
});
