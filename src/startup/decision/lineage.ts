// Decides whether two servers have data of the same ensemble, or whether one ensemble (the successor) has replaced the other.
//
// Comparing IDs is not enough, because a server records its identity only at startup. Suppose that server 3 keeps running
// while ensemble A is recovered as ensemble B. It syncs with B's leader, but still reports A. So `belongsTo(server, B)` is
// true in either case: the server reports B's ID, or it reports an ancestor of B and has reached B's starting epoch.

import { epochOf } from '../../zookeeper/data/zxid.ts';
import {
  belongsTo,
  type DataProvenance,
  descendsFrom,
  type EnsembleIdentity,
  idOf,
  isLater,
} from '../../zookeeper/ensemble-id.ts';
import { identityOf, type PeerState, type PeerStates } from './peer-state.ts';
import { type LocalState, type WaitingPeer, wasStandalone } from './state.ts';

export interface ServingEnsemble extends DataProvenance {
  /** The leader if it reports its zxid, and otherwise the serving peer with the newest identity. */
  readonly serverId: number;
}

/** True if both servers have the same identity or none, or if either server's data belongs to the other's ensemble. */
export function isSameEnsemble(self: LocalState, peer: DataProvenance): boolean {
  if (self.identity?.id === peer.identity?.id) return true;
  // Before a bootstrap or a recovery, this server proposes the new ensemble's identity. A peer may have adopted it already.
  const hasAdoptedProposedIdentity = peer.identity && peer.identity.id === self.proposedIdentity?.id;
  if (hasAdoptedProposedIdentity) return true;
  const hasJoinedPeerEnsemble = peer.identity && belongsTo(self, peer.identity);
  if (hasJoinedPeerEnsemble) return true;
  // The remaining case is the reverse: the peer has joined this server's ensemble.
  if (self.identity === undefined) return false;
  if (peer.epoch === undefined) return isAssumedToHaveJoined(peer, self.identity);
  return belongsTo(peer, self.identity);
}

/**
 * Replaces `belongsTo` for a peer with an unknown epoch, such as a follower. The peer is assumed to have joined if it has no
 * identity, or may have kept running through a recovery. Otherwise, a healthy member would block this server.
 */
function isAssumedToHaveJoined(peer: DataProvenance, ensemble: EnsembleIdentity): boolean {
  return peer.identity === undefined || wasRecoveredFrom(ensemble, peer.identity);
}

/** True if the peer's ensemble replaced this server's ensemble. */
export function isInSuccessor(peer: DataProvenance, self: LocalState): boolean {
  return descendsFrom(peer.identity, self.identity) || wasRestoredOverLocalEnsemble(peer, self);
}

/**
 * An ensemble that was restored onto empty volumes names no ancestor. It counts as the successor if it was created later,
 * started above this volume's epoch, and has elected a leader. For example, this volume is in epoch 7, the restored ensemble
 * started at epoch 70,000, and its first election has taken the peer to epoch 70,001.
 *
 * A bootstrapped ensemble never qualifies, because it starts at epoch 0. Nor does a server that has restored a backup and is
 * still waiting or runs standalone, because only an election raises the epoch.
 */
function wasRestoredOverLocalEnsemble(peer: DataProvenance, self: LocalState): boolean {
  if (peer.identity === undefined) return false;
  const startingEpoch = peer.identity.epoch;
  const startedAboveLocalEpoch = startingEpoch > (self.epoch ?? 0);
  const hasElectedLeader = (peer.epoch ?? 0) > startingEpoch;
  return isLater(peer.identity, self.identity) && startedAboveLocalEpoch && hasElectedLeader;
}

/** True if `ensemble` was recovered from the server's ensemble, at or after the server's last write. */
export function hasInheritedAllWrites(ensemble: EnsembleIdentity | undefined, server: WaitingPeer): boolean {
  if (ensemble?.forkZxid === undefined || server.lastWrite === undefined) return false;
  // The zxids of a standalone server cannot be compared with an ensemble's.
  if (wasStandalone(server)) return false;
  const [predecessorId] = ensemble.ancestors;
  const lastInheritedZxid = ensemble.forkZxid;
  return predecessorId === idOf(server.identity) && server.lastWrite.zxid <= lastInheritedZxid;
}

/** Returns the identity and, if the leader reports it, the epoch of the ensemble that the peers are serving. */
export function findServingEnsemble(peers: PeerStates): ServingEnsemble | undefined {
  const newestFirst = [...peers]
    .flatMap(([serverId, state]) => (state.kind === 'serving' ? [{ serverId, ...state }] : []))
    .sort((a, b) => (isLater(a.identity, b.identity) ? -1 : 1));
  const leader = newestFirst.find(({ mode }) => mode === 'leader');
  if (leader?.zxid === undefined) return newestFirst[0];
  // The epoch comes from the leader, because only its zxid is certain to be in the current epoch. The leader's identity may be
  // outdated, so the serving peers' identities are tried, newest first, until one matches the leader's data.
  const leaderData = { identity: leader.identity, epoch: epochOf(leader.zxid) };
  const upToDatePeer = newestFirst.find(({ identity }) => identity && belongsTo(leaderData, identity));
  return { serverId: leader.serverId, epoch: leaderData.epoch, identity: upToDatePeer?.identity };
}

/**
 * Returns the ensemble that a server is really in, if it kept running through a recovery and so reports an outdated identity.
 * After several recoveries, this is the newest ensemble whose starting epoch the server has reached.
 */
export function findJoinedSuccessor(
  server: DataProvenance,
  knownIdentities: readonly EnsembleIdentity[],
): EnsembleIdentity | undefined {
  return knownIdentities
    .filter((ensemble) => wasRecoveredFrom(ensemble, server.identity) && belongsTo(server, ensemble))
    .sort((a, b) => b.epoch - a.epoch)[0];
}

export function listKnownIdentities(self: LocalState, peers: PeerStates): readonly EnsembleIdentity[] {
  return [self.identity, ...[...peers.values()].map(identityOf)].filter((identity) => identity !== undefined);
}

/** Corrects the identity of this server and of each serving peer, if it kept running through a recovery. */
export function withCurrentIdentities(self: LocalState, peers: PeerStates) {
  const known = listKnownIdentities(self, peers);
  // Serving peers are in their leader's epoch. If no peer reports that epoch, the leader may be this server: commands such
  // as `zk-member recover` also call this function, alongside a running server.
  const leaderEpoch = findServingEnsemble(peers)?.epoch ?? self.epoch;
  const correct = (state: PeerState): PeerState => {
    if (state.kind !== 'serving') return state;
    const successor = findJoinedSuccessor({ identity: state.identity, epoch: leaderEpoch }, known);
    return successor ? { ...state, identity: successor } : state;
  };
  return {
    self: { ...self, identity: findJoinedSuccessor(self, known) ?? self.identity },
    peers: new Map([...peers].map(([id, state]) => [id, correct(state)])),
  };
}

/** Only a recovery has a `forkZxid`, the last write that it inherited. A restore has none. */
function wasRecoveredFrom(ensemble: EnsembleIdentity, ancestor: EnsembleIdentity | undefined): boolean {
  return ensemble.forkZxid !== undefined && descendsFrom(ensemble, ancestor);
}
