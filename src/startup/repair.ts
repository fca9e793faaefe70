// Startup stage: performs the repair that choose-repair.ts has chosen. Each call performs one repair, after which the
// pipeline reads the volume again.

import { removeFile } from '../base/files.ts';
import { logInfo, logProblems } from '../base/log.ts';
import { OperationalError, type Problem } from '../base/problem.ts';
import { exitCodeForErrors, selectErrors } from '../server/report.ts';
import { hasEnsemble, type MemberServer, type Server } from '../server/server.ts';
import { hasConfigurationErrors } from '../server/validate.ts';
import { formatStamp, moveAside, moveDurably, setDataAside } from '../volume/changes/set-aside.ts';
import { undoRestore } from '../volume/changes/undo-restore.ts';
import { setUnusedLogAside } from '../volume/changes/unused-logs.ts';
import { requestExpired } from '../volume/records/expiry.ts';
import { removeResyncRequest } from '../volume/records/resync-request.ts';
import { chooseRepair, type Repair } from './choose-repair.ts';
import type { ResyncRequest } from './decision/resync.ts';
import { checkAutomaticResync, checkRequestedResync } from './resync.ts';
import type { StartupProcess } from './startup-process.ts';

/**
 * Returns true if the volume must be read again.
 * @throws {OperationalError} if the server cannot run on the volume and no repair is safe
 */
export async function repairVolume(startup: StartupProcess, server: Server): Promise<boolean> {
  if (!hasEnsemble(server)) return false;
  // The files of a pending restore may be half moved. Validation reports the restore later.
  if (server.volume.hasPendingRestore) return false;
  const repair = chooseRepair(server);
  if (repair === undefined) return false;
  // Invalid settings may name the wrong directories. Validation reports the errors later.
  if (hasConfigurationErrors(server)) return false;
  if (!startup.hasAcquiredVolume) {
    // The volume was inspected without its lock, while another server may have been writing to it. Lock it and start over.
    startup.acquireVolume(server);
    return true;
  }
  switch (repair.kind) {
    case 'report-problems':
      throwErrorsOrLog(startup, repair.problems);
      return false;
    case 'resync-corrupt-data':
      return resyncCorruptData(startup, server, repair.problems);
    case 'resync-on-request':
      return resyncOnRequest(startup, server, repair.problems, repair.request);
    default:
      changeFiles(startup.program, server, repair);
      return true;
  }
}

/** The repairs that need no peer, and always change the volume. */
type LocalRepair = Exclude<Repair, { kind: 'report-problems' | 'resync-corrupt-data' | 'resync-on-request' }>;

function changeFiles(program: string, server: MemberServer, repair: LocalRepair): void {
  const { values } = server.settings;
  switch (repair.kind) {
    case 'undo-restore':
      undoRestore(values);
      logInfo(program, 'moved the data from before the restore back into place');
      break;
    case 'remove-temporary-snapshots':
      for (const path of repair.paths) removeFile(path);
      logInfo(program, `removed the snapshots of interrupted syncs: ${repair.paths.join(', ')}`);
      break;
    case 'keep-temporary-snapshot':
      moveDurably(repair.path, repair.target);
      logInfo(
        program,
        `renamed ${repair.path} to ${repair.target}, because the transaction logs continue from it`,
      );
      break;
    case 'set-leftover-aside': {
      const { kind, path } = repair.file;
      const target = moveAside(
        path,
        formatStamp(server.time),
        kind === 'log' ? values.dataLogDir : values.dataDir,
      );
      logInfo(program, `moved ${path}, which ZooKeeper would load but does not need, to ${target}`);
      break;
    }
    case 'purge':
      for (const { path } of repair.files) removeFile(path);
      logInfo(
        program,
        `the volume is low on space: purged ${repair.files.length} old snapshots and transaction logs`,
      );
      break;
    case 'finish-interrupted-resync':
      setDataAside(program, server, server.ensemble.myId, 'completing an interrupted resync');
      break;
    case 'force-resync':
      setDataAside(program, server, server.ensemble.myId, 'zk-member resync requested it');
      break;
    case 'drop-expired-resync':
      removeResyncRequest(values);
      logProblems(program, [requestExpired(values.dataDir, 'forced resync', repair.reason)]);
      break;
    case 'set-unused-log-aside':
      logProblems(program, [setUnusedLogAside(values, server.volume, repair.log, server.time)]);
      break;
    default:
      repair satisfies never;
  }
}

/** Returns true if the data was set aside. */
async function resyncCorruptData(
  startup: StartupProcess,
  server: MemberServer,
  problems: readonly Problem[],
): Promise<boolean> {
  const objection = await checkAutomaticResync(server);
  if (objection) {
    throwErrorsOrLog(startup, problems, objection);
    return false;
  }
  const reason = problems.map(({ id, message }) => `[${id}] ${message}`).join('; ');
  setDataAside(startup.program, server, server.ensemble.myId, reason);
  return true;
}

/** Returns true if the data was set aside. */
async function resyncOnRequest(
  startup: StartupProcess,
  server: MemberServer,
  problems: readonly Problem[],
  request: ResyncRequest,
): Promise<boolean> {
  const objection = await checkRequestedResync(server, request);
  if (objection) {
    throwErrorsOrLog(startup, problems, objection);
    // Nothing was thrown, so the volume has no errors. The server starts with its data, because the ensemble may need its vote.
    removeResyncRequest(server.settings.values);
    logInfo(startup.program, `dropping the resync request: ${objection.message}`);
    return false;
  }
  setDataAside(startup.program, server, server.ensemble.myId, 'zk-member resync requested it');
  return true;
}

/** @param resyncObjection why a resync cannot repair the errors; thrown along with them */
function throwErrorsOrLog(
  startup: StartupProcess,
  problems: readonly Problem[],
  resyncObjection?: Problem,
): void {
  const errors = selectErrors(problems);
  if (errors.length > 0)
    throw new OperationalError(exitCodeForErrors(errors), errors.concat(resyncObjection ?? []));
  startup.logOnce(problems);
}
