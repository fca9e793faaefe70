// Follows deleted znodes and their ancestors through a snapshot and the transaction logs, to find the data, version and ACL
// that each had just before its delete. A row is the number of a tracked path, and a column holds one attribute for every row.
// The "selected" deletes are those that the user has chosen to undo, with --incident and --path.
//
// A snapshot is fuzzy: it can already include changes that follow the zxid in its name. Replaying them again is harmless,
// because each operation has the complete new data and version, or ACL.
import { type DataFile, logsFrom, scanFile } from '../../../zookeeper/data/files.ts';
import { type LogScan, logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import { type SnapshotScan, type SnapshotZnode, snapshotScanner } from '../../../zookeeper/data/snapshot.ts';
import type { Operation } from '../../../zookeeper/data/transaction.ts';
import { counterOf, highestZxid } from '../../../zookeeper/data/zxid.ts';
import { type Acl, openAcl, parentOf, type ZnodeMode } from '../../../zookeeper/znode.ts';
import { type Column, type Row, RowSet, SharedColumn, uint32Column, zxidColumn } from './columns.ts';
import type { MemoryGuard } from './memory.ts';
import { rootRow } from './paths.ts';
import type { Deletes } from './selection.ts';
import type { ZnodeDataStore } from './values.ts';

/** The znodes as they were before their deletes. */
export interface Originals {
  readonly values: ZnodeDataStore;
  readonly acls: SharedColumn<Acl>;
  readonly modes: SharedColumn<ZnodeMode>;
  readonly czxids: Column<bigint>;
  readonly versions: Column<number>;
  /**
   * A sequence counter supplies the numbers in the names of sequential children. This is the highest counter that each path
   * has had since the first delete, even in a recreated znode. Restoring the highest ensures that no number is issued twice.
   */
  readonly sequenceCounters: Column<number>;
}

const persistent: ZnodeMode = { kind: 'persistent' };

export class ZnodeTracker implements Originals {
  readonly values: ZnodeDataStore;
  readonly acls = new SharedColumn(openAcl);
  readonly modes = new SharedColumn(persistent, {
    keyOf: (mode) => (mode.kind === 'ttl' ? `${mode.ttlMs}` : mode.kind),
  });
  readonly czxids = zxidColumn();
  readonly versions = uint32Column();
  readonly sequenceCounters = uint32Column();
  readonly #deletes: Deletes;
  readonly #memory: MemoryGuard;
  /** The paths whose znode has been found in the snapshot or the logs. */
  readonly #known = new RowSet([rootRow]);
  /** The znodes whose ACL the files do not provide. */
  readonly #withoutAcl = new RowSet();
  /** The rows whose delete has been replayed. Later znodes with the same path do not replace them. */
  readonly #final = new RowSet();
  #snapshotZxid = 0n;
  /** True while the log scanner collects the data of a tracked znode. */
  #isBuffering = false;

  constructor(deletes: Deletes, values: ZnodeDataStore, memory: MemoryGuard) {
    this.#deletes = deletes;
    this.values = values;
    this.#memory = memory;
  }

  /** False if the snapshot and the logs lack any of the znodes. */
  get isComplete(): boolean {
    return this.#known.size === this.#deletes.paths.size && this.#withoutAcl.size === 0;
  }

  loadSnapshot(file: DataFile): SnapshotScan {
    this.#snapshotZxid = file.zxid;
    // `selects` looks up the row, and the following `visit` reuses it.
    let row: Row | undefined;
    const selects = (path: string): boolean => {
      row = this.#deletes.paths.find(path);
      return row !== undefined;
    };
    const visit = (znode: SnapshotZnode): void => {
      // A znode that was created during the snapshot may be a replacement for the deleted one, so leave it to the log replay.
      const isCreatedDuringSnapshot = znode.czxid > file.zxid;
      if (row === undefined || isCreatedDuringSnapshot) return;
      this.#create(row, znode.mode, znode.czxid);
      this.#setAcl(row, znode.acl);
      this.values.set(row, znode.data, file, znode.dataOffset);
      this.versions.set(row, znode.version);
      this.sequenceCounters.set(row, znode.sequenceCounter);
    };
    return scanFile(file.path, this.#memory.watch(snapshotScanner(file.name, { selects, visit })));
  }

  /**
   * Replays the logs, and returns the scan of each. The replay continues past the last selected delete, because an ancestor
   * may be changed and deleted later.
   */
  applyLogs(logs: readonly DataFile[]): ReadonlyMap<DataFile, LogScan> {
    const scans = new Map<DataFile, LogScan>();
    let reachedZxid = this.#snapshotZxid;
    let isPastGap = false;
    for (const log of logsFrom(logs, this.#snapshotZxid)) {
      const scan = this.#scanLog(log, ({ zxid, operations }) => {
        if (zxid <= reachedZxid) return;
        // A gap after the last selected delete only ends the tracking of ancestors. An earlier gap makes the result unusable:
        // `reconstruct` finds it in the returned scans, and fails.
        isPastGap ||= hasGap(reachedZxid, zxid) && zxid > this.#deletes.lastDeleteZxid;
        if (isPastGap) return;
        reachedZxid = zxid;
        for (const operation of operations) this.#apply(operation, zxid, log);
      });
      scans.set(log, scan);
    }
    return scans;
  }

  /** Visits the log's transactions after the snapshot, while the memory guard watches the scanner. */
  #scanLog(log: DataFile, visit: VisitTransaction): LogScan {
    const range = { first: this.#snapshotZxid + 1n, last: highestZxid };
    // The scanner first asks whether a znode's data is needed, then buffers that data, and finally reports the transaction.
    const needsContent = (path: string): boolean => {
      this.#isBuffering = this.#deletes.paths.find(path) !== undefined;
      return this.#isBuffering;
    };
    const onTransaction: VisitTransaction = (transaction, endOffset) => {
      this.#isBuffering = false;
      visit(transaction, endOffset);
    };
    const scanner = logScanner(range, onTransaction, { needsContent });
    const watched = this.#memory.watch(scanner, () => this.#isBuffering);
    return scanFile(log.path, watched);
  }

  #apply(operation: Operation, zxid: bigint, log: DataFile): void {
    const { name, path, data = null, dataOffset = 0, version = 0, acl, parentCounter } = operation;
    const { paths, firstDeleteZxid } = this.#deletes;
    if (path === undefined) return;
    // A create logs its parent's new sequence counter, which matters even if the child is not tracked.
    if (parentCounter !== undefined) this.#raiseSequenceCounter(parentOf(path), parentCounter);
    const row = paths.find(path);
    if (row === undefined || this.#final.has(row)) return;
    const isCreate = name.startsWith('create');
    if (isCreate) this.#create(row, modeOf(operation), zxid);
    // A new znode's sequence counter starts at 0. From the first delete on, the path keeps its highest value instead.
    if (isCreate && zxid < firstDeleteZxid) this.sequenceCounters.set(row, 0);
    if (isCreate || name === 'setData') {
      this.values.set(row, data, log, dataOffset);
      this.versions.set(row, version);
    }
    if (isCreate || name === 'setACL') this.#setAcl(row, acl);
    if (name.startsWith('delete')) this.#applyDelete(row, zxid);
  }

  /**
   * A path can be created and deleted many times. The znode to restore is the first one that is deleted at or after the path's
   * cutoff zxid. Suppose that /a is created at zxid 1, deleted at 2, created at 3 and deleted at 4, and that its cutoff is 4.
   * The delete at 2 discards the first znode, and the delete at 4 makes the second one final.
   */
  #applyDelete(row: Row, zxid: bigint): void {
    const deletesOriginal = zxid >= this.#deletes.cutoffZxids.get(row);
    if (deletesOriginal) this.#final.add(row);
    else this.#known.delete(row);
  }

  #create(row: Row, mode: ZnodeMode, czxid: bigint): void {
    this.#known.add(row);
    this.modes.set(row, mode);
    this.czxids.set(row, czxid);
  }

  #setAcl(row: Row, acl: Acl | undefined): void {
    if (!acl) {
      this.#withoutAcl.add(row);
      return;
    }
    this.#withoutAcl.delete(row);
    this.acls.set(row, acl);
  }

  /** @param counter a Java int, which is negative after it has overflowed, so it is compared as unsigned */
  #raiseSequenceCounter(path: string, counter: number): void {
    const row = this.#deletes.paths.find(path);
    if (row !== undefined && counter >>> 0 > this.sequenceCounters.get(row))
      this.sequenceCounters.set(row, counter);
  }
}

function hasGap(previousZxid: bigint, zxid: bigint): boolean {
  const startsEpoch = counterOf(zxid) === 1;
  return zxid > previousZxid + 1n && !startsEpoch;
}

function modeOf({ name, isEphemeral, ttlMs }: Operation): ZnodeMode {
  if (ttlMs !== undefined) return { kind: 'ttl', ttlMs };
  if (name === 'createContainer') return { kind: 'container' };
  return isEphemeral ? { kind: 'ephemeral' } : persistent;
}
