// Tests how variables reveal which image a deployment was written for: official, Bitnami or Confluent.
import { describe, expect, it } from 'vitest';
import { dialects } from '../../../../src/compat/images/known-variables.ts';
import { translateEnvironment } from '../../../support/fixtures/dialects.ts';

// ZOO_SERVERS in the syntax of each image.
const official = 'server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181';
const bitnami = 'zk1:2888:3888,zk2:2888:3888';

describe('image detection', () => {
  it.each([
    ['ZOO_MY_ID', { ZOO_MY_ID: '2' }, 'official'],
    ['ZOO_SERVERS with server.N entries', { ZOO_SERVERS: official }, 'official'],
    ['a value that differs from the inherited one', { ZOO_ADMINSERVER_ENABLED: 'false' }, 'official'],
    ['ZOO_SERVER_ID', { ZOO_SERVER_ID: '2' }, 'bitnami'],
    ['ZOO_SERVERS without server.N entries', { ZOO_SERVERS: bitnami }, 'bitnami'],
    ['ALLOW_ANONYMOUS_LOGIN', { ALLOW_ANONYMOUS_LOGIN: 'yes' }, 'bitnami'],
    ['a ZOO_CFG_ variable', { ZOO_CFG_globalOutstandingLimit: '2000' }, 'bitnami'],
    ['a NAME_FILE variable', { ZOO_SERVER_ID_FILE: '/run/id' }, 'bitnami'],
    ['ZOOKEEPER_CLIENT_PORT', { ZOOKEEPER_CLIENT_PORT: '2181' }, 'confluent'],
    ['ZK_DIALECT', { ZK_DIALECT: 'Bitnami', ZOO_MY_ID: '1' }, 'bitnami'],
    ['ZK_DIALECT, even if ZK_REPLICAS is set', { ZK_DIALECT: 'official', ZK_REPLICAS: '1' }, 'official'],
  ])('identifies the image from %s', (_title, environment, dialectName) => {
    expect(translateEnvironment(environment).translation.dialectName).toBe(dialectName);
  });
});

describe('without a detected image', () => {
  it.each([
    ['with ZK_REPLICAS', { ZK_REPLICAS: '3', ZOO_MY_ID: '2' }, {}],
    ['with ZK_SERVERS', { ZK_SERVERS: bitnami, ZOO_MY_ID: '2' }, {}],
    ['with ZK_MY_ID', { ZK_MY_ID: '1', ZOO_SERVERS: official }, {}],
    ['with the --servers flag', { ZOO_MY_ID: '2' }, { flags: { servers: ['3'] } }],
    ['with ZK_DIALECT=none', { ZK_DIALECT: 'none', ZOO_MY_ID: '2' }, {}],
    ['if several images share all of them', { ZOO_TICK_TIME: '3000', ZOO_INIT_LIMIT: '7' }, {}],
  ])('warns once that image variables are not read %s', (_title, environment, options) => {
    const { translation, settings } = translateEnvironment(environment, options);
    expect(translation).toMatchObject({
      dialectName: undefined,
      problems: [{ id: 'foreign-variables-not-read', severity: 'warning' }],
    });
    expect(settings.values.tickTime).toBe(2000);
  });

  it.each([
    ['no variable is set', {}],
    [
      'all variables are inherited from the official image',
      { ZOO_TICK_TIME: '2000', ZOO_DATA_DIR: '/data', ZOO_ADMINSERVER_ENABLED: 'true', ZOOCFGDIR: '/conf' },
    ],
    ['the variable is blank', { ZOO_MY_ID: ' ' }],
    [
      'the variables are service links',
      { ZOOKEEPER_CLIENT_PORT: 'tcp://10.0.0.1:2181', ZOO_PORT: 'tcp://10.0.0.2:1' },
    ],
    ['the equivalent setting is also set', { ZK_REPLICAS: '3', ZOO_TICK_TIME: '3000', ZK_TICK_TIME: '3000' }],
    ['zkServer.sh reads the variables', { ZK_REPLICAS: '3', JVMFLAGS: '-Dx=y', JMXPORT: '5555' }],
  ])('reports nothing if %s', (_title, environment) => {
    expect(translateEnvironment(environment).translation).toMatchObject({
      dialectName: undefined,
      problems: [],
    });
  });
});

describe('variables of two images', () => {
  it.each([
    [{ ZOO_MY_ID: '1', ALLOW_ANONYMOUS_LOGIN: 'yes' }],
    [{ ZOO_SERVERS: official, ZOO_SERVER_ID: '1' }],
    [{ ZOOKEEPER_SERVERS: 'server.0=a:2888:3888', ALLOW_ANONYMOUS_LOGIN: 'yes' }],
    [{ ZOO_ADMINSERVER_ENABLED: 'false', ZOO_PORT_NUMBER: '2181' }],
  ])('rejects %j and lists the variables of both images', (environment) => {
    const { settings } = translateEnvironment(environment);
    const [problem] = settings.problems;
    expect(problem).toMatchObject({ id: 'dialect-ambiguous', severity: 'error' });
    for (const name of Object.keys(environment)) expect(problem?.message).toContain(name);
  });

  it('reads the image that ZK_DIALECT selects and reports the other variables as ignored', () => {
    const { translation, settings } = translateEnvironment({
      ZK_DIALECT: 'official',
      ZOO_MY_ID: '2',
      ALLOW_ANONYMOUS_LOGIN: 'yes',
    });
    expect(settings.values.myId).toBe(2);
    expect(translation.problems).toContainEqual(
      expect.objectContaining({ id: 'foreign-variables-ignored', subject: 'ALLOW_ANONYMOUS_LOGIN' }),
    );
  });
});

it.each(dialects)(
  'identifies the $name image from each of its unique variables, apart from known exceptions',
  (dialect) => {
    // These variables do not identify an image, although only one dialect defines them.
    const notDecisive =
      /^(?:KAFKA_|ZOOCFG|ZK_SERVER_HEAP|ZOO_(?:LOG4J_PROP|CLIENT_PORT|METRICS_PROVIDER|HC_TIMEOUT))/;
    const uniqueNames = Object.keys(dialect.variables).filter(
      (name) =>
        !notDecisive.test(name) && dialects.every((other) => other === dialect || !(name in other.variables)),
    );
    expect(
      uniqueNames.filter(
        (name) => translateEnvironment({ [name]: '7' }).translation.dialectName !== dialect.name,
      ),
    ).toEqual([]);
  },
);

it.each([
  { ZOO_STANDALONE_ENABLED: 'true', ZOO_ADMINSERVER_ENABLED: 'true' },
  { ZOO_SERVERS: 'server.1=a:1:2 b:1:2' },
  { ZOO_MY_ID_FILE: '/run/id' },
  { ZOOKEEPER_SERVER_ID_FILE: '/run/id' },
  { SSL_CERT_FILE: '/run/ca' },
  { ZOO_CFG_: 'a' },
  { ZOO_MY_ID: undefined },
])('detects no image from %j', (environment) => {
  expect(translateEnvironment(environment).translation.dialectName).toBeUndefined();
});

it('reports one problem for an unreadable ZK_DIALECT_FILE', () => {
  const { settings } = translateEnvironment(
    {},
    { files: { ZK_DIALECT_FILE: { path: '/run/a', code: 'ENOENT' } } },
  );
  expect(settings.problems).toMatchObject([{ subject: 'ZK_DIALECT_FILE' }]);
});
