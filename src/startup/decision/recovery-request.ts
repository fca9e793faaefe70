// Builds the request that `zk-member recover` stores on a volume, so that the next startup continues the ensemble from that
// volume (recovery.ts). The command may run again while the startup is waiting, for example to add --lost. The new request
// then keeps what that startup has already promised to its peers.

import type { RecoveryRequest } from '../../volume/records/marker.ts';
import type { PeerStates } from './peer-state.ts';
import type { LocalState } from './state.ts';

/** `lost` has the server IDs from --lost, and `expiry` is the deadline from --expire-after. */
export type RecoveryFlags = Pick<RecoveryRequest, 'lost' | 'discardsNewer' | 'expiry'>;

/**
 * @param lastSync the value and write time of ZooKeeper's epoch file, which change when the server syncs with a leader.
 * Startup drops the request after such a change, so that a forgotten request cannot take effect in a working ensemble.
 */
export function buildRecoveryRequest(
  self: LocalState,
  peers: PeerStates,
  { lost, discardsNewer, expiry }: RecoveryFlags,
  lastSync: string | undefined,
): RecoveryRequest {
  // The deadline applies to the flags that can discard writes, until startup accepts the request. An accepted recovery must
  // finish, because peers may have acted on it.
  const mayDiscardWrites = discardsNewer || Boolean(lost?.length);
  const isAccepted = self.proposedIdentity !== undefined;
  // Only a minority of empty servers may be authorized to vote, so the lost ones make room for others. A server that replies
  // stays authorized even if it is declared lost, because it may already be voting.
  const isDeclaredLostAndAbsent = (id: number) => lost?.includes(id) && peers.get(id)?.kind === 'absent';
  const authorizedVoters = self.authorizedVoters?.filter((id) => !isDeclaredLostAndAbsent(id));
  return {
    voters: self.configuredList.voters,
    discardsNewer,
    lost,
    expiry: mayDiscardWrites && !isAccepted ? expiry : undefined,
    lastSync,
    // The remaining fields come from the earlier request or restore, if there is one.
    replaces: self.replacedEnsembleId,
    replacedEpoch: self.replacedEpoch,
    proposedIdentity: self.proposedIdentity,
    authorizedVoters,
  };
}
