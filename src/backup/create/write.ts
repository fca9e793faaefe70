// Writes a backup: a tar archive that is also a complete data folder, with a manifest and checksums at its end.
import { createHash } from 'node:crypto';
import { fstatSync, readSync } from 'node:fs';
import { OperationalError, status } from '../../problem.ts';
import { epochFiles } from '../../volume/contents.ts';
import {
  checksumsPath,
  epochPattern,
  type Manifest,
  manifestPath,
  renderChecksums,
  renderManifest,
} from '../archive/manifest.ts';
import { endOfArchive, paddingFor, renderHead } from '../archive/write-tar.ts';
import type { Collected, CollectedFile } from './collect.ts';
import { changedMeanwhile } from './problems.ts';

/** Takes the archive piece by piece, and settles when it may have the next. */
export type Write = (piece: Buffer) => Promise<void>;

/** A small file of the volume, read when its turn comes; undefined where there is none. */
export type ReadVolumeFile = (path: string) => string | undefined;

const pieceBytes = 1024 ** 2;

/**
 * @returns how many bytes the archive has
 */
export async function createBackup(
  { files }: Collected,
  read: ReadVolumeFile,
  manifest: Manifest,
  write: Write,
): Promise<number> {
  const checksums = new Map<string, string>();
  let total = 0;
  const put = async (piece: Buffer) => {
    total += piece.length;
    await write(piece);
  };
  const add = async (path: string, bytes: number, modifiedMs: number, pieces: Iterable<Buffer>) => {
    const hash = createHash('sha256');
    await put(renderHead({ path, bytes, modifiedMs }));
    for (const piece of pieces) {
      hash.update(piece);
      await put(piece);
    }
    await put(paddingFor(bytes));
    checksums.set(path, hash.digest('hex'));
  };
  const addText = async (path: string, text: string | undefined) => {
    const bytes = Buffer.from(text ?? '');
    if (text !== undefined) await add(path, bytes.length, Date.now(), [bytes]);
  };
  for (const one of files) await add(`version-2/${one.name}`, one.bytes, one.modifiedMs, piecesOf(one));
  // After the logs, because an epoch is noted before its first transaction; and the accepted one is never the older.
  for (const path of epochFiles.toReversed().map((name) => `version-2/${name}`)) {
    const text = read(path);
    // A restore rejects a corrupt epoch file, and does not need one.
    if (epochPattern.test(text ?? '')) await addText(path, text);
  }
  for (const name of ['myid', 'zk-bootstrap.json']) await addText(name, read(name));
  await addText(manifestPath, renderManifest(manifest));
  await addText(checksumsPath, renderChecksums(checksums));
  await put(endOfArchive);
  return total;
}

function* piecesOf({ kind, name, descriptor, bytes, modifiedMs }: CollectedFile): Generator<Buffer> {
  const buffer = Buffer.allocUnsafe(Math.min(pieceBytes, bytes));
  for (let offset = 0; offset < bytes; ) {
    const piece = buffer.subarray(
      0,
      readSync(descriptor, buffer, 0, Math.min(pieceBytes, bytes - offset), offset),
    );
    if (piece.length === 0) throw new OperationalError(status.files, changedMeanwhile(name));
    yield piece;
    offset += piece.length;
  }
  if (kind === 'snapshot' && fstatSync(descriptor).mtimeMs !== modifiedMs)
    throw new OperationalError(status.files, changedMeanwhile(name));
}
