// Tests the report of each setting's value, where the value comes from, and which file it is written to.

import { describe, expect, it } from 'vitest';
import { explainSettings, formatExplanations } from '../../../src/server/explain.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { settingEntries } from '../../../src/settings/table.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';
import { buildHost, buildServer, type ServerOverrides } from '../../support/fixtures/settings.ts';
import { data, historyOf, servers } from '../../support/fixtures/volume.ts';

const environment = {
  ZK_REPLICAS: '3',
  ZK_TICK_TIME: '3000',
  ZK_EXTRA_CONFIG: 'ssl.keyStore.password=hunter2\nsnapCount=1000',
};
const server = buildServer(environment, buildHost('zk-1.zk.svc'), {
  memoryLimitBytes: 1024 ** 3,
  version: '3.9.4',
});
const explained = explainSettings(server, buildPlan(server).derived);

describe('explainSettings', () => {
  it('lists every setting once, in the order of the settings table', () => {
    expect(explained.map(({ setting }) => setting)).toEqual(settingEntries.map(([, { env }]) => env));
  });

  it.each([
    [
      'a configured value',
      'ZK_TICK_TIME',
      { value: '3000', from: 'ZK_TICK_TIME', file: 'zoo.cfg', key: 'tickTime' },
    ],
    ['a default value', 'ZK_INIT_LIMIT', { value: '10', from: 'default' }],
    [
      'a default that is a multiple of another setting',
      'ZK_MIN_SESSION_TIMEOUT',
      { value: '6000', from: 'default (2 x ZK_TICK_TIME)' },
    ],
    [
      'a default that is a share of the memory limit',
      'ZK_HEAP_SIZE',
      { value: '614m', from: 'default (60% or 2G)', file: 'java.env' },
    ],
    ['a value derived from the hostname', 'ZK_MY_ID', { value: '2', from: 'the host name' }],
    ['a value derived from the jars', 'ZK_VERSION', { value: '3.9.4', from: 'the jars' }],
    ['an unset value', 'ZK_METRICS_PORT', { value: null, from: null, key: 'metricsProvider.httpPort' }],
    [
      'a value with a hidden secret',
      'ZK_EXTRA_CONFIG',
      { value: 'ssl.keyStore.password=[hidden]\nsnapCount=1000' },
    ],
  ])('explains %s', (_what, setting, expected) => {
    expect(explained.find((entry) => entry.setting === setting)).toMatchObject(expected);
  });

  // In `kept` mode, a static ensemble keeps the member list that ZooKeeper stored while it was dynamic.
  it.each(['dynamic', 'kept'] as const)(
    'places the ports in the dynamic configuration file in %s mode',
    (mode) => {
      const entries = explainSettings({ settings: server.settings, mode }, {});
      const entryFor = (setting: string) => entries.find((entry) => entry.setting === setting);
      const file = 'file of dynamicConfigFile';
      expect(entryFor('ZK_CLIENT_PORT')).toMatchObject({ file, key: 'server.N, port behind the semicolon' });
      expect(entryFor('ZK_SERVER_PORT')).toMatchObject({ file, key: 'server.N, first port' });
      expect(entryFor('ZK_TICK_TIME')).toMatchObject({ file: 'zoo.cfg', key: 'tickTime' });
    },
  );

  const logsOnly = { ...emptyVolume, hasTransactionLogs: true, isReplayComplete: true };
  const served = { ...emptyVolume, ...data, history: historyOf(servers(3)) };
  const auto = { ZK_MEMBERSHIP: 'auto' };

  it.each<
    [
      name: string,
      environment: Record<string, string>,
      overrides: ServerOverrides,
      value: string | null,
      from: string | null,
    ]
  >([
    ['ZK_QUORUM_PASSWORD', { ZK_QUORUM_PASSWORD: 'hunter2' }, {}, '[hidden]', 'ZK_QUORUM_PASSWORD'],
    ['ZK_MIN_SESSION_TIMEOUT', { ZK_MIN_SESSION_TIMEOUT: '5000' }, {}, '5000', 'ZK_MIN_SESSION_TIMEOUT'],
    ['ZK_SECURE_CLIENT_PORT', { ZK_TLS_DIR: '/tls' }, {}, '2281', 'default (2281 with ZK_TLS_DIR)'],
    ['ZK_SNAPSHOT_TRUST_EMPTY', {}, {}, null, null],
    ['ZK_SNAPSHOT_TRUST_EMPTY', {}, { volume: logsOnly }, 'true', 'the transaction logs'],
    ['ZK_MEMBERSHIP', {}, {}, 'static', 'default'],
    ['ZK_MEMBERSHIP', auto, {}, 'dynamic', 'ZK_MEMBERSHIP (the other servers, or a bootstrap)'],
    ['ZK_MEMBERSHIP', auto, { volume: served }, 'static', 'ZK_MEMBERSHIP (the volume)'],
    ['ZK_MEMBERSHIP', auto, { volume: { ...emptyVolume, ...data } }, 'static', 'ZK_MEMBERSHIP (the volume)'],
    ['ZK_MEMBERSHIP', { ZK_MEMBERSHIP: 'Auto' }, { volume: served }, 'static', 'ZK_MEMBERSHIP (the volume)'],
    ['ZK_MY_ID', { ZK_HOST_NAME: 'zk.zk', ZK_POD_INDEX: '2' }, {}, '3', 'ZK_POD_INDEX'],
    ['ZK_MY_ID', { ZK_SERVERS: 'a:1:2 b:1:2 c:1:2', ZK_POD_INDEX: '0' }, {}, '1', 'ZK_POD_INDEX'],
    ['ZK_MY_ID', { ZK_POD_INDEX: '0' }, {}, '1', 'the host name'],
    ['ZK_MY_ID', { ZK_MY_ID: '1' }, {}, '1', 'ZK_MY_ID'],
    ['ZK_MY_ID', { ZK_SERVERS: 'a:1:2 0.0.0.0:1:2 c:1:2' }, {}, '2', 'the wildcard'],
    ['ZK_DOMAIN', {}, {}, 'zk', 'the host name'],
    ['ZK_DOMAIN', { ZK_DOMAIN: 'lan' }, {}, 'lan', 'ZK_DOMAIN'],
    ['ZK_DOMAIN', { ZK_HOST_NAME: 'a-0' }, {}, null, null],
    ['ZK_VERSION', {}, {}, null, null],
    ['ZK_VERSION', { ZK_VERSION: '3.8.4' }, {}, '3.8.4', 'ZK_VERSION'],
    ['ZK_CLASS_ARCHIVE', {}, {}, 'not used', 'default (none found)'],
    ['ZK_CLASS_ARCHIVE', { ZK_CLASS_ARCHIVE: 'off' }, {}, 'off', 'ZK_CLASS_ARCHIVE'],
    ['ZK_HEAP_SIZE', { ZK_HEAP_SIZE: '1G' }, {}, '1G', 'ZK_HEAP_SIZE'],
  ])('reports the value and source of %s with %j (%#)', (name, environment, overrides, value, from) => {
    const server = buildServer({ ZK_REPLICAS: '3', ...environment }, buildHost('zk-0.zk'), overrides);
    const entries = explainSettings(server, buildPlan(server).derived);
    expect(entries.find(({ setting }) => setting === name)).toMatchObject({ value, from });
  });

  it('attributes static membership to the other settings if they rule out dynamic', () => {
    const server = buildServer({ ZK_REPLICAS: '3', ...auto }, buildHost('zk-0.zk'), { version: '3.5.10' });
    expect(buildPlan(server).derived.membership).toEqual({ value: 'static', from: 'the other settings' });
  });
});

describe('formatExplanations', () => {
  it('prints one aligned row per setting', () => {
    const lines = formatExplanations(explained).trimEnd().split('\n');
    expect(lines).toHaveLength(settingEntries.length + 1);
    // Every row has the two-space gap directly before the position of the `from` header.
    const column = lines[0]?.indexOf('from') ?? 0;
    expect(lines.slice(1).map((line) => line.slice(column - 2, column))).toEqual(
      settingEntries.map(() => '  '),
    );
  });

  it.each([
    /^ZK_CLIENT_PORT .* zoo\.cfg: clientPort$/m,
    /^ZK_HEAP_SIZE .* java\.env: -Xmx/m,
    /^ZK_VERSION .* -$/m,
  ])('shows the destination of a setting: %s', (line) => {
    expect(formatExplanations(explained)).toMatch(line);
  });
});
