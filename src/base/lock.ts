// Takes an advisory flock(2) lock, which protects a volume or a zk-local directory from concurrent use.
//
// Node has no flock, so this process opens the file and passes the descriptor to the flock(1) command. The lock belongs
// to the open file, which this process keeps open, so the lock remains after flock(1) exits.

import { type SpawnSyncReturns, type StdioOptions, spawnSync } from 'node:child_process';
import { closeSync, constants, ftruncateSync, openSync, writeSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename } from 'node:path';
import { ignoreErrors, readText } from './files.ts';
import { logFormat } from './log.ts';
import { errorCode } from './problem.ts';
import { isTerminationSignal } from './signals.ts';
import { toolkitCommand } from './toolkit-command.ts';

export type Lock =
  /** This process holds the lock until it calls `release`, exits or calls execve. */
  | { readonly kind: 'acquired'; release(): void }
  /** Another process holds the lock. `holder` names its host, PID and start time. */
  | { readonly kind: 'busy'; readonly holder: string }
  /** Locking is unavailable, for example because flock(1) is missing or the file system has no locks. */
  | { readonly kind: 'impossible'; readonly reason: string }
  /** This process cannot write the file, and could not lock it otherwise. `code` is the errno name. */
  | { readonly kind: 'not-writable'; readonly code: string };

export type LockFailure = Extract<Lock, { kind: 'impossible' | 'not-writable' }>;

/** The exit code that flock(1) is told to use if another process holds the lock. */
const busyExitCode = 78;
const commandNotFoundExitCode = 127;

export function lockFile(path: string): Lock {
  let descriptor: number;
  try {
    descriptor = openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o644);
  } catch (error) {
    // Except on NFS, a lock needs no write access. Replacing the file instead would bypass a process that holds it.
    const readOnly = openReadOnly(path);
    const lock = readOnly === undefined ? undefined : lockOpenFile(path, readOnly);
    return lock && lock.kind !== 'impossible' ? lock : { kind: 'not-writable', code: errorCode(error) };
  }
  return lockOpenFile(path, descriptor);
}

function openReadOnly(path: string): number | undefined {
  return ignoreErrors(() => openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK));
}

function lockOpenFile(path: string, descriptor: number): Lock {
  const result = flock(path, descriptor, 'exclusive');
  const { status } = result;
  if (status === 0) {
    writeHolder(descriptor);
    return { kind: 'acquired', release: () => closeSync(descriptor) };
  }
  closeSync(descriptor);
  if (status === busyExitCode) return { kind: 'busy', holder: readHolder(path) };
  return explainFailure(result);
}

function explainFailure({ status, error, stderr }: SpawnSyncReturns<string>): LockFailure {
  if (status === commandNotFoundExitCode) return { kind: 'impossible', reason: 'flock: ENOENT' };
  return { kind: 'impossible', reason: error ? `flock: ${errorCode(error)}` : stderr.trim() };
}

/** Locks a directory itself, which adds no file to it. Returns false only if another process holds the lock. */
export function tryLockDirectory(path: string): boolean {
  const descriptor = ignoreErrors(() => openSync(path, constants.O_RDONLY | constants.O_DIRECTORY));
  return descriptor === undefined || flock(path, descriptor, 'exclusive').status !== busyExitCode;
}

/** True if another process is known to hold the lock. This neither creates nor writes the file. */
export function isLocked(path: string): boolean {
  return probe(path)?.status === busyExitCode;
}

/** Returns why an existing file cannot be locked, or undefined if locking works. This does not write the file. */
export function findLockFailure(path: string): LockFailure | undefined {
  const result = probe(path);
  return !result || result.status === 0 || result.status === busyExitCode
    ? undefined
    : explainFailure(result);
}

function probe(path: string): SpawnSyncReturns<string> | undefined {
  const descriptor = openReadOnly(path);
  if (descriptor === undefined) return undefined;
  // NFS grants only a shared lock on a read-only descriptor.
  const result = flock(path, descriptor, 'shared');
  closeSync(descriptor);
  return result;
}

/**
 * Runs the arguments after the fourth, and starts report-slow-lock if they are still running after 10 seconds. This process
 * cannot log while it waits for its child. A timeout would be unsafe: when an NFS 3 request is killed, the kernel sends an
 * unlock, which could release the lock of the next attempt. Descriptor 4 is this process's stderr.
 *
 * A pipeline works without /dev/fd, unlike process substitution. It also reaps the watcher, which Node as PID 1 would not.
 */
const watchedCommand = `"\${@:5}" | { exec 3<&-; read -rt 10; (($? > 128)) && ZK_LOG_FORMAT=$1 exec "\${@:2:3}" 2>&4; }
status=\${PIPESTATUS[0]}
((status > 128)) && kill -$((status - 128)) $$
exit $status`;

/**
 * Tries to lock the file without waiting for its holder. The child gets the file as descriptor 3 for flock(1), and as stdin for
 * the Perl fallback, which macOS needs because it has no flock command. bin/internal/run-server has the same fallback.
 */
function flock(path: string, descriptor: number, mode: 'shared' | 'exclusive'): SpawnSyncReturns<string> {
  const program = basename(process.argv[1] ?? '', '.cjs');
  const report = [logFormat(), toolkitCommand('internal/report-slow-lock'), program, path];
  const stdio = [descriptor, 'ignore', 'pipe', descriptor, 2] satisfies StdioOptions;
  const run = (command: string, ...args: readonly string[]): SpawnSyncReturns<string> => {
    // With -p, bash ignores BASH_ENV and the shell options in the environment.
    const watchedArgs = ['-pc', watchedCommand, 'bash', ...report, command, ...args];
    const watched = spawnSync('/bin/bash', watchedArgs, { stdio, encoding: 'utf8' });
    // Locking must also work on a system without bash.
    const result = watched.error ? spawnSync(command, args, { stdio, encoding: 'utf8' }) : watched;
    // Ctrl-C kills the child, but this process may continue. Retry, or the failure would look like a file system without locks.
    return isTerminationSignal(result.signal) ? run(command, ...args) : result;
  };
  const result = run('flock', mode === 'shared' ? '-s' : '-x', '-n', '-E', String(busyExitCode), '3');
  if (!result.error && result.status !== commandNotFoundExitCode) return result;
  // LOCK_SH or LOCK_EX, with LOCK_NB.
  const operation = mode === 'shared' ? 5 : 6;
  return run(
    'perl',
    '-e',
    `flock(STDIN, ${operation}) and exit; $!{EWOULDBLOCK} and exit ${busyExitCode}; warn "$!\\n"; exit 1`,
  );
}

/** Records the holder for other processes' error messages. The lock is valid even if this fails, as on a full disk. */
function writeHolder(descriptor: number): void {
  try {
    ftruncateSync(descriptor);
    writeSync(descriptor, `${hostname()}, process ${process.pid}, since ${new Date().toISOString()}\n`);
  } catch {}
}

export function readHolder(path: string): string {
  return ignoreErrors(() => readText(path).trim()) || 'another process';
}

/** Returns the PID of the process that holds the lock, if that process runs on this host. */
export function findLocalHolder(path: string): number | undefined {
  const [, host, pid] = /^(.*), process (\d+),/.exec(readHolder(path)) ?? [];
  return host === hostname() && isLocked(path) ? Number(pid) : undefined;
}
