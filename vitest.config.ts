import { defineConfig } from 'vitest/config';
import { PlainLineReporter } from './test/support/plain-line-reporter.ts';

// One project for each kind of test. Projects of one group run at the same time, groups one after the other: from 1 on,
// because vitest puts what has one worker and the group 0 last.
const kind = (name: string, group: number, options = {}) => ({
  extends: true as const,
  test: { name, include: [`test/${name}/**/*.test.ts`], sequence: { groupOrder: group }, ...options },
});
// What starts JVMs, with deadlines. Servers wait more than they compute, so two files at a time, on any machine; faults
// leave no time over.
const alone = { maxWorkers: 1, testTimeout: 180_000, hookTimeout: 180_000 };
const withServers = { ...alone, maxWorkers: 2 };
const kubernetesTools = 'test/support/kubernetes/kubernetes-tools.ts';

/** Every test file of test/ belongs to one of these. */
export const projects = [
  // A busy machine takes ten times as long for the tests of many random inputs, and for making keys.
  kind('unit', 1, { testTimeout: 60_000 }),
  kind('golden', 1, { testTimeout: 60_000 }),
  kind('property', 1, { testTimeout: 60_000 }),
  kind('kubernetes', 1, { testTimeout: 60_000, globalSetup: kubernetesTools }),
  // In parallel with each other only: the properties would use the CPU time that their deadlines count on.
  kind('program', 2, { testTimeout: 60_000 }),
  kind('server', 3, withServers),
  kind('monitoring', 4, { ...withServers, globalSetup: 'test/support/monitoring/prometheus.ts' }),
  kind('chaos', 5, alone),
  kind('container', 6, {
    ...withServers,
    globalSetup: ['test/support/container/container-setup.ts', kubernetesTools],
  }),
];

// For developers whose machine can run no Docker engine.
const hasContainers = process.env.CI !== undefined || process.env.ZK_TEST_CONTAINERS !== 'off';
if (!hasContainers) console.warn('without the container tests: ZK_TEST_CONTAINERS=off');

export default defineConfig({
  // Defined by the build.
  define: {
    TOOLKIT_VERSION: JSON.stringify('1.2.3'),
    DEFAULT_MIRROR: JSON.stringify(''),
    PINO: JSON.stringify('pino'),
  },
  test: {
    maxWorkers: '100%',
    reporters: ['default', new PlainLineReporter()],
    projects: projects.filter(({ test }) => hasContainers || test.name !== 'container'),
  },
});
