// Renders the generated zoo.cfg: the entries for the settings, then any extra entries, then the server lines. Each row of
// the settings table says in `writtenTo` which zoo.cfg key receives the setting's value.

import type { SettingDefinition } from '../settings/definition.ts';
import type { Ensemble } from '../settings/members.ts';
import { type SettingValues, settingEntries } from '../settings/table.ts';
import { memberEntries, toListedServer } from '../zookeeper/member-list.ts';
import { isKnownIn } from '../zookeeper/version.ts';
import { type ConfigEntry, formatProperty } from '../zookeeper/zoo-cfg.ts';
import { generatedHeader } from './conf-files.ts';
import { findProperty, type JvmFlag } from './jvm/flags.ts';
import { isSecretEntry } from './private-entries.ts';

/** A starting server sends these four-letter commands to learn which member list its peers use. */
export const peerCommands: readonly string[] = ['srvr', 'conf', 'envi'];

/**
 * Returns the entries of zoo.cfg, in file order. Omits keys that are newer than the server. Also omits keys that the
 * operator sets with a JVM flag, because the entry would overwrite that system property.
 */
export function zooCfgEntries(
  values: Partial<SettingValues>,
  ensemble: Ensemble,
  version: string | undefined,
  extra: readonly ConfigEntry[],
  jvmFlags: readonly JvmFlag[] = [],
): readonly ConfigEntry[] {
  const isSupported = ({ since }: SettingDefinition) =>
    since === undefined || version === undefined || isKnownIn(version, since);
  const fromSettings = settingEntries
    .filter(([, definition]) => isSupported(definition) && !isSetByFlag(definition, jvmFlags))
    .flatMap(([name, definition]) => settingToEntries(definition, values[name]));
  return [...fromSettings, ...extra, ...serverEntries(ensemble, extra)];
}

/** True if the entries make a single server run the quorum protocol, as a member of an ensemble does. */
export function disablesStandalone(entries: readonly ConfigEntry[]): boolean {
  return new Map(entries).get('standaloneEnabled')?.toLowerCase() === 'false';
}

export function enablesReconfig(entries: readonly ConfigEntry[] = []): boolean {
  return new Map(entries).get('reconfigEnabled')?.toLowerCase() === 'true';
}

/** A single server normally has no server line. With standaloneEnabled=false, ZooKeeper exits unless it has one. */
function serverEntries(ensemble: Ensemble, extra: readonly ConfigEntry[]): readonly ConfigEntry[] {
  const isSingleQuorumServer = ensemble.members.length < 2 && disablesStandalone(extra);
  if (!isSingleQuorumServer) return memberEntries(ensemble);
  return ensemble.members.map((member) => [`server.${member.id}`, toListedServer(member).text]);
}

/** True if ZooKeeper copies the setting's key to a system property, and a JVM flag sets that property. */
function isSetByFlag({ writtenTo }: SettingDefinition, jvmFlags: readonly JvmFlag[]): boolean {
  const becomesProperty = writtenTo !== undefined && 'isProperty' in writtenTo;
  return becomesProperty && findProperty(jvmFlags, `zookeeper.${writtenTo.key}`) !== undefined;
}

function settingToEntries({ writtenTo }: SettingDefinition, value: unknown): readonly ConfigEntry[] {
  if (writtenTo?.file !== 'zoo.cfg' || !('key' in writtenTo)) return [];
  // A setting that accepts the keyword `off` is turned off by leaving its key out of zoo.cfg.
  if (value === undefined || value === 'off') return Object.entries(writtenTo.entriesIfUnset ?? {});
  // For example, ZK_ADMIN_PORT=8080 writes admin.enableServer=true (`entriesIfSet`) and admin.serverPort=8080 (`key`).
  // A `fixedValue` replaces the value: any value of ZK_ENSEMBLE_STATE writes db.autocreate=false.
  const { entriesIfSet = {}, key, fixedValue } = writtenTo;
  return [...Object.entries(entriesIfSet), [key, fixedValue ?? String(value)]];
}

export function renderZooCfg(entries: readonly ConfigEntry[]): string {
  const text = entries.map(([key, value]) => `${formatProperty(key, value)}\n`).join('');
  return `# ${generatedHeader}\n${text}`;
}

/**
 * Returns the file's text and mode. Only the owner may read a zoo.cfg that contains a secret. On a file system without chmod,
 * writing such a file fails, unless `mayBeExposed` is set.
 */
export function zooCfgFile(entries: readonly ConfigEntry[]): {
  readonly text: string;
  readonly mode?: number;
  readonly mayBeExposed?: boolean;
} {
  const text = renderZooCfg(entries);
  const secretKeys = entries.filter(isSecretEntry).map(([key]) => key);
  if (secretKeys.length === 0) return { text };
  const values = new Map(entries);
  const isDynamic = values.has('dynamicConfigFile') && values.get('reconfigEnabled') === 'true';
  const mayBeExposed = !secretKeys.some((key) => mustStayPrivate(key, isDynamic));
  return { text, mode: 0o600, ...(mayBeExposed && { mayBeExposed }) };
}

/** `isSecretEntry` is a broad guess that also matches keys such as token.ttl. This test accepts only the certain secrets. */
function mustStayPrivate(key: string, isDynamic: boolean): boolean {
  // Dynamic membership generates the superuser digest from a random 256-bit password, which cannot be guessed from it.
  if (/superdigest$/i.test(key)) return !isDynamic;
  return /password$/i.test(key);
}
