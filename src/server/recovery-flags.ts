// Chooses the JVM flags for a server that may become the first leader of a recovered ensemble. A recovery continues from
// one server's data, and discards any later writes that other servers have.
//
// Suppose that the ensemble is recovered from server 1, while server 2 keeps running with such writes. Until the recovered
// ensemble's first write, the leader would tell server 2 to truncate its log (TRUNC). Server 2 would then reload its own
// newest snapshot, which may contain the discarded writes, and serve a different tree. These flags make the leader send a
// snapshot instead. After the first write they are unnecessary, because ZooKeeper never truncates across epochs.

import { identityAfter } from '../volume/changes/next-state.ts';
import { epochOf } from '../zookeeper/data/zxid.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import type { Server } from './server.ts';

/** The first flag makes the leader send snapshots. The second makes the server guard clear the first at the first write. */
export const snapshotSyncFlags: readonly string[] = [
  '-Dzookeeper.forceSnapshotSync=true',
  '-Dzkbootstrap.guard.snapshotSyncUntilWrite=true',
];

export function recoveryFlags(
  { isStandalone, volume, volumeState }: Server,
  outcome: StartupOutcome | undefined,
): readonly string[] {
  const identity = identityAfter(volumeState, outcome);
  // A recovery records `forkZxid`, the last zxid that the new ensemble inherits.
  const isRecoveredEnsemble = identity?.forkZxid !== undefined;
  if (isStandalone || !isRecoveredEnsemble) return [];
  // Every server with data gets the flags, in any membership mode. The recovery source is not the only possible leader: with
  // static membership, any of these servers can win the election.
  const mayLead = volumeState.content === 'data';
  // `newestLog` is the zxid in the newest transaction log's name, and `identity.epoch` is where the recovered ensemble began.
  const hasWriteSinceRecovery = epochOf(volume.fingerprint.newestLog ?? 0n) >= identity.epoch;
  return mayLead && !hasWriteSinceRecovery ? snapshotSyncFlags : [];
}
