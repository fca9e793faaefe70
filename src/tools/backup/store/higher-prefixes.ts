// Finds the prefixes that may continue the data of a prefix without an ensemble ID. Such backups are filed by volume, so a
// replaced volume, or a backup of another member, starts a second prefix for the same ensemble.
//
// Unrelated ensembles can have the same member addresses, so a shared address is a reason to ask the operator, and never a
// reason to select the other prefix.
import { listHosts, parseMemberList } from '../../../zookeeper/member-list.ts';
import { lastZxidOf } from '../archive/description.ts';
import { newestFirst } from './entry.ts';
import { type BackedUpEnsemble, findDescendants } from './lineage.ts';

/**
 * Returns the prefixes with a higher zxid that may hold the same data as `named`, highest zxid first. That includes an ensemble
 * with an ID and a shared member, because a recovery creates an ID without recording the volume that it started from.
 */
export function findHigherPrefixes(
  named: BackedUpEnsemble,
  ensembles: readonly BackedUpEnsemble[],
): readonly BackedUpEnsemble[] {
  if (hasEnsembleId(named)) return [];
  const descendants = findDescendants(named.id, ensembles);
  return ensembles
    .filter(({ newest }) => lastZxidOf(newest.description) > lastZxidOf(named.newest.description))
    .filter((other) => !descendants.includes(other) && (!hasEnsembleId(other) || sharesMember(named, other)))
    .sort(highestZxidFirst);
}

/** Returns the prefixes that the operator must choose from, highest zxid first, or none if a startup may restore `named`. */
export function listCompetingPrefixes(
  named: BackedUpEnsemble,
  ensembles: readonly BackedUpEnsemble[],
): readonly BackedUpEnsemble[] {
  const higher = findHigherPrefixes(named, ensembles).filter((other) => sharesMember(named, other));
  if (higher.every(hasEnsembleId)) return [];
  // A higher prefix is outdated too if it has been restored since, and a manual zk-restore does not check that.
  const descendants = higher.flatMap(({ id }) => findDescendants(id, ensembles));
  return [...new Set([named, ...higher, ...descendants])].sort(highestZxidFirst);
}

export function hasEnsembleId({ newest }: BackedUpEnsemble): boolean {
  return newest.description.provenance.ensemble !== undefined;
}

export function highestZxidFirst(a: BackedUpEnsemble, b: BackedUpEnsemble): number {
  return newestFirst(a.newest, b.newest);
}

function sharesMember(a: BackedUpEnsemble, b: BackedUpEnsemble): boolean {
  const hosts = new Set(listMemberHosts(a));
  return listMemberHosts(b).some((host) => hosts.has(host));
}

/** Considers every backup, because the members can change. No checksum has been verified yet, so a manifest may lack the list. */
function listMemberHosts({ backups }: BackedUpEnsemble): readonly string[] {
  return backups.flatMap(({ description }) =>
    listHosts(parseMemberList(description.manifest.members ?? []).servers),
  );
}
