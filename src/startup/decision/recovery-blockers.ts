// Finds the peers that a recovery or restore from this server's volume must wait for.
//
// Invariant: a recovery discards only writes that the operator has given up, and never creates a second ensemble. It
// therefore waits for every peer that is:
//
// - absent, unless the operator has declared it lost (`--lost`);
// - serving, which means that it is part of a quorum, or unidentified, because it may be serving;
// - running without a quorum, because such a peer does not report its last write (`whyWaitForRunningPeer` has the exceptions);
// - waiting with newer data, unless the operator discards that data (`--discard-newer`);
// - another recovery source that takes precedence.

import { isNewer } from '../../zookeeper/data/zxid.ts';
import { descendsFrom } from '../../zookeeper/ensemble-id.ts';
import { hasQuorum } from '../../zookeeper/quorum.ts';
import { type Blocker, describeBlocker } from './blocker.ts';
import {
  expectedPeerIds,
  idsWhere,
  isUnidentified,
  type PeerState,
  type PeerStates,
  runsZooKeeper,
} from './peer-state.ts';
import { isCoveredByAcceptance, isReplacedBy } from './restore.ts';
import { type LocalState, lastServedOrConfiguredList, type WaitingPeer, wasStandalone } from './state.ts';

type ReasonToWait = Omit<Blocker, 'id'> | undefined;

export function findRecoveryBlockers(self: LocalState, peers: PeerStates): readonly Blocker[] {
  return expectedPeerIds(self, peers).flatMap((id) => {
    const why = whyWaitForPeer(self, id, peers);
    return why ? [{ ...why, id }] : [];
  });
}

function whyWaitForPeer(self: LocalState, id: number, peers: PeerStates): ReasonToWait {
  const state = peers.get(id);
  if (isUnidentified(state)) return describeBlocker(self, id, state);
  switch (state?.kind) {
    case 'serving':
    case 'standalone':
      return {
        reason: "is serving an ensemble that lacks this volume's data",
        cause: 'ensemble-still-running',
      };
    case 'running-without-quorum':
      return isRunningInOldEnsemble(self, state) ? whyWaitForRunningPeer(self, id, peers) : undefined;
    case 'waiting':
      return whyWaitForWaitingPeer(self, state.peer);
    default:
      return whyWaitForAbsentPeer(self, id, state);
  }
}

function isRunningInOldEnsemble({ proposedIdentity }: LocalState, state: PeerState): boolean {
  if (state.kind !== 'running-without-quorum') return false;
  // A peer that has started in order to vote for this recovery already has the new ensemble's identity.
  const isInNewEnsemble = proposedIdentity !== undefined && state.identity?.id === proposedIdentity.id;
  return !isInNewEnsemble;
}

function whyWaitForRunningPeer(self: LocalState, id: number, peers: PeerStates): ReasonToWait {
  // A restore that replaces an ensemble needs every member to restart and wait (restore.ts).
  if (self.replacedEnsembleId)
    return {
      reason: 'has not been restarted yet, or did not reach this server at startup',
      cause: 'ensemble-still-running',
    };
  // A standalone server's zxids cannot be compared with a peer's, so the source waits even with `--discard-newer`. A restored
  // backup is recorded as a standalone server's data, so the same applies to a restore.
  if (wasStandalone(self)) return { reason: 'is running with different data', cause: 'conflicting-data' };
  const runningIds = idsWhere(peers, (state) => isRunningInOldEnsemble(self, state));
  if (hasQuorum(lastServedOrConfiguredList(self), runningIds))
    return { reason: 'is running with enough other servers to elect a leader', cause: 'running-quorum' };
  // Only a startup can drop a stored list, which would stall the election of a static recovery (membership-mode.ts).
  if (self.membershipMode !== 'dynamic' && runsWithStoredList(peers.get(id)))
    return { reason: 'is running with the stored member list', cause: 'running-with-stored-list' };
  return self.discardsNewer ? undefined : whyNewerDataCouldBeLost(self, id);
}

function runsWithStoredList(state: PeerState | undefined): boolean {
  return runsZooKeeper(state) && (state.membershipMode === 'kept' || state.membershipMode === 'dynamic');
}

function whyNewerDataCouldBeLost(self: LocalState, runningId: number): ReasonToWait {
  // Only an election under a static list can preserve a peer's newer data. A source that has a stored list, or is about to
  // create one, would overwrite that data.
  const usesStoredList = self.membershipMode !== 'static' || self.hasStoredList;
  if (usesStoredList) return { reason: 'is running and may have newer data', cause: 'may-have-newer-data' };
  // The election picks the newest data, but only among the voters.
  if (self.configuredList.voters.includes(runningId)) return undefined;
  return { reason: 'is running as an observer and may have newer data', cause: 'running-observer' };
}

function whyWaitForWaitingPeer(self: LocalState, peer: WaitingPeer): ReasonToWait {
  if (peer.content !== 'data' || awaitsRestoreAcceptance(peer, self)) return undefined;
  // A standalone server's zxids cannot be compared with a peer's.
  if (wasStandalone(self)) return { reason: 'is waiting with different data', cause: 'conflicting-data' };
  if (!self.discardsNewer && hasNewerData(peer, self))
    return { reason: 'is waiting with newer data', cause: 'has-newer-data' };
  if (peer.isRecoverySource && takesPrecedence(peer, self))
    return { reason: 'is recovering the ensemble from its own volume', cause: 'also-waiting' };
  return undefined;
}

/**
 * A restore replaces a peer's data in two steps (restore.ts):
 *
 * 1. This server accepts the restore, which means that it durably commits to it. Until then, the peer waits for this server,
 *    and this function returns true. Waiting for that peer in turn would be a deadlock.
 * 2. The peer sets its data aside. Until it has done so, it blocks the restore as a peer with different data.
 */
function awaitsRestoreAcceptance(peer: WaitingPeer, self: LocalState): boolean {
  if (!isReplacedBy(peer, self)) return false;
  const maySetDataAside = isCoveredByAcceptance(peer, self);
  // A starting peer has stopped waiting, and is about to run the old ensemble.
  return !maySetDataAside && !peer.isStarting;
}

/** A peer that has already completed a recovery of this ensemble is newer, even before its first write. */
function hasNewerData(peer: WaitingPeer, self: LocalState): boolean {
  const hasCompletedRecovery = !peer.isRecoverySource && descendsFrom(peer.identity, self.identity);
  return hasCompletedRecovery || isNewer(peer.lastWrite, self.lastWrite);
}

/**
 * True if recovery source `a` goes ahead and `b` waits. `--discard-newer` wins, then the newest data, then the lowest ID.
 *
 * Invariant: of several simultaneous requests, as when every member has one after an address change, exactly one goes
 * ahead. Two would create two ensembles.
 */
function takesPrecedence(a: WaitingPeer, b: WaitingPeer): boolean {
  if (Boolean(a.discardsNewer) !== Boolean(b.discardsNewer)) return a.discardsNewer === true;
  if (isNewer(a.lastWrite, b.lastWrite)) return true;
  return !isNewer(b.lastWrite, a.lastWrite) && a.id < b.id;
}

function whyWaitForAbsentPeer(self: LocalState, id: number, state: PeerState | undefined): ReasonToWait {
  // The query also covers pods that may not exist. Only the servers in `requiredIds` must reply.
  if (!self.requiredIds.includes(id) || self.declaredLostIds?.includes(id)) return undefined;
  const { reason, cause } = describeBlocker(self, id, state);
  // The advice is to start the peer or declare it lost. Only a restore has separate advice for a peer on hold.
  const isOnHoldDuringRestore = self.replacedEnsembleId !== undefined && cause === 'on-hold';
  return { reason, cause: isOnHoldDuringRestore ? 'on-hold-during-restore' : 'not-declared-lost' };
}
