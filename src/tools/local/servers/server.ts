// Represents one server of a local ensemble: starts and signals its process, and queries its role with four-letter
// commands. The object outlives the process, so that a stopped server can start again with the same ports and data.
// control/faults.ts decides which operations are allowed in each state.

import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { deadlineAfter, poll } from '../../../base/poll.ts';
import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { sendCommand } from '../../../zookeeper/four-letter.ts';
import { parseSrvr, type Reply } from '../../../zookeeper/status.ts';
import type { Ports, ServerDocument } from '../document.ts';
import { loopback } from './ports.ts';
import {
  dataDirectories,
  hasProcesses,
  type LaunchConfig,
  launch,
  type ServerProcess,
  serverDirectory,
} from './process.ts';

/** How long a server may take to start serving clients. */
export const readyTimeoutMs = 60_000;
/** How long a server may take to exit after SIGTERM, before it is killed. */
const stopGraceMs = 10_000;
const pollMs = 100;
const queryTimeoutMs = 2_000;

export class LocalServer {
  /** Counts from 0, as the ordinal in a pod name does. */
  readonly index: number;
  /** Counts from 1. */
  readonly id: number;
  readonly name: string;
  readonly ports: Ports;
  /** The `host:port` that clients connect to. */
  readonly address: string;
  readonly logFile: string;
  /** `stopped` if zk-local has stopped the process or never started it, and `failed` if it exited unexpectedly. */
  state: ServerDocument['state'] = 'stopped';
  /** The most recent role that `findRole` observed. */
  lastRole: string | undefined;

  readonly #config: LaunchConfig;
  readonly #directory: string;
  readonly #onFailure: (problem: Problem) => void;
  #process: ServerProcess | undefined;

  /** @param onFailure called when the process exits unexpectedly */
  constructor(index: number, ports: Ports, config: LaunchConfig, onFailure: (problem: Problem) => void) {
    const host = connectHost(config.listen);
    this.index = index;
    this.id = index + 1;
    this.name = `zk-${index}`;
    this.ports = ports;
    this.address = `${host.includes(':') ? `[${host}]` : host}:${ports.secureClient ?? ports.client}`;
    this.#config = config;
    this.#directory = serverDirectory(index, config);
    this.#onFailure = onFailure;
    this.logFile = join(this.#directory, 'server.log');
  }

  start(): void {
    mkdirSync(this.#directory, { recursive: true });
    this.#process = launch(this.index, this.#config, this.logFile);
    this.state = 'running';
    void this.#process.exited.then((exitDescription) => {
      this.#process = undefined;
      const wasRequested = this.state === 'stopped';
      if (wasRequested) return;
      this.state = 'failed';
      this.#onFailure(this.#problem('server-ended', exitDescription));
    });
  }

  async kill(): Promise<void> {
    this.state = 'stopped';
    this.#process?.kill('SIGKILL');
    await this.#process?.exited;
  }

  async stop(): Promise<void> {
    this.state = 'stopped';
    if (this.#process !== undefined) await terminate(this.#process);
    // Background commands, such as certificate renewal, exit only after the server has. Until then, they can write to
    // the directory that the caller is about to remove or reuse.
    await poll(() => !hasProcesses(this.index, this.#config), {
      deadlineMs: deadlineAfter(stopGraceMs),
      intervalMs: pollMs,
    });
  }

  /** Suspends the server. Its connections stay open. */
  freeze(): void {
    this.#process?.kill('SIGSTOP');
    this.state = 'frozen';
  }

  thaw(): void {
    this.#process?.kill('SIGCONT');
    this.state = 'running';
  }

  wipe(): void {
    for (const path of dataDirectories(this.#directory)) rmSync(path, { recursive: true, force: true });
  }

  /** Returns undefined if the server is not serving clients. */
  async findRole(): Promise<string | undefined> {
    if (this.state !== 'running') return undefined;
    const reply = await this.#query('srvr');
    const role = reply.kind === 'answer' ? parseSrvr(reply.text)?.mode : undefined;
    this.lastRole = role ?? this.lastRole;
    return role;
  }

  /** Returns the IDs of the participants in the server's active configuration, or none if it is not serving. */
  async findVoters(): Promise<readonly number[]> {
    const reply = await this.#query('conf');
    if (reply.kind !== 'answer') return [];
    return [...reply.text.matchAll(/^server\.(\d+)=.*:participant\b/gm)].map(([, id]) => Number(id));
  }

  /**
   * Waits until the server serves clients, and returns its role.
   * @throws {OperationalError} if the server exits or the timeout expires
   */
  async waitUntilReady(timeoutMs = readyTimeoutMs): Promise<string> {
    const initialProcess = this.#process;
    const throwIfExited = async () => {
      // Compare the processes, because the server may have exited and started again between two polls.
      const isStillRunning = initialProcess !== undefined && initialProcess === this.#process;
      if (isStillRunning) return;
      const exitDescription = (await initialProcess?.exited) ?? 'does not run';
      throw new OperationalError(exitCodes.unavailable, this.#problem('server-ended', exitDescription));
    };
    const role = await poll(() => throwIfExited().then(() => this.#findRoleIfReady()), {
      deadlineMs: deadlineAfter(timeoutMs),
      intervalMs: pollMs,
    });
    await throwIfExited();
    if (role !== undefined) return role;
    const problem = this.#problem('server-not-ready', `is not ready after ${timeoutMs / 1000} s`);
    throw new OperationalError(exitCodes.unavailable, problem);
  }

  async describe(): Promise<ServerDocument> {
    return {
      name: this.name,
      id: this.id,
      address: this.address,
      ports: this.ports,
      state: this.state,
      role: (await this.findRole()) ?? null,
      pid: this.#process?.pid ?? null,
      folder: this.#directory,
      log: this.logFile,
    };
  }

  /** A standalone server reports its role before it opens its TLS port. Until that port is open, `conf` shows it as -1. */
  async #findRoleIfReady(): Promise<string | undefined> {
    const role = await this.findRole();
    if (role !== 'standalone' || this.ports.secureClient === undefined) return role;
    const reply = await this.#query('conf');
    return reply.kind === 'answer' && !reply.text.includes('secureClientPort=-1') ? role : undefined;
  }

  /** Uses the plaintext client port. With TLS, that port is bound to loopback only. */
  #query(word: string): Promise<Reply> {
    const host = this.ports.secureClient === undefined ? connectHost(this.#config.listen) : loopback;
    return sendCommand({ host, port: this.ports.client, word, timeoutMs: queryTimeoutMs });
  }

  #problem(id: Problem['id'], whatHappened: string): Problem {
    return {
      id,
      severity: 'error',
      subject: this.name,
      message: `${this.name} ${whatHappened}; ${formatLogTail(this.logFile)}`,
      fix: `check the full log: ${this.logFile}`,
    };
  }
}

async function terminate(running: ServerProcess): Promise<void> {
  running.kill('SIGTERM');
  // A frozen process handles SIGTERM only after it resumes.
  running.kill('SIGCONT');
  const killTimer = setTimeout(() => running.kill('SIGKILL'), stopGraceMs);
  await running.exited;
  clearTimeout(killTimer);
}

/** Returns the address that local clients connect to, which is loopback if `listen` is a wildcard. */
function connectHost(listen: string): string {
  if (listen === '0.0.0.0') return loopback;
  return listen === '::' ? '::1' : listen;
}

function formatLogTail(logFile: string): string {
  const text = existsSync(logFile) ? readFileSync(logFile, 'utf8').trimEnd() : '';
  if (text === '') return 'its log is empty';
  const lines = text.split('\n').slice(-12);
  return `the last lines of its log:\n${lines.map((line) => `    ${line}`).join('\n')}`;
}
