// Looks for ZooKeeper data outside the configured directories. rules/other-directories.ts chooses where to look, and
// evaluates the result.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { ignoreErrors, readText } from '../../base/files.ts';
import { readVolume } from '../read.ts';
import { type DataDirs, distinctDirs, hasData } from '../volume.ts';
import type { OtherDirectory } from './rules/other-directories.ts';

/** Matches the directories of a staged restore and of set-aside data. */
const toolkitDirectory = /^(?:zk-restore|version-2)|\.(?:aside|before)-/;

/**
 * @param knownDataDirs the directories in which data is commonly found. Only these are reported if they are unreadable, because
 * a container has many mounts that belong to other users.
 * @param roots the directories to search along with their subdirectories
 */
export function findOtherData(
  knownDataDirs: readonly string[],
  roots: readonly string[],
  used: DataDirs,
): readonly OtherDirectory[] {
  const usualPlaces = new Set([...knownDataDirs, ...roots.flatMap((root) => [root, `${root}/data`])]);
  const paths = new Set([...usualPlaces, ...roots.flatMap(listSubdirectories)]);
  for (const path of distinctDirs(used)) paths.delete(path);
  const found = [...paths]
    .flatMap((path) => inspectDirectory(path) ?? [])
    .filter(({ path, code: readError }) => readError === undefined || knownDataDirs.includes(path));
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

/** Returns the server IDs that the directory may belong to, or undefined if they are unknown. */
function findOwnerIds(
  other: OtherDirectory,
  found: readonly OtherDirectory[],
): readonly number[] | undefined {
  const myId = readMyId(other);
  if (myId !== undefined) return [myId];
  if (other.hasSnapshots) return undefined;
  // A separate log directory has no myid. It may be the other half of any directory that has snapshots but no logs.
  const snapshotDirectories = found.filter(({ hasSnapshots, hasLogs }) => hasSnapshots && !hasLogs);
  const ids = snapshotDirectories.flatMap((directory) => readMyId(directory) ?? []);
  const areAllKnown = ids.length === snapshotDirectories.length;
  return ids.length > 0 && areAllKnown ? ids : undefined;
}

/** Returns undefined if the file is missing or invalid. */
function readMyId({ path }: OtherDirectory): number | undefined {
  const id = Number.parseInt(ignoreErrors(() => readText(`${path}/myid`)) ?? '', 10);
  return Number.isNaN(id) ? undefined : id;
}

/** Inspects the results of `findOtherData` again, when the volume is reloaded. Drops the directories whose data is gone. */
export function inspectDirectories(foundEarlier: readonly OtherDirectory[]): readonly OtherDirectory[] {
  return foundEarlier.flatMap(({ path, ownerIds }): readonly OtherDirectory[] => {
    const current = inspectDirectory(path);
    return current ? [{ ...current, ownerIds }] : [];
  });
}

/** Returns undefined unless the directory contains ZooKeeper data, or is unreadable and therefore might. */
function inspectDirectory(path: string): OtherDirectory | undefined {
  if (!mayHaveDataFiles(path)) return undefined;
  const { volume, unreadable } = readVolume(path, path, 'names');
  if (hasData(volume))
    return { path, hasSnapshots: volume.hasValidSnapshot, hasLogs: volume.hasTransactionLogs };
  const failure = unreadable.find((entry) => entry.path === `${path}/version-2`);
  return failure && { path, code: failure.code };
}

/** True if version-2 exists, or if the directory exists but cannot be searched. */
function mayHaveDataFiles(directory: string): boolean {
  try {
    return statSync(`${directory}/version-2`, { throwIfNoEntry: false }) !== undefined;
  } catch {
    return existsSync(directory);
  }
}
