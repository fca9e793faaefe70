// Tests the earliest restorable point that `zk-backup verify` reports.
import { expect, it, vi } from 'vitest';
import { estimateEarliestPoint } from '../../../../../src/tools/backup/restore/range.ts';
import type { DataSet } from '../../../../../src/zookeeper/data/files.ts';
import { dataSetOf, type Files } from '../../../../support/data-files/data-set.ts';
import { snapshotWith } from '../../../../support/data-files/snapshot.ts';
import { logOf } from '../../../../support/data-files/transaction-log.ts';

/** Returns a log and a snapshot for each transaction from 1 to `last`. A snapshot may contain the next transaction. */
function history(last: bigint, missingLog?: bigint): Files {
  const files: Record<string, Buffer> = {};
  for (let zxid = 1n; zxid <= last; zxid += 1n) {
    files[`snapshot.${zxid.toString(16)}`] = snapshotWith({ digestZxid: zxid });
    if (zxid !== missingLog) files[`log.${zxid.toString(16)}`] = logOf(zxid);
  }
  return files;
}

function earliestZxid(data: DataSet): bigint | undefined {
  return estimateEarliestPoint({ data, restorePointTimesMs: new Map() })?.zxid;
}

it.each([1n, 2n, 3n, 4n, 5n, 6n])('starts at the first snapshot that does not need log.%s', (missingLog) => {
  expect(earliestZxid(dataSetOf(history(7n, missingLog)))).toBe(missingLog + 1n);
});

it('skips a corrupt snapshot and a snapshot without a digest', () => {
  const files = { ...history(7n), 'snapshot.1': Buffer.alloc(0), 'snapshot.2': snapshotWith({}) };
  expect(earliestZxid(dataSetOf(files))).toBe(4n);
});

it('reports no point if every snapshot with a digest precedes a gap', () => {
  expect(earliestZxid(dataSetOf({ ...history(4n, 4n), 'snapshot.4': snapshotWith({}) }))).toBeUndefined();
});

it('starts at the first transaction without a snapshot', () => {
  expect(earliestZxid(dataSetOf({ 'log.1': logOf(1n, 2n) }))).toBe(1n);
});

it.each([
  ['once if they are complete', undefined, 1],
  ['a logarithmic number of times if they have a gap', 5n, 7],
])('replays the logs of 64 snapshots %s', (_, missingLog, maxReplays) => {
  const data = dataSetOf(history(64n, missingLog));
  const readLog = vi.fn(data.readLog);
  earliestZxid({ ...data, readLog });
  expect(readLog.mock.calls.length).toBeLessThanOrEqual(maxReplays * data.logs.length);
});
