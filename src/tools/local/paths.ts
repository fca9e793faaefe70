// Reports an unusable directory under the flag or variable that selected it, because the advice for a pod does not apply
// to zk-local.

import { directory, invalidValue } from '../../base/parsers.ts';
import { OperationalError, type Problem } from '../../base/problem.ts';

/** Rejects an absolute path that zk-entrypoint would reject in a setting. */
export function checkPath(subject: string, path: string): readonly Problem[] {
  if (directory.parse(path).ok) return [];
  const fix = `set ${subject} to a path without spaces or other special characters, which ZooKeeper's scripts cannot handle; a symbolic link is enough`;
  return [invalidValue(subject, directory.expected, path, fix)];
}

export function suggestWritableDirectory(subject: string): string {
  return `set ${subject} to a directory that this user can write`;
}

/** Runs an action that writes under the directory selected by `subject`, and replaces the fix of any failure. */
export function writeUnder<T>(subject: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    const problems = error.problems.map((problem) => ({
      ...problem,
      fix: suggestWritableDirectory(subject),
    }));
    throw new OperationalError(error.status, problems, { cause: error });
  }
}
