// Determines where ZooKeeper's AdminServer listens. Its zoo.cfg keys become system properties, so a JVM flag applies wherever
// the file lacks the key.

import { isAtLeast } from '../zookeeper/version.ts';
import { parseProperties } from '../zookeeper/zoo-cfg.ts';
import type { ConfigContext } from './context.ts';
import { findPropertyValue, type JvmFlag } from './jvm/flags.ts';

/** Returns undefined if the AdminServer is disabled, and 0 if it binds any free port. */
export function findAdminPort(
  context: ConfigContext,
  jvmFlags: readonly JvmFlag[] = context.certainJvmFlags,
): number | undefined {
  const { settings, customConfig, version } = context;
  // A generated zoo.cfg always has the keys.
  if (!customConfig) return settings.values.adminPort;
  if (version !== undefined && !isAtLeast(version, '3.5.0')) return undefined;
  if (findValue(context, jvmFlags, 'admin.enableServer') === 'false') return undefined;
  const port = Number(findValue(context, jvmFlags, 'admin.serverPort') || undefined);
  return port >= 0 && port <= 65_535 ? port : settings.values.adminPort;
}

/** Returns undefined for the default, which is all addresses. */
export function findAdminAddress(context: ConfigContext): string | undefined {
  return findValue(context, context.certainJvmFlags, 'admin.serverAddress');
}

function findValue(
  { settings, customConfig }: ConfigContext,
  jvmFlags: readonly JvmFlag[],
  key: string,
): string | undefined {
  const entries = customConfig ? parseProperties(customConfig.text) : settings.values.extraConfig;
  // The command line overrides these two variables.
  const overriding = jvmFlags.filter(
    ({ from }) => from !== 'JAVA_TOOL_OPTIONS' && from !== 'JDK_JAVA_OPTIONS',
  );
  return (
    new Map(entries).get(key)?.trim() ?? findPropertyValue([...jvmFlags, ...overriding], `zookeeper.${key}`)
  );
}
