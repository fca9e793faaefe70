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
import { isUnflushedTail } from '../zookeeper/data/hole.ts';
import type { LogScan } from '../zookeeper/data/log.ts';
import { snapshotScanner, type ZnodeVisitor } from '../zookeeper/data/snapshot.ts';
import { type DataState, loadState, replayFrom } from '../zookeeper/data/state.ts';
import type { ZxidRange } from '../zookeeper/data/zxid.ts';

export interface VolumeReplay extends DataState {
  /** Transactions after the zxid in the snapshot's name that the logs lack, but whose changes are in the snapshot. */
  readonly onlyInSnapshot?: ZxidRange;
}

/**
 * Lists the logs that ZooKeeper would open and that never held a transaction, as a crash during a rollover leaves them.
 *
 * Such a log is named after a transaction that was never acknowledged, so its name proves nothing. The name is also a hazard.
 * If log.9 is unused and log.5 later grows past zxid 9, ZooKeeper can begin its replay at log.9 and skip the rest of log.5.
 */
export function findUnusedLogs(data: DataSet): readonly DataFile[] {
  const [snapshot] = validSnapshots(data);
  const lastNonEmptyIndex = data.logs.findLastIndex((file) => hasTransactions(data.readLog(file)));
  // The log at this index has transactions, and ZooKeeper never opens the logs before it, so only later logs matter.
  const startIndex = findReplayStartAfterRepair(data, snapshot);
  return data.logs.filter(
    (file, index) =>
      index > startIndex && isUnused(data.readLog(file), { isAtEnd: index > lastNonEmptyIndex }),
  );
}

/**
 * Returns the index of the log at which ZooKeeper starts its replay once the empty logs are set aside. If the log that it opens
 * first is empty, the start moves back to the nearest earlier log with transactions. Returns -1 if there is no such log.
 */
function findReplayStartAfterRepair(data: DataSet, snapshot: Snapshot | undefined): number {
  const [firstOpened] = logsFrom(data.logs, snapshot?.zxid ?? 0n);
  const firstOpenedZxid = firstOpened?.zxid ?? 0n;
  return data.logs.findLastIndex(
    (file) => file.zxid <= firstOpenedZxid && hasTransactions(data.readLog(file)),
  );
}

function hasTransactions(log: LogScan): boolean {
  return log.runs.length > 0;
}

/**
 * True if the log is empty, and shows no sign that it has lost transactions.
 * @param isAtEnd true if no later log has a transaction
 */
function isUnused(log: LogScan, { isAtEnd }: { readonly isAtEnd: boolean }): boolean {
  if (hasTransactions(log)) return false;
  // The valid records after a hole can be dropped only if they belong to the last flush, which was never acknowledged.
  if (log.fault === 'hole') return isAtEnd && isUnflushedTail(log);
  // A crash can leave only the newest log without a header. An earlier log without one was emptied later, which is damage.
  if (log.fault === 'truncated-header') return isAtEnd;
  return log.fault === undefined;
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
  // The replay is complete up to `completeZxid`. `statZxid` is the latest change to any znode in the snapshot.
  if (!snapshot || snapshot.statZxid <= completeZxid) return state;
  const lastContained = findLastContained(snapshot, completeZxid);
  if (lastContained === completeZxid) return state;
  // Continue the replay after `lastContained`, as if the snapshot were named after that zxid.
  const continued = replayFrom({ ...snapshot, zxid: lastContained }, data, recordLimit);
  // The continued replay skips the logs that the snapshot covers. Their damage loses no data, but still stops ZooKeeper.
  const damageInSkippedLogs = damage
    .filter(({ stopsServer }) => stopsServer)
    .filter(({ file }) => !continued.damage.some((other) => other.file.path === file.path))
    .map((failure) => ({ ...failure, losesData: false }));
  const onlyInSnapshot = { first: completeZxid + 1n, last: lastContained };
  return {
    ...continued,
    snapshot,
    logs,
    damage: [...damageInSkippedLogs, ...continued.damage],
    onlyInSnapshot,
  };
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
  // Only a log can supply an ACL that the snapshot lacks, so this snapshot cannot stand in for the missing transactions.
  if (lacksAcl) return zxid;
  let last = zxid;
  while (contained.has(last + 1n)) last += 1n;
  return last;
}
