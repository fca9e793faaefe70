// Tests the format of the guard record, which earlier releases read and write too.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { guardRecordPath } from '../../../../src/volume/paths.ts';
import { forgetRecordedLog, readGuardRecords } from '../../../../src/volume/records/guard-record.ts';
import { parseFileName } from '../../../../src/zookeeper/data/files.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

/** As the guard wrote it. */
const record = '000000020000004a 19db0338 version-2/log.20000003a\n';

function read(text: string) {
  using directory = temporaryDirectory();
  writeFileSync(guardRecordPath(directory.path), text);
  return readGuardRecords(directory.path)[0];
}

it.each([
  ['the guard', record, 0x20000004an],
  ['the guard with forceSync=no', 'version-2/log.20000003a\n', undefined],
  ['an earlier release', 'log.20000003a\n', undefined],
])('reads the record of %s', (_writer, text, loggedZxid) => {
  expect(read(text)).toMatchObject({ newestLog: 0x20000003an, loggedZxid });
});

it.each(['', '\0'.repeat(record.length), record.replace('4a', '5a'), record.slice(0, 20)])(
  'ignores the torn record %j',
  (text) => expect(read(text)).toBeUndefined(),
);

it('gives an earlier release the name of the log', () => {
  expect(parseFileName(record.trim())?.zxid).toBe(0x20000003an);
});

it.each([
  ['keeps the zxid if the previous log has it', 'log.20000003a', 'log.200000030', 'log.200000030'],
  ['keeps a record that names another log', 'log.200000050', 'log.20000003a', 'log.20000003a'],
])('%s when an unused log is removed', (_name, unused, previous, expected) => {
  using directory = temporaryDirectory();
  const path = guardRecordPath(directory.path);
  writeFileSync(path, record);
  const log = parseFileName(unused);
  if (log) forgetRecordedLog(directory.path, log, parseFileName(previous));
  expect(readFileSync(path, 'utf8')).toBe(record.replace('log.20000003a', expected));
});

it('removes a record without a zxid along with its unused log', () => {
  using directory = temporaryDirectory();
  writeFileSync(guardRecordPath(directory.path), 'log.20000003a\n');
  const log = parseFileName('log.20000003a');
  if (log) forgetRecordedLog(directory.path, log, parseFileName('log.200000030'));
  expect(readGuardRecords(directory.path)[0]).toBeUndefined();
});
