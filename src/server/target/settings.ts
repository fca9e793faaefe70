// Reads the settings of the local server, which is the target of zk-member, zk-backup and zk-restore.
import { readHost } from '../../base/host.ts';
import type { Settings } from '../../settings/resolve.ts';
import { readSettings } from '../load-settings.ts';
import { inheritStartupVariables } from '../startup-variables.ts';

export type Flags = ReadonlyMap<string, readonly string[]>;

/** Also adds the variables that the server was started with to `process.env`. */
export function readToolSettings(flags: Flags): Settings {
  const { settings } = readSettings(flags, process.env, readHost(process.env));
  const hasEnvironmentChanged = inheritStartupVariables(settings, process.env);
  return hasEnvironmentChanged ? readToolSettings(flags) : settings;
}

export function readSettingsWithout(flags: Flags, omitted: readonly string[]): Settings {
  return readToolSettings(new Map([...flags].filter(([flag]) => !omitted.includes(flag))));
}
