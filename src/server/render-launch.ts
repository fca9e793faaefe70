// Decides how the generated JVM settings reach zkServer.sh without overwriting or bypassing the user's scripts.
//
//   zoo.cfg        the user's scripts          what carries the settings
//   generated      none, or zookeeper-env.sh   a generated java.env
//   generated      java.env, or both           a combined java.env
//   user-supplied  none                        environment variables, because the directory may be read-only
//   user-supplied  any                         a combined java.env; with a Linux package of ZooKeeper, the variables
//
// A "combined" java.env sources the user's scripts, and then adds the settings. It reaches zkServer.sh in two ways:
// - zk-entrypoint passes its text in the variable COMBINED_JAVA_ENV.
// - A zkServer.sh that is run directly, after zk-gen-config, reads it from a subdirectory of the configuration directory.
//   A generated zookeeper-env.sh, the "redirect", points zkServer.sh there.

import { parseMebibytes } from '../compat/images/dialects/treatments.ts';
import { adminCommandFlags } from '../config/admin-server.ts';
import type { ServerConfiguration } from '../config/build.ts';
import { fallbackDirectory } from '../config/conf-files.ts';
import { jaasFlags } from '../config/jaas-file.ts';
import {
  type JvmLaunch,
  javaEnvVariables,
  renderCombinedJavaEnv,
  renderJavaEnv,
  renderRedirect,
} from '../config/java-env.ts';
import type { HeapChoice } from '../config/jvm/choose-heap.ts';
import { chooseClientHeapFlag } from '../config/jvm/client-heap.ts';
import { outOfMemoryFlags, syncFlags } from '../config/jvm/default-flags.ts';
import { commitWorkerFlags } from '../config/jvm/few-cpus.ts';
import { clientMaxBufferFlags, serverMaxBufferFlags } from '../config/jvm/max-buffer.ts';
import { snapshotTrustFlags } from '../config/jvm/snapshot-trust.ts';
import { warnOfUnguardedStart } from '../config/rules/exposure.ts';
import { identityAfter, type PlannedFile } from '../volume/changes/next-state.ts';
import { pidPath } from '../volume/paths.ts';
import { canReplayWithoutSnapshot, startedAs } from '../volume/state.ts';
import { publishedPath } from '../zookeeper/published-state.ts';
import { configuredQuorum } from '../zookeeper/quorum.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import { recoveryFlags } from './recovery-flags.ts';
import { findKeptVersion } from './render-dynamic.ts';
import type { MemberServer } from './server.ts';

export interface LaunchPlan {
  readonly files: readonly PlannedFile[];
  /** The variables that zk-entrypoint sets for zkServer.sh. */
  readonly environment: Readonly<Record<string, string>>;
}

/** A configuration that passed validation. */
export interface ValidConfiguration extends ServerConfiguration {
  readonly heap: HeapChoice;
}

/** @param outcome undefined until startup has decided it */
export function renderLaunch(
  server: MemberServer,
  configuration: ValidConfiguration,
  outcome: StartupOutcome | undefined,
): LaunchPlan {
  // This class path entry tells peers how the server started, so it changes between startups.
  const stateEntry = buildStateClassPathEntry(server, outcome);
  const isSingleServer = server.mode === 'static' && configuredQuorum(server.ensemble).voters.length < 2;
  const { JMXPORT, JMXHOSTNAME } = server.serverEnvironment;
  const { ZK_SERVER_HEAP = '' } = server.jvmEnvironment;
  const { heap } = configuration;
  const isValidServerHeap =
    ZK_SERVER_HEAP === '' ||
    parseMebibytes(ZK_SERVER_HEAP).ok ||
    (ZK_SERVER_HEAP === 'omit' && heap.isOmittable);
  const launch: JvmLaunch = {
    logDir: server.settings.values.logDir,
    flags: [...recoveryFlags(server, outcome), ...listJvmFlags(server, configuration)],
    omittableHeapFlags: heap.isOmittable ? heap.flags : undefined,
    inheritedServerHeap: heap.followsServerHeapVariable ? ZK_SERVER_HEAP : undefined,
    // The generated -Xmx overrides any valid size.
    invalidServerHeap: isValidServerHeap ? undefined : ZK_SERVER_HEAP,
    clientFlags: clientMaxBufferFlags(server.settings, server.certainJvmFlags),
    clientHeapFlag: chooseClientHeapFlag(heap.expected, server),
    touchesHeap: server.allJvmFlags.some(({ flag }) => flag === '-XX:+AlwaysPreTouch'),
    classPathEntry: undefined,
    jmx: { JMXPORT, JMXHOSTNAME, ...server.jmx },
    // The guard is the Java add-on against data loss (docs/guard.md).
    guardDirectory: configuration.guard.directory,
    unguardedWarning: warnOfUnguardedStart(server),
  };
  if (!isSingleServer) return chooseCarrier({ ...launch, classPathEntry: stateEntry }, server);

  // An operator can generate the files in advance and mount them read-only. That works only if every startup plans the same
  // java.env, so a single server gets the entry through CLASSPATH instead, once the outcome has settled its ensemble ID.
  const plan = chooseCarrier(launch, server);
  if (stateEntry === undefined || outcome === undefined) return plan;
  return withClassPathVariable(plan, stateEntry, server);
}

function withClassPathVariable(plan: LaunchPlan, entry: string, server: MemberServer): LaunchPlan {
  const CLASSPATH = [entry, server.jvmEnvironment.CLASSPATH].filter(Boolean).join(':');
  return { ...plan, environment: { ...plan.environment, CLASSPATH } };
}

function chooseCarrier(launch: JvmLaunch, server: MemberServer): LaunchPlan {
  if (server.customConfig) return withCustomZooCfg(launch, server);
  if (server.confFiles['java.env']?.author === 'user') return withUserJavaEnv(launch, server);
  return withGeneratedJavaEnv(launch, server);
}

function withGeneratedJavaEnv(
  launch: JvmLaunch,
  { settings, confFiles, userScripts }: MemberServer,
): LaunchPlan {
  const files: PlannedFile[] = [
    { path: `${settings.values.confDir}/java.env`, text: renderJavaEnv(launch, userScripts) },
  ];
  // If the user has removed a java.env since the last startup, its redirect remains, and would bypass the generated file.
  // An empty script is also attributed to the toolkit, but redirects nothing.
  const script = confFiles['zookeeper-env.sh'];
  const isLeftoverRedirect = script?.author === 'toolkit' && script.text !== '';
  if (isLeftoverRedirect) files.push({ path: script.path, text: '', isRemoved: true });
  return { files, environment: {} };
}

function withUserJavaEnv(launch: JvmLaunch, { settings, confFiles, userScripts }: MemberServer): LaunchPlan {
  const { confDir } = settings.values;
  const combined = renderCombinedJavaEnv(launch, confDir, userScripts);
  const filesForDirectRun = [
    { path: `${fallbackDirectory(confDir)}/java.env`, text: combined },
    { path: `${confDir}/zookeeper-env.sh`, text: renderRedirect(confDir) },
  ];
  // The redirect must not overwrite the user's script. Without a redirect, zk-gen-config reports an error (`checkDirectStart`).
  const canRedirect = confFiles['zookeeper-env.sh']?.author !== 'user';
  // bin/internal/run-server and bin/internal/java.env make zkServer.sh evaluate this variable.
  return { files: canRedirect ? filesForDirectRun : [], environment: { COMBINED_JAVA_ENV: combined } };
}

function withCustomZooCfg(launch: JvmLaunch, server: MemberServer): LaunchPlan {
  const { settings, installation, userScripts, jvmEnvironment } = server;
  const { confDir, dataDir } = settings.values;
  // The zkEnv.sh of a Linux package, such as Debian's, hard-codes its directory, so it never reads a combined java.env.
  const combinesScripts = userScripts.length > 0 && !installation.packagedEnv;
  const variables = combinesScripts
    ? { COMBINED_JAVA_ENV: renderCombinedJavaEnv(launch, confDir, userScripts) }
    : javaEnvVariables(launch, jvmEnvironment);
  // Without ZOOPIDFILE, zkServer.sh greps dataDir from zoo.cfg and creates that directory for its PID file. If the
  // user's zoo.cfg has Windows line endings, the name of that directory would end in a carriage return.
  return { files: [], environment: { ...variables, ZOOPIDFILE: pidPath(dataDir) } };
}

function listJvmFlags(server: MemberServer, configuration: ValidConfiguration): readonly string[] {
  const { settings, installation, confFiles, certainJvmFlags, isStandalone, version } = server;
  const { heap, logging, guard, dnsCache, archive, runtimeFlags, extra } = configuration;
  return [
    ...(heap.isOmittable ? [] : heap.flags),
    ...outOfMemoryFlags(installation.java, certainJvmFlags),
    ...logging.flags,
    ...(isStandalone ? [] : [...syncFlags(version), ...commitWorkerFlags(server)]),
    ...guard.flags,
    ...adminCommandFlags(server),
    ...dnsCache.flags,
    ...(archive.flag ? [archive.flag] : []),
    ...runtimeFlags,
    ...jaasFlags(settings.values, confFiles),
    ...serverMaxBufferFlags(settings),
    // The user's flags come last, so that they take precedence.
    ...(settings.values.jvmFlags ?? []),
    ...extra.jvmFlags,
    ...snapshotTrustFlags(server, canReplayWithoutSnapshot(server.volume)),
  ];
}

/**
 * Encodes this server's voters, its ensemble, and whether it had data, in the name of a dummy class path entry. Peers
 * read the entry with the `envi` command, which prints the class path.
 */
function buildStateClassPathEntry(
  server: MemberServer,
  outcome: StartupOutcome | undefined,
): string | undefined {
  const { ensemble, volumeState, mode } = server;
  const { voters } = configuredQuorum(ensemble);
  return publishedPath({
    voters,
    startedAs: startedAs(volumeState, voters),
    membershipMode: mode,
    identity: identityAfter(volumeState, outcome),
    readyAtSeconds: server.settling?.readyAtSeconds,
    keptVersion: findKeptVersion(server, outcome),
  });
}
