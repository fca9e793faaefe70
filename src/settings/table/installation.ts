// Lists the settings for the directories and the ZooKeeper installation.

import { account, boolean, directory, version } from '../../base/parsers.ts';
import { type SettingGroup, zooCfg } from '../definition.ts';

export const directorySettings = {
  dataDir: {
    env: 'ZK_DATA_DIR',
    description: 'Directory for snapshots and myid',
    parser: directory,
    default: '/var/lib/zookeeper/data',
    writtenTo: zooCfg('dataDir'),
  },
  dataLogDir: {
    env: 'ZK_DATA_LOG_DIR',
    description:
      'Directory for transaction logs; if unset, a new server whose only volume has the data directory keeps them there',
    parser: directory,
    default: '/var/lib/zookeeper/log',
    writtenTo: zooCfg('dataLogDir'),
  },
  logDir: {
    env: 'ZK_LOG_DIR',
    description: 'Directory for log files written by the JVM and the ZooKeeper scripts',
    parser: directory,
    default: '/var/log/zookeeper',
    writtenTo: { file: 'java.env', location: 'ZOO_LOG_DIR' },
  },
  confDir: {
    env: 'ZK_CONF_DIR',
    description: 'Directory for the generated configuration',
    parser: directory,
    default: '/opt/zookeeper/conf',
  },
  user: {
    env: 'ZK_USER',
    description: 'User that owns the directories and runs the server when zk-entrypoint starts as root',
    parser: account,
    default: 'zookeeper',
  },
} as const satisfies SettingGroup;

export const installationSettings = {
  home: {
    env: 'ZK_HOME',
    envAliases: ['ZOOKEEPER_HOME'],
    description: 'ZooKeeper installation directory; detected from zkServer.sh on PATH when unset',
    parser: directory,
    example: '/opt/zookeeper',
  },
  strict: {
    env: 'ZK_STRICT',
    description:
      'Treat validation warnings, such as a misspelled variable, as errors, except those that data growth or an upgrade can add',
    parser: boolean,
    default: 'false',
  },
  version: {
    env: 'ZK_VERSION',
    // --version prints the version of the toolkit.
    flag: 'zookeeper-version',
    description: 'ZooKeeper version; detected from the JAR file names when unset',
    parser: version,
    example: '3.9.4',
  },
} as const satisfies SettingGroup;
