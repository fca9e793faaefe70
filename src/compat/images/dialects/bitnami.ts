// Describes the environment variables of the Bitnami image, and of the images that share its startup scripts
// (bitnamilegacy, SolDevelo and SigNoz), so that zk-bootstrap can replace them.

import type { ParseResult } from '../../../base/parsers.ts';
import type { ConfigEntry } from '../../../zookeeper/zoo-cfg.ts';
import { layouts } from '../layout.ts';
import type { Dialect } from './dialect.ts';
import {
  ignored,
  parseMebibytes,
  securitySwitch,
  serverAddressPattern,
  setting,
  type VariableDefinition,
  type VariableTable,
  zkServerVariables,
  zooCfgLines,
  zooCfgValue,
} from './treatments.ts';

const yesOrNo = {
  convert: (text: string): ParseResult<string> => ({ ok: true, value: String(isYes(text)) }),
  example: 'yes',
};

const settingVariables: VariableTable = {
  ZOO_SERVER_ID: setting('myId'),
  ZOO_HEAP_SIZE: setting('heapSize', { convert: parseMebibytes }),
  ZOO_LOG_LEVEL: setting('logLevel'),
};

const zooCfgVariables: VariableTable = {
  ZOO_TICK_TIME: zooCfgValue('tickTime', { default: '2000' }),
  ZOO_INIT_LIMIT: zooCfgValue('initLimit', { default: '10' }),
  ZOO_SYNC_LIMIT: zooCfgValue('syncLimit', { default: '5' }),
  ZOO_DATA_LOG_DIR: zooCfgValue('dataLogDir'),
  ZOO_PORT_NUMBER: zooCfgValue('clientPort', { default: '2181' }),
  ZOO_MAX_CLIENT_CNXNS: zooCfgValue('maxClientCnxns', { default: '60' }),
  ZOO_AUTOPURGE_RETAIN_COUNT: zooCfgValue('autopurge.snapRetainCount'),
  ZOO_AUTOPURGE_INTERVAL: zooCfgValue('autopurge.purgeInterval'),
  ZOO_PEER_TYPE: zooCfgValue('peerType'),
  ZOO_PRE_ALLOC_SIZE: zooCfgValue('preAllocSize'),
  ZOO_SNAPCOUNT: zooCfgValue('snapCount'),
  ZOO_MAX_CNXNS: zooCfgValue('maxCnxns'),
  ZOO_RECONFIG_ENABLED: zooCfgValue('reconfigEnabled', yesOrNo),
  ZOO_LISTEN_ALLIPS_ENABLED: zooCfgValue('quorumListenOnAllIPs', yesOrNo),
  ZOO_4LW_COMMANDS_WHITELIST: zooCfgValue('4lw.commands.whitelist'),
  ZOO_MAX_SESSION_TIMEOUT: zooCfgValue('maxSessionTimeout', { default: '40000' }),
  ZOO_ADMIN_SERVER_PORT_NUMBER: zooCfgValue('admin.serverPort'),
  ZOO_ADMIN_SERVER_ADDRESS: zooCfgValue('admin.serverAddress'),
  ZOO_ENABLE_ADMIN_SERVER: zooCfgValue('admin.enableServer', yesOrNo),
  ZOO_SERVERS: zooCfgLines(parseMembers, 'zk1:2888:3888,zk2:2888:3888,zk3:2888:3888'),
  ZOO_ENABLE_PROMETHEUS_METRICS: zooCfgLines(parsePrometheusSwitch, 'yes'),
  ZOO_PROMETHEUS_METRICS_PORT_NUMBER: zooCfgValue('metricsProvider.httpPort'),
  ZOO_FIPS_MODE: zooCfgValue('fips-mode', yesOrNo),
};

/** See bitnami-auth.ts. */
const clientAuthVariables: VariableTable = {
  ZOO_ENABLE_AUTH: { treatedAs: 'client authentication' },
  ZOO_SERVER_USERS: { treatedAs: 'client authentication' },
  ZOO_SERVER_PASSWORDS: { treatedAs: 'client authentication' },
};

/** The image fails to start unless this variable is yes, or client authentication is enabled. */
const anonymousSwitch: VariableDefinition = {
  treatedAs: 'security switch',
  effect: 'requires authentication',
  replacement: 'ZK_SASL_USERS and ZK_REQUIRE_AUTH=sasl',
  offValue: 'yes',
  isOff: isYes,
  isMetByClientAuth: true,
};

/** zk-bootstrap does not translate these. Ignoring one would leave the server unprotected, so startup fails instead. */
const securitySwitches: VariableTable = {
  ALLOW_ANONYMOUS_LOGIN: anonymousSwitch,
  ALLOW_EMPTY_PASSWORD: anonymousSwitch,
  ZOO_ENABLE_QUORUM_AUTH: enables('SASL authentication between the servers', 'ZK_QUORUM_PASSWORD'),
  ZOO_TLS_CLIENT_ENABLE: enables('TLS for clients', 'ZK_TLS_DIR'),
  ZOO_TLS_QUORUM_ENABLE: enables('TLS between the servers', 'ZK_QUORUM_TLS_DIR'),
};

/** These variables have an effect only together with a security switch. */
const securityOptions = ignored(
  'ZOO_TLS_PORT_NUMBER',
  'ZOO_TLS_CLIENT_AUTH',
  'ZOO_TLS_QUORUM_CLIENT_AUTH',
  ...storeVariables('ZOO_TLS_CLIENT_KEYSTORE'),
  ...storeVariables('ZOO_TLS_CLIENT_TRUSTSTORE'),
  ...storeVariables('ZOO_TLS_QUORUM_KEYSTORE'),
  ...storeVariables('ZOO_TLS_QUORUM_TRUSTSTORE'),
  'ZOO_QUORUM_LEARNER_USER',
  'ZOO_QUORUM_LEARNER_PASSWORD',
  'ZOO_QUORUM_SERVER_USERS',
  'ZOO_QUORUM_SERVER_PASSWORDS',
);

/** These variables control Bitnami's own scripts. */
const scriptVariables = ignored('ZOO_HC_TIMEOUT', 'BITNAMI_DEBUG', 'ZOO_CLIENT_USER', 'ZOO_CLIENT_PASSWORD');

/** The scripts overwrite these variables with constants. */
const directoryVariables = ignored('ZOO_DATA_DIR', 'ZOO_CONF_DIR', 'ZOO_LOG_DIR');

/** The variables that do not identify this image, mostly because the official image also reads them. */
const sharedVariables = [
  'ZOO_TICK_TIME',
  'ZOO_INIT_LIMIT',
  'ZOO_SYNC_LIMIT',
  'ZOO_DATA_LOG_DIR',
  'ZOO_MAX_CLIENT_CNXNS',
  'ZOO_4LW_COMMANDS_WHITELIST',
  'ZOO_CFG_EXTRA',
  'ZOO_HC_TIMEOUT',
  ...Object.keys({ ...directoryVariables, ...zkServerVariables }),
];

export const bitnami: Dialect = {
  name: 'bitnami',
  title: 'Bitnami',
  isIdentifiedBy(name, text) {
    // The official image also reads ZOO_SERVERS, but its entries start with server.N=.
    if (name === 'ZOO_SERVERS') return !/(?:^|[;,\s])server\.\d+=/.test(text);
    return !sharedVariables.includes(name);
  },
  variables: {
    ...settingVariables,
    ...zooCfgVariables,
    ...zkServerVariables,
    ...securitySwitches,
    ...clientAuthVariables,
    ...securityOptions,
    ...scriptVariables,
    ...directoryVariables,
  },
  membersVariable: 'ZOO_SERVERS',
  jvmVariables: ['JVMFLAGS'],
  // ZOO_CFG_a_b=VALUE becomes the zoo.cfg line a.b=VALUE.
  linePrefix: {
    prefix: 'ZOO_CFG_',
    writtenBefore: 'ZOO_ENABLE_PROMETHEUS_METRICS',
    toKey: (suffix) => suffix.replaceAll('_', '.'),
  },
  supportsFileVariables: true,
  defaultLines,
  fixedSettings: [
    ['confDir', '/opt/bitnami/zookeeper/conf'],
    ['logDir', '/opt/bitnami/zookeeper/logs'],
    // Keeping Bitnami's user as the owner of the files allows a rollback to that image.
    ['user', '1001:0'],
  ],
  replacedDefaults: [
    ['purgeInterval', '0'],
    ['commandWhitelist', 'srvr, mntr'],
    ['heapSize', '1024m'],
  ],
};

function defaultLines(configuredNames: ReadonlySet<string>): readonly ConfigEntry[] {
  const directories = Object.entries(layouts.bitnami);
  // Recent releases of the image disable the AdminServer by default. Only those releases read ALLOW_EMPTY_PASSWORD.
  const isRecentRelease = configuredNames.has('ALLOW_EMPTY_PASSWORD');
  if (!isRecentRelease) return directories;
  return [...directories, ['admin.enableServer', 'false'], ['admin.serverAddress', '127.0.0.1']];
}

/** The scripts treat yes, true and 1 as true, ignoring case, and everything else as false. */
export function isYes(text: string): boolean {
  return /^(?:yes|true|1)$/i.test(text);
}

/** A switch that turns a security feature on if it is yes. */
function enables(feature: string, replacement: string): VariableDefinition {
  return securitySwitch(`enables ${feature}`, replacement, 'no', (text) => !isYes(text));
}

function storeVariables(store: string): readonly string[] {
  return [`${store}_FILE`, `${store}_PASSWORD`, `${store}_TYPE`];
}

function parsePrometheusSwitch(text: string): ParseResult<readonly ConfigEntry[]> {
  const provider = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';
  return { ok: true, value: isYes(text) ? [['metricsProvider.className', provider]] : [] };
}

const expectedMembers =
  'members separated by commas, semicolons or spaces, all HOST:SERVER_PORT:ELECTION_PORT or all followed by ::ID, on one line';

const addressPattern = new RegExp(`^${serverAddressPattern}$`, 'i');

/** Parses ZOO_SERVERS. A single member means a standalone server, for which the scripts write no server.N line. */
function parseMembers(text: string): ParseResult<readonly ConfigEntry[]> {
  if (/[\r\n]/.test(text.trim())) return { ok: false, expected: expectedMembers };
  const members = text.split(/[;,\s]+/).filter((member) => member !== '');
  if (members.length < 2) return { ok: true, value: [] };
  const hasIds = text.includes('::');
  const entries: ConfigEntry[] = [];
  for (const [index, member] of members.entries()) {
    const { address, id } = hasIds ? splitId(member) : { address: member, id: index + 1 };
    if (id === undefined || !addressPattern.test(address))
      return { ok: false, expected: expectedMembers, part: member };
    entries.push([`server.${id}`, address]);
  }
  return { ok: true, value: entries };
}

/** Splits ADDRESS::ID. */
function splitId(member: string) {
  const [, address = member, id] = /^(.*)::(\d{1,9})$/.exec(member) ?? [];
  return { address, id };
}
