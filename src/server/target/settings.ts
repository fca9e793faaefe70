// Reads the settings of the local server, which is the target of zk-member, zk-backup and zk-restore.
import { readHost } from '../../base/host.ts';
import { readCommandLine } from '../../settings/cli/command-line.ts';
import type { Settings } from '../../settings/resolve.ts';
import { readSettings } from '../load-settings.ts';
import { readStartupFlags } from '../runtime-files.ts';
import { inheritStartupVariables } from '../startup-variables.ts';

export type Flags = ReadonlyMap<string, readonly string[]>;

/** Also adds the variables that the server was started with to `environment`. */
export function readToolSettings(flags: Flags, environment: NodeJS.ProcessEnv = process.env): Settings {
  const { settings } = readSettings(flags, environment, readHost(environment));
  const hasEnvironmentChanged = inheritStartupVariables(settings, environment);
  return hasEnvironmentChanged ? readToolSettings(flags, environment) : settings;
}

/** Returns the setting flags that the server was started with. */
export async function readSavedFlags(settings: Settings): Promise<Flags> {
  const command = { name: 'zk-entrypoint', usage: '', options: {}, epilogue: '', takesSettings: true };
  const commandLine = await readCommandLine(readStartupFlags(settings), command);
  // Only a flag such as --help produces `output`, and no server is started with one.
  return 'output' in commandLine ? new Map() : commandLine.flags;
}

export function readSettingsWithout(flags: Flags, omitted: readonly string[]): Settings {
  return readToolSettings(new Map([...flags].filter(([flag]) => !omitted.includes(flag))));
}
