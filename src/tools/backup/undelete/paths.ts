// Numbers the paths of a tree. The number is the path's row in every column (columns.ts). To fit millions of paths in little
// memory, a path is stored as its parent's row and its last segment, in buffers outside the JavaScript heap.
// Nothing here recurses, because ZooKeeper accepts trees that are deeper than the call stack.
import { childPath, isInSubtree, parentOf } from '../../../zookeeper/znode.ts';
import { Column, type Row, uint32Column } from './columns.ts';

export const rootRow: Row = 0;

const namePageBytes = 256 * 1024;
/** A UTF-16 code unit takes at most this many bytes in UTF-8. */
const maxBytesPerCharacter = 3;

/** Invariant: the root is row 0, and every other row is higher than its parent's. */
export class PathIndex {
  readonly #parents = uint32Column();
  readonly #hashes = uint32Column();
  readonly #namePages: Buffer[] = [];
  readonly #namePageIndexes = new Column(Uint16Array, 0);
  readonly #nameEnds = uint32Column();
  /** A hash table with linear probing, keyed by parent and name. The root is not in it, so 0 marks a free slot. */
  #slots = new Uint32Array(1024);
  #size = 1;
  /** The last name page. A name is encoded into its free space, and stays there if it is added. */
  #page: Buffer = Buffer.alloc(0);
  #pageView: DataView = new DataView(new ArrayBuffer(0));
  #pageUsedBytes = 0;
  /** Consecutive paths are usually close in the tree, so each search starts here. */
  #lastParent = { row: rootRow, path: '/' };
  /** A cache for `find` and `add`, because a log's reader looks up each path several times in a row. */
  #lastFound = { row: rootRow, path: '/' };

  get size(): number {
    return this.#size;
  }

  find(path: string): Row | undefined {
    return this.#resolve(path, this.#findName);
  }

  /** Returns the row of the path, after adding the path and its ancestors if they are new. */
  add(path: string): Row {
    return this.#resolve(path, this.#addName);
  }

  /** Finds a child by its UTF-8 name, which `bytes` holds from `start` to `end`. This is faster than decoding a path. */
  findChild(parent: Row, bytes: DataView, start: number, end: number): Row | undefined {
    return this.#findHashed(hashOf(parent, bytes, start, end), parent, bytes, start, end);
  }

  parent(row: Row): Row {
    return this.#parents.get(row);
  }

  path(row: Row): string {
    if (row === rootRow) return '/';
    const parent = this.parent(row);
    if (parent !== this.#lastParent.row) this.#lastParent = { row: parent, path: this.#buildPath(parent) };
    return childPath(this.#lastParent.path, this.#name(row));
  }

  nameBytes(row: Row): number {
    return this.#nameEnds.get(row) - this.#nameStart(row);
  }

  /** Returns the row of the path. `findOrAdd` returns the row of each name on the way. */
  #resolve<Result extends Row | undefined>(
    path: string,
    findOrAdd: (parent: Row, name: string) => Result,
  ): Row | Result {
    if (path === this.#lastFound.path) return this.#lastFound.row;
    if (path === '/') return rootRow;
    const parent = this.#moveToParent(path, findOrAdd);
    if (parent === undefined) return parent;
    const row = findOrAdd(this.#lastParent.row, path.slice(path.lastIndexOf('/') + 1));
    if (row !== undefined) this.#lastFound = { row, path };
    return row;
  }

  /**
   * Moves `#lastParent` to the path's parent: up until it is an ancestor, then down one name at a time. Returns the parent's
   * row, or undefined if a name is not found.
   */
  #moveToParent<Result extends Row | undefined>(
    path: string,
    findOrAdd: (parent: Row, name: string) => Result,
  ): Row | Result {
    const parentPath = parentOf(path);
    while (parentPath !== this.#lastParent.path) {
      const { row, path: currentPath } = this.#lastParent;
      if (row !== rootRow && !isInSubtree(parentPath, currentPath)) {
        this.#lastParent = { row: this.parent(row), path: parentOf(currentPath) };
        continue;
      }
      const nameStart = row === rootRow ? 1 : currentPath.length + 1;
      const nameEnd = path.indexOf('/', nameStart);
      const child = findOrAdd(row, path.slice(nameStart, nameEnd));
      if (child === undefined) return child;
      this.#lastParent = { row: child, path: path.slice(0, nameEnd) };
    }
    return this.#lastParent.row;
  }

  readonly #findName = (parent: Row, name: string): Row | undefined => {
    const end = this.#encode(name);
    return this.findChild(parent, this.#pageView, this.#pageUsedBytes, end);
  };

  readonly #addName = (parent: Row, name: string): Row => {
    const end = this.#encode(name);
    const start = this.#pageUsedBytes;
    const hash = hashOf(parent, this.#pageView, start, end);
    const known = this.#findHashed(hash, parent, this.#pageView, start, end);
    if (known !== undefined) return known;
    const row = this.#size++;
    this.#parents.set(row, parent);
    this.#hashes.set(row, hash);
    this.#namePageIndexes.set(row, this.#namePages.length - 1);
    this.#nameEnds.set(row, end);
    this.#pageUsedBytes = end;
    // The table stays at most half full. Growing it inserts every row again, including the new row.
    if (2 * this.#size <= this.#slots.length) this.#insert(row);
    else this.#growTable();
    return row;
  };

  /** Writes the name to the free space of the last page, and returns the offset after it. */
  #encode(name: string): number {
    const maxBytes = maxBytesPerCharacter * name.length;
    if (this.#pageUsedBytes + maxBytes > this.#page.length) {
      // Drop the last page, if there is one, when only lookups have used it: it stores no name.
      if (this.#pageUsedBytes === 0) this.#namePages.pop();
      this.#page = Buffer.allocUnsafeSlow(Math.max(namePageBytes, maxBytes));
      this.#pageView = new DataView(this.#page.buffer);
      this.#pageUsedBytes = 0;
      this.#namePages.push(this.#page);
    }
    return this.#pageUsedBytes + this.#page.write(name, this.#pageUsedBytes);
  }

  #findHashed(hash: number, parent: Row, bytes: DataView, start: number, end: number): Row | undefined {
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const row = this.#slots[slot];
      if (!row) return undefined;
      if (
        this.#hashes.get(row) === hash &&
        this.parent(row) === parent &&
        this.#hasName(row, bytes, start, end)
      )
        return row;
    }
  }

  #hasName(row: Row, bytes: DataView, start: number, end: number): boolean {
    if (this.nameBytes(row) !== end - start) return false;
    const page = this.#namePages[this.#namePageIndexes.get(row)];
    const nameStart = this.#nameStart(row);
    for (let offset = 0; offset < end - start; offset += 1)
      if (page?.[nameStart + offset] !== bytes.getUint8(start + offset)) return false;
    return true;
  }

  /** Collects names upward, and stops early at `#lastParent`, whose path is already known. */
  #buildPath(row: Row): string {
    const names: string[] = [];
    let ancestor = row;
    for (; ancestor !== rootRow && ancestor !== this.#lastParent.row; ancestor = this.parent(ancestor))
      names.push(this.#name(ancestor));
    return childPath(ancestor === rootRow ? '/' : this.#lastParent.path, names.reverse().join('/'));
  }

  #name(row: Row): string {
    const page = this.#namePages[this.#namePageIndexes.get(row)];
    return page?.toString('utf8', this.#nameStart(row), this.#nameEnds.get(row)) ?? '';
  }

  /** Names are stored in row order, so a name starts where the previous row's ends, or at the start of a new page. */
  #nameStart(row: Row): number {
    return this.#namePageIndexes.get(row - 1) === this.#namePageIndexes.get(row)
      ? this.#nameEnds.get(row - 1)
      : 0;
  }

  #insert(row: Row): void {
    const mask = this.#slots.length - 1;
    let slot = this.#hashes.get(row) & mask;
    while (this.#slots[slot]) slot = (slot + 1) & mask;
    this.#slots[slot] = row;
  }

  #growTable(): void {
    this.#slots = new Uint32Array(2 * this.#slots.length);
    for (let row = 1; row < this.#size; row += 1) this.#insert(row);
  }
}

/** Hashes four bytes at a time. The top bit is dropped, because V8 allocates memory for larger numbers. */
function hashOf(parent: Row, bytes: DataView, start: number, end: number): number {
  let hash = mix(0, parent);
  let index = start;
  for (; index + 4 <= end; index += 4) hash = mix(hash, bytes.getInt32(index, true));
  for (; index < end; index += 1) hash = mix(hash, bytes.getUint8(index));
  return mix(hash, 0) & 0x7fff_ffff;
}

/** The product spreads each bit upward, and the shift folds the high bits into the low bits, which select the slot. */
function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1);
  return product ^ (product >>> 15);
}
