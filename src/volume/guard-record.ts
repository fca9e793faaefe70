// Reads and removes the guard record, which shows that the server's last run was guarded, and so appended nothing after a
// torn record. The guard writes the name of the newest transaction log to the guard record. A server opens a new log in
// every run, so a later run without the guard invalidates the record.
import { existsSync } from 'node:fs';
import { readText, removeFile } from '../base/files.ts';
import type { DataFile } from '../zookeeper/data/files.ts';

export function guardRecordPath(dataLogDir: string): string {
  return `${dataLogDir}/zk-bootstrap.guard`;
}

/** True if the guard was running when the newest of these logs was written. */
export function wasGuarded(dataLogDir: string, logs: readonly DataFile[]): boolean {
  try {
    return readText(guardRecordPath(dataLogDir)).trim() === logs.at(-1)?.name;
  } catch {
    return false;
  }
}

/** Call this before removing logs, because a different log could later get the recorded name. */
export function removeGuardRecord(dataLogDir: string): void {
  if (existsSync(guardRecordPath(dataLogDir))) removeFile(guardRecordPath(dataLogDir));
}
