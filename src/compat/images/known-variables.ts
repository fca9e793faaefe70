// Lists the ZooKeeper images that zk-bootstrap can replace. Each has a dialect, which defines its environment variables.
// The functions here search all dialects, to find the variables that belong to any image, or to none.

import { distance } from 'fastest-levenshtein';
import { isServiceLink } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import { closestMatch } from '../../base/suggest.ts';
import { type SettingDefinition, variableNames } from '../../settings/definition.ts';
import type { Environment } from '../../settings/sources.ts';
import { type SettingName, settingEntries, settingsTable } from '../../settings/table.ts';
import { findTargetSetting, mapSettingsToVariables } from '../setting-keys.ts';
import { bitnami } from './dialects/bitnami.ts';
import { confluent } from './dialects/confluent.ts';
import type { Dialect, DialectName } from './dialects/dialect.ts';
import { official } from './dialects/official.ts';
import type { VariableDefinition } from './dialects/treatments.ts';
import { podListVariable } from './k8szk.ts';
import { findDefinition, hasValue, isSetByUser, stripFileSuffix } from './variables.ts';

export const dialects: readonly Dialect[] = [official, bitnami, confluent];

/** Returns every dialect's definition of a variable. NAME_FILE is looked up as NAME. */
export function findInAllDialects(name: string) {
  return dialects.flatMap((dialect) => {
    const definition = findDefinition(dialect, stripFileSuffix(dialect, name) ?? name);
    return definition ? [{ dialect, definition }] : [];
  });
}

/** Lists the variables of any supported image that the user has set. */
export function findImageVariables(environment: Environment): readonly string[] {
  return Object.keys(environment).filter((name) => {
    const matches = findInAllDialects(name);
    // `isSetByUser` is false for a value that the image's Dockerfile sets. The image is unknown here, so all must agree.
    return (
      matches.length > 0 && matches.every(({ definition }) => isSetByUser(definition, environment[name]))
    );
  });
}

/** Matches the variables that Kubernetes injects for a Service, except NAME_PORT, which is recognized by its value. */
const serviceVariable =
  /_(?:SERVICE_HOST|SERVICE_PORT(?:_\w+)?|PORT_\d+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|ADDR))?)$/;

/** ZooKeeper's zkEnv.sh reads this variable for clients such as zkCli.sh. */
const clientHeapVariable = 'ZK_CLIENT_HEAP';

const settingVariables = settingEntries.flatMap(([, definition]) => variableNames(definition));
const settingAndFileVariables = [...settingVariables, ...settingVariables.map((name) => `${name}_FILE`)];
const imageVariables = dialects.flatMap(({ variables }) => Object.keys(variables));

/** The settings that replace the TLS and authentication variables of every image. */
const securitySettings = `${settingsTable.tlsDir.env}, ${settingsTable.quorumTlsDir.env}, ${settingsTable.saslUsers.env} or ${settingsTable.quorumPassword.env}`;

/** Warns about each unknown ZK_, ZOO_ or ZOOKEEPER_ variable, and suggests the closest known name. */
export function unknownVariables(environment: Environment, activeDialect?: DialectName): readonly Problem[] {
  return Object.keys(environment)
    .filter((name) => /^(?:ZK|ZOO|ZOOKEEPER)_/.test(name) && !isKnown(name))
    .filter((name) => !serviceVariable.test(name) && !isServiceLink(environment[name] ?? ''))
    .map((name) => unknownVariable(name, environment[name] ?? '', activeDialect));
}

/** Lists the unknown variables for which the warning suggests this setting's variable, and whose value suits it. */
export function findMisspelledVariables(environment: Environment, setting: SettingName): readonly string[] {
  const { env, parser }: SettingDefinition = settingsTable[setting];
  return Object.keys(environment)
    .filter((name) => name.startsWith('ZK_') && !isKnown(name))
    .filter((name) => parser.parse(environment[name]?.trim() ?? '').ok && findClosestSetting(name) === env);
}

function isKnown(name: string): boolean {
  return (
    settingAndFileVariables.includes(name) ||
    name === clientHeapVariable ||
    name === podListVariable ||
    findInAllDialects(name).length > 0
  );
}

function unknownVariable(name: string, text: string, activeDialect: DialectName | undefined): Problem {
  const hasSettingPrefix = name.startsWith('ZK_');
  const fix = hasSettingPrefix
    ? suggestForSettingVariable(name, text, activeDialect)
    : suggestForImageVariable(name, text, activeDialect);
  return {
    id: 'unknown-variable',
    severity: 'warning',
    subject: name,
    message: `${name} is ${hasSettingPrefix ? 'not a setting' : 'not a variable of a supported image'} and has no effect`,
    fix: fix ?? 'remove it, or check its spelling',
  };
}

/** Another image's name with the wrong prefix, such as ZK_SERVER_ID, is a better match than a similar spelling. */
function suggestForSettingVariable(
  name: string,
  text: string,
  activeDialect: DialectName | undefined,
): string | undefined {
  const imageVariable = imageVariables.find((other) => other.replace(/^ZOO(?:KEEPER)?_/, 'ZK_') === name);
  const fix = imageVariable && suggestForImageVariable(imageVariable, text, activeDialect);
  return fix ?? suggestSettingVariable(findClosestSetting(name), text);
}

function findClosestSetting(name: string): string | undefined {
  return preferAllWords(name, closestMatch(name, settingAndFileVariables), settingVariables);
}

/** Suggests a ZK_ variable, and describes its expected value if it would reject `text`. */
function suggestSettingVariable(variable: string | undefined, text: string): string | undefined {
  if (variable === undefined) return undefined;
  const [, setting] = settingEntries.find(([, entry]) => variableNames(entry).includes(variable)) ?? [];
  // A NAME_FILE variable matches no entry. It holds a path, so its text is not checked.
  const parser = setting?.parser;
  const isAccepted = parser === undefined || !hasValue(text) || parser.parse(text.trim()).ok;
  return `use ${variable} instead${isAccepted ? '' : `, set to ${parser.expected}`}`;
}

/**
 * Suggests a replacement for an unknown ZOO_ or ZOOKEEPER_ variable, based on the closest name in any dialect:
 * - For a security switch, which is unsupported, it suggests the ZK_ security settings.
 * - For a name that the active dialect reads, it suggests that name.
 * - For another dialect's name, it suggests a variable that configures the same setting.
 */
function suggestForImageVariable(
  name: string,
  text: string,
  activeName: DialectName | undefined,
): string | undefined {
  const baseName = name.replace(/_FILE$/, '');
  const fileSuffix = name.slice(baseName.length);
  const effective = imageVariables.filter((other) =>
    findInAllDialects(other).some(({ definition }) => configuresSomething(definition)),
  );
  const closest = preferAllWords(baseName, findClosestImageVariable(baseName), effective);
  const securityFix = `remove it, and configure TLS or authentication with ${securitySettings}`;
  if (closest === undefined) return /_(?:SSL|TLS|SASL|AUTH)/.test(name) ? securityFix : undefined;
  const matches = findInAllDialects(closest).filter(({ definition }) => configuresSomething(definition));
  if (matches.some(({ definition }) => definition.treatedAs === 'security switch')) return securityFix;

  const active = dialects.find((dialect) => dialect.name === activeName);
  const isSuffixSupported = fileSuffix === '' || active?.supportsFileVariables;
  if (isSuffixSupported && matches.some(({ dialect }) => dialect === active))
    return `use ${closest}${fileSuffix} instead`;
  // `findTargetSetting` returns `extraConfig` for a variable that has no dedicated setting.
  const setting = matches
    .map(({ dialect, definition }) => findTargetSetting(dialect, closest, definition))
    .find((target) => target !== 'extraConfig');
  return setting && suggestEquivalentVariable(setting, fileSuffix, text, active);
}

/** Shortens the prefixes, because a long shared prefix would make unrelated names look alike. The whole name breaks a tie. */
function findClosestImageVariable(name: string): string | undefined {
  const shorten = (variable: string): string => variable.replace(/^(?:ZOO|ZOOKEEPER|KAFKA)_/, 'Z_');
  const related = imageVariables.map(shorten).filter((other) => hasSimilarWords(shorten(name), other));
  const closest = closestMatch(shorten(name), related);
  const candidates = imageVariables.filter((variable) => shorten(variable) === closest);
  return (
    closestMatch(name, candidates) ??
    candidates[0] ??
    closestMatch(
      name,
      imageVariables.filter((other) => sharesMostWords(name, other)),
    )
  );
}

/** A similar name that lacks a word can mean something else, as SNAP_COUNT does for SNAP_RETAIN_COUNT. */
function preferAllWords(
  name: string,
  closest: string | undefined,
  known: readonly string[],
): string | undefined {
  const [prefix, ...words] = name.split('_');
  const hasAllWords = (other: string): boolean =>
    words.every((word) => other.replaceAll('_', '').includes(word));
  if (closest === undefined || hasAllWords(closest) || distance(name, closest) === 1) return closest;
  const complete = known.filter(hasAllWords).sort((a, b) => a.length - b.length);
  return complete.find((other) => other.startsWith(`${prefix}_`)) ?? complete[0] ?? closest;
}

function sharesMostWords(name: string, other: string): boolean {
  const [, ...words] = name.split('_');
  return words.filter((word) => other.split('_').includes(word)).length > words.length / 2;
}

/** Compares only the words that differ, so that SASL_ENABLED is not taken for a misspelled SYNC_ENABLED. */
function hasSimilarWords(name: string, other: string): boolean {
  const subtract = (a: string, b: string): string =>
    a
      .split('_')
      .filter((word) => !b.split('_').includes(word))
      .join('');
  const [typed, known] = [subtract(name, other), subtract(other, name)];
  const isTransposed = [...typed].sort().join() === [...known].sort().join();
  return (
    isTransposed ||
    typed.includes(known) ||
    known.includes(typed) ||
    closestMatch(typed, [known]) !== undefined
  );
}

/** The variable for the config file's name configures nothing, because its only valid value is the generated file. */
function configuresSomething({ treatedAs }: VariableDefinition): boolean {
  return treatedAs !== 'ignored' && treatedAs !== 'config file name';
}

/** Suggests the variable that configures a setting. */
function suggestEquivalentVariable(
  setting: SettingName,
  fileSuffix: string,
  text: string,
  active: Dialect | undefined,
): string | undefined {
  // Setting ZK_MY_ID or ZK_SERVERS would disable the detection of the image, so suggest the image's own variable.
  if (active && (setting === 'myId' || setting === 'members'))
    return `use ${mapSettingsToVariables(active)[setting]} instead, with a value in the ${active.title} image's format`;
  return suggestSettingVariable(`${settingsTable[setting].env}${fileSuffix}`, text);
}
