// Reports an entry of ZK_EXTRA_CONFIG (raw zoo.cfg lines) whose key the toolkit already manages through one of its ZK_
// settings. Two sources for one key would compete, so the problem's fix tells the operator how to use the setting.

import type { Problem } from '../base/problem.ts';
import { formatAssignment, type SettingDefinition } from '../settings/definition.ts';
import type { ExtraLine } from '../settings/extra-config.ts';
import { displayName, nativeName, type Settings } from '../settings/resolve.ts';
import { type SettingName, settingEntries } from '../settings/table.ts';

/** @param subject the variable or flag that holds the entry, for messages */
export function checkManagedKey(line: ExtraLine, subject: string, settings: Settings): Problem | undefined {
  const [key] = line;
  return (
    checkMemberKey(key, subject, settings) ??
    checkSecurityKey(key, subject, settings) ??
    checkSettingKey(line, subject, settings)
  );
}

/** The keys that define members. ZooKeeper treats any key that starts with "group" or "weight" as one of them. */
const memberKeys: readonly { readonly prefix: string; readonly owners: readonly SettingName[] }[] = [
  { prefix: 'server.', owners: ['replicas', 'members'] },
  { prefix: 'group', owners: ['groups'] },
  { prefix: 'weight', owners: ['weights'] },
];

function checkMemberKey(key: string, subject: string, settings: Settings): Problem | undefined {
  const owners = memberKeys.find(({ prefix }) => key.startsWith(prefix))?.owners;
  if (!owners) return undefined;
  const variables = owners.map((name) => nativeName(settings, name)).join(' or ');
  // If another image's variables are in use, suggest its member list variable, such as ZOO_SERVERS. Setting ZK_REPLICAS or
  // ZK_SERVERS would turn off the detection of that image.
  const imageVariable = key.startsWith('server.') ? settings.translatedNames.members : undefined;
  return managedKeyError(key, subject, variables, `remove the line and set ${imageVariable ?? variables}`);
}

/** The TLS and authentication keys that are reserved while their `owner` setting has a value. */
const securityKeys: readonly { readonly owner: SettingName; readonly pattern: RegExp }[] = [
  { owner: 'tlsDir', pattern: /^ssl\.(?!quorum\.)/ },
  { owner: 'tlsDir', pattern: /^(?:secureClientPortAddress|authProvider\.x509)$/ },
  { owner: 'tlsDir', pattern: /^client\.(?:certReload|portUnification)$/ },
  { owner: 'quorumTlsDir', pattern: /^ssl\.quorum\./ },
  { owner: 'quorumTlsDir', pattern: /^(?:sslQuorum|sslQuorumReloadCertFiles|portUnification)$/ },
  { owner: 'quorumTlsDir', pattern: /^(?:learner|leader)\.closeSocketAsync$/ },
  { owner: 'quorumPassword', pattern: /^quorum\.(?:auth\..*|cnxn\.threads\.size)$/ },
  { owner: 'saslUsers', pattern: /^authProvider\.sasl$/ },
  { owner: 'requireAuth', pattern: /^(?:enforce\.auth\..*|sessionRequireClientSASLAuth)$/ },
  { owner: 'superUser', pattern: /^(?:X509AuthenticationProvider\.)?superUser$/ },
];

/** The exceptions, which the operator may always set. */
const tunableTlsKey = /^ssl\.(?:quorum\.)?(?:ciphersuites|crl|ocsp|handshakeDetectionTimeoutMillis)$/;

function checkSecurityKey(key: string, subject: string, settings: Settings): Problem | undefined {
  if (tunableTlsKey.test(key)) return undefined;
  const reserved = securityKeys.find(
    ({ owner, pattern }) => settings.values[owner] !== undefined && pattern.test(key),
  );
  if (!reserved) return undefined;
  const variable = displayName(settings, reserved.owner);
  const fix = `remove the line, which ${variable} generates, or unset ${variable}`;
  return managedKeyError(key, subject, variable, fix);
}

/**
 * Reports an entry for a key that a setting writes: a warning if the two agree, and an error otherwise. For example,
 * tickTime=1000 is an error next to ZK_TICK_TIME=2000. If ZK_TICK_TIME is unset, `resolveSettings` has already taken
 * its value from that entry, so the two agree. The entry then works, and the warning only recommends the setting.
 */
function checkSettingKey([key, text]: ExtraLine, subject: string, settings: Settings): Problem | undefined {
  const owner = findKeyOwner(key, settings);
  if (!owner) return undefined;
  const { env } = owner.definition;
  const fix = suggestFix(key, text, owner);
  if (!agreesWithOwner(text, owner)) return managedKeyError(key, subject, env, fix);
  const message = `${key} is managed by ${env}; the value in ${subject} is applied to that setting`;
  return { id: 'setting-in-extra-config', severity: 'warning', subject, message, fix };
}

/**
 * The setting that writes a zoo.cfg key. A key holds either the setting's value or a constant. For example,
 * ZK_ADMIN_PORT=8080 writes its value to admin.serverPort, and the constant `true` to admin.enableServer.
 */
interface KeyOwner {
  readonly definition: SettingDefinition;
  /** The setting's value; undefined if it is unset. */
  readonly value: unknown;
  /** The key's constant, given whether the setting is set. Undefined if the key holds the setting's value. */
  readonly constant: string | undefined;
  /** The constant that the key would hold without the setting, such as `false` for admin.enableServer. */
  readonly constantIfUnset: string | undefined;
  /** True if every value of the setting writes the same constant. For example, ZK_ENSEMBLE_STATE needs db.autocreate=false. */
  readonly isAlwaysWritten: boolean;
}

function findKeyOwner(key: string, settings: Settings): KeyOwner | undefined {
  for (const [name, definition] of settingEntries) {
    const { writtenTo } = definition;
    if (writtenTo?.file !== 'zoo.cfg' || !('key' in writtenTo)) continue;
    const { fixedValue, entriesIfSet = {}, entriesIfUnset = {} } = writtenTo;
    const value = settings.values[name];
    const constants = value === undefined ? entriesIfUnset : entriesIfSet;
    if (key !== writtenTo.key && !Object.hasOwn(constants, key)) continue;
    return {
      definition,
      value,
      constant: constants[key] ?? fixedValue,
      constantIfUnset: entriesIfUnset[key],
      isAlwaysWritten: fixedValue !== undefined,
    };
  }
  return undefined;
}

function agreesWithOwner(text: string, { definition, value, constant }: KeyOwner): boolean {
  if (constant !== undefined) return text === constant;
  const parsed = definition.parser.parse(text);
  return parsed.ok && value !== undefined && JSON.stringify(parsed.value) === JSON.stringify(value);
}

/** Suggests how to get the effect of the entry `key=text` through the setting. */
function suggestFix(key: string, text: string, owner: KeyOwner): string {
  const { definition, constant, constantIfUnset } = owner;
  const { env, parser } = definition;
  const holdsSettingValue = constant === undefined;
  if (holdsSettingValue)
    return parser.parse(text).ok
      ? `remove the line and set ${formatAssignment(env, text)}`
      : suggestValidValue(definition);
  if (text === constant) return `remove the line; ${key}=${text} is ${describeWhenWritten(owner)}`;
  if (text === constantIfUnset) return `remove the line and unset ${env}`;
  return canBeUnset(owner) ? `remove the line, or unset ${env}` : suggestValidValue(definition);
}

function suggestValidValue({ env, parser }: SettingDefinition): string {
  return `remove the line and set ${env} to ${parser.expected}`;
}

function describeWhenWritten({ definition, value, isAlwaysWritten }: KeyOwner): string {
  if (isAlwaysWritten) return 'always written';
  return `written while ${definition.env} is ${value === undefined ? 'unset' : 'set'}`;
}

/** A setting with a default always has a value, and so never releases its key. */
function canBeUnset({ definition, value }: KeyOwner): boolean {
  return value !== undefined && definition.default === undefined;
}

function managedKeyError(key: string, subject: string, variable: string, fix: string): Problem {
  const message = `${key} is managed by ${variable}; it cannot be set in ${subject}`;
  return { id: 'managed-key', severity: 'error', subject, message, fix };
}
