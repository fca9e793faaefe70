// Defines when a hole in a transaction log is harmful, for startup, backup and restore. A hole is an incomplete record with
// valid records after it, which ZooKeeper skips without an error.
import type { LogScan } from './log.ts';
import { epochOf } from './zxid.ts';

/**
 * What the first transaction of a later log shows about the state from which the server continued:
 * - `continuous`: the state before the hole. The skipped records were discarded, or logged again.
 * - `broken`: a later state, because there is a gap in the zxids or the tree digest has changed.
 * - `unknown`: there is no such transaction, or it starts an epoch and the digests cannot be compared.
 */
export type Continuity = 'continuous' | 'broken' | 'unknown';

/** The longest time that the transactions of one flush are assumed to span: the default syncLimit. */
const maxFlushSpanMs = 10_000;

/** True if the skipped records may be part of the server's data. The caller checks whether a snapshot covers them. */
export function isHarmfulHole(log: LogScan, continuity: Continuity): boolean {
  return continuity === 'unknown' ? !isUnflushedTail(log) : continuity === 'broken';
}

/**
 * True if the hole is within the last flush, so that this server acknowledged none of the skipped records. A power
 * failure can persist the later sectors of a flush and lose the earlier sectors, on all members at the same time. A
 * failed write looks different: it leaves no blank sector, and the server keeps appending for much longer.
 */
export function isUnflushedTail({ endsAtBlankSector, skipped }: LogScan): boolean {
  const [first] = skipped;
  return (
    endsAtBlankSector &&
    first !== undefined &&
    skipped.every(
      ({ zxid, timeMs }) => epochOf(zxid) === epochOf(first.zxid) && timeMs - first.timeMs <= maxFlushSpanMs,
    )
  );
}
