// Runs a test file inside a worker of vitest, and switches the mistakes of instrument.ts on and off.
import { setTimeout } from 'node:timers/promises';
import { inject, type RunnerTestCase, type RunnerTestFile, TestRunner } from 'vitest';
import { type Attempt, findNoticed } from './search.ts';

export interface Trial {
  /** Made from before the file is loaded to its end. */
  readonly throughout: readonly number[];
  /** Made while a test that reaches them runs again; those of different groups never together. */
  readonly inTests: readonly (readonly number[])[];
  /** A test that takes longer does not run again. */
  readonly longestMs: number;
}

export interface Findings {
  readonly noticed: number[];
  /** Reached by tests that take too long. */
  readonly inLongTests: number[];
  /** Reached outside of tests, or by a test that cannot run twice: only a run of the whole file can notice them. */
  readonly inFile: number[];
}

declare module 'vitest' {
  interface ProvidedContext {
    trial: Trial;
  }
  interface TaskMeta {
    findings?: Findings;
  }
}

const { throughout, inTests, longestMs } = inject('trial');
const open = new Set(inTests.flat());
const findings: Findings = { noticed: [], inLongTests: [], inFile: [] };
const outside = { made: new Set(throughout), reached: new Set<number>(), steps: 0, mostSteps: Infinity };
let current = outside;

Object.assign(globalThis, {
  makesMistake(id: number): boolean {
    current.reached.add(id);
    // No timeout of a test ends a loop.
    if (++current.steps > current.mostSteps) throw new Error('a mistake has made an endless loop');
    return current.made.has(id);
  },
});

// biome-ignore lint/style/noDefaultExport: vitest loads a runner that way
export default class MistakeRunner extends TestRunner {
  async runTask(test: RunnerTestCase): Promise<void> {
    if (throughout.length > 0) return TestRunner.getTestFn(test)();
    const start = performance.now();
    const { hasFailed, reached, steps } = await this.#attempt(test, [], Infinity);
    if (hasFailed) throw new Error('fails without a mistake');
    const isReached = (id: number) => open.has(id) && reached.has(id);
    const ids = [...reached].filter(isReached);
    if (performance.now() - start > longestMs) return void findings.inLongTests.push(...ids);
    const attempt = (made: readonly number[]) => this.#attempt(test, made, 100_000 + 100 * steps);
    const noticed = [];
    for (const group of inTests) noticed.push(...(await findNoticed(group.filter(isReached), attempt)));
    if (noticed.length > 0 && (await attempt([])).hasFailed) return void findings.inFile.push(...ids);
    for (const id of noticed) open.delete(id);
    findings.noticed.push(...noticed);
  }

  override async onAfterRunSuite(suite: RunnerTestFile): Promise<void> {
    if (suite === suite.file)
      suite.meta.findings = { ...findings, inFile: [...findings.inFile, ...outside.reached] };
    await super.onAfterRunSuite(suite);
  }

  async #attempt(
    test: RunnerTestCase,
    ids: readonly number[],
    mostSteps: number,
  ): Promise<Attempt & { steps: number }> {
    this.onBeforeTryTask(test, { retry: 0, repeats: 0 });
    current = { made: new Set(ids), reached: new Set(), steps: 0, mostSteps };
    try {
      const passed = Promise.resolve(TestRunner.getTestFn(test)()).then(() => false);
      // A mistake can make a test wait for what never comes.
      const late = ids.length > 0 ? [setTimeout(10 * longestMs, true, { ref: false })] : [];
      const hasFailed = await Promise.race([passed, ...late]);
      return { ...current, hasFailed };
    } catch {
      return { ...current, hasFailed: true };
    } finally {
      current = outside;
    }
  }
}
