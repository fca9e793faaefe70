// Logs diagnostics to stderr: as text by default, or as one JSON object per line with ZK_LOG_FORMAT=json.

import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { LoggerOptions, pino } from 'pino';
import { runsInPod } from './pod.ts';
import type { Severity } from './problem.ts';
import { formatProblem, type Problem, redactProblem, redactSentence, selectFix } from './problem.ts';
import { writeStderr } from './streams.ts';

export type LogFormat = 'text' | 'json';
type LogLevel = 'error' | 'warn' | 'info' | 'debug';
type Fields = Readonly<Record<string, unknown>>;

const levelBySeverity: Readonly<Partial<Record<Severity, LogLevel>>> = { error: 'error', warning: 'warn' };

// Read the variable without the settings parser, so that the parser's own problems are logged in the requested format.
let format: LogFormat = /^json$/i.test(process.env.ZK_LOG_FORMAT ?? '') ? 'json' : 'text';

/** The level at which `logDetail` logs. */
let detailLevel: 'info' | 'debug' | 'off' = 'info';

export function setDetailLevel(next: typeof detailLevel): void {
  detailLevel = next;
}

export function setLogFormat(next: LogFormat): void {
  format = next;
}

export function logFormat(): LogFormat {
  return format;
}

export function logProblems(program: string, problems: readonly Problem[]): void {
  writeStderr(problems.map((problem) => problemEntry(program, problem)).join(''));
}

/** Logs a message. `values` appear only in JSON logs, so the message must be complete without them. */
export function logInfo(program: string, message: string, values: Fields = {}): void {
  writeStderr(infoEntry(program, message, values));
}

/** Logs a routine step, such as a written file. zk-gen-config shows these steps; zk-entrypoint does so only when debugging. */
export function logDetail(program: string, message: string): void {
  if (detailLevel === 'off') return;
  writeStderr(format === 'text' ? `${program}: ${message}\n` : jsonLine(detailLevel, program, message, {}));
}

/** Formats a problem as text, with the fix for where this process runs. */
export function problemText(program: string, problem: Problem): string {
  return formatProblem(program, selectFix(problem, runsInPod()));
}

/** Formats a problem in the current log format. */
export function problemEntry(program: string, problem: Problem): string {
  if (format === 'text') return problemText(program, problem);
  const { id, severity, subject, message, fix } = redactProblem(selectFix(problem, runsInPod()));
  return jsonLine(levelBySeverity[severity] ?? 'info', program, message, { problem: id, subject, fix });
}

/** Formats a message in the current log format. `text` overrides the line used for text logs. */
export function infoEntry(
  program: string,
  message: string,
  values: Fields = {},
  text = `${program}: ${message}\n`,
): string {
  return format === 'text'
    ? redactSentence(text)
    : jsonLine('info', program, redactSentence(message), values);
}

export function logBug(program: string, rawStack: string): void {
  const stack = redactSentence(rawStack);
  const message = 'this is a bug in zk-bootstrap; please report it with this text';
  const text = `${program}: ${message}\n${stack}\n`;
  writeStderr(format === 'text' ? text : jsonLine('error', program, `${message}\n${stack}`, {}));
}

/** The path of the pino bundle, defined by the build. It is loaded on first use, so text logs do not pay for it. */
declare const PINO: string;

type JsonFormatter = (level: LogLevel, fields: Fields, message: string) => string;

let formatJson: JsonFormatter | undefined;

/** Formats one JSON log line, including the newline. Undefined values are omitted. */
function jsonLine(level: LogLevel, program: string, message: string, values: Fields): string {
  formatJson ??= createJsonFormatter();
  return formatJson(level, { program, ...values }, message);
}

/** Uses the same field names and levels as the server's JSON log. */
function createJsonFormatter(): JsonFormatter {
  const loaded = createRequire(import.meta.url)(PINO) as { readonly pino: typeof pino };
  const options: LoggerOptions = {
    level: 'debug',
    base: null,
    timestamp: () => `,"time":"${new Date().toISOString()}"`,
    formatters: { level: (label) => ({ level: label.toUpperCase() }) },
  };
  // pino can only write to a destination. It does so synchronously, so the line is buffered when the call returns.
  const buffer: string[] = [];
  const logger = loaded.pino(options, { write: (line) => buffer.push(line) });
  return (level, fields, message) => {
    logger[level](fields, message);
    return buffer.splice(0).join('');
  };
}

/**
 * Writes the problems to the termination log, whose first 4096 bytes Kubernetes shows in the pod status. The kubelet
 * creates the file, so nothing is written outside a pod.
 */
export function writeTerminationLog(text: string): void {
  try {
    const file = openSync('/dev/termination-log', constants.O_WRONLY | constants.O_TRUNC);
    writeSync(file, text);
    closeSync(file);
  } catch {
    // The problems are also on stderr.
  }
}
