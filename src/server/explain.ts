// Explains where each setting's value comes from and where it is written, for `zk-gen-config --explain`.

import { formatColumns } from '../base/format.ts';
import { redact } from '../base/problem.ts';
import { describeDefault } from '../settings/defaults.ts';
import type { SettingDefinition } from '../settings/definition.ts';
import type { Origin } from '../settings/sources.ts';
import { settingEntries } from '../settings/table.ts';
import type { MembershipMode } from '../zookeeper/membership-mode.ts';
import type { DerivedSettings } from './derived-settings.ts';
import type { Server } from './server.ts';

/** One element of `settings` in the JSON output. Users' scripts rely on these keys, so they must not change. */
export interface Explanation {
  readonly setting: string;
  readonly value: string | null;
  /** The flag, variable or file that set the value, or `default`; null if the setting has no value. */
  readonly from: string | null;
  readonly file: string | null;
  readonly key: string | null;
}

/** Explains every setting, in the order of the settings table. */
export function explainSettings(
  { settings, mode }: Pick<Server, 'settings' | 'mode'>,
  derived: DerivedSettings,
): readonly Explanation[] {
  return settingEntries.map(([name, definition]) => {
    const origin = settings.origins[name];
    return {
      setting: definition.env,
      value: formatValue(definition, derived[name]?.value ?? origin?.text),
      from: formatSource(definition, origin, derived[name]?.from),
      ...findDestination(definition, mode),
    };
  });
}

function formatValue({ isSecret }: SettingDefinition, value: string | undefined): string | null {
  if (value === undefined) return null;
  return isSecret ? '[hidden]' : redact(value);
}

function findDestination(
  { writtenTo, dynamicLocation }: SettingDefinition,
  mode: MembershipMode,
): Pick<Explanation, 'file' | 'key'> {
  if (writtenTo === undefined) return { file: null, key: null };
  // The value goes in the dynamic configuration file, which the dynamicConfigFile key in zoo.cfg names.
  if (mode !== 'static' && dynamicLocation !== undefined)
    return { file: 'file of dynamicConfigFile', key: dynamicLocation };
  return { file: writtenTo.file, key: 'key' in writtenTo ? writtenTo.key : writtenTo.location };
}

function formatSource(
  definition: SettingDefinition,
  origin: Origin | undefined,
  derivedFrom: string | undefined,
): string | null {
  if (!origin) return derivedFrom ?? null;
  const isDefault = origin.source === 'default';
  const name = isDefault ? 'default' : origin.displayName;
  const source = origin.image === undefined ? name : `${name} (${origin.image} image)`;
  // An object default is a multiple of another setting. `defaultWith` applies only while another setting has a value.
  const isComputedDefault = isDefault && (typeof definition.default === 'object' || definition.defaultWith);
  const detail = derivedFrom ?? (isComputedDefault ? describeDefault(definition) : undefined);
  return detail === undefined ? source : `${source} (${detail})`;
}

export function formatExplanations(explanations: readonly Explanation[]): string {
  const header = ['setting', 'value', 'from', 'to'];
  const rows = explanations.map(({ setting, value, from, file, key }) => [
    setting,
    value?.replaceAll('\n', ' | ') ?? '-',
    from ?? '-',
    file ? `${file}: ${key}` : '-',
  ]);
  return formatColumns([header, ...rows]);
}
