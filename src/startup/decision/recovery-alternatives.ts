// Decides whether a server with a recovery request (recovery.ts) can do without the recovery. A needless recovery could
// discard writes, so the server joins its ensemble or starts normally if it can.

import { hasQuorum, isSameQuorum } from '../../zookeeper/quorum.ts';
import { type Decision, waitFor } from './decision.ts';
import { findServingEnsemble, isSameEnsemble, type ServingEnsemble } from './lineage.ts';
import { decideAsMember } from './member.ts';
import {
  expectedPeerIds,
  idsWhere,
  type PeerState,
  type PeerStates,
  startedWithDataAndSameList,
} from './peer-state.ts';
import {
  hasAcceptedRecovery,
  hasListChanged,
  isListedMember,
  type LocalState,
  lastServedOrConfiguredList,
  wasStandalone,
} from './state.ts';

/** Returns undefined if the recovery must go ahead. A decision to start or join drops the request; a wait keeps it. */
export function avoidNeedlessRecovery(self: LocalState, peers: PeerStates): Decision | undefined {
  // If this server last ran standalone, its writes exist only on this volume. Joining an ensemble would discard them.
  if (wasStandalone(self)) return undefined;

  const serving = findServingEnsemble(peers);
  if (serving) return isCloneOfServingEnsemble(self, serving) ? undefined : joinOrWait(self, peers);

  if (hasAlreadyRecoveredToNewAddresses(self, peers)) return { kind: 'start' };
  // An accepted recovery goes ahead even if an election is possible, because peers may already have acted on it.
  if (hasAcceptedRecovery(self)) return undefined;
  return canElectLeader(self, peers) ? { kind: 'start' } : undefined;
}

/**
 * True if this volume was copied to new addresses while the original ensemble keeps serving. The copy's stored list still
 * names the original's servers, so it finds them, but must not join them. If the ensemble had moved instead, it would no
 * longer be serving at the old addresses.
 */
function isCloneOfServingEnsemble(self: LocalState, serving: ServingEnsemble): boolean {
  return Boolean(self.hasNewAddresses && self.hasStoredList) && isSameEnsemble(self, serving);
}

/**
 * Joins the serving ensemble if an ordinary member could. Unlike `join`, a `start` decision enters an election, which could
 * create a second ensemble alongside the serving one, so it becomes a wait.
 */
function joinOrWait(self: LocalState, peers: PeerStates): Decision {
  const decision = decideAsMember({ ...self, isRecoverySource: false }, peers);
  return decision.kind === 'start' ? waitFor(self, peers, expectedPeerIds(self, peers)) : decision;
}

/**
 * True if an earlier startup already ran the recovery for an address change, so that this server only has to start:
 *
 * 1. That startup gave this volume the new ensemble's identity.
 * 2. Peers started with that identity, and are still waiting to elect this server.
 * 3. ZooKeeper failed on this server before it served, which left the request in place and `hasNewAddresses` true.
 */
function hasAlreadyRecoveredToNewAddresses(
  { hasNewAddresses, hasStoredList, identity }: LocalState,
  peers: PeerStates,
): boolean {
  // A stored list rules out step 2, because such a recovery starts with this server as the only member and needs no votes.
  if (hasStoredList) return false;
  if (!hasNewAddresses || identity === undefined) return false;
  return [...peers.values()].some(
    (state) => state.kind === 'running-without-quorum' && state.identity?.id === identity.id,
  );
}

/** True if enough members still have their data for an ordinary election. */
function canElectLeader(self: LocalState, peers: PeerStates): boolean {
  if (!wouldStartWithLastServedList(self)) return false;
  const intactIds = [self.id, ...idsWhere(peers, (state) => isIntactPeer(self, state))];
  // An interrupted change of the member list may have been committed, so the election needs a quorum of that list too.
  if (self.pendingList && !hasQuorum(self.pendingList, intactIds)) return false;
  return hasQuorum(lastServedOrConfiguredList(self), intactIds);
}

/** True if this server would start as a member of the list that it last served with, at the same addresses. */
function wouldStartWithLastServedList(self: LocalState): boolean {
  if (!isListedMember(self) || self.hasNewAddresses) return false;
  const startsWithStoredList = self.membershipMode === 'dynamic' && self.hasStoredList;
  return startsWithStoredList || !hasListChanged(self);
}

/** True if the peer still has its data from this server's ensemble and last member list. */
function isIntactPeer(self: LocalState, state: PeerState): boolean {
  if (state.kind !== 'waiting') return startedWithDataAndSameList(state);
  const { peer } = state;
  // A peer that has accepted its own recovery is committed to a new ensemble.
  const hasSameEnsembleData =
    peer.content === 'data' && !hasAcceptedRecovery(peer) && isSameEnsemble(self, peer);
  if (!hasSameEnsembleData) return false;
  return isSameQuorum(lastServedOrConfiguredList(peer), lastServedOrConfiguredList(self));
}
