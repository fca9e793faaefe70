// Lists the settings for the ensemble: its members, and how they bootstrap, recover and migrate.
// `writtenTo` names a value's place in the generated files. `dynamicLocation` names its place with dynamic membership.

import {
  backupLocation,
  boolean,
  idGroups,
  idWeights,
  matching,
  oneOf,
  wholeNumber,
} from '../../base/parsers.ts';
import { absoluteTime } from '../../base/time.ts';
import { memberList, reportedMemberList } from '../../zookeeper/member.ts';
import { type SettingGroup, zooCfg } from '../definition.ts';

export const ensembleSettings = {
  // A single server with static membership runs standalone, so zoo.cfg has server.N lines only for two or more servers.
  replicas: {
    env: 'ZK_REPLICAS',
    flagAliases: ['servers'],
    description:
      "Number of servers: the StatefulSet's spec.replicas with static membership, or the initial size with dynamic membership",
    parser: wholeNumber(1, 255),
    example: '3',
    writtenTo: { file: 'zoo.cfg', location: 'server.N, one line each when more than one' },
    dynamicLocation: 'server.N, one line each',
  },
  members: {
    env: 'ZK_SERVERS',
    flag: 'server-list',
    description: 'Explicit member list, used instead of ZK_REPLICAS when hosts are not named NAME-N',
    parser: memberList,
    example: 'zk1:2888:3888,zk2:2888:3888,zk3:2888:3888',
    writtenTo: { file: 'zoo.cfg', location: 'server.N, one line each when more than one' },
    dynamicLocation: 'server.N, one line each',
  },
  observers: {
    env: 'ZK_OBSERVERS',
    description:
      'Number of replicas that serve clients but do not vote; the highest ordinals become observers',
    parser: wholeNumber(0, 254),
    default: '0',
    writtenTo: { file: 'zoo.cfg', location: ':observer on server.N' },
    dynamicLocation: ':observer on server.N',
  },
  groups: {
    env: 'ZK_GROUPS',
    description:
      'Server ID groups for a hierarchical quorum, which needs a majority of votes in a majority of groups',
    parser: idGroups,
    example: '1:2:3 4:5:6 7:8:9',
    writtenTo: { file: 'zoo.cfg', location: 'group.N, one line each' },
  },
  weights: {
    env: 'ZK_WEIGHTS',
    description: 'Vote weights within ZK_GROUPS; unlisted servers have weight 1',
    parser: idWeights,
    example: '1=2 2=1',
    writtenTo: { file: 'zoo.cfg', location: 'weight.N, one line each' },
  },
  ensembleState: {
    env: 'ZK_ENSEMBLE_STATE',
    description:
      "How to start with an empty volume: auto bootstraps if every member's volume is empty; existing always waits to sync from a running ensemble; new is like auto, but also lets a standalone server start empty after data loss",
    parser: oneOf('auto', 'new', 'existing'),
    default: 'auto',
    // zk-bootstrap itself decides whether an empty volume may start, so ZooKeeper must never create a database unasked.
    writtenTo: { ...zooCfg('db.autocreate'), fixedValue: 'false' },
    since: ['3.6.0'],
  },
  servedRecord: {
    env: 'ZK_SERVED_RECORD',
    description:
      "ConfigMap in the pod's namespace in which the servers record that the ensemble has served; empty volumes then wait instead of bootstrapping",
    parser: matching('a ConfigMap name', /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/, ([name]) => name),
    example: 'zk-served',
  },
  joinServers: {
    env: 'ZK_JOIN_SERVERS',
    description:
      'Member list of a running ensemble to attach to instead of bootstrapping; the servers sync and serve without a vote until zk-member cut-over',
    parser: reportedMemberList,
    example: 'server.21=old1:2888:3888,server.22=old2:2888:3888,server.23=old3:2888:3888',
  },
  restoreFrom: {
    env: 'ZK_RESTORE_FROM',
    description:
      "Backup to restore instead of bootstrapping when every member's volume is empty: a file, an S3 object, an ensemble's S3 prefix for its newest backup, or an S3 destination for its latest ensemble",
    parser: backupLocation,
    example: 's3://backups/zookeeper',
    since: ['3.6.0'],
  },
  restoreToTime: {
    env: 'ZK_RESTORE_TO_TIME',
    description: 'Restore ZK_RESTORE_FROM only up to this time',
    parser: absoluteTime,
    example: '2026-03-01T14:30:00Z',
  },
  membership: {
    env: 'ZK_MEMBERSHIP',
    description:
      'Membership mode: static changes members through settings and restarts; dynamic uses ZooKeeper reconfiguration; auto keeps the mode stored on the volumes and uses dynamic for new ensembles',
    parser: oneOf('static', 'dynamic', 'auto'),
    default: 'static',
    // With dynamic membership, zoo.cfg gets reconfigEnabled, and the server.N lines move to the dynamic configuration
    // file.
    writtenTo: { file: 'zoo.cfg', location: 'server.N in the file of dynamicConfigFile, reconfigEnabled' },
  },
  autoResync: {
    env: 'ZK_AUTO_RESYNC',
    description:
      'If the data on the volume is corrupt and a quorum of the same ensemble is serving, set the data aside and copy it from the leader',
    parser: boolean,
    default: 'false',
  },
  // Startup refuses a volume that fails its safety checks, and prints an error with a fix. That fix is usually a command,
  // which needs a running container.
  holdOnVolumeError: {
    env: 'ZK_HOLD_ON_VOLUME_ERROR',
    description:
      'If the volume is refused, keep the container running and not ready instead of exiting, so that the fix can be run in it',
    parser: boolean,
    default: 'false',
  },
  // `false` is a hazard: if the peers turn out to have another ensemble's data, that data can replace this server's.
  waitForQuorum: {
    env: 'ZK_WAIT_FOR_QUORUM',
    description:
      "Start a member with data only after it has seen a quorum of its own ensemble; with false, it also starts if no peer replies, so another ensemble's volume can win the election",
    parser: boolean,
    default: 'true',
  },
  // For an existing ensemble, `zk-member convert` rewrites the server lines to match this setting.
  publishClientAddresses: {
    env: 'ZK_PUBLISH_CLIENT_ADDRESSES',
    description:
      'Publish client addresses in /zookeeper/config when a dynamic ensemble is created, so that Curator tracks its members; zk-member convert changes an existing ensemble',
    parser: boolean,
    example: 'true',
  },
  // Each ZooKeeper image has its own variable names. Such a set of names is called a dialect.
  dialect: {
    env: 'ZK_DIALECT',
    description:
      'Image whose environment variables (ZOO_..., ZOOKEEPER_...) are also read; when unset, detected from existing data, mounted volumes and the variables',
    parser: oneOf('official', 'bitnami', 'confluent', 'none'),
    example: 'official',
  },
  snapshotTrustEmpty: {
    env: 'ZK_SNAPSHOT_TRUST_EMPTY',
    description:
      'Allow one startup from transaction logs without a snapshot, for upgrades from 3.4; rejected if a snapshot exists',
    parser: boolean,
    example: 'true',
    writtenTo: zooCfg('snapshot.trust.empty'),
    since: ['3.5.6'],
  },
} as const satisfies SettingGroup;
