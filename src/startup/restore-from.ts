// Restores the backup that ZK_RESTORE_FROM names onto this server's empty volume, once decision/restore-from.ts has chosen
// this server. zk-restore runs as a child process and stages the backup: it unpacks it alongside the data directories.
// This process holds the volume lock, so it then moves the files into place.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { ignoreErrors } from '../base/files.ts';
import { logInfo, logProblems, problemText } from '../base/log.ts';
import { deadlineAfter, poll } from '../base/poll.ts';
import { exitCodes, OperationalError, type Problem } from '../base/problem.ts';
import { deferCleanup } from '../base/signals.ts';
import { toolkitCommand } from '../base/toolkit-command.ts';
import { buildRestoreEnvironment } from '../server/restore-environment.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import { finishRestore, isRestorePending } from '../volume/changes/staged-restore.ts';
import { buildHello, encodeHello } from './peers/hello.ts';
import type { Listener } from './peers/listener.ts';
import { createPeerIo, holdAddress } from './survey.ts';
import { buildSurveyInput } from './survey-input.ts';

const minRetryDelayMs = 10_000;
const maxRetryDelayMs = 300_000;

/**
 * Tries once to restore the backup. After a failure, logs the reason and pauses. The caller must then rerun the startup
 * pipeline, whatever the result, so that the peers are queried again before any retry.
 * @param flags the server's command-line flags, from which zk-restore resolves the same settings
 */
export async function restoreBackup(
  program: string,
  server: MemberServer,
  flags: readonly string[],
): Promise<void> {
  const { settings } = server;
  const { values } = settings;
  let failure: Problem | undefined;
  const listener = await answerProbesAndPeers(server, () => (failure ? problemText(program, failure) : ''));
  try {
    logInfo(program, `every member has an empty volume; restoring ${values.restoreFrom}`);
    const startMs = performance.now();
    const stagingError = await stageBackup(settings, flags);
    if (stagingError === undefined) return finishRestore(values);

    failure = restoreFromFailed(settings, stagingError);
    logProblems(program, [failure]);
    // The pause grows with the duration of the attempt, so that a large, corrupt backup is not downloaded constantly.
    const attemptMs = performance.now() - startMs;
    const delayMs = Math.min(minRetryDelayMs + 3 * attemptMs, maxRetryDelayMs);
    // An operator can end the pause by running zk-restore with another backup.
    await poll(() => isRestorePending(values), { deadlineMs: deadlineAfter(delayMs), intervalMs: 500 });
  } finally {
    await listener.close();
  }
}

/** Keeps the liveness probe passing during a long download, and shows the peers that this volume is still empty. */
async function answerProbesAndPeers(server: MemberServer, reason: () => string): Promise<Listener> {
  const input = buildSurveyInput(server);
  const hello = encodeHello(buildHello(input, { ...input.self, content: 'empty' }));
  const { listen } = await createPeerIo(server);
  return listen(server.settings.values.clientPort, holdAddress(server), () => hello, {
    holdReason: reason,
  });
}

/** Runs zk-restore. Returns a summary of its error, or undefined if it has staged the backup. */
async function stageBackup({ values }: Settings, flags: readonly string[]): Promise<string | undefined> {
  const target =
    values.restoreToTime === undefined ? [] : [`--to-time=${new Date(values.restoreToTime).toISOString()}`];
  const args = [...flags, '--for-startup', ...target, values.restoreFrom ?? ''];
  const child = spawn(toolkitCommand('zk-restore'), args, {
    env: { ...process.env, ...buildRestoreEnvironment(values) },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  // A signal that stops startup must stop the restore too.
  using _ = deferCleanup(() => child.kill());
  const [output] = await Promise.all([child.stdout.toArray(), once(child, 'close')]);
  if (child.exitCode === exitCodes.done) return undefined;
  const error: Problem | undefined = ignoreErrors(() => JSON.parse(Buffer.concat(output).toString()));
  return error
    ? `[${error.id}]: ${error.message}`
    : `zk-restore exited with ${child.exitCode ?? child.signalCode}`;
}

export function restoreFromFailed(settings: Settings, error: string): Problem {
  const subject = displayName(settings, 'restoreFrom');
  const fix = `follow the fix that zk-restore printed in this server's log; to start with no data instead, unset ${subject}`;
  return {
    id: 'restore-from-failed',
    severity: 'error',
    subject,
    message: `${subject} was not restored, so the servers wait and retry: ${error}`,
    fix,
    inPod: {
      fix: `${fix}; delete the pods after you change a value, because a rolling update waits for a ready pod`,
      hasRestartSteps: true,
    },
  };
}

/**
 * For zk-gen-config, which cannot restore a backup.
 * @throws {OperationalError} if the server could otherwise start without the data that the setting asks for
 */
export function rejectRestoreFrom({ settings, volumeState }: Server): void {
  if (settings.values.restoreFrom === undefined || volumeState.content !== 'empty') return;
  const subject = displayName(settings, 'restoreFrom');
  throw new OperationalError(exitCodes.configuration, {
    id: 'restore-from-needs-entrypoint',
    severity: 'error',
    subject,
    message: `${subject} needs zk-entrypoint: zk-gen-config does not restore backups`,
    fix: `start the server with zk-entrypoint, or unset ${subject} and run zk-restore`,
  });
}
