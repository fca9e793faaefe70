// Lists and reads the snapshots and transaction logs of one server. Results are cached, so a process reads
// an unchanged file once, however often it inspects the volume.

import { closeSync, constants, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { errorCode } from '../../base/problem.ts';
import { type Depth, type LogScan, logScanner } from './log.ts';
import type { Scanner } from './scanner.ts';
import { type SnapshotScan, snapshotScanner, type ValidSnapshot } from './snapshot.ts';
import { zxidFromHex } from './zxid.ts';

export interface DataFile {
  readonly kind: 'snapshot' | 'log';
  readonly path: string;
  readonly name: string;
  /** From the name: the first transaction of a log, or the last one before a snapshot was started. */
  readonly zxid: bigint;
}

/** One server's snapshots and logs, each sorted oldest first, and the functions that parse them. */
export interface DataSet {
  readonly snapshots: readonly DataFile[];
  readonly logs: readonly DataFile[];
  readSnapshot(file: DataFile): SnapshotScan;
  readLog(file: DataFile): LogScan;
}

export type Snapshot = DataFile & ValidSnapshot;
export type Log = DataFile & LogScan;

/**
 * Returns undefined unless the path names a snapshot or a log. That excludes a `.tmp` snapshot, which is left by an
 * interrupted sync and was never acknowledged (Learner.syncWithLeader).
 */
export function parseFileName(path: string): DataFile | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  const [, snapshot, log] = /^(?:snapshot\.([0-9a-f]+)(?:\.gz|\.snappy)?|log\.([0-9a-f]+))$/.exec(name) ?? [];
  const digits = snapshot ?? log;
  return digits ? { kind: log ? 'log' : 'snapshot', path, name, zxid: zxidFromHex(digits) } : undefined;
}

export function sortedByZxid(files: readonly DataFile[], kind: DataFile['kind']): readonly DataFile[] {
  return files.filter((file) => file.kind === kind).sort((a, b) => Number(a.zxid - b.zxid));
}

/** Yields the valid snapshots, newest first, reading each on demand. The server would load the first one. */
export function* validSnapshots(data: DataSet): Generator<Snapshot> {
  for (const file of data.snapshots.toReversed()) {
    const scan = data.readSnapshot(file);
    if (scan.isValid) yield { ...file, ...scan };
  }
}

/** Returns the logs that the server opens after it has loaded the snapshot with this zxid. */
export function logsFrom(logs: readonly DataFile[], snapshotZxid: bigint): readonly DataFile[] {
  const first = logs.findLastIndex(({ zxid }) => zxid <= snapshotZxid);
  // If every log starts after the snapshot, the index is -1 and all logs are opened.
  return logs.slice(Math.max(0, first));
}

/** Lists the data files in these directories, to be read on demand. A directory that does not exist counts as empty. */
export function openDataSet(dataDir: string, dataLogDir: string, depth: Depth = 'full'): DataSet {
  return {
    snapshots: listDataFiles(dataDir, 'snapshot'),
    logs: listDataFiles(dataLogDir, 'log'),
    readSnapshot,
    readLog: (file) => readLog(file, depth),
  };
}

/** Lists the files of one kind in `directory`/version-2, oldest first. */
export function listDataFiles(
  directory: string,
  kind: DataFile['kind'],
  parse = parseFileName,
): readonly DataFile[] {
  try {
    const files = readdirSync(`${directory}/version-2`).flatMap(
      (name) => parse(`${directory}/version-2/${name}`) ?? [],
    );
    return sortedByZxid(files, kind);
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(errorCode(error))) return [];
    throw error;
  }
}

type Cache<Result> = Map<string, { readonly fileStamp: string; readonly result: Result }>;

const snapshotScans: Cache<SnapshotScan> = new Map();
const logScans: Readonly<Record<Depth, Cache<LogScan>>> = { quick: new Map(), full: new Map() };

export function readSnapshot({ path, name }: DataFile): SnapshotScan {
  return scanFile(path, snapshotScanner(name), [snapshotScans]);
}

export function readLog({ path }: DataFile, depth: Depth): LogScan {
  // A full scan has everything that a quick scan would find, so its result goes in both caches.
  const caches = depth === 'full' ? [logScans.full, logScans.quick] : [logScans.quick];
  return scanFile(path, logScanner(depth), caches);
}

/** Reads start small, because a log often has a few records followed by 64 MiB of preallocated zeros. */
const firstReadBytes = 16 * 1024;
const chunk = Buffer.allocUnsafeSlow(256 * 1024);

/** @param caches only the first cache is consulted, but all of them receive the result */
export function scanFile<Result>(
  path: string,
  scanner: Scanner<Result>,
  caches: readonly Cache<Result>[] = [],
): Result {
  // Without O_NONBLOCK, opening a FIFO would wait for a writer.
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { dev, ino, size, mtimeNs } = fstatSync(descriptor, { bigint: true });
    const fileStamp = [dev, ino, size, mtimeNs].join();
    const cached = caches[0]?.get(path);
    if (cached?.fileStamp === fileStamp) return cached.result;
    const result = feedScanner(descriptor, scanner);
    for (const cache of caches) cache.set(path, { fileStamp, result });
    return result;
  } finally {
    closeSync(descriptor);
  }
}

function feedScanner<Result>(descriptor: number, scanner: Scanner<Result>): Result {
  for (let readSize = firstReadBytes; ; readSize = Math.min(2 * readSize, chunk.length)) {
    const count = readSync(descriptor, chunk, 0, readSize, null);
    if (count === 0 || !scanner.write(chunk.subarray(0, count))) break;
  }
  return scanner.end();
}
