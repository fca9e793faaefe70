// Reads the files that NAME_FILE variables point to. Such a file holds the value of the variable NAME.

import { existsSync } from 'node:fs';
import { readText } from '../base/files.ts';
import { errorCode } from '../base/problem.ts';
import { dialects } from '../compat/images/index.ts';
import { variableNames } from '../settings/definition.ts';
import type { Environment, FileText } from '../settings/sources.ts';
import { settingEntries } from '../settings/table.ts';

/** Returns the files by the name of their NAME_FILE variable. */
export function readSettingFiles(environment: Environment): ReadonlyMap<string, FileText> {
  const files = new Map<string, FileText>();
  for (const variable of listFileVariables()) {
    const path = environment[variable]?.trim();
    if (path) files.set(variable, tryReadText(path));
  }
  return files;
}

function listFileVariables(): readonly string[] {
  const toolkitVariables = settingEntries.flatMap(([, definition]) => variableNames(definition));
  const imageVariables = dialects
    .filter(({ supportsFileVariables }) => supportsFileVariables)
    .flatMap(({ variables }) => Object.keys(variables));
  return [...toolkitVariables, ...imageVariables]
    .map((name) => `${name}_FILE`)
    .filter((name) => !hasMeaningInAnImage(name));
}

/** True for a variable that only looks like the NAME_FILE form, such as ZOO_LOG_FILE. */
function hasMeaningInAnImage(name: string): boolean {
  return dialects.some(({ variables }) => Object.hasOwn(variables, name));
}

/** Returns the error code instead of throwing, so that validation can report it. */
export function tryReadText(path: string): FileText {
  try {
    return { path, text: readText(path) };
  } catch (error) {
    const root = /^\/+[^/]+/.exec(path)?.[0];
    return { path, code: errorCode(error), hasUnknownRoot: root !== undefined && !existsSync(root) };
  }
}
