// Writes a chunk completely to a file or to standard output, without delaying a signal.

import { write, writeSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { attemptWrite, writeFailure } from '../../base/files.ts';
import { errorCode } from '../../base/problem.ts';
import { restoreBlockingStreams } from '../../base/streams.ts';

const writeInThread = promisify(write);
const stdoutDescriptor = 1;

export async function writeAll(path: string, file: number, chunk: Buffer): Promise<void> {
  for (let offset = 0; offset < chunk.length; )
    offset += attemptWrite(path, () => writeSync(file, chunk, offset));
  // Signals are delivered only between turns of the event loop.
  await nextTurn();
}

/**
 * Writes in another thread, because the reader can stall indefinitely. Reports an I/O error even if the reader merely closes
 * the pipe, because a partial archive is not a backup.
 */
export async function writeToStdout(chunk: Buffer): Promise<void> {
  restoreBlockingStreams();
  for (let offset = 0; offset < chunk.length; ) {
    try {
      offset += (await writeInThread(stdoutDescriptor, chunk, offset)).bytesWritten;
    } catch (error) {
      if (errorCode(error) !== 'EAGAIN') throw writeFailure('standard output', error);
      // A non-blocking socket is full.
      await pause(1);
    }
  }
}
