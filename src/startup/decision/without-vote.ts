// Decides when a server starts if all voters belong to another deployment. A move (docs/moving.md) copies an ensemble from an
// old deployment, the source, to a new one. A reconfiguration, the cut-over, then transfers the votes. So this file applies
// to the new servers before the cut-over, while they are attached through ZK_JOIN_SERVERS, and to the old servers after it.
//
// Invariant: such a server starts only with a member list that it has received from the ensemble, and never with the list
// in its settings. Its deployment therefore has no quorum until a reconfiguration gives it one.

import { isWildcard } from '../../zookeeper/address.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import type { ReportedConfiguration } from '../../zookeeper/startup-outcome.ts';
import { type Blocker, describeBlocker } from './blocker.ts';
import type { Decision } from './decision.ts';
import {
  type PeerState,
  type PeerStates,
  reportedVoterIds,
  runsZooKeeper,
  type ServingPeer,
} from './peer-state.ts';
import type { LocalState } from './state.ts';

/** @param foreignIds the members in the other deployment, which has all the votes */
export function decideWithoutVote(
  self: LocalState,
  peers: PeerStates,
  foreignIds: readonly number[],
): Decision {
  const [newest] = listJoinablePeers(self, peers, foreignIds).sort(byNewestList);
  if (newest) return { kind: 'join', ...newest };
  // An interrupted cut-over needs a quorum of both deployments, so it may need this server's vote.
  const isVoterInPendingList = self.pendingList?.voters.includes(self.id) === true;
  if (isVoterInPendingList) return { kind: 'start' };
  // A running peer may have missed the cut-over, and can learn the newer list only from a running server. So this server starts
  // if it has a list. That is safe, because the list came from the ensemble and gives this server no vote.
  const lacksList = self.memberStatus === 'needs-list-from-peer';
  if (!lacksList && [...peers.values()].some(runsZooKeeper)) return { kind: 'start' };
  return { kind: 'wait', waitingFor: foreignIds.map((id) => describeForeignServer(self, id, peers.get(id))) };
}

/** A serving peer, and the member list that this server would start with if it joined that peer. */
interface JoinablePeer {
  readonly id: number;
  readonly mode: string;
  /** `leaderEpoch` is the peer's epoch if it is the leader, and otherwise 0, which means unknown. */
  readonly configuration: ReportedConfiguration & { readonly leaderEpoch: number };
}

function listJoinablePeers(
  self: LocalState,
  peers: PeerStates,
  foreignIds: readonly number[],
): JoinablePeer[] {
  return [...peers].flatMap(([id, state]) => {
    if (state.kind !== 'serving' || !state.configuration || findListDefect(self, state)) return [];
    // Until the first reconfiguration, a peer in this deployment reports a private copy of the list, with itself added.
    const isNeverReconfigured = state.configuration.version === 0n;
    const isInThisDeployment = !foreignIds.includes(id);
    if (isNeverReconfigured && isInThisDeployment) return [];
    const leaderEpoch = state.mode === 'leader' ? epochOf(state.zxid ?? 0n) : 0;
    return [{ id, mode: state.mode, configuration: { ...state.configuration, leaderEpoch } }];
  });
}

/**
 * Among equal versions, prefers the leader, whose `leaderEpoch` is the only one above 0. Startup needs that epoch to recognize
 * an abandoned pending list (`withoutAbandonedList`).
 */
function byNewestList({ configuration: a }: JoinablePeer, { configuration: b }: JoinablePeer): number {
  return Number(b.version - a.version) || b.leaderEpoch - a.leaderEpoch;
}

/**
 * True if a server without data must ignore the old deployment's addresses. A voter in this deployment shows that the
 * cut-over has happened, after which another ensemble may use those addresses.
 */
export function mustIgnoreOldDeployment(self: LocalState, peers: PeerStates): boolean {
  const { content, foreignIds = [] } = self;
  if (content === 'data') return false;
  return [...peers].some(([id, state]) => !foreignIds.includes(id) && reportsItselfAsVoter(id, state));
}

function reportsItselfAsVoter(id: number, state: PeerState): boolean {
  if (state.kind === 'serving') return reportedVoterIds(state)?.includes(id) ?? false;
  if (state.kind !== 'waiting' || state.peer.content !== 'data') return false;
  return state.peer.lastServedList?.voters.includes(id) ?? false;
}

function describeForeignServer(self: LocalState, id: number, state: PeerState | undefined): Blocker {
  if (state?.kind === 'standalone')
    return { id, reason: 'is a standalone server, which cannot replicate', cause: 'source-standalone' };
  const defect = state?.kind === 'serving' ? findListDefect(self, state) : undefined;
  if (defect) return { id, reason: defect, cause: 'source-list-unusable' };
  const blocker = describeBlocker(self, id, state);
  // The cause selects the suggested fix. A retired source has its own fix, and all other causes share one.
  return blocker.cause === 'source-retired' ? blocker : { ...blocker, cause: 'voters-unreachable' };
}

/** Returns the reason why this server cannot start with the peer's member list, if there is one. */
function findListDefect(self: LocalState, { configuration }: ServingPeer): string | undefined {
  if (configuration === undefined)
    return 'does not report its members: conf is not allowed, or it runs ZooKeeper 3.4';
  if (configuration.quorumLines.length > 0) return 'uses groups or weights';
  const servers = [...configuration.servers.values()];
  if (servers.some(({ endpoints }) => isWildcard(endpoints?.host ?? '')))
    return 'has a wildcard address in its member list';
  // ZooKeeper exits at startup if it cannot parse a line.
  if (self.rejectsSecurePortInLine && servers.some(({ endpoints }) => endpoints?.secureClient))
    return 'has a TLS client port in its member list, which ZooKeeper parses only from 3.10';
  if (self.rejectsSeveralAddresses && servers.some(({ text }) => text.includes('|')))
    return 'lists a member with several addresses, which ZooKeeper parses only with multiAddress.enabled';
  return undefined;
}
