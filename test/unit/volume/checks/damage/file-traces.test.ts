// Tests the signs of a loss at the end of a single server's logs. Each case changes a volume that has snapshot.200000006, and a
// log with transactions 5 to 9, which was the newest at the last startup.
import { readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { possibleLossFix } from '../../../../../src/volume/checks/damage/file-traces.ts';
import { guardRecordPath, historyPath } from '../../../../../src/volume/paths.ts';
import { renderGuardRecord } from '../../../../../src/volume/records/guard-record.ts';
import { renderHistory } from '../../../../../src/volume/records/history-json.ts';
import { zxidOf } from '../../../../../src/zookeeper/data/zxid.ts';
import { writeHistory } from '../../../../support/data-files/data-directories.ts';
import { type Change, diagnosisAfter, withFiles } from '../../../../support/data-files/diagnosis.ts';
import { snapshotOf, snapshotWith } from '../../../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../../../support/data-files/transaction-log.ts';
import { buildHistory } from '../../../../support/fixtures/volume.ts';

const history = buildHistory([], { newestLog: zxidOf(2, 5) });

function diagnoseAfter(changes: readonly Change[]) {
  const applyAll: Change = (dirs) => {
    writeFileSync(historyPath(dirs.dataDir), renderHistory(history));
    for (const change of changes) change(dirs);
  };
  return diagnosisAfter(applyAll, { isStandalone: true });
}

const logWith = (...counters: number[]) => logOf(...counters.map((counter) => zxidOf(2, counter)));
const padded = (log: Buffer) => Buffer.concat([log, Buffer.alloc(4096)]);
const newLog = (content: Buffer) => withFiles({ 'log.20000000a': content });
const snapshotAt = (counter: number) =>
  withFiles({ [`snapshot.${zxidOf(2, counter).toString(16)}`]: snapshotOf() });
const snapshotContaining = (zxid: bigint, name = 'snapshot.200000006') =>
  withFiles({ [name]: snapshotWith({ znodes: [{ path: '/a', czxid: zxid, mzxid: zxid }] }) });
const recorded =
  (log: string, zxid: bigint): Change =>
  ({ dataLogDir }) =>
    writeFileSync(guardRecordPath(dataLogDir), renderGuardRecord(log, zxid, history.started.time));

/** Leaves the file times of a deletion at this delay after the last startup. */
const deletionAfter =
  (delayMs: number): Change =>
  ({ dataLogDir }) => {
    const directory = `${dataLogDir}/version-2`;
    for (const name of ['..', ...readdirSync(directory)]) utimesSync(`${directory}/${name}`, 1, 1);
    const time = new Date(Date.parse(history.started.time) + delayMs);
    utimesSync(directory, time, time);
  };

const recordedAt10 = recorded('log.20000000a', zxidOf(2, 10));
const cutOldLog = withFiles({ 'log.200000005': logWith(5, 6, 7, 8, 9) });
const blankBlock = padded(Buffer.concat([padded(logWith(10)), logWith(20).subarray(logOf().length)]));
const nextEpoch = withFiles({
  'log.300000001': padded(logOf({ zxid: zxidOf(3, 1), ...operations.createSession() })),
});

it.each<[string, Change[], RegExp]>([
  ['a cut log of the last startup', [cutOldLog], /log.200000005 ends without its padding/],
  ['a cut new log that ends at the snapshot', [newLog(logWith(10)), snapshotAt(10)], /without its padding/],
  [
    'a cut record after the recorded end',
    [newLog(logWith(10, 11).subarray(0, -1)), recordedAt10],
    /without its padding/,
  ],
  [
    'a blank block after the recorded end',
    [newLog(blankBlock), recordedAt10],
    /drops the 1 transaction that/,
  ],
  [
    'a cut log before the recorded log',
    [cutOldLog, nextEpoch, recorded('log.300000001', zxidOf(3, 1))],
    /log.200000005 ends without/,
  ],
  [
    'a snapshot ahead of the logs',
    [snapshotContaining(zxidOf(2, 10))],
    /snapshot.200000006 has later changes/,
  ],
  [
    'a rollover without a next log',
    [newLog(padded(logWith(10, 11))), snapshotAt(11)],
    /log.20000000a was closed/,
  ],
  ['a deletion during the last run', [deletionAfter(1000)], /version-2 has lost a file/],
])('warns of %s', (_name, changes, message) => {
  expect(diagnoseAfter(changes)).toMatchObject([
    { id: 'transactions-may-be-lost', message: expect.stringMatching(message), fix: possibleLossFix },
  ]);
});

it.each<[string, Change[]]>([
  ['a restored log, which has no padding', [cutOldLog, (dirs) => writeHistory(dirs, {})]],
  ['a cut log that the snapshot of the last startup covers', [cutOldLog, snapshotAt(9)]],
  ['a partial record before the padding', [newLog(padded(logWith(10, 11).subarray(0, -1)))]],
  ['a snapshot with the last logged change', [snapshotContaining(zxidOf(2, 9))]],
  ['a snapshot in the middle of a new log', [newLog(padded(logWith(10, 11, 12))), snapshotAt(11)]],
  ['a deletion before the last run', [deletionAfter(0)]],
  [
    'a purge, if the record agrees with the logs',
    [newLog(padded(logWith(10))), recordedAt10, deletionAfter(1000)],
  ],
  ['a purge during an idle, guarded run', [recorded('log.200000005', 0n), deletionAfter(1000)]],
  ['a snapshot that a former leader sent', [snapshotContaining(zxidOf(2, 20), 'snapshot.200000014')]],
])('does not warn of %s', (_name, changes) => {
  expect(diagnoseAfter(changes)).toEqual([]);
});
