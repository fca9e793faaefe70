// Explains why a server is waiting for a peer instead of starting ZooKeeper. The log shows one blocker for each such peer,
// and one piece of advice for the operator. Nothing here affects whether the server starts.

import { isNewer } from '../../zookeeper/data/zxid.ts';
import { type AbsenceCause, type PeerState, reportedVoterIds, type ServingPeer } from './peer-state.ts';
import type { WaitingPeer } from './state.ts';

export interface Blocker {
  /** The peer's server ID. */
  readonly id: number;
  /** The text that the log shows after the peer's name. */
  readonly reason: string;
  /** The key of the advice to show. It need not describe the peer, because several situations share one piece of advice. */
  readonly cause: BlockCause;
}

/**
 * Selects the advice for the operator from the table in peers/problems.ts. If the blockers have different causes, the log shows
 * only the advice for the first in `causesByPriority`.
 */
export type BlockCause =
  | AbsenceCause
  | 'source-standalone'
  | 'source-list-unusable'
  | 'voters-unreachable'
  | 'unidentified'
  | 'may-have-data'
  | 'no-data'
  | 'too-few-members'
  | 'too-few-volumes'
  | 'smaller-member-list'
  | 'different-member-list'
  | 'running-standalone'
  | 'unknown-standalone'
  | 'ensemble-still-running'
  | 'different-last-config'
  | 'added-with-data'
  | 'has-newer-data'
  | 'may-have-newer-data'
  | 'running-observer'
  | 'running-quorum'
  | 'running-with-stored-list'
  | 'not-starting-over'
  | 'elected-without-source'
  | 'not-declared-lost'
  | 'on-hold-during-restore'
  | 'different-ensemble'
  | 'serving'
  | 'also-waiting';

/** Describes a peer for which no rule has a more specific explanation. */
export function describeBlocker(self: WaitingPeer, id: number, state: PeerState | undefined): Blocker {
  if (state === undefined) return { id, reason: 'no answer yet', cause: 'down' };
  if (state.kind === 'running-without-quorum' && state.queryFailure !== undefined)
    return { id, reason: `is running, but cannot be queried: ${state.queryFailure}`, cause: 'unidentified' };
  switch (state.kind) {
    case 'absent':
      return { id, reason: state.reason, cause: state.cause };
    case 'standalone': {
      const cause = self.content === 'data' ? 'unknown-standalone' : 'running-standalone';
      return { id, reason: 'is running as a standalone server', cause };
    }
    case 'running-without-quorum':
      return { id, reason: 'is running without a quorum and may have data', cause: 'may-have-data' };
    case 'serving':
      return describeServingPeer(self, id, state);
    case 'waiting':
      return describeWaitingPeer(self, id, state.peer);
  }
}

function describeServingPeer(self: WaitingPeer, id: number, peer: ServingPeer): Blocker {
  const reason = `serves as ${peer.mode}`;
  const voters = reportedVoterIds(peer);
  const excludesThisServer = voters?.includes(self.id) === false;
  if (excludesThisServer && self.membershipMode !== 'dynamic')
    return {
      id,
      reason: `${reason}, but its member list excludes this server`,
      cause: 'different-member-list',
    };
  const ownCount = self.configuredList.voters.length;
  const usesConfiguredList = self.membershipMode !== 'dynamic' && !self.hasStoredList;
  if (usesConfiguredList && voters && voters.length < ownCount)
    return {
      id,
      reason: `${reason} with the voters ${voters.join(', ')}, but this server lists ${ownCount}`,
      cause: 'smaller-member-list',
    };
  return { id, reason, cause: 'serving' };
}

function describeWaitingPeer(self: WaitingPeer, id: number, peer: WaitingPeer): Blocker {
  if (peer.content !== 'data') {
    const volume = peer.content === 'empty' ? 'has an empty volume' : 'has lost its data';
    const cause = self.content === 'data' ? 'also-waiting' : 'no-data';
    return { id, reason: `${volume} and waits for other servers`, cause };
  }
  if (self.isRecoverySource && isNewer(peer.lastWrite, self.lastWrite))
    return { id, reason: 'is waiting with newer data', cause: 'has-newer-data' };
  // The 'on-hold' advice refers to the peer's log. Advising `zk-member recover` could undo the recovery that the peer has begun.
  if (peer.isRecoverySource && !self.isRecoverySource)
    return { id, reason: 'is waiting to restore or recover the ensemble', cause: 'on-hold' };
  return { id, reason: 'has data and waits for other servers', cause: adviseOnPeerWithData(self, id) };
}

function adviseOnPeerWithData(self: WaitingPeer, id: number): BlockCause {
  // 'added-with-data' advises a resync, whereas the first two keys advise waiting or a recovery. With a stored list, the peer
  // may be a removed member that has the last copy of the data, so a resync is never advised.
  if (self.hasStoredList) return 'different-last-config';
  if (self.content !== 'data') return 'may-have-data';
  const isAddedPeer = self.lastServedList?.voters.includes(id) === false;
  return isAddedPeer ? 'added-with-data' : 'also-waiting';
}
