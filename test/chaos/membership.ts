// Usage: node test/chaos/membership.ts [--release 3.8.8] [--rounds 200] [--seed 1] [--keep DIRECTORY]
//
// Scales an ensemble at random under a write load. Meanwhile, servers crash, freeze, drop packets, suffer one-way partitions
// and lose their volumes; helpers and leaving servers are killed; and the API server sometimes replies incorrectly.
// After each round the members must be the desired members. No epoch may have two leaders, and at the end every server must
// have every acknowledged write. Needs root and iptables.
import { cpSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { current } from '../support/server/zookeeper-jars.ts';
import { Random } from './random.ts';
import { ScaledEnsemble } from './scaled-ensemble.ts';

export interface Run {
  readonly release: string;
  readonly rounds: number;
  readonly seed: number;
  /** The directory that receives the volumes and logs if the run fails. */
  readonly keep?: string | undefined;
}

/** Runs the rounds, and returns the event counts by name. */
export async function runRounds(
  { release, rounds, seed, keep }: Run,
  print: (text: string) => void,
): Promise<Readonly<Record<string, number>>> {
  const random = new Random(seed);
  await using ensemble = await ScaledEnsemble.create(release, random);
  try {
    for (let round = 1; round <= rounds; round += 1) {
      const sizes = [1, 3, 5, random.pick([2, 4])].filter((size) => size !== ensemble.set.replicas);
      await ensemble.scaleWithFaults(random.pick(sizes));
      await ensemble.settle();
      // Verification takes longer with each round, so only the last round verifies every server.
      await ensemble.verify(round === rounds ? undefined : [random.pick(ensemble.set.pods)]);
      print(`round ${round}: ${ensemble.set.replicas} members, ${ensemble.acknowledged} acknowledged writes`);
    }
  } catch (error) {
    if (keep !== undefined) cpSync(ensemble.set.ensemble.directory, keep, { recursive: true });
    throw error;
  }
  return ensemble.report();
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      release: { type: 'string', default: current },
      rounds: { type: 'string', default: '200' },
      seed: { type: 'string', default: '1' },
      keep: { type: 'string' },
    },
  });
  const { release, rounds, seed, keep } = values;
  console.log(
    JSON.stringify(
      await runRounds({ release, rounds: Number(rounds), seed: Number(seed), keep }, console.log),
    ),
  );
}
