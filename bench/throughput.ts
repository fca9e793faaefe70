// Measures throughput, CPU time and latency against the defaults of the official image, while the JVMs warm up and afterward.
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import yargs from 'yargs';
import { formatTable } from '../scripts/document.ts';
import { Ensemble, type Launcher } from './ensemble.ts';
import { withImage } from './image.ts';
import { mixedRequests } from './load.ts';
import { writeSection } from './readme.ts';
import { formatThreads, measureCompilerShare, readThreads } from './threads.ts';
import { baseline, formatRows, headers, type Sample } from './throughput-report.ts';
import { loadInTurns } from './turns.ts';
import { startWithData, volumes } from './volumes.ts';

interface Case {
  readonly servers: string;
  readonly size: number;
  /** The CPU limit of each server. */
  readonly cpus?: number;
}

interface Variant {
  readonly name: string;
  readonly launcher: Launcher;
  readonly settings: Readonly<Record<string, string>>;
}

const cases: Readonly<Record<string, Case>> = {
  three: { servers: '3', size: 3 },
  'three-limited': { servers: '3, one CPU each', size: 3, cpus: 1 },
  single: { servers: '1', size: 1 },
  'single-limited': { servers: '1, one CPU', size: 1, cpus: 1 },
};

const official: Variant = { name: baseline, launcher: 'official', settings: {} };

/** One slow turn can suspend the other ensemble for longer than the official default of two ticks. */
const sharedSettings = { ZK_SYNC_LIMIT: '10' } as const;

/** The control repeats the baseline, so its ratios show how large a difference must be to count. */
const launchers: Readonly<Record<string, Launcher>> = {
  toolkit: 'toolkit',
  control: 'official',
};

const options = yargs(process.argv.slice(2))
  .options({
    cases: { array: true, choices: Object.keys(cases), default: Object.keys(cases) },
    variants: {
      array: true,
      string: true,
      default: Object.keys(launchers),
      describe: 'These, or NAME:VARIABLE=VALUE[;...] for the toolkit with other settings or another IMAGE',
      coerce: (texts: readonly string[]) => texts.map(parseVariant),
    },
    rounds: { number: true, default: Number(process.env.ROUNDS ?? 5) },
    warming: { number: true, default: 200_000, describe: 'The number of requests after startup' },
    warm: {
      number: true,
      default: 200_000,
      describe: 'The number of requests after compilation has settled',
    },
    samples: { string: true, describe: 'A file that collects the samples of several runs for one table' },
    threads: { boolean: true, describe: 'Print the CPU time and context switches of each thread pool' },
    write: {
      boolean: true,
      default: true,
      describe: 'Update bench/README.md; --no-write only prints the table',
    },
  })
  .check(
    ({ rounds, warming, warm }) =>
      [rounds, warming, warm].every((count) => Number.isInteger(count) && count >= 0) ||
      'expected whole numbers for --rounds, --warming and --warm',
  )
  .version(false)
  .strict()
  .parseSync();

function parseVariant(text: string): Variant {
  const launcher = launchers[text];
  if (launcher) return { name: text, launcher, settings: {} };
  const [, name, assignments] = /^([\w-]+):(\w+=.*)$/s.exec(text) ?? [];
  if (!name || !assignments)
    throw new Error(`expected ${Object.keys(launchers).join(', ')} or NAME:VARIABLE=VALUE, got ${text}`);
  const settings = Object.fromEntries(assignments.split(';').map((entry) => entry.split(/=(.*)/s)));
  return { name, launcher: 'toolkit', settings };
}

const phases = Object.entries({ Warming: options.warming, Warm: options.warm })
  .filter(([, count]) => count > 0)
  .map(([phase, count]) => ({ phase, requests: mixedRequests(volumes.small.znodes, count) }));

/** Compilation never ends completely, because snapshots and new sessions keep reaching rarely used code. */
const settledCompilerShare = 0.02;
const settlingRequests = mixedRequests(volumes.small.znodes, 100_000);
const maxSettlingBatches = 30;

async function loadUntilCompiled(ensembles: readonly Ensemble[]): Promise<void> {
  for (let batch = 0; batch < maxSettlingBatches; batch++) {
    const readings = ensembles.map(({ pids }) => ({ pids, before: readThreads(pids) }));
    await loadInTurns(ensembles, settlingRequests);
    const shares = readings.map(({ pids, before }) => measureCompilerShare(before, readThreads(pids)));
    console.error(
      `the compilers use ${shares.map((share) => `${(100 * share).toFixed(1)}%`).join(' and ')} of the CPU time`,
    );
    if (Math.max(...shares) < settledCompilerShare) return;
  }
  throw new Error('compilation has not settled');
}

async function measureRound(
  image: string,
  { servers, size, cpus }: Case,
  variants: readonly Variant[],
): Promise<readonly Sample[]> {
  await using stack = new AsyncDisposableStack();
  const names = new Map<Ensemble, string>();
  for (const variant of variants) {
    const { IMAGE = image, ...settings } = variant.settings;
    const ensemble = stack.use(await Ensemble.create(IMAGE, size, { ...sharedSettings, ...settings }, cpus));
    await startWithData(ensemble, variant.launcher, volumes.small);
    names.set(ensemble, variant.name);
  }
  const ensembles = [...names.keys()];
  const round = randomUUID();
  const samples: Sample[] = [];
  for (const { phase, requests } of phases) {
    if (phase === 'Warm') await loadUntilCompiled(ensembles);
    const threads = new Map(ensembles.map((ensemble) => [ensemble, readThreads(ensemble.pids)]));
    for (const [ensemble, result] of await loadInTurns(ensembles, requests)) {
      const variant = names.get(ensemble) ?? '';
      samples.push({ round, servers, phase, variant, ...result });
      console.error(`${servers}; ${variant}; ${phase}: ${result.requestsPerSecond.toFixed(0)} requests/s`);
      const before = threads.get(ensemble);
      if (options.threads && before)
        console.error(formatThreads(before, readThreads(ensemble.pids), requests.length));
    }
  }
  return samples;
}

function readSamples(path: string | undefined): Sample[] {
  const lines = path && existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return lines.filter(Boolean).map((line) => JSON.parse(line));
}

const samples = readSamples(options.samples);
await withImage(async (image) => {
  for (let index = 0; index < options.rounds; index++)
    for (const [, selected] of Object.entries(cases).filter(([name]) => options.cases.includes(name)))
      for (const variant of options.variants) {
        const earlier = samples.filter(
          (sample) => sample.servers === selected.servers && sample.variant === variant.name,
        );
        const isEvenRound = new Set(earlier.map(({ round }) => round)).size % 2 === 0;
        const added = await measureRound(
          image,
          selected,
          isEvenRound ? [official, variant] : [variant, official],
        );
        samples.push(...added);
        if (options.samples)
          appendFileSync(options.samples, added.map((sample) => `${JSON.stringify(sample)}\n`).join(''));
      }
});

const isComparison = [baseline, 'toolkit'].every((name) => samples.some(({ variant }) => variant === name));
if (options.write && isComparison) writeSection('throughput', 'varying', headers, formatRows(samples));
else console.log(formatTable(headers, formatRows(samples)));
