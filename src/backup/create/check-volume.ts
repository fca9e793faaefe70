// Whether a volume is a sound source for a backup: startup's file rules, and signs that it has fallen behind.
import { readConfFolder } from '../../membership/stored/read.ts';
import { OperationalError, type Problem, status } from '../../problem.ts';
import type { Settings } from '../../settings/resolve.ts';
import type { Volume } from '../../volume/contents.ts';
import { readVolume } from '../../volume/read.ts';
import { checkMisplaced, checkRestore } from '../../volume/rules/files.ts';
import { checkFolders, checkOlderLogs } from '../../volume/rules/history.ts';
import { stateOf } from '../../volume/state.ts';
import type { Folders } from '../folders.ts';
import { unreadable } from '../problems.ts';
import { isPartlyApplied } from '../restore/order.ts';
import { logsMissing, sourceRemoved, sourceStale } from './problems.ts';

const staleAfterMs = 24 * 3_600_000;

/** @throws {OperationalError} 78 if the directories are not the complete volume of one server */
export function readSourceVolume(folders: Folders, settings: Settings): Volume {
  const {
    volume,
    unreadable: [failure],
  } = readVolume(folders.dataDir, folders.dataLogDir);
  if (failure) throw unreadable(failure.path, failure.code);
  const state = stateOf(volume);
  // A log directory that startup has used contains the volume ID.
  const expectsId = folders.dataDir !== folders.dataLogDir && typeof state.history?.volumeId === 'string';
  const isOtherDirectory = expectsId && volume.logVolumeId === undefined && !volume.hasTransactionLogs;
  if (volume.lacksLogFolder || (volume.hasSnapshots && isOtherDirectory))
    throw new OperationalError(status.configuration, logsMissing(folders.dataDir, folders.dataLogDir));
  const facts = {
    volume,
    state,
    settings: { ...settings, values: { ...settings.values, ...folders } },
    // The file rules do not depend on these.
    ensemble: { myId: Number(volume.myId), members: [], groups: [], weights: [] },
    version: undefined,
  };
  const rules = isPartlyApplied(folders) ? [checkRestore] : [checkFolders, checkMisplaced, checkOlderLogs];
  const problems = rules.flatMap((rule) => rule(facts) ?? []);
  if (problems.length > 0) throw new OperationalError(status.configuration, problems);
  return volume;
}

export function sourceWarnings(volume: Volume, dataDir: string, lastWriteMs = 0): readonly Problem[] {
  if (isRemoved(volume, dataDir)) return [sourceRemoved(dataDir)];
  // A member rewrites currentEpoch whenever it joins a leader.
  const activeMs = Math.max(lastWriteMs, volume.evidence.epoch?.writtenMs ?? 0);
  return activeMs > 0 && Date.now() - activeMs > staleAfterMs ? [sourceStale(dataDir, activeMs)] : [];
}

function isRemoved(volume: Volume, dataDir: string): boolean {
  const { history } = stateOf(volume);
  if (history?.leftBy !== undefined) return true;
  if (history?.membership !== 'dynamic') return false;
  try {
    return readConfFolder(dataDir).committed?.servers.has(history.started.id) === false;
  } catch {
    // The member list is not part of a backup, so it need not be readable.
    return false;
  }
}
