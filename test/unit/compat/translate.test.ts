// Tests the translation of the official, Bitnami and Confluent images' variables into the toolkit's settings.
import { describe, expect, it } from 'vitest';
import { checkImageHeap, resolveHeap } from '../../../src/config/jvm/heap.ts';
import { explainSettings } from '../../../src/server/explain.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { buildImageServer, translateEnvironment } from '../../support/fixtures/dialects.ts';
import { buildHost, errorIds } from '../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;
// Each helper adds one variable that selects its image. The default hostname is "box".
const bitnami = (environment: Variables) =>
  translateEnvironment({ ALLOW_ANONYMOUS_LOGIN: 'yes', ...environment });
const official = (environment: Variables) => translateEnvironment({ ZK_DIALECT: 'official', ...environment });
const confluent = (environment: Variables) =>
  translateEnvironment({ ZOOKEEPER_CLIENT_PORT: '2181', ...environment });
const problemIds = ({ settings, translation }: ReturnType<typeof translateEnvironment>) =>
  [...translation.problems, ...settings.problems].map(({ id }) => id);
const volume = { path: '/data', myId: '3\n' };

describe('official image: ZOO_SERVERS', () => {
  /** Returns the parsed members as ID=HOST. */
  const hosts = (list: string, overrides = {}) =>
    official({ ZOO_SERVERS: list, ...overrides }).settings.values.members?.map(
      ({ id, host }) => `${id}=${host}`,
    );

  it.each([
    ['spaces', 'server.1=a:2888:3888;2181 server.2=b:2888:3888;2181'],
    ['tabs and newlines', 'server.1=a:2888:3888;2181\n\tserver.2=b:2888:3888;2181'],
    [
      'a repeated ID, whose last entry wins',
      'server.1=x:1:2;3 server.1=a:2888:3888;2181 server.2=b:2888:3888;2181',
    ],
  ])('parses a list with %s', (_title, list) => {
    expect(hosts(list)).toEqual(['1=a', '2=b']);
  });

  it('accepts members in ZOO_CFG_EXTRA and other keys in ZOO_SERVERS', () => {
    const { values } = official({
      ZOO_SERVERS: 'server.1=a:2888:3888;2181 group.2=3 group.1=1:2 peerType=participant',
      ZOO_CFG_EXTRA: 'server.2=b:2888:3888;2181 server.3=c:2888:3888;2181 weight.3=2',
    }).settings;
    expect(values.members).toHaveLength(3);
    expect(values.groups).toEqual([[1, 2], [3]]);
    expect(values.weights).toEqual([[3, 2]]);
    expect(values.extraConfig).toEqual([['peerType', 'participant']]);
  });

  it.each([
    ['commas', 'server.1=a:2888:3888;2181,server.2=b:2888:3888;2181'],
    ['semicolons', 'server.1=a:2888:3888;server.2=b:2888:3888'],
    ['no IDs', 'a:2888:3888 b:2888:3888'],
    ['several addresses for one member', 'server.1=a:2888:3888|b:2888:3888;2181 server.2=c:2888:3888;2181'],
  ])('rejects a list with %s', (_title, list) => {
    expect(official({ ZOO_SERVERS: list }).settings.problems).toMatchObject([
      { id: 'invalid-value', subject: 'ZOO_SERVERS' },
    ]);
  });

  it('takes the client port and address from the local member', () => {
    const { values } = official({
      ZOO_MY_ID: '2',
      ZOO_SERVERS: 'server.1=a:2888:3888;2181 server.2=a:2889:3889;127.0.0.1:2182',
    }).settings;
    expect(values).toMatchObject({ clientPort: 2182, clientPortAddress: '127.0.0.1' });
  });
});

describe('Bitnami image: ZOO_SERVERS', () => {
  /** Returns the parsed members as ID=HOST, with the suffix :observer for an observer. */
  const lines = (list: string) =>
    bitnami({ ZOO_SERVERS: list }).settings.values.members?.map(
      ({ id, host, role }) => `${id}=${host}${role === 'observer' ? ':observer' : ''}`,
    );

  it.each([
    ['commas and spaces', 'a:2888:3888, b:2888:3888:observer', ['1=a', '2=b:observer']],
    ['semicolons', 'a:2888:3888;b:2888:3888', ['1=a', '2=b']],
    ['explicit IDs', 'a:2888:3888::5 b:2888:3888::6 ', ['5=a', '6=b']],
    ['a trailing comma and newline', 'a:2888:3888,b:2888:3888,\n', ['1=a', '2=b']],
    ['a single member, which becomes the local host', 'a:2888:3888', ['1=box']],
  ])('parses a list with %s', (_title, list, expected) => {
    expect(lines(list)).toEqual(expected);
  });

  it.each([
    ['IDs on only some members', 'a:2888:3888::5,b:2888:3888'],
    ['a client port, which Bitnami would treat as a member', 'a:2888:3888;2181,b:2888:3888;2181'],
    ['several lines, which Bitnami would truncate', 'a:2888:3888\nb:2888:3888'],
    ['server.N= prefixes', 'server.1=a:2888:3888,server.2=b:2888:3888'],
    ['an IPv6 address with ::', '[fd00::1]:2888:3888,[fd00::2]:2888:3888'],
  ])('rejects a list with %s', (_title, list) => {
    const { settings } = translateEnvironment({ ZK_DIALECT: 'bitnami', ZOO_SERVERS: list });
    expect(settings.problems).toMatchObject([{ id: 'invalid-value', subject: 'ZOO_SERVERS' }]);
  });
});

describe('Confluent image: ZOOKEEPER_SERVERS', () => {
  it('assigns IDs by position and reads groups and weights', () => {
    const { values } = confluent({
      ZOOKEEPER_SERVERS: 'a:2888:3888; b:2888:3888;c:2888:3888:observer',
      ZOOKEEPER_GROUPS: '1:2',
      ZOOKEEPER_WEIGHTS: '2;1;1',
    }).settings;
    expect(values.members?.map(({ id, host }) => `${id}=${host}`)).toEqual(['1=a', '2=b', '3=c']);
    expect(values.groups).toEqual([[1, 2]]);
    expect(values.weights).toEqual([
      [1, 2],
      [2, 1],
      [3, 1],
    ]);
  });

  it.each([
    ['a trailing semicolon', 'a:2888:3888;b:2888:3888;'],
    ['commas', 'a:2888:3888,b:2888:3888'],
    ['a client port', 'a:2888:3888;2181;b:2888:3888;2181'],
  ])('rejects a list with %s', (_title, list) => {
    expect(confluent({ ZOOKEEPER_SERVERS: list }).settings.problems).toMatchObject([
      { id: 'invalid-value', subject: 'ZOOKEEPER_SERVERS' },
    ]);
  });
});

it.each([
  ['a non-numeric weight', { ZOOKEEPER_WEIGHTS: '2;1;x' }],
  ['a group with commas', { ZOOKEEPER_GROUPS: '1:2;3,4' }],
])('rejects %s in the Confluent variables', (_title, environment) => {
  expect(confluent(environment).settings.problems).toMatchObject([
    { id: 'invalid-value', subject: Object.keys(environment)[0] },
  ]);
});

it.each([
  ['official', 'ZOO_SERVERS', 'server.1=a:2888:3888;2181 server.2=b:2888:3888;2181'],
  ['official', 'ZOO_CFG_EXTRA', 'snapCount=5000 preAllocSize=1024'],
  ['bitnami', 'ZOO_SERVERS', 'a:2888:3888,b:2888:3888'],
  ['confluent', 'ZOOKEEPER_SERVERS', 'a:2888:3888;b:2888:3888'],
])("names the quotes around the %s image's %s", (dialect, name, text) => {
  const findFixes = (value: string) =>
    translateEnvironment({ ZK_DIALECT: dialect, [name]: value }).settings.problems.map(({ fix }) => fix);
  for (const quote of ['"', "'"])
    expect(findFixes(`${quote}${text}${quote}`)).toEqual([`remove the quotes from ${name}`]);
  expect(findFixes(text)).toEqual([]);
  expect(findFixes(`"a" ${text} "b"`)).toEqual([expect.stringMatching(/^correct /)]);
});

it('rejects a ZOOCFG that points zkServer.sh to another file', () => {
  const isRejected = (text: string) =>
    problemIds(official({ ZOOCFG: text })).includes('variable-misleads-server');
  expect([isRejected('other.cfg'), isRejected('zoo.cfg')]).toEqual([true, false]);
});

describe('server ID', () => {
  const threeMembers =
    'server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181';
  /** Returns the server's ID, or the IDs of the errors that prevent startup. */
  const resolveId = (environment: Variables, options: Parameters<typeof translateEnvironment>[1]) => {
    const { plan, problems } = buildPlan(buildImageServer(environment, options));
    return plan?.ensemble.myId ?? errorIds(problems);
  };
  const zoo1 = buildHost('zoo1', false);

  it("notes that it ignores a pod's name in favor of myid", () => {
    const { translation } = translateEnvironment(
      { ZOO_MY_ID: 'zk-2', ZOO_SERVERS: threeMembers },
      { volume },
    );
    expect(translation.problems).toContainEqual(
      expect.objectContaining({ id: 'foreign-variables-ignored', severity: 'note', subject: 'ZOO_MY_ID' }),
    );
  });

  it('does not offer to unset an invalid myid file', () => {
    const { settings } = translateEnvironment(
      { ZOO_SERVERS: threeMembers },
      { volume: { ...volume, myId: '300' } },
    );
    expect(settings.problems).toMatchObject([{ fix: 'correct the file' }]);
  });

  it("offers to remove a pod's name if there is no myid, which then derives the ID", () => {
    const { settings } = translateEnvironment(
      { ZOO_MY_ID: 'zoo1', ZOO_SERVERS: threeMembers },
      { host: zoo1 },
    );
    expect(settings.problems).toMatchObject([
      { id: 'invalid-value', fix: expect.stringContaining('unset it') },
    ]);
    expect(resolveId({ ZOO_SERVERS: threeMembers }, { host: zoo1 })).toBe(1);
  });

  it.each([
    ['prefers the variable', { ZOO_MY_ID: '3', ZOO_SERVERS: threeMembers }, {}, 3],
    ['falls back to myid on the volume', { ZOO_SERVERS: threeMembers }, { volume }, 3],
    [
      'rejects a quoted number',
      { ZOO_MY_ID: '"2"', ZOO_SERVERS: threeMembers },
      { volume },
      ['invalid-value'],
    ],
    ["prefers myid to a pod's name", { ZOO_MY_ID: 'zk-2', ZOO_SERVERS: threeMembers }, { volume }, 3],
    [
      'rejects a number that differs from myid',
      { ZOO_MY_ID: '2', ZOO_SERVERS: threeMembers },
      { volume },
      ['id-differs-from-volume'],
    ],
    [
      'rejects a number that is out of range',
      { ZOO_MY_ID: '1000', ZOO_SERVERS: threeMembers },
      { volume },
      ['invalid-value'],
    ],
    [
      'reads only the first line of myid',
      { ZOO_SERVERS: threeMembers },
      { volume: { ...volume, myId: '2\n2\n' } },
      2,
    ],
    [
      'uses the member whose host is 0.0.0.0',
      { ZOO_SERVERS: threeMembers.replace('zoo3', '0.0.0.0') },
      {},
      3,
    ],
    ['uses the member that matches the hostname', { ZOO_SERVERS: threeMembers }, { host: zoo1 }, 1],
    [
      'matches a pod to a partially qualified name in the list',
      { ZOO_SERVERS: threeMembers.replaceAll(/zoo(\d)/g, 'zk-$1.zk.ns') },
      { host: buildHost('zk-2.zk.ns.svc.cluster.local') },
      2,
    ],
    [
      'rejects an ID that contradicts a partially qualified name in the list',
      { ZOO_MY_ID: '1', ZOO_SERVERS: threeMembers.replaceAll(/zoo(\d)/g, 'zk-$1.zk') },
      { host: buildHost('zk-2.zk.ns.svc.cluster.local') },
      ['id-differs-from-list'],
    ],
    [
      'skips the ID checks if the list is invalid',
      { ZOO_MY_ID: '1', ZOO_SERVERS: threeMembers.replaceAll(' ', ',') },
      { host: buildHost('zoo-1') },
      ['invalid-value'],
    ],
    [
      'defaults to 1 for a standalone server with any hostname',
      { ZOO_CFG_EXTRA: 'snapCount=9' },
      { host: buildHost('zookeeper-1') },
      1,
    ],
    ['uses myid for a standalone server', { ZOO_CFG_EXTRA: 'snapCount=9' }, { volume }, 3],
    [
      'accepts a standalone ID that is not in the list',
      { ZOO_MY_ID: '7', ZOO_SERVERS: threeMembers.split(' ')[0] ?? '' },
      {},
      7,
    ],
    ['does not default to 1 in an ensemble', { ZOO_SERVERS: threeMembers }, {}, ['own-member-missing']],
    [
      'rejects a wildcard and a hostname that match different members',
      { ZOO_SERVERS: threeMembers.replace('zoo3', '0.0.0.0') },
      { host: zoo1 },
      ['own-member-ambiguous'],
    ],
    [
      'rejects an ID that differs from myid',
      { ZOO_MY_ID: '2', ZOO_SERVERS: threeMembers },
      { volume },
      ['id-differs-from-volume'],
    ],
    [
      'rejects a myid that is not in the list',
      { ZOO_SERVERS: threeMembers },
      { volume: { ...volume, myId: '9' } },
      ['id-not-in-list'],
    ],
    [
      'rejects an ID that contradicts the hostname',
      { ZOO_MY_ID: '2', ZOO_SERVERS: threeMembers },
      { host: zoo1 },
      ['id-differs-from-list'],
    ],
    [
      'rejects 0.0.0.0 as the host of another member',
      { ZOO_MY_ID: '1', ZOO_SERVERS: threeMembers.replace('zoo3', '0.0.0.0') },
      {},
      ['wildcard-of-other-member'],
    ],
  ])('%s', (_title, environment, options, expected) => {
    expect(resolveId(environment, options)).toEqual(expected);
  });
});

describe('client port', () => {
  const list = 'server.1=zoo1:2888:3888;2182 server.2=zoo2.lan:2888:3888;2183 server.3=zoo3:2888:3888;2184';

  it.each<[string, Variables, Parameters<typeof translateEnvironment>[1], number]>([
    ['uses the member that the ID variable selects', { ZOO_MY_ID: '1' }, {}, 2182],
    ['uses the member that ZK_MY_ID selects', { ZK_DIALECT: 'official', ZK_MY_ID: '2' }, {}, 2183],
    ['uses the member that myid selects', {}, { volume }, 2184],
    ['uses the member that matches the hostname', {}, { host: buildHost('zoo2.lan', false) }, 2183],
    [
      'matches the hostname case-insensitively',
      { ZOO_SERVERS: list.toUpperCase().replaceAll('SERVER', 'server') },
      { host: buildHost('zoo3', false) },
      2184,
    ],
    ['uses the member whose host is 0.0.0.0', { ZOO_SERVERS: list.replace('zoo2.lan', '0.0.0.0') }, {}, 2183],
    [
      'uses the port that all members share if none matches',
      { ZOO_SERVERS: list.replaceAll(/;\d+/g, ';2190') },
      {},
      2190,
    ],
    ['uses the default if no member matches and the ports differ', {}, {}, 2181],
  ])('%s', (_title, environment, options, port) => {
    expect(
      translateEnvironment({ ZOO_SERVERS: list, ...environment }, options).settings.values.clientPort,
    ).toBe(port);
  });
});

describe('extra zoo.cfg lines', () => {
  it('applies the last line of a key to its setting', () => {
    const { values } = official({
      ZOO_TICK_TIME: '3000',
      ZOO_CFG_EXTRA: 'tickTime=2500 maxClientCnxns=7 tickTime=4000 globalOutstandingLimit=5',
    }).settings;
    expect(values).toMatchObject({
      tickTime: 4000,
      maxClientCnxns: 7,
      extraConfig: [['globalOutstandingLimit', '5']],
    });
  });

  it('derives the key from the name of a Bitnami ZOO_CFG_ variable', () => {
    const { values } = bitnami({
      ZOO_CFG_autopurge_purgeInterval: '5',
      ZOO_CFG_admin_idleTimeout: '9',
    }).settings;
    expect(values).toMatchObject({ purgeInterval: 5, extraConfig: [['admin.idleTimeout', '9']] });
  });

  it('concatenates ZOO_CFG_EXTRA and ZK_EXTRA_CONFIG', () => {
    const { values, origins } = official({
      ZOO_CFG_EXTRA: 'snapCount=9',
      ZK_EXTRA_CONFIG: 'cnxTimeout=4',
    }).settings;
    expect(values.extraConfig).toEqual([
      ['snapCount', '9'],
      ['cnxTimeout', '4'],
    ]);
    expect(origins.extraConfig?.displayName).toBe('ZK_EXTRA_CONFIG');
  });
});

describe('AdminServer', () => {
  // Columns: title, translation, expected port (undefined if the AdminServer is disabled).
  it.each([
    ['is enabled by default for the official image', official({}), 8080],
    ['is disabled by ZOO_ADMINSERVER_ENABLED', official({ ZOO_ADMINSERVER_ENABLED: 'false' }), undefined],
    [
      'is disabled by a line in ZOO_CFG_EXTRA',
      official({ ZOO_CFG_EXTRA: 'admin.enableServer=false' }),
      undefined,
    ],
    [
      'is disabled by a JVM flag if the image writes no line',
      confluent({ KAFKA_OPTS: '-Dzookeeper.admin.enableServer=false' }),
      undefined,
    ],
    [
      'stays enabled despite a JVM flag if the image writes a line',
      official({ JVMFLAGS: '-Dzookeeper.admin.enableServer=false' }),
      8080,
    ],
    ['takes its port from ZOO_CFG_EXTRA', official({ ZOO_CFG_EXTRA: 'admin.serverPort=9090' }), 9090],
    ['is enabled by default for older Bitnami releases', bitnami({}), 8080],
    // ALLOW_EMPTY_PASSWORD identifies the newest Bitnami release.
    [
      'is disabled by default for the newest Bitnami release',
      translateEnvironment({ ALLOW_EMPTY_PASSWORD: 'yes' }),
      undefined,
    ],
    [
      'is enabled by ZOO_ENABLE_ADMIN_SERVER',
      translateEnvironment({ ALLOW_EMPTY_PASSWORD: 'yes', ZOO_ENABLE_ADMIN_SERVER: 'yes' }),
      8080,
    ],
    ['is enabled by default for Confluent', confluent({}), 8080],
  ])('%s', (_title, { settings }, port) => {
    expect(settings.values.adminPort).toBe(port);
  });
});

const imageHeap = 'image-heap-exceeds-limit';

describe('JVM variables', () => {
  it.each([
    ['ZOO_HEAP_SIZE in MiB', bitnami({ ZOO_HEAP_SIZE: '512' }), '512m'],
    ['ZK_SERVER_HEAP in MiB', official({ ZK_SERVER_HEAP: '2000' }), '2000m'],
    ['the -Xmx flag', confluent({ KAFKA_HEAP_OPTS: '-Xms1G -Xmx3G' }), '3G'],
    [
      'the last of several -Xmx flags',
      confluent({ KAFKA_HEAP_OPTS: '-Xmx1G', KAFKA_OPTS: '-Da=b -Xmx2G' }),
      '2G',
    ],
  ])('takes the heap size from %s', (_title, { settings }, size) => {
    expect(settings.values.heapSize).toMatchObject({ text: size });
  });

  // Columns: title, memory limit in MiB, expected heap, expected problem IDs. The default heap is 60% of the limit.
  it.each([
    ['falls back to the default percentage if the heap exceeds the memory limit', 1023, '613m', [imageHeap]],
    ['keeps a heap that equals the memory limit', 1024, '1024m', []],
    ['keeps the heap if there is no memory limit', undefined, '1024m', []],
  ])('%s', (_title, limit, size, ids) => {
    const { settings } = bitnami({ ZOO_HEAP_SIZE: '1024' });
    const bytes = limit === undefined ? undefined : limit * 1024 ** 2;
    const result = resolveHeap(settings, [], bytes);
    expect(result).toMatchObject({ max: { text: size } });
    expect('max' in result && checkImageHeap(settings, result, bytes).map(({ id }) => id)).toEqual(ids);
  });

  it('keeps all flags except the heap size in jvmFlags', () => {
    const { values, origins } = confluent({
      KAFKA_HEAP_OPTS: '-Xms1G -Xmx1G',
      KAFKA_OPTS: '-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf -javaagent:/opt/agent.jar',
      ZK_JVM_FLAGS: '-XX:+UseG1GC',
    }).settings;
    expect(values.jvmFlags).toEqual([
      '-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf',
      '-javaagent:/opt/agent.jar',
      '-XX:+UseG1GC',
    ]);
    expect(origins.heapSize?.displayName).toBe('-Xmx in KAFKA_HEAP_OPTS');
  });

  it('translates a system property that a generated line would override', () => {
    // The probes need ruok and srvr, so these are always added.
    const { values } = confluent({ KAFKA_OPTS: '-Dzookeeper.4lw.commands.whitelist=mntr' }).settings;
    expect(values.commandWhitelist).toBe('mntr, ruok, srvr');
  });

  it('reports an invalid flag by its own name', () => {
    const { problems } = confluent({
      KAFKA_OPTS: '-Da=b -Dzookeeper.admin.serverPort=no -Dzookeeper.maxCnxns=1',
    }).settings;
    expect(problems).toMatchObject([
      {
        id: 'invalid-value',
        subject: '-Dzookeeper.admin.serverPort in KAFKA_OPTS',
        fix: 'correct -Dzookeeper.admin.serverPort in KAFKA_OPTS',
      },
    ]);
  });

  it('renames JMX variables for zkServer.sh and unsets a JVMFLAGS that had no effect', () => {
    expect(confluent({ KAFKA_JMX_PORT: '5555', JVMFLAGS: '-Xmx9G' }).translation.serverEnvironment).toEqual({
      JMXPORT: '5555',
      JVMFLAGS: undefined,
    });
  });

  it.each([
    ['prefers ZOO_HEAP_SIZE to a JVMFLAGS with only -Xmx', '-Xmx4g -Da=b', { JVMFLAGS: '-Da=b' }],
    ['prefers a JVMFLAGS with both -Xmx and -Xms to ZOO_HEAP_SIZE', '-Xmx4g -Xms4g', {}],
  ])('%s', (_title, JVMFLAGS, expected) => {
    expect(bitnami({ ZOO_HEAP_SIZE: '512', JVMFLAGS }).translation.serverEnvironment).toEqual(expected);
  });
});

describe('authentication and encryption variables', () => {
  it.each([
    [{ ZOO_TLS_CLIENT_ENABLE: 'true' }],
    [{ ZOO_TLS_QUORUM_ENABLE: 'true' }],
    [{ ZOO_ENABLE_QUORUM_AUTH: '1' }],
    [{ ALLOW_ANONYMOUS_LOGIN: 'no' }],
    [{ ZOOKEEPER_SECURE_CLIENT_PORT: '2281' }],
    [{ ZOOKEEPER_SSL_QUORUM: 'true' }],
    [{ ZOOKEEPER_AUTH_PROVIDER_SASL: 'true' }],
  ])('rejects %j regardless of the dialect', (environment) => {
    for (const overrides of [{}, { ZK_REPLICAS: '1' }, { ZK_DIALECT: 'official' }, { ZK_DIALECT: 'none' }])
      expect(problemIds(translateEnvironment({ ...environment, ...overrides }))).toContain(
        'security-not-supported',
      );
  });

  it('rejects a value that is read from NAME_FILE', () => {
    const files = { ZOO_ENABLE_QUORUM_AUTH_FILE: { path: '/run/auth', text: 'yes\n' } };
    expect(
      problemIds(translateEnvironment({ ZOO_ENABLE_QUORUM_AUTH_FILE: '/run/auth' }, { files })),
    ).toContain('security-not-supported');
  });

  it.each([
    [{ ZOO_TLS_CLIENT_ENABLE: 'false', ZOO_TLS_CLIENT_KEYSTORE_FILE: '/k.jks' }],
    [{ ZOO_ENABLE_AUTH: 'no', ALLOW_ANONYMOUS_LOGIN: 'yes' }],
    [{ ZOOKEEPER_SSL_QUORUM: 'false', ZOOKEEPER_SSL_KEYSTORE_LOCATION: '/k.jks' }],
    [{ ZOO_TLS_QUORUM_ENABLE: 'yesterday', ALLOW_ANONYMOUS_LOGIN: 'YES' }],
    [{ ZOOKEEPER_SSL_QUORUM: 'FALSE', ZOOKEEPER_SSL_KEYSTORE_LOCATION: '/k.jks' }],
  ])('reports %j as ignored, without an error', (environment) => {
    const { translation } = translateEnvironment(environment);
    expect(translation.problems).toContainEqual(
      expect.objectContaining({
        id: 'foreign-variables-ignored',
        message: expect.stringContaining(Object.keys(environment)[0] ?? ''),
      }),
    );
    expect(errorIds(translation.problems)).toEqual([]);
  });

  it('rejects a TLS-only configuration, because the plaintext port is always open', () => {
    const environment = {
      ZOO_SERVERS: 'server.1=a:2888:3888 server.2=b:2888:3888',
      ZOO_CFG_EXTRA: 'secureClientPort=2281 ssl.keyStore.location=/k.jks',
    };
    expect(problemIds(translateEnvironment(environment))).toContain('security-not-supported');
  });
});

describe('Bitnami NAME_FILE variables', () => {
  const files = { ZOO_SERVER_ID_FILE: { path: '/run/id', text: '5\n' } };

  it('prefers the file to the variable', () => {
    const { values, origins } = translateEnvironment(
      { ZOO_SERVER_ID: '1', ZOO_SERVER_ID_FILE: '/run/id' },
      { files },
    ).settings;
    expect(values.myId).toBe(5);
    expect(origins.myId?.displayName).toBe('ZOO_SERVER_ID_FILE');
  });

  it('warns and uses the variable if the file is unreadable', () => {
    const unreadable = { ZOO_SERVER_ID_FILE: { path: '/run/id', code: 'ENOENT' } };
    const result = translateEnvironment(
      { ZOO_SERVER_ID: '1', ZOO_SERVER_ID_FILE: '/run/id' },
      { files: unreadable },
    );
    expect(result.settings.values.myId).toBe(1);
    expect(problemIds(result)).toContain('foreign-file-unreadable');
  });
});

describe('server user', () => {
  it.each([
    ['official', official({}), { name: 'zookeeper' }],
    ['Bitnami', bitnami({}), { uid: 1001, gid: 0 }],
    ['Confluent', confluent({}), { name: 'zookeeper' }],
  ])('defaults to the user of the %s image', (_title, { settings }, user) => {
    expect(settings.values.user).toEqual(user);
  });
});

describe('origins', () => {
  const { settings, translation } = bitnami({
    ZOO_TICK_TIME: '3000',
    ZK_INIT_LIMIT: '20',
    ZOO_INIT_LIMIT: '30',
  });
  const explainedSource = (env: string) =>
    explainSettings({ settings, mode: 'static' }, {}).find(({ setting }) => setting === env)?.from;

  it.each([
    ['ZK_TICK_TIME', 'ZOO_TICK_TIME (Bitnami image)'],
    ['ZK_SYNC_LIMIT', 'default (Bitnami image)'],
    ['ZK_INIT_LIMIT', 'ZK_INIT_LIMIT'],
    ['ZK_DIALECT', 'ALLOW_ANONYMOUS_LOGIN (Bitnami image)'],
    ['ZK_PURGE_INTERVAL', 'default'],
  ])('explains %s as coming from %s', (env, from) => {
    expect(explainedSource(env)).toBe(from);
  });

  it('reports an overridden variable as ignored', () => {
    expect(translation.problems).toContainEqual(
      expect.objectContaining({
        id: 'foreign-variables-ignored',
        message: expect.stringContaining('ZOO_INIT_LIMIT'),
      }),
    );
  });
});

describe('translated settings', () => {
  it("prefers the ZK_ variable and reports the image's variable as ignored", () => {
    const { settings, translation } = official({ ZOO_TICK_TIME: '3000', ZK_TICK_TIME: '1500' });
    expect(settings.values.tickTime).toBe(1500);
    expect(translation.problems).toContainEqual(
      expect.objectContaining({ id: 'foreign-variables-ignored', subject: 'ZOO_TICK_TIME' }),
    );
  });

  it("maps settings to the image's variable names", () => {
    const { variables } = official({}).translation;
    expect(variables).toMatchObject({ myId: 'ZOO_MY_ID', members: 'ZOO_SERVERS', tickTime: 'ZOO_TICK_TIME' });
    expect(variables).not.toHaveProperty('extraConfig');
  });

  it('rejects an invalid value', () => {
    expect(problemIds(official({ ZOO_MY_ID: 'first' }))).toContain('invalid-value');
  });
});

it.each([
  [
    'the port of a disabled AdminServer',
    { ZOO_ENABLE_ADMIN_SERVER: 'no', ZOO_ADMIN_SERVER_PORT_NUMBER: '9000' },
  ],
  ['the port of a disabled metrics provider', { ZOO_PROMETHEUS_METRICS_PORT_NUMBER: '9000' }],
])('reports %s as ignored', (_title, environment) => {
  expect(bitnami(environment).translation.problems).toContainEqual(
    expect.objectContaining({
      id: 'foreign-variables-ignored',
      subject: expect.stringContaining(Object.keys(environment).at(-1) ?? ''),
    }),
  );
});

it('ignores a service link even if ZK_DIALECT selects the image', () => {
  const { settings } = translateEnvironment({
    ZK_DIALECT: 'confluent',
    ZOOKEEPER_CLIENT_PORT: 'tcp://10.0.0.1:2181',
  });
  expect(errorIds(settings.problems)).toEqual([]);
  expect(settings.values.clientPort).toBe(2181);
});

it('names the key of an invalid entry in ZOO_CFG_EXTRA', () => {
  expect(official({ ZOO_CFG_EXTRA: 'snapCount=9 tickTime=2s' }).settings.problems).toMatchObject([
    { subject: 'tickTime in ZOO_CFG_EXTRA', fix: 'tickTime=2000 in ZOO_CFG_EXTRA' },
  ]);
});

it('attributes a valid entry to ZOO_CFG_EXTRA itself', () => {
  expect(official({ ZOO_CFG_EXTRA: 'tickTime=3000' }).settings.origins.tickTime?.displayName).toBe(
    'ZOO_CFG_EXTRA',
  );
});

it('accepts spaces before the semicolons in ZOOKEEPER_SERVERS', () => {
  const { values } = confluent({ ZOOKEEPER_SERVERS: 'a:2888:3888 ; b:2888:3888' }).settings;
  expect(values.members?.map(({ host }) => host)).toEqual(['a', 'b']);
});
