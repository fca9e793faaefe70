// Prepares the restored data in a staging directory on the volume, which the server does not read.
import { closeSync, fsyncSync, ftruncateSync, mkdirSync, openSync, renameSync, rmSync } from 'node:fs';
import { attemptWrite, syncFolder, writeFile } from '../../system/files.ts';
import { epochFiles } from '../../volume/contents.ts';
import type { DataSet } from '../../zookeeper/data/data-set.ts';
import { renderNoOpLog } from '../../zookeeper/data/log.ts';
import type { DataState } from '../../zookeeper/data/state.ts';
import { zxidOf } from '../../zookeeper/data/zxid.ts';
import type { Destination } from '../archive/read.ts';
import { type Folders, stagingOf } from '../folders.ts';
import { removeStaged } from './order.ts';

type Staging = Required<Destination>;

/** Discards whatever a killed run left behind. */
export function createStaging(folders: Folders): Staging {
  removeStaged(folders);
  const staging = {
    snapshot: `${stagingOf(folders.dataDir)}/version-2`,
    log: `${stagingOf(folders.dataLogDir)}/version-2`,
  };
  for (const path of Object.values(staging)) attemptWrite(path, () => mkdirSync(path, { recursive: true }));
  return staging;
}

/** Reduces the extracted files to exactly those of the state, and flushes them to disk. */
export function keepOnly({ snapshot, logs }: DataState, extracted: DataSet, staging: Staging): void {
  const lengths = new Map(
    logs.filter(({ runs }) => runs.length > 0).map((log) => [log.path, log.validBytes]),
  );
  for (const { kind, path, name } of [...extracted.snapshots, ...extracted.logs])
    attemptWrite(path, () => {
      if (path !== snapshot?.path && !lengths.has(path)) return rmSync(path);
      flush(path, lengths.get(path));
      // A bare snapshot gets its name only after it was parsed.
      if (!path.endsWith(`/${name}`)) renameSync(path, `${staging[kind]}/${name}`);
    });
  for (const path of Object.values(staging)) attemptWrite(path, () => syncFolder(path));
}

/**
 * A server rejects clients that have seen a higher zxid than its own. An ensemble enters the new epoch with its first
 * election. A standalone server ignores the epoch files, so it needs a transaction in that epoch.
 */
export function startEpoch(epoch: number, isStandalone: boolean, staging: Staging): void {
  for (const name of epochFiles) writeFile(`${staging.snapshot}/${name}`, String(epoch));
  const zxid = zxidOf(epoch, 1);
  if (isStandalone) writeFile(`${staging.log}/log.${zxid.toString(16)}`, renderNoOpLog(zxid, Date.now()));
}

function flush(path: string, length: number | undefined): void {
  const file = openSync(path, 'r+');
  try {
    if (length !== undefined) ftruncateSync(file, length);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
