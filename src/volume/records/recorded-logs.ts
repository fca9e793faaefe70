// Finds evidence, in the history and the guard record, of logs and transactions that a volume once had.
import { compareZxids, counterOf, epochOf, zxidToHex } from '../../zookeeper/data/zxid.ts';
import type { Volume, VolumeFingerprint } from '../volume.ts';
import type { GuardRecord } from './guard-record.ts';
import type { History } from './history.ts';
import { hasCopyResetTimes } from './last-served.ts';

/** Returns the evidence as a clause for a message, or undefined if there is none. */
export function describeLostLog(history: History, volume: Volume): string | undefined {
  const { fingerprint } = volume;
  const { before, members } = history.started;
  if (isLogLost(before.newestLog, fingerprint))
    return `${logName(before.newestLog)} existed at the last startup`;
  // The remaining evidence concerns logs that were created during the last run, and holds only without peers. In that run, a
  // leader may have removed such a log by truncation, or sent a snapshot of writes that this server never logged.
  if (members.servers.size > 1) return undefined;
  // A restore also writes a history, before any server has run. Only a startup assigns the volume ID.
  const hasRunOnThisVolume = history.volumeId !== null;
  if (!hasRunOnThisVolume) return undefined;
  const record = findCurrentRecord(history, volume);
  if (record && wasLogCommitted(record) && isLogLost(record.newestLog, fingerprint))
    return `the server last wrote to ${logName(record.newestLog)}`;
  // rules/history.ts detects deleted logs in a separate log directory, from its modification time.
  const hasSeparateLogDir = fingerprint.logDirModifiedMs !== null;
  if (hasSeparateLogDir) return undefined;
  const hasNoLog = fingerprint.newestLog === null;
  return hasNoLog ? describeLostFirstLog(history, volume) : undefined;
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
  const hasEnteredLaterEpoch = (volume.fingerprint.epoch?.value ?? 0) > epochOf(zxid);
  return hasEnteredLaterEpoch ? undefined : zxid;
}

/** A guard record from before the last startup may describe data that has since been replaced. */
function findCurrentRecord({ started }: History, { guardRecord }: Volume): GuardRecord | undefined {
  return guardRecord && guardRecord.writtenMs > Date.parse(started.time) ? guardRecord : undefined;
}

export function logName(zxid: bigint | null): string {
  return zxid === null ? 'none' : `log.${zxidToHex(zxid)}`;
}

function isLogLost(log: bigint | null, now: VolumeFingerprint): boolean {
  // The leader of a later epoch truncates uncommitted transactions. That can remove the newest log, but never all logs.
  const hasFollowedLaterLeader = now.epoch !== null && now.epoch.value > epochOf(log ?? 0n);
  const mayBeTruncated = hasFollowedLaterLeader && now.newestLog !== null;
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
