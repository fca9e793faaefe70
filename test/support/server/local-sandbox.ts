// Runs zk-local with small JVMs in a temporary directory, and cleans up all of its processes and files.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EnsembleDocument } from '../../../src/tools/local/document.ts';
import { until } from '../process/poll.ts';
import { findProcessesByEnv, killProcessesByEnv } from '../process/processes.ts';
import { quickJvmFlags } from '../process/quick-start.ts';
import { launcherPath, type RunResult, run, temporaryDirectory } from '../process/run.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Settings for a small server that starts quickly. */
const smallServer = {
  ZK_HEAP_SIZE: '64m',
  ZK_JVM_FLAGS: quickJvmFlags,
  JMXDISABLE: 'true',
};

/** Returns the host's environment variables that locate ZooKeeper and Java. */
function installationVariables(): Environment {
  return Object.fromEntries(
    ['ZK_HOME', 'ZOOKEEPER_HOME', 'JAVA_HOME'].flatMap((name) =>
      process.env[name] ? [[name, process.env[name]]] : [],
    ),
  );
}

/** Creates a sandbox for one test. Its path is the TMPDIR of every process, which identifies them for cleanup. */
export function createSandbox() {
  const directory = temporaryDirectory();
  const children: ChildProcess[] = [];
  const environment = (overrides: Environment = {}) => ({
    PATH: `${launcherPath('')}:${process.env.PATH}`,
    HOME: process.env.HOME,
    TMPDIR: directory.path,
    ...installationVariables(),
    ...smallServer,
    ...overrides,
  });
  return {
    path: directory.path,
    environment,
    /** Starts zk-local in its own process group, so that a test can send Ctrl-C as a terminal does. */
    start(args: readonly string[], overrides: Environment = {}) {
      const child = spawn(launcherPath('zk-local'), args, {
        env: environment(overrides),
        cwd: directory.path,
        stdio: ['ignore', 'pipe', 'pipe'],
        detached: true,
      });
      children.push(child);
      return watchProcess(child);
    },
    /** Runs zk-local to completion. */
    run: (args: readonly string[], overrides: Environment = {}): Promise<RunResult> =>
      run('zk-local', args, environment(overrides)),
    /** Returns the PIDs of the servers. */
    servers: () => findProcessesByEnv(`ZK_DATA_DIR=${directory.path}`),
    /** Returns the PIDs of zk-local, the servers and any commands that zk-local runs. */
    processes: () => findProcessesByEnv(directory.path),
    /** Returns the names of the files that remain in the sandbox. */
    leftovers: () => readdirSync(directory.path),
    async [Symbol.asyncDispose]() {
      for (const child of children) child.kill('SIGKILL');
      killProcessesByEnv(directory.path);
      await until('the processes to end', () => findProcessesByEnv(directory.path).length === 0);
      directory[Symbol.dispose]();
    },
  };
}

function watchProcess(child: ChildProcess) {
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream]?.on('data', (data) => {
      output[stream] += String(data);
    });
  const closed = once(child, 'close') as Promise<[status: number | null, signal: string | null]>;
  const untilPrinted = (pattern: RegExp) =>
    until(`${pattern} from zk-local`, () => {
      if (child.exitCode !== null)
        throw new Error(`ended with ${child.exitCode}: ${output.stdout}${output.stderr}`);
      return pattern.exec(`${output.stderr}${output.stdout}`) ?? undefined;
    });
  return {
    pid: child.pid ?? Number.NaN,
    kill: (signal: NodeJS.Signals) => void child.kill(signal),
    killGroup: (signal: NodeJS.Signals) => void process.kill(-(child.pid ?? Number.NaN), signal),
    closeStream: (name: 'stdout' | 'stderr') => void child[name]?.destroy(),
    untilPrinted,
    /** Waits for the ensemble description that --json prints. */
    async untilReady(): Promise<EnsembleDocument> {
      const [line] = await untilPrinted(/^\{.*\}$/m);
      return JSON.parse(line) as EnsembleDocument;
    },
    /** Waits for zk-local to exit, and returns its exit code and output. */
    async ended() {
      const [status, signal] = await until(
        'zk-local to end',
        () => Promise.race([closed, undefined]),
        90_000,
      );
      return { status, signal, ...output };
    },
  };
}

export function readServerLog(directory: string, server: string): string {
  const path = join(directory, server, 'server.log');
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}
