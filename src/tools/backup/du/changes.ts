// Applies the transaction logs to the znodes of a snapshot as they stream past. Only the paths in the logs are kept in memory.
//
// A snapshot is fuzzy: it may or may not include a change that was made while it was written. The logs therefore decide the
// final state of every path that they change, and the snapshot contributes only the znodes that existed when it began.
//
// The znodes arrive in depth-first order, so path lengths are enough to follow the tree: a subtree has ended when a znode's
// parent has a shorter path than the top of that subtree. The root's path counts as 0 bytes.
//
// To save memory, each path is a row number (`PathIndex`), and each attribute is a column: a typed array, indexed by row.
import type { ZnodeOutline, ZnodeSize } from '../../../zookeeper/data/snapshot-tree.ts';
import type { Operation, Transaction } from '../../../zookeeper/data/transaction.ts';
import { Column, type Row, uint32Column } from '../undelete/columns.ts';
import { PathIndex, rootRow } from '../undelete/paths.ts';

/** An unchanged path is in the index only as the ancestor of a changed one. */
const states = { unchanged: 0, updated: 1, created: 2, deleted: 3 } as const;
/** The children of a row form a linked list. The root is never a child, so its row can mark the end. */
const noRow = rootRow;

interface Ancestor {
  readonly row: Row;
  /** The length of the path. Each ancestor of a znode has a different length, so no path strings need to be compared. */
  readonly pathBytes: number;
}

type Emit = (znode: ZnodeSize) => void;

export class LoggedChanges {
  readonly #paths = new PathIndex();
  readonly #states = uint32Column();
  readonly #dataBytes = uint32Column();
  readonly #ephemeralOwners = new Column(BigUint64Array, 0n);
  readonly #firstChildren = uint32Column();
  readonly #nextSiblings = uint32Column();
  /** Before ZooKeeper 3.6, a closeSession does not list the ephemeral znodes that it deletes. */
  readonly #closedSessions = new Set<bigint>();

  /** Call this in order, for the transactions after the snapshot's zxid. */
  add({ session, operations }: Transaction): void {
    for (const operation of operations) this.#addOperation(operation, session);
  }

  /**
   * Returns a visitor for the snapshot's znodes, which passes the final tree to `emit` in depth-first order. That tree includes
   * the znodes that exist only in the logs.
   */
  createSnapshotVisitor(emit: Emit): (znode: ZnodeOutline) => void {
    this.#linkChildren();
    // A stack of the current znode's ancestors that have a changed descendant.
    const ancestorsWithChanges: Ancestor[] = [];
    // A dropped znode is omitted with its whole subtree. This is its path length while that subtree streams past.
    let droppedPathBytes: number | undefined;
    return (znode) => {
      const { pathBytes, parentPathBytes } = znode;
      const isInDroppedSubtree = droppedPathBytes !== undefined && parentPathBytes >= droppedPathBytes;
      if (isInDroppedSubtree) return;
      // Remove the ancestors whose subtrees have ended.
      while ((ancestorsWithChanges.at(-1)?.pathBytes ?? 0) > parentPathBytes) ancestorsWithChanges.pop();
      const row = this.#findRow(znode, ancestorsWithChanges.at(-1));
      const state = row === undefined ? states.unchanged : this.#states.get(row);
      // Drop a deleted znode, and an ephemeral znode whose session has closed. If the logs create the znode, drop the
      // snapshot's copy too, because `#emitCreatedDescendants` emits that whole subtree from the logs.
      const isDropped =
        state === states.created || state === states.deleted || this.#isClosed(znode.ephemeralOwner);
      droppedPathBytes = isDropped ? pathBytes : undefined;
      if (isDropped) return;
      if (row === undefined) return emit(znode);
      emit(state === states.updated ? { ...znode, dataBytes: this.#dataBytes.get(row) } : znode);
      if (this.#firstChildren.get(row) !== noRow) ancestorsWithChanges.push({ row, pathBytes });
      this.#emitCreatedDescendants(row, pathBytes, emit);
    };
  }

  /**
   * Returns undefined if the logs change nothing in the znode's subtree.
   * @param nearest the nearest ancestor with a changed descendant. The znode can have a row only if this is its parent.
   */
  #findRow(
    { encodedPath, pathBytes, parentPathBytes }: ZnodeOutline,
    nearest: Ancestor | undefined,
  ): Row | undefined {
    if (pathBytes === 0) return rootRow;
    if (nearest?.pathBytes !== parentPathBytes) return undefined;
    const nameStart = parentPathBytes + '/'.length;
    return this.#paths.findChild(nearest.row, encodedPath, nameStart, pathBytes);
  }

  #addOperation({ name, path, dataBytes, isEphemeral }: Operation, session: bigint): void {
    if (name === 'closeSession') this.#closedSessions.add(session);
    if (path === undefined) return;
    if (name.startsWith('delete')) this.#states.set(this.#paths.add(path), states.deleted);
    // Only a create, a setData or a reconfig has data.
    if (dataBytes === undefined) return;
    const row = this.#paths.add(path);
    this.#dataBytes.set(row, dataBytes);
    if (name.startsWith('create')) {
      this.#states.set(row, states.created);
      // Skip the write if the owner is unchanged (usually 0), because a column allocates memory only when it is written.
      const owner = isEphemeral ? session : 0n;
      if (owner !== this.#ephemeralOwners.get(row)) this.#ephemeralOwners.set(row, owner);
    } else if (this.#states.get(row) === states.unchanged) this.#states.set(row, states.updated);
  }

  /** The owner 0 marks a persistent znode. It must be excluded, because a restore can log a closeSession for session 0. */
  #isClosed(owner: bigint): boolean {
    return owner !== 0n && this.#closedSessions.has(owner);
  }

  #linkChildren(): void {
    for (let row = this.#paths.size - 1; row > rootRow; row -= 1) {
      const parent = this.#paths.parent(row);
      this.#nextSiblings.set(row, this.#firstChildren.get(parent));
      this.#firstChildren.set(parent, row);
    }
  }

  /** Walks the subtree without recursion, because it can be deeper than the call stack. */
  #emitCreatedDescendants(top: Row, topPathBytes: number, emit: Emit): void {
    // A stack of the rows to visit. A row's first child is pushed last, so that it is visited before the row's next sibling.
    const pending = [{ row: this.#firstChildren.get(top), parentPathBytes: topPathBytes }];
    for (let next = pending.pop(); next; next = pending.pop()) {
      const { row, parentPathBytes } = next;
      if (row === noRow) continue;
      pending.push({ row: this.#nextSiblings.get(row), parentPathBytes });
      if (this.#states.get(row) !== states.created || this.#isClosed(this.#ephemeralOwners.get(row)))
        continue;
      const pathBytes = parentPathBytes + '/'.length + this.#paths.nameBytes(row);
      const path = (): string => this.#paths.path(row);
      emit({ path, pathBytes, parentPathBytes, dataBytes: this.#dataBytes.get(row) });
      pending.push({ row: this.#firstChildren.get(row), parentPathBytes: pathBytes });
    }
  }
}
