// The steps of zk-restore: check the volume, stage the backup, record the order, and apply it if no server is running.
import type { Ensemble } from '../../ensemble/ensemble.ts';
import { OperationalError, type Problem, status } from '../../problem.ts';
import type { Settings } from '../../settings/resolve.ts';
import { dropPrivileges, findAccount } from '../../system/accounts.ts';
import { makeFolder } from '../../system/folders.ts';
import { lockFile } from '../../system/lock.ts';
import { logInfo, logProblems } from '../../system/log.ts';
import { historyOfRestored } from '../../volume/history.ts';
import { lockPath } from '../../volume/lock.ts';
import { type DataState, loadState } from '../../zookeeper/data/state.ts';
import { epochOf, zxidText } from '../../zookeeper/data/zxid.ts';
import { deferCleanup, scratchDirectory } from '../archive/extract.ts';
import { type Backup, readBackup } from '../archive/read.ts';
import { openSource, type Source } from '../archive/source.ts';
import { type Options, parseTime, parseZxid, zxidPattern } from '../arguments.ts';
import { warningsOf } from '../check.ts';
import { eachOf, type Folders } from '../folders.ts';
import { fileMissing } from '../problems.ts';
import { restoreProgram } from '../programs.ts';
import { stateText } from '../summary.ts';
import { restoreEpoch } from './epoch.ts';
import { epochsOn, lastZxidOn } from './existing.ts';
import {
  cancelRestore,
  finishRestore,
  isOrdered,
  isPartlyApplied,
  orderRestore,
  removeStaged,
} from './order.ts';
import { stateAt, type Target } from './point.ts';
import { cancelWithFile, restoreInProgress, restorePending, volumeHasData } from './problems.ts';
import { createStaging, keepOnly, startEpoch } from './stage.ts';

declare const TOOLKIT_VERSION: string;

const { name } = restoreProgram;

export interface Server {
  readonly settings: Settings;
  readonly folders: Folders;
  /** Undefined if the settings do not define one. */
  readonly ensemble: Ensemble | undefined;
}

export async function runRestore(path: string | undefined, options: Options, server: Server): Promise<void> {
  const { folders } = server;
  if (options.has('cancel')) {
    if (path !== undefined) throw new OperationalError(status.usage, cancelWithFile(path));
    return cancel(server);
  }
  const target = targetOf(options);
  // Without arguments, the command applies a pending restore.
  if (path === undefined && (target || options.has('dry-run') || !isOrdered(folders)))
    throw new OperationalError(status.usage, fileMissing(name));
  const source = path === undefined ? undefined : openSource(path);
  if (source && options.has('dry-run')) return dryRun(source, target, options, server);
  acquireVolume(server);
  if (source && shouldRestore(options, server)) await stage(source, target, server);
  if (isOrdered(folders)) apply(folders);
}

function targetOf(options: Options): Target | undefined {
  const [zxid, time] = [options.get('to-zxid'), options.get('to-time')];
  if (zxid !== undefined) return { flag: `--to-zxid=${zxid}`, zxid: parseZxid('--to-zxid', zxid) };
  return time === undefined ? undefined : { flag: `--to-time=${time}`, timeMs: parseTime('--to-time', time) };
}

/** Continues as the server's user, who must own the data, and locks out a second zk-restore. */
function acquireVolume({ folders, settings }: Server): void {
  const account = process.getuid?.() === 0 ? findAccount(settings.values.user) : undefined;
  for (const folder of eachOf(folders)) makeFolder(folder, account);
  if (account) dropPrivileges(account);
  const path = `${folders.dataDir}/zk-restore.lock`;
  const lock = lockFile(path);
  if (lock.kind === 'taken') refuse(restoreInProgress(path, lock.holder));
}

/** False if --if-empty skips the restore. */
function shouldRestore(options: Options, { folders }: Server): boolean {
  const { dataDir } = folders;
  if (isOrdered(folders)) {
    if (!options.has('if-empty')) refuse(restorePending(dataDir, isPartlyApplied(folders)));
    logInfo(name, `${dataDir}: has a pending restore; skipping this backup`);
    return false;
  }
  const last = lastZxidOn(folders);
  if (last === undefined) return true;
  if (options.has('if-empty')) {
    logInfo(name, `${dataDir}: has data up to zxid ${zxidText(last)}; skipping this backup`);
    return false;
  }
  const confirmed = options.get('replace') ?? '';
  if (!zxidPattern.test(confirmed) || BigInt(confirmed) < last) refuse(volumeHasData(dataDir, last));
  return true;
}

async function dryRun(
  source: Source,
  target: Target | undefined,
  options: Options,
  server: Server,
): Promise<void> {
  // Only the search for a target reads the files a second time.
  using scratch = target && scratchDirectory();
  const backup = await readBackup(source, scratch && { snapshot: scratch.path, log: scratch.path });
  report(backup, 'whole', stateAt(backup, target));
  if (shouldRestore(options, server)) await chooseEpoch(backup, server);
}

async function stage(source: Source, target: Target | undefined, server: Server): Promise<void> {
  const { folders, ensemble } = server;
  using _ = deferCleanup(() => {
    if (!isOrdered(folders)) removeStaged(folders);
  });
  const staging = createStaging(folders);
  const backup = await readBackup(source, staging);
  const { manifest, data, epochs } = backup;
  const state = stateAt(backup, target);
  keepOnly(state, data, staging);
  // If the settings do not say, the restored server is assumed to be like the original.
  const isStandalone = ensemble ? ensemble.members.length === 1 : epochs.length === 0;
  startEpoch(await chooseEpoch(backup, server), isStandalone, staging);
  const history = historyOfRestored({
    id: ensemble?.myId ?? (Number(manifest?.id) || 1),
    zookeeper: manifest?.zookeeper ?? null,
    toolkit: TOOLKIT_VERSION,
    time: new Date().toISOString(),
  });
  orderRestore(folders, history);
  report(backup, 'staged', state);
}

async function chooseEpoch({ data, epochs }: Backup, { folders }: Server): Promise<number> {
  return restoreEpoch([epochOf(loadState(data).last.zxid), ...epochs, ...epochsOn(folders)], Date.now());
}

function apply(folders: Folders): void {
  const { dataDir } = folders;
  const lock = lockFile(lockPath(dataDir));
  if (lock.kind === 'taken') {
    logInfo(
      name,
      `${dataDir}: in use by ${lock.holder}; the restore is pending until this server restarts (to discard it, run zk-restore --cancel)`,
    );
    return;
  }
  finishRestore(folders);
  logInfo(name, `${dataDir}: restored; start the server`);
}

function cancel(server: Server): void {
  const { folders } = server;
  acquireVolume(server);
  if (isPartlyApplied(folders)) refuse(restorePending(folders.dataDir, true));
  const result = isOrdered(folders) ? 'canceled the pending restore' : 'no restore is pending';
  cancelRestore(folders);
  logInfo(name, `${folders.dataDir}: ${result}`);
}

function report({ path }: Backup, result: string, state: DataState): void {
  logProblems(name, warningsOf(path, state));
  logInfo(name, `${path}: ${result}: ${stateText(state)}`);
}

function refuse(problem: Problem): never {
  throw new OperationalError(status.configuration, problem);
}
