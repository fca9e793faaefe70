// Usage: npm run chaos -- --rounds 200 [--release 3.8.8] [--seed N] [--only CLASS] [--keep DIRECTORY]
//
// Injects failures and operator mistakes into ensembles of three voters, five voters, and three voters with an observer,
// while a client writes. After each round it compares all replicas and looks up every acknowledged write. It prints totals
// per fault class. The first failure ends the run with exit code 1, and --keep saves the volumes and logs.
//
// Debian's ZooKeeper 3.8.0 itself loses writes when servers crash (docs/versions.md). The class "full log volumes" needs root
// and a release that the server guard supports.
import { cpSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { formatColumns } from '../../src/base/format.ts';
import { current } from '../support/server/zookeeper-jars.ts';
import { Ensemble, type Shape } from './ensemble.ts';
import { type FaultName, faults } from './faults.ts';
import { Random } from './random.ts';

const shapes: readonly Shape[] = [
  { name: '3 voters', voters: 3, observers: 0 },
  { name: '5 voters', voters: 5, observers: 0 },
  { name: '3 voters and an observer', voters: 3, observers: 1 },
];
/** After this many rounds, a new ensemble with the next shape takes over. */
const roundsPerEnsemble = 16;

const faultNames = Object.keys(faults) as readonly FaultName[];

/** The columns of the report, in order. */
const columns = ['rounds', 'refused', 'acknowledged', 'unanswered', 'lost', 'replicas', 'differing'] as const;
type Counts = Record<(typeof columns)[number], number>;

async function main(): Promise<number> {
  const { rounds, seed, only, release, keep } = readFlags();
  const random = new Random(seed);
  const totals = new Map(only.map((name) => [name, zeroCounts()]));
  let deck: readonly FaultName[] = [];
  let isHealthy = true;
  // A signal ends the run after the current round, so that the servers are stopped and the totals are printed.
  let isInterrupted = false;
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => (isInterrupted = true));
  for (let round = 1, turn = 0; round <= rounds && isHealthy && !isInterrupted; turn++) {
    const shape = shapes[turn % shapes.length] ?? random.pick(shapes);
    await using ensemble = await Ensemble.create(shape, release);
    console.error(`${shape.name}: the server guard is ${ensemble.isGuarded ? 'active' : 'off'}`);
    const last = Math.min(rounds, round + roundsPerEnsemble - 1);
    for (; round <= last && isHealthy && !isInterrupted; round++) {
      // Drawing from a shuffled deck runs every class once before any class repeats.
      if (deck.length === 0) deck = random.shuffled(only);
      const name = random.pick(deck.slice(0, 1));
      deck = deck.slice(1);
      const label = `round ${round}, ${shape.name}, ${name}`;
      const begin = performance.now();
      try {
        const { what: description, found: counts } = await runRound(name, ensemble, random);
        const sum = totals.get(name) ?? zeroCounts();
        for (const key of columns) sum[key] += counts[key];
        isHealthy = counts.lost + counts.differing === 0;
        const seconds = Math.round((performance.now() - begin) / 1000);
        console.error(`${label}: ${description}; ${counts.acknowledged} writes in ${seconds} s`);
      } catch (error) {
        isHealthy = false;
        console.error(label, error);
      }
    }
    if (!isHealthy && keep !== undefined) {
      await ensemble.pods.killAll();
      cpSync(ensemble.pods.directory, keep, { recursive: true });
    }
  }
  printTotals(totals, seed);
  return isHealthy && !isInterrupted ? 0 : 1;
}

async function runRound(name: FaultName, ensemble: Ensemble, random: Random) {
  const before = {
    ...ensemble,
    acknowledged: ensemble.acknowledged.length,
    refused: ensemble.startupErrors.length,
  };
  // Until the first write, the volumes count as empty, and a fault would test an interrupted bootstrap instead.
  await ensemble.untilWritten(1);
  const description = await faults[name](ensemble, random);
  ensemble.startAll();
  await ensemble.untilHealthy();
  await ensemble.untilWritten(20);
  await ensemble.stopWriting();
  const { replicas, lost, differing } = await ensemble.compareReplicas();
  for (const [kind, paths] of Object.entries({ lost, differing }))
    if (paths.length > 0) console.error(`${kind}: ${paths.slice(0, 20).join(' ')}`);
  const after = tally(ensemble);
  const counts: Counts = {
    rounds: 1,
    refused: after.refused - before.refused,
    acknowledged: after.acknowledged - before.acknowledged,
    unanswered: after.unanswered - before.unanswered,
    lost: lost.length,
    replicas,
    differing: differing.length,
  };
  return { what: description, found: counts };
}

function tally({ startupErrors: refusals, acknowledged, unanswered }: Ensemble) {
  return { refused: refusals.length, acknowledged: acknowledged.length, unanswered };
}

function zeroCounts(): Counts {
  return { rounds: 0, refused: 0, acknowledged: 0, unanswered: 0, lost: 0, replicas: 0, differing: 0 };
}

function printTotals(totals: ReadonlyMap<string, Counts>, seed: number): void {
  const rows = [...totals].map(([name, counts]) => [name, ...columns.map((key) => String(counts[key]))]);
  const sums = columns.map((key) =>
    String([...totals.values()].reduce((sum, counts) => sum + counts[key], 0)),
  );
  process.stdout.write(
    `seed: ${seed}\n${formatColumns([['class', ...columns], ...rows, ['all', ...sums]])}\n`,
  );
}

function readFlags() {
  const { values } = parseArgs({
    options: {
      rounds: { type: 'string' },
      seed: { type: 'string' },
      only: { type: 'string', multiple: true },
      release: { type: 'string', default: current },
      keep: { type: 'string' },
    },
  });
  const number = (flag: 'rounds' | 'seed', fallback: number) => {
    const text = values[flag];
    if (text === undefined) return fallback;
    if (!/^[1-9]\d{0,8}$/.test(text))
      throw new Error(`--${flag}: expected a whole number from 1, got "${text}"`);
    return Number(text);
  };
  const only = (values.only ?? faultNames).map((text) => {
    const name = faultNames.find((candidate) => candidate === text);
    if (!name) throw new Error(`--only: expected ${faultNames.join(', ')}, got "${text}"`);
    return name;
  });
  const seed = number('seed', Math.floor(Math.random() * 1_000_000) + 1);
  const { release, keep } = values;
  return { rounds: number('rounds', faultNames.length), seed, only, release, keep };
}

process.exitCode = await main();
// Client sessions that could not be closed would keep the process alive.
process.exit();
