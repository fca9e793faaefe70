// Decides what SIGHUP, SIGINT and SIGTERM do to a command that writes. Before the command's commit point, a signal stops it
// with nothing changed. After that point, the command either finishes or stops in a state that a rerun continues from.
//
// Node runs a signal handler only between turns of the event loop, so a signal that arrives during synchronous work waits in
// a queue. Every commit point therefore first handles the queued signals.

import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { logInfo } from './log.ts';

const exitCodeBySignal = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;
type Signal = keyof typeof exitCodeBySignal;
const signals: readonly Signal[] = ['SIGHUP', 'SIGINT', 'SIGTERM'];

/** How long a stop waits for a remote cleanup. Docker sends SIGKILL after ten seconds. */
const remoteCleanupTimeoutMs = 5_000;

type Phase =
  | { readonly kind: 'uncommitted' }
  | { readonly kind: 'resumable'; describeState(): string }
  | { readonly kind: 'finishing'; readonly work: string }
  | { readonly kind: 'stopping' };

interface Command {
  readonly name: string;
  exit(exitCode: number): never;
}

/** Undefined while the signals have their default action. */
let command: Command | undefined;
let phase: Phase = { kind: 'uncommitted' };
/** A signal that arrived while the command was finishing. It takes effect if the command goes on to resumable work. */
let postponedSignal: Signal | undefined;
const cleanups = new Set<() => void>();
const remoteCleanups = new Set<() => Promise<unknown>>();

/** Installs the handlers. PID 1 needs them too, because the kernel applies no default action to it. */
export function handleSignals(handlingCommand: Command): void {
  command = handlingCommand;
  for (const signal of signals) process.on(signal, onSignal);
}

export function isTerminationSignal(signal: string | null): boolean {
  return signals.some((name) => name === signal);
}

/**
 * Call this immediately before the first write that takes effect, if the remaining work is short. It does not return if a
 * signal has arrived. Later signals do not stop the command.
 * @param work completes the sentence "finishing …"
 */
export async function beginUninterruptibleWork(work: string): Promise<void> {
  await stopIfSignaled();
  phase = { kind: 'finishing', work };
}

/**
 * Like `beginUninterruptibleWork`, for work that can take long and is safe to interrupt. Later signals stop the command.
 * @param describeState tells the operator what has been done so far, and how to continue
 */
export async function beginResumableWork(describeState: () => string): Promise<void> {
  await stopIfSignaled();
  phase = { kind: 'resumable', describeState };
  if (postponedSignal) onSignal(postponedSignal);
  // If the postponed signal has begun to stop the command, this blocks until the process exits.
  await stopIfSignaled();
}

/** Handles the queued signals, and does not return if one of them stops the command. */
export async function stopIfSignaled(): Promise<void> {
  if (!command) return;
  // Node handles signals in the event loop's poll phase. The current turn may be past that phase, so wait for two turns.
  await nextTurn();
  await nextTurn();
  // Wait forever: `stop` exits the process after the cleanups.
  if (phase.kind === 'stopping') await new Promise(() => {});
}

/** Call this when the command has succeeded. Its resumable work is then complete, so a signal no longer interrupts it. */
export async function completeCommand(): Promise<void> {
  if (phase.kind === 'resumable') phase = { kind: 'finishing', work: 'the command' };
  await stopIfSignaled();
}

/** Removes the handlers. Call this before execve, which would discard a queued signal. */
export async function leaveSignalsToKernel(): Promise<void> {
  await stopIfSignaled();
  for (const signal of signals) process.removeListener(signal, onSignal);
}

/** Runs `cleanUp` at the end of the scope, or before a signal stops the command. */
export function deferCleanup(cleanUp: () => void): Disposable {
  cleanups.add(cleanUp);
  return {
    [Symbol.dispose]() {
      cleanups.delete(cleanUp);
      cleanUp();
    },
  };
}

/**
 * Runs `cleanUp`, a request such as aborting an S3 upload, only if a signal stops the command within the scope. The command
 * keeps running during the request, but `stopIfSignaled` blocks it at its next commit point.
 */
export function cleanUpRemotelyOnStop(cleanUp: () => Promise<unknown>): Disposable {
  remoteCleanups.add(cleanUp);
  return { [Symbol.dispose]: () => void remoteCleanups.delete(cleanUp) };
}

function onSignal(signal: Signal): void {
  if (!command || phase.kind === 'stopping') return;
  if (phase.kind === 'finishing') {
    if (!postponedSignal)
      logInfo(command.name, `${signal} came after the commit point; finishing ${phase.work}`);
    postponedSignal = signal;
    return;
  }
  const state = phase.kind === 'resumable' ? phase.describeState() : 'nothing was changed';
  phase = { kind: 'stopping' };
  void stop(command, signal, state);
}

async function stop({ name, exit }: Command, signal: Signal, state: string): Promise<never> {
  const requests = Array.from(remoteCleanups, (cleanUp) => cleanUp());
  if (requests.length > 0) await Promise.race([Promise.allSettled(requests), pause(remoteCleanupTimeoutMs)]);
  for (const cleanUp of cleanups) {
    try {
      cleanUp();
    } catch {
      // The next run removes or ignores a leftover file.
    }
  }
  logInfo(name, `stopped by ${signal}; ${state}`);
  return exit(exitCodeBySignal[signal]);
}
