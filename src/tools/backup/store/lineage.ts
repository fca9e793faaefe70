// Groups backups by the ensemble that they come from, and finds which ensembles descend from which. An ensemble descends from
// another if it was restored or recovered from it. A standalone server without an ID counts as an ensemble too.
import { findJoinedSuccessor } from '../../../startup/decision/lineage.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import type { EnsembleIdentity } from '../../../zookeeper/ensemble-id.ts';
import { ensembleIdOf, lastZxidOf } from '../archive/description.ts';
import type { Provenance } from '../archive/provenance.ts';
import { type CatalogEntry, isReadable, newestFirst, type ReadableBackup } from './entry.ts';

export interface BackedUpEnsemble {
  /** The ensemble ID or, without one, the volume ID (`ensembleIdOf`). */
  readonly id: string;
  /** The location that selects this ensemble. */
  readonly prefix: string;
  readonly newest: ReadableBackup;
  /** Newest first. */
  readonly backups: readonly ReadableBackup[];
  /** The IDs of the ensembles that this one was restored from, was recovered from, or replaced. */
  readonly ancestors: readonly string[];
  readonly beganMs: number;
  readonly lastBackupMs: number;
}

/**
 * Corrects the provenance of each backup whose server had kept running through a recovery, and so still recorded the old ID.
 * zk-backup asks the other members for the new identity, but they may be unreachable, and earlier releases did not ask.
 */
export function withCorrectedEnsembleIds(entries: readonly CatalogEntry[]): readonly CatalogEntry[] {
  const known = entries.filter(isReadable).map(({ description }) => description.provenance);
  const knownIdentities = known.flatMap(({ identity }) => identity ?? []);
  return entries.map((entry) => (isReadable(entry) ? correctBackup(entry, known, knownIdentities) : entry));
}

/** A backup really belongs to a recovered ensemble if its last zxid has reached that ensemble's much higher starting epoch. */
function correctBackup(
  backup: ReadableBackup,
  known: readonly Provenance[],
  knownIdentities: readonly EnsembleIdentity[],
): ReadableBackup {
  const { manifest, provenance: recorded } = backup.description;
  // Without an identity, nothing relates the data to the ensemble that was recovered.
  if (!recorded.identity) return backup;
  const data = { identity: recorded.identity, epoch: epochOf(lastZxidOf(backup.description)) };
  const successor = findJoinedSuccessor(data, knownIdentities);
  // The identities are the objects from `known`, not copies, so they can be compared by reference.
  const actual = successor && known.find(({ identity }) => identity === successor);
  if (!actual) return backup;
  return { ...backup, description: { manifest, provenance: { ...actual, volume: recorded.volume } } };
}

/** Returns the ensembles, the most recently created first. */
export function groupByEnsemble(entries: readonly CatalogEntry[]): readonly BackedUpEnsemble[] {
  const readable = entries.filter(isReadable).sort(newestFirst);
  const groups = Map.groupBy(readable, ({ description }) => ensembleIdOf(description));
  return [...groups]
    .flatMap(([id, [newest, ...older]]) => (newest ? summarize(id, newest, older) : []))
    .sort((a, b) => b.beganMs - a.beganMs);
}

function summarize(id: string, newest: ReadableBackup, older: readonly ReadableBackup[]): BackedUpEnsemble {
  const backups = [newest, ...older];
  const timesMs = backups.map(takenAtMs);
  const { ancestors, beganMs = Math.min(...timesMs) } = newest.description.provenance;
  const prefix = backups.find((backup) => isFiledUnder(backup, id))?.store.location ?? newest.location;
  return { id, prefix, newest, backups, ancestors, beganMs, lastBackupMs: Math.max(...timesMs) };
}

/** True if the backup is stored under the prefix of the ensemble with this ID. */
export function isFiledUnder({ store }: Pick<CatalogEntry, 'store'>, id: string): boolean {
  return store.location.endsWith(`/${id}/`);
}

export function takenAtMs({ description }: ReadableBackup): number {
  return Date.parse(description.manifest.time);
}

/** Returns undefined if the time is unknown, because the last write is only in the snapshot. */
export function lastWriteMs({ description }: ReadableBackup): number | undefined {
  const timeMs = Date.parse(String(description.manifest.last.time));
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

/** Returns the ensembles that descend from an ensemble, directly or through others, in their given order. */
export function findDescendants(
  id: string,
  ensembles: readonly BackedUpEnsemble[],
): readonly BackedUpEnsemble[] {
  // Iterating a Set also visits the IDs that the loop adds.
  const familyIds = new Set([id]);
  for (const familyId of familyIds)
    for (const ensemble of ensembles) if (ensemble.ancestors.includes(familyId)) familyIds.add(ensemble.id);
  return ensembles.filter((ensemble) => ensemble.id !== id && familyIds.has(ensemble.id));
}
