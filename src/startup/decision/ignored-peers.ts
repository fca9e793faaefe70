// Hides the peers whose replies must not affect this server's startup. Such a peer is treated as absent, so this server does not
// join it, count it toward a quorum, or fail because of it. A few rules, such as those in restore.ts, also see the hidden peers.
//
// For example, server 3 of three comes back with a volume from an earlier installation. Servers 1 and 2 must neither count
// it as a member, nor stay down because its data conflicts with theirs.

import { descendsFrom, idOf, isLater } from '../../zookeeper/ensemble-id.ts';
import { listHosts } from '../../zookeeper/member-list.ts';
import { findStandaloneData, isUnrelated, supersedes } from './evidence.ts';
import { hasInheritedAllWrites, isInSuccessor, isSameEnsemble } from './lineage.ts';
import {
  type PeerState,
  type PeerStates,
  type ReportedData,
  runsZooKeeper,
  type ServingPeer,
} from './peer-state.ts';
import { type LocalState, type WaitingPeer, wasStandalone } from './state.ts';
import { mustIgnoreOldDeployment } from './without-vote.ts';

export function hideIgnoredPeers(self: LocalState, peers: PeerStates): PeerStates {
  const hide = (id: number, state: PeerState): PeerState => {
    // After a move has transferred the votes to this deployment, the old deployment's servers are no longer members.
    const isInOldDeployment = self.foreignIds?.includes(id);
    if (isInOldDeployment && mustIgnoreOldDeployment(self, peers))
      return { kind: 'absent', cause: 'source-retired', reason: 'was retired by a cut-over' };
    if (state.kind === 'serving' && isOtherDeployment(self, state))
      return {
        kind: 'absent',
        cause: 'unexpected-process',
        reason: 'is serving an ensemble with different addresses',
      };
    if (isStranger(self, state, peers))
      return {
        kind: 'absent',
        cause: 'unexpected-process',
        reason: "has an unrelated standalone server's data",
      };
    if (state.kind === 'waiting' && shouldHideWaitingPeer(self, state.peer))
      return { kind: 'absent', cause: 'conflicting-data', reason: "is waiting with another ensemble's data" };
    return state;
  };
  return new Map([...peers].map(([id, state]) => [id, hide(id, state)]));
}

/** True if the reply came from another deployment, as happens when a stale DNS record points to a reused pod IP. */
export function isOtherDeployment(self: LocalState, peer: ServingPeer): boolean {
  if (!listsOnlyOtherHosts(self, peer)) return false;
  const { identity } = peer;
  if (identity && self.identity)
    return identity.id !== self.identity.id && !descendsFrom(identity, self.identity);
  // The identities cannot be compared, so the hosts must decide. Different hosts prove nothing in static mode, where one
  // server may list `zk-1` and another `zk-1.example.com`. In the other modes, ZooKeeper gives all members the same list.
  return self.membershipMode !== 'static';
}

export function listsOnlyOtherHosts(self: LocalState, { configuration }: ServingPeer): boolean {
  return (
    configuration !== undefined && !listHosts(configuration.servers).some((host) => self.hosts.includes(host))
  );
}

/** An empty server must not bootstrap over any data, and a standalone server's data cannot be mixed with any other. */
function mustSeeAllData(self: LocalState): boolean {
  return self.content !== 'data' || wasStandalone(self);
}

/** True if the peer has an unrelated standalone server's data, and must not block this ensemble. */
function isStranger(self: LocalState, state: PeerState, peers: PeerStates): boolean {
  // A recovery must compare its data with every volume.
  if (mustSeeAllData(self) || self.isRecoverySource) return false;
  const standalone = findUnrelatedStandaloneData(self, state);
  if (!standalone) return false;
  if (isEnsembleStillInUse(self, standalone, peers)) return true;
  // Unused data is ignored only while the peer is waiting, because a running peer can receive client data at any moment.
  return state.kind === 'waiting' && standalone.isUnused === true;
}

/**
 * Any running member normally shows that this ensemble is in use. If the standalone server looks like its replacement, only a
 * serving member does, because this server and the members without a quorum could all be left over from the old installation.
 */
function isEnsembleStillInUse(self: LocalState, standalone: ReportedData, peers: PeerStates): boolean {
  const states = [...peers.values()];
  if (supersedes(standalone, self)) return states.some(({ kind }) => kind === 'serving');
  return states.some(runsZooKeeper);
}

function findUnrelatedStandaloneData(self: LocalState, state: PeerState): ReportedData | undefined {
  const standalone = findStandaloneData(state);
  if (!standalone || !isUnrelated(standalone, self)) return undefined;
  // A backup that was restored onto an empty volume names no ancestor, so it looks unrelated even if it is the successor.
  return state.kind === 'waiting' && isInSuccessor(state.peer, self) ? undefined : standalone;
}

/** The first check that applies decides. */
function shouldHideWaitingPeer(self: LocalState, peer: WaitingPeer): boolean {
  if (peer.content !== 'data' || mustSeeAllData(self)) return false;
  // Hide a peer with a backup from the ordinary rules. restore.ts handles it, using the unfiltered peers.
  if (peer.holdsRestoredBackup) return true;
  if (startedEmptyToVoteFor(self, peer)) return true;
  // A recovery must compare its data with every volume.
  if (self.isRecoverySource) return false;
  return !canFormQuorumWith(self, peer) && !mayHaveReplacedThisEnsemble(self, peer);
}

/**
 * True if this server last started with an empty volume in order to elect the peer, and restarted before it had synced.
 * ZooKeeper has created data files here, but they have no writes. Unless the peer is hidden, the rules would mistake the two
 * volumes for conflicting data.
 */
function startedEmptyToVoteFor(self: LocalState, peer: WaitingPeer): boolean {
  const peerEnsembleId = idOf(peer.proposedIdentity ?? peer.identity);
  return self.isVotingForPeer === true && idOf(self.identity) === peerEnsembleId;
}

function canFormQuorumWith(self: LocalState, peer: WaitingPeer): boolean {
  if (isSameEnsemble(self, peer)) return true;
  // A recovered static ensemble may need the votes of the old members whose writes it has inherited. A member must
  // first drop its stored list, because static and stored lists do not mix in an election (membership-mode.ts).
  const usesStoredList = peer.hasStoredList && peer.membershipMode !== 'static';
  return self.membershipMode === 'static' && !usesStoredList && hasInheritedAllWrites(self.identity, peer);
}

/** True if the peer's data may have made this volume obsolete: by a recovery, a restore, or a reinstall as a single server. */
function mayHaveReplacedThisEnsemble(self: LocalState, peer: WaitingPeer): boolean {
  return isInSuccessor(peer, self) || (wasStandalone(peer) && isLater(peer.identity, self.identity));
}
