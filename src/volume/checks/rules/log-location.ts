// Validates that the log directory has the logs that belong to the snapshots, and reports only the most specific cause.
import { shell } from '../../../base/shell.ts';
import type { VolumeProblem } from '../../problems.ts';
import { lacksRestoredLogs } from '../../records/recorded-logs.ts';
import { checkLogDirectory } from './absent-log-directory.ts';
import { podProcedure } from './ephemeral-logs.ts';
import { checkMisplaced } from './files.ts';
import { checkOlderLogs } from './history.ts';
import type { VolumeRuleInput } from './rule.ts';

export function checkLogLocation(input: VolumeRuleInput): VolumeProblem | undefined {
  const general = checkMisplaced(input) ?? checkLogDirectory(input) ?? checkOlderLogs(input);
  if (!lacksRestoredLogs(input.state.history, input.volume)) return general;
  // The general fixes and an automatic resync would abandon an intact backup, or mix its logs with later ones.
  const { dataDir, dataLogDir } = input.settings.values;
  const subject = `${dataLogDir}/version-2`;
  const command = shell`zk-restore --data-dir=${dataDir} --data-log-dir=${dataLogDir} FILE`;
  const suggestRestore = (place: string): string =>
    `if the log directory or its mount is wrong, correct it; otherwise, restore the backup again in this ${place}; run this with any earlier --to-time or --to-zxid, then again with the flags that it prints: ${command}`;
  const restartSteps = general?.inPod ? `change the pod template only as in ${podProcedure}; ` : '';
  return {
    id: general?.id ?? 'transaction-logs-older',
    severity: 'error',
    subject,
    message: `${subject} lacks the transaction logs of the restored backup: zk-restore used another directory or volume, or they were deleted; the server would not serve the backup's data`,
    fix: suggestRestore(
      'container while it is on hold or, if both directories are on volumes, in another with all of its volumes (docs/restore.md#use-a-temporary-container)',
    ),
    inPod: { ...general?.inPod, fix: restartSteps + suggestRestore('pod while it is on hold') },
    isOnlySign: true,
  };
}
