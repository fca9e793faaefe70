// Declares the usage, flags and examples of the zk-local subcommands. handlers.ts implements them.

import { quoteForShell } from '../../../base/shell.ts';
import { writeStdout } from '../../../base/streams.ts';
import type { CommandSpec } from '../../../settings/cli/command.ts';
import type { Command } from '../../../settings/cli/dispatch.ts';
import { directoryVariable, findRunningDirectories } from '../directory.ts';
import { type Fault, faults } from './faults.ts';
import {
  clean,
  injectFault,
  issueCertificates,
  type SubcommandCall,
  scaleEnsemble,
  showStatus,
  stopServerOrEnsemble,
} from './handlers.ts';

interface LocalSubcommand
  extends Pick<
    CommandSpec,
    'usage' | 'positionals' | 'positionalChoices' | 'options' | 'examples' | 'isDestructive'
  > {
  /** Returns the text to print. */
  run(call: SubcommandCall): Promise<string>;
}

/** The values that shell completion offers for MEMBER. */
const roles = ['leader', 'follower', 'observer'];

const dir = {
  about: `Ensemble directory [default $${directoryVariable}]`,
  value: 'DIR',
};
const json = { about: 'Print JSON' };
const wait = { about: 'Wait until the server is ready' };

const faultDescriptions: Readonly<Record<Fault, string>> = {
  kill: 'Kills a server with SIGKILL. It stays down until it is started.',
  stop: 'Stops a server with SIGTERM, or the whole ensemble if the argument is a directory.',
  start: 'Starts a server that was stopped or has exited.',
  restart: 'Stops a server and starts it.',
  freeze: 'Suspends a server with SIGSTOP. Its connections stay open but get no replies.',
  thaw: 'Resumes a frozen server.',
  wipe: 'Deletes the snapshots and transaction logs of a stopped server, to simulate a lost volume.',
};

const subcommands: Readonly<Record<string, LocalSubcommand>> = {
  status: {
    usage: '[DIR] [flags]\n\nShows the servers of an ensemble, by default the only running one.',
    positionals: ['DIR'],
    options: { dir, json },
    examples: [
      { about: 'Show the servers', command: 'zk-local status ./ensemble' },
      { about: 'Print the connection string', command: 'zk-local status --json | jq -r .connect' },
    ],
    run: showStatus,
  },
  scale: {
    usage:
      'N [flags]\n\nScales an ensemble started with --membership dynamic and waits for the change to complete. Removed servers keep their data.',
    positionals: ['N'],
    options: { dir, json },
    examples: [
      { about: 'Scale to five servers', command: 'zk-local scale 5' },
      { about: 'Scale a specific ensemble', command: 'zk-local scale 3 --dir ./ensemble' },
    ],
    run: scaleEnsemble,
  },
  ...Object.fromEntries(faults.map((fault) => [fault, defineFaultSubcommand(fault)])),
  certificates: {
    usage:
      '[DIR] [flags]\n\nGenerates test certificates in DIR/server, DIR/quorum and DIR/client. Existing certificates are kept unless they expire soon. DIR defaults to the TLS directory of the ensemble in --dir.',
    positionals: ['DIR'],
    options: {
      dir,
      names: {
        about: 'Names and addresses of the servers, separated by commas [default localhost, 127.0.0.1, ::1]',
        value: 'NAMES',
      },
      renew: { about: 'Reissue all certificates' },
    },
    examples: [
      {
        about: 'Generate certificates for three hosts',
        command: 'zk-local certificates ./tls --names zk-0,zk-1,zk-2',
      },
      {
        about: 'Renew the certificates of a running ensemble',
        command: 'zk-local certificates --renew --dir ./ensemble',
      },
    ],
    run: issueCertificates,
  },
  clean: {
    usage: '[flags]\n\nRemoves the temporary directories and servers left by a killed zk-local process.',
    positionals: [],
    options: { kept: { about: 'Also remove directories kept after a failure or by --keep' } },
    examples: [
      { about: 'Clean up after a killed test run', command: 'zk-local clean' },
      { about: 'Also remove the logs of failed runs', command: 'zk-local clean --kept' },
    ],
    isDestructive: true,
    run: clean,
  },
};

export const subcommandNames: readonly string[] = Object.keys(subcommands);

/** Returns the subcommands in the form that `dispatch` takes. */
export function withSubcommands(
  environment: NodeJS.ProcessEnv,
): Pick<Command, 'subcommands' | 'unknownSubcommandFix'> {
  const toCommand = (name: string, subcommand: LocalSubcommand): Command => ({
    ...subcommand,
    name: `zk-local ${name}`,
    usage: `zk-local ${name} ${subcommand.usage}`,
    takesSettings: false,
    epilogue:
      'Exit codes: 0 success, 64 usage error or unknown server, 69 the ensemble is not running or the server is in the wrong state.',
    async run({ args, options }) {
      const directory = options.get('dir') ?? (environment[directoryVariable] || undefined);
      const findRunning = () => findRunningDirectories(environment.TMPDIR || undefined);
      writeStdout(await subcommand.run({ name, args, options, directory, findRunning }));
    },
  });
  return {
    subcommands: Object.fromEntries(
      Object.entries(subcommands).map(([name, subcommand]) => [name, toCommand(name, subcommand)]),
    ),
    unknownSubcommandFix: (name) => `to run ${name} against an ensemble: zk-local -- ${quoteForShell(name)}`,
  };
}

function defineFaultSubcommand(fault: Fault): LocalSubcommand {
  const target = fault === 'stop' ? 'MEMBER|DIR' : 'MEMBER';
  const canWait = ['start', 'restart', 'thaw'].includes(fault);
  return {
    usage: `${target} [flags]\n\n${faultDescriptions[fault]}\nMEMBER is a server name, an ID, or a role: leader, follower or observer.`,
    isDestructive: ['kill', 'stop', 'wipe'].includes(fault),
    positionals: ['MEMBER'],
    positionalChoices: roles,
    options: canWait ? { dir, json, wait } : { dir, json },
    examples: [
      { about: 'Select the server by role', command: `zk-local ${fault} leader` },
      { about: 'Select the server by name', command: `zk-local ${fault} zk-0 --dir ./ensemble` },
    ],
    run: fault === 'stop' ? stopServerOrEnsemble : injectFault,
  };
}
