// Checks that a user-supplied zoo.cfg has the required keys, and a valid value for each key that corresponds to a setting.
// check-version.ts checks the other keys.

import { findIntendedValue } from '../../base/intended-value.ts';
import { invalidValue, type Parser } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import type { SettingDefinition } from '../../settings/definition.ts';
import { type SettingName, settingsTable } from '../../settings/table.ts';
import { checkValue } from '../../zookeeper/key-values.ts';
import { memberList } from '../../zookeeper/member.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import type { Origins } from '../origins.ts';
import { findOwningSetting } from '../setting-keys.ts';
import type { EffectiveZooCfg, UnreadableFile } from './file.ts';

/**
 * Reports missing keys, an unreadable dynamic configuration file, and a line that disables data loss protection.
 * @param settings the settings that were read from the file
 * @param dataDir the directory to suggest if the file has none
 */
export function checkEntries(
  zooCfg: EffectiveZooCfg,
  settings: Origins,
  dataDir: string,
): readonly Problem[] {
  const { path, entries, unreadableDynamicFile } = zooCfg;
  const missing = findMissingKeys(zooCfg, settings);
  const problems: Problem[] = [];
  if (missing.length > 0) problems.push(keysMissing(path, missing, dataDir));
  if (isTlsOnly(settings)) problems.push(plaintextPortMissing(zooCfg));
  if (unreadableDynamicFile) problems.push(dynamicConfigUnreadable(path, unreadableDynamicFile));
  if (new Map(entries).get('db.autocreate')?.toLowerCase() === 'true') problems.push(autocreateEnabled(path));
  return problems;
}

/** Lists the absent keys without which the server exits or has no client port. */
function findMissingKeys(
  { entries, unreadableDynamicFile }: EffectiveZooCfg,
  settings: Origins,
): readonly string[] {
  const values = new Map(entries);
  const memberCount = countMembers(entries);
  const isStandalone = memberCount < 2 && values.get('standaloneEnabled')?.toLowerCase() !== 'false';
  const required = isStandalone ? ['dataDir'] : ['dataDir', 'initLimit', 'syncLimit'];
  const missing = required.filter((key) => !values.has(key));
  // An unreadable dynamic configuration file may hold the members and their ports, and is reported separately.
  if (unreadableDynamicFile) return missing;
  if (!isStandalone && memberCount === 0) missing.push('server.1');
  // The port may also come from a server.N line.
  if (!settings.has('clientPort') && !isTlsOnly(settings)) missing.push('clientPort');
  return missing;
}

function keysMissing(path: string, missing: readonly string[], dataDir: string): Problem {
  return {
    id: 'zoo-cfg-incomplete',
    severity: 'error',
    subject: path,
    message: `${path} has no ${missing.join(' and no ')}; the server would not start or would not accept clients`,
    fix: `add ${missing.map((key) => `${key}=${key === 'dataDir' ? dataDir : exampleByKey[key]}`).join(', ')} to ${path}`,
  };
}

const exampleByKey: Readonly<Record<string, string>> = {
  initLimit: '10',
  syncLimit: '5',
  clientPort: '2181',
  'server.1': 'localhost:2888:3888',
};

function isTlsOnly(settings: Origins): boolean {
  return settings.has('secureClientPort') && !settings.has('clientPort');
}

/** ZooKeeper accepts such a file. Without the address, the added port would admit remote clients without a certificate. */
function plaintextPortMissing({ path, entries }: EffectiveZooCfg): Problem {
  const numbersInFile = entries.flatMap(([, value]) => value.match(/\d+/g) ?? []).map(Number);
  let port = Number(exampleByKey.clientPort);
  while (numbersInFile.includes(port)) port += 1;
  const limitsOfEnsemble =
    countMembers(entries) > 1
      ? `; the members then cannot compare their ensemble IDs or check a resync, so for full protection, replace the file with settings and ${settingsTable.tlsDir.env}`
      : '';
  return {
    id: 'zoo-cfg-incomplete',
    severity: 'error',
    subject: path,
    message: `${path} has only a TLS port, but the startup checks and probes need a local plaintext port`,
    fix: `add clientPort=${port}, clientPortAddress=127.0.0.1 to ${path}, which admits only local processes without a certificate${limitsOfEnsemble}`,
  };
}

function countMembers(entries: readonly ConfigEntry[]): number {
  return [...new Map(entries).keys()].filter((key) => /^server\.\d+$/.test(key)).length;
}

function dynamicConfigUnreadable(subject: string, { path, code }: UnreadableFile): Problem {
  return {
    id: 'file-unreadable',
    severity: 'error',
    subject,
    message: `${subject} names the file ${path} in dynamicConfigFile, which cannot be read: ${code}`,
    fix: `mount ${path}, or correct dynamicConfigFile`,
  };
}

function autocreateEnabled(path: string): Problem {
  return {
    id: 'zoo-cfg-unprotected',
    severity: 'error',
    subject: path,
    message: `${path} has db.autocreate=true, which disables data loss protection; a server that lost its volume could outvote those that have the data`,
    fix: `remove db.autocreate from ${path}`,
  };
}

interface ValueErrors {
  /** One error for each invalid setting. Settings resolution reports it instead of parsing the value a second time. */
  readonly errorBySetting: ReadonlyMap<SettingName, Problem>;
  /** A setting with several lines, such as the members, can have several errors. All but the last are listed here. */
  readonly otherErrors: readonly Problem[];
}

/** Reports invalid values, such as tickTime=fast. */
export function checkValues({ path, membersPath = path, entries }: EffectiveZooCfg): ValueErrors {
  // The Map keeps the last line of a repeated key, as ZooKeeper does.
  const errors = [...new Map(entries)].flatMap(([key, text]) => {
    const setting = key.startsWith('server.') ? 'members' : findOwningSetting(key);
    const error =
      setting && checkSettingLine([key, text], setting, setting === 'members' ? membersPath : path);
    return error ? [[setting, error] as const] : [];
  });
  const errorBySetting = new Map(errors);
  const otherErrors = errors
    .filter(([setting, error]) => error !== errorBySetting.get(setting))
    .map(([, error]) => error);
  return { errorBySetting, otherErrors };
}

function checkSettingLine([key, text]: ConfigEntry, setting: SettingName, path: string): Problem | undefined {
  const parser = findLineParser(key, setting);
  if (parser === undefined) return undefined;
  if (!parser.parse(text).ok) return invalidLine(key, text, parser, setting, path);
  // Check the value as ZooKeeper reads it too, because ZooKeeper accepts fewer spellings of true and false than `parser`.
  const unknownVersion = undefined;
  const problem = checkValue(`${key} in ${path}`, [key, text], unknownVersion);
  return problem?.severity === 'error' ? problem : undefined;
}

/**
 * Returns the setting's parser if the key holds the setting's value. For example, `adminPort` writes two keys. Its port
 * parser fits admin.serverPort, but not admin.enableServer.
 */
function findLineParser(key: string, name: SettingName): Parser<unknown> | undefined {
  if (name === 'members') return memberLine;
  const { writtenTo, parser }: SettingDefinition = settingsTable[name];
  const holdsValue = writtenTo && 'key' in writtenTo && writtenTo.key === key;
  return holdsValue ? parser : undefined;
}

/** Parses the value of a server.N line: HOST:SERVER_PORT:ELECTION_PORT[:participant|:observer][;CLIENT_PORT[;SECURE_PORT]]. */
const memberLine: Parser<unknown> = {
  expected:
    'HOST:SERVER_PORT:ELECTION_PORT, then :participant or :observer and ;CLIENT_PORT or ;CLIENT_PORT;SECURE_PORT if needed',
  parse(text) {
    // ZK_SERVERS also accepts several members and a ::ID suffix, but a server.N line does not.
    const usesListSyntax = /[\s,]|::\d+$/.test(text);
    const result = usesListSyntax ? undefined : memberList.parse(text);
    return result?.ok && result.value.length === 1 ? result : { ok: false, expected: memberLine.expected };
  },
};

function invalidLine(
  key: string,
  text: string,
  parser: Parser<unknown>,
  name: SettingName,
  path: string,
): Problem {
  const { unit }: SettingDefinition = settingsTable[name];
  const intended = findIntendedValue(text, parser, unit);
  const fix = intended === undefined ? `correct ${key} in ${path}` : `write ${key}=${intended} in ${path}`;
  return invalidValue(`${key} in ${path}`, parser.expected, text, fix);
}
