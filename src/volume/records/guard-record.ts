// Reads and changes the guard record. It names the transaction log that the server was writing, and the last transaction that the
// guard saw reach the disk. recorded-logs.ts decides when a record still applies.
//
// The first line is `LOGGED_ZXID CHECKSUM version-2/log.FIRST_ZXID`, without the first two fields if forceSync=no. The second
// line identifies the run. Earlier releases write only the first line, to another file.
import { existsSync, statSync } from 'node:fs';
import { ignoreErrors, readText, removeFile, writeFile } from '../../base/files.ts';
import { adler32 } from '../../zookeeper/data/adler32.ts';
import { type DataFile, parseFileName } from '../../zookeeper/data/files.ts';
import { zxidFromHex, zxidToHex } from '../../zookeeper/data/zxid.ts';
import { guardRecordPath, legacyGuardRecordPath } from '../paths.ts';

export interface GuardRecord {
  /** The zxid in the name of the log. */
  readonly newestLog: bigint;
  /** Zero if the guard knows of no commit. Undefined if the record has only a name. */
  readonly loggedZxid?: bigint | undefined;
  /** The time of the startup that began the run, as in the history. Undefined if there was no history, or in a legacy record. */
  readonly runStartedAt?: string | undefined;
  readonly writtenMs: number;
}

/** After a rollback, a volume has both files. */
function listGuardRecordPaths(dataLogDir: string): readonly string[] {
  return [guardRecordPath(dataLogDir), legacyGuardRecordPath(dataLogDir)];
}

/** Omits a record that is missing, unreadable or torn. The guard does not fsync it. */
export function readGuardRecords(dataLogDir: string): readonly GuardRecord[] {
  return listGuardRecordPaths(dataLogDir).flatMap((path) => readRecord(path) ?? []);
}

function readRecord(path: string): GuardRecord | undefined {
  return ignoreErrors(() => {
    const [line = '', run] = readText(path).split('\n');
    const log = parseFileName(line.slice(line.lastIndexOf('/') + 1));
    const digits = /^([0-9a-f]+) /.exec(line)?.[1];
    const loggedZxid = digits === undefined ? undefined : zxidFromHex(digits);
    if (!log) return undefined;
    // Rendering the line again verifies its checksum.
    if (loggedZxid !== undefined && `${line}\n` !== renderGuardRecord(log.name, loggedZxid)) return undefined;
    return {
      newestLog: log.zxid,
      loggedZxid,
      runStartedAt: run || undefined,
      writtenMs: statSync(path).mtimeMs,
    };
  });
}

export function renderGuardRecord(logName: string, loggedZxid: bigint, runStartedAt?: string): string {
  const digits = zxidToHex(loggedZxid).padStart(16, '0');
  const checksum = adler32(Buffer.from(digits)).toString(16).padStart(8, '0');
  return `${digits} ${checksum} version-2/${logName}\n${runStartedAt ? `${runStartedAt}\n` : ''}`;
}

/** Call this before removing logs, because a different log could later get the recorded name. */
export function removeGuardRecord(dataLogDir: string): void {
  for (const path of listGuardRecordPaths(dataLogDir).filter(existsSync)) removeFile(path);
}

/** Call this once startup has checked the record and written the history. This release's guard would not lower that record. */
export function removeLegacyGuardRecord(dataLogDir: string): void {
  if (existsSync(legacyGuardRecordPath(dataLogDir))) removeFile(legacyGuardRecordPath(dataLogDir));
}

/**
 * Call this before removing a log without transactions, so that the guard record no longer names it. If the recorded zxid is
 * in the previous log, the record then names that log. Otherwise the record is removed.
 */
export function forgetRecordedLog(dataLogDir: string, log: DataFile, previous: DataFile | undefined): void {
  for (const path of listGuardRecordPaths(dataLogDir)) {
    const { newestLog, loggedZxid = 0n, runStartedAt } = readRecord(path) ?? {};
    if (newestLog !== log.zxid) continue;
    if (previous && loggedZxid >= previous.zxid)
      writeFile(path, renderGuardRecord(previous.name, loggedZxid, runStartedAt));
    else removeFile(path);
  }
}
