// Tests how the variables of the official, Bitnami and Confluent images are parsed into settings.
import { expect, it } from 'vitest';
import { translateEnvironment } from '../../../support/fixtures/dialects.ts';

type Variables = Readonly<Record<string, string>>;

const resolveFor = (dialect: string, environment: Variables) =>
  translateEnvironment({ ZK_DIALECT: dialect, ...environment }).settings;

it.each<[string, Variables, object]>([
  ['official', {}, { confDir: '/conf', logDir: '/logs', adminPort: 8080, myId: 1 }],
  ['official', { ZOO_LOG4J_PROP: 'WARN,CONSOLE' }, { logLevel: 'WARN' }],
  ['official', { ZOO_CFG_EXTRA: 'a=b\\:c' }, { extraConfig: [['a', 'b:c']] }],
  ['official', { ZOO_4LW_COMMANDS_WHITELIST: '*' }, { commandWhitelist: '*' }],
  ['official', { ZOO_4LW_COMMANDS_WHITELIST: '\\*' }, { commandWhitelist: '*' }],
  ['official', { ZOO_CFG_EXTRA: 'clientPortAddress=stat' }, { clientPortAddress: 'stat' }],
  [
    'bitnami',
    {},
    {
      confDir: '/opt/bitnami/zookeeper/conf',
      logDir: '/opt/bitnami/zookeeper/logs',
      dataDir: '/bitnami/zookeeper/data',
      user: { uid: 1001, gid: 0 },
      adminPort: 8080,
    },
  ],
  // Bitnami treats only 1, yes and true as true.
  ['bitnami', { ZOO_LISTEN_ALLIPS_ENABLED: '01' }, { quorumListenOnAllIPs: false }],
  ['bitnami', { ZOO_ENABLE_PROMETHEUS_METRICS: 'yes' }, { metricsPort: 7000 }],
  // A single member becomes the local host, which is named "box" in these tests.
  ['bitnami', { ZOO_SERVERS: 'alone' }, { members: [{ host: 'box' }] }],
  [
    'bitnami',
    {
      ZOO_CFG_metricsProvider_httpPort: '1',
      ZOO_ENABLE_PROMETHEUS_METRICS: 'yes',
      ZOO_PROMETHEUS_METRICS_PORT_NUMBER: '2',
    },
    { metricsPort: 2 },
  ],
  ['confluent', { ZOOKEEPER_GROUPS: '1:2; 3' }, { groups: [[1, 2], [3]] }],
  [
    'confluent',
    { KAFKA_HEAP_OPTS: '-Xmx1G -Xmx2G -Xms2G -Da=-Xmx3G -Db=-Xms2G' },
    { heapSize: { text: '2G' }, jvmFlags: ['-Da=-Xmx3G', '-Db=-Xms2G'] },
  ],
  ['confluent', { KAFKA_HEAP_OPTS: '-Xmx50%' }, { jvmFlags: ['-Xmx50%'] }],
])('translates the %s variables %j to %j', (dialect, environment, values) => {
  expect(resolveFor(dialect, environment)).toMatchObject({ values, problems: [] });
});

it.each<[Variables, string]>([
  [{ ALLOW_EMPTY_PASSWORD: 'yes' }, 'adminPort'],
  [{ ZOO_ENABLE_PROMETHEUS_METRICS: 'no' }, 'metricsPort'],
])('given the Bitnami variables %j, leaves %s unset', (environment, name) => {
  expect(resolveFor('bitnami', environment).values).not.toHaveProperty(name);
});

// Columns: image, variable, invalid value, start of the syntax that the message describes ('' accepts any).
it.each([
  ['official', 'ZOO_CFG_EXTRA', '#a=b', 'key=value pairs'],
  ['official', 'ZOO_CFG_EXTRA', 'server.1=a', 'members separated by spaces'],
  ['official', 'ZOO_CFG_EXTRA', 'group.1=x', ''],
  ['official', 'ZOO_CFG_EXTRA', 'weight.1=x', ''],
  ['official', 'ZOO_STANDALONE_ENABLED', 'yes', 'true or false'],
  ['official', 'ZOO_4LW_COMMANDS_WHITELIST', 'everything', ''],
  ['official', 'ZOO_4LW_COMMANDS_WHITELIST', '\\stat', ''],
  ['bitnami', 'ZOO_SERVERS', 'a:1:2::1x,b:1:2::2', 'members separated by commas'],
  ['bitnami', 'ZOO_SERVERS', 'a,b', 'members separated by commas'],
  ['confluent', 'ZOOKEEPER_SERVERS', 'a b:1:2;c:1:2', 'members separated by semicolons'],
  ['confluent', 'ZOOKEEPER_GROUPS', '1 2', 'groups separated by semicolons'],
  ['confluent', 'ZOOKEEPER_WEIGHTS', '1 2=1', 'the weights of the ids'],
])('the %s dialect rejects %s=%s', (dialect, subject, text, expected) => {
  expect(resolveFor(dialect, { [subject]: text }).problems).toMatchObject([
    { subject, message: expect.stringContaining(`expected ${expected}`) },
  ]);
});

// The expected object holds overrides, in which `undefined` unsets a variable.
it.each<[Variables, object]>([
  [{ ZOOKEEPER_CLIENT_PORT: '2181' }, { JVMFLAGS: undefined }],
  [{ ZOO_MY_ID: '1', JVMFLAGS: '-Xmx1g' }, {}],
  [{ ZOO_HEAP_SIZE: '512', JVMFLAGS: '-Xms1g -Da=b' }, { JVMFLAGS: '-Da=b' }],
])('given %j, changes the zkServer.sh environment by %j', (environment, expected) => {
  expect(translateEnvironment(environment).translation.serverEnvironment).toStrictEqual(expected);
});

it.each([
  ['bitnami', { code: 'ENOENT' }],
  ['official', { text: '1000' }],
])('the %s dialect uses ZOO_TICK_TIME instead of a ZOO_TICK_TIME_FILE that yields %j', (dialect, file) => {
  const files = { ZOO_TICK_TIME_FILE: { path: '/run/a', ...file } };
  expect(
    translateEnvironment({ ZK_DIALECT: dialect, ZOO_TICK_TIME: '1500' }, { files }).settings.values.tickTime,
  ).toBe(1500);
});

it('records the image and the variable that identified it in the origins', () => {
  expect(translateEnvironment({ ZOO_ADMINSERVER_ENABLED: 'TRUE' }).settings.origins).toMatchObject({
    dialect: { text: 'official', displayName: 'ZOO_ADMINSERVER_ENABLED' },
    adminPort: { displayName: 'ZOO_ADMINSERVER_ENABLED' },
    tickTime: { source: 'default', image: 'official' },
  });
});

it('keeps db.autocreate as an extra line instead of setting the ensemble state', () => {
  expect(resolveFor('official', { ZOO_CFG_EXTRA: 'db.autocreate=true' })).toMatchObject({
    values: { extraConfig: [['db.autocreate', 'true']] },
    problems: [],
  });
});
