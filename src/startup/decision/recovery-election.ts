// Decides when a recovery with static membership can hold its first election. This server is the source: the ensemble
// continues from its data (recovery.ts). The member list still has all members, so the source needs a quorum of voters.
// Servers that have lost their data usually have to make up the number, but they vote only if the source authorizes them.
//
// Invariant: an empty server is not authorized if its vote could complete a quorum of servers with no data or older data.
// They could elect a leader that overwrites the source.
//
// Only the source decides which empty servers vote. It stores this authorization on its volume before it tells the peers,
// and startup never revokes it. If each empty server decided for itself, two that cannot reach each other would both vote.
//
// The servers start in this order: the authorized empty servers, then the source, then the other members with data.

import { isNewer } from '../../zookeeper/data/zxid.ts';
import { hasQuorum, isSameList, without } from '../../zookeeper/quorum.ts';
import { findConflicts } from './conflicts.ts';
import { type Decision, waitFor } from './decision.ts';
import { hasInheritedAllWrites } from './lineage.ts';
import {
  expectedPeerIds,
  hasNoData,
  hasUnreachableClientPort,
  isUnidentified,
  type PeerState,
  type PeerStates,
} from './peer-state.ts';
import { type LocalState, otherVoterIds } from './state.ts';

export function decideRecoveryElection(self: LocalState, peers: PeerStates): Decision {
  const peerIds = expectedPeerIds(self, peers);
  const conflicts = findConflicts(self, peers, peerIds);
  if (conflicts.length > 0) return { kind: 'wait', waitingFor: conflicts };

  // The source waits until a quorum is ready, because an empty server can learn of its authorization only from a waiting source.
  const { configuredList, authorizedVoters = [] } = self;
  const readyIds = configuredList.voters.filter((id) => id === self.id || isReadyToVote(self, peers.get(id)));
  if (hasQuorum(configuredList, readyIds)) return { kind: 'recover' };

  const chosenIds = chooseMoreEmptyVoters(self, peers);
  if (chosenIds.length > 0) return { kind: 'authorize-voters', voters: [...authorizedVoters, ...chosenIds] };
  const unreadyIds = without(configuredList.voters, readyIds);
  const awaitedIds = peerIds.filter((id) => unreadyIds.includes(id));
  return waitFor(self, peers, awaitedIds);
}

/**
 * Returns the announcements that still hold after a peer's reply. An announcement is a hello in which a server without data
 * reports that it is starting. Silence does not replace it, and neither does running without being queryable.
 *
 * Invariant: an announcement stands only while its voter is not known to have data. If any peer serves, the voters may have
 * copied that peer's data, and could win the election against the source.
 */
export function updateAnnouncements(announcements: PeerStates, id: number, reply: PeerState): PeerStates {
  if (reply.kind === 'serving') return new Map();
  if (reply.kind === 'absent' || hasUnreachableClientPort(reply) || isUnidentified(reply))
    return announcements;
  const confirmsEmptyStart = reply.kind === 'running-without-quorum' && hasNoData(reply);
  if (confirmsEmptyStart) return announcements;
  const isAnnouncement = reply.kind === 'waiting' && reply.peer.isStarting && hasNoData(reply);
  const others = [...announcements].filter(([voterId]) => voterId !== id);
  return new Map(isAnnouncement ? [...others, [id, reply]] : others);
}

/**
 * Returns the current peer states, but substitutes an authorized voter's announcement once it runs and cannot be queried. It
 * cannot report that it is in the new ensemble, so the source would wait for it as for a server with other data.
 */
export function rememberStartedVoters(
  self: LocalState,
  announcements: PeerStates,
  current: PeerStates,
): PeerStates {
  const substitutes = [...announcements].filter(([id]) => {
    const state = current.get(id);
    const runsUnqueried = state?.kind === 'running-without-quorum' && hasUnreachableClientPort(state);
    return runsUnqueried && self.authorizedVoters?.includes(id);
  });
  return new Map([...current, ...substitutes]);
}

/** No peer is serving at this point, because a serving peer blocks the recovery earlier (recovery-blockers.ts). */
function isReadyToVote(self: LocalState, state: PeerState | undefined): boolean {
  if (state?.kind === 'running-without-quorum') return true;
  if (state?.kind !== 'waiting') return false;
  // A member whose writes the recovery keeps starts as soon as the source is running.
  return state.peer.isStarting === true || hasInheritedAllWrites(self.proposedIdentity, state.peer);
}

/**
 * Returns as many further empty servers as can vote without enabling a quorum that could elect older data.
 *
 * For example, server 1 of three is the source, and servers 2 and 3 are empty. Only server 2 may vote, because 2 and 3
 * together would be a quorum. If server 3 has older data instead, server 2 may not vote, because it could elect server 3.
 */
function chooseMoreEmptyVoters(self: LocalState, peers: PeerStates): readonly number[] {
  const isAuthorized = (id: number) => self.authorizedVoters?.includes(id);
  const riskyIds = otherVoterIds(self).filter(
    (id) => isAuthorized(id) || isRiskyVoter(self, id, peers.get(id)),
  );
  // Of the risky votes, the source controls only those of the empty servers that it has not authorized yet.
  const candidateIds = riskyIds.filter((id) => !isAuthorized(id) && awaitsAuthorization(self, peers.get(id)));
  const votingAnywayIds = without(riskyIds, candidateIds);
  const chosenIds: number[] = [];
  for (const id of candidateIds)
    if (!hasQuorum(self.configuredList, [...votingAnywayIds, ...chosenIds, id])) chosenIds.push(id);
  return chosenIds;
}

/**
 * True if the peer's vote must be assumed to help elect older data than the source's. The test is conservative: it clears only
 * lost peers and peers with newer data, so even a peer with the same data as the source counts as risky.
 */
function isRiskyVoter(self: LocalState, id: number, state: PeerState | undefined): boolean {
  const isLost = state?.kind === 'absent' && self.declaredLostIds?.includes(id);
  if (isLost) return false;
  // A server never votes for a server with older data than its own.
  const hasNewerData = state?.kind === 'waiting' && isNewer(state.peer.lastWrite, self.lastWrite);
  return !hasNewerData;
}

function awaitsAuthorization(self: LocalState, state: PeerState | undefined): boolean {
  if (state?.kind !== 'waiting' || state.peer.content === 'data') return false;
  return isSameList(state.peer.configuredList, self.configuredList);
}
