// Tests whether the server would accept the planned writes, and applies them.
import type { Connection } from '../../../zookeeper/connection.ts';
import { encodedSize } from '../../../zookeeper/jute.ts';
import {
  checkOperation,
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
import { maxPipelinedRequests } from './survey.ts';

/** Other clients' writes wait while the server applies a transaction, so transactions are kept small. */
export const normalTransactionBytes = 64 * 1024;
/** Bounds the memory of the rehearsal. A forgotten sample is only sent again. */
const maxRememberedSamples = 10_000;

/** What this run has written. */
export interface Progress {
  readonly restored: RowSet;
  readonly undeletes: UndeleteTransactions;
  increments: number;
}

export interface Writer {
  readonly connection: Connection;
  readonly reconstruction: Reconstruction;
  readonly tree: Tree;
  readonly maxRequestBytes: number;
  readonly progress: Progress;
}

export interface WriteFailure {
  readonly path: string;
  readonly code: string;
  readonly isSetData: boolean;
}

/**
 * Tests whether the server would accept the writes, without changing the tree. Only the server knows which ACLs this
 * session satisfies, and which znode modes are enabled. So sample writes are sent, each in a multi whose last operation
 * always fails, which rolls the multi back. If the server reports an earlier operation, it would reject the real write.
 */
export async function rehearse(writer: Writer, plan: Plan): Promise<readonly WriteFailure[]> {
  const { reconstruction, tree } = writer;
  const sampled = new Set<string>();
  const failures: WriteFailure[] = [];
  let pending: Promise<WriteFailure | undefined>[] = [];
  const collect = async (): Promise<void> => {
    failures.push(...(await Promise.all(pending)).flatMap((failure) => failure ?? []));
    pending = [];
  };
  for (const write of listWrites(tree, plan)) {
    const key = sampleKey(write, reconstruction, plan);
    if (sampled.has(key)) continue;
    if (sampled.size === maxRememberedSamples) sampled.clear();
    sampled.add(key);
    if (pending.push(rehearseWrite(writer, plan, write)) === maxPipelinedRequests) await collect();
    if (failures.length >= maxPipelinedRequests) break;
  }
  await collect();
  return failures;
}

/** Writes with the same key get the same answer from the server, so one sample per key is enough. */
function sampleKey({ kind, row }: Write, { paths, originals }: Reconstruction, plan: Plan): string {
  const { acls, modes } = originals;
  // A missing znode will get its original ACL. The current ACL of an existing znode is unknown, so each is tested separately.
  const guardingRow = kind === 'create' ? paths.parent(row) : row;
  const guard = plan.create.has(guardingRow) ? `acl ${acls.idOf(guardingRow)}` : `row ${guardingRow}`;
  return `${kind} ${guard} ${acls.idOf(row)} ${modes.get(row).kind}`;
}

async function rehearseWrite(
  { connection, reconstruction }: Writer,
  plan: Plan,
  { kind, row }: Write,
): Promise<WriteFailure | undefined> {
  const { paths } = reconstruction;
  const path = paths.path(row);
  const operations: MultiOperation[] = [];
  for (let missing = row; plan.create.has(missing); missing = paths.parent(missing))
    operations.unshift(createOriginal(reconstruction, missing, null));
  const change = kind === 'set-data' ? setDataOperation(path, null, 0) : undefined;
  if (change) operations.push(change);
  if (kind === 'advance-counter') operations.push(...incrementCounter(reconstruction, row));
  // This check always fails: the multi has just deleted that znode, or left it with the version 0 or 1.
  const abort = checkOperation(operations.at(-1)?.path ?? path, 2);
  const failure = await runMulti(connection, [...operations, abort]);
  if (!failure || failure.operation === abort) return undefined;
  return { ...toWriteFailure(failure), isSetData: failure.operation === change };
}

/**
 * Applies the writes, and stops at the first transaction that the server rejects.
 *
 * Invariant: one transaction is in flight at a time. Suppose that an application recreates /app during the undelete, so
 * that the transaction that restores /app fails. If the next transaction had already been sent, it would succeed and add
 * old children to the application's new /app.
 */
export async function applyWrites(writer: Writer, plan: Plan): Promise<WriteFailure | undefined> {
  const maxBytes = Math.min(normalTransactionBytes, writer.maxRequestBytes) - emptyMultiBytes;
  let transaction: Step[] = [];
  let bytes = 0;
  for (const step of listSteps(writer, plan)) {
    if (step.kind === 'set-data' || bytes + step.bytes > maxBytes) {
      const failure = await commit(writer, transaction);
      if (failure) return failure;
      [transaction, bytes] = [[], 0];
    }
    const failure = step.kind === 'set-data' ? await setOriginalData(writer, step.row) : undefined;
    if (failure) return failure;
    if (step.kind !== 'set-data') transaction.push(step);
    bytes += step.bytes;
  }
  return commit(writer, transaction);
}

/** One create, or one increment of a counter. It is never split across transactions. */
interface Step extends Write {
  readonly operations: readonly MultiOperation[];
  readonly bytes: number;
}

function* listSteps({ reconstruction, tree }: Writer, plan: Plan): Generator<Step> {
  const toStep = ({ kind, row }: Write, operations: readonly MultiOperation[]): Step => {
    const bytes = operations.reduce((sum, { fields }) => sum + encodedSize(fields), 0);
    return { kind, row, operations, bytes };
  };
  for (const write of listWrites(tree, plan)) {
    const { kind, row } = write;
    if (kind === 'set-data') yield toStep(write, []);
    else if (kind === 'create') {
      const data = plan.setData.has(row) ? null : reconstruction.originals.values.read(row);
      yield toStep(write, [createOriginal(reconstruction, row, data)]);
    } else {
      const increment = toStep(write, incrementCounter(reconstruction, row));
      for (let count = plan.increments.get(row); count > 0; count -= 1) yield increment;
    }
  }
}

async function commit(
  { connection, progress }: Writer,
  steps: readonly Step[],
): Promise<WriteFailure | undefined> {
  if (steps.length === 0) return undefined;
  const operations = steps.flatMap((step) => step.operations);
  const failure = await runMulti(connection, operations, undeleteXid);
  if (failure) return toWriteFailure(failure);
  progress.undeletes.addOwn(connection.lastZxid);
  for (const { kind, row } of steps) {
    if (kind === 'create') progress.restored.add(row);
    else progress.increments += 1;
  }
  return undefined;
}

/** The request is not a multi, which would be larger. Version 0 protects data that a client has set since the create. */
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

function toWriteFailure({ operation, code }: MultiFailure): WriteFailure {
  return { path: operation.path, code, isSetData: false };
}

function createOriginal({ paths, originals }: Reconstruction, row: Row, data: Buffer | null): MultiOperation {
  const { acls, modes } = originals;
  return createOperation({ path: paths.path(row), data, acl: acls.get(row), mode: modes.get(row) });
}

/** ZooKeeper has no request to set a sequence counter. Each create adds one, so this creates a child and deletes it. */
function incrementCounter({ paths, originals }: Reconstruction, parent: Row): readonly MultiOperation[] {
  const path = childPath(paths.path(parent), counterZnodeName);
  return [
    createOperation({ path, data: null, acl: originals.acls.get(parent), mode: { kind: 'persistent' } }),
    deleteOperation(path),
  ];
}
