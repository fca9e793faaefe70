// Defines the ensemble identity, and decides which data belongs to an ensemble. Two ensembles can use the same zxids
// for different writes, so startup compares identities to avoid mixing their data.
//
// Four events create an identity: a bootstrap (from empty volumes), a restore (from a backup), a recovery (from a
// surviving server's volume) and a rename (of the members' hosts). A joining server inherits the identity. Data from earlier
// toolkit releases and other images has none.
import { type LastWrite, zxidFromHex, zxidToHex } from './data/zxid.ts';

export interface EnsembleIdentity {
  /** 16 random hexadecimal digits. */
  readonly id: string;
  readonly createdMs: number;
  /**
   * The starting epoch; 0 for a bootstrap. Leaders of this ensemble have higher epochs. Leaders of the ensembles that
   * it replaced had lower epochs.
   */
  readonly epoch: number;
  /** The IDs of the ensembles that this one replaced, the most recent first. */
  readonly ancestors: readonly string[];
  /** After a recovery: the last zxid inherited from the predecessor. */
  readonly forkZxid?: bigint | undefined;
  /**
   * The IDs of the ensembles whose backups the data was restored from. Unlike an ancestor, such an ensemble may still be
   * serving, as after a clone, so startup never compares volumes by these IDs. They only relate backups to each other.
   */
  readonly restoredFrom?: readonly string[] | undefined;
}

/** What is known about the origin of a server's data. */
export interface DataProvenance {
  readonly identity?: EnsembleIdentity | undefined;
  /** The epoch of the last leader that the server synced with. */
  readonly epoch?: number | undefined;
  /** When this toolkit last started the server. */
  readonly startedMs?: number | undefined;
  readonly lastWrite?: LastWrite | undefined;
}

/** Takes the place of the ensemble ID wherever an ensemble without an identity must be named. */
export const noIdentity = 'none';
/**
 * The number of epochs that an ensemble skips when it replaces another. Each election adds one epoch, so the gap keeps the
 * new epochs above the old ensemble's, even if the new ensemble starts from a volume that missed many elections.
 */
export const epochGap = 65_536;
const maxAncestors = 4;
/** How far the leader's clock may lag behind the clock of the server that created the identity. */
const clockToleranceMs = 60_000;

export function idOf(identity: EnsembleIdentity | undefined): string {
  return identity?.id ?? noIdentity;
}

export function newIdentity(
  uuid: string,
  time: string,
  { epoch = 0, ancestors = [], forkZxid }: Partial<EnsembleIdentity> = {},
): EnsembleIdentity {
  return {
    id: uuid.replaceAll('-', '').slice(0, 16),
    createdMs: Date.parse(time),
    epoch,
    ancestors: ancestors.slice(0, maxAncestors),
    forkZxid,
  };
}

export function descendsFrom(
  identity: EnsembleIdentity | undefined,
  ancestor: EnsembleIdentity | undefined,
): boolean {
  return identity?.ancestors.includes(idOf(ancestor)) ?? false;
}

/** True if `a` was created after `b`. Ancestry takes precedence over the clock. */
export function isLater(a: EnsembleIdentity | undefined, b: EnsembleIdentity | undefined): boolean {
  if (a === undefined || descendsFrom(b, a)) return false;
  return b === undefined || descendsFrom(a, b) || a.createdMs > b.createdMs;
}

/**
 * True if a server's data belongs to the ensemble.
 *
 * Comparing IDs is not enough, because a server records its identity only at startup. A server that keeps running while
 * its peers recover the ensemble syncs with the new leader, but still records the old identity. A server that an
 * earlier toolkit release started may record no identity.
 *
 * For both kinds of server, the answer depends on how the ensemble was created:
 * - An ensemble that replaced another starts above all earlier epochs. A server that has reached the starting epoch has
 *   therefore synced with this ensemble.
 * - A bootstrapped ensemble starts at epoch 0, so epochs prove nothing. The data belongs to the ensemble unless the
 *   server was last in use before the bootstrap.
 */
export function belongsTo(data: DataProvenance, ensemble: EnsembleIdentity): boolean {
  const { identity, epoch = 0 } = data;
  if (identity?.id === ensemble.id) return true;
  const mayHaveJoined = identity === undefined || descendsFrom(ensemble, identity);
  if (!mayHaveJoined) return false;
  const replacedAnotherEnsemble = ensemble.epoch > 0;
  if (replacedAnotherEnsemble) return epoch >= ensemble.epoch;
  return !wasLastUsedBefore(data, ensemble.createdMs);
}

/**
 * A volume that another image wrote has no recorded start, so it is dated by its last write. That time is part of the
 * transaction, and survives a copy of the volume. Without either time, nothing shows that the data is older.
 */
function wasLastUsedBefore({ startedMs, lastWrite }: DataProvenance, timeMs: number): boolean {
  if (startedMs !== undefined) return startedMs < timeMs;
  return lastWrite?.time ? Date.parse(lastWrite.time) + clockToleranceMs < timeMs : false;
}

/**
 * Returns the ensemble that each server is in now, or undefined for a server without an identity. A server that kept
 * running through a recovery still reports the old identity. So of the reported identities that a server's data belongs to,
 * it gets the identity with the highest starting epoch.
 */
export function currentIdentities(
  servers: readonly DataProvenance[],
): readonly (EnsembleIdentity | undefined)[] {
  const identities = servers.flatMap(({ identity }) => identity ?? []).sort((a, b) => b.epoch - a.epoch);
  return servers.map(
    (server) => server.identity && identities.find((identity) => belongsTo(server, identity)),
  );
}

/** Returns the distinct ensemble IDs. More than one means that the servers have unrelated data. */
export function distinctIds(identities: readonly (EnsembleIdentity | undefined)[]): readonly string[] {
  return [...new Set(identities.flatMap((identity) => identity?.id ?? []))];
}

/**
 * Encodes an identity for files on the volume and for peers. Peers read it from the server's class path (see
 * published-state.ts), so it contains no colon or slash.
 */
export function renderIdentity(identity: EnsembleIdentity): string {
  const { id, createdMs, epoch, ancestors, forkZxid, restoredFrom } = identity;
  // `after=A+B` reads: this ensemble came after the ensembles A and B.
  const after = ancestors.length > 0 ? `,after=${ancestors.join('+')}` : '';
  const fork = forkZxid === undefined ? '' : `,fork=${zxidToHex(forkZxid)}`;
  const from = restoredFrom ? `,from=${restoredFrom.join('+')}` : '';
  return `${id},created=${createdMs},epoch=${epoch}${after}${fork}${from}`;
}

const identityPattern =
  /^(\w{1,32}),created=(\d{1,15}),epoch=(\d{1,10})(?:,after=([\w+]+))?(?:,fork=([0-9a-f]{1,16}))?(?:,from=([\w+-]+))?/;

export function parseIdentity(text: unknown): EnsembleIdentity | undefined {
  const match = typeof text === 'string' ? identityPattern.exec(text) : null;
  const [, id, created, epoch, after, fork, from] = match ?? [];
  if (id === undefined) return undefined;
  return {
    id,
    createdMs: Number(created),
    epoch: Number(epoch),
    ancestors: after?.split('+') ?? [],
    forkZxid: fork === undefined ? undefined : zxidFromHex(fork),
    ...(from !== undefined && { restoredFrom: from.split('+') }),
  };
}
