// Ends a run with the machine-readable line "N passed, N failed", and fails a CI run that skipped tests.
import { writeFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';

export class PlainLineReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()]);
    const setupErrors = suites.filter((suite) => suite.errors().length > 0).length;
    const counts = { passed: 0, failed: unhandledErrors.length + setupErrors, skipped: 0 };
    for (const test of modules.flatMap((module) => [...module.children.allTests()])) {
      const { state } = test.result();
      if (state === 'skipped' && !maySkip()) {
        console.error(`skipped in CI: ${test.module.relativeModuleId} > ${test.fullName}`);
        counts.failed += 1;
        process.exitCode = 1;
      } else counts[state === 'pending' ? 'failed' : state] += 1;
    }
    // At exit, so that the line follows the default reporter's summary and reflects a failed global setup.
    process.on('exit', (code) => {
      const failed = Math.max(counts.failed, code === 0 ? 0 : 1);
      const skipped = counts.skipped > 0 ? `, ${counts.skipped} skipped` : '';
      const line = `${counts.passed} passed, ${failed} failed${skipped}\n`;
      // .ci/run adds up the tiers.
      if (process.env.ZK_TEST_RESULT_FILE) writeFileSync(process.env.ZK_TEST_RESULT_FILE, line);
      else process.stdout.write(line);
    });
  }
}

/** `npm test` must pass without root, even in CI. */
function maySkip(): boolean {
  return !process.env.CI || (process.env.npm_lifecycle_event === 'test' && process.getuid?.() !== 0);
}
