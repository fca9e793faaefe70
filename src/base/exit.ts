// Runs a command's main function and ends the process: error reporting, exit codes and termination signals.

import { flushCompileCache } from 'node:module';
import { logBug, logProblems } from './log.ts';
import { exitCodes, OperationalError } from './problem.ts';
import { completeCommand, handleSignals, stopIfSignaled } from './signals.ts';
import { restoreBlockingStreams } from './streams.ts';

/** Runs `main` and exits with the code that it returns, even if sockets or timers are still open. */
export async function runCommand(
  name: string,
  main: (argv: readonly string[]) => Promise<number>,
): Promise<never> {
  try {
    const exitCode = await main(process.argv.slice(2));
    await completeCommand();
    exitProcess(exitCode);
  } catch (error) {
    // The signal may have caused the error, as when Ctrl-C also ends the command that writes to stdin.
    await stopIfSignaled();
    exitProcess(reportError(name, error));
  }
}

/** Logs the error and returns its exit code. Anything other than an OperationalError is reported as a bug. */
export function reportError(name: string, error: unknown): number {
  if (error instanceof OperationalError) {
    logProblems(name, error.problems);
    return error.status;
  }
  logBug(name, error instanceof Error ? (error.stack ?? error.message) : String(error));
  return exitCodes.bug;
}

/**
 * Exits immediately by replacing the process with `sh -c "exit N"`. A normal exit waits for pending DNS lookups and for
 * V8's threads, which can deadlock (nodejs/node#54918). On execve, the kernel ends all threads without waiting.
 */
export function exitProcess(exitCode: number): never {
  // Node would flush the cache on a normal exit.
  flushCompileCache();
  restoreBlockingStreams();
  try {
    process.execve?.('/bin/sh', ['sh', '-c', `exit ${exitCode}`], {});
  } catch {
    // Without a usable shell, only the normal exit remains.
  }
  process.exit(exitCode);
}

/** Lets a signal stop the command, as signals.ts describes. The exit code is the shell's: 128 plus the signal number. */
export function exitOnSignals(name: string): void {
  handleSignals({ name, exit: exitProcess });
}
