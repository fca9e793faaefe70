// Manages the process of a test server. Every harness that starts ZooKeeper directly extends this class.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../process/poll.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

interface Exit {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
}

const exitTimeoutMs = 60_000;

/**
 * The timeouts of a 4lw command. The kernel connects promptly to any reachable server, but a server that is short of CPU
 * time can take seconds to reply, and must not be mistaken for a server that is not serving.
 */
export const queryTimeouts = { connectWithinMs: 1_000, timeoutMs: 10_000 };

// Kill any remaining servers when the test process exits, even if a test never reached its cleanup.
const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A server that can be started repeatedly. All members refer to the most recently started process. */
export class ServerProcess implements AsyncDisposable {
  readonly name: string;
  readonly #logFile: string | undefined;
  #child: ChildProcess | undefined;
  #exited: Promise<Exit> | undefined;

  /** @param logFile receives stdout and stderr, which are discarded if it is omitted */
  constructor(name: string, logFile?: string) {
    this.name = name;
    this.#logFile = logFile;
  }

  get pid(): number {
    return this.#child?.pid ?? Number.NaN;
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }

  /** The combined stdout and stderr. */
  get output(): string {
    return this.#logFile && existsSync(this.#logFile) ? readFileSync(this.#logFile, 'utf8') : '';
  }

  /** Resolves when the process exits, with no deadline. */
  get exited(): Promise<Exit> {
    return this.#exited ?? Promise.reject(new Error(`${this.name} was never started`));
  }

  /** Sends a signal if the process is running. */
  signal(signal: NodeJS.Signals): void {
    if (this.isRunning) this.#child?.kill(signal);
  }

  /** Sends SIGSTOP and waits for it to take effect. The other threads keep running until the main thread handles it. */
  async freeze(): Promise<void> {
    this.signal('SIGSTOP');
    await this.waitFor(
      'to freeze',
      () => !this.isRunning || /^State:\tT/m.test(readFileSync(`/proc/${this.pid}/status`, 'utf8')),
    );
  }

  thaw(): void {
    this.signal('SIGCONT');
  }

  /** Sends a signal and waits for the process to exit. Returns undefined if it was never started. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | undefined> {
    this.signal(signal);
    return this.#exited?.then(shellExitCode);
  }

  async kill(): Promise<void> {
    await this.stop('SIGKILL');
  }

  /** Waits up to a minute for the process to exit, and returns its exit code, or 128 + n for signal n. */
  async untilExited(): Promise<number> {
    const exit = await Promise.race([this.exited, pause(exitTimeoutMs, undefined, { ref: false })]);
    if (!exit) throw new Error(`expected ${this.#describe('to exit')}`);
    return shellExitCode(exit);
  }

  /** Waits for output. Keeps waiting after the process exits, because its children share the log file. */
  async untilPrinted(pattern: string | RegExp, timeoutMs?: number): Promise<void> {
    await this.waitFor(`to print ${pattern}`, () => this.hasPrinted(pattern), timeoutMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }

  protected spawn(file: string, args: readonly string[], env: Environment = process.env): void {
    // Use a file rather than a pipe, so that the output is complete as soon as the process exits.
    const log = this.#logFile === undefined ? 'ignore' : openSync(this.#logFile, 'w');
    const child = spawn(file, args, { env, stdio: ['ignore', log, log] });
    if (log !== 'ignore') closeSync(log);
    running.add(child);
    this.#child = child;
    this.#exited = once(child, 'exit').then(() => {
      running.delete(child);
      return { exitCode: child.exitCode, signal: child.signalCode };
    });
  }

  /** Polls like `until`, and includes the server's output in the timeout error. */
  protected waitFor<T>(expectation: string, check: () => T | Promise<T>, timeoutMs?: number) {
    return until(() => this.#describe(expectation), check, timeoutMs);
  }

  protected hasPrinted(pattern: string | RegExp): boolean {
    return typeof pattern === 'string' ? this.output.includes(pattern) : pattern.test(this.output);
  }

  protected assertRunning(): void {
    if (!this.isRunning) throw new Error(this.#describe('is not running'));
  }

  #describe(state: string): string {
    return `${this.name} ${state}; its output:\n${this.output}`;
  }
}

function shellExitCode({ exitCode, signal }: Exit): number {
  return exitCode ?? 128 + (signal ? constants.signals[signal] : 0);
}
