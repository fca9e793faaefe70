// Builds the problems that any command reports for an invalid command line.

import { type Problem, quote, redact } from '../../base/problem.ts';
import { closestMatch } from '../../base/suggest.ts';
import { formatAssignment } from '../definition.ts';
import { isSecretName, redactArgument } from '../misplaced-secrets.ts';
import type { CommandSpec } from './command.ts';

/**
 * @param names the command's flags, without dashes
 * @param preceding the unrecognized arguments immediately before this one
 */
function unknownArgument(
  command: CommandSpec,
  input: string,
  names: readonly string[],
  preceding: readonly string[] = [],
): Problem {
  if (mayBeSecret(command, input, preceding)) return valueOfUnknownFlag;
  const arg = redactArgument(input);
  const isFlag = arg.startsWith('-');
  const typed = arg.replace(/=.*/s, '');
  // Escapes control characters, but drops the surrounding quotes.
  const subject = quote(isFlag ? typed : arg).slice(1, -1);
  return {
    id: isFlag ? 'unknown-flag' : 'unexpected-argument',
    severity: 'error',
    subject,
    message: isFlag
      ? `${subject} is not a flag of ${command.name}`
      : `unexpected argument "${subject}": ${command.name} accepts only flags here`,
    fix: command.unknownArgumentFix?.(typed) ?? suggestArgument(command, typed, names),
  };
}

/** Any unknown flag may be a misspelled flag for a secret. Even a secret that starts with a hyphen can follow a secret's name. */
function mayBeSecret(command: CommandSpec, arg: string, preceding: readonly string[]): boolean {
  if (arg.startsWith('-'))
    return preceding.slice(-1).some((flag) => /^-[\w.-]+$/.test(flag) && isSecretName(flag));
  return !command.positionalChoices?.includes(arg) && preceding.some((flag) => /^--?[^-]/.test(flag));
}

const valueOfUnknownFlag: Problem = {
  id: 'unexpected-argument',
  severity: 'error',
  subject: '[hidden]',
  message: 'unexpected argument after an unknown flag; it is not shown, because it may be a secret',
  fix: 'correct the flag, or remove it with its value',
};

function suggestArgument(command: CommandSpec, typed: string, names: readonly string[]): string {
  const isSubcommand = !command.positionals && command.positionalChoices?.includes(typed);
  if (isSubcommand) return `put the subcommand first: ${command.name} ${typed} [options]`;
  const name = typed.replace(/^-+/, '');
  if (closestMatch(name, ['dry-run']) && !names.includes('dry-run')) return suggestPreview(command, names);
  const suggestion = closestMatch(name, names) ?? findOnlyFlagEndingIn(name, names);
  const isOpposite = name.startsWith('no-') && suggestion?.startsWith('no-') === false;
  if (isOpposite) return 'remove it; to disable a switch, use the form --NAME=false';
  const isSafe = suggestion !== undefined && !command.options[suggestion]?.isDestructive;
  return isSafe ? `use --${suggestion}` : `see ${command.name} --help`;
}

/** Finds the flag that `word` abbreviates, as --dir does --data-dir, unless several end in that word. */
function findOnlyFlagEndingIn(word: string, names: readonly string[]): string | undefined {
  const matches = names.filter((name) => name.endsWith(`-${word}`) && !name.startsWith('no-'));
  return matches.length === 1 ? matches[0] : undefined;
}

/** Returns the fix for --dry-run in a command that lacks it. */
function suggestPreview(command: CommandSpec, names: readonly string[]): string {
  if (names.includes('apply')) return 'remove it; without --apply, the command changes nothing';
  return names.includes('print') ? 'use --print' : `see ${command.name} --help`;
}

/** @param names the command's flags, without dashes */
function valueAfterHelpOrVersion(flag: string, value: string, names: readonly string[]): Problem {
  const [output, candidates] =
    flag === '-h'
      ? ['help', ['host', 'host-name', 'listen']]
      : ['toolkit version', ['zookeeper', 'zookeeper-version']];
  const intended = candidates.find((name) => names.includes(name));
  return {
    id: 'unexpected-argument',
    severity: 'error',
    subject: flag,
    message: `unexpected argument ${quote(value)}: ${flag} takes no value, and only prints the ${output}`,
    fix:
      intended === undefined
        ? `remove ${flag} or its value`
        : `use ${formatAssignment(`--${intended}`, redact(value))}`,
  };
}

/** @param next the argument after the flag, if that argument starts with a hyphen */
function flagNeedsValue(name: string, example: string, next?: string): Problem {
  const value = next === undefined || next.startsWith('--') ? example : redact(next);
  return {
    id: 'flag-needs-value',
    severity: 'error',
    subject: `--${name}`,
    message:
      next === undefined
        ? `--${name} needs a value`
        : `--${name} needs a value, but the next argument starts with a hyphen: ${quote(next)}`,
    fix: formatAssignment(`--${name}`, value),
  };
}

function duplicateFlag(occurrences: readonly (readonly [name: string, text: string])[]): Problem {
  const name = occurrences[0]?.[0] ?? '';
  const uses = occurrences.map(([alias, value]) => `--${alias}=${quote(value)}`);
  return {
    id: 'flag-given-twice',
    severity: 'error',
    subject: `--${name}`,
    message: `--${name} is specified more than once: ${uses.join(' ')}`,
    fix: 'keep only one',
  };
}

/** @param fallbackFix the fix to suggest if no subcommand has a similar name, or if that subcommand is destructive */
export function unknownSubcommand(
  command: string,
  name: string,
  subcommands: Readonly<Record<string, Pick<CommandSpec, 'isDestructive'>>>,
  fallbackFix: string,
): Problem {
  const names = Object.keys(subcommands);
  const suggestion = closestMatch(name, names);
  const isSafe = suggestion !== undefined && !subcommands[suggestion]?.isDestructive;
  return {
    id: 'unknown-subcommand',
    severity: 'error',
    subject: name,
    message: `${name} is not a subcommand of ${command}; expected one of ${names.join(', ')}`,
    fix: isSafe ? `use ${command} ${suggestion}` : fallbackFix,
  };
}

function conflictingFlags(name: string, excluded: string): Problem {
  return {
    id: 'conflicting-flags',
    severity: 'error',
    subject: `--${name}`,
    message: `--${name} cannot be combined with --${excluded}`,
    fix: `keep only one: --${excluded} or --${name}`,
  };
}

/** @param needs the flags that make this flag take effect; any one of them is enough */
function flagNeedsFlag(name: string, needs: readonly string[]): Problem {
  const flags = needs.map((flag) => `--${flag}`);
  return {
    id: 'flag-needs-flag',
    severity: 'error',
    subject: `--${name}`,
    message: `--${name} has no effect without ${flags.join(' or ')}`,
    fix: `add ${flags[0]}, or remove --${name}`,
  };
}

/** The problems that parse.ts loads on demand, only for an invalid command line. */
export const flagProblems = {
  unknownArgument,
  valueAfterHelpOrVersion,
  flagNeedsValue,
  duplicateFlag,
  conflictingFlags,
  flagNeedsFlag,
};
