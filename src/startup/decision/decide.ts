// Decides whether this server may start ZooKeeper, based on its own volume and its peers' replies.
//
// ZooKeeper assumes that all voters share one history and never lose their disks. If that is false, an election can
// succeed and silently discard acknowledged writes. The rules in this directory keep a server out of the election until
// that cannot happen, and prefer downtime to data loss. A wait for a member's data never ends with a timeout, because the
// peer that is late may be the peer that has the data.
//
// The rules are pure functions, so that test/explore can run them over sequences of failures. peers/wait.ts queries the
// peers and carries out the decision.

import { type Decision, waitForFirstReplies } from './decision.ts';
import { adoptJoinedEnsemble, decideByIdentity } from './identity.ts';
import { hideIgnoredPeers } from './ignored-peers.ts';
import { rejectIncompatiblePeers } from './incompatible-peers.ts';
import { decideAsMember } from './member.ts';
import { alignMembershipMode } from './membership-mode.ts';
import { waitForOwnQuorum } from './own-quorum.ts';
import { expectedPeerIds, type PeerStates } from './peer-state.ts';
import { decideRecovery } from './recovery.ts';
import { undoExpiredRestore, yieldToRestore } from './restore.ts';
import { restoreInsteadOfBootstrap } from './restore-from.ts';
import { waitForServedRecord } from './served-record.ts';
import { yieldToLaterEnsemble } from './sole-voter.ts';
import type { LocalState } from './state.ts';

/**
 * Returns the decision of the first rule that applies. Each group of rules may assume that the earlier groups have passed:
 *
 * 1. Settle what this volume holds. An expired restore, a recovery that the server ran through, or a peer's restore changes
 *    its data or identity, which every later rule compares. These rules see all peers, including ignored ones.
 * 2. Fail on data that can never be combined. One reply proves that, so the server need not wait for more.
 * 3. Wait for every peer's first reply, so that a fast reply cannot start the server before a slow reply forbids it.
 * 4. Keep away from other ensembles. This precedes 5, so that the server never adopts another ensemble's mode.
 * 5. Match the peers' membership mode, which determines the member list whose quorums the last rules count.
 * 6. Recover, bootstrap, join or wait.
 */
export function decide(self: LocalState, allPeers: PeerStates): Decision {
  const peers = hideIgnoredPeers(self, allPeers);
  return (
    undoExpiredRestore(self, allPeers) ??
    adoptJoinedEnsemble(self, allPeers) ??
    yieldToRestore(self, allPeers) ??
    rejectIncompatiblePeers(self, peers) ??
    waitForFirstReplies(self, peers, expectedPeerIds(self, peers)) ??
    decideByIdentity(self, peers) ??
    yieldToLaterEnsemble(self, allPeers) ??
    alignMembershipMode(self, peers) ??
    (self.isRecoverySource ? decideRecovery(self, peers) : decideOrdinaryStartup(self, peers))
  );
}

function decideOrdinaryStartup(self: LocalState, peers: PeerStates): Decision {
  const proposal = restoreInsteadOfBootstrap(self, peers, decideAsMember(self, peers));
  const decision = waitForServedRecord(self, peers, proposal);
  return decision.kind === 'start' ? (waitForOwnQuorum(self, peers) ?? decision) : decision;
}
