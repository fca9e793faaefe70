// Finds the deletes that --incident and --path select in the transaction logs. Each path has a row number in a `PathIndex`,
// and the sets and columns are keyed by that row.
import { type DataFile, logsFrom, scanFile } from '../../../zookeeper/data/files.ts';
import { logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import { compareZxids, maxZxid, type ZxidRange } from '../../../zookeeper/data/zxid.ts';
import { isInSubtree } from '../../../zookeeper/znode.ts';
import { rejection } from '../problems.ts';
import { type Column, type ReadonlyRowSet, RowSet, zxidColumn } from './columns.ts';
import { isUndoable, type Selection } from './incidents.ts';
import type { MemoryGuard } from './memory.ts';
import { PathIndex, rootRow } from './paths.ts';
import { incidentNotFound } from './problems.ts';

/** No transaction has this zxid. A zxid column returns it for a row that was never set. */
const unsetZxid: bigint = 0n;

export interface Deletes {
  /** The deleted znodes and their ancestors, which may be missing too: the server deletes a container after its last child. */
  readonly paths: PathIndex;
  readonly deleted: ReadonlyRowSet;
  /**
   * Selects which znode to restore if a path has had several: the first one that is deleted at or after the cutoff. Suppose
   * that /a is created at zxid 1, deleted at 2, created at 3 and deleted at 4. A cutoff of 3 or 4 selects the second znode.
   *
   * A deleted path's cutoff is the zxid of its last selected delete. An ancestor's is the lowest of its children's cutoffs.
   */
  readonly cutoffZxids: Column<bigint>;
  /** The paths that were deleted more than once. */
  readonly repeated: ReadonlyRowSet;
  /** For the first path in `repeated`, the zxid of its first delete. */
  readonly firstRepeatedZxid: bigint | undefined;
  readonly firstDeleteZxid: bigint;
  readonly lastDeleteZxid: bigint;
}

/** @throws {OperationalError} if a range is not an incident, or if no delete is in the selected path */
export function findDeletes(
  sourceName: string,
  logs: readonly DataFile[],
  selection: Selection,
  memory: MemoryGuard,
): Deletes {
  const paths = new PathIndex();
  const deleted = new RowSet();
  const repeated = new RowSet();
  const cutoffZxids = zxidColumn();
  let firstDeleteZxid = unsetZxid;
  let lastDeleteZxid = unsetZxid;
  let firstRepeatedZxid: bigint | undefined;
  const emptyRanges = visitRanges(logs, selection.ranges, memory, (path, zxid) => {
    if (!isInSubtree(path, selection.path)) return;
    const row = paths.add(path);
    if (deleted.has(row)) {
      repeated.add(row);
      firstRepeatedZxid ??= cutoffZxids.get(row);
    }
    deleted.add(row);
    cutoffZxids.set(row, zxid);
    if (firstDeleteZxid === unsetZxid) firstDeleteZxid = zxid;
    lastDeleteZxid = zxid;
  });
  // If --path matches no delete at all, the error names every range.
  const unmatchedRanges = deleted.size === 0 ? selection.ranges : emptyRanges;
  if (unmatchedRanges.length > 0)
    throw rejection(incidentNotFound(sourceName, { ...selection, ranges: unmatchedRanges }));
  // Pass the cutoffs up to the ancestors. A child's row is higher than its parent's, so this visits children first.
  for (let row = paths.size - 1; row > rootRow; row -= 1) {
    const parent = paths.parent(row);
    // A parent that was itself deleted keeps its own cutoff.
    if (deleted.has(parent)) continue;
    const cutoff = cutoffZxids.get(row);
    const parentCutoff = cutoffZxids.get(parent);
    if (parentCutoff === unsetZxid || cutoff < parentCutoff) cutoffZxids.set(parent, cutoff);
  }
  return { paths, deleted, cutoffZxids, repeated, firstRepeatedZxid, firstDeleteZxid, lastDeleteZxid };
}

/**
 * A range belongs to the session that made its first transaction. Visits that session's deletes in each range, and returns
 * the ranges that have no such delete.
 */
function visitRanges(
  logs: readonly DataFile[],
  ranges: readonly ZxidRange[],
  memory: MemoryGuard,
  onDelete: (path: string, zxid: bigint) => void,
): readonly ZxidRange[] {
  const rangesByFirst = Map.groupBy(ranges, ({ first }) => first);
  const rangesBySession = new Map<bigint, readonly ZxidRange[]>();
  const withoutDeletes = new Set(ranges);
  const visit: VisitTransaction = ({ zxid, session, operations }) => {
    const startedEarlier = rangesBySession.get(session) ?? [];
    const startingHere = rangesByFirst.get(zxid) ?? [];
    const openRanges = [...startedEarlier, ...startingHere].filter(({ last }) => zxid <= last);
    if (openRanges.length === 0) return;
    rangesBySession.set(session, openRanges);
    for (const { name, path } of operations) {
      if (path === undefined || !isUndoable(name, path)) continue;
      for (const range of openRanges) withoutDeletes.delete(range);
      onDelete(path, zxid);
    }
  };
  const [first = 0n] = [...rangesByFirst.keys()].sort(compareZxids);
  const last = maxZxid(...ranges.map((range) => range.last));
  for (const log of logsFrom(logs, first))
    if (log.zxid <= last) scanFile(log.path, memory.watch(logScanner({ first, last }, visit)));
  return [...withoutDeletes];
}
