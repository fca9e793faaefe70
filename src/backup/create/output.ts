// Where a backup goes: standard output, or a file that is there only when it is whole.
import { closeSync, fsyncSync, openSync, renameSync, rmSync, statSync, writeSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { errorCode } from '../../problem.ts';
import { attemptWrite, syncFolder } from '../../system/files.ts';
import { letStreamsBlock } from '../../system/streams.ts';
import { deferCleanup } from '../archive/extract.ts';
import type { Write } from './write.ts';

/** @throws {OperationalError} 74 also when the reader has gone: what it has is no backup */
export function toStdout(): Write {
  letStreamsBlock();
  return (piece) => writeWhole('standard output', 1, piece);
}

async function writeWhole(name: string, file: number, piece: Buffer): Promise<void> {
  for (let at = 0; at < piece.length; ) {
    const written = attemptWrite(name, () => writeSome(file, piece, at));
    if (written === 0) await pause(1);
    at += written;
  }
  // A signal is delivered only between turns.
  await nextTurn();
}

/** None when a socket that does not block is full. */
function writeSome(file: number, piece: Buffer, at: number): number {
  try {
    return writeSync(file, piece, at);
  } catch (error) {
    if (errorCode(error) === 'EAGAIN') return 0;
    throw error;
  }
}

/**
 * Writes a file by its sibling.
 * @throws {OperationalError} 74 when it cannot be written; nothing is left of it
 */
export async function toFile<T>(path: string, work: (write: Write) => Promise<T>): Promise<T> {
  const sibling = join(dirname(path), `.${basename(path)}.new`);
  const file = attemptWrite(path, () => openSync(sibling, 'w', 0o600));
  using _ = deferCleanup(() => rmSync(sibling, { force: true }));
  try {
    const result = await work((piece) => writeWhole(path, file, piece));
    attemptWrite(path, () => {
      fsyncSync(file);
      renameSync(sibling, path);
      syncFolder(dirname(path));
    });
    return result;
  } finally {
    closeSync(file);
  }
}

export function isDirectory(path: string): boolean {
  return attemptWrite(path, () => statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false);
}
