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
 * With static membership, a recovery needs an election, and assumes that every running peer votes in it. It may never
 * finish if one of them cannot vote.
 *
 * Suppose that server 2 of three started with an empty volume. It has no vote until it has synced with a leader, and no query
 * shows whether it has synced. But if servers 1 and 2 are both running and elect no leader, server 2 must lack its vote.
 */
function findPeerThatCannotVote(self: LocalState, peers: PeerStates): Rejection | undefined {
  if (self.membershipMode !== 'static') return undefined;
  // If this server already has a recovery request, it is waiting in startup instead of voting. A missing leader proves nothing.
  if (self.isRecoverySource) return undefined;
  const runningIds = idsWhere(peers, ({ kind }) => kind === 'running-without-quorum');
  if (!hasQuorum(self.configuredList, [self.id, ...runningIds])) return undefined;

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
 * An empty peer gets this volume's ensemble ID in two ways: by that authorization, or by joining the serving ensemble. If the
 * ensemble has never had a leader, only the authorization is possible.
 */
function votesForEarlierRecovery({ identity, epoch = 0 }: LocalState, emptyPeer: PeerState): boolean {
  if (identity === undefined || identityOf(emptyPeer)?.id !== identity.id) return false;
  // A recovered ensemble has a starting epoch far above the volume's. The volume reaches it only by syncing with a leader.
  const hasNeverHadLeader = epoch < identity.epoch;
  return hasNeverHadLeader;
}
