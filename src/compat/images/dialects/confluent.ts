// Describes the environment variables of Confluent's cp-zookeeper image, so that zk-bootstrap can replace that image. It
// was last released in 7.9, and runs Kafka's startup script instead of zkServer.sh.

import type { ParseResult } from '../../../base/parsers.ts';
import type { ConfigEntry } from '../../../zookeeper/zoo-cfg.ts';
import { layouts } from '../layout.ts';
import type { Dialect } from './dialect.ts';
import {
  ignored,
  javaBoolean,
  type SecuritySwitch,
  securitySwitch,
  serverAddressPattern,
  setting,
  type VariableTable,
  zooCfgLines,
  zooCfgValue,
} from './treatments.ts';

const settingVariables: VariableTable = {
  ZOOKEEPER_SERVER_ID: setting('myId'),
  ZOOKEEPER_LOG4J_ROOT_LOGLEVEL: setting('logLevel'),
};

const zooCfgVariables: VariableTable = {
  ZOOKEEPER_CLIENT_PORT: zooCfgValue('clientPort'),
  ZOOKEEPER_TICK_TIME: zooCfgValue('tickTime', { default: '3000' }),
  ZOOKEEPER_GLOBAL_OUTSTANDING_LIMIT: zooCfgValue('globalOutstandingLimit'),
  ZOOKEEPER_PRE_ALLOC_SIZE: zooCfgValue('preAllocSize'),
  ZOOKEEPER_SNAP_COUNT: zooCfgValue('snapCount'),
  ZOOKEEPER_MAX_CLIENT_CNXNS: zooCfgValue('maxClientCnxns', { default: '60' }),
  ZOOKEEPER_CLIENT_PORT_ADDRESS: zooCfgValue('clientPortAddress'),
  ZOOKEEPER_MIN_SESSION_TIMEOUT: zooCfgValue('minSessionTimeout'),
  ZOOKEEPER_MAX_SESSION_TIMEOUT: zooCfgValue('maxSessionTimeout'),
  ZOOKEEPER_FSYNC_WARNING_THRESHOLDMS: zooCfgValue('fsync.warningthresholdms'),
  ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT: zooCfgValue('autopurge.snapRetainCount'),
  ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL: zooCfgValue('autopurge.purgeInterval'),
  ZOOKEEPER_SYNC_ENABLED: zooCfgValue('syncEnabled', javaBoolean),
  ZOOKEEPER_ELECTION_ALG: zooCfgValue('electionAlg'),
  ZOOKEEPER_INIT_LIMIT: zooCfgValue('initLimit', { default: '10' }),
  ZOOKEEPER_LEADER_SERVES: zooCfgValue('leaderServes'),
  ZOOKEEPER_SYNC_LIMIT: zooCfgValue('syncLimit', { default: '5' }),
  ZOOKEEPER_CNX_TIMEOUT: zooCfgValue('cnxTimeout'),
  ZOOKEEPER_FORCE_SYNC: zooCfgValue('forceSync'),
  ZOOKEEPER_SKIP_ACL: zooCfgValue('skipACL'),
  ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS: zooCfgValue('quorumListenOnAllIPs', javaBoolean),
  ZOOKEEPER_SERVER_CNXN_FACTORY: zooCfgValue('serverCnxnFactory'),
  ZOOKEEPER_ADMIN_ENABLE_SERVER: zooCfgValue('admin.enableServer', javaBoolean),
  ZOOKEEPER_ADMIN_SERVER_ADDRESS: zooCfgValue('admin.serverAddress'),
  ZOOKEEPER_ADMIN_SERVER_PORT: zooCfgValue('admin.serverPort'),
  ZOOKEEPER_ADMIN_IDLE_TIMEOUT: zooCfgValue('admin.idleTimeout'),
  ZOOKEEPER_ADMIN_COMMAND_URL: zooCfgValue('admin.commandURL'),
  ZOOKEEPER_SERVERS: zooCfgLines(parseMembers, 'zk1:2888:3888;zk2:2888:3888;zk3:2888:3888'),
  ZOOKEEPER_GROUPS: zooCfgLines(parseGroups, '1:2:3;4:5:6'),
  ZOOKEEPER_WEIGHTS: zooCfgLines(parseWeights, '1;1;2'),
};

const kafkaScriptVariables: VariableTable = {
  KAFKA_HEAP_OPTS: { treatedAs: 'jvm flags' },
  KAFKA_JVM_PERFORMANCE_OPTS: { treatedAs: 'jvm flags' },
  KAFKA_JMX_OPTS: { treatedAs: 'jvm flags' },
  KAFKA_OPTS: { treatedAs: 'jvm flags' },
  KAFKA_JMX_PORT: { treatedAs: 'zkServer.sh variable', passedAs: 'JMXPORT' },
  KAFKA_JMX_HOSTNAME: { treatedAs: 'zkServer.sh variable', passedAs: 'JMXHOSTNAME' },
  JMXPORT: { treatedAs: 'zkServer.sh variable' },
};

/** Except for a SASL provider's class, these are not translated. Ignoring one would leave the server unprotected, so startup fails instead. */
const securitySwitches: VariableTable = {
  ZOOKEEPER_SECURE_CLIENT_PORT: enables(
    'TLS for clients',
    'ZK_TLS_DIR (ZK_SECURE_CLIENT_PORT sets the port)',
  ),
  ZOOKEEPER_X509_AUTHENTICATION_PROVIDER_SUPER_USER: enables(
    'authentication by certificates',
    'ZK_TLS_DIR and ZK_SUPER_USER=x509:SUBJECT',
  ),
  ZOOKEEPER_SSL_AUTH_PROVIDER: enables('authentication by certificates', 'ZK_TLS_DIR'),
  ZOOKEEPER_SSL_QUORUM: enables('TLS between the servers', 'ZK_QUORUM_TLS_DIR'),
  ZOOKEEPER_AUTH_PROVIDER_X509: enables('authentication by certificates', 'ZK_TLS_DIR'),
  ZOOKEEPER_AUTH_PROVIDER_SASL: {
    ...enables('SASL authentication of clients', 'ZK_SASL_USERS'),
    classKey: 'authProvider.sasl',
  },
  ZOOKEEPER_CLIENT_PORT_UNIFICATION: enables('TLS for clients', 'ZK_TLS_DIR'),
};

const tlsSuffixes = [
  'CLIENT_AUTH',
  'KEYSTORE_LOCATION',
  'KEYSTORE_PASSWORD',
  'KEYSTORE_TYPE',
  'TRUSTSTORE_LOCATION',
  'TRUSTSTORE_PASSWORD',
  'TRUSTSTORE_TYPE',
  'ENABLED_PROTOCOLS',
  'CONTEXT_SUPPLIER_CLASS',
  'CIPHER_SUITES',
  'HOSTNAME_VERIFICATION',
  'CRL',
  'OCPS',
  'HANDSHAKE_DETECTION_TIMEOUT_MILLIS',
];

/** These variables have an effect only together with a security switch. */
const securityOptions = ignored(
  'ZOOKEEPER_CLIENT_CNXN_SOCKET',
  'ZOOKEEPER_SERVER_CNXN_SOCKET',
  ...tlsSuffixes.map((suffix) => `ZOOKEEPER_SSL_${suffix}`),
  ...tlsSuffixes.map((suffix) => `ZOOKEEPER_SSL_QUORUM_${suffix}`),
);

/** These variables configure Kafka's logging, which zk-bootstrap replaces with its own log configuration. */
const loggingVariables = ignored(
  'ZOOKEEPER_LOG4J_LOGGERS',
  'ZOOKEEPER_TOOLS_LOG4J_LOGLEVEL',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_LOG4J_OPTS',
);

/** Users often set these variables, but they had no effect in Confluent's image either. */
const neverReadVariables = ignored(
  'ZOOKEEPER_TRACE_FILE',
  'ZOOKEEPER_JUTE_MAX_BUFFER',
  'ZOOKEEPER_4LW_COMMANDS_WHITELIST',
  'ZOOKEEPER_DATA_DIR',
  'ZOOKEEPER_PEER_PORT',
  'ZOOKEEPER_LEADER_PORT',
  'ZOOKEEPER_SESSION_TIMEOUT_MS',
  'JVMFLAGS',
);

export const confluent: Dialect = {
  name: 'confluent',
  title: 'Confluent',
  // Kafka images read the KAFKA_ variables too, so those do not identify this image.
  isIdentifiedBy: (name) => name.startsWith('ZOOKEEPER_'),
  variables: {
    ...settingVariables,
    ...zooCfgVariables,
    ...kafkaScriptVariables,
    ...securitySwitches,
    ...securityOptions,
    ...loggingVariables,
    ...neverReadVariables,
  },
  membersVariable: 'ZOOKEEPER_SERVERS',
  jvmVariables: ['KAFKA_OPTS', 'EXTRA_ARGS'],
  supportsFileVariables: false,
  overwritesConfig: true,
  defaultLines: () => Object.entries(layouts.confluent),
  fixedSettings: [],
  replacedDefaults: [
    ['purgeInterval', '0'],
    ['commandWhitelist', 'srvr'],
    ['heapSize', '512M'],
  ],
};

/** A variable that turns a security feature on if it has any value but false. */
function enables(feature: string, replacement: string): SecuritySwitch {
  return securitySwitch(`enables ${feature}`, replacement, 'false', (text) => text.toLowerCase() === 'false');
}

const memberPattern = new RegExp(`^${serverAddressPattern}$`, 'i');
const expectedMembers = 'members separated by semicolons, each HOST:SERVER_PORT:ELECTION_PORT';

/** Parses ZOOKEEPER_SERVERS, assigning IDs by position. Surrounding spaces are ignored, as they are in a zoo.cfg value. */
function parseMembers(text: string): ParseResult<readonly ConfigEntry[]> {
  const entries: ConfigEntry[] = [];
  for (const [index, entry] of text.split(';').entries()) {
    const address = entry.replace(/^ +/, '').trimEnd();
    if (!memberPattern.test(address)) return { ok: false, expected: expectedMembers, part: entry };
    entries.push([`server.${index + 1}`, address]);
  }
  return { ok: true, value: entries };
}

function parseGroups(text: string): ParseResult<readonly ConfigEntry[]> {
  const expected = 'groups separated by semicolons, each with its ids separated by colons';
  return parseNumberedList(text, 'group', /^\d{1,3}(?::\d{1,3})*$/, expected);
}

function parseWeights(text: string): ParseResult<readonly ConfigEntry[]> {
  const expected = 'the weights of the ids 1, 2, 3 and so on, separated by semicolons';
  return parseNumberedList(text, 'weight', /^\d{1,5}$/, expected);
}

/** Converts a semicolon-separated list to the lines KEY.1, KEY.2 and so on. */
function parseNumberedList(
  text: string,
  key: string,
  itemPattern: RegExp,
  expected: string,
): ParseResult<readonly ConfigEntry[]> {
  const items = text.split(';').map((item) => item.trim());
  if (!items.every((item) => itemPattern.test(item))) return { ok: false, expected };
  return { ok: true, value: items.map((item, index) => [`${key}.${index + 1}`, item]) };
}
