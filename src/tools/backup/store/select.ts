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
  // If the URL names an ensemble, ignore its descendants. Their backups can be under the same prefix, because a server that
  // kept running through a recovery still records the old ID.
  const named = underPrefix.find(({ id }) => prefix.endsWith(`/${id}/`));
  const descendants = named ? findDescendants(named.id, underPrefix) : [];
  const candidates = underPrefix.filter((ensemble) => !descendants.includes(ensemble));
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
  // A fork matters to a point-in-time restore even if the newest backup is ahead of both branches, because the target time
  // can fall into either branch. Such a restore therefore checks every backup.
  const backupsToCheck = request.timeMs === undefined ? [backup] : latest.backups;
  const fork = findFork(backupsToCheck, latest.backups);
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
  // `withCurrentEnsembles` may have corrected the object's ensemble ID, so look the object up again.
  const corrected = ensembles
    .flatMap(({ backups }) => backups)
    .find(({ location }) => location === object.location);
  const ensembleId = groupOf(object.description);
  const underOtherPrefixes = catalog.filter((entry) => !isFiledUnder(entry, ensembleId));
  return checkDescendants(corrected ?? object, ensembles) ?? checkUnreadable(object, [], underOtherPrefixes);
}

/** The last ensemble of a line of descent is normally the one to restore. Returns a reason to doubt that, if there is one. */
function findDoubt(line: readonly BackedUpEnsemble[], { timeMs }: Request): string | undefined {
  if (timeMs !== undefined && line.length > 1) return 'a target time needs a single ensemble';
  for (const ancestor of line) {
    // If a backup is restored while its ensemble keeps running, as in a restore drill, each ensemble gets its own writes.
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
    const latestUpToZxid = latestWriteFirst.find((write) => write.zxid <= zxid);
    // If the time of the candidate's last write is unknown (NaN), the time of the backup is an upper bound.
    const writtenByMs = lastWriteMs(candidate) || takenAtMs(candidate);
    if (latestUpToZxid && latestUpToZxid.writeMs > writtenByMs)
      return { kind: 'forked', higherZxid: candidate, laterWrite: latestUpToZxid.backup };
  }
  return undefined;
}

/**
 * Returns the first backup that was taken at or after `timeMs`, and is not stale. An earlier backup may end too early, and a
 * later backup may begin too late. Falls back to the newest backup, so that the restore can report its restorable range.
 */
function selectByTime({ backups, newest }: BackedUpEnsemble, timeMs: number): ReadableBackup {
  const [first = newest] = backups
    .filter((backup) => takenAtMs(backup) >= timeMs && !isStaleAt(timeMs, backup, backups))
    .sort((a, b) => takenAtMs(a) - takenAtMs(b));
  return first;
}

/**
 * True if the backup may lack writes from before `timeMs`, because its server was behind. The evidence is another backup with
 * a higher zxid, which either was taken earlier or had its last write by `timeMs`.
 */
function isStaleAt(timeMs: number, backup: ReadableBackup, backups: readonly ReadableBackup[]): boolean {
  // A backup with a later write has all the earlier writes too.
  if (lastWriteMs(backup) > timeMs) return false;
  return backups.some(
    (other) =>
      lastZxidOf(other.description) > lastZxidOf(backup.description) &&
      (takenAtMs(other) < takenAtMs(backup) || lastWriteMs(other) <= timeMs),
  );
}

/** Returns NaN if the time is unknown, because the last write is only in the snapshot. Every comparison is then false. */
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

/** An unreadable backup is known only by the time in its name. It can be skipped only if it is older than `backup`. */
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
