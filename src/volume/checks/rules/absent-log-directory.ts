// Refuses snapshots whose transaction log directory is missing. The server would start from its last snapshot, and silently
// lose the writes that it has acknowledged since.
import { findMount, isPersistent } from '../../../base/mounts.ts';
import { shell } from '../../../base/shell.ts';
import { suggestSetting, variableFor } from '../../../settings/resolve.ts';
import type { VolumeProblem } from '../../problems.ts';
import { findRedundancy, lostWritesFixes, replaceDataFixes } from '../redundancy.ts';
import { podProcedure } from './ephemeral-logs.ts';
import type { VolumeRuleInput } from './rule.ts';

export function checkLogDirectory(input: VolumeRuleInput): VolumeProblem | undefined {
  const { volume, settings } = input;
  if (!volume.lacksLogDirectory) return undefined;
  const { dataDir, dataLogDir } = settings.values;
  const subject = `${dataLogDir}/version-2`;
  const areLogsEphemeral = areLogsLostWithContainer(input);
  const attachLogs = `attach the volume that has the transaction logs, or set ${variableFor(settings, 'dataLogDir')} to their directory`;
  const podFix = `${attachLogs}; if they were lost with the previous container, a rolling update would delete the other pods' logs too, so first set the StatefulSet's updateStrategy to OnDelete, and follow ${podProcedure}`;
  const hasPeers = findRedundancy(input) !== 'none';
  return {
    id: 'transaction-logs-missing',
    severity: 'error',
    subject,
    message: `${subject} does not exist, but ${dataDir}/version-2 has snapshots; the server would silently lose the writes that it has acknowledged since its last snapshot`,
    fix: `${attachLogs}; ${areLogsEphemeral ? suggestKeepingLogsOnVolume(input) : suggestReplacingLogs(input)}`,
    ...(areLogsEphemeral && hasPeers && { inPod: { fix: podFix, hasRestartSteps: true } }),
  };
}

/** True if only the snapshots are on a volume. The fix must then move the logs, or the next container would lose them again. */
function areLogsLostWithContainer({
  containerMounts = [],
  settings,
  resolvedDirs = settings.values,
}: VolumeRuleInput): boolean {
  const isOnVolume = (directory: string) => isPersistent(findMount(directory, containerMounts));
  return isOnVolume(resolvedDirs.dataDir) && !isOnVolume(resolvedDirs.dataLogDir);
}

/**
 * Suggests storing the logs in the data directory. Without a volume history, the server then starts from its last snapshot. With
 * one, `checkOlderLogs` would still report the lost logs, so the fix must also replace the data.
 */
function suggestKeepingLogsOnVolume(input: VolumeRuleInput): string {
  const { settings, volume } = input;
  const logDirSetting = suggestSetting(settings, 'dataLogDir', settings.values.dataDir);
  const hasHistory = volume.history !== undefined;
  if (findRedundancy(input) === 'none')
    return hasHistory
      ? `if they were lost with the previous container, set ${logDirSetting}, and ${lostWritesFixes.none}`
      : `if they were lost with the previous container, set ${logDirSetting}, which gives up every write since the last snapshot`;
  const newSettings = hasHistory
    ? `${logDirSetting} and ${suggestSetting(settings, 'autoResync', 'true')}`
    : logDirSetting;
  return `if they were lost with the previous container, set ${newSettings}, on one member at a time and only while the others serve as a majority, and wait until that member serves; two such members could form a quorum with stale data`;
}

/**
 * Suggests replacing the data, and as a last resort accepting the loss. Without a volume history, creating an empty log directory
 * accepts it. With one, `checkOlderLogs` would reject that directory, so `lostWritesFixes` offers a sole voter a salvage instead.
 */
function suggestReplacingLogs(input: VolumeRuleInput): string {
  const { settings, volume } = input;
  const redundancy = findRedundancy(input);
  if (volume.history !== undefined) return `if they are lost, ${lostWritesFixes[redundancy]}`;
  const logDirectory = `${settings.values.dataLogDir}/version-2`;
  const createLogDirectory = shell`mkdir -p ${logDirectory}`;
  return redundancy === 'none'
    ? `if they are lost, ${replaceDataFixes.none}; without a backup, give up every write since the last snapshot: ${createLogDirectory}`
    : `if they are lost, ${replaceDataFixes[redundancy]}; only if no member has its logs, give up every write since the last snapshot: ${createLogDirectory}`;
}
