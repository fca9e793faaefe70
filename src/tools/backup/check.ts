// Checks that a set of snapshots and transaction logs restores with nothing missing. Backup, verify and restore all use
// the same check. `subject` names the backup or the directories in messages.

import type { Problem } from '../../base/problem.ts';
import type { DataSet, Log } from '../../zookeeper/data/files.ts';
import { type Damage, type DataState, loadState } from '../../zookeeper/data/state.ts';
import { maxZxid } from '../../zookeeper/data/zxid.ts';
import type { Manifest } from './archive/manifest.ts';
import { lastCertainZxid } from './fuzzy-snapshot.ts';
import {
  dataWarning,
  incompleteData,
  largeRecord,
  logTruncated,
  noData,
  rejection,
  snapshotAhead,
  snapshotOnly,
  sourceUnconfirmed,
} from './problems.ts';

/** A server accepts records that exceed jute.maxbuffer by jute.maxbuffer.extrasize, which is at least this many bytes. */
const minExtraSize = 1024;

/**
 * Loads the state that ZooKeeper would recover from the files.
 * @throws {OperationalError} if there is no data, or some is missing
 */
export function loadCompleteState(subject: string, data: DataSet): DataState {
  const state = loadState(data);
  const damage = state.snapshot ? state.damage : [...state.damage, ...findDamageInLogsOnly(data)];
  // `last` has a time only if it is a transaction from a log.
  const hasLoadedData = state.snapshot !== undefined || state.last.timeMs !== undefined;
  if (!hasLoadedData) {
    const [first] = damage;
    throw rejection(first ? incompleteData(subject, listCauses(first, damage)) : noData(subject));
  }
  const loss = damage.find(({ losesData }) => losesData);
  if (loss) throw rejection(incompleteData(subject, listCauses(loss, damage)));
  return state;
}

/**
 * A restore omits corrupt snapshots, so if no snapshot is valid, the logs must be complete by themselves. The snapshots are
 * hidden from `loadState`, because it takes even a corrupt snapshot.0 as evidence that no data precedes the first log.
 */
function findDamageInLogsOnly(data: DataSet): readonly Damage[] {
  return loadState({ ...data, snapshots: [] }).damage;
}

/** Returns the fatal damage and the corrupt snapshots, which explain why older logs were needed. */
function listCauses(fatal: Damage, damage: readonly Damage[]): readonly Damage[] {
  return damage.filter((finding) => finding === fatal || finding.kind === 'corrupt-snapshot');
}

/** Returns the warnings for data that restores but may not be what the operator expects. */
export function findDataWarnings(subject: string, state: DataState, maxBuffer: number): readonly Problem[] {
  const { snapshot, logs, last, damage, largestRecordBytes } = state;
  // A truncated header is normal: a running server creates a log before it writes the header.
  const warnings = damage
    .filter(({ kind }) => kind !== 'truncated-header')
    .map((finding) => dataWarning(subject, finding));
  // A run is a sequence of consecutive transactions in a log.
  const hasTransactions = logs.some(({ runs }) => runs.length > 0);
  if (!hasTransactions) warnings.push(snapshotOnly(subject));
  else if (snapshot && lastCertainZxid(snapshot) > last.zxid)
    warnings.push(dataWarning(subject, snapshotAhead(snapshot, last.zxid)));
  warnings.push(...findTruncatedLogs(logs, snapshot?.zxid).map((log) => logTruncated(subject, log)));
  if (largestRecordBytes > maxBuffer + minExtraSize) {
    const file = [snapshot, ...logs].find((scan) => scan?.largestRecordBytes === largestRecordBytes);
    warnings.push(largeRecord(subject, file?.largestRecordPath, largestRecordBytes, maxBuffer));
  }
  return warnings;
}

/** Warns if the backup can lack writes from before it was taken. */
export function findStaleWarnings(subject: string, manifest: Manifest | undefined): readonly Problem[] {
  return manifest?.sourceState === 'unconfirmed' ? [sourceUnconfirmed(subject, manifest)] : [];
}

/**
 * Returns the logs that end inside a record, and may therefore lack transactions. A server loads them without an error.
 * Such a log is reported if it is the last log, or if there is a gap before the next log.
 */
export function findTruncatedLogs(logs: readonly Log[], snapshotZxid = 0n): readonly Log[] {
  return logs.filter((log, index) => {
    // A log with a fault, such as a bad checksum, is reported as damage instead.
    if (!log.endsInsideRecord || log.fault) return false;
    // `log.zxid` is the log's first transaction, so a log without a complete record ends just before it.
    const reachedZxid = maxZxid(snapshotZxid, log.runs.at(-1)?.last.zxid ?? log.zxid - 1n);
    const next = logs[index + 1];
    return next === undefined || next.zxid > reachedZxid + 1n;
  });
}
