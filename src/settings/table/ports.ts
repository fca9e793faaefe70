// Lists the settings for the ports and addresses that a server listens on.

import { address, boolean, port, wholeNumber } from '../../base/parsers.ts';
import { type SettingGroup, zooCfg } from '../definition.ts';

export const portSettings = {
  clientPort: {
    env: 'ZK_CLIENT_PORT',
    description: 'Plaintext client port',
    parser: port,
    default: '2181',
    writtenTo: zooCfg('clientPort'),
    // A server line ends with the client address, after a semicolon: server.1=zk1:2888:3888;0.0.0.0:2181.
    dynamicLocation: 'server.N, port behind the semicolon',
  },
  clientPortAddress: {
    env: 'ZK_CLIENT_PORT_ADDRESS',
    description:
      'Bind address for the client port, or for the TLS client port if clients must use TLS; all addresses when unset',
    parser: address,
    example: '127.0.0.1',
    writtenTo: zooCfg('clientPortAddress'),
    dynamicLocation: 'server.N, address behind the semicolon; in zoo.cfg if clients must use TLS',
  },
  secureClientPort: {
    env: 'ZK_SECURE_CLIENT_PORT',
    description: 'TLS client port; disabled unless this setting or ZK_TLS_DIR is set',
    parser: port,
    defaultWith: { setting: 'tlsDir', text: '2281' },
    example: '2281',
    writtenTo: {
      ...zooCfg('secureClientPort'),
      entriesIfSet: { serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory' },
    },
    since: ['3.5.1'],
  },
  serverPort: {
    env: 'ZK_SERVER_PORT',
    description: 'Quorum port, on which followers connect to the leader',
    parser: port,
    default: '2888',
    writtenTo: { file: 'zoo.cfg', location: 'server.N, first port' },
    dynamicLocation: 'server.N, first port',
  },
  electionPort: {
    env: 'ZK_ELECTION_PORT',
    description: 'Leader election port',
    parser: port,
    default: '3888',
    writtenTo: { file: 'zoo.cfg', location: 'server.N, second port' },
    dynamicLocation: 'server.N, second port',
  },
  quorumListenOnAllIPs: {
    env: 'ZK_QUORUM_LISTEN_ON_ALL_IPS',
    description: 'Bind the quorum and election ports to all addresses, as service meshes require',
    parser: boolean,
    example: 'true',
    writtenTo: zooCfg('quorumListenOnAllIPs'),
    since: ['3.4.6'],
  },
  adminPort: {
    env: 'ZK_ADMIN_PORT',
    description: 'HTTP AdminServer port, or 0 for any free port; disabled when unset',
    parser: wholeNumber(0, 65_535, 'a port'),
    example: '8080',
    writtenTo: {
      ...zooCfg('admin.serverPort'),
      entriesIfSet: { 'admin.enableServer': 'true' },
      entriesIfUnset: { 'admin.enableServer': 'false' },
    },
    since: ['3.5.0'],
  },
  metricsPort: {
    env: 'ZK_METRICS_PORT',
    description: 'Prometheus metrics port; disabled when unset',
    parser: port,
    example: '7000',
    writtenTo: {
      ...zooCfg('metricsProvider.httpPort'),
      entriesIfSet: {
        'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
      },
    },
    since: ['3.6.0'],
  },
} as const satisfies SettingGroup;
