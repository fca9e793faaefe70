// Looks for ZooKeeper data outside the configured directories. rules/other-directories.ts chooses where to look, and
// evaluates the result.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { ignoreErrors, readText } from '../base/files.ts';
import { readVolume } from './read.ts';
import type { OtherDirectory } from './rules/other-directories.ts';
import { type DataDirs, distinctDirs, hasData } from './volume.ts';

/** Matches the directories of a staged restore and of set-aside data. */
const toolkitDirectory = /^(?:zk-restore|version-2)|\.(?:aside|before)-/;

/**
 * @param reportIfUnreadable directories to inspect, and to report even if they are unreadable. Other unreadable directories
 * are skipped, because a container has many mounts that belong to other users.
 * @param roots the directories to search along with their subdirectories
 */
export function findOtherData(
  reportIfUnreadable: readonly string[],
  roots: readonly string[],
  used: DataDirs,
): readonly OtherDirectory[] {
  const usualPlaces = new Set([...reportIfUnreadable, ...roots.flatMap((root) => [root, `${root}/data`])]);
  const paths = new Set([...usualPlaces, ...roots.flatMap(listSubdirectories)]);
  for (const path of distinctDirs(used)) paths.delete(path);
  // Only an unreadable directory has a `code`.
  const found = inspectDirectories([...paths].map((path) => ({ path }))).filter(
    ({ path, code }) => code === undefined || reportIfUnreadable.includes(path),
  );
  // Data in a usual place is assumed to be this server's. Data elsewhere may belong to another server.
  return found.map((other) =>
    usualPlaces.has(other.path) ? other : { ...other, ownerIds: findOwnerIds(other, found) },
  );
}

function listSubdirectories(root: string): readonly string[] {
  return (ignoreErrors(() => readdirSync(root, { withFileTypes: true })) ?? [])
    .filter((entry) => !entry.isFile() && !toolkitDirectory.test(entry.name))
    .map(({ name }) => `${root}/${name}`);
}

/**
 * Returns the server IDs that the directory may belong to, or undefined if they are unknown. A separate log directory has no
 * myid, so it takes the IDs of the directories that have only snapshots.
 */
function findOwnerIds(
  other: OtherDirectory,
  found: readonly OtherDirectory[],
): readonly number[] | undefined {
  const isLogDirectory = !other.hasSnapshots && Number.isNaN(readMyId(other));
  const snapshotDirectories = found.filter(({ hasSnapshots, hasLogs }) => hasSnapshots && !hasLogs);
  const ids = (isLogDirectory ? snapshotDirectories : [other]).map(readMyId);
  return ids.length === 0 || ids.some(Number.isNaN) ? undefined : ids;
}

/** Returns NaN if the file is missing or invalid. */
function readMyId({ path }: OtherDirectory): number {
  return Number.parseInt(ignoreErrors(() => readText(`${path}/myid`)) ?? '', 10);
}

/** Returns the directories that contain ZooKeeper data now, or that are unreadable and therefore might. */
export function inspectDirectories(directories: readonly OtherDirectory[]): readonly OtherDirectory[] {
  return directories.flatMap(({ path, ownerIds }): readonly OtherDirectory[] => {
    if (!mayHaveDataFiles(path)) return [];
    const { volume, unreadable } = readVolume(path, path, 'names');
    if (hasData(volume))
      return [{ path, ownerIds, hasSnapshots: volume.hasValidSnapshot, hasLogs: volume.hasTransactionLogs }];
    const failure = unreadable.find((entry) => entry.path === `${path}/version-2`);
    return failure ? [{ path, ownerIds, code: failure.code }] : [];
  });
}

/** True if version-2 exists, or if the directory exists but cannot be searched. */
function mayHaveDataFiles(directory: string): boolean {
  try {
    return statSync(`${directory}/version-2`, { throwIfNoEntry: false }) !== undefined;
  } catch {
    return existsSync(directory);
  }
}
