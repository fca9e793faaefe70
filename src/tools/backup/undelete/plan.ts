// Compares the deleted znodes (the "originals") with the serving ensemble, and decides which writes restore them. Znodes are
// identified by their row numbers (columns.ts).
//
// A znode's sequence counter supplies the numbers in the names of its sequential children. Creating any child, sequential or
// not, advances it by one. It cannot be set, so an undelete restores it by "increments": each one creates and deletes a child.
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
  readonly versionIncrementBytes: number;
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
  /** True if the application created it, and it has the original's data. */
  readonly isRecreatedWithSameData: boolean;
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
  /** With `allowLowerCounters`, counters are lowered if the plan would otherwise need more increments than this. */
  readonly incrementsBeforeLowering: number;
  readonly maxRequestBytes: number;
  /** The znodes that have existed during this run. If one is missing, a client has deleted it on purpose. */
  readonly doNotRecreate: ReadonlyRowSet;
}

/** A plan sorts the znodes into these sets. */
const planSets = [
  'create',
  /** Too large for a create, so the data is set in a second request. */
  'twoStepCreate',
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
  readonly counterRows: readonly Row[];
  readonly incrementsByRow: Column<number>;
  readonly totalIncrements: number;
  /** The total if every counter is advanced only past the numbers in its children's names. */
  readonly minIncrements: number;
}

interface Draft extends PlanSets<RowSet> {
  /** The znodes beneath which the undelete may write. */
  readonly writable: RowSet;
  /** For each znode, the number of children that the plan creates. */
  readonly newChildren: Column<number>;
  /** For each znode, the highest `minParentCounter` among its children. */
  readonly lowestSafeCounters: Column<number>;
}

export function planUndelete(tree: Tree, survey: Survey, options: PlanOptions): Plan {
  // Object.fromEntries loses the type of each key.
  const sets = Object.fromEntries(planSets.map((name) => [name, new RowSet()])) as PlanSets<RowSet>;
  const draft = {
    ...sets,
    writable: new RowSet(),
    newChildren: uint32Column(),
    lowestSafeCounters: uint32Column(),
  };
  for (const row of tree.rows) planZnode(draft, row, tree.original(row), survey.get(row), options);
  return { ...sets, ...planCounters(draft, tree, survey, options) };
}

function planZnode(draft: Draft, row: Row, original: Original, live: Surveyed, options: PlanOptions): void {
  const { parent, minParentCounter } = original;
  if (original.kind === 'ephemeral') {
    draft.ephemeral.add(row);
    return;
  }
  draft.lowestSafeCounters.set(parent, Math.max(draft.lowestSafeCounters.get(parent), minParentCounter));
  const isRoot = parent === row;
  const isParentWritable = isRoot || draft.writable.has(parent);
  if (live !== 'missing') {
    planExisting(draft, row, original, live, isParentWritable, options);
    return;
  }
  // Invariant: a run creates no path twice. A queue's consumer would receive the item twice.
  if (options.doNotRecreate.has(row)) return;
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
  if (live === 'unreadable') {
    // Planning continues beneath it. `planCounters` adds it to `unreadable` if the undelete depends on its counter.
    if (isParentWritable) draft.writable.add(row);
    return;
  }
  if (live.creator !== 'application') {
    if (isParentWritable) draft.writable.add(row);
    // An earlier run may have been interrupted between the create and the setData.
    const mayLackData = live.creator === 'undelete' && live.isBlank;
    if (mayLackData) planLargeValue(draft, row, original, options);
    return;
  }
  // Invariant: nothing is written beneath a recreated znode without --beneath-recreated. The application may have
  // initialized new state there, and old children would be mixed into it.
  if (options.beneathRecreated && isParentWritable) draft.writable.add(row);
  // Equal data is enough only for a leaf. A parent's state also includes its children and its sequence counter.
  const originalHadChildren = original.sequenceCounter > 0;
  const isEquivalentToOriginal = live.isRecreatedWithSameData && !originalHadChildren;
  if (!isEquivalentToOriginal) draft.recreated.add(row);
  const hasSequentialName = original.minParentCounter > 0;
  if (!live.isRecreatedWithSameData && hasSequentialName) draft.reusedNames.add(row);
}

/** Plans a separate setData for data that is too large for a create. A setData request has less overhead, so it may fit. */
function planLargeValue(draft: Draft, row: Row, original: Original, { maxRequestBytes }: PlanOptions): void {
  if (original.createBytes <= maxRequestBytes) return;
  if (original.twoStepBytes <= maxRequestBytes) draft.twoStepCreate.add(row);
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
  const advances: Advances = { rows: [], planned: uint32Column(), required: uint32Column() };
  const { rows, planned, required } = advances;
  for (const row of tree.rows) {
    const original = tree.original(row);
    const live = survey.get(row);
    if (live === 'unreadable' && needsLiveCounter(draft, row, original)) draft.unreadable.add(row);
    const { toRestore, toPassChildren } = countIncrements(draft, row, original, live);
    if (toRestore <= 0) continue;
    if (draft.writable.has(row)) {
      rows.push(row);
      planned.set(row, toRestore);
      required.set(row, Math.max(0, toPassChildren));
    } else draft.countersWithheld.add(row);
  }
  if (options.allowLowerCounters)
    lowerCounters(advances, options.incrementsBeforeLowering, draft.countersLowered);
  return {
    counterRows: rows.filter((row) => planned.get(row) > 0).sort((a, b) => planned.get(b) - planned.get(a)),
    incrementsByRow: planned,
    totalIncrements: sum(rows, planned),
    minIncrements: sum(rows, required),
  };
}

/** The counters to advance, and the number of increments for each. */
interface Advances {
  readonly rows: Row[];
  readonly planned: Column<number>;
  /** The part of `planned` that takes the counter past the numbers in its children's names. */
  readonly required: Column<number>;
}

/** Reduces `planned` to `required`, one counter at a time, until the total is within the limit. Adds those rows to `lowered`. */
function lowerCounters({ rows, planned, required }: Advances, maxIncrements: number, lowered: RowSet): void {
  const saving = (row: Row): number => planned.get(row) - required.get(row);
  // The largest savings come first, so that as few counters as possible are lowered. No saving is negative.
  const lowerable = rows.filter((row) => saving(row) !== 0).sort((a, b) => saving(b) - saving(a));
  let total = sum(rows, planned);
  for (const row of lowerable) {
    if (total <= maxIncrements) break;
    total -= saving(row);
    planned.set(row, required.get(row));
    lowered.add(row);
  }
}

function sum(rows: readonly Row[], column: Column<number>): number {
  return rows.reduce((total, row) => total + column.get(row), 0);
}

function needsLiveCounter(draft: Draft, row: Row, original: Original): boolean {
  return draft.newChildren.get(row) > 0 || (original.isDeleted && original.sequenceCounter > 0);
}

/** Returns how many increments restore a znode's counter, and how many take it only past the numbers in its children's names. */
function countIncrements(
  draft: Draft,
  row: Row,
  original: Original,
  live: Surveyed,
): { readonly toRestore: number; readonly toPassChildren: number } {
  const existing = live === 'missing' || live === 'unreadable' ? undefined : live;
  if (!existing && !draft.create.has(row)) return { toRestore: 0, toPassChildren: 0 };
  // Each restored child also advances the counter by one.
  const counterAfterCreates = (existing?.sequenceCounter ?? 0) + draft.newChildren.get(row);
  const toPassChildren = draft.lowestSafeCounters.get(row) - counterAfterCreates;
  // A znode that was never deleted still has its own counter, which only has to exceed the restored children.
  const wasNeverDeleted = existing?.creator === 'original';
  const toRestore = wasNeverDeleted ? toPassChildren : original.sequenceCounter - counterAfterCreates;
  return { toRestore, toPassChildren };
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
export function* listWrites(tree: Tree, plan: Plan): Generator<Write> {
  const { create, twoStepCreate, counterRows, incrementsByRow } = plan;
  const isPersistent = (row: Row): boolean => tree.original(row).kind === 'persistent';
  for (const row of tree.rows) {
    if (create.has(row)) yield { kind: 'create', row };
    if (twoStepCreate.has(row)) yield { kind: 'set-data', row };
    if (incrementsByRow.get(row) > 0 && isPersistent(row)) yield { kind: 'advance-counter', row };
  }
  for (const row of counterRows) if (!isPersistent(row)) yield { kind: 'advance-counter', row };
}

/** True if the plan leaves anything unrestored that the operator has not agreed to give up. */
export function isIncomplete({ withheld, reusedNames, countersWithheld }: Plan): boolean {
  return [withheld, reusedNames, countersWithheld].some(({ size }) => size > 0);
}
