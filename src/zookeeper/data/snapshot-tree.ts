// Walks over the znodes of a snapshot, counts them, and checks that each has a parent. A znode is stored as its path, its
// data and its stat; the path and the data each start with a 4-byte length.
//
// This code runs for every znode at every startup, so it decodes a path only if the caller selects znodes. It is a state
// machine, unlike the other parsers, because V8 discards a generator's optimized code whenever it pauses at a new place.
import { checkedLength, cutMarker } from './fields.ts';
import { FormatError, type Input, maxBufferedBytes } from './scanner.ts';

/**
 * Offsets in the fixed-size end of a znode: its ACL reference and StatPersisted. `mzxid` is the last change to its data,
 * `pzxid` the last change to its list of children, `cversion` its sequence counter, and `aversion` its ACL version.
 */
export const stat = {
  acl: 0,
  czxid: 8,
  mzxid: 16,
  version: 40,
  cversion: 44,
  aversion: 48,
  ephemeralOwner: 52,
  pzxid: 60,
  bytes: 68,
} as const;
const configPath = '/zookeeper/config';
const slash = 0x2f;

/** Where the walk has stopped. The caller supplies more input or consumes the znode's data, and then resumes the walk. */
type Stop =
  | { readonly at: 'end-of-tree' }
  | { readonly at: 'end-of-input'; readonly neededBytes: number }
  | { readonly at: 'config-data' }
  | { readonly at: 'selected-data'; readonly path: string; readonly dataLength: number };

export interface ZnodeSize {
  /** Decoding a path is slow, so it is done on demand. The function is valid only while the znode is being visited. */
  readonly path: () => string;
  /** The root's path has 0 bytes. */
  readonly pathBytes: number;
  readonly parentPathBytes: number;
  readonly dataBytes: number;
}

/** What the walk knows about a znode without buffering or decoding it. */
export interface ZnodeOutline extends ZnodeSize {
  /** Starts with the path in UTF-8. It is valid only while the znode is being visited. */
  readonly encodedPath: DataView;
  readonly ephemeralOwner: bigint;
}

export type VisitOutline = (znode: ZnodeOutline) => void;

interface Selector {
  selects(path: string): boolean;
}

export class TreeWalker {
  /** `statZxid` is the highest zxid in the stat of any znode. */
  readonly totals = { znodes: 0, largestRecordBytes: 0, largestRecordPath: '/', statZxid: 0n };
  readonly #path = new DepthFirstPath();
  readonly #input: Input;
  readonly #selector: Selector | undefined;
  readonly #visitOutline: VisitOutline | undefined;
  readonly #decodePath = (): string => this.#path.toString();
  #dataBytes = 0;
  /** The part of a znode at which `advance` resumes. */
  #next: 'path' | 'data' | 'stat' = 'path';

  constructor(input: Input, selector: Selector | undefined, visitOutline?: VisitOutline) {
    this.#input = input;
    this.#selector = selector;
    this.#visitOutline = visitOutline;
  }

  /** Walks over znodes until the tree ends, the input runs out, or the caller has to read a znode's data. */
  advance(): Stop {
    const input = this.#input;
    for (;;) {
      if (this.#next === 'stat') {
        if (!input.has(stat.bytes)) return { at: 'end-of-input', neededBytes: stat.bytes };
        this.#readStat();
      }
      if (this.#next === 'path') {
        if (!input.has(4)) return { at: 'end-of-input', neededBytes: 4 };
        const pathBytes = checkedLength(input.view.getInt32(input.at));
        const neededBytes = 4 + Math.min(pathBytes, maxBufferedBytes);
        if (!input.has(neededBytes)) return { at: 'end-of-input', neededBytes };
        input.at += 4;
        // The root is stored with an empty path, and the path "/" marks the end of the tree.
        if (pathBytes === 1 && input.bytes[input.at] === slash) {
          input.at += 1;
          return { at: 'end-of-tree' };
        }
        this.#path.read(input, pathBytes);
        this.#next = 'data';
      }
      // `#next` is now 'data'.
      if (!input.has(4)) return { at: 'end-of-input', neededBytes: 4 };
      // Either the caller reads the data or this loop skips it. In both cases, the walk resumes at the stat.
      this.#next = 'stat';
      const dataBytes = checkedLength(input.view.getInt32(input.at));
      this.#dataBytes = dataBytes;
      // The caller reads the configuration together with its length field, so stop before that field.
      if (this.#path.equals(configPath)) return { at: 'config-data' };
      const rawLength = input.int(); // Unlike `dataBytes`, this is -1 for null data.
      this.#trackLargest(dataBytes);
      if (this.#selector?.selects(this.#path.toString()))
        return { at: 'selected-data', path: this.#path.toString(), dataLength: rawLength };
      input.at += dataBytes;
    }
  }

  #trackLargest(dataBytes: number): void {
    if (dataBytes <= this.totals.largestRecordBytes) return;
    this.totals.largestRecordBytes = dataBytes;
    this.totals.largestRecordPath = this.#path.toString();
  }

  #readStat(): void {
    const { view, at } = this.#input;
    const { totals } = this;
    const mzxid = view.getBigInt64(at + stat.mzxid);
    const pzxid = view.getBigInt64(at + stat.pzxid);
    // Ignore the mzxid of the configuration znode, which the server sets without a transaction.
    if (mzxid > totals.statZxid && !this.#path.equals(configPath)) totals.statZxid = mzxid;
    if (pzxid > totals.statZxid) totals.statZxid = pzxid;
    totals.znodes += 1;
    this.#visitOutline?.({
      path: this.#decodePath,
      pathBytes: this.#path.byteLength,
      parentPathBytes: this.#path.parentByteLength(),
      dataBytes: this.#dataBytes,
      encodedPath: this.#path.view,
      ephemeralOwner: view.getBigUint64(at + stat.ephemeralOwner),
    });
    this.#input.at += stat.bytes;
    this.#next = 'path';
  }
}

/** The current path. Znodes are written depth first, so each parent is the previous znode or one of its ancestors. */
class DepthFirstPath {
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  /** Includes a trailing slash, so that a child's path shares the slash before its name with its parent's path. */
  #length = 0;
  /** True if the path is longer than the buffer limit, so that only its start is kept. */
  #isCut = false;
  /** The length of the prefix that the path shares with the previous path. It includes the parent's path. */
  #sharedLength = 0;

  get view(): DataView {
    return this.#view;
  }

  get byteLength(): number {
    return this.#length - 1;
  }

  /** Consumes the next znode's path, and checks that its parent came before it. */
  read(input: Input, pathBytes: number): void {
    const length = Math.min(pathBytes, maxBufferedBytes);
    this.#isCut = length < pathBytes;
    if (length >= this.#bytes.length) {
      // Grow the buffer, and keep the previous path in it for the comparison below.
      this.#bytes = Buffer.concat([this.#bytes], 2 * length + 1);
      this.#view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset);
    }
    const { bytes, view, at } = input;
    const path = this.#bytes;
    const comparable = Math.min(length, this.#length);
    let index = 0;
    // Most of a path repeats the previous one, so it is compared four bytes at a time.
    while (index + 4 <= comparable && this.#view.getInt32(index) === view.getInt32(at + index)) index += 4;
    while (index < comparable && path[index] === bytes[at + index]) index += 1;
    this.#sharedLength = index;
    // The parent's path must be a prefix of the previous path. For example, /a/b may be followed by /a/b/c or /a/d, but
    // not by /x/y. A slash after the common prefix therefore means that the parent is missing.
    for (; index < length; index += 1) {
      const byte = bytes[at + index] ?? 0;
      if (byte === slash) throw new FormatError('a znode has no parent');
      path[index] = byte;
    }
    path[length] = slash;
    this.#length = length + 1;
    input.at += pathBytes;
  }

  /** The parent's path ends at the slash before the znode's name. `read` has checked that this slash is in the shared prefix. */
  parentByteLength(): number {
    let index = Math.max(0, this.#sharedLength - 1);
    while (index > 0 && this.#bytes[index] !== slash) index -= 1;
    return index;
  }

  equals(ascii: string): boolean {
    if (this.#length !== ascii.length + 1) return false;
    for (let index = 0; index < ascii.length; index += 1)
      if (this.#bytes[index] !== ascii.charCodeAt(index)) return false;
    return true;
  }

  toString(): string {
    const path = this.#bytes.toString('utf8', 0, this.#length - 1) || '/';
    return this.#isCut ? path + cutMarker : path;
  }
}
