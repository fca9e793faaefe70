// Implements `zk-backup log`, which prints one line for each operation in the transaction logs. It never prints znode
// data.
import { logProblems } from '../../base/log.ts';
import type { Problem } from '../../base/problem.ts';
import { writeStdout } from '../../base/streams.ts';
import type { LocalTarget } from '../../server/target/directories.ts';
import type { Invocation } from '../../settings/cli/dispatch.ts';
import { type OptionValues, parseOptionValues } from '../../settings/cli/option-values.ts';
import type { DataFile } from '../../zookeeper/data/files.ts';
import type { Operation, Transaction } from '../../zookeeper/data/transaction.ts';
import { zxidText } from '../../zookeeper/data/zxid.ts';
import { logNote } from './diagnostics.ts';
import { formatJsonLine, formatPath, formatSession } from './format.ts';
import { adviseOnPeriod, backupSpec, logSpec, overlapsPeriod } from './options.ts';
import { visitLogs, withDataFiles } from './read-data.ts';

const flushLength = 64 * 1024;

type LogOptions = OptionValues<typeof logSpec.options>;

export async function printLog({ options, args: [file] }: Invocation, target: LocalTarget): Promise<void> {
  const logOptions = parseOptionValues(logSpec.options, options);
  for (const message of adviseOnPeriod(logOptions)) logNote(message);
  const warnings = await withDataFiles(file, target, 'logs', (subject, { logs }) =>
    printTransactions(subject, logs, logOptions),
  );
  logProblems(backupSpec.name, warnings);
}

/** Returns a warning for each gap in the output. */
function printTransactions(
  subject: string,
  logs: readonly DataFile[],
  options: LogOptions,
): Promise<readonly Problem[]> {
  const { path: pathPrefix, json } = options;
  const formatOperation = json ? formatAsJson : formatAsRow;
  let output = json ? '' : formatRow('TIME', 'ZXID', 'SESSION', 'OPERATION', 'PATH');
  // Becomes false when the reader of standard output closes the pipe, as `head` does.
  let hasReader = true;
  const flush = (): boolean => {
    hasReader &&= writeStdout(output);
    output = '';
    return hasReader;
  };
  const print = (transaction: Transaction): void => {
    const { timeMs, operations } = transaction;
    if (!hasReader || !overlapsPeriod(timeMs, timeMs, options)) return;
    for (const operation of operations)
      if (pathPrefix === undefined || operation.path?.startsWith(pathPrefix))
        output += formatOperation(transaction, operation);
    if (output.length > flushLength) flush();
  };
  return visitLogs(subject, logs, print, flush);
}

function formatAsJson({ timeMs, zxid, session, isMulti }: Transaction, { name, path }: Operation): string {
  return formatJsonLine({
    time: new Date(timeMs).toISOString(),
    zxid: zxidText(zxid),
    session: formatSession(session),
    operation: name,
    path: path ?? null,
    multi: isMulti,
  });
}

function formatAsRow(
  { timeMs, zxid, session, isMulti }: Transaction,
  { name, path = '-' }: Operation,
): string {
  const time = new Date(timeMs).toISOString();
  const operation = isMulti ? `multi:${name}` : name;
  return formatRow(time, zxidText(zxid), formatSession(session), operation, formatPath(path));
}

function formatRow(time: string, zxid: string, session: string, operation: string, path: string): string {
  return `${time.padEnd(24)}  ${zxid.padEnd(18)} ${session.padEnd(18)} ${operation.padEnd(15)} ${path}\n`;
}
