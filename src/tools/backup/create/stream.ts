// Opens an --output that must be written in place: standard output, a FIFO or a device. A rename would replace it with a file.
import { fstatSync, open, readlinkSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';
import { attemptWrite, ignoreErrors, isSameFile, writeFailure } from '../../../base/files.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { invalidFlag } from '../options.ts';
import { outputIsTerminal } from './problems.ts';

export interface Stream {
  readonly name: string;
  readonly descriptor: number;
}

export const standardOutput: Stream = { name: 'standard output', descriptor: 1 };

/** Returns undefined for a regular file or a new path. */
export async function openStream(path: string): Promise<Stream | undefined> {
  const stream = path === '-' ? standardOutput : await openSpecialFile(path);
  if (stream && isatty(stream.descriptor)) throw new OperationalError(exitCodes.usage, outputIsTerminal());
  return stream;
}

async function openSpecialFile(path: string): Promise<Stream | undefined> {
  const stats = attemptWrite(path, () => statSync(path, { throwIfNoEntry: false }));
  if (stats === undefined || (stats.isFile() && !namesDescriptor(path))) return undefined;
  if (isSameFile(stats, fstatSync(standardOutput.descriptor))) return standardOutput;
  if (stats.isBlockDevice() || stats.isSocket())
    throw invalidFlag('--output', 'a path that is not a disk or a socket', path, 'FILE');
  try {
    // Opening a FIFO waits for a reader, and must not delay a signal.
    return { name: path, descriptor: await promisify(open)(path, 'w') };
  } catch (error) {
    throw writeFailure(path, error);
  }
}

/** A path such as /dev/stdout looks like a regular file if the shell has redirected it to one. */
function namesDescriptor(path: string): boolean {
  const names = [path, ignoreErrors(() => readlinkSync(path)) ?? ''];
  return names.some((name) => /^\/(?:dev\/std(?:out|err)|(?:dev|proc\/\w+)\/fd\/\d+)$/.test(name));
}
