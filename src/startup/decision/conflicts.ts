// Finds the peers whose data or member list conflicts with this server's. Restarting such a peer can resolve the conflict, so
// this server waits, even if it could otherwise join an ensemble. incompatible-peers.ts has the conflicts that fail the startup.

import { distance, type QuorumConfig } from '../../zookeeper/quorum.ts';
import type { Blocker } from './blocker.ts';
import {
  hasNoData,
  isWaitingWithData,
  type PeerState,
  type PeerStates,
  type ReportedVoters,
  runsZooKeeper,
} from './peer-state.ts';
import { type WaitingPeer, wasStandalone } from './state.ts';

export function findConflicts(
  self: WaitingPeer,
  peers: PeerStates,
  ids: readonly number[],
): readonly Blocker[] {
  return ids.flatMap((id) => {
    const state = peers.get(id);
    if (state === undefined) return [];
    return findStandaloneConflict(self, id, state) ?? findListConflict(self, id, state) ?? [];
  });
}

/**
 * Invariant: data from a standalone server never meets other data in an election. Standalone writes get no epoch of their
 * own, so ZooKeeper would treat different transactions with the same zxid as identical.
 */
function findStandaloneConflict(self: WaitingPeer, id: number, state: PeerState): Blocker | undefined {
  if (state.kind === 'standalone')
    return { id, reason: 'is running as a standalone server', cause: 'running-standalone' };
  if (!wasStandalone(self)) return undefined;
  if (state.kind === 'serving')
    return {
      id,
      reason: "is serving an ensemble that lacks this volume's data",
      cause: 'ensemble-still-running',
    };
  // This server was the only member, so the peer has been added since, and should have started with an empty volume.
  if (state.kind === 'running-without-quorum' && !hasNoData(state))
    return { id, reason: 'is running with different data', cause: 'added-with-data' };
  if (isWaitingWithData(state))
    return { id, reason: 'is waiting with different data', cause: 'conflicting-data' };
  return undefined;
}

function findListConflict(self: WaitingPeer, id: number, state: PeerState): Blocker | undefined {
  if (state.kind === 'waiting' && hasMissedOwnRemoval(self, state.peer)) {
    const reason = 'is also waiting, and its last member list excludes this server';
    return { id, reason, cause: 'different-last-config' };
  }
  if (!runsZooKeeper(state)) return undefined;
  // A peer that reports no list is assumed to have a compatible list.
  const reported = state.reportedVoters;
  if (reported === undefined || isCompatibleList(self, reported)) return undefined;

  const ownCount = self.configuredList.voters.length;
  const peerCount = 'voters' in reported ? reported.voters.length : reported.count;
  const peerVoters =
    'voters' in reported ? `the voters ${reported.voters.join(', ')}` : `${peerCount} voters`;
  // An empty server that is being added gets different advice: a static ensemble can switch to dynamic membership to grow.
  const isScaleUp = self.content !== 'data' && peerCount < ownCount;
  return {
    id,
    reason: `${state.kind === 'serving' ? 'serves' : 'runs'} with ${peerVoters}, but this server lists ${ownCount}`,
    cause: isScaleUp ? 'smaller-member-list' : 'different-member-list',
  };
}

/**
 * Invariant: a voter does not start if a waiting peer's list shows that it was removed, because it could revive the old
 * member list together with other stale servers. A recovery source is exempt, because the operator chose its data.
 */
function hasMissedOwnRemoval(self: WaitingPeer, peer: WaitingPeer): boolean {
  if (self.content !== 'data' || peer.content !== 'data' || self.isRecoverySource) return false;
  // A peer with a lower epoch has the older list. If that list lacks this server, the peer has missed its addition.
  if (peer.epoch !== undefined && peer.epoch < (self.epoch ?? 0)) return false;
  const wasVoter = self.lastServedList?.voters.includes(self.id) === true;
  return wasVoter && peer.lastServedList?.voters.includes(self.id) === false;
}

/**
 * Invariant: a running peer's list either equals the list that this server last served with, or is within one voter of the
 * list that it will start with. Lists that differ by more can have disjoint majorities, which would each elect a leader.
 */
function isCompatibleList(self: WaitingPeer, reported: ReportedVoters): boolean {
  const { content, lastServedList, configuredList } = self;
  if (content === 'data' && lastServedList && voterDistance(reported, lastServedList) === 0) return true;
  return voterDistance(reported, configuredList) <= 1;
}

/** Returns the number of voters by which two lists differ. This is a lower bound if the peer reports only a count. */
export function voterDistance(reported: ReportedVoters, { voters }: QuorumConfig): number {
  return 'voters' in reported ? distance(reported.voters, voters) : Math.abs(reported.count - voters.length);
}
