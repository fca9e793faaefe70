// Brings the data of an archive onto a volume, in a folder beside the data of the server, where no server looks.
import { closeSync, fsyncSync, mkdirSync, openSync, rmSync, truncateSync, writeSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { OperationalError, status } from '../problem.ts';
import { attemptWrite, syncFolder, writeFile } from '../system/files.ts';
import { epochFiles } from '../volume/contents.ts';
import { collect } from './collect.ts';
import { eachOf, type Folders, stagingOf } from './folders.ts';
import type { Manifest } from './manifest.ts';
import { severalFolders } from './problems.ts';
import { readBackup } from './read.ts';

/** More than the elections of an ensemble since its backup; there is room for 30,000 restores of restored data. */
const epochsApart = 65_536;

export interface Staged {
  /** Undefined for an archive of another tool. */
  readonly manifest: Manifest | undefined;
  readonly snapshot: string | null;
  readonly zxid: bigint;
}

/**
 * Unpacks the snapshots, the transaction logs and the epochs of an archive, whatever folders they are in, and judges
 * them as a start does.
 * @throws {OperationalError} when the archive is damaged, or has no data that is whole
 */
export async function stage(path: string, source: AsyncIterable<Buffer>, folders: Folders): Promise<Staged> {
  const staging = { dataDir: stagingOf(folders.dataDir), dataLogDir: stagingOf(folders.dataLogDir) };
  const [data, log] = [`${staging.dataDir}/version-2`, `${staging.dataLogDir}/version-2`];
  for (const folder of eachOf(staging)) makeAnew(folder);
  const from = new Map<string, string>();
  const epochs = new Map<string, number>();
  const manifest = await readBackup(path, source, async (entry, pieces) => {
    const name = basename(entry);
    if (epochFiles.some((one) => one === name)) epochs.set(name, Number(await textOf(pieces)));
    const kind = /^(snapshot|log)\.[0-9a-f]+(?:\.gz|\.snappy)?$/.exec(name)?.[1];
    if (kind === undefined) return;
    const folder = dirname(entry);
    if ((from.get(kind) ?? folder) !== folder)
      throw new OperationalError(status.files, severalFolders(path, [from.get(kind) ?? '', folder]));
    from.set(kind, folder);
    await writePieces(join(kind === 'log' ? log : data, name), pieces);
  });
  using found = await collect(eachOf(staging), false);
  for (const { name, bytes } of found.files)
    if (name !== found.snapshot) truncateSync(join(log, name), bytes);
  writeEpochs(data, epochs, Number(found.last.zxid >> 32n));
  for (const folder of new Set([data, log])) syncFolder(folder);
  return { manifest, snapshot: found.snapshot, zxid: found.last.zxid };
}

/** What another run, or one that was killed, has left there was never in service. */
function makeAnew(staging: string): void {
  attemptWrite(staging, () => {
    rmSync(staging, { recursive: true, force: true });
    mkdirSync(`${staging}/version-2`, { recursive: true });
  });
}

/**
 * The restored ensemble has none of the epochs that the old one had. Else a volume of that one, which turns up later, would
 * have other transactions with the same numbers, and ZooKeeper would mix them. So it copies all the data.
 */
function writeEpochs(folder: string, epochs: ReadonlyMap<string, number>, least: number): void {
  const next = String(Math.max(least, ...epochs.values()) + epochsApart);
  for (const name of epochFiles) writeFile(join(folder, name), next);
}

async function writePieces(path: string, pieces: AsyncIterable<Buffer>): Promise<void> {
  const file = attemptWrite(path, () => openSync(path, 'w', 0o644));
  try {
    for await (const piece of pieces)
      for (let at = 0; at < piece.length; ) at += attemptWrite(path, () => writeSync(file, piece, at));
    attemptWrite(path, () => fsyncSync(file));
  } finally {
    closeSync(file);
  }
}

async function textOf(pieces: AsyncIterable<Buffer>): Promise<string> {
  let text = '';
  for await (const piece of pieces) text += piece.toString('latin1', 0, 20);
  return text;
}
