// Starts the default heap small. Garbage fills whatever heap a JVM starts with, so a nearly empty server would otherwise
// occupy much of its maximum, and could be killed by a limit on its pod or systemd slice that the container cannot see.

import type { HeapSize } from '../../base/parsers.ts';
import type { Settings } from '../../settings/resolve.ts';
import type { ConfigContext } from '../context.ts';
import type { JvmFlag } from './flags.ts';
import { type HeapBound, hasInitialFlag, heapSize, parseLastHeapFlag, type ServerHeap } from './heap.ts';

const mebibyte = 1024 ** 2;
const emptyServerBytes = 32 * mebibyte;
/** Znodes take about twice their snapshot's size in the heap. The rest is room for garbage, so that loading rarely pauses. */
const heapPerSnapshotByte = 6;

/**
 * Flags that assume a fixed heap size, and options files, which may contain such flags. The JVM rejects or overrides some of
 * these flags if the heap starts small.
 */
const fixedHeapFlag =
  /^-(?:Xmn|XX:(?:(?:New|Old|MinHeap)Size=|\+(?:AlwaysPreTouch|UseLargePages)$|(?:Flags|VMOptionsFile)=))/;

/**
 * The smallest limit for the young generation (-XX:MaxNewSize, which every HotSpot release has and OpenJ9 ignores). Without
 * a limit, G1 expands the heap under load and fills most of it with garbage. ZooKeeper's garbage lives for only one request,
 * so a small young generation is enough.
 */
const minYoungLimitBytes = 128 * mebibyte;

/** Flags that choose or tune a garbage collector, and @files, which may contain such flags. */
const collectorFlag = /^-XX:(?:[+-]Use\w+GC$|(?:MaxNewSize|NewRatio|MaxGCPauseMillis|GCTimeRatio|G1\w+)=)|^@/;

/** Matches the generated -Xms flag in java.env, and captures the text before it and its size in MiB. */
const generatedInitialFlag = /^(SERVER_JVMFLAGS="(?:-D\S+ )*-Xmx\S+) -Xms(\d+)m\b(?: -XX:MaxNewSize=\w+)?/m;

/** Lowers the initial size of a resolved heap. An -Xms on the command line is kept. */
export function chooseInitialHeap(heap: ServerHeap, context: ConfigContext): ServerHeap {
  if (hasInitialFlag(heap)) return heap;
  return mayStartSmall(heap, context) ? startSmall(heap, context) : fitUnderJavaOptions(heap, context);
}

function startSmall(heap: ServerHeap, context: ConfigContext): ServerHeap {
  // Stay within an -Xmx from the JVM's own variables, such as JAVA_TOOL_OPTIONS.
  const userMaxBytes = findFlagBytes(context.settings, context.allJvmFlags, 'max') ?? Infinity;
  const bytes = Math.min(chooseInitialBytes(heap, context), userMaxBytes);
  if (bytes >= heap.initial.bytes) return heap;
  const initial = { ...sizeFromBytes(bytes), sourceFlag: undefined };
  // An operator who tunes the heap or the collector also decides on the young generation's size.
  if (isTunedByUser(context)) return { ...heap, initial };
  return { ...heap, initial, maxYoung: chooseYoungLimit(bytes) };
}

function chooseInitialBytes(heap: ServerHeap, context: ConfigContext): number {
  const javaEnv = context.confFiles['java.env'];
  // Startup fails if it has to change a read-only java.env, so repeat the size that an earlier startup wrote there.
  if (javaEnv?.isReadOnly) return findGeneratedInitialBytes(javaEnv.text) ?? heap.initial.bytes;
  // The generated -Xms would override an -Xms in a variable such as JAVA_TOOL_OPTIONS, so it takes that value.
  return findFlagBytes(context.settings, context.allJvmFlags, 'initial') ?? estimateBytes(context);
}

function isTunedByUser({ settings, allJvmFlags }: ConfigContext): boolean {
  return (
    findFlagBytes(settings, allJvmFlags, 'initial') !== undefined ||
    findFlagBytes(settings, allJvmFlags, 'max') !== undefined ||
    allJvmFlags.some(({ flag }) => collectorFlag.test(flag))
  );
}

/** More than a third of a large initial heap would shrink the old generation of the serial and parallel collectors. */
function chooseYoungLimit(initialBytes: number): HeapSize {
  return sizeFromBytes(Math.max(minYoungLimitBytes, initialBytes / 3));
}

/** An -Xmx in _JAVA_OPTIONS overrides the command line, and the JVM does not start if it is below the initial size. */
function fitUnderJavaOptions(heap: ServerHeap, { settings, allJvmFlags }: ConfigContext): ServerHeap {
  const javaOptions = allJvmFlags.filter(({ from }) => from === '_JAVA_OPTIONS');
  const maxBytes = findFlagBytes(settings, javaOptions, 'max') ?? Infinity;
  if (maxBytes >= heap.initial.bytes) return heap;
  return { ...heap, initial: { ...sizeFromBytes(maxBytes), sourceFlag: undefined } };
}

function findFlagBytes(settings: Settings, flags: readonly JvmFlag[], bound: HeapBound): number | undefined {
  const parsed = parseLastHeapFlag(settings, flags, bound);
  return parsed && 'bytes' in parsed ? parsed.bytes : undefined;
}

function sizeFromBytes(bytes: number): HeapSize {
  return { text: `${Math.floor(bytes / mebibyte)}m`, bytes };
}

/** True if no setting, memory limit or flag fixes the heap. `startSmall` handles sizes in variables such as JAVA_TOOL_OPTIONS. */
function mayStartSmall({ max }: ServerHeap, context: ConfigContext): boolean {
  const { settings, allJvmFlags, memoryLimitBytes } = context;
  const isDefault = settings.origins.heapSize?.source === 'default' && max.sourceFlag === undefined;
  const hasLimit = memoryLimitBytes !== undefined || isReducedByParentLimit(max, settings);
  return isDefault && !hasLimit && !allJvmFlags.some(({ flag }) => fixedHeapFlag.test(flag));
}

/**
 * A parent cgroup's limit can be the whole node's memory, so it counts only if it has reduced the heap.
 * @param max the maximum heap, already fitted under that limit
 */
function isReducedByParentLimit(max: HeapSize, { values }: Settings): boolean {
  const noMemoryLimit = undefined;
  return max.bytes !== heapSize(values.heapSize, noMemoryLimit)?.bytes;
}

function findGeneratedInitialBytes(javaEnvText: string): number | undefined {
  const mebibytes = generatedInitialFlag.exec(javaEnvText)?.[2];
  return mebibytes === undefined ? undefined : Number(mebibytes) * mebibyte;
}

/** Estimates the heap that the volume's data needs, in whole multiples of `emptyServerBytes`. */
function estimateBytes({ snapshotBytes = 0 }: ConfigContext): number {
  const dataSteps = Math.floor((snapshotBytes * heapPerSnapshotByte) / emptyServerBytes);
  return emptyServerBytes * (1 + dataSteps);
}

/** Removes -Xms and -XX:MaxNewSize from a java.env before a comparison, because they vary with the amount of data. */
export function withoutInitialHeap(text: string): string {
  return text.replace(generatedInitialFlag, '$1');
}
