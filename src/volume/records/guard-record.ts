// Reads and changes the guard record. It names the transaction log that the server was writing, and the last transaction that the
// guard saw reach the disk. A server opens a new log in every run, so the log's name also shows whether the last run was guarded.
//
// The record is one line: `LOGGED_ZXID CHECKSUM version-2/log.FIRST_ZXID`. The path comes last, so that older toolkit releases
// can still read the log's name. The first two fields are absent with forceSync=no, and in a record from such a release.
import { existsSync, statSync } from 'node:fs';
import { ignoreErrors, readText, removeFile, writeFile } from '../../base/files.ts';
import { adler32 } from '../../zookeeper/data/adler32.ts';
import { type DataFile, parseFileName } from '../../zookeeper/data/files.ts';
import { zxidFromHex, zxidToHex } from '../../zookeeper/data/zxid.ts';
import { guardRecordPath } from '../paths.ts';

export interface GuardRecord {
  /** The zxid in the name of the log. */
  readonly newestLog: bigint;
  /** Zero until the server's first commit. Undefined if the record has only a name. */
  readonly loggedZxid?: bigint | undefined;
  readonly writtenMs: number;
}

/** Returns undefined if the record is missing, unreadable or torn. The guard does not fsync it. */
export function readGuardRecord(dataLogDir: string): GuardRecord | undefined {
  const path = guardRecordPath(dataLogDir);
  return ignoreErrors(() => {
    const text = readText(path).trim();
    const fileName = text.slice(text.lastIndexOf('/') + 1);
    const log = parseFileName(fileName);
    const digits = /^([0-9a-f]+) /.exec(text)?.[1];
    const loggedZxid = digits === undefined ? undefined : zxidFromHex(digits);
    if (!log) return undefined;
    // Rendering the record again verifies its checksum.
    if (loggedZxid !== undefined && `${text}\n` !== renderGuardRecord(log.name, loggedZxid)) return undefined;
    return { newestLog: log.zxid, loggedZxid, writtenMs: statSync(path).mtimeMs };
  });
}

export function renderGuardRecord(logName: string, loggedZxid: bigint): string {
  const digits = zxidToHex(loggedZxid).padStart(16, '0');
  const checksum = adler32(Buffer.from(digits)).toString(16).padStart(8, '0');
  return `${digits} ${checksum} version-2/${logName}\n`;
}

/** True if the guard was running while the newest log was written. The guard stops the server after an incomplete write. */
export function wasGuarded(dataLogDir: string, logs: readonly DataFile[]): boolean {
  const record = readGuardRecord(dataLogDir);
  return record !== undefined && record.newestLog === logs.at(-1)?.zxid;
}

/** Call this before removing logs, because a different log could later get the recorded name. */
export function removeGuardRecord(dataLogDir: string): void {
  if (existsSync(guardRecordPath(dataLogDir))) removeFile(guardRecordPath(dataLogDir));
}

/**
 * Call this before removing a log without transactions, so that the guard record no longer names it. If the recorded zxid is
 * in the previous log, the record then names that log. Otherwise the record is removed.
 */
export function forgetRecordedLog(dataLogDir: string, log: DataFile, previous: DataFile | undefined): void {
  const { newestLog, loggedZxid = 0n } = readGuardRecord(dataLogDir) ?? {};
  if (newestLog !== log.zxid) return;
  if (previous && loggedZxid >= previous.zxid)
    writeFile(guardRecordPath(dataLogDir), renderGuardRecord(previous.name, loggedZxid));
  else removeGuardRecord(dataLogDir);
}
