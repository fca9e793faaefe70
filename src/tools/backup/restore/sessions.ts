// Finds the client sessions in a backup, so that a restore can close them.
//
// Invariant: no session survives a restore. A client that resumed its session would not learn that the tree has changed. It
// would still act as the holder of a lock whose znode is gone, or keep alive a znode that it has since released.
import { scanFile } from '../../../zookeeper/data/files.ts';
import { logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import { snapshotScanner } from '../../../zookeeper/data/snapshot.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';

/**
 * Returns every session that is open or owns an ephemeral znode. Any logged transaction marks its session as open.
 * That can include too many sessions, which is harmless: closing an unknown session has no effect.
 * @param state a backup whose files have been extracted to disk
 */
export function findOpenSessions({ snapshot, logs, last }: DataState): ReadonlySet<bigint> {
  const sessions = new Set<bigint>();
  if (snapshot) scanFile(snapshot.path, snapshotScanner(snapshot.name, undefined, { sessions }));
  const replayed = { first: (snapshot?.zxid ?? 0n) + 1n, last: last.zxid };
  const visit: VisitTransaction = ({ zxid, session, operations }) => {
    if (zxid < replayed.first || zxid > replayed.last) return;
    if (operations[0]?.name === 'closeSession') sessions.delete(session);
    else sessions.add(session);
  };
  for (const { path } of logs) scanFile(path, logScanner(replayed, visit, { isSummary: true }));
  return sessions;
}
