// Finds evidence, in the history and the guard record, of logs and transactions that a volume once had.
import { compareZxids, counterOf, epochOf, zxidToHex } from '../../zookeeper/data/zxid.ts';
import type { Volume, VolumeFingerprint } from '../volume.ts';
import type { GuardRecord } from './guard-record.ts';
import { type History, isJustRestored } from './history.ts';
import { hasCopyResetTimes } from './last-served.ts';

export const liveCopyHint = 'a likely cause is a file copy that was made while the server was running';

/** Returns the evidence as a clause for a message, or undefined if there is none. */
export function describeLostLog(history: History, volume: Volume): string | undefined {
  const { fingerprint } = volume;
  const { before, members } = history.started;
  if (isLogLost(before.newestLog, history, fingerprint))
    return `${logName(before.newestLog)} existed at the last startup`;
  // The remaining evidence concerns logs that were created during the last run, and holds only without peers. In that run, a
  // leader may have removed such a log by truncation, or sent a snapshot of writes that this server never logged.
  if (members.servers.size > 1) return undefined;
  // A restore also writes a history, before any server has run. Only a startup assigns the volume ID.
  const hasRunOnThisVolume = history.volumeId !== null;
  if (!hasRunOnThisVolume) return undefined;
  const record = findCurrentRecord(history, volume);
  if (record && wasLogCommitted(record) && isLogLost(record.newestLog, history, fingerprint))
    return `the server last wrote to ${logName(record.newestLog)} (${liveCopyHint})`;
  // rules/history.ts detects deleted logs in a separate log directory, from its modification time.
  const hasSeparateLogDir = fingerprint.logDirModifiedMs !== null;
  if (hasSeparateLogDir) return undefined;
  const hasNoLog = fingerprint.newestLog === null;
  return hasNoLog ? describeLostFirstLog(history, volume) : undefined;
}

/** A restore's closing log is alone in a new epoch, so a log directory that ends in any other epoch is not the restore's. */
export function lacksRestoredLogs(history: History | undefined, { fingerprint, misplaced }: Volume): boolean {
  const closingLog = history && isJustRestored(history) ? history.started.before.newestLog : null;
  if (closingLog === null) return false;
  const { epoch, newestLog, newestSnapshot } = fingerprint;
  // A server that runs without the toolkit leaves the history unchanged, so a new epoch or snapshot also ends this check. A
  // standalone 3.4 may write neither, but passes, because its logs stay in the closing log's epoch.
  const isAsRestored = epoch?.value === epochOf(closingLog) && (newestSnapshot ?? 0n) < closingLog;
  return isAsRestored && (misplaced !== undefined || epochOf(newestLog ?? 0n) !== epochOf(closingLog));
}

/** A power failure can lose a new log until its first commit, so only a log with a commit is certain to have existed. */
function wasLogCommitted({ newestLog: firstZxidOfLog, loggedZxid }: GuardRecord): boolean {
  // A record that has only the log's name cannot show a commit, so one is assumed.
  return loggedZxid === undefined || loggedZxid >= firstZxidOfLog;
}

/**
 * Returns the last transaction that the guard has seen reach the disk, or undefined if the record may be outdated. The zxid is
 * a lower bound, so it can prove a loss, but never that nothing is lost.
 */
export function findLastLoggedZxid(history: History, volume: Volume): bigint | undefined {
  const zxid = volume.guardRecord?.loggedZxid;
  if (!zxid) return undefined;
  // Startup copies the zxid into the history after it has found that transaction in the logs.
  const wasConfirmedAtStartup = zxid === history.started.before.loggedZxid;
  if (!wasConfirmedAtStartup && !findCurrentRecord(history, volume)) return undefined;
  // The guard may have been turned off since it wrote the record, and a later epoch's leader may then have truncated the log.
  return hasFollowedLaterLeader(zxid, history, volume.fingerprint) ? undefined : zxid;
}

/**
 * Selects the record of the last run. The record of an earlier run is dropped unless the last startup confirmed it, because
 * another release may since have replaced or truncated the logs without knowing of the record.
 */
export function selectGuardRecord(
  records: readonly GuardRecord[],
  history: History | undefined,
): GuardRecord | undefined {
  const mayStillApply = ({ runStartedAt, loggedZxid = 0n }: GuardRecord): boolean =>
    runStartedAt === undefined || loggedZxid === history?.started.before.loggedZxid;
  return records.find((record) => history && isFromLastRun(record, history)) ?? records.find(mayStillApply);
}

/** A guard record from before the last startup may describe data that has since been replaced. */
function findCurrentRecord(history: History, { guardRecord }: Volume): GuardRecord | undefined {
  return guardRecord && isFromLastRun(guardRecord, history) ? guardRecord : undefined;
}

function isFromLastRun({ runStartedAt, writtenMs }: GuardRecord, { started }: History): boolean {
  return runStartedAt === undefined ? writtenMs > Date.parse(started.time) : runStartedAt === started.time;
}

/**
 * True if the guard watched the last run, and saw the logs end where they do now. A record that is merely below that end, as
 * after a power failure, says nothing about later writes.
 */
export function isEndRecorded(
  history: History,
  volume: Volume,
  newestLog: bigint,
  lastZxid: bigint,
): boolean {
  const record = findCurrentRecord(history, volume);
  if (record?.loggedZxid === undefined || record.newestLog !== newestLog) return false;
  // A run opens a new log at its first write.
  const wasRunIdle = newestLog === history.started.before.newestLog;
  return wasRunIdle || record.loggedZxid === lastZxid;
}

/** The leader of a later epoch truncates uncommitted transactions. */
function hasFollowedLaterLeader(zxid: bigint, { started }: History, { epoch }: VolumeFingerprint): boolean {
  // A former member keeps its epoch file when it runs standalone, and that epoch can be above the epoch in its zxids.
  const hasRunStandalone = started.members.servers.size === 0 && epoch?.value === started.before.epoch?.value;
  return !hasRunStandalone && (epoch?.value ?? 0) > epochOf(zxid);
}

export function logName(zxid: bigint | null): string {
  return zxid === null ? 'none' : `log.${zxidToHex(zxid)}`;
}

function isLogLost(log: bigint | null, history: History, now: VolumeFingerprint): boolean {
  // A truncation can remove the newest log, but never all logs.
  const mayBeTruncated = hasFollowedLaterLeader(log ?? 0n, history, now) && now.newestLog !== null;
  return compareZxids(now.newestLog, log) < 0 && !mayBeTruncated;
}

/** Without the guard, nothing records a server's first log until it restarts, so only indirect signs can show its loss. */
function describeLostFirstLog(history: History, volume: Volume): string | undefined {
  const snapshot = volume.fingerprint.newestSnapshot ?? 0n;
  const isSnapshotNew = snapshot > (history.started.before.newestSnapshot ?? 0n);
  // A zxid with counter 0 only marks the start of an epoch. Any other zxid is a write, which the server logs.
  if (counterOf(snapshot) > 0 && isSnapshotNew) return 'the server has stored writes since its last startup';
  // `wasFileDeleted` is inferred from modification times, so it proves nothing if a copy of the volume has reset them.
  const wereTimesReset = hasCopyResetTimes(history, volume);
  // A purge could also explain a deleted file, but it deletes nothing while snapshot.0 is the newest.
  const wasLogDeleted = volume.wasFileDeleted && snapshot === 0n && !wereTimesReset;
  return wasLogDeleted ? 'a file was deleted since the last startup' : undefined;
}
