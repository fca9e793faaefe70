// Follows deleted znodes and their ancestors through a snapshot and the transaction logs, to find the data and ACL that
// each had just before its delete. Only those znodes are kept in memory.
//
// A snapshot is fuzzy: it can already include changes that follow the zxid in its name. Replaying them again is harmless,
// because each operation has the complete new data or ACL.
import { type DataFile, logsFrom, scanFile } from '../../../zookeeper/data/files.ts';
import { type LogScan, logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import type { SnapshotZnode, ZnodeVisitor } from '../../../zookeeper/data/snapshot.ts';
import type { Operation } from '../../../zookeeper/data/transaction.ts';
import { openAcl, parentOf, type Znode, type ZnodeMode } from '../../../zookeeper/znode.ts';

type TrackedZnode = Omit<SnapshotZnode, 'aclVersion' | 'dataOffset'>;

const persistent: ZnodeMode = { kind: 'persistent' };
const initialRoot: Znode = {
  path: '/',
  data: null,
  acl: openAcl,
  mode: persistent,
  czxid: 0n,
  sequenceCounter: 0,
};

export class ZnodeTracker implements ZnodeVisitor {
  /**
   * The tracked paths. A path can be created and deleted many times, so its cutoff selects one of those znodes: the first
   * that is deleted at or after the cutoff. If /app/a is to be restored from its delete at zxid 7, its cutoff is 7.
   * Unless /app has a cutoff already, it also gets 7, which selects the /app that contained /app/a.
   */
  readonly #cutoffZxids: Map<string, bigint>;
  readonly #snapshotZxid: bigint;
  /** The tracked znodes that exist at the current point of the replay. */
  readonly #current = new Map<string, TrackedZnode>([['/', { ...initialRoot }]]);
  /** Each selected znode as it was just before its delete, or undefined if the replay never saw that znode. */
  readonly #beforeDelete = new Map<string, TrackedZnode | undefined>();

  /** @param deletes the zxid at which each path was deleted */
  constructor(deletes: ReadonlyMap<string, bigint>, snapshotZxid: bigint) {
    this.#snapshotZxid = snapshotZxid;
    this.#cutoffZxids = new Map(deletes);
    // The ancestors may be missing too. For example, the server deletes a container soon after its last child.
    for (const [path, zxid] of deletes)
      for (let ancestor = parentOf(path); !this.#cutoffZxids.has(ancestor); ancestor = parentOf(ancestor))
        this.#cutoffZxids.set(ancestor, zxid);
  }

  /** The snapshot scanner passes the selected znodes to `visit`. */
  selects(path: string): boolean {
    return this.#cutoffZxids.has(path);
  }

  visit(znode: SnapshotZnode): void {
    // Skip a znode that was created while the snapshot was being written: an application may have recreated the path
    // after the delete. If it is the deleted znode after all, the replay of the logs creates it.
    if (znode.czxid <= this.#snapshotZxid)
      this.#current.set(znode.path, { ...znode, data: znode.data && Buffer.from(znode.data) });
  }

  /** Applies the transactions up to `lastZxid` to the tracked znodes, and returns the scan of each log that it read. */
  applyLogs(logs: readonly DataFile[], lastZxid: bigint): ReadonlyMap<DataFile, LogScan> {
    const range = { first: this.#snapshotZxid + 1n, last: lastZxid };
    const visit: VisitTransaction = ({ zxid, operations }) => {
      if (zxid < range.first || zxid > range.last) return;
      for (const operation of operations) this.#apply(operation, zxid);
    };
    const needsContent = (path: string): boolean => this.selects(path);
    const scans = new Map<DataFile, LogScan>();
    for (const log of logsFrom(logs, this.#snapshotZxid))
      scans.set(log, scanFile(log.path, logScanner(range, visit, needsContent)));
    return scans;
  }

  /** Returns undefined if the snapshot and the logs lack any of the znodes. */
  result(): ReadonlyMap<string, Znode> | undefined {
    const znodes = new Map<string, Znode>();
    for (const path of this.#cutoffZxids.keys()) {
      // An ancestor that has not been deleted is taken from the end of the replay.
      const znode = this.#beforeDelete.has(path) ? this.#beforeDelete.get(path) : this.#current.get(path);
      if (!znode || !hasAcl(znode)) return undefined;
      znodes.set(path, znode);
    }
    return znodes;
  }

  #apply(operation: Operation, zxid: bigint): void {
    const { name, path, acl, parentCounter } = operation;
    const data = operation.data ? Buffer.from(operation.data) : null;
    if (path === undefined) return;
    if (parentCounter !== undefined) this.#update(parentOf(path), { sequenceCounter: parentCounter });
    const cutoffZxid = this.#cutoffZxids.get(path);
    if (cutoffZxid === undefined) return;
    if (name === 'setData') this.#update(path, { data });
    else if (name === 'setACL') this.#update(path, { acl });
    else if (name.startsWith('create'))
      this.#current.set(path, { path, data, acl, mode: modeOf(operation), czxid: zxid, sequenceCounter: 0 });
    else if (name.startsWith('delete')) {
      if (zxid >= cutoffZxid && !this.#beforeDelete.has(path))
        this.#beforeDelete.set(path, this.#current.get(path));
      this.#current.delete(path);
    }
  }

  #update(path: string, change: Partial<TrackedZnode>): void {
    const znode = this.#current.get(path);
    if (znode) Object.assign(znode, change);
  }
}

function hasAcl(znode: TrackedZnode): znode is Znode {
  return znode.acl !== undefined;
}

function modeOf({ name, isEphemeral, ttlMs }: Operation): ZnodeMode {
  if (ttlMs !== undefined) return { kind: 'ttl', ttlMs };
  if (name === 'createContainer') return { kind: 'container' };
  return isEphemeral ? { kind: 'ephemeral' } : persistent;
}
