// In which order tests get the mistakes: the cheapest way first, so that the costly ones get few.
import type { Trial } from './runner.ts';
import { findNoticed } from './search.ts';
import type { Trials } from './trials.ts';

export interface Subject {
  readonly id: number;
  /** The test files that can notice this mistake. */
  readonly tests: readonly string[];
}

const hourMs = 3_600_000;
/** It waits for sockets for seconds while it is loaded, and repeats its other cases inside tests. */
const slowToLoad = 'test/golden/problems.test.ts';

/** The ids of the mistakes that no test notices. Throws if a test fails without a mistake. */
export async function findSurvivors(
  subjects: readonly Subject[],
  trials: Trials,
  withSlowTests: boolean,
): Promise<ReadonlySet<number>> {
  const open = new Set(subjects.map(({ id }) => id));
  const close = (test: string, noticed: readonly number[]) => {
    for (const id of noticed) open.delete(id);
    console.error(`${test} notices ${noticed.length}, ${open.size} are left`);
  };
  const openFor = (test: string, ids: readonly number[]) =>
    subjects.flatMap(({ id, tests }) => (open.has(id) && tests.includes(test) && ids.includes(id) ? id : []));
  const repeatTests = async (test: string, inTests: Trial['inTests'], longestMs: number) => {
    const { hasFailed, findings, durationMs } = await trials.run(
      test,
      { throughout: [], inTests, longestMs },
      hourMs,
    );
    if (hasFailed || !findings) throw new Error(`${test} fails without a mistake`);
    close(test, findings.noticed);
    return { test, durationMs, ...findings };
  };

  const kinds = withSlowTests ? ['unit', 'golden', 'property'] : ['unit', 'golden'];
  const tests = [...new Set(subjects.flatMap((subject) => subject.tests))];
  const runs = [];
  for (const kind of kinds)
    for (const test of tests.filter((each) => each.startsWith(`test/${kind}/`)))
      runs.push(await repeatTests(test, apart(open), 200));

  for (const { test, durationMs, inFile, inLongTests } of runs.toSorted(
    (one, other) => one.durationMs - other.durationMs,
  )) {
    const long = openFor(test, inLongTests);
    if (long.length > 0) await repeatTests(test, [long], withSlowTests ? 60_000 : 1_000);
    if (test === slowToLoad && !withSlowTests) continue;
    const noticed = await findNoticed(openFor(test, inFile), async (throughout) => {
      const trial = { throughout, inTests: [], longestMs: 0 };
      const { hasFailed, findings } = await trials.run(test, trial, 20_000 + 3 * durationMs);
      return { hasFailed, reached: new Set(findings?.inFile ?? throughout) };
    });
    close(test, noticed);
  }
  return open;
}

/** In groups without neighbours, because a mistake can hide the effect of one in the same function. */
function apart(ids: Iterable<number>): Trial['inTests'] {
  return [...Map.groupBy(ids, (_, place) => place % 7).values()];
}
