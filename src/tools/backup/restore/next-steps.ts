// Tells the operator how to complete a restore: what to do with the clients and the other members.

import { formatServers } from '../../../base/format.ts';
import type { Ensemble } from '../../../settings/members.ts';
import type { PeerStates } from '../../../startup/decision/peer-state.ts';
import type { RecoveryRequest } from '../../../volume/records/marker.ts';
import { without } from '../../../zookeeper/quorum.ts';
import { peersOnHold, unreachablePeers } from './peers.ts';

export const clientAdvice =
  'stop the client applications before the restored data is served, and start them afterwards: their sessions expire, and a running application can delete its own data to match the backup, as Solr does';

/** For ZK_RESTORE_FROM: the server serves the data immediately after the restore, so it is too late to stop the clients. */
export const clientAdviceAtStartup =
  'restart any client application that kept running: its session expires, and it may remember state that the backup lacks';

export function formatNextSteps(
  { replaces, lost: lostIds = [] }: RecoveryRequest,
  peers: PeerStates,
  ensemble?: Pick<Ensemble, 'myId' | 'members'>,
): string {
  const replacesEnsemble = replaces !== undefined;
  const heldIds = without(peersOnHold(peers), lostIds);
  const hosts = new Map(ensemble?.members.map(({ id, host }) => [id, host]));
  // With dynamic membership, the survey also tries the names of pods that may not exist.
  const unreachableIds = without(unreachablePeers(peers), lostIds).filter((id) => hosts.has(id));
  const steps: string[] = [];
  if (replacesEnsemble && heldIds.length > 0)
    steps.push(`run zk-member resync --force on each member on hold: ${formatServers(heldIds, hosts)}`);
  if (replacesEnsemble && unreachableIds.length > 0)
    steps.push(
      `run zk-member resync --force on each unreachable member whose log shows that it is on hold: ${formatServers(unreachableIds, hosts)}`,
    );
  if (lostIds.length > 0)
    steps.push(
      `fence the lost ${formatServers(lostIds, hosts)}: stop each, and delete or detach its volumes`,
    );
  // A member that was on hold needs no restart: it starts automatically after its resync. Restarting it could also take away a
  // vote that is needed for a quorum.
  const mayHaveHeld = heldIds.length > 0 || unreachableIds.length > 0;
  const toRestart = mayHaveHeld ? 'any other member that was not on hold' : 'all other members';
  // A static restore does not wait for an observer that is down, and the restored ensemble then rejects its volume.
  const hasObservers = ensemble?.members.some(({ id, role }) => role === 'observer' && id !== ensemble.myId);
  const observersFirst = hasObservers ? 'do the same for the observers, ' : '';
  if (replacesEnsemble)
    steps.push(
      `restart this server unless it was waiting in startup or on hold, wait until zk-ok succeeds on it, ${observersFirst}then restart ${toRestart}`,
    );
  return `next: ${steps.join('; ')}`;
}
