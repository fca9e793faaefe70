// Tunes a server that has one or two CPUs, where every other thread takes time from the requests.

import { isAtLeast } from '../../zookeeper/version.ts';
import type { ConfigContext } from '../context.ts';
import { findKeyOrFlag } from './flags.ts';

/** Flags that change the JVM's CPU count, and options files, which may contain any flag. */
const overridingFlag = /^(?:-XX:(?:ActiveProcessorCount=|-UseContainerSupport$|(?:Flags|VMOptionsFile)=)|@)/;

const inliningLimits: readonly string[] = ['-XX:FreqInlineSize=120', '-XX:InlineSmallCode=1000'];
const earlierInliningLimits: readonly string[] = ['-XX:FreqInlineSize=50', '-XX:InlineSmallCode=500'];

/**
 * Limits inlining, which cuts the work of the optimizing compiler. After a startup, that compiler otherwise takes a third of
 * the server's CPU time. Lower limits shorten the warm-up further, but slow the warm server by up to a tenth.
 * @param usesArchive a class archive shows that the runtime is HotSpot's server VM; others may reject these flags
 */
export function inliningFlags(context: ConfigContext, usesArchive: boolean): readonly string[] {
  const isMeasuredRuntime = usesArchive && context.installation.java?.release === 25;
  const isSetByUser = context.allJvmFlags.some(({ flag }) => /^-XX:[\w+-]*Inline/.test(flag));
  if (!isMeasuredRuntime || isSetByUser) return [];
  const keepsEarlierLimits = readOnlyJavaEnv(context)?.includes(earlierInliningLimits.join(' '));
  return upToCpus(2, keepsEarlierLimits ? earlierInliningLimits : inliningLimits, context);
}

/**
 * Saves a thread hand-over for each read. A member's commit processor passes reads to one worker thread per CPU. With a single
 * worker, reads already run one at a time and writes wait for them, so removing it cannot delay another request. With two
 * workers it could: a slow read would stall every session instead of half of them.
 */
export function commitWorkerFlags(context: ConfigContext): readonly string[] {
  const { settings, allJvmFlags, version } = context;
  const key = 'commitProcessor.numWorkerThreads';
  // A line in a user-supplied zoo.cfg needs no check, because ZooKeeper copies it over the system property.
  const isSetByUser = findKeyOrFlag(settings, allJvmFlags, key) !== undefined;
  // Earlier releases have a different commit processor.
  if (isSetByUser || version === undefined || !isAtLeast(version, '3.6.0')) return [];
  return upToCpus(1, [`-Dzookeeper.${key}=0`], context);
}

function upToCpus(maxCpus: number, flags: readonly string[], context: ConfigContext): readonly string[] {
  const { allJvmFlags, cpuCount = Infinity } = context;
  if (allJvmFlags.some(({ flag }) => overridingFlag.test(flag))) return [];
  const javaEnv = readOnlyJavaEnv(context);
  if (javaEnv !== undefined) return flags.filter((flag) => javaEnv.includes(flag));
  return cpuCount <= maxCpus ? flags : [];
}

/** Startup fails if it has to change a read-only java.env, which may have been generated with other CPUs or by an earlier release. */
function readOnlyJavaEnv({ confFiles }: ConfigContext): string | undefined {
  const javaEnv = confFiles['java.env'];
  return javaEnv?.isReadOnly && javaEnv.author === 'toolkit' ? javaEnv.text : undefined;
}
