// Handles -XX:MaxRAMPercentage. The JVM ignores that flag next to an -Xmx, which zkEnv.sh and the toolkit pass, so the toolkit
// converts it to a size. It does so for ZK_JVM_FLAGS, and with ZK_SERVER_HEAP=omit for every variable. If a script is involved,
// java.env leaves out the -Xmx instead, which requires the zkEnv.sh of ZooKeeper 3.10.

import type { Problem } from '../../base/problem.ts';
import { formatRemoval } from '../../settings/definition.ts';
import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import type { ConfigContext } from '../context.ts';
import { asReadByJvm, commandLineJvmFlags, type JvmFlag, splitFlags } from './flags.ts';
import { hasInitialFlag, percentOf, type ServerHeap } from './heap.ts';
import { findScript, maySetHeap } from './scripts.ts';

const prefix = '-XX:MaxRAMPercentage=';

const isPercentageFlag = ({ flag }: JvmFlag): boolean => flag.startsWith(prefix);

/** Returns the flags among which a percentage takes effect. */
export function listPercentageCandidates(context: ConfigContext): readonly JvmFlag[] {
  const { settings, jvmEnvironment, jvmFlags } = context;
  if (isOmittedWithScripts(context)) return asReadByJvm(jvmFlags, jvmEnvironment);
  if (jvmEnvironment.ZK_SERVER_HEAP !== 'omit') return listNativeFlags(settings);
  return asReadByJvm(commandLineJvmFlags(settings, jvmEnvironment), jvmEnvironment);
}

/** True if zkEnv.sh accepts ZK_SERVER_HEAP=omit, and a script may set that value or the flags that go with it. */
export function mayScriptsOmitHeap({ version, userScripts, jvmEnvironment }: ConfigContext): boolean {
  if (version === undefined || !isAtLeast(version, '3.10.0') || userScripts.length === 0) return false;
  return jvmEnvironment.ZK_SERVER_HEAP === 'omit' || maySetHeap(userScripts);
}

function isOmittedWithScripts(context: ConfigContext): boolean {
  const isMentioned = findScript(context.userScripts, /\bomit\b/) !== undefined;
  return mayScriptsOmitHeap(context) && (isMentioned || context.jvmEnvironment.ZK_SERVER_HEAP === 'omit');
}

/** True if the operator has set a maximum heap that takes precedence over a percentage. */
export function hasFixedMaximum(heap: ServerHeap, settings: Settings): boolean {
  return !heap.max.isFromPercentageFlag && describeHeapSource(heap, settings) !== undefined;
}

/** Replaces the default heap with the last percentage. As in the JVM, it applies to the machine if there is no limit. */
export function applyRamPercentage(
  heap: ServerHeap,
  candidates: readonly JvmFlag[],
  context: ConfigContext,
): ServerHeap {
  const { settings, memoryCeilingBytes, memoryLimitBytes, machineMemoryBytes } = context;
  const sourceFlag = candidates.findLast(isPercentageFlag);
  const percent = Number(sourceFlag?.flag.slice(prefix.length));
  const memoryBytes = memoryCeilingBytes ?? memoryLimitBytes ?? machineMemoryBytes;
  const isValid = percent > 0 && percent <= 100;
  if (!isValid || memoryBytes === undefined || describeHeapSource(heap, settings) !== undefined) return heap;
  const max = { ...percentOf(memoryBytes, percent), sourceFlag, isFromPercentageFlag: true };
  if (!hasInitialFlag(heap)) return { max, initial: max };
  // The JVM raises a maximum from a percentage to -Xms too.
  const { initial } = heap;
  if (initial.bytes <= max.bytes) return { max, initial };
  // A script's -Xms is only a guess, so it keeps the default maximum instead.
  const isFromScript = context.userScripts.some(({ path }) => path === initial.sourceFlag?.from);
  return isFromScript ? heap : { max: initial, initial };
}

/** Reports the flags that have no effect, in one warning. */
export function checkRamPercentage(context: ConfigContext, heap: ServerHeap): readonly Problem[] {
  const { settings, certainJvmFlags } = context;
  if (isOmittedWithScripts(context) && !hasFixedMaximum(heap, settings)) return [];
  const applied = heap.max.isFromPercentageFlag ? heap.max.sourceFlag : undefined;
  const ignored = certainJvmFlags.findLast(
    (jvmFlag) => isPercentageFlag(jvmFlag) && jvmFlag.flag !== applied?.flag,
  );
  if (ignored === undefined) return [];
  const { flag } = ignored;
  const { appendedTo } = settings.origins.jvmFlags ?? {};
  const from = appendedTo?.text.split(/\s+/).includes(flag) ? appendedTo.displayName : ignored.from;
  const source = describeHeapSource(heap, settings);
  const move = `move it to ${nativeName(settings, 'jvmFlags')}`;
  const isNative = listNativeFlags(settings).some((native) => native.flag === flag);
  const steps = [...(source ? [formatRemoval(source)] : []), ...(isNative ? [] : [move])];
  return [
    {
      id: 'heap-percentage-ignored',
      severity: 'warning',
      subject: from,
      message: `${flag} in ${from} has no effect; the heap is ${heap.max.text}${source ? `, from ${source}` : ''}`,
      fix: `remove the flag${steps.length > 0 ? `; or, to apply it, ${steps.join(' and ')}` : ''}`,
      isExemptFromStrict: true,
    },
  ];
}

/** Names the flag or setting with which the operator has set the maximum heap. */
function describeHeapSource({ max: { sourceFlag } }: ServerHeap, settings: Settings): string | undefined {
  if (sourceFlag) return `${sourceFlag.flag} in ${sourceFlag.from}`;
  return settings.origins.heapSize?.source === 'default' ? undefined : displayName(settings, 'heapSize');
}

/** Returns the flags in ZK_JVM_FLAGS, without those that another image's variables have added to the setting. */
function listNativeFlags({ origins: { jvmFlags: origin } }: Settings): readonly JvmFlag[] {
  if (origin === undefined || origin.image !== undefined) return [];
  return splitFlags(origin.displayName, origin.text.slice(origin.appendedTo?.text.length));
}
