// Implements ZK_HOLD_ON_VOLUME_ERROR. After a volume error, the container stays running but unready, so that an operator
// can run the printed fix in it. Startup tries again every few seconds, and continues once the error is gone.

import { logInfo, logProblems } from '../base/log.ts';
import { deadlineAfter, poll } from '../base/poll.ts';
import { errorCode, OperationalError } from '../base/problem.ts';
import { adviseOnRollout, formatWithAdvice } from '../base/rollout.ts';
import { writeStartupDirs } from '../server/runtime-files.ts';
import { hasEnsemble, type MemberServer, type Server } from '../server/server.ts';
import { hasConfigurationErrors } from '../server/validate.ts';
import { isRestorePending } from '../volume/changes/staged-restore.ts';
import { justifyHold } from '../volume/problems.ts';
import { readResyncRequest } from '../volume/records/resync-request.ts';
import type { Listener } from './peers/listener.ts';
import type { StartupProcess } from './startup-process.ts';
import { createPeerIo, holdAddress } from './survey.ts';

const retryIntervalMs = 5_000;
const logIntervalMs = 60_000;

export class VolumeErrorHold {
  readonly #startup: StartupProcess;
  #listener: Listener | undefined;
  #reason = '';
  #nextLogMs = 0;

  constructor(startup: StartupProcess) {
    this.#startup = startup;
  }

  /** Holds after a volume error, and returns when startup should try again. Rethrows any other error. */
  async waitOrRethrow(error: unknown, server: Server): Promise<void> {
    const mayHold =
      server.settings.values.holdOnVolumeError && error instanceof OperationalError && hasEnsemble(server);
    if (!mayHold || !isFixableVolumeError(error, server)) {
      await this.freeClientPort();
      throw error;
    }
    // Startup may have failed before it dropped root privileges and locked the volume. The hold needs both.
    this.#startup.acquireVolume(server);
    if (!server.customConfig) writeStartupDirs(server.settings);
    this.#updateReason(error, server);
    await this.#listenOnClientPort(server);
    await pauseUntilRetry(server);
  }

  async freeClientPort(): Promise<void> {
    await this.#listener?.close();
    this.#listener = undefined;
  }

  /** Logs the reason for the hold if it has changed, and otherwise once a minute. */
  #updateReason({ problems }: OperationalError, { host }: Server): void {
    const { program } = this.#startup;
    const advice = adviseOnRollout(problems, host.isPod);
    const reason = formatWithAdvice(program, problems, host.isPod);
    // Ignore digits, because the sizes in a message can change with every attempt.
    const isSameReason = reason.replace(/\d/g, '') === this.#reason.replace(/\d/g, '');
    this.#reason = reason;
    if (isSameReason && performance.now() < this.#nextLogMs) return;
    this.#nextLogMs = deadlineAfter(logIntervalMs);
    logProblems(program, problems);
    logInfo(
      program,
      'startup is on hold: run the fix in this container, and startup continues automatically',
    );
    if (advice) logInfo(program, advice);
  }

  /** Tells probes and peers why this server is on hold. */
  async #listenOnClientPort(server: MemberServer): Promise<void> {
    // A peer's hello gets no reply, because the peers' decisions must not rely on a volume with an error.
    const ignoreHello = () => undefined;
    const { listen } = await createPeerIo(server);
    const { clientPort } = server.settings.values;
    this.#listener ??= await listen(clientPort, holdAddress(server), ignoreHello, {
      holdReason: () => this.#reason,
    });
  }
}

/** A new request from `zk-member resync` or zk-restore ends the pause early. */
async function pauseUntilRetry({ settings: { values } }: Server): Promise<void> {
  const readRequest = () => JSON.stringify([readResyncRequest(values), isRestorePending(values)]);
  const initialRequest = readRequest();
  const deadlineMs = deadlineAfter(retryIntervalMs);
  await poll(() => readRequest() !== initialRequest, { deadlineMs, intervalMs: 250 });
}

/** True if the error concerns the volume, and an operator can fix it without replacing the container. */
export function isFixableVolumeError({ problems, cause }: OperationalError, server: MemberServer): boolean {
  if (hasConfigurationErrors(server)) return false;
  // A write can fail even though the volume showed free space, for example because of a quota.
  const isOutOfSpace = ['ENOSPC', 'EDQUOT'].includes(errorCode(cause));
  if (isOutOfSpace) return problems.some(({ subject }) => isOnVolume(subject, server));
  return justifyHold(problems);
}

function isOnVolume(path: string, { settings: { values } }: Server): boolean {
  return path.startsWith(`${values.dataDir}/`) || path.startsWith(`${values.dataLogDir}/`);
}
