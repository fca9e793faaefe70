import { describe, expect, it } from 'vitest';
import { fileControlledSettings } from '../../../../src/compat/custom-config/conflicts.ts';
import { strictModeError } from '../../../../src/server/report.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { settingsTable } from '../../../../src/settings/table.ts';
import { parseProperties } from '../../../../src/zookeeper/zoo-cfg.ts';
import { buildCustomConfigServer } from '../../../support/fixtures/dialects.ts';
import { findRuleProblems } from '../../../support/fixtures/rules.ts';
import { buildSettings } from '../../../support/fixtures/settings.ts';

const customConfig = { path: '/conf/zoo.cfg', text: '' };

describe('rules with a user-supplied zoo.cfg', () => {
  it('skips rules about generated files', () => {
    const environment = { ZK_METRICS_PORT: '7000' };
    expect(findRuleProblems(environment, { version: '3.5.10' })).toHaveLength(1);
    expect(findRuleProblems(environment, { version: '3.5.10', customConfig })).toEqual([]);
  });

  it.each([
    ['heap-exceeds-limit', { ZK_HEAP_SIZE: '2g' }],
    ['initial-heap-exceeds-maximum', { ZK_JVM_FLAGS: '-Xms2g' }],
    ['setting-without-effect', { ZK_RESTORE_TO_TIME: '2026-01-01T00:00:00Z' }],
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

describe('a problem with a user-supplied zoo.cfg', () => {
  const servers = (count: number, suffix = ''): string =>
    Array.from({ length: count }, (_, index) => `server.${index + 1}=zk${index + 1}:2888:3888${suffix}`).join(
      '\n',
    );
  const three = servers(3);
  const rejectedVariables = [...fileControlledSettings].map((name) => settingsTable[name].env);

  function findProblems(lines: string, variables = {}, options = {}) {
    const text = `dataDir=/data\nclientPort=2181\ninitLimit=10\nsyncLimit=5\nautopurge.purgeInterval=1\n${lines}`;
    const server = buildCustomConfigServer({ ZK_MY_ID: '1', ...variables }, text, {
      version: '3.10.0',
      ...options,
    });
    const machine = { memoryLimitBytes: 1024 ** 3, snapshotBytes: lines.includes('#large') ? 1024 ** 3 : 0 };
    return buildPlan({ ...server, ...machine, sharesDevice: true }).problems;
  }

  // Columns: ID, zoo.cfg lines, what the fix names, variables.
  it.each<[string, string, string?, Record<string, string>?]>([
    ['session-timeouts-reversed', 'minSessionTimeout=90000'],
    ['session-shorter-than-two-ticks', 'minSessionTimeout=1\nmaxSessionTimeout=2'],
    ['sync-limit-exceeds-init-limit', `${three}\nsyncLimit=11`],
    ['init-limit-too-short', `${three}\n#large`],
    ['sync-limit-too-long', `${three}\ninitLimit=99\nsyncLimit=99`],
    ['snapshots-below-minimum', 'autopurge.snapRetainCount=1'],
    ['purge-interval-too-long', 'autopurge.purgeInterval=600'],
    ['shared-device', ''],
    ['all-words-allowed', '4lw.commands.whitelist=*'],
    ['probe-words-missing', '4lw.commands.whitelist=stat', 'add ruok to'],
    ['probe-words-missing', `${three}\n4lw.commands.whitelist=ruok`, 'add conf, envi to'],
    ['secure-port-without-key-store', 'secureClientPort=2281'],
    ['sasl-provider-without-jaas', 'authProvider.sasl=a.SASLAuthenticationProvider', 'ZK_JVM_FLAGS'],
    ['ports-collide', 'secureClientPort=2181\nssl.keyStore.location=/a'],
    ['client-port-differs-from-list', servers(3, ';2182')],
    ['id-out-of-range', `${servers(2)}\nserver.256=c:1:2`],
    ['duplicate-address', `${servers(2)}\nserver.3=zk2:2888:3999`],
    ['wildcard-of-other-member', `${servers(2)}\nserver.3=0.0.0.0:1:2`],
    ['no-voters', servers(3, ':observer')],
    ['one-voter-with-observers', `${servers(1)}\nserver.2=b:1:2:observer`],
    ['groups-differ-from-voters', `${three}\ngroup.1=1:2`],
    ['weight-without-group', `${three}\nweight.1=2`],
    ['group-without-weight', `${three}\ngroup.1=1:2\ngroup.2=3\nweight.3=0`],
    ['two-voters', servers(2)],
    ['even-voters', servers(4)],
    ['many-voters', servers(9)],
    ['heap-near-limit', '', 'ZK_HEAP_SIZE', { JVMFLAGS: '-Xmx1g' }],
    ['heap-given-twice', '', 'JVMFLAGS', { JVMFLAGS: '-Xmx300m', ZK_HEAP_SIZE: '200m' }],
  ])('is reported as %s, with a fix that applies, and passes ZK_STRICT', (id, lines, named, variables) => {
    const problems = findProblems(lines, variables).filter((problem) => problem.id === id);
    expect(problems).toMatchObject([{ fix: expect.stringContaining(named ?? customConfig.path) }]);
    const proposed = problems[0]?.fix.match(/ZK_\w+/g) ?? [];
    expect(rejectedVariables.filter((name) => proposed.some((text) => text === name))).toEqual([]);
    const warnings = problems.filter(({ severity }) => severity === 'warning');
    expect(strictModeError(buildSettings({ ZK_STRICT: 'true' }), warnings)).toBeUndefined();
  });

  it.each([
    ['a sound ensemble', three],
    ['an ensemble that allows reconfig', `${three}\nreconfigEnabled=true`],
    ["a single server's unused limits", 'syncLimit=99\n4lw.commands.whitelist=ruok\n#large'],
  ])('is not reported for %s', (_title, lines) => {
    expect(findProblems(lines).filter(({ severity }) => severity !== 'note')).toEqual([]);
  });

  it('points to the dynamic configuration file for the members', () => {
    const dynamic = { path: '/conf/members', entries: parseProperties(servers(2)) };
    const problems = findProblems('dynamicConfigFile=/conf/members', {}, { dynamic });
    expect(problems.find(({ id }) => id === 'two-voters')?.fix).toContain('/conf/members');
  });

  it('says that joining another ensemble needs a generated file', () => {
    const problems = findProblems('', { ZK_JOIN_SERVERS: 'server.11=old:2888:3888' });
    expect(problems.find(({ id }) => id === 'join-conflicts')?.fix).toMatch(/^replace \/conf\/zoo\.cfg/);
  });
});
