// Extracts what a restore needs to know from the other members' replies: their ensemble IDs, their epochs, and whether they
// can take part in the restore.

import type { Problem } from '../../../base/problem.ts';
import {
  hasUnreachableClientPort,
  identityOf,
  idsWhere,
  isUnidentified,
  type PeerState,
  type PeerStates,
} from '../../../startup/decision/peer-state.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { noIdentity } from '../../../zookeeper/ensemble-id.ts';
import type { ExistingData } from './existing-data.ts';

/** Returns the IDs of the ensembles whose data the reachable peers may have. */
export function peerEnsembleIds(peers: PeerStates): readonly string[] {
  return listEnsembleIds([...peers.values()].filter(mayHaveData));
}

/** Returns the IDs of the ensembles in which a peer is serving clients. */
export function servingEnsembleIds(peers: PeerStates): readonly string[] {
  return listEnsembleIds([...peers.values()].filter(({ kind }) => kind === 'serving'));
}

/** Returns the ensemble that a restore would have to replace, or undefined if no reachable peer has data. */
export function likelyEnsembleId(peers: PeerStates): string | undefined {
  return servingEnsembleIds(peers)[0] ?? peerEnsembleIds(peers)[0];
}

/** A peer that cannot be queried contributes nothing: its ID is unknown, whereas `none` means that it has no ID. */
function listEnsembleIds(states: readonly PeerState[]): readonly string[] {
  const queried = states.filter((state) => !isUnidentified(state) && !hasUnreachableClientPort(state));
  return [...new Set(queried.map((state) => identityOf(state)?.id ?? noIdentity))];
}

function mayHaveData(state: PeerState): boolean {
  // A peer that is waiting in startup reports what its volume holds.
  if (state.kind === 'waiting') return state.peer.content === 'data';
  // Once ZooKeeper runs, with a quorum (`serving`) or without, the peer no longer reports its volume. Assume it has data.
  return state.kind === 'serving' || state.kind === 'running-without-quorum';
}

/** Returns the epochs that the peers are known to have used, which the restored ensemble must not use again. */
export function peerEpochs(peers: PeerStates): readonly number[] {
  return [...peers.values()].flatMap((state) => {
    const firstEpochOfEnsemble = identityOf(state)?.epoch ?? 0;
    return [firstEpochOfEnsemble, currentEpoch(state)];
  });
}

/** Returns 0 if the peer does not report its epoch. */
function currentEpoch(state: PeerState): number {
  if (state.kind === 'serving') return epochOf(state.zxid ?? 0n);
  return state.kind === 'waiting' ? (state.peer.epoch ?? 0) : 0;
}

export function checkUnidentifiedPeers(peers: PeerStates): readonly Problem[] {
  return idsWhere(peers, isUnidentified).map((id) => ({
    id: 'restore-peers-have-data',
    severity: 'warning',
    subject: `server ${id}`,
    message: `server ${id} is running but cannot be queried, and may have data; this server will not serve the backup while it runs`,
    fix: `check that server ${id} is below ZK_MAX_CLIENT_CNXNS and accepts this server's certificate, or restart it`,
  }));
}

/** Returns the server IDs of the running peers whose ensemble ID cannot be read in this configuration. */
export function peersWithUnknownId(peers: PeerStates): readonly number[] {
  return idsWhere(peers, hasUnreachableClientPort);
}

/** Returns the server IDs of the peers whose startup has paused at a volume error (ZK_HOLD_ON_VOLUME_ERROR). */
export function peersOnHold(peers: PeerStates): readonly number[] {
  return idsWhere(peers, (state) => state.kind === 'absent' && state.cause === 'on-hold');
}

/** Returns the server IDs of the peers that may be on hold. DNS caches make even a running peer unreachable if its pod is new. */
export function unreachablePeers(peers: PeerStates): readonly number[] {
  return idsWhere(
    peers,
    (state) => state.kind === 'absent' && state.cause !== 'on-hold' && state.cause !== 'source-retired',
  );
}

/**
 * Returns `existing` with the ID of the ensemble that last wrote to it. If this server kept running while a peer recovered
 * the ensemble under a new ID, its volume still records the old ID, although it has the new ensemble's writes.
 *
 * An unclaimed backup has no writes of its own, so it gets the peers' ID, and --replace-ensemble covers it too.
 */
export function withCurrentEnsemble(existing: ExistingData, peers: PeerStates): ExistingData {
  if (existing.isUnclaimedBackup)
    return { ...existing, ensembleId: likelyEnsembleId(peers) ?? existing.ensembleId };
  // The new ensemble lists the old ID as an ancestor. A write after its starting epoch shows that this server has joined it.
  const successor = [...peers.values()]
    .map(identityOf)
    .find(
      (identity) =>
        identity?.ancestors.includes(existing.ensembleId) && epochOf(existing.lastZxid) > identity.epoch,
    );
  return successor ? { ...existing, ensembleId: successor.id } : existing;
}
