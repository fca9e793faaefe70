// Notices that the reader of stdout is gone, as that of a killed test run is, without a byte written to it.
import { spawn } from 'node:child_process';
import { fstatSync } from 'node:fs';

/**
 * To select(), which bash does for `read -t 0`, a pipe whose reader is gone is readable, also at the end that is written.
 * Node has no call for that. The shell ends with this process, because its stdin does.
 */
const watch = 'while ! read -rt 0 -u 3; do read -rt 1; (($? > 128)) || exit 1; done';

/** @param gone called when stdout is a pipe or a socket that has no reader any more */
export function watchReader(gone: () => void): void {
  const stdout = fstatSync(1);
  if (!stdout.isFIFO() && !stdout.isSocket()) return;
  const parent = process.ppid;
  const shell = spawn('bash', ['-c', watch], { stdio: ['pipe', 'ignore', 'ignore', 1], env: {} });
  // Without bash no server starts, which is reported there.
  shell.once('error', () => {});
  shell.once('exit', (status) => {
    if (status === 0) gone();
    // bash 3.2 (macOS) has no `read -t 0`. A socket comes from a Node parent, which is the reader.
    else if (status === 1 && stdout.isSocket())
      setInterval(() => process.ppid !== parent && gone(), 1000).unref();
  });
  shell.unref();
}
