// Denies other users access to the directories on the volume whose zoo.cfg contains a secret. The file's own mode does not
// protect it, because ZooKeeper replaces the file at every reconfiguration.

import { chmodSync, readdirSync, statSync } from 'node:fs';
import { ignoreErrors, readText } from '../../base/files.ts';
import type { Problem } from '../../base/problem.ts';
import { shell } from '../../base/shell.ts';
import { isSecretEntry } from '../../config/private-entries.ts';
import { parseProperties } from '../../zookeeper/zoo-cfg.ts';
import { dynamicConfigDirName } from '../paths.ts';

/** Includes the copies that were set aside. Returns a warning for each directory that other users can still enter. */
export function protectSecrets(dataDir: string): readonly Problem[] {
  return (ignoreErrors(() => readdirSync(dataDir)) ?? [])
    .filter((name) => name.startsWith(dynamicConfigDirName))
    .map((name) => `${dataDir}/${name}`)
    .filter((directory) => containsSecret(`${directory}/zoo.cfg`) && !closeDirectory(directory))
    .map((directory) => secretExposed(directory, statSync(directory).mode));
}

/** With dynamic membership, `superDigest` is not a secret: it is generated, and does not reveal its random password. */
function containsSecret(zooCfg: string): boolean {
  const entries = parseProperties(ignoreErrors(() => readText(zooCfg)) ?? '');
  const isDynamic = new Map(entries).get('reconfigEnabled') === 'true';
  return entries.some((entry) => isSecretEntry(entry) && !(isDynamic && entry[0].endsWith('.superDigest')));
}

/** Removes the permissions of other users. Returns false if they still have access. */
function closeDirectory(directory: string): boolean {
  const { mode } = statSync(directory);
  const forbidden = groupNeedsAccess(mode) ? 0o007 : 0o077;
  ignoreErrors(() => chmodSync(directory, mode & 0o7777 & ~forbidden));
  return (statSync(directory).mode & forbidden) === 0;
}

/** True if Kubernetes has made the volume writable for its fsGroup, which a server with another UID depends on. */
function groupNeedsAccess(mode: number): boolean {
  return (mode & 0o020) !== 0;
}

export function secretExposed(directory: string, mode: number): Problem {
  const change = groupNeedsAccess(mode) ? 'o-rwx' : 'go-rwx';
  return {
    id: 'secret-on-volume',
    severity: 'warning',
    subject: directory,
    message: `${directory}/zoo.cfg contains a secret, and its directory cannot be made private by user ${process.getuid?.()}`,
    fix: `as its owner or root, run: ${shell`chmod ${change} ${directory}`}`,
  };
}
