// Checks whether ZooKeeper can load a volume's snapshots, logs and epoch files. A quick scan can show that a volume is intact,
// but only a full scan reports a problem. Files that a running server is writing can look corrupt, so the caller must hold the
// volume lock.
//
// A hole is an incomplete record inside a log, with valid records after it. A gap is a range of zxids that no log has. An
// unused log has no transaction, as after a crash during a rollover.
import { closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { type DataFile, type DataSet, type Log, openDataSet } from '../../../zookeeper/data/files.ts';
import type { Depth } from '../../../zookeeper/data/log.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';
import { findZxidExpectedInLogs, listUnusedLogs } from '../../changes/unused-logs.ts';
import type { VolumeProblem } from '../../problems.ts';
import { hasServedSinceStart } from '../../records/last-served.ts';
import { replayVolume, type VolumeReplay, withoutLogs } from '../../replay.ts';
import { lostWritesFixes, replaceDataFixes } from '../redundancy.ts';
import type { DiagnosedServer } from './diagnosed-server.ts';
import { checkEpochs } from './epochs.ts';
import { checkSignsOfLoss } from './file-traces.ts';
import { buildLoadFailure, checkLogsForCorruption, checkRecordSizes } from './load-failures.ts';
import { checkLoggedTransactions } from './recorded-zxids.ts';
import { checkFirstLog, checkLogsForGap, checkLogsForHole } from './zxid-gaps.ts';

/**
 * Returns the problems that would stop ZooKeeper or make it serve incomplete data.
 * @throws any file system error, unchanged
 */
export function diagnose(server: DiagnosedServer): readonly VolumeProblem[] {
  if (server.state.content === 'empty') return [];
  const unusedLogs = listUnusedLogs(server, server.volume);
  const open = (depth: Depth) =>
    withoutLogs(openDataSet(server.dataDir, server.dataLogDir, depth), unusedLogs);
  const data = open('quick');
  // A quick scan skips most checksums, and does not look past a hole. If the last run failed to load the data, the cause may
  // be a corrupt record that only a full scan finds.
  const canTrustQuickScan = !mayHaveHole(server, data) && didLastRunLoadData(server, data);
  if (canTrustQuickScan) {
    const replay = replayVolume(data, server.recordLimit);
    // A quick scan can miss writes at the end of the last log. A leader would resend them, but a sole voter has no other copy.
    const isSoleVoter = server.redundancy === 'none';
    const mayHideWrites = isSoleVoter && replay.logs.slice(-1).some(hasDataAfterEnd);
    if (!mayHideWrites && findProblems(server, replay, unusedLogs).length === 0) return [];
  }
  return findProblems(server, replayVolume(open('full'), server.recordLimit), unusedLogs);
}

function findProblems(
  server: DiagnosedServer,
  replay: VolumeReplay,
  unusedLogs: readonly DataFile[],
): readonly VolumeProblem[] {
  const { dataDir, state, isStandalone, redundancy } = server;
  const hasData = replay.snapshot !== undefined || replay.last.zxid > 0n;
  // ZooKeeper compares zxids as signed 64-bit numbers.
  const lastZxid = hasData ? BigInt.asIntN(64, replay.last.zxid) : -1n;
  const loadFailures = [
    checkSnapshots(replay, replaceDataFixes[redundancy]),
    ...checkLogsForCorruption(replay, lostWritesFixes[redundancy]),
    checkRecordSizes(replay),
    isStandalone ? undefined : checkEpochs(dataDir, lastZxid, redundancy),
  ].filter((problem) => problem !== undefined);
  // The name of the newest log at the last startup proves that the server had logged this transaction.
  const zxidExpectedInLogs = findZxidExpectedInLogs(state.history, unusedLogs);
  const loss = findSilentLoss(server, replay, zxidExpectedInLogs);
  return loss ? [...loadFailures, loss] : loadFailures;
}

/** Looks for transactions that ZooKeeper would omit without an error. Returns only the most specific problem. */
function findSilentLoss(
  server: DiagnosedServer,
  replay: VolumeReplay,
  zxidExpectedInLogs: bigint,
): VolumeProblem | undefined {
  const { dataLogDir, redundancy, adoption } = server;
  const fix = lostWritesFixes[redundancy];
  const lossWithKnownCause =
    checkFirstLog(replay, zxidExpectedInLogs, fix, adoption) ??
    checkLogsForHole(replay, dataLogDir, redundancy);
  if (lossWithKnownCause) return lossWithKnownCause;
  // The remaining checks find only that transactions are missing. That adds nothing if a lost snapshot is already reported, or
  // if ZooKeeper stops at a corrupt log, because the loss is then not silent.
  if (isSnapshotLossReported(server)) return undefined;
  if (replay.damage.some(({ stopsServer }) => stopsServer)) return undefined;
  return (
    checkLogsForGap(replay, fix) ??
    checkLoggedTransactions(replay, server, zxidExpectedInLogs) ??
    checkSignsOfLoss(replay, server)
  );
}

/** True if the newest snapshot is corrupt or missing, and the logs cannot replace it. rules/files.ts reports that loss. */
function isSnapshotLossReported({ volume }: DiagnosedServer): boolean {
  const logsCannotReplaceSnapshot = volume.isReplayComplete === false;
  // A follower's crash can leave this state without losing an acknowledged write, so rules/files.ts does not always report it.
  const mayBeHarmless = volume.hasValidSnapshot && volume.isSnapshotAheadOfLogs;
  return logsCannotReplaceSnapshot && !mayBeHarmless;
}

const mebibyte = 1024 ** 2;

/** True if a log has nonzero bytes after its last valid record. A quick scan stops at the first zeroed block and misses them. */
function hasDataAfterEnd({ path, validBytes }: Log): boolean {
  // ZooKeeper pads a log with 64 MiB of zeros, normally as a sparse file. Stopping near the allocated size skips that padding.
  const allocatedBytes = statSync(path).blocks * 512;
  const end = Math.max(validBytes, allocatedBytes) + mebibyte;
  const zeros = Buffer.alloc(mebibyte);
  for (let offset = validBytes; offset < end; offset += mebibyte) {
    const bytes = readAt(path, offset, mebibyte);
    if (!bytes.equals(zeros.subarray(0, bytes.length))) return true;
  }
  return false;
}

/**
 * After a failed write, an ensemble member keeps appending after the incomplete record, which leaves a hole in the log. A
 * standalone server exits instead. So does a guarded member.
 */
function mayHaveHole({ isStandalone, volume: { guardRecord } }: DiagnosedServer, data: DataSet): boolean {
  const wasNewestLogGuarded = guardRecord !== undefined && guardRecord.newestLog === data.logs.at(-1)?.zxid;
  return !isStandalone && !wasNewestLogGuarded;
}

/** True if ZooKeeper loaded its data in its previous run, which is the last startup that the volume history records. */
function didLastRunLoadData(
  { volume, state: { history }, isStandalone }: DiagnosedServer,
  data: DataSet,
): boolean {
  if (history === undefined) return false;
  if (hasServedSinceStart(history, volume.fingerprint)) return true;
  // An idle standalone server creates no file, but it rewrites its snapshot after loading the data.
  const snapshot = isStandalone ? data.snapshots.at(-1) : undefined;
  return snapshot !== undefined && statSync(snapshot.path).mtimeMs > Date.parse(history.started.time);
}

/** ZooKeeper ignores truncated snapshots, but fails if at least one looks complete and none can be loaded. */
function checkSnapshots({ snapshot, damage }: DataState, fix: string): VolumeProblem | undefined {
  if (snapshot) return undefined;
  const corrupt = damage.findLast(({ kind, file }) => kind === 'corrupt-snapshot' && looksComplete(file));
  const error = 'Not able to find valid snapshots';
  return corrupt && buildLoadFailure('snapshot-corrupt', corrupt.file.path, corrupt.description, error, fix);
}

/** Mirrors SnapStream.isValidSnapshot, which checks the magic number of a compressed file and otherwise the end marker. */
function looksComplete({ path }: DataFile): boolean {
  const has = (offset: number, text: string) => readAt(path, offset, text.length).toString('latin1') === text;
  if (path.endsWith('.gz')) return has(0, '\x1f\x8b');
  if (path.endsWith('.snappy')) return has(0, '\x82SNAPPY\0');
  const { size } = statSync(path);
  // The end marker is the string "/" with its 4-byte length. ZooKeeper also requires at least 10 bytes.
  const endMarker = '\0\0\0\x01/';
  return size >= 10 && has(size - endMarker.length, endMarker);
}

function readAt(path: string, offset: number, length: number): Buffer {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(file, bytes, 0, length, offset));
  } finally {
    closeSync(file);
  }
}
