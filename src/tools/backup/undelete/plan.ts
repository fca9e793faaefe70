// Compares the deleted znodes (the "originals") with the serving ensemble, and decides which writes restore them. Znodes are
// identified by their row numbers (columns.ts).
//
// A znode's sequence counter supplies the numbers in the names of its sequential children. It cannot be set, so an undelete
// restores it by "increments": each one creates and deletes a child.
import type { ZnodeMode } from '../../../zookeeper/znode.ts';
import { type Column, type ReadonlyRowSet, type Row, RowSet, uint32Column } from './columns.ts';

/** A znode as it was before its delete. */
export interface Original {
  /** The root is its own parent. */
  readonly parent: Row;
  /** False for an ancestor that the selected incidents did not delete. */
  readonly isDeleted: boolean;
  readonly kind: ZnodeMode['kind'];
  readonly sequenceCounter: number;
  /**
   * The number in a sequential znode's name plus one, or 0 for any other name. The parent's sequence counter must reach this
   * value, or the parent would issue the name again.
   */
  readonly minParentCounter: number;
  /** The size of a request that creates the znode with its data. */
  readonly createBytes: number;
  /** A znode can also be restored by two requests: a create without data, and a setData. This is the size of the larger. */
  readonly twoStepBytes: number;
  readonly version: number;
  /** The size of the operations that take a new znode to that version. */
  readonly versionBytes: number;
}

/** The deleted znodes and their ancestors. */
export interface Tree {
  /** Depth first, starting at the root. */
  readonly rows: Iterable<Row>;
  original(row: Row): Original;
}

/** A znode in the serving ensemble. */
export interface Existing {
  /**
   * - `original`: the znode that the snapshot and logs describe still exists.
   * - `undelete`: an undelete has restored the znode.
   * - `application`: another client has recreated the path, or the creator is unknown.
   */
  readonly creator: 'original' | 'undelete' | 'application';
  /** Determined only for the application's znodes. */
  readonly hasOriginalData: boolean;
  /** True if it was created without data, and its data has never been set. */
  readonly isBlank: boolean;
  readonly hasLowerVersion: boolean;
  readonly sequenceCounter: number;
}

/** What the serving ensemble has at a deleted znode's path. */
export type Surveyed = Existing | 'missing' | 'unreadable';

export interface Survey {
  get(row: Row): Surveyed;
}

export interface PlanOptions {
  readonly beneathRecreated: boolean;
  readonly allowLowerCounters: boolean;
  readonly maxIncrements: number;
  readonly maxRequestBytes: number;
  /** The znodes that have existed during this run. If one is missing, a client has deleted it on purpose. */
  readonly seen: ReadonlyRowSet;
}

/** A plan sorts the znodes into these sets. */
const planSets = [
  'create',
  /** Too large for a create, so the data is set in a second request. */
  'setData',
  /** Skipped: their sessions own them, and a persistent copy would hold a lock forever. */
  'ephemeral',
  /** The application's znode has taken the original's place. */
  'recreated',
  /** A sequential create has given the original's name to an unrelated znode. */
  'reusedNames',
  /** Missing beneath a recreated znode, or beneath one that was deleted during this run. */
  'withheld',
  /** Existing znodes whose counters stay too low, because they are recreated or beneath a recreated znode. */
  'countersWithheld',
  /** Their counters stay too low, to keep the increments within the limit. */
  'countersLowered',
  /** The session may not read them, so their counters are unknown. This prevents the undelete. */
  'unreadable',
  /** Too large even for a setData. This prevents the undelete. */
  'oversized',
] as const;

type PlanSets<Set> = Readonly<Record<(typeof planSets)[number], Set>>;

export interface Plan extends PlanSets<ReadonlyRowSet>, CounterPlan {}

interface CounterPlan {
  /** The znodes whose counters are advanced, the most increments first. */
  readonly counters: readonly Row[];
  readonly increments: Column<number>;
  readonly totalIncrements: number;
  /** The increments that take each counter only past its restored children. */
  readonly minIncrements: number;
}

interface Draft extends PlanSets<RowSet> {
  /** The znodes beneath which the undelete may write. */
  readonly writable: RowSet;
  /** For each znode, the number of children that the plan creates. */
  readonly newChildren: Column<number>;
  /** For each znode, the highest `minParentCounter` among its children. */
  readonly minCounters: Column<number>;
}

export function planUndelete(tree: Tree, survey: Survey, options: PlanOptions): Plan {
  // Object.fromEntries loses the type of each key.
  const sets = Object.fromEntries(planSets.map((name) => [name, new RowSet()])) as PlanSets<RowSet>;
  const draft = { ...sets, writable: new RowSet(), newChildren: uint32Column(), minCounters: uint32Column() };
  for (const row of tree.rows) planZnode(draft, row, tree.original(row), survey.get(row), options);
  return { ...sets, ...planCounters(draft, tree, survey, options) };
}

function planZnode(draft: Draft, row: Row, original: Original, live: Surveyed, options: PlanOptions): void {
  const { parent, minParentCounter } = original;
  if (original.kind === 'ephemeral') {
    draft.ephemeral.add(row);
    return;
  }
  draft.minCounters.set(parent, Math.max(draft.minCounters.get(parent), minParentCounter));
  const isRoot = parent === row;
  const isParentWritable = isRoot || draft.writable.has(parent);
  if (live !== 'missing') {
    planExisting(draft, row, original, live, isParentWritable, options);
    return;
  }
  // Invariant: a run creates no path twice. A queue's consumer would receive the item twice.
  if (options.seen.has(row)) return;
  if (!isParentWritable) {
    draft.withheld.add(row);
    return;
  }
  draft.create.add(row);
  draft.writable.add(row);
  draft.newChildren.set(parent, draft.newChildren.get(parent) + 1);
  planLargeValue(draft, row, original, options);
}

function planExisting(
  draft: Draft,
  row: Row,
  original: Original,
  live: Existing | 'unreadable',
  isParentWritable: boolean,
  options: PlanOptions,
): void {
  if (live === 'unreadable' || live.creator !== 'application') {
    if (isParentWritable) draft.writable.add(row);
    // An earlier run may have been interrupted between the create and the setData.
    const mayLackData = live !== 'unreadable' && live.creator === 'undelete' && live.isBlank;
    if (mayLackData) planLargeValue(draft, row, original, options);
    return;
  }
  // Invariant: nothing is written beneath a recreated znode without --beneath-recreated. The application may have
  // initialized new state there, and old children would be mixed into it.
  if (options.beneathRecreated && isParentWritable) draft.writable.add(row);
  const originalHadChildren = original.sequenceCounter > 0;
  const isEquivalentToOriginal = live.hasOriginalData && !originalHadChildren;
  if (!isEquivalentToOriginal) draft.recreated.add(row);
  const hasSequentialName = original.minParentCounter > 0;
  if (!live.hasOriginalData && hasSequentialName) draft.reusedNames.add(row);
}

/** Plans a separate setData for data that is too large for a create. A setData request has less overhead, so it may fit. */
function planLargeValue(draft: Draft, row: Row, original: Original, { maxRequestBytes }: PlanOptions): void {
  if (original.createBytes <= maxRequestBytes) return;
  if (original.twoStepBytes <= maxRequestBytes) draft.setData.add(row);
  else draft.oversized.add(row);
}

/**
 * Invariant: a counter regains its original value, or else the plan reports its znode. An application may rely on a number
 * never being issued twice. For example, ClickHouse discards an insert whose block number it has used before.
 *
 * With --allow-lower-counters, a counter may stop short of that value, to keep the increments within the limit.
 *
 * Invariant: even then, the counter exceeds the numbers in the restored children's names. Otherwise a sequential create would
 * find its name taken. A failed create does not advance the counter, so every retry would fail too.
 */
function planCounters(draft: Draft, tree: Tree, survey: Survey, options: PlanOptions): CounterPlan {
  const [increments, minimums] = [uint32Column(), uint32Column()];
  const rows: Row[] = [];
  for (const row of tree.rows) {
    const needed = countIncrements(draft, row, tree.original(row), survey.get(row));
    if (needed.full <= 0) continue;
    if (!draft.writable.has(row)) draft.countersWithheld.add(row);
    else {
      rows.push(row);
      increments.set(row, needed.full);
      minimums.set(row, Math.max(0, needed.min));
    }
  }
  const sum = (column: Column<number>): number => rows.reduce((total, row) => total + column.get(row), 0);
  let totalIncrements = sum(increments);
  const saving = (row: Row): number => increments.get(row) - minimums.get(row);
  // The largest savings come first, so that as few counters as possible are lowered.
  const lowerable = options.allowLowerCounters
    ? rows.filter((row) => saving(row) !== 0).sort((a, b) => saving(b) - saving(a))
    : [];
  for (const row of lowerable) {
    if (totalIncrements <= options.maxIncrements) break;
    totalIncrements -= saving(row);
    increments.set(row, minimums.get(row));
    draft.countersLowered.add(row);
  }
  const counters = rows
    .filter((row) => increments.get(row) > 0)
    .sort((a, b) => increments.get(b) - increments.get(a));
  return { counters, increments, totalIncrements, minIncrements: sum(minimums) };
}

/**
 * Returns how many increments take a znode's counter to its original value (`full`), and how many take it only past the
 * numbers in its children's names (`min`). Adds the znode to `draft.unreadable` if its counter is needed but cannot be read.
 */
function countIncrements(
  draft: Draft,
  row: Row,
  original: Original,
  live: Surveyed,
): { readonly full: number; readonly min: number } {
  const newChildren = draft.newChildren.get(row);
  const needsLiveCounter = newChildren > 0 || (original.isDeleted && original.sequenceCounter > 0);
  if (live === 'unreadable' && needsLiveCounter) draft.unreadable.add(row);
  const existing = typeof live === 'object' ? live : undefined;
  if (!existing && !draft.create.has(row)) return { full: 0, min: 0 };
  // Each restored child also advances the counter by one.
  const counterAfterCreates = (existing?.sequenceCounter ?? 0) + newChildren;
  const min = draft.minCounters.get(row) - counterAfterCreates;
  // A znode that was never deleted still has its own counter, which only has to exceed the restored children.
  const wasNeverDeleted = existing?.creator === 'original';
  return { full: wasNeverDeleted ? min : original.sequenceCounter - counterAfterCreates, min };
}

export interface Write {
  readonly kind: 'create' | 'set-data' | 'advance-counter';
  readonly row: Row;
}

/**
 * A counter is advanced right after its znode's create, so that a running client has little time to draw a used number.
 * The counters of containers and TTL znodes are advanced last, when their children exist. Otherwise an increment would leave
 * such a znode empty, and the server would delete it.
 */
export function* listWrites(tree: Tree, { create, setData, counters, increments }: Plan): Generator<Write> {
  const isPersistent = (row: Row): boolean => tree.original(row).kind === 'persistent';
  for (const row of tree.rows) {
    if (create.has(row)) yield { kind: 'create', row };
    if (setData.has(row)) yield { kind: 'set-data', row };
    if (increments.get(row) > 0 && isPersistent(row)) yield { kind: 'advance-counter', row };
  }
  for (const row of counters) if (!isPersistent(row)) yield { kind: 'advance-counter', row };
}

/** True if the plan leaves anything unrestored that the operator has not agreed to give up. */
export function isIncomplete({ withheld, reusedNames, countersWithheld }: Plan): boolean {
  return [withheld, reusedNames, countersWithheld].some(({ size }) => size > 0);
}
