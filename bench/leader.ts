// Measures the write pause when the leader restarts, against the defaults of the official image.
import { setTimeout as pause } from 'node:timers/promises';
import { formatComparison, runInterleaved } from './compare.ts';
import { Ensemble, type Launcher } from './ensemble.ts';
import { withImage } from './image.ts';
import { writeSection } from './readme.ts';
import { selectVolumes, startWithData, type Volume, volumes } from './volumes.ts';
import { startWriters } from './writers.ts';

const rounds = Number(process.env.ROUNDS ?? 5);
const restartsPerRound = 4;
/** Lets the servers finish their startup work. */
const settleMs = 300;

async function measure(image: string, launcher: Launcher, volume: Volume): Promise<readonly number[]> {
  await using ensemble = await Ensemble.create(image, 3);
  await startWithData(ensemble, launcher, volume);
  const pauses: number[] = [];
  while (pauses.length < restartsPerRound) {
    const leader = await ensemble.leader();
    const followers = ensemble.hosts.filter((_, ordinal) => ordinal !== leader);
    const writers = startWriters(followers.map((host) => `${host}:2181`));
    await writers.nextWrite();
    await pause(settleMs);
    writers.longestGap();
    await ensemble.server(leader).container.stop();
    await writers.nextWrite();
    pauses.push(writers.longestGap());
    writers.stop();
    // Start the replacement only after the election, because in a cluster the two do not compete for CPU.
    await ensemble.remove([leader]);
    await ensemble.start(launcher, [leader]);
  }
  return pauses;
}

await withImage(async (image) => {
  const rows: (readonly string[])[] = [];
  for (const volume of selectVolumes([volumes.empty, volumes.small])) {
    const pauses = await runInterleaved(['official', 'toolkit'], rounds, (launcher) =>
      measure(image, launcher, volume),
    );
    const pausesFor = (launcher: 'official' | 'toolkit') => (pauses.get(launcher) ?? []).flat();
    rows.push([volume.name, ...formatComparison(pausesFor('toolkit'), pausesFor('official'))]);
    writeSection('leader', rounds, ['Volume', 'Official defaults, ms', '`zk-entrypoint`, ms', 'Ratio'], rows);
  }
});
