// Finds the member list with which a server last served. Startup compares the configured list with it, because too large a
// change would let the old and the new members form separate quorums.
//
// The volume history records every startup, but a startup does not prove that the server served: it may never have reached
// a quorum. So the history also records a `VolumeFingerprint`. If the next startup finds a different fingerprint, the
// server has served in between.

import { buildMemberList, parseMemberList } from '../zookeeper/member-list.ts';
import type { History, LastStart, RecordedStart } from './history.ts';
import { hasUsableData, type Volume, type VolumeFingerprint } from './volume.ts';

/** A member list, and the ID that this server had in it. */
export type ServedMembers = Pick<RecordedStart, 'members' | 'id'>;

/** Returns the last startup after which the server served, which may be the most recent startup. */
export function lastServed(history: History, current: VolumeFingerprint): RecordedStart | null {
  const { before: _, ...start } = history.started;
  return hasServedSinceStart(history, current) ? start : history.served;
}

/**
 * True if the server served after the most recent startup. An ensemble member rewrites currentEpoch whenever it syncs
 * with a leader. A standalone server has no epoch, so a new log or snapshot is the only sign.
 */
export function hasServedSinceStart({ started }: History, current: VolumeFingerprint): boolean {
  const { members, before } = started;
  const wasStandalone = members.servers.size === 0;
  if (wasStandalone) return !haveSameNewestFiles(before, current);
  // The first leader's epoch is 1, so a server with a lower epoch has never synced.
  if (current.epoch === null || current.epoch.value < 1) return false;
  return current.epoch.value !== before.epoch?.value || current.epoch.writtenMs !== before.epoch.writtenMs;
}

/**
 * Adds a new startup to the history, after noting whether the previous one served. Drops the optional fields other than
 * `restoredFrom`; the caller sets those that still apply.
 */
export function continueHistory(history: History, volumeId: string, started: LastStart): History {
  const { origin, first, restoredFrom } = history;
  return {
    volumeId,
    origin,
    first,
    served: lastServed(history, started.before),
    started,
    ...(restoredFrom && { restoredFrom }),
  };
}

/**
 * Returns the history with its recorded file times updated where a copy of the volume has changed them. `cp -r` resets file
 * times, and tar rounds them to seconds. Without the update, the epoch file's new time would suggest that the server has
 * served, and an empty log directory's new time would suggest that logs were deleted.
 */
export function ignoreCopiedTimes(history: History, volume: Volume): History {
  const { fingerprint: current, myIdModifiedMs = 0 } = volume;
  const { before, time } = history.started;
  // Startup writes myid no later than the recorded `time`. If the file is newer, a copy has reset the file times.
  const wereTimesReset = Math.floor(myIdModifiedMs) > Date.parse(time);
  const isChangedByCopy = (recordedMs: number, currentMs: number | null) =>
    wereTimesReset || currentMs === roundDownToSecond(recordedMs);

  let { epoch, logDirModifiedMs } = before;
  // Update the epoch file's time only if the newest log and snapshot are unchanged. Otherwise, the server really was active.
  if (epoch && current.epoch && haveSameNewestFiles(before, current)) {
    const { writtenMs } = current.epoch;
    if (isChangedByCopy(epoch.writtenMs, writtenMs)) epoch = { ...epoch, writtenMs };
  }
  if (logDirModifiedMs !== null && isChangedByCopy(logDirModifiedMs, current.logDirModifiedMs))
    logDirModifiedMs = current.logDirModifiedMs;
  return { ...history, started: { ...history.started, before: { ...before, epoch, logDirModifiedMs } } };
}

function haveSameNewestFiles(a: VolumeFingerprint, b: VolumeFingerprint): boolean {
  return a.newestLog === b.newestLog && a.newestSnapshot === b.newestSnapshot;
}

function roundDownToSecond(timeMs: number): number {
  return timeMs - (timeMs % 1000);
}

/** A volume that another image has run has no history, but its data has the member list. */
export function inferLastServed(volume: Volume, id: number): ServedMembers | undefined {
  if (volume.history !== undefined || !hasUsableData(volume)) return undefined;
  // A standalone server writes no epoch file.
  if (volume.fingerprint.epoch === null) return { members: buildMemberList([]), id };
  const lines = volume.membersInData?.map(withPlaceholderAddress);
  return lines?.length ? { members: parseMemberList(lines), id } : undefined;
}

/**
 * The other image may have used different host names, so only IDs and roles are kept, with an address that merely parses:
 * `server.4=zk-3:2888:3888:observer;2181` becomes `server.4=0.0.0.0:1:1:observer`.
 */
function withPlaceholderAddress(line: string): string {
  return line.replace(/(?<=^server\.\d+)=.*?(:observer)?(?:;.*)?$/, (_, role = '') => `=0.0.0.0:1:1${role}`);
}
