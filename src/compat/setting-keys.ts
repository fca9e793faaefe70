// Finds the zk-bootstrap setting that corresponds to a zoo.cfg key, or to a variable of another ZooKeeper image.

import { type SettingName, settingEntries } from '../settings/table.ts';
import type { Dialect } from './images/dialects/dialect.ts';
import type { VariableDefinition } from './images/dialects/treatments.ts';

const settingByValueKey = new Map<string, SettingName>();
const settingBySwitchKey = new Map<string, SettingName>();
for (const [name, { writtenTo }] of settingEntries) {
  if (writtenTo === undefined || !('key' in writtenTo)) continue;
  // A key with a fixed value, such as db.autocreate=false, does not hold the value of its setting.
  if (writtenTo.fixedValue === undefined) settingByValueKey.set(writtenTo.key, name);
  // An unset setting turns its feature off with these keys, such as admin.enableServer=false.
  for (const key of Object.keys(writtenTo.entriesIfUnset ?? {})) settingBySwitchKey.set(key, name);
}

/** Returns the setting whose value the key holds. For admin.serverPort, that is adminPort. */
export function findSettingStoredIn(key: string): SettingName | undefined {
  return settingByValueKey.get(key);
}

/** Returns the setting that writes the key. For both admin.serverPort and admin.enableServer, that is adminPort. */
export function findOwningSetting(key: string): SettingName | undefined {
  return settingByValueKey.get(key) ?? settingBySwitchKey.get(key);
}

/** Like `findOwningSetting`, but also searches the keys in each `location`. A later setting names them more exactly. */
export function findWritingSetting(key: string): SettingName | undefined {
  const matches = (word: string): boolean =>
    word.endsWith('*') ? key.startsWith(word.slice(0, -1)) : key === word;
  const listed = settingEntries.findLast(
    ([, { writtenTo }]) =>
      writtenTo && 'location' in writtenTo && writtenTo.location.split(/,? /).some(matches),
  );
  return findOwningSetting(key) ?? listed?.[0];
}

export function findImageVariable({ variables }: Dialect, key: string): string | undefined {
  return Object.entries(variables).find(
    ([, entry]) => entry.treatedAs === 'zoo.cfg value' && entry.key === key,
  )?.[0];
}

/** Returns the setting that a variable configures. Lines without a dedicated setting belong to `extraConfig`. */
export function findTargetSetting(
  { membersVariable }: Dialect,
  name: string,
  definition: VariableDefinition,
): SettingName {
  if (name === membersVariable) return 'members';
  if (definition.treatedAs === 'setting') return definition.setting;
  if (definition.treatedAs === 'zoo.cfg value') return findOwningSetting(definition.key) ?? 'extraConfig';
  return 'extraConfig';
}

/** Maps each setting to the image's variable that configures it, such as tickTime to ZOO_TICK_TIME. */
export function mapSettingsToVariables(dialect: Dialect): Partial<Record<SettingName, string>> {
  const names: Partial<Record<SettingName, string>> = {};
  for (const [name, definition] of Object.entries(dialect.variables)) {
    const setting = findTargetSetting(dialect, name, definition);
    // Many variables contribute to extraConfig, so no single name describes it.
    if (setting !== 'extraConfig') names[setting] ??= name;
  }
  return names;
}
