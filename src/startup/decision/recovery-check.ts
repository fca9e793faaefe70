// Checks whether `zk-member recover` should record a request to continue the ensemble from this server's volume. It applies
// the rules of the next startup (recovery.ts) to the peers' current state, so that the operator learns of a problem now.

import { hasQuorum } from '../../zookeeper/quorum.ts';
import type { BlockCause, Blocker } from './blocker.ts';
import { hideIgnoredPeers } from './ignored-peers.ts';
import { hasNoData, identityOf, idsWhere, type PeerState, type PeerStates } from './peer-state.ts';
import { findRecoveryBlockers } from './recovery-blockers.ts';
import type { RecoveryFlags } from './recovery-request.ts';
import type { LocalState } from './state.ts';

const causesThatWaitingCannotResolve = [
  'ensemble-still-running',
  'unidentified',
  'running-quorum',
  'may-have-newer-data',
  'running-observer',
  'has-newer-data',
] as const satisfies readonly BlockCause[];

export interface Rejection {
  /** The peer that causes the rejection. */
  readonly id: number;
  readonly cause: (typeof causesThatWaitingCannotResolve)[number] | 'running-without-vote';
}

export interface RequestCheck {
  readonly rejection: Rejection | undefined;
  /** The peers that the next startup would wait for. */
  readonly blockers: readonly Blocker[];
}

export function checkRecoveryRequest(
  self: LocalState,
  allPeers: PeerStates,
  flags: RecoveryFlags,
): RequestCheck {
  const { lost, discardsNewer } = flags;
  const atNextStartup = { ...self, isRecoverySource: true, declaredLostIds: lost, discardsNewer };
  const peers = hideIgnoredPeers(atNextStartup, allPeers);
  const blockers = findRecoveryBlockers(atNextStartup, peers);
  // After `zk-restore --replace-ensemble`, the command only adds flags such as --lost to the restore. A restore is meant to
  // replace peers that are running or have newer data, so they are no reason to reject the command.
  if (self.replacedEnsembleId) return { rejection: undefined, blockers };
  return { rejection: findLastingBlocker(blockers) ?? findPeerThatCannotVote(self, peers), blockers };
}

function findLastingBlocker(blockers: readonly Blocker[]): Rejection | undefined {
  for (const blocker of blockers) {
    const cause = causesThatWaitingCannotResolve.find((lasting) => lasting === blocker.cause);
    if (cause) return { id: blocker.id, cause };
  }
  return undefined;
}

/**
 * Finds a running peer that cannot vote. A recovery with static membership counts on the vote of every running peer, so such
 * a peer could stall it forever.
 *
 * A peer that started with an empty volume cannot vote until it has synced with a leader. No query reports that sync, so it is
 * inferred: if enough servers for a quorum are running and still have no leader, the empty peer is not voting.
 */
function findPeerThatCannotVote(self: LocalState, peers: PeerStates): Rejection | undefined {
  if (self.membershipMode !== 'static') return undefined;
  // The inference needs this server's vote. With an earlier recovery request, this server is still waiting in startup.
  if (self.isRecoverySource) return undefined;
  const runningIds = idsWhere(peers, ({ kind }) => kind === 'running-without-quorum');
  const areEnoughRunning = hasQuorum(self.configuredList, [self.id, ...runningIds]);
  if (!areEnoughRunning) return undefined;

  const [id] = idsWhere(
    peers,
    (state) =>
      state.kind === 'running-without-quorum' && hasNoData(state) && !votesForEarlierRecovery(self, state),
  );
  return id === undefined ? undefined : { id, cause: 'running-without-vote' };
}

/**
 * True if an earlier recovery from this volume authorized the empty peer to vote without a sync (recovery-election.ts).
 *
 * An empty peer with this volume's ensemble ID either was authorized, or joined while the ensemble was serving. If the
 * ensemble has never had a leader, the peer must have been authorized.
 */
function votesForEarlierRecovery({ identity, epoch = 0 }: LocalState, emptyPeer: PeerState): boolean {
  if (identity === undefined || identityOf(emptyPeer)?.id !== identity.id) return false;
  // `identity.epoch` is the recovered ensemble's starting epoch. The volume's `epoch` stays below it until a leader is elected.
  const hasNeverHadLeader = epoch < identity.epoch;
  return hasNeverHadLeader;
}
