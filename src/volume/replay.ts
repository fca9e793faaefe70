// Determines what ZooKeeper would load from a volume after startup has repaired it. Unlike a backup, which is read in one pass, a
// volume's snapshot can be read again to search it for the transactions that the logs lack.
import {
  type DataFile,
  type DataSet,
  logsFrom,
  type Snapshot,
  scanFile,
  validSnapshots,
} from '../zookeeper/data/files.ts';
import { isHarmfulHole } from '../zookeeper/data/hole.ts';
import type { LogScan } from '../zookeeper/data/log.ts';
import { snapshotScanner, type ZnodeVisitor } from '../zookeeper/data/snapshot.ts';
import { type DataState, loadState, replayFrom } from '../zookeeper/data/state.ts';
import type { ZxidRange } from '../zookeeper/data/zxid.ts';

export interface VolumeReplay extends DataState {
  /** Transactions after the zxid in the snapshot's name that the logs lack, but whose changes are in the snapshot. */
  readonly onlyInSnapshot?: ZxidRange;
}

/**
 * Lists the logs that ZooKeeper would open and that have no transaction, as a crash during a rollover leaves them.
 *
 * Such a log is named after a transaction that was never acknowledged, so its name proves nothing. The name is also a hazard:
 * once a lower-named log has grown past it, ZooKeeper can begin its replay at the unused log and skip the other.
 */
export function findUnusedLogs(data: DataSet): readonly DataFile[] {
  const [snapshot] = validSnapshots(data);
  const isEmpty = (file: DataFile): boolean => data.readLog(file).runs.length === 0;
  const lastUsed = data.logs.findLastIndex((file) => !isEmpty(file));
  // Removing the first opened log makes ZooKeeper open the previous one, so look back to the nearest log with transactions.
  const [firstOpened] = logsFrom(data.logs, snapshot?.zxid ?? 0n);
  const firstOpenedZxid = firstOpened?.zxid ?? 0n;
  const firstUsed = data.logs.findLastIndex((file) => file.zxid <= firstOpenedZxid && !isEmpty(file));
  return data.logs.filter(
    (file, index) => index > firstUsed && isUnused(data.readLog(file), { isAtEnd: index > lastUsed }),
  );
}

function isUnused(log: LogScan, { isAtEnd }: { readonly isAtEnd: boolean }): boolean {
  if (log.runs.length > 0) return false;
  if (log.fault === 'hole') return isAtEnd && !isHarmfulHole(log, 'unknown');
  // ZooKeeper never starts past a log without a header, so a later log shows that this one was emptied afterward.
  return log.fault === undefined || (log.fault === 'truncated-header' && isAtEnd);
}

export function withoutLogs(data: DataSet, removed: readonly DataFile[]): DataSet {
  return { ...data, logs: data.logs.filter((log) => !removed.some(({ path }) => path === log.path)) };
}

/**
 * Like `loadState`, but does not count a transaction as lost if the snapshot has its changes. A snapshot usually contains a few
 * transactions after the zxid in its name. If a log with a corrupt end lacks only those, the tree is still complete.
 * @param recordLimit see `loadState`
 */
export function replayVolume(data: DataSet, recordLimit?: number): VolumeReplay {
  const state = loadState(data, recordLimit);
  const { snapshot, logs, completeZxid, damage } = state;
  if (!snapshot || snapshot.statZxid <= completeZxid) return state;
  const lastContained = findLastContained(snapshot, completeZxid);
  if (lastContained === completeZxid) return state;
  const continued = replayFrom({ ...snapshot, zxid: lastContained }, data, recordLimit);
  // ZooKeeper still opens the logs that the continued replay has skipped, so their damage still stops the server.
  const failures = damage
    .filter(({ stopsServer }) => stopsServer)
    .filter(({ file }) => !continued.damage.some((other) => other.file.path === file.path))
    .map((failure) => ({ ...failure, losesData: false }));
  const onlyInSnapshot = { first: completeZxid + 1n, last: lastContained };
  return { ...continued, snapshot, logs, damage: [...failures, ...continued.damage], onlyInSnapshot };
}

export function replayUsedLogs(data: DataSet): VolumeReplay {
  return replayVolume(withoutLogs(data, findUnusedLogs(data)));
}

/** Returns the last of the consecutive zxids after `zxid` that each appear in a znode's stat, or `zxid` if there is none. */
function findLastContained({ path, name }: Snapshot, zxid: bigint): bigint {
  const contained = new Set<bigint>();
  let lacksAcl = false;
  const visitor: ZnodeVisitor = {
    selects: () => true,
    visit({ czxid, mzxid, pzxid, acl }) {
      lacksAcl ||= acl === undefined;
      for (const change of [czxid, mzxid, pzxid]) if (change > zxid) contained.add(change);
    },
  };
  scanFile(path, snapshotScanner(name, visitor));
  let last = zxid;
  // Only a log can supply an ACL that the snapshot lacks, so such a snapshot replaces no logged transaction.
  while (!lacksAcl && contained.has(last + 1n)) last += 1n;
  return last;
}
