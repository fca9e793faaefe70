// Keeps the data of different ensembles apart.
//
// Invariant: a volume with writes starts alongside another ensemble only if that ensemble already has all of those writes.
// ZooKeeper compares replicas only by epoch and zxid, so a volume retained from before a reinstall, restore or recovery
// could otherwise win the election or silently diverge.
//
// These rules check the peers that reply. own-quorum.ts covers the case in which too few do.

import { descendsFrom, idOf } from '../../zookeeper/ensemble-id.ts';
import { hasQuorum } from '../../zookeeper/quorum.ts';
import type { BlockCause } from './blocker.ts';
import type { Decision } from './decision.ts';
import { supersedes } from './evidence.ts';
import { listsOnlyOtherHosts } from './ignored-peers.ts';
import {
  findJoinedSuccessor,
  findServingEnsemble,
  hasInheritedAllWrites,
  isInSuccessor,
  isSameEnsemble,
  listKnownIdentities,
  type ServingEnsemble,
} from './lineage.ts';
import { hasNoData, identityOf, idsWhere, type PeerState, type PeerStates } from './peer-state.ts';
import { hasWrites, isAttached, type LocalState } from './state.ts';

/**
 * Updates the identity of a server that kept running through a recovery, and so became a member of the new ensemble.
 * With its old identity, a later restore or recovery would not recognize it as a member.
 */
export function adoptJoinedEnsemble(self: LocalState, peers: PeerStates): Decision | undefined {
  // A volume without writes inherits its peers' identity anyway when it starts (outcome.ts).
  if (!hasWrites(self)) return undefined;
  // The identity can be recorded only in an existing volume history, which is also where `startedMs` comes from.
  const hasHistory = self.startedMs !== undefined;
  if (!hasHistory) return undefined;
  const createsOwnEnsemble = self.holdsRestoredBackup || self.proposedIdentity !== undefined;
  if (createsOwnEnsemble) return undefined;
  const identity = findJoinedSuccessor(self, listKnownIdentities(self, peers));
  return identity && { kind: 'adopt-identity', identity };
}

/** Returns undefined if no peer belongs to a different ensemble. */
export function decideByIdentity(self: LocalState, peers: PeerStates): Decision | undefined {
  // A restored backup is meant to differ from the peers' data. recovery.ts decides when it may start.
  if (!hasWrites(self) || self.holdsRestoredBackup) return undefined;
  const serving = findServingEnsemble(peers);
  if (serving) return rejectIfForeignVolume(self, serving, peers);
  const otherEnsemble = new Map([...peers].filter(([, state]) => isFormingOtherEnsemble(self, state)));
  return otherEnsemble.size > 0 ? waitOrVoteForOtherEnsemble(self, otherEnsemble) : undefined;
}

function rejectIfForeignVolume(
  self: LocalState,
  serving: ServingEnsemble,
  peers: PeerStates,
): Decision | undefined {
  const { serverId: id, identity } = serving;
  if (isSameEnsemble(self, serving) || hasInheritedAllWrites(identity, self)) return undefined;
  if (hasMissedRestoreWhileAttached(self, serving)) return { kind: 'set-aside', id };
  return { kind: 'reject-identity', id, identity, isSuperseded: isSupersededBy(self, serving, peers) };
}

/** True if the serving ensemble has replaced this volume's ensemble. Startup then marks the volume as obsolete. */
function isSupersededBy(self: LocalState, serving: ServingEnsemble, peers: PeerStates): boolean {
  const peer = peers.get(serving.serverId);
  if (peer?.kind !== 'serving') return false;
  // A volume without an ensemble ID can recognize an unrelated deployment only by its hosts.
  const isUnrelatedDeployment = self.identity === undefined && listsOnlyOtherHosts(self, peer);
  if (isUnrelatedDeployment) return false;
  return supersedes({ identity: serving.identity, isUnused: peer.isUnused }, self);
}

/**
 * True if this server is attached, and the ensemble that it copies has been replaced with a backup. A restore makes the
 * members set their data aside (restore.ts), but does not wait for attached servers. This server must now do the same.
 */
function hasMissedRestoreWhileAttached(self: LocalState, { identity }: ServingEnsemble): boolean {
  if (!isAttached(self)) return false;
  // The volume must be kept if a pending list may have made this server a voter, or if the operator is recovering from it.
  if (self.pendingList || self.isRecoverySource) return false;
  // A recovery also descends from the old ensemble, but it records the last inherited zxid in `forkZxid`. A restore does not.
  const isRestore = identity?.forkZxid === undefined;
  return isRestore && descendsFrom(identity, self.identity);
}

/** True if the peer is holding an election in a different ensemble, or is waiting in an ensemble that replaced this one. */
function isFormingOtherEnsemble(self: LocalState, state: PeerState): boolean {
  if (state.kind === 'running-without-quorum') return !isSameEnsemble(self, state);
  if (state.kind !== 'waiting' || self.isRecoverySource) return false;
  return isInSuccessor(state.peer, self) && !isSameEnsemble(self, state.peer);
}

/** Waits, unless the other ensemble is a recovery that has kept all of this volume's writes and can use its vote. */
function waitOrVoteForOtherEnsemble(self: LocalState, otherEnsemble: PeerStates): Decision {
  const wait = (cause: BlockCause): Decision => ({
    kind: 'wait',
    waitingFor: [...otherEnsemble].map(([id, state]) => ({
      id,
      reason: describeOtherEnsemble(self, state),
      cause,
    })),
  });
  const isRecoveryWithAllWrites = [...otherEnsemble.values()].every((state) =>
    hasInheritedAllWrites(identityOf(state), self),
  );
  if (!isRecoveryWithAllWrites) return wait('different-ensemble');
  // A recovered dynamic ensemble starts with a single voter. It needs no votes, and this server joins it once it serves.
  if (self.membershipMode === 'dynamic') return wait('also-waiting');
  return mayVoteForRecovery(self, otherEnsemble) ? { kind: 'start' } : wait('different-ensemble');
}

/**
 * True if a recovered static ensemble has a candidate to elect, and can safely receive this server's vote.
 *
 * Invariant: this server does not vote if it would form a quorum with empty volumes alone. Suppose that the ensemble is
 * recovered from server 1, and server 2 starts empty to vote for it. If server 3 then returns with older data, servers 2
 * and 3 could elect server 3, and the writes that only server 1 has would be lost.
 */
function mayVoteForRecovery(self: LocalState, recoveredPeers: PeerStates): boolean {
  const hasCandidate = [...recoveredPeers.values()].some(
    (state) =>
      state.kind === 'running-without-quorum' && state.membershipMode === 'static' && !hasNoData(state),
  );
  return hasCandidate && !hasQuorum(self.configuredList, [self.id, ...idsWhere(recoveredPeers, hasNoData)]);
}

export function describeOtherEnsemble(self: LocalState, state: PeerState): string {
  return `belongs to ensemble ${idOf(identityOf(state))}, and this volume to ensemble ${idOf(self.identity)}`;
}
