// Startup stage: creates the directories, drops root privileges and locks the volume.

import type { StartupProcess } from './startup-process.ts';
import type { Validated } from './validate.ts';

/** The directories exist, and this process runs as the server's user. */
export interface Acquired extends Validated {
  /** Locked until this process exits; undefined if the volume is not locked. */
  readonly lockFile: string | undefined;
}

/** @throws {OperationalError} if another server holds the volume's lock */
export function acquireVolume(startup: StartupProcess, validated: Validated): Acquired {
  startup.acquireVolume(validated.server, validated.plan.directories);
  return { ...validated, lockFile: startup.lockFile };
}
