// Expresses a row as one server's configuration: native settings, another image's variables, or a user-supplied zoo.cfg.
import { quickJvmFlags } from '../../support/process/quick-start.ts';
import type { Environment } from '../../support/server/server-process.ts';
import { shortTicks } from '../../support/server/ticks.ts';
import { type Row, stepLimits } from './options.ts';

export interface Identity {
  readonly id: number;
  /** The host as the member list spells it. */
  readonly host: string;
  readonly address: string;
  readonly isObserver: boolean;
  readonly dataDir: string;
  readonly dataLogDir: string;
}

export interface Placement {
  readonly row: Row;
  readonly self: Identity;
  readonly members: readonly Identity[];
  /** Has `client/`, `quorum/` and `jaas.conf`. */
  readonly secrets: string;
  /** The StatefulSet's variables, if it defines the members. */
  readonly pod: Environment | undefined;
}

export const clientLogin = { name: 'app', password: 'app-password' };
export const saslUsers = `${clientLogin.name}:${clientLogin.password}`;

export function choosePorts({ ports }: Row) {
  const offset = ports === 'default' ? 0 : 10_000;
  return { client: offset + 2181, secure: offset + 2281, quorum: offset + 2888, election: offset + 3888 };
}

export function renderJaas({ clientSasl, quorumPassword }: Row): string {
  const section = (name: string, text: string) =>
    `${name} { org.apache.zookeeper.server.auth.DigestLoginModule required ${text}; };\n`;
  return [
    section('Server', clientSasl === 'on' ? `user_${clientLogin.name}="${clientLogin.password}"` : ''),
    ...when(quorumPassword === 'on', [
      section('QuorumServer', 'user_peer="peer-password"'),
      section('QuorumLearner', 'username="peer" password="peer-password"'),
    ]),
  ].join('');
}

export function buildEnvironment(placement: Placement): Environment {
  const { row } = placement;
  return {
    // The harness sets these by default.
    ZK_REPLICAS: undefined,
    ZK_TICK_TIME: undefined,
    ZK_DATA_DIR: undefined,
    ZK_DATA_LOG_DIR: undefined,
    ZK_JVM_FLAGS: undefined,
    ZK_HOLD_ON_VOLUME_ERROR: String(row.repair !== 'exit'),
    ZK_AUTO_RESYNC: String(row.repair === 'auto'),
    ...variablesBySource[row.source](placement),
    ...(row.source !== 'zoo-cfg' && buildSharedSettings(placement)),
    ...(stepLimits.singleAddressIgnored.appliesTo(row) && {
      ZK_DIALECT: row.source,
      ZK_SERVERS: listServerLines(placement).join(' '),
    }),
  };
}

const variablesBySource: Readonly<Record<Row['source'], (placement: Placement) => Environment>> = {
  native(placement) {
    const { row, self, members, pod } = placement;
    const ports = choosePorts(row);
    const podVariables = pod && {
      ...pod,
      ...(row.membership === 'static' && { ZK_REPLICAS: String(members.length) }),
      ZK_DOMAIN: self.host.replace(/^[^.]+\./, ''),
      ZK_ID_OFFSET: String(members[0]?.id),
      ZK_OBSERVERS: row.shape === 'observer' ? '1' : '0',
      ZK_SERVER_PORT: String(ports.quorum),
      ZK_ELECTION_PORT: String(ports.election),
    };
    return {
      ...(podVariables ?? { ZK_MY_ID: String(self.id), ZK_SERVERS: listServerLines(placement).join(' ') }),
      ZK_DATA_DIR: self.dataDir,
      ZK_DATA_LOG_DIR: self.dataLogDir,
      ZK_CLIENT_PORT: String(ports.client),
      ZK_CLIENT_PORT_ADDRESS: findBindAddress(placement),
      ZK_EXTRA_CONFIG: listExtraEntries(row).join('\n'),
      ZK_JVM_FLAGS: formatJvmFlags(placement),
    };
  },
  'zoo-cfg': (placement) => ({
    ZK_MY_ID: String(placement.self.id),
    ZK_JVM_FLAGS: formatJvmFlags(placement),
  }),
  official(placement) {
    const { row, self } = placement;
    return {
      ZOO_MY_ID: String(self.id),
      ZOO_SERVERS: listServerLines(placement)
        .map((line) => `${line};${choosePorts(row).client}`)
        .join(' '),
      ZOO_DATA_DIR: self.dataDir,
      ZOO_DATA_LOG_DIR: self.dataLogDir,
      ZOO_CFG_EXTRA: listExtraEntries(row).join(' '),
      ZOO_ADMINSERVER_ENABLED: 'false',
      JVMFLAGS: formatJvmFlags(placement),
      ZK_CLIENT_PORT_ADDRESS: findBindAddress(placement),
    };
  },
  bitnami(placement) {
    const { row, self, members } = placement;
    const entries = listExtraEntries(row).map((entry) => `ZOO_CFG_${entry.replaceAll('.', '_')}`.split('='));
    return {
      ...Object.fromEntries(entries),
      ALLOW_ANONYMOUS_LOGIN: 'yes',
      ZOO_SERVER_ID: String(self.id),
      ZOO_SERVERS: members.map((member) => `${formatAddress(placement, member)}::${member.id}`).join(','),
      ZOO_PORT_NUMBER: String(choosePorts(row).client),
      ZOO_CFG_clientPortAddress: findBindAddress(placement),
      ZOO_ENABLE_ADMIN_SERVER: 'no',
      ZOO_DATA_LOG_DIR: self.dataLogDir,
      JVMFLAGS: formatJvmFlags(placement),
      ZK_DATA_DIR: self.dataDir,
    };
  },
  confluent(placement) {
    const { row, self, members } = placement;
    return {
      ZOOKEEPER_SERVER_ID: String(self.id),
      ZOOKEEPER_SERVERS: members.map((member) => formatAddress(placement, member)).join(';'),
      ZOOKEEPER_CLIENT_PORT: String(choosePorts(row).client),
      ZOOKEEPER_CLIENT_PORT_ADDRESS: findBindAddress(placement),
      ZOOKEEPER_ADMIN_ENABLE_SERVER: 'false',
      KAFKA_OPTS: formatJvmFlags(placement),
      ZK_DATA_DIR: self.dataDir,
      ZK_DATA_LOG_DIR: self.dataLogDir,
      ZK_EXTRA_CONFIG: listExtraEntries(row).join('\n'),
    };
  },
};

/** The native settings that accompany the variables of every image. */
function buildSharedSettings({ row, members, secrets }: Placement): Environment {
  const { groups, weights } = buildHierarchy(members);
  return {
    ...shortTicks,
    ZK_MEMBERSHIP: row.membership,
    ...(row.tls !== 'off' && {
      ZK_TLS_DIR: `${secrets}/client`,
      ZK_SECURE_CLIENT_PORT: String(choosePorts(row).secure),
    }),
    ...(row.tls === 'client' && { ZK_CLIENT_TLS: 'allow' }),
    ...(row.tls === 'only' && { ZK_QUORUM_TLS_DIR: `${secrets}/quorum` }),
    ...(row.clientSasl === 'on' && {
      ZK_SASL_USERS: `${saslUsers}\nadmin:admin-password`,
      ZK_SUPER_USER: 'sasl:admin',
      ZK_REQUIRE_AUTH: row.membership === 'static' ? 'sasl' : undefined,
    }),
    ...(row.quorumPassword === 'on' && { ZK_QUORUM_PASSWORD: 'peer-password' }),
    ...(row.shape === 'groups' && { ZK_GROUPS: groups.join(' '), ZK_WEIGHTS: weights.join(' ') }),
  };
}

export function renderZooCfg(placement: Placement): string {
  const { row, self, members, secrets } = placement;
  const ports = choosePorts(row);
  const { groups, weights } = buildHierarchy(members);
  const stores = (prefix: string, purpose: string) => [
    `${prefix}.keyStore.location=${secrets}/${purpose}/store.pem`,
    `${prefix}.trustStore.location=${secrets}/${purpose}/ca.crt`,
    `${prefix}.trustStore.type=PEM`,
  ];
  const lines = [
    `tickTime=${shortTicks.ZK_TICK_TIME}`,
    `initLimit=${shortTicks.ZK_INIT_LIMIT}`,
    `syncLimit=${shortTicks.ZK_SYNC_LIMIT}`,
    'admin.enableServer=false',
    `clientPort=${ports.client}`,
    `dataDir=${self.dataDir}`,
    ...listServerLines(placement),
    ...listExtraEntries(row),
    ...when(row.directories === 'two', [`dataLogDir=${self.dataLogDir}`]),
    ...when(row.tls !== 'off', [
      `secureClientPort=${ports.secure}`,
      'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      ...stores('ssl', 'client'),
    ]),
    ...when(row.tls === 'only', [
      'clientPortAddress=127.0.0.1',
      'sslQuorum=true',
      // The fix for fips-mode-checks-addresses.
      'ssl.quorum.clientHostnameVerification=false',
      ...stores('ssl.quorum', 'quorum'),
    ]),
    ...when(row.ports === 'bound', [
      `${row.tls === 'only' ? 'secureClientPortAddress' : 'clientPortAddress'}=${self.address}`,
    ]),
    ...when(row.shape === 'groups', [
      ...groups.map((group, index) => `group.${index + 1}=${group}`),
      ...weights.map((weight) => `weight.${weight}`),
    ]),
    ...when(row.clientSasl === 'on', [
      'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    ]),
    ...when(
      row.quorumPassword === 'on',
      ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map((key) => `quorum.auth.${key}=true`),
    ),
  ];
  return `${lines.join('\n')}\n`;
}

function listServerLines(placement: Placement): readonly string[] {
  return placement.members.map((member) => `server.${member.id}=${formatAddress(placement, member)}`);
}

/** The examples of the official and Bitnami images list the server's own host as a wildcard. */
function formatAddress({ row, self }: Placement, { id, host, isObserver }: Identity): string {
  const { quorum, election } = choosePorts(row);
  const isWildcard =
    id === self.id && row.membership === 'static' && ['official', 'bitnami'].includes(row.source);
  return `${isWildcard ? '0.0.0.0' : host}:${quorum}:${election}${isObserver ? ':observer' : ''}`;
}

function findBindAddress({ row, self }: Placement): string | undefined {
  return row.ports === 'bound' ? self.address : undefined;
}

/** Each of the first three servers is a group. The others are in the third group, with weight 0. */
function buildHierarchy(members: readonly Identity[]) {
  const ids = members.map(({ id }) => String(id));
  return {
    groups: [...ids.slice(0, 2), ids.slice(2).join(':')],
    weights: ids.slice(3).map((id) => `${id}=0`),
  };
}

function listExtraEntries({ snapshots, feature }: Row): readonly string[] {
  return [
    'preAllocSize=64',
    'snapCount=50',
    ...when(snapshots !== 'plain', [`snapshot.compression.method=${snapshots}`]),
    ...when(feature === 'ttl-local-sessions', [
      'extendedTypesEnabled=true',
      'localSessionsEnabled=true',
      'localSessionsUpgradingEnabled=true',
    ]),
  ];
}

function formatJvmFlags({ row, secrets }: Placement): string {
  const hasCustomJaas = row.source === 'zoo-cfg' && (row.clientSasl === 'on' || row.quorumPassword === 'on');
  return [
    quickJvmFlags,
    ...when(row.feature === 'read-only', ['-Dreadonlymode.enabled=true']),
    ...when(hasCustomJaas, [
      `-Djava.security.auth.login.config=${secrets}/jaas.conf`,
      '-Dzookeeper.fips-mode=false',
    ]),
  ].join(' ');
}

function when(condition: boolean, lines: readonly string[]): readonly string[] {
  return condition ? lines : [];
}
