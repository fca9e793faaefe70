// Decides when a server with data may take part in an election under the member list in its settings. If it last served with
// the same list, it needs no further check here, because any two quorums of one list intersect.
//
// Invariant: under a changed list, the server starts only if a quorum of the old list is present. That quorum includes a
// server with every acknowledged write, and leaves too few servers to continue under the old list.
//
// Suppose that servers 1 to 3 grow to servers 1 to 5, and server 3 has missed the last write. Without this rule, servers 3,
// 4 and 5 could form a quorum of the new list while servers 1 and 2 are unreachable, and discard that write.

import { quorumsIntersect } from '../../zookeeper/list-change.ts';
import { distance, hasQuorum, without } from '../../zookeeper/quorum.ts';
import { type Decision, waitFor } from './decision.ts';
import { hasNoData, type PeerState, type PeerStates, reportedVoterIds, runsZooKeeper } from './peer-state.ts';
import { configuredPeerIds, hasListChanged, lastServedOrConfiguredList, type WaitingPeer } from './state.ts';

export function decideWithData(self: WaitingPeer, peers: PeerStates): Decision {
  if (!hasListChanged(self)) return { kind: 'start' };
  const oldList = lastServedOrConfiguredList(self);
  const newList = self.configuredList;
  const addedIdsThatMayHaveData = findAddedVotersThatMayHaveData(self, peers);

  const presentIds = oldList.voters.filter(
    (id) => id === self.id || countsTowardOldQuorum(self, peers.get(id)),
  );
  if (!hasQuorum(oldList, presentIds))
    return waitForVoters(self, peers, [...without(oldList.voters, presentIds), ...addedIdsThatMayHaveData]);

  // An empty voter starts only while it sees this server waiting with data. If this server started first, the empty voters
  // would never start, and the election could lack a quorum.
  const votingIds = newList.voters.filter((id) => id === self.id || willVote(peers.get(id)));
  if (!hasQuorum(newList, votingIds))
    return waitForVoters(self, peers, [...without(newList.voters, votingIds), ...addedIdsThatMayHaveData]);

  if (addedIdsThatMayHaveData.length > 0) return waitForVoters(self, peers, addedIdsThatMayHaveData);
  return { kind: 'start' };
}

/** Returns a decision to wait. The IDs affect only the log, which omits the voters that are no longer configured. */
function waitForVoters(self: WaitingPeer, peers: PeerStates, ids: readonly number[]): Decision {
  const awaitedIds = configuredPeerIds(self).filter((id) => ids.includes(id));
  return waitFor(self, peers, awaitedIds);
}

/**
 * If the two lists can have disjoint quorums, the added voters must be known to have no data. An empty volume votes only
 * when without-data.ts allows it, but a volume with stale data would vote immediately.
 */
function findAddedVotersThatMayHaveData(self: WaitingPeer, peers: PeerStates): readonly number[] {
  const oldList = lastServedOrConfiguredList(self);
  if (quorumsIntersect(oldList, self.configuredList)) return [];
  return without(self.configuredList.voters, oldList.voters).filter((id) => !hasNoData(peers.get(id)));
}

/** True if the voter is reachable, and uses the old or the new list. A waiting voter must also have its data. */
function countsTowardOldQuorum(self: WaitingPeer, state: PeerState | undefined): boolean {
  const lists = [lastServedOrConfiguredList(self), self.configuredList];
  const isSameSet = (a: readonly number[], b: readonly number[]) => distance(a, b) === 0;
  const isOldOrNew = (voters: readonly number[]) => lists.some((list) => isSameSet(voters, list.voters));
  if (state?.kind === 'waiting') {
    const { content, lastServedList } = state.peer;
    return content === 'data' && (lastServedList === undefined || isOldOrNew(lastServedList.voters));
  }
  if (!runsZooKeeper(state)) return false;
  const voters = reportedVoterIds(state);
  // The voters are unknown if the peer comes from another image, or if its client port is blocked.
  // Such a peer is assumed to use the old list if it is serving.
  return voters ? isOldOrNew(voters) : state.kind === 'serving';
}

/** True if the peer will vote in the election that this server starts. A serving peer already has a leader, so it will not. */
function willVote(state: PeerState | undefined): boolean {
  if (state?.kind !== 'waiting') return state?.kind === 'running-without-quorum';
  return state.peer.content === 'data' || state.peer.isStarting === true;
}
