// Undoes a restore that missed its deadline. A restore replaces the files on one server's volume, and that server then waits
// for the other members to restart. If they restart too late, they may have accepted new writes, so startup puts the earlier
// files back. ZooKeeper has not run on the restored files yet, so deleting them loses no writes.
//
// For each path that the restore replaced, such as version-2:
//   1. version-2, which has the backup, is renamed to version-2.undone-STAMP.
//   2. version-2.before-STAMP, where the restore kept the earlier data, is renamed to version-2.
// When all paths are back, the .undone-STAMP files are deleted. STAMP is the time of the restore. It is stored in an intent
// file until the end, so that the next startup can complete an interrupted undo.

import { existsSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { attemptWrite, readText, removeFile, syncDirectory, writeFile } from '../../base/files.ts';
import {
  historyPath,
  markerPath,
  replacedPath,
  undoCleanupPath,
  undoIntentPath,
  undonePath,
} from '../paths.ts';
import { type DataDirs, distinctDirs } from '../volume.ts';

/** Records the intent to undo the restore of the given time. `undoRestore` then performs it. */
export function requestUndo(dirs: DataDirs, restoreTime: string): void {
  writeFile(undoIntentPath(dirs.dataDir), `${formatRestoreStamp(restoreTime)}\n`);
}

export function isUndoPending(dirs: DataDirs): boolean {
  return existsSync(undoIntentPath(dirs.dataDir)) || existsSync(undoCleanupPath(dirs.dataDir));
}

/** Performs the pending undo. The caller must hold the volume lock. It is safe to run again after a crash. */
export function undoRestore(dirs: DataDirs): void {
  const paths = listRestoredPaths(dirs);
  if (existsSync(undoIntentPath(dirs.dataDir))) {
    const stamp = readText(undoIntentPath(dirs.dataDir)).trim();
    for (const path of paths) putEarlierFileBack(path, stamp);
    // No move may be repeated once the deletions begin: step 1 would take the earlier data for the backup.
    move(undoIntentPath(dirs.dataDir), undoCleanupPath(dirs.dataDir));
  }
  const stamp = readText(undoCleanupPath(dirs.dataDir)).trim();
  for (const undone of paths.map((path) => undonePath(path, stamp)))
    attemptWrite(undone, () => {
      rmSync(undone, { recursive: true, force: true });
      syncDirectory(dirname(undone));
    });
  removeFile(undoCleanupPath(dirs.dataDir));
}

function listRestoredPaths(dirs: DataDirs): readonly string[] {
  const dataPaths = distinctDirs(dirs).map((directory) => `${directory}/version-2`);
  return [...dataPaths, historyPath(dirs.dataDir), markerPath(dirs.dataLogDir)];
}

function putEarlierFileBack(path: string, stamp: string): void {
  const undone = undonePath(path, stamp);
  const earlier = replacedPath(path, stamp);
  // If step 1 ran before a crash, `path` may already be the earlier data again, which must not be moved away.
  if (!existsSync(undone)) move(path, undone);
  // There is no earlier file if step 2 has run too, or if the restore had nothing to replace.
  if (existsSync(earlier)) move(earlier, path);
}

function move(source: string, target: string): void {
  attemptWrite(source, () => {
    renameSync(source, target);
    syncDirectory(dirname(source));
  });
}

/** Converts an ISO 8601 time to a stamp for file names: `2025-01-02T03:04:05.678Z` becomes `20250102T030405Z`. */
export function formatRestoreStamp(time: string): string {
  return time.replace(/[-:]|\.\d+/g, '');
}
