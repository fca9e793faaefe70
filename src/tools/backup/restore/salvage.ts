// Implements --salvage: a restore whose source is the volume itself, and which ends before the first missing transaction.
// Like any restore, it sets the old files aside, closes the sessions and starts a new epoch.
import { existsSync } from 'node:fs';
import { type Lock, lockFile } from '../../../base/lock.ts';
import { localAddress } from '../../../server/local-address.ts';
import { findZxidExpectedInLogs } from '../../../volume/changes/unused-logs.ts';
import { listMissingRanges } from '../../../volume/checks/damage/recorded-zxids.ts';
import { historyPath, lockPath } from '../../../volume/paths.ts';
import { readVolume } from '../../../volume/read.ts';
import { parseHistory } from '../../../volume/records/history-json.ts';
import { findUnusedLogs, replayUsedLogs, type VolumeReplay } from '../../../volume/replay.ts';
import type { DataDirs } from '../../../volume/volume.ts';
import { type DataSet, openDataSet } from '../../../zookeeper/data/files.ts';
import { compareZxids } from '../../../zookeeper/data/zxid.ts';
import { sendCommand } from '../../../zookeeper/four-letter.ts';
import { readHoldReason } from '../../../zookeeper/status.ts';
import { filesSource, type Source } from '../archive/source.ts';
import { formatDirs } from '../directories.ts';
import { attemptRead, rejection } from '../problems.ts';
import type { Target } from './point.ts';
import { salvageWhileRunning } from './problems.ts';
import type { RestoreDestination } from './stage.ts';

/** Selects only the files that ZooKeeper would load, because staging copies each selected file onto the same volume. */
export function openSalvage(dirs: DataDirs): { readonly source: Source; readonly target: Target } {
  const subject = formatDirs(dirs);
  return attemptRead(subject, () => {
    const data = openDataSet(dirs.dataDir, dirs.dataLogDir);
    const replay = replayUsedLogs(data);
    const files = replay.snapshot ? [replay.snapshot, ...replay.logs] : replay.logs;
    const historyIfPresent = [historyPath(dirs.dataDir)].filter(existsSync);
    const source = filesSource(subject, [...files.map(({ path }) => path), ...historyIfPresent]);
    return { source, target: { flag: '--salvage', lastIntactZxid: findLastIntactZxid(dirs, data, replay) } };
  });
}

/**
 * Returns the zxid before the earliest loss. `completeZxid` stops at a gap in the zxids, but a loss at the end of an epoch
 * leaves no gap. Two other signs can reveal it: the volume's records name a transaction that the logs lack, or a digest
 * of the tree does not match.
 */
function findLastIntactZxid({ dataDir, dataLogDir }: DataDirs, data: DataSet, replay: VolumeReplay): bigint {
  const { volume } = readVolume(dataDir, dataLogDir);
  const history = parseHistory(volume.history);
  // The history records the zxid in the name of the newest log. The server had logged that zxid, unless the log was never used.
  const recordedLogZxid = findZxidExpectedInLogs(history, findUnusedLogs(data));
  const missingRanges = history ? listMissingRanges(replay, history, volume, recordedLogZxid) : [];
  const mismatches = replay.damage.filter(({ kind }) => kind === 'digest-mismatch');
  const zxidsBeforeLoss = [
    ...missingRanges.map(({ reached: lastBeforeGap }) => lastBeforeGap),
    ...mismatches.map(({ afterZxid: lastBeforeMismatch }) => lastBeforeMismatch),
  ];
  const [earliest] = zxidsBeforeLoss.filter((zxid) => zxid < replay.completeZxid).toSorted(compareZxids);
  return earliest ?? replay.completeZxid;
}

/**
 * Locks the volume. If a startup that is on hold already has the lock, returns `busy`, and the salvage proceeds without it.
 * @throws {OperationalError} if a server is running. It would lose the writes that it accepts until its restart.
 */
export async function lockForSalvage({ dirs, settings }: RestoreDestination): Promise<Lock> {
  const lock = lockFile(lockPath(dirs.dataDir));
  if (lock.kind !== 'busy') return lock;
  const reply = await sendCommand({ ...localAddress(settings.values), word: 'srvr', timeoutMs: 10_000 });
  if (reply.kind === 'answer' && readHoldReason(reply.text) !== undefined) return lock;
  throw rejection(salvageWhileRunning(dirs.dataDir, lock.holder));
}
