// Resolves the server's heap size from the operator's -Xmx and -Xms flags, or else from ZK_HEAP_SIZE, which is a size or a
// percentage of the container's memory limit. rules/memory.ts checks the result against that limit.

import type { Heap, HeapSize } from '../../base/parsers.ts';
import { isProblem, type Problem, quote } from '../../base/problem.ts';
import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import type { JvmFlag } from './flags.ts';

export interface ResolvedHeapSize extends HeapSize {
  /** The JVM flag that sets this size, or undefined if it comes from ZK_HEAP_SIZE. */
  readonly sourceFlag: JvmFlag | undefined;
  /** True if that flag is -XX:MaxRAMPercentage. */
  readonly isFromPercentageFlag?: boolean;
}

export interface ServerHeap {
  readonly max: ResolvedHeapSize;
  readonly initial: ResolvedHeapSize;
  /** The limit of the young generation. Only the last step, in initial-heap.ts, sets it. Undefined leaves it to the JVM. */
  readonly maxYoung?: HeapSize;
}

export type HeapBound = 'max' | 'initial';

const mebibyte = 1024 ** 2;

/** Resolves the heap. The operator's flags take precedence, because they come after the generated flags on the command line. */
export function resolveHeap(
  settings: Settings,
  jvmFlags: readonly JvmFlag[],
  memoryLimitBytes: number | undefined,
): ServerHeap | Problem {
  const maxFromFlag = parseLastHeapFlag(settings, jvmFlags, 'max');
  if (maxFromFlag && isProblem(maxFromFlag)) return maxFromFlag;
  const initialFromFlag = parseLastHeapFlag(settings, jvmFlags, 'initial');
  if (initialFromFlag && isProblem(initialFromFlag)) return initialFromFlag;

  const max = maxFromFlag ?? resolveHeapSetting(settings, memoryLimitBytes);
  if (!max) return percentageWithoutLimitProblem(settings);
  // Without -Xms, the initial heap equals the maximum. A larger initial heap would keep the JVM from starting.
  return { max, initial: initialFromFlag ?? max };
}

/** True if the initial size comes from the operator's -Xms. */
export function hasInitialFlag({ initial: { sourceFlag } }: ServerHeap): boolean {
  return sourceFlag !== undefined && flagPatterns.initial.test(sourceFlag.flag);
}

/**
 * Lowers the sizes that the operator has not fixed, so that they fit under the ceiling. The ceiling is the lowest memory limit
 * of the container and its parent cgroups. A size that the operator has fixed is kept, even above the ceiling.
 */
export function fitUnderCeiling(heap: ServerHeap, settings: Settings, ceilingBytes: number): ServerHeap {
  const max = fitMaximum(heap.max, settings, ceilingBytes);
  if (hasInitialFlag(heap)) {
    // The JVM would not start with a maximum below -Xms.
    const canLowerMaximum = heap.initial.bytes <= max.bytes;
    return canLowerMaximum ? { ...heap, max } : heap;
  }
  if (max.bytes <= ceilingBytes) return { max, initial: max };
  // A fixed maximum exceeds the ceiling. The initial heap must still fit, because the JVM fills it before it collects garbage.
  return { max, initial: { ...percentOf(ceilingBytes, defaultHeapPercent), sourceFlag: undefined } };
}

/**
 * Resolves ZK_HEAP_SIZE again, with the ceiling as the memory limit. A maximum from -Xmx or a fixed ZK_HEAP_SIZE is kept, but
 * an oversized heap from another image's variable is replaced (see `findOversizedImageHeap`).
 */
function fitMaximum(max: ResolvedHeapSize, settings: Settings, ceilingBytes: number): ResolvedHeapSize {
  if (max.sourceFlag) return max;
  const fitted = resolveHeapSetting(settings, ceilingBytes);
  // The heap never grows, because other containers may share the memory under the ceiling.
  return fitted && fitted.bytes < max.bytes ? fitted : max;
}

/** The percentage in the default of ZK_HEAP_SIZE, `60% or 2G`. */
export const defaultHeapPercent = Number.parseInt(settingsTable.heapSize.default, 10);

/** Returns the heap for the default of ZK_HEAP_SIZE. */
export function defaultHeap(memoryLimitBytes: number | undefined): ServerHeap {
  const { parser, default: text } = settingsTable.heapSize;
  const parsed = parser.parse(text);
  const size = parsed.ok ? heapSize(parsed.value, memoryLimitBytes) : undefined;
  if (size === undefined) throw new Error(`the default heap ${text} needs a size`);
  const max = { ...size, sourceFlag: undefined };
  return { max, initial: max };
}

function resolveHeapSetting(
  settings: Settings,
  memoryLimitBytes: number | undefined,
): ResolvedHeapSize | undefined {
  const isOversized = findOversizedImageHeap(settings, memoryLimitBytes) !== undefined;
  const heap = isOversized ? { percent: defaultHeapPercent } : settings.values.heapSize;
  const size = heapSize(heap, memoryLimitBytes);
  return size && { ...size, sourceFlag: undefined };
}

/**
 * Returns the heap size that another image's variable requests, if it exceeds the memory limit. The default heap replaces such
 * a size, because rejecting it would break existing deployments: Bitnami's chart defaults to a 1024 MiB heap with a 384 MiB
 * limit, which works while the server uses little memory.
 */
function findOversizedImageHeap(
  { values, origins }: Settings,
  memoryLimitBytes: number | undefined,
): HeapSize | undefined {
  if (origins.heapSize?.image === undefined || memoryLimitBytes === undefined) return undefined;
  const requested = heapSize(values.heapSize, memoryLimitBytes);
  return requested && requested.bytes > memoryLimitBytes ? requested : undefined;
}

/** Warns that the heap from another image's variable was replaced by the default. */
export function checkImageHeap(
  settings: Settings,
  { max }: ServerHeap,
  memoryLimitBytes: number | undefined,
): readonly Problem[] {
  const requested = findOversizedImageHeap(settings, memoryLimitBytes);
  if (requested === undefined || max.sourceFlag !== undefined) return [];
  const subject = displayName(settings, 'heapSize');
  const limit = Math.floor((memoryLimitBytes ?? 0) / mebibyte);
  return [
    {
      id: 'image-heap-exceeds-limit',
      severity: 'warning',
      subject,
      message: `${subject} requests a heap of ${requested.text}, which exceeds the container's memory limit of ${limit} MiB; using ${max.text} to avoid an OOM kill`,
      fix: `raise the memory limit, or set ${nativeName(settings, 'heapSize')} to a size within the limit`,
    },
  ];
}

/**
 * Converts a ZK_HEAP_SIZE value to a size. A percentage applies to the memory limit. Without a limit, returns the
 * value's fallback size, such as the 2G in `60% or 2G`, or undefined if it has none.
 */
export function heapSize(heap: Heap, memoryLimitBytes: number | undefined): HeapSize | undefined {
  if (!('percent' in heap)) return heap;
  if (memoryLimitBytes === undefined) return heap.otherwise;
  return percentOf(memoryLimitBytes, heap.percent);
}

export function percentOf(bytes: number, percent: number): HeapSize {
  const mebibytes = Math.max(1, Math.floor((bytes * percent) / 100 / mebibyte));
  return { text: `${mebibytes}m`, bytes: mebibytes * mebibyte };
}

const units = ['', 'k', 'm', 'g', 't'];

const flagPatterns: Readonly<Record<HeapBound, RegExp>> = {
  max: /^-(?:Xmx|XX:MaxHeapSize=)(.*)$/,
  initial: /^-(?:Xms|XX:InitialHeapSize=)(.*)$/,
};

export function parseLastHeapFlag(
  settings: Settings,
  jvmFlags: readonly JvmFlag[],
  bound: HeapBound,
): ResolvedHeapSize | Problem | undefined {
  const pattern = flagPatterns[bound];
  const sourceFlag = jvmFlags.findLast(({ flag }) => pattern.test(flag));
  if (!sourceFlag) return undefined;
  const text = pattern.exec(sourceFlag.flag)?.[1] ?? '';
  const [, count, unit = ''] = /^(\d+|0x[\da-f]+)([kmgt]?)$/i.exec(text) ?? [];
  // -Xmx512 means 512 bytes, with which no JVM starts.
  const lacksUnit = bound === 'max' && unit === '' && Number(count) < mebibyte;
  if (count === undefined || lacksUnit) return invalidFlag(sourceFlag, settings);
  return { text, bytes: Number(count) * 1024 ** units.indexOf(unit.toLowerCase()), sourceFlag };
}

function invalidFlag({ flag, from }: JvmFlag, settings: Settings): Problem {
  return {
    id: 'invalid-heap-flag',
    severity: 'error',
    subject: from,
    message: `${from}: expected a JVM heap flag such as -Xmx512m, got ${quote(flag)}`,
    fix: `correct ${flag}, or remove it and set ${nativeName(settings, 'heapSize')}`,
  };
}

function percentageWithoutLimitProblem(settings: Settings): Problem {
  const subject = displayName(settings, 'heapSize');
  const percentageText = settings.origins.heapSize?.text;
  return {
    id: 'heap-share-without-limit',
    severity: 'error',
    subject,
    message: `${subject}=${percentageText} is a percentage of the container's memory limit, but there is no limit`,
    fix: `set a container memory limit, or add a fixed size to use without one, in the form "${percentageText} or SIZE"`,
  };
}
