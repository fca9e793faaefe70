// Writes the data files of an archive to disk.
import { closeSync, ftruncateSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attemptWrite } from '../../system/files.ts';

const zeros = Buffer.alloc(256 * 1024);

/** Leaves holes for zeros, so that the preallocated part of a log takes no space. */
export async function extractFile(path: string, chunks: AsyncIterable<Buffer>): Promise<void> {
  const file = attemptWrite(path, () => openSync(path, 'w', 0o644));
  try {
    let size = 0;
    for await (const chunk of chunks) {
      let at = chunk.equals(zeros.subarray(0, chunk.length)) ? chunk.length : 0;
      while (at < chunk.length)
        at += attemptWrite(path, () => writeSync(file, chunk, at, chunk.length - at, size + at));
      size += chunk.length;
    }
    attemptWrite(path, () => ftruncateSync(file, size));
  } finally {
    closeSync(file);
  }
}

/** Runs `cleanUp` at the end of the scope, or before SIGINT or SIGTERM ends the process. */
export function deferCleanup(cleanUp: () => void): Disposable {
  const signals = ['SIGINT', 'SIGTERM'] as const;
  for (const signal of signals) process.prependListener(signal, cleanUp);
  return {
    [Symbol.dispose]() {
      for (const signal of signals) process.removeListener(signal, cleanUp);
      cleanUp();
    },
  };
}

/** A private directory in TMPDIR. */
export function scratchDirectory(): Disposable & { readonly path: string } {
  const prefix = join(tmpdir(), 'zk-backup-');
  const path = attemptWrite(prefix, () => mkdtempSync(prefix));
  return { path, ...deferCleanup(() => rmSync(path, { recursive: true, force: true })) };
}
