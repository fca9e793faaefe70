// Decides when the servers restore the backup that ZK_RESTORE_FROM names. That restore takes the place of a bootstrap, so it
// has the same precondition: every member reports an empty volume. In any other state, the setting has no effect.
//
// Invariant: with the setting, empty volumes never start an ensemble, and exactly one of them restores. Otherwise, clients
// would see an empty tree, or two restores would create two ensembles that block each other.

import { isBootstrapStep } from './bootstrap.ts';
import { type Decision, waitIfBlocked } from './decision.ts';
import { expectedPeerIds, isWaitingWithEmptyVolume, type PeerStates } from './peer-state.ts';
import type { LocalState } from './state.ts';

/** Returns the decision unchanged, unless it is a step of a bootstrap. */
export function restoreInsteadOfBootstrap(self: LocalState, peers: PeerStates, decision: Decision): Decision {
  if (!self.isRestoreFromSet || !isBootstrapStep(self, decision)) return decision;

  const restorerId = Math.min(...self.configuredList.voters);
  if (self.id !== restorerId) {
    const reason = 'restores the backup in ZK_RESTORE_FROM';
    return { kind: 'wait', waitingFor: [{ id: restorerId, reason, cause: 'also-waiting' }] };
  }
  // A bootstrap that is already under way tolerates running peers. A restore must not, because they may have data by now.
  const blockers = expectedPeerIds(self, peers)
    .filter((id) => !isWaitingWithEmptyVolume(peers.get(id)))
    .map((id) => ({ id, reason: 'does not report an empty volume', cause: 'may-have-data' as const }));
  return waitIfBlocked(blockers) ?? { kind: 'restore-backup' };
}
