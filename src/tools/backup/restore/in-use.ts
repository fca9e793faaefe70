// Invariant: a restore never replaces files under a running server. The server that has locked this very volume applies a
// pending restore when it restarts. Any other server would not, so the restore is refused.
import { constants, lstatSync, readdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { ignoreErrors, isSameFile } from '../../../base/files.ts';
import { isLocked } from '../../../base/lock.ts';
import type { OperationalError } from '../../../base/problem.ts';
import { lockPath } from '../../../volume/paths.ts';
import { type DataDirs, distinctDirs } from '../../../volume/volume.ts';
import { formatDirs } from '../directories.ts';
import { rejection } from '../problems.ts';

/**
 * @param otherVolume a volume that has one directory in common with `dirs`
 * @throws {OperationalError}
 */
export function rejectOtherServer(dirs: DataDirs, otherVolume: DataDirs | undefined): void {
  if (otherVolume && isLocked(lockPath(otherVolume.dataDir))) throw directoryInUse(formatDirs(otherVolume));
  const used = distinctDirs(dirs).find(
    (directory) => isLocked(`${directory}/.`) || isLocked(lockPath(directory)) || hasLogWriter(directory),
  );
  if (used !== undefined && !isLocked(lockPath(dirs.dataDir))) throw directoryInUse(used);
}

/** Detects a server that holds no lock, because zk-entrypoint did not start it. It opens a log at its first transaction. */
function hasLogWriter(directory: string): boolean {
  const logPrefix = ignoreErrors(() => `${realpathSync(`${directory}/version-2`)}/log.`);
  if (logPrefix === undefined) return false;
  const list = (path: string): readonly string[] =>
    ignoreErrors(() => readdirSync(path).map((name) => `${path}/${name}`)) ?? [];
  // Another container can have other files at the same path. The mode of a descriptor's link shows how it was opened.
  const writesLog = (link: string): boolean => {
    const path = readlinkSync(link);
    return (
      path.startsWith(logPrefix) &&
      isSameFile(statSync(link), statSync(path)) &&
      (lstatSync(link).mode & constants.S_IWUSR) !== 0
    );
  };
  return list('/proc').some((process) =>
    list(`${process}/fd`).some((link) => ignoreErrors(() => writesLog(link))),
  );
}

export function directoryInUse(subject: string): OperationalError {
  return rejection({
    id: 'volume-in-use',
    severity: 'error',
    subject,
    message: `a running server uses ${subject}, and would lose the files that the restore replaces`,
    fix: 'stop that server first, or pass other directories to both --data-dir and --data-log-dir',
  });
}
