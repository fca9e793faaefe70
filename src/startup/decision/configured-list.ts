// Decides when a server starts with the configured list: the members in its settings. Static membership always uses that
// list, and dynamic membership uses it until ZooKeeper has stored a list on the volume.
//
// Unless a peer conflicts with it, the server joins an ensemble that is already serving. If it cannot join one, the rules in
// with-data.ts or without-data.ts decide whether it may take part in an election.

import { distance, hasQuorum } from '../../zookeeper/quorum.ts';
import { findConflicts, voterDistance } from './conflicts.ts';
import { type Decision, waitForFirstReplies, waitIfBlocked } from './decision.ts';
import { isSuperseded, rejectIncompatiblePeers } from './incompatible-peers.ts';
import { type PeerState, type PeerStates, runsZooKeeper } from './peer-state.ts';
import {
  configuredPeerIds,
  hasListChanged,
  lastServedOrConfiguredList,
  otherVoterIds,
  type WaitingPeer,
} from './state.ts';
import { decideWithData } from './with-data.ts';
import { decideWithoutData } from './without-data.ts';

export function decideWithConfiguredList(self: WaitingPeer, allPeers: PeerStates): Decision {
  const peers = treatSupersededAsAbsent(allPeers);
  return (
    rejectIncompatiblePeers(self, allPeers) ??
    waitIfBlocked(findConflicts(self, peers, configuredPeerIds(self))) ??
    waitForFirstReplies(self, peers, configuredPeerIds(self)) ??
    joinServingPeer(self, peers) ??
    (self.content === 'data' ? decideWithData(self, peers) : decideWithoutData(self, peers))
  );
}

/** A superseded peer has found that its data is obsolete. It still replies, but fails its startup and never votes. */
function treatSupersededAsAbsent(peers: PeerStates): PeerStates {
  const absent: PeerState = {
    kind: 'absent',
    reason: 'failed its startup checks; see its log',
    cause: 'down',
  };
  return new Map([...peers].map(([id, state]) => [id, isSuperseded(state) ? absent : state]));
}

function joinServingPeer(self: WaitingPeer, peers: PeerStates): Decision | undefined {
  for (const id of configuredPeerIds(self)) {
    const state = peers.get(id);
    if (state?.kind === 'serving' && mayJoin(self, peers)) return { kind: 'join', id, mode: state.mode };
  }
  return undefined;
}

/**
 * Invariant: a server with data joins under a changed list only if a quorum of that list is serving, and no voter runs
 * with another list.
 *
 * Suppose that server 1 restarts with a list that has grown from servers 1 to 3 to servers 1 to 5, and finds that server 2
 * is serving. A follower reports its own list rather than its leader's, so there may be no leader for the new list. Server 1
 * could then form a second quorum with servers 4 and 5, if they have stale data.
 */
function mayJoin(self: WaitingPeer, peers: PeerStates): boolean {
  // A server without data cannot form a quorum, because it does not vote until it has synced.
  if (self.content !== 'data' || !hasListChanged(self)) return true;
  const voterIds = otherVoterIds(self);
  if (voterIds.some((id) => runsWithOtherList(self, peers.get(id)))) return false;
  const servingIds = voterIds.filter((id) => peers.get(id)?.kind === 'serving');
  return hasQuorum(self.configuredList, servingIds);
}

/** A peer from another image, or with a blocked client port, may report no list. It is assumed to have this server's list. */
function runsWithOtherList(self: WaitingPeer, state: PeerState | undefined): boolean {
  if (!runsZooKeeper(state) || state.reportedVoters === undefined) return false;
  // While a change of one voter rolls out, some peers still have the previous list, so that much difference is tolerated.
  const isSmallChange = distance(lastServedOrConfiguredList(self).voters, self.configuredList.voters) <= 1;
  return voterDistance(state.reportedVoters, self.configuredList) > (isSmallChange ? 1 : 0);
}
