// The last transaction on a volume, by which the volumes of two servers are compared.
import { listDataFiles, readLog } from '../zookeeper/data/files.ts';
import { isNewer, type LastWrite } from '../zookeeper/last-write.ts';

/**
 * Reads only the newest transaction log that has a record.
 * @param newestSnapshot the zxid of the newest valid snapshot, which may be newer than all logs; null without one
 */
export function readLastWrite(dataLogDir: string, newestSnapshot: string | null): LastWrite | undefined {
  const snapshot = newestSnapshot === null ? undefined : { zxid: newestSnapshot, time: null };
  for (const file of listDataFiles(dataLogDir, 'log').toReversed()) {
    const last = readLog(file, 'quick').runs.at(-1)?.last;
    if (last === undefined) continue;
    const logged = { zxid: last.zxid.toString(16), time: new Date(last.timeMs).toISOString() };
    return isNewer(snapshot, logged) ? snapshot : logged;
  }
  return snapshot;
}
