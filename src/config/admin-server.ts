// Determines where ZooKeeper's AdminServer listens. Its zoo.cfg keys become system properties, so a JVM flag applies wherever
// the file lacks the key.

import { isAtLeast } from '../zookeeper/version.ts';
import { parseProperties } from '../zookeeper/zoo-cfg.ts';
import type { ConfigContext } from './context.ts';
import { findPropertyValue, type JvmFlag } from './jvm/flags.ts';

/** ZOOKEEPER-5050 turned the AdminServer off by default. */
const isOptIn = ({ version }: ConfigContext): boolean =>
  version !== undefined && isAtLeast(version, '3.10.0');

/** Returns undefined if the AdminServer is disabled, and 0 if it binds any free port. In doubt, it counts as enabled. */
export function findAdminPort(
  context: ConfigContext,
  jvmFlags: readonly JvmFlag[] = isOptIn(context) ? context.allJvmFlags : context.certainJvmFlags,
): number | undefined {
  const { settings, customConfig, version } = context;
  // A generated zoo.cfg always has the keys.
  if (!customConfig) return settings.values.adminPort;
  if (version !== undefined && !isAtLeast(version, '3.5.0')) return undefined;
  const toggle = findValue(context, jvmFlags, 'admin.enableServer');
  if (isOptIn(context) ? toggle?.toLowerCase() !== 'true' : toggle === 'false') return undefined;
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
