// Implements the package's API for test suites. `startEnsemble` runs zk-local as a child process, and the methods of the
// result send the same control socket requests as the zk-local subcommands.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Fault } from './control/faults.ts';
import { sendRequest } from './control/socket.ts';
import { directoryVariable } from './directory.ts';
import type { EnsembleDocument, ServerDocument } from './document.ts';

/** These options correspond to the zk-local flags. See `zk-local --help` for the defaults. */
export interface EnsembleOptions {
  readonly servers?: number;
  readonly observers?: number;
  /** `scale()` requires `dynamic`. */
  readonly membership?: 'static' | 'dynamic';
  readonly tls?: boolean;
  readonly sasl?: boolean;
  readonly listen?: string;
  /** A ZooKeeper installation directory, or a version such as `3.9`. */
  readonly zookeeper?: string;
  /** A directory that is kept after the ensemble stops. The default is a temporary directory. */
  readonly dataDir?: string;
  /** Settings that apply to every server, such as `{ ZK_TICK_TIME: '500' }`. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** Controls an ensemble. `member` is a server name, ID or role: `zk-0`, `1`, `leader`, `follower` or `observer`. */
export interface RunningEnsemble {
  /** Returns the servers with their current states and roles. */
  describe(): Promise<EnsembleDocument>;
  /** Kills a server with SIGKILL. */
  kill(member: string): Promise<ServerDocument>;
  /** Stops a server with SIGTERM. */
  stop(member: string): Promise<ServerDocument>;
  /** Starts a stopped server, and resolves when it serves clients. */
  start(member: string): Promise<ServerDocument>;
  /** Restarts a server, and resolves when it serves clients. */
  restart(member: string): Promise<ServerDocument>;
  /** Suspends a server with SIGSTOP. Its connections stay open but get no replies. */
  freeze(member: string): Promise<ServerDocument>;
  /** Resumes a frozen server, and resolves when it serves clients. */
  thaw(member: string): Promise<ServerDocument>;
  /** Deletes the data of a stopped server, to simulate a lost volume. */
  wipe(member: string): Promise<ServerDocument>;
  /**
   * Scales an ensemble that has dynamic membership. Scaling down removes the servers with the highest IDs.
   * Resolves when the change is complete, with a document that contains the new connect string.
   */
  scale(servers: number): Promise<EnsembleDocument>;
}

export interface StartedEnsemble extends RunningEnsemble, AsyncDisposable {
  /** The connect string of all servers, updated by `scale()`. */
  readonly connect: string;
  /** The ensemble directory, which contains the configuration, data and logs. */
  readonly folder: string;
  /** The paths of the client's TLS files, or null if the `tls` option is not set. */
  readonly tls: EnsembleDocument['tls'];
  /** The client's credentials, or null if the `sasl` option is not set. */
  readonly sasl: EnsembleDocument['sasl'];
  /** Stops all servers, and removes the ensemble directory if it is temporary. */
  close(): Promise<void>;
}

/**
 * Starts an empty ensemble on free ports, and resolves when every server serves clients. The ensemble stops on `close()`,
 * at the end of an `await using` block, or when this process exits for any reason.
 * @throws {Error} with the problems that zk-local reports
 */
export async function startEnsemble(options: EnsembleOptions = {}): Promise<StartedEnsemble> {
  // The path is relative to the bundle in dist/, not to this source file.
  const child = spawn(fileURLToPath(new URL('../bin/zk-local', import.meta.url)), buildFlags(options), {
    env: { ...process.env, ...options.settings },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const exited = once(child, 'close');
  let description = await waitUntilReady(child, exited);
  const { folder, tls, sasl } = description;
  // The child must not keep this process alive. If this process exits without `close()`, zk-local detects that its
  // stdout has no reader, and stops the ensemble.
  const handles = [child, child.stdout, child.stderr] as readonly (ChildProcess | Socket)[];
  for (const handle of handles) handle.unref();
  const close = async () => {
    for (const handle of handles) handle.ref();
    child.kill('SIGTERM');
    await exited;
  };
  const running = openEnsemble(folder);
  return {
    ...running,
    get connect() {
      return description.connect;
    },
    async scale(servers) {
      description = await running.scale(servers);
      return description;
    },
    folder,
    tls,
    sasl,
    close,
    [Symbol.asyncDispose]: close,
  };
}

/**
 * Connects to an ensemble that is already running.
 * @param folder the ensemble directory; defaults to ZK_LOCAL_DIR, which `zk-local -- COMMAND` sets for COMMAND
 */
export function openEnsemble(folder = process.env[directoryVariable] ?? ''): RunningEnsemble {
  const faultMethod =
    (command: Fault, { wait = false } = {}) =>
    async (member: string) =>
      (await sendRequest(folder, { command, member: String(member), waits: wait })) as ServerDocument;
  return {
    describe: async () => (await sendRequest(folder, { command: 'status' })) as EnsembleDocument,
    kill: faultMethod('kill'),
    stop: faultMethod('stop'),
    start: faultMethod('start', { wait: true }),
    restart: faultMethod('restart', { wait: true }),
    freeze: faultMethod('freeze'),
    thaw: faultMethod('thaw', { wait: true }),
    wipe: faultMethod('wipe'),
    scale: async (servers) => (await sendRequest(folder, { command: 'scale', servers })) as EnsembleDocument,
  };
}

/** Converts options to flags, such as `dataDir` to `--data-dir`. The settings are passed as variables instead. */
function buildFlags({ settings: _settings, ...options }: EnsembleOptions): readonly string[] {
  const flags = Object.entries(options)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}=${value}`);
  return ['--json', ...flags];
}

/**
 * Reads the line that --json prints when the ensemble is ready. If zk-local exits first, its stderr becomes the error
 * message. Once the ensemble is ready, its stderr is forwarded.
 */
async function waitUntilReady(child: ChildProcess, exited: Promise<unknown>): Promise<EnsembleDocument> {
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error('expected pipes');
  let errorOutput = '';
  const collect = (data: Buffer) => {
    errorOutput += String(data);
  };
  stderr.on('data', collect);
  const lines = createInterface({ input: stdout });
  const line = await Promise.race([once(lines, 'line'), exited.then(() => undefined)]);
  if (line === undefined) throw new Error(errorOutput.trim());
  lines.close();
  stdout.resume();
  stderr.off('data', collect).on('data', (data: Buffer) => process.stderr.write(data));
  return JSON.parse(line[0]) as EnsembleDocument;
}
