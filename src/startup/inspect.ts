// Runs startup's diagnosis of the volume for `zk-gen-config --check`, without a repair or any other write.

import { statSync } from 'node:fs';
import { ignoreErrors } from '../base/files.ts';
import { isLocked } from '../base/lock.ts';
import type { Problem } from '../base/problem.ts';
import { localAddress } from '../server/local-address.ts';
import { hasEnsemble, type Server } from '../server/server.ts';
import { findVolumeErrors, hasConfigurationErrors } from '../server/validate.ts';
import { lockPath } from '../volume/paths.ts';
import type { DataDirs } from '../volume/volume.ts';
import { listDataFiles } from '../zookeeper/data/files.ts';
import { sendCommand } from '../zookeeper/four-letter.ts';
import { readHoldReason } from '../zookeeper/status.ts';
import { chooseRepair, type Repair } from './choose-repair.ts';

/** Startup makes these changes before it completes the diagnosis. */
const pendingChanges: Readonly<Record<Exclude<Repair, { problems: unknown }>['kind'], string>> = {
  'undo-restore': 'undo an expired restore',
  'remove-temporary-snapshots': 'remove the snapshots of interrupted syncs',
  'keep-temporary-snapshot': 'rename the snapshot of an interrupted sync',
  'set-leftover-aside': 'set a leftover file aside',
  purge: 'purge old files to free space',
  'finish-interrupted-resync': 'set the data aside to complete a resync',
  'force-resync': 'set the data aside, as zk-member resync --force requested',
  'drop-expired-resync': 'drop an expired resync request',
  'set-unused-log-aside': 'set an empty transaction log aside',
};

/** Returns the problems that startup would find, or a warning that says why they are unknown. */
export async function inspectVolume(server: Server): Promise<readonly Problem[]> {
  // Validation fails in these cases, and startup does not diagnose the volume either.
  if (!hasEnsemble(server) || server.volume.hasPendingRestore || hasConfigurationErrors(server)) return [];
  const { values } = server.settings;
  if (await isInUse(server)) return [volumeInUse(values.dataDir)];
  const repair = chooseRepair(server);
  if (wasWrittenMeanwhile(values)) return [volumeInUse(values.dataDir)];
  const needsStartup = (reason: string): readonly Problem[] => [
    notDiagnosed(values.dataDir, reason, 'start the server, and read its log'),
  ];
  if (repair)
    return 'problems' in repair
      ? repair.problems
      : needsStartup(`startup would first ${pendingChanges[repair.kind]}`);
  const dependsOnPeers = server.volumeState.content === 'lost' && findVolumeErrors(server).length === 0;
  return dependsOnPeers
    ? needsStartup('it has lost its data, so startup would wait for a peer or a restore')
    : [];
}

/** A startup that is on hold has the lock too, but writes nothing. */
async function isInUse({ settings: { values } }: Server): Promise<boolean> {
  if (!isLocked(lockPath(values.dataDir))) return false;
  const reply = await sendCommand({ ...localAddress(values), word: 'srvr', timeoutMs: 10_000 });
  return reply.kind !== 'answer' || readHoldReason(reply.text) === undefined;
}

/** A server that zkServer.sh has started directly holds no lock, and the files that it is writing can look corrupt. */
function wasWrittenMeanwhile({ dataDir, dataLogDir }: DataDirs): boolean {
  const times = ignoreErrors(() =>
    [...listDataFiles(dataDir, 'snapshot'), ...listDataFiles(dataLogDir, 'log')].map(
      ({ path }) => statSync(path).mtimeMs,
    ),
  );
  return (times ?? []).some((timeMs) => timeMs > performance.timeOrigin && Math.floor(timeMs) <= Date.now());
}

export function volumeInUse(dataDir: string): Problem {
  return notDiagnosed(
    dataDir,
    'a server is using it',
    "to check a running server's data, run zk-backup > /dev/null",
  );
}

function notDiagnosed(dataDir: string, reason: string, fix: string): Problem {
  return {
    id: 'volume-not-diagnosed',
    severity: 'warning',
    subject: dataDir,
    message: `${dataDir} was not fully checked, because ${reason}`,
    fix,
  };
}
