// Tests that zk-restore logs the end of every session in the backup. test/server shows the effect on real clients.
import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { scanFile } from '../../src/zookeeper/data/files.ts';
import { logScanner, type VisitTransaction } from '../../src/zookeeper/data/log.ts';
import { settingsOf } from '../support/data-files/data-directories.ts';
import { snapshotWith } from '../support/data-files/snapshot.ts';
import { logOf, operations } from '../support/data-files/transaction-log.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';

it("closes the sessions of the backup's snapshot and log", async () => {
  using directory = temporaryDirectory();
  const backup = `${directory.path}/backup`;
  mkdirSync(`${backup}/version-2`, { recursive: true });
  writeFileSync(`${backup}/version-2/snapshot.1`, snapshotWith({ sessions: 2 }));
  writeFileSync(`${backup}/version-2/log.2`, logOf({ zxid: 2n, session: 7n, ...operations.createSession() }));
  const dirs = { dataDir: `${directory.path}/data`, dataLogDir: `${directory.path}/log` };

  const { status, stderr } = await run('zk-restore', [backup], settingsOf(dirs));
  expect(status, stderr).toBe(0);

  const closed: bigint[] = [];
  const visit: VisitTransaction = ({ session, operations: [operation] }) => {
    if (operation?.name === 'closeSession') closed.push(session);
  };
  for (const path of globSync(`${dirs.dataLogDir}/version-2/log.*`))
    scanFile(path, logScanner({ first: 0n, last: 2n ** 63n }, visit));
  expect(closed).toEqual([1n, 2n, 7n]);
});
