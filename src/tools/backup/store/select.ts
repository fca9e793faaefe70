// Decides which backup a URL selects. The catalog is the metadata of all backups in a destination. Each restore or recovery
// creates a descendant of the earlier ensemble, so the backups normally form one line of descent, whose last ensemble wins.
//
// A server that keeps running through a recovery still records the old ensemble ID in its backups, and stores them under the old
// prefix. `withCorrectedEnsembleIds` assigns such backups to the new ensemble.
//
// Invariant: the selected backup has every write that another backup of the same data has, up to the target time. If the
// catalog does not prove that, nothing is selected, because a restore would silently lose acknowledged writes.
import { ensembleIdOf, lastZxidOf } from '../archive/description.ts';
import { type Contradiction, findContradiction } from './branches.ts';
import {
  type CatalogEntry,
  isUnreadable,
  latestNameFirst,
  type ReadableBackup,
  type StoredBackup,
  type UnreadableBackup,
} from './entry.ts';
import {
  findHigherPrefixes,
  hasEnsembleId,
  highestZxidFirst,
  listCompetingPrefixes,
} from './higher-prefixes.ts';
import {
  type BackedUpEnsemble,
  findDescendants,
  groupByEnsemble,
  isFiledUnder,
  lastWriteMs,
  takenAtMs,
  withCorrectedEnsembleIds,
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

/** The history of one ensemble has several branches. Only the operator knows which to keep. */
export interface Fork {
  readonly kind: 'forked';
  readonly contradiction: Contradiction;
}

export type Selection =
  | {
      readonly kind: 'selected';
      readonly backup: ReadableBackup;
      /** The IDs of the ensembles under the URL, from the first ancestor to the selected ensemble. */
      readonly line: readonly string[];
      /** The earlier backups that cannot be read, latest name first. */
      readonly skipped: readonly UnreadableBackup[];
      /** The other prefixes that may continue the same data (`findHigherPrefixes`). */
      readonly higher?: readonly BackedUpEnsemble[];
    }
  | { readonly kind: 'none-readable' }
  | Ambiguity
  | Fork
  /** The prefix has no ensemble ID, and another such prefix has a higher zxid and shares a member. */
  | {
      readonly kind: 'possibly-outdated';
      readonly prefix: string;
      readonly candidates: readonly BackedUpEnsemble[];
    }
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
  const ensembles = groupByEnsemble(withCorrectedEnsembleIds(catalog));
  const candidates = listCandidateEnsembles(prefix, ensembles);
  // Each ensemble without descendants ends one line of descent.
  const [latest, ...otherLatest] = candidates.filter(
    ({ id }) => findDescendants(id, candidates).length === 0,
  );
  if (!latest) return { kind: 'none-readable' };
  const reason =
    otherLatest.length > 0 ? 'they form several lines of descent' : findDoubt(candidates, request);
  if (reason) {
    // The age of a volume, unlike the age of an ensemble, does not indicate how recent its data is.
    const ordered = candidates.some(hasEnsembleId) ? candidates : candidates.toSorted(highestZxidFirst);
    return { kind: 'ambiguous', reason, candidates: ordered };
  }

  const backup = request.timeMs === undefined ? latest.newest : selectByTime(latest, request.timeMs);
  const superseded = request.isForStartup ? checkDescendants(backup, ensembles) : undefined;
  if (superseded) return superseded;

  // This precedes the remaining checks, because their fixes name one backup, which would bypass it.
  const competing = request.isForStartup ? listCompetingPrefixes(latest, ensembles) : [];
  if (competing.length > 0) return { kind: 'possibly-outdated', prefix, candidates: competing };

  // Even a backup with both the highest zxid and the latest write can belong to a copy.
  const contradiction = findContradiction(latest.backups);
  if (contradiction) return { kind: 'forked', contradiction };

  // A startup considers the whole destination. An operator's command considers only the backups under the prefix.
  const inScope = request.isForStartup ? catalog : catalog.filter((entry) => isUnder(prefix, entry));
  const unreadable = listUnreadable(inScope);
  const blocked = checkUnreadable(backup, unreadable);
  if (blocked) return blocked;

  // `candidates` is newest first, and a line of descent starts with the oldest ensemble.
  const line = candidates.map(({ id }) => id).reverse();
  return {
    kind: 'selected',
    backup,
    line,
    skipped: unreadable,
    higher: findHigherPrefixes(latest, ensembles),
  };
}

/** Returns the ensembles that the prefix can refer to, in their given order. */
function listCandidateEnsembles(
  prefix: string,
  ensembles: readonly BackedUpEnsemble[],
): readonly BackedUpEnsemble[] {
  const underPrefix = ensembles.filter(({ backups }) => backups.some((backup) => isUnder(prefix, backup)));
  const named = underPrefix.find(({ id }) => prefix.endsWith(`/${id}/`));
  if (!named) return underPrefix;
  // The prefix names one ensemble, so ignore any descendants whose backups were stored under its ID.
  const descendants = findDescendants(named.id, underPrefix);
  return underPrefix.filter((ensemble) => !descendants.includes(ensemble));
}

function isUnder(prefix: string, { location }: CatalogEntry): boolean {
  return location.startsWith(prefix);
}

/**
 * Checks the backup that ZK_RESTORE_FROM names, if that URL refers to a single S3 object instead of a prefix.
 * @param catalog the backups of the whole destination
 */
export function checkObjectForStartup(backup: ReadableBackup, catalog: readonly CatalogEntry[]): Selection {
  const ensembles = groupByEnsemble(withCorrectedEnsembleIds([backup, ...catalog]));
  const withCorrectedId = ensembles
    .flatMap(({ backups }) => backups)
    .find(({ location }) => location === backup.location);
  const superseded = checkDescendants(withCorrectedId ?? backup, ensembles);
  if (superseded) return superseded;
  // The operator has chosen this backup over the others under its prefix, so only the other prefixes can block it.
  const uncorrectedId = ensembleIdOf(backup.description);
  const unreadable = listUnreadable(catalog.filter((entry) => !isFiledUnder(entry, uncorrectedId)));
  return checkUnreadable(backup, unreadable) ?? { kind: 'selected', backup, line: [], skipped: unreadable };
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
  const ownWriteMs = lastWriteMs(backup);
  // A backup with a later write has all the earlier writes too.
  if (ownWriteMs !== undefined && ownWriteMs > timeMs) return false;
  return backups.some((other) => {
    const hasHigherZxid = lastZxidOf(other.description) > lastZxidOf(backup.description);
    const otherWriteMs = lastWriteMs(other);
    const wasWrittenByThen = otherWriteMs !== undefined && otherWriteMs <= timeMs;
    return hasHigherZxid && (takenAtMs(other) < takenAtMs(backup) || wasWrittenByThen);
  });
}

/**
 * Every restore creates a new ensemble ID, and so a new prefix. A setting that still names the old prefix would lose all
 * writes since the first restore.
 */
function checkDescendants(
  backup: ReadableBackup,
  ensembles: readonly BackedUpEnsemble[],
): Selection | undefined {
  const [descendant] = findDescendants(ensembleIdOf(backup.description), ensembles);
  return descendant && { kind: 'superseded', backup, descendant };
}

/** Returns the unreadable backups, latest name first. */
function listUnreadable(entries: readonly CatalogEntry[]): readonly UnreadableBackup[] {
  return entries.filter(isUnreadable).sort(latestNameFirst);
}

/** An unreadable backup is known only by the time in its name. It can be skipped only if it is older than `backup`. */
function checkUnreadable(
  backup: ReadableBackup,
  latestFirst: readonly UnreadableBackup[],
): Selection | undefined {
  const [unreadable] = latestFirst;
  return unreadable && unreadable.name >= backup.name ? { kind: 'blocked', backup, unreadable } : undefined;
}
