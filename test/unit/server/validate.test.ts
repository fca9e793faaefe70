// Tests which files buildPlan plans for a server, and which problems prevent a plan. The server is zk-1, with ID 2.

import { describe, expect, it } from 'vitest';
import { buildPlan, findVolumeErrors } from '../../../src/server/validate.ts';
import { emptyVolume, type Volume } from '../../../src/volume/volume.ts';
import { buildImageServer } from '../../support/fixtures/dialects.ts';
import {
  buildHost,
  buildServer,
  errorIds,
  renderFiles,
  type ServerOverrides,
  userFiles,
} from '../../support/fixtures/settings.ts';

const three = { ZK_REPLICAS: '3' };
const pod = buildHost('zk-1.zk.default.svc.cluster.local');
const gibibyte = 1024 ** 3;

describe('buildPlan', () => {
  it.each([
    ['3.7.2', ['/opt/zookeeper/conf/log4j.properties']],
    ['3.9.4', ['/opt/zookeeper/conf/logback.xml']],
    [undefined, ['/opt/zookeeper/conf/log4j.properties', '/opt/zookeeper/conf/logback.xml']],
  ])(
    'plans zoo.cfg, the log configuration, java.env, java.security and myid for ZooKeeper %s',
    (version, logs) => {
      expect([...renderFiles(three, pod, { version }).keys()]).toEqual([
        '/opt/zookeeper/conf/zoo.cfg',
        ...logs,
        '/opt/zookeeper/conf/java.env',
        '/opt/zookeeper/conf/java.security',
        '/var/lib/zookeeper/data/myid',
      ]);
    },
  );

  it('places the files in the configured directories', () => {
    const directories = { ZK_CONF_DIR: '/conf/', ZK_DATA_DIR: '/data' };
    const paths = [...renderFiles({ ...three, ...directories }, pod, { version: '3.9.4' }).keys()];
    const names = ['zoo.cfg', 'logback.xml', 'java.env', 'java.security'];
    expect(paths).toEqual([...names.map((name) => `/conf/${name}`), '/data/myid']);
  });

  it('writes only digits and a newline to myid, because ZooKeeper does not trim it', () => {
    expect(renderFiles(three, pod).get('/var/lib/zookeeper/data/myid')).toBe('2\n');
  });

  it.each([
    ['60% of the memory limit by default', {}, gibibyte, '-Xmx614m -Xms614m'],
    ['2G without a memory limit', {}, undefined, '-Xmx2G -Xms32m'],
    ['a configured size', { ZK_HEAP_SIZE: '300m' }, gibibyte, '-Xmx300m -Xms300m'],
    ['a configured percentage', { ZK_HEAP_SIZE: '50%' }, gibibyte, '-Xmx512m -Xms512m'],
  ])('sets the heap to %s', (_what, environment, memoryLimitBytes, flags) => {
    const text = renderFiles({ ...three, ...environment }, pod, { memoryLimitBytes }).get(
      '/opt/zookeeper/conf/java.env',
    );
    expect(text).toContain(flags);
  });

  it('lists each directory once', () => {
    const server = buildServer({ ...three, ZK_DATA_DIR: '/data', ZK_DATA_LOG_DIR: '/data' }, pod);
    expect(buildPlan(server).plan?.directories).toEqual([
      '/opt/zookeeper/conf',
      '/data',
      '/var/log/zookeeper',
    ]);
  });
});

describe('buildPlan with a class archive', () => {
  // The archive is usable, because the sizes and times recorded at its creation match the current files.
  const fingerprint = {
    archive: { size: 1, seconds: 2 },
    javaRelease: '',
    jvm: { size: 3, seconds: 4 },
    jars: new Map([['lib/zookeeper-3.9.5.jar', { size: 5, seconds: 6 }]]),
  };
  const directory = '/opt/zookeeper/class-archive';
  const classArchive = {
    directory,
    manifest: { kind: 'aot-cache', recorded: fingerprint },
    current: fingerprint,
  } as const;
  const flag = `-XX:AOTCache=${directory}/classes.aot`;
  const javaEnv = (environment: Readonly<Record<string, string>>) =>
    renderFiles({ ...three, ...environment }, pod, { classArchive }).get('/opt/zookeeper/conf/java.env');

  it('puts the archive flag before the user-supplied flags', () => {
    expect(javaEnv({ ZK_JVM_FLAGS: '-Da=b' })).toContain(`${flag} -Da=b`);
    expect(buildPlan(buildServer(three, pod, { classArchive })).derived.classArchive?.value).toBe(flag);
  });

  it('omits the flag if a script may select another JVM, which might reject it', () => {
    const text = 'export JAVA_HOME=/opt/jdk-8\n';
    const files = renderFiles(three, pod, {
      classArchive,
      confFiles: userFiles({ 'zookeeper-env.sh': text }),
    });
    const lines = files.get('/opt/zookeeper/conf/java.env');
    expect(lines).toContain('SERVER_JVMFLAGS=');
    expect(lines).not.toMatch(/-XX:(?!\+ExitOnOutOfMemoryError|MaxNewSize)/);
  });

  it('omits the flag if a user-supplied flag excludes it', () => {
    expect(javaEnv({ ZK_JVM_FLAGS: '-Xshare:off' })).not.toContain(flag);
    const { derived } = buildPlan(
      buildServer({ ...three, ZK_JVM_FLAGS: '-Xshare:off' }, pod, { classArchive }),
    );
    expect(derived.classArchive).toEqual({ value: 'not used', from: 'class-archive-excluded' });
  });
});

describe('buildPlan with data and an existing myid', () => {
  it.each([
    ['accepts the matching ID', '2\n', []],
    ['accepts the matching ID without a newline', '2', []],
    ['accepts the matching ID with whitespace that ZooKeeper would reject', ' 2 \n', []],
    ['rejects the ID of another server', '3\n', ['myid-differs']],
    ['rejects an empty file', '', ['myid-differs']],
    ['rejects an ID that is not a number', 'two\n', ['myid-differs']],
  ])('%s', (_what, myId, ids) => {
    const volume = { ...emptyVolume, myId, hasValidSnapshot: true };
    const { plan, problems } = buildPlan(buildServer(three, pod, { volume }));
    expect(errorIds(problems)).toEqual(ids);
    expect(plan === undefined).toBe(ids.length > 0);
  });
});

describe('findVolumeErrors', () => {
  const logsOnly = { ...emptyVolume, myId: '2\n', hasTransactionLogs: true };
  const trust = '-Dzookeeper.snapshot.trust.empty=true';
  it.each<[what: string, overrides: ServerOverrides, ids: readonly string[]]>([
    ['an empty volume', {}, []],
    [
      'the myid of another server',
      { volume: { ...logsOnly, myId: '3\n' } },
      ['myid-differs', 'snapshots-missing'],
    ],
    ['logs without a snapshot', { volume: logsOnly }, ['snapshots-missing']],
    [
      'logs without a snapshot that a JVM flag allows',
      { volume: logsOnly, jvmEnvironment: { JVMFLAGS: trust } },
      [],
    ],
    ['an unreadable file', { unreadable: [{ path: '/data', code: 'EIO' }] }, ['volume-unreadable']],
    [
      'data in another directory',
      { otherDirectoriesWithData: [{ path: '/data' }] },
      ['data-in-other-folder'],
    ],
  ])('agrees with buildPlan for %s', (_what, overrides, ids) => {
    const server = buildServer(three, pod, { version: '3.9.4', ...overrides });
    expect(errorIds(buildPlan(server).problems)).toEqual(ids);
    expect(errorIds(findVolumeErrors(server))).toEqual(ids);
  });

  it('does not mistake an unreadable volume for an empty one when another directory has data', () => {
    const server = buildServer(three, pod, {
      unreadable: [{ path: '/var/lib/zookeeper/data', code: 'EACCES' }],
      otherDirectoriesWithData: [{ path: '/data' }],
    });
    expect(errorIds(buildPlan(server).problems)).toEqual(['volume-unreadable']);
  });
});

describe('buildPlan with invalid inputs', () => {
  it.each<[what: string, environment: Record<string, string>, version: string | undefined, id: string]>([
    [
      'a setting that needs a newer ZooKeeper',
      { ZK_METRICS_PORT: '7000' },
      '3.5.10',
      'setting-needs-newer-zookeeper',
    ],
    [
      'a heap percentage without a memory limit',
      { ZK_HEAP_SIZE: '50%' },
      undefined,
      'heap-share-without-limit',
    ],
    ['an unparsable value', { ZK_TICK_TIME: 'fast' }, undefined, 'invalid-value'],
  ])('rejects %s', (_what, environment, version, id) => {
    const { plan, problems } = buildPlan(buildServer({ ...three, ...environment }, pod, { version }));
    expect(plan).toBeUndefined();
    expect(errorIds(problems)).toEqual([id]);
  });

  it('accepts a newer setting when the version is unknown', () => {
    expect(renderFiles({ ...three, ZK_METRICS_PORT: '7000' }, pod).size).toBeGreaterThan(0);
  });

  it('reports errors in the values, host, version, heap, installation, account and volume together', () => {
    const server = buildServer(
      {
        ZK_REPLICAS: '3',
        ZK_TICK_TIME: '-1',
        ZK_METRICS_PORT: '7000',
        ZK_HEAP_SIZE: '50%',
        ZK_USER: 'kafka',
      },
      buildHost('zk-1'),
      {
        installation: { zkServer: undefined, version: '3.5.10', java: undefined, javaHome: undefined },
        uid: 0,
        unreadable: [{ path: '/var/lib/zookeeper/data/myid', code: 'EACCES' }],
      },
    );
    expect(errorIds(buildPlan(server).problems).toSorted()).toEqual([
      'domain-missing',
      'heap-share-without-limit',
      'invalid-value',
      'java-not-found',
      'setting-needs-newer-zookeeper',
      'unknown-user',
      'volume-unreadable',
      'zookeeper-not-found',
    ]);
  });

  it('requires ZooKeeper and Java only if it starts the server', () => {
    const installation = { zkServer: undefined, version: undefined, java: undefined, javaHome: undefined };
    const ids = (startsServer: boolean) =>
      errorIds(buildPlan(buildServer(three, pod, { installation, startsServer })).problems);
    expect(ids(true)).toEqual(['zookeeper-not-found', 'java-not-found']);
    expect(ids(false)).toEqual([]);
  });
});

describe('buildPlan with -Dzookeeper.snapshot.trust.empty=true', () => {
  const flag = '-Dzookeeper.snapshot.trust.empty=true';
  const logsOnly = { ...emptyVolume, myId: '2\n', hasTransactionLogs: true };
  const withSnapshots = { ...logsOnly, hasValidSnapshot: true };
  const check = (environment: Readonly<Record<string, string>>, volume: Volume, jvmEnvironment = {}) =>
    buildPlan(
      buildServer({ ...three, ...environment }, pod, {
        version: '3.9.4',
        volume,
        jvmEnvironment,
      }),
    ).problems.filter(({ severity }) => severity === 'error');

  it.each([
    ['ZK_JVM_FLAGS', { ZK_JVM_FLAGS: flag }, {}],
    ['JAVA_TOOL_OPTIONS', {}, { JAVA_TOOL_OPTIONS: flag }],
  ])('treats the flag in %s like ZK_SNAPSHOT_TRUST_EMPTY', (from, environment, jvmEnvironment) => {
    expect(check(environment, logsOnly, jvmEnvironment)).toEqual([]);
    expect(check(environment, withSnapshots, jvmEnvironment)).toMatchObject([
      { id: 'snapshot-trust-not-needed', subject: `-Dzookeeper.snapshot.trust.empty in ${from}` },
    ]);
  });

  it('ignores the flag if zoo.cfg overrides it', () => {
    const both = { ZK_JVM_FLAGS: flag, ZK_SNAPSHOT_TRUST_EMPTY: 'false' };
    expect(check(both, withSnapshots)).toEqual([]);
    expect(check(both, logsOnly)).toMatchObject([{ id: 'snapshots-missing' }]);
  });
});

it('proposes the flag in a fix if a flag would override the variable', () => {
  const environment = { ZK_REPLICAS: '3', ZK_GROUPS: '1:2:3', ZK_MEMBERSHIP: 'dynamic' };
  const fixWith = (flags: Record<string, string[]>) =>
    buildPlan(buildImageServer(environment, { host: pod, flags })).problems.find(
      ({ id }) => id === 'dynamic-with-groups',
    )?.fix;
  expect(fixWith({})).toBe('unset ZK_GROUPS, or set ZK_MEMBERSHIP=static');
  expect(fixWith({ membership: ['dynamic'] })).toBe('unset ZK_GROUPS, or set --membership=static');
});
