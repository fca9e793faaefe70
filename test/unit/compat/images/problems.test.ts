// Tests the problems reported for "foreign" variables, which belong to the official, Bitnami or Confluent image.
import { describe, expect, it } from 'vitest';
import { dialects } from '../../../../src/compat/images/known-variables.ts';
import { translateEnvironment } from '../../../support/fixtures/dialects.ts';
import { errorIds } from '../../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;

const findProblems = (...args: Parameters<typeof translateEnvironment>) =>
  translateEnvironment(...args).translation.problems;
const findSubject = (id: string, ...args: Parameters<typeof translateEnvironment>) =>
  findProblems(...args).find((problem) => problem.id === id)?.subject;

describe('authentication and encryption variables', () => {
  // Every variable that enables a security feature in another image, with the value that disables it.
  const switches = dialects.flatMap(({ variables }) =>
    Object.entries(variables).flatMap(([name, variable]) =>
      variable.treatedAs === 'security switch' ? [[name, variable.offValue] as const] : [],
    ),
  );

  it.each(switches)('accepts %s=%s, the value that the fix suggests', (name, off) => {
    expect(errorIds(findProblems({ [name]: off }))).toEqual([]);
  });

  it.each([
    ['ALLOW_ANONYMOUS_LOGIN', '"yes"', 'yes'],
    ['ALLOW_ANONYMOUS_LOGIN', 'yes # dev', 'yes'],
    ['ALLOW_EMPTY_PASSWORD', 'on', 'yes'],
    ['ZOOKEEPER_SSL_QUORUM', "'false'", 'false'],
  ])('rejects %s=%s as a misspelling of %s', (name, text, off) => {
    const errors = findProblems({ [name]: text }).filter(({ severity }) => severity === 'error');
    expect(errors).toMatchObject([{ id: 'invalid-value', subject: name, fix: `${name}=${off}` }]);
  });

  it.each([{ ALLOW_ANONYMOUS_LOGIN: '"no"' }, { ZOOKEEPER_SSL_QUORUM: '"true"' }])(
    'treats %j as a request for protection',
    (environment) => {
      expect(errorIds(findProblems(environment))).toEqual(['security-not-supported']);
    },
  );

  it('rejects a NAME_FILE value with a trailing newline', () => {
    const files = { ZOO_ENABLE_QUORUM_AUTH_FILE: { path: '/run/a', text: 'yes\n' } };
    expect(errorIds(findProblems({ ZOO_ENABLE_QUORUM_AUTH_FILE: '/run/a' }, { files }))).toEqual([
      'security-not-supported',
    ]);
  });

  it.each([
    [{ ZOO_SERVERS: 'server.1=box:1:2' }, ['security-not-supported']],
    [{ ZOO_SERVERS: 'server.1=box:1:2;2181' }, []],
    [{ ZOO_SERVERS: 'server.1=box' }, []],
    [{}, []],
  ])('checks that a TLS port comes with a plaintext port: %j', (environment, ids) => {
    expect(errorIds(findProblems({ ZOO_CFG_EXTRA: 'secureClientPort=2281', ...environment }))).toEqual(ids);
  });
});

// A variable is "ignored" if its image was detected, but the variable has no effect. `undefined` means no report.
it.each<[Variables, string | undefined]>([
  [{ ZOO_SNAPCOUNT: '9', JMXPORT: '9999' }, undefined],
  [{ ZOO_MY_ID: '1', JMXPORT: '9999' }, undefined],
  [{ ZOO_SNAPCOUNT: '9', ZK_EXTRA_CONFIG: 'a=b', ZK_TICK_TIME: '1000' }, undefined],
  [{ ZOO_SERVERS: 'a:1:2' }, 'ZOO_SERVERS'],
  [{ ZOO_PROMETHEUS_METRICS_PORT_NUMBER: '7001' }, 'ZOO_PROMETHEUS_METRICS_PORT_NUMBER'],
  [{ ZOO_PORT_NUMBER: '2182', ZK_CLIENT_PORT: '2183' }, 'ZOO_PORT_NUMBER'],
  [
    { ZOO_TLS_CLIENT_KEYSTORE_FILE: '/a', ZOO_TLS_QUORUM_KEYSTORE_FILE: '/b' },
    'ZOO_TLS_CLIENT_KEYSTORE_FILE, ZOO_TLS_QUORUM_KEYSTORE_FILE',
  ],
  [
    { ZOOKEEPER_SSL_CRL: 'true', ZOOKEEPER_SSL_QUORUM_CRL: 'true' },
    'ZOOKEEPER_SSL_CRL, ZOOKEEPER_SSL_QUORUM_CRL',
  ],
])('for the variables %j, the subject of foreign-variables-ignored is %s', (environment, subject) => {
  expect(findSubject('foreign-variables-ignored', environment)).toBe(subject);
});

// A variable is "not read" if ZK_REPLICAS turns off image detection, and no ZK_ variable replaces it.
it.each<[Variables, string | undefined]>([
  [{ ZOO_DATA_DIR: '/a', ZK_DATA_DIR: '/a' }, undefined],
  [{ ZOO_ENABLE_ADMIN_SERVER: 'yes', ZK_ADMIN_PORT: '8080' }, undefined],
  [{ ZOO_HC_TIMEOUT: '5', ZK_EXTRA_CONFIG: 'a=b' }, 'ZOO_HC_TIMEOUT'],
])('for ZK_REPLICAS with %j, the subject of foreign-variables-not-read is %s', (environment, subject) => {
  expect(findSubject('foreign-variables-not-read', { ZK_REPLICAS: '1', ...environment })).toBe(subject);
});

it('reports one error for variables of two images, even with a user-supplied zoo.cfg', () => {
  const { settings, translation } = translateEnvironment(
    { ZOO_MY_ID: '1', ZOO_SERVER_ID: '1' },
    { zooCfg: { path: '/conf/zoo.cfg', entries: [] } },
  );
  expect([...settings.problems, ...translation.problems]).toMatchObject([
    { subject: 'ZOO_MY_ID', severity: 'error' },
  ]);
});

it('does not report defaults that differ from the previous image if those settings are set', () => {
  expect(
    findProblems({ ZOO_HEAP_SIZE: '512', ZOO_AUTOPURGE_INTERVAL: '2', ZK_4LW_COMMANDS_WHITELIST: '*' }),
  ).toEqual([]);
});

it('reports foreign-file-unreadable only for an unreadable file of the image', () => {
  const files = {
    ZOO_TICK_TIME_FILE: { path: '/run/a', text: '1000' },
    ZK_HEAP_SIZE_FILE: { path: '/run/b', code: 'ENOENT' },
  };
  expect(findSubject('foreign-file-unreadable', { ZK_DIALECT: 'bitnami' }, { files })).toBeUndefined();
});

it('accepts ZOOCFG for an image that does not define it', () => {
  expect(errorIds(findProblems({ ZK_DIALECT: 'bitnami', ZOOCFG: 'other.cfg' }))).toEqual([]);
});

it.each([
  ['ZOO_HEAP_SIZE_FILE', '2g', '2048'],
  ['ZOO_TLS_CLIENT_ENABLE_FILE', 'yes', 'no'],
])('advises correcting the file that %s names', (name, wrong, corrected) => {
  const findErrors = (text: string) => {
    const files = { [name]: { path: '/run/a', text } };
    const { settings, translation } = translateEnvironment({ [name]: '/run/a' }, { files });
    return [...settings.problems, ...translation.problems].filter(({ severity }) => severity === 'error');
  };
  expect(findErrors(wrong)).toMatchObject([
    { fix: expect.stringContaining(`write ${corrected} to the file`) },
  ]);
  expect(findErrors(corrected)).toEqual([]);
});

it('reports that JVMFLAGS_FILE is ignored', () => {
  const files = { JVMFLAGS_FILE: { path: '/run/a', text: '-Da=b' } };
  expect(findSubject('foreign-variables-ignored', { JVMFLAGS_FILE: '/run/a' }, { files })).toBe(
    'JVMFLAGS_FILE',
  );
});

it.each<readonly [Readonly<Record<string, string>>, string | undefined]>([
  [{ ZOO_SERVER_ID: '1' }, 'ZK_HEAP_SIZE=60% or 2G (was 1024m)'],
  [{ ZOO_SERVER_ID: '1', JVMFLAGS: '-Xmx200m' }, '-Xmx200m in JVMFLAGS sets the heap (was 1024m)'],
  [
    { ZOO_SERVER_ID: '1', SERVER_JVMFLAGS: '-Xmx200m' },
    '-Xmx200m in SERVER_JVMFLAGS sets the heap (was 1024m)',
  ],
  [{ ZOO_SERVER_ID: '1', JVMFLAGS: '-Xmx200m -Xms200m' }, undefined],
  [{ ZOO_MY_ID: '1', JVMFLAGS: '-Xmx200m' }, undefined],
  [{ ZOO_MY_ID: '1', JVMFLAGS: '-XX:MaxHeapSize=200m' }, undefined],
  [{ ZOO_MY_ID: '1', ZK_JVM_FLAGS: '-Xmx200m' }, undefined],
  [{ ZOOKEEPER_CLIENT_PORT: '2181', JVMFLAGS: '-Xmx200m' }, 'ZK_HEAP_SIZE=60% or 2G (was 512M)'],
])('states the heap that applies with %j', (environment, heap) => {
  const note = translateEnvironment(environment).translation.problems.find(
    ({ id }) => id === 'dialect-differs',
  );
  expect(note?.message.split(', ').find((change) => /heap/i.test(change))).toBe(heap);
});

it.each([
  [
    { KAFKA_OPTS: "-Dzookeeper.4lw.commands.whitelist='*'" },
    '-Dzookeeper.4lw.commands.whitelist=* in KAFKA_OPTS',
  ],
  [{ ZK_4LW_COMMANDS_WHITELIST: "'*'" }, 'set ZK_4LW_COMMANDS_WHITELIST to * '],
  [{ ZK_4LW_COMMANDS_WHITELIST: '"ruok, srvr"' }, 'set ZK_4LW_COMMANDS_WHITELIST to ruok, srvr '],
])('does not repeat the quotes of %j in the fix', (variables, fix) => {
  const { settings } = translateEnvironment({ ZOOKEEPER_CLIENT_PORT: '2181', ...variables });
  expect(settings.problems).toMatchObject([{ id: 'invalid-value', fix: expect.stringContaining(fix) }]);
});
