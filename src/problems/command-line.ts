// The problems of command lines, for all programs.
import type { ProblemPages } from './page.ts';

export const commandLine = {
  'unknown-flag': {
    severity: 'error',
    title: 'Unknown flag',
    fix: 'Use the flag that the message suggests, or see --help. Flags start with two hyphens. To turn off a boolean flag, omit it or pass --NAME=false; --no-NAME is not supported.',
  },
  'unexpected-argument': {
    severity: 'error',
    title: 'Unexpected argument',
    fix: 'Remove the argument. If it is a flag value, put it directly after the flag: --tick-time 2000 or --tick-time=2000. Quote values that contain spaces.',
  },
  'flag-needs-value': {
    severity: 'error',
    title: 'A flag value is missing, is empty or starts with a hyphen',
    fix: 'Put the value after the flag. Use = if it starts with a hyphen, as in --jvm-flags=-Xss1m. If it comes from a shell variable, check that the variable is set.',
  },
  'flag-given-twice': {
    severity: 'error',
    title: 'A single-value flag is repeated',
    meaning: 'Aliases are the same flag: --tick_time is --tick-time, and --servers is --replicas.',
    fix: 'Remove the duplicate. Check both command and args in the container spec.',
  },
  'flag-renamed': {
    severity: 'note',
    title: 'A flag was renamed; the old name still works',
    fix: 'Use the new name shown in the message.',
  },
  'conflicting-flags': {
    severity: 'error',
    title: 'Two flags are mutually exclusive',
    fix: 'Remove one of the flags. To get both results, run the command twice.',
  },
  'flag-needs-flag': {
    severity: 'error',
    title: 'A flag requires another flag',
    fix: 'Add the flag named in the message, or remove the dependent flag.',
  },
} as const satisfies ProblemPages;
