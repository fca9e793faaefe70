// Determines the state that a server would load from its data files, and whether any transactions are missing. Follows
// FileTxnSnapLog.restore: the newest valid snapshot, then a replay of the logs from there on. Only zxids and digests
// are followed; no tree is built. A "run" is a series of transactions with consecutive zxids in one log.
import { type DataFile, type DataSet, type Log, logsFrom, type Snapshot, validSnapshots } from './files.ts';
import { type Continuity, isHarmfulHole } from './hole.ts';
import type { LogFault, Run } from './log.ts';
import type { SnapshotScan } from './snapshot.ts';
import { counterOf, epochOf, zxidOf, zxidText } from './zxid.ts';

export interface Damage {
  readonly kind: LogFault | 'corrupt-snapshot' | 'gap' | 'oversized-record' | 'digest-mismatch';
  readonly file: DataFile;
  /** The zxid that the replay had reached. */
  readonly afterZxid: bigint;
  /** Completes a sentence that starts with the file name. */
  readonly description: string;
  /** The server exits with "Unable to load database on disk". */
  readonly stopsServer: boolean;
  /** Transactions after the snapshot are, or may be, missing. */
  readonly losesData: boolean;
}

export interface DataState {
  readonly snapshot: Snapshot | undefined;
  /** The logs that the server opens. */
  readonly logs: readonly Log[];
  /** The zxid after the replay, with its time if a log has it. */
  readonly last: { readonly zxid: bigint; readonly timeMs: number | undefined };
  /** Every transaction up to this zxid is present. Lower than `last` only if data is lost. */
  readonly completeZxid: bigint;
  /** The largest record in the loaded files. A jute.maxbuffer of this size is enough; a smaller one may also work. */
  readonly largestRecordBytes: number;
  readonly damage: readonly Damage[];
}

/** @param recordLimit the largest record that the server accepts: jute.maxbuffer plus jute.maxbuffer.extrasize */
export function loadState(data: DataSet, recordLimit?: number): DataState {
  const [snapshot] = validSnapshots(data);
  return replayFrom(snapshot, data, recordLimit);
}

/** Returns the state after replaying the logs onto the given snapshot, or onto the empty tree. */
export function replayFrom(
  snapshot: Snapshot | undefined,
  data: DataSet,
  recordLimit = Number.POSITIVE_INFINITY,
): DataState {
  const start = snapshot?.zxid ?? 0n;
  const logs = logsFrom(data.logs, start).map((file) => ({ ...file, ...data.readLog(file) }));
  const unloadedSnapshots = data.snapshots
    .filter(({ zxid }) => !snapshot || zxid > start)
    .map((file) => ({ ...file, ...data.readSnapshot(file) }));
  const replay = new Replay(snapshot, unloadedSnapshots, recordLimit);
  for (const [index, log] of logs.entries()) replay.addLog(log, () => logs.slice(index + 1));
  return { snapshot, logs, ...replay.finish() };
}

const faultDescriptions: Readonly<Record<LogFault, string>> = {
  'truncated-header': 'is shorter than a log header',
  'zero-filled': 'starts with zeros instead of a log header',
  'bad-magic': 'has an invalid magic number',
  crc: 'has a record that fails its CRC check',
  'bad-length': 'has a record with an unreasonable length',
  'bad-record': 'has a record that cannot be decoded',
  hole: 'has valid records after a corrupt region',
};

export function describeFault(fault: LogFault, offset: number): string {
  return offset > 0 ? `${faultDescriptions[fault]} at byte ${offset}` : faultDescriptions[fault];
}

/**
 * ZooKeeper stores a digest (a checksum of all znodes) with each transaction in the log. This is the value that
 * ZooKeeper computes for a tree with only the built-in znodes.
 */
export const emptyTreeDigest = 1_371_985_504n;

/** A zxid that the server once reached, and the file that proves it. */
interface Checkpoint {
  readonly zxid: bigint;
  readonly file: DataFile;
}

type ScannedSnapshot = DataFile & SnapshotScan;

/** Whether the tree changed during a jump in the zxids, according to the digests in the logs. */
type TreeComparison = 'unchanged' | 'changed' | 'unknown';

/** What a jump in the zxids means. */
type Jump =
  /** Transactions are missing. `checkpoint` is set if one proves that. */
  | { readonly kind: 'gap'; readonly checkpoint?: Checkpoint }
  /** The zxids show only a new epoch. The tree digest has changed, is unchanged, or cannot be compared, respectively. */
  | { readonly kind: 'digest-mismatch' | 'continuous' | 'unknown' };

/**
 * Follows the zxids through the logs to find missing transactions.
 *
 * Within an epoch, zxids are consecutive, so a gap shows as a jump in the counter. Between epochs, a jump is normal and
 * can hide a gap. For example, a log ends at 0x100000005 and the next starts at 0x200000001. That looks complete, even
 * if the server received 0x100000006 to 0x100000009 in a snapshot from the leader, and so never logged them.
 *
 * If that snapshot is not loaded, for example because it is corrupt, its name still proves that the server reached
 * 0x100000009. Such proofs are called checkpoints here. A replay that jumps over a checkpoint has lost transactions.
 */
class Replay {
  readonly #damage: Damage[] = [];
  readonly #checkpoints: Checkpoint[] = [];
  readonly #recordLimit: number;
  readonly #hasSnapshot: boolean;
  /** True if the server is known to have started empty, because its initial snapshot exists, even if that file is corrupt. */
  readonly #beganEmpty: boolean;
  /** Known only if the replay starts from the empty tree. */
  readonly #digestBeforeLogs: bigint | undefined;
  #largestRecordBytes = 0;
  #reachedZxid: bigint;
  #lastReplayed: Run['last'] | undefined;
  /** The zxid reached when the first loss was found; undefined while nothing is lost. */
  #completeZxid: bigint | undefined;

  /** @param unloadedSnapshots the snapshots after `snapshot`, or all snapshots if it is undefined */
  constructor(
    snapshot: Snapshot | undefined,
    unloadedSnapshots: readonly ScannedSnapshot[],
    recordLimit: number,
  ) {
    this.#reachedZxid = snapshot?.zxid ?? 0n;
    this.#recordLimit = recordLimit;
    this.#hasSnapshot = snapshot !== undefined;
    this.#beganEmpty = unloadedSnapshots.some(isInitial);
    this.#digestBeforeLogs = !snapshot || isEmptyTree(snapshot) ? emptyTreeDigest : undefined;
    if (snapshot) this.#checkRecordSize(snapshot);
    for (const file of unloadedSnapshots) {
      if (!file.isValid) this.#report('corrupt-snapshot', file, `is corrupt: ${file.reason}`);
      this.#addCheckpoint(file, zxidProvenBySnapshot(file));
    }
  }

  /** @param listLaterLogs is called only for a fault, because a copy for every log would take quadratic time */
  addLog(log: Log, listLaterLogs: () => readonly Log[]): void {
    this.#checkRecordSize(log);
    if (log.runs.length === 0) this.#addCheckpoint(log, zxidProvenByEmptyLog(log));
    for (const { first, last } of log.runs) {
      if (first.zxid > this.#reachedZxid + 1n) this.#checkJump(first, log);
      // The snapshot or an earlier log already covers this run.
      if (last.zxid < this.#reachedZxid) continue;
      this.#reachedZxid = last.zxid;
      this.#lastReplayed = last;
    }
    // The server checks a record's length before reading it, so even a partial record can be too long.
    const fault = log.partialRecordBytes > this.#recordLimit ? 'bad-length' : log.fault;
    if (fault) this.#reportFault(fault, log, listLaterLogs());
  }

  finish(): Omit<DataState, 'snapshot' | 'logs'> {
    // A checkpoint beyond the end of the logs means that the last transactions are missing.
    const missed = this.#checkpoints.findLast(({ zxid }) => zxid > this.#reachedZxid);
    if (missed) this.#reportGap(missed.file);
    return {
      last: { zxid: this.#reachedZxid, timeMs: this.#lastReplayed?.timeMs },
      completeZxid: this.#completeZxid ?? this.#reachedZxid,
      largestRecordBytes: this.#largestRecordBytes,
      damage: this.#damage,
    };
  }

  #addCheckpoint(file: DataFile, zxid: bigint | undefined): void {
    if (zxid !== undefined) this.#checkpoints.push({ file, zxid });
  }

  #reportFault(fault: LogFault, log: Log, laterLogs: readonly Log[]): void {
    this.#report(fault, log, describeFault(fault, log.validBytes), {
      // ZooKeeper skips a hole without an error.
      stopsServer: fault !== 'hole',
      losesData: this.#mayHideTransactions(fault, log, laterLogs),
    });
  }

  /** True if the part of the log that the server cannot read may hold transactions that the replay needs. */
  #mayHideTransactions(fault: LogFault, log: Log, laterLogs: readonly Log[]): boolean {
    const [nextLog] = laterLogs;
    const lastUnreadZxid = findLastUnreadZxid(log, nextLog);
    const isAlreadyReplayed = lastUnreadZxid !== undefined && lastUnreadZxid <= this.#reachedZxid;
    if (isAlreadyReplayed) return false;
    if (fault === 'hole') return isHarmfulHole(log, this.#findContinuity(laterLogs));
    // A server creates a log before it writes the header, so a last log without a header has never held a transaction.
    const isUnusedLastLog = fault === 'truncated-header' && nextLog === undefined;
    return !isUnusedLastLog;
  }

  /** Determines whether the first transaction after a log with a hole continues from the state before the hole. */
  #findContinuity(laterLogs: readonly Log[]): Continuity {
    const next = laterLogs.flatMap(({ runs }) => runs)[0]?.first;
    if (!next) return 'unknown';
    if (next.zxid <= this.#reachedZxid + 1n) return 'continuous';
    const { kind } = this.#classifyJump(next);
    return kind === 'gap' || kind === 'digest-mismatch' ? 'broken' : kind;
  }

  /** Reports missing transactions when the zxids jump ahead to this transaction. */
  #checkJump(transaction: Run['first'], log: Log): void {
    const jump = this.#classifyJump(transaction);
    if (jump.kind === 'gap') {
      this.#reportGap(jump.checkpoint?.file ?? log);
    } else if (jump.kind === 'digest-mismatch') {
      const description = `has a different tree digest at zxid ${zxidText(transaction.zxid)} than at ${zxidText(this.#reachedZxid)}, so transactions may be missing in between`;
      this.#report('digest-mismatch', log, description);
    }
  }

  /** Classifies the jump from the reached zxid to this transaction. Only a new epoch justifies a jump. */
  #classifyJump(transaction: Run['first']): Jump {
    const { zxid } = transaction;
    const tree = this.#compareTree(transaction);
    const checkpoint = this.#findMissedCheckpoint(zxid, tree);
    if (checkpoint) return { kind: 'gap', checkpoint };
    // The first transaction of an epoch has the counter 1. A jump to 0x200000003, for example, skips 0x200000002.
    const skipsStartOfEpoch = counterOf(zxid) !== 1;
    if (skipsStartOfEpoch || this.#lacksEarlierData(zxid, tree)) return { kind: 'gap' };
    if (tree === 'changed') return { kind: 'digest-mismatch' };
    return { kind: tree === 'unchanged' ? 'continuous' : 'unknown' };
  }

  /**
   * Compares the tree digests before and after a jump. That is possible only if the transaction after the jump changes no
   * znode itself, which is common: an epoch usually starts with a session event.
   */
  #compareTree({ operations, treeDigest }: Run['first']): TreeComparison {
    const digestBefore = this.#lastReplayed ? this.#lastReplayed.treeDigest : this.#digestBeforeLogs;
    const changesZnodes = operations.some(({ path }) => path !== undefined);
    if (digestBefore === undefined || treeDigest === undefined || changesZnodes) return 'unknown';
    return treeDigest === digestBefore ? 'unchanged' : 'changed';
  }

  /** Finds the last checkpoint that a jump to `targetZxid` passes over, which shows that transactions are missing. */
  #findMissedCheckpoint(targetZxid: bigint, tree: TreeComparison): Checkpoint | undefined {
    return this.#checkpoints.findLast(({ zxid }) => {
      const isPassedOver = zxid > this.#reachedZxid && zxid < targetZxid;
      // The start of an epoch (counter 0) is not a transaction, so it shows no loss if the tree is unchanged.
      const isOnlyEpochStart = counterOf(zxid) === 0 && tree === 'unchanged';
      return isPassedOver && !isOnlyEpochStart;
    });
  }

  /**
   * True if the server may have had data before `zxid`, the first logged transaction. This matters only without a snapshot,
   * because the replay then assumes an empty tree.
   */
  #lacksEarlierData(zxid: bigint, tree: TreeComparison): boolean {
    if (this.#hasSnapshot || this.#lastReplayed) return false;
    // Logs that begin after epoch 1 are trusted only if the server is known to have started empty.
    const mayLackEarlierEpochs = epochOf(zxid) > 1 && !this.#beganEmpty;
    return tree === 'changed' || mayLackEarlierEpochs;
  }

  #checkRecordSize(file: Snapshot | Log): void {
    const bytes = file.largestRecordBytes;
    this.#largestRecordBytes = Math.max(this.#largestRecordBytes, bytes);
    if (bytes > this.#recordLimit)
      this.#report('oversized-record', file, `has a record of ${bytes} bytes, which exceeds jute.maxbuffer`, {
        stopsServer: true,
      });
  }

  #reportGap(file: DataFile): void {
    const description = `follows a gap: no log has the transactions after zxid ${zxidText(this.#reachedZxid)}`;
    this.#report('gap', file, description, { losesData: true });
  }

  #report(
    kind: Damage['kind'],
    file: DataFile,
    description: string,
    { stopsServer = false, losesData = false } = {},
  ): void {
    if (losesData) this.#completeZxid ??= this.#reachedZxid;
    this.#damage.push({ kind, file, afterZxid: this.#reachedZxid, description, stopsServer, losesData });
  }
}

/** Returns the highest zxid that the unread part of a log can hold, if that is known. */
function findLastUnreadZxid(log: Log, nextLog: Log | undefined): bigint | undefined {
  const lastRecordAfterHole = log.skipped.at(-1);
  if (lastRecordAfterHole) return lastRecordAfterHole.zxid;
  // A log is named after its first transaction, so the previous log ends before that zxid.
  return nextLog === undefined ? undefined : nextLog.zxid - 1n;
}

/**
 * Returns a zxid that the server must have reached, which is normally the zxid in the snapshot's name.
 *
 * A name such as snapshot.200000000 marks the start of an epoch, not a transaction. The snapshot's last znode change
 * (`statZxid`) is then more precise, if it precedes that epoch. A later change was made while the snapshot was being written,
 * and does not show where the previous epoch ended, so the name is used.
 */
function zxidProvenBySnapshot(snapshot: ScannedSnapshot): bigint | undefined {
  const isNamedAfterEpoch = counterOf(snapshot.zxid) === 0;
  if (isNamedAfterEpoch && snapshot.isValid && snapshot.statZxid < snapshot.zxid) return snapshot.statZxid;
  return isInitial(snapshot) ? undefined : snapshot.zxid;
}

/**
 * A crash can leave a log without records. A log is named after its first transaction, so log.100000007 proves that the
 * server reached 0x100000006. The first transaction of an epoch has no known predecessor.
 */
function zxidProvenByEmptyLog({ zxid }: Log): bigint | undefined {
  return counterOf(zxid) > 1 ? zxid - 1n : undefined;
}

/**
 * True for the snapshot that a server writes when it starts empty. A standalone server starts at zxid 0, and an ensemble
 * at the start of epoch 1. The kind of server is not known here, so both values count.
 */
function isInitial({ zxid }: DataFile): boolean {
  return zxid === 0n || zxid === zxidOf(1, 0);
}

export function isEmptyTree(snapshot: Snapshot): boolean {
  return isInitial(snapshot) && snapshot.statZxid === 0n;
}
