// Reports progress and notes from the code that zk-backup and zk-restore share, under the name of the running command.
import { formatSize } from '../../base/format.ts';
import { logFormat, logInfo, logProblems } from '../../base/log.ts';
import type { Problem } from '../../base/problem.ts';
import { writeStderr } from '../../base/streams.ts';

const terminalIntervalMs = 200;
const logIntervalMs = 10_000;
/** Moves the cursor to the start of the line and clears the line. */
const clearLine = '\r\x1b[K';

let command = 'zk-backup';
let isProgressVisible = false;

export function setCommandName(name: string): void {
  command = name;
}

export function logNote(message: string): void {
  clearProgress();
  logInfo(command, message);
}

export function logWarnings(warnings: readonly Problem[]): void {
  logProblems(command, warnings);
}

export interface Progress extends Disposable {
  add(bytes: number, total: number): void;
}

/** Reports a transfer: as an updating line on a terminal, or as periodic entries in a JSON log. */
export function startProgress(): Progress {
  const isJsonLog = logFormat() === 'json';
  const intervalMs = isJsonLog ? logIntervalMs : terminalIntervalMs;
  let doneBytes = 0;
  let lastReportMs = isJsonLog ? Date.now() : 0;
  return {
    add(bytes, total) {
      doneBytes = Math.min(doneBytes + bytes, total);
      if (Date.now() - lastReportMs < intervalMs) return;
      lastReportMs = Date.now();
      const text = `${formatSize(doneBytes)} of ${formatSize(total)}`;
      if (isJsonLog) logInfo(command, text, { bytes: doneBytes, total });
      else if (process.stderr.isTTY) {
        writeStderr(`${clearLine}${command}: ${text}`);
        isProgressVisible = true;
      }
    },
    [Symbol.dispose]: clearProgress,
  };
}

export function clearProgress(): void {
  if (isProgressVisible) writeStderr(clearLine);
  isProgressVisible = false;
}
