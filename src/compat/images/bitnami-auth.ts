// Translates the client authentication of Bitnami's image into ZK_SASL_USERS. That image admits anonymous clients even with
// ZOO_ENABLE_AUTH. It protects the data only with an ACL on the root znode, which it sets when it creates an ensemble.
// Existing data already has that ACL, so only the users need translating. startup/root-acl.ts covers a new ensemble.
//
// The translation applies whichever image is detected, because a request for authentication must never be ignored.

import { invalidValue, password, username } from '../../base/parsers.ts';
import { type Problem, quote } from '../../base/problem.ts';
import { fileUnreadable, isSetNatively, type Origin, type SettingSources } from '../../settings/sources.ts';
import { settingsTable } from '../../settings/table.ts';
import { variableOrigin } from '../origins.ts';
import { bitnami, isYes } from './dialects/bitnami.ts';
import { type ConfiguredVariable, readConfiguredVariables } from './variables.ts';

export interface ClientAuth {
  /** ZOO_ENABLE_AUTH, or its NAME_FILE form. */
  readonly enabledBy: string;
  /** The value for ZK_SASL_USERS, or the reason that there is none. Undefined if the operator has set ZK_SASL_USERS. */
  readonly users: Origin | Problem | undefined;
  /** The variables that are handled here, and that must not be reported as ignored. */
  readonly variableNames: readonly string[];
}

const switchName = 'ZOO_ENABLE_AUTH';
const usersName = 'ZOO_SERVER_USERS';
const passwordsName = 'ZOO_SERVER_PASSWORDS';

const nativeFix = `list the users as NAME:PASSWORD lines in ${settingsTable.saslUsers.env}_FILE`;

/** Returns undefined unless client authentication is enabled. */
export function readClientAuth(sources: SettingSources): ClientAuth | undefined {
  const variables = new Map(
    readConfiguredVariables(bitnami, sources).map((variable) => [variable.name, variable]),
  );
  const toggle = variables.get(switchName);
  if (toggle === undefined || !isYes(toggle.text)) return undefined;
  const enabledBy = toggle.displayName;
  if (isSetNatively('saslUsers', sources))
    return { enabledBy, users: undefined, variableNames: [switchName] };

  const users = variables.get(usersName);
  const passwords = variables.get(passwordsName);
  return {
    enabledBy,
    users:
      users && passwords
        ? pairLists(users, passwords)
        : missingListProblem(users ? passwordsName : usersName, enabledBy, sources),
    variableNames: [switchName, usersName, passwordsName],
  };
}

/** Pairs each user with the password at the same position. No message quotes a list, in case the operator swapped them. */
function pairLists(users: ConfiguredVariable, passwords: ConfiguredVariable): Origin | Problem {
  const names = splitList(users);
  const secrets = splitList(passwords);
  const problem =
    checkList(users, 'one line of usernames without colons, quotes, backslashes or ${', isUsername) ??
    checkList(passwords, 'one line of passwords without quotes, backslashes or ${', isPassword);
  if (problem) return problem;
  if (names.length !== secrets.length) return lengthsDiffer(users, passwords);

  // If a name is repeated, its last password applies, as in a JAAS file.
  const logins = new Map(names.map((name, index) => [name, secrets[index]]));
  const text = [...logins].map((login) => login.join(':')).join('\n');
  return variableOrigin(`${users.displayName} and ${passwords.displayName}`, text, bitnami.title);
}

function isUsername(text: string): boolean {
  return username.parse(text).ok;
}

/** Rejects quotes and backslashes. The image wrote them to the JAAS file unescaped, so the real password was different. */
function isPassword(text: string): boolean {
  return password.parse(text).ok && !/["\\]/.test(text);
}

function splitList({ text }: ConfiguredVariable): readonly string[] {
  return text.split(/[;, \t]+/).filter((item) => item !== '');
}

/** Reports an empty list or an invalid item. `isValid` must reject line breaks, because the image reads only the first line. */
function checkList(
  list: ConfiguredVariable,
  expected: string,
  isValid: (item: string) => boolean,
): Problem | undefined {
  const items = splitList(list);
  if (items.length > 0 && items.every(isValid)) return undefined;
  return invalidValue(
    list.displayName,
    expected,
    '[hidden]',
    `separate the items with commas, or ${nativeFix}`,
  );
}

function lengthsDiffer(users: ConfiguredVariable, passwords: ConfiguredVariable): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: passwords.displayName,
    message: `${passwords.displayName}: expected one password for each user in ${users.displayName} (${splitList(users).length}), got ${splitList(passwords).length}`,
    fix: `list the passwords in the order of the users; if one contains a comma, semicolon or space, ${nativeFix}`,
  };
}

function missingListProblem(name: string, enabledBy: string, { files }: SettingSources): Problem {
  const file = files.get(`${name}_FILE`);
  if (file && 'code' in file) return fileUnreadable(name, file);
  const state = file ? `${quote(file.path)}, which ${name}_FILE names, is empty` : `${name} is not set`;
  return {
    id: 'security-not-supported',
    severity: 'error',
    subject: enabledBy,
    message: `${enabledBy} enables client authentication, but ${state}; no client could authenticate`,
    fix: `set ${usersName} and ${passwordsName}_FILE, or ${nativeFix}`,
  };
}

/** With a user-supplied zoo.cfg, neither Bitnami's image nor zk-bootstrap generates a JAAS file. */
export function clientAuthWithZooCfg({ enabledBy }: ClientAuth, path: string): Problem {
  return {
    id: 'security-not-supported',
    severity: 'error',
    subject: enabledBy,
    message: `${enabledBy} enables client authentication, but no users are configured with the user-supplied ${path}`,
    fix: `configure SASL in ${path} and in a JAAS file, then set ${switchName}=no and ALLOW_ANONYMOUS_LOGIN=yes, which turns this check off; or remove ${path}, which drops all of its entries`,
  };
}

/** Removes the handled variables. An unreadable NAME_FILE stays, so that it is reported. */
export function withoutClientAuth(sources: SettingSources, auth: ClientAuth | undefined): SettingSources {
  const isHandled = (name: string) => auth?.variableNames.includes(name.replace(/_FILE$/, ''));
  return {
    ...sources,
    environment: Object.fromEntries(Object.entries(sources.environment).filter(([name]) => !isHandled(name))),
    files: new Map([...sources.files].filter(([name, file]) => !isHandled(name) || 'code' in file)),
  };
}
