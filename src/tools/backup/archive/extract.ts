// Writes the files of a backup to disk.

import { closeSync, ftruncateSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attemptWrite, writeFailure } from '../../../base/files.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { deferCleanup } from '../../../base/signals.ts';

const zeros = Buffer.alloc(256 * 1024);

/** Writes a file, leaving holes for zeros so that the preallocated part of a log takes no space. */
export async function extractFile(path: string, chunks: AsyncIterable<Buffer>): Promise<void> {
  const file = attemptWrite(path, () => openSync(path, 'w', 0o644));
  try {
    let size = 0;
    for await (const chunk of chunks) {
      const isAllZeros = chunk.equals(zeros.subarray(0, chunk.length));
      let offset = isAllZeros ? chunk.length : 0;
      while (offset < chunk.length)
        offset += attemptWrite(path, () =>
          writeSync(file, chunk, offset, chunk.length - offset, size + offset),
        );
      size += chunk.length;
    }
    // If the last chunks were skipped as zeros, this extends the file to its full size.
    attemptWrite(path, () => ftruncateSync(file, size));
  } finally {
    closeSync(file);
  }
}

/** Creates a private directory in TMPDIR that is removed at the end of the scope. */
export function scratchDirectory(): Disposable & { readonly path: string } {
  const prefix = join(tmpdir(), 'zk-backup-');
  try {
    const path = mkdtempSync(prefix);
    return { path, ...deferCleanup(() => rmSync(path, { recursive: true, force: true })) };
  } catch (error) {
    const fix = 'set TMPDIR to a writable directory that has room for the extracted files';
    const problems = writeFailure(prefix, error).problems.map((problem) => ({ ...problem, fix }));
    throw new OperationalError(exitCodes.files, problems, { cause: error });
  }
}
