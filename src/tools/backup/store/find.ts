// Resolves an s3:// URL to one backup. This file does the I/O: it reads the metadata of the backups, lets select.ts choose
// among them, and turns that choice into a backup or an error.
//
// A destination is the prefix that zk-backup writes to. Each ensemble has its own prefix below it: DESTINATION/ID/NAME.tar.
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { ensembleIdOf } from '../archive/description.ts';
import { logNote, logWarnings } from '../diagnostics.ts';
import { hasProblemId, rejection } from '../problems.ts';
import { backupAt, describeBackup, describeBackups, isObjectUrl, listDestination } from './catalog.ts';
import { type CatalogEntry, isReadable, latestNameFirst, type StoredBackup } from './entry.ts';
import { isFiledUnder } from './lineage.ts';
import { openStore } from './open.ts';
import {
  ambiguousBackup,
  backupNotFound,
  backupSkipped,
  backupSuperseded,
  formatPrefixes,
  historyForked,
  laterBackupUnreadable,
  prefixPossiblyOutdated,
} from './problems.ts';
import { checkObjectForStartup, type Request, type Selection, selectBackup } from './select.ts';
import type { Store } from './store.ts';

/** @throws {OperationalError} if there is no backup, or another backup may have writes that the selected one lacks */
export function findBackup(url: string, request: Request): Promise<StoredBackup> {
  return isObjectUrl(url) ? findObject(url, request) : findUnderPrefix(url, request);
}

/** Returns the backup that the URL names. A startup is unattended, so it also checks the destination for newer data. */
async function findObject(url: string, request: Request): Promise<StoredBackup> {
  const object = await backupAt(url);
  const description = request.isForStartup ? await describeBackup(object) : undefined;
  if (!description) return object;
  const ensembleId = ensembleIdOf(description);
  const isUnderEnsemblePrefix = isFiledUnder(object, ensembleId);
  const destination = isUnderEnsemblePrefix ? object.store.parent() : object.store;
  const catalog = await describeBackups(await listDestination(destination));
  // The object's size is unknown here, and the check does not use it.
  return resolveSelection(url, checkObjectForStartup({ ...object, bytes: 0, description }, catalog), request);
}

async function findUnderPrefix(url: string, request: Request): Promise<StoredBackup> {
  const store = await openStore(url);
  const entries = await describeBackups(await listDestination(store));
  const [latest] = entries.toSorted(latestNameFirst);
  if (!latest) throw new OperationalError(exitCodes.files, backupNotFound(url));
  const catalog = [...entries, ...(await readOtherPrefixes(store, entries, request))];
  const selection = selectBackup(store.location, catalog, request);
  // An archive from another tool has no metadata, but may be usable. If it is not, the caller's read reports the cause.
  if (selection.kind === 'none-readable') return latest;
  return resolveSelection(url, selection, request);
}

/** If the URL names one ensemble's prefix, returns the backups of the other ensembles in the same destination. */
async function readOtherPrefixes(
  store: Store,
  entries: readonly CatalogEntry[],
  { isForStartup }: Request,
): Promise<readonly CatalogEntry[]> {
  const isEnsemblePrefix = entries
    .filter(isReadable)
    .some(({ description }) => isFiledUnder({ store }, ensembleIdOf(description)));
  if (!isEnsemblePrefix) return [];
  try {
    const backups = await listDestination(store.parent());
    return await describeBackups(backups.filter(({ location }) => !location.startsWith(store.location)));
  } catch (error) {
    // An operator's credentials may cover only the prefix that the command names.
    if (!isForStartup && hasProblemId(error, 'backup-store-denied')) return [];
    throw error;
  }
}

function resolveSelection(url: string, selection: Selection, request: Request): StoredBackup {
  const { timeMs } = request;
  switch (selection.kind) {
    case 'none-readable':
      throw new OperationalError(exitCodes.files, backupNotFound(url));
    case 'ambiguous':
      throw new OperationalError(exitCodes.usage, ambiguousBackup(url, selection, request));
    case 'possibly-outdated':
      throw new OperationalError(
        exitCodes.usage,
        prefixPossiblyOutdated(selection.prefix, selection.candidates, timeMs),
      );
    case 'forked':
      throw rejection(historyForked(url, selection, request));
    case 'superseded':
      throw rejection(backupSuperseded(selection.backup.location, selection.descendant.prefix, timeMs));
    case 'blocked':
      throw laterBackupUnreadable(selection.unreadable, selection.backup.location, request);
    case 'selected': {
      const { backup, line, skipped, higher = [] } = selection;
      // A lifecycle rule can archive hundreds of backups, so there is one warning for each prefix.
      for (const [latest, ...others] of Map.groupBy(skipped, ({ store }) => store.location).values())
        if (latest) logWarnings([backupSkipped(latest, others.length)]);
      if (line.length > 1) logNote(`${url}: following the line of descent ${line.join(' -> ')}`);
      if (higher.length > 0)
        logNote(
          `${url} has no ensemble ID; it is outdated if a prefix with a higher zxid continues its data: ${formatPrefixes(higher)}`,
        );
      return backup;
    }
  }
}
