// Decides which backup a URL selects. The catalog is the metadata of all backups in a destination. Each restore or recovery
// creates a descendant of the earlier ensemble, so the backups normally form one line of descent, whose last ensemble wins.
//
// Invariant: the selected backup has every write that another backup of the same data has, up to the target time. If the
// catalog does not prove that, nothing is selected, because a restore would silently lose acknowledged writes.
import { groupOf, lastZxidOf } from '../archive/description.ts';
import {
  type CatalogEntry,
  isUnreadable,
  latestNameFirst,
  type ReadableBackup,
  type StoredBackup,
  type UnreadableBackup,
} from './entry.ts';
import {
  type BackedUpEnsemble,
  findDescendants,
  groupByEnsemble,
  isFiledUnder,
  takenAtMs,
  withCurrentEnsembles,
} from './lineage.ts';

export interface Request {
  /** The target of a point-in-time restore. */
  readonly timeMs?: number | undefined;
  /** No operator watches a startup, so the other ensembles in the destination must not have later writes either. */
  readonly isForStartup?: boolean;
}

export interface Ambiguity {
  readonly kind: 'ambiguous';
  readonly reason: string;
  readonly candidates: readonly BackedUpEnsemble[];
}

/** Two backups of one ensemble, each with writes that the other lacks. */
export interface Fork {
  readonly kind: 'forked';
  readonly higherZxid: ReadableBackup;
  readonly laterWrite: ReadableBackup;
}

export type Selection =
  | {
      readonly kind: 'selected';
      readonly backup: ReadableBackup;
      /** The IDs of the ensembles under the URL, from the first ancestor to the selected ensemble. */
      readonly line: readonly string[];
      /** The earlier backups that cannot be read, latest name first. */
      readonly skipped: readonly UnreadableBackup[];
    }
  | { readonly kind: 'none-readable' }
  | Ambiguity
  | Fork
  /** A descendant of the backup's ensemble has backups too. */
  | { readonly kind: 'superseded'; readonly backup: StoredBackup; readonly descendant: BackedUpEnsemble }
  /** An unreadable backup may have later writes. */
  | { readonly kind: 'blocked'; readonly backup: StoredBackup; readonly unreadable: UnreadableBackup };

/**
 * Selects among the backups under a prefix.
 * @param prefix ends with a slash
 * @param catalog the backups of the whole destination
 */
export function selectBackup(prefix: string, catalog: readonly CatalogEntry[], request: Request): Selection {
  const isUnderPrefix = ({ location }: CatalogEntry): boolean => location.startsWith(prefix);
  const ensembles = groupByEnsemble(withCurrentEnsembles(catalog));
  const underPrefix = ensembles.filter(({ backups }) => backups.some(isUnderPrefix));
  // If the URL names an ensemble, ignore its successors. Their backups can be under the same prefix, because a server that
  // kept running through a recovery still records the old ID.
  const named = underPrefix.find(({ id }) => prefix.endsWith(`/${id}/`));
  const successors = named ? findDescendants(named.id, underPrefix) : [];
  const candidates = underPrefix.filter((ensemble) => !successors.includes(ensemble));
  // Each ensemble without descendants ends one line of descent.
  const [latest, ...otherLatest] = candidates.filter(
    ({ id }) => findDescendants(id, candidates).length === 0,
  );
  if (!latest) return { kind: 'none-readable' };
  const reason =
    otherLatest.length > 0 ? 'they form several lines of descent' : findDoubt(candidates, request);
  if (reason) return { kind: 'ambiguous', reason, candidates };

  const backup = request.timeMs === undefined ? latest.newest : selectByTime(latest, request.timeMs);
  const line = candidates.map(({ id }) => id).reverse();
  // With a target time, check every backup for a fork: the time can fall into either history, even if the newest backup
  // has since passed both.
  const fork = findFork(request.timeMs === undefined ? [backup] : latest.backups, latest.backups);
  if (!request.isForStartup) return fork ?? checkUnreadable(backup, line, catalog.filter(isUnderPrefix));
  return checkDescendants(backup, ensembles) ?? fork ?? checkUnreadable(backup, line, catalog);
}

/**
 * Checks an object that ZK_RESTORE_FROM names. The operator has chosen it over the other backups under its prefix.
 * @param catalog the backups of the whole destination
 */
export function checkObjectForStartup(object: ReadableBackup, catalog: readonly CatalogEntry[]): Selection {
  const entries = withCurrentEnsembles([object, ...catalog]);
  const ensembles = groupByEnsemble(entries);
  const backup = ensembles
    .flatMap(({ backups }) => backups)
    .find(({ location }) => location === object.location);
  const elsewhere = catalog.filter((entry) => !isFiledUnder(entry, groupOf(object.description)));
  return checkDescendants(backup ?? object, ensembles) ?? checkUnreadable(object, [], elsewhere);
}

/** Returns the reason if the last ensemble of a line of descent may not be the ensemble to restore. */
function findDoubt(line: readonly BackedUpEnsemble[], { timeMs }: Request): string | undefined {
  if (timeMs !== undefined && line.length > 1) return 'a target time needs a single ensemble';
  for (const ancestor of line) {
    // After a clone or a drill, both ensembles accept writes, and neither has them all.
    const clone = findDescendants(ancestor.id, line).find(({ beganMs }) => beganMs < ancestor.lastBackupMs);
    if (clone) return `${ancestor.id} was backed up after its descendant ${clone.id} began`;
  }
  return undefined;
}

/**
 * Finds a backup with a later write than a candidate, but no higher zxid. That cannot happen within one history, but a
 * server whose disk was rolled back issues zxids again. Only the operator knows which history to keep.
 */
function findFork(
  candidates: readonly ReadableBackup[],
  backups: readonly ReadableBackup[],
): Fork | undefined {
  const latestWriteFirst = backups
    .map((backup) => ({ backup, zxid: lastZxidOf(backup.description), writeMs: lastWriteMs(backup) }))
    .filter(({ writeMs }) => !Number.isNaN(writeMs))
    .sort((a, b) => b.writeMs - a.writeMs);
  for (const candidate of candidates) {
    const zxid = lastZxidOf(candidate.description);
    const other = latestWriteFirst.find((write) => write.zxid <= zxid);
    // A write whose time is unknown still precedes its backup.
    const writtenByMs = lastWriteMs(candidate) || takenAtMs(candidate);
    if (other && other.writeMs > writtenByMs)
      return { kind: 'forked', higherZxid: candidate, laterWrite: other.backup };
  }
  return undefined;
}

/**
 * Returns the first backup that was taken at or after the time. An earlier backup lacks the last transactions before that
 * time, and a later backup may start after it. If there is no such backup, returns the newest, whose restorable range the
 * restore then reports.
 */
function selectByTime({ backups, newest }: BackedUpEnsemble, timeMs: number): ReadableBackup {
  const [first = newest] = backups
    .filter((backup) => takenAtMs(backup) >= timeMs && !isStaleAt(timeMs, backup, backups))
    .sort((a, b) => takenAtMs(a) - takenAtMs(b));
  return first;
}

/**
 * True if the backup ends before the time, and its server had missed writes. Another backup with a higher zxid shows that,
 * if it was taken earlier, or if its last write is not after the time either.
 */
function isStaleAt(timeMs: number, backup: ReadableBackup, backups: readonly ReadableBackup[]): boolean {
  if (lastWriteMs(backup) > timeMs) return false;
  return backups.some(
    (other) =>
      lastZxidOf(other.description) > lastZxidOf(backup.description) &&
      (takenAtMs(other) < takenAtMs(backup) || lastWriteMs(other) <= timeMs),
  );
}

/** Returns NaN, for which every comparison is false, if the last write is only in the snapshot. */
function lastWriteMs({ description }: ReadableBackup): number {
  return Date.parse(String(description.manifest.last.time));
}

/**
 * Every restore creates a new ensemble ID, and so a new prefix. A setting that still names the old prefix would lose all
 * writes since the first restore.
 */
function checkDescendants(
  backup: ReadableBackup,
  ensembles: readonly BackedUpEnsemble[],
): Selection | undefined {
  const [descendant] = findDescendants(groupOf(backup.description), ensembles);
  return descendant && { kind: 'superseded', backup, descendant };
}

/** The name is all that is known about an unreadable backup. Unless it is earlier, the backup may have later writes. */
function checkUnreadable(
  backup: ReadableBackup,
  line: readonly string[],
  entries: readonly CatalogEntry[],
): Selection {
  const skipped = entries.filter(isUnreadable).sort(latestNameFirst);
  const [unreadable] = skipped;
  if (unreadable && unreadable.name >= backup.name) return { kind: 'blocked', backup, unreadable };
  return { kind: 'selected', backup, line, skipped };
}
