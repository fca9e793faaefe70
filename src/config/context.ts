// Defines the inputs for validating and rendering a server's configuration: the settings, and facts about the machine.

import type { ServerAccount } from '../base/accounts.ts';
import type { CustomConfig } from '../compat/custom-config/index.ts';
import type { Settings } from '../settings/resolve.ts';
import type { ClassArchive } from '../zookeeper/class-archive.ts';
import type { Installation } from '../zookeeper/installation.ts';
import type { MembershipMode } from '../zookeeper/membership-mode.ts';
import type { ConfFiles } from './conf-files.ts';
import type { LoginModule } from './jaas.ts';
import { commandLineJvmFlags, indirectJvmFlags, type JvmEnvironment, type JvmFlag } from './jvm/flags.ts';
import type { JmxChoice } from './jvm/jmx.ts';
import { certainFlags, findUserScripts, possibleFlags, type Script } from './jvm/scripts.ts';

/** The settings, and what was read from the machine that runs the server. */
export interface MachineInputs {
  readonly settings: Settings;
  readonly installation: Installation;
  /** True if this process will start the server, which requires ZooKeeper and Java. */
  readonly startsServer: boolean;
  /** True if this process writes the configuration, after which the user runs zkServer.sh. */
  readonly leavesStartToUser?: boolean;
  /** True if the configuration is only displayed, possibly on a machine that will never run the server. */
  readonly isPreview?: boolean;
  /** The user ID of this process; undefined on systems without user IDs. */
  readonly uid: number | undefined;
  /** The ZK_USER account; undefined if it does not exist or this process is not root. */
  readonly account: ServerAccount | undefined;
  readonly classArchive: ClassArchive | undefined;
  /** The directory of the server guard, the toolkit's Java add-on (docs/guard.md). Undefined if it was not built. */
  readonly guardDirectory?: string | undefined;
  /** True if the metrics provider in ZK_EXTRA_CONFIG is installed; undefined if none is set or the jars are unknown. */
  readonly hasMetricsProvider: boolean | undefined;
  /** The login modules that the server loads from a user-supplied JAAS file. */
  readonly loginModules?: readonly LoginModule[];
  /** The login modules that a user-supplied JAAS file requires and no installed jar contains. */
  readonly missingLoginModules?: readonly LoginModule[];
  /** The class in authProvider.sasl, if no installed jar contains it. */
  readonly missingSaslProvider?: string | undefined;
  /** Set if the Confluent image's variables open a JMX port. */
  readonly jmx?: JmxChoice | undefined;
  readonly jvmEnvironment: JvmEnvironment;
  /** The files that exist in the configuration directory. */
  readonly confFiles: ConfFiles;
  /** Undefined if the container has no memory limit. */
  readonly memoryLimitBytes: number | undefined;
  /** The lowest limit of the container and the cgroups above it, which other containers may share. */
  readonly memoryCeilingBytes?: number | undefined;
  /** The machine's physical memory; undefined if unknown. */
  readonly machineMemoryBytes?: number | undefined;
  /** The number of CPUs that the JVM will count; undefined if unknown. */
  readonly cpuCount?: number | undefined;
  /** True if transaction logs and snapshots are on the same device; undefined if unknown. */
  readonly sharesDevice: boolean | undefined;
  /** The estimated uncompressed size of a snapshot on this volume. */
  readonly snapshotBytes?: number;
  /** The SASL users that appear in the ACLs of the stored data. */
  readonly saslUsersInAcls: readonly string[];
  /** A user-supplied zoo.cfg in the configuration directory. If there is one, the settings are read from it. */
  readonly customConfig: CustomConfig | undefined;
}

/** The user's scripts, and three overlapping lists of the user's JVM flags. */
export interface UserJvmFlags {
  /** The user's scripts that zkServer.sh sources, which can add flags. */
  readonly userScripts: readonly Script[];
  /** The flags that zkServer.sh may put on the command line: from the settings, its variables and the scripts. */
  readonly jvmFlags: readonly JvmFlag[];
  /** `jvmFlags`, plus the flags that the JVM reads from variables such as JAVA_TOOL_OPTIONS. */
  readonly allJvmFlags: readonly JvmFlag[];
  /** `allJvmFlags`, without the flags that a script may set only conditionally. */
  readonly certainJvmFlags: readonly JvmFlag[];
}

export interface ConfigContext extends MachineInputs, UserJvmFlags {
  /** ZK_VERSION, or else the installed ZooKeeper version; undefined if neither is known. */
  readonly version: string | undefined;
  /** The membership mode in effect. Use this instead of the ZK_MEMBERSHIP setting, which may be `auto`. */
  readonly mode: MembershipMode;
}

export function collectJvmFlags(machine: MachineInputs): UserJvmFlags {
  const { settings, jvmEnvironment, confFiles, customConfig } = machine;
  const userScripts = findUserScripts(confFiles, customConfig !== undefined);
  const configuredFlags = commandLineJvmFlags(settings, jvmEnvironment);
  const indirectFlags = indirectJvmFlags(jvmEnvironment);
  const jvmFlags = [...configuredFlags, ...userScripts.flatMap(possibleFlags)];
  return {
    userScripts,
    jvmFlags,
    allJvmFlags: [...jvmFlags, ...indirectFlags],
    certainJvmFlags: [...configuredFlags, ...userScripts.flatMap(certainFlags), ...indirectFlags],
  };
}

/** Next to a user-supplied zoo.cfg, the generated JVM flags travel in the server's environment, which only zk-entrypoint sets. */
export function dropsGeneratedFlags({ customConfig, leavesStartToUser = false }: MachineInputs): boolean {
  return customConfig !== undefined && leavesStartToUser;
}
