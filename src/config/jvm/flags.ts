// Collects the operator's JVM flags from the settings and the environment, and looks up the system properties in them.
import { displayName, type Settings } from '../../settings/resolve.ts';

/** The variables that zkServer.sh and the JVM read. */
export interface JvmEnvironment {
  /** zkServer.sh puts these flags after the flags from java.env. */
  readonly SERVER_JVMFLAGS?: string | undefined;
  readonly JVMFLAGS?: string | undefined;
  /** Read by the JVM itself. The command line overrides it. */
  readonly JAVA_TOOL_OPTIONS?: string | undefined;
  /** Read by the java launcher. The command line overrides it. */
  readonly JDK_JAVA_OPTIONS?: string | undefined;
  /** Read by the JVM itself. It overrides the command line. */
  readonly _JAVA_OPTIONS?: string | undefined;
  readonly JAVA_HOME?: string | undefined;
  readonly ZK_SERVER_HEAP?: string | undefined;
  readonly JMXDISABLE?: string | undefined;
  readonly JMXPORT?: string | undefined;
  readonly JMXAUTH?: string | undefined;
  readonly JMXSSL?: string | undefined;
  /** Read by the Confluent image. The translation has already copied them to JMXPORT and the JVM flags. */
  readonly KAFKA_JMX_PORT?: string | undefined;
  readonly KAFKA_JMX_OPTS?: string | undefined;
  /** The level and appenders for the log4j.properties that ZooKeeper ships. */
  readonly ZOO_LOG4J_PROP?: string | undefined;
  /** zkEnv.sh prepends the configuration directory and ZooKeeper's jars. */
  readonly CLASSPATH?: string | undefined;
}

export interface JvmFlag {
  readonly flag: string;
  /** The variable, command-line flag or script that contains the flag. */
  readonly from: string;
}

/** Returns the flags that zkServer.sh passes to the JVM, in order. A later flag overrides an earlier one. */
export function commandLineJvmFlags(settings: Settings, environment: JvmEnvironment): readonly JvmFlag[] {
  return [
    ...splitFlags(displayName(settings, 'jvmFlags'), settings.values.jvmFlags?.join(' ')),
    ...splitFlags('SERVER_JVMFLAGS', environment.SERVER_JVMFLAGS),
    ...splitFlags('JVMFLAGS', environment.JVMFLAGS),
  ];
}

/** Returns the flags that the JVM reads from its environment. */
export function indirectJvmFlags(environment: JvmEnvironment): readonly JvmFlag[] {
  return [
    ...splitFlags('JAVA_TOOL_OPTIONS', environment.JAVA_TOOL_OPTIONS),
    ...splitFlags('JDK_JAVA_OPTIONS', environment.JDK_JAVA_OPTIONS),
    ...splitFlags('_JAVA_OPTIONS', environment._JAVA_OPTIONS),
  ];
}

/** Adds the JVM's own variables to the command-line flags, so that the last flag wins. The JVM removes their quotes. */
export function asReadByJvm(flags: readonly JvmFlag[], environment: JvmEnvironment): readonly JvmFlag[] {
  const parse = (from: keyof JvmEnvironment): readonly JvmFlag[] => {
    const words = environment[from]?.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
    return words.map((word) => ({ flag: word.replace(/(["'])(.*?)\1/g, '$2'), from }));
  };
  return [...parse('JAVA_TOOL_OPTIONS'), ...parse('JDK_JAVA_OPTIONS'), ...flags, ...parse('_JAVA_OPTIONS')];
}

export function splitFlags(from: string, text = ''): readonly JvmFlag[] {
  return text
    .split(/\s+/)
    .filter((token) => token !== '')
    .map((flag) => ({ flag, from }));
}

/** Returns the last flag that sets a system property. */
export function findProperty(jvmFlags: readonly JvmFlag[], name: string): JvmFlag | undefined {
  return jvmFlags.findLast(({ flag }) => flag.startsWith(`-D${name}=`));
}

export function findPropertyValue(jvmFlags: readonly JvmFlag[], name: string): string | undefined {
  return findProperty(jvmFlags, name)?.flag.slice(`-D${name}=`.length);
}

/** Finds a zoo.cfg key in ZK_EXTRA_CONFIG, or the equivalent JVM flag. Returns its value, and the setting that has it. */
export function findKeyOrFlag(
  settings: Settings,
  jvmFlags: readonly JvmFlag[],
  key: string,
): { readonly subject: string; readonly value: string } | undefined {
  const line = settings.values.extraConfig?.find(([name]) => name === key);
  if (line) return { subject: displayName(settings, 'extraConfig'), value: line[1] };
  const jvmFlag = findProperty(jvmFlags, `zookeeper.${key}`);
  return jvmFlag && { subject: jvmFlag.from, value: jvmFlag.flag.slice(jvmFlag.flag.indexOf('=') + 1) };
}

/** Returns the variable that enables JMX, or undefined if java.env will disable it. */
export function jmxVariable({ JMXDISABLE, JMXPORT }: JvmEnvironment): string | undefined {
  if (JMXDISABLE === 'false') return 'JMXDISABLE';
  return JMXPORT && !JMXDISABLE ? 'JMXPORT' : undefined;
}
