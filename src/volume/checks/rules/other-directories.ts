// Detects a server that would start without its data, because the data is in a directory that the server does not use. That
// happens after a change of image, or with a wrong mount path. The two `list` functions choose where to look, other-data.ts
// looks there, and `checkOtherDirectories` reports the result.
import { findMount, type Mount } from '../../../base/mounts.ts';
import { directory } from '../../../base/parsers.ts';
import { renameCommand } from '../../../base/shell.ts';
import { displayName, type Settings, suggestSetting } from '../../../settings/resolve.ts';
import type { VolumeProblem } from '../../problems.ts';
import { parseHistory } from '../../records/history-json.ts';
import { hasData, type Volume } from '../../volume.ts';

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

/** Returns the directories that are searched along with their subdirectories: the mounts and the configured directories. */
export function listSearchRoots(
  volume: Volume,
  containerMounts: readonly Mount[],
  { values: { restoreFrom, dataDir, dataLogDir } }: Settings,
): readonly string[] {
  // After a server's first startup, the operator has accepted the layout.
  const hasStartedBefore = volume.history !== undefined;
  if (findMissingPart(volume) === undefined || hasStartedBefore) return [];
  const restoreMount = restoreFrom === undefined ? undefined : findMount(restoreFrom, containerMounts);
  const mounts = containerMounts.filter(mayHoldEarlierData).map(({ path }) => path);
  // The backup in ZK_RESTORE_FROM is ZooKeeper data too, but it is there on purpose.
  const holdsBackup = (path: string): boolean =>
    path === restoreMount?.path || `${restoreFrom}/`.startsWith(`${path}/`);
  return [...new Set([...mounts, dataDir, dataLogDir])].filter((path) => !holdsBackup(path));
}

/** Excludes read-only mounts, which have the kind `none`, and a tmpfs, which is empty in a new container. */
function mayHoldEarlierData({ kind, scratch, path }: Mount): boolean {
  const isKernelMount = /^\/(?:proc|sys)(?:\/|$)/.test(path);
  return kind !== 'none' && scratch !== 'tmpfs' && !isKernelMount;
}

/** Returns what the volume lacks that another directory could have, or undefined if there is no reason to look elsewhere. */
function findMissingPart(volume: Volume): 'data' | 'snapshots' | 'transaction logs' | undefined {
  // The origin `joined`, which a resync also sets, means that the volume gets its data from the peers.
  if (!hasData(volume)) return parseHistory(volume.history)?.origin === 'joined' ? undefined : 'data';
  // Only the toolkit writes a history, so the server has already started with these directories.
  if (volume.history !== undefined) return undefined;
  if (!volume.hasTransactionLogs) return 'transaction logs';
  return volume.hasValidSnapshot || volume.isReplayComplete ? undefined : 'snapshots';
}

/** An unused directory that has data, or that is unreadable and therefore might. */
export interface OtherDirectory {
  readonly path: string;
  /** Set only for an unreadable directory: the code of the read error, such as `EACCES`. */
  readonly code?: string;
  /** This field and `hasLogs` are set only for a readable directory. */
  readonly hasSnapshots?: boolean;
  readonly hasLogs?: boolean;
  /** The IDs of the servers that the data may belong to. If undefined, the data is assumed to be this server's. */
  readonly ownerIds?: readonly number[] | undefined;
}

type Half = 'snapshots' | 'transaction logs';

/** True if the directory has this kind of file, and not the other kind. */
function hasOnly(half: Half, { hasSnapshots = false, hasLogs = false }: OtherDirectory): boolean {
  return half === 'snapshots' ? hasSnapshots && !hasLogs : hasLogs && !hasSnapshots;
}

/** @param found the unused directories that hold, or may hold, snapshots or transaction logs */
export function checkOtherDirectories(
  volume: Volume,
  found: readonly OtherDirectory[],
  settings: Settings,
  myId?: number,
): readonly VolumeProblem[] {
  const { dataDir, ensembleState } = settings.values;
  const missing = findMissingPart(volume);
  if (missing === undefined) return [];
  // Ignore the data that is known to belong to another server.
  const candidates = found.filter(({ ownerIds }) => !ownerIds || ownerIds.some((id) => id === myId));
  if (missing !== 'data') return checkOtherHalf(missing, candidates, settings);
  if (ensembleState === 'new') return [];
  return candidates.map((other) => ({
    id: 'data-in-other-folder',
    severity: 'error',
    subject: other.path,
    message: `${other.path} ${other.code === undefined ? 'contains ZooKeeper data' : `cannot be read (${other.code}) and may contain data`}, but ${dataDir} (${displayName(settings, 'dataDir')}) is empty; the server would start without the data`,
    fix: `${suggestUsing(other, candidates, settings)}; to ignore the data and start empty, set ${suggestSetting(settings, 'ensembleState', 'new')} for one startup`,
  }));
}

/** Reports the directories that have only the missing kind of file. A directory with both kinds is a separate copy. */
function checkOtherHalf(
  missing: Half,
  candidates: readonly OtherDirectory[],
  settings: Settings,
): readonly VolumeProblem[] {
  const setting = missing === 'snapshots' ? 'dataDir' : 'dataLogDir';
  const suggestUsingPath = (path: string): string =>
    directory.parse(path).ok
      ? `to use the data, set ${suggestSetting(settings, setting, path)}`
      : suggestMounting(settings.values[setting]);
  return candidates
    .filter((candidate) => hasOnly(missing, candidate))
    .map(({ path }) => ({
      id: 'data-in-other-folder',
      severity: 'error',
      subject: path,
      message: `${path} contains ${missing}, but ${settings.values[setting]} (${displayName(settings, setting)}) has none; the server would start without them`,
      fix: `${suggestUsingPath(path)}; if it is unrelated, rename it: ${renameCommand(`${path}/version-2`, `${path}/version-2.unused`)}`,
    }));
}

/** A directory with only snapshots or only logs is paired with another directory that has only the other kind. */
function suggestUsing(
  other: OtherDirectory,
  candidates: readonly OtherDirectory[],
  settings: Settings,
): string {
  const findPathWithOnly = (half: Half): string | undefined =>
    candidates.find((candidate) => hasOnly(half, candidate))?.path;
  const pairedSnapshotDir = hasOnly('transaction logs', other) ? findPathWithOnly('snapshots') : undefined;
  const dataDir = pairedSnapshotDir ?? other.path;
  const dataLogDir = other.hasLogs ? other.path : findPathWithOnly('transaction logs');
  const areValid = [dataDir, dataLogDir ?? dataDir].every((path) => directory.parse(path).ok);
  if (!areValid) return suggestMounting(settings.values.dataDir);
  const changes = [
    suggestSetting(settings, 'dataDir', dataDir),
    ...(dataLogDir === undefined ? [] : [suggestSetting(settings, 'dataLogDir', dataLogDir)]),
  ];
  return `to use the data, set ${changes.join(' and ')}`;
}

/** For a path that no setting accepts, such as a path with a space. */
function suggestMounting(configuredDirectory: string): string {
  return `mount the volume so that its version-2 is in ${configuredDirectory}`;
}
