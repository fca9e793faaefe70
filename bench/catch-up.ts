// Measures the restart of a follower that has missed writes, which shows the cost of never syncing from the logs.
import { promisify } from 'node:util';
import { withSession } from '../test/support/client/clients.ts';
import { Ensemble } from './ensemble.ts';
import { withImage } from './image.ts';
import { writeSection } from './page.ts';
import { comparison, inTurns } from './pairs.ts';
import { startWithData, type Volume, volumes } from './volumes.ts';
import { pathOf, valueBytes } from './workload.ts';

const rounds = Number(process.env.ROUNDS ?? 5);
/** More than the 500 that a leader keeps in memory. */
const missedWrites = 5_000;
const follower = 2;
const settings = { ZK_MEMBERSHIP: 'static', ZK_HEAP_SIZE: '2g' };

function write(host: string): Promise<unknown> {
  return withSession(`${host}:2181`, (client) => {
    const setData = promisify<string, Buffer, number, unknown>(client.setData.bind(client));
    const value = Buffer.alloc(valueBytes, 'x');
    return Promise.all(Array.from({ length: missedWrites }, (_, znode) => setData(pathOf(znode), value, -1)));
  });
}

async function measure(image: string, volume: Volume): Promise<readonly string[]> {
  // The leader chooses how to sync, so each variant needs its own ensemble.
  await using plain = await Ensemble.create(image, 3, settings);
  await using toolkit = await Ensemble.create(image, 3, settings);
  await startWithData(plain, 'plain', volume);
  await startWithData(toolkit, 'toolkit', volume);
  const times = await inTurns(['plain', 'toolkit'], rounds, async (way) => {
    const ensemble = { plain, toolkit }[way];
    await ensemble.remove([follower]);
    await write(ensemble.server(0).host);
    return (await ensemble.start(way, [follower])).wallMs;
  });
  return comparison(times.get('toolkit') ?? [], times.get('plain') ?? []);
}

await withImage(async (image) => {
  const rows: (readonly string[])[] = [];
  for (const volume of [volumes.small, volumes.large])
    rows.push([volume.name, ...(await measure(image, volume))]);
  writeSection('catch-up', rounds, ['Volume', 'Plain, ms', '`zk-entrypoint`, ms', 'Ratio'], rows);
});
