// Commits, applies and cancels a restore that zk-restore has prepared. The data directory and the transaction log
// directory each have a staging directory for it.
//
// A restore passes through these states:
//
// 1. Staged: the backup is in the staging directories, and has no effect.
// 2. Pending: the request file exists. The next zk-restore or startup applies the restore, unless it has expired. It
//    expires at a deadline or after an election, so that a forgotten restore does not discard data at an unrelated restart.
// 3. Applied: the backup has replaced the volume's data, and the earlier files have the suffix `.before-TIME`.
//
// Step 3 also installs a new history (the toolkit's record of earlier startups) and the marker (ZooKeeper's `initialize`
// file). The marker tells startup to continue the ensemble from this volume. If the other members restart too late,
// startup undoes the restore (undo-restore.ts).

import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import {
  attemptWrite,
  readText,
  readTextIfExists,
  removeFile,
  syncDirectory,
  writeFile,
} from '../../base/files.ts';
import {
  historyPath,
  markerPath,
  replacedPath,
  restoreExpiryPath,
  restoreRequestPath,
  stagingPath,
} from '../paths.ts';
import { readVolume } from '../read.ts';
import { addTime, type Expiry, findExpiryReason, parseExpiry, renderExpiry } from '../records/expiry.ts';
import { removeGuardRecord } from '../records/guard-record.ts';
import type { History } from '../records/history.ts';
import { renderHistory } from '../records/history-json.ts';
import { parseRequest, type RecoveryRequest, renderRequest } from '../records/marker.ts';
import { type DataDirs, distinctDirs, hasData } from '../volume.ts';
import { cancelSetAside } from './set-aside.ts';
import { formatRestoreStamp, isUndoPending, undoRestore } from './undo-restore.ts';

/** The marker of a restore without a recovery request: startup waits for every member, and all peers keep their data. */
const defaultMarker = 'restored\n';

export interface StagedRestore {
  /** The volume history of the restored data. Its start time, from `chooseRestoreTime`, is the TIME in `.before-TIME`. */
  readonly history: History;
  /** Written to the marker. It can name an ensemble that the backup replaces, and lost members not to wait for. */
  readonly recovery: RecoveryRequest | undefined;
  readonly expiry: Expiry;
}

/** Returns the current time, or a later time if a restore in the same second has already used that file suffix. */
export function chooseRestoreTime(dirs: DataDirs): string {
  const isUsed = (time: string): boolean =>
    distinctDirs(dirs).some((directory) =>
      existsSync(replacedPath(`${directory}/version-2`, formatRestoreStamp(time))),
    );
  let time = new Date().toISOString();
  while (isUsed(time)) time = addTime(time, 1_000);
  return time;
}

/** Makes the staged backup pending. The request file is written last. */
export function commitRestore({ dataDir }: DataDirs, { history, recovery, expiry }: StagedRestore): void {
  if (recovery) writeFile(markerPath(stagingPath(dataDir)), renderRequest(recovery));
  writeFile(historyPath(stagingPath(dataDir)), renderHistory(history));
  writeFile(restoreExpiryPath(dataDir), `${renderExpiry(expiry)}\n`);
  writeFile(restoreRequestPath(dataDir), `${formatRestoreStamp(history.started.time)}\n`);
}

export function isRestorePending({ dataDir }: DataDirs): boolean {
  return existsSync(restoreRequestPath(dataDir));
}

/** True if `finishRestore` was interrupted after it began to move the data. */
export function isPartlyApplied(dirs: DataDirs): boolean {
  if (!isRestorePending(dirs)) return false;
  const stamp = readStamp(dirs);
  return distinctDirs(dirs).some((directory) => {
    // The move leaves the staging directory in place. Without it, the logs were staged elsewhere.
    const staging = stagingPath(directory);
    const isBackupMoved = existsSync(staging) && !existsSync(`${staging}/version-2`);
    return isBackupMoved || existsSync(replacedPath(`${directory}/version-2`, stamp));
  });
}

/**
 * Returns the reason why the pending restore has expired, if it has. A restore that discards no data never expires, and a
 * partly applied restore must be completed.
 */
export function findRestoreExpiryReason(dirs: DataDirs): string | undefined {
  if (isPartlyApplied(dirs)) return undefined;
  const { dataDir, dataLogDir } = dirs;
  const { volume } = readVolume(dataDir, dataLogDir, 'names');
  const discardsPeerData = parseRequest(readStagedMarker(dataDir))?.replaces !== undefined;
  if (!hasData(volume) && !discardsPeerData) return undefined;
  const expiry = parseExpiry(readTextIfExists(restoreExpiryPath(dataDir)) ?? '');
  return findExpiryReason(expiry, { volume, time: new Date().toISOString() });
}

/** Removes the request file first, so that a partly deleted staging directory is never applied. */
export function cancelRestore(dirs: DataDirs): void {
  if (isRestorePending(dirs)) removeFile(restoreRequestPath(dirs.dataDir));
  removeStaged(dirs);
}

/** Applies the pending restore. The caller must hold the volume lock. It is safe to run again after a crash. */
export function finishRestore(dirs: DataDirs): void {
  const { dataDir, dataLogDir } = dirs;
  // Complete the undo of an earlier restore first. If it stayed pending, the next startup could discard this restore's data.
  if (isUndoPending(dirs)) undoRestore(dirs);
  const stamp = readStamp(dirs);
  // The guard record identifies a log only by name, so it could be mistaken for the record of a restored log.
  removeGuardRecord(dataLogDir);
  // `distinctDirs` lists the log directory first. Otherwise, a crash in between would leave the restored snapshots in
  // place, and a server would start without their logs.
  for (const directory of distinctDirs(dirs)) replaceVersion2(dirs, directory, stamp);
  replaceHistory(dataDir, stamp);
  // Cancel an unfinished `zk-member resync`, which would otherwise move the restored data away.
  cancelSetAside(dirs);
  // The marker makes the next startup continue the ensemble from this volume, instead of copying a peer's data.
  writeFile(markerPath(dataLogDir), readStagedMarker(dataDir));
  // Removing the request file durably completes the restore. Only then can the other staged files be deleted.
  removeFile(restoreRequestPath(dataDir));
  removeStaged(dirs);
}

function replaceVersion2({ dataDir, dataLogDir }: DataDirs, directory: string, stamp: string): void {
  const staged = `${stagingPath(directory)}/version-2`;
  if (!existsSync(staged)) return;
  const data = `${directory}/version-2`;
  // The restore replaces the marker too, so keep the earlier marker for an undo.
  if (directory === dataLogDir) renameAsReplaced(markerPath(dataLogDir), stamp);
  // Keep even an empty directory if the volume has a history. The history records the directory's modification time, and
  // after an undo, a different time would suggest that logs were deleted.
  const isWorthKeeping =
    existsSync(data) && (readdirSync(data).length > 0 || existsSync(historyPath(dataDir)));
  if (isWorthKeeping) renameAsReplaced(data, stamp);
  attemptWrite(data, () => renameSync(staged, data));
  syncDirectory(directory);
}

function replaceHistory(dataDir: string, stamp: string): void {
  const [staged, history] = [historyPath(stagingPath(dataDir)), historyPath(dataDir)];
  if (!existsSync(staged)) return;
  renameAsReplaced(history, stamp);
  attemptWrite(history, () => renameSync(staged, history));
  syncDirectory(dataDir);
}

function renameAsReplaced(path: string, stamp: string): void {
  if (existsSync(path)) attemptWrite(path, () => renameSync(path, replacedPath(path, stamp)));
}

function readStamp({ dataDir }: DataDirs): string {
  return readText(restoreRequestPath(dataDir)).trim();
}

function readStagedMarker(dataDir: string): string {
  return readTextIfExists(markerPath(stagingPath(dataDir))) ?? defaultMarker;
}

export function removeStaged(dirs: DataDirs): void {
  for (const staging of distinctDirs(dirs).map(stagingPath))
    attemptWrite(staging, () => rmSync(staging, { recursive: true, force: true }));
}
