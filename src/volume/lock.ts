// Locks a volume so that a second server cannot use it. A force-deleted pod may still be running, and a ReadWriteOnce volume
// is exclusive to a node, not to a pod. The toolkit holds the lock during startup, and bin/internal/run-server then takes it
// again for ZooKeeper. The log directory has a lock of its own, because a command can pair it with another data directory.

import { isLocked, type LockFailure, lockFile, readHolder, tryLockDirectory } from '../base/lock.ts';
import { explainFileFailure } from '../base/permissions.ts';
import { exitCodes, OperationalError, type Problem } from '../base/problem.ts';
import { lockPath } from './paths.ts';
import type { DataDirs } from './volume.ts';

/**
 * Locks the volume until this process exits. Returns the lock file's path, or a warning if locking is not possible.
 * @throws {OperationalError} with `exitCodes.configuration` if another server is using the volume
 */
export function lockVolume(
  dataDir: string,
  dataLogDir = dataDir,
): { readonly path: string } | { readonly problem: Problem } {
  const path = lockPath(dataDir);
  const lock = lockFile(path);
  if (lock.kind === 'busy') throw volumeInUse(path, lock.holder);
  if (!tryLockDirectory(dataLogDir)) throw volumeInUse(dataLogDir, 'another process');
  return lock.kind === 'acquired' ? { path } : { problem: notLocked(path, lock, [dataDir, dataLogDir]) };
}

/** Returns the path of a lock that another process holds. Unlike `lockVolume`, this creates no file, so root may call it. */
export function findHeldLock({ dataDir, dataLogDir }: DataDirs): string | undefined {
  if (isLocked(lockPath(dataDir))) return lockPath(dataDir);
  // The directory may be a symbolic link, which `isLocked` does not follow.
  return isLocked(`${dataLogDir}/.`) ? dataLogDir : undefined;
}

function notLocked(subject: string, lock: LockFailure, directories: readonly string[]): Problem {
  const problem = { id: 'volume-not-locked', severity: 'warning', subject } as const;
  if (lock.kind === 'impossible')
    return {
      ...problem,
      message: `${subject} cannot be locked (${lock.reason}); a second server on this volume would not be detected`,
      fix: 'install flock (util-linux) in the image, or use a file system with locks; never run two pods on one volume',
    };
  const { reason, fix } = explainFileFailure(subject, lock.code, directories);
  return {
    ...problem,
    message: `${subject} cannot be locked by user ${process.getuid?.()} (${lock.code})${reason}; a second server on this volume may not be detected`,
    fix: `${fix}; then restart the server`,
  };
}

export function volumeInUse(path: string, holder = readHolder(path)): OperationalError {
  return new OperationalError(exitCodes.configuration, {
    id: 'volume-in-use',
    severity: 'error',
    subject: path,
    message: `${path} is locked by ${holder}: another server is using this volume`,
    fix: 'stop the other server first; if its pod was force-deleted, wait for the container to exit',
  });
}

/** Warns that the lock does not protect the server, because zk-gen-config releases it by exiting before the server starts. */
export function lockReleasedOnExit(path: string): Problem {
  return {
    id: 'lock-not-kept',
    severity: 'note',
    subject: path,
    message: `${path} is locked only until zk-gen-config exits; a second server on this volume would not be detected`,
    fix: 'start the server with zk-entrypoint instead of zk-gen-config and zkServer.sh',
  };
}
