// Startup stage: applies a pending restore. zk-restore has unpacked that backup on the volume while a server had the lock:
// either an earlier process, or this one while it was waiting or on hold.

import { spawnSync } from 'node:child_process';
import { lockFile } from '../base/lock.ts';
import { logInfo, logProblems } from '../base/log.ts';
import { deadlineAfter, poll } from '../base/poll.ts';
import { exitCodes, OperationalError } from '../base/problem.ts';
import { toolkitCommand } from '../base/toolkit-command.ts';
import { reloadRestoredServer } from '../server/load.ts';
import { buildRestoreEnvironment } from '../server/restore-environment.ts';
import type { Server } from '../server/server.ts';
import {
  cancelRestore,
  findRestoreExpiryReason,
  finishRestore,
  isRestorePending,
} from '../volume/changes/staged-restore.ts';
import { hasLogWriter } from '../volume/log-writer.ts';
import { restoreLockPath } from '../volume/paths.ts';
import { requestExpired } from '../volume/records/expiry.ts';
import { type DataDirs, distinctDirs } from '../volume/volume.ts';
import type { StartupProcess } from './startup-process.ts';

/** Once a restore is pending, zk-restore only prints its result and exits. */
const restoreLockTimeoutMs = 60_000;

interface RestoreContext {
  readonly startup: StartupProcess;
  readonly load: () => Server;
}

/**
 * Returns the server for the next pass, or undefined if the volume is unchanged. If a restore is still pending afterward,
 * validation reports it.
 */
export async function applyPendingRestore(
  { startup, load }: RestoreContext,
  server: Server,
): Promise<Server | undefined> {
  if (!server.volume.hasPendingRestore) return undefined;
  if (startup.lockFile !== undefined) {
    const isSettled = await applyOnLockedVolume(startup.program, server.settings.values);
    return isSettled ? reloadRestoredServer(server) : undefined;
  }
  if (!server.startsServer || startup.hasAcquiredVolume || startup.hasRunRestore) return undefined;
  runRestoreCommand(startup, server.settings.values);
  return load();
}

/**
 * True if the pass failed because a restore became pending while it ran. The next pass applies that restore. Exiting instead
 * would end the container, and so kill the zk-restore that an operator has run in it.
 * @param server as loaded before the pass
 */
export function isInterruptedByRestore(error: unknown, { volume }: Server): boolean {
  if (volume.hasPendingRestore || !(error instanceof OperationalError)) return false;
  return error.problems.some(({ id }) => id === 'restore-not-finished');
}

/**
 * zk-restore needs the volume's lock, so it must run before this process takes that lock.
 * @throws {OperationalError} with the exit code of zk-restore, which has logged its own problems
 */
function runRestoreCommand(startup: StartupProcess, dirs: DataDirs): void {
  startup.hasRunRestore = true;
  const { status, signal } = spawnSync(toolkitCommand('zk-restore'), startup.flags, {
    env: { ...process.env, ...buildRestoreEnvironment(dirs) },
    stdio: 'inherit',
  });
  if (signal)
    logInfo(
      startup.program,
      `zk-restore was killed by ${signal}; restart this server to continue the restore`,
    );
  if (status !== exitCodes.done) throw new OperationalError(status ?? exitCodes.bug, []);
}

/** Returns false if the restore is still pending. Holding zk-restore's lock keeps `--cancel` from deleting files as they move. */
async function applyOnLockedVolume(program: string, dirs: DataDirs): Promise<boolean> {
  const { dataDir } = dirs;
  const tryLock = () => {
    const lock = lockFile(restoreLockPath(dataDir));
    return lock.kind === 'busy' ? undefined : lock;
  };
  let lock = tryLock();
  if (!lock) {
    logInfo(program, `${dataDir}: waiting for zk-restore to exit`);
    lock = await poll(tryLock, { deadlineMs: deadlineAfter(restoreLockTimeoutMs), intervalMs: 100 });
  }
  if (lock?.kind !== 'acquired') return false;
  try {
    // The command that had the lock may have canceled the restore.
    if (!isRestorePending(dirs)) return true;
    // The volume's lock does not exclude a server that zk-entrypoint did not start.
    if (distinctDirs(dirs).some(hasLogWriter)) return false;
    const expiryReason = findRestoreExpiryReason(dirs);
    if (expiryReason === undefined) {
      finishRestore(dirs);
      logInfo(program, `${dataDir}: restored; startup continues`);
    } else {
      cancelRestore(dirs);
      logProblems(program, [requestExpired(dataDir, 'restore', expiryReason)]);
    }
    return true;
  } finally {
    lock.release();
  }
}
