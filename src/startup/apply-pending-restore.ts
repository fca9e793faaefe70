// Applies a restore that zk-restore staged while the server was running.

import { spawnSync } from 'node:child_process';
import { exitCodes, OperationalError } from '../base/problem.ts';
import { toolkitCommand } from '../base/toolkit-command.ts';
import type { Server } from '../server/server.ts';
import type { StartupProcess } from './startup-process.ts';

/**
 * Returns true if the server must be loaded again. zk-restore holds the volume's lock until its process exits, so it runs as
 * a child, and only before this process has taken that lock. Validation reports a restore that is still pending afterward.
 * @throws {OperationalError} with the exit code of zk-restore, which has logged its own problems
 */
export function applyPendingRestore(startup: StartupProcess, { volume, startsServer }: Server): boolean {
  if (!volume.hasPendingRestore || !startsServer) return false;
  if (startup.hasAcquiredVolume || startup.hasRunRestore) return false;
  startup.hasRunRestore = true;
  const { status } = spawnSync(toolkitCommand('zk-restore'), startup.flags, { stdio: 'inherit' });
  if (status !== exitCodes.done) throw new OperationalError(status ?? exitCodes.bug, []);
  return true;
}
