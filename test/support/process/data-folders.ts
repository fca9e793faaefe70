// The folders of a server with data, as one leaves them: a snapshot, and a transaction log behind it.
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { snapshotOf } from './snapshot.ts';
import { logOf } from './transaction-log.ts';

/** Of the second epoch. */
function zxid(counter: number): bigint {
  return (2n << 32n) | BigInt(counter);
}

export interface DataFolders {
  readonly dataDir: string;
  readonly dataLogDir: string;
}

/** An older snapshot, which no backup needs, and one with transactions 5 to 9 behind it. */
export function writeData({ dataDir, dataLogDir }: DataFolders): void {
  const [data, log] = [join(dataDir, 'version-2'), join(dataLogDir, 'version-2')];
  for (const folder of [data, log]) mkdirSync(folder, { recursive: true });
  writeFileSync(join(data, 'snapshot.200000001'), snapshotOf('old'));
  writeFileSync(join(data, 'snapshot.200000006'), snapshotOf('new'));
  // zk-backup waits for the logs to catch up with a snapshot that was just written.
  utimesSync(join(data, 'snapshot.200000006'), 1, 1);
  writeFileSync(join(log, 'log.200000002'), logOf(...[2, 3, 4].map(zxid)));
  // With the space that a server reserves.
  writeFileSync(
    join(log, 'log.200000005'),
    Buffer.concat([logOf(...[5, 6, 7, 8, 9].map(zxid)), Buffer.alloc(5000)]),
  );
  for (const name of ['acceptedEpoch', 'currentEpoch']) writeFileSync(join(data, name), '2');
  writeFileSync(join(dataDir, 'myid'), '1\n');
}

export function settingsOf({ dataDir, dataLogDir }: DataFolders): Record<string, string> {
  const user = `${process.getuid?.()}:${process.getgid?.()}`;
  return { ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataLogDir, ZK_USER: user, ZK_HOST_NAME: 'zk-0' };
}
