// Corrects the ensemble IDs that servers report, so that zk-ok does not mistake a recovered ensemble for a split brain.
//
// A server reports the ID that its ensemble had when the server started, and a recovery from a lost majority gives the
// ensemble a new ID. If servers 1 and 2 restart for the recovery while server 3 keeps running, server 3 follows the new
// leader but appears to belong to another ensemble. This file therefore attributes the new ID to server 3, unless it is still
// the leader of an epoch from before the recovery. A server of an unrelated ensemble keeps its ID.

import { currentIdentities } from '../../zookeeper/ensemble-id.ts';
import { comparableEpoch, type MemberState, modeOf } from './status.ts';

export function withCurrentIdentities(states: readonly MemberState[]): readonly MemberState[] {
  // A follower's zxid stays in the previous epoch until the first write after an election. A reported epoch can thus be
  // too low, but never too high. Assume that every server but a leader is in the highest epoch that any server reports.
  const newestEpoch = Math.max(...states.map(comparableEpoch));
  const identities = currentIdentities(
    states.map((state) => ({
      identity: state.identity,
      epoch: modeOf(state) === 'leader' ? comparableEpoch(state) : newestEpoch,
    })),
  );
  return states.map((state, index) => ({ ...state, identity: identities[index] }));
}
