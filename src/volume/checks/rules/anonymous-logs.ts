// Warns about transaction logs that will be lost with the container, although the snapshots are on a volume. The official
// image declares /datalog as an anonymous volume, and many deployments mount only /data.

import { findMount, isPersistent } from '../../../base/mounts.ts';
import { shell } from '../../../base/shell.ts';
import { suggestSetting } from '../../../settings/resolve.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { VolumeRuleInput } from './rule.ts';

export function checkAnonymousLogs({
  containerMounts = [],
  settings,
  volume,
}: VolumeRuleInput): VolumeProblem | undefined {
  const { dataDir, dataLogDir } = settings.values;
  // Other rules report logs that are already lost or are in the other directory.
  if (volume.lacksLogDirectory || volume.misplaced) return undefined;
  const areLogsAnonymous = findMount(dataLogDir, containerMounts).kind === 'anonymous';
  if (!areLogsAnonymous || !isPersistent(findMount(dataDir, containerMounts))) return undefined;
  // A repeated mv keeps a partial copy under a numbered name, which startup then reports.
  const move = shell`mv --backup=numbered ${dataLogDir}/version-2/log.* ${dataDir}/version-2`;
  return {
    id: 'logs-on-anonymous-volume',
    severity: 'warning',
    subject: dataLogDir,
    message: `${dataLogDir} is on an anonymous volume, unlike ${dataDir}; every write since the last snapshot is lost when the container is removed`,
    fix: `before you remove the container, stop it and set ${suggestSetting(settings, 'dataLogDir', dataDir)}, and move the logs from another container (docker run --volumes-from): ${move}`,
  };
}
