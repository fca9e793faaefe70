// Lists the settings for timeouts, connection and size limits, and the purging of old data.

import { bufferSize, keywordOr, maxJavaInt, sessionTimeout, wholeNumber } from '../../base/parsers.ts';
import { type SettingGroup, zooCfg } from '../definition.ts';

export const timingSettings = {
  tickTime: {
    env: 'ZK_TICK_TIME',
    description: "Length of a tick, ZooKeeper's base unit for heartbeats and timeouts",
    // The default maximum session timeout, 20 ticks, must fit in a Java int.
    parser: wholeNumber(1, 100_000_000),
    unit: 'ms',
    default: '2000',
    writtenTo: zooCfg('tickTime'),
  },
  initLimit: {
    env: 'ZK_INIT_LIMIT',
    description:
      'Time allowed for a follower to connect to the leader and sync; the default grows with the snapshot size',
    parser: wholeNumber(1, maxJavaInt),
    unit: 'ticks',
    default: '10',
    writtenTo: zooCfg('initLimit'),
  },
  syncLimit: {
    env: 'ZK_SYNC_LIMIT',
    description: 'Time that a follower can lag before the leader disconnects it',
    parser: wholeNumber(1, maxJavaInt),
    unit: 'ticks',
    default: '5',
    writtenTo: zooCfg('syncLimit'),
  },
  minSessionTimeout: {
    env: 'ZK_MIN_SESSION_TIMEOUT',
    description: 'Shortest session timeout that a client can negotiate; -1 selects the default',
    parser: sessionTimeout,
    unit: 'ms',
    default: { times: 2, setting: 'tickTime' },
    example: '4000',
    writtenTo: zooCfg('minSessionTimeout'),
  },
  maxSessionTimeout: {
    env: 'ZK_MAX_SESSION_TIMEOUT',
    description: 'Longest session timeout that a client can negotiate; -1 selects the default',
    parser: sessionTimeout,
    unit: 'ms',
    default: { times: 20, setting: 'tickTime' },
    example: '40000',
    writtenTo: zooCfg('maxSessionTimeout'),
  },
  maxNotificationInterval: {
    env: 'ZK_MAX_NOTIFICATION_INTERVAL',
    description:
      'Maximum interval between leader election notifications; off keeps the ZooKeeper default of 60000',
    parser: keywordOr(['off'], wholeNumber(200, maxJavaInt)),
    unit: 'ms',
    default: '1000',
    writtenTo: { ...zooCfg('fastleader.maxNotificationInterval'), isProperty: true },
    since: ['3.6.0'],
  },
  negativeNameTtl: {
    env: 'ZK_NEGATIVE_NAME_TTL',
    description:
      'How long the JVM caches failed DNS lookups; with 0 and without the guard, a slow DNS server can keep an election from ending; off keeps the JDK default of 10',
    parser: keywordOr(['off'], wholeNumber(0, maxJavaInt)),
    unit: 'seconds',
    // With 1, two absent servers suffice: one cached failure expires during the other's slow lookup.
    default: '2',
    writtenTo: { file: 'java.security', location: 'networkaddress.cache.negative.ttl' },
  },
} as const satisfies SettingGroup;

export const limitSettings = {
  maxClientCnxns: {
    env: 'ZK_MAX_CLIENT_CNXNS',
    description: 'Maximum connections per client IP address on each server; 0 means unlimited',
    parser: wholeNumber(0, maxJavaInt),
    default: '60',
    writtenTo: zooCfg('maxClientCnxns'),
  },
  maxCnxns: {
    env: 'ZK_MAX_CNXNS',
    description: 'Maximum total connections on each server; 0 or unset means unlimited',
    parser: wholeNumber(0, maxJavaInt),
    example: '1000',
    writtenTo: zooCfg('maxCnxns'),
    since: ['3.6.0'],
  },
  maxBuffer: {
    env: 'ZK_MAX_BUFFER',
    description:
      'Size limit of a value or child list (jute.maxbuffer), about 1M if unset; every server and application needs the same limit',
    parser: bufferSize,
    example: '4M',
    writtenTo: { file: 'java.env', location: '-Djute.maxbuffer' },
  },
} as const satisfies SettingGroup;

export const purgeSettings = {
  snapRetainCount: {
    env: 'ZK_SNAP_RETAIN_COUNT',
    description: 'Number of snapshots to retain, with their transaction logs, when purging',
    parser: wholeNumber(1, maxJavaInt),
    default: '3',
    writtenTo: zooCfg('autopurge.snapRetainCount'),
  },
  purgeInterval: {
    env: 'ZK_PURGE_INTERVAL',
    description: 'Time between purges of old snapshots and transaction logs; 0 disables purging',
    parser: wholeNumber(0, maxJavaInt),
    unit: 'hours',
    default: '1',
    writtenTo: zooCfg('autopurge.purgeInterval'),
  },
} as const satisfies SettingGroup;
