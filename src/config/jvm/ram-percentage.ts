// Handles -XX:MaxRAMPercentage. The JVM ignores that flag next to an -Xmx, which zkEnv.sh always passes, so it has an effect
// only if the toolkit converts it to a size.

import type { Problem } from '../../base/problem.ts';
import { formatRemoval } from '../../settings/definition.ts';
import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import type { ConfigContext } from '../context.ts';
import { type JvmFlag, splitFlags } from './flags.ts';
import { hasInitialFlag, percentOf, type ServerHeap } from './heap.ts';

const prefix = '-XX:MaxRAMPercentage=';

const isPercentageFlag = ({ flag }: JvmFlag): boolean => flag.startsWith(prefix);

/** Replaces the default heap with the percentage in ZK_JVM_FLAGS. As in the JVM, it applies to the machine if there is no limit. */
export function applyRamPercentage(heap: ServerHeap, context: ConfigContext): ServerHeap {
  const { settings, memoryCeilingBytes, memoryLimitBytes, machineMemoryBytes } = context;
  const sourceFlag = listNativeFlags(settings).findLast(isPercentageFlag);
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
