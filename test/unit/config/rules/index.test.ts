// Runs the configuration rules on a server that is, by default, the first of three pods. cases.ts has one failing and one
// passing case for each rule; the edge cases are here. `list(...)` sets ZK_SERVERS, whose members have the form
// HOST:SERVER_PORT:ELECTION_PORT[:ROLE][;CLIENT_PORT]. In ZK_GROUPS, spaces separate groups and colons separate IDs.
import { describe, expect, it } from 'vitest';
import { findEntry } from '../../../../src/base/problem-reference.ts';
import { checkRules, type rules } from '../../../../src/config/rules/index.ts';
import { findRuleProblems, type RuleOverrides } from '../../../support/fixtures/rules.ts';
import { buildHost, buildServer } from '../../../support/fixtures/settings.ts';
import { list, ruleCases } from './cases.ts';

const gibibyte = 1024 ** 3;
const table = Object.entries(ruleCases).map(([id, ruleCase]) => ({
  id: id as keyof typeof rules,
  ...ruleCase,
}));

describe('every rule', () => {
  it.each(table)('reports $id for its failing case', ({ id, failing, machine, subject }) => {
    const problems = findRuleProblems(failing, machine).filter((problem) => problem.id === id);
    expect(problems).toMatchObject([{ id, severity: findEntry(id)?.severity, subject }]);
  });

  it.each(table)('does not report $id for its passing case', ({ id, passing, machine, passingMachine }) => {
    const problems = findRuleProblems(passing, passingMachine ?? machine);
    expect(problems.filter((problem) => problem.id === id)).toEqual([]);
  });

  it('accepts the defaults', () => {
    expect(findRuleProblems({}, { memoryLimitBytes: gibibyte })).toEqual([]);
    expect(findRuleProblems({}, { sharesDevice: false })).toEqual([]);
  });
});

describe('rule edge cases', () => {
  it.each<[title: string, environment: Readonly<Record<string, string>>, id: string, subject: string]>([
    [
      'a listed member with the same server and election port',
      list('a:2888:2888', 'b:1:2'),
      'ports-collide',
      'ZK_SERVERS',
    ],
    [
      'a secure port that equals the election port',
      { ZK_SECURE_CLIENT_PORT: '3888' },
      'ports-collide',
      'ZK_ELECTION_PORT',
    ],
    [
      'a whitelist without srvr',
      { ZK_4LW_COMMANDS_WHITELIST: 'ruok' },
      'probe-words-missing',
      'ZK_4LW_COMMANDS_WHITELIST',
    ],
    [
      'transaction logs in the log directory',
      { ZK_DATA_LOG_DIR: '/var/log/zookeeper' },
      'data-folder-shared',
      'ZK_DATA_LOG_DIR',
    ],
    ['a list with only observers', list('a:1:2:observer', 'b:1:2:observer'), 'no-voters', 'ZK_SERVERS'],
    [
      'one voter and one observer',
      { ZK_REPLICAS: '2', ZK_OBSERVERS: '1' },
      'one-voter-with-observers',
      'ZK_OBSERVERS',
    ],
    [
      'one voter and one observer in a list',
      list('a:1:2', 'b:1:2:observer'),
      'one-voter-with-observers',
      'ZK_SERVERS',
    ],
    [
      'an offset that pushes an ID out of range',
      { ZK_REPLICAS: '200', ZK_ID_OFFSET: '100' },
      'id-out-of-range',
      'ZK_REPLICAS',
    ],
    [
      'a maximum session timeout below the default minimum',
      { ZK_MAX_SESSION_TIMEOUT: '3999' },
      'session-timeouts-reversed',
      'ZK_MAX_SESSION_TIMEOUT',
    ],
    [
      'an empty key store',
      { ZK_SECURE_CLIENT_PORT: '2281', ZK_EXTRA_CONFIG: 'ssl.keyStore.location=' },
      'secure-port-without-key-store',
      'ZK_SECURE_CLIENT_PORT',
    ],
    [
      'dynamic membership with skipACL in a JVM flag',
      { ZK_MEMBERSHIP: 'dynamic', ZK_JVM_FLAGS: '-Dzookeeper.skipACL=yes' },
      'dynamic-with-skip-acl',
      'ZK_JVM_FLAGS',
    ],
    [
      'dynamic membership with weights but no groups',
      { ZK_MEMBERSHIP: 'dynamic', ZK_WEIGHTS: '1=2' },
      'dynamic-with-groups',
      'ZK_WEIGHTS',
    ],
  ])('reports %s', (_title, environment, id, subject) => {
    expect(findRuleProblems(environment).filter((problem) => problem.id === id)).toMatchObject([{ subject }]);
  });

  it.each<[title: string, environment: Readonly<Record<string, string>>, ids: readonly string[]]>([
    ['reports only no-voters if every member is an observer', { ZK_OBSERVERS: '3' }, ['no-voters']],
    ['accepts an even number of voters in groups', { ZK_REPLICAS: '4', ZK_GROUPS: '1:2:3:4' }, []],
    [
      'rejects one voter with observers if standaloneEnabled=true',
      { ZK_OBSERVERS: '2', ZK_EXTRA_CONFIG: 'standaloneEnabled=true' },
      ['one-voter-with-observers'],
    ],
    [
      'reports equal server and election ports once for all replicas',
      { ZK_SERVER_PORT: '3000', ZK_ELECTION_PORT: '3000' },
      ['ports-collide'],
    ],
    ...['0.0.0.0', '::', '127.0.0.1', '::1', 'localhost'].map(
      (address): [string, Record<string, string>, []] => [
        `accepts the client address ${address} with dynamic membership`,
        { ZK_MEMBERSHIP: 'dynamic', ZK_CLIENT_PORT_ADDRESS: address },
        [],
      ],
    ),
    [
      'does not mistake 10.127.0.1 for a loopback address',
      { ZK_MEMBERSHIP: 'dynamic', ZK_CLIENT_PORT_ADDRESS: '10.127.0.1' },
      ['dynamic-client-address'],
    ],
    [
      'accepts a client address with TLS, because the plaintext port stays on loopback',
      { ZK_MEMBERSHIP: 'dynamic', ZK_CLIENT_PORT_ADDRESS: '192.0.2.1', ZK_TLS_DIR: '/tls' },
      [],
    ],
    [
      'accepts unrelated extra keys with dynamic membership',
      { ZK_MEMBERSHIP: 'dynamic', ZK_EXTRA_CONFIG: 'metricsProvider.note=a' },
      [],
    ],
    [
      'finds reconfigEnabled in any letter case and on any line',
      { ZK_EXTRA_CONFIG: 'metricsProvider.note=a\nreconfigEnabled=TRUE' },
      ['reconfig-enabled'],
    ],
    [
      'ignores the ports of other members',
      { ...list('a:2181:3888;2182', 'b:2888:3888;2181', 'c:2888:3888'), ZK_MY_ID: '2' },
      [],
    ],
    [
      'accepts one voter with observers under dynamic membership',
      { ZK_MEMBERSHIP: 'dynamic', ZK_OBSERVERS: '2' },
      [],
    ],
    [
      'finds standaloneEnabled in any letter case and on any line',
      { ZK_OBSERVERS: '2', ZK_EXTRA_CONFIG: 'metricsProvider.note=a\nstandaloneEnabled=FALSE' },
      [],
    ],
    [
      'does not mistake another false key for standaloneEnabled',
      { ZK_OBSERVERS: '2', ZK_EXTRA_CONFIG: 'metricsProvider.note=false' },
      ['one-voter-with-observers'],
    ],
    ['rejects a voter without a group', { ZK_GROUPS: '1:2' }, ['groups-differ-from-voters']],
    ['rejects a group with an unknown ID', { ZK_GROUPS: '1:2:3:4' }, ['groups-differ-from-voters']],
    ['accepts groups with weights', { ZK_GROUPS: '1:2 3', ZK_WEIGHTS: '3=2' }, []],
    ['warns only once about two voters', { ZK_REPLICAS: '2' }, ['two-voters']],
    [
      'accepts a passphrase with only one certificate directory',
      { ZK_QUORUM_TLS_DIR: '/tls', ZK_TLS_PASSPHRASE: 'secret' },
      [],
    ],
    [
      'accepts hostname verification without FIPS mode',
      { ZK_QUORUM_TLS_DIR: '/tls', ZK_QUORUM_TLS_NAMES: 'check' },
      [],
    ],
    [
      'does not mistake another ssl key for a key store',
      { ZK_SECURE_CLIENT_PORT: '2281', ZK_EXTRA_CONFIG: 'ssl.protocol=TLSv1.3' },
      ['secure-port-without-key-store'],
    ],
    ...['ZK_SERVER_PORT', 'ZK_ELECTION_PORT', 'ZK_ADMIN_PORT', 'ZK_METRICS_PORT'].map(
      (env): [string, Record<string, string>, string[]] => [
        `rejects ${env} on the client port`,
        { [env]: '2181' },
        ['ports-collide'],
      ],
    ),
  ])('%s', (_title, environment, ids) => {
    expect(findRuleProblems(environment).map(({ id }) => id)).toEqual(ids);
  });

  it('lets a standalone server use the peer ports for other purposes', () => {
    expect(findRuleProblems({ ZK_REPLICAS: '1', ZK_METRICS_PORT: '2888' })).toEqual([]);
  });

  it.each<[source: string, environment: Readonly<Record<string, string>>, machine: RuleOverrides]>([
    ['ZK_JVM_FLAGS', { ZK_JVM_FLAGS: '-Dzookeeper.ssl.keyStore.location=/store.p12' }, {}],
    ['JVMFLAGS', {}, { jvmEnvironment: { JVMFLAGS: '-Dzookeeper.ssl.keyStore.location=/store.p12' } }],
    [
      'SERVER_JVMFLAGS',
      {},
      { jvmEnvironment: { SERVER_JVMFLAGS: '-Da=b -Dzookeeper.ssl.keyStore.location=/store.p12' } },
    ],
    ['a supplier class', { ZK_EXTRA_CONFIG: 'ssl.context.supplier.class=org.example.Supplier' }, {}],
  ])('accepts a secure port with a key store from %s', (_source, environment, machine) => {
    expect(findRuleProblems({ ZK_SECURE_CLIENT_PORT: '2281', ...environment }, machine)).toEqual([]);
  });

  it.each([
    ['more than the limit', '-Xmx2G', 'heap-exceeds-limit'],
    ['near the limit', '-Xmx1000m', 'heap-near-limit'],
  ])('reports a heap in JVMFLAGS that is %s', (_title, flag, id) => {
    const machine = { jvmEnvironment: { JVMFLAGS: flag }, memoryLimitBytes: gibibyte };
    expect(findRuleProblems({}, machine)).toMatchObject([{ id, subject: 'JVMFLAGS' }]);
  });

  it('accepts a purge interval above 596 hours before ZooKeeper 3.10', () => {
    expect(findRuleProblems({ ZK_PURGE_INTERVAL: '597' }, { version: '3.9.5' })).toEqual([]);
  });

  it('only warns about a heap that equals the memory limit', () => {
    const problems = findRuleProblems({ ZK_HEAP_SIZE: '1024m' }, { memoryLimitBytes: gibibyte });
    expect(problems.map(({ id }) => id)).toEqual(['heap-near-limit']);
  });

  it('checks the heap in JVMFLAGS rather than the overridden setting', () => {
    const machine = { jvmEnvironment: { JVMFLAGS: '-Xmx512m' }, memoryLimitBytes: gibibyte };
    expect(findRuleProblems({ ZK_HEAP_SIZE: '4G' }, machine).map(({ id }) => id)).toEqual([
      'heap-given-twice',
    ]);
  });
});

describe('checkRules', () => {
  it('skips a rule that reads an invalid setting', () => {
    expect(findRuleProblems({ ZK_SYNC_LIMIT: 'many', ZK_INIT_LIMIT: '1' })).toEqual([]);
  });

  it('skips only the ensemble and heap rules if neither was resolved', () => {
    const environment = { ZK_REPLICAS: '2', ZK_HEAP_SIZE: '4G', ZK_PURGE_INTERVAL: '0' };
    const server = buildServer(environment, buildHost('zk-0'), { memoryLimitBytes: gibibyte });
    const problems = checkRules(server, undefined, undefined);
    expect(problems.map(({ id }) => id)).toEqual(['purging-disabled']);
  });

  it.each([
    ['an explicit value', { ZK_SYNC_LIMIT: '11', ZK_INIT_LIMIT: '7' }, 'ZK_INIT_LIMIT=7;'],
    ['a default value', { ZK_SYNC_LIMIT: '11' }, 'ZK_INIT_LIMIT=10 (default);'],
  ])('shows %s in the message', (_title, environment, expected) => {
    expect(findRuleProblems(environment)[0]?.message).toContain(`ZK_SYNC_LIMIT=11 is more than ${expected}`);
  });

  it.each([
    ['true', []],
    ['false', ['dynamic-with-super-user']],
  ])('checks DigestAuthenticationProvider.enabled=%s with dynamic membership', (value, ids) => {
    const environment = {
      ZK_MEMBERSHIP: 'dynamic',
      ZK_EXTRA_CONFIG: `DigestAuthenticationProvider.enabled=${value}`,
    };
    expect(findRuleProblems(environment).map(({ id }) => id)).toEqual(ids);
  });

  it.each([
    [
      'hostname verification that was disabled explicitly',
      { ZK_QUORUM_TLS_DIR: '/tls', ZK_QUORUM_TLS_NAMES: 'ignore' },
    ],
    [
      'a collision with the default of an invalid port setting',
      { ZK_CLIENT_PORT: 'x', ZK_ADMIN_PORT: '2181' },
    ],
  ])('does not report %s', (_title, environment) => {
    expect(findRuleProblems(environment)).toEqual([]);
  });

  it.each([
    ['zk-0:2181:3888', 'the server port in ZK_SERVERS'],
    ['zk-0:2888:2181', 'the election port in ZK_SERVERS'],
    ['zk-0:2888:3888;2181;2281', 'ZK_SECURE_CLIENT_PORT is not set'],
  ])('names the conflicting port in %s', (member, expected) => {
    expect(findRuleProblems({ ZK_SERVERS: `${member} b:1:2 c:1:2` })[0]?.message).toContain(expected);
  });

  it.each([
    [{ ZK_SECURE_CLIENT_PORT: '2281' }, '-Dzookeeper.ssl.keyStore.location=/a'],
    [{ ZK_REQUIRE_AUTH: 'x509' }, '-Dzookeeper.authProvider.1=a.X509AuthenticationProvider'],
    [
      { ZK_REQUIRE_AUTH: 'sasl' },
      '-Dzookeeper.authProvider.1=a.SASLAuthenticationProvider -Djava.security.auth.login.config=/a',
    ],
  ])('accepts %j with JAVA_TOOL_OPTIONS=%s', (environment, flags) => {
    expect(findRuleProblems(environment, { jvmEnvironment: { JAVA_TOOL_OPTIONS: flags } })).toEqual([]);
  });

  it('blames the tick if the default sync limit is too long', () => {
    expect(findRuleProblems({ ZK_TICK_TIME: '15000' })[0]?.fix).toContain('unset ZK_TICK_TIME');
  });

  it('suggests observers in a list that has too many voters', () => {
    const members = Array.from({ length: 9 }, (_, ordinal) => `zk-${ordinal}:2888:3888`);
    expect(findRuleProblems(list(...members))[0]?.fix).toContain(':observer in ZK_SERVERS');
  });

  it('names FIPS mode if it disables hostname verification', () => {
    const environment = { ZK_QUORUM_TLS_DIR: '/tls', ZK_EXTRA_CONFIG: 'fips-mode=true' };
    expect(findRuleProblems(environment, { version: '3.9.5' })[0]?.fix).toContain('remove fips-mode=true');
  });

  it('reports reconfigEnabled only as a managed key with dynamic membership', () => {
    const environment = { ZK_MEMBERSHIP: 'dynamic', ZK_EXTRA_CONFIG: 'reconfigEnabled=true' };
    expect(findRuleProblems(environment)).toMatchObject([{ id: 'dynamic-managed-key' }]);
  });

  it('accepts a whitelist without srvr if ZooKeeper always allows that command', () => {
    const environment = { ZK_4LW_COMMANDS_WHITELIST: 'mntr,conf,ruok' };
    expect(findRuleProblems(environment, { version: '3.5.10' })).toEqual([]);
  });

  it('suggests a heap size that causes no warning', () => {
    const machine = { memoryLimitBytes: 1000 * 1024 ** 2 };
    const fix = findRuleProblems({ ZK_HEAP_SIZE: '2g' }, machine)[0]?.fix;
    const size = fix?.match(/\d+m/)?.[0] ?? '';
    expect(size).toBe('850m');
    expect(findRuleProblems({ ZK_HEAP_SIZE: size }, machine)).toEqual([]);
  });

  it('skips the password rules while any password setting is invalid', () => {
    const environment = {
      ZK_QUORUM_PASSWORD: 'a',
      ZK_JVM_FLAGS: '-Djava.security.auth.login.config=/a -Dzookeeper.fips-mode=true',
    };
    expect(findRuleProblems(environment)).toMatchObject([
      { id: 'login-file-given-twice' },
      { id: 'fips-mode-refuses-passwords' },
    ]);
    expect(findRuleProblems({ ...environment, ZK_SASL_USERS: 'no colon' })).toEqual([]);
  });
});
