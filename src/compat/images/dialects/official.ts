// Describes the environment variables of the official `zookeeper` image on Docker Hub, so that zk-bootstrap can replace
// that image. Its entrypoint copies values into zoo.cfg unchanged, and splits ZOO_SERVERS and ZOO_CFG_EXTRA into lines
// at whitespace.

import type { ParseResult } from '../../../base/parsers.ts';
import type { ConfigEntry } from '../../../zookeeper/zoo-cfg.ts';
import type { Dialect } from './dialect.ts';
import {
  hostPattern,
  ignored,
  javaBoolean,
  parseMebibytes,
  serverAddressPattern,
  setting,
  type VariableTable,
  zkServerVariables,
  zooCfgLines,
  zooCfgValue,
} from './treatments.ts';

/** A value that the image's Dockerfile sets, and that zk-bootstrap keeps as the default. */
const dockerfileDefault = (value: string) => ({ dockerfileValue: value, default: value });

const settingVariables: VariableTable = {
  ZOO_CONF_DIR: setting('confDir', dockerfileDefault('/conf')),
  ZOO_LOG_DIR: setting('logDir', dockerfileDefault('/logs')),
  ZOO_USER: setting('user', { dockerfileValue: 'zookeeper' }),
  ZOO_MY_ID: setting('myId'),
  ZK_SERVER_HEAP: setting('heapSize', { convert: parseMebibytes, unsetKeyword: 'omit' }),
  ZOO_LOG4J_PROP: setting('logLevel', { convert: parseLogLevel, example: 'INFO,CONSOLE' }),
};

const zooCfgVariables: VariableTable = {
  ZOO_PORT: zooCfgValue('clientPort', { dockerfileValue: '2181' }),
  ZOO_DATA_DIR: zooCfgValue('dataDir', dockerfileDefault('/data')),
  ZOO_DATA_LOG_DIR: zooCfgValue('dataLogDir', dockerfileDefault('/datalog')),
  ZOO_TICK_TIME: zooCfgValue('tickTime', dockerfileDefault('2000')),
  ZOO_INIT_LIMIT: zooCfgValue('initLimit', dockerfileDefault('5')),
  ZOO_SYNC_LIMIT: zooCfgValue('syncLimit', dockerfileDefault('2')),
  ZOO_AUTOPURGE_SNAPRETAINCOUNT: zooCfgValue('autopurge.snapRetainCount', { dockerfileValue: '3' }),
  ZOO_AUTOPURGE_PURGEINTERVAL: zooCfgValue('autopurge.purgeInterval', { dockerfileValue: '0' }),
  ZOO_MAX_CLIENT_CNXNS: zooCfgValue('maxClientCnxns', dockerfileDefault('60')),
  ZOO_STANDALONE_ENABLED: zooCfgValue('standaloneEnabled', { ...javaBoolean, dockerfileValue: 'true' }),
  ZOO_ADMINSERVER_ENABLED: zooCfgValue('admin.enableServer', {
    ...javaBoolean,
    ...dockerfileDefault('true'),
  }),
  ZOO_SERVERS: zooCfgLines(
    (text) => parseEntries(text, expectedMembers),
    'server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181',
  ),
  ZOO_4LW_COMMANDS_WHITELIST: zooCfgValue('4lw.commands.whitelist', {
    // Users escape the asterisk for YAML, and Java removes the backslash when it reads zoo.cfg.
    convert: (text) => ({ ok: true, value: text === '\\*' ? '*' : text }),
  }),
  ZOO_CFG_EXTRA: zooCfgLines(
    (text) => parseEntries(text, 'key=value pairs separated by spaces'),
    'KEY=VALUE KEY=VALUE',
  ),
};

/** The variables that tell zkServer.sh where zoo.cfg is. zk-bootstrap decides that at every startup. */
const locationVariables: VariableTable = {
  ZOOCFG: { treatedAs: 'config file name', generatedName: 'zoo.cfg' },
  ZOOCFGDIR: { treatedAs: 'ignored', dockerfileValue: '/conf' },
};

/** Users often set these variables, but no release of the image reads them. */
const neverReadVariables = ignored('ZOO_CLIENT_PORT', 'ZOO_METRICS_PROVIDER_CLASS_NAME');

/** The variables that users of other images do not set. */
const exclusiveVariables = [
  'ZOO_USER',
  'ZOO_MY_ID',
  'ZOO_PORT',
  'ZOO_AUTOPURGE_SNAPRETAINCOUNT',
  'ZOO_AUTOPURGE_PURGEINTERVAL',
  'ZOO_STANDALONE_ENABLED',
  'ZOO_ADMINSERVER_ENABLED',
  'ZOO_CFG_EXTRA',
];

export const official: Dialect = {
  name: 'official',
  title: 'official',
  isIdentifiedBy(name, text) {
    // The Bitnami image also reads ZOO_SERVERS, but its entries do not start with server.N=.
    if (name === 'ZOO_SERVERS') return text.split(/\s+/).every((entry) => /^server\.\d+=/.test(entry));
    return exclusiveVariables.includes(name);
  },
  variables: {
    ...settingVariables,
    ...zooCfgVariables,
    ...locationVariables,
    ...zkServerVariables,
    ...neverReadVariables,
  },
  membersVariable: 'ZOO_SERVERS',
  jvmVariables: ['SERVER_JVMFLAGS', 'JVMFLAGS'],
  supportsFileVariables: false,
  defaultLines: (configuredNames) =>
    configuredNames.has('ZOO_SERVERS') ? [] : [['server.1', 'localhost:2888:3888;2181']],
  fixedSettings: [],
  replacedDefaults: [
    ['purgeInterval', '0'],
    ['commandWhitelist', 'srvr'],
    ['heapSize', '1000m'],
  ],
};

/** Takes the level from a log4j root logger, such as INFO,CONSOLE. */
function parseLogLevel(text: string): ParseResult<string> {
  return { ok: true, value: text.split(',')[0] ?? '' };
}

/** Matches `;[ADDRESS:]PORT`, or a bare semicolon. A member has up to two: for plaintext clients and for TLS clients. */
const clientSuffixPattern = String.raw`;(?:(?:${hostPattern}:)?\d{1,5})?`;
const memberPattern = new RegExp(`^${serverAddressPattern}(?:${clientSuffixPattern}){0,2}$`, 'i');

const expectedMembers =
  'members separated by spaces, each server.ID=HOST:SERVER_PORT:ELECTION_PORT;CLIENT_PORT';

/** Parses whitespace-separated key=value pairs, removing backslash escapes as a Properties file does. */
function parseEntries(text: string, expected: string): ParseResult<readonly ConfigEntry[]> {
  const entries: ConfigEntry[] = [];
  for (const pair of text.trim().split(/\s+/)) {
    const match = /^([A-Za-z0-9][\w.-]*)=(.*)$/.exec(pair);
    const key = match?.[1];
    const value = match?.[2] ?? '';
    const isMember = key?.startsWith('server.') === true;
    if (key === undefined || (isMember && !memberPattern.test(value)))
      return { ok: false, expected: isMember ? expectedMembers : expected, part: pair };
    entries.push([key, value.replace(/\\(.)/g, '$1')]);
  }
  return { ok: true, value: entries };
}
