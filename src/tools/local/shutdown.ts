// Tracks whether and why a local ensemble should shut down. Only the first reason counts.
import { constants } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { exitCodes, OperationalError, type Problem } from '../../base/problem.ts';

const terminationSignals = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM'] as const;
const ownSignalDelayMs = 1_000;

type ShutdownReason =
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals }
  | { readonly kind: 'failure'; readonly problem: Problem };

export interface Shutdown {
  /** Requests a shutdown, as if this process had received the signal. */
  requestAs(signal: NodeJS.Signals): void;
  /** Requests a shutdown because a server failed. */
  requestForFailure(problem: Problem): void;
  /** Calls the listener for every later request. A server failure is reported as SIGTERM. */
  onRequest(listener: (signal: NodeJS.Signals) => void): void;
  /** Resolves when a shutdown is requested, for any reason. */
  readonly requested: Promise<void>;
  /** @throws {OperationalError} if a server failure requested the shutdown */
  throwIfServerFailed(): void;
  /** Returns the signal that requested the shutdown, if one did. */
  receivedSignal(): NodeJS.Signals | undefined;
}

/** Installs handlers for the termination signals, so that they request a shutdown instead of killing this process. */
export function watchForShutdown(): Shutdown {
  const requested = Promise.withResolvers<void>();
  let firstReason: ShutdownReason | undefined;
  let listener: ((signal: NodeJS.Signals) => void) | undefined;

  function request(reason: ShutdownReason): void {
    firstReason ??= reason;
    requested.resolve();
    listener?.(reason.kind === 'signal' ? reason.signal : 'SIGTERM');
  }

  for (const signal of terminationSignals) process.on(signal, () => request({ kind: 'signal', signal }));

  return {
    requestAs: (signal) => request({ kind: 'signal', signal }),
    requestForFailure: (problem) => request({ kind: 'failure', problem }),
    onRequest(newListener) {
      listener = newListener;
    },
    requested: requested.promise,
    throwIfServerFailed() {
      if (firstReason?.kind === 'failure')
        throw new OperationalError(exitCodes.unavailable, firstReason.problem);
    },
    receivedSignal: () => (firstReason?.kind === 'signal' ? firstReason.signal : undefined),
  };
}

/**
 * A signal to the process group, such as Ctrl-C, also ends children, and Node can report their exit before that signal.
 * Await this before treating a child's exit as a failure, so that the signal becomes the reason for the shutdown.
 */
export async function waitForOwnSignal(childSignal: NodeJS.Signals | undefined): Promise<void> {
  if (terminationSignals.some((signal) => signal === childSignal)) await setTimeout(ownSignalDelayMs);
}

/** Returns the exit code that a shell reports for a process that the signal terminated. */
export function exitCodeForSignal(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
