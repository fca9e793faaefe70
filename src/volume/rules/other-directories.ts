// Detects a server that would start empty because its data is in a directory that it does not use, as after a change of image
// or a wrong mount path. The caller lists the candidates with the two `list` functions, and looks for data in them.
import { findMount, type Mount } from '../../base/mounts.ts';
import { directory } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import { displayName, type Settings, suggestSetting } from '../../settings/resolve.ts';
import { hasData, type Volume } from '../volume.ts';

/** The data directories of the common ZooKeeper images. */
const knownDirectories = ['/data', '/bitnami/zookeeper/data', '/var/lib/zookeeper/data', '/stackable/data'];

/**
 * Returns the unused directories that might hold this server's data: another image's location, or a volume that is
 * mounted one level too high or too low.
 * @param defaults the settings as they would be without another image's variables and files
 */
export function listOtherDirectories(
  { values: { dataDir, dataLogDir } }: Settings,
  { values: defaults }: Settings,
): readonly string[] {
  const parent = dataDir.replace(/\/[^/]*$/, '');
  const nearby = [
    `${dataDir}/data`,
    ...(parent === '' ? [] : [parent]),
    defaults.dataDir,
    defaults.dataLogDir,
  ];
  const used = [dataDir, dataLogDir];
  return [...new Set([...knownDirectories, ...nearby])].filter((directory) => !used.includes(directory));
}

/**
 * Returns each writable mount and its `data` directory, for a server's first startup only: afterwards, the operator has
 * accepted the mounts. A tmpfs is empty in a new container, and the volume of ZK_RESTORE_FROM holds data on purpose.
 */
export function listMountedDirectories(
  volume: Volume,
  containerMounts: readonly Mount[],
  { values: { restoreFrom } }: Settings,
): readonly string[] {
  if (hasData(volume) || volume.history !== undefined) return [];
  const restoreMount = restoreFrom === undefined ? undefined : findMount(restoreFrom, containerMounts);
  return containerMounts
    .filter(
      (mount) => mount.kind !== 'none' && mount.scratch !== 'tmpfs' && mount.path !== restoreMount?.path,
    )
    .flatMap(({ path }) => [path, `${path}/data`]);
}

export interface OtherDirectory {
  readonly path: string;
  readonly hasSnapshots?: boolean;
  readonly hasLogs?: boolean;
  /** The error code if the directory cannot be read, and so may hold data; undefined if it does hold data. */
  readonly code?: string;
}

/** @param withData the unused directories that hold, or may hold, snapshots or transaction logs */
export function checkOtherDirectories(
  volume: Volume,
  withData: readonly OtherDirectory[],
  settings: Settings,
): readonly Problem[] {
  const { dataDir, ensembleState } = settings.values;
  if (hasData(volume) || ensembleState === 'new') return [];
  return withData.map((other) => ({
    id: 'data-in-other-folder',
    severity: 'error',
    subject: other.path,
    message: `${other.path} ${other.code === undefined ? 'contains ZooKeeper data' : `cannot be read (${other.code}) and may contain data`}, but ${dataDir} (${displayName(settings, 'dataDir')}) is empty; the server would start without the data`,
    fix: `${suggestUsing(other, withData, settings)}; to ignore the data and start empty, set ${suggestSetting(settings, 'ensembleState', 'new')} for one startup`,
  }));
}

/** A directory with only snapshots or only logs is paired with another directory that has only the other kind. */
function suggestUsing(
  other: OtherDirectory,
  withData: readonly OtherDirectory[],
  settings: Settings,
): string {
  const onlySnapshots = withData.find(({ hasSnapshots, hasLogs }) => hasSnapshots && !hasLogs);
  const onlyLogs = withData.find(({ hasSnapshots, hasLogs }) => hasLogs && !hasSnapshots);
  const dataDir = other.hasLogs && !other.hasSnapshots ? (onlySnapshots ?? other).path : other.path;
  const dataLogDir = other.hasLogs ? other.path : onlyLogs?.path;
  const areValid = [dataDir, dataLogDir ?? dataDir].every((path) => directory.parse(path).ok);
  if (!areValid) return `mount the volume so that its version-2 is in ${settings.values.dataDir}`;
  const changes = [
    suggestSetting(settings, 'dataDir', dataDir),
    ...(dataLogDir === undefined ? [] : [suggestSetting(settings, 'dataLogDir', dataLogDir)]),
  ];
  return `to use the data, set ${changes.join(' and ')}`;
}
