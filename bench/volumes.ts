// Generates the benchmark data and caches it in .cache/bench. A real server replays the generated transaction logs to
// write the snapshot in each format.
import { linkSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type DataFile, listDataFiles } from '../src/zookeeper/data/files.ts';
import { cachePath, fillOnce } from '../test/support/cache.ts';
import { createServerDirectory, Ensemble, type Launcher } from './ensemble.ts';
import { Workload } from './workload.ts';
import { startWriters } from './writers.ts';

export interface Volume {
  readonly name: string;
  readonly znodes: number;
  /** The number of transactions before the snapshot, including those that create the znodes. */
  readonly transactions: number;
}

export const volumes = {
  empty: { name: 'Empty', znodes: 0, transactions: 0 },
  small: { name: '100,000 znodes', znodes: 100_000, transactions: 150_000 },
  logs: { name: '100,000 znodes, 1.8 GB of logs', znodes: 100_000, transactions: 3_600_000 },
  large: { name: '1 million znodes', znodes: 1_000_000, transactions: 1_050_000 },
} as const satisfies Readonly<Record<string, Volume>>;

/** Keeps the volumes that the variable VOLUMES names, or all of them if it is unset. */
export function selectVolumes(candidates: readonly Volume[]): readonly Volume[] {
  const names = process.env.VOLUMES?.split(' ') ?? Object.keys(volumes);
  const unknown = names.find((name) => !Object.hasOwn(volumes, name));
  if (unknown !== undefined)
    throw new Error(`VOLUMES: expected ${Object.keys(volumes).join(', ')}, got ${unknown}`);
  return Object.entries(volumes).flatMap(([name, volume]) =>
    names.includes(name) && candidates.includes(volume) ? [volume] : [],
  );
}

/** Values of `snapshot.compression.method`. */
export const formats = ['checked', 'gz', 'snappy'] as const;
type Format = (typeof formats)[number];

/** A log holds this many transactions on average with the default snapCount. */
const transactionsPerLog = 75_000;

/** Bootstraps the servers, then restarts them with the data. The last of three starts late, so it is a follower. */
export async function startWithData(
  ensemble: Ensemble,
  launcher: Launcher,
  volume: Volume,
  bootstrapLauncher = launcher,
): Promise<void> {
  await ensemble.start(bootstrapLauncher);
  // Write once, because the toolkit would otherwise treat the volumes as unused.
  const writers = startWriters(ensemble.hosts.map((host) => `${host}:2181`));
  await writers.nextWrite();
  writers.stop();
  await ensemble.remove();
  for (const ordinal of volume.znodes > 0 ? ensemble.ordinals : []) {
    replaceFiles(join(ensemble.volume(ordinal), 'log'), 'log', await ensureLogs(volume));
    await useSnapshot(ensemble, ordinal, volume, 'checked');
  }
  await ensemble.start(launcher, ensemble.ordinals.slice(0, 2));
  await ensemble.start(launcher, ensemble.ordinals.slice(2));
}

/** Replaces the snapshots of a stopped server. */
export async function useSnapshot(
  ensemble: Ensemble,
  ordinal: number,
  volume: Volume,
  format: Format,
): Promise<void> {
  replaceFiles(
    join(ensemble.volume(ordinal), 'data'),
    'snapshot',
    await ensureSnapshots(ensemble.image, volume, format),
  );
}

/** Hard links suffice, because a server never reopens an existing data file for writing. */
function replaceFiles(directory: string, kind: DataFile['kind'], files: readonly DataFile[]): void {
  for (const { path } of listDataFiles(directory, kind)) rmSync(path);
  const target = createServerDirectory(join(createServerDirectory(directory), 'version-2'));
  for (const { path, name } of files) linkSync(path, join(target, name));
}

function cacheDirectory({ znodes, transactions }: Volume, part: 'logs' | Format): string {
  return cachePath('bench', `${znodes}-${transactions}`, part);
}

async function ensureLogs(volume: Volume): Promise<readonly DataFile[]> {
  const directory = await fillOnce(cacheDirectory(volume, 'logs'), async (target) => {
    const logs = createServerDirectory(join(target, 'version-2'));
    const workload = new Workload(volume.znodes);
    for (let first = 0; first < volume.transactions; first += transactionsPerLog)
      workload.writeLog(logs, transactionsPerLog);
    // On average, a restarting server finds half a log after its snapshot.
    workload.writeLog(logs, transactionsPerLog / 2);
  });
  return listDataFiles(directory, 'log');
}

/** Generates the snapshot by starting a standalone server, which writes a snapshot at startup. */
async function ensureSnapshots(image: string, volume: Volume, format: Format): Promise<readonly DataFile[]> {
  const directory = await fillOnce(cacheDirectory(volume, format), async (target) => {
    await using server = await Ensemble.create(image, 1, {
      ZK_JVM_FLAGS: `-Dzookeeper.snapshot.trust.empty=true -Dzookeeper.snapshot.compression.method=${format}`,
    });
    replaceFiles(join(server.volume(0), 'log'), 'log', (await ensureLogs(volume)).slice(0, -1));
    await server.start('plain');
    replaceFiles(target, 'snapshot', listDataFiles(join(server.volume(0), 'data'), 'snapshot').slice(-1));
  });
  return listDataFiles(directory, 'snapshot');
}
