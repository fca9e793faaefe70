// Saves the variables that place a server in its ensemble, for later commands in its container. If a start script exports
// ZK_SERVERS, a command under `kubectl exec` or in a preStop hook does not inherit it, and would assume a standalone server.

import { makeDirectory } from '../base/directories.ts';
import { ignoreErrors, readText, writeFile } from '../base/files.ts';
import { dialects } from '../compat/images/index.ts';
import { mapSettingsToVariables } from '../compat/setting-keys.ts';
import type { Settings } from '../settings/resolve.ts';
import { type SettingName, settingsTable } from '../settings/table.ts';
import { runtimeDirectory } from './runtime-files.ts';

const listSettings: readonly SettingName[] = ['members', 'replicas'];
/** None of these is a secret. */
const sharedSettings: readonly SettingName[] = [
  ...listSettings,
  'observers',
  'groups',
  'weights',
  'membership',
  'myId',
  'hostName',
  'domain',
  'podIndex',
  'ordinalStart',
  'idOffset',
  'clientPort',
  'serverPort',
  'electionPort',
];

function listSharedVariables(): readonly string[] {
  const variablesByDialect = dialects.map(mapSettingsToVariables);
  return sharedSettings.flatMap((name) => [
    settingsTable[name].env,
    ...variablesByDialect.flatMap((variables) => variables[name] ?? []),
  ]);
}

const variablesPath = (settings: Settings): string => `${runtimeDirectory(settings)}/variables`;

/** Ignores a failure, because the operator can also pass the variables to the command. */
export function writeStartupVariables(settings: Settings, environment: NodeJS.ProcessEnv): void {
  const variables = Object.fromEntries(listSharedVariables().map((name) => [name, environment[name]]));
  // For NAME_FILE, save the contents. A saved path would let the server's user choose a file for root to read.
  for (const origin of sharedSettings.map((name) => settings.origins[name]))
    if (origin?.source === 'file' && origin.image === undefined) variables[origin.displayName] = origin.text;
  ignoreErrors(() => {
    makeDirectory(runtimeDirectory(settings), undefined);
    writeFile(variablesPath(settings), JSON.stringify(variables), { isDurable: false });
  });
}

/**
 * Adds the server's variables to a command's environment, unless the command was configured with other values.
 * @returns true if the settings must be read again
 */
export function inheritStartupVariables(settings: Settings, environment: NodeJS.ProcessEnv): boolean {
  const stored = ignoreErrors(() => Object.entries(JSON.parse(readText(variablesPath(settings))))) ?? [];
  // The contents of a file are inherited as NAME, unless the command reads a file itself.
  const inheritable = stored
    .filter(([name]) => !(name.endsWith('_FILE') && environment[name]))
    .map(([name, value]) => [name.replace(/_FILE$/, ''), value] as const);
  // Accept only the known names. The server's user can write the file, and this command may run as root.
  const variables = new Map(inheritable.filter(([name]) => listSharedVariables().includes(name)));
  // If the command has its own member list or a conflicting value, a mix of both sets of variables would describe no server.
  const hasOtherList = listSettings.some((name) => {
    const origin = settings.origins[name];
    const variableName = origin?.source === 'variable' ? origin.displayName : undefined;
    return variableName !== undefined && !variables.has(variableName);
  });
  const differing = [...variables].filter(([name, value]) => environment[name] !== value);
  const isAlreadySet = (name: string): boolean => Boolean(environment[name]);
  const hasConflict = differing.some(([name]) => isAlreadySet(name));
  if (hasOtherList || hasConflict) return false;
  for (const [name, value] of differing) environment[name] = String(value);
  return differing.length > 0;
}
