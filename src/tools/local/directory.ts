// Creates, locks and removes the directory of a local ensemble. A marker file, zk-local.json, identifies such a directory.

import { hash } from 'node:crypto';
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { makeDirectory } from '../../base/directories.ts';
import { attemptWrite, ignoreErrors, removeFile, writeFile } from '../../base/files.ts';
import { isLocked, lockFile } from '../../base/lock.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { quoteForShell } from '../../base/shell.ts';
import { checkPath, writeUnder } from './paths.ts';

export interface EnsembleDirectory {
  readonly path: string;
  /** True if the directory was created for this run and is removed afterward by default. */
  readonly isTemporary: boolean;
}

/** The content of zk-local.json. Other releases read the same file, so its fields must not change. */
interface Marker {
  readonly temporary: boolean;
  /** True if the ensemble has stopped and its directory was kept deliberately. */
  readonly kept: boolean;
}

/** The variable that passes the ensemble directory to the command and to subcommands. */
export const directoryVariable = 'ZK_LOCAL_DIR';

const prefix = 'zk-local-';
const lockName = 'zk-local.lock';
const markerName = 'zk-local.json';

/** A Unix socket path holds 108 bytes on Linux and 104 on macOS, including the terminating NUL. */
const maxSocketPathBytes = 103;

export function controlSocketPath(directory: string): string {
  return join(directory, 'control.sock');
}

/**
 * Creates the directory, or a temporary directory if none is specified, and locks it until this process exits.
 * @throws {OperationalError} if the directory cannot be created, or another zk-local is using it
 */
export function claimDirectory(requested: string | undefined): EnsembleDirectory {
  // mkdtemp replaces XXXXXX with six characters, so the length can be checked before anything is created.
  const plannedPath = requested === undefined ? resolve(tmpdir(), `${prefix}XXXXXX`) : resolve(requested);
  if (Buffer.byteLength(controlSocketPath(plannedPath)) > maxSocketPathBytes) throw pathTooLong(plannedPath);
  const subject = requested === undefined ? 'TMPDIR' : '--data-dir';
  const problems = checkPath(subject, plannedPath);
  if (problems.length > 0) throw new OperationalError(exitCodes.usage, problems);
  const path = writeUnder(subject, () => {
    if (requested === undefined)
      return attemptWrite(plannedPath, () => mkdtempSync(resolve(tmpdir(), prefix)));
    makeDirectory(plannedPath, undefined);
    return plannedPath;
  });
  const lock = lockDirectory(path);
  if (lock.kind === 'busy') throw directoryInUse(path, lock.holder);
  const directory = { path, isTemporary: requested === undefined };
  writeUnder(subject, () => writeMarker(directory, { kept: false }));
  // A killed zk-local leaves its socket file behind, which would prevent this one from listening.
  writeUnder(subject, () => removeFile(controlSocketPath(path)));
  if (!directory.isTemporary) ignoreErrors(() => symlinkSync(path, linkPath(path)));
  return directory;
}

/** Removes a temporary directory unless `keep` is set. Returns the path if the directory remains, or null. */
export function releaseDirectory(
  directory: EnsembleDirectory,
  { keep }: { readonly keep: boolean },
): string | null {
  if (directory.isTemporary && !keep) {
    rmSync(directory.path, { recursive: true, force: true });
    return null;
  }
  ignoreErrors(() => unlinkSync(linkPath(directory.path)));
  writeMarker(directory, { kept: true });
  return directory.path;
}

/** True if the directory belongs to a local ensemble, whether or not the ensemble is running. */
export function isEnsembleDirectory(path: string): boolean {
  return readMarker(path) !== undefined;
}

/**
 * Locks and returns this user's temporary ensemble directories that are not in use. A running zk-local holds the lock on
 * its directory, so a directory that cannot be locked is skipped.
 * With `includeKept`, this includes the directories that were kept deliberately, after a failure or by --keep.
 */
export function lockAbandonedDirectories({
  includeKept,
}: {
  readonly includeKept: boolean;
}): readonly string[] {
  return listOwnEntries(tmpdir()).filter((path) => {
    const marker = readMarker(path);
    const isRemovable = marker?.temporary && (includeKept || !marker.kept);
    return isRemovable && lockDirectory(path).kind === 'acquired';
  });
}

/** Returns the directories of this user's running ensembles. */
export function findRunningDirectories(temporaryRoot = tmpdir()): readonly string[] {
  const running = listOwnEntries(temporaryRoot).filter((path) => isLocked(join(path, lockName)));
  return [...new Set(running.map((path) => ignoreErrors(() => readlinkSync(path)) ?? path))];
}

/** While it is in use, a --data-dir has a link among the temporary directories, so that subcommands can find it. */
function linkPath(directory: string): string {
  return join(tmpdir(), `${prefix}${hash('sha256', directory).slice(0, 16)}`);
}

function listOwnEntries(temporaryRoot: string): readonly string[] {
  return (ignoreErrors(() => readdirSync(temporaryRoot)) ?? [])
    .filter((name) => name.startsWith(prefix))
    .map((name) => resolve(temporaryRoot, name))
    .filter((path) => lstatSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.());
}

function lockDirectory(path: string) {
  return lockFile(join(path, lockName));
}

function writeMarker({ path, isTemporary }: EnsembleDirectory, { kept }: Pick<Marker, 'kept'>): void {
  const marker: Marker = { temporary: isTemporary, kept };
  writeFile(join(path, markerName), `${JSON.stringify(marker)}\n`);
}

function readMarker(path: string): Marker | undefined {
  try {
    const marker: unknown = JSON.parse(readFileSync(join(path, markerName), 'utf8'));
    if (typeof marker !== 'object' || marker === null || !('temporary' in marker) || !('kept' in marker))
      return undefined;
    return { temporary: marker.temporary === true, kept: marker.kept === true };
  } catch {
    return undefined;
  }
}

function directoryInUse(path: string, lockHolder: string): OperationalError {
  return new OperationalError(exitCodes.unavailable, {
    id: 'folder-in-use',
    severity: 'error',
    subject: path,
    message: `${path} is in use by another zk-local: ${lockHolder}`,
    fix: `run zk-local stop ${quoteForShell(path)}, or choose another directory with --data-dir`,
  });
}

function pathTooLong(path: string): OperationalError {
  return new OperationalError(exitCodes.usage, {
    id: 'folder-path-too-long',
    severity: 'error',
    subject: path,
    message: `${path} is too long: the path of its control socket would have more than ${maxSocketPathBytes} bytes`,
    fix: 'use a shorter path for --data-dir or TMPDIR',
  });
}
