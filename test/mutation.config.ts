// The Vitest projects that Stryker runs against each mutant: those that import the source rather than the bundles.
import { defineConfig } from 'vitest/config';
import all from '../vitest.config.ts';

export default defineConfig({
  define: all.define ?? {},
  test: { include: ['test/{unit,golden}/**/*.test.ts'], testTimeout: 60_000 },
});
