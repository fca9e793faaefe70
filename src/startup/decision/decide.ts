// Decides whether this server may start ZooKeeper, based on its own volume and its peers' replies.
//
// ZooKeeper assumes that all voters share one history and never lose their disks. If that is false, an election can
// succeed and silently discard acknowledged writes. The rules in this directory keep a server out of the election until
// that cannot happen, and prefer downtime to data loss. A wait for this ensemble's data never ends with a timeout, because
// the peer that is late may be the peer that has the data.
//
// The rules are pure functions, so that test/explore can run them over sequences of failures. peers/wait.ts queries the
// peers and carries out the decision.

import { type Decision, waitForFirstReplies } from './decision.ts';
import { adoptJoinedEnsemble, decideByIdentity } from './identity.ts';
import { hideIgnoredPeers } from './ignored-peers.ts';
import { rejectIncompatiblePeers } from './incompatible-peers.ts';
import { decideAsMember } from './member.ts';
import { alignMembershipMode, dropStoredListAfterRecovery } from './membership-mode.ts';
import { waitForOwnQuorum } from './own-quorum.ts';
import { expectedPeerIds, type PeerStates } from './peer-state.ts';
import { decideRecovery } from './recovery.ts';
import { undoExpiredRestore, yieldToRestore } from './restore.ts';
import { restoreInsteadOfBootstrap } from './restore-from.ts';
import { waitForServedRecord } from './served-record.ts';
import { yieldToLaterEnsemble } from './sole-voter.ts';
import type { LocalState } from './state.ts';

/** Returns the decision of the first rule that applies. Each group of rules may assume that the earlier groups have passed. */
export function decide(self: LocalState, allPeers: PeerStates): Decision {
  // Most rules treat a peer with unrelated data as absent, so that it can neither count as a member nor block this server.
  const peers = hideIgnoredPeers(self, allPeers);
  return (
    // 1. Settle this volume's data and identity, which every later rule compares. Three events can change them: its restore
    //    has expired, the ensemble was recovered while this server kept running, or a peer is restoring a backup.
    undoExpiredRestore(self, allPeers) ??
    adoptJoinedEnsemble(self, allPeers) ??
    yieldToRestore(self, allPeers) ??
    // 2. Fail on data that can never be combined. One reply proves that, so the server need not wait for more.
    rejectIncompatiblePeers(self, peers) ??
    // 3. Wait for every peer's first reply, so that a fast reply cannot start the server before a slow reply forbids it.
    waitForFirstReplies(self, peers, expectedPeerIds(self, peers)) ??
    // 4. Keep away from other ensembles, before group 5 could adopt their mode. A later ensemble may be among the hidden peers.
    //    A server may vote for a recovery that has kept its writes, but first needs that ensemble's mode.
    dropStoredListAfterRecovery(self, peers) ??
    decideByIdentity(self, peers) ??
    yieldToLaterEnsemble(self, allPeers) ??
    // 5. Match the peers' membership mode, which determines the member list whose quorums the last rules count.
    alignMembershipMode(self, peers) ??
    // 6. Recover, bootstrap, join or wait.
    (self.isRecoverySource ? decideRecovery(self, peers) : decideOrdinaryStartup(self, peers))
  );
}

function decideOrdinaryStartup(self: LocalState, peers: PeerStates): Decision {
  const proposal = restoreInsteadOfBootstrap(self, peers, decideAsMember(self, peers));
  const decision = waitForServedRecord(self, peers, proposal);
  return decision.kind === 'start' ? (waitForOwnQuorum(self, peers) ?? decision) : decision;
}
