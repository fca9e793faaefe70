// Runs a local ensemble: starts its servers, announces that it is ready, and then runs the user's command or waits for a
// shutdown request. Stopping the servers is left to the caller.

import { exitCodes } from '../../base/problem.ts';
import { isFromTerminal, startCommand } from './command.ts';
import { clientTlsOptions, credentialVariables } from './credentials/access.ts';
import { watchParent } from './detach.ts';
import { directoryVariable } from './directory.ts';
import { openDisplay, printHowToConnect } from './display.ts';
import type { EnsembleDocument } from './document.ts';
import type { Options } from './options.ts';
import type { Output } from './output.ts';
import { checkReplication } from './servers/check.ts';
import type { EnsembleConfig, LocalEnsemble } from './servers/ensemble.ts';
import { startServers } from './servers/start.ts';
import { exitCodeForSignal, type Shutdown } from './shutdown.ts';

/** An executable and its arguments. */
type Command = readonly [string, ...string[]];

export interface RunConfig extends EnsembleConfig {
  readonly options: Options;
  /** The command to run against the ensemble, if any. */
  readonly command: Command | undefined;
}

export interface RunResult {
  readonly exitCode: number;
  /** If true, the ensemble directory is kept for debugging. */
  readonly isFailure: boolean;
}

interface RunContext {
  readonly config: RunConfig;
  readonly ensemble: LocalEnsemble;
  readonly shutdown: Shutdown;
  readonly output: Output;
  /** Called when all servers are serving. */
  readonly onReady: () => void;
}

/** @throws {OperationalError} if a server fails during startup, or later with --exit-on-failure */
export async function runEnsemble(context: RunContext): Promise<RunResult> {
  const { config, ensemble, shutdown, output } = context;

  // With --detach, the parent process waits for the ensemble's description. The ensemble stops if the parent exits first.
  const reportToParent = watchParent(() => shutdown.requestAs('SIGHUP'));
  const startup = startAndCheckServers(context).then(() => ensemble.describe());
  await Promise.race([startup, shutdown.requested]);
  shutdown.throwIfServerFailed();
  const signal = shutdown.receivedSignal();
  if (signal !== undefined) return { exitCode: exitCodeForSignal(signal), isFailure: false };

  // `startup` won the race, so this `await` returns immediately. Do not wait for I/O between here and `runUserCommand`:
  // a signal that arrived during that wait would never be forwarded to the user's command.
  const description = await startup;
  ensemble.markStarted();
  context.onReady();
  reportToParent(description);
  if (config.options.printJson && !config.options.isDetached) output.printResult(JSON.stringify(description));
  return config.command === undefined
    ? serveUntilShutdown(description, context)
    : runUserCommand(config.command, description, context);
}

async function startAndCheckServers({ config, ensemble, output }: RunContext): Promise<void> {
  const { options, version } = config;
  const { servers, credentials, directory } = ensemble;
  output.print(`${formatServerCount(options)} of ZooKeeper ${version ?? ensemble.home} under ${directory}`);
  await startServers(servers, openDisplay(output.write, output.isTerminal && !options.isDetached));

  // An existing dynamic ensemble starts at its previous size, which can differ from --servers.
  const isExistingEnsemble = options.savedPorts.length > 0;
  if (isExistingEnsemble && options.servers !== servers.length) await ensemble.scale(options.servers);

  if (options.isScripted) return;
  // The bundled client does not support SASL.
  if (credentials.sasl) output.print('skipping the write and read check: clients must authenticate');
  else await checkReplication(servers, clientTlsOptions(credentials), output);
}

async function serveUntilShutdown(description: EnsembleDocument, context: RunContext): Promise<RunResult> {
  const { config, ensemble, shutdown, output } = context;
  const { isScripted, exitAfterCheck } = config.options;
  if (!isScripted) printHowToConnect(description, ensemble.home, output);
  if (!exitAfterCheck) {
    if (!isScripted) output.print('Ctrl-C stops it');
    await shutdown.requested;
    shutdown.throwIfServerFailed();
  }
  // A signal is the normal way to stop a ready ensemble, so it counts as success.
  return { exitCode: exitCodes.done, isFailure: false };
}

async function runUserCommand(
  command: Command,
  description: EnsembleDocument,
  { config, ensemble, shutdown }: RunContext,
): Promise<RunResult> {
  const running = startCommand(command, {
    ...config.environment,
    ...credentialVariables(ensemble.credentials),
    ZK_CONNECT: description.connect,
    [directoryVariable]: description.folder,
  });
  shutdown.onRequest((signal) => {
    // A terminal sends Ctrl-C (SIGINT) and Ctrl-\ (SIGQUIT) to the command too. Forwarding would deliver them twice.
    if (!isFromTerminal(signal)) running.kill(signal);
  });
  const exitCode = await running.exited;
  shutdown.throwIfServerFailed();
  // Ctrl-C (SIGINT) and closing the terminal (SIGHUP) signal both processes, but Node can report the command's exit first.
  // The exit code then reveals the signal.
  const wasEndedByTerminal = [exitCodeForSignal('SIGINT'), exitCodeForSignal('SIGHUP')].includes(exitCode);
  const wasInterrupted = wasEndedByTerminal || shutdown.receivedSignal() !== undefined;
  return { exitCode, isFailure: exitCode !== exitCodes.done && !wasInterrupted };
}

function formatServerCount({ servers, observers }: Options): string {
  const count = (number: number, noun: string) => `${number} ${noun}${number === 1 ? '' : 's'}`;
  return `${count(servers, 'server')}${observers > 0 ? ` and ${count(observers, 'observer')}` : ''}`;
}
