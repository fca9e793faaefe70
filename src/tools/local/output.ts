// Writes zk-local's output while an ensemble runs. A closed pipe or terminal is reported to a callback instead of
// crashing the process, so that the servers are still stopped cleanly.

import { spawn } from 'node:child_process';
import { fstatSync, writeSync } from 'node:fs';
import { infoEntry, logFormat } from '../../base/log.ts';
import { errorCode } from '../../base/problem.ts';

export interface Output {
  /** Writes a human-readable line. */
  print(text: string): void;
  /** Writes human-readable text without appending a newline. */
  write(text: string): void;
  /** Writes a machine-readable line to stdout. */
  printResult(text: string): void;
  /** True if the human-readable output goes to a terminal. */
  readonly isTerminal: boolean;
}

const descriptors = { stdout: 1, stderr: 2 };

/**
 * Creates the output. Messages on stderr follow ZK_LOG_FORMAT, and messages on stdout are always plain text.
 * @param messageStream the stream for human-readable output
 * @param onClosed called when a write fails because the stream has no reader
 */
export function openOutput(messageStream: 'stdout' | 'stderr', onClosed: () => void): Output {
  const writeTo = (stream: 'stdout' | 'stderr') => (text: string) => {
    try {
      writeSync(descriptors[stream], text);
    } catch (error) {
      // EPIPE means a pipe without a reader, and EIO a closed terminal.
      if (['EPIPE', 'EIO'].includes(errorCode(error))) onClosed();
    }
  };
  const write = writeTo(messageStream);
  const printResult = (text: string) => writeTo('stdout')(`${text}\n`);
  if (messageStream === 'stdout' || logFormat() === 'text')
    return {
      write,
      print: (text) => write(`${text}\n`),
      printResult,
      isTerminal: process[messageStream].isTTY,
    };
  // Messages go to stderr as JSON. Each must be a complete log entry, so partial lines and redrawing are not possible.
  const print = (text: string) => write(infoEntry('zk-local', text.trimEnd()));
  return { write: print, print, printResult, isTerminal: false };
}

/**
 * A bash script that detects when the pipe on descriptor 3 loses its reader, for which Node has no API.
 *
 * - `read -t 0 -u 3` calls select(), which reports the write end of a pipe as readable once the reader is gone. The loop
 *   then ends, and the script exits with code 0.
 * - `read -t 1` paces the loop by waiting a second on stdin, a pipe from zk-local that is never written to. It returns
 *   more than 128 on timeout. Any other result means that zk-local has exited, so the script exits with code 1.
 */
const watchScript = 'while ! read -rt 0 -u 3; do read -rt 1; (($? > 128)) || exit 1; done';

/** Calls `onClosed` when stdout is a pipe or socket whose reader exits, such as a killed test run. Writes nothing. */
export function watchStdoutReader(onClosed: () => void): void {
  const stdout = fstatSync(descriptors.stdout);
  if (!stdout.isFIFO() && !stdout.isSocket()) return;
  const parentPid = process.ppid;
  const shell = spawn('bash', ['-c', watchScript], {
    stdio: ['pipe', 'ignore', 'ignore', descriptors.stdout],
    env: {},
  });
  // Ignore a missing bash. The servers need it too, so their failure to start reports the problem.
  shell.once('error', () => {});
  shell.once('exit', (exitCode) => {
    if (exitCode === 0) onClosed();
    // zk-local is still running, so code 1 means that `read` lacks the script's features, as in bash 3.2 (macOS).
    const isScriptUnsupported = exitCode === 1;
    // Node gives its children sockets instead of pipes, so a socket's reader is probably the parent process. The fallback
    // polls the parent PID, which changes when the parent exits.
    if (isScriptUnsupported && stdout.isSocket())
      setInterval(() => process.ppid !== parentPid && onClosed(), 1000).unref();
  });
  shell.unref();
}
