// Chooses the heap that the generated flags request, and estimates the heap that the server gets from the user's scripts.
//
// Only the shell knows what a script sets. A size that is read from a script's text is therefore never passed to the JVM, and
// never prevents startup.

import { isProblem, type Problem } from '../../base/problem.ts';
import type { ConfigContext } from '../context.ts';
import { commandLineJvmFlags, type JvmFlag } from './flags.ts';
import {
  checkImageHeap,
  defaultHeap,
  fitUnderCeiling,
  parseLastHeapFlag,
  resolveHeap,
  type ServerHeap,
} from './heap.ts';
import { chooseInitialHeap } from './initial-heap.ts';
import {
  applyRamPercentage,
  checkRamPercentage,
  hasFixedMaximum,
  listPercentageCandidates,
  mayScriptsOmitHeap,
} from './ram-percentage.ts';
import { findHeapScript, isDecidedByScript, maySetHeap } from './scripts.ts';

export interface HeapChoice {
  /** The heap flags that precede the user's flags. */
  readonly flags: readonly string[];
  /** True if a script may set ZK_SERVER_HEAP, which java.env must then apply. */
  readonly followsServerHeapVariable: boolean;
  /** True if java.env drops `flags` when the scripts leave ZK_SERVER_HEAP=omit and -XX:MaxRAMPercentage set. */
  readonly isOmittable: boolean;
  /** The heap that reports show. It includes a size that a script sets on every run. */
  readonly expected: ServerHeap;
  /** The heap that the rules check. It also includes a larger size that a script may set. */
  readonly checked: ServerHeap;
}

/** The choice is undefined if the heap size cannot be determined; `problems` then has the reason. */
export function chooseHeap(context: ConfigContext): {
  readonly choice: HeapChoice | undefined;
  readonly problems: readonly Problem[];
} {
  const { settings, jvmEnvironment, jvmFlags, userScripts, memoryLimitBytes, memoryCeilingBytes } = context;
  const withScripts = sizeHeap(context, jvmFlags, listPercentageCandidates(context));
  const withoutScripts = sizeHeap(
    context,
    commandLineJvmFlags(settings, jvmEnvironment),
    listPercentageCandidates({ ...context, userScripts: [] }),
  );
  if (isProblem(withoutScripts) && findHeapScript(userScripts) === undefined)
    return { choice: undefined, problems: [withoutScripts] };

  const configured = isProblem(withoutScripts) ? defaultHeap(memoryLimitBytes) : withoutScripts;
  const estimate = isProblem(withScripts) ? configured : withScripts;
  const { sourceFlag } = estimate.max;
  // A script's ZK_SERVER_HEAP=omit can also be what applies a percentage from the environment.
  const isMaximumFromScript =
    userScripts.some(({ path }) => path === sourceFlag?.from) ||
    (estimate.max.isFromPercentageFlag === true && !configured.max.isFromPercentageFlag);
  // Otherwise the estimate has the configured maximum, and has kept a parent cgroup from lowering it below a script's -Xms.
  const generated = chooseInitialHeap(isMaximumFromScript ? configured : estimate, context);
  const isUncertain = sourceFlag !== undefined && isDecidedByScript(userScripts, sourceFlag);
  const expected = isMaximumFromScript && !isUncertain ? estimate : generated;
  const isOmittable = mayScriptsOmitHeap(context) && !hasFixedMaximum(configured, settings);
  return {
    choice: {
      flags: formatFlags(generated, isOmittable || maySetHeap(userScripts)),
      followsServerHeapVariable: maySetHeap(userScripts) && !hasMaximumInSetting(context),
      isOmittable,
      expected,
      checked: estimate.max.bytes > expected.max.bytes ? estimate : expected,
    },
    problems: [
      ...(isProblem(withScripts) ? [deferToScript(withScripts, context)] : []),
      ...checkImageHeap(settings, expected, memoryCeilingBytes ?? memoryLimitBytes),
      ...checkRamPercentage(context, expected),
    ],
  };
}

/** Turns a problem with the heap into a warning that ZK_STRICT ignores, if a script can still change the heap. */
export function deferToScript(problem: Problem, { userScripts }: ConfigContext): Problem {
  const script = findHeapScript(userScripts);
  if (script === undefined) return problem;
  const message = `${problem.message} (the final size depends on running ${script})`;
  return { ...problem, severity: 'warning', isExemptFromStrict: true, message };
}

/**
 * Sizes the heap from the container's own memory limit, then fits it under the ceiling: the lowest limit of the container
 * and its parent cgroups, whose memory other containers may share.
 */
function sizeHeap(
  context: ConfigContext,
  jvmFlags: readonly JvmFlag[],
  percentageCandidates: readonly JvmFlag[],
): ServerHeap | Problem {
  const { settings, memoryLimitBytes, memoryCeilingBytes } = context;
  const heap = resolveHeap(settings, jvmFlags, memoryLimitBytes);
  if (isProblem(heap)) return heap;
  return applyRamPercentage(
    memoryCeilingBytes === undefined ? heap : fitUnderCeiling(heap, settings, memoryCeilingBytes),
    percentageCandidates,
    context,
  );
}

/** If a script may set the heap, the initial size is left to the JVM, which does not start with one above the maximum. */
function formatFlags({ max, initial, maxYoung }: ServerHeap, mayScriptSetHeap: boolean): readonly string[] {
  // A percentage limits only the maximum, and goes with -XX:InitialRAMPercentage, which -Xms would override.
  if (mayScriptSetHeap || max.isFromPercentageFlag) return [`-Xmx${max.text}`];
  return [`-Xmx${max.text}`, `-Xms${initial.text}`, ...(maxYoung ? [`-XX:MaxNewSize=${maxYoung.text}`] : [])];
}

/** Like any other -Xmx of the user's, one in ZK_JVM_FLAGS takes precedence over ZK_SERVER_HEAP. */
function hasMaximumInSetting({ settings }: ConfigContext): boolean {
  return parseLastHeapFlag(settings, commandLineJvmFlags(settings, {}), 'max') !== undefined;
}
