// Implements a store in a local directory.

import { randomBytes } from 'node:crypto';
import {
  closeSync,
  createReadStream,
  fsyncSync,
  linkSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { attemptWrite, ignoreErrors, removeFile, syncDirectory } from '../../../base/files.ts';
import { errorCode, exitCodes, OperationalError } from '../../../base/problem.ts';
import { beginUninterruptibleWork, deferCleanup } from '../../../base/signals.ts';
import { readAll } from '../archive/byte-stream.ts';
import { attemptRead, unreadable } from '../problems.ts';
import { writeAll } from '../write-all.ts';
import { notDestination } from './problems.ts';
import type { Listing, Produce, Store } from './store.ts';

export function directoryStore(directory: string): Store {
  const locationOf = (name: string): string => join(directory, name);
  return {
    location: directory,
    locationOf,
    subdirectory: (name) => directoryStore(locationOf(name)),
    parent: () => directoryStore(locationOf('..')),
    list: async () => listDirectory(directory),
    read: (name) => readChunks(locationOf(name)),
    readRange: (name, start, length) => readAll(readChunks(locationOf(name), start, start + length - 1)),
    write: (name, produce) =>
      writeAtomically(locationOf(name), produce, (temporaryPath) =>
        renameSync(temporaryPath, locationOf(name)),
      ),
    create: (nextName, produce) => createFile(directory, nextName, produce),
    remove: async (name) => void removeFile(locationOf(name)),
  };
}

function listDirectory(directory: string): Listing {
  if (ignoreErrors(() => statSync(directory).isFile()))
    throw new OperationalError(exitCodes.files, { ...notDestination(directory), id: 'backup-unreadable' });
  // An entry can disappear meanwhile, or be a broken link.
  const entries = attemptRead(directory, () => readdirSync(directory)).map((name) => ({
    name,
    stats: ignoreErrors(() => statSync(join(directory, name))),
  }));
  return {
    files: entries.flatMap(({ name, stats }) => (stats?.isFile() ? { name, bytes: stats.size } : [])),
    // The lost+found directory of ext4 is readable only by root.
    directories: entries.flatMap(({ name, stats }) =>
      stats?.isDirectory() && name !== 'lost+found' ? name : [],
    ),
  };
}

async function* readChunks(path: string, start = 0, end?: number): AsyncGenerator<Buffer> {
  try {
    yield* createReadStream(path, { start, end, highWaterMark: 256 * 1024 });
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Host names and process IDs repeat between containers, so only a random name keeps concurrent jobs apart. */
const newTemporaryName = (): string => `.zk-backup-${randomBytes(8).toString('hex')}.new`;
const temporaryNamePattern = /^\.zk-backup-[0-9a-f]{16}\.new$/;
const abandonedAfterMs = 24 * 3_600_000;

/** Writes to a temporary file in the same directory, so that no other name ever holds a partial backup. */
async function writeAtomically<Result>(
  path: string,
  produce: Produce,
  publish: (temporaryPath: string) => Result,
): Promise<Result> {
  const directory = dirname(path);
  ignoreErrors(() => removeAbandonedFiles(directory));
  const temporaryPath = join(directory, newTemporaryName());
  const file = attemptWrite(path, () => openSync(temporaryPath, 'wx', 0o600));
  using _ = deferCleanup(() => rmSync(temporaryPath, { force: true }));
  try {
    await produce((chunk) => writeAll(path, file, chunk));
    attemptWrite(path, () => fsyncSync(file));
    await beginUninterruptibleWork('the backup');
    return attemptWrite(path, () => {
      const result = publish(temporaryPath);
      syncDirectory(directory);
      return result;
    });
  } finally {
    closeSync(file);
  }
}

/** A killed job leaves its temporary file behind, and no later job reuses the name. */
function removeAbandonedFiles(directory: string): void {
  for (const name of readdirSync(directory).filter((entry) => temporaryNamePattern.test(entry))) {
    const path = join(directory, name);
    if (Date.now() - statSync(path).mtimeMs > abandonedAfterMs) rmSync(path);
  }
}

function createFile(directory: string, nextName: () => string, produce: Produce): Promise<string> {
  let name = nextName();
  return writeAtomically(join(directory, name), produce, (temporaryPath) => {
    while (!publishIfFree(temporaryPath, join(directory, name))) name = nextName();
    return name;
  });
}

/** Returns false if `path` exists. */
function publishIfFree(temporaryPath: string, path: string): boolean {
  try {
    publishExclusively(temporaryPath, path);
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false;
    throw error;
  }
}

/** Throws EEXIST if `path` exists. Unlike a rename, a link never replaces a file. */
function publishExclusively(temporaryPath: string, path: string): void {
  try {
    linkSync(temporaryPath, path);
  } catch {
    // Some file systems, such as SMB shares, have no hard links, so reserve the name with an empty file. If the link failed
    // because `path` exists, this fails with EEXIST too.
    closeSync(openSync(path, 'wx', 0o600));
    renameSync(temporaryPath, path);
  }
}
