// Runs the COMMAND of `zk-local -- COMMAND`, forwards signals to it, and reports its exit code.
import { isatty } from 'node:tty';
import { execa } from 'execa';
import { explainExecFailure } from '../../base/exec.ts';
import { exitCodeForSignal } from './shutdown.ts';

export interface RunningCommand {
  /** Resolves to the exit code, or to 128 + n if signal n terminated the command. */
  readonly exited: Promise<number>;
  kill(signal: NodeJS.Signals): void;
}

/** execa options for a child whose environment, signals and exit code zk-local handles itself. */
export const supervisedChildOptions = {
  extendEnv: false,
  reject: false,
  cleanup: false,
  forceKillAfterDelay: false,
} as const;

/** zk-local does not use these signals, so it only forwards them. */
const forwardedSignals = ['SIGUSR1', 'SIGUSR2'] as const;

export function startCommand(
  [file, ...args]: readonly [string, ...string[]],
  environment: NodeJS.ProcessEnv,
): RunningCommand {
  // Install the handlers before the command can run. Without them, SIGUSR1 starts Node's debugger, and SIGUSR2 kills
  // zk-local. They are called from the event loop, by which time `child` is set.
  const kill = (signal: NodeJS.Signals): void => void child.kill(signal);
  for (const signal of forwardedSignals) process.on(signal, kill);
  const child = execa(file, args, { ...supervisedChildOptions, stdio: 'inherit', env: environment });
  const exited = child.then(({ exitCode, signal, cause }) => {
    if (signal !== undefined) return exitCodeForSignal(signal);
    if (exitCode === undefined) throw explainExecFailure(file, cause);
    return exitCode;
  });
  return { exited, kill };
}

/** True if the signal probably came from a terminal, which also sends it to the command in the same process group. */
export function isFromTerminal(signal: NodeJS.Signals): boolean {
  const isKeyboardSignal = signal === 'SIGINT' || signal === 'SIGQUIT';
  return isKeyboardSignal && [0, 1, 2].some((stream) => isatty(stream));
}
