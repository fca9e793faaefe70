// Numbers the paths of a tree. The number is the path's row in every column (columns.ts). To fit millions of paths in little
// memory, a path is stored as its parent's row and its last segment, in buffers outside the JavaScript heap.
import { childPath } from '../../../zookeeper/znode.ts';
import { Column, type Row, uint32Column } from './columns.ts';

export const rootRow: Row = 0;

const namePageBytes = 256 * 1024;

/** Invariant: the root is row 0, and every other row is higher than its parent's. */
export class PathIndex {
  readonly #parents = uint32Column();
  readonly #hashes = uint32Column();
  readonly #namePages: Buffer[] = [];
  readonly #namePageIndexes = new Column(Uint16Array, 0);
  readonly #nameEnds = uint32Column();
  /** A hash table with linear probing. The root is not in it, so 0 marks a free slot. */
  #slots = new Uint32Array(1024);
  #size = 1;
  /** A cache for `path`, because siblings are usually read one after another. */
  #lastParent = { row: rootRow, path: '/' };
  /** A cache for `find` and `add`, because a log's reader looks up each path several times in a row. */
  #lastFound = { row: rootRow, path: '/' };

  get size(): number {
    return this.#size;
  }

  find(path: string): Row | undefined {
    return path === this.#lastFound.path ? this.#lastFound.row : this.#findHashed(path, hashOf(path));
  }

  #findHashed(path: string, hash: number): Row | undefined {
    if (path === '/') return rootRow;
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const row = this.#slots[slot];
      if (!row) return undefined;
      if (this.#hashes.get(row) !== hash || this.path(row) !== path) continue;
      this.#lastFound = { row, path };
      return row;
    }
  }

  /** Returns the row of the path, after adding the path and its ancestors if they are new. */
  add(path: string): Row {
    if (path === this.#lastFound.path) return this.#lastFound.row;
    const hash = hashOf(path);
    const known = this.#findHashed(path, hash);
    if (known !== undefined) return known;
    const lastSlash = path.lastIndexOf('/');
    const parent = this.add(path.slice(0, lastSlash) || '/');
    const row = this.#size++;
    this.#parents.set(row, parent);
    this.#hashes.set(row, hash);
    this.#appendName(row, path.slice(lastSlash + 1));
    if (2 * this.#size <= this.#slots.length) this.#insert(row);
    else this.#growTable();
    return row;
  }

  parent(row: Row): Row {
    return this.#parents.get(row);
  }

  path(row: Row): string {
    if (row === rootRow) return '/';
    const parent = this.parent(row);
    if (parent !== this.#lastParent.row) this.#lastParent = { row: parent, path: this.path(parent) };
    return childPath(this.#lastParent.path, this.#name(row));
  }

  nameBytes(row: Row): number {
    return this.#nameEnds.get(row) - this.#nameStart(row);
  }

  #name(row: Row): string {
    const page = this.#namePages[this.#namePageIndexes.get(row)];
    return page?.toString('utf8', this.#nameStart(row), this.#nameEnds.get(row)) ?? '';
  }

  #nameStart(row: Row): number {
    return this.#namePageIndexes.get(row - 1) === this.#namePageIndexes.get(row)
      ? this.#nameEnds.get(row - 1)
      : 0;
  }

  #appendName(row: Row, name: string): void {
    const bytes = Buffer.byteLength(name);
    let page = this.#namePages.at(-1);
    let start = this.#nameEnds.get(row - 1);
    if (!page || start + bytes > page.length) {
      page = Buffer.allocUnsafeSlow(Math.max(namePageBytes, bytes));
      start = 0;
      this.#namePages.push(page);
    }
    this.#namePageIndexes.set(row, this.#namePages.length - 1);
    this.#nameEnds.set(row, start + page.write(name, start));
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

/** FNV-1a, without its top bit, because V8 allocates memory for larger numbers. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let index = 0; index < text.length; index += 1)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return hash & 0x7fff_ffff;
}
