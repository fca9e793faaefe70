// Switches zk-restore from root to the server's user. A volume that is in use keeps its owner, because a chown would take the
// files from the running server.

import { existsSync, lstatSync, mkdtempSync, rmdirSync } from 'node:fs';
import { actAs, dropPrivileges, findAccount, type ServerAccount } from '../../../base/accounts.ts';
import { makeDirectory } from '../../../base/directories.ts';
import { ignoreErrors } from '../../../base/files.ts';
import { isLocked } from '../../../base/lock.ts';
import { displayName, type Settings, suggestSetting } from '../../../settings/resolve.ts';
import { rejectDanglingLinks } from '../../../volume/dangling-link.ts';
import { findHeldLock } from '../../../volume/lock.ts';
import { volumeContent } from '../../../volume/ownership.ts';
import { historyPath, lockPath, restoreLockPath, stagingPath } from '../../../volume/paths.ts';
import { type DataDirs, distinctDirs } from '../../../volume/volume.ts';
import { rejection } from '../problems.ts';

/** @throws {OperationalError} if a directory's disk is missing, or a server with another non-root user has locked the volume */
export function becomeVolumeOwner(dirs: DataDirs, settings: Settings): void {
  rejectDanglingLinks(dirs);
  const isRoot = process.getuid?.() === 0;
  const configured = isRoot ? findAccount(settings.values.user) : undefined;
  const hasServer = isRoot && findHeldLock(dirs) !== undefined;
  const account = hasServer ? chooseStagingAccount(dirs.dataDir, configured, settings) : configured;
  const keepsOwner = hasServer || (isRoot && isLocked(restoreLockPath(dirs.dataDir)));
  for (const directory of distinctDirs(dirs))
    if (!keepsOwner || !existsSync(directory)) makeDirectory(directory, account, volumeContent);
  if (account) dropPrivileges(account);
}

/**
 * Returns undefined to remain root, if only root can write the volume. A server without root must match `account`, because it
 * cannot move another user's staged files into place.
 */
function chooseStagingAccount(
  dataDir: string,
  account: ServerAccount | undefined,
  settings: Settings,
): ServerAccount | undefined {
  // Startup creates both files. Either can be left from an earlier user, but the history only while the server is on hold.
  const owners = [historyPath(dataDir), lockPath(dataDir)].flatMap(
    (path) => ignoreErrors(() => lstatSync(path)) ?? [],
  );
  const [server] = owners;
  const uid = account?.uid ?? 0;
  const isOwner = (candidate: number | undefined): boolean => owners.some((owner) => owner.uid === candidate);
  if (!server || isOwner(uid)) return account;
  const newOwner = actAs(account, () => findOwnerOfNewFiles(dataDir));
  if (isOwner(newOwner)) return account;
  // Root must not write where another user can plant a link.
  if (owners.every((owner) => owner.uid === 0)) return newOwner === undefined ? undefined : account;
  const subject = displayName(settings, 'user');
  throw rejection({
    id: 'volume-in-use',
    severity: 'error',
    subject,
    message: `${subject} selects user ${uid}, but a server of user ${server.uid} has locked ${dataDir}, and could not use the staged files`,
    fix: `run zk-restore again with ${suggestSetting(settings, 'user', `${server.uid}:${server.gid}`)}`,
  });
}

/** Returns undefined without write access. Some network file systems assign one owner to all files, whoever creates them. */
function findOwnerOfNewFiles(directory: string): number | undefined {
  return ignoreErrors(() => {
    const path = mkdtempSync(`${stagingPath(directory)}.`);
    const { uid } = lstatSync(path);
    rmdirSync(path);
    return uid;
  });
}
