// Decides whether a peer's data proves that this volume is obsolete ("superseded"). It does so in two cases: the peer
// continued this ensemble without this server, or it belongs to a later installation that clients have written to.
//
// Invariant: a volume is marked as superseded only on such proof. The mark is permanent, whereas the peer may be a stranger:
// a member that was recreated without its member list, or an unrelated server at a reused pod IP. Without proof, the server
// only waits or fails for as long as that peer is there.

import { epochOf } from '../../zookeeper/data/zxid.ts';
import { descendsFrom, isLater } from '../../zookeeper/ensemble-id.ts';
import type { PeerState, ReportedData } from './peer-state.ts';
import { type WaitingPeer, wasStandalone } from './state.ts';

/** An ensemble elects its first leader in epoch 1, so a peer in epoch 0 has never been a member. */
const firstEnsembleEpoch = 1;

/**
 * True if a peer with conflicting data has made this volume obsolete. The caller must have established the conflict, because
 * a healthy member shares this server's history too.
 *
 * A conflicting peer that shares the history has continued it without this server. That happens if one of the two servers
 * ran standalone, or if the peer's ensemble descends from this one.
 */
export function supersedes(peer: ReportedData, self: WaitingPeer): boolean {
  return sharesHistory(peer, self) || hasReplaced(peer, self);
}

/** True if the peer's data cannot have come from this ensemble. */
export function isUnrelated(peer: ReportedData, self: WaitingPeer): boolean {
  if (sharesHistory(peer, self)) return false;
  const hasOtherIdentity = peer.identity !== undefined;
  const wasNeverMember = peer.zxid !== undefined && epochOf(peer.zxid) === 0;
  return hasOtherIdentity || wasNeverMember;
}

/** True if the peer's data comes from this server's ensemble, or from an ensemble that descends from it. */
function sharesHistory({ identity, zxid = 0n }: ReportedData, self: WaitingPeer): boolean {
  if (identity) return identity.id === self.identity?.id || descendsFrom(identity, self.identity);
  // Without an identity, compare the epochs of the last writes. `self.epoch` is a fallback, because idle elections raise it too.
  const localEpoch = self.lastWrite ? epochOf(self.lastWrite.zxid) : (self.epoch ?? 0);
  // A former member that runs standalone keeps its last write's epoch: `localEpoch`, or higher if this server missed elections.
  return epochOf(zxid) >= Math.max(localEpoch, firstEnsembleEpoch);
}

/** True if the peer belongs to a later installation that has client data. An unused installation replaces nothing. */
function hasReplaced({ identity, isUnused }: ReportedData, self: WaitingPeer): boolean {
  return isLater(identity, self.identity) && !isUnused;
}

/** Returns the peer's data if a standalone server wrote it, whether or not that server is still running. */
export function findStandaloneData(state: PeerState | undefined): ReportedData | undefined {
  if (state?.kind === 'standalone') return state;
  if (state?.kind !== 'waiting' || !wasStandalone(state.peer)) return undefined;
  const { identity, lastWrite } = state.peer;
  return { identity, zxid: lastWrite?.zxid, isUnused: lastWrite?.zxid === 0n };
}
