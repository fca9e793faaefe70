// Tests how variables, mounts and existing data select the data directory and the image dialect when the
// toolkit replaces the official, Bitnami or Confluent image.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { buildStorage, translateEnvironment } from '../../../support/fixtures/dialects.ts';
import { buildHost } from '../../../support/fixtures/settings.ts';

type Environment = Readonly<Record<string, string>>;
/**
 * Describes the container's storage: volumes that the operator mounted (`explicit`) or that Docker created (`anonymous`),
 * and directories with another image's data (`data`), data that the toolkit already uses (`managed`), a history without
 * data (`emptied`) or `otherFiles`.
 */
type Paths = Parameters<typeof buildStorage>[0];

const defaultDataDir = '/var/lib/zookeeper/data';
const bitnami = '/bitnami/zookeeper/data';
/** A Bitnami variable that has no effect, and that operators often copy into deployments of other images. */
const stray = { ALLOW_ANONYMOUS_LOGIN: 'yes' };
const confluent = { ZOOKEEPER_CLIENT_PORT: '2181' };

const dockerfile = readFileSync(new URL('../../../../Dockerfile', import.meta.url), 'utf8');
const compatVariables: Environment = Object.fromEntries(
  [...dockerfile.slice(dockerfile.indexOf(' AS compat')).matchAll(/(ZOO_\w+)=(\S+)/g)].map(
    ([, name, text]) => [name, text],
  ),
);

/** Resolves the settings in a container of the compat image, which defines the official image's variables. */
function resolveInCompatImage(environment: Environment, paths: Paths, host = buildHost('box', false)) {
  const storage = buildStorage({ anonymous: ['/data', '/datalog', '/var/lib/zookeeper'], ...paths });
  const { translation, settings, layoutProblems } = translateEnvironment(
    { ...compatVariables, ...environment },
    { storage, host },
  );
  const ids = [...settings.problems, ...layoutProblems].map(({ id }) => id);
  return { ...settings.values, dialectName: translation.dialectName, ids };
}

// Columns: variables, path of the volume, expected image dialect.
describe.each<readonly [Environment, string, string | undefined]>([
  [{}, '/data', 'official'],
  [{}, bitnami, 'bitnami'],
  [{}, defaultDataDir, undefined],
  [stray, '/data', 'official'],
  [stray, defaultDataDir, 'bitnami'],
  [{ ...stray, ZOO_MY_ID: '1' }, '/data', 'official'],
  [{ ...stray, ZOO_MY_ID: '1' }, bitnami, 'bitnami'],
  [{ ...stray, ...confluent }, defaultDataDir, 'confluent'],
  [{ ...confluent, ZOOKEEPER_TICK_TIME: '2000' }, '/data', 'official'],
  [{ ZOO_MY_ID: '2' }, defaultDataDir, 'official'],
  // Variables that have an effect are still applied.
  [{ ZOOKEEPER_CLIENT_PORT: '32181' }, '/data', 'confluent'],
  [{ ...confluent, KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas' }, '/data', 'confluent'],
  [{ ZOO_SERVER_ID: '1', ZOO_SERVERS: 'a:2888:3888,b:2888:3888' }, '/data', 'bitnami'],
])('a container with the variables %j and a volume at %s', (environment, dataDir, dialectName) => {
  it.each<readonly [string, Paths]>([
    ['uses the volume if it is empty', { explicit: [dataDir] }],
    ["uses the volume if it is anonymous and has the previous image's data", { data: [dataDir] }],
    ['keeps the volume after a restart', { explicit: [dataDir], managed: [dataDir] }],
  ])('%s', (_title, paths) => {
    expect(resolveInCompatImage(environment, paths)).toMatchObject({ dataDir, dialectName, ids: [] });
  });
});

// Columns: title, variables, storage, expected settings and problem IDs.
it.each<readonly [string, Environment, Paths, Partial<ReturnType<typeof resolveInCompatImage>>]>([
  [
    'applies variables that several images share',
    { ZOO_TICK_TIME: '500' },
    {},
    { dataDir: '/data', tickTime: 500 },
  ],
  [
    'ignores a stray variable of another image',
    { ...stray, ZOO_MY_ID: '2' },
    {},
    { dialectName: 'official', myId: 2 },
  ],
  ['treats transaction logs as data', stray, { data: ['/datalog'] }, { dataDir: '/data' }],
  [
    'prefers existing data to a mount',
    {},
    { managed: [defaultDataDir], explicit: ['/data'] },
    { dataDir: defaultDataDir, ids: ['data-not-on-volume'] },
  ],
  [
    'chooses between mounts by the variables',
    stray,
    { explicit: ['/data', '/bitnami'] },
    { dataDir: bitnami },
  ],
  [
    'skips a mount with unrelated files',
    stray,
    { explicit: ['/data'], otherFiles: ['/data'] },
    { dataDir: bitnami, ids: [] },
  ],
  [
    'rejects two copies of the data',
    stray,
    { data: ['/data', bitnami] },
    { ids: ['data-directory-ambiguous'] },
  ],
  [
    'keeps the copy that the server already uses',
    stray,
    { data: [bitnami], managed: ['/data'] },
    { dataDir: '/data', ids: ['unused-data-directory'] },
  ],
  [
    'prefers ZOO_DATA_DIR to a mount',
    { ZOO_MY_ID: '2', ZOO_DATA_DIR: '/zk' },
    { explicit: ['/zk', defaultDataDir] },
    { dataDir: '/zk' },
  ],
  [
    'keeps the default log directory if ZK_DATA_DIR is set',
    { ZK_DATA_DIR: '/zk' },
    {},
    { dataLogDir: '/var/lib/zookeeper/log' },
  ],
  [
    'never ignores a member list',
    { ZOO_MY_ID: '2', ZOOKEEPER_SERVERS: 'a:1:2;b:1:2' },
    { data: ['/data'] },
    { ids: ['dialect-ambiguous'] },
  ],
  [
    'ignores the inherited ZOO_DATA_LOG_DIR for Bitnami',
    stray,
    { data: [bitnami], explicit: ['/datalog'] },
    { dataLogDir: bitnami },
  ],
  [
    'uses a persistent /datalog for a new Bitnami server',
    stray,
    { explicit: ['/bitnami', '/datalog'] },
    { dataLogDir: '/datalog' },
  ],
  ...(['tmpfs', 'emptyDir'] as const).map(
    (scratch) =>
      [
        `skips /datalog on ${scratch} for a new Bitnami server on a persistent volume`,
        stray,
        { explicit: ['/bitnami'], [scratch]: ['/datalog'] },
        { dataLogDir: bitnami },
      ] as const,
  ),
  ...(
    [
      ['skips a tmpfs at /datalog for a new server', {}, '/zk'],
      ['skips a tmpfs at /datalog after a restart', { managed: ['/zk'] }, '/zk'],
      ["keeps a tmpfs at /datalog for another image's data", { data: ['/zk'] }, '/datalog'],
    ] as const
  ).map(
    ([title, paths, dataLogDir]) =>
      [
        `${title} in ZOO_DATA_DIR`,
        { ...stray, ZOO_DATA_DIR: '/zk' },
        { explicit: ['/zk'], tmpfs: ['/datalog'], ...paths },
        { dataDir: '/zk', dataLogDir },
      ] as const,
  ),
  [
    'uses /datalog on a tmpfs for a temporary Bitnami server',
    stray,
    { tmpfs: ['/bitnami', '/datalog'] },
    { dataLogDir: '/datalog' },
  ],
  [
    'keeps existing logs in /datalog for Bitnami',
    stray,
    { data: [bitnami, '/datalog'] },
    { dataLogDir: '/datalog', ids: [] },
  ],
  [
    "warns that Confluent's volumes may not be attached",
    confluent,
    {},
    { ids: ['confluent-volumes-not-attached'] },
  ],
])('%s', (_title, environment, paths, expected) => {
  expect(resolveInCompatImage(environment, paths)).toMatchObject(expected);
});

describe("a volume under the confluent target's anonymous volumes", () => {
  const logDir = '/var/lib/zookeeper/log';
  const hidden = { anonymous: [defaultDataDir, logDir, '/data'], explicit: ['/var/lib/zookeeper'] };
  it.each<readonly [string, Environment, Paths, readonly string[]]>([
    ['stops a new server', confluent, {}, ['volume-hidden']],
    ["stops a new server with another image's directory", { ZOO_MY_ID: '1' }, {}, ['volume-hidden']],
    ['lets a server with snapshots start', confluent, { data: [defaultDataDir] }, ['data-not-on-volume']],
    ['lets a server with only logs start', confluent, { data: [logDir] }, ['data-not-on-volume']],
    [
      'lets a server start that has run in this container',
      confluent,
      { emptied: [defaultDataDir] },
      ['data-not-on-volume'],
    ],
    [
      'lets a server on another volume start',
      { ZOO_MY_ID: '1' },
      { explicit: ['/var/lib/zookeeper', '/data'] },
      [],
    ],
    [
      'lets a temporary server start',
      confluent,
      { explicit: [], tmpfs: ['/var/lib/zookeeper'] },
      ['data-not-on-volume'],
    ],
  ])('%s', (_title, environment, paths, ids) => {
    expect(resolveInCompatImage(environment, { ...hidden, ...paths }).ids).toEqual(ids);
  });
});

it.each<readonly [Environment, number, number]>([
  [{}, 5, 2],
  [stray, 10, 5],
  [{ ...stray, ZOO_INIT_LIMIT: '5', ZOO_SYNC_LIMIT: '2' }, 5, 2],
])('tells the variables %j from the limits that the Dockerfile sets', (environment, initLimit, syncLimit) => {
  expect(resolveInCompatImage(environment, {})).toMatchObject({ initLimit, syncLimit, ids: [] });
});

describe.each([{}, stray])('ZOO_DATA_DIR with a Bitnami mount and the variables %j', (variables) => {
  const custom = '/bitnami/zookeeper/zk';
  const both = [bitnami, custom];
  const sameLogDir = { ZOO_DATA_LOG_DIR: custom };
  // Columns: title, variables, storage, expected data directory and problem IDs.
  it.each<readonly [string, Environment, Paths, string, readonly string[]]>([
    ['applies to a new server', {}, {}, custom, []],
    ['applies if it has the data', {}, { data: [custom] }, custom, []],
    [
      'applies if it has the data, even without a volume',
      { ZOO_DATA_DIR: '/zk' },
      { data: ['/zk'] },
      '/zk',
      ['data-not-on-volume'],
    ],
    [
      'applies after a restart, despite a stale copy',
      {},
      { managed: [custom], data: [bitnami] },
      custom,
      ['unused-data-directory'],
    ],
    [
      "applies if Bitnami's directory has its logs",
      { ZOO_DATA_LOG_DIR: bitnami },
      { managed: both },
      custom,
      [],
    ],
    ["is ignored if it is the official image's default", { ZOO_DATA_DIR: '/data/' }, {}, bitnami, []],
    ['is ignored if it has no volume', { ZOO_DATA_DIR: '/zk' }, {}, bitnami, []],
    ['is ignored if ZK_DIALECT names Bitnami', { ZK_DIALECT: 'bitnami' }, {}, bitnami, []],
    ["is ignored if Bitnami's directory has the data", {}, { data: [bitnami] }, bitnami, []],
    [
      "is ignored if the server has run on Bitnami's directory",
      {},
      { managed: [bitnami], data: [custom] },
      bitnami,
      ['unused-data-directory'],
    ],
    ['is ignored if the server has kept only its logs there', sameLogDir, { managed: both }, bitnami, []],
    ['is rejected if both have data', {}, { data: both }, bitnami, ['data-directory-ambiguous']],
    [
      'is rejected if both have data, even as the log directory',
      sameLogDir,
      { data: both },
      bitnami,
      ['data-directory-ambiguous'],
    ],
  ])('%s', (_title, environment, paths, dataDir, ids) => {
    expect(
      resolveInCompatImage(
        { ...variables, ZOO_DATA_DIR: custom, ...environment },
        { explicit: ['/bitnami/zookeeper'], ...paths },
      ),
    ).toMatchObject({ dataDir, dataLogDir: environment.ZOO_DATA_LOG_DIR ?? dataDir, ids });
  });
});

// The first two pods belong to a Deployment, and the others to a StatefulSet.
it.each([
  ['zookeeper-6d4cf56db6-x7k2p', defaultDataDir, 'official'],
  ['zookeeper-6d4cf56db6-24567', '/data', 'official'],
  ['zk-0', '/data', 'official'],
  ['zk-0', defaultDataDir, undefined],
  ['zk-1', '/data', undefined],
])('pod %s, with no variables and a volume at %s, gets the image dialect %s', (name, path, dialectName) => {
  expect(resolveInCompatImage({}, { explicit: [path] }, buildHost(name, true)).dialectName).toBe(dialectName);
});

it('keeps the default configuration directory if only the volume comes from another image', () => {
  const { values } = translateEnvironment({}, { storage: buildStorage({ data: ['/data'] }) }).settings;
  expect(values).toMatchObject({ dataDir: '/data', confDir: '/opt/zookeeper/conf' });
});
