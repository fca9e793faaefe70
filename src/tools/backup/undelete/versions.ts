// Decides which znodes get their data versions back. Kafka and Solr ignore a znode whose version is lower than they have seen.
//
// ZooKeeper has no request to set a version, so the create is followed by one setData for each increment.
// Invariant: the create and its increments share one transaction, so no client reads an intermediate value or version.
// Invariant: a version never prevents an undelete. If it cannot be reached, the znode is created without it, and reported.
import { type ReadonlyRowSet, type Row, RowSet } from './columns.ts';
import type { Original, Plan, Survey, Tree } from './plan.ts';

export interface VersionLimits {
  /** The budget: the most increments for all znodes together. */
  readonly maxIncrements: number;
  readonly maxRequestBytes: number;
  /** The largest size of one znode's increments (its `versionBytes`) that this process has the memory for. */
  readonly maxVersionBytes: number;
  /** True if the znode's ACL allows the setData operations that raise its version. */
  mayWrite(row: Row): boolean;
}

/** `already-restored` means that an earlier run or plan created the znode with a lower version. */
export type LowerVersionCause = 'too-large' | 'not-writable' | 'over-budget' | 'already-restored';

export interface VersionPlan {
  /** The znodes that are created with their original version, if that is above 0. */
  readonly restored: ReadonlyRowSet;
  readonly lowered: ReadonlyMap<LowerVersionCause, ReadonlyRowSet>;
  readonly increments: number;
  /** The budget with which no znode would be `over-budget`. */
  readonly neededIncrements: number;
  readonly logBytes: number;
}

/**
 * Returns the request limit that a server needs to create the znode with its version. The increments may fill only half of a
 * request, because other clients' writes wait while the transaction is applied.
 */
export function requestLimitFor({ createBytes, versionBytes }: Original): number {
  return Math.max(createBytes + versionBytes, 2 * versionBytes);
}

export function planVersions(tree: Tree, survey: Survey, plan: Plan, limits: VersionLimits): VersionPlan {
  const restored = new RowSet();
  const lowered = new Map<LowerVersionCause, RowSet>();
  // Records that the znode ends up with a lower version than its original.
  const lower = (row: Row, cause: LowerVersionCause): void => {
    if (!lowered.has(cause)) lowered.set(cause, new RowSet());
    lowered.get(cause)?.add(row);
    restored.delete(row);
  };
  for (const row of tree.rows) {
    const original = tree.original(row);
    // A value that does not fit in the create request follows in its own setData, which already gives version 1.
    const versionWithoutIncrements = plan.setData.has(row) ? 1 : 0;
    if (original.version <= versionWithoutIncrements) continue;
    const live = survey.get(row);
    const isFromEarlierUndelete = live !== 'missing' && live !== 'unreadable' && live.creator === 'undelete';
    if (isFromEarlierUndelete && live.hasLowerVersion) lower(row, 'already-restored');
    if (!plan.create.has(row)) continue;
    if (isTooLarge(original, limits)) lower(row, 'too-large');
    else if (limits.mayWrite(row)) restored.add(row);
    else lower(row, 'not-writable');
  }
  const neededIncrements = sum(tree, restored, 'version');
  const excessIncrements = neededIncrements - limits.maxIncrements;
  for (const row of selectHighest(tree, restored, excessIncrements)) lower(row, 'over-budget');
  const [increments, logBytes] = [sum(tree, restored, 'version'), sum(tree, restored, 'versionBytes')];
  return { restored, lowered, increments, neededIncrements, logBytes };
}

function isTooLarge(original: Original, { maxRequestBytes, maxVersionBytes }: VersionLimits): boolean {
  return original.versionBytes > maxVersionBytes || requestLimitFor(original) > maxRequestBytes;
}

/** Yields the fewest znodes whose versions add up to `excess` or more. */
function* selectHighest(tree: Tree, rows: ReadonlyRowSet, excess: number): Generator<Row> {
  if (excess <= 0) return;
  const versionOf = (row: Row): number => tree.original(row).version;
  let remaining = excess;
  for (const row of Uint32Array.from(rows).sort((a, b) => versionOf(b) - versionOf(a))) {
    if (remaining <= 0) return;
    remaining -= versionOf(row);
    yield row;
  }
}

function sum(tree: Tree, rows: ReadonlyRowSet, field: 'version' | 'versionBytes'): number {
  let total = 0;
  for (const row of rows) total += tree.original(row)[field];
  return total;
}
