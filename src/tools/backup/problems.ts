// Defines the problems that zk-backup and zk-restore report when they read data files and archives.

import { suggestAccessFix } from '../../base/permissions.ts';
import { errorCode, exitCodes, OperationalError, type Problem, quote } from '../../base/problem.ts';
import { quoteForShell } from '../../base/shell.ts';
import type { DataFile, Log } from '../../zookeeper/data/files.ts';
import type { Damage } from '../../zookeeper/data/state.ts';
import { zxidText } from '../../zookeeper/data/zxid.ts';
import type { Manifest } from './archive/manifest.ts';
import { formatPath } from './format.ts';

const maxShownPathLength = 1024;
/** Unlike an s3:// prefix, a local directory does not select one of its backups. */
const selectOneBackup = 'for a directory of backups, pass one of its files';

type Finding = Pick<Damage, 'file' | 'description'>;

export function snapshotAhead(file: DataFile, lastLogged: bigint): Finding {
  return {
    file,
    description: `contains changes after the last logged transaction, zxid ${zxidText(lastLogged)}`,
  };
}

export function noData(subject: string): Problem {
  return {
    id: 'backup-without-data',
    severity: 'error',
    subject,
    message: `no snapshot or transaction log was found in ${subject}`,
    fix: `check the path; ${selectOneBackup}; for a volume, pass the server's directories with --data-dir and --data-log-dir`,
  };
}

export function noLogs(subject: string): Problem {
  return {
    id: 'backup-without-data',
    severity: 'error',
    subject,
    message: `no transaction log was found in ${subject}`,
    fix: "pass a backup that contains logs, or the server's log directory with --data-log-dir",
  };
}

export function incompleteData(subject: string, findings: readonly Finding[]): Problem {
  const causes = findings.map(({ file, description }) => `${file.name} ${description}`);
  return {
    id: 'backup-of-damaged-data',
    severity: 'error',
    subject,
    message: `the data in ${subject} is incomplete: ${causes.join('; ')}`,
    fix: 'use a backup of another server; to salvage the transactions before the damage, run zk-restore --to-zxid=ZXID on the archive or on a copy of the directories',
  };
}

export function dataWarning(subject: string, { file, description }: Finding): Problem {
  return {
    id: 'backup-file-suspect',
    severity: 'warning',
    subject,
    message: `in ${subject}, ${file.name} ${description}`,
    fix: 'ignore this for a snapshot that the server was still writing; otherwise prefer a backup of another server',
  };
}

export function logTruncated(
  subject: string,
  { name, validBytes }: Pick<Log, 'name' | 'validBytes'>,
): Problem {
  return {
    id: 'backup-log-truncated',
    severity: 'warning',
    subject,
    message: `in ${subject}, ${name} ends inside a record after byte ${validBytes}, as an interrupted copy does; any later transactions in that log are missing`,
    fix: 'copy the log again and compare its size with the original, or use the data of another server',
  };
}

export function snapshotOnly(subject: string): Problem {
  return {
    id: 'backup-snapshot-only',
    severity: 'warning',
    subject,
    message: `only a snapshot and no transaction log was found in ${subject}; writes made during or after the snapshot may be missing`,
    fix: "unless there were no such writes, create a backup that includes the server's log directory: zk-backup --data-log-dir=DIR",
  };
}

export function largeRecord(
  subject: string,
  path: string | undefined,
  bytes: number,
  maxBuffer: number,
): Problem {
  const record =
    path === undefined ? 'a record' : `a record for ${formatPath(path.slice(0, maxShownPathLength))}`;
  // A reply is slightly larger than the value in it.
  const mebibytes = Math.ceil((bytes + 1024) / 1024 ** 2);
  return {
    id: 'backup-large-record',
    severity: 'warning',
    subject,
    message: `in ${subject}, ${record} has ${bytes} bytes, which exceeds jute.maxbuffer (${maxBuffer})`,
    fix: `set ZK_MAX_BUFFER=${mebibytes}M or more on every server that loads this data`,
  };
}

export function znodeNotFound(subject: string, path: string): Problem {
  return {
    id: 'znode-not-found',
    severity: 'error',
    subject,
    message: `the znode ${formatPath(path)} does not exist in ${subject}`,
    fix: "specify the full path, including the application's chroot, or omit --path",
  };
}

export function listingIncomplete(subject: string, reason: string): Problem {
  return {
    id: 'backup-listing-incomplete',
    severity: 'warning',
    subject,
    message: `transactions of ${subject} may be missing from the output: ${reason}`,
    fix: 'run zk-backup log on another server',
  };
}

export function fileMissing(command: string): Problem {
  return {
    id: 'argument-missing',
    severity: 'error',
    subject: command,
    message: `${command} requires a backup file`,
    fix: `${command} FILE, or - for standard input`,
  };
}

export function corruptArchive(path: string, reason: string): Problem {
  return {
    id: 'backup-damaged',
    severity: 'error',
    subject: path,
    message: `${path} is corrupt: ${reason}`,
    fix: 'copy the file again, or use another backup',
  };
}

export function limitExceeded(path: string, reason: string): Problem {
  return {
    id: 'backup-limit-exceeded',
    severity: 'error',
    subject: path,
    message: `${path} is not read, because ${reason}`,
    fix: 'if the archive is intact, extract it with tar, and pass the directory that holds the snapshots and logs',
  };
}

export function unsupportedFormat(path: string, format: string, command: string): Problem {
  return {
    id: 'backup-format-unsupported',
    severity: 'error',
    subject: path,
    message: `${path} is ${format}, which is not supported`,
    fix: `convert it and use the result: ${command}`,
  };
}

export function unsupportedCompression(path: string, file: string): Problem {
  return {
    id: 'backup-format-unsupported',
    severity: 'error',
    subject: path,
    message: `in ${path}, ${quote(file)} is compressed with neither gzip nor zstd`,
    fix: 'decompress the files, and pass the directory that contains them',
  };
}

export function emptyInput(): Problem {
  return {
    id: 'backup-input-empty',
    severity: 'error',
    subject: 'standard input',
    message: 'standard input is empty',
    fix: 'pass -i to forward it, as in kubectl exec -i or docker exec -i; otherwise check that the file is not empty',
  };
}

export function manifestMissing(path: string): Problem {
  return {
    id: 'backup-without-manifest',
    severity: 'error',
    subject: path,
    message: `${path} was not written by zk-backup, so it has no checksums to verify`,
    fix: `${selectOneBackup}; otherwise validate its snapshots and logs with zk-restore --dry-run ${quoteForShell(path)}`,
  };
}

export function multipleDataSets(path: string, directories: readonly string[]): Problem {
  return {
    id: 'backup-of-several-servers',
    severity: 'error',
    subject: path,
    message: `${path} contains more than one set of data files, in ${directories.map(quote).join(' and ')}`,
    fix: "extract the archive, then pass the directory that holds one server's snapshots and logs",
  };
}

export function unreadable(path: string, error: unknown): OperationalError {
  const code = errorCode(error);
  const problem: Problem = {
    id: 'backup-unreadable',
    severity: 'error',
    subject: path,
    message:
      code === 'ENOENT'
        ? `${path} does not exist`
        : `${path} cannot be read by user ${process.getuid?.()} (${code})`,
    fix:
      code === 'ENOENT'
        ? 'correct the path'
        : suggestAccessFix(code, "check the path, and grant this user access or run as the file's owner"),
  };
  return new OperationalError(exitCodes.files, problem, { cause: error });
}

/** Runs `read`, and reports any failure as an unreadable `path`. */
export function attemptRead<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Returns the error for a request that the data or the configuration does not allow. It exits with code 78. */
export function rejection(problems: Problem | readonly Problem[]): OperationalError {
  return new OperationalError(exitCodes.configuration, problems);
}

export function hasProblemId(error: unknown, id: Problem['id']): error is OperationalError {
  return error instanceof OperationalError && error.problems[0]?.id === id;
}

export function sourceUnconfirmed(subject: string, { last }: Pick<Manifest, 'last'>): Problem {
  const lastTime = last.time === null ? '' : ` (${last.time})`;
  return {
    id: 'backup-source-stale',
    severity: 'warning',
    subject,
    message: `${subject}: the member was not serving, or could not be queried, at the time of the backup; the backup can lack any write after zxid ${last.zxid}${lastTime}`,
    fix: 'if another member or backup has a higher zxid, use that instead; zk-ok --all shows which members are serving',
  };
}
