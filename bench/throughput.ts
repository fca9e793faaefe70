// Measures the throughput of newly started servers, while their JVMs warm up, against the defaults of the official image.
import { formatComparison, runInterleaved } from './compare.ts';
import { Ensemble, type Launcher } from './ensemble.ts';
import { withImage } from './image.ts';
import { mixedRequests, sendRequests } from './load.ts';
import { writeSection } from './readme.ts';
import { startWithData, volumes } from './volumes.ts';

const rounds = Number(process.env.ROUNDS ?? 5);
const requests = mixedRequests(volumes.small.znodes);

async function requestsPerSecond(image: string, launcher: Launcher): Promise<number> {
  await using ensemble = await Ensemble.create(image, 3);
  await startWithData(ensemble, launcher, volumes.small);
  const startedAt = performance.now();
  await sendRequests(ensemble.hosts, requests);
  return requests.length / ((performance.now() - startedAt) / 1000);
}

await withImage(async (image) => {
  const rates = await runInterleaved(['official', 'toolkit'], rounds, (launcher) =>
    requestsPerSecond(image, launcher),
  );
  const headers = ['Official defaults, requests/s', '`zk-entrypoint`, requests/s', 'Ratio'];
  writeSection('throughput', rounds, headers, [
    formatComparison(rates.get('toolkit') ?? [], rates.get('official') ?? []),
  ]);
});
