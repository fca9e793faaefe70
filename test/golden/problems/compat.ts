// Cases that trigger the problems of src/compat: other images' variables and user-supplied zoo.cfg files.

import { flagsNotPassed } from '../../../src/compat/custom-config/index.ts';
import {
  checkConfluentTemplate,
  confluentTemplatePath,
} from '../../../src/compat/images/confluent-template.ts';
import { checkDirectStart } from '../../../src/config/user-files.ts';
import { checkServedData } from '../../../src/server/overwritten-config.ts';
import type { Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { rejectUnprotectedBootstrap } from '../../../src/startup/root-acl.ts';
import { checkOtherDirectories } from '../../../src/volume/checks/rules/other-directories.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';
import {
  buildCustomConfigServer,
  buildImageServer,
  buildStorage,
  translateEnvironment,
} from '../../support/fixtures/dialects.ts';
import { buildHost, buildServer, buildSettings, userFiles } from '../../support/fixtures/settings.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

const sasl = 'sessionRequireClientSASLAuth';
const errorsOf = (...servers: readonly Server[]) =>
  servers.flatMap((server) => buildPlan(server).problems.filter(({ severity }) => severity === 'error'));

const threeServers = 'zk1:2888:3888,zk2:2888:3888,zk3:2888:3888';

type TranslateArgs = Parameters<typeof translateEnvironment>;
const fromVariables =
  (...args: TranslateArgs) =>
  () => {
    const { translation, settings } = translateEnvironment(...args);
    return [...translation.problems, ...settings.problems];
  };
const fromPlan =
  (...args: TranslateArgs) =>
  () =>
    buildPlan(buildImageServer(...args)).problems;

const fromZooCfg = (environment: TranslateArgs[0], text: string) => () =>
  buildPlan(buildCustomConfigServer(environment, text, { version: '3.9.4' })).problems;

const withUserFiles = (texts: Parameters<typeof userFiles>[0]) =>
  buildServer({ ZK_REPLICAS: '1', ZK_LOG_LEVEL: 'WARN' }, buildHost('zk-0'), {
    version: '3.9.4',
    confFiles: userFiles(texts),
  });

const fromStorage = (environment: TranslateArgs[0], paths: Parameters<typeof buildStorage>[0]) => () =>
  translateEnvironment(environment, { storage: buildStorage(paths) }).layoutProblems;

export const compatProblems: readonly ProblemCase[] = [
  {
    id: 'bootstrap-unprotected',
    problems: () =>
      problemsThrown(() => rejectUnprotectedBootstrap(buildImageServer({ ZOO_ENABLE_AUTH: 'yes' }))),
  },
  {
    id: 'data-directory-ambiguous',
    problems: fromStorage({}, { data: ['/data', '/bitnami/zookeeper/data'] }),
  },
  {
    id: 'unused-data-directory',
    problems: fromStorage({}, { data: ['/data'], managed: ['/var/lib/zookeeper/data'] }),
  },
  {
    id: 'file-requirements-lost',
    problems() {
      const entries = [[sasl, 'true']] as const;
      const closed = [
        ['clientPortAddress', '127.0.0.1'],
        ['admin.enableServer', 'false'],
      ] as const;
      const volumeDirs = { dataDir: '/srv/data', dataLogDir: '/srv/log' };
      const droppedFiles = [
        { path: '/conf/zoo.cfg', kind: 'zoo.cfg', entries, memberCount: 3 },
        { path: '/conf/zoo.cfg', kind: 'zoo.cfg', entries: closed },
        { path: '/conf/java.env', kind: 'script', entries },
        { path: confluentTemplatePath, kind: 'template', entries, volumeDirs },
      ] as const;
      const zooCfg = 'dataDir=/data\nclientPort=2181\n';
      return errorsOf(
        { ...buildImageServer({ ZOO_MY_ID: '1' }), droppedFiles },
        buildCustomConfigServer({}, `${zooCfg}${sasl}=true # on`),
        buildCustomConfigServer({}, zooCfg, { javaEnv: `JVMFLAGS=-Dzookeeper.${sasl}=true\r\n` }),
      );
    },
  },
  {
    id: 'variable-requirements-lost',
    problems() {
      const flag = `-Dzookeeper.${sasl}=true`;
      const files = { ZOO_SERVERS_FILE: { path: '/run/servers', code: 'ENOENT' } };
      const confFiles = userFiles({ 'java.env': 'JVMFLAGS=-Da=b' });
      return errorsOf(
        buildImageServer({ ZK_REPLICAS: '1', ZOO_CFG_EXTRA: `${sasl}=true clientPortAddress=127.0.0.1` }),
        buildImageServer({ ZK_REPLICAS: '1', KAFKA_OPTS: flag, ZK_REQUIRED_AUTH: 'sasl' }),
        buildImageServer({ ZK_REPLICAS: '1', JVMFLAGS: flag }, {}, { confFiles }),
        buildImageServer({ ZOO_SERVER_ID: '2', ZOO_SERVERS_FILE: '/run/servers' }, { files }),
      );
    },
  },
  { id: 'template-ignored', problems: () => checkConfluentTemplate(() => true, 'ZK_EXTRA_CONFIG') },
  {
    id: 'zoo-cfg-changes-data',
    problems: () =>
      checkServedData(
        '/conf/zoo.cfg',
        buildSettings({ ZK_DATA_DIR: '/srv/zookeeper' }).values,
        buildSettings({}).values,
        buildStorage({ managed: ['/var/lib/zookeeper/data'] }),
      ),
  },
  {
    id: 'volume-hidden',
    problems: fromStorage(
      { ZOOKEEPER_CLIENT_PORT: '2181' },
      { explicit: ['/var/lib/zookeeper'], anonymous: ['/var/lib/zookeeper/data'] },
    ),
  },
  { id: 'data-not-on-volume', problems: fromStorage({ ZK_REPLICAS: '1' }, { explicit: ['/data'] }) },
  {
    id: 'confluent-volumes-not-attached',
    problems: fromStorage({ ZOOKEEPER_CLIENT_PORT: '2181' }, { anonymous: ['/var/lib/zookeeper'] }),
  },
  {
    id: 'dialect-ambiguous',
    problems: fromVariables({ ZOO_MY_ID: '2', ZOO_PORT_NUMBER: '2181', ALLOW_ANONYMOUS_LOGIN: 'yes' }),
  },
  {
    id: 'dialect-differs',
    problems: fromVariables({ ZOO_SERVER_ID: '2', ZOO_SERVERS: threeServers, ALLOW_ANONYMOUS_LOGIN: 'yes' }),
  },
  { id: 'dialect-differs', problems: fromVariables({ ZK_DIALECT: 'confluent' }) },
  {
    id: 'foreign-variables-ignored',
    problems: fromVariables({ ZOO_SERVER_ID: '2', ALLOW_ANONYMOUS_LOGIN: 'yes', BITNAMI_DEBUG: 'false' }),
  },
  {
    id: 'foreign-variables-not-read',
    problems: fromVariables({ ZK_REPLICAS: '3', ZOO_INIT_LIMIT: '7', KAFKA_HEAP_OPTS: '-Xmx1G' }),
  },
  {
    id: 'agent-missing',
    problems: fromVariables({
      ZOOKEEPER_CLIENT_PORT: '2181',
      EXTRA_ARGS: '-javaagent:/opt/exporter.jar=7071',
    }),
  },
  { id: 'jmx-port-ignored', problems: fromVariables({ ZOOKEEPER_CLIENT_PORT: '2181', JMX_PORT: '9999' }) },
  {
    id: 'jmx-rejects-clients',
    problems: fromPlan({
      ZOOKEEPER_CLIENT_PORT: '2181',
      KAFKA_JMX_PORT: '9101',
      KAFKA_JMX_OPTS: '-Dcom.sun.management.jmxremote.password.file=/etc/jmx/users',
    }),
  },
  {
    id: 'jvm-flag-overridden',
    problems: fromPlan({
      ZOOKEEPER_CLIENT_PORT: '2181',
      KAFKA_JMX_OPTS: '-Dzookeeper.admin.enableServer=false',
    }),
  },
  {
    id: 'sasl-provider-without-jaas',
    problems: fromPlan({ ZOOKEEPER_AUTH_PROVIDER_SASL: 'com.example.Sasl' }),
  },
  {
    id: 'sasl-provider-not-found',
    problems: () =>
      buildPlan(
        buildServer({ ZK_REPLICAS: '1' }, buildHost('zk-0'), { missingSaslProvider: 'com.example.Sasl' }),
      ).problems,
  },
  { id: 'security-not-supported', problems: fromVariables({ ZOOKEEPER_AUTH_PROVIDER_SASL: 'true' }) },
  { id: 'dialect-differs', problems: fromVariables({ ALLOW_ANONYMOUS_LOGIN: 'yes', JVMFLAGS: '-Xmx200m' }) },
  { id: 'id-not-in-list', problems: fromVariables({ ZOO_MY_ID: '2', ZOO_STANDALONE_ENABLED: 'false' }) },
  {
    id: 'id-not-in-list',
    problems: fromVariables(
      { ZOO_STANDALONE_ENABLED: 'false', ZOO_SERVERS: 'server.1=zoo1:2888:3888;2181' },
      { volume: { path: '/data', myId: '2\n', hasServed: true } },
    ),
  },
  { id: 'foreign-variables-not-read', problems: fromVariables({ ZOO_TICK_TIME: '3000' }) },
  {
    id: 'foreign-file-unreadable',
    problems: fromVariables(
      { ZOO_SERVER_ID_FILE: '/run/id' },
      { files: { ZOO_SERVER_ID_FILE: { path: '/run/id', code: 'ENOENT' } } },
    ),
  },
  { id: 'security-not-supported', problems: fromVariables({ ZOO_ENABLE_AUTH: 'yes' }) },
  { id: 'security-not-supported', problems: fromVariables({ ALLOW_ANONYMOUS_LOGIN: 'no' }) },
  {
    id: 'security-not-supported',
    problems: fromVariables({ ZK_REPLICAS: '3', ZOOKEEPER_SECURE_CLIENT_PORT: '2281' }),
  },
  { id: 'variable-misleads-server', problems: fromVariables({ ZOO_MY_ID: '1', ZOOCFG: 'other.cfg' }) },
  {
    id: 'id-differs-from-volume',
    problems: fromVariables({ ZOO_MY_ID: '2' }, { volume: { path: '/data', myId: '3\n' } }),
  },
  {
    id: 'id-differs-from-volume',
    problems: fromVariables({ ZOO_MY_ID: '2' }, { volume: { path: '/data', myId: '3\n', isEmpty: true } }),
  },
  {
    id: 'wildcard-of-other-member',
    problems: fromPlan({
      ZOOKEEPER_SERVER_ID: '1',
      ZOOKEEPER_SERVERS: 'zk1:2888:3888;0.0.0.0:2888:3888;zk3:2888:3888',
    }),
  },
  {
    id: 'image-heap-exceeds-limit',
    problems: () => {
      const server = buildImageServer({ ZOO_SERVER_ID: '1', ZOO_HEAP_SIZE: '1024' });
      return buildPlan({ ...server, memoryLimitBytes: 384 * 1024 ** 2 }).problems;
    },
  },
  {
    id: 'existing-zoo-cfg',
    problems: fromZooCfg({ ZOO_MY_ID: '1', ZK_TICK_TIME: '4000' }, 'dataDir=/data\nclientPort=2181\n'),
  },
  {
    id: 'existing-zoo-cfg',
    problems: fromZooCfg({ ZOOKEEPER_CLIENT_PORT: '2181' }, 'dataDir=/data\nclientPort=2181\n'),
  },
  {
    id: 'zoo-cfg-adopted',
    problems: fromZooCfg({ ZOO_MY_ID: '1', ZOO_TICK_TIME: '4000' }, 'dataDir=/data\nclientPort=2181\n'),
  },
  { id: 'zoo-cfg-incomplete', problems: fromZooCfg({}, 'tickTime=2000\n') },
  { id: 'zoo-cfg-incomplete', problems: fromZooCfg({}, 'dataDir=/data\nsecureClientPort=2281\n') },
  {
    id: 'zoo-cfg-incomplete',
    problems: fromZooCfg(
      { ZOO_MY_ID: '1' },
      'dataDir=/data\nsecureClientPort=2181\ninitLimit=5\nsyncLimit=2\nserver.1=a:2182:2183\nserver.2=b:2182:2183\n',
    ),
  },
  {
    id: 'zoo-cfg-unprotected',
    problems: fromZooCfg({}, 'dataDir=/data\nclientPort=2181\ndb.autocreate=true\n'),
  },
  {
    id: 'zoo-cfg-keys-without-effect',
    problems: fromZooCfg(
      {},
      'dataDir=/data\nclientPort=2181\nticktime=2000\njute.maxbuffer=4194304\nmultiRead.maxOps=9\nipReachableTimeout=9\norg.example=1\n',
    ),
  },
  // Each invalid line in a user-supplied zoo.cfg is reported with its corrected form.
  {
    id: 'invalid-value',
    problems: fromZooCfg(
      {},
      [
        ...[
          'dataDir=/data',
          'clientPort=2181',
          'initLimit=ten',
          'syncLimit=5',
          'maxClientCnxns=60 # each address',
        ],
        ...[
          'quorumListenOnAllIPs=yes',
          'server.1=zk1:2888:3888 # see /etc/hosts',
          'server.2=zk2:2888:3888',
          '',
        ],
      ].join('\n'),
    ),
  },
  {
    id: 'zoo-cfg-encoding',
    problems: () => {
      const { customConfig, ...server } = buildCustomConfigServer({}, 'dataDir=/data\nclientPort=2181\n');
      return buildPlan({
        ...server,
        customConfig: customConfig && { ...customConfig, hasByteOrderMark: true },
      }).problems;
    },
  },
  {
    id: 'java-env-drops-flags',
    problems: () =>
      [checkDirectStart(withUserFiles({ 'zookeeper-env.sh': 'A=b', 'java.env': 'A=b' })) ?? []].flat(),
  },
  {
    id: 'script-has-carriage-returns',
    problems: () => buildPlan(withUserFiles({ 'java.env': 'JVMFLAGS=-Xint\r\n' })).problems,
  },
  {
    id: 'script-overwrites-variable',
    problems: () =>
      buildPlan({ ...withUserFiles({ 'java.env': 'JVMFLAGS=-Xint' }), jvmEnvironment: { JVMFLAGS: '-Da=b' } })
        .problems,
  },
  {
    id: 'user-files-found',
    problems: () => buildPlan(withUserFiles({ 'logback.xml': '<a/>', 'log4j.properties': 'a=b' })).problems,
  },
  {
    id: 'file-unreadable',
    problems: fromZooCfg({}, 'dataDir=/data\nclientPort=2181\ndynamicConfigFile=/conf/zoo.cfg.dynamic\n'),
  },
  {
    id: 'sasl-users-missing',
    problems: () =>
      buildPlan({ ...buildImageServer({ ZK_DIALECT: 'official' }), saslUsersInAcls: ['admin', 'app'] })
        .problems,
  },
  { id: 'flags-not-given', problems: () => [flagsNotPassed('/conf/zoo.cfg')] },
  // The general rules also apply to values from a user-supplied zoo.cfg.
  {
    id: 'ports-collide',
    problems: fromZooCfg({}, 'dataDir=/data\nclientPort=8080\n'),
  },
  {
    id: 'own-member-missing',
    problems: fromZooCfg(
      {},
      'dataDir=/data\nclientPort=2181\ninitLimit=10\nsyncLimit=5\nserver.1=zk1:2888:3888\nserver.2=zk2:2888:3888\n',
    ),
  },
  {
    id: 'data-in-other-folder',
    problems: () =>
      checkOtherDirectories(
        emptyVolume,
        [{ path: '/bitnami/zookeeper/data' }],
        buildSettings({ ZK_REPLICAS: '3' }),
      ),
  },
  {
    id: 'data-in-other-folder',
    problems: () =>
      checkOtherDirectories(
        emptyVolume,
        [{ path: '/data', code: 'EACCES' }],
        buildSettings({ ZK_REPLICAS: '3' }),
      ),
  },
  // The original images reject these values too.
  {
    id: 'invalid-value',
    problems: fromVariables({
      ZOO_MY_ID: 'one',
      ZOO_SERVERS: 'server.1=zk1:2888:3888;2181,server.2=zk2:2888:3888;2181',
      ZOO_CFG_EXTRA: '4lw.commands.whitelist=mntr, conf',
      ZOO_TICK_TIME: '2s',
    }),
  },
  {
    id: 'invalid-value',
    problems: fromVariables({ ZOO_SERVER_ID: '1', ZOO_SERVERS: `${threeServers}::3`, ZOO_HEAP_SIZE: '1G' }),
  },
  { id: 'invalid-value', problems: fromVariables({ ZOOKEEPER_SERVERS: 'zk1:2888:3888;zk2:2888:3888;' }) },
];
