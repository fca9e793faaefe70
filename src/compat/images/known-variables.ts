// Lists the ZooKeeper images that zk-bootstrap can replace. Each has a profile, which defines its environment variables.
// The functions here search all profiles, to find the variables that belong to any image, or to none.

import { isServiceLink } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import { closestMatch } from '../../base/suggest.ts';
import { variableNames } from '../../settings/definition.ts';
import type { Environment } from '../../settings/sources.ts';
import { settingEntries, settingsTable } from '../../settings/table.ts';
import { findTargetSetting } from '../setting-keys.ts';
import { bitnami } from './dialects/bitnami.ts';
import { confluent } from './dialects/confluent.ts';
import type { ImageProfile, ProfileName } from './dialects/dialect.ts';
import { official } from './dialects/official.ts';
import { podListVariable } from './k8szk.ts';
import { findDefinition, isSetByUser, stripFileSuffix } from './variables.ts';

export const imageProfiles: readonly ImageProfile[] = [official, bitnami, confluent];

/** Returns every profile's definition of a variable. NAME_FILE is looked up as NAME. */
export function findInAllProfiles(name: string) {
  return imageProfiles.flatMap((profile) => {
    const definition = findDefinition(profile, stripFileSuffix(profile, name) ?? name);
    return definition ? [{ profile, definition }] : [];
  });
}

/** Lists the variables of any supported image that the user has set. */
export function findImageVariables(environment: Environment): readonly string[] {
  return Object.keys(environment).filter((name) => {
    const matches = findInAllProfiles(name);
    // Use `every`: a value that equals any image's Dockerfile value may be inherited, so it does not count as set.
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
const imageVariables = imageProfiles.flatMap(({ variables }) => Object.keys(variables));

/** Warns about each unknown ZK_, ZOO_ or ZOOKEEPER_ variable, and suggests the closest known name. */
export function unknownVariables(environment: Environment, activeProfile?: ProfileName): readonly Problem[] {
  return Object.keys(environment)
    .filter((name) => /^(?:ZK|ZOO|ZOOKEEPER)_/.test(name) && !isKnown(name))
    .filter((name) => !serviceVariable.test(name) && !isServiceLink(environment[name] ?? ''))
    .map((name) => unknownVariable(name, activeProfile));
}

function isKnown(name: string): boolean {
  return (
    settingAndFileVariables.includes(name) ||
    name === clientHeapVariable ||
    name === podListVariable ||
    findInAllProfiles(name).length > 0
  );
}

function unknownVariable(name: string, activeProfile: ProfileName | undefined): Problem {
  const hasSettingPrefix = name.startsWith('ZK_');
  const suggestion = hasSettingPrefix
    ? closestMatch(name, settingAndFileVariables)
    : suggestForImageVariable(name, activeProfile);
  return {
    id: 'unknown-variable',
    severity: 'warning',
    subject: name,
    message: `${name} is ${hasSettingPrefix ? 'not a setting' : 'not a variable of a supported image'} and has no effect`,
    fix: suggestion === undefined ? 'remove it, or check its spelling' : `use ${suggestion} instead`,
  };
}

/** The closest name may belong to an inactive profile, and would be ignored too. Its native equivalent is suggested then. */
function suggestForImageVariable(name: string, activeProfile: ProfileName | undefined): string | undefined {
  const closest = closestMatch(name.replace(/_FILE$/, ''), imageVariables);
  if (closest === undefined) return undefined;
  const matches = findInAllProfiles(closest).filter(({ definition }) => definition.treatedAs !== 'ignored');
  if (matches.some(({ profile }) => profile.name === activeProfile)) return closest;
  const setting = matches
    .map(({ profile, definition }) => findTargetSetting(profile, closest, definition))
    .find((target) => target !== 'extraConfig');
  return setting && settingsTable[setting].env;
}
