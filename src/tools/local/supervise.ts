// Acquires the resources of a local ensemble (ports, a directory and a control socket), runs the ensemble, and releases
// the resources afterward. The control socket is a Unix socket in that directory, on which this process answers
// subcommands such as `zk-local status` and `zk-local stop`.

import { reportError } from '../../base/exit.ts';
import { createRequestHandler } from './control/requests.ts';
import { openControlSocket } from './control/socket.ts';
import { claimDirectory, releaseDirectory } from './directory.ts';
import type { Ports, StopDocument } from './document.ts';
import type { Options } from './options.ts';
import { openOutput, watchStdoutReader } from './output.ts';
import { type RunConfig, type RunResult, runEnsemble } from './run.ts';
import { createEnsemble } from './servers/ensemble.ts';
import { choosePorts, claimPorts } from './servers/ports.ts';
import { watchForShutdown } from './shutdown.ts';

/**
 * Runs the ensemble until it stops, and returns the exit code for zk-local.
 * @throws {OperationalError} if the ports or the directory are unavailable
 */
export async function supervise(config: RunConfig): Promise<number> {
  const { options, command } = config;
  // `shutdown.requestAs(signal)` sends no signal. It starts the same shutdown as if that signal had arrived.
  const shutdown = watchForShutdown();

  // A foreground ensemble stops when its output is closed, so that a killed test run leaves no servers behind.
  const isForeground = command === undefined && !options.isDetached;
  const onOutputClosed = () => {
    if (isForeground) shutdown.requestAs('SIGPIPE');
  };
  // A scripted run (a command, --detach or --json) keeps stdout for its result.
  const output = openOutput(options.isScripted ? 'stderr' : 'stdout', onOutputClosed);

  const ports = await claimEnsemblePorts(options);
  const directory = claimDirectory(options.dataDir);
  if (isForeground) watchStdoutReader(onOutputClosed);
  const ensemble = createEnsemble(config, ports, directory.path, shutdown);

  // `zk-local stop` gets its reply only after the servers have exited.
  const stopReply = Promise.withResolvers<StopDocument>();
  const stopEnsemble = () => {
    shutdown.requestAs('SIGTERM');
    return stopReply.promise;
  };
  // Requests that change the ensemble are queued until `begin`, and rejected after `finish`.
  const requests = createRequestHandler(ensemble, output, stopEnsemble);

  let closeSocket: (() => Promise<void>) | undefined;
  let result: RunResult;
  try {
    closeSocket = await openControlSocket(directory.path, requests.handle);
    result = await runEnsemble({ config, ensemble, shutdown, output, onReady: requests.begin });
  } catch (error) {
    // Report the error before the cleanup, which can take several seconds.
    result = { exitCode: reportError('zk-local', error), isFailure: true };
  }

  // The socket refuses new connections immediately, but stays open until a pending `zk-local stop` has its reply.
  const socketClosed = closeSocket?.();
  await requests.finish();
  await Promise.all(ensemble.servers.map((server) => server.stop()));
  const keptPath = releaseDirectory(directory, { keep: options.keepDirectory || result.isFailure });
  output.print(keptPath === null ? 'stopped' : `stopped; configuration, data and logs: ${keptPath}`);
  stopReply.resolve({ kept: keptPath, pid: process.pid });
  await socketClosed;
  return result.exitCode;
}

/** Claims the ports that an earlier run of a dynamic ensemble saved, or else chooses new ones. */
async function claimEnsemblePorts(options: Options): Promise<readonly Ports[]> {
  const { savedPorts, servers, observers, firstPorts, listen } = options;
  if (savedPorts.length === 0) return choosePorts(servers + observers, firstPorts, listen);
  await claimPorts(savedPorts, listen, { areSaved: true });
  return savedPorts;
}
