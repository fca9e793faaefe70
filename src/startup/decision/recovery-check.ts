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
  // The command normally runs alongside this server's JVM, so this server counts as a running voter. That is not so if the
  // volume already has a request, because the server is then still waiting in startup.
  const isWaitingWithPendingRequest = self.isRecoverySource;
  if (isWaitingWithPendingRequest) return undefined;
  const runningIds = idsWhere(peers, ({ kind }) => kind === 'running-without-quorum');
  const areEnoughRunning = hasQuorum(self.configuredList, [self.id, ...runningIds]);
  if (!areEnoughRunning) return undefined;

  const [id] = idsWhere(
    peers,
    (state) =>
      state.kind === 'running-without-quorum' && hasNoData(state) && !votesInStartedRecovery(self, state),
  );
  return id === undefined ? undefined : { id, cause: 'running-without-vote' };
}

/**
 * True if a recovery from this volume has authorized the empty peer to vote (recovery-election.ts), and has no leader yet.
 *
 * An empty peer receives the recovered ensemble's ID either with that authorization, or by joining the ensemble while it serves.
 * Before the first election, only the authorization is possible.
 */
function votesInStartedRecovery(self: LocalState, emptyPeer: PeerState): boolean {
  const { identity, epoch: volumeEpoch = 0 } = self;
  if (identity === undefined) return false;
  const hasSameIdentity = identityOf(emptyPeer)?.id === identity.id;
  // A recovery gives the identity a starting epoch above the volume's epoch. The volume catches up only in the first election.
  const isRecoveredButNeverElected = volumeEpoch < identity.epoch;
  return hasSameIdentity && isRecoveredButNeverElected;
}
