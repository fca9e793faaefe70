// Runs a command or one of its subcommands: parses the arguments, and either prints help or calls the handler.

import { logProblems, setLogFormat } from '../../base/log.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { writeStdout } from '../../base/streams.ts';
import { settingsTable } from '../table.ts';
import { type CommandSpec, completionFlag } from './command.ts';
import { readCommandLine } from './command-line.ts';
import type { ParsedArguments } from './parse.ts';
import { unknownSubcommand } from './problems.ts';
import { checkUnusedFlags, hasForwardedFlags } from './used-settings.ts';

export interface Invocation extends ParsedArguments {
  /** The arguments after `--`, if the command sets `takesCommand`. Undefined if there is no `--`. */
  readonly trailingArgs: readonly string[] | undefined;
}

export interface Command extends CommandSpec {
  readonly subcommands?: Readonly<Record<string, Command>>;
  /**
   * Returns the fix for an unknown subcommand. A suggestion of a similar subcommand takes precedence over it. If this
   * returns undefined, the name is instead parsed as an argument of this command.
   */
  readonly unknownSubcommandFix?: (name: string) => string | undefined;
  /** True if the arguments after `--` are another command, and must not be parsed. */
  readonly takesCommand?: boolean;
  /** Throws if the command would act on other data than the user's setting flags ask for. */
  readonly checkFlags?: (line: ParsedArguments) => void;
  /** Returns the exit code, or nothing for success. */
  run(invocation: Invocation): Promise<number> | Promise<void>;
}

/**
 * Runs the subcommand that `argv` names, or else the command itself, and returns the exit code.
 *
 * @throws {OperationalError} if the command line is invalid
 */
export async function dispatch(argv: readonly string[], command: Command): Promise<number> {
  const { subcommands = {} } = command;
  const [name, ...rest] = findSubcommandArgs(argv, Object.keys(subcommands)) ?? [];
  if (name === undefined) return execute(argv, command);
  const subcommand = Object.hasOwn(subcommands, name) ? subcommands[name] : undefined;
  if (subcommand) return execute(rest, subcommand);
  const fix = command.unknownSubcommandFix?.(name);
  if (fix === undefined) return execute(argv, command);
  const problem = unknownSubcommand(command.name, name, subcommands, fix);
  throw new OperationalError(exitCodes.usage, problem);
}

/** Returns the subcommand's name followed by its arguments, or undefined if `argv` addresses the parent command. */
export function findSubcommandArgs(
  argv: readonly string[],
  subcommandNames: readonly string[],
): readonly string[] | undefined {
  const [first] = argv;
  if (first === completionFlag) return redirectCompletion(argv, subcommandNames);
  const addressesParent = first === undefined || first.startsWith('-') || first === 'completion';
  return addressesParent ? undefined : argv;
}

/**
 * A completion script passes the completion flag and then the typed line. Once a subcommand's name is followed by another word,
 * that subcommand gets the request: `FLAG zk-member resync --f` becomes `resync FLAG zk-member --f`.
 */
function redirectCompletion(
  [_flag, program = '', name = '', ...args]: readonly string[],
  subcommandNames: readonly string[],
): readonly string[] | undefined {
  const isNameComplete = args.length > 0 && subcommandNames.includes(name);
  return isNameComplete ? [name, completionFlag, program, ...args] : undefined;
}

async function execute(argv: readonly string[], command: Command): Promise<number> {
  const separator = command.takesCommand ? argv.indexOf('--') : -1;
  const args = separator < 0 ? argv : argv.slice(0, separator);
  const trailingArgs = separator < 0 ? undefined : argv.slice(separator + 1);
  const line = await readCommandLine(args, command, process.stdout.columns);
  if ('output' in line) {
    writeStdout(line.output);
    return exitCodes.done;
  }
  if (!hasForwardedFlags(process.env)) checkSettingFlags(command, line);
  return (await command.run({ ...line, trailingArgs })) ?? exitCodes.done;
}

function checkSettingFlags(command: Command, line: ParsedArguments): void {
  const logFormat = settingsTable.logFormat.parser.parse(line.flags.get('log-format')?.[0] ?? '');
  if (logFormat.ok) setLogFormat(logFormat.value);
  command.checkFlags?.(line);
  logProblems(command.name.replace(/ .*/, ''), checkUnusedFlags(command, line.flags));
}
