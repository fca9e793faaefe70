// Adds up the sizes of znodes that arrive in depth-first order. It keeps only the current znode's ancestors and the largest
// results, so its memory does not grow with the tree.
//
// Each ancestor of a znode has a longer path than the one above it, so path lengths identify the ancestors. The root's path
// counts as 0 bytes, so that every path is its parent's path, a slash and a name.
import type { ZnodeSize } from '../../../zookeeper/data/snapshot-tree.ts';
import { parentOf } from '../../../zookeeper/znode.ts';

/** The totals include the znode at `path`. */
export interface Subtree {
  readonly path: string;
  znodes: number;
  dataBytes: number;
  /** The total length of all paths in the subtree. The server keeps the full path of every znode in its heap. */
  pathBytes: number;
}

export interface Value {
  readonly path: string;
  readonly bytes: number;
}

export interface ChildList {
  readonly path: string;
  children: number;
  /** The names as a reply encodes them, each after a 4-byte length. */
  bytes: number;
}

/** Each list is sorted by size, largest first. */
export interface Usage {
  /** The selected znode, and those of its descendants that have children. */
  readonly subtrees: readonly Subtree[];
  readonly omittedSubtrees: number;
  readonly largestValues: readonly Value[];
  readonly largestChildLists: readonly ChildList[];
}

export interface Selection {
  readonly path: string;
  /** The number of levels below `path` whose subtrees are listed. */
  readonly depth: number;
  readonly maxSubtrees: number;
}

interface Ancestor {
  readonly ownPathBytes: number;
  readonly subtree: Subtree;
  readonly childList: ChildList;
}

const maxLargest = 10;
const lengthPrefixBytes = 4;

export class Tally {
  readonly #selection: Selection;
  readonly #selectedPathBytes: number;
  /** A stack, with the selected znode at the bottom. A descendant is pushed only when its first child arrives. */
  readonly #ancestors: Ancestor[] = [];
  readonly #subtrees: Largest<Subtree>;
  readonly #values = new Largest<Value>(maxLargest);
  readonly #childLists = new Largest<ChildList>(maxLargest);
  #subtreeCount = 0;
  #previousDataBytes = 0;

  constructor(selection: Selection) {
    this.#selection = selection;
    this.#selectedPathBytes = selection.path === '/' ? 0 : Buffer.byteLength(selection.path);
    this.#subtrees = new Largest(selection.maxSubtrees);
  }

  readonly add = (znode: ZnodeSize): void => {
    const { pathBytes, dataBytes } = znode;
    this.#leaveCompletedSubtrees(znode);
    const nearest = this.#ancestors.at(-1);
    const isInSelectedSubtree = nearest !== undefined || this.#isSelected(znode);
    if (!isInSelectedSubtree) return;
    if (nearest) this.#addDescendant(znode, nearest);
    else this.#enter(this.#selection.path, pathBytes, dataBytes);
    this.#previousDataBytes = dataBytes;
    if (this.#values.accepts(dataBytes))
      this.#values.add(dataBytes, { path: znode.path(), bytes: dataBytes });
  };

  /** Returns undefined if the selected znode does not exist. */
  finish(): Usage | undefined {
    while (this.#ancestors.length > 0) this.#leave();
    if (this.#subtreeCount === 0) return undefined;
    const subtrees = this.#subtrees.list();
    return {
      subtrees,
      omittedSubtrees: this.#subtreeCount - subtrees.length,
      largestValues: this.#values.list(),
      largestChildLists: this.#childLists.list(),
    };
  }

  /** In depth-first order, every subtree that begins deeper than the new znode's parent is complete. */
  #leaveCompletedSubtrees({ parentPathBytes }: ZnodeSize): void {
    const isComplete = (ancestor: Ancestor | undefined): boolean =>
      ancestor !== undefined && ancestor.ownPathBytes > parentPathBytes;
    while (isComplete(this.#ancestors.at(-1))) this.#leave();
  }

  #isSelected({ path, pathBytes }: ZnodeSize): boolean {
    return pathBytes === this.#selectedPathBytes && path() === this.#selection.path;
  }

  #addDescendant(znode: ZnodeSize, nearest: Ancestor): void {
    const { pathBytes, parentPathBytes, dataBytes } = znode;
    const isParentOnStack = nearest.ownPathBytes === parentPathBytes;
    const parent = isParentOnStack ? nearest : this.#enterPrevious(znode, nearest);
    addTo(parent.subtree, 1, dataBytes, pathBytes);
    parent.childList.children += 1;
    const nameBytes = pathBytes - parentPathBytes - '/'.length;
    parent.childList.bytes += lengthPrefixBytes + nameBytes;
  }

  /**
   * Makes the previous znode an ancestor, because its first child has arrived. That znode has already been counted as a leaf
   * of `grandparent`. The count is undone here, because `#leave` adds the whole subtree to `grandparent` later.
   */
  #enterPrevious(firstChild: ZnodeSize, grandparent: Ancestor): Ancestor {
    const pathBytes = firstChild.parentPathBytes;
    const dataBytes = this.#previousDataBytes;
    addTo(grandparent.subtree, -1, -dataBytes, -pathBytes);
    return this.#enter(parentOf(firstChild.path()), pathBytes, dataBytes);
  }

  #enter(path: string, ownPathBytes: number, dataBytes: number): Ancestor {
    // The subtree's totals start with the znode itself.
    const subtree = { path, znodes: 1, dataBytes, pathBytes: ownPathBytes };
    const ancestor = { ownPathBytes, subtree, childList: { path, children: 0, bytes: 0 } };
    this.#ancestors.push(ancestor);
    return ancestor;
  }

  /** Completes the nearest ancestor: adds its subtree to its parent's, and ranks it. */
  #leave(): void {
    const completed = this.#ancestors.pop();
    if (!completed) return;
    const { subtree, childList } = completed;
    const parent = this.#ancestors.at(-1);
    if (parent) addTo(parent.subtree, subtree.znodes, subtree.dataBytes, subtree.pathBytes);
    this.#childLists.add(childList.bytes, childList);
    if (this.#ancestors.length > this.#selection.depth) return;
    this.#subtreeCount += 1;
    // The znode count breaks a tie, so that the root ranks above an only child that has all the bytes.
    this.#subtrees.add(subtree.dataBytes + subtree.pathBytes + subtree.znodes, subtree);
  }
}

function addTo(subtree: Subtree, znodes: number, dataBytes: number, pathBytes: number): void {
  subtree.znodes += znodes;
  subtree.dataBytes += dataBytes;
  subtree.pathBytes += pathBytes;
}

/** Keeps the items with the largest positive sizes. To sort rarely, it collects twice its capacity before it trims. */
class Largest<Item> {
  readonly #capacity: number;
  #entries: { readonly size: number; readonly item: Item }[] = [];
  #sizeToExceed = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  accepts(size: number): boolean {
    return size > this.#sizeToExceed;
  }

  add(size: number, item: Item): void {
    if (this.accepts(size)) this.#entries.push({ size, item });
    if (this.#entries.length === 2 * this.#capacity) this.#trim();
  }

  list(): readonly Item[] {
    this.#trim();
    return this.#entries.map(({ item }) => item);
  }

  #trim(): void {
    this.#entries = this.#entries.sort((a, b) => b.size - a.size).slice(0, this.#capacity);
    this.#sizeToExceed = this.#entries[this.#capacity - 1]?.size ?? 0;
  }
}
