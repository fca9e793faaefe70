// The zk-local command runs a real ZooKeeper ensemble on this machine, using the same entrypoint as a pod. This file reads
// the command line, finds or downloads ZooKeeper, and hands over to supervise.ts. The subcommands are in control/.

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { commandEnvironment, resolveCommand } from '../../base/exec.ts';
import { runCommand } from '../../base/exit.ts';
import { logInfo, logProblems } from '../../base/log.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { restoreBlockingStreams, writeStdout } from '../../base/streams.ts';
import { checkJava } from '../../config/installation.ts';
import { dispatch, type Invocation } from '../../settings/cli/dispatch.ts';
import { readVersion } from '../../zookeeper/installation.ts';
import { subcommandNames, withSubcommands } from './control/subcommands.ts';
import { isDetachedProcess, startDetached } from './detach.ts';
import { flagDefinitions, type Options, parseOptions } from './options.ts';
import { checkPath } from './paths.ts';
import { cacheVariable, findCache } from './release/cache.ts';
import { ensureRelease } from './release/download.ts';
import { debianVersion, findSource, layOutDebianPackage, type Source } from './release/find.ts';
import { detectJava } from './release/java.ts';
import { ensureShell } from './release/shell.ts';
import { checkPinned } from './release/versions.ts';
import type { EnsembleConfig } from './servers/ensemble.ts';
import { checkMemory } from './servers/memory.ts';
import { checkOverriddenVariables, checkVersionOverrides } from './servers/overridden.ts';
import { readSavedPorts } from './servers/saved-ports.ts';
import { supervise } from './supervise.ts';

const name = 'zk-local';

const program = {
  name,
  usage: `${name} [flags]\n${name} [flags] -- COMMAND [args]\n${name} SUBCOMMAND [args]\n\nRuns a ZooKeeper ensemble on this machine. With COMMAND, starts an empty ensemble, runs COMMAND with the connection string in ZK_CONNECT, and stops when it exits. Otherwise, checks that a write to /foo replicates, and runs until Ctrl-C. ZK_* variables, such as ZK_TICK_TIME, apply to every server.\n\nSubcommands: ${subcommandNames.join(', ')}.`,
  options: flagDefinitions,
  examples: [
    { about: 'Run a test suite against three servers', command: 'zk-local -- npm test' },
    {
      about: 'Start five ZooKeeper 3.9 servers in the background',
      command: 'zk-local --detach --servers 5 --zookeeper 3.9',
    },
  ],
  positionalChoices: subcommandNames,
  takesSettings: false,
  epilogue:
    'Exit codes: the exit code of COMMAND, or 0 success, 64 usage error, 69 startup failed (no ZooKeeper or Java, port in use, not enough memory, server not ready), 74 I/O error, 126 COMMAND not executable, 127 COMMAND not found, 128+n interrupted by signal n during startup.',
};

function main(argv: readonly string[]): Promise<number> {
  return dispatch(argv, {
    ...program,
    ...withSubcommands(process.env),
    takesCommand: true,
    run: (invocation) => startEnsemble(invocation, argv),
  });
}

async function startEnsemble(
  { options: flags, trailingArgs }: Invocation,
  argv: readonly string[],
): Promise<number> {
  const dataDir = flags.get('data-dir');
  const savedPorts = dataDir === undefined ? [] : readSavedPorts(dataDir);
  const options = parseOptions(flags, trailingArgs !== undefined, savedPorts);
  const command = trailingArgs && findCommand(trailingArgs);
  // With --detach, this function runs again in a background process, which skips this block.
  if (!isDetachedProcess()) {
    logProblems(name, checkOverriddenVariables(options, process.env));
    if (options.isDetached) return detach(argv, options);
  }
  const zookeeper = await provideZooKeeper(options);
  logProblems(name, checkVersionOverrides(zookeeper.version, process.env));
  return supervise({
    ...zookeeper,
    options,
    command,
    environment: commandEnvironment(process.env),
    // The path is relative to the bundle in dist/, not to this source file.
    bin: fileURLToPath(new URL('../bin/', import.meta.url)),
  });
}

/** Selects a ZooKeeper release, checks that this machine can run the servers, and downloads the release if necessary. */
async function provideZooKeeper(options: Options): Promise<Pick<EnsembleConfig, 'version' | 'prepareHome'>> {
  const { java, javaHome } = detectJava(process.env);
  const source = findSource(options.zookeeper, process.env, java?.release);
  const version = findVersion(source);
  const problems = [
    ...checkJava(java, javaHome, version),
    ...(source.kind === 'release' ? checkPath(source.selectedBy, source.home) : []),
    ...(source.kind === 'download' ? checkPath(cacheVariable, findCache(process.env)) : []),
    ...checkMemory(options.servers + options.observers, process.env),
  ];
  if (problems.length > 0) throw new OperationalError(exitCodes.unavailable, problems);

  if (source.kind === 'debian') return { version, prepareHome: layOutDebianPackage };
  if (source.kind === 'release') return { version, prepareHome: () => source.home };
  logProblems(name, checkPinned(source.version));
  const home = await ensureRelease(source.version, process.env, (text) => logInfo(name, text));
  if (!options.isScripted) logProblems(name, await ensureShell(home, source.version, process.env));
  return { version, prepareHome: () => home };
}

function findCommand([command, ...args]: readonly string[]): readonly [string, ...string[]] {
  if (command !== undefined) return resolveCommand([command, ...args], process.env);
  throw new OperationalError(exitCodes.usage, {
    id: 'argument-missing',
    severity: 'error',
    subject: '--',
    message: 'no command follows the --',
    fix: `${name} -- COMMAND, or remove the --`,
  });
}

async function detach(argv: readonly string[], { printJson }: Options): Promise<number> {
  const { exitCode, ensemble } = await startDetached(argv);
  if (ensemble) writeStdout(`${printJson ? JSON.stringify(ensemble) : ensemble.folder}\n`);
  return exitCode;
}

function findVersion(source: Source): string | undefined {
  switch (source.kind) {
    case 'download':
      return source.version;
    case 'debian':
      return debianVersion();
    case 'release':
      return readVersion(join(source.home, 'bin', 'zkServer.sh'));
  }
}

// Importing execa makes Node open stdin and set it to non-blocking mode. The calling shell shares that descriptor and
// would be left in that mode, so undo it.
restoreBlockingStreams([process.stdin]);
void runCommand(name, main);
