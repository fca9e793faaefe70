// Keeps a retained volume from serving as an ensemble of one, in place of a member of the current ensemble.
//
// Suppose that a dynamic ensemble had only server 1. It was reinstalled with servers 1 to 3, and server 1 later gets its old
// volume back. That volume's stored member list needs no other voter, so it would serve the earlier installation's data.
//
// Invariant: the only voter of a stored member list does not start while a later ensemble has it as a voter.

import { isLater } from '../../zookeeper/ensemble-id.ts';
import { type Decision, waitIfBlocked } from './decision.ts';
import { describeOtherEnsemble } from './identity.ts';
import { isSameEnsemble } from './lineage.ts';
import { keepLastReplies, type PeerState, type PeerStates } from './peer-state.ts';
import type { LocalState } from './state.ts';

export function yieldToLaterEnsemble(self: LocalState, peers: PeerStates): Decision | undefined {
  return waitIfBlocked(
    [...peers]
      .filter(([, state]) => mustYieldTo(self, state))
      .map(([id, state]) => ({
        id,
        reason: describeOtherEnsemble(self, state),
        cause: 'different-ensemble',
      })),
  );
}

/** Keeps the last reply of a member of the later ensemble. It is silent while its JVM starts, which must not end the wait. */
export function rememberLaterEnsemble(
  self: LocalState,
  previous: PeerStates,
  current: PeerStates,
): PeerStates {
  return keepLastReplies(previous, current, (state) => mustYieldTo(self, state));
}

function mustYieldTo(self: LocalState, state: PeerState): boolean {
  const isSoleVoter = self.hasStoredList === true && self.lastServedList?.voters.length === 1;
  const isOverriddenByOperator = self.startsWithoutQuorum || self.isRecoverySource;
  if (!isSoleVoter || isOverriddenByOperator || state.kind !== 'waiting') return false;
  const { peer } = state;
  const listsThisServer = peer.lastServedList?.voters.includes(self.id) === true;
  // The peer's ensemble must be the later one. Otherwise, a volume from an earlier installation could keep this server down.
  return listsThisServer && !isSameEnsemble(self, peer) && isLater(peer.identity, self.identity);
}
