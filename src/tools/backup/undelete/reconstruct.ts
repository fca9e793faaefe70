// Reconstructs deleted znodes from a snapshot and the transaction logs, and checks that the result can be trusted.
//
// A logged transaction is not necessarily committed. A leader can log a delete, lose its quorum, and rejoin under a new
// leader that never saw the delete. If it then receives a whole snapshot from that leader (a "snapshot sync"), the
// uncommitted delete stays in its log. The sync usually leaves a gap in the zxids after it, which this file looks for.
//
// A row is the number that identifies a path in the sets and columns (columns.ts).
import { type DataFile, type DataSet, type Snapshot, scanFile } from '../../../zookeeper/data/files.ts';
import type { LogScan } from '../../../zookeeper/data/log.ts';
import { snapshotScanner, type ZnodeVisitor } from '../../../zookeeper/data/snapshot.ts';
import { type DataState, replayFrom } from '../../../zookeeper/data/state.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { formatPath } from '../format.ts';
import { rejection } from '../problems.ts';
import { type Row, RowSet } from './columns.ts';
import type { Selection } from './incidents.ts';
import type { MemoryGuard } from './memory.ts';
import { historyIncomplete, notCommitted } from './problems.ts';
import { type Deletes, findDeletes } from './selection.ts';
import { type Originals, ZnodeTracker } from './tracker.ts';
import type { ZnodeDataStore } from './values.ts';

export interface Reconstruction extends Deletes {
  readonly originals: Originals;
  /**
   * True if the logs continue from the deletes into a later epoch without a gap. The next leader has then kept the
   * deletes, so they were committed. False means only that these files do not show it.
   */
  readonly isAdoptedByLaterEpoch: boolean;
}

export interface Workspace {
  readonly values: ZnodeDataStore;
  readonly memory: MemoryGuard;
}

/** The memory per znode that the later steps need, which is checked as soon as the number of paths is known. */
const bytesPerZnode = 100;

/**
 * @param sourceName names the volume or backup in error messages
 * @throws {OperationalError} if the files lack the deletes or the znodes, or show that a delete was not committed
 */
export function reconstruct(
  sourceName: string,
  data: DataSet,
  selection: Selection,
  workspace: Workspace,
): Reconstruction {
  const deletes = findDeletes(sourceName, data.logs, selection, workspace.memory);
  workspace.memory.assertCanGrowBy(deletes.paths.size * bytesPerZnode);
  const noSnapshotReason = 'no snapshot was completed before the deletes';
  for (const { tracker, state } of replayFromEachSnapshot(data, deletes, workspace)) {
    // Invariant: the history from the snapshot to the last delete is unbroken. Otherwise the znodes could lack changes,
    // or have uncommitted data that no client ever saw. An older snapshot would have to cross the same damage.
    const damage = state.damage.find(({ kind, losesData }) => losesData || kind === 'digest-mismatch');
    if (damage && damage.afterZxid < deletes.lastDeleteZxid) {
      // Without a snapshot, the damage is normally just the purged logs, and the missing snapshot is the real reason.
      const reason = state.snapshot ? `${damage.file.name} ${damage.description}` : noSnapshotReason;
      throw rejection(historyIncomplete(sourceName, reason));
    }
    // A snapshot that was still being written during the deletes can lack some of the znodes. An older one then has them.
    if (!tracker.isComplete) continue;
    // Look for a later epoch only before the damage, because a gap may come from a snapshot sync that discarded the deletes.
    const endOfUnbrokenHistory = damage?.afterZxid ?? state.last.zxid;
    const isAdoptedByLaterEpoch = epochOf(endOfUnbrokenHistory) > epochOf(deletes.lastDeleteZxid);
    const reconstruction = { ...deletes, originals: tracker, isAdoptedByLaterEpoch };
    checkLaterSnapshot(data, reconstruction, workspace.memory);
    return reconstruction;
  }
  throw rejection(historyIncomplete(sourceName, noSnapshotReason));
}

interface Replay {
  readonly tracker: ZnodeTracker;
  readonly state: DataState;
}

/** Replays the logs onto each valid snapshot that starts before the deletes, newest first. */
function* replayFromEachSnapshot(
  data: DataSet,
  deletes: Deletes,
  { values, memory }: Workspace,
): Generator<Replay> {
  const replay = (tracker: ZnodeTracker, snapshot?: Snapshot): Replay => {
    const scans = tracker.applyLogs(data.logs);
    // The tracker has followed the znodes. `replayFrom` checks the same logs for damage, and reuses the tracker's scans.
    const readLog = (log: DataFile): LogScan => scans.get(log) ?? data.readLog(log);
    return { tracker, state: replayFrom(snapshot, { ...data, readLog }) };
  };
  for (const file of data.snapshots.filter(({ zxid }) => zxid < deletes.firstDeleteZxid).toReversed()) {
    const tracker = new ZnodeTracker(deletes, values, memory);
    const scan = tracker.loadSnapshot(file);
    if (scan.isValid) yield replay(tracker, { ...file, ...scan });
  }
  // The last attempt starts from the empty tree, as a new ZooKeeper 3.4 server does.
  yield replay(new ZnodeTracker(deletes, values, memory));
}

/**
 * Detects a snapshot sync that left no gap. Suppose that a server logs an uncommitted delete in epoch 1, and is synced
 * before epoch 2 has any transaction. Its log continues with the first zxid of epoch 2, as after a normal election. The
 * first valid snapshot of a later epoch reveals the difference, because it still has the znode.
 */
function checkLaterSnapshot(data: DataSet, reconstruction: Reconstruction, memory: MemoryGuard): void {
  const { paths, originals, lastDeleteZxid } = reconstruction;
  const file = data.snapshots.find(
    (snapshot) => epochOf(snapshot.zxid) > epochOf(lastDeleteZxid) && data.readSnapshot(snapshot).isValid,
  );
  if (!file) return;
  const survivors = new RowSet();
  const visitor: ZnodeVisitor = {
    selects: (path) => paths.find(path) !== undefined,
    visit({ path, czxid }) {
      const row = paths.find(path);
      if (row !== undefined && czxid === originals.czxids.get(row)) survivors.add(row);
    },
  };
  scanFile(file.path, memory.watch(snapshotScanner(file.name, visitor)));
  checkOriginalsAreGone(reconstruction, file.name, (row) => survivors.has(row));
}

/**
 * Checks a later state of the tree. If it still has the very znode that was deleted, the delete never took effect.
 * @param stateName names the snapshot or server with that state in the error message
 * @throws {OperationalError} for the earliest such delete
 */
export function checkOriginalsAreGone(
  { paths, deleted, cutoffZxids }: Deletes,
  stateName: string,
  hasOriginal: (row: Row) => boolean,
): void {
  // For a deleted path, `cutoffZxids` holds the zxid of its last selected delete.
  const deleteZxidOf = (row: Row): bigint => cutoffZxids.get(row);
  let earliestRow: Row | undefined;
  for (const row of deleted) {
    if (!hasOriginal(row)) continue;
    if (earliestRow === undefined || deleteZxidOf(row) < deleteZxidOf(earliestRow)) earliestRow = row;
  }
  if (earliestRow === undefined) return;
  const evidence = `${stateName} still has ${formatPath(paths.path(earliestRow))}`;
  throw rejection(notCommitted(deleteZxidOf(earliestRow), evidence));
}
