// Handles snapshot.trust.empty, without which ZooKeeper does not start from transaction logs that have no snapshot. A generated
// zoo.cfg gets the key, which overrides every JVM flag. A user-supplied zoo.cfg needs a flag, which other sources can override.

import type { Settings } from '../../settings/resolve.ts';
import { parseProperties } from '../../zookeeper/zoo-cfg.ts';
import { type ConfigContext, dropsGeneratedFlags } from '../context.ts';
import { findProperty, type JvmFlag } from './flags.ts';

const key = 'snapshot.trust.empty';
const property = `zookeeper.${key}`;

/** @param hasCompleteLogs true if the volume has no valid snapshot, and its logs have every transaction */
export function snapshotTrustFlags(
  { settings, customConfig }: ConfigContext,
  hasCompleteLogs: boolean,
): readonly string[] {
  const isTrusted = hasCompleteLogs || settings.values.snapshotTrustEmpty === true;
  return customConfig && isTrusted ? [`-D${property}=true`] : [];
}

/** The reason why `snapshotTrustFlags` would have no effect. */
export interface TrustObstacle {
  readonly cause: string;
  readonly fix: string;
  /** False if the user may still supply the flag, or remove the obstacle, before ZooKeeper starts. */
  readonly isCertain: boolean;
}

export function findTrustObstacle(context: ConfigContext): TrustObstacle | undefined {
  const { settings, customConfig, certainJvmFlags, startsServer, userScripts } = context;
  if (!customConfig) return undefined;
  const { path, text } = customConfig;
  const line = new Map(parseProperties(text)).get(key)?.trim();
  if (line?.toLowerCase() === 'true') return undefined;
  if (line !== undefined)
    return {
      cause: `${path} has ${key}=${line}`,
      fix: `remove that line from ${path}`,
      isCertain: startsServer,
    };
  const userFlag = findProperty(certainJvmFlags, property);
  if (dropsGeneratedFlags(context) && !isTrue(userFlag))
    return {
      cause: `zk-gen-config cannot pass -D${property}=true`,
      fix: `start the server with zk-entrypoint instead, or add ${key}=true to ${path} for one startup`,
      isCertain: false,
    };
  const weakerSources = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', settings.origins.jvmFlags?.displayName];
  const override = findProperty(
    certainJvmFlags.filter(({ from }) => !weakerSources.includes(from)),
    property,
  );
  if (override === undefined || isTrue(override)) return undefined;
  return {
    cause: `${override.from} has ${override.flag}`,
    fix: `remove that flag from ${override.from}`,
    isCertain: startsServer && userScripts.length === 0,
  };
}

/**
 * Treats -Dzookeeper.snapshot.trust.empty=true as ZK_SNAPSHOT_TRUST_EMPTY=true, unless that setting has a value. The
 * volume checks read only the setting, and would otherwise reject logs without a snapshot that the server accepts.
 */
export function withSnapshotTrust(settings: Settings, jvmFlags: readonly JvmFlag[]): Settings {
  const trustFlag = findProperty(jvmFlags, property);
  if (!trustFlag || !isTrue(trustFlag) || settings.values.snapshotTrustEmpty !== undefined) return settings;
  const flagName = `-D${property} in ${trustFlag.from}`;
  return {
    ...settings,
    values: { ...settings.values, snapshotTrustEmpty: true },
    origins: {
      ...settings.origins,
      snapshotTrustEmpty: { source: 'variable', displayName: flagName, text: 'true' },
    },
  };
}

function isTrue(jvmFlag: JvmFlag | undefined): boolean {
  return /=true$/i.test(jvmFlag?.flag ?? '');
}
