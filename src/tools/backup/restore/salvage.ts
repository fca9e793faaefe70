// Implements --salvage: a restore whose source is the volume itself, and which ends before the first missing transaction. A
// restore already keeps the damaged files, closes the sessions and starts a new epoch, all of which accepting a loss needs too.
import { existsSync } from 'node:fs';
import { type Lock, lockFile } from '../../../base/lock.ts';
import { localAddress } from '../../../server/local-address.ts';
import { lockPath } from '../../../volume/lock.ts';
import { replayUsedLogs } from '../../../volume/replay.ts';
import { type DataDirs, historyPath } from '../../../volume/volume.ts';
import { openDataSet } from '../../../zookeeper/data/files.ts';
import { sendCommand } from '../../../zookeeper/four-letter.ts';
import { readHoldReason } from '../../../zookeeper/status.ts';
import { filesSource, type Source } from '../archive/source.ts';
import { formatDirs } from '../directories.ts';
import { attemptRead, rejection } from '../problems.ts';
import { salvageWhileRunning } from './problems.ts';
import type { RestoreDestination } from './stage.ts';

/** Opens only the files that ZooKeeper would, because the volume must have room for a copy of them. */
export function openVolumeSource(dirs: DataDirs): Source {
  const subject = formatDirs(dirs);
  return attemptRead(subject, () => {
    const data = openDataSet(dirs.dataDir, dirs.dataLogDir);
    const { snapshot, logs } = replayUsedLogs(data);
    const snapshots = data.snapshots.filter(({ zxid }) => zxid >= (snapshot?.zxid ?? 0n));
    const paths = [...snapshots, ...logs].map(({ path }) => path);
    return filesSource(subject, [...paths, ...[historyPath(dirs.dataDir)].filter(existsSync)]);
  });
}

/**
 * Locks the volume, unless a startup that is on hold has the lock.
 * @throws {OperationalError} if a server is running. It would lose the writes that it accepts until its restart.
 */
export async function lockForSalvage({ dirs, settings }: RestoreDestination): Promise<Lock> {
  const lock = lockFile(lockPath(dirs.dataDir));
  if (lock.kind !== 'busy') return lock;
  const reply = await sendCommand({ ...localAddress(settings.values), word: 'srvr', timeoutMs: 10_000 });
  if (reply.kind === 'answer' && readHoldReason(reply.text) !== undefined) return lock;
  throw rejection(salvageWhileRunning(dirs.dataDir, lock.holder));
}
