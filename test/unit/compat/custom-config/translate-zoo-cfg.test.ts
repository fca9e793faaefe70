// Tests startup with a zoo.cfg that the operator supplies. The toolkit "adopts" the file: it reads its settings from it,
// leaves it unchanged, and lists the variables without effect in the note zoo-cfg-adopted.
import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../../../src/server/validate.ts';
import { extract } from '../../../support/fixes/printed-fix.ts';
import { buildCustomConfigServer } from '../../../support/fixtures/dialects.ts';
import { buildHost, errorIds } from '../../../support/fixtures/settings.ts';

const standalone = 'dataDir=/data\nclientPort=2181\n';
const threeMembers = [
  'dataDir=/data',
  'initLimit=5',
  'syncLimit=2',
  ...[1, 2, 3].map((id) => `server.${id}=zoo${id}:2888:3888;2181`),
].join('\n');
const volumeOfServer2 = { path: '/data', myId: '2\n' };

type Options = Parameters<typeof buildCustomConfigServer>[2];

/** Returns the resolved settings, the startup plan and the problems for a server whose zoo.cfg contains `text`. */
function planWithZooCfg(
  text: string,
  environment: Readonly<Record<string, string>> = {},
  options: Options = {},
) {
  const server = buildCustomConfigServer(environment, text, { version: '3.9.4', ...options });
  return { ...server.settings, ...buildPlan(server) };
}

describe('settings from a user-supplied zoo.cfg', () => {
  it.each<[string, string, object]>([
    [
      'reads keys that have a setting',
      `${standalone}tickTime=1500\nmaxClientCnxns=7\n`,
      { tickTime: 1500, maxClientCnxns: 7 },
    ],
    ["applies ZooKeeper's defaults", standalone, { tickTime: 3000, purgeInterval: 0, dataLogDir: '/data' }],
    ['uses the last line of a repeated key', `${standalone}clientPort=2190\n`, { clientPort: 2190 }],
    ['trims values as ZooKeeper does', 'dataDir = /data \r\nclientPort : 2190\r\n', { clientPort: 2190 }],
    [
      'reads the client port from the server.N line',
      threeMembers.replace('zoo2:2888:3888;2181', 'zoo2:2888:3888;2182'),
      { clientPort: 2182 },
    ],
    ['reads the AdminServer port', `${standalone}admin.serverPort=8090\n`, { adminPort: 8090 }],
    ['reads the transaction log directory', `${standalone}dataLogDir=/datalog\n`, { dataLogDir: '/datalog' }],
  ])('%s', (_title, text, values) => {
    const result = planWithZooCfg(text, {}, { volume: volumeOfServer2 });
    expect(errorIds(result.problems)).toEqual([]);
    expect(result.values).toMatchObject(values);
  });

  it('attributes values and defaults to the file', () => {
    const { origins } = planWithZooCfg(threeMembers, {}, { volume: volumeOfServer2 });
    expect(origins.syncLimit).toMatchObject({ source: 'file', displayName: 'syncLimit in /conf/zoo.cfg' });
    expect(origins.tickTime).toMatchObject({ source: 'default', displayName: 'tickTime in /conf/zoo.cfg' });
    expect(origins.members).toMatchObject({ source: 'file', displayName: '/conf/zoo.cfg' });
    expect(planWithZooCfg(threeMembers, { ZK_MY_ID: '1' }).origins.myId).toMatchObject({
      displayName: 'ZK_MY_ID',
    });
  });

  it('reads the AdminServer state from the file and its port from a JVM flag', () => {
    const flags = { JVMFLAGS: '-Dzookeeper.admin.serverPort=8090 -Dzookeeper.note=a' };
    const { values } = planWithZooCfg(standalone, flags);
    expect([values.adminPort, values.extraConfig]).toEqual([8090, undefined]);
    expect(planWithZooCfg(standalone).values.adminPort).toBe(8080);
    expect(planWithZooCfg(`${standalone}admin.enableServer=false\n`).values.adminPort).toBeUndefined();
  });

  it('prefers the file to the directory variables that images always set', () => {
    const { values, problems } = planWithZooCfg(standalone, {
      ZK_DATA_DIR: '/other',
      ZK_DATA_LOG_DIR: '/data',
    });
    expect(values).toMatchObject({ dataDir: '/data', dataLogDir: '/data' });
    const note = problems.find(({ id }) => id === 'zoo-cfg-adopted');
    expect(note?.message).toContain('; ZK_DATA_DIR=/other has no effect');
    expect(errorIds(problems)).toEqual([]);
  });

  it('accepts a TLS port on a server.N line only from ZooKeeper 3.10', () => {
    const text = `${threeMembers.replaceAll(';2181', ';2181;2281')}\nssl.keyStore.location=/key.p12\n`;
    const planFor = (version: string) => planWithZooCfg(text, {}, { volume: volumeOfServer2, version });
    expect(planFor('3.10.0').values).toMatchObject({ clientPort: 2181, secureClientPort: 2281 });
    expect(errorIds(planFor('3.10.0').problems)).toEqual([]);
    expect(errorIds(planFor('3.9.7').problems)).toEqual(['setting-needs-newer-zookeeper']);
  });

  it.each([
    ['dataDir', threeMembers.replace('/data', '')],
    ['initLimit', threeMembers.replace('=5', '=')],
    ['server.3', threeMembers.replace(/=zoo3.*/, '=')],
  ])('reports one error for an empty %s, whose fix names the line', (key, text) => {
    const errors = planWithZooCfg(text, {}, { volume: volumeOfServer2 }).problems.filter(
      ({ severity }) => severity === 'error',
    );
    expect(errors).toMatchObject([
      { subject: `${key} in /conf/zoo.cfg`, fix: `correct ${key} in /conf/zoo.cfg` },
    ]);
  });

  it('takes the members only from the dynamic configuration file', () => {
    const text = `${threeMembers.replaceAll('zoo', 'old')}\ndynamicConfigFile=/conf/dynamic\n`;
    const entries = [1, 2].map((id) => [`server.${id}`, `new${id}:2888:3888:participant;2181`] as const);
    const { plan } = planWithZooCfg(
      text,
      {},
      { volume: volumeOfServer2, dynamic: { path: '/conf/dynamic', entries } },
    );
    expect(plan?.ensemble.members.map(({ host }) => host)).toEqual(['new1', 'new2']);
  });
});

describe('server ID with a user-supplied zoo.cfg', () => {
  // Columns: title, variables, volume or host, text of zoo.cfg, expected ID.
  it.each<[string, Readonly<Record<string, string>>, Options, string, number]>([
    ['uses myid', {}, { volume: volumeOfServer2 }, threeMembers, 2],
    ["uses the image's variable", { ZOO_MY_ID: '3' }, {}, threeMembers, 3],
    ['uses ZK_MY_ID', { ZK_MY_ID: '1' }, {}, threeMembers, 1],
    ['uses the only member whose host is 0.0.0.0', {}, {}, threeMembers.replace('zoo3', '0.0.0.0'), 3],
    ['uses the member that matches the hostname', {}, { host: buildHost('zoo1', false) }, threeMembers, 1],
    ['defaults to 1 for a standalone server', {}, {}, standalone, 1],
    ['uses myid for a standalone server', {}, { volume: volumeOfServer2 }, standalone, 2],
  ])('%s', (_title, environment, options, text, id) => {
    expect(planWithZooCfg(text, environment, options).plan?.ensemble.myId).toBe(id);
  });

  it.each<[string, Readonly<Record<string, string>>, Options, string]>([
    ['nothing identifies the server', {}, {}, 'own-member-missing'],
    [
      'the variable differs from myid',
      { ZOO_MY_ID: '3' },
      { volume: volumeOfServer2 },
      'id-differs-from-volume',
    ],
    ['myid is not in the member list', {}, { volume: { ...volumeOfServer2, myId: '7' } }, 'id-not-in-list'],
  ])('fails if %s', (_title, environment, options, id) => {
    expect(errorIds(planWithZooCfg(threeMembers, environment, options).problems)).toEqual([id]);
  });
});

describe('variables alongside a user-supplied zoo.cfg', () => {
  it.each<[string, Readonly<Record<string, string>>]>([
    ['a value that matches the file', { ZK_CLIENT_PORT: '2181' }],
    [
      'the heap size, JVM flags and log directory',
      { ZK_HEAP_SIZE: '512m', ZK_JVM_FLAGS: '-Da=b', ZK_LOG_DIR: '/logs' },
    ],
    ['the ensemble state', { ZK_ENSEMBLE_STATE: 'new' }],
    [
      'variables that the previous image also ignored',
      { ZOO_MY_ID: '1', ZOO_TICK_TIME: '500', ZOO_SERVERS: 'server.9=gone:1:2' },
    ],
  ])('accepts %s', (_title, environment) => {
    expect(errorIds(planWithZooCfg(standalone, environment).problems)).toEqual([]);
  });

  it.each<[string, Readonly<Record<string, string>>]>([
    ['a value that differs from the file', { ZK_CLIENT_PORT: '2190' }],
    ['a setting that the file omits', { ZK_TICK_TIME: '2000' }],
    ['a replica count', { ZK_REPLICAS: '1' }],
    ['extra lines', { ZK_EXTRA_CONFIG: 'snapCount=1000' }],
    ['SASL users, which need a generated file', { ZK_SASL_USERS: 'app:secret' }],
    ['the variables of an image that always generates zoo.cfg', { ZOOKEEPER_CLIENT_PORT: '2181' }],
  ])('rejects %s, naming the variable and the file', (_title, environment) => {
    const { problems } = planWithZooCfg(standalone, environment);
    expect(errorIds(problems)).toEqual(['existing-zoo-cfg']);
    const { message } = problems.find(({ id }) => id === 'existing-zoo-cfg') ?? {};
    expect(message).toContain('/conf/zoo.cfg');
    expect(message).toContain(Object.keys(environment)[0]);
  });
});

it('rejects a secret that conflicts with zoo.cfg, without printing it', () => {
  const { problems } = planWithZooCfg(standalone, { ZK_QUORUM_PASSWORD: 'hunter2' });
  expect(errorIds(problems)).toEqual(['existing-zoo-cfg']);
  const text = JSON.stringify(problems);
  expect(text).toContain('ZK_QUORUM_PASSWORD');
  expect(text).not.toContain('hunter2');
});

it.each([
  ['enables authentication', { ZOO_ENABLE_AUTH: 'yes' }, 'security-not-supported'],
  ['has an invalid ID', { ZOO_MY_ID: 'first' }, 'invalid-value'],
])('rejects an image variable that %s, even with a user-supplied zoo.cfg', (_title, environment, id) => {
  expect(errorIds(planWithZooCfg(standalone, environment).problems)).toContain(id);
});

it('lists all variables that zoo.cfg overrides in one note', () => {
  const { values, problems } = planWithZooCfg(standalone, {
    ZOO_MY_ID: '1',
    ZOO_TICK_TIME: '500',
    ZOO_INIT_LIMIT: '7',
  });
  expect(values.tickTime).toBe(3000);
  expect(problems.find(({ id }) => id === 'zoo-cfg-adopted')?.message).toMatch(
    /; .*ZOO_TICK_TIME.*ZOO_INIT_LIMIT.* have no effect/,
  );
});

describe('an unusable zoo.cfg', () => {
  it.each([
    ['without dataDir', 'clientPort=2181\n', 'zoo-cfg-incomplete'],
    ['without a client port', 'dataDir=/data\n', 'zoo-cfg-incomplete'],
    [
      'with several members and no initLimit',
      threeMembers.replace('initLimit=5\n', ''),
      'zoo-cfg-incomplete',
    ],
    ['with a relative dataDir', 'dataDir=data\nclientPort=2181\n', 'invalid-value'],
    ['with an invalid member', threeMembers.replace(':3888;2181', ''), 'invalid-value'],
    ['with an invalid port', 'dataDir=/data\nclientPort=70000\n', 'invalid-value'],
    ['with a duplicate member address', `${threeMembers}\nserver.4=zoo1:2888:3888\n`, 'duplicate-address'],
    ['with db.autocreate=true', `${standalone}db.autocreate=true\n`, 'zoo-cfg-unprotected'],
    [
      'whose last db.autocreate line is TRUE',
      `${standalone}db.autocreate=false\ndb.autocreate=TRUE\n`,
      'zoo-cfg-unprotected',
    ],
    ['with a value that makes ZooKeeper exit', `${standalone}standaloneEnabled=yes\n`, 'invalid-value'],
    [
      'with a missing dynamic configuration file',
      `${standalone}dynamicConfigFile=/none\n`,
      'file-unreadable',
    ],
  ])('rejects a file %s', (_title, text, id) => {
    expect(errorIds(planWithZooCfg(text, {}, { volume: volumeOfServer2 }).problems)).toContain(id);
  });
});

describe('startup plan with a user-supplied zoo.cfg', () => {
  it('passes the protective flags in the environment and writes only to the data directory', () => {
    const { plan } = planWithZooCfg(standalone, { ZK_HEAP_SIZE: '512m', JVMFLAGS: '-Da=b' });
    expect(plan?.files.map(({ path }) => path)).toEqual(['/data/zk-logback.xml', '/data/myid']);
    expect(plan?.directories).toEqual(['/data', '/var/log/zookeeper']);
    expect(plan?.environment.SERVER_JVMFLAGS).toBe(
      '-Xmx512m -Xms512m -XX:+ExitOnOutOfMemoryError -Dzookeeper.console.threshold=TRACE -Dlogback.configurationFile=file:/data/zk-logback.xml -Dzookeeper.admin.snapshot.enabled=false -Dzookeeper.admin.restore.enabled=false -Dsun.net.inetaddr.ttl=5 -Dzookeeper.db.autocreate=false -Dzookeeper.4lw.commands.whitelist=ruok,srvr,mntr,conf,envi,stat,isro',
    );
  });

  it('advertises the voters to peers through the class path', () => {
    // A dummy class path entry carries the voter IDs and the state in which the server started.
    expect(planWithZooCfg(threeMembers, {}, { volume: volumeOfServer2 }).plan?.environment.CLASSPATH).toBe(
      '/zk-bootstrap/voters/1,2,3/new',
    );
    expect(planWithZooCfg(standalone).plan?.environment.CLASSPATH).toBeUndefined();
  });

  it('sets ZOOPIDFILE, so that zkServer.sh does not create a misparsed data directory', () => {
    expect(planWithZooCfg(standalone).plan?.environment.ZOOPIDFILE).toBe('/data/zookeeper_server.pid');
  });

  it('keeps the four-letter command whitelist of the file', () => {
    const { plan } = planWithZooCfg(`${standalone}4lw.commands.whitelist=srvr\n`);
    expect(plan?.environment.SERVER_JVMFLAGS).not.toContain('whitelist');
  });

  it('takes the heap size from java.env', () => {
    const { plan } = planWithZooCfg(standalone, {}, { javaEnv: 'export JVMFLAGS="-Xmx300m $JVMFLAGS"\n' });
    expect(plan?.heap.max.text).toBe('300m');
  });

  it.each([
    ['SERVER_JVMFLAGS="-Xmx1g"', ['java-env-drops-flags']],
    ['export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -XX:+UseSerialGC"', []],
    ['# SERVER_JVMFLAGS="-Xmx1g"', []],
  ])("checks whether java.env discards the flags under a distribution's zkEnv.sh: %s", (javaEnv, ids) => {
    const server = buildCustomConfigServer({ ZK_CONF_DIR: '/conf' }, standalone, { javaEnv });
    const packagedEnv = { path: '/usr/bin/zkEnv.sh', confDir: '/conf', readsJavaEnv: true };
    const { problems } = buildPlan({ ...server, installation: { ...server.installation, packagedEnv } });
    expect(errorIds(problems)).toEqual(ids);
  });

  it('rejects standaloneEnabled=false without a server line', () => {
    const { problems } = planWithZooCfg(`${standalone}initLimit=5\nsyncLimit=2\nstandaloneEnabled=false\n`);
    expect(errorIds(problems)).toEqual(['zoo-cfg-incomplete']);
  });
});

describe('purging', () => {
  const findWarnings = (...args: Parameters<typeof planWithZooCfg>) =>
    planWithZooCfg(...args).problems.filter(({ id }) => id === 'purging-disabled');

  it.each([
    ['omits the interval', '', {}],
    ['sets the interval to 0', 'autopurge.purgeInterval=0\n', {}],
    ['misspells the key', 'autopurge.purgeInteval=1\n', {}],
    ["overrides the image's variable", '', { ZOO_MY_ID: '1', ZOO_AUTOPURGE_PURGEINTERVAL: '1' }],
  ])('warns if the file %s, until the fix is applied', (_title, line, environment) => {
    const warnings = findWarnings(`${standalone}${line}`, environment);
    expect(warnings).toMatchObject([
      { severity: 'warning', subject: '/conf/zoo.cfg', isExemptFromStrict: true },
    ]);
    const addedLine = extract(warnings[0]?.fix ?? '', /^set (\S+) in that file/);
    expect(findWarnings(`${standalone}${line}${addedLine}\n`, environment)).toEqual([]);
  });
});

describe('invalid lines', () => {
  const list = [1, 2, 3].map((id) => `server.${id}=zoo${id}:2888:3888`).join('\n');
  const ensemble = `${standalone}initLimit=5\nsyncLimit=2\n${list}\n`;
  it.each([
    ['maxClientCnxns=60 # each address', 'maxClientCnxns=60 '],
    ['server.1=zoo1:2888:3888 # see /etc/hosts', 'server.1=zoo1:2888:3888 '],
    ['server.2=zoo2', 'correct server.2 '],
    ['quorumListenOnAllIPs=yes', 'quorumListenOnAllIPs=true'],
    ['tickTime=2s', 'tickTime=2000 '],
    ['syncEnabled=no', 'syncEnabled=false'],
    ['skipACL=true', 'skipACL=yes'],
    ['snapCont=9', 'snapCount=9 '],
    ['jute.maxbuffer=9', '-Djute.maxbuffer=9 to ZK_JVM_FLAGS'],
  ])('reports %s once and suggests %s', (line, fix) => {
    const { problems } = planWithZooCfg(`${ensemble}${line}\n`, {}, { volume: volumeOfServer2 });
    const result = problems.filter(({ severity, id }) => severity !== 'note' && id !== 'purging-disabled');
    expect(result.map((problem) => problem.fix)).toEqual([expect.stringContaining(fix)]);
  });
});

describe('error subjects', () => {
  const [first, second] = ['server.1 in /conf/zoo.cfg', 'server.2 in /conf/zoo.cfg'];

  it.each<[lines: string, environment: Readonly<Record<string, string>>, subjects: readonly string[]]>([
    ['admin.enableServer=false\ndb.autocreate=false', {}, []],
    ['server.1=[fd00::1]:1:2', {}, []],
    ['a/b=1\nc=d\\ne', {}, []],
    ['tickTime=1500', { ZK_TICK_TIME: '01500', ZK_ENSEMBLE_STATE: 'new' }, []],
    ['server.1=a:1:2::1', {}, [first]],
    ['server.1=a:1:2;b:1:2', {}, [first]],
    ['initLimit=5\nsyncLimit=2\nserver.1=a\nserver.2=b', {}, [second, first]],
    ['', { ZOO_HEAP_SIZE: 'large' }, ['ZOO_HEAP_SIZE']],
    ['tickTime\\ =x', {}, ['tickTime in /conf/zoo.cfg']],
  ])('names the invalid entries, if any, in %j with variables %j', (lines, environment, subjects) => {
    const errors = planWithZooCfg(`${standalone}${lines}`, environment).problems.filter(
      ({ severity }) => severity === 'error',
    );
    expect(errors.map(({ subject }) => subject)).toEqual(subjects);
  });
});

it('ignores version, db.autocreate, and non-member keys in the dynamic file', () => {
  const dynamic = {
    path: '/conf/members',
    entries: [
      ['tickTime', '9'],
      ['server.1', 'box:1:2'],
    ],
  } as const;
  const { values } = planWithZooCfg(
    `${standalone}version=5\ndb.autocreate=false\nobserver.reconnectDelayMs=1`,
    {},
    { dynamic },
  );
  expect(values).toMatchObject({
    tickTime: 3000,
    adminPort: 8080,
    extraConfig: [['observer.reconnectDelayMs', '1']],
  });
});

it('passes ZK_SNAPSHOT_TRUST_EMPTY as a JVM flag, because zoo.cfg is not generated', () => {
  const { plan } = planWithZooCfg(standalone, { ZK_SNAPSHOT_TRUST_EMPTY: 'true' });
  expect(plan?.environment.SERVER_JVMFLAGS).toContain('-Dzookeeper.snapshot.trust.empty=true');
});

it('attributes each setting to the zoo.cfg key, flag or variable that supplies it', () => {
  const text = `${standalone}snapCount=9\nfastleader.maxNotificationInterval=500`;
  const environment = {
    ZOO_HEAP_SIZE: '512',
    ZOO_LOG_LEVEL: 'WARN',
    JVMFLAGS: '-Dzookeeper.admin.serverPort=8081',
  };
  expect(planWithZooCfg(text, environment, { volume: volumeOfServer2 })).toMatchObject({
    origins: {
      extraConfig: { displayName: '/conf/zoo.cfg' },
      maxNotificationInterval: { source: 'file', text: '500' },
      members: { source: 'default', displayName: '/conf/zoo.cfg' },
      adminPort: { displayName: '-Dzookeeper.admin.serverPort in JVMFLAGS' },
      negativeNameTtl: { displayName: 'ZK_NEGATIVE_NAME_TTL' },
      logLevel: { displayName: 'ZOO_LOG_LEVEL' },
    },
    translatedNames: {
      myId: 'ZOO_SERVER_ID',
      tickTime: 'tickTime in /conf/zoo.cfg',
      members: '/conf/zoo.cfg',
    },
  });
});

it.each<[Readonly<Record<string, string>>, string]>([
  // No variable is without effect, so the note ends with its last protective JVM flag.
  [{ ZOO_SERVER_ID: '1', JMXPORT: '9999' }, 'autocreate=false'],
  [{ ZOO_LOG_LEVEL: 'WARN', BITNAMI_DEBUG: 'true' }, '; BITNAMI_DEBUG has no effect'],
  [{ ZOO_TICK_TIME: '1000', JMXPORT: '9999' }, '; ZOO_TICK_TIME has no effect'],
])('the zoo-cfg-adopted note for the variables %j ends with "%s"', (environment, end) => {
  const note = planWithZooCfg(standalone, environment).problems.find(({ id }) => id === 'zoo-cfg-adopted');
  expect(note?.message.slice(-end.length)).toBe(end);
});

it('prefers ZOO_HEAP_SIZE to JVMFLAGS with a user-supplied zoo.cfg', () => {
  expect(planWithZooCfg(standalone, { ZOO_HEAP_SIZE: '512', JVMFLAGS: '-Xmx1g' }).plan?.heap.max.text).toBe(
    '512m',
  );
});

it('treats an unreadable NAME_FILE as a conflict, except for a directory setting', () => {
  const missing = { path: '/run/a', code: 'ENOENT' };
  const { problems } = planWithZooCfg(
    standalone,
    {},
    { files: { ZK_TICK_TIME_FILE: missing, ZK_DATA_DIR_FILE: missing } },
  );
  expect(problems.filter(({ severity }) => severity === 'error')).toMatchObject([
    { message: expect.stringContaining('ZK_TICK_TIME_FILE') },
  ]);
});

it('accepts a TLS port on a server.N line if the ZooKeeper version is unknown', () => {
  const text = `${threeMembers.replaceAll(';2181', ';2181;2281')}\nssl.keyStore.location=/a`;
  expect(
    errorIds(buildPlan(buildCustomConfigServer({}, text, { volume: volumeOfServer2 })).problems),
  ).toEqual([]);
});

it('does not suggest an invalid value that precedes a trailing comment', () => {
  expect(planWithZooCfg(`${standalone}tickTime=x # ms`).problems[0]?.fix).toBe(
    'correct tickTime in /conf/zoo.cfg',
  );
});

it('names ZK_DIALECT in the conflict if it selected the image', () => {
  expect(
    planWithZooCfg(`${standalone}autopurge.purgeInterval=1`, { ZK_DIALECT: 'confluent' }).problems,
  ).toMatchObject([
    { id: 'existing-zoo-cfg', message: expect.stringContaining('conflicts with ZK_DIALECT') },
  ]);
});

it('keeps an explicit dataLogDir if dataDir is invalid', () => {
  expect(planWithZooCfg('dataDir=data\ndataLogDir=/log\nclientPort=2181').values.dataLogDir).toBe('/log');
});

it.each([
  ['zoo-cfg-keys-without-effect', 'ssl.keystore.password=hunter2', {}],
  ['existing-zoo-cfg', '', { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=hunter2' }],
])('hides a password in %s', (id, line, environment) => {
  const { problems } = planWithZooCfg(`${standalone}${line}`, environment);
  expect(problems).toContainEqual(expect.objectContaining({ id }));
  expect(JSON.stringify(problems)).not.toContain('hunter2');
});

it('names the dynamic configuration file that has an invalid member', () => {
  const dynamic = { path: '/conf/members', entries: [['server.1', 'box:2888']] } as const;
  expect(planWithZooCfg(standalone, {}, { dynamic }).problems).toContainEqual(
    expect.objectContaining({ id: 'invalid-value', subject: 'server.1 in /conf/members' }),
  );
});

it('does not ask for a client port that an unreadable dynamic configuration file may hold', () => {
  const { problems } = planWithZooCfg('dataDir=/data\ndynamicConfigFile=/none');
  expect(errorIds(problems)).toEqual(['file-unreadable']);
});

it.each([
  ['3.9.4', 'false', false],
  ['3.9.4', 'True', false],
  ['3.9.4', 'False', true],
  ['3.9.4', 'false # not needed', true],
  ['3.9.4', 'False\nadmin.enableServer=false ', false],
  ['3.10.0', 'False', false],
  ['3.10.0', 'false # not needed', true],
  ['3.4.14', 'False', false],
])('warns if ZooKeeper %s misreads admin.enableServer=%j: %s', (version, value, isReported) => {
  const { problems } = planWithZooCfg(`${standalone}admin.enableServer=${value}`, {}, { version });
  expect(problems.filter(({ id }) => id === 'value-ignored')).toMatchObject(
    isReported
      ? [{ severity: 'warning', fix: expect.stringMatching(/^write admin.enableServer=false$/) }]
      : [],
  );
});
