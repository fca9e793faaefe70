// Defines a user-supplied zoo.cfg, and merges it with its dynamic configuration file as ZooKeeper does.

import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';

/** The file as it is on disk. */
export interface CustomConfig {
  readonly path: string;
  readonly text: string;
  /** True if the file starts with a byte order mark, which ZooKeeper would read as part of the first key. */
  readonly hasByteOrderMark?: boolean;
}

export interface ParsedZooCfg {
  readonly path: string;
  readonly entries: readonly ConfigEntry[];
  /** The file that the key dynamicConfigFile names, which then holds the members. */
  readonly dynamic?:
    | { readonly path: string; readonly entries: readonly ConfigEntry[] }
    | UnreadableFile
    | undefined;
}

export interface UnreadableFile {
  readonly path: string;
  /** The system error, such as `ENOENT`. */
  readonly code: string;
}

/** The entries that ZooKeeper uses: trimmed, and with the members from the dynamic configuration file, if there is one. */
export interface EffectiveZooCfg {
  readonly path: string;
  readonly entries: readonly ConfigEntry[];
  /** The dynamic configuration file, if the members were read from it. */
  readonly membersPath?: string;
  readonly unreadableDynamicFile?: UnreadableFile;
}

/** A dynamic configuration file replaces the members in zoo.cfg. */
export function mergeDynamicConfig({ path, entries, dynamic }: ParsedZooCfg): EffectiveZooCfg {
  if (dynamic === undefined) return { path, entries: trimEntries(entries) };
  const staticEntries = entries.filter((entry) => !isMembershipEntry(entry));
  if ('code' in dynamic) return { path, entries: trimEntries(staticEntries), unreadableDynamicFile: dynamic };
  return {
    path,
    membersPath: dynamic.path,
    entries: trimEntries([...staticEntries, ...dynamic.entries.filter(isMembershipEntry)]),
  };
}

function trimEntries(entries: readonly ConfigEntry[]): readonly ConfigEntry[] {
  return entries.map(([key, text]) => [key.trim(), text.trim()]);
}

export function isMembershipEntry([key]: ConfigEntry): boolean {
  return /^(?:server\.|group|weight)/.test(key);
}
