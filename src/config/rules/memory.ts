// Checks the heap size against the container's memory limit and against the other heap options. The size comes from
// ZK_HEAP_SIZE unless it has a `sourceFlag`, an -Xmx or -Xms flag of the operator, which takes precedence.

import { displayName, nativeName } from '../../settings/resolve.ts';
import { defaultHeapPercent, heapSize } from '../jvm/heap.ts';
import { isDecidedByScript } from '../jvm/scripts.ts';
import { formatAssignment, type HeapContext, type Rules } from './rule.ts';

/** The share of the memory limit that the heap may use. */
const maxHeapFraction = 0.85;

export const memoryRules = {
  'heap-exceeds-limit': {
    severity: 'error',
    reads: ['heapSize', 'jvmFlags'],
    withCustomConfig: 'unchanged',
    find(context) {
      const { heap, memoryLimitBytes: limit } = context;
      if (limit === undefined || heap.max.bytes <= limit) return undefined;
      const { subject, assignment, fix } = describeLargeHeap(context, limit);
      const message = `${assignment} is more than the container's memory limit of ${mebibytes(limit)} MiB; the kernel would kill the server`;
      return { subject, message, fix };
    },
  },
  'heap-near-limit': {
    severity: 'warning',
    reads: ['heapSize', 'jvmFlags'],
    withCustomConfig: 'advisory',
    find(context) {
      const { heap, memoryLimitBytes: ownLimit, memoryCeilingBytes } = context;
      // The ceiling also covers the limits of parent cgroups, such as the pod's.
      const limit = memoryCeilingBytes ?? ownLimit;
      if (limit === undefined) return undefined;
      // A heap above the container's own limit is reported as `heap-exceeds-limit` instead.
      const exceedsOwnLimit = ownLimit !== undefined && heap.max.bytes > ownLimit;
      const isNearLimit = heap.max.bytes > limit * maxHeapFraction;
      if (!isNearLimit || exceedsOwnLimit) return undefined;
      const { subject, assignment, fix } = describeLargeHeap(context, limit);
      const owner = limit === ownLimit ? "the container's" : "a parent cgroup's";
      const message = `${assignment} is more than ${maxHeapFraction * 100} % of ${owner} memory limit of ${mebibytes(limit)} MiB; the JVM, the probes and the page cache need the rest`;
      return { subject, message, fix, ...(heap.max.isFromPercentageFlag && { isExemptFromStrict: true }) };
    },
  },
  'heap-given-twice': {
    severity: 'warning',
    reads: ['heapSize', 'jvmFlags'],
    withCustomConfig: 'advisory',
    find({ settings, heap: { max }, memoryLimitBytes, userScripts }) {
      const { sourceFlag } = max;
      const settingHeap = heapSize(settings.values.heapSize, memoryLimitBytes);
      if (sourceFlag === undefined || settings.origins.heapSize?.source === 'default') return undefined;
      if (settingHeap?.bytes === max.bytes || isDecidedByScript(userScripts, sourceFlag)) return undefined;
      return {
        subject: displayName(settings, 'heapSize'),
        message: `${formatAssignment(settings, 'heapSize')} has no effect; ${sourceFlag.flag} in ${sourceFlag.from} takes precedence`,
        fix: `keep only one: remove ${sourceFlag.flag} from ${sourceFlag.from}, or unset ${displayName(settings, 'heapSize')}`,
      };
    },
  },
  'initial-heap-exceeds-maximum': {
    severity: 'error',
    reads: ['heapSize', 'jvmFlags'],
    withCustomConfig: 'unchanged',
    find({ heap: { initial, max } }) {
      const { sourceFlag } = initial;
      if (sourceFlag === undefined || initial.bytes <= max.bytes) return undefined;
      return {
        subject: sourceFlag.from,
        message: `${sourceFlag.flag} in ${sourceFlag.from} is more than the maximum heap of ${max.text}; the JVM would not start`,
        fix: `remove ${sourceFlag.flag}, or raise the maximum`,
      };
    },
  },
} as const satisfies Rules<HeapContext>;

/** Says where the operator set the maximum heap, and how to make it fit the limit. */
function describeLargeHeap({ settings, heap }: HeapContext, limitBytes: number) {
  const { sourceFlag, isFromPercentageFlag } = heap.max;
  const highest = isFromPercentageFlag
    ? maxHeapFraction * 100
    : `${mebibytes(limitBytes * maxHeapFraction)}m`;
  const lowerIt = `set it to at most ${highest}`;
  if (sourceFlag)
    return {
      subject: sourceFlag.from,
      assignment: `${sourceFlag.flag} in ${sourceFlag.from}`,
      fix: `${lowerIt}, or remove it so that ${nativeName(settings, 'heapSize')} applies`,
    };
  return {
    subject: displayName(settings, 'heapSize'),
    assignment: formatAssignment(settings, 'heapSize'),
    fix: `${lowerIt}, or unset it to get ${defaultHeapPercent} % of the limit`,
  };
}

function mebibytes(bytes: number): number {
  return Math.floor(bytes / 1024 ** 2);
}
