// Ends a run with the machine-readable line "N passed, N failed", and fails a CI run that skipped tests.
import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';

export class PlainLineReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()]);
    const failures = suites.filter((suite) => suite.errors().length > 0).map(nameOf);
    const counts = { passed: 0, skipped: 0 };
    for (const test of modules.flatMap((module) => [...module.children.allTests()])) {
      const { state } = test.result();
      if (state === 'passed' || (state === 'skipped' && maySkip())) counts[state] += 1;
      else failures.push(nameOf(test));
      if (state === 'skipped' && !maySkip()) {
        console.error(`skipped in CI: ${nameOf(test)}`);
        process.exitCode = 1;
      }
    }
    // At exit, so that the line follows the default reporter's summary and reflects a failed global setup.
    process.on('exit', (code) => {
      const failed = Math.max(failures.length + unhandledErrors.length, code === 0 ? 0 : 1);
      const skipped = counts.skipped > 0 ? `, ${counts.skipped} skipped` : '';
      const line = `${counts.passed} passed, ${failed} failed${skipped}\n`;
      // .ci/run adds up the tiers, and repeats the failures at the end of its output.
      const file = process.env.ZK_TEST_RESULT_FILE;
      if (file) writeFileSync(file, line + failures.map((name) => `  ${name}\n`).join(''));
      else process.stdout.write(line);
    });
  }
}

function nameOf(entity: TestModule | TestSuite | TestCase): string {
  if (entity.type === 'module') return entity.relativeModuleId;
  return `${entity.module.relativeModuleId} > ${entity.fullName}`;
}

/** `npm test` must pass without root, even in CI. */
function maySkip(): boolean {
  return !process.env.CI || (process.env.npm_lifecycle_event === 'test' && process.getuid?.() !== 0);
}
