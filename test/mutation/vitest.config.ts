// Configures the tests that Stryker runs against each mutant.
import { defineConfig } from 'vitest/config';
import all from '../../vitest.config.ts';
import { safetyModules } from './modules.ts';

// With its own `testFiles` option, Stryker activates a mutant too late for code that runs during an import.
const include = [...(safetyModules[process.env.ZK_TEST_MUTATED_MODULE ?? '']?.tests ?? [])];

export default defineConfig({
  root: process.cwd(),
  define: all.define ?? {},
  test: { include, isolate: false, unstubEnvs: true, testTimeout: 60_000 },
});
