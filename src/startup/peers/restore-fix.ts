// Builds the fix for a server that holds a restored backup, and waits because the other members still run the old ensemble.

import { identityOf, type PeerStates } from '../decision/peer-state.ts';
import { hasAcceptedRecovery, type WaitingPeer } from '../decision/state.ts';

/**
 * Returns undefined if no ensemble is known that a restore on this server would replace.
 * @param running the names of the members that are still running, by server ID
 */
export function buildRestoreFix(
  self: WaitingPeer,
  peers: PeerStates,
  running: ReadonlyMap<number, string>,
): string | undefined {
  const unnamedId = findUnnamedEnsemble(self, peers, running);
  const ensembleId = unnamedId ?? self.replacedEnsembleId;
  if (ensembleId === undefined) return undefined;
  const resync = `run zk-member resync --ensemble=${ensembleId} here`;
  // After the acceptance, members may have set their data aside, and only a serving quorum shows that it is still complete.
  const undo =
    hasAcceptedRecovery(self) || unnamedId
      ? `if the other members are serving and you want to keep their data, ${resync}`
      : `to keep the other members' data, wait until the restore expires, or ${resync}`;
  // A member that is already waiting must not restart, because it could then miss this server and resume the old ensemble.
  const complete = unnamedId
    ? `restore again while the other members run, because this restore does not name their ensemble; run this here with the server's flags and any earlier --to-time or --to-zxid, and add any flag that it prints: zk-restore --replace-ensemble=${unnamedId} FILE`
    : `restart all other members that are not waiting yet: ${[...running.values()].join(', ')}; restart only the process or container, because a firewall can admit a new address too late (docs/restore.md#restart-in-place)`;
  return `${undo}; to complete the restore, which discards every write that is not in the backup, ${complete}`;
}

/** Returns the running members' ensemble ID if the restore names no member's ensemble, so that no restart can complete it. */
function findUnnamedEnsemble(
  { holdsRestoredBackup, replacedEnsembleId }: WaitingPeer,
  peers: PeerStates,
  running: ReadonlyMap<number, string>,
): string | undefined {
  const ensembles = [...peers].map(([id, state]) => ({ id, ensembleId: identityOf(state)?.id }));
  const known = ensembles.filter(({ ensembleId }) => ensembleId !== undefined);
  if (!holdsRestoredBackup || known.some(({ ensembleId }) => ensembleId === replacedEnsembleId))
    return undefined;
  return known.find(({ id }) => running.has(id))?.ensembleId;
}
