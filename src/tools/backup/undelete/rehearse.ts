// Tests whether the server would accept the planned writes, without changing the tree.
//
// Only the server knows which ACLs this session satisfies, and which znode modes are enabled. So sample writes are sent, each
// in a multi whose last operation always fails, which rolls the multi back. If the server reports an earlier operation, it
// would reject the real write.
//
// A row is a znode's number in the reconstruction.
import {
  checkOperation,
  type MultiOperation,
  runMulti,
  setDataOperation,
} from '../../../zookeeper/requests.ts';
import { createOriginal, incrementCounter, toWriteFailure, type WriteFailure, type Writer } from './apply.ts';
import type { Row } from './columns.ts';
import { listWrites, type Plan, type Write } from './plan.ts';
import type { Reconstruction } from './reconstruct.ts';
import { maxPipelinedRequests } from './survey.ts';

/** Bounds the memory of the rehearsal. When the set of tested samples is cleared, some are merely tested again. */
const maxRememberedSamples = 10_000;

export interface Rehearsal {
  readonly failures: readonly WriteFailure[];
  /** False if the session could create the znode, but not increment its version. */
  mayRestoreVersion(row: Row): boolean;
}

export async function rehearse(writer: Writer, plan: Plan): Promise<Rehearsal> {
  const { reconstruction, tree } = writer;
  const { acls } = reconstruction.originals;
  const sampled = new Set<string>();
  const failures: WriteFailure[] = [];
  const readOnlyAclIds = new Set<number>();
  const pending: Promise<void>[] = [];
  const sample = async (write: Write): Promise<void> => {
    const failure = await rehearseWrite(writer, plan, write);
    // A setData that follows a create only restores the version. The undelete can proceed without it.
    if (failure?.isSetData && write.kind === 'create') readOnlyAclIds.add(acls.idOf(write.row));
    else if (failure) failures.push(failure);
  };
  for (const write of listWrites(tree, plan)) {
    const key = sampleKey(write, reconstruction, plan);
    if (sampled.has(key)) continue;
    if (sampled.size === maxRememberedSamples) sampled.clear();
    sampled.add(key);
    pending.push(sample(write));
    if (pending.length === maxPipelinedRequests) await Promise.all(pending.splice(0));
    // One batch's worth of failures is enough for the report.
    if (failures.length >= maxPipelinedRequests) break;
  }
  await Promise.all(pending);
  return { failures, mayRestoreVersion: (row) => !readOnlyAclIds.has(acls.idOf(row)) };
}

/** Writes with the same key get the same answer from the server, so one sample per key is enough. */
function sampleKey({ kind, row }: Write, { paths, originals }: Reconstruction, plan: Plan): string {
  const { acls, modes, versions } = originals;
  // The permission to create comes from the parent's ACL. A missing znode will get its original ACL, so equal ACLs share a
  // sample. The current ACL of an existing znode is unknown, so each is tested separately.
  const aclOwner = kind === 'create' ? paths.parent(row) : row;
  const permissionKey = plan.create.has(aclOwner) ? `acl ${acls.idOf(aclOwner)}` : `row ${aclOwner}`;
  // The server can also reject the znode's own ACL, its mode, or the setData that restores its version.
  const needsSetData = versions.get(row) > 0;
  return `${kind} ${permissionKey} ${acls.idOf(row)} ${modes.get(row).kind} ${needsSetData}`;
}

async function rehearseWrite(
  { connection, reconstruction }: Writer,
  plan: Plan,
  { kind, row }: Write,
): Promise<WriteFailure | undefined> {
  const { paths, originals } = reconstruction;
  const path = paths.path(row);
  const noData = null;
  // No real write has happened yet, so the multi first creates the znode and its missing ancestors.
  const operations: MultiOperation[] = [];
  for (let missing = row; plan.create.has(missing); missing = paths.parent(missing))
    operations.unshift(createOriginal(reconstruction, missing, noData));
  const setsData = kind === 'set-data' || (kind === 'create' && originals.versions.get(row) > 0);
  // The plan sets data only in a znode that is new, or still blank after an interrupted undelete. Both have version 0.
  const expectedVersion = 0;
  const setData = setsData ? setDataOperation(path, noData, expectedVersion) : undefined;
  if (setData) operations.push(setData);
  // The znode's sequence counter, which numbers its sequential children, is advanced by creating and deleting a child.
  if (kind === 'advance-counter') operations.push(...incrementCounter(reconstruction, row));
  // The last operation leaves its path at version 0 (create), at version 1 (setData), or deleted.
  const impossibleVersion = 2;
  const abort = checkOperation(operations.at(-1)?.path ?? path, impossibleVersion);
  const failure = await runMulti(connection, [...operations, abort]);
  if (!failure || failure.operation === abort) return undefined;
  return { ...toWriteFailure(failure), isSetData: failure.operation === setData };
}
