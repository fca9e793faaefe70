// Startup stage: applies a pending restore. zk-restore has unpacked that backup on the volume while the server was running.

import { spawnSync } from 'node:child_process';
import { logInfo } from '../base/log.ts';
import { exitCodes, OperationalError } from '../base/problem.ts';
import { toolkitCommand } from '../base/toolkit-command.ts';
import type { Server } from '../server/server.ts';
import { forwardingEnvironment } from '../settings/cli/used-settings.ts';
import type { StartupProcess } from './startup-process.ts';

/**
 * Returns true if the volume has changed, so that the server must be loaded again.
 *
 * zk-restore does the work in a child process and needs the volume's lock, so it must run before this process takes
 * that lock. If a restore is still pending afterward, validation reports it.
 * @throws {OperationalError} with the exit code of zk-restore, which has logged its own problems
 */
export function applyPendingRestore(startup: StartupProcess, { volume, startsServer }: Server): boolean {
  if (!volume.hasPendingRestore || !startsServer) return false;
  if (startup.hasAcquiredVolume || startup.hasRunRestore) return false;
  startup.hasRunRestore = true;
  const { status, signal } = spawnSync(toolkitCommand('zk-restore'), startup.flags, {
    env: { ...process.env, ...forwardingEnvironment },
    stdio: 'inherit',
  });
  if (signal)
    logInfo(
      startup.program,
      `zk-restore was killed by ${signal}; restart this server to continue the restore`,
    );
  if (status !== exitCodes.done) throw new OperationalError(status ?? exitCodes.bug, []);
  return true;
}
