// Assembles the table of all settings from the files in table/. The flags, help text, parsing, generated files and
// docs/settings.md are all derived from it, so adding a setting means adding one entry. definition.ts explains the fields.

import type { Parser } from '../base/parsers.ts';
import { type Default, inGroup, type SettingDefinition } from './definition.ts';
import { ensembleSettings } from './table/ensemble.ts';
import { identitySettings } from './table/identity.ts';
import { directorySettings, installationSettings } from './table/installation.ts';
import { portSettings } from './table/ports.ts';
import { securitySettings } from './table/security.ts';
import { serverSettings } from './table/server.ts';
import { limitSettings, purgeSettings, timingSettings } from './table/tuning.ts';

/** The help, `--explain` and the settings reference list the settings in this order. */
export const settingsTable = {
  ...inGroup('Ensemble', ensembleSettings),
  ...inGroup('Identity', identitySettings),
  ...inGroup('Ports', portSettings),
  ...inGroup('Timing', timingSettings),
  ...inGroup('Limits', limitSettings),
  ...inGroup('Purging', purgeSettings),
  ...inGroup('Server', serverSettings),
  ...inGroup('Security', securitySettings),
  ...inGroup('Directories', directorySettings),
  ...inGroup('Installation', installationSettings),
} as const;

type Table = typeof settingsTable;
export type SettingName = keyof Table;
type ValueOf<R> = R extends { readonly parser: Parser<infer T> } ? T : never;

/** The parsed value of every setting. A setting without a default can be undefined. */
export type SettingValues = {
  readonly [N in SettingName]: Table[N] extends { readonly default: Default }
    ? ValueOf<Table[N]>
    : ValueOf<Table[N]> | undefined;
};

/** The table as a list with the value types erased, for code that handles all settings alike. */
export const settingEntries = Object.entries(settingsTable) as unknown as readonly (readonly [
  SettingName,
  SettingDefinition,
])[];

export const groups = [...new Set(settingEntries.map(([, { group }]) => group))];

/**
 * The ensemble settings that error messages also recommend for a single server. They are not treated as a sign of peers.
 * Otherwise, following that advice would change the server's directories, or make ZK_REPLICAS mandatory.
 */
const repairSettings: readonly SettingName[] = [
  'ensembleState',
  'servedRecord',
  'holdOnVolumeError',
  'snapshotTrustEmpty',
];

/** The settings that suggest, if any is set, that this server may have peers. */
export const ensembleAndIdentitySettings: readonly SettingName[] = settingEntries
  .map(([name]) => name)
  .filter((name) => (name in ensembleSettings || name in identitySettings) && !repairSettings.includes(name));
