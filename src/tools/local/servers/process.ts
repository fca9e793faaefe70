// Launches the process of one local server. zk-local runs the same zk-entrypoint as a pod does, so this file mainly builds
// the directories and ZK_* variables that a pod would provide. The server with index 0 is named zk-0 and has the ID 1.

import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { findExecutable } from '../../../base/exec.ts';
import { localEnsembleVariable } from '../../../server/local-ensemble.ts';
import { settingsTable } from '../../../settings/table.ts';
import { supervisedChildOptions } from '../command.ts';
import { type Credentials, credentialSettings } from '../credentials/access.ts';
import type { Ports } from '../document.ts';
import { findProcesses } from '../processes.ts';
import { waitForOwnSignal } from '../shutdown.ts';
import { defaultHeap } from './memory.ts';
import { loopback } from './ports.ts';

/** The configuration that all servers of an ensemble are launched with. */
export interface LaunchConfig {
  /** The current servers, from which each launch builds ZK_SERVERS. */
  readonly servers: readonly { readonly ports: Ports }[];
  /** The number of observers, which are the last of the servers. */
  readonly observers: number;
  /** The address that the client ports are bound to. */
  readonly listen: string;
  readonly credentials: Credentials;
  /** The ensemble directory, which has a subdirectory for each server. */
  readonly directory: string;
  /** The ZooKeeper installation directory. */
  readonly home: string;
  /** The directory that contains zk-entrypoint. */
  readonly bin: string;
  /** Variables for every server, such as ZK_TICK_TIME. */
  readonly environment: NodeJS.ProcessEnv;
}

export interface ServerProcess {
  readonly pid: number | undefined;
  /** Resolves to a description of the exit, such as "exited with code 1". */
  readonly exited: Promise<string>;
  kill(signal: NodeJS.Signals): void;
}

/** Starts zk-entrypoint, which execs the server. It runs in a new session, so that Ctrl-C does not reach it. */
export function launch(index: number, config: LaunchConfig, logFile: string): ServerProcess {
  const entrypoint = join(config.bin, 'zk-entrypoint');
  const env = serverEnvironment(index, config);
  const [file, ...args] = killedWithThisProcess(entrypoint);
  const log = openSync(logFile, 'a');
  try {
    // execa passes any descriptor to the child, but its types allow only the standard ones.
    const output = log as 1;
    const child = execa(file, args, {
      ...supervisedChildOptions,
      env,
      stdio: ['ignore', output, output],
      detached: true,
    });
    const exited = child.then(async ({ exitCode, signal, code }) => {
      // The child is in zk-local's process group between fork and setsid.
      if (!child.nodeChildProcess.killed) await waitForOwnSignal(signal);
      if (signal !== undefined) return `was terminated by ${signal}`;
      return exitCode === undefined ? `was not started: ${code}` : `exited with code ${exitCode}`;
    });
    return { pid: child.pid, exited, kill: (signal) => void child.kill(signal) };
  } finally {
    closeSync(log);
  }
}

/**
 * Returns a command line that runs the executable, and has the kernel kill it when zk-local exits for any reason. This
 * needs setpriv. If zk-local exits before setpriv has requested the signal, the kernel never sends it. The command line
 * therefore includes a shell, which runs after setpriv and checks that its parent is still zk-local.
 */
function killedWithThisProcess(executable: string): readonly [string, ...string[]] {
  const setpriv = findExecutable('setpriv', process.env.PATH);
  if (setpriv === undefined) return [executable];
  const execIfParentMatches = '[ "$PPID" = "$1" ] || exit 1; shift; exec "$@"';
  return [
    setpriv,
    '--pdeathsig',
    'KILL',
    'sh',
    '-c',
    execIfParentMatches,
    'sh',
    String(process.pid),
    executable,
  ];
}

/** Runs zk-member in a server's environment. */
export async function runZkMember(
  index: number,
  config: LaunchConfig,
  args: readonly string[],
): Promise<{ readonly exitCode: number | undefined; readonly stderr: string }> {
  const { exitCode, signal, stderr } = await execa(join(config.bin, 'zk-member'), args, {
    ...supervisedChildOptions,
    env: serverEnvironment(index, config),
    stdin: 'ignore',
  });
  await waitForOwnSignal(signal);
  return { exitCode, stderr };
}

/** True if any process has the server's environment. Always false on a system without /proc. */
export function hasProcesses(index: number, config: LaunchConfig): boolean {
  const [dataDir] = dataDirectories(serverDirectory(index, config));
  return findProcesses((variable) => variable === `${settingsTable.dataDir.env}=${dataDir}`).length > 0;
}

export function serverDirectory(index: number, { directory }: LaunchConfig): string {
  return join(directory, `zk-${index}`);
}

/** Returns a server's data and transaction log directories. `log` is distinct from `logs`, which is for text logs. */
export function dataDirectories(directory: string): readonly [dataDir: string, dataLogDir: string] {
  return [join(directory, 'data'), join(directory, 'log')];
}

function serverEnvironment(index: number, config: LaunchConfig): NodeJS.ProcessEnv {
  const { environment, credentials } = config;
  // Drop the StatefulSet settings, because the members are listed explicitly.
  const {
    [settingsTable.replicas.env]: _replicas,
    [settingsTable.domain.env]: _domain,
    ...userVariables
  } = environment;
  const heapVariable = settingsTable.heapSize.env;
  return {
    ...saslDefaults(config),
    ...userVariables,
    [heapVariable]: environment[heapVariable]?.trim() || defaultHeap,
    ...credentialSettings(credentials),
    ...ownSettings(index, config),
  };
}

/** With dynamic membership, digest authentication is allowed too, because zk-member uses it to scale the ensemble. */
function saslDefaults({ credentials, environment }: LaunchConfig): NodeJS.ProcessEnv {
  if (credentials.sasl === undefined) return {};
  const isDynamic = environment[settingsTable.membership.env] === 'dynamic';
  return { [settingsTable.requireAuth.env]: isDynamic ? 'sasl,digest' : 'sasl' };
}

/** Returns a server's identity, addresses and directories, which the user cannot override. */
function ownSettings(index: number, config: LaunchConfig): NodeJS.ProcessEnv {
  const ports = config.servers[index]?.ports;
  const directory = serverDirectory(index, config);
  const [dataDir, dataLogDir] = dataDirectories(directory);
  return {
    [settingsTable.members.env]: formatMemberList(config),
    [settingsTable.myId.env]: String(index + 1),
    [settingsTable.hostName.env]: `zk-${index}`,
    [settingsTable.clientPort.env]: String(ports?.client),
    ...(ports?.secureClient === undefined
      ? {}
      : { [settingsTable.secureClientPort.env]: String(ports.secureClient) }),
    [settingsTable.clientPortAddress.env]: config.listen,
    [settingsTable.dataDir.env]: dataDir,
    [settingsTable.dataLogDir.env]: dataLogDir,
    [settingsTable.logDir.env]: join(directory, 'logs'),
    [settingsTable.confDir.env]: join(directory, 'conf'),
    [settingsTable.user.env]: `${process.geteuid?.()}:${process.getegid?.()}`,
    [settingsTable.home.env]: config.home,
    [localEnsembleVariable]: config.directory,
  };
}

/** Each member has the form HOST:QUORUM_PORT:ELECTION_PORT[:observer];CLIENT_PORT, as in zoo.cfg. */
function formatMemberList({ servers, observers }: LaunchConfig): string {
  const voterCount = servers.length - observers;
  const members = servers.map(({ ports }, index) => {
    const roleSuffix = index < voterCount ? '' : ':observer';
    return `${loopback}:${ports.server}:${ports.election}${roleSuffix};${ports.client}`;
  });
  return members.join(' ');
}
