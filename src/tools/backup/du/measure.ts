// Measures the tree that a server would load from a set of data files. Each file is parsed once, both for its znodes and for
// the completeness check that `zk-backup verify` also runs.
import { type DataFile, type DataSet, logsFrom, scanFile } from '../../../zookeeper/data/files.ts';
import { type LogScan, logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import { type SnapshotScan, snapshotScanner } from '../../../zookeeper/data/snapshot.ts';
import type { ZnodeOutline } from '../../../zookeeper/data/snapshot-tree.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';
import { loadCompleteState } from '../check.ts';
import type { MemoryGuard } from '../undelete/memory.ts';
import { LoggedChanges } from './changes.ts';
import { type Selection, Tally, type Usage } from './tally.ts';

export interface Measurement {
  readonly state: DataState;
  /** Undefined if the selected znode does not exist. */
  readonly usage: Usage | undefined;
}

/** The tree of a server without a snapshot, such as a new ZooKeeper 3.4 server. */
const builtInZnodes: readonly ZnodeOutline[] = ['', '/zookeeper', '/zookeeper/quota'].map((path) => ({
  path: () => path || '/',
  pathBytes: path.length,
  parentPathBytes: Math.max(0, path.lastIndexOf('/')),
  dataBytes: 0,
  encodedPath: new DataView(new TextEncoder().encode(path).buffer),
  ephemeralOwner: 0n,
}));

/** @throws {OperationalError} if there is no data, or some is missing */
export function measure(
  subject: string,
  data: DataSet,
  selection: Selection,
  memory: MemoryGuard,
): Measurement {
  const files = new ScannedFiles(data, memory);
  const tally = tallyNewestValidSnapshot(files, selection);
  return { state: loadCompleteState(subject, files), usage: tally.finish() };
}

/** Only the end of a snapshot shows whether it is valid, so the count starts again after an invalid one. */
function tallyNewestValidSnapshot(files: ScannedFiles, selection: Selection): Tally {
  for (const snapshot of files.snapshots.toReversed()) {
    const tally = new Tally(selection);
    const changes = files.readChangesAfter(snapshot.zxid);
    // The visitor also counts the znodes that the logs create, when it reaches their nearest ancestor in the snapshot.
    const scan = files.visitZnodes(snapshot, changes.createSnapshotVisitor(tally.add));
    if (scan.isValid) return tally;
  }
  // Without a valid snapshot, all logged changes apply to the initial tree.
  const tally = new Tally(selection);
  const changes = files.readChangesAfter(0n);
  builtInZnodes.forEach(changes.createSnapshotVisitor(tally.add));
  return tally;
}

/** Remembers each scan, so that the completeness check covers exactly what was counted, even if the files have grown since. */
class ScannedFiles implements DataSet {
  readonly snapshots: readonly DataFile[];
  readonly logs: readonly DataFile[];
  readonly #data: DataSet;
  readonly #memory: MemoryGuard;
  readonly #snapshotScans = new Map<string, SnapshotScan>();
  readonly #logScans = new Map<string, LogScan>();

  constructor(data: DataSet, memory: MemoryGuard) {
    this.snapshots = data.snapshots;
    this.logs = data.logs;
    this.#data = data;
    this.#memory = memory;
  }

  readonly readSnapshot = (file: DataFile): SnapshotScan =>
    this.#snapshotScans.get(file.path) ?? this.#data.readSnapshot(file);

  readonly readLog = (file: DataFile): LogScan => {
    const scan = this.#logScans.get(file.path) ?? this.#data.readLog(file);
    // If the server appends to a log while it is read, the reader can see preallocated zeros and then new records, which
    // looks like a hole. A second read that gets further shows that the log is intact.
    const wasAppended = scan.fault === 'hole' && this.#data.readLog(file).validBytes > scan.validBytes;
    return wasAppended ? { ...scan, fault: undefined, skipped: [] } : scan;
  };

  readChangesAfter(zxid: bigint): LoggedChanges {
    const changes = new LoggedChanges();
    const visit: VisitTransaction = (transaction) => {
      if (transaction.zxid > zxid) changes.add(transaction);
    };
    for (const { path } of logsFrom(this.logs, zxid))
      this.#logScans.set(path, scanFile(path, this.#memory.watch(logScanner('full', visit))));
    return changes;
  }

  visitZnodes({ path, name }: DataFile, visitOutline: (znode: ZnodeOutline) => void): SnapshotScan {
    const scan = scanFile(path, this.#memory.watch(snapshotScanner(name, undefined, { visitOutline })));
    this.#snapshotScans.set(path, scan);
    return scan;
  }
}
