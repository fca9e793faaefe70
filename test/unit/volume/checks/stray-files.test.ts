// Tests the warnings about data files with an extra suffix, such as a copy named log.N.bak.
import { expect, it } from 'vitest';
import { suffixedFileProblems } from '../../../support/data-files/diagnosis.ts';

// The server loads snapshot.200000006 and log.200000005. Columns: file name, ZooKeeper version (undefined if unknown),
// expected problem.
it.each([
  ['log.200000005.bak', '3.9.5', 'suffixed-file-loaded'],
  ['log.200000009.fixed', undefined, 'suffixed-file-loaded'],
  ['snapshot.200000006.gz.old', '3.6.4', 'suffixed-file-loaded'],
  ['log.200000005.bak', '3.5.10', 'suffixed-file-unused'],
  ['log.200000002.bak', '3.9.5', 'suffixed-file-unused'],
  ['snapshot.200000001.bak', '3.9.5', 'suffixed-file-unused'],
])('reports the file %s (ZooKeeper version: %s) as %s', (name, version, id) => {
  expect(suffixedFileProblems(name, version)).toMatchObject([{ id, subject: expect.stringContaining(name) }]);
});

it.each(['snapshot.200000007.gz', 'currentEpoch.tmp', 'log.old.bak', 'old.log.200000005'])(
  'does not report %s as a suffixed data file',
  (name) => {
    expect(suffixedFileProblems(name, '3.9.5')).toEqual([]);
  },
);
