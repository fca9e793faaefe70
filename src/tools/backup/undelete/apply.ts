// Performs an undelete: sends the planned writes (plan.ts) to the server, in as few transactions as their size allows.
//
// ZooKeeper cannot set a znode's version or sequence counter directly. Both are restored by repeated writes, the
// "increments".
import { stopIfSignaled } from '../../../base/signals.ts';
import type { Connection } from '../../../zookeeper/connection.ts';
import { encodedSize } from '../../../zookeeper/jute.ts';
import {
  createOperation,
  deleteOperation,
  emptyMultiBytes,
  type MultiFailure,
  type MultiOperation,
  runMulti,
  setData,
  setDataOperation,
} from '../../../zookeeper/requests.ts';
import { childPath } from '../../../zookeeper/znode.ts';
import { type UndeleteTransactions, undeleteXid } from './authorship.ts';
import type { Row, RowSet } from './columns.ts';
import { counterZnodeName } from './incidents.ts';
import { listWrites, type Plan, type Tree, type Write } from './plan.ts';
import type { Reconstruction } from './reconstruct.ts';
import type { VersionPlan } from './versions.ts';

/** Other clients' writes wait while the server applies a transaction, so transactions are kept small. */
export const normalTransactionBytes = 64 * 1024;

/** What this run has written. */
export interface Progress {
  readonly restored: RowSet;
  counterIncrements: number;
  versionIncrements: number;
}

export interface Writer {
  readonly connection: Connection;
  readonly reconstruction: Reconstruction;
  readonly tree: Tree;
  readonly maxRequestBytes: number;
  readonly progress: Progress;
  readonly undeleteTransactions: UndeleteTransactions;
}

export interface WriteFailure {
  readonly path: string;
  readonly code: string;
  readonly isSetData: boolean;
}

/**
 * Applies the writes, and stops at the first transaction that the server rejects.
 *
 * Invariant: one transaction is in flight at a time. Suppose that an application recreates /app during the undelete, so
 * that the transaction that restores /app fails. If the next transaction had already been sent, it would succeed and add
 * old children to the application's new /app.
 */
export async function applyWrites(
  writer: Writer,
  plan: Plan,
  versions: VersionPlan,
): Promise<WriteFailure | undefined> {
  // Steps are batched up to the normal size, or up to half of the server's request limit if that is less.
  const maxBytes = Math.min(normalTransactionBytes, writer.maxRequestBytes / 2) - emptyMultiBytes;
  let transaction: TransactionStep[] = [];
  let bytes = 0;
  const flush = (): Promise<WriteFailure | undefined> => {
    const steps = transaction;
    transaction = [];
    bytes = 0;
    return commit(writer, steps);
  };
  for (const step of listSteps(writer, plan, versions)) {
    if (step.kind === 'set-data') {
      // The pending transaction may create this znode, so it goes first.
      const failure = (await flush()) ?? (await setOriginalData(writer, step.row));
      if (failure) return failure;
      continue;
    }
    if (bytes + step.bytes > maxBytes) {
      const failure = await flush();
      if (failure) return failure;
    }
    transaction.push(step);
    bytes += step.bytes;
  }
  return flush();
}

/** The smallest unit of a transaction: one create with its version increments, or one increment of a counter. */
interface TransactionStep extends Write {
  readonly kind: 'create' | 'advance-counter';
  readonly operations: readonly MultiOperation[];
  readonly bytes: number;
}

/** Sent as a request of its own. */
interface SetDataStep extends Write {
  readonly kind: 'set-data';
}

function* listSteps(
  { reconstruction, tree }: Writer,
  plan: Plan,
  versions: VersionPlan,
): Generator<TransactionStep | SetDataStep> {
  for (const { kind, row } of listWrites(tree, plan)) {
    if (kind === 'set-data') yield { kind, row };
    else if (kind === 'create') {
      // If a `set-data` step follows, the znode is created empty.
      const data = plan.twoStepCreate.has(row) ? null : reconstruction.originals.values.read(row);
      const version = versions.restored.has(row) ? reconstruction.originals.versions.get(row) : 0;
      yield toStep(kind, row, createAtVersion(reconstruction, row, data, version));
    } else {
      const increment = toStep(kind, row, incrementCounter(reconstruction, row));
      for (let count = plan.incrementsByRow.get(row); count > 0; count -= 1) yield increment;
    }
  }
}

function toStep(
  kind: TransactionStep['kind'],
  row: Row,
  operations: readonly MultiOperation[],
): TransactionStep {
  const bytes = operations.reduce((sum, { fields }) => sum + encodedSize(fields), 0);
  return { kind, row, operations, bytes };
}

async function commit(
  { connection, progress, undeleteTransactions }: Writer,
  steps: readonly TransactionStep[],
): Promise<WriteFailure | undefined> {
  if (steps.length === 0) return undefined;
  const operations = steps.flatMap((step) => step.operations);
  // Stop here after a signal. Node could otherwise handle the last reply first, and send another transaction.
  await stopIfSignaled();
  const failure = await runMulti(connection, operations, undeleteXid);
  if (failure) return toWriteFailure(failure);
  // If a conflict forces a new plan, that plan must not mistake these znodes for the application's.
  undeleteTransactions.addOwn(connection.lastZxid);
  for (const step of steps) {
    if (step.kind === 'create') {
      progress.restored.add(step.row);
      // Each operation after the create raises the version by one.
      progress.versionIncrements += step.operations.length - 1;
    } else progress.counterIncrements += 1;
  }
  return undefined;
}

/**
 * Fills a znode whose data is too large for a create. A plain setData is smaller than a multi. It expects version 0, so that
 * it never overwrites data that a client has set since the create.
 */
async function setOriginalData(
  { connection, reconstruction, progress }: Writer,
  row: Row,
): Promise<WriteFailure | undefined> {
  const path = reconstruction.paths.path(row);
  const code = await setData(connection, path, reconstruction.originals.values.read(row), 0);
  if (code !== undefined) return { path, code, isSetData: true };
  progress.restored.add(row);
  return undefined;
}

export function toWriteFailure({ operation, code }: MultiFailure): WriteFailure {
  return { path: operation.path, code, isSetData: false };
}

/** Creates a znode, and raises its version with one setData per version. Only the last operation carries the data. */
function createAtVersion(
  reconstruction: Reconstruction,
  row: Row,
  data: Buffer | null,
  version: number,
): readonly MultiOperation[] {
  if (version === 0) return [createOriginal(reconstruction, row, data)];
  const create = createOriginal(reconstruction, row, null);
  const increments = Array<MultiOperation>(version - 1).fill(setDataOperation(create.path, null));
  return [create, ...increments, setDataOperation(create.path, data)];
}

export function createOriginal(
  { paths, originals }: Reconstruction,
  row: Row,
  data: Buffer | null,
): MultiOperation {
  const { acls, modes } = originals;
  return createOperation({ path: paths.path(row), data, acl: acls.get(row), mode: modes.get(row) });
}

/** ZooKeeper has no request to set a sequence counter. Each create adds one, so this creates a child and deletes it. */
export function incrementCounter(
  { paths, originals }: Reconstruction,
  parent: Row,
): readonly MultiOperation[] {
  const path = childPath(paths.path(parent), counterZnodeName);
  return [
    createOperation({ path, data: null, acl: originals.acls.get(parent), mode: { kind: 'persistent' } }),
    deleteOperation(path),
  ];
}
