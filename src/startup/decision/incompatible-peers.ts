// Fails the startup if a peer's data or member list can never be combined with this server's. conflicts.ts has the
// conflicts that waiting can resolve.
//
// Invariant: data from a standalone server never meets other data in an election. Standalone writes get no epoch of their
// own, so ZooKeeper would treat different transactions with the same zxid as identical, and the replicas would diverge.
//
// Suppose that an ensemble was scaled down to server 1, which accepted writes, and is now scaled up again. Servers 2 and 3
// return with obsolete data. Each learns that from server 1, records on its volume that it is superseded, and fails every
// startup from then on. Server 1 cannot form an ensemble with those volumes, so it fails too, and the operator must choose the
// data to keep. evidence.ts distinguishes server 1 from a stranger at its address.

import { hasQuorum, isSameList, without } from '../../zookeeper/quorum.ts';
import { type Decision, waitIfBlocked } from './decision.ts';
import { findStandaloneData, supersedes } from './evidence.ts';
import { idsWhere, keepLastReplies, type PeerState, type PeerStates } from './peer-state.ts';
import { configuredPeerIds, otherVoterIds, type WaitingPeer, wasStandalone } from './state.ts';

export function rejectIncompatiblePeers(self: WaitingPeer, peers: PeerStates): Decision | undefined {
  const rejection = rejectOncePeersAreSuperseded(self, peers);
  if (rejection) return rejection;
  const members = [...peers].filter(
    ([id, state]) => configuredPeerIds(self).includes(id) && !isSuperseded(state),
  );
  return (
    members.map(([id, state]) => checkPeer(self, id, state)).find((decision) => decision !== undefined) ??
    waitForUnknownStandalone(self, new Map(members))
  );
}

function checkPeer(self: WaitingPeer, id: number, state: PeerState): Decision | undefined {
  if (self.content !== 'data') return checkBootstrapList(self, id, state);
  if (wasStandalone(self)) return checkAsFormerStandalone(self, id, state);
  return checkAsFormerMember(self, id, state);
}

export function isSuperseded(state: PeerState): boolean {
  return state.kind === 'waiting' && state.peer.supersededByPeer !== undefined;
}

/**
 * Fails the server whose data supersedes its peers' data (server 1 in the example), once enough peers have recorded that. It
 * must stay up while the unaware peers are a quorum, because they could otherwise elect a leader and serve obsolete data.
 */
function rejectOncePeersAreSuperseded(self: WaitingPeer, peers: PeerStates): Decision | undefined {
  const supersededIds = idsWhere(
    peers,
    (state) => state.kind === 'waiting' && state.peer.supersededByPeer === self.id,
  );
  const [id] = supersededIds;
  // A recovery request means that the operator has already chosen this server's data.
  if (id === undefined || self.isRecoverySource) return undefined;
  const unawareIds = without(otherVoterIds(self), supersededIds);
  return hasQuorum(self.configuredList, unawareIds) ? undefined : { kind: 'reject-standalone', id };
}

/**
 * Fails this startup and marks the volume as obsolete if a standalone peer's data supersedes it. This applies even to a recovery
 * source, so that a recovery cannot discard the standalone peer's writes.
 */
function checkAsFormerMember(self: WaitingPeer, id: number, state: PeerState): Decision | undefined {
  const standalone = findStandaloneData(state);
  return standalone && supersedes(standalone, self) ? { kind: 'superseded', id } : undefined;
}

function checkAsFormerStandalone(self: WaitingPeer, id: number, state: PeerState): Decision | undefined {
  // With a recovery request, the operator has chosen this server's data.
  if (self.isRecoverySource) return undefined;
  // Both servers ran standalone, so the operator must choose between them.
  if (findStandaloneData(state)) return { kind: 'reject-standalone', id };
  if (state.kind !== 'serving') return undefined;
  // Standalone data cannot join a serving ensemble, so this startup fails either way. The volume is also marked as obsolete if
  // that ensemble shares its history, or is a later installation with client data.
  return { kind: supersedes(state, self) ? 'superseded' : 'reject-standalone', id };
}

/**
 * Waits for every peer with standalone data. `checkAsFormerMember` has already found no proof that such data supersedes this
 * volume, so the volume is not marked. The peer may still have the newest writes, so the server must not start either.
 */
function waitForUnknownStandalone(self: WaitingPeer, peers: PeerStates): Decision | undefined {
  if (self.content !== 'data' || wasStandalone(self)) return undefined;
  const ids = idsWhere(peers, (state) => findStandaloneData(state) !== undefined);
  const reason = "has a standalone server's data, which may or may not have replaced this ensemble";
  return waitIfBlocked(ids.map((id) => ({ id, reason, cause: 'unknown-standalone' })));
}

/**
 * Keeps the last reply of a peer that was running standalone, unless it is known to have no client data. In the example, server 1
 * is silent while it restarts with the new member list, and servers 2 and 3 must not start in that moment.
 */
export function rememberStandalone(self: WaitingPeer, previous: PeerStates, current: PeerStates): PeerStates {
  if (self.content !== 'data' || wasStandalone(self)) return current;
  return keepLastReplies(previous, current, (state) => state.kind === 'standalone' && !state.isUnused);
}

/** Invariant: all servers bootstrap with the same member list. Different lists could elect two leaders. */
function checkBootstrapList(self: WaitingPeer, id: number, state: PeerState): Decision | undefined {
  if (self.content !== 'empty' || state.kind !== 'waiting' || state.peer.content !== 'empty')
    return undefined;
  // A pod beyond the bootstrap size lists itself as an observer, and takes no part in the bootstrap.
  const joinsLater = self.membershipMode === 'dynamic' && !self.configuredList.voters.includes(self.id);
  if (joinsLater || isSameList(state.peer.configuredList, self.configuredList)) return undefined;
  return { kind: 'reject-member-list', id };
}
