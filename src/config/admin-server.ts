// Determines where ZooKeeper's AdminServer listens, and turns off its commands that read or replace the data. Its zoo.cfg keys
// become system properties, so a JVM flag applies wherever the file lacks the key.

import { isAtLeast } from '../zookeeper/version.ts';
import { parseProperties } from '../zookeeper/zoo-cfg.ts';
import type { ConfigContext } from './context.ts';
import { asReadByJvm, findPropertyValue, type JvmFlag } from './jvm/flags.ts';
import { findScript, possibleFlags } from './jvm/scripts.ts';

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

/**
 * Disables the commands `snapshot` and `restore`, unless the user has decided on them. They download and replace the whole tree,
 * but check only the root znode's ACL, which is open by default. Required authentication and TLS do not apply to them.
 */
export function adminCommandFlags(context: ConfigContext): readonly string[] {
  const { version, customConfig, certainJvmFlags, userScripts, jvmEnvironment } = context;
  const hasCommands = version === undefined || isAtLeast(version, '3.9.0');
  // Only a generated zoo.cfg proves that the AdminServer is off.
  const isOff = !customConfig && findAdminPort(context) === undefined;
  if (!hasCommands || isOff) return [];
  // A script's conditional flag follows the generated flags, and so overrides them only when its line runs. A flag in one of the
  // JVM's own variables precedes them.
  const jvmVariableScripts = userScripts.filter((script) =>
    findScript([script], /\b(?:JAVA_TOOL|JDK_JAVA)_OPTIONS\b/),
  );
  const userFlags = asReadByJvm(
    [...certainJvmFlags, ...jvmVariableScripts.flatMap(possibleFlags)],
    jvmEnvironment,
  );
  return ['admin.snapshot.enabled', 'admin.restore.enabled']
    .filter((key) => findValue(context, userFlags, key) === undefined)
    .map((key) => `-Dzookeeper.${key}=false`);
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
