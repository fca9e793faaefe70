// Finds the member list with which a server last served. Startup compares the configured list with it, because too large a
// change would let the old and the new members form separate quorums.
//
// The volume history records every startup, but a startup does not prove that the server served: it may never have reached
// a quorum. So the history also records `started.before`, the volume's fingerprint just before the startup. If the next
// startup finds a different fingerprint, the server has served in between.

import { buildMemberList, parseMemberList } from '../../zookeeper/member-list.ts';
import { hasUsableData, type Volume, type VolumeFingerprint } from '../volume.ts';
import type { History, LastStart, RecordedStart } from './history.ts';

/** A member list, and the ID that this server had in it. */
export type ServedMembers = Pick<RecordedStart, 'members' | 'id'>;

/** Returns the last startup after which the server served, which may be the most recent startup. */
export function findLastServed(history: History, current: VolumeFingerprint): RecordedStart | null {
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
    served: findLastServed(history, started.before),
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
  const { before } = history.started;
  const wereTimesReset = hasCopyResetTimes(history, volume);
  const epoch = correctEpochTime(before, volume.fingerprint, wereTimesReset);
  const logDirModifiedMs = correctLogDirTime(before, volume.fingerprint, wereTimesReset);
  return { ...history, started: { ...history.started, before: { ...before, epoch, logDirModifiedMs } } };
}

/** Startup writes myid no later than the time that it records. If the file is newer, a copy has reset the file times. */
export function hasCopyResetTimes({ started }: History, { myIdModifiedMs = 0 }: Volume): boolean {
  return Math.floor(myIdModifiedMs) > Date.parse(started.time);
}

function correctEpochTime(
  before: VolumeFingerprint,
  current: VolumeFingerprint,
  wereTimesReset: boolean,
): VolumeFingerprint['epoch'] {
  // A new log or snapshot shows that the server really was active.
  if (!before.epoch || !current.epoch || !haveSameNewestFiles(before, current)) return before.epoch;
  const { writtenMs } = current.epoch;
  const wasRounded = writtenMs === roundDownToSecond(before.epoch.writtenMs);
  return wereTimesReset || wasRounded ? { ...before.epoch, writtenMs } : before.epoch;
}

function correctLogDirTime(
  { logDirModifiedMs: recordedMs }: VolumeFingerprint,
  { logDirModifiedMs: currentMs }: VolumeFingerprint,
  wereTimesReset: boolean,
): number | null {
  if (recordedMs === null) return null;
  const wasRounded = currentMs === roundDownToSecond(recordedMs);
  return wereTimesReset || wasRounded ? currentMs : recordedMs;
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
  const [, id, value = ''] = /^server\.(\d+)=(.*)$/.exec(line) ?? [];
  if (id === undefined) return line;
  const [addressAndRole = ''] = value.split(';');
  const role = addressAndRole.endsWith(':observer') ? ':observer' : '';
  return `server.${id}=0.0.0.0:1:1${role}`;
}
