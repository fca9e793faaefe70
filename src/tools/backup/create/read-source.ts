// Reads the data for a backup, and compares it with what the server is known to have logged. Files that have lost their last
// transactions are otherwise valid, so their backup would verify as complete.
import { OperationalError, type Problem } from '../../../base/problem.ts';
import type { Settings } from '../../../settings/resolve.ts';
import { findProvenLoss } from '../../../volume/checks/damage/recorded-zxids.ts';
import { readGuardRecords } from '../../../volume/records/guard-record.ts';
import type { DataDirs, Volume } from '../../../volume/volume.ts';
import { formatDirs } from '../directories.ts';
import { attemptRead, rejection } from '../problems.ts';
import { type Collected, type CollectOptions, collect } from './collect.ts';
import { loggedTransactionsMissing, onlyCopyInMemory } from './problems.ts';
import { isSoleVoter, readSourceVolume } from './source-volume.ts';

interface BackupSource extends Collected {
  readonly volume: Volume;
}

/** @throws {OperationalError} if the directories are not the complete data of one server */
export async function readSource(
  dirs: DataDirs,
  settings: Settings,
  options: CollectOptions,
): Promise<BackupSource> {
  try {
    return await collectLoggedData(dirs, settings, options);
  } catch (error) {
    const isLoss =
      error instanceof OperationalError && error.problems.some((problem) => showsLoss(problem, dirs));
    if (!isLoss || !isSoleVoter(dirs, settings)) throw error;
    // The warning comes first, because the other fixes give up the missing writes.
    throw rejection([onlyCopyInMemory(dirs.dataDir), ...error.problems]);
  }
}

/**
 * The guard record is read before the logs, so the logs of a busy server can only be ahead of it. A leader's truncation between
 * the two reads is the exception. It also clears the record, so a loss is reported only if a second attempt finds it too.
 */
async function collectLoggedData(
  dirs: DataDirs,
  settings: Settings,
  options: CollectOptions,
): Promise<BackupSource> {
  for (let attempt = 1; ; attempt += 1) {
    const volume = readSourceVolume(dirs, settings);
    const collected = await collect(dirs, options);
    const loss = attemptRead(formatDirs(dirs), () =>
      findProvenLoss(collected.state, volume, isSoleVoter(dirs, settings)),
    );
    if (!loss) return { ...collected, volume };
    collected[Symbol.dispose]();
    if (attempt > 1) throw rejection(loggedTransactionsMissing(formatDirs(dirs), loss));
  }
}

function showsLoss({ id }: Problem, { dataLogDir }: DataDirs): boolean {
  // Without a guard record, the log directory is probably just the wrong one.
  if (id === 'transaction-logs-missing') return readGuardRecords(dataLogDir).length > 0;
  return id === 'backup-of-damaged-data' || id === 'backup-without-data' || id === 'transaction-logs-older';
}
