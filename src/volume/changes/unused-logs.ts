// Sets aside the transaction logs that have no transaction (see `findUnusedLogs`).
//
// The volume history and the guard record name the newest log. If that log disappears, startup suspects data loss, so moving a
// log must update both.
import { statSync } from 'node:fs';
import { writeFile } from '../../base/files.ts';
import type { Problem } from '../../base/problem.ts';
import { type DataFile, listDataFiles, openDataSet } from '../../zookeeper/data/files.ts';
import { logHeaderBytes } from '../../zookeeper/data/log.ts';
import { possibleLossFix } from '../checks/damage/file-traces.ts';
import { historyPath } from '../paths.ts';
import { forgetRecordedLog } from '../records/guard-record.ts';
import type { History } from '../records/history.ts';
import { renderHistory } from '../records/history-json.ts';
import { hasServedSinceStart } from '../records/last-served.ts';
import { findUnusedLogs } from '../replay.ts';
import { resolveVolumeState } from '../state.ts';
import type { DataDirs, Volume } from '../volume.ts';
import { formatStamp, moveAside } from './set-aside.ts';

/** Lists the logs that never had a transaction. A log that was emptied later is a loss, which the other checks report. */
export function listUnusedLogs({ dataDir, dataLogDir }: DataDirs, volume: Volume): readonly DataFile[] {
  return findUnusedLogs(openDataSet(dataDir, dataLogDir, 'quick')).filter((log) => !wasEmptied(log, volume));
}

/**
 * True if the log had transactions at the last startup, and now has at most a header.
 *
 * Startup sets empty logs aside before the server serves. So if this log was the newest at the last startup, and the server has
 * served since, the log was not empty then.
 */
function wasEmptied(log: DataFile, volume: Volume): boolean {
  const { history } = resolveVolumeState(volume);
  if (history?.started.before.newestLog !== log.zxid) return false;
  return hasServedSinceStart(history, volume.fingerprint) && statSync(log.path).size <= logHeaderBytes;
}

/**
 * A log is named after its first transaction, so the name proves that the server logged that zxid. Returns the zxid of the log
 * that was the newest at the last startup, or 0 if there is no such proof: either there was no log, or an older toolkit release
 * recorded an unused one.
 */
export function findZxidExpectedInLogs(
  history: History | undefined,
  unusedLogs: readonly DataFile[],
): bigint {
  const recorded = history?.started.before.newestLog ?? 0n;
  return unusedLogs.some(({ zxid }) => zxid === recorded) ? 0n : recorded;
}

/** Moves the log out of version-2 and returns a warning about it. The caller must hold the volume lock. */
export function setUnusedLogAside(
  { dataDir, dataLogDir }: DataDirs,
  volume: Volume,
  log: DataFile,
  time: string,
): Problem {
  const { history } = resolveVolumeState(volume);
  const previous = listDataFiles(dataLogDir, 'log').findLast(({ zxid }) => zxid < log.zxid);
  // The records are updated first, or the volume rules would report the log as lost.
  if (history) writeFile(historyPath(dataDir), renderHistory(forgetLog(history, log, previous)));
  forgetRecordedLog(dataLogDir, log, previous);
  const target = moveAside(log.path, formatStamp(time), dataLogDir);
  return {
    id: 'transaction-log-empty',
    severity: 'warning',
    subject: log.path,
    message: `${log.path} has no transaction and was moved to ${target}; ZooKeeper can skip other logs because of such a log, or fail with "java.io.EOFException"`,
    fix: possibleLossFix,
  };
}

/** Returns the history as if the log had never existed. The directory's recorded time is dropped, as the move changes it. */
function forgetLog(history: History, log: DataFile, previous: DataFile | undefined): History {
  const { started } = history;
  const newestLog =
    started.before.newestLog === log.zxid ? (previous?.zxid ?? null) : started.before.newestLog;
  const before = { ...started.before, newestLog, logDirModifiedMs: null };
  return { ...history, started: { ...started, before } };
}
