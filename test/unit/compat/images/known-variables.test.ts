import { describe, expect, it } from 'vitest';
import { unknownVariables } from '../../../../src/compat/images/known-variables.ts';

describe('unknownVariables: misspelled names', () => {
  it.each([
    ['ZK_TICKTIME', '2000', 'ZK_TICK_TIME'],
    ['ZK_REPLICA', '3', 'ZK_REPLICAS'],
    ['ZK_CLINT_PORT', '2190', 'ZK_CLIENT_PORT'],
    ['ZK_HEAP_SIZE_FIEL', '/run/heap', 'ZK_HEAP_SIZE_FILE'],
    ['ZOO_PROT', '2181', 'ZK_CLIENT_PORT'],
    ['ZOO_MYID', '1', 'ZK_MY_ID'],
    ['ZOOKEEPER_SERVERID', '1', 'ZK_MY_ID'],
    ['ZOO_MY_ID_FILE', '/run/id', 'ZK_MY_ID_FILE'],
  ])('reports %s=%s and suggests %s', (name, value, suggestion) => {
    expect(unknownVariables({ [name]: value })).toEqual([
      expect.objectContaining({
        id: 'unknown-variable',
        severity: 'warning',
        subject: name,
        fix: `use ${suggestion} instead`,
      }),
    ]);
  });

  it.each([
    ['bitnami', 'ZOO_LOG_LEVEL'],
    ['confluent', 'ZK_LOG_LEVEL'],
    ['official', 'ZK_LOG_LEVEL'],
  ] as const)('suggests a name that the %s dialect reads', (dialect, suggestion) => {
    expect(unknownVariables({ ZOOKEEPER_LOG_LEVEL: 'WARN' }, dialect)).toMatchObject([
      { fix: `use ${suggestion} instead` },
    ]);
  });

  it('suggests removal if no known name is similar', () => {
    expect(unknownVariables({ ZK_QQQQQQQQQQ: '1' })).toMatchObject([
      { id: 'unknown-variable', fix: expect.stringContaining('remove it') },
    ]);
  });
});

describe('unknownVariables: known names', () => {
  it.each([
    ['a setting', { ZK_TICK_TIME: '2000' }],
    ['the NAME_FILE form of a setting', { ZK_TICK_TIME_FILE: '/run/tick' }],
    ['an alias', { ZOOKEEPER_HOME: '/opt/zookeeper' }],
    ['a variable that zkEnv.sh reads for clients', { ZK_CLIENT_HEAP: '256' }],
    ['a variable with another prefix', { ZKX: '1', ZOOX: '1' }],
    ['variables of other images', { ZOO_MY_ID: '1', ZOO_SERVER_ID_FILE: '/run/id', ZOO_CFG_snapCount: '9' }],
    ['a service link for the Service zookeeper-client', { ZOOKEEPER_CLIENT_PORT: 'tcp://10.0.0.1:2181' }],
    [
      'the variables that Kubernetes injects for the Service zk-cs',
      {
        ZK_CS_SERVICE_HOST: '10.0.0.1',
        ZK_CS_SERVICE_PORT: '2181',
        ZK_CS_SERVICE_PORT_CLIENT: '2181',
        ZK_CS_PORT: 'tcp://10.0.0.1:2181',
        ZK_CS_PORT_2181_TCP: 'tcp://10.0.0.1:2181',
        ZK_CS_PORT_2181_TCP_PROTO: 'tcp',
        ZK_CS_PORT_2181_TCP_PORT: '2181',
        ZK_CS_PORT_2181_TCP_ADDR: '10.0.0.1',
      },
    ],
  ])('accepts %s', (_title, environment) => {
    expect(unknownVariables(environment)).toEqual([]);
  });
});

it('unknownVariables matches known prefixes and suffixes only at the ends of a name', () => {
  expect(unknownVariables({ KAFKA_ZOOKEEPER_CONNECT: 'a', ZK_SERVICE_HOSTS: undefined })).toMatchObject([
    { subject: 'ZK_SERVICE_HOSTS' },
  ]);
});

it.each([
  ['ZK_SERVER_ID', undefined, 'ZK_MY_ID'],
  ['ZK_SERVER_ID', 'bitnami', 'ZOO_SERVER_ID'],
  ['ZK_PORT', undefined, 'ZK_CLIENT_PORT'],
] as const)("recognizes another image's name in %s with the dialect %s", (name, dialect, suggestion) => {
  expect(unknownVariables({ [name]: '1' }, dialect)).toMatchObject([{ fix: `use ${suggestion} instead` }]);
});

it.each([
  ['ZOOKEEPER_HEAP_OPTS', 'use KAFKA_HEAP_OPTS instead'],
  ['ZOOKEEPER_SASL_ENABLED', expect.stringContaining('configure TLS or authentication')],
  ['ZOO_SSL_QUORUM_ENABLE', expect.stringContaining('configure TLS or authentication')],
  ['ZOOKEEPER_MAX_CLIENT_CONNECTIONS', 'use ZOOKEEPER_MAX_CLIENT_CNXNS instead'],
])('suggests only a related replacement for %s', (name, fix) => {
  expect(unknownVariables({ [name]: '1' }, 'confluent')).toMatchObject([{ fix }]);
});

it.each([
  ['ZOOKEEPER_SNAP_RETAIN_COUNT', 'confluent', 'use ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT instead'],
  ['ZOO_ADMIN_PORT_NUMBER', 'bitnami', 'use ZOO_ADMIN_SERVER_PORT_NUMBER instead'],
  ['ZK_SECURE_PORT', undefined, 'use ZK_SECURE_CLIENT_PORT instead'],
  ['ZOOKEEPER_SERVES', 'confluent', 'use ZOOKEEPER_SERVERS instead'],
  ['ZOO_TLS_QUORUM_AUTH', 'bitnami', 'configure TLS or authentication'],
] as const)(
  'prefers an effective name with all words of %s, except for a one-letter typo',
  (name, dialect, fix) => {
    expect(unknownVariables({ [name]: '5' }, dialect)[0]?.fix).toContain(fix);
  },
);
