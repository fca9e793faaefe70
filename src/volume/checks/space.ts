// Checks the free space on a volume, selects the files that can be purged, and reports what uses the space.

import { existsSync, lstatSync, readdirSync, statfsSync, statSync } from 'node:fs';
import { formatSize } from '../../base/format.ts';
import { displayName, type Settings, suggestSetting } from '../../settings/resolve.ts';
import {
  type DataFile,
  type DataSet,
  listDataFiles,
  logsFrom,
  validSnapshots,
} from '../../zookeeper/data/files.ts';
import type { VolumeProblem } from '../problems.ts';
import type { DataDirs } from '../volume.ts';

/** Enough for the metadata that startup and the server write. Transaction logs are preallocated as sparse files. */
const minFreeBytes = 64 * 1024;
const minFreeInodes = 4;
/** ZooKeeper raises a lower autopurge.snapRetainCount to this. */
const minRetainCount = 3;

export interface Space {
  readonly directory: string;
  readonly usedBytes: number;
  readonly freeBytes: number;
  readonly hasInodes: boolean;
}

/** Returns undefined if the directory does not exist yet, or its file system reports no size. */
function readSpace(directory: string, serverRunsAsRoot = false): Space | undefined {
  try {
    const { bsize, blocks, bfree, bavail, files, ffree } = statfsSync(directory);
    if (blocks === 0) return undefined;
    return {
      directory,
      usedBytes: (blocks - bfree) * bsize,
      freeBytes: (serverRunsAsRoot ? bfree : bavail) * bsize,
      // A file system that allocates inodes on demand reports a total of 0.
      hasInodes: files === 0 || ffree >= minFreeInodes,
    };
  } catch {
    return undefined;
  }
}

/** A server that runs as root may use the reserved blocks. */
export function findFullVolume(
  { dataDir, dataLogDir }: DataDirs,
  serverRunsAsRoot: boolean,
): Space | undefined {
  return [dataDir, dataLogDir]
    .map((directory) => readSpace(directory, serverRunsAsRoot))
    .find((space) => space && (space.freeBytes < minFreeBytes || !space.hasInodes));
}

/**
 * Returns how much more free space another snapshot needs. Its size is estimated from the largest recent snapshot, because
 * the newest may be truncated.
 */
export function measureSnapshotShortfall(dataDir: string): number {
  const recent = listDataFiles(dataDir, 'snapshot').slice(-minRetainCount);
  const neededBytes = minFreeBytes + Math.max(0, ...recent.map(({ path }) => statSync(path).size));
  return Math.max(0, neededBytes - (readSpace(dataDir)?.freeBytes ?? Infinity));
}

/** True if these files take more space than is free in the directory. */
export function exceedFreeSpace(paths: readonly string[], directory: string): boolean {
  return sum(paths.map((path) => statSync(path).size)) > (readSpace(directory)?.freeBytes ?? Infinity);
}

/**
 * Selects files as ZooKeeper's PurgeTxnLog does, except that only snapshots with a valid checksum count toward `retainCount`.
 * The result lists the snapshots first, so an interrupted purge leaves no snapshot without its logs.
 */
export function selectPurgeableFiles(data: DataSet, retainCount: number): readonly DataFile[] {
  const retained: bigint[] = [];
  for (const { zxid } of validSnapshots(data)) {
    retained.push(zxid);
    if (retained.length >= Math.max(retainCount, minRetainCount)) break;
  }
  const oldest = retained.at(-1);
  if (oldest === undefined) return [];
  const retainedLogCount = logsFrom(data.logs, oldest).length;
  return [
    ...data.snapshots.filter(({ zxid }) => zxid < oldest),
    ...data.logs.slice(0, data.logs.length - retainedLogCount),
  ];
}

export function volumeFull(space: Space, settings: Settings): VolumeProblem {
  const { directory, freeBytes, hasInodes } = space;
  const usage = measureUsage(space, settings).filter(([, bytes]) => bytes > 0);
  const list = usage.map(([name, bytes]) => `${name} ${formatSize(bytes)}`).join(', ');
  return {
    id: 'volume-full',
    severity: 'error',
    subject: directory,
    message: `${directory} has ${hasInodes ? formatSize(freeBytes) : 'no inodes'} free (used: ${list}); ZooKeeper would fail with "No space left on device"`,
    fix: `${suggestPurging(settings)}expand the volume, or remove files outside version-2, such as set-aside data that you no longer need`,
  };
}

function suggestPurging(settings: Settings): string {
  const { purgeInterval, snapRetainCount } = settings.values;
  if (purgeInterval === 0) return `enable purging with ${suggestSetting(settings, 'purgeInterval', '1')}, `;
  return snapRetainCount > minRetainCount ? `lower ${displayName(settings, 'snapRetainCount')}, ` : '';
}

type Usage = readonly [name: string, bytes: number];

/** Lists what uses the space on the file system, largest first. Paths that use under 5% are grouped as other files. */
function measureUsage({ directory, usedBytes }: Space, { values }: Settings): readonly Usage[] {
  const { dev } = statSync(directory);
  const totalSize = (files: readonly DataFile[]) => sum(files.map(({ path }) => diskUsage(path, dev)));
  const largePaths = listPathsOutsideData(values)
    .map((path): Usage => [path, diskUsage(path, dev)])
    .filter(([, bytes]) => bytes > usedBytes / 20);
  const usage: Usage[] = [
    ['snapshots', totalSize(listDataFiles(values.dataDir, 'snapshot'))],
    ['transaction logs', totalSize(listDataFiles(values.dataLogDir, 'log'))],
    ...largePaths,
  ];
  usage.push(['other files', usedBytes - sum(usage.map(([, bytes]) => bytes))]);
  return usage.sort(([, a], [, b]) => b - a);
}

/** Lists the entries of both data directories, and the server's log directory, without any path that holds ZooKeeper data. */
function listPathsOutsideData({ dataDir, dataLogDir, logDir }: Settings['values']): readonly string[] {
  const dataDirs = [...new Set([dataDir, dataLogDir])];
  const paths = new Set([...dataDirs.filter(existsSync).flatMap(listEntries), logDir]);
  const containsDataDir = (path: string) =>
    dataDirs.some((directory) => `${directory}/`.startsWith(`${path}/`));
  return [...paths].filter((path) => !path.endsWith('/version-2') && !containsDataDir(path));
}

/** Measures a path like `du -x`. Unreadable paths, such as lost+found, count as 0. */
function diskUsage(path: string, device: number): number {
  try {
    const stats = lstatSync(path);
    if (stats.dev !== device) return 0;
    return stats.isDirectory()
      ? sum(listEntries(path).map((entry) => diskUsage(entry, device)))
      : stats.blocks * 512;
  } catch {
    return 0;
  }
}

function listEntries(directory: string): readonly string[] {
  return readdirSync(directory).map((name) => `${directory}/${name}`);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
