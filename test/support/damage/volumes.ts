// Has real servers write a small volume with several logs and snapshots, and kills them.
import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DataDirs, distinctDirs } from '../../../src/volume/volume.ts';
import { type DataFile, listDataFiles, scanFile } from '../../../src/zookeeper/data/files.ts';
import { logScanner } from '../../../src/zookeeper/data/log.ts';
import { snapshotScanner } from '../../../src/zookeeper/data/snapshot.ts';
import { createWith, withSession } from '../client/clients.ts';
import { until } from '../process/poll.ts';
import type { Environment, Pod, Pods } from '../server/pods.ts';

export interface Setup {
  readonly server: 'standalone server' | 'single dynamic server' | 'follower';
  readonly logDirectory: 'shared' | 'separate';
  /** What started the newest log. After a restart, a server with an election is in a new epoch. */
  readonly newestLog: 'rollover' | 'restart';
}

export interface WrittenVolume extends DataDirs {
  readonly environment: Readonly<Record<string, string>>;
  /** The acknowledged znodes, in the order of their creation. */
  readonly names: readonly string[];
  /** Undoes every change since the server was killed. */
  reset(): void;
}

export interface LoggedRecord {
  readonly zxid: bigint;
  readonly endOffset: number;
}

/** Bypasses the scan cache, because a server may be writing the log. */
export function listRecords({ path }: DataFile): readonly LoggedRecord[] {
  const records: LoggedRecord[] = [];
  scanFile(
    path,
    logScanner('full', ({ zxid }, endOffset) => records.push({ zxid, endOffset })),
  );
  return records;
}

/** A log rolls after 32 to 60 transactions. */
const smallFiles = 'preAllocSize=32\nsnapCount=60';
const recordsInNewestLog = 16;

export async function writeVolume(pods: Pods, setup: Setup): Promise<WrittenVolume> {
  const overrides = (pod: Pod): Environment => ({
    ZK_EXTRA_CONFIG: smallFiles,
    ZK_MEMBERSHIP: setup.server === 'single dynamic server' ? 'dynamic' : 'static',
    ZK_DATA_LOG_DIR: setup.logDirectory === 'shared' ? pod.dataDir : pod.dataLogDir,
  });
  const dirsOf = (pod: Pod): DataDirs => ({
    dataDir: pod.dataDir,
    dataLogDir: overrides(pod).ZK_DATA_LOG_DIR ?? '',
  });
  const names: string[] = [];

  /** Writes until the pod has this many logs, and returns the pod. Without a pod, selects one that does not lead an ensemble. */
  const serve = async (logCount: number, selected?: Pod): Promise<Pod> => {
    for (const pod of pods.all) pod.start(overrides(pod));
    const modes = await pods.untilAllServe();
    const pod = selected ?? pods.pod(Math.max(0, modes.indexOf('follower')) + 1);
    const dirs = dirsOf(pod);
    const isDone = (): boolean => {
      const logs = listDataFiles(dirs.dataLogDir, 'log');
      return logs.length >= logCount && listRecords(logs.at(-1) as DataFile).length >= recordsInNewestLog;
    };
    await withSession(pod.address, async (client) => {
      do {
        const name = `n${names.length}`;
        await createWith(client, `/${name}`, 'x'.repeat(40));
        names.push(name);
        await until(`${name} to be on disk`, () => isOnDisk(dirs, name));
      } while (!isDone());
      await until('the snapshots to be complete', () => hasOnlyValidSnapshots(dirs));
      await pods.killAll();
    });
    return pod;
  };

  const pod = await serve(setup.newestLog === 'rollover' ? 1 : 3);
  await serve(4, pod);
  return { ...dirsOf(pod), environment: pod.environment(overrides(pod)), names, reset: save(dirsOf(pod)) };
}

function isOnDisk({ dataLogDir }: DataDirs, name: string): boolean {
  return listDataFiles(dataLogDir, 'log').some(({ path }) => readFileSync(path).includes(`/${name}\0`));
}

function hasOnlyValidSnapshots({ dataDir }: DataDirs): boolean {
  const snapshots = listDataFiles(dataDir, 'snapshot');
  return snapshots.every(({ path, name }) => scanFile(path, snapshotScanner(name)).isValid);
}

/** Keeps the files in memory, and returns a function that writes them back with their modification times. */
function save(dirs: DataDirs): () => void {
  const roots = distinctDirs(dirs);
  const paths = roots.flatMap((root) => [
    root,
    ...readdirSync(root, { recursive: true }).map((name) => join(root, String(name))),
  ]);
  const entries = paths.map((path) => {
    const stats = lstatSync(path);
    return { path, seconds: stats.mtimeMs / 1000, content: stats.isFile() ? readFileSync(path) : undefined };
  });
  return () => {
    for (const root of roots) rmSync(root, { recursive: true, force: true });
    for (const { path, content } of entries)
      if (content) writeFileSync(path, content);
      else mkdirSync(path, { recursive: true });
    for (const { path, seconds } of entries) utimesSync(path, seconds, seconds);
  };
}
