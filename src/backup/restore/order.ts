// Brings a staged backup into service, so that a volume has all of it or what it had before. Once the order is written
// there is only one way, forwards: a run that is killed is finished by the next, and by the start of the server.
import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { attemptWrite, readText, removeFile, syncFolder, writeFile } from '../../system/files.ts';
import { historyPath, markerPath, restoreOrderPath } from '../../volume/contents.ts';
import { type History, renderHistory } from '../../volume/history.ts';
import { eachOf, type Folders, stagingOf } from '../folders.ts';

/** @param history that of the volume with the backup; its time names what is kept of the data that was there */
export function orderRestore(folders: Folders, history: History): void {
  const { dataDir } = folders;
  let time = history.started.time.replace(/[-:]|\.\d+/g, '');
  // Two restores within one second.
  while (eachOf(folders).some((folder) => existsSync(`${folder}/version-2.before-${time}`))) time += '+';
  writeFile(historyPath(stagingOf(dataDir)), renderHistory(history));
  writeFile(restoreOrderPath(dataDir), `${time}\n`);
}

export function isOrdered({ dataDir }: Folders): boolean {
  return existsSync(restoreOrderPath(dataDir));
}

/** Whether a run was killed after it had begun to move the staged data into place. */
export function isPartlyApplied(folders: Folders): boolean {
  if (!isOrdered(folders)) return false;
  const time = readText(restoreOrderPath(folders.dataDir)).trim();
  return eachOf(folders).some(
    (folder) =>
      !existsSync(`${stagingOf(folder)}/version-2`) || existsSync(`${folder}/version-2.before-${time}`),
  );
}

/** Removes the order first, so that a partly deleted staging directory is never applied. */
export function cancelRestore(folders: Folders): void {
  if (isOrdered(folders)) removeFile(restoreOrderPath(folders.dataDir));
  removeStaged(folders);
}

/** Every step can be made again. */
export function finishRestore(folders: Folders): void {
  const { dataDir, dataLogDir } = folders;
  const time = readText(restoreOrderPath(dataDir)).trim();
  const setAside = (path: string) =>
    attemptWrite(path, () => {
      if (existsSync(path)) renameSync(path, `${path}.before-${time}`);
    });
  // The logs first: with the snapshots alone a server would start, and lack what is in the logs.
  for (const folder of eachOf(folders)) {
    const staged = `${stagingOf(folder)}/version-2`;
    if (!existsSync(staged)) continue;
    const data = `${folder}/version-2`;
    if (existsSync(data) && readdirSync(data).length > 0) setAside(data);
    attemptWrite(data, () => renameSync(staged, data));
    syncFolder(folder);
  }
  const history = historyPath(stagingOf(dataDir));
  if (existsSync(history)) {
    setAside(historyPath(dataDir));
    attemptWrite(historyPath(dataDir), () => renameSync(history, historyPath(dataDir)));
  }
  // This is the volume to continue from.
  writeFile(markerPath(dataLogDir), 'restored\n');
  attemptWrite(stagingOf(dataDir), () => rmSync(restoreOrderPath(dataDir)));
  syncFolder(stagingOf(dataDir));
  removeStaged(folders);
}

export function removeStaged(folders: Folders): void {
  for (const staging of eachOf(folders).map(stagingOf))
    attemptWrite(staging, () => rmSync(staging, { recursive: true, force: true }));
}
