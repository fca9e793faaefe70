// The zk-entrypoint command: prepares the configuration and the volume, then replaces itself with the ZooKeeper server.
// Any other command is executed unchanged.

import { basename } from 'node:path';
import { execCommand } from './base/exec.ts';
import { exitOnSignals, exitProcess, reportError, runCommand } from './base/exit.ts';
import { logInfo, logProblems, setDetailLevel, setLogFormat, writeTerminationLog } from './base/log.ts';
import { runsInPod } from './base/pod.ts';
import { exitCodes, OperationalError, type Problem, redact } from './base/problem.ts';
import { adviseOnRollout, formatWithAdvice } from './base/rollout.ts';
import { leaveSignalsToKernel } from './base/signals.ts';
import { writeStdout } from './base/streams.ts';
import { toolkitCommand } from './base/toolkit-command.ts';
import { writeStartRecord } from './health/startup-grace.ts';
import { checkCustomCommand } from './server/custom-command.ts';
import { loadServer } from './server/load.ts';
import { localAddress } from './server/local-address.ts';
import { hasEnsemble, type Server } from './server/server.ts';
import type { CommandSpec } from './settings/cli/command.ts';
import { readCommandLine } from './settings/cli/command-line.ts';
import { suggestSetting } from './settings/resolve.ts';
import type { SettingValues } from './settings/table.ts';
import { isFixableVolumeError } from './startup/hold.ts';
import { prepareServer } from './startup/pipeline.ts';
import type { PreparedServer } from './startup/write-outcome.ts';
import { zooCfgPath } from './volume/paths.ts';
import { hostInAddress } from './zookeeper/address.ts';

const name = 'zk-entrypoint';

/** How often the renewal loop checks for new certificates, and how long it waits after a failure. */
const renewalIntervalSeconds = 5;
const renewalRetrySeconds = 60;

const program: CommandSpec = {
  name,
  usage: `${name} [settings]\n${name} zkServer.sh start-foreground [settings]\n${name} COMMAND [ARG...]\n\nGenerates the configuration, checks the volume and executes the ZooKeeper server. Any other command is executed unchanged.`,
  options: {},
  examples: [
    { about: 'Start one member of a three-pod StatefulSet', command: `${name} --replicas 3` },
    {
      about: 'Start server 1 of an explicit member list',
      command: `${name} --my-id 1 --server-list zk1:2888:3888,zk2:2888:3888,zk3:2888:3888`,
    },
  ],
  unknownArgumentFix(arg) {
    if (/^--(?:dry[-_]?run|print)$/.test(arg)) return 'use zk-gen-config --print, with the same settings';
    if (!arg.endsWith('.cfg')) return undefined;
    return 'remove the argument; to use that file, name it zoo.cfg and set ZK_CONF_DIR to its directory';
  },
  takesSettings: true,
  mainSettings: ['replicas', 'members', 'membership', 'myId', 'heapSize', 'extraConfig', 'dataDir'],
  epilogue:
    'Exit codes: 64, 69, 70, 74 and 78 as for zk-gen-config, 126 command not executable, 127 command not found. Otherwise the exit code comes from the server or command.',
};

async function main(argv: readonly string[]): Promise<number> {
  const flags = takeFlagsOrExec(argv);
  const commandLine = await readCommandLine(flags, program, process.stdout.columns);
  if ('output' in commandLine) {
    writeStdout(commandLine.output);
    return exitCodes.done;
  }
  exitOnSignals(name);
  const load = () => loadServer(commandLine.flags, process.env, { startsServer: true });
  const server = load();
  const { logFormat, logLevel } = server.settings.values;
  setLogFormat(logFormat);
  setDetailLevel(['DEBUG', 'TRACE', 'ALL'].includes(logLevel) ? 'debug' : 'off');
  // A failure is reported here rather than by the caller, because the hint for a volume error needs `server`.
  const prepared = await prepareServer(name, server, { load, flags }).catch((error: unknown) =>
    exitProcess(reportFailure(error, server)),
  );
  // The exec would discard a SIGTERM that Node has queued. Let Node handle any queued signal, then remove the handlers.
  await leaveSignalsToKernel();
  logStartup(prepared);
  writeStartRecord(prepared.server);
  return execCommand(buildServerCommand(prepared, flags), buildServerEnvironment(prepared));
}

/** Returns the flags for starting a server. If the arguments name another command, replaces this process with it. */
function takeFlagsOrExec(argv: readonly string[]): readonly string[] {
  const [command, ...args] = argv;
  // `completion` is this command's own subcommand, which prints a shell completion script.
  if (command === undefined || command.startsWith('-') || command === 'completion') return argv;
  if (basename(command) === 'zkServer.sh' && args[0] === 'start-foreground') return args.slice(1);
  const warning = checkCustomCommand([command, ...args], process.env);
  if (warning) {
    rejectKafkaStartScript(command, warning);
    logProblems(name, [warning]);
  }
  return execCommand([command, ...args], process.env);
}

/**
 * Throws if the command itself is Kafka's script for starting ZooKeeper, which this image lacks. The exec would fail too, but
 * it would suggest correcting the path. The warning has the fix that helps.
 */
function rejectKafkaStartScript(command: string, warning: Problem): void {
  const isKafkaStartScript = warning.id === 'kafka-start-script-missing' && warning.subject === command;
  if (!isKafkaStartScript) return;
  throw new OperationalError(exitCodes.notFound, { ...warning, id: 'program-not-found', severity: 'error' });
}

/** bin/internal/run-server locks the volume, starts the commands that run alongside ZooKeeper, and then executes zkServer.sh. */
function buildServerCommand(
  { server, lockFile }: PreparedServer,
  flags: readonly string[],
): [string, ...string[]] {
  const { installation, mode } = server;
  const { values } = server.settings;
  const backgroundCommands = [renewalCommand(values, flags), memberCommand(server, flags)];
  return [
    toolkitCommand('internal/run-server'),
    values.logFormat,
    values.confDir,
    // The path of zoo.cfg; empty for the default in confDir. With a stored list, ZooKeeper rewrites it, so it is on the volume.
    mode === 'static' ? '' : zooCfgPath(values.dataDir),
    // Empty if startup could not lock the file.
    lockFile ?? '',
    values.dataLogDir,
    installation.zkServer ?? 'zkServer.sh',
    // A semicolon ends each command.
    ...backgroundCommands.flatMap((command) => (command ? [...command, ';'] : [])),
  ];
}

/**
 * Returns the zk-member command that runs in the background, if any. Dynamic membership needs `join`, and the served record
 * needs `record`. `join` writes the served record too, so one process is enough.
 */
function memberCommand({ mode, settings }: Server, flags: readonly string[]): readonly string[] | undefined {
  if (mode !== 'dynamic' && settings.values.servedRecord === undefined) return undefined;
  const { host, port } = localAddress(settings.values);
  // after-load delays the command until ZooKeeper has loaded its data, so that Node does not compete with the JVM for the CPU.
  const afterLoad = [toolkitCommand('internal/after-load'), host, String(port)];
  return [...afterLoad, toolkitCommand('zk-member'), mode === 'dynamic' ? 'join' : 'record', ...flags];
}

/** Returns the command that installs renewed certificates, or undefined if the server does not use TLS. */
function renewalCommand(
  { tlsDir, quorumTlsDir }: SettingValues,
  flags: readonly string[],
): readonly string[] | undefined {
  const directories = [...new Set([tlsDir, quorumTlsDir])].filter((directory) => directory !== undefined);
  if (directories.length === 0) return undefined;
  const intervals = [renewalIntervalSeconds, renewalRetrySeconds].map(String);
  const runOnChange = [toolkitCommand('zk-gen-config'), '--renew-certificates', ...flags];
  return [toolkitCommand('internal/renew-certificates'), ...intervals, ...directories, '--', ...runOnChange];
}

function buildServerEnvironment({ server, plan }: PreparedServer): NodeJS.ProcessEnv {
  // An inherited ZOOCFG would make zkServer.sh read a file other than zoo.cfg.
  const variables = { ...process.env, ZOOCFG: undefined, ...server.serverEnvironment, ...plan.environment };
  return Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== undefined));
}

/** Logs a summary of the server. This is the toolkit's last log line before ZooKeeper replaces the process. */
function logStartup({ plan, server: { mode, settings } }: PreparedServer): void {
  const { dataDir, jvmFlags } = settings.values;
  const { ensemble, heap, version = 'unknown' } = plan;
  const { members, myId } = ensemble;
  // With dynamic membership, `members` lists only the initial members, so its length may not be the current size.
  const identity = mode === 'dynamic' ? `server ${myId}` : `server ${myId} of ${members.length}`;
  const summary = `${identity}, ZooKeeper ${version}, heap ${heap.max.text}, data in ${dataDir}`;
  logInfo(name, `launching zkServer.sh start-foreground: ${summary}`, {
    id: myId,
    members: members.map(
      ({ id, host, serverPort, electionPort }) =>
        `${id}=${hostInAddress(host)}:${serverPort}:${electionPort}`,
    ),
    version,
    heap: heap.max.text,
    jvmFlags: jvmFlags?.map(redact),
    dataDir,
  });
}

/** Reports the error, and how to apply its fix although the container is about to exit. Returns the exit code. */
function reportFailure(error: unknown, server?: Server): number {
  const exitCode = reportError(name, error);
  if (!(error instanceof OperationalError)) return exitCode;
  const isPod = runsInPod();
  const advice = adviseOnRollout(error.problems, isPod);
  writeTerminationLog(formatWithAdvice(name, error.problems, isPod));
  if (server && hasEnsemble(server) && isFixableVolumeError(error, server)) {
    const hold = suggestSetting(server.settings, 'holdOnVolumeError', 'true');
    logInfo(name, `to keep the container running while you fix the volume, set ${hold}`);
    if (!isPod)
      logInfo(
        name,
        'or stop the container, and run the fix in another with the same volumes, variables and flags (docs/restore.md#use-a-temporary-container): docker run --rm --volumes-from CONTAINER --env ... IMAGE COMMAND',
      );
  }
  if (advice) logInfo(name, advice);
  return exitCode;
}

void runCommand(name, (argv) => main(argv).catch(reportFailure));
