// Reads the scripts, log configurations and other files that exist in the configuration directory before startup.

import { accessSync, constants, realpathSync, statSync } from 'node:fs';
import { actAs, type ServerAccount } from '../base/accounts.ts';
import { ignoreErrors, readText } from '../base/files.ts';
import { readMounts } from '../base/host.ts';
import { errorCode } from '../base/problem.ts';
import { type ConfFile, type ConfFiles, confFileNames, findAuthor } from '../config/conf-files.ts';
import type { Environment } from '../settings/sources.ts';

/** @param serverAccount the account that the server will run as, if it differs from this process's account */
export function readConfFiles(
  confDir: string,
  environment: Environment,
  serverAccount: ServerAccount | undefined,
): ConfFiles {
  const existingNames = confFileNames.filter((name) => isFile(`${confDir}/${name}`));
  if (existingNames.length === 0) return {};
  const mounts = readMounts();
  const readConfFile = (path: string): ConfFile => {
    try {
      const text = readText(path);
      const isMounted = isMountPoint(path, mounts);
      const author = findAuthor(text, { isMounted, environment });
      if (author === 'user') actAs(serverAccount, () => assertReadable(path));
      // Even an unwritable file can be replaced with a new one.
      const canReplace = () => !isMounted && canWrite(confDir);
      const isReadOnly = author === 'toolkit' && !canWrite(path) && !canReplace();
      return { path, text, author, ...(isReadOnly && { isReadOnly }) };
    } catch (error) {
      // The author is unknown, so the file must not be overwritten.
      return { path, text: '', author: 'user', readError: errorCode(error) };
    }
  };
  return Object.fromEntries(existingNames.map((name) => [name, readConfFile(`${confDir}/${name}`)]));
}

export function isMountPoint(path: string, mounts = readMounts()): boolean {
  // The kernel lists mount points by their real paths, and the configuration directory may be a symlink.
  const realPath = realpathSync(path);
  return mounts.some((mount) => mount.path === realPath);
}

/**
 * Throws if the server's account cannot read a file that root could read. If that account may not even enter the
 * directory, `isFile` is false and the check passes, because startup later chowns the directory to that account.
 */
function assertReadable(path: string): void {
  if (isFile(path)) readText(path);
}

function canWrite(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function isFile(path: string): boolean {
  return ignoreErrors(() => statSync(path, { throwIfNoEntry: false })?.isFile()) ?? false;
}
