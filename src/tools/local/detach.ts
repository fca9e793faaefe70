// Implements --detach: runs zk-local again in a new session, and waits for it to report over IPC that it is ready.

import { spawn } from 'node:child_process';
import { exitCodes } from '../../base/problem.ts';
import { writeStderr } from '../../base/streams.ts';
import type { EnsembleDocument } from './document.ts';
import { exitCodeForSignal } from './shutdown.ts';

/** True in the background process that `startDetached` spawns, which is recognized by its IPC channel. */
export function isDetachedProcess(): boolean {
  return process.send !== undefined;
}

/**
 * Returns a function that sends the description of the ready ensemble to the waiting parent. Calls `onAbandoned` if the
 * parent exits first, because the user would never learn about the running ensemble. Does nothing without --detach.
 */
export function watchParent(onAbandoned: () => void): (ensemble: EnsembleDocument) => void {
  // The parent may have exited already, for example while ZooKeeper was being downloaded.
  if (isDetachedProcess() && !process.connected) onAbandoned();
  process.once('disconnect', onAbandoned);
  return (ensemble) => {
    process.off('disconnect', onAbandoned);
    process.send?.(ensemble, (error: Error | null) => error && onAbandoned());
  };
}

/** Resolves when the ensemble is ready or the background process exits. Forwards its stderr until then. */
export async function startDetached(
  argv: readonly string[],
): Promise<{ readonly exitCode: number; readonly ensemble?: EnsembleDocument }> {
  const [, program = ''] = process.argv;
  const child = spawn(process.execPath, [program, ...argv], {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  child.stderr?.on('data', (data) => writeStderr(String(data)));
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => void child.kill(signal));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('message', (message) => {
      child.disconnect();
      child.stderr?.destroy();
      child.unref();
      resolve({ exitCode: exitCodes.done, ensemble: message as EnsembleDocument });
    });
    // Wait for `close` rather than `exit`, so that all of the child's stderr has been forwarded.
    child.once('close', (code, signal) =>
      resolve({ exitCode: signal === null ? (code ?? 0) : exitCodeForSignal(signal) }),
    );
  });
}
