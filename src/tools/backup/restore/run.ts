// Runs zk-restore. It checks the volume, extracts the backup into a staging directory, and marks the restore as pending.
// If no server is running, it then moves the staged data into place. Otherwise startup does: immediately if the server is
// waiting or on hold, and otherwise after its restart. With --for-startup, the caller is a starting server, which holds the
// volume's lock and moves the data itself.

import { existsSync } from 'node:fs';
import { findLockFailure, type Lock, lockFile, tryLockDirectory } from '../../../base/lock.ts';
import { logInfo, logProblems } from '../../../base/log.ts';
import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { beginUninterruptibleWork } from '../../../base/signals.ts';
import { parseOptionValues, type RawOptions } from '../../../settings/cli/option-values.ts';
import type { Settings } from '../../../settings/resolve.ts';
import {
  cancelRestore,
  findRestoreExpiryReason,
  finishRestore,
  isRestorePending,
} from '../../../volume/changes/staged-restore.ts';
import { lockPath, restoreLockPath } from '../../../volume/paths.ts';
import { requestExpired } from '../../../volume/records/expiry.ts';
import type { DataDirs } from '../../../volume/volume.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';
import { scratchDirectory } from '../archive/extract.ts';
import { type Backup, readBackup } from '../archive/read.ts';
import { failOnRead, openSource, type Source } from '../archive/source.ts';
import { findDataWarnings, findStaleWarnings, findTruncatedLogs } from '../check.ts';
import { formatContents } from '../contents.ts';
import { formatPoint } from '../format.ts';
import { findMaxBuffer } from '../max-buffer.ts';
import { restoreSpec } from '../options.ts';
import { fileMissing, rejection } from '../problems.ts';
import { cancelPendingRestore } from './cancel.ts';
import { approveRestore } from './confirm.ts';
import { chooseEpochAbove } from './epoch.ts';
import { directoryInUse, rejectOtherServer, serverUndetectable } from './in-use.ts';
import { clientAdvice, clientAdviceAtStartup, formatNextSteps } from './next-steps.ts';
import { becomeVolumeOwner } from './owner.ts';
import { loadRestoreState, type Target } from './point.ts';
import { flagWithFile, restoreInProgress } from './problems.ts';
import { lockForSalvage, openSalvage } from './salvage.ts';
import { type RestoreDestination, stageRestore } from './stage.ts';

const { name } = restoreSpec;
const flagsThatNeedFile = ['to-zxid', 'to-time', 'dry-run', 'replace-ensemble', 'lost', 'expire-after'];

export async function runRestore(
  path: string | undefined,
  options: RawOptions,
  destination: RestoreDestination,
): Promise<void> {
  for (const flag of ['cancel', 'salvage'] as const)
    if (options.has(flag) && path !== undefined)
      throw new OperationalError(exitCodes.usage, flagWithFile(`--${flag}`, path));
  if (options.has('cancel')) {
    prepareAndLockOutOtherRestores(destination);
    return cancelPendingRestore(destination);
  }
  if (options.has('salvage')) return salvage(options, destination);
  const target = parseTarget(options);
  if (path === undefined) return resumePendingRestore(options, destination);
  const timeMs = target && 'timeMs' in target ? target.timeMs : undefined;
  const request = { timeMs, isForStartup: options.has('for-startup') };
  const source = await openSource(path, request).catch((error: unknown): Source => {
    // A failure of the store is irrelevant if --if-empty skips the backup.
    if (options.has('if-empty')) return { path, entries: failOnRead(error) };
    throw error;
  });
  if (options.has('dry-run')) return dryRun(source, target, options, destination);
  prepareAndLockOutOtherRestores(destination);
  return restore(source, target, options, destination);
}

async function salvage(options: RawOptions, destination: RestoreDestination): Promise<void> {
  if (options.has('dry-run')) {
    const { source, target } = openSalvage(destination.dirs);
    return dryRun(source, target, options, destination);
  }
  prepareAndLockOutOtherRestores(destination);
  const lock = await lockForSalvage(destination);
  const { source, target } = openSalvage(destination.dirs);
  // `lockForSalvage` rejects a running server, so a busy lock belongs to a startup that is on hold. `applyPendingRestore` tries
  // that lock again after staging, and leaves the restore pending if it is still busy.
  const heldLock = lock.kind === 'busy' ? undefined : lock;
  return restore(source, target, options, destination, heldLock);
}

function parseTarget(options: RawOptions): Target | undefined {
  const { 'to-zxid': zxid, 'to-time': timeMs } = parseOptionValues(restoreSpec.options, options);
  if (zxid !== undefined) return { flag: `--to-zxid=${options.get('to-zxid')}`, zxid };
  return timeMs === undefined ? undefined : { flag: `--to-time=${options.get('to-time')}`, timeMs };
}

async function restore(
  source: Source,
  target: Target | undefined,
  options: RawOptions,
  destination: RestoreDestination,
  heldLock?: Lock,
): Promise<void> {
  const { dirs, surveyPeers } = destination;
  // This throws if a safety check fails, and returns undefined if --if-empty skips the backup.
  const approval = await approveRestore(options, dirs, surveyPeers);
  if (approval) {
    const { backup, state } = await stageRestore(source, target, approval, destination);
    logProblems(name, checkStaleness(backup, target));
    logResult(backup, 'staged', state, destination.settings);
    logInfo(name, options.has('for-startup') ? clientAdviceAtStartup : clientAdvice);
  }
  // Even if this backup was skipped, an earlier run's restore may still be pending.
  if (isRestorePending(dirs) && !options.has('for-startup')) await applyPendingRestore(dirs, heldLock);
  // There is a request only with --replace-ensemble or --lost, which require steps on the other members.
  if (approval?.request)
    logInfo(name, formatNextSteps(approval.request, approval.peers, destination.ensemble));
}

/** Without a file, the command applies the restore that an earlier run has staged. */
async function resumePendingRestore(options: RawOptions, destination: RestoreDestination): Promise<void> {
  const { dirs } = destination;
  if (flagsThatNeedFile.some((flag) => options.has(flag)) || !isRestorePending(dirs))
    throw new OperationalError(exitCodes.usage, fileMissing(name));
  prepareAndLockOutOtherRestores(destination);
  // Check again, because another zk-restore may have applied or canceled the restore before this one took the lock.
  if (isRestorePending(dirs) && !options.has('for-startup')) await applyPendingRestore(dirs);
}

async function dryRun(
  source: Source,
  target: Target | undefined,
  options: RawOptions,
  { dirs, otherVolume, settings, surveyPeers }: RestoreDestination,
): Promise<void> {
  // The files are extracted only if there is a target, because the search for it reads them a second time.
  using scratch = target && scratchDirectory();
  const backup = await readBackup(source, scratch && { snapshot: scratch.path, log: scratch.path });
  const state = loadRestoreState(backup, target);
  const isTruncated = findTruncatedLogs(state.logs, state.snapshot?.zxid).length > 0;
  const staleWarnings = checkStaleness(backup, target);
  logProblems(name, staleWarnings);
  // With a target, `whole` would claim that the backup has every write up to that point.
  const completeness = target && staleWarnings.length > 0 ? 'intact' : 'whole';
  const integrity = isTruncated ? 'truncated' : completeness;
  // A salvage reads only up to the first loss, so the integrity of that part says nothing about the volume.
  logResult(backup, options.has('salvage') ? 'salvageable' : integrity, state, settings);
  // This precedes the approval, because the first dry run of a procedure ends with `restore-over-data`.
  warnIfLockingFails(dirs);
  const approval = await approveRestore(options, dirs, surveyPeers);
  if (approval) rejectOtherServer(dirs, otherVolume);
  // The epoch is not needed here, but a real restore fails if it would exceed the maximum, so the dry run must fail too.
  if (approval) chooseEpochAbove(backup, dirs, approval.peers);
}

/** Even a member that was not serving has every write up to its last transaction, so an earlier target is not affected. */
function checkStaleness({ path, manifest }: Backup, target: Target | undefined): readonly Problem[] {
  const lastWriteMs = Date.parse(manifest?.last.time ?? '');
  const isCovered = target !== undefined && (!('timeMs' in target) || target.timeMs < lastWriteMs);
  return isCovered ? [] : findStaleWarnings(path, manifest);
}

function warnIfLockingFails({ dataDir }: DataDirs): void {
  const path = lockPath(dataDir);
  // A dry run must not create the lock file.
  const failure = findLockFailure(existsSync(path) ? path : `${dataDir}/.`);
  if (failure) logProblems(name, [serverUndetectable(path, failure)]);
}

/** Continues as the server's user, who must own the data, and locks out a second zk-restore. */
function prepareAndLockOutOtherRestores({ dirs, otherVolume, settings }: RestoreDestination): void {
  // The server's user and root can each see processes that the other cannot, so both look for a server.
  if (process.getuid?.() === 0) rejectOtherServer(dirs, otherVolume);
  becomeVolumeOwner(dirs, settings);
  const path = restoreLockPath(dirs.dataDir);
  const lock = lockFile(path);
  if (lock.kind === 'busy') throw rejection(restoreInProgress(path, lock.holder));
  rejectOtherServer(dirs, otherVolume);
}

/** Moves the staged data into place, unless the restore has expired or a running server holds the volume's lock. */
async function applyPendingRestore(dirs: DataDirs, heldLock?: Lock): Promise<void> {
  const { dataDir } = dirs;
  const lock = heldLock ?? lockFile(lockPath(dataDir));
  const expiryReason = findRestoreExpiryReason(dirs);
  await beginUninterruptibleWork('the restore');
  if (expiryReason !== undefined) {
    cancelRestore(dirs);
    logProblems(name, [requestExpired(dataDir, 'restore', expiryReason)]);
  } else if (lock.kind === 'busy') {
    logInfo(
      name,
      `${dataDir}: in use by ${lock.holder}; a server that is waiting in startup or on hold applies the restore now; otherwise, the restore is pending until this server restarts (to discard it, run zk-restore --cancel)`,
    );
  } else {
    // A server may have started while the backup was staged.
    if (!tryLockDirectory(dirs.dataLogDir)) throw directoryInUse(dirs.dataLogDir);
    if (lock.kind !== 'acquired') logProblems(name, [serverUndetectable(lockPath(dataDir), lock)]);
    finishRestore(dirs);
    logInfo(name, `${dataDir}: restored; start the server`);
  }
}

function logResult(
  { path, contents }: Backup,
  result: 'whole' | 'intact' | 'truncated' | 'salvageable' | 'staged',
  state: DataState,
  settings: Settings,
): void {
  logProblems(name, findDataWarnings(path, state, findMaxBuffer(settings)));
  const summary = `${formatContents(state, contents.count(state))} up to ${formatPoint(state.last)}`;
  logInfo(name, `${path}: ${result}: ${summary}`);
}
