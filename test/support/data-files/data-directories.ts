// Creates data directories with sample snapshots and transaction logs, as a server would leave them.
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildRestoredHistory, type History } from '../../../src/volume/records/history.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import type { DataDirs } from '../../../src/volume/volume.ts';
import { snapshotOf } from './snapshot.ts';
import { logOf } from './transaction-log.ts';

/** Returns a zxid in epoch 2. */
function zxid(counter: number): bigint {
  return (2n << 32n) | BigInt(counter);
}

/** Writes snapshots at transactions 1 and 6, and logs with transactions 2 to 4 and 5 to 9. */
export function writeData({ dataDir, dataLogDir }: DataDirs): void {
  const [data, log] = [join(dataDir, 'version-2'), join(dataLogDir, 'version-2')];
  for (const directory of [data, log]) mkdirSync(directory, { recursive: true });
  writeFileSync(join(data, 'snapshot.200000001'), snapshotOf('old'));
  writeFileSync(join(data, 'snapshot.200000006'), snapshotOf('new'));
  // zk-backup waits for the logs to catch up with a snapshot that was just written.
  utimesSync(join(data, 'snapshot.200000006'), 1, 1);
  writeFileSync(join(log, 'log.200000002'), logOf(...[2, 3, 4].map(zxid)));
  // The newest log ends with the zeros that a server preallocates.
  writeFileSync(
    join(log, 'log.200000005'),
    Buffer.concat([logOf(...[5, 6, 7, 8, 9].map(zxid)), Buffer.alloc(5000)]),
  );
  for (const name of ['acceptedEpoch', 'currentEpoch']) writeFileSync(join(data, name), '2');
  writeFileSync(join(dataDir, 'myid'), '1\n');
}

/** Writes a minimal volume history with the given fields. */
export function writeHistory({ dataDir }: DataDirs, fields: Partial<History>): void {
  const history = buildRestoredHistory({ id: 1, zookeeper: null, toolkit: '0', time: '' });
  writeFileSync(join(dataDir, 'zk-bootstrap.json'), renderHistory({ ...history, ...fields }));
}

export function settingsOf({ dataDir, dataLogDir }: DataDirs): Record<string, string> {
  const user = `${process.getuid?.()}:${process.getgid?.()}`;
  return { ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataLogDir, ZK_USER: user, ZK_HOST_NAME: 'zk-0' };
}
