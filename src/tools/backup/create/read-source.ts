// Reads the data for a backup, and compares it with what the server is known to have logged. Files that have lost their last
// transactions are otherwise valid, so their backup would verify as complete.
import { OperationalError } from '../../../base/problem.ts';
import type { ProblemId } from '../../../base/problem-ids.ts';
import type { Settings } from '../../../settings/resolve.ts';
import { findProvenLoss } from '../../../volume/checks/damage/recorded-zxids.ts';
import type { DataDirs, Volume } from '../../../volume/volume.ts';
import { formatDirs } from '../directories.ts';
import { attemptRead, rejection } from '../problems.ts';
import { type Collected, type CollectOptions, collect } from './collect.ts';
import { loggedTransactionsMissing, onlyCopyInMemory } from './problems.ts';
import { isSoleVoter, readSourceVolume } from './source-volume.ts';

interface BackupSource extends Collected {
  readonly volume: Volume;
}

const lossIds: readonly ProblemId[] = [
  'backup-of-damaged-data',
  'backup-without-data',
  'transaction-logs-missing',
  'transaction-logs-older',
];

/** @throws {OperationalError} if the directories are not the complete data of one server */
export async function readSource(
  dirs: DataDirs,
  settings: Settings,
  options: CollectOptions,
): Promise<BackupSource> {
  try {
    return await collectLoggedData(dirs, settings, options);
  } catch (error) {
    const isLoss = error instanceof OperationalError && error.problems.some(({ id }) => lossIds.includes(id));
    if (!isLoss || !isSoleVoter(dirs, settings)) throw error;
    throw rejection([...error.problems, onlyCopyInMemory(dirs.dataDir)]);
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
