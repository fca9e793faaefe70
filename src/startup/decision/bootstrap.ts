// Decides when empty servers create a new ensemble.
//
// Invariant: an ensemble bootstraps only if every member has reported an empty volume. A new volume looks the same as a
// replaced one, so an unreachable member may hold the last copy of the data.
//
// Each voter takes three steps, and can crash between any two:
//
// 1. Prepare. When every member reports an empty volume, the voter writes ZooKeeper's `initialize` file, which lets it
//    vote. ZooKeeper removes the file when it starts, so a prepared volume has never acknowledged a write.
// 2. Record. The voter lists in that file the other voters that it has seen prepared. A peer stops reporting that it is
//    prepared once it runs ZooKeeper. Without the record, a voter that restarts could never confirm that peer again.
// 3. Start. The voter starts when it has recorded every other voter, and each of them has recorded it.

import { hasQuorum, without } from '../../zookeeper/quorum.ts';
import { type Decision, waitFor } from './decision.ts';
import {
  isUnidentified,
  isWaitingWithData,
  isWaitingWithEmptyVolume,
  type PeerState,
  type PeerStates,
  startedWithDataAndChangedList,
} from './peer-state.ts';
import { configuredPeerIds, otherVoterIds, type WaitingPeer } from './state.ts';

export function decideBootstrap(self: WaitingPeer, peers: PeerStates): Decision {
  if (!self.isPrepared) return prepareIfAllAreEmpty(self, peers);
  const preparedVoters = findPreparedVoters(self, peers);
  const hasMoreToRecord = preparedVoters.length > self.preparedVoters.length;
  return hasMoreToRecord ? { kind: 'prepare-bootstrap', preparedVoters } : startIfAllAreReady(self, peers);
}

/** True if the decision is one of the three steps. */
export function isBootstrapStep(self: WaitingPeer, { kind }: Decision): boolean {
  return self.content !== 'data' && (kind === 'prepare-bootstrap' || kind === 'start');
}

function prepareIfAllAreEmpty(self: WaitingPeer, peers: PeerStates): Decision {
  const unconfirmedIds = configuredPeerIds(self).filter((id) => !isWaitingWithEmptyVolume(peers.get(id)));
  if (unconfirmedIds.length > 0) return waitFor(self, peers, unconfirmedIds);
  return { kind: 'prepare-bootstrap', preparedVoters: findPreparedVoters(self, peers) };
}

/** Returns the other voters that this server has already recorded, or that are prepared now. */
function findPreparedVoters(self: WaitingPeer, peers: PeerStates): readonly number[] {
  return otherVoterIds(self).filter((id) => self.preparedVoters.includes(id) || isPrepared(peers.get(id)));
}

function startIfAllAreReady(self: WaitingPeer, peers: PeerStates): Decision {
  // This server may have been prepared for a bootstrap that was abandoned.
  const idsWithData = configuredPeerIds(self).filter((id) => mayHaveDataFromBeforeBootstrap(peers.get(id)));
  if (idsWithData.length > 0) return waitFor(self, peers, idsWithData);
  const unreadyIds = otherVoterIds(self).filter((id) => !isReady(self, id, peers.get(id)));
  if (unreadyIds.length === 0 || mayStartWithoutUnpreparedVoters(self, peers)) return { kind: 'start' };
  return waitFor(self, peers, unreadyIds);
}

/**
 * True if the peer waits with data, runs with data from a different member list, or runs but cannot be queried. Any other
 * running peer may have received its data from this bootstrap.
 */
function mayHaveDataFromBeforeBootstrap(state: PeerState | undefined): boolean {
  return isWaitingWithData(state) || startedWithDataAndChangedList(state) || isUnidentified(state);
}

/**
 * True if this server has recorded the voter, and the voter no longer needs this server's replies.
 * @param state is always defined here, because configured-list.ts first waits for every peer's first query
 */
function isReady(self: WaitingPeer, id: number, state: PeerState | undefined): boolean {
  if (!self.preparedVoters.includes(id)) return false;
  // An absent voter may be restarting, and may still have to record this server.
  if (state?.kind === 'absent') return false;
  // A recorded voter that is no longer prepared has left the bootstrap, normally by starting ZooKeeper.
  if (state?.kind !== 'waiting' || !state.peer.isPrepared) return true;
  return state.peer.preparedVoters.includes(self.id);
}

/**
 * True if this voter may finish an interrupted bootstrap, instead of waiting forever for a voter that has lost its
 * `initialize` file. Every other voter must be either running, or waiting unprepared.
 *
 * Invariant: every possible quorum includes all running voters, because any of them may have data by now. This server and the
 * running voters must therefore form a minimal quorum. With three voters, this server may join one running voter. It may not
 * join two, because it could form a quorum with just one of them.
 */
function mayStartWithoutUnpreparedVoters(self: WaitingPeer, peers: PeerStates): boolean {
  const runningIds = otherVoterIds(self).filter((id) => peers.get(id)?.kind === 'running-without-quorum');
  const isUnprepared = (id: number) => peers.get(id)?.kind === 'waiting' && !isPrepared(peers.get(id));
  if (!without(otherVoterIds(self), runningIds).every(isUnprepared)) return false;
  const quorumIds = [self.id, ...runningIds];
  const isIndispensable = (id: number) => !hasQuorum(self.configuredList, without(quorumIds, [id]));
  return hasQuorum(self.configuredList, quorumIds) && quorumIds.every(isIndispensable);
}

function isPrepared(state: PeerState | undefined): boolean {
  return state?.kind === 'waiting' && state.peer.isPrepared;
}
