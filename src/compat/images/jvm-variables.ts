// Translates the JVM and JMX variables of another ZooKeeper image. Confluent's KAFKA_OPTS and similar variables become the
// settings for the heap size and the JVM flags. Variables that zkServer.sh reads itself, such as JVMFLAGS, stay in its
// environment, adjusted so that they have the same effect as in that image.

import { jvmFlags as flagList, heap } from '../../base/parsers.ts';
import { isProblem } from '../../base/problem.ts';
import { findNativeOrigin, type Origin, type SettingSources } from '../../settings/sources.ts';
import type { SettingName } from '../../settings/table.ts';
import { derivedOrigin, type Origins, variableOrigin } from '../origins.ts';
import type { Dialect } from './dialects/dialect.ts';
import type { ConfiguredVariable } from './variables.ts';

interface JvmFlag {
  readonly text: string;
  /** The variable that contains the flag. */
  readonly from: string;
}

const isMaxHeapFlag = (text: string) => /^-Xmx./.test(text);
const isInitialHeapFlag = (text: string) => /^-Xms./.test(text);
const sizeOf = (heapFlag: string) => heapFlag.slice('-Xmx'.length);

/** Splits the flags into the settings `heapSize` and `jvmFlags`. */
export function jvmFlagsToSettings(variables: readonly ConfiguredVariable[], imageTitle: string): Origins {
  const lists = variables.filter(({ definition }) => definition.treatedAs === 'jvm flags');
  // An invalid variable stays whole, because the error's fix derives a new value from this text.
  const invalid = lists.find(({ text }) => !flagList.parse(text).ok);
  if (invalid) return new Map([['jvmFlags', variableOrigin(invalid.displayName, invalid.text, imageTitle)]]);
  const flags = lists.flatMap(({ text, displayName }) =>
    text.split(/\s+/).map((flag) => ({ text: flag, from: displayName })),
  );
  const heapSize = findHeapSize(flags, imageTitle);
  const otherFlags = heapSize
    ? flags.filter(({ text }) => !isReplacedByHeapSize(text, heapSize.text))
    : flags;

  const settings = new Map<SettingName, Origin>();
  if (heapSize) settings.set('heapSize', heapSize);
  if (otherFlags.length > 0) {
    const joined = otherFlags.map(({ text }) => text).join(' ');
    settings.set('jvmFlags', derivedOrigin('jvmFlags', joined, otherFlags, imageTitle));
  }
  return settings;
}

/** Returns the size in the last -Xmx flag, if it is valid. The setting also accepts a percentage, but the JVM does not. */
function findHeapSize(flags: readonly JvmFlag[], imageTitle: string): Origin | undefined {
  const flag = flags.findLast(({ text }) => isMaxHeapFlag(text));
  if (flag === undefined) return undefined;
  const size = sizeOf(flag.text);
  const isValid = heap.parse(size).ok && !size.includes('%');
  return isValid ? variableOrigin(`-Xmx in ${flag.from}`, size, imageTitle) : undefined;
}

/** The `heapSize` setting generates both flags, so it replaces every -Xmx, and an -Xms of the same size. */
function isReplacedByHeapSize(flag: string, size: string): boolean {
  return (
    isMaxHeapFlag(flag) || (isInitialHeapFlag(flag) && sizeOf(flag).toLowerCase() === size.toLowerCase())
  );
}

/** Returns the changes to the environment of zkServer.sh. An undefined value unsets the variable. */
export function buildServerEnvironment(
  dialect: Dialect,
  variables: readonly ConfiguredVariable[],
): Readonly<Record<string, string | undefined>> {
  const changes: Record<string, string | undefined> = {};
  // Unset JVMFLAGS if the other image ignored it, because zkServer.sh would apply it.
  if (dialect.variables.JVMFLAGS?.treatedAs === 'ignored') changes.JVMFLAGS = undefined;
  for (const { definition, text } of variables) {
    if (definition.treatedAs === 'zkServer.sh variable' && definition.passedAs)
      changes[definition.passedAs] = text;
  }
  return { ...changes, ...dropOverriddenHeapFlags(variables) };
}

/** Lists variables such as JVMFLAGS_FILE, whose content does not reach zkServer.sh. */
export function findUnreadFileVariables(
  dialect: Dialect,
  variables: readonly ConfiguredVariable[],
): readonly string[] {
  const passed = buildServerEnvironment(dialect, variables);
  return variables
    .filter(({ name, definition }) => definition.treatedAs === 'zkServer.sh variable' && !(name in passed))
    .flatMap(({ name, displayName }) => (displayName === name ? [] : displayName));
}

/** In Bitnami's scripts, ZOO_HEAP_SIZE overrides a lone -Xmx or -Xms in JVMFLAGS. If JVMFLAGS has both, they apply instead. */
function dropOverriddenHeapFlags(variables: readonly ConfiguredVariable[]): Readonly<Record<string, string>> {
  const flags = variables.find(({ name }) => name === 'JVMFLAGS')?.text.split(/\s+/) ?? [];
  const hasHeapVariable = variables.some(({ name }) => name === 'ZOO_HEAP_SIZE');
  const hasOnlyOneOfTheTwo = flags.some(isMaxHeapFlag) !== flags.some(isInitialHeapFlag);
  if (!hasHeapVariable || !hasOnlyOneOfTheTwo) return {};
  return { JVMFLAGS: flags.filter((flag) => !isMaxHeapFlag(flag) && !isInitialHeapFlag(flag)).join(' ') };
}

/**
 * Returns the flag that replaces the default heap size. Bitnami's scripts override such a flag with their default, unless
 * JVMFLAGS has both -Xmx and -Xms.
 */
export function findMaxHeapFlag(
  dialect: Dialect,
  sources: SettingSources,
): (JvmFlag & { readonly wasOverridden: boolean }) | undefined {
  const split = (from: string, text = ''): readonly JvmFlag[] =>
    text.split(/\s+/).map((flag) => ({ text: flag, from }));
  const native = findNativeOrigin('jvmFlags', sources);
  const ignoresJvmFlags = dialect.variables.JVMFLAGS?.treatedAs === 'ignored';
  const jvmFlags = ignoresJvmFlags ? [] : split('JVMFLAGS', sources.environment.JVMFLAGS);
  const isOmitted = sources.environment.ZK_SERVER_HEAP === 'omit';
  const flags = [
    ...(native && !isProblem(native) ? split(native.displayName, native.text) : []),
    ...split('SERVER_JVMFLAGS', sources.environment.SERVER_JVMFLAGS),
    ...jvmFlags,
  ];
  const flag =
    flags.findLast(({ text }) => isMaxHeapFlag(text) || text.startsWith('-XX:MaxHeapSize=')) ??
    flags.findLast(({ text }) => isOmitted && text.startsWith('-XX:MaxRAMPercentage='));
  const hasBoth = [isMaxHeapFlag, isInitialHeapFlag].every((isFlag) =>
    jvmFlags.some(({ text }) => isFlag(text)),
  );
  return flag && { ...flag, wasOverridden: dialect.name === 'bitnami' && !hasBoth };
}
