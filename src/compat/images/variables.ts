// Looks up the variables of one ZooKeeper image (official, Bitnami or Confluent) in the environment. A dialect lists the
// variables of one image. Bitnami's dialect also accepts two special forms:
// - A variable that starts with the dialect's `linePrefix` becomes a zoo.cfg line: ZOO_CFG_a_b=1 becomes a.b=1.
// - NAME_FILE names a file with the value of NAME.

import { isServiceLink } from '../../base/parsers.ts';
import type { Environment, SettingSources } from '../../settings/sources.ts';
import type { Dialect } from './dialects/dialect.ts';
import { type VariableDefinition, zooCfgValue } from './dialects/treatments.ts';

/** A variable that the user has set, with its definition in the dialect. */
export interface ConfiguredVariable {
  readonly name: string;
  /** NAME, or NAME_FILE if the value was read from a file. */
  readonly displayName: string;
  readonly text: string;
  readonly definition: VariableDefinition;
}

/** Returns the definition of a variable, including a variable that matches the dialect's `linePrefix`. */
export function findDefinition(
  { variables, linePrefix }: Dialect,
  name: string,
): VariableDefinition | undefined {
  if (Object.hasOwn(variables, name)) return variables[name];
  if (linePrefix === undefined || !name.startsWith(linePrefix.prefix)) return undefined;
  const suffix = name.slice(linePrefix.prefix.length);
  return suffix === '' ? undefined : zooCfgValue(linePrefix.toKey(suffix));
}

/** Returns NAME if the variable is a NAME_FILE that the image supports. */
export function stripFileSuffix(dialect: Dialect, name: string): string | undefined {
  const base = name.replace(/_FILE$/, '');
  // A name such as ZOO_TLS_CLIENT_KEYSTORE_FILE is a variable in its own right.
  const isFileForm =
    dialect.supportsFileVariables && base !== name && !Object.hasOwn(dialect.variables, name);
  return isFileForm && Object.hasOwn(dialect.variables, base) ? base : undefined;
}

/** True unless the value is blank, a Kubernetes service link, a keyword for no value, or inherited from the image's Dockerfile. */
export function isSetByUser({ dockerfileValue, unsetKeyword }: VariableDefinition, text = ''): boolean {
  return hasValue(text) && text.trim() !== dockerfileValue && text !== unsetKeyword;
}

export function hasValue(text: string): boolean {
  return text.trim() !== '' && !isServiceLink(text);
}

/** Returns the dialect's variables that the user has set, in the dialect's order. */
export function readConfiguredVariables(
  dialect: Dialect,
  { environment, files }: SettingSources,
): readonly ConfiguredVariable[] {
  return namesInOrder(dialect, environment).flatMap((name) => {
    const definition = findDefinition(dialect, name);
    const file = dialect.supportsFileVariables ? files.get(`${name}_FILE`) : undefined;
    const isFromFile = file !== undefined && 'text' in file;
    const text = (isFromFile ? file.text : environment[name]) ?? '';
    if (!definition || !isSetByUser(definition, text)) return [];
    return [{ name, displayName: isFromFile ? `${name}_FILE` : name, text: text.trim(), definition }];
  });
}

/**
 * Returns the dialect's variable names and the prefixed names in the environment, in the order in which the image writes
 * them to zoo.cfg. If two variables set the same key, that order decides which value applies.
 */
export function namesInOrder(dialect: Dialect, environment: Environment): readonly string[] {
  const { variables, linePrefix } = dialect;
  const prefixed = Object.keys(environment)
    .filter((name) => !Object.hasOwn(variables, name) && findDefinition(dialect, name) !== undefined)
    .sort();
  return Object.keys(variables).flatMap((name) =>
    name === linePrefix?.writtenBefore ? [...prefixed, name] : [name],
  );
}
