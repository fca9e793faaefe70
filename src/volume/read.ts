// Reads a server's data and transaction log directories into a `Volume`, from which startup and the commands decide.
// A path that exists but cannot be read is reported as unreadable, because it must not be mistaken for missing data.
// The functions at the end answer further questions about the data, which only some callers have.

import { readdirSync, statSync } from 'node:fs';
import { ignoreErrors, readText } from '../base/files.ts';
import { errorCode, errorPath } from '../base/problem.ts';
import {
  type DataFile,
  type DataSet,
  listDataFiles,
  logsFrom,
  openDataSet,
  parseFileName,
  readLog,
  readSnapshot,
  sortedByZxid,
  validSnapshots,
} from '../zookeeper/data/files.ts';
import { logScanner } from '../zookeeper/data/log.ts';
import { epochOf, isNewer, type LastWrite } from '../zookeeper/data/zxid.ts';
import { parseMemberList } from '../zookeeper/member-list.ts';
import {
  type EpochFile,
  epochFiles,
  epochPath,
  historyPath,
  logVolumeIdPath,
  markerPath,
  myIdPath,
  restoreRequestPath,
} from './paths.ts';
import { readGuardRecords } from './records/guard-record.ts';
import { parseHistory } from './records/history-json.ts';
import { selectGuardRecord } from './records/recorded-logs.ts';
import { replayUsedLogs, replayVolume } from './replay.ts';
import type { DataDirs, UnreadablePath, Volume, VolumeFingerprint } from './volume.ts';

/**
 * - `contents` parses the snapshots and logs, and so detects corrupt files.
 * - `names` only lists them, and assumes that all are valid. That is never enough to start a server.
 */
export type Inspection = 'contents' | 'names';

export function readVolume(
  dataDir: string,
  dataLogDir: string,
  inspection: Inspection = 'contents',
): { readonly volume: Volume; readonly unreadable: readonly UnreadablePath[] } {
  const reader = new Reader();
  // A running server updates the guard record after the logs, so the record is read first.
  const guardRecords = readGuardRecords(dataLogDir);
  // So is this time: if the first log appeared just after the listing, a newer time would suggest that logs were deleted.
  const logDirModifiedMs = dataDir === dataLogDir ? null : reader.modifiedMs(`${dataLogDir}/version-2`);
  const { data, misplaced, lacksLogDirectory } = listData(reader, { dataDir, dataLogDir });
  const marker = readMarker(reader, dataLogDir);
  const snapshots = inspectSnapshots(data, inspection);
  const { newestValid, torn } = snapshots;
  const history = reader.text(historyPath(dataDir));
  const guardRecord = selectGuardRecord(guardRecords, parseHistory(history));
  const myId = reader.text(myIdPath(dataDir));
  const parsesFiles = inspection === 'contents';
  // Compared with the time in the history, this reveals a copied volume.
  const myIdModifiedMs = myId && history ? reader.modifiedMs(myIdPath(dataDir)) : null;
  // A history records the members. Without one, as on another image's volume, only the data has them.
  const membersInData =
    parsesFiles && history === undefined ? readMembers(reader, data, snapshots) : undefined;
  // If only snapshots remain and the last change to version-2 removed a file, that file was probably a log.
  const hasOnlySnapshots = data.logs.length === 0 && data.snapshots.length > 0;
  const wasFileDeleted = hasOnlySnapshots && wasLastChangeDeletion(dataDir);
  // A replay is slow, so it is tried only if the logs must make up for a corrupt or missing snapshot.
  const mustReplayLogs = newestValid ? torn.length > 0 : data.logs.length > 0;
  const replayFacts = parsesFiles && mustReplayLogs ? inspectReplay(data, snapshots) : notReplayed;
  const volume: Volume = {
    marker,
    history,
    myId,
    myIdModifiedMs: myIdModifiedMs || undefined,
    misplaced,
    lacksLogDirectory,
    hasValidSnapshot: newestValid !== undefined,
    tornSnapshots: torn.map(({ name }) => name),
    membersInData,
    guardRecord,
    wasFileDeleted: wasFileDeleted || undefined,
    hasTransactionLogs: data.logs.length > 0,
    ...replayFacts,
    epochFilesAtMinusOne: findEpochFilesAtMinusOne(reader, dataDir),
    logVolumeId: dataDir === dataLogDir ? undefined : reader.text(logVolumeIdPath(dataLogDir))?.trim(),
    fingerprint: {
      epoch: readEpoch(reader, dataDir),
      newestLog: data.logs.at(-1)?.zxid ?? null,
      newestSnapshot: newestValid?.zxid ?? null,
      logDirModifiedMs,
      ...(parsesFiles ? confirmLoggedZxid(reader, dataLogDir, guardRecord?.loggedZxid) : {}),
    },
    hasPendingRestore: reader.text(restoreRequestPath(dataDir)) !== undefined,
  };
  return { volume, unreadable: reader.unreadable };
}

/** Reads paths without throwing, and collects the paths that exist but cannot be read. */
class Reader {
  readonly unreadable: UnreadablePath[] = [];

  text(path: string): string | undefined {
    return this.attempt(path, readText);
  }

  modifiedMs(path: string): number | null {
    return this.attempt(path, () => statSync(path).mtimeMs) ?? null;
  }

  dataFiles(directory: string): readonly DataFile[] | undefined {
    return this.attempt(directory, () =>
      readdirSync(directory).flatMap((name) => parseFileName(`${directory}/${name}`) ?? []),
    );
  }

  attempt<T>(path: string, read: (path: string) => T): T | undefined {
    try {
      return read(path);
    } catch (error) {
      const code = errorCode(error);
      // A file in place of a directory (ENOTDIR) is reported later, when the directory is created.
      const isAbsent = code === 'ENOENT' || code === 'ENOTDIR';
      // Reading a directory can fail at a file in it, and then only that file needs fixing.
      const failedPath = errorPath(error) ?? path;
      const isReported = this.unreadable.some((entry) => entry.path === failedPath);
      if (!isAbsent && !isReported) this.unreadable.push({ path: failedPath, code });
      return undefined;
    }
  }
}

interface Listing extends Pick<Volume, 'misplaced' | 'lacksLogDirectory'> {
  /** The snapshots and logs of both directories, including misplaced ones. */
  readonly data: DataSet;
}

function listData(reader: Reader, { dataDir, dataLogDir }: DataDirs): Listing {
  const inDataDir = reader.dataFiles(`${dataDir}/version-2`) ?? [];
  if (dataDir === dataLogDir)
    return { data: toDataSet(reader, inDataDir), misplaced: undefined, lacksLogDirectory: false };
  const inLogDir = reader.dataFiles(`${dataLogDir}/version-2`);
  return {
    data: toDataSet(reader, [...inDataDir, ...(inLogDir ?? [])]),
    misplaced: findMisplaced(inDataDir, inLogDir ?? []),
    lacksLogDirectory: inLogDir === undefined && inDataDir.some(({ kind }) => kind === 'snapshot'),
  };
}

function findMisplaced(inDataDir: readonly DataFile[], inLogDir: readonly DataFile[]): Volume['misplaced'] {
  if (inDataDir.some(({ kind }) => kind === 'log')) return 'transaction logs';
  return inLogDir.some(({ kind }) => kind === 'snapshot') ? 'snapshots' : undefined;
}

function toDataSet(reader: Reader, files: readonly DataFile[]): DataSet {
  const emptyLog = () => logScanner('full').end();
  return {
    snapshots: sortedByZxid(files, 'snapshot'),
    logs: sortedByZxid(files, 'log'),
    readSnapshot: (file) =>
      reader.attempt(file.path, () => readSnapshot(file)) ?? { isValid: false, reason: 'unreadable' },
    readLog: (file) => reader.attempt(file.path, () => readLog(file, 'full')) ?? emptyLog(),
  };
}

interface Snapshots {
  /** The snapshot that ZooKeeper would load. */
  readonly newestValid: DataFile | undefined;
  /** The truncated or corrupt snapshots that ZooKeeper would skip to reach it, newest first. */
  readonly torn: readonly DataFile[];
  /** The data of /zookeeper/config in the newest valid snapshot. */
  readonly config?: string | undefined;
}

function inspectSnapshots(data: DataSet, inspection: Inspection): Snapshots {
  if (inspection === 'names') return { newestValid: data.snapshots.at(-1), torn: [] };
  const newestFirst = data.snapshots.toReversed();
  const [newestValid] = validSnapshots(data);
  if (!newestValid) return { newestValid, torn: newestFirst };
  const tornCount = newestFirst.findIndex(({ path }) => path === newestValid.path);
  return { newestValid, torn: newestFirst.slice(0, tornCount), config: newestValid.config };
}

/** A reconfiguration causes no snapshot, so the current members may be only in the logs. */
function readMembers(
  reader: Reader,
  { logs }: DataSet,
  { newestValid, config }: Snapshots,
): readonly string[] | undefined {
  const snapshotZxid = newestValid?.zxid ?? 0n;
  const logged = logsFrom(logs, snapshotZxid + 1n)
    .flatMap((file) => reader.attempt(file.path, () => readLog(file, 'quick').config) ?? [])
    // The version of a member list is the zxid of its reconfiguration.
    .findLast((text) => parseMemberList(text.split('\n')).version > snapshotZxid);
  return (logged ?? config)?.split('\n').filter((line) => /^(?:server|group|weight)\./.test(line));
}

/** The times that one operation sets on a file and on its directory can differ by a few clock ticks. */
const clockToleranceMs = 50;

/**
 * True if the last change to version-2 was a deletion. A deletion leaves the directory newer than every file in it.
 *
 * Startup sometimes moves a file from version-2 to the parent directory. A move also updates the parent, so version-2 must be
 * newer than `..` as well.
 */
export function wasLastChangeDeletion(dataDir: string): boolean | undefined {
  const directory = `${dataDir}/version-2`;
  return ignoreErrors(() => {
    const changedMs = statSync(directory).mtimeMs - clockToleranceMs;
    return ['..', ...readdirSync(directory)].every((name) => {
      const { ctimeMs, mtimeMs } = statSync(`${directory}/${name}`);
      // An epoch file is renamed into place after an fsync, which can be slow. Only its ctime shows the time of the rename.
      return (name.endsWith('Epoch') ? ctimeMs : mtimeMs) < changedMs;
    });
  });
}

type ReplayFacts = Pick<Volume, 'isReplayComplete' | 'isSnapshotAheadOfLogs'>;

const notReplayed: ReplayFacts = { isReplayComplete: undefined };

/** Checks whether the logs make up for a corrupt or missing snapshot. */
function inspectReplay(data: DataSet, { newestValid }: Snapshots): ReplayFacts {
  // `replayUsedLogs` skips empty logs, and `replayVolume` includes them. Without a valid snapshot, the name of an empty log may
  // be the only evidence that the volume had data.
  const { damage, completeZxid, last } = newestValid ? replayUsedLogs(data) : replayVolume(data);
  const losses = damage.filter(({ losesData }) => losesData);
  if (losses.length === 0) return { isReplayComplete: true };
  const logsHaveNoGap = completeZxid === last.zxid;
  // With no gap in the logs, a snapshot counts as a loss only if that snapshot is newer than the last logged transaction.
  const isSnapshotAheadOfLogs = logsHaveNoGap && losses.every(({ file }) => file.kind === 'snapshot');
  return { isReplayComplete: false, ...(isSnapshotAheadOfLogs && { isSnapshotAheadOfLogs: true }) };
}

/**
 * Returns the guard record's `loggedZxid` if the logs confirm it: they end at or after that zxid, in the same epoch. The history
 * stores the result, and the next startup expects that transaction in the logs. An unconfirmed zxid could cause a false alarm.
 */
function confirmLoggedZxid(
  reader: Reader,
  dataLogDir: string,
  loggedZxid: bigint | undefined,
): Pick<VolumeFingerprint, 'loggedZxid'> {
  if (!loggedZxid) return {};
  const last = reader.attempt(`${dataLogDir}/version-2`, () => readLastWrite(dataLogDir, null))?.zxid ?? 0n;
  return last >= loggedZxid && epochOf(last) === epochOf(loggedZxid) ? { loggedZxid } : {};
}

/** The earliest toolkit releases wrote `founding` where later ones write `bootstrap`. */
function readMarker(reader: Reader, dataLogDir: string): string | undefined {
  const marker = reader.text(markerPath(dataLogDir));
  return marker?.startsWith('found') ? 'bootstrap\n' : marker;
}

/** ZooKeeper writes -1 when it starts with neither data nor the marker. Until it is reset, that value breaks a bootstrap. */
function findEpochFilesAtMinusOne(reader: Reader, dataDir: string): readonly EpochFile[] {
  return epochFiles.filter((file) => reader.text(epochPath(dataDir, file))?.trim() === '-1');
}

function readEpoch(reader: Reader, dataDir: string): VolumeFingerprint['epoch'] {
  const epoch = reader.text(epochPath(dataDir, 'currentEpoch'));
  const writtenMs = reader.modifiedMs(epochPath(dataDir, 'currentEpoch'));
  return epoch === undefined || writtenMs === null ? null : { value: Number(epoch) || 0, writtenMs };
}

/** Returns the SASL users in the ACLs of the newest valid snapshot. Ignores read errors, which `readVolume` reports. */
export function readSaslUsers(dataDir: string): readonly string[] {
  try {
    const [snapshot] = validSnapshots(openDataSet(dataDir, dataDir));
    return snapshot?.saslUsers ?? [];
  } catch {
    return [];
  }
}

/**
 * Returns the last transaction on the volume, by which servers compare their data. Reads only the newest non-empty log.
 * @param newestSnapshot the zxid of the newest valid snapshot, which may be newer than all logs; null if there is none
 */
export function readLastWrite(dataLogDir: string, newestSnapshot: bigint | null): LastWrite | undefined {
  const snapshot = newestSnapshot === null ? undefined : { zxid: newestSnapshot, time: null };
  for (const file of listDataFiles(dataLogDir, 'log').toReversed()) {
    const last = readLog(file, 'quick').runs.at(-1)?.last;
    if (last === undefined) continue;
    const logged = { zxid: last.zxid, time: new Date(last.timeMs).toISOString() };
    return isNewer(snapshot, logged) ? snapshot : logged;
  }
  return snapshot;
}

/** Neither gzip nor snappy reliably records the original size. */
const assumedCompressionRatio = 4;

/**
 * Returns an estimate of a snapshot's uncompressed size in bytes, from file sizes alone. Returns 0 after a read error,
 * which `readVolume` reports.
 */
export function readSnapshotBytes(dataDir: string): number {
  try {
    // The newest snapshot may have been truncated by a crash.
    const sizes = openDataSet(dataDir, dataDir)
      .snapshots.slice(-2)
      .map(({ path }) => statSync(path).size * (/\.(?:gz|snappy)$/.test(path) ? assumedCompressionRatio : 1));
    return Math.max(0, ...sizes);
  } catch {
    return 0;
  }
}
