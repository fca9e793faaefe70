// Parses a snapshot as FileSnap.deserialize does, without building the tree: header, sessions, ACLs, znodes, trailer.
// The parsers are generators that yield whenever they need more input, so a snapshot is never in memory as a whole.
import { type Acl, type AclEntry, openAcl, type Znode, type ZnodeMode } from '../znode.ts';
import { gunzip, unsnappy } from './decompress.ts';
import { checkedLength, parseAcl, parseLength, parseString } from './fields.ts';
import { FormatError, type Input, type Parser, type Scanner, scannerOf } from './scanner.ts';
import { stat, TreeWalker, type VisitOutline } from './snapshot-tree.ts';

export interface ValidSnapshot {
  readonly isValid: true;
  readonly znodes: number;
  /** The data of /zookeeper/config: server lines and their version. ZooKeeper 3.4 has no such znode. */
  readonly config: string | undefined;
  /** The IDs of the `sasl` scheme in all ACLs. */
  readonly saslUsers: readonly string[];
  readonly largestRecordBytes: number;
  readonly largestRecordPath: string;
  /** The highest zxid in the stat of any znode. Snapshots are fuzzy, so it can exceed the zxid in the file name. */
  readonly statZxid: bigint;
  /** The zxid of the tree digest, which the server records after it has written the last znode (3.6+); 0 if unknown. */
  readonly digestZxid: bigint;
  /**
   * The server's last zxid, also recorded after the last znode (3.9+); 0 if unknown. Unlike `digestZxid`, it can be the
   * start of an epoch, which is not a transaction.
   */
  readonly processedZxid: bigint;
}

export type SnapshotScan = ValidSnapshot | { readonly isValid: false; readonly reason: string };

export interface SnapshotZnode extends Omit<Znode, 'acl'> {
  /**
   * Undefined if the snapshot lacks the ACL. The server writes its table of ACLs first and the znodes afterward, while
   * clients keep writing. An ACL that a client introduces during that time is only in the transaction log.
   */
  readonly acl: Acl | undefined;
  readonly version: number;
  readonly aclVersion: number;
  /** The last change to the data, and to the list of children. */
  readonly mzxid: bigint;
  readonly pzxid: bigint;
  /** The position of the data in the uncompressed snapshot. */
  readonly dataOffset: number;
}

/** Receives the znodes that it selects. The other znodes are skipped without being buffered. */
export interface ZnodeVisitor {
  selects(path: string): boolean;
  /** The scanner reuses the memory of the znode's data after the call. */
  visit(znode: SnapshotZnode): void;
}

/** Collects information from every znode. That is cheaper than a `ZnodeVisitor`, because no path or data is decoded. */
interface Observers {
  /** Receives the open sessions and the owners of ephemeral znodes. */
  readonly sessions?: Set<bigint>;
  readonly visitOutline?: VisitOutline;
}

export const snapshotMagic = Buffer.from('ZKSN');
const headerBytes = 16;
const sessionBytes = 12;
/** The open ACL has a fixed reference number, and is not stored. */
const openAclReference = -1n;
/** The size of a "seal", which ends each section: a checksum of everything before it, and the string "/". */
const sealBytes = 13;
/** The size of the optional trailer section with the tree digest: a zxid (8), a version (4), the hash (8) and a seal. */
const digestBytes = 20 + sealBytes;
/** The size of the optional trailer section with the last processed zxid. */
const processedBytes = 8 + sealBytes;
const maxTrailerBytes = 4096;
/** These two bound the memory of `saslUsers`. Further IDs are omitted. */
const maxSaslUsers = 10_000;
const maxSaslUserLength = 1024;

/** @param name the file name, whose extension selects the compression as it does for the server */
export function snapshotScanner(
  name: string,
  visitor?: ZnodeVisitor,
  observers: Observers = {},
): Scanner<SnapshotScan> {
  const decompress = selectDecompressor(name);
  return scannerOf(function* (input): Parser<SnapshotScan> {
    try {
      if (!decompress) return yield* parseSnapshot(input, visitor, observers);
      const content = scannerOf((plain) => parseSnapshot(plain, visitor, observers));
      yield* decompress(input, content.write);
      return content.end();
    } catch (error) {
      if (error instanceof FormatError) return { isValid: false, reason: error.message };
      throw error;
    }
  });
}

function selectDecompressor(name: string): typeof gunzip | undefined {
  if (name.endsWith('.gz')) return gunzip;
  return name.endsWith('.snappy') ? unsnappy : undefined;
}

function* parseSnapshot(
  input: Input,
  visitor: ZnodeVisitor | undefined,
  observers: Observers,
): Parser<ValidSnapshot> {
  input.isChecksummed = true;
  yield* input.need(headerBytes);
  if (input.take(headerBytes).indexOf(snapshotMagic) !== 0)
    throw new FormatError('it has no snapshot header');
  for (let count = yield* parseLength(input); count > 0; count -= 1) {
    yield* input.need(sessionBytes);
    observers.sessions?.add(input.view.getBigUint64(input.at));
    input.at += sessionBytes;
  }
  const { acls, saslUsers } = yield* parseAcls(input, { keepsAcls: visitor !== undefined });
  const tree = yield* parseTree(input, visitor, acls, observers);
  yield* parseSeal(input);
  return { isValid: true, saslUsers, ...tree, ...(yield* parseTrailer(input)) };
}

function* parseAcls(
  input: Input,
  { keepsAcls }: { readonly keepsAcls: boolean },
): Parser<{ readonly acls: ReadonlyMap<bigint, Acl>; readonly saslUsers: readonly string[] }> {
  const acls = new Map([[openAclReference, openAcl]]);
  const saslUsers = new Set<string>();
  for (let lists = yield* parseLength(input); lists > 0; lists -= 1) {
    yield* input.need(8);
    const acl: AclEntry[] = [];
    const reference = input.long();
    if (keepsAcls) acls.set(reference, acl);
    const visit = (entry: AclEntry): void => {
      const { scheme, id } = entry;
      if (scheme === 'sasl' && id.length <= maxSaslUserLength && saslUsers.size < maxSaslUsers)
        saslUsers.add(id);
      if (keepsAcls) acl.push(entry);
    };
    // A kept ACL needs complete IDs, so it overrides the default limit at which `parseAcl` truncates them.
    const maxIdBytes = keepsAcls ? Number.POSITIVE_INFINITY : undefined;
    yield* parseAcl(input, visit, maxIdBytes);
  }
  return { acls, saslUsers: [...saslUsers] };
}

type Tree = Pick<
  ValidSnapshot,
  'znodes' | 'config' | 'largestRecordBytes' | 'largestRecordPath' | 'statZxid'
>;

function* parseTree(
  input: Input,
  visitor: ZnodeVisitor | undefined,
  acls: ReadonlyMap<bigint, Acl>,
  { sessions, visitOutline }: Observers,
): Parser<Tree> {
  const addOwnerAndVisit: VisitOutline = (znode) => {
    if (decodeMode(znode.ephemeralOwner).kind === 'ephemeral') sessions?.add(znode.ephemeralOwner);
    visitOutline?.(znode);
  };
  const walker = new TreeWalker(input, visitor, sessions ? addOwnerAndVisit : visitOutline);
  let config: string | undefined;
  for (let stop = walker.advance(); stop.at !== 'end-of-tree'; stop = walker.advance()) {
    if (stop.at === 'end-of-input') yield* input.need(stop.neededBytes);
    else if (stop.at === 'config-data') config = yield* parseString(input);
    else visitor?.visit(yield* parseZnode(input, stop.path, stop.dataLength, acls));
  }
  return { ...walker.totals, config };
}

/** Consumes a znode's data. Reads its stat without consuming it, because the walker resumes there. */
function* parseZnode(
  input: Input,
  path: string,
  dataLength: number,
  acls: ReadonlyMap<bigint, Acl>,
): Parser<SnapshotZnode> {
  yield* input.need(checkedLength(dataLength) + stat.bytes);
  const dataOffset = input.offset;
  const data = dataLength === -1 ? null : input.take(dataLength);
  const { view, at } = input;
  return {
    path,
    data,
    dataOffset,
    acl: acls.get(view.getBigInt64(at + stat.acl)),
    version: view.getInt32(at + stat.version),
    aclVersion: view.getInt32(at + stat.aversion),
    mode: decodeMode(view.getBigUint64(at + stat.ephemeralOwner)),
    czxid: view.getBigInt64(at + stat.czxid),
    mzxid: view.getBigInt64(at + stat.mzxid),
    pzxid: view.getBigInt64(at + stat.pzxid),
    sequenceCounter: view.getInt32(at + stat.cversion),
  };
}

/** The owner of an ephemeral znode is its session. Reserved values mark the other modes, as in EphemeralType. */
function decodeMode(ephemeralOwner: bigint): ZnodeMode {
  if (ephemeralOwner === 0n) return { kind: 'persistent' };
  if (ephemeralOwner === 1n << 63n) return { kind: 'container' };
  // A TTL is 40 bits, after the prefix 0xff0000.
  if (ephemeralOwner >> 40n === 0xff_0000n) return { kind: 'ttl', ttlMs: BigInt.asUintN(40, ephemeralOwner) };
  return { kind: 'ephemeral' };
}

/**
 * Parses the two sections that may follow the tree: the digest and the last processed zxid. Neither has a tag, so only the
 * number of remaining bytes shows which are present.
 */
function* parseTrailer(input: Input): Parser<Pick<ValidSnapshot, 'digestZxid' | 'processedZxid'>> {
  // Buffer the rest of the file. `fill` stops at the end of the file, which a valid snapshot reaches before the limit.
  const hasReachedLimit = yield* input.fill(maxTrailerBytes);
  if (hasReachedLimit) throw new FormatError('it has data after its end');
  const { view, at, end } = input;
  const trailerBytes = end - at;
  const hasBoth = trailerBytes === digestBytes + processedBytes;
  const digestZxid = hasBoth || trailerBytes === digestBytes ? view.getBigInt64(at) : 0n;
  const processedZxid =
    hasBoth || trailerBytes === processedBytes ? view.getBigInt64(end - processedBytes) : 0n;
  if (trailerBytes > 0) {
    // Skip to the last seal, whose checksum covers everything before it. A trailer shorter than a seal fails as truncated.
    input.at = Math.max(at, end - sealBytes);
    yield* parseSeal(input);
  }
  return { digestZxid, processedZxid };
}

function* parseSeal(input: Input): Parser<void> {
  yield* input.need(sealBytes);
  const computed = BigInt(input.checksum());
  const stored = input.long();
  if (computed !== stored || (yield* parseString(input)) !== '/')
    throw new FormatError('its checksum is wrong');
}
