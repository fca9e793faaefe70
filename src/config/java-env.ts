// Renders what zkServer.sh needs to start the JVM: its flags, class path, log directory and JMX variables.
//
// zkServer.sh sources zookeeper-env.sh and then java.env from the configuration directory, ZOOCFGDIR. The values reach it
// in one of three forms, which server/render-launch.ts chooses from:
// - a plain java.env, in the normal case;
// - a combined java.env, which sources the user's scripts and then adds the values. This form is used if the user supplies
//   java.env, or supplies zoo.cfg together with either script;
// - environment variables, if the user supplies only zoo.cfg, because its directory may be read-only.

import { formatProblem, type Problem } from '../base/problem.ts';
import { fallbackDirectory, generatedHeader } from './conf-files.ts';
import type { JvmEnvironment } from './jvm/flags.ts';
import { findScript, type Script } from './jvm/scripts.ts';
import { thresholdProperty } from './log-templates.ts';

export interface JvmLaunch {
  readonly logDir: string;
  /** The server's JVM flags, including the heap size unless that is in `omittableHeapFlags`. */
  readonly flags: readonly string[];
  /** The heap flags, if the user's scripts decide whether ZK_SERVER_HEAP=omit and a percentage replace them. */
  readonly omittableHeapFlags?: readonly string[] | undefined;
  /** Set if a script may change ZK_SERVER_HEAP. It is the variable's value before the scripts run, or an empty string. */
  readonly inheritedServerHeap?: string | undefined;
  /** Set if ZK_SERVER_HEAP has this value before the scripts run, and zkEnv.sh would turn it into an invalid -Xmx flag. */
  readonly invalidServerHeap?: string | undefined;
  /** The JVM flags for zkCli.sh, which also sources java.env. */
  readonly clientFlags: readonly string[];
  /** The -Xmx flag for clients, if the memory limit leaves too little for their default heap. */
  readonly clientHeapFlag?: string | undefined;
  /** True if the user's flags may make a JVM occupy its whole initial heap when it starts. */
  readonly touchesHeap?: boolean;
  /**
   * A dummy path whose name encodes this server's voters and ensemble ID. It is a way to publish them: a peer sends the
   * four-letter command `envi`, which prints the class path.
   */
  readonly classPathEntry: string | undefined;
  /** zkServer.sh's JMX variables, if they were derived from the Confluent image's variables (jvm/jmx.ts). */
  readonly jmx: {
    readonly JMXPORT?: string | undefined;
    readonly JMXHOSTNAME?: string | undefined;
    readonly authenticates?: boolean;
    readonly usesTls?: boolean;
    readonly isTlsUnusable?: boolean;
    readonly overrides?: readonly string[];
  };
  /** The directory of the server guard, the Java add-on against data loss (docs/guard.md), if it is enabled. */
  readonly guardDirectory: string | undefined;
  /** Printed if the guard is enabled, but the server starts without it. Only java.env sees how the server is started. */
  readonly unguardedWarning?: Problem | undefined;
}

/** @param earlierScripts the user's scripts that zkServer.sh sources before this one */
export function renderJavaEnv(launch: JvmLaunch, earlierScripts: readonly Script[] = []): string {
  // Keep a log directory that the user's script has chosen.
  const setLogDir = findScript(earlierScripts, /\bZOO_LOG_DIR=/) === undefined ? assign : assignIfUnset;
  return renderScript([setLogDir('ZOO_LOG_DIR', launch.logDir), ...launchCommands(launch)]);
}

/** Renders a zookeeper-env.sh that points zkServer.sh at the subdirectory with the combined java.env. */
export function renderRedirect(confDir: string): string {
  return renderScript([
    '# The java.env in this subdirectory sources your java.env, and restores ZOOCFGDIR.',
    assign('ZOOCFGDIR', fallbackDirectory(confDir)),
  ]);
}

/**
 * Sources the user's scripts before it adds the JVM flags, so that the scripts cannot discard them. zkServer.sh reaches this
 * script through a changed ZOOCFGDIR, as in `renderRedirect`, so the script points ZOOCFGDIR and ZOOCFG back at `confDir`.
 */
export function renderCombinedJavaEnv(
  launch: JvmLaunch,
  confDir: string,
  scripts: readonly Script[],
): string {
  return renderScript([
    assign('ZOOCFGDIR', confDir),
    assign('ZOO_LOG_DIR', launch.logDir),
    ...scripts.map(({ path }) => `. "${escapeForShell(path)}"`),
    assign('ZOOCFG', `${confDir}/zoo.cfg`),
    ...launchCommands(launch),
  ]);
}

/** Returns the effect of `launchCommands` on the server as environment variables, for use when no java.env is generated. */
export function javaEnvVariables(
  { logDir, flags, classPathEntry, guardDirectory, invalidServerHeap }: JvmLaunch,
  inherited: JvmEnvironment,
): Readonly<Record<string, string>> {
  const variables: Record<string, string> = { ZOO_LOG_DIR: logDir };
  if (!inherited.JMXPORT && !inherited.JMXDISABLE) variables.JMXDISABLE = 'true';
  if (invalidServerHeap !== undefined) variables.ZK_SERVER_HEAP = '';
  variables.SERVER_JVMFLAGS = [...flags, inherited.SERVER_JVMFLAGS].filter(Boolean).join(' ');
  if (guardDirectory !== undefined) {
    variables.JAVA_HOME = guardDirectory;
    variables.GUARDED_JAVA_HOME = inherited.JAVA_HOME ?? '';
  }
  if (classPathEntry !== undefined)
    variables.CLASSPATH = [classPathEntry, inherited.CLASSPATH].filter(Boolean).join(':');
  return variables;
}

function launchCommands(launch: JvmLaunch): readonly string[] {
  const { flags, clientFlags, classPathEntry, jmx, guardDirectory, inheritedServerHeap, invalidServerHeap } =
    launch;
  const { clientHeapFlag, omittableHeapFlags } = launch;
  return [
    ...(clientHeapFlag === undefined ? [] : limitClientHeap(clientHeapFlag)),
    // Before ZooKeeper 3.10, `zkServer.sh status` starts a client with the server's flags, and so with its initial heap.
    ...(launch.touchesHeap
      ? [`[ "\${1:-}" != status ] || JVMFLAGS="\${JVMFLAGS:-} -XX:-AlwaysPreTouch"`]
      : []),
    // Clients such as zkCli.sh share the server's log configuration, so limit them to warnings.
    prepend('CLIENT_JVMFLAGS', [`-D${thresholdProperty}=WARN`, ...clientFlags].join(' '), ' '),
    ...(jmx.JMXPORT ? [assignIfUnset('JMXPORT', jmx.JMXPORT)] : []),
    ...(jmx.JMXHOSTNAME ? [assignIfUnset('JMXHOSTNAME', jmx.JMXHOSTNAME)] : []),
    // The user's script may have enabled a protection, so assign false only if every client is rejected.
    ...(jmx.authenticates ? [assign('JMXAUTH', 'true')] : []),
    ...(jmx.usesTls ? [assign('JMXSSL', 'true')] : []),
    ...(jmx.isTlsUnusable ? [assign('JMXSSL', 'false')] : []),
    // JMX is off by default, because it opens a random port on all addresses. jcmd can enable it at any time.
    `[ -n "\${JMXPORT:-}" ] || ${assignIfUnset('JMXDISABLE', 'true')}`,
    ...(invalidServerHeap === undefined ? [] : [discardServerHeap(invalidServerHeap)]),
    ...(inheritedServerHeap === undefined
      ? []
      : [applyServerHeap(inheritedServerHeap, omittableHeapFlags !== undefined)]),
    // Unlike JVMFLAGS, this variable does not apply to clients. The user's flags stay last, and so take precedence.
    prepend('SERVER_JVMFLAGS', flags.join(' '), ' '),
    ...(omittableHeapFlags === undefined ? [] : prependUnlessOmitted(omittableHeapFlags)),
    ...(jmx.overrides?.length
      ? [`SERVER_JVMFLAGS="$SERVER_JVMFLAGS ${escapeForShell(jmx.overrides.join(' '))}"`]
      : []),
    ...(classPathEntry === undefined ? [] : [prepend('CLASSPATH', classPathEntry, ':')]),
    ...(guardDirectory === undefined ? [] : guardCommands(guardDirectory, launch.unguardedWarning)),
  ];
}

/** Expands to the flags that every JVM gets, whether it is the server or a client. */
const sharedFlags = ['JVMFLAGS', 'JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS']
  .map((name) => `\${${name}:-}`)
  .join(' ');

/**
 * The shell decides, because a client has its own environment. A size that the user has set could exceed the generated
 * maximum, and the JVM would then not start. An options file may contain such a size.
 */
function limitClientHeap(flag: string): readonly string[] {
  return [
    `case " \${CLIENT_JVMFLAGS:-} ${sharedFlags}" in`,
    '  *-Xm[nsx]* | *HeapSize=* | *RegionSize=* | *NewSize=* | *OldSize=* | *-XX:Flags=* | *-XX:VMOptionsFile=* | *[[:space:]]@*) ;;',
    `  *) [ -n "\${ZK_CLIENT_HEAP:-}" ] || ${prepend('CLIENT_JVMFLAGS', flag, ' ')} ;;`,
    'esac',
  ];
}

/** Without a percentage, the generated heap stays, because the JVM's default is only a quarter of the memory. */
function prependUnlessOmitted(heapFlags: readonly string[]): readonly string[] {
  return [
    `case "\${ZK_SERVER_HEAP:-} $SERVER_JVMFLAGS ${sharedFlags}" in`,
    '  "omit "*-XX:MaxRAMPercentage=*) ;;',
    `  *) ${prepend('SERVER_JVMFLAGS', heapFlags.join(' '), ' ')} ;;`,
    'esac',
  ];
}

/** Runs after the user's scripts, which may read the variable or replace its value. */
function discardServerHeap(inherited: string): string {
  return `[ "\${ZK_SERVER_HEAP:-}" != "${escapeForShell(inherited)}" ] || unset ZK_SERVER_HEAP`;
}

/**
 * zkEnv.sh puts the -Xmx for ZK_SERVER_HEAP before the generated one, so a script's value must be repeated after it.
 * Before ZooKeeper 3.10, it turns `omit` into an invalid flag.
 */
function applyServerHeap(inherited: string, keepsOmit: boolean): string {
  const before = escapeForShell(inherited);
  const onOmit = keepsOmit ? '' : ' unset ZK_SERVER_HEAP';
  return `case "\${ZK_SERVER_HEAP:-}" in omit)${onOmit} ;; "" | "${before}") ;; *) SERVER_JVMFLAGS="-Xmx\${ZK_SERVER_HEAP}m \${SERVER_JVMFLAGS:-}" ;; esac`;
}

/**
 * Makes zkServer.sh load the server guard. zkServer.sh has no variable for the main class, so JAVA_HOME is pointed at a
 * wrapper, guard/bin/java, which inserts the guard's main class and runs the real Java from GUARDED_JAVA_HOME.
 *
 * The test skips other commands, such as zkCli.sh, and a JAVA_HOME that already points at the wrapper. It also checks that
 * the wrapper exists, because an init container may have written this file.
 */
function guardCommands(directory: string, unguardedWarning: Problem | undefined): readonly string[] {
  const home = escapeForShell(directory);
  return [
    `if [ "\${1:-}" = start-foreground ] && [ -x "${home}/bin/java" ] && [ "\${JAVA_HOME:-}" != "${home}" ]; then`,
    `  export GUARDED_JAVA_HOME="\${JAVA_HOME:-}" JAVA_HOME="${home}"`,
    'fi',
    ...(unguardedWarning ? warnUnlessGuarded(home, unguardedWarning) : []),
  ];
}

function warnUnlessGuarded(home: string, warning: Problem): readonly string[] {
  const text = escapeForShell(formatProblem('zk-bootstrap', warning).trimEnd());
  return [
    `case "\${1:-}" in start | start-foreground)`,
    `  [ "\${JAVA_HOME:-}" = "${home}" ] || printf '%s\\n' "${text}" >&2 ;;`,
    'esac',
  ];
}

function renderScript(commands: readonly string[]): string {
  return `# ${generatedHeader}\n${commands.join('\n')}\n`;
}

function assign(name: string, value: string): string {
  return `${name}="${escapeForShell(value)}"`;
}

/** Renders `NAME="${NAME:-value}"`. */
function assignIfUnset(name: string, value: string): string {
  return `${name}="\${${name}:-${escapeForShell(value)}}"`;
}

/** Renders `NAME="value${NAME:+ $NAME}"`, which adds the separator only if the variable already has a value. */
function prepend(name: string, value: string, separator: string): string {
  return `${name}="${escapeForShell(value)}\${${name}:+${separator}$${name}}"`;
}

/** Escapes text for use inside double quotes in a POSIX shell. */
function escapeForShell(text: string): string {
  return text.replace(/[\\"$`]/g, '\\$&');
}
