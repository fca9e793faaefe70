// Configures the tests that Stryker runs against each mutant. Stryker selects the files.
import { defineConfig } from 'vitest/config';
import all from '../../vitest.config.ts';

export default defineConfig({
  root: process.cwd(),
  define: all.define ?? {},
  test: { include: ['test/unit/**/*.test.ts'], isolate: false, unstubEnvs: true, testTimeout: 60_000 },
});
