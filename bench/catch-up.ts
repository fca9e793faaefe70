// Measures the restart of a follower that has missed writes, and reports how its leader synced it.
import { promisify } from 'node:util';
import { withSession } from '../test/support/client/clients.ts';
import { until } from '../test/support/process/poll.ts';
import { formatComparison, runInterleaved } from './compare.ts';
import { Ensemble, type Launcher } from './ensemble.ts';
import { withImage } from './image.ts';
import { writeSection } from './readme.ts';
import { selectVolumes, startWithData, type Volume, volumes } from './volumes.ts';
import { valueBytes, znodePath } from './workload.ts';

const rounds = Number(process.env.ROUNDS ?? 5);
const modes = (process.env.MODES ?? 'static dynamic').split(' ');
/** Exceeds the 500 transactions that a leader keeps in memory. */
const missedWrites = 5_000;
const follower = 2;

interface CatchUp {
  readonly wallMs: number;
  readonly sync: 'DIFF' | 'snapshot';
}

function write(host: string, count: number): Promise<unknown> {
  return withSession(`${host}:2181`, (client) => {
    const setData = promisify<string, Buffer, number, unknown>(client.setData.bind(client));
    const value = Buffer.alloc(valueBytes, 'x');
    return Promise.all(Array.from({ length: count }, (_, znode) => setData(znodePath(znode), value, -1)));
  });
}

async function catchUp(ensemble: Ensemble, launcher: Launcher): Promise<CatchUp> {
  // As under a write load, the follower's last transaction is in the current epoch.
  await write(ensemble.server(follower).host, 1);
  await ensemble.remove([follower]);
  await write(ensemble.server(0).host, missedWrites);
  const { wallMs } = await ensemble.start(launcher, [follower]);
  const { container } = ensemble.server(follower);
  const output = await until('the sync in the log of the follower', async () => {
    const logs = await container.logs();
    return /Getting a (diff|snapshot) from/.test(logs) && logs;
  });
  return { wallMs, sync: output.includes('Getting a snapshot') ? 'snapshot' : 'DIFF' };
}

/** Counts the restarts by sync type, such as `4 DIFF, 1 snapshot`. */
function formatSyncCounts(results: readonly CatchUp[]): string {
  const bySync = Map.groupBy(results, ({ sync }) => sync);
  return [...bySync].map(([sync, { length }]) => `${length} ${sync}`).join(', ');
}

async function measure(image: string, volume: Volume, mode: string): Promise<readonly string[]> {
  const settings = { ZK_MEMBERSHIP: mode };
  // The leader chooses how to sync, so each variant needs its own ensemble.
  await using plain = await Ensemble.create(image, 3, settings);
  await using toolkit = await Ensemble.create(image, 3, settings);
  // The plain script takes a dynamic member list from the volume, where only the toolkit writes it.
  await startWithData(plain, 'plain', volume, 'toolkit');
  await startWithData(toolkit, 'toolkit', volume);
  const results = await runInterleaved(['plain', 'toolkit'], rounds, (launcher) =>
    catchUp({ plain, toolkit }[launcher], launcher),
  );
  const [baseline, measured] = [results.get('plain') ?? [], results.get('toolkit') ?? []];
  const wallTimes = (samples: readonly CatchUp[]) => samples.map(({ wallMs }) => wallMs);
  return [
    ...formatComparison(wallTimes(measured), wallTimes(baseline)),
    formatSyncCounts(baseline),
    formatSyncCounts(measured),
  ];
}

await withImage(async (image) => {
  const headers = [
    'Volume',
    'Membership',
    'Plain, ms',
    '`zk-entrypoint`, ms',
    'Ratio',
    'Plain sync',
    '`zk-entrypoint` sync',
  ];
  const rows: (readonly string[])[] = [];
  for (const volume of selectVolumes([volumes.small, volumes.large]))
    for (const mode of modes) {
      rows.push([volume.name, mode, ...(await measure(image, volume, mode))]);
      writeSection('catch-up', rounds, headers, rows);
    }
});
