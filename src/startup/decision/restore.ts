// Decides how a backup replaces the data of an existing ensemble (`zk-restore --replace-ensemble`). The source is the server
// that holds the backup. It also keeps its earlier data, so that it can undo the restore.
//
// 1. The source waits until every other member has restarted and is waiting too. All of them still have their data. If the
//    restore's deadline (`--expire-after`) passes first, the source undoes the restore.
// 2. The source accepts the restore by durably recording two values: an identity for the new ensemble (recovery.ts), and
//    `replacedEpoch`, the highest epoch among the waiting members. From then on, the restore counts as an accepted recovery.
// 3. The acceptance covers each member whose epoch is at most `replacedEpoch`. A covered member sets its data aside.
//
// Suppose that server 1 accepts with epoch 7, and crashes before servers 2 and 3 see that. They resume the old ensemble, and
// acknowledge new writes in epoch 8. The acceptance does not cover that epoch, so server 1 restarts at step 1.
//
// Invariant: a restore discards only the writes that the operator intended, and is either completed on all members or undone
// without a loss. The source undoes it only in step 1, when a quorum of the old ensemble still has its data.

import { idOf } from '../../zookeeper/ensemble-id.ts';
import type { Decision } from './decision.ts';
import { findServingEnsemble } from './lineage.ts';
import { keepLastReplies, type PeerStates } from './peer-state.ts';
import { hasAcceptedRecovery, type LocalState, type WaitingPeer } from './state.ts';

/**
 * The source undoes a restore that is still in step 1 at its deadline, because the other members may have served clients
 * in the meantime. A single server has no such members, so it always completes the restore.
 */
export function undoExpiredRestore(self: LocalState, peers: PeerStates): Decision | undefined {
  if (!self.isRestoreOverdue || !needsAcceptance(self, peers)) return undefined;
  // `requiredIds` has only the known members. A reply from any other pod shows that the ensemble is larger.
  const hasOtherMembers =
    self.requiredIds.some((id) => id !== self.id) ||
    [...peers.values()].some(({ kind }) => kind !== 'absent');
  return hasOtherMembers ? { kind: 'undo-restore' } : undefined;
}

/** True if this server, the source, is in step 1: it has not accepted yet, or the old ensemble has resumed since. */
export function needsAcceptance(self: LocalState, peers: PeerStates): boolean {
  if (!hasAcceptedRecovery(self)) return true;
  const serving = findServingEnsemble(peers);
  if (serving && idOf(serving.identity) === self.replacedEnsembleId) return true;
  return findReplacedMembers(self, peers).some((member) => !isCoveredByAcceptance(member, self));
}

/** Returns the epoch that the source records in step 2; undefined if it replaces no waiting member. */
export function findReplacedEpoch(self: LocalState, peers: PeerStates): number | undefined {
  const epochs = findReplacedMembers(self, peers).map(({ epoch = 0 }) => epoch);
  return epochs.length > 0 ? Math.max(...epochs) : undefined;
}

function findReplacedMembers(source: WaitingPeer, peers: PeerStates): readonly WaitingPeer[] {
  return [...peers.values()].flatMap((state) =>
    state.kind === 'waiting' && isReplacedBy(state.peer, source) ? [state.peer] : [],
  );
}

/** If a peer is replacing this server's ensemble with a backup, this server waits for the acceptance, and then takes step 3. */
export function yieldToRestore(self: LocalState, peers: PeerStates): Decision | undefined {
  for (const [id, state] of peers) {
    if (state.kind !== 'waiting' || !isReplacedBy(self, state.peer)) continue;
    if (isCoveredByAcceptance(self, state.peer)) return { kind: 'set-aside', id };
    // The log prints the reason after the source's name.
    const reason = 'replaces this ensemble with a backup when all members have restarted';
    return { kind: 'wait', waitingFor: [{ id, reason, cause: 'also-waiting' }] };
  }
  return undefined;
}

/**
 * How long the members keep waiting for a source that has stopped replying. Without a limit, a failure of the source's node
 * would keep an intact quorum down.
 */
export const silentSourceTimeoutMs = 30_000;

/**
 * Returns the current peer states, but keeps the last reply of a silent source. After it records its acceptance, the source
 * reruns its startup pipeline with its port closed. Members that treated it as absent would resume the old ensemble.
 */
export function rememberRestore(self: LocalState, previous: PeerStates, current: PeerStates): PeerStates {
  return keepLastReplies(
    previous,
    current,
    (state) => state.kind === 'waiting' && isReplacedBy(self, state.peer),
  );
}

/** True if `source` has accepted its restore, and the member has not taken part in an election since. */
export function isCoveredByAcceptance({ epoch = 0 }: WaitingPeer, source: WaitingPeer): boolean {
  return hasAcceptedRecovery(source) && epoch <= (source.replacedEpoch ?? 0);
}

/** True if `source` holds a restored backup that names the member's ensemble in `--replace-ensemble`. */
export function isReplacedBy(member: WaitingPeer, source: WaitingPeer): boolean {
  const isReplaceable = member.content === 'data' && !member.holdsRestoredBackup;
  return (
    source.holdsRestoredBackup === true &&
    isReplaceable &&
    source.replacedEnsembleId === idOf(member.identity)
  );
}
