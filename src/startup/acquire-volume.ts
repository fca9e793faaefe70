// Startup stage: creates the directories, drops root privileges and locks the volume.

import { chooseGuard } from '../config/jvm/guard.ts';
import { checkWritable } from '../volume/ownership.ts';
import type { StartupProcess } from './startup-process.ts';
import type { Validated } from './validate.ts';

/** The directories exist, and this process runs as the server's user. */
export interface Acquired extends Validated {
  /** Locked until this process exits; undefined if the volume is not locked. */
  readonly lockFile: string | undefined;
}

/** @throws {OperationalError} if another server holds the volume's lock */
export function acquireVolume(startup: StartupProcess, validated: Validated): Acquired {
  const { server, plan } = validated;
  startup.acquireVolume(server, plan.directories);
  const { lockFile } = startup;
  const isGuarded = chooseGuard(server, server.ensemble).directory !== undefined;
  // These warnings are not part of validation, so ZK_STRICT does not turn them into an outage. Their fix is a chown,
  // which would stop a server that is running as another user.
  if (!startup.hasSkippedChown)
    startup.logOnce(checkWritable(server.settings.values, { isGuarded, isLocked: lockFile !== undefined }));
  return { ...validated, lockFile };
}
