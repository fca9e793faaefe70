// Derives a server's JVM and zoo.cfg choices from the settings and the machine, and collects the configuration problems.
// A setting is what the operator asked for. A choice is what the toolkit then decides for this machine.

import type { Problem } from '../base/problem.ts';
import { checkCustomConfig, customConfigFlags } from '../compat/custom-config/index.ts';
import { type Ensemble, isStandalone } from '../settings/members.ts';
import type { ConfigContext } from './context.ts';
import { classifyExtraKeys, type ExtraKeys } from './extra-keys.ts';
import { shouldDisableFips } from './fips.ts';
import { chooseInitLimit } from './init-limit.ts';
import { chooseHeap, type HeapChoice } from './jvm/choose-heap.ts';
import { type ArchiveChoice, chooseClassArchive } from './jvm/class-archive.ts';
import { chooseDnsCache, type DnsCacheChoice, runtimeFlags } from './jvm/default-flags.ts';
import { jmxVariable } from './jvm/flags.ts';
import { chooseGuard, type GuardChoice } from './jvm/guard.ts';
import type { ServerHeap } from './jvm/heap.ts';
import { findJavaHomeScript, findJmxScript } from './jvm/scripts.ts';
import { chooseLogging, type LoggingChoice } from './logging.ts';
import { type PrivateEntries, separateSecrets } from './private-entries.ts';
import { checkRules } from './rules/index.ts';
import { checkUserFiles } from './user-files.ts';

export interface ServerConfiguration {
  /** Undefined if the heap size cannot be determined; `problems` then has the reason. */
  readonly heap: HeapChoice | undefined;
  /** The zoo.cfg entries and JVM flags that come from ZK_EXTRA_CONFIG or a user-supplied zoo.cfg. */
  readonly extra: ExtraKeys & Pick<PrivateEntries, 'files'>;
  readonly logging: LoggingChoice;
  /** The JVM's DNS cache settings. */
  readonly dnsCache: DnsCacheChoice;
  /** Whether the JVM uses the archive of preloaded classes, which shortens its startup. */
  readonly archive: ArchiveChoice;
  /** Whether the JVM loads the server guard, the toolkit's Java add-on against data loss (docs/guard.md). */
  readonly guard: GuardChoice;
  readonly initLimit: number;
  /** JVM flags that only some Java runtimes accept. Empty if the runtime is unknown. */
  readonly runtimeFlags: readonly string[];
  readonly problems: readonly Problem[];
}

/**
 * @param ensemble undefined if the settings do not determine the members
 * @param peerInitLimit the initLimit of the other servers, if this server has no data. The limit grows with the size of
 * the snapshot, and an empty server has no snapshot of its own to measure.
 */
export function buildConfiguration(
  context: ConfigContext,
  ensemble: Ensemble | undefined,
  peerInitLimit?: number,
): ServerConfiguration {
  const { settings, allJvmFlags, confFiles, customConfig } = context;
  const { choice: heap, problems: heapProblems } = chooseHeap(context);
  const extra = chooseExtraKeys(context);
  const logging = chooseLogging(context);
  const dnsCache = chooseDnsCache(settings, allJvmFlags, confFiles);
  const archive = chooseArchive(context, heap?.checked);
  // A standalone server has no followers to wait for, and may have a read-only zoo.cfg, which must not depend on the data.
  const keepsInitLimit = customConfig !== undefined || isStandalone(context.mode, ensemble);
  return {
    heap,
    extra,
    logging,
    dnsCache,
    archive,
    guard: chooseGuard(context, ensemble),
    initLimit: keepsInitLimit ? settings.values.initLimit : chooseInitLimit(context, peerInitLimit),
    runtimeFlags: chooseRuntimeFlags(context),
    problems: [
      ...extra.problems,
      ...heapProblems,
      ...checkRules(context, ensemble, heap?.checked),
      ...checkUserFiles(context, logging),
      ...dnsCache.problems,
      ...(context.jmx?.problems ?? []),
      ...(archive.problem ? [archive.problem] : []),
    ],
  };
}

function chooseArchive(context: ConfigContext, heap: ServerHeap | undefined): ArchiveChoice {
  const { settings, classArchive, allJvmFlags, jvmEnvironment, userScripts } = context;
  return chooseClassArchive({
    settings,
    archive: classArchive,
    jvmFlags: allJvmFlags,
    heap: heap?.max,
    jmxSource: jmxVariable(jvmEnvironment) ?? findJmxScript(userScripts),
    javaHomeScript: findJavaHomeScript(userScripts),
  });
}

function chooseRuntimeFlags({ settings, installation, userScripts }: ConfigContext): readonly string[] {
  const mayUseAnotherRuntime = findJavaHomeScript(userScripts) !== undefined;
  return mayUseAnotherRuntime ? [] : runtimeFlags(installation.java, settings.values.logFormat);
}

/** A user-supplied zoo.cfg cannot be extended, so JVM flags stand in for the lines that would be generated. */
function chooseExtraKeys(context: ConfigContext): ServerConfiguration['extra'] {
  const { settings, version, customConfig } = context;
  if (!customConfig) {
    const extra = classifyExtraKeys(settings, version);
    const { lines, jvmFlags, files } = separateSecrets(context, extra.lines);
    return { ...extra, lines, files, jvmFlags: [...extra.jvmFlags, ...jvmFlags] };
  }
  const fipsFlags = shouldDisableFips(context) ? ['-Dzookeeper.fips-mode=false'] : [];
  return {
    lines: [],
    files: [],
    jvmFlags: [...customConfigFlags(settings), ...fipsFlags],
    problems: checkCustomConfig(customConfig, settings, version),
  };
}
