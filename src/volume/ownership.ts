// Keeps a volume usable after its files have changed owner, as after a copy by root or a change of the server's user. Root
// chowns them at startup. Where that is not possible, a warning names each file that the server must write in place.

import { accessSync, constants, existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { OwnedContent } from '../base/directories.ts';
import { ignoreErrors } from '../base/files.ts';
import { explainFileFailure, withChownCommand } from '../base/permissions.ts';
import { errorCode, OperationalError, type Problem } from '../base/problem.ts';
import { type DataFile, listDataFiles } from '../zookeeper/data/files.ts';
import * as paths from './paths.ts';
import { type DataDirs, distinctDirs } from './volume.ts';

const allFiles: OwnedContent = { files: 'all' };
const nameOf = (path: (directory: string) => string): string => basename(path(''));

/** The server's entries in a data or log directory. Set-aside data and the user's own files keep their owner. */
export const volumeContent: OwnedContent = {
  files: [
    paths.myIdPath,
    paths.historyPath,
    paths.logVolumeIdPath,
    paths.guardRecordPath,
    paths.legacyGuardRecordPath,
    paths.seenRecordPath,
    paths.adoptedLayoutPath,
    paths.sharedLogsPath,
    paths.markerPath,
    paths.lockPath,
    paths.restoreLockPath,
    paths.pidPath,
    paths.resyncRequestPath,
    paths.setAsideIntentPath,
    paths.undoIntentPath,
    paths.undoCleanupPath,
  ].map(nameOf),
  directories: {
    'version-2': allFiles,
    [paths.dynamicConfigDirName]: allFiles,
    [nameOf(paths.stagingPath)]: { ...allFiles, directories: { 'version-2': allFiles } },
  },
};

/** Checks the access of the current user. Other files need no check, because they are replaced by a rename. */
export function checkWritable(
  dirs: DataDirs,
  { isGuarded, isLocked }: { readonly isGuarded: boolean; readonly isLocked: boolean },
): readonly Problem[] {
  const { dataDir, dataLogDir } = dirs;
  const record = paths.guardRecordPath(dataLogDir);
  const recordOrParent = existsSync(record) ? record : dirname(record);
  const checkPaths = (subjects: readonly string[], consequence: string): readonly Problem[] =>
    subjects.flatMap((subject) => {
      try {
        accessSync(subject, constants.R_OK | constants.W_OK);
        return [];
      } catch (error) {
        const code = errorCode(error);
        return code === 'ENOENT' ? [] : notWritable(subject, code, consequence, distinctDirs(dirs));
      }
    });
  return [
    ...checkPaths(
      isLocked ? [paths.lockPath(dataDir)] : [],
      'it is locked, but cannot name this server as the holder',
    ),
    ...checkPaths(
      isGuarded ? [recordOrParent] : [],
      "without the guard's record, a transaction log that is cut short would lose writes unnoticed",
    ),
    ...checkPaths(
      distinctDirs(dirs).map((directory) => `${directory}/version-2`),
      'ZooKeeper will fail to start',
    ),
    ...checkPaths(newestFile(dataDir, 'snapshot'), 'ZooKeeper exits if it takes a snapshot at the same zxid'),
    ...checkPaths(newestFile(dataLogDir, 'log'), 'ZooKeeper fails if it has to truncate this log'),
    ...checkPaths([paths.dynamicConfigDir(dataDir)], 'ZooKeeper cannot record a membership change'),
  ];
}

function newestFile(directory: string, kind: DataFile['kind']): readonly string[] {
  return (ignoreErrors(() => listDataFiles(directory, kind)) ?? []).slice(-1).map(({ path }) => path);
}

export function notWritable(
  subject: string,
  code: string,
  consequence: string,
  directories: readonly string[],
): Problem {
  const { reason, fix } = explainFileFailure(subject, code, directories);
  return {
    id: 'volume-file-not-writable',
    severity: 'warning',
    subject,
    message: `${subject} cannot be written by user ${process.getuid?.()} (${code})${reason}; ${consequence}`,
    fix: `${fix}; then restart the server`,
  };
}

/** Adds the chown command to the errors that another user's file on the volume has caused. */
export function suggestChown(error: unknown, dirs: DataDirs): unknown {
  if (!(error instanceof OperationalError)) return error;
  const isAccessError = ({ id }: Problem): boolean =>
    id === 'file-not-writable' || id === 'folder-not-writable' || id === 'volume-unreadable';
  if (!error.problems.some(isAccessError)) return error;
  const problems = error.problems.map((problem) =>
    isAccessError(problem)
      ? { ...problem, fix: withChownCommand(problem.fix, problem.subject, distinctDirs(dirs)) }
      : problem,
  );
  return new OperationalError(error.status, problems, { cause: error.cause });
}
