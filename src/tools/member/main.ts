// zk-member shows and changes the members of an ensemble. It runs alongside one of the servers, for example through
// `kubectl exec` or a preStop hook. This file loads that server's settings, and passes them to the subcommand.

import { exitOnSignals, runCommand } from '../../base/exit.ts';
import { setLogFormat } from '../../base/log.ts';
import { exitCodes, OperationalError, type Problem } from '../../base/problem.ts';
import { loadServer } from '../../server/load.ts';
import { membersAreStatic } from '../../server/membership-problems.ts';
import { hasEnsemble, type Server } from '../../server/server.ts';
import { inheritStartupVariables } from '../../server/startup-variables.ts';
import { resolveLocalTarget } from '../../server/target/directories.ts';
import { rejectOtherHost } from '../../server/target/host.ts';
import { readSavedFlags, readToolSettings } from '../../server/target/settings.ts';
import { listDirectoryFlags, rejectBlankDirectory, rejectMixedVolume } from '../../server/target/volume.ts';
import { type Command, dispatch, type Invocation } from '../../settings/cli/dispatch.ts';
import { parseOptionValues } from '../../settings/cli/option-values.ts';
import { peerSettings, volumeSettings } from '../../settings/cli/used-settings.ts';
import { resolveHostname } from '../../settings/hostname.ts';
import { displayName, type Settings } from '../../settings/resolve.ts';
import { createCommandNetwork } from '../../startup/survey.ts';
import { commandName, log, type Subcommand } from './command.ts';
import { createLocalMember } from './local-member.ts';
import { subcommands } from './subcommands.ts';

type Flags = ReadonlyMap<string, readonly string[]>;

const overview = Object.entries(subcommands)
  .map(([name, { about }]) => `  ${commandName} ${name.padEnd(9)}${about}`)
  .join('\n');

const zkMember: Command = {
  name: commandName,
  usage: `${commandName} SUBCOMMAND [flags]\n\nManages the members of an ensemble from one of its servers. status, recover, resync and record work in every membership mode; the other subcommands need ZK_MEMBERSHIP=dynamic.\n\n${overview}`,
  options: {},
  examples: [
    { about: 'Show the members', command: 'zk-member status' },
    { about: 'Copy the data from the other members', command: 'zk-member resync' },
  ],
  positionalChoices: Object.keys(subcommands),
  takesSettings: false,
  epilogue: `Run ${commandName} SUBCOMMAND --help for details.`,
  subcommands: Object.fromEntries(
    Object.entries(subcommands).map(([name, subcommand]) => [name, toCommand(name, subcommand)]),
  ),
  unknownSubcommandFix: (name) => (name === '' ? undefined : `${commandName} --help lists the subcommands`),
  run: () => dispatch(['--help'], zkMember),
};

function toCommand(name: string, subcommand: Subcommand): Command {
  return {
    name: `${commandName} ${name}`,
    usage: `${commandName} ${name} [flags]\n\n${subcommand.details}`,
    options: subcommand.options,
    examples: subcommand.examples,
    isDestructive: subcommand.isDestructive ?? false,
    takesSettings: true,
    usedSettings: [...volumeSettings, ...peerSettings, ...(subcommand.extraSettings ?? [])],
    checkFlags: ({ flags }) => checkTarget(flags, subcommand),
    epilogue:
      "The command uses the server's settings.\nExit codes: 0 success, 1 timeout or unexpected members, 64 usage error, 70 internal error, 74 I/O error, 78 refused, 129 SIGHUP, 130 SIGINT, 143 SIGTERM.",
    run: (invocation) => runSubcommand(name, subcommand, invocation),
  };
}

function checkTarget(flags: Flags, { writesVolume }: Subcommand): void {
  const settings = readToolSettings(flags);
  const target = resolveLocalTarget(settings);
  rejectOtherHost(flags, target);
  if (!writesVolume || listDirectoryFlags(flags).length === 0) return;
  rejectBlankDirectory(flags);
  rejectInvalidTarget(settings);
  rejectMixedVolume(flags, { ...target, dirs: settings.values });
}

const isError = ({ severity }: Problem): boolean => severity === 'error';
const targetSettings = ['dataDir', 'dataLogDir', 'confDir', 'clientPort', 'clientPortAddress'] as const;

/** An invalid setting has its default value, which would select another volume or server. */
function rejectInvalidTarget({ invalid, problems }: Settings): void {
  if (targetSettings.some((name) => invalid.has(name)))
    throw new OperationalError(exitCodes.configuration, problems.filter(isError));
}

async function runSubcommand(
  name: string,
  subcommand: Subcommand,
  { flags: settingFlags, options: subcommandFlags }: Invocation,
): Promise<number> {
  exitOnSignals(commandName);
  const server = await loadLocalServer(settingFlags, subcommand);
  const { settings, host } = server;
  setLogFormat(settings.values.logFormat);
  if (server.mode !== 'dynamic' && !subcommand.supportsStaticMembership) {
    // The preStop hook runs `leave` in every membership mode, and must succeed.
    const isPreStopHook = name === 'leave' && host.isPod;
    if (!isPreStopHook) throw staticMembershipError(server);
    log('nothing to do: the ensemble uses static membership');
    return exitCodes.done;
  }
  rejectInvalidTarget(settings);
  if (!hasEnsemble(server))
    throw new OperationalError(exitCodes.configuration, [
      ...settings.problems.filter(isError),
      ...server.ensembleProblems,
    ]);

  const network = await createCommandNetwork(server);
  const instance = { host, names: resolveHostname(host, settings), settings, environment: process.env };
  const local = createLocalMember(instance, server.ensemble, network.sendCommand);
  return subcommand.run(local, parseOptionValues(subcommand.options, subcommandFlags), { server, network });
}

/**
 * Loads the server's settings and volume.
 *
 * zk-member does not inherit the server's flags, or the variables that a start script exported, so startup saves them in files.
 * The first load locates those files. If they add anything, a second load applies them. This command's flags take precedence.
 */
async function loadLocalServer(flags: Flags, { skipsDataParsing }: Subcommand): Promise<Server> {
  const inspection = skipsDataParsing ? 'names' : 'contents';
  const server = loadServer(flags, process.env, { inspection });
  const savedFlags = await readSavedFlags(server.settings);
  const hasNewFlags = [...savedFlags.keys()].some((flag) => !flags.has(flag));
  // This adds the saved variables to `process.env`.
  const hasNewVariables = inheritStartupVariables(server.settings, process.env);
  if (!hasNewFlags && !hasNewVariables) return server;
  return loadServer(new Map([...savedFlags, ...flags]), process.env, { inspection });
}

function staticMembershipError({ settings }: Server): OperationalError {
  const setting = `${displayName(settings, 'membership')}=${settings.origins.membership?.text ?? 'static'}`;
  return new OperationalError(exitCodes.configuration, membersAreStatic(setting));
}

void runCommand(commandName, (argv) => dispatch(argv, zkMember));
