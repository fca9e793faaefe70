// Sets a volume's data aside, so that the server rejoins without data and copies it from the leader. Nothing is deleted:
// version-2, for example, is renamed to version-2.aside-STAMP. An intent file is written first and removed last, so that the
// next startup completes an interrupted run before it does anything else.

import { existsSync, readdirSync, renameSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { attemptWrite, readText, removeFile, syncDirectory, writeFile } from '../../base/files.ts';
import { logInfo } from '../../base/log.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import {
  asidePath,
  dynamicConfigDir,
  historyPath,
  markerPath,
  resyncRequestPath,
  setAsideIntentPath,
} from '../paths.ts';
import { removeGuardRecord } from '../records/guard-record.ts';
import { buildLostHistory } from '../records/history.ts';
import { renderHistory } from '../records/history-json.ts';
import { removeResyncRequest } from '../records/resync-request.ts';
import type { DataDirs } from '../volume.ts';

interface SetAsideContext {
  readonly settings: { readonly values: DataDirs };
  readonly mode: MembershipMode;
  readonly toolkit: string;
  readonly time: string;
}

export function isSetAsidePending(directories: DataDirs): boolean {
  return existsSync(setAsideIntentPath(directories.dataDir));
}

/** The caller must hold the volume lock. Every step is idempotent. */
export function setDataAside(program: string, context: SetAsideContext, myId: number, reason: string): void {
  const { settings, mode, toolkit, time } = context;
  const { dataDir, dataLogDir } = settings.values;
  const intent = setAsideIntentPath(dataDir);
  if (!existsSync(intent)) writeFile(intent, `${formatStamp(time)}\n`);
  const stamp = readText(intent).trim();
  // A leftover marker would let the empty volume vote.
  removeFile(markerPath(dataLogDir));
  removeResyncRequest(settings.values);
  // The guard record describes the newest log by name, and a later log could get the same name.
  removeGuardRecord(dataLogDir);
  for (const directory of new Set([dataDir, dataLogDir])) moveAside(`${directory}/version-2`, stamp);
  // The stored member lists and the history go with the data that they describe.
  for (const path of [dynamicConfigDir(dataDir), historyPath(dataDir)]) moveAside(path, stamp);
  // A new history shows that this server once had data. Otherwise it would look new, and could help form an empty ensemble.
  const history = buildLostHistory({ id: myId, zookeeper: null, toolkit, time }, mode);
  writeFile(historyPath(dataDir), renderHistory(history));
  removeFile(intent);
  logInfo(program, `data set aside in ${listSetAsideCopies(settings.values).join(', ')}: ${reason}`);
}

/** Converts an ISO 8601 time to a suffix for set-aside files. */
export function formatStamp(time: string): string {
  return time.replace(/[-:.]/g, '');
}

/** Renames a file or directory with a timestamp suffix, and returns the new path. Does nothing if it was already moved. */
export function moveAside(path: string, stamp: string, directory = dirname(path)): string {
  const target = asidePath(`${directory}/${basename(path)}`, stamp);
  if (existsSync(path) && !existsSync(target)) moveDurably(path, target);
  return target;
}

export function moveDurably(path: string, target: string): void {
  attemptWrite(path, () => {
    renameSync(path, target);
    for (const directory of new Set([dirname(target), dirname(path)])) syncDirectory(directory);
  });
}

/** Lists the directories that hold set-aside snapshots and transaction logs. */
export function listSetAsideCopies({ dataDir, dataLogDir }: DataDirs): readonly string[] {
  return [...new Set([dataDir, dataLogDir])].filter(existsSync).flatMap((directory) =>
    readdirSync(directory, { withFileTypes: true })
      .filter((entry) => !entry.isFile() && entry.name.startsWith(asidePath('version-2', '')))
      .map(({ name }) => `${directory}/${name}`),
  );
}

/** Discards a resync request and an interrupted run, which would otherwise set freshly restored data aside. */
export function cancelSetAside(directories: DataDirs): void {
  const paths = [resyncRequestPath(directories.dataDir), setAsideIntentPath(directories.dataDir)];
  for (const path of paths.filter(existsSync)) removeFile(path);
}
