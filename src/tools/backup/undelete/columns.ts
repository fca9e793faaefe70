// Stores one value per znode in typed arrays. As JavaScript objects, 500,000 znodes would need several hundred MiB.

/** A znode's position in every column. */
export type Row = number;

/** Columns grow by whole pages, so growing never copies them. */
const pageRows = 4096;

interface Page<Value> {
  [index: number]: Value;
}

export class Column<Value> {
  readonly #pages: Page<Value>[] = [];
  readonly #createPage: () => Page<Value>;
  readonly #zero: Value;

  constructor(type: new (length: number) => Page<Value>, zero: Value) {
    this.#createPage = () => new type(pageRows);
    this.#zero = zero;
  }

  get(row: Row): Value {
    return this.#pages[Math.floor(row / pageRows)]?.[row % pageRows] ?? this.#zero;
  }

  set(row: Row, value: Value): void {
    const index = Math.floor(row / pageRows);
    const page = this.#pages[index] ?? this.#createPage();
    this.#pages[index] = page;
    page[row % pageRows] = value;
  }
}

export function uint32Column(): Column<number> {
  return new Column(Uint32Array, 0);
}

export function zxidColumn(): Column<bigint> {
  return new Column(BigInt64Array, 0n);
}

/** A column for values that many rows share, such as ACLs. Each distinct value is stored once. */
export class SharedColumn<Value> {
  readonly #ids = uint32Column();
  readonly #idsByKey = new Map<string, number>();
  readonly #values: Value[];
  readonly #keyOf: (value: Value) => string;

  /** Values with the same `keyOf` result are stored once. */
  constructor(initial: Value, { keyOf = JSON.stringify }: { keyOf?: (value: Value) => string } = {}) {
    this.#values = [initial];
    this.#keyOf = keyOf;
  }

  get(row: Row): Value {
    // Every stored ID is an index of `#values`.
    return this.#values[this.#ids.get(row)] as Value;
  }

  /** Returns a number that is equal for rows that were set to equal values. */
  idOf(row: Row): number {
    return this.#ids.get(row);
  }

  set(row: Row, value: Value): void {
    const key = this.#keyOf(value);
    let id = this.#idsByKey.get(key);
    if (id === undefined) {
      id = this.#values.length;
      this.#values.push(value);
      this.#idsByKey.set(key, id);
    }
    this.#ids.set(row, id);
  }
}

export interface ReadonlyRowSet extends Iterable<Row> {
  readonly size: number;
  has(row: Row): boolean;
}

/** Iterates in ascending order. */
export class RowSet implements ReadonlyRowSet {
  readonly #members = new Column(Uint8Array, 0);
  #size = 0;
  #end = 0;

  constructor(rows: Iterable<Row> = []) {
    for (const row of rows) this.add(row);
  }

  get size(): number {
    return this.#size;
  }

  has(row: Row): boolean {
    return this.#members.get(row) === 1;
  }

  add(row: Row): void {
    if (!this.has(row)) this.#size += 1;
    this.#members.set(row, 1);
    this.#end = Math.max(this.#end, row + 1);
  }

  delete(row: Row): void {
    if (this.has(row)) this.#size -= 1;
    this.#members.set(row, 0);
  }

  *[Symbol.iterator](): Generator<Row> {
    for (let row = 0; row < this.#end; row += 1) if (this.has(row)) yield row;
  }
}
