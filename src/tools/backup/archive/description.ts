// Describes a backup without reading its data. Two small files in the archive suffice: the manifest, which has the backup's
// time and last zxid, and the volume history, in which the toolkit records the IDs of the volume and its ensemble.
import { findRestoreSources } from '../../../volume/history.ts';
import { parseHistory } from '../../../volume/history-json.ts';
import { historyName } from '../../../volume/volume.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import {
  type EnsembleIdentity,
  epochGap,
  noIdentity,
  parseIdentity,
} from '../../../zookeeper/ensemble-id.ts';
import { CorruptArchiveError } from './byte-stream.ts';
import { type Manifest, manifestPath, parseManifest } from './manifest.ts';
import { blockBytes, paddingFor, parseHeader } from './tar-header.ts';

/** Where the data in a backup comes from. */
export interface Provenance {
  /** The ensemble ID; undefined if the ensemble has none. */
  readonly ensemble: string | undefined;
  /** The volume ID; undefined if the toolkit has never started a server on the volume. */
  readonly volume: string | undefined;
  /** The IDs of the ensembles that this one was restored from, was recovered from, or replaced. */
  readonly ancestors: readonly string[];
  readonly identity: EnsembleIdentity | undefined;
  /** When the ensemble was created or, without an identity, when the volume was first used. Undefined if unknown. */
  readonly beganMs: number | undefined;
}

export interface Description {
  readonly manifest: Manifest;
  readonly provenance: Provenance;
}

/** IDs become parts of object keys and of the server's class path, so an archive must not supply arbitrary text. */
const isValidId = (id: string): boolean => /^[\w-]{1,40}$/.test(id) && id !== noIdentity;
const maxLineageLength = 8;

/** @param historyText the volume history in the archive, if it has one */
export function parseProvenance(historyText: string | undefined): Provenance {
  const history = parseHistory(historyText);
  const identity = parseIdentity(history?.ensemble);
  const ancestors = [...(identity?.ancestors ?? []), ...(findRestoreSources(history) ?? [])];
  return {
    ensemble: identity?.id,
    volume: history?.volumeId && isValidId(history.volumeId) ? history.volumeId : undefined,
    ancestors: [...new Set(ancestors)].filter(isValidId),
    identity,
    beganMs: identity?.createdMs ?? (Date.parse(history?.first.time ?? '') || undefined),
  };
}

/**
 * Returns the ID that all backups of one ensemble or standalone server share. It names their directory in object storage,
 * and --keep deletes an old backup only if the new backup has the same ID.
 */
export function groupOf({ manifest, provenance }: Description): string {
  return provenance.ensemble ?? provenance.volume ?? `server-${Number(manifest.id) || 'unknown'}`;
}

export function lastZxidOf({ manifest }: Description): bigint {
  return BigInt(manifest.last.zxid);
}

/**
 * True if the data may belong to a successor of the ensemble that the backup names. A server that keeps running through a
 * recovery still records the old identity, but a recovery skips `epochGap` epochs, and an election adds only one.
 */
export function mayBelongToSuccessor(description: Description): boolean {
  const { identity } = description.provenance;
  return identity !== undefined && epochOf(lastZxidOf(description)) >= identity.epoch + epochGap;
}

/** Returns the ancestors for an ensemble that is restored from this backup: the backup's source, then its ancestors. */
export function lineageOf({ ensemble, volume, ancestors }: Provenance): readonly string[] {
  const id = ensemble ?? volume;
  return (id === undefined ? ancestors : [id, ...ancestors]).slice(0, maxLineageLength);
}

/** Reads `length` bytes of the archive from `position`, or fewer if the archive ends first. */
export type ReadRange = (position: number, length: number) => Promise<Buffer>;

/** Enough for the metadata at the start of an archive, so that one read is normally enough. */
const readAheadBytes = 64 * 1024;
const maxMetadataBytes = 1024 ** 2;

/**
 * Skips from header to header until it finds the manifest, which follows the volume history. Both are at the start of
 * the archive, except in backups of earlier releases.
 * @returns undefined if zk-backup did not write the archive, or its metadata is corrupt
 */
export async function readDescription(readRange: ReadRange): Promise<Description | undefined> {
  const start = await readRange(0, readAheadBytes);
  const read: ReadRange = async (position, length) =>
    position + length <= start.length
      ? start.subarray(position, position + length)
      : readRange(position, length);
  let historyText: string | undefined;
  try {
    for (let position = 0; ; ) {
      const header = parseHeader(await read(position, blockBytes));
      if (!header) return undefined;
      const readText = async () =>
        (await read(position + blockBytes, Math.min(header.bytes, maxMetadataBytes))).toString();
      if (header.path === historyName) historyText = await readText();
      if (header.path === manifestPath) {
        const manifest = parseManifest(await readText());
        return manifest && { manifest, provenance: parseProvenance(historyText) };
      }
      position += blockBytes + header.bytes + paddingFor(header.bytes).length;
    }
  } catch (error) {
    if (error instanceof CorruptArchiveError) return undefined;
    throw error;
  }
}
