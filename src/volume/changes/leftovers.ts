// Decides what to do with the leftover files that need no operator: the temporary snapshots of interrupted syncs, and
// redundant copies of data files. ZooKeeper would load both despite their suffix.

import { existsSync, readdirSync, statSync } from 'node:fs';
import {
  type DataFile,
  openDataSet,
  readLog,
  readSnapshot,
  validSnapshots,
} from '../../zookeeper/data/files.ts';
import type { DataDirs } from '../volume.ts';

export type Cleanup =
  | { readonly kind: 'remove-temporary-snapshots'; readonly paths: readonly string[] }
  | { readonly kind: 'keep-temporary-snapshot'; readonly path: string; readonly target: string }
  | { readonly kind: 'set-leftover-aside'; readonly file: DataFile };

const temporarySuffix = /\.tmp$/;

/** True for the snapshot of an interrupted sync. A server renames this file before it acknowledges the snapshot. */
export function isTemporarySnapshot({ kind, name }: DataFile): boolean {
  return kind === 'snapshot' && temporarySuffix.test(name);
}

/**
 * Returns the next step of the cleanup, and changes nothing. The caller applies the step, and calls again while `file` exists.
 *
 * Repeated interruptions must not fill the volume. At most one snapshot therefore stays set aside, and it is complete.
 */
export function cleanUpTemporarySnapshot(file: DataFile, dirs: DataDirs): Cleanup {
  const earlier = listSetAsideSnapshots(dirs);
  // Strip .tmp, because `readSnapshot` selects the decompressor by the extension (.gz or .snappy).
  const isComplete = readSnapshot({ ...file, name: file.name.replace(temporarySuffix, '') }).isValid;
  if (!isComplete) return { kind: 'remove-temporary-snapshots', paths: [...earlier, file.path] };
  if (hasServerContinuedFrom(file, dirs))
    return {
      kind: 'keep-temporary-snapshot',
      path: file.path,
      target: file.path.replace(temporarySuffix, ''),
    };
  return earlier.length > 0
    ? { kind: 'remove-temporary-snapshots', paths: earlier }
    : { kind: 'set-leftover-aside', file };
}

/** True if later logs depend on the temporary snapshot. That happens if ZooKeeper has restarted from it without the toolkit. */
function hasServerContinuedFrom({ zxid }: DataFile, { dataDir, dataLogDir }: DataDirs): boolean {
  const data = openDataSet(dataDir, dataLogDir);
  const [snapshot] = validSnapshots(data);
  const isNewest = !snapshot || snapshot.zxid < zxid;
  return isNewest && data.logs.some((log) => log.zxid > zxid);
}

/** Lists the temporary snapshots that earlier startups have moved from version-2 up into the data directory. */
export function listSetAsideSnapshots({ dataDir }: DataDirs): readonly string[] {
  // On a new volume, the data directory itself may not exist.
  if (!existsSync(`${dataDir}/version-2`)) return [];
  return readdirSync(dataDir)
    .filter((name) => /^snapshot\..+\.tmp\.aside-\d+T\d+Z$/.test(name))
    .map((name) => `${dataDir}/${name}`);
}

/** True if a data file with an extra suffix is empty, or if the original is intact and has all of the copy's transactions. */
export function isRedundantCopy(copy: DataFile, { dataDir, dataLogDir }: DataDirs): boolean {
  const stats = statSync(copy.path);
  if (!stats.isFile()) return false;
  if (stats.size === 0) return true;
  const { snapshots, logs } = openDataSet(dataDir, dataLogDir);
  const original = (copy.kind === 'log' ? logs : snapshots).find(({ zxid }) => zxid === copy.zxid);
  if (!original) return false;
  if (copy.kind === 'snapshot') return readSnapshot(original).isValid;
  const lastZxid = (file: DataFile): bigint => readLog(file, 'full').runs.at(-1)?.last.zxid ?? 0n;
  return readLog(original, 'full').fault === undefined && lastZxid(original) >= lastZxid(copy);
}
