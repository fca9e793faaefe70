// Tells which ensemble and volume the data in a backup comes from. The source is the volume history (zk-bootstrap.json),
// which zk-backup copies into each archive.
import { findRestoreSources } from '../../../volume/records/history.ts';
import { parseHistory } from '../../../volume/records/history-json.ts';
import { type EnsembleIdentity, noIdentity, parseIdentity } from '../../../zookeeper/ensemble-id.ts';

export interface Provenance {
  /** Undefined for a standalone server, and for an ensemble that another image or an earlier release created. */
  readonly identity: EnsembleIdentity | undefined;
  /** The ID in `identity`. */
  readonly ensemble: string | undefined;
  /** The volume ID; undefined if the toolkit has never started a server on the volume. */
  readonly volume: string | undefined;
  /** The IDs of the ensembles that this one was restored from, was recovered from, or replaced. */
  readonly ancestors: readonly string[];
  /** When the ensemble was created or, without an identity, when the volume was first used. Undefined if unknown. */
  readonly beganMs: number | undefined;
}

/** Keeps the list of ancestors from growing with every restore. */
const maxLineageLength = 8;

/** @param historyText undefined if the archive has no volume history */
export function parseProvenance(historyText: string | undefined): Provenance {
  const history = parseHistory(historyText);
  const identity = parseIdentity(history?.ensemble);
  const replacedIds = identity?.ancestors ?? [];
  const restoredIds = findRestoreSources(history) ?? [];
  const firstStartMs = Date.parse(history?.first.time ?? '') || undefined;
  return {
    identity,
    ensemble: identity?.id,
    volume: history?.volumeId && isValidId(history.volumeId) ? history.volumeId : undefined,
    ancestors: [...new Set([...replacedIds, ...restoredIds])].filter(isValidId),
    beganMs: identity?.createdMs ?? firstStartMs,
  };
}

/** Returns the ancestors of an ensemble that is restored from the backup: the backup's source, then that source's ancestors. */
export function lineageOf({ ensemble, volume, ancestors }: Provenance): readonly string[] {
  const sourceId = ensemble ?? volume;
  return (sourceId === undefined ? ancestors : [sourceId, ...ancestors]).slice(0, maxLineageLength);
}

/** IDs become parts of object keys and of the server's class path, so an archive must not supply arbitrary text. */
function isValidId(id: string): boolean {
  return /^[\w-]{1,40}$/.test(id) && id !== noIdentity;
}
