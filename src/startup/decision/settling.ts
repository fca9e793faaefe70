// Decides whether a new pod must settle (zookeeper/settling.ts) before it is ready.
//
// Invariant: a pod settles only if a pod that does not settle keeps the client Service supplied with an endpoint.

import { hasQuorum } from '../../zookeeper/quorum.ts';
import { remainingSettlingSeconds } from '../../zookeeper/settling.ts';
import { idsWhere, type PeerStates, runsZooKeeper } from './peer-state.ts';
import { lastServedOrConfiguredList, type WaitingPeer } from './state.ts';

/**
 * True if a settled peer is serving, or is about to: the running peers are a quorum, and thus between two leaders. Fewer of
 * them serve no client that the wait could protect. They may also be the last pods of an ensemble that is being deleted.
 * @param earlierPeers the peers behind this pod's headless Service that did not start together with it
 */
export function mustSettle(self: WaitingPeer, earlierPeers: PeerStates, nowMs: number): boolean {
  const isElecting = hasQuorum(lastServedOrConfiguredList(self), idsWhere(earlierPeers, runsZooKeeper));
  return [...earlierPeers.values()]
    .filter(runsZooKeeper)
    .filter(({ readyAtSeconds }) => remainingSettlingSeconds(readyAtSeconds, nowMs) === 0)
    .some(({ kind }) => kind === 'serving' || isElecting);
}
