// Starts the default heap small. Garbage fills whatever heap a JVM starts with, so a nearly empty server would otherwise
// occupy much of its maximum, and could be killed by a limit on its pod or systemd slice that the container cannot see.

import type { HeapSize } from '../../base/parsers.ts';
import type { ConfigContext } from '../context.ts';
import type { JvmFlag } from './flags.ts';
import { type HeapBound, heapSize, parseLastHeapFlag, type ServerHeap } from './heap.ts';

const mebibyte = 1024 ** 2;
const emptyServerBytes = 32 * mebibyte;
/** A tree takes about twice the size of its snapshot. The rest is room for garbage, so that loading rarely pauses. */
const heapPerSnapshotByte = 6;

/** These flags presuppose a heap of a known size. The JVM rejects or overrides some of them if it starts smaller. */
const fixedHeapFlag =
  /^-(?:Xmn|XX:(?:(?:New|Old|MinHeap)Size=|\+(?:AlwaysPreTouch|UseLargePages)$|(?:Flags|VMOptionsFile)=))/;

/**
 * Under load, G1 expands the heap toward its maximum, and fills most of it with garbage. ZooKeeper's garbage dies within a
 * request, so a small young generation collects it as well. Every HotSpot release has the flag, and OpenJ9 ignores it.
 */
const minYoungLimitBytes = 192 * mebibyte;

/** Flags that choose or tune a garbage collector. An operator who sets one also decides on the young generation's size. */
const collectorFlag = /^-XX:(?:[+-]Use\w+GC$|(?:MaxNewSize|NewRatio|MaxGCPauseMillis|GCTimeRatio|G1\w+)=)|^@/;

/** Matches the generated -Xms flag in java.env, and captures the text before it and its size in MiB. */
const generatedInitialFlag = /^(SERVER_JVMFLAGS="(?:-D\S+ )*-Xmx\S+) -Xms(\d+)m\b(?: -XX:MaxNewSize=\w+)?/m;

/** Lowers the initial size of a resolved heap, unless the operator has chosen it. */
export function chooseInitialHeap(heap: ServerHeap, context: ConfigContext): ServerHeap {
  const { settings, allJvmFlags } = context;
  if (heap.initial.sourceFlag !== heap.max.sourceFlag) return heap;
  const findBytes = (flags: readonly JvmFlag[], size: HeapBound): number | undefined => {
    const parsed = parseLastHeapFlag(settings, flags, size);
    return parsed && 'bytes' in parsed ? parsed.bytes : undefined;
  };
  const startsSmall = isUnconstrained(heap, context);
  // The command line overrides JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS, but only a default should overrule them.
  // _JAVA_OPTIONS overrides the command line, and the JVM does not start if its maximum is below the initial size.
  const flags = allJvmFlags.filter(({ from }) => startsSmall || from === '_JAVA_OPTIONS');
  const userHeapBytes = findBytes(flags, 'initial') ?? findBytes(flags, 'max');
  const desired = startsSmall
    ? (readFrozenBytes(context) ?? findBytes(flags, 'initial') ?? estimateBytes(context))
    : Infinity;
  const bytes = Math.min(desired, findBytes(flags, 'max') ?? Infinity);
  if (bytes >= heap.initial.bytes) return heap;
  const initial = { ...toHeapSize(bytes), sourceFlag: undefined };
  const isTunedByUser =
    userHeapBytes !== undefined || allJvmFlags.some(({ flag }) => collectorFlag.test(flag));
  if (!startsSmall || isTunedByUser) return { ...heap, initial };
  // Above a third, the limit would take space from the old generation of the serial and parallel collectors.
  return { ...heap, initial, maxYoung: toHeapSize(Math.max(minYoungLimitBytes, bytes / 3)) };
}

function toHeapSize(bytes: number): HeapSize {
  return { text: `${Math.floor(bytes / mebibyte)}m`, bytes };
}

/** True if neither the operator nor a memory limit has determined the heap. */
function isUnconstrained({ max }: ServerHeap, context: ConfigContext): boolean {
  const { settings, allJvmFlags, memoryLimitBytes } = context;
  const isDefault = settings.origins.heapSize?.source === 'default' && max.sourceFlag === undefined;
  // A parent cgroup's limit can be the whole node's memory, so it matters only if it has reduced the heap.
  const isReduced = max.bytes !== heapSize(settings.values.heapSize, undefined)?.bytes;
  const hasLimit = memoryLimitBytes !== undefined || isReduced;
  return isDefault && !hasLimit && !allJvmFlags.some(({ flag }) => fixedHeapFlag.test(flag));
}

/** Startup fails if it must change a read-only java.env, so the initial size in that file stays. */
function readFrozenBytes({ confFiles }: ConfigContext): number | undefined {
  const javaEnv = confFiles['java.env'];
  if (!javaEnv?.isReadOnly) return undefined;
  return Number(generatedInitialFlag.exec(javaEnv.text)?.[2] ?? Infinity) * mebibyte;
}

function estimateBytes({ snapshotBytes = 0 }: ConfigContext): number {
  return emptyServerBytes * (1 + Math.floor((snapshotBytes * heapPerSnapshotByte) / emptyServerBytes));
}

/** Removes the initial and young sizes from the text of a java.env, because they follow the data even if no setting has changed. */
export function withoutInitialHeap(text: string): string {
  return text.replace(generatedInitialFlag, '$1');
}
