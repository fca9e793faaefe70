// Reconstructs the zoo.cfg that the official, Bitnami or Confluent image would have written from its environment variables
// and defaults. The image's dialect defines which variable becomes which line. The lines are not written anywhere:
// lines/to-settings.ts converts them to zk-bootstrap's settings.

import type { ParseResult } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import type { Environment } from '../../settings/sources.ts';
import { type SettingName, settingsTable } from '../../settings/table.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import { type ConfigLine, toLines } from '../lines/line.ts';
import { findSettingStoredIn, findTargetSetting } from '../setting-keys.ts';
import type { Dialect } from './dialects/dialect.ts';
import type { VariableDefinition } from './dialects/treatments.ts';
import { invalidVariable } from './problems.ts';
import { type ConfiguredVariable, namesInOrder } from './variables.ts';

export interface ReconstructedZooCfg {
  /** The lines in the order in which the image writes them. If a key is repeated, its last line takes effect. */
  readonly lines: readonly ConfigLine[];
  /** The errors for invalid values, by the setting that each value would have configured. */
  readonly errors: ReadonlyMap<SettingName, Problem>;
  /** The variables that expand to no line, such as ZOO_ENABLE_PROMETHEUS_METRICS=no. */
  readonly ignoredVariables: readonly string[];
}

export function reconstructZooCfg(
  dialect: Dialect,
  configuredVariables: readonly ConfiguredVariable[],
  environment: Environment,
): ReconstructedZooCfg {
  const configuredByName = new Map(configuredVariables.map((variable) => [variable.name, variable]));
  const lines = [
    ...toLines(dialect.defaultLines(new Set(configuredByName.keys()))),
    ...linesFromJvmFlags(dialect.jvmVariables, environment),
  ];
  const errors = new Map<SettingName, Problem>();
  const ignoredVariables: string[] = [];
  for (const name of namesInOrder(dialect, environment)) {
    const variable = configuredByName.get(name);
    if (variable === undefined) {
      lines.push(...linesIfUnset(dialect.variables[name]));
      continue;
    }
    const entries = parseEntries(variable);
    if (entries === undefined) continue;
    if (!entries.ok)
      errors.set(findTargetSetting(dialect, name, variable.definition), invalidVariable(variable, entries));
    else if (entries.value.length === 0) ignoredVariables.push(variable.displayName);
    else lines.push(...entries.value.map((entry) => attributeEntry(entry, variable)));
  }
  return { lines, errors, ignoredVariables };
}

/** One variable can hold several settings, so an error names the invalid one by its key, as in `tickTime in ZOO_CFG_EXTRA`. */
function attributeEntry(
  [key, value]: ConfigEntry,
  { definition, displayName }: ConfiguredVariable,
): ConfigLine {
  const setting = definition.treatedAs === 'zoo.cfg lines' ? findSettingStoredIn(key) : undefined;
  const isInvalid = setting !== undefined && !settingsTable[setting].parser.parse(value).ok;
  return { key, value, from: isInvalid ? `${key} in ${displayName}` : displayName };
}

function linesIfUnset(definition: VariableDefinition | undefined): readonly ConfigLine[] {
  if (definition?.treatedAs !== 'zoo.cfg value' || definition.default === undefined) return [];
  return toLines([[definition.key, definition.default]]);
}

/** Returns undefined for a variable that the image does not write to zoo.cfg. */
export function parseEntries({
  definition,
  text,
}: ConfiguredVariable): ParseResult<readonly ConfigEntry[]> | undefined {
  if (definition.treatedAs === 'zoo.cfg lines') return definition.parse(text);
  if (definition.treatedAs !== 'zoo.cfg value') return undefined;
  const result = definition.convert?.(text) ?? { ok: true, value: text };
  return result.ok ? { ok: true, value: [[definition.key, result.value]] } : result;
}

/**
 * Keys that ZooKeeper also reads from -Dzookeeper.KEY. Such flags must be translated, because the line that zk-bootstrap
 * generates for the key would otherwise override them.
 */
const propertyKeys = new Set([
  '4lw.commands.whitelist',
  'admin.enableServer',
  'admin.serverPort',
  'maxCnxns',
  'snapshot.trust.empty',
]);

/** Converts the -Dzookeeper.KEY=VALUE flags in the JVM variables to the equivalent zoo.cfg lines. */
export function linesFromJvmFlags(
  jvmVariables: readonly string[],
  environment: Environment,
): readonly ConfigLine[] {
  return jvmVariables.flatMap((name) =>
    [...(environment[name] ?? '').matchAll(/(?:^|\s)-Dzookeeper\.([\w.]+)=(\S*)/g)]
      .filter(([, key = '']) => propertyKeys.has(key))
      .map(([, key = '', value = '']) => ({ key, value, from: `-Dzookeeper.${key} in ${name}` })),
  );
}
