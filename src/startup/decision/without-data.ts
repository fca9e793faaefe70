// Decides when a server without data may vote, given that there is no serving ensemble for it to join.
//
// Invariant: every quorum has at least one copy of each acknowledged write. Two empty servers of three could otherwise
// elect a leader and erase the third server's data. ZooKeeper 3.6 and later let an empty volume vote only if it has the
// file `initialize`, and startup writes that file in three cases:
//
// - All members are empty, and bootstrap a new ensemble (bootstrap.ts).
// - An operator is recovering a static ensemble from one peer's volume, and that peer, the recovery source, has authorized
//   this server to vote (recovery-election.ts).
// - A static ensemble has grown, and its servers with data are too few for a quorum of the new list.

import { emptyVotersAllowed } from '../../zookeeper/list-change.ts';
import { hasQuorum, isSameList, isSameQuorum } from '../../zookeeper/quorum.ts';
import { decideBootstrap } from './bootstrap.ts';
import { type Decision, waitFor } from './decision.ts';
import { isWaitingWithData, type PeerStates } from './peer-state.ts';
import { configuredPeerIds, hasAcceptedRecovery, type WaitingPeer } from './state.ts';

export function decideWithoutData(self: WaitingPeer, peers: PeerStates): Decision {
  const waitForAllPeers = () => waitFor(self, peers, configuredPeerIds(self));
  if (!self.configuredList.voters.includes(self.id)) return waitForAllPeers();
  const candidate = findPeersThatNeedVotes(self, peers).find((peer) => mayVoteFor(self, peer, peers));
  if (candidate) return { kind: 'vote-for-peer', id: candidate.id };
  // A volume that has lost its data shows that an ensemble exists, so it must not bootstrap another.
  return self.content === 'lost' ? waitForAllPeers() : decideBootstrap(self, peers);
}

/** Returns the peers that are waiting to start a static ensemble with their data, and with this server's member list. */
function findPeersThatNeedVotes(self: WaitingPeer, peers: PeerStates): readonly WaitingPeer[] {
  return configuredPeerIds(self)
    .map((id) => peers.get(id))
    .flatMap((state) => (state?.kind === 'waiting' && state.peer.content === 'data' ? [state.peer] : []))
    .filter((peer) => willUseConfiguredList(peer) && isSameList(peer.configuredList, self.configuredList));
}

/** True if the peer will start with its configured list, and so may need empty voters. */
function willUseConfiguredList(peer: WaitingPeer): boolean {
  if (!peer.isRecoverySource) return !peer.hasStoredList;
  // A recovery discards any stored list, so the source's mode decides.
  return peer.membershipMode === 'static' && hasAcceptedRecovery(peer);
}

function mayVoteFor(self: WaitingPeer, peer: WaitingPeer, peers: PeerStates): boolean {
  if (!peer.isRecoverySource) return mayVoteAsAddedServer(self, peer, peers);
  const { authorizedVoters = [] } = peer;
  // The authorized servers must not be a quorum. The source checked that too, but `weight.N` may have been changed since.
  return authorizedVoters.includes(self.id) && !hasQuorum(self.configuredList, authorizedVoters);
}

/**
 * Invariant: after a member list has grown, the election finds every acknowledged write. A quorum of the old list holds each
 * such write, so two conditions suffice:
 *   1. A quorum of the old list is waiting with its data.
 *   2. So few empty servers vote that each possible new quorum overlaps every quorum of the old list.
 *
 * For example, when server 1 grows to three servers, only server 2 may vote. If server 3 voted too, the two empty servers
 * could elect a leader without server 1.
 */
function mayVoteAsAddedServer(self: WaitingPeer, peer: WaitingPeer, peers: PeerStates): boolean {
  const oldList = peer.lastServedList;
  // If the old list includes this server, it has lost its data, and may have acknowledged writes that the peer lacks.
  if (oldList === undefined || oldList.voters.includes(self.id)) return false;

  const presentIds = findPeersThatNeedVotes(self, peers).flatMap(
    ({ id, isRecoverySource, lastServedList }) =>
      !isRecoverySource && lastServedList && isSameQuorum(lastServedList, oldList) ? [id] : [],
  );
  if (!hasQuorum(oldList, presentIds)) return false;

  // A peer that is not known to be empty, such as an unreachable peer, is assumed to vote. `emptyVotersAllowed` then admits the
  // empty servers in ID order while condition 2 holds. Every empty server applies this same rule.
  const isKnownToBeEmpty = (id: number): boolean =>
    peers.get(id)?.kind === 'waiting' && !isWaitingWithData(peers.get(id));
  const possibleVoterIds = configuredPeerIds(self).filter((id) => !isKnownToBeEmpty(id));
  return emptyVotersAllowed(oldList, self.configuredList, possibleVoterIds).includes(self.id);
}
