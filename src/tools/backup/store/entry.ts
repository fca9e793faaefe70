// Defines what is known about a backup in a store, and sorts backups by name or by zxid.
import type { OperationalError } from '../../../base/problem.ts';
import { compareZxids } from '../../../zookeeper/data/zxid.ts';
import { type Description, lastZxidOf } from '../archive/description.ts';
import type { Store } from './store.ts';

export interface StoredBackup {
  readonly store: Store;
  readonly name: string;
  /** The path or URL. */
  readonly location: string;
}

export interface ListedBackup extends StoredBackup {
  readonly bytes: number;
}

export interface ReadableBackup extends ListedBackup {
  readonly description: Description;
}

/** A backup whose metadata is corrupt or cannot be downloaded, for example because it is in an archive storage class. */
export interface UnreadableBackup extends ListedBackup {
  readonly failure: OperationalError;
}

export type CatalogEntry = ReadableBackup | UnreadableBackup;

export function isReadable(entry: CatalogEntry): entry is ReadableBackup {
  return 'description' in entry;
}

export function isUnreadable(entry: CatalogEntry): entry is UnreadableBackup {
  return !isReadable(entry);
}

export function latestNameFirst(a: StoredBackup, b: StoredBackup): number {
  return b.name.localeCompare(a.name);
}

/** Orders the backups of one ensemble by zxid. The latest backup may be of a member that was behind, so time is no guide. */
export function newestFirst(a: CatalogEntry, b: CatalogEntry): number {
  const zxidOf = (entry: CatalogEntry) => (isReadable(entry) ? lastZxidOf(entry.description) : null);
  return compareZxids(zxidOf(b), zxidOf(a)) || latestNameFirst(a, b);
}
