// Parses a command line into the command's own options, flags for settings (such as --tick-time), and positional
// arguments. The health probe zk-ok uses this code, so it must load little: the caller passes in the settings, and
// help, completion and error messages are imported only on demand.

import { boolean, invalidValue } from '../../base/parsers.ts';
import { exitCodes, OperationalError, type Problem } from '../../base/problem.ts';
import { flagNames, type SettingDefinition } from '../definition.ts';
import type { SettingName } from '../table.ts';
import { type CommandSpec, completionFlag, usesSetting } from './command.ts';
import type { RawOptions } from './option-values.ts';
import type { flagProblems as FlagProblems } from './problems.ts';

declare const TOOLKIT_VERSION: string;

const maxHelpWidth = 80;

type SettingEntries = readonly (readonly [SettingName, SettingDefinition])[];

export interface ParsedArguments {
  /** The values of each setting flag. Only a repeatable flag has more than one value. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
  readonly options: RawOptions;
  /** The positional arguments. There may be fewer than the command accepts. */
  readonly args: readonly string[];
}

/** `output` is the text to print for `--help`, `--version` or shell completion, instead of running the command. */
export type CommandLine = ParsedArguments | { readonly output: string };

/** A flag's parsing rules. All aliases of a flag share one object. */
interface Flag {
  readonly isSetting: boolean;
  /** False for a setting that the command accepts but does not read. */
  readonly isUsed: boolean;
  readonly isSwitch: boolean;
  readonly isRepeatable: boolean;
  /** A valid value or a placeholder, for error messages. */
  readonly example: string;
}

/** One use of a flag, under the alias that the user typed. */
type Occurrence = readonly [name: string, value: string];

/** Builds a problem once problems.ts is loaded. A valid command line never loads that module. */
type DeferredProblem = (problems: typeof FlagProblems) => Problem;

/** The command line, split into flags and positional arguments. Later steps add to `errors`. */
interface ScannedArguments {
  readonly occurrencesByFlag: Map<Flag, [Occurrence, ...Occurrence[]]>;
  readonly args: string[];
  readonly errors: DeferredProblem[];
}

/**
 * @param settings the settings whose flags are accepted in addition to the command's options
 * @param width the terminal width in columns, if stdout is a terminal
 * @throws {OperationalError} with every problem in the command line
 */
export async function parseCommandLine(
  argv: readonly string[],
  command: CommandSpec,
  settings: SettingEntries,
  width = maxHelpWidth,
): Promise<CommandLine> {
  if (requestsCompletion(argv)) {
    const { renderCompletion } = await import('./help.ts');
    return { output: await renderCompletion(argv, command) };
  }
  const knownFlags = indexFlags(command, settings);
  await throwIfAny(checkHelpAndVersion(argv, command, knownFlags));
  if (requestsHelp(argv)) {
    const { renderHelp } = await import('./help.ts');
    const format = { listAllSettings: argv.includes('--help-all'), width: Math.min(width, maxHelpWidth) };
    return { output: await renderHelp(command, format) };
  }
  if (argv.includes('--version')) return { output: `${TOOLKIT_VERSION}\n` };

  const scanned = scanArguments(argv, command, knownFlags);
  const { flags, options } = collectValues(scanned);
  await throwIfAny([...scanned.errors, ...checkCombinations(command, options)]);
  return { flags, options, args: scanned.args };
}

async function throwIfAny(errors: readonly DeferredProblem[]): Promise<void> {
  if (errors.length === 0) return;
  const { flagProblems } = await import('./problems.ts');
  throw new OperationalError(
    exitCodes.usage,
    errors.map((build) => build(flagProblems)),
  );
}

function requestsCompletion(argv: readonly string[]): boolean {
  return (argv[0] === 'completion' && !requestsHelp(argv)) || argv.includes(completionFlag);
}

function requestsHelp(argv: readonly string[]): boolean {
  return argv.some((arg) => ['--help', '-h', '--help-all'].includes(arg));
}

/** Rejects `-h HOST` and `--version 3.9`, which would exit 0 although the command has not run. */
function checkHelpAndVersion(
  argv: readonly string[],
  { positionalChoices = [] }: CommandSpec,
  knownFlags: ReadonlyMap<string, Flag>,
): readonly DeferredProblem[] {
  return argv.flatMap((arg, index): readonly DeferredProblem[] => {
    const [, flag, value = argv[index + 1]] = /^(-h|--version)(?:=(.+))?$/s.exec(arg) ?? [];
    if (flag === undefined || value === undefined || value.startsWith('-')) return [];
    if ([...positionalChoices, 'completion'].includes(value)) return [];
    return [(problems) => problems.valueAfterHelpOrVersion(flag, value, listUsedFlags(knownFlags))];
  });
}

function listUsedFlags(knownFlags: ReadonlyMap<string, Flag>): readonly string[] {
  return [...knownFlags].filter(([, { isUsed }]) => isUsed).map(([name]) => name);
}

function scanArguments(
  argv: readonly string[],
  command: CommandSpec,
  knownFlags: ReadonlyMap<string, Flag>,
): ScannedArguments {
  const scanned: ScannedArguments = { occurrencesByFlag: new Map(), args: [], errors: [] };
  const { args, errors } = scanned;
  const maxArgs = command.positionals?.length ?? 0;
  const flagNamesToSuggest = [...listUsedFlags(knownFlags), 'help', 'version'];
  let rejectedSinceKnownFlag: readonly string[] = [];
  const reject = (arg: string): void => {
    const preceding = rejectedSinceKnownFlag;
    errors.push((problems) => problems.unknownArgument(command, arg, flagNamesToSuggest, preceding));
    rejectedSinceKnownFlag = [...preceding, arg];
  };

  const rest = [...argv];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    // A single hyphen stands for standard input.
    const isPositional = arg === '-' || !arg.startsWith('-');
    const typed = splitFlag(arg);
    const flag = knownFlags.get(typed.name);
    if (flag) {
      scanFlag(flag, typed, rest, scanned);
      rejectedSinceKnownFlag = [];
    } else if (isPositional && args.length < maxArgs) args.push(arg);
    else if (arg === '--' && maxArgs > 0) {
      // Everything after `--` is positional.
      args.push(...rest.splice(0, maxArgs - args.length));
      rest.splice(0).forEach(reject);
    } else reject(arg);
  }
  return scanned;
}

interface TypedFlag {
  readonly name: string;
  readonly inlineValue: string | undefined;
}

/** Splits --NAME or --NAME=VALUE. The name is empty for any other argument. */
function splitFlag(arg: string): TypedFlag {
  const [, name = '', inlineValue] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
  // Some images spell --tick-time as --tick_time.
  return { name: name.replaceAll('_', '-'), inlineValue };
}

/** Records one use of a flag, or an error if it has no value. A value in the next argument is removed from `rest`. */
function scanFlag(
  flag: Flag,
  { name, inlineValue }: TypedFlag,
  rest: string[],
  { occurrencesByFlag, errors }: ScannedArguments,
): void {
  const value = inlineValue ?? takeValue(flag, rest);
  if (value === undefined) {
    const [next] = rest;
    // An argument with one hyphen, such as -Xss1m, was meant as the value. Skip it to avoid a second error.
    const isNextAnotherFlag = next?.startsWith('--');
    if (!isNextAnotherFlag) rest.shift();
    errors.push((problems) => problems.flagNeedsValue(name, flag.example, next));
  } else if (value.trim() === '' && !flag.isSetting) {
    // Only a setting may be blank, which means unset.
    errors.push((problems) => problems.flagNeedsValue(name, flag.example));
  } else {
    occurrencesByFlag.set(flag, [...(occurrencesByFlag.get(flag) ?? []), [name, value]]);
  }
}

/** Takes the next argument as the value of a flag without `=`, unless that argument looks like a flag. */
function takeValue(flag: Flag, rest: string[]): string | undefined {
  const [next] = rest;
  if (flag.isSwitch) return next === 'true' || next === 'false' ? rest.shift() : 'true';
  return next?.startsWith('-') && next !== '-' ? undefined : rest.shift();
}

/** Separates the setting flags from the command's options. Adds an error for a duplicate flag or an invalid switch. */
function collectValues({ occurrencesByFlag, errors }: ScannedArguments): Omit<ParsedArguments, 'args'> {
  const flags = new Map<string, readonly string[]>();
  const options = new Map<string, string>();
  for (const [flag, occurrences] of occurrencesByFlag) {
    const [[name, value]] = occurrences;
    const values = occurrences.map(([, text]) => text);
    if (isDuplicate(flag, values)) errors.push((problems) => problems.duplicateFlag(occurrences));
    if (flag.isSetting) flags.set(name, flag.isRepeatable ? values : [value]);
    else if (!flag.isSwitch) options.set(name, value);
    else {
      const enabled = boolean.parse(value);
      if (!enabled.ok)
        errors.push(() =>
          invalidValue(`--${name}`, enabled.expected, value, `use --${name} without a value, or omit it`),
        );
      else if (enabled.value) options.set(name, 'true');
    }
  }
  return { flags, options };
}

/**
 * A switch may be repeated with the same value. bin/zk-ok, the shell version of the probe, allows that, and the two must
 * agree.
 */
function isDuplicate({ isRepeatable, isSwitch }: Flag, values: readonly string[]): boolean {
  if (isRepeatable) return false;
  return isSwitch ? new Set(values).size > 1 : values.length > 1;
}

function indexFlags(command: CommandSpec, settings: SettingEntries): ReadonlyMap<string, Flag> {
  const flags = new Map<string, Flag>();
  for (const [settingName, setting] of settings) {
    const flag: Flag = {
      isSetting: true,
      isUsed: usesSetting(command, settingName),
      isSwitch: setting.parser.isSwitch ?? false,
      isRepeatable: false,
      example: 'VALUE',
    };
    for (const name of flagNames(setting)) flags.set(name, flag);
    if (setting.lineFlag) flags.set(setting.lineFlag, { ...flag, isRepeatable: true });
  }
  for (const [name, { value }] of Object.entries(command.options))
    flags.set(name, {
      isSetting: false,
      isUsed: true,
      isSwitch: value === undefined,
      isRepeatable: false,
      example: value ?? 'true',
    });
  return flags;
}

function checkCombinations(command: CommandSpec, specified: RawOptions): readonly DeferredProblem[] {
  const errors: DeferredProblem[] = [];
  for (const [name, { excludes = [], needs = [] }] of Object.entries(command.options)) {
    if (!specified.has(name)) continue;
    for (const excluded of excludes)
      if (specified.has(excluded)) errors.push((problems) => problems.conflictingFlags(name, excluded));
    if (needs.length > 0 && !needs.some((needed) => specified.has(needed)))
      errors.push((problems) => problems.flagNeedsFlag(name, needs));
  }
  return errors;
}
