// Selects and opens the snapshots and transaction logs for a backup. The server may be running: an open file stays
// readable even if the server purges it.

import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { errorCode, exitCodes, OperationalError } from '../../../base/problem.ts';
import type { DataDirs } from '../../../volume/volume.ts';
import {
  type DataFile,
  type DataSet,
  listDataFiles,
  openDataSet,
  validSnapshots,
} from '../../../zookeeper/data/files.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';
import { loadCompleteState } from '../check.ts';
import { formatDirs } from '../directories.ts';
import { hasProblemId, incompleteData, rejection, snapshotAhead, unreadable } from '../problems.ts';
import { changedDuringBackup } from './problems.ts';

export interface CollectedFile extends DataFile {
  readonly descriptor: number;
  /** The number of bytes to copy. For a log, this ends at the last complete record. */
  readonly bytes: number;
  readonly modifiedMs: number;
}

export interface CollectOptions {
  /** Whether to add the files before the newest valid snapshot, as --all does. */
  readonly includeOlder: boolean;
}

export interface Collected extends Disposable {
  readonly state: DataState;
  /** Snapshots, then logs, each oldest first. */
  readonly files: readonly CollectedFile[];
}

/** A purge, or a record that is being written, can make one attempt fail. */
const maxAttempts = 5;
/**
 * How long to wait for the log to catch up with a new snapshot. A follower applies what a majority has logged, so its
 * snapshot can briefly be ahead of its own log.
 */
const logCatchUpMs = 1_000;

/**
 * Opens the newest valid snapshot and the logs that follow it.
 * @throws {OperationalError} if there is no data, or some is missing
 */
export async function collect(dirs: DataDirs, options: CollectOptions): Promise<Collected> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      const data = await listFilesAfterLogCatchUp(dirs);
      return openFiles(data, loadStateToBackUp(formatDirs(dirs), data), options);
    } catch (error) {
      const shouldRetry = isRetryable(error) && attempt < maxAttempts;
      if (!shouldRetry) throw toOperationalError(error, dirs);
    }
    await pause(logCatchUpMs);
  }
}

function toOperationalError(error: unknown, dirs: DataDirs): OperationalError {
  return error instanceof OperationalError ? error : unreadable(formatDirs(dirs), error);
}

/** True if the data looked incomplete, or a file was purged meanwhile. A volume without any data will not improve. */
function isRetryable(error: unknown): boolean {
  if (hasProblemId(error, 'backup-without-data')) return false;
  return error instanceof OperationalError || errorCode(error) === 'ENOENT';
}

async function listFilesAfterLogCatchUp({ dataDir, dataLogDir }: DataDirs): Promise<DataSet> {
  const data = openDataSet(dataDir, dataLogDir);
  const [newest] = validSnapshots(data);
  if (newest && Date.now() - statSync(newest.path).mtimeMs < logCatchUpMs) await pause(logCatchUpMs);
  // A snapshot needs the transactions that were logged while it was written, so list the logs again after the pause.
  return { ...data, logs: listDataFiles(dataLogDir, 'log') };
}

function loadStateToBackUp(subject: string, data: DataSet): DataState {
  const state = loadCompleteState(subject, data);
  const { snapshot, last } = state;
  // If the server appends to a log while it is read, the reader can see preallocated zeros and then new records, which looks
  // like a hole. `readLog` rereads a log that has changed. If it now gets further, the log is intact, and `collect` tries again.
  const log = state.logs.at(-1);
  if (log?.fault === 'hole' && data.readLog(log).validBytes > log.validBytes)
    throw new OperationalError(exitCodes.files, changedDuringBackup(log.name));
  // `digestZxid` is the last transaction that the server had applied when it finished the snapshot.
  const isSnapshotAheadOfLogs = snapshot && data.logs.length > 0 && snapshot.digestZxid > last.zxid;
  if (isSnapshotAheadOfLogs) throw rejection(incompleteData(subject, [snapshotAhead(snapshot, last.zxid)]));
  return state;
}

function openFiles(data: DataSet, state: DataState, options: CollectOptions): Collected {
  const files: CollectedFile[] = [];
  const close = (): void => {
    for (const { descriptor } of files) closeSync(descriptor);
  };
  try {
    for (const { file, bytes } of selectFiles(data, state, options)) {
      const descriptor = openSync(file.path, 'r');
      const { size, mtimeMs } = fstatSync(descriptor);
      files.push({ ...file, descriptor, bytes: bytes === 'all' ? size : bytes, modifiedMs: mtimeMs });
    }
    // After an election, the server may overwrite a snapshot that has the same zxid, so validate it again now that it is
    // open. `readSnapshot` rereads the file only if it has changed.
    if (state.snapshot && !data.readSnapshot(state.snapshot).isValid)
      throw new OperationalError(exitCodes.files, changedDuringBackup(state.snapshot.name));
  } catch (error) {
    close();
    throw error;
  }
  return { state, files, [Symbol.dispose]: close };
}

/** Yields the files to copy, each with the number of bytes to copy. */
function* selectFiles(
  data: DataSet,
  { snapshot, logs: replayedLogs }: DataState,
  { includeOlder }: CollectOptions,
): Generator<{ readonly file: DataFile; readonly bytes: number | 'all' }> {
  if (snapshot) {
    const olderSnapshots = includeOlder ? data.snapshots.filter(({ zxid }) => zxid < snapshot.zxid) : [];
    for (const file of [...olderSnapshots, snapshot]) yield { file, bytes: 'all' };
  }
  // `data.logs` has all logs, oldest first. `replayedLogs` is its tail, which the server replays onto the snapshot.
  const olderLogs = includeOlder ? data.logs.slice(0, -replayedLogs.length) : [];
  for (const file of olderLogs) {
    const { fault, validBytes } = data.readLog(file);
    // A corrupt log is copied unchanged, so that a point-in-time restore can detect the gap.
    yield { file, bytes: fault ? 'all' : validBytes };
  }
  // Skip the logs that have no transactions yet. `runs` lists the ranges of consecutive zxids in a log.
  for (const file of replayedLogs) if (file.runs.length > 0) yield { file, bytes: file.validBytes };
}
