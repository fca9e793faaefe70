// Rejects a data directory that is a symbolic link to a missing disk. Creating the link's target would give an empty server,
// whose writes go to the root file system.

import { lstatSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ignoreErrors } from '../base/files.ts';
import { readVolumeMounts } from '../base/host.ts';
import { findMount, type Mount } from '../base/mounts.ts';
import { exitCodes, OperationalError, type Problem } from '../base/problem.ts';
import { shell } from '../base/shell.ts';
import { type DataDirs, distinctDirs } from './volume.ts';

interface DanglingLink {
  readonly path: string;
  readonly target: string;
}

/** @throws {OperationalError} for each link to a missing directory that no mounted volume would hold */
export function rejectDanglingLinks(dirs: DataDirs): void {
  const found = distinctDirs(dirs).flatMap(
    (directory) => ignoreErrors(() => findDanglingLink(`${directory}/version-2`)) ?? [],
  );
  // Both directories may be below the same link.
  const links = new Map(found.map((link) => [link.path, link]));
  const problems = [...links.values()].filter((link) => !leadsToVolume(link, readVolumeMounts()));
  if (problems.length > 0) throw new OperationalError(exitCodes.files, problems.map(linkTargetMissing));
}

/** Returns the first missing component of the path if it is a link, with the end of its chain of links. Throws for a loop. */
function findDanglingLink(path: string): DanglingLink | undefined {
  if (exists(path)) return undefined;
  const parent = dirname(path);
  if (!exists(parent)) return findDanglingLink(parent);
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
  const target = resolve(realpathSync(parent), readlinkSync(path));
  return { path, target: findDanglingLink(target)?.target ?? target };
}

function exists(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}

/** An anonymous volume takes the place of a missing mount, so it counts only if the link is not on a mounted volume either. */
function leadsToVolume({ path, target }: DanglingLink, mounts: readonly Mount[]): boolean {
  const targetMount = findMountOfEntry(target, mounts);
  if (targetMount.kind === 'anonymous') return findMountOfEntry(path, mounts).kind !== 'explicit';
  return targetMount.path !== '/';
}

/** Returns the mount of the nearest existing parent directory. */
function findMountOfEntry(path: string, mounts: readonly Mount[]): Mount {
  const parent = dirname(path);
  return exists(parent) ? findMount(realpathSync(parent), mounts) : findMountOfEntry(parent, mounts);
}

export function linkTargetMissing({ path, target }: DanglingLink): Problem {
  return {
    id: 'link-target-missing',
    severity: 'error',
    subject: path,
    message: `${path} is a symbolic link to ${target}, which does not exist and is on no mounted volume; the server would start without the data there`,
    fix: `mount the disk that holds ${target}; only for a new server that needs no such disk, create the directory: ${shell`mkdir -p ${target}`}`,
  };
}
