// Finds stray files in version-2: copies of data files with an extra suffix, which interfere with ZooKeeper's startup.

import { renameCommand } from '../../base/shell.ts';
import { type DataFile, listDataFiles, logsFrom, parseFileName } from '../../zookeeper/data/files.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import type { VolumeProblem } from '../problems.ts';
import type { DataDirs, Volume } from '../volume.ts';

/**
 * Finds files such as snapshot.ZXID.tmp and log.ZXID.bak. ZooKeeper 3.6 and later ignore the suffix and load them as
 * data (Util.getZxidFromName), but the toolkit's checks, backups and purge do not see them.
 */
export function findSuffixedFiles({ dataDir, dataLogDir }: DataDirs): readonly DataFile[] {
  return [
    ...listDataFiles(dataDir, 'snapshot', parseSuffixedName),
    ...listDataFiles(dataLogDir, 'log', parseSuffixedName),
  ];
}

/** Parses a path such as `version-2/log.1a.bak`. Returns undefined for a regular data file, such as `snapshot.1a.gz`. */
function parseSuffixedName(path: string): DataFile | undefined {
  if (parseFileName(path)) return undefined;
  const [, base, suffix] = /^(.*\/\w+\.\w+)(\.[^/]*)$/.exec(path) ?? [];
  const file = base ? parseFileName(base) : undefined;
  return file && { ...file, path, name: `${file.name}${suffix}` };
}

/** Returns an error if ZooKeeper would open the file, and otherwise a warning. */
export function suffixedFileProblem(
  file: DataFile,
  { dataDir, dataLogDir }: DataDirs,
  { fingerprint }: Volume,
  version: string | undefined,
): VolumeProblem {
  const { kind, path, name } = file;
  const loadsSuffixedFiles = version === undefined || isAtLeast(version, '3.6.0');
  const isLoaded =
    isRecentEnoughToLoad(file, dataLogDir, fingerprint.newestSnapshot ?? 0n) && loadsSuffixedFiles;
  const description = kind === 'log' ? 'a transaction log' : 'a snapshot';
  const fix = `move it out of version-2: ${renameCommand(path, `${kind === 'log' ? dataLogDir : dataDir}/${name}`)}`;
  return isLoaded
    ? {
        id: 'suffixed-file-loaded',
        severity: 'error',
        subject: path,
        message: `${path} would be loaded as ${description} despite its suffix; ZooKeeper could fail or serve wrong data`,
        fix,
      }
    : {
        id: 'suffixed-file-unused',
        severity: 'warning',
        subject: path,
        message: `${path} is not needed for this startup, but ZooKeeper 3.6 and later treat it as ${description} despite its suffix`,
        fix,
      };
}

/** ZooKeeper opens the newest snapshot, the log that contains that snapshot's zxid, and all later logs. */
function isRecentEnoughToLoad({ kind, zxid }: DataFile, dataLogDir: string, snapshotZxid: bigint): boolean {
  if (kind === 'snapshot') return zxid >= snapshotZxid;
  const [firstOpenedLog] = logsFrom(listDataFiles(dataLogDir, 'log'), snapshotZxid);
  // If no regular log starts at or before the snapshot, ZooKeeper would also open an older log with a suffix.
  const opensEveryLog = !firstOpenedLog || firstOpenedLog.zxid > snapshotZxid;
  return opensEveryLog || zxid >= firstOpenedLog.zxid;
}
