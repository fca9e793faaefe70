// Measures the resident memory of servers without a memory limit, against the defaults of the official image.
import { readFileSync } from 'node:fs';
import { formatComparison, runInterleaved } from './compare.ts';
import { Ensemble, type Launcher } from './ensemble.ts';
import { withImage } from './image.ts';
import { encodeRead, encodeWrite, mixedRequests, sendRequests } from './load.ts';
import { writeSection } from './readme.ts';
import { startWithData, volumes } from './volumes.ts';

const rounds = Number(process.env.ROUNDS ?? 1);
const lightUse = Array<Buffer>(200_000).fill(encodeRead('/'));
const load = mixedRequests(volumes.small.znodes);

const states = ['Idle', 'After light use', '100,000 znodes, under load'] as const;

/** Returns the mean over the servers. The JVM is PID 1 of its container. */
function residentMebibytes(ensemble: Ensemble): number {
  const kibibytes = ensemble.ordinals.map((ordinal) => {
    const status = readFileSync(`/proc/${ensemble.server(ordinal).pid}/status`, 'utf8');
    return Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]);
  });
  return kibibytes.reduce((sum, value) => sum + value) / kibibytes.length / 1024;
}

async function measureEmpty(image: string, launcher: Launcher, size: number): Promise<readonly number[]> {
  await using ensemble = await Ensemble.create(image, size);
  await ensemble.start(launcher);
  const idle = residentMebibytes(ensemble);
  await sendRequests(ensemble.hosts, [encodeWrite('/', 2000)]);
  await sendRequests(ensemble.hosts, lightUse);
  return [idle, residentMebibytes(ensemble)];
}

async function measureLoaded(image: string, launcher: Launcher, size: number): Promise<number> {
  await using ensemble = await Ensemble.create(image, size);
  await startWithData(ensemble, launcher, volumes.small);
  await sendRequests(ensemble.hosts, load);
  return residentMebibytes(ensemble);
}

await withImage(async (image) => {
  const headers = ['Servers', 'State', 'Official defaults, MiB', '`zk-entrypoint`, MiB', 'Ratio'];
  const rows: (readonly string[])[] = [];
  for (const size of [1, 3]) {
    const results = await runInterleaved(['official', 'toolkit'], rounds, async (launcher) => [
      ...(await measureEmpty(image, launcher, size)),
      await measureLoaded(image, launcher, size),
    ]);
    for (const [index, state] of states.entries()) {
      const samples = (launcher: 'official' | 'toolkit') =>
        (results.get(launcher) ?? []).map((result) => result[index] ?? Number.NaN);
      rows.push([String(size), state, ...formatComparison(samples('toolkit'), samples('official'))]);
    }
    writeSection('memory', rounds, headers, rows);
  }
});
