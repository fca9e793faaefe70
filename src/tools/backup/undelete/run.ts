// Recreates deleted znodes in the serving ensemble. It reads which of the znodes exist, plans the writes, rehearses them
// in transactions that are rolled back, and with --apply writes them. Other clients can change the tree meanwhile.
//
// ZooKeeper cannot set a sequence counter or a data version, so both are raised to their old values by repeated writes, called
// increments.

import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { beginResumableWork } from '../../../base/signals.ts';
import { addressText } from '../../../zookeeper/address.ts';
import type { SessionServer } from '../../../zookeeper/client.ts';
import { Connection, type Credentials, RequestError } from '../../../zookeeper/connection.ts';
import { epochOf, zxidText } from '../../../zookeeper/data/zxid.ts';
import { parentOf } from '../../../zookeeper/znode.ts';
import { rejection } from '../problems.ts';
import { applyWrites, type Progress, type WriteFailure, type Writer } from './apply.ts';
import type { UndeleteTransactions } from './authorship.ts';
import { type ReadonlyRowSet, type Row, RowSet } from './columns.ts';
import type { MemoryGuard } from './memory.ts';
import type { UndeleteOptions } from './options.ts';
import { type Plan, planUndelete, type Survey, type Tree } from './plan.ts';
import {
  authenticationFailed,
  counterTooFar,
  notAuthorized,
  notCommitted,
  samplePaths,
  serverUnavailable,
  valueTooLarge,
  writeRejected,
} from './problems.ts';
import { checkOriginalsAreGone, type Reconstruction } from './reconstruct.ts';
import { rehearse } from './rehearse.ts';
import { findRequestLimit } from './request-limit.ts';
import { checkRequestMemory } from './request-sizes.ts';
import { surveyTree } from './survey.ts';
import { buildTree } from './tree.ts';
import { planVersions, type VersionPlan } from './versions.ts';

export interface Request {
  readonly reconstruction: Reconstruction;
  readonly server: SessionServer;
  readonly credentials: Credentials;
  readonly options: UndeleteOptions;
  /** The transactions of this and earlier undeletes, which tell a restored znode from one that an application recreated. */
  readonly undeleteTransactions: UndeleteTransactions;
  readonly memory: MemoryGuard;
  /** True if the data is from an unrelated ensemble, whose zxids mean nothing to the server. */
  readonly isForeign: boolean;
}

export interface Outcome {
  readonly tree: Tree;
  /** The last plan. After a concurrent change, earlier plans may have restored a part of the znodes. */
  readonly plan: Plan;
  readonly versions: VersionPlan;
  /** The znodes that were created and the increments that were made, or in a preview would be. */
  readonly restored: ReadonlyRowSet;
  readonly counterIncrements: number;
  readonly versionIncrements: number;
  /** False if nothing proves or disproves that the ensemble committed the deletes. */
  readonly isCommitConfirmed: boolean;
}

/** The errors that mean that the tree has changed since the survey, as when the server deletes an empty container. */
const conflictCodes = ['NodeExists', 'NoNode', 'BadVersion'];
const authenticationCodes = ['AuthFailed', 'SessionClosedRequireAuth'];
const maxAttempts = 20;

/** The state of one run of the command. */
interface UndeleteRun extends Request, Writer {
  /** The deleted znodes that have existed during this run. If one goes missing again, a client has removed it on purpose. */
  readonly doNotRecreate: RowSet;
  /** The most request bytes that one znode's version increments may take. */
  readonly maxVersionIncrementBytes: number;
}

/** @throws {OperationalError} if the undelete is rejected or interrupted */
export async function runUndelete(request: Request): Promise<Outcome> {
  const { reconstruction, server, credentials, options } = request;
  const tree = buildTree(reconstruction);
  const { desiredLimit, maxVersionIncrementBytes } = checkRequestMemory(tree, request.memory);
  const progress = { restored: new RowSet(), counterIncrements: 0, versionIncrements: 0 };
  const connect = (): Promise<Connection> => Connection.open(server, credentials, options.timeout);
  try {
    const maxRequestBytes = await findRequestLimit(connect, desiredLimit);
    await using connection = await connect();
    const isCommitConfirmed = confirmCommit(request, await connection.sync());
    const { plan, versions } = await restoreTree({
      ...request,
      connection,
      tree,
      maxRequestBytes,
      maxVersionIncrementBytes,
      progress,
      doNotRecreate: new RowSet(),
    });
    const totals = options.apply ? progress : plannedTotals(plan, versions);
    return { tree, plan, versions, ...totals, isCommitConfirmed };
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    throw sessionFailure(error, addressText(server), progress.restored.size);
  }
}

function plannedTotals(plan: Plan, versions: VersionPlan): Progress {
  const restored = new RowSet(plan.create);
  // After an interrupted run, a znode may exist and lack only its data.
  for (const row of plan.twoStepCreate) restored.add(row);
  return { restored, counterIncrements: plan.totalIncrements, versionIncrements: versions.plannedIncrements };
}

/**
 * True if the server's state or the logs prove that the ensemble committed the deletes.
 * @throws {OperationalError} if the server has not reached the deletes
 */
function confirmCommit({ reconstruction, server, isForeign }: Request, serverZxid: bigint): boolean {
  const { lastDeleteZxid, isAdoptedByLaterEpoch } = reconstruction;
  if (isForeign) return isAdoptedByLaterEpoch;
  if (serverZxid < lastDeleteZxid)
    throw rejection(
      notCommitted(lastDeleteZxid, `${addressText(server)} is only at zxid ${zxidText(serverZxid)}`),
    );
  // Within one epoch, a server applies every zxid in order, so a server that is past the deletes has applied them.
  return isAdoptedByLaterEpoch || epochOf(serverZxid) === epochOf(lastDeleteZxid);
}

/** Plans again whenever another client or the server changes the tree in between. */
async function restoreTree(run: UndeleteRun): Promise<Pick<Outcome, 'plan' | 'versions'>> {
  for (let attempt = 1; ; attempt += 1) {
    const { survey, plan } = await surveyAndPlan(run);
    const obstacles = findObstacles(run, plan);
    if (obstacles.length > 0) throw rejection(obstacles);
    const { versions, failures } = await rehearseAndApply(run, survey, plan);
    if (failures.length === 0) return { plan, versions };
    const isConflict = failures.some(({ code }) => conflictCodes.includes(code));
    if (!isConflict || attempt === maxAttempts)
      throw rejection(describeFailures(failures, run.progress.restored.size));
  }
}

async function surveyAndPlan(run: UndeleteRun): Promise<{ readonly survey: Survey; readonly plan: Plan }> {
  const { reconstruction, tree, options, progress, doNotRecreate, maxRequestBytes } = run;
  const survey = await surveyTree(run);
  checkOriginalsAreGone(reconstruction, addressText(run.server), (row) => isOriginalPresent(survey, row));
  // Never recreate a deleted znode that has reappeared. This does not apply to the ancestors that survived the delete: the
  // server may remove one as an empty container, and it must then be restored.
  for (const row of reconstruction.deleted) if (survey.get(row) !== 'missing') doNotRecreate.add(row);
  // A client may have removed a restored znode before this survey could see it.
  for (const row of progress.restored) doNotRecreate.add(row);
  const plan = planUndelete(tree, survey, {
    beneathRecreated: options['beneath-recreated'],
    allowLowerCounters: options['allow-lower-counters'],
    incrementsBeforeLowering: options['max-counter-increments'] - progress.counterIncrements,
    maxRequestBytes,
    doNotRecreate,
  });
  return { survey, plan };
}

function isOriginalPresent(survey: Survey, row: Row): boolean {
  const live = survey.get(row);
  return live !== 'missing' && live !== 'unreadable' && live.creator === 'original';
}

function findObstacles(run: UndeleteRun, plan: Plan): readonly Problem[] {
  const { reconstruction, tree, options, progress, maxRequestBytes } = run;
  const sample = (rows: Iterable<Row>): readonly string[] => samplePaths(reconstruction.paths, rows);
  const obstacles: Problem[] = [];
  if (plan.unreadable.size > 0)
    obstacles.push(notAuthorized('read', sample(plan.unreadable), progress.restored.size));
  if (plan.oversized.size > 0) {
    const neededBytes = [...plan.oversized].reduce(
      (max, row) => Math.max(max, tree.original(row).createBytes),
      0,
    );
    obstacles.push(valueTooLarge(sample(plan.oversized), neededBytes, maxRequestBytes));
  }
  // The increments already made in this run do not count here, because rejecting a later plan would leave half a subtree.
  const limit = options['max-counter-increments'];
  if (plan.totalIncrements > limit) obstacles.push(counterTooFar(sample(plan.counterRows), plan, limit));
  return obstacles;
}

/**
 * Invariant: nothing is written unless the whole plan passes its rehearsal. Otherwise missing credentials would leave
 * half a subtree, which an application could mistake for complete.
 */
async function rehearseAndApply(
  run: UndeleteRun,
  survey: Survey,
  plan: Plan,
): Promise<{ readonly versions: VersionPlan; readonly failures: readonly WriteFailure[] }> {
  const { tree, options, progress, maxRequestBytes, maxVersionIncrementBytes } = run;
  const { failures, mayRestoreVersion } = await rehearse(run, plan);
  const maxIncrements = options['max-version-increments'] - progress.versionIncrements;
  const versions = planVersions(tree, survey, plan, {
    maxIncrements,
    maxRequestBytes,
    maxVersionIncrementBytes,
    mayRestoreVersion,
  });
  if (failures.length > 0 || !options.apply) return { versions, failures };
  await beginResumableWork(
    () => `at least ${progress.restored.size} znodes are restored; run the command again to restore the rest`,
  );
  const failure = await applyWrites(run, plan, versions);
  return { versions, failures: failure ? [failure] : [] };
}

/** Returns one problem for each kind of failure. */
function describeFailures(failures: readonly WriteFailure[], restoredCount: number): readonly Problem[] {
  // ZooKeeper reports NoAuth for any missing permission. `NoWrite` is a local label for a missing WRITE permission.
  const groups = Map.groupBy(failures, ({ code, isSetData }) =>
    isSetData && code === 'NoAuth' ? 'NoWrite' : code,
  );
  return Array.from(groups, ([code, group]) => {
    const paths = group.map(({ path }) => path);
    if (code === 'NoWrite') return notAuthorized('set the data of', paths, restoredCount);
    // The parent's ACL decides who may create or delete a znode.
    return code === 'NoAuth'
      ? notAuthorized('create or delete children of', paths.map(parentOf), restoredCount)
      : writeRejected(code, paths, restoredCount);
  });
}

function sessionFailure(error: RequestError, address: string, restoredCount: number): OperationalError {
  if (authenticationCodes.includes(error.code)) return rejection(authenticationFailed(address, error.code));
  const reason = `the session on ${address} failed (${error.code}) after restoring ${restoredCount} znodes`;
  return new OperationalError(exitCodes.unavailable, serverUnavailable(reason), { cause: error });
}
