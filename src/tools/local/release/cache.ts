// Locates and writes the cache of downloaded releases.

import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { makeDirectory } from '../../../base/directories.ts';
import { attemptWrite, ignoreErrors, writeFile } from '../../../base/files.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { suggestWritableDirectory, writeUnder } from '../paths.ts';

export const cacheVariable = 'XDG_CACHE_HOME';

/** Returns undefined if HOME is empty, or is unset for a UID without a passwd entry. */
export function findUserHome(): string | undefined {
  return ignoreErrors(homedir) || undefined;
}

/** @throws {OperationalError} if neither the variable nor a home directory selects a cache */
export function findCache(environment: NodeJS.ProcessEnv): string {
  const home = findUserHome();
  const root = environment[cacheVariable] || (home && join(home, '.cache'));
  if (root) return resolve(root, 'zk-bootstrap');
  throw new OperationalError(exitCodes.files, {
    id: 'folder-not-writable',
    severity: 'error',
    subject: cacheVariable,
    message: `the download cache cannot be created: neither ${cacheVariable} nor HOME is set`,
    fix: suggestWritableDirectory(cacheVariable),
  });
}

export function writeCacheFile(path: string, content: string | Buffer, mode?: number): void {
  writeUnder(cacheVariable, () => writeFile(path, content, { mode }));
}

/** Creates a directory that appears at `path` only after `fill` has succeeded. */
export async function createCacheEntry(
  path: string,
  fill: (staging: string) => Promise<void>,
): Promise<void> {
  const temporary = writeUnder(cacheVariable, () => {
    makeDirectory(dirname(path), undefined);
    return attemptWrite(path, () => mkdtempSync(`${path}-`));
  });
  try {
    // A temporary directory is private, but an image may fill the cache as one user and run as another.
    const staging = join(temporary, 'entry');
    mkdirSync(staging);
    await fill(staging);
    // A concurrent zk-local may have finished the same download.
    if (!existsSync(path)) renameSync(staging, path);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}
