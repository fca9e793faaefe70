// Checks the volume before it is backed up. A backup of the wrong directories, or of a server that left the ensemble long
// ago, would verify correctly and still lack writes. The volume history is the toolkit's record of the startups on a volume.
import { ignoreErrors } from '../../../base/files.ts';
import type { Problem } from '../../../base/problem.ts';
import type { Settings } from '../../../settings/resolve.ts';
import { isPartlyApplied } from '../../../volume/changes/staged-restore.ts';
import { findRedundancy } from '../../../volume/checks/redundancy.ts';
import { checkPendingRestore } from '../../../volume/checks/rules/files.ts';
import { checkVolumeId } from '../../../volume/checks/rules/history.ts';
import { checkLogLocation } from '../../../volume/checks/rules/log-location.ts';
import type { VolumeRuleInput } from '../../../volume/checks/rules/rule.ts';
import { readDynamicConfig } from '../../../volume/membership/files.ts';
import { readVolume } from '../../../volume/read.ts';
import type { History } from '../../../volume/records/history.ts';
import { resolveVolumeState } from '../../../volume/state.ts';
import type { DataDirs, Volume } from '../../../volume/volume.ts';
import { type ListedServer, type MemberList, toMembers } from '../../../zookeeper/member-list.ts';
import type { Manifest } from '../archive/manifest.ts';
import { findStaleWarnings } from '../check.ts';
import { rejection, unreadable } from '../problems.ts';
import { logsMissing, sourceRemoved, sourceStale } from './problems.ts';

const staleAfterMs = 24 * 3_600_000;

/** @throws {OperationalError} if the directories are not the complete volume of one server */
export function readSourceVolume(dirs: DataDirs, settings: Settings): Volume {
  const { volume, unreadable: unreadablePaths } = readVolume(dirs.dataDir, dirs.dataLogDir);
  const [failure] = unreadablePaths;
  if (failure) throw unreadable(failure.path, failure.code);
  if (lacksLogs(volume, dirs)) throw rejection(logsMissing(dirs.dataDir, dirs.dataLogDir));
  const problems = runStartupChecks(volume, dirs, settings);
  if (problems.length > 0) throw rejection(problems);
  return volume;
}

/** True if the volume has snapshots, but the log directory is missing or is not the one that the server uses. */
function lacksLogs(volume: Volume, { dataDir, dataLogDir }: DataDirs): boolean {
  if (volume.lacksLogDirectory) return true;
  // Startup copies the history's volume ID into a separate log directory, so even a directory without logs has that ID.
  const { history } = resolveVolumeState(volume);
  const expectsId = dataDir !== dataLogDir && typeof history?.volumeId === 'string';
  const isWrongLogDirectory = expectsId && volume.logVolumeId === undefined && !volume.hasTransactionLogs;
  return volume.hasValidSnapshot && isWrongLogDirectory;
}

/**
 * Runs three of startup's checks: both directories have the same volume ID, snapshots and logs are each in their own
 * directory, and the logs have not been rolled back since the last startup.
 */
function runStartupChecks(volume: Volume, dirs: DataDirs, settings: Settings): readonly Problem[] {
  const input = toRuleInput(volume, dirs, settings);
  // A half-applied restore leaves a mix of old and new files. Report that cause instead of its symptoms.
  const rules = isPartlyApplied(dirs) ? [checkPendingRestore] : [checkVolumeId, checkLogLocation];
  return rules.flatMap((rule) => rule(input) ?? []);
}

/**
 * The rules suggest a fix that depends on the number of voters. The members are read from the volume, so that a backup needs
 * no member settings.
 */
function toRuleInput(volume: Volume, dirs: DataDirs, settings: Settings): VolumeRuleInput {
  const state = resolveVolumeState(volume);
  const servers = readStoredList(state.history, dirs.dataDir)?.servers ?? state.lastServed?.members.servers;
  return {
    volume,
    state,
    settings: { ...settings, values: { ...settings.values, ...dirs } },
    ensemble: {
      myId: Number(volume.myId),
      members: toMembers([...(servers?.values() ?? [])]),
      groups: [],
      weights: [],
    },
    // This mode makes the rules count `ensemble.members`, which already is the stored list if membership is dynamic.
    mode: 'static',
    version: undefined,
  };
}

/** True if a server has started on this volume, and has no other voter. */
export function isSoleVoter(dirs: DataDirs, settings: Settings): boolean {
  const input = toRuleInput(readVolume(dirs.dataDir, dirs.dataLogDir, 'names').volume, dirs, settings);
  return typeof input.state.history?.volumeId === 'string' && findRedundancy(input) === 'none';
}

/** Returns the volume's own server and the others, from the stored list, the last startup, or another image's data. */
export function readRecordedMembers(
  volume: Volume,
  dataDir: string,
): { readonly own: ListedServer | undefined; readonly others: readonly ListedServer[] } {
  const { history, lastServed } = resolveVolumeState(volume);
  const list = readStoredList(history, dataDir) ?? history?.started.members ?? lastServed?.members;
  const myId = history?.started.id ?? Number(volume.myId);
  return {
    own: list?.servers.get(myId),
    others: [...(list?.servers.values() ?? [])].filter(({ id }) => id !== myId),
  };
}

/** Warns if the volume may be out of date, because its server was removed, is not serving, or has been inactive. */
export function findSourceWarnings(volume: Volume, dataDir: string, manifest: Manifest): readonly Problem[] {
  if (isRemoved(volume, dataDir)) return [sourceRemoved(dataDir)];
  if (manifest.sourceState === 'serving') return [];
  if (manifest.sourceState === 'unconfirmed') return findStaleWarnings(dataDir, manifest);
  const lastWriteMs = Date.parse(manifest.last.time ?? '') || 0;
  // A member rewrites its currentEpoch file whenever it joins a leader, so that file's time also shows activity.
  const lastActiveAtMs = Math.max(lastWriteMs, volume.fingerprint.epoch?.writtenMs ?? 0);
  return lastActiveAtMs > 0 && Date.now() - lastActiveAtMs > staleAfterMs
    ? [sourceStale(dataDir, lastActiveAtMs)]
    : [];
}

/**
 * True if the ensemble has continued without this volume's server: startup has marked the volume as superseded, or the
 * stored member list omits the server.
 */
function isRemoved(volume: Volume, dataDir: string): boolean {
  const { history } = resolveVolumeState(volume);
  if (history === undefined) return false;
  if (history.supersededByServer !== undefined) return true;
  const myId = history.started.id;
  const storedList = readStoredList(history, dataDir);
  return storedList !== undefined && !storedList.servers.has(myId);
}

/** Ignores read errors, because the member list is not part of a backup. */
function readStoredList(history: History | undefined, dataDir: string): MemberList | undefined {
  return history?.membership === 'dynamic'
    ? ignoreErrors(() => readDynamicConfig(dataDir).storedList)
    : undefined;
}
