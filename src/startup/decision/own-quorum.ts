// Keeps a member with data from starting until it has evidence that its peers belong to the same ensemble.
//
// Invariant: a volume with writes enters an election only after it has seen a quorum of its own ensemble, or a member that
// has already passed this check. Silence proves nothing. If all pods start simultaneously, none finds a peer, and a
// volume that was retained from another ensemble could win the election and overwrite the others. One exception is a peer
// that is reachable but fails the TLS handshake. It counts toward the quorum, so that a certificate error cannot cause an outage.
//
// The wait costs no availability, because the server could not serve without a quorum anyway. In ZooKeeper's read-only mode
// it could, so that mode disables the rule (`startsWithoutQuorum`). ZK_WAIT_FOR_QUORUM=false disables it too.

import { hasQuorum, without } from '../../zookeeper/quorum.ts';
import { type Blocker, describeBlocker } from './blocker.ts';
import type { Decision } from './decision.ts';
import { hasInheritedAllWrites, isSameEnsemble } from './lineage.ts';
import {
  expectedPeerIds,
  hasNoData,
  idsWhere,
  type PeerState,
  type PeerStates,
  runsZooKeeper,
} from './peer-state.ts';
import {
  hasAcceptedRecovery,
  hasWrites,
  type LocalState,
  lastServedOrConfiguredList,
  type WaitingPeer,
} from './state.ts';

/**
 * Returns a decision to wait, or undefined if the server may start.
 * @param peers must have passed `decideByIdentity`, so that no running peer belongs to another ensemble
 */
export function waitForOwnQuorum(self: LocalState, peers: PeerStates): Decision | undefined {
  if (self.startsWithoutQuorum || !hasWrites(self)) return undefined;
  // A member that has started has already passed this check. Joining it also prevents a deadlock: this server's stored
  // list may be too outdated to have a quorum, and the server can receive the newer list only once it runs ZooKeeper.
  if (hasAnyMemberStarted(self, peers)) return undefined;

  const presentIds = [self.id, ...idsWhere(peers, (state) => countsTowardQuorum(self, state))];
  if (hasQuorum(lastServedOrConfiguredList(self), presentIds)) return undefined;
  // An interrupted reconfiguration may have been committed, so a quorum of its list suffices too.
  if (self.pendingList && hasQuorum(self.pendingList, presentIds)) return undefined;

  const missingIds = without(expectedPeerIds(self, peers), presentIds);
  return { kind: 'wait', waitingFor: describeMissingMembers(self, peers, missingIds) };
}

/** True if a peer runs ZooKeeper, or is a member with data that has announced its start. */
export function hasAnyMemberStarted(self: LocalState, peers: PeerStates): boolean {
  const isStartingWithData = (state: PeerState) =>
    state.kind === 'waiting' && state.peer.isStarting && hasDataOfEnsemble(self, state.peer);
  return [...peers.values()].some((state) => runsZooKeeper(state) || isStartingWithData(state));
}

function countsTowardQuorum(self: LocalState, state: PeerState): boolean {
  if (state.kind === 'absent') return state.cause === 'tls-failed';
  // `isPrepared` means that the peer was interrupted during the bootstrap. It has no data yet, but its marker lets it vote.
  return state.kind === 'waiting' && (state.peer.isPrepared || hasDataOfEnsemble(self, state.peer));
}

function hasDataOfEnsemble(self: LocalState, peer: WaitingPeer): boolean {
  const isObsolete = peer.supersededByPeer !== undefined;
  if (peer.content !== 'data' || isObsolete || hasAcceptedRecovery(peer)) return false;
  return isSameEnsemble(self, peer) || hasInheritedAllWrites(self.identity, peer);
}

/**
 * A hold and a DNS failure have their own fixes. Peers without data call for a recovery only if the other voters are too few
 * for a quorum. Every other reason gets the advice that lists all ways to end this wait.
 */
function describeMissingMembers(
  self: LocalState,
  peers: PeerStates,
  ids: readonly number[],
): readonly Blocker[] {
  const emptyIds = ids.filter((id) => hasNoData(peers.get(id)));
  const mayRegainQuorum = [lastServedOrConfiguredList(self), self.pendingList].some(
    (list) => list && hasQuorum(list, without(list.voters, emptyIds)),
  );
  return ids.map((id) => {
    const blocker = describeBlocker(self, id, peers.get(id));
    if (emptyIds.includes(id)) {
      if (!mayRegainQuorum) return { ...blocker, cause: 'too-few-volumes' };
      // The advice should name only the other missing members, because this peer has already been started.
      if (emptyIds.length < ids.length) return blocker;
    }
    const hasOwnFix = blocker.cause === 'on-hold' || blocker.cause === 'dns-failure';
    return hasOwnFix ? blocker : { ...blocker, cause: 'too-few-members' };
  });
}
