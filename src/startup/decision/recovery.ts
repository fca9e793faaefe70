// Decides on an operator's request to continue the ensemble from this server's volume, as a new ensemble. Such a server is
// the recovery source. `zk-member recover` records the request after a lost majority or an address change, and `zk-restore`
// records it with a restored backup. It is stored in the `initialize` file, which ZooKeeper 3.6 and later delete at startup.
//
// The source drops the request if the ensemble can continue without it. Otherwise, it waits until no peer can have data that
// must be kept, and then accepts the request: it durably records an identity for the new ensemble (`proposedIdentity`).
// Peers act only on an accepted request, so they never vote or set data aside for a recovery that can still be withdrawn.

import { type Decision, waitIfBlocked } from './decision.ts';
import { findServingEnsemble } from './lineage.ts';
import type { PeerStates } from './peer-state.ts';
import { avoidNeedlessRecovery } from './recovery-alternatives.ts';
import { findRecoveryBlockers } from './recovery-blockers.ts';
import { decideRecoveryElection } from './recovery-election.ts';
import { findReplacedEpoch, needsAcceptance } from './restore.ts';
import type { LocalState } from './state.ts';

export function decideRecovery(self: LocalState, peers: PeerStates): Decision {
  return (
    waitIfElectedWithoutSource(self, peers) ??
    avoidNeedlessRecovery(self, peers) ??
    waitIfBlocked(findRecoveryBlockers(self, peers)) ??
    waitForReplicaCount(self) ??
    acceptRequest(self, peers) ??
    startNewEnsemble(self, peers)
  );
}

/**
 * Invariant: the source never joins the new ensemble if the peers have elected its leader without the source.
 *
 * Their leader would have no data, and would overwrite the only copy. The source never authorizes a quorum of empty servers, so
 * this is a second defense, for a marker that startup did not write.
 */
function waitIfElectedWithoutSource(self: LocalState, peers: PeerStates): Decision | undefined {
  const newEnsemble = self.proposedIdentity;
  const serving = findServingEnsemble(peers);
  if (!newEnsemble || serving?.identity?.id !== newEnsemble.id) return undefined;
  // ZooKeeper before 3.6 does not delete the request, so the source may be an ordinary member of the new ensemble by now.
  // `newEnsemble.epoch` is the epoch before the first election, so a volume exceeds it only by syncing with a leader.
  const hasSyncedWithNewEnsemble = (self.epoch ?? 0) > newEnsemble.epoch;
  if (hasSyncedWithNewEnsemble) return undefined;
  const reason = "is serving the recovered ensemble without this volume's data";
  return { kind: 'wait', waitingFor: [{ id: serving.serverId, reason, cause: 'elected-without-source' }] };
}

/**
 * With dynamic membership on Kubernetes, the members are unknown until the API server reports the replicas. A member that
 * this server has not queried could have newer data. The wait is for the API server, so it lists no peer.
 */
function waitForReplicaCount({ knowsDesiredMembers, discardsNewer }: LocalState): Decision | undefined {
  return knowsDesiredMembers || discardsNewer ? undefined : { kind: 'wait', waitingFor: [] };
}

/**
 * A recovery is accepted once. A restore also records `replacedEpoch`, the last epoch whose writes it discards, and is
 * accepted again if the old ensemble passes that epoch (restore.ts).
 */
function acceptRequest(self: LocalState, peers: PeerStates): Decision | undefined {
  if (!needsAcceptance(self, peers)) return undefined;
  return { kind: 'accept-recovery', replacedEpoch: findReplacedEpoch(self, peers) };
}

/** With dynamic membership, the source starts as the only member, and the peers join later. Otherwise, it needs their votes. */
function startNewEnsemble(self: LocalState, peers: PeerStates): Decision {
  return self.membershipMode === 'dynamic' ? { kind: 'recover' } : decideRecoveryElection(self, peers);
}
