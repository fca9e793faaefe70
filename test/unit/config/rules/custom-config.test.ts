import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildCustomConfigServer } from '../../../support/fixtures/dialects.ts';
import { findRuleProblems } from '../../../support/fixtures/rules.ts';

const customConfig = { path: '/conf/zoo.cfg', text: '' };

describe('rules with a user-supplied zoo.cfg', () => {
  it('skips rules about generated files', () => {
    const environment = { ZK_METRICS_PORT: '7000' };
    expect(findRuleProblems(environment, { version: '3.5.10' })).toHaveLength(1);
    expect(findRuleProblems(environment, { version: '3.5.10', customConfig })).toEqual([]);
  });

  it('points errors to the file and drops warnings', () => {
    const environment = { ZK_CLIENT_PORT: '2181', ZK_METRICS_PORT: '2181', ZK_SNAP_RETAIN_COUNT: '1' };
    expect(findRuleProblems(environment).map(({ id }) => id)).toEqual([
      'snapshots-below-minimum',
      'ports-collide',
    ]);
    const problems = findRuleProblems(environment, { customConfig });
    expect(problems).toMatchObject([{ id: 'ports-collide', fix: expect.stringContaining('/conf/zoo.cfg') }]);
  });

  it.each([
    ['heap-exceeds-limit', { ZK_HEAP_SIZE: '2g' }],
    ['initial-heap-exceeds-maximum', { ZK_JVM_FLAGS: '-Xms2g' }],
    ['setting-without-effect', { ZK_RESTORE_TO_TIME: '2026-01-01T00:00:00Z' }],
    ['join-conflicts', { ZK_JOIN_SERVERS: 'server.11=old:2888:3888' }],
  ])('keeps the fix of %s, which the file cannot correct', (id, environment) => {
    const problems = findRuleProblems(environment, { memoryLimitBytes: 1024 ** 3, customConfig });
    expect(problems).toMatchObject([{ id, fix: expect.not.stringContaining(customConfig.path) }]);
  });

  it('leaves rules about the machine unchanged', () => {
    const environment = { ZK_USER: 'kafka' };
    const problems = findRuleProblems(environment, { uid: 0, customConfig });
    expect(problems).toMatchObject([{ id: 'unknown-user' }]);
    expect(problems).toEqual(findRuleProblems(environment, { uid: 0 }));
  });
});

it.each([
  ['/logs', 'set ZK_LOG_DIR'],
  ['/conf', 'move /conf/zoo.cfg'],
])('advises moving the other files out of dataLogDir=%s', (directory, advice) => {
  const server = buildCustomConfigServer(
    { ZOO_MY_ID: '1' },
    `clientPort=2181\ndataDir=/data\ndataLogDir=${directory}`,
  );
  expect(buildPlan(server).problems.find(({ id }) => id === 'data-folder-shared')?.fix).toContain(advice);
});

it.each([
  ['secureClientPort=2181', false],
  ['admin.serverPort=2181', false],
  ['clientPort=2181\nsecureClientPort=2181', true],
  ['server.1=localhost:2888:3888;2181\nsecureClientPort=2181', true],
])('reports a collision only with a client port that the file sets: %j', (lines, collides) => {
  const server = buildCustomConfigServer({ ZOO_MY_ID: '1' }, `dataDir=/data\n${lines}`);
  expect(buildPlan(server).problems.some(({ id }) => id === 'ports-collide')).toBe(collides);
});
