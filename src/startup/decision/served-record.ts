// Keeps empty volumes from replacing an ensemble that has served. After every volume is lost, the members look like a new
// installation. Only the served record, which is stored outside the volumes, tells the two apart.
//
// Invariant: a new bootstrap proceeds only once the record has been read and shows that no ensemble has served. Clients would
// otherwise act on an empty tree; Solr, for example, deletes its indexes. No other decision depends on the record.

import { isBootstrapStep } from './bootstrap.ts';
import { type Decision, waitIfBlocked } from './decision.ts';
import { idsWhere, type PeerStates, runsZooKeeper } from './peer-state.ts';
import type { LocalState } from './state.ts';

/** Returns the decision unchanged, unless it is a step of a new bootstrap. */
export function waitForServedRecord(self: LocalState, peers: PeerStates, decision: Decision): Decision {
  if (!isBootstrapStep(self, decision)) return decision;
  // The running peers of an interrupted bootstrap may have set the record themselves, and now need this server's vote.
  const isUnderWay = [...peers.values()].some(runsZooKeeper);
  if (isUnderWay) return decision;
  if (self.isStartingOver) return waitForAgreement(peers) ?? decision;
  return self.mayHaveServed ? { kind: 'wait', waitingFor: [], needsServedRecord: true } : decision;
}

/**
 * Starting over needs every server's agreement. The bootstrap itself involves only the configured voters, which is a single
 * server in an ensemble that has grown from one.
 */
function waitForAgreement(peers: PeerStates): Decision | undefined {
  const ids = idsWhere(peers, (state) => state.kind === 'waiting' && state.peer.mayHaveServed === true);
  return waitIfBlocked(
    ids.map((id) => ({ id, reason: 'has not agreed to start over', cause: 'not-starting-over' })),
  );
}

/**
 * Applies `zk-member record --start-over`, which replaces the two answers that a bootstrap needs from the API server: the
 * served record and the StatefulSet's size. The peers must still report empty volumes.
 */
export function allowStartOver(self: LocalState): LocalState {
  return self.content === 'empty'
    ? { ...self, isStartingOver: true, mayHaveServed: false, knowsDesiredMembers: true }
    : self;
}
