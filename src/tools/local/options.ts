// Defines the flags with which zk-local starts an ensemble, validates them, and converts them to `Options`.

import { address, oneOf, wholeNumber } from '../../base/parsers.ts';
import { exitCodes, OperationalError, type Problem } from '../../base/problem.ts';
import type { CommandOptions } from '../../settings/cli/command.ts';
import { parseOptionValues, type RawOptions, validateOption } from '../../settings/cli/option-values.ts';
import type { Ports } from './document.ts';
import type { ServerOptions } from './servers/ensemble.ts';
import { checkIgnoredPortFlags, checkPortRanges, checkSavedPorts, portFlags } from './servers/port-flags.ts';
import { loopback } from './servers/ports.ts';

const memberships = oneOf('static', 'dynamic');

export const flagDefinitions = {
  servers: { about: 'Number of voting servers', value: 'N', parser: wholeNumber(1, 99), default: '3' },
  observers: {
    about: 'Number of additional observers',
    value: 'N',
    parser: wholeNumber(0, 99),
    default: '0',
  },
  'client-port': {
    about:
      'First client port; 0 picks free ports for all roles, and is the default with a command, --detach or --json',
    value: 'PORT',
    parser: wholeNumber(0, 65_535, 'a port'),
    default: '2181',
  },
  'secure-client-port': {
    about: 'First TLS client port',
    value: 'PORT',
    parser: wholeNumber(1, 65_535, 'a port'),
    default: '2281',
    needs: ['tls'],
  },
  'server-port': {
    about: 'First quorum port',
    value: 'PORT',
    parser: wholeNumber(1, 65_535, 'a port'),
    default: '2888',
  },
  'election-port': {
    about: 'First leader election port',
    value: 'PORT',
    parser: wholeNumber(1, 65_535, 'a port'),
    default: '3888',
  },
  membership: {
    about: 'Membership mode; zk-local scale requires dynamic [default static]',
    value: 'static|dynamic',
    parser: memberships,
    example: '--membership dynamic',
    complete: async () => memberships.choices ?? [],
  },
  tls: {
    about: 'Require mTLS for clients and between servers, with generated certificates',
  },
  sasl: {
    about: 'Require SASL authentication, with generated credentials',
  },
  listen: {
    about: 'Address that the client ports are bound to',
    value: 'ADDRESS',
    parser: address,
    default: loopback,
    example: '--listen 0.0.0.0',
  },
  zookeeper: {
    about: 'ZooKeeper installation directory, or a version such as 3.9, which is downloaded once',
    value: 'DIR|VERSION',
  },
  'data-dir': {
    about: 'Persistent directory for configuration, data and logs [default a temporary directory]',
    value: 'DIR',
  },
  keep: { about: 'Keep the temporary directory', excludes: ['data-dir'] },
  json: { about: 'Print one line of JSON on stdout when the ensemble is ready' },
  detach: { about: 'Run in the background, and print the ensemble directory when ready', excludes: ['exit'] },
  exit: { about: 'Exit after the startup check' },
  'exit-on-failure': { about: 'Exit with code 69 if a server exits unexpectedly' },
} satisfies CommandOptions;

export interface Options extends ServerOptions {
  /** The number of voting servers. */
  readonly servers: number;
  /** The ports that an earlier run saved in the data directory. If there are any, the servers reuse them. */
  readonly savedPorts: readonly Ports[];
  /** An installation directory or a version. If undefined, the installed ZooKeeper is used. */
  readonly zookeeper: string | undefined;
  /** If undefined, a temporary directory is created. */
  readonly dataDir: string | undefined;
  readonly keepDirectory: boolean;
  readonly printJson: boolean;
  readonly isDetached: boolean;
  /** If true, zk-local exits after the startup check, which writes a znode and reads it from the other servers. */
  readonly exitAfterCheck: boolean;
  /** True if a test or script uses the ensemble. It then defaults to free ports and skips the startup check. */
  readonly isScripted: boolean;
}

/**
 * Converts the flags to options.
 * @param savedPorts the ports that an earlier run saved in the data directory
 * @throws {OperationalError} with every problem found
 */
export function parseOptions(
  flags: RawOptions,
  hasCommand: boolean,
  savedPorts: readonly Ports[] = [],
): Options {
  throwIfAny([
    ...checkValues(flags),
    ...(hasCommand ? checkCommandFlags(flags) : []),
    ...checkSavedPorts(flags, savedPorts),
  ]);
  const values = parseOptionValues(flagDefinitions, flags);
  const isScripted = hasCommand || values.detach || values.json;
  const clientPort = isScripted && !flags.has('client-port') ? 0 : values['client-port'];
  throwIfAny(
    clientPort === 0
      ? checkIgnoredPortFlags(flags)
      : checkPortRanges(values, values.servers + values.observers),
  );

  const keepsPreviousSize = savedPorts.length > 0 && !flags.has('servers');
  return {
    servers: keepsPreviousSize ? savedPorts.length : values.servers,
    observers: values.observers,
    savedPorts,
    firstPorts: {
      client: clientPort,
      ...(values.tls && { secureClient: values['secure-client-port'] }),
      server: values['server-port'],
      election: values['election-port'],
    },
    listen: values.listen,
    membership: values.membership,
    hasTls: values.tls,
    hasSasl: values.sasl,
    zookeeper: values.zookeeper,
    dataDir: values['data-dir'],
    keepDirectory: values.keep,
    printJson: values.json,
    isDetached: values.detach,
    exitAfterCheck: values.exit,
    exitOnFailure: values['exit-on-failure'],
    isScripted,
  };
}

function throwIfAny(problems: readonly Problem[]): void {
  if (problems.length > 0) throw new OperationalError(exitCodes.usage, problems);
}

/** Reports every invalid value, whereas `parseOptionValues` stops at the first. */
function checkValues(flags: RawOptions): readonly Problem[] {
  const flagsWithParsers = ['servers', 'observers', ...portFlags, 'listen', 'membership'] as const;
  return flagsWithParsers.flatMap((flag) => {
    const result = validateOption(flag, flagDefinitions[flag], flags.get(flag));
    return 'problem' in result ? [result.problem] : [];
  });
}

/** Rejects the flags that conflict with a command, which owns stdout and determines when the ensemble stops. */
function checkCommandFlags(flags: RawOptions): readonly Problem[] {
  return ['detach', 'exit', 'json']
    .filter((flag) => flags.has(flag))
    .map((flag) => ({
      id: 'conflicting-flags',
      severity: 'error',
      subject: `--${flag}`,
      message: `--${flag} cannot be combined with a command`,
      fix: `remove --${flag}, or the command after --`,
    }));
}
