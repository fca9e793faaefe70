// Lists a failing case and a minimally different passing case for each rule. The golden tests record the messages.

import type { rules } from '../../../../src/config/rules/index.ts';
import { resolveSettings } from '../../../../src/settings/resolve.ts';
import type { RuleOverrides } from '../../../support/fixtures/rules.ts';

export interface RuleCase {
  /** The variables that violate the rule. ZK_REPLICAS defaults to 3. */
  readonly failing: Readonly<Record<string, string>>;
  /** Facts other than variables, such as the ZooKeeper version or the memory limit. */
  readonly machine?: RuleOverrides;
  /** The variable or path that the reported problem must name. */
  readonly subject: string;
  /** The variables that satisfy the rule. */
  readonly passing: Readonly<Record<string, string>>;
  /** Replaces `machine` in the passing case. */
  readonly passingMachine?: RuleOverrides;
}

/** Returns the variables for an explicit member list, in which this server has ID 1. */
export const list = (...members: readonly string[]) => ({
  ZK_REPLICAS: '',
  ZK_SERVERS: members.join(' '),
  ZK_MY_ID: '1',
});

const threeListed = list('a:2888:3888', 'b:2888:3888', 'c:2888:3888');
const gibibyte = 1024 ** 3;
const limited = { memoryLimitBytes: gibibyte };

const dynamic = { ZK_MEMBERSHIP: 'dynamic' };
/** Builds a case for variables that are invalid with dynamic membership and valid with static membership. */
const dynamicWith = (
  variables: Readonly<Record<string, string>>,
  subject = Object.keys(variables)[0] ?? '',
) => ({
  failing: { ...dynamic, ...variables },
  subject,
  passing: variables,
});

export const ruleCases: Readonly<Record<keyof typeof rules, RuleCase>> = {
  'dynamic-needs-newer-zookeeper': {
    failing: dynamic,
    machine: { version: '3.5.10' },
    subject: 'ZK_MEMBERSHIP',
    passing: dynamic,
    passingMachine: { version: '3.6.4' },
  },
  'join-conflicts': {
    failing: { ZK_JOIN_SERVERS: 'server.21=0.0.0.0:2888:3888', ZK_MEMBERSHIP: 'dynamic' },
    subject: 'ZK_JOIN_SERVERS',
    passing: { ZK_JOIN_SERVERS: 'server.21=old:2888:3888', ZK_MEMBERSHIP: 'dynamic' },
  },
  'member-id-taken': {
    failing: { ZK_JOIN_SERVERS: 'old:2888:3888', ZK_MEMBERSHIP: 'auto' },
    subject: 'server ID 1',
    passing: { ZK_JOIN_SERVERS: 'old:2888:3888', ZK_MEMBERSHIP: 'auto', ZK_ID_OFFSET: '11' },
  },
  'dynamic-with-own-zoo-cfg': {
    failing: dynamic,
    machine: { customConfig: { path: '/conf/zoo.cfg', text: 'tickTime=2000\n' } },
    subject: '/conf/zoo.cfg',
    passing: { ZK_MEMBERSHIP: 'static' },
  },
  'dynamic-with-groups': dynamicWith({ ZK_GROUPS: '1:2:3' }),
  'dynamic-with-skip-acl': dynamicWith({ ZK_EXTRA_CONFIG: 'skipACL=yes' }),
  'dynamic-with-required-login': {
    failing: { ...dynamic, ZK_REQUIRE_AUTH: 'sasl', ZK_SASL_USERS: 'app:secret' },
    subject: 'ZK_REQUIRE_AUTH',
    passing: { ...dynamic, ZK_REQUIRE_AUTH: 'sasl,digest', ZK_SASL_USERS: 'app:secret' },
  },
  'dynamic-with-super-user': dynamicWith({
    ZK_EXTRA_CONFIG: 'DigestAuthenticationProvider.superDigest=super:x',
  }),
  'dynamic-client-address': dynamicWith({ ZK_CLIENT_PORT_ADDRESS: '192.0.2.1' }),
  'client-address-not-publishable': {
    failing: {
      ZK_MEMBERSHIP: 'dynamic',
      ZK_CLIENT_PORT_ADDRESS: '127.0.0.1',
      ZK_PUBLISH_CLIENT_ADDRESSES: 'true',
    },
    subject: 'ZK_PUBLISH_CLIENT_ADDRESSES',
    passing: { ZK_MEMBERSHIP: 'dynamic', ZK_PUBLISH_CLIENT_ADDRESSES: 'true' },
  },
  'single-member-address-assumed': {
    failing: {},
    machine: {
      settings: resolveSettings({
        flags: new Map(),
        files: new Map(),
        environment: { ZK_MEMBERSHIP: 'dynamic', ZK_DIALECT: 'official' },
        translated: {
          settings: new Map([
            [
              'members',
              { source: 'variable', displayName: 'ZOO_SERVERS', text: 'zk-0:2888:3888', image: 'official' },
            ],
          ]),
          errors: new Map(),
          variables: {},
        },
      }),
    },
    subject: 'ZOO_SERVERS',
    passing: { ZK_MEMBERSHIP: 'dynamic', ZK_SERVERS: 'zk-0:2888:3888' },
    passingMachine: {},
  },
  'dynamic-managed-key': dynamicWith({ ZK_EXTRA_CONFIG: 'reconfigEnabled=true' }),
  'dynamic-with-escapes': dynamicWith({ ZK_EXTRA_CONFIG: 'metricsProvider.note=a\\\\b' }),
  'ports-collide': {
    failing: { ZK_METRICS_PORT: '2181' },
    subject: 'ZK_METRICS_PORT',
    passing: { ZK_METRICS_PORT: '7000' },
  },
  'client-port-differs-from-list': {
    failing: list('a:2888:3888;2182', 'b:2888:3888;2181', 'c:2888:3888'),
    subject: 'ZK_CLIENT_PORT',
    passing: list('a:2888:3888;2181', 'b:2888:3888;2182', 'c:2888:3888'),
  },
  'secure-port-without-key-store': {
    failing: { ZK_SECURE_CLIENT_PORT: '2281' },
    subject: 'ZK_SECURE_CLIENT_PORT',
    passing: { ZK_SECURE_CLIENT_PORT: '2281', ZK_EXTRA_CONFIG: 'ssl.keyStore.location=/tls/store.p12' },
  },
  'setting-without-effect': {
    failing: { ZK_QUORUM_TLS: 'accept' },
    subject: 'ZK_QUORUM_TLS',
    passing: { ZK_QUORUM_TLS: 'accept', ZK_QUORUM_TLS_DIR: '/tls' },
  },
  'login-name-repeated': {
    failing: { ZK_QUORUM_PASSWORD: 'new', ZK_QUORUM_OTHER_USERS: 'zkquorum:old' },
    subject: 'ZK_QUORUM_OTHER_USERS',
    passing: {
      ZK_QUORUM_PASSWORD: 'new',
      ZK_QUORUM_USER: 'zkquorum2',
      ZK_QUORUM_OTHER_USERS: 'zkquorum:old',
    },
  },
  'auth-scheme-without-provider': {
    failing: { ZK_REQUIRE_AUTH: 'sasl,digest' },
    subject: 'ZK_REQUIRE_AUTH',
    passing: { ZK_REQUIRE_AUTH: 'sasl,digest', ZK_SASL_USERS: 'app:secret' },
  },
  'secret-in-jvm-flags': {
    failing: { ZK_JVM_FLAGS: '-Dzookeeper.ssl.keyStore.password=secret' },
    subject: 'ZK_JVM_FLAGS',
    passing: { ZK_JVM_FLAGS: '-Dzookeeper.ssl.keyStore.passwordPath=/run/password' },
  },
  'session-timeouts-reversed': {
    failing: { ZK_MIN_SESSION_TIMEOUT: '40001' },
    subject: 'ZK_MIN_SESSION_TIMEOUT',
    passing: { ZK_MIN_SESSION_TIMEOUT: '40000' },
  },
  'session-shorter-than-two-ticks': {
    failing: { ZK_MIN_SESSION_TIMEOUT: '1', ZK_MAX_SESSION_TIMEOUT: '3999' },
    subject: 'ZK_MAX_SESSION_TIMEOUT',
    passing: { ZK_MIN_SESSION_TIMEOUT: '1', ZK_MAX_SESSION_TIMEOUT: '4000' },
  },
  'sync-limit-exceeds-init-limit': {
    failing: { ZK_SYNC_LIMIT: '11' },
    subject: 'ZK_SYNC_LIMIT',
    passing: { ZK_SYNC_LIMIT: '10' },
  },
  'init-limit-too-short': {
    failing: { ZK_INIT_LIMIT: '10' },
    machine: { snapshotBytes: gibibyte / 2 },
    subject: 'ZK_INIT_LIMIT',
    passing: { ZK_INIT_LIMIT: '64' },
  },
  'sync-limit-too-long': {
    failing: { ZK_SYNC_LIMIT: '2000', ZK_INIT_LIMIT: '2000' },
    subject: 'ZK_SYNC_LIMIT',
    passing: { ZK_SYNC_LIMIT: '30', ZK_INIT_LIMIT: '2000' },
  },
  'id-out-of-range': {
    failing: list('a:2888:3888', 'server.256=b:2888:3888', 'c:2888:3888'),
    subject: 'ZK_SERVERS',
    passing: list('a:2888:3888', 'server.255=b:2888:3888', 'c:2888:3888'),
  },
  'duplicate-id': {
    failing: list('a:2888:3888', 'server.3=b:2888:3888', 'c:2888:3888'),
    subject: 'ZK_SERVERS',
    passing: list('a:2888:3888', 'server.2=b:2888:3888', 'c:2888:3888'),
  },
  'duplicate-address': {
    failing: list('a:2888:3888', 'b:2888:3888', 'b:2889:3888'),
    subject: 'ZK_SERVERS',
    passing: list('a:2888:3888', 'b:2888:3888', 'b:2889:3889'),
  },
  'wildcard-of-other-member': {
    failing: { ...list('0.0.0.0:2888:3888', 'b:2888:3888', 'c:2888:3888'), ZK_MY_ID: '2' },
    subject: 'ZK_SERVERS',
    passing: { ...list('0.0.0.0:2888:3888', 'b:2888:3888', 'c:2888:3888'), ZK_MY_ID: '1' },
  },
  'replicas-differ-from-list': {
    failing: { ...threeListed, ZK_REPLICAS: '5' },
    subject: 'ZK_REPLICAS',
    passing: { ...threeListed, ZK_REPLICAS: '3' },
  },
  'observers-with-list': {
    failing: { ...threeListed, ZK_OBSERVERS: '1' },
    subject: 'ZK_OBSERVERS',
    passing: { ...threeListed, ZK_OBSERVERS: '0' },
  },
  'reconfig-enabled': {
    failing: { ZK_EXTRA_CONFIG: 'reconfigEnabled=true' },
    subject: 'ZK_EXTRA_CONFIG',
    passing: { ZK_EXTRA_CONFIG: 'reconfigEnabled=false' },
  },
  'no-voters': {
    failing: { ZK_OBSERVERS: '3' },
    subject: 'ZK_OBSERVERS',
    passing: { ZK_OBSERVERS: '1' },
  },
  'one-voter-with-observers': {
    failing: { ZK_OBSERVERS: '2' },
    subject: 'ZK_OBSERVERS',
    passing: { ZK_OBSERVERS: '2', ZK_EXTRA_CONFIG: 'standaloneEnabled=false' },
  },
  'groups-differ-from-voters': {
    failing: { ZK_GROUPS: '1:2 2:4' },
    subject: 'ZK_GROUPS',
    passing: { ZK_GROUPS: '1:2 3' },
  },
  'weight-without-group': {
    failing: { ZK_WEIGHTS: '1=2' },
    subject: 'ZK_WEIGHTS',
    passing: { ZK_WEIGHTS: '1=2', ZK_GROUPS: '1:2:3' },
  },
  'duplicate-weight': {
    failing: { ZK_GROUPS: '1:2:3', ZK_WEIGHTS: '1=1 1=2' },
    subject: 'ZK_WEIGHTS',
    passing: { ZK_GROUPS: '1:2:3', ZK_WEIGHTS: '1=1 2=2' },
  },
  'group-without-weight': {
    failing: { ZK_GROUPS: '1:2 3', ZK_WEIGHTS: '3=0' },
    subject: 'ZK_WEIGHTS',
    passing: { ZK_GROUPS: '1:2 3', ZK_WEIGHTS: '2=0' },
  },
  'even-voters': {
    failing: { ZK_REPLICAS: '4' },
    subject: 'ZK_REPLICAS',
    passing: { ZK_REPLICAS: '4', ZK_OBSERVERS: '1' },
  },
  'two-voters': {
    failing: { ZK_REPLICAS: '2' },
    subject: 'ZK_REPLICAS',
    passing: { ZK_REPLICAS: '1' },
  },
  'many-voters': {
    failing: { ZK_REPLICAS: '9' },
    subject: 'ZK_REPLICAS',
    passing: { ZK_REPLICAS: '9', ZK_OBSERVERS: '2' },
  },
  'heap-exceeds-limit': {
    failing: { ZK_HEAP_SIZE: '1025m' },
    machine: limited,
    subject: 'ZK_HEAP_SIZE',
    passing: { ZK_HEAP_SIZE: '1024m' },
  },
  'heap-near-limit': {
    failing: { ZK_HEAP_SIZE: '900m' },
    machine: limited,
    subject: 'ZK_HEAP_SIZE',
    passing: { ZK_HEAP_SIZE: '85%' },
  },
  'maxbuffer-flag-ignored': {
    failing: { ZK_JVM_FLAGS: '-Djute.maxbuffer=4m' },
    subject: 'ZK_JVM_FLAGS',
    passing: { ZK_JVM_FLAGS: '-Djute.maxbuffer=4194304' },
  },
  'maxbuffer-overridden': {
    failing: { ZK_MAX_BUFFER: '8M', ZK_JVM_FLAGS: '-Djute.maxbuffer=4194304' },
    subject: 'ZK_JVM_FLAGS',
    passing: { ZK_MAX_BUFFER: '4M', ZK_JVM_FLAGS: '-Djute.maxbuffer=4194304' },
  },
  'heap-given-twice': {
    failing: { ZK_HEAP_SIZE: '2G' },
    machine: { jvmEnvironment: { JVMFLAGS: '-Xmx1024m' } },
    subject: 'ZK_HEAP_SIZE',
    passing: { ZK_HEAP_SIZE: '1G' },
  },
  'initial-heap-exceeds-maximum': {
    failing: { ZK_HEAP_SIZE: '1023m', ZK_JVM_FLAGS: '-Xms1G' },
    subject: 'ZK_JVM_FLAGS',
    passing: { ZK_HEAP_SIZE: '1024m', ZK_JVM_FLAGS: '-Xms1G' },
  },
  'data-folder-shared': {
    failing: { ZK_DATA_DIR: '/opt/zookeeper/conf' },
    subject: 'ZK_DATA_DIR',
    passing: { ZK_DATA_DIR: '/var/lib/zookeeper/log' },
  },
  'snapshots-below-minimum': {
    failing: { ZK_SNAP_RETAIN_COUNT: '2' },
    subject: 'ZK_SNAP_RETAIN_COUNT',
    passing: { ZK_SNAP_RETAIN_COUNT: '3' },
  },
  'purging-disabled': {
    failing: { ZK_PURGE_INTERVAL: '0' },
    subject: 'ZK_PURGE_INTERVAL',
    passing: { ZK_PURGE_INTERVAL: '1' },
  },
  'purge-interval-too-long': {
    failing: { ZK_PURGE_INTERVAL: '597' },
    machine: { version: '3.10.0' },
    subject: 'ZK_PURGE_INTERVAL',
    passing: { ZK_PURGE_INTERVAL: '596' },
  },
  'zookeeper-not-tested': {
    failing: {},
    machine: { version: '3.99.0' },
    subject: 'ZooKeeper 3.99.0',
    passing: { ZK_GUARD: 'off' },
  },
  'shared-device': {
    failing: {},
    machine: { sharesDevice: true },
    subject: 'ZK_DATA_LOG_DIR',
    passing: {},
    passingMachine: { sharesDevice: false },
  },
  'all-words-allowed': {
    failing: { ZK_4LW_COMMANDS_WHITELIST: '*' },
    subject: 'ZK_4LW_COMMANDS_WHITELIST',
    passing: { ZK_4LW_COMMANDS_WHITELIST: 'ruok,srvr' },
  },
  'probe-words-missing': {
    failing: { ZK_4LW_COMMANDS_WHITELIST: 'srvr' },
    subject: 'ZK_4LW_COMMANDS_WHITELIST',
    passing: { ZK_4LW_COMMANDS_WHITELIST: '*' },
  },
  'setting-needs-newer-zookeeper': {
    failing: { ZK_METRICS_PORT: '7000' },
    machine: { version: '3.5.10' },
    subject: 'ZK_METRICS_PORT',
    passing: { ZK_METRICS_PORT: '7000' },
    passingMachine: { version: '3.6.0' },
  },
  'fips-mode-checks-addresses': {
    failing: { ZK_EXTRA_CONFIG: 'sslQuorum=true' },
    machine: { version: '3.9.7' },
    subject: 'sslQuorum',
    passing: { ZK_EXTRA_CONFIG: 'sslQuorum=true\nssl.quorum.clientHostnameVerification=false' },
  },
  'fips-mode-checks-no-names': {
    failing: {
      ZK_QUORUM_TLS_DIR: '/tls',
      ZK_QUORUM_TLS_NAMES: 'check',
      ZK_EXTRA_CONFIG: 'fips-mode=true',
    },
    subject: 'ZK_QUORUM_TLS_NAMES',
    passing: {
      ZK_QUORUM_TLS_DIR: '/tls',
      ZK_QUORUM_TLS_NAMES: 'ignore',
      ZK_EXTRA_CONFIG: 'fips-mode=true',
    },
  },
  'quorum-names-not-checked': {
    failing: { ZK_QUORUM_TLS_DIR: '/tls' },
    machine: { version: '3.8.6' },
    subject: 'ZK_QUORUM_TLS_DIR',
    passing: { ZK_QUORUM_TLS_DIR: '/tls' },
    passingMachine: { version: '3.9.4' },
  },
  'login-file-given-twice': {
    failing: {
      ZK_QUORUM_PASSWORD: 'secret',
      ZK_JVM_FLAGS: '-Djava.security.auth.login.config=/etc/jaas.conf',
    },
    subject: 'ZK_JVM_FLAGS',
    passing: { ZK_JVM_FLAGS: '-Djava.security.auth.login.config=/etc/jaas.conf' },
  },
  'sasl-provider-not-found': {
    failing: {},
    machine: { missingSaslProvider: 'com.example.Sasl' },
    subject: 'authProvider.sasl',
    passing: {},
    passingMachine: {},
  },
  'sasl-provider-without-jaas': {
    failing: { ZK_EXTRA_CONFIG: 'authProvider.sasl=com.example.Sasl' },
    subject: 'authProvider.sasl',
    passing: {
      ZK_EXTRA_CONFIG: 'authProvider.sasl=com.example.Sasl',
      ZK_JVM_FLAGS: '-Djava.security.auth.login.config=/etc/jaas.conf',
    },
  },
  'jaas-passwords-in-fips-mode': {
    failing: { ZK_EXTRA_CONFIG: 'fips-mode=true' },
    machine: {
      version: '3.9.7',
      loginModules: [
        {
          path: '/jaas.conf',
          section: 'Server',
          className: 'org.apache.zookeeper.server.auth.DigestLoginModule',
          isRequired: true,
        },
      ],
    },
    subject: '/jaas.conf',
    passing: {},
  },
  'fips-mode-refuses-passwords': {
    failing: { ZK_QUORUM_PASSWORD: 'secret', ZK_EXTRA_CONFIG: 'fips-mode=true' },
    machine: { version: '3.9.5' },
    subject: 'ZK_QUORUM_PASSWORD',
    passing: { ZK_QUORUM_PASSWORD: 'secret', ZK_EXTRA_CONFIG: 'fips-mode=true' },
    passingMachine: { version: '3.9.3' },
  },
  'sasl-users-missing': {
    failing: {},
    machine: { saslUsersInAcls: ['admin', 'app'] },
    subject: '/var/lib/zookeeper/data',
    passing: { ZK_SASL_USERS: 'admin:secret\napp:secret' },
  },
  'kerberos-needs-export': {
    failing: { ZK_JVM_FLAGS: '-Djava.security.krb5.conf=/krb5.conf' },
    machine: { version: '3.4.14' },
    subject: '/usr/bin/java',
    passing: { ZK_JVM_FLAGS: '-Djava.security.krb5.conf=/krb5.conf' },
    passingMachine: { version: '3.5.0' },
  },
  'admin-server-shows-secrets': {
    failing: { ZK_ADMIN_PORT: '8080', ZK_EXTRA_CONFIG: 'ssl.keyStore.password=secret' },
    subject: 'AdminServer',
    passing: { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=secret' },
  },
  'client-address-not-bound': {
    failing: { ZK_SERVERS: 'zk-0:2888:3888;zk-0:2181 b:1:2 c:1:2' },
    subject: 'ZK_SERVERS',
    passing: { ZK_SERVERS: 'zk-0:2888:3888;0.0.0.0:2181 b:1:2;10.0.0.2:2181 c:1:2' },
  },
  'secret-in-extra-config': {
    failing: { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=secret' },
    machine: { version: '3.8.0' },
    subject: 'ZK_EXTRA_CONFIG',
    passing: { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=secret' },
    passingMachine: { version: '3.7.2' },
  },
  'unknown-user': {
    failing: { ZK_USER: 'kafka' },
    machine: { uid: 0 },
    subject: 'ZK_USER',
    passing: { ZK_USER: 'kafka' },
    passingMachine: { uid: 0, account: { uid: 1001, gid: 1001 } },
  },
  'login-module-not-found': {
    failing: {},
    machine: {
      missingLoginModules: [
        {
          path: '/jaas.conf',
          section: 'Server',
          className: 'org.apache.kafka.common.security.plain.PlainLoginModule',
          isRequired: true,
        },
      ],
    },
    subject: '/jaas.conf',
    passing: {},
    passingMachine: { missingLoginModules: [] },
  },
  'secret-has-whitespace': {
    failing: { ZK_SASL_USERS: 'app:secret \n' },
    subject: 'ZK_SASL_USERS',
    passing: { ZK_SASL_USERS: 'app:two words\n\n' },
  },
  'metrics-provider-not-found': {
    failing: { ZK_EXTRA_CONFIG: 'metricsProvider.className=x.Y' },
    machine: { hasMetricsProvider: false },
    subject: 'ZK_EXTRA_CONFIG',
    passing: { ZK_EXTRA_CONFIG: 'metricsProvider.className=x.Y' },
    passingMachine: { hasMetricsProvider: true },
  },
  'jvm-flag-removed': {
    failing: { ZK_JVM_FLAGS: '-XX:+UseConcMarkSweepGC' },
    subject: '-XX:+UseConcMarkSweepGC',
    passing: { ZK_JVM_FLAGS: '-XX:+UseG1GC' },
  },
  'invalid-value': {
    failing: {},
    machine: { jvmEnvironment: { JVMFLAGS: '"-Dname=x"' } },
    subject: 'JVMFLAGS',
    passing: {},
    passingMachine: { jvmEnvironment: { JVMFLAGS: '-Dname="x"' } },
  },
};
