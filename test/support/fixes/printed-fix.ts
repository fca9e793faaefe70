// Takes a fix from a command's output, and splits it into the parts that an operator would paste.

import { execFileSync } from 'node:child_process';

/** Throws if the output does not report the problem. */
export function findFix(output: string, id: string): string {
  const fix = new RegExp(`\\[${id}\\]: .*\\n  fix: (.*)`).exec(output)?.[1];
  if (fix === undefined) throw new Error(`expected the problem ${id}, got:\n${output}`);
  return fix;
}

/** Returns the first alternative that matches, or the first of all. Semicolons in parentheses do not separate. */
export function alternative(fix: string, pattern = /^/): string {
  const found = fix.split(/; (?![^(]*\))/).find((part) => pattern.test(part));
  if (found === undefined) throw new Error(`expected an alternative with ${pattern}, got: ${fix}`);
  return found;
}

/** Returns the pattern's first group, and throws if the fix is worded differently. */
export function extract(fix: string, pattern: RegExp): string {
  const [, value] = pattern.exec(fix) ?? [];
  if (value === undefined) throw new Error(`expected ${pattern} in the fix: ${fix}`);
  return value;
}

/** A command ends an alternative, after a colon. */
export function findCommand(text: string): string | undefined {
  return /: ((?:mv|mkdir|touch|sed|sh|zk-member|zk-restore) .*)/.exec(text)?.[1];
}

/** Returns each `NAME=value`, as a shell reads it, and each `unset NAME` with an undefined value. */
export function findAssignments(text: string): Record<string, string | undefined> {
  const unquote = (word: string) => execFileSync('sh', ['-c', `printf %s ${word}`], { encoding: 'utf8' });
  const assignments = text.matchAll(/\b(Z[A-Z_]+)=((?:'[^']*'|\\'|[^\s',;)])+)/g);
  return Object.fromEntries([
    ...Array.from(text.matchAll(/\bunset (Z[A-Z_]+)/g), ([, name]) => [name, undefined]),
    ...Array.from(assignments, ([, name, word = '']) => [name, unquote(word)]),
  ]);
}
