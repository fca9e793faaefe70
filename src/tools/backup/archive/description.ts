// Defines a backup's description, which is all that listing, selection and rotation know about the backup.
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { epochGap } from '../../../zookeeper/ensemble-id.ts';
import type { Manifest } from './manifest.ts';
import type { Provenance } from './provenance.ts';

export interface Description {
  /** When the backup was taken, and its last zxid. */
  readonly manifest: Manifest;
  /** The ensemble and the volume that the data comes from. */
  readonly provenance: Provenance;
}

/**
 * Returns the ensemble ID or, for a server without one, a substitute that all its backups share. The ID names their directory in
 * object storage, and --keep deletes an old backup only if the new backup has the same ID.
 */
export function ensembleIdOf({ manifest, provenance }: Description): string {
  return provenance.ensemble ?? provenance.volume ?? `server-${Number(manifest.id) || 'unknown'}`;
}

export function lastZxidOf({ manifest }: Description): bigint {
  return BigInt(manifest.last.zxid);
}

/**
 * True if the backup names ensemble A, but its data may be that of ensemble B, which a recovery created from A.
 *
 * A server that keeps running through the recovery syncs B's data, but its volume history still names A. The last zxid
 * reveals this: an election adds one epoch, whereas a recovery adds `epochGap` epochs.
 */
export function mayBelongToSuccessor(description: Description): boolean {
  const { identity } = description.provenance;
  if (identity === undefined) return false;
  const addedEpochs = epochOf(lastZxidOf(description)) - identity.epoch;
  return addedEpochs >= epochGap;
}
