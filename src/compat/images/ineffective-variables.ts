// zk-bootstrap can replace the official, Bitnami or Confluent ZooKeeper image, and then reads that image's environment
// variables. Each function here finds the variables that are set but have no effect for one reason, so that startup can
// report them.
//
// A dialect describes the variables of one image. At most one dialect is active. "Native" settings are zk-bootstrap's own
// flags and ZK_ variables.

import type { SettingDefinition } from '../../settings/definition.ts';
import { isSetNatively, type SettingSources } from '../../settings/sources.ts';
import { type SettingName, settingsTable } from '../../settings/table.ts';
import type { ConfigLine } from '../lines/line.ts';
import { listVariables, type Origins } from '../origins.ts';
import { findTargetSetting } from '../setting-keys.ts';
import type { Dialect } from './dialects/dialect.ts';
import { type VariableDefinition, zkServerVariables } from './dialects/treatments.ts';
import { findImageVariables, findInAllDialects } from './known-variables.ts';
import type { ConfiguredVariable } from './variables.ts';

/**
 * Lists the image variables that have no effect because no dialect is active. Call it only in that case.
 *
 * A variable is left out if its native equivalent is set too, such as ZK_TICK_TIME for ZOO_TICK_TIME. It is also left out if
 * ZooKeeper's own start script reads it, such as JVMFLAGS, because that works without a dialect.
 */
export function findVariablesWithoutDialect(sources: SettingSources): readonly string[] {
  return findImageVariables(sources.environment).filter(
    (name) => !isReadByStartScript(name) && !isNativeEquivalentSet(name, sources),
  );
}

function isReadByStartScript(name: string): boolean {
  return Object.hasOwn(zkServerVariables, name);
}

function isNativeEquivalentSet(name: string, sources: SettingSources): boolean {
  return findInAllDialects(name).some(
    ({ dialect, definition }) =>
      translatesToSetting(definition) && isSetNatively(findTargetSetting(dialect, name, definition), sources),
  );
}

/** True if the variable becomes a native setting, either directly or by way of one or several zoo.cfg lines. */
function translatesToSetting({ treatedAs }: VariableDefinition): boolean {
  return treatedAs === 'setting' || treatedAs === 'zoo.cfg value' || treatedAs === 'zoo.cfg lines';
}

/** Lists the variables that belong only to images other than the active one. */
export function findOtherImagesVariables(activeDialect: Dialect, sources: SettingSources): readonly string[] {
  return findImageVariables(sources.environment).filter(
    (name) =>
      !isReadByStartScript(name) && findInAllDialects(name).every(({ dialect }) => dialect !== activeDialect),
  );
}

/**
 * Lists the active image's variables that zk-bootstrap never applies. That includes any client authentication variable in
 * `variables`, because `readVariables` has already removed those that take effect.
 */
export function findUntranslatedVariables(
  dialect: Dialect,
  variables: readonly ConfiguredVariable[],
): readonly string[] {
  const untranslated: readonly VariableDefinition['treatedAs'][] = [
    'ignored',
    'security switch',
    'client authentication',
    'config file name',
  ];
  // For example, ALLOW_EMPTY_PASSWORD disables the AdminServer.
  const changesDefaults = (name: string): boolean =>
    dialect.defaultLines(new Set([name])).join() !== dialect.defaultLines(new Set()).join();
  return variables
    .filter(({ name, definition }) => untranslated.includes(definition.treatedAs) && !changesDefaults(name))
    .map(({ displayName }) => displayName);
}

/**
 * Lists the active image's variables that configure a disabled feature, or over which a native setting takes precedence. If
 * another part of the variable is in use, only the unused key is named, as in `tickTime in ZOO_CFG_EXTRA`.
 * @param origins for each setting that the image configures, the variable or default that supplies the value
 */
export function findUnusedValues(
  origins: Origins,
  lines: readonly ConfigLine[],
  unusedLines: readonly ConfigLine[],
  sources: SettingSources,
): readonly string[] {
  const isOverridden = (setting: SettingName): boolean =>
    isSetNatively(setting, sources) && !appendsNativeValue(setting);
  const values = [...origins].flatMap(([setting, origin]) =>
    listVariables(origin).map((from) => ({ setting, key: findKey(setting), from })),
  );
  // A disabled AdminServer has no origin, although the line that disables it is in use.
  const switches = isOverridden('adminPort') ? [] : lines.filter(({ key }) => key === 'admin.enableServer');
  const used = [...values.filter(({ setting }) => !isOverridden(setting)), ...switches].map(
    ({ from }) => from,
  );
  return [...unusedLines, ...values.filter(({ setting }) => isOverridden(setting))].flatMap(
    ({ key, from }) => (from && used.includes(from) ? `${key} in ${from}` : (from ?? [])),
  );
}

/** Returns the setting's zoo.cfg key, or its name if several keys make up the setting. */
function findKey(setting: SettingName): string {
  const { writtenTo }: SettingDefinition = settingsTable[setting];
  return writtenTo && 'key' in writtenTo ? writtenTo.key : setting;
}

/** True for a list, such as the JVM flags. Its native value is appended to the image's value, so both take effect. */
function appendsNativeValue(setting: SettingName): boolean {
  const definition: SettingDefinition = settingsTable[setting];
  return definition.separator !== undefined;
}
