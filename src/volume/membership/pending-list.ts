// Compares a server's pending list with its transaction log, and corrects the list if they disagree.
//
// A pending list is the result of a reconfiguration that may not be committed yet. ZooKeeper records it both in the log and
// in the file zoo.cfg.dynamic.next, and a failure can leave it in only one of them. ZooKeeper deletes that file at startup,
// so the toolkit keeps a copy (`pendingListCopy`). A list's version is the zxid of its reconfiguration.

import { type DataSet, openDataSet, readLog, validSnapshots } from '../../zookeeper/data/files.ts';
import { maxZxid } from '../../zookeeper/data/zxid.ts';
import type { MemberList } from '../../zookeeper/member-list.ts';
import type { DataDirs } from '../volume.ts';
import type { DynamicConfigState } from './directory.ts';
import { isSoleVoter, parseDynamicConfig } from './format.ts';

/** Returns the state with the pending list that the server should start with. Writes nothing. */
export function reconcileWithLog(
  state: DynamicConfigState,
  { dataDir, dataLogDir }: DataDirs,
  myId: number,
): DynamicConfigState {
  const { storedList, pendingList, pendingListCopy } = state;
  // Startup writes the configured members as version 0, and the first leader assigns a real version. At version 0, a
  // reconfiguration in the log therefore comes from an earlier ensemble, such as the one that a backup came from.
  if (storedList === undefined || storedList.version === 0n) return state;
  const log = readTail(openDataSet(dataDir, dataLogDir), storedList.version);
  if (log === undefined) return state;
  const pendingVersion = versionOf(pendingList) || versionOf(pendingListCopy);

  // Case 1: the file has a list that the log lacks. Suppose that server 1, the only voter, is making server 2 a voter.
  // Server 2 logs the change, and server 1 crashes before logging it. With a pending list, an election needs a quorum of
  // both the old and the new voters, so server 1 now needs the vote of server 2. Server 2 withholds it, because server 1
  // has the older log. Server 2 cannot be elected either, because it is not yet a voter in the committed list. So no leader
  // is ever elected (observed with ZooKeeper 3.9.7).
  // Discarding the list is safe: the change cannot have been committed, because the only voter has not logged it.
  if (pendingVersion > log.lastZxid && isSoleVoter(storedList.servers, myId))
    return { ...state, isPendingListDiscarded: true };

  // Case 2: the log has a list that the file lacks. If ZooKeeper cannot write the file, as on a full volume, it keeps
  // running, and other servers may commit the change. The logged list becomes the copy, and the outdated file is treated as
  // missing. Startup restores a missing file from the copy (plan.ts).
  if (versionOf(log.listText) > newestKnownVersion(storedList, pendingVersion))
    return { ...state, pendingList: undefined, pendingListCopy: log.listText };
  return state;
}

/** Returns 0 if there is no list. */
function versionOf(listText = ''): bigint {
  return parseDynamicConfig(listText).version;
}

/**
 * Returns the highest version that the stored list or the pending list accounts for.
 *
 * ZooKeeper adopts a leader's list only if its version is higher than the stored one. A server that joins at version 9 therefore
 * stores version 8 (start-list.ts). The files do not show whether that happened, so version 8 always accounts for version 9 too.
 * The cost is that startup overlooks a logged reconfiguration that is the very next transaction after the committed one.
 */
function newestKnownVersion(storedList: MemberList, pendingVersion: bigint): bigint {
  return maxZxid(pendingVersion, storedList.version + 1n);
}

interface LogTail {
  /** The zxid of the last transaction. */
  readonly lastZxid: bigint;
  /** The newest list, as server lines and a version. It comes from the last logged reconfiguration, or else the snapshot. */
  readonly listText: string | undefined;
}

/**
 * Finds the last logged transaction and the last logged list. Returns undefined if there is no log.
 *
 * Reads the logs from newest to oldest, and stops at the first log that:
 * - contains a reconfiguration;
 * - starts at or before `knownVersion`, because older logs cannot have a newer list; or
 * - reaches back to the newest valid snapshot, because the snapshot's list is the result of all older logs.
 */
function readTail(data: DataSet, knownVersion: bigint): LogTail | undefined {
  if (data.logs.length === 0) return undefined;
  let lastZxid = 0n;
  for (const file of data.logs.toReversed()) {
    const { runs, config } = readLog(file, 'quick');
    // The newest logs may be empty, so the last zxid comes from the newest log that has a transaction.
    if (lastZxid === 0n) lastZxid = runs.at(-1)?.last.zxid ?? 0n;
    if (config !== undefined || file.zxid <= knownVersion) return { lastZxid, listText: config };
    const [snapshot] = validSnapshots(data);
    if (snapshot && file.zxid <= snapshot.zxid + 1n)
      return { lastZxid: lastZxid || snapshot.zxid, listText: snapshot.config };
  }
  return { lastZxid, listText: undefined };
}
