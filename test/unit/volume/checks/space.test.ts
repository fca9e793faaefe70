import { expect, it } from 'vitest';
import { selectPurgeableFiles } from '../../../../src/volume/checks/space.ts';
import { dataSetOf, flipped } from '../../../support/data-files/data-set.ts';
import { snapshotOf } from '../../../support/data-files/snapshot.ts';
import { logOf } from '../../../support/data-files/transaction-log.ts';

const validSnapshot = snapshotOf('x');
// One inverted bit, here at byte 60, invalidates the checksum.
const corruptSnapshot = flipped(validSnapshot, 60);

// The volume has snapshots 10, 20, 30, 40 and 50, each followed by a log (11, 21, and so on).
// Columns: title, number of snapshots to retain, corrupt snapshots, files that are purged.
it.each<[string, number, number[], string[]]>([
  ['keeps the log that spans the oldest retained snapshot', 3, [], ['snapshot.10', 'snapshot.20', 'log.11']],
  ['retains at least three snapshots', 1, [], ['snapshot.10', 'snapshot.20', 'log.11']],
  ['retains as many snapshots as configured', 5, [], []],
  ['does not count a corrupt snapshot', 3, [50], ['snapshot.10']],
  ['keeps the only valid snapshot and its logs', 3, [20, 30, 40, 50], []],
  ['removes nothing without a valid snapshot', 3, [10, 20, 30, 40, 50], []],
])('%s when purging', (_name, retainCount, corrupt, purged) => {
  const files = [10, 20, 30, 40, 50].flatMap((zxid) => [
    [`snapshot.${zxid}`, corrupt.includes(zxid) ? corruptSnapshot : validSnapshot],
    [`log.${zxid + 1}`, logOf()],
  ]);
  const data = dataSetOf(Object.fromEntries(files));
  expect(selectPurgeableFiles(data, retainCount).map(({ name }) => name)).toEqual(purged);
});
