// Reads the snapshots and transaction logs for `zk-backup du`, `log`, `deletes` and `undelete`, which accept either a backup
// or the local volume. The server may be running on that volume.

import { fstatSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { errorCode, OperationalError, type Problem } from '../../base/problem.ts';
import type { LocalTarget } from '../../server/target/directories.ts';
import type { DataDirs } from '../../volume/volume.ts';
import { type DataFile, type DataSet, type Log, openDataSet, scanFile } from '../../zookeeper/data/files.ts';
import { type LogScan, logScanner, type VisitTransaction } from '../../zookeeper/data/log.ts';
import { describeFault } from '../../zookeeper/data/state.ts';
import type { Transaction } from '../../zookeeper/data/transaction.ts';
import { counterOf, zxidText } from '../../zookeeper/data/zxid.ts';
import { tap } from './archive/byte-stream.ts';
import { scratchDirectory } from './archive/extract.ts';
import type { Manifest } from './archive/manifest.ts';
import type { Provenance } from './archive/provenance.ts';
import { extractBackup } from './archive/read.ts';
import { openSource, type Source } from './archive/source.ts';
import { findTruncatedLogs } from './check.ts';
import { logNote } from './diagnostics.ts';
import { formatDirs, requireSourceDirs } from './directories.ts';
import { listingIncomplete, logTruncated, noLogs, rejection, unreadable } from './problems.ts';

type NeededFiles = 'logs' | 'snapshots and logs';
/**
 * @param subject names the backup or the directories in messages
 * @param provenance undefined for the local volume
 */
export type ReadFiles<Result> = (
  subject: string,
  data: DataSet,
  provenance?: Provenance,
  manifest?: Manifest,
) => Promise<Result>;

interface ReadOptions {
  /** Is called while a backup is extracted, and can throw to stop that. */
  readonly beforeEachChunk?: () => void;
  /** True if standard input carried something other than a backup. */
  readonly hasReadStdin?: boolean;
}

/** Calls `read` with the files of the backup at `location` or, without a location, of the local volume. */
export async function withDataFiles<Result>(
  location: string | undefined,
  target: LocalTarget,
  needed: NeededFiles,
  read: ReadFiles<Result>,
  { beforeEachChunk = (): void => {}, hasReadStdin = false }: ReadOptions = {},
): Promise<Result> {
  if (location === undefined) {
    const dirs = requireSourceDirs(target);
    if (!hasReadStdin && mayHaveInput())
      logNote(`reading the local volume, ${formatDirs(dirs)}; to read standard input, pass - as the file`);
    return withVolumeFiles(dirs, needed, read);
  }
  // A backup is extracted first, because an archive can hold its files in any order and its checksums come last.
  using scratch = scratchDirectory();
  const extractTo = needed === 'logs' ? { log: scratch.path } : { log: scratch.path, snapshot: scratch.path };
  const source = await openSource(location);
  const entries = observeChunks(source.entries, beforeEachChunk);
  const { path, data, provenance, manifest } = await extractBackup({ ...source, entries }, extractTo);
  return await read(path, data, provenance, manifest);
}

/** Passes the entries through, and calls `observe` before each chunk of their content. */
async function* observeChunks(entries: Source['entries'], observe: () => void): Source['entries'] {
  for await (const entry of entries)
    yield { ...entry, content: entry.content && tap(entry.content, observe) };
}

async function withVolumeFiles<Result>(
  dirs: DataDirs,
  needed: NeededFiles,
  read: ReadFiles<Result>,
): Promise<Result> {
  const { dataDir, dataLogDir } = dirs;
  try {
    if (needed === 'snapshots and logs')
      return await read(formatDirs(dirs), openDataSet(dataDir, dataLogDir));
    return await read(dataLogDir, openLogs(dataLogDir));
  } catch (error) {
    // A file can be private, or the running server can purge it.
    const isFileError = error instanceof Error && 'path' in error;
    throw isFileError ? unreadable(String(error.path), error) : error;
  }
}

/** `kubectl exec -i` turns a redirected file into a pipe, whose content cannot be checked without consuming it. */
function mayHaveInput(): boolean {
  const stdin = fstatSync(0);
  return stdin.isFIFO() || (stdin.isFile() && stdin.size > 0);
}

/** Uses the log directory for the snapshots too, so that the data directory need not be readable. */
function openLogs(dataLogDir: string): DataSet {
  return openDataSet(dataLogDir, dataLogDir);
}

/**
 * Visits every readable transaction, and returns a warning for each gap and each truncated log.
 * @param afterEachLog returns false to stop
 */
export async function visitLogs(
  subject: string,
  logs: readonly DataFile[],
  visit: (transaction: Transaction) => void,
  afterEachLog = (): boolean => true,
): Promise<readonly Problem[]> {
  if (logs.length === 0) throw rejection(noLogs(subject));
  const gaps: string[] = [];
  const scannedLogs: Log[] = [];
  let previousZxid: bigint | undefined;
  const checkAndVisit = (transaction: Transaction): void => {
    const { zxid } = transaction;
    const startsEpoch = counterOf(zxid) === 1;
    if (previousZxid !== undefined && zxid > previousZxid + 1n && !startsEpoch)
      gaps.push(`the logs skip from zxid ${zxidText(previousZxid)} to ${zxidText(zxid)}`);
    previousZxid = zxid;
    visit(transaction);
  };
  for (const log of logs) {
    const scan = visitLog(log, checkAndVisit);
    if (scan) scannedLogs.push({ ...log, ...scan });
    else gaps.push(`${log.name} was purged`);
    if (scan?.fault) gaps.push(`${log.name} ${describeFault(scan.fault, scan.validBytes)}`);
    if (!afterEachLog()) break;
    // Signals are delivered only between turns of the event loop.
    await nextTurn();
  }
  return [
    ...gaps.map((gap) => listingIncomplete(subject, gap)),
    ...findTruncatedLogs(scannedLogs).map((log) => logTruncated(subject, log)),
  ];
}

/** Returns undefined if the log has been purged. */
function visitLog({ path }: DataFile, visit: VisitTransaction): LogScan | undefined {
  try {
    return scanFile(path, logScanner('full', visit));
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw error instanceof OperationalError ? error : unreadable(path, error);
  }
}
