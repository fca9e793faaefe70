// One project per directory of test/. The scripts in package.json group the projects into tiers.
import { defineConfig } from 'vitest/config';
import { PlainLineReporter } from './test/support/plain-line-reporter.ts';
import { quickGoEnvironment } from './test/support/process/quick-start.ts';
import { ProgressReporter } from './test/support/progress-reporter.ts';
import { currentPart, filesOutside } from './test/support/rotation.ts';
import { LongFilesFirst } from './test/support/sequencer.ts';

// Projects in the same group run concurrently, and groups run in order. Numbering starts at 1 because vitest runs
// single-worker projects of group 0 last.
const project = (name: string, group: number, options = {}) => ({
  extends: true as const,
  test: {
    name,
    include: [`test/${name}/**/*.test.ts`],
    exclude: currentPart ? [...filesOutside(currentPart)] : [],
    sequence: { groupOrder: group },
    ...options,
  },
});
// Node runs these files itself and loads each module once per worker instead of once per file. A test must
// therefore restore any global state that it changes.
const native = {
  isolate: false,
  unstubEnvs: true,
  setupFiles: 'test/support/capture-output.ts',
  experimental: { viteModuleRunner: false, nodeLoader: false },
};
const cleanEnvironment = 'test/support/clean-environment.ts';
const quick = { ...native, setupFiles: [cleanEnvironment, native.setupFiles] };
const withServers = { maxWorkers: 2, testTimeout: 180_000, hookTimeout: 180_000 };
const kubernetesTools = 'test/support/kubernetes/kubernetes-tools.ts';
const serverTools = 'test/support/server/server-tools.ts';

// `npm test` has hundreds of short files, so it prints a count instead of a line for each.
const isQuickTier = process.env.npm_lifecycle_event === 'test';

export const projects = [
  project('unit', 1, quick),
  project('golden', 1, quick),
  project('property', 1, quick),
  project('kubernetes', 1, { globalSetup: kubernetesTools, env: quickGoEnvironment }),
  // These tests have deadlines, so they do not share the CPU with the property tests.
  project('program', 2, { setupFiles: cleanEnvironment, globalSetup: 'test/support/default-paths.ts' }),
  // The timeout includes the first download of ZooKeeper.
  project('smoke', 2, { setupFiles: cleanEnvironment, testTimeout: 600_000 }),
  project('server', 3, { ...withServers, globalSetup: serverTools }),
  project('monitoring', 4, {
    ...withServers,
    globalSetup: [serverTools, 'test/support/monitoring/prometheus.ts'],
  }),
  project('explore', 5, native),
  project('chaos', 6, { ...withServers, globalSetup: serverTools }),
  project('container', 7, {
    ...withServers,
    // The longest tests wait for real probe periods, or replace six containers, and take about 100 seconds.
    testTimeout: 360_000,
    globalSetup: [serverTools, 'test/support/container/container-setup.ts', kubernetesTools],
  }),
  project('applications', 8, {
    maxWorkers: 1,
    globalSetup: serverTools,
    testTimeout: 300_000,
    // The setup includes the first download of the application.
    hookTimeout: 600_000,
    expect: { poll: { timeout: 90_000, interval: 250 } },
  }),
];

export default defineConfig({
  // Defined by the build.
  define: {
    TOOLKIT_VERSION: JSON.stringify('1.2.3'),
    DEFAULT_MIRROR: JSON.stringify(''),
    PINO: JSON.stringify('pino'),
  },
  test: {
    maxWorkers: '100%',
    sequence: { sequencer: LongFilesFirst },
    testTimeout: 60_000,
    hookTimeout: 60_000,
    reporters: [
      ...(isQuickTier ? ['minimal', new ProgressReporter()] : ['default']),
      new PlainLineReporter(),
    ],
    projects,
  },
});
