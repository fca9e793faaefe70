// Decides which backups --keep deletes. A backup is deleted only if the new backup supersedes it, so that the backups of a
// server that has lost its data never displace the backups that could restore it. Likewise, a copy of the ensemble rotates
// only the backups that seem to be on its own branch.
import type { Problem } from '../../../base/problem.ts';
import { type Description, ensembleIdOf, lastZxidOf, mayBelongToSuccessor } from '../archive/description.ts';
import { areForked, findContradiction, guessBranches } from '../store/branches.ts';
import { type CatalogEntry, isReadable, newestFirst, type ReadableBackup } from '../store/entry.ts';
import { notRotated } from './problems.ts';

const otherBranchReason =
  'it may be on another branch, as when a copy of the ensemble shares this destination';

export interface Rotation {
  readonly expired: readonly CatalogEntry[];
  readonly warnings: readonly Problem[];
}

/**
 * @param entries the backups alongside the new backup
 * @param keep how many backups of the new backup's branch to keep, counting the new one. A backup with a `reasonToKeep` stays,
 *   and is not counted.
 */
export function planRotation(
  latest: ReadableBackup,
  entries: readonly CatalogEntry[],
  keep: number,
): Rotation {
  const others = entries.filter(({ name }) => name !== latest.name);
  const sameEnsemble = others
    .filter(isReadable)
    .filter(({ description }) => ensembleIdOf(description) === ensembleIdOf(latest.description));
  const otherBranches = guessBranches([latest, ...sameEnsemble]).filter(
    (backups) => !backups.includes(latest),
  );
  const onOtherBranch = new Set<CatalogEntry>(otherBranches.flat());

  const superseded: CatalogEntry[] = [];
  const warnings: Problem[] = [];
  // A later name belongs to a concurrent run. Ignoring it keeps two runs from deleting each other's backup.
  for (const old of others.filter(({ name }) => name < latest.name)) {
    const reason = reasonToKeep(old, latest.description);
    if (reason !== undefined) warnings.push(notRotated(old.location, reason));
    else if (onOtherBranch.has(old)) warnings.push(notRotated(old.location, otherBranchReason));
    else superseded.push(old);
  }
  superseded.sort(newestFirst);

  // Without a backup that proves the fork, the next run would take the other branch for its own past, and delete it.
  const candidates = [latest, ...superseded.filter(isReadable)];
  const proofs = new Set<CatalogEntry | undefined>([
    ...otherBranches
      .flatMap((backups) => backups.slice(0, keep))
      .map((other) => candidates.find((own) => areForked(own, other))),
    // Even if the guess is wrong, a restore must still find the fork.
    ...(findContradiction([latest, ...sameEnsemble]) ?? []),
  ]);
  return { expired: superseded.slice(keep - 1).filter((old) => !proofs.has(old)), warnings };
}

/**
 * Returns undefined if `latest` supersedes the entry: it holds the same data, up to at least the same zxid. An ensemble ID
 * proves that two volumes hold the same data. Without one, both backups must come from the same volume.
 */
function reasonToKeep(entry: CatalogEntry, latest: Description): string | undefined {
  // An empty file has no data worth keeping.
  if (entry.bytes === 0) return undefined;
  if (!isReadable(entry)) return 'its manifest cannot be read';
  const old = entry.description;
  if (old.provenance.ensemble !== latest.provenance.ensemble) return 'it is a backup of a different ensemble';
  // If neither backup has an ensemble ID, this compares their volume IDs.
  if (ensembleIdOf(old) !== ensembleIdOf(latest)) return 'it is a backup of a different volume';
  if (lastZxidOf(old) > lastZxidOf(latest)) return 'it has a higher zxid than the new backup';
  // A recovery can discard writes, and an earlier backup may have the only copy of them. Equal ensemble IDs do not rule out
  // a recovery, because a server that keeps running through it keeps the old ID. Only a jump in the epoch reveals it.
  const mayPrecedeRecovery = mayBelongToSuccessor(latest) && !mayBelongToSuccessor(old);
  if (mayPrecedeRecovery) return 'a recovery seems to have followed it';
  return undefined;
}
