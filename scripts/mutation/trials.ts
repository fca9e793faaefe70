// Runs one test file at a time on sources that differ from those on disk. They exist only in the memory of vitest.
import { createWriteStream } from 'node:fs';
import { devNull } from 'node:os';
import { resolve } from 'node:path';
import { createVitest, ForksPoolWorker } from 'vitest/node';
import type { Findings, Trial } from './runner.ts';

export interface TrialResult {
  readonly hasFailed: boolean;
  /** Undefined if the file has not run to its end. */
  readonly findings: Findings | undefined;
  readonly durationMs: number;
}

export interface Trials extends AsyncDisposable {
  run(test: string, trial: Trial, deadlineMs: number): Promise<TrialResult>;
}

/** `sources` has texts by absolute path. */
export async function startTrials(sources: ReadonlyMap<string, string>): Promise<Trials> {
  let worker: ForksPoolWorker | undefined;
  const vitest = await createVitest(
    'test',
    {
      watch: false,
      project: ['unit', 'golden', 'property'],
      reporters: [{}],
      bail: 1,
      maxWorkers: 1,
      update: 'none',
      fsModuleCache: false,
      pool: {
        name: 'forks',
        createPoolWorker(options) {
          worker = new ForksPoolWorker(options);
          return worker;
        },
      },
    },
    { plugins: [{ name: 'mistakes', enforce: 'pre', load: (path) => sources.get(path) }] },
    // What a test prints would be repeated for each mistake.
    { stdout: createWriteStream(devNull), stderr: createWriteStream(devNull) },
  );
  for (const { config } of vitest.projects) config.runner = resolve(import.meta.dirname, 'runner.ts');
  return {
    async run(test, trial, deadlineMs) {
      vitest.provide('trial', trial);
      const start = performance.now();
      const deadline = setTimeout(() => void worker?.stop(), deadlineMs);
      const { testModules } = await vitest.runTestFiles([resolve(test)]);
      clearTimeout(deadline);
      // The result has the tests of earlier runs, too.
      const own = testModules.find(({ relativeModuleId }) => relativeModuleId === test);
      return {
        hasFailed: own?.state() !== 'passed',
        findings: own?.meta().findings,
        durationMs: performance.now() - start,
      };
    },
    [Symbol.asyncDispose]: () => vitest.close(),
  };
}
