// Switches this server's membership mode to match the format of its peers' member list. The list is unversioned in `static`
// mode, and versioned in the modes `dynamic` and `kept`. `self.modes` has the mode that the settings allow for each format.
//
// Invariant: a server starts with the same kind of list as its peers. A server with an unversioned list restarts its
// election forever when its peers have a versioned list, and a dynamic server cannot be added to a static ensemble.

import { maxZxid } from '../../zookeeper/data/zxid.ts';
import { descendsFrom } from '../../zookeeper/ensemble-id.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import { distance } from '../../zookeeper/quorum.ts';
import type { StartupOutcome } from '../../zookeeper/startup-outcome.ts';
import type { Decision } from './decision.ts';
import { hasInheritedAllWrites } from './lineage.ts';
import { identityOf, type PeerState, type PeerStates, reportedVoterIds } from './peer-state.ts';
import { hasAcceptedRecovery, hasWrites, type LocalState, wasStandalone } from './state.ts';

type ListFormat = 'unversioned' | 'versioned';

/** Returns a decision to switch modes, or undefined if the current mode fits. */
export function alignMembershipMode(self: LocalState, peers: PeerStates): Decision | undefined {
  // The ensemble forms around such a server's data, so the peers must match this server's mode instead.
  if (wasStandalone(self) || hasAcceptedRecovery(self)) return undefined;
  const mode = chooseMode(self, [...peers.values()]);
  return mode === self.membershipMode ? undefined : { kind: 'switch-mode', mode };
}

/**
 * A recovery with static membership drops the stored list, so a surviving member must drop it too. Otherwise, its version would
 * keep the recovered members restarting their election, and their leader would reject it as a follower.
 */
export function dropStoredListAfterRecovery(self: LocalState, peers: PeerStates): Decision | undefined {
  const mustDrop = self.membershipMode === 'kept' && entersStaticSuccessor(self, [...peers.values()]);
  return mustDrop ? { kind: 'switch-mode', mode: 'static' } : undefined;
}

/** True if an ensemble with an unversioned list has replaced this volume's ensemble, and lacks none of its writes. */
function entersStaticSuccessor(self: LocalState, states: readonly PeerState[]): boolean {
  const formats = states
    .filter((state) => descendsFrom(identityOf(state), self.identity))
    .filter((state) => !hasWrites(self) || hasInheritedAllWrites(identityOf(state), self))
    .map((state) => detectListFormat(self, state));
  return formats.includes('unversioned') && !formats.includes('versioned');
}

function chooseMode(self: LocalState, states: readonly PeerState[]): MembershipMode {
  const { initial, withUnversionedPeers = initial, withVersionedPeers = initial } = self.modes;
  if (self.membershipMode === 'static' && entersStaticSuccessor(self, states)) return 'static';
  // In its own ensemble, a server never gives up a stored list.
  if (initial === 'kept') return initial;
  // Serving peers, if there are any, determine the format. If the peers disagree, the versioned format wins.
  const serving = states.filter(({ kind }) => kind === 'serving');
  const formats = (serving.length > 0 ? serving : states).map((state) => detectListFormat(self, state));
  if (formats.includes('versioned')) return withVersionedPeers;
  if (formats.includes('unversioned')) return withUnversionedPeers;
  // Undo an earlier switch only when every peer is waiting. The peer that caused the switch may just be restarting.
  return states.every(({ kind }) => kind === 'waiting') ? initial : self.membershipMode;
}

/** Returns the list format that a peer requires of this server, or undefined if the peer's state is inconclusive. */
function detectListFormat(self: LocalState, state: PeerState): ListFormat | undefined {
  // A peer with a versioned list may need this server's vote in order to serve, so a server with data adopts that format early.
  // An empty server cannot help to elect a peer with a stored list (without-data.ts), and waits for a serving peer.
  const adoptsVersionedEarly = self.content === 'data';
  switch (state.kind) {
    case 'serving':
      return state.configuration?.version ? 'versioned' : 'unversioned';
    case 'standalone':
      return 'unversioned';
    case 'running-without-quorum':
      if (state.membershipMode === undefined) return undefined;
      if (state.membershipMode === 'static') return 'unversioned';
      return adoptsVersionedEarly ? 'versioned' : undefined;
    case 'waiting':
      if (state.peer.content !== 'data') return undefined;
      if (state.peer.membershipMode === 'static') return 'unversioned';
      return state.peer.hasStoredList && adoptsVersionedEarly ? 'versioned' : undefined;
    case 'absent':
      return undefined;
  }
}

/**
 * Returns the list version for a server that enters `kept` mode without a stored list, while no peer is serving. It copies
 * the version from the peers with the same voters. A lower version would be permanent in this mode, and if the server became
 * leader, it would reject every follower whose version is higher.
 */
export function inheritKeptVersion(self: LocalState, peers: PeerStates): Pick<StartupOutcome, 'keptVersion'> {
  if (self.membershipMode !== 'kept' || self.hasStoredList) return {};
  // A distance of 0 means the same IDs, in any order.
  const areOwnVoters = (voters: readonly number[] = []): boolean =>
    distance(voters, self.configuredList.voters) === 0;
  const versions = [...peers.values()].flatMap((state) => {
    if (state.kind === 'waiting' && areOwnVoters(state.peer.configuredList.voters))
      return state.peer.keptVersion ?? [];
    if (state.kind === 'running-without-quorum' && areOwnVoters(reportedVoterIds(state)))
      return state.keptVersion ?? [];
    return [];
  });
  // A list's version is the zxid of the reconfiguration that created it.
  return { keptVersion: maxZxid(0n, ...versions) };
}
