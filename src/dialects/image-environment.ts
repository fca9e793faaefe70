// The directory variables that the official image defines for scripts, and that the compat image defines too.
import type { Environment } from '../settings/given.ts';
import { layouts, type Storage } from './layout.ts';
import { official } from './official.ts';

const directoryVariables = ['ZOO_CONF_DIR', 'ZOO_LOG_DIR', 'ZOO_DATA_DIR', 'ZOO_DATA_LOG_DIR'];

/** Whether this image has the official image's directories. Operators often override the data directories. */
export function hasOfficialDirectories(environment: Environment): boolean {
  return directoryVariables.every((name) => environment[name]) && inheritedNames(environment).length > 0;
}

/**
 * Removes the image's values, which the Bitnami dialect would treat as the operator's. ZOO_DATA_LOG_DIR=/datalog can be
 * either, so it is kept if that directory is in use, or is mounted for a new server.
 */
export function withoutImageDirectories(environment: Environment, storage: Storage): Environment {
  if (!hasOfficialDirectories(environment)) return environment;
  const { hasData, isManaged, mount } = storage(layouts.official.dataLogDir);
  const usesLogDir =
    hasData || isManaged || (mount.kind === 'explicit' && !storage(layouts.bitnami.dataDir).hasData);
  const removed = inheritedNames(environment).filter((name) => name !== 'ZOO_DATA_LOG_DIR' || !usesLogDir);
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !removed.includes(name)));
}

function inheritedNames(environment: Environment): readonly string[] {
  return directoryVariables.filter((name) => environment[name] === official.variables[name]?.inherited);
}
