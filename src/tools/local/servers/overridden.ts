// Warns of the user's variables that do not reach the servers, because zk-local sets or drops them.

import type { Problem } from '../../../base/problem.ts';
import { settingIgnored } from '../../../settings/cli/used-settings.ts';
import { variableNames } from '../../../settings/definition.ts';
import { type SettingName, settingsTable } from '../../../settings/table.ts';

/** A setting, and the flag of zk-local that takes its place. */
type Override = readonly [setting: SettingName, flag?: string];

const overrides: readonly Override[] = [
  ['replicas', '--servers'],
  ['members', '--servers'],
  ['myId'],
  ['hostName'],
  ['domain'],
  ['clientPort', '--client-port'],
  ['clientPortAddress', '--listen'],
  ['serverPort', '--server-port'],
  ['electionPort', '--election-port'],
  ['dataDir', '--data-dir'],
  ['dataLogDir', '--data-dir'],
  ['logDir', '--data-dir'],
  ['confDir', '--data-dir'],
  ['user'],
];
const tlsOverrides: readonly Override[] = [
  ['secureClientPort', '--secure-client-port'],
  ['tlsDir'],
  ['quorumTlsDir'],
];

export function checkOverriddenVariables(
  { hasTls, hasSasl }: { readonly hasTls: boolean; readonly hasSasl: boolean },
  environment: NodeJS.ProcessEnv,
): readonly Problem[] {
  const problems = [...overrides, ...(hasTls ? tlsOverrides : [])].flatMap(([setting, flag]) =>
    variableNames(settingsTable[setting])
      .filter((variable) => environment[variable]?.trim())
      .map((variable) =>
        settingIgnored(
          variable,
          'zk-local chooses this value for each server',
          `unset ${variable}${flag ? `, and use ${flag}` : ''}`,
        ),
      ),
  );
  return hasSasl ? [...problems, ...checkSaslVariables(environment)] : problems;
}

/** Lists the variables that would configure the servers for the wrong version. */
export function findVersionOverrides(
  version: string | undefined,
  environment: NodeJS.ProcessEnv,
): readonly string[] {
  if (version === undefined) return [];
  const { env } = settingsTable.version;
  return [env, `${env}_FILE`].filter((variable) => (environment[variable]?.trim() || version) !== version);
}

export function checkVersionOverrides(
  version: string | undefined,
  environment: NodeJS.ProcessEnv,
): readonly Problem[] {
  return findVersionOverrides(version, environment).map((variable) =>
    settingIgnored(
      variable,
      `the servers run ZooKeeper ${version}`,
      `unset ${variable}; to run another version, use --zookeeper`,
    ),
  );
}

/** --sasl sets the NAME_FILE variables, over which NAME takes precedence. */
function checkSaslVariables(environment: NodeJS.ProcessEnv): readonly Problem[] {
  const { saslUsers, quorumPassword } = settingsTable;
  const fix = (variable: string) => `unset ${variable}, or remove --sasl`;
  const problems = [`${saslUsers.env}_FILE`, `${quorumPassword.env}_FILE`]
    .filter((variable) => environment[variable]?.trim())
    .map((variable) => settingIgnored(variable, '--sasl generates this file', fix(variable)));
  if (environment[saslUsers.env]?.trim())
    problems.push(
      settingIgnored('the user that --sasl generates', `${saslUsers.env} replaces it`, fix(saslUsers.env)),
    );
  return problems;
}
