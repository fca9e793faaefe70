// Tunes a server that has few CPUs, where every other thread takes time from the requests.

import { isAtLeast } from '../../zookeeper/version.ts';
import type { ConfigContext } from '../context.ts';
import { findKeyOrFlag } from './flags.ts';

/** Flags that change the JVM's CPU count, and options files, which may contain any flag. */
const overridingFlag = /^(?:-XX:(?:ActiveProcessorCount=|-UseContainerSupport$|(?:Flags|VMOptionsFile)=)|@)/;

/**
 * Saves a thread hand-over for each read. A member's commit processor passes reads to one worker thread per CPU. With a single
 * worker, reads already run one at a time and writes wait for them, so removing it cannot delay another request. With two
 * workers it could: a slow read would stall every session instead of half of them.
 */
export function commitWorkerFlags(context: ConfigContext): readonly string[] {
  const { settings, allJvmFlags, version, cpuCount = Infinity } = context;
  const key = 'commitProcessor.numWorkerThreads';
  // A line in a user-supplied zoo.cfg needs no check, because ZooKeeper copies it over the system property.
  const isSetByUser = findKeyOrFlag(settings, allJvmFlags, key) !== undefined;
  // Earlier ZooKeeper releases have a different commit processor.
  if (isSetByUser || version === undefined || !isAtLeast(version, '3.6.0')) return [];
  if (allJvmFlags.some(({ flag }) => overridingFlag.test(flag))) return [];
  const noWorkers = `-Dzookeeper.${key}=0`;
  const removesWorker = readOnlyJavaEnv(context)?.includes(noWorkers) ?? cpuCount <= 1;
  return removesWorker ? [noWorkers] : [];
}

/** Startup fails if it has to change a read-only java.env, which may have been generated with other CPUs. */
function readOnlyJavaEnv({ confFiles }: ConfigContext): string | undefined {
  const javaEnv = confFiles['java.env'];
  return javaEnv?.isReadOnly && javaEnv.author === 'toolkit' ? javaEnv.text : undefined;
}
