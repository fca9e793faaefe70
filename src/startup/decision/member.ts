// Decides when a server starts in the ordinary case: it has no recovery request, and no peer has conflicting data.

import { distance, without } from '../../zookeeper/quorum.ts';
import { isBootstrapStep } from './bootstrap.ts';
import { decideWithConfiguredList } from './configured-list.ts';
import { type Decision, waitFor } from './decision.ts';
import {
  expectedPeerIds,
  isWaitingWithEmptyVolume,
  type PeerStates,
  reportedVoterIds,
  runsZooKeeper,
} from './peer-state.ts';
import { configuredPeerIds, type LocalState, wasStandalone } from './state.ts';
import { decideWithoutVote } from './without-vote.ts';

export function decideAsMember(self: LocalState, peers: PeerStates): Decision {
  if (self.membershipMode === 'static') return decideWithConfiguredList(self, peers);
  const { foreignIds } = self;
  const areAllVotersForeign = foreignIds !== undefined;
  if (areAllVotersForeign) return decideWithoutVote(self, peers, foreignIds);
  return decideWithServingPeers(self, peers) ?? decideByMemberStatus(self, peers);
}

/** Joins the serving peer with the newest stored list. Static lists have no version (or version 0) and are skipped. */
function decideWithServingPeers(self: LocalState, peers: PeerStates): Decision | undefined {
  // An ensemble lacks the writes of a standalone server, so a volume that ran standalone must not join one.
  if (wasStandalone(self)) return undefined;
  const [newest] = [...peers]
    .flatMap(([id, state]) =>
      state.kind === 'serving' && state.configuration?.version
        ? [{ id, state, configuration: state.configuration }]
        : [],
    )
    .sort((a, b) => Number(b.configuration.version - a.configuration.version));
  if (newest === undefined) return undefined;

  const { id, state, configuration } = newest;
  const voters = reportedVoterIds(state) ?? [];
  if (!needsImpossibleReconfiguration(self, voters))
    return { kind: 'join', id, mode: state.mode, configuration };
  const reason = `serves with the stored voters ${voters.join(', ')}, which static membership cannot change`;
  return { kind: 'wait', waitingFor: [{ id, reason, cause: 'different-member-list' }] };
}

/**
 * In `kept` mode, the stored list cannot change, so a new server may join only if its configured voters match that list.
 * Suppose that the stored voters are 1 to 3, and the settings now list 1 to 4. Nothing would ever add server 4.
 */
function needsImpossibleReconfiguration(self: LocalState, storedVoters: readonly number[]): boolean {
  if (self.membershipMode !== 'kept' || self.memberStatus === 'in-stored-list') return false;
  return distance(storedVoters, self.configuredList.voters) > 0;
}

function decideByMemberStatus(self: LocalState, peers: PeerStates): Decision {
  const waitForAllPeers = () => waitFor(self, peers, expectedPeerIds(self, peers));
  switch (self.memberStatus) {
    // ZooKeeper itself keeps changes to a stored member list safe, so its members need no further check.
    case 'in-stored-list':
      return { kind: 'start' };
    // A removed server starts as an observer, so it cannot complete a quorum. It starts as soon as any peer is running,
    // even without a quorum: that peer may have missed the removal, and need the newer member list from this server.
    case 'outside-stored-list':
      return [...peers.values()].some(runsZooKeeper) ? { kind: 'start' } : waitForAllPeers();
    // This server was added after the bootstrap, or has lost its stored list. It must not fall back to the configured list,
    // which may be outdated and could form a second quorum.
    case 'needs-list-from-peer':
      return waitForAllPeers();
    case 'in-configured-list': {
      const decision = decideWithConfiguredList(self, peers);
      // If the only configured member has lost its data, its wait names no peer. Name the servers that were added since.
      if (decision.kind === 'wait' && decision.waitingFor.length === 0) return waitForAllPeers();
      return isBootstrapStep(self, decision) ? (waitForAddedServers(self, peers) ?? decision) : decision;
    }
  }
}

/**
 * Invariant: a dynamic ensemble bootstraps only if the servers beyond the configured list report empty volumes too. Those
 * are the StatefulSet's other replicas, and any other pod that replies.
 *
 * Suppose that an ensemble was configured with servers 1 to 3, and has grown to five. If servers 1 to 3 lose their volumes,
 * they would otherwise create a second, empty ensemble, while servers 4 and 5 still have the data.
 */
function waitForAddedServers(self: LocalState, peers: PeerStates): Decision | undefined {
  const addedIds = without(expectedPeerIds(self, peers), configuredPeerIds(self));
  const unconfirmedIds = addedIds.filter((id) => !isWaitingWithEmptyVolume(peers.get(id)));
  // While the number of replicas is unknown, further servers may exist, so the wait continues even if it names no peer.
  if (self.knowsDesiredMembers && unconfirmedIds.length === 0) return undefined;
  return waitFor(self, peers, unconfirmedIds);
}
