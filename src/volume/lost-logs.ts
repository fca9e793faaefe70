// Finds evidence, in the history and the guard record, of logs and transactions that a volume once had.
import { compareZxids, counterOf, epochOf, zxidToHex } from '../zookeeper/data/zxid.ts';
import type { GuardRecord } from './guard-record.ts';
import type { History } from './history.ts';
import type { Volume, VolumeFingerprint } from './volume.ts';

/** Returns the evidence as a clause for a message, or undefined if there is none. */
export function describeLostLog(history: History, volume: Volume): string | undefined {
  const { fingerprint } = volume;
  const { before, members } = history.started;
  if (isLogLost(before.newestLog, fingerprint))
    return `${logName(before.newestLog)} existed at the last startup`;
  // A leader can truncate a member's logs or send it a snapshot, so the remaining evidence holds only without peers. A history
  // without a volume ID, as after a restore, records no startup.
  if (members.servers.size > 1 || history.volumeId === null) return undefined;
  const record = findCurrentRecord(history, volume);
  // A power failure can lose a new log until its first commit.
  const wasLogCommitted = record && (record.loggedZxid ?? record.newestLog) >= record.newestLog;
  if (wasLogCommitted && isLogLost(record.newestLog, fingerprint))
    return `the server last wrote to ${logName(record.newestLog)}`;
  // `logDirModifiedMs` is null if the logs share their directory with the snapshots.
  const lacksLogInSharedDir = fingerprint.newestLog === null && fingerprint.logDirModifiedMs === null;
  return lacksLogInSharedDir ? describeLostFirstLog(history, volume) : undefined;
}

/**
 * Returns the last transaction that the guard has seen reach the disk. It is a lower bound, so it can prove a loss, but never
 * that nothing is lost.
 *
 * A leader can truncate the log of a server that runs without the guard, and the record is then too high. That leader is
 * normally from a later epoch, so the zxid is ignored once the volume has entered a later epoch.
 */
export function findLastLoggedZxid(history: History, volume: Volume): bigint | undefined {
  const zxid = volume.guardRecord?.loggedZxid;
  const wasConfirmedAtStartup = zxid === history.started.before.loggedZxid;
  if (!wasConfirmedAtStartup && !findCurrentRecord(history, volume)) return undefined;
  return zxid && (volume.fingerprint.epoch?.value ?? 0) <= epochOf(zxid) ? zxid : undefined;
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
function describeLostFirstLog({ started }: History, volume: Volume): string | undefined {
  const snapshot = volume.fingerprint.newestSnapshot ?? 0n;
  if (counterOf(snapshot) > 0 && snapshot > (started.before.newestSnapshot ?? 0n))
    return 'the server has stored writes since its last startup';
  // Startup writes myid no later than `started.time`. If the file is newer, a copy has reset the times that show a deletion.
  const wereTimesReset = Math.floor(volume.myIdModifiedMs ?? 0) > Date.parse(started.time);
  // A purge deletes nothing while the initial snapshot is the newest, so it cannot explain the deletion.
  const wasLogDeleted = volume.wasFileDeleted && snapshot === 0n && !wereTimesReset;
  return wasLogDeleted ? 'a file was deleted since the last startup' : undefined;
}
