// Tests that the data tools warn about a copied version-2 directory whose log ends inside a record, and still accept it.
import { truncateSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { maxBufferedBytes } from '../../src/zookeeper/data/scanner.ts';
import { settingsOf, writeData } from '../support/data-files/data-directories.ts';
import { logOf, operations } from '../support/data-files/transaction-log.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';

const zxids = [5n, 6n, 7n, 8n].map((counter) => (2n << 32n) + counter);
const intactBytes = logOf(...zxids).length;
const nextZxid = 0x200000009n;

/** Writes data whose newest log has a last record with `dataBytes` of data, of which `keptBytes` of the record remain. */
function writeTruncatedData(directory: string, keptBytes: number, dataBytes = 100): string {
  writeData({ dataDir: directory, dataLogDir: directory });
  const log = `${directory}/version-2/log.200000005`;
  writeFileSync(
    log,
    logOf(...zxids, { zxid: nextZxid, ...operations.create('/last', 'x'.repeat(dataBytes)) }),
  );
  truncateSync(log, intactBytes + keptBytes);
  return log;
}

async function runOn(source: string, name: string, ...args: readonly string[]) {
  using volume = temporaryDirectory();
  const settings = settingsOf({ dataDir: volume.path, dataLogDir: volume.path });
  const { status, stderr } = await run(name, [...args, source], settings);
  return { outcome: [status, ...printedIds(stderr)], stderr };
}

it.each([[['zk-backup', 'du']], [['zk-backup', 'log']], [['zk-backup', 'deletes']], [['zk-restore']]])(
  'warns in %j',
  async ([name = '', ...args]) => {
    using source = temporaryDirectory();
    writeTruncatedData(source.path, 50);
    expect((await runOn(source.path, name, ...args)).outcome).toEqual([0, 'backup-log-truncated']);
  },
);

it.each([
  ['its checksum', 3, 100],
  ['its data', 50, 100],
  ['a value that is too large to buffer', maxBufferedBytes, 2 * maxBufferedBytes],
])('does not call the data whole if the last record ends in %s', async (_, keptBytes, dataBytes) => {
  using source = temporaryDirectory();
  writeTruncatedData(source.path, keptBytes, dataBytes);
  const { outcome, stderr } = await runOn(source.path, 'zk-restore', '--dry-run');
  expect(outcome).toEqual([0, 'backup-log-truncated']);
  expect(stderr).toContain(': truncated: ');
});

it.each<[string, (log: string, directory: string) => void, flags?: readonly string[]]>([
  ['preallocated zeros follow the partial record', (log) => truncateSync(log, 10_000)],
  ['the log ends between two records', (log) => truncateSync(log, intactBytes)],
  [
    'the next log continues',
    (_, directory) => writeFileSync(`${directory}/version-2/log.200000009`, logOf(nextZxid)),
  ],
  ['the target is earlier', () => {}, ['--to-zxid=0x200000007']],
])('does not warn if %s', async (_, change, flags = []) => {
  using source = temporaryDirectory();
  change(writeTruncatedData(source.path, 50), source.path);
  const { outcome, stderr } = await runOn(source.path, 'zk-restore', '--dry-run', ...flags);
  expect(outcome).toEqual([0]);
  expect(stderr).toContain(': whole: ');
});
