// Defines when a hole in a transaction log is harmful, for startup, backup and restore. A hole is an incomplete record with
// valid records after it, which ZooKeeper skips without an error.
import type { LogScan } from './log.ts';
import { epochOf } from './zxid.ts';

/**
 * Whether the first transaction of a later log follows on from the last record before the hole. If that record has zxid 5:
 * - `continuous`: the later log starts at 6, for example. The skipped records were discarded, or logged again.
 * - `broken`: the later log starts at 9, or the tree digest has changed. The server had more data than the logs replay.
 * - `unknown`: there is no later transaction, or it starts an epoch and the digests cannot be compared.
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
export function isUnflushedTail({ endsAtBlankSector: holeStartsAtBlankSector, skipped }: LogScan): boolean {
  const [first] = skipped;
  return (
    holeStartsAtBlankSector &&
    first !== undefined &&
    skipped.every(
      ({ zxid, timeMs }) => epochOf(zxid) === epochOf(first.zxid) && timeMs - first.timeMs <= maxFlushSpanMs,
    )
  );
}
