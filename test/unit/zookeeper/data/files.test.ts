// Tests which data files are found, and how many bytes startup reads from them, as counted by the kernel.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { expect, it } from 'vitest';
import { noDynamicConfig } from '../../../../src/volume/membership/directory.ts';
import { reconcileWithLog } from '../../../../src/volume/membership/pending-list.ts';
import { readLastWrite, readSaslUsers, readVolume } from '../../../../src/volume/read.ts';
import {
  type DataFile,
  logsFrom,
  openDataSet,
  parseFileName,
  readLog,
} from '../../../../src/zookeeper/data/files.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import { flipped } from '../../../support/data-files/data-set.ts';
import { snapshotWith } from '../../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../../support/data-files/transaction-log.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

const counters = '/proc/thread-self/io';
const megabyte = 'x'.repeat(1e6);

function megabytesReadBy(work: () => void): number {
  const total = (): number => Number(/rchar: (\d+)/.exec(readFileSync(counters, 'utf8'))?.[1]);
  const before = total();
  work();
  return Math.round((total() - before) / 1e6);
}

it('reads the newest snapshot and the later records only once, until a file changes', ({ skip }) => {
  skip(!existsSync(counters), 'needs the I/O accounting of Linux');
  using directory = temporaryDirectory();
  const [dataDir, dataLogDir] = [`${directory.path}/data`, `${directory.path}/log`];
  for (const path of [dataDir, dataLogDir]) mkdirSync(`${path}/version-2`, { recursive: true });
  const config = 'server.1=a\nserver.2=b\nversion=3';
  const znodes = [
    { path: '/zookeeper', data: megabyte },
    { path: '/zookeeper/config', data: config },
  ];
  // Write six snapshots and six logs with 1 MB of content each. The logs are padded to 64 MB, as ZooKeeper pads them.
  for (let zxid = 1n; zxid <= 6n; zxid += 1n) {
    const log = `${dataLogDir}/version-2/log.${zxid}`;
    writeFileSync(`${dataDir}/version-2/snapshot.${zxid - 1n}`, snapshotWith({ znodes }));
    writeFileSync(log, logOf({ zxid, ...operations.create('/a', megabyte) }));
    truncateSync(log, 64e6);
  }
  const stored = {
    ...noDynamicConfig,
    storedList: parseMemberList(['server.1=a:2888:3888:participant'], 1n),
  };
  const start = (): void => {
    expect(readVolume(dataDir, dataLogDir).volume.hasValidSnapshot).toBe(true);
    expect(readSaslUsers(dataDir)).toEqual([]);
    expect(reconcileWithLog(stored, { dataDir, dataLogDir }, 1).pendingListCopy).toBe(config);
    expect(readLastWrite(dataLogDir, 5n)?.zxid).toBe(6n);
  };
  // The first startup reads one snapshot and one log. The second is served from the cache.
  expect([megabytesReadBy(start), megabytesReadBy(start)]).toEqual([2, 0]);
  writeFileSync(`${dataLogDir}/version-2/log.6`, logOf(6n, 7n));
  expect(readLastWrite(dataLogDir, 5n)?.zxid).toBe(7n);
});

function writeFiles(directory: string, names: readonly string[]): void {
  mkdirSync(`${directory}/version-2`);
  for (const name of names) writeFileSync(`${directory}/version-2/${name}`, logOf(1n, 2n));
}
const namesOf = (files: readonly DataFile[]) => files.map(({ name }) => name);

it('lists only data files, in the order of their zxids rather than of their names', () => {
  using directory = temporaryDirectory();
  writeFiles(directory.path, [
    'log.10',
    'log.9',
    'log.a',
    'log.b.bak',
    'old-log.c',
    'snapshot.5.gz',
    'snapshot.6.tmp',
  ]);
  const { logs, snapshots } = openDataSet(directory.path, directory.path);
  expect([namesOf(logs), namesOf(snapshots)]).toEqual([['log.9', 'log.a', 'log.10'], ['snapshot.5.gz']]);
  expect([9n, 10n].map((zxid) => namesOf(logsFrom(logs, zxid))[0])).toEqual(['log.9', 'log.a']);
});

it('treats a missing directory as empty, but not one that cannot be read', () => {
  using directory = temporaryDirectory();
  writeFileSync(`${directory.path}/file`, '');
  expect(openDataSet(directory.path, `${directory.path}/file`)).toMatchObject({ snapshots: [], logs: [] });
  symlinkSync('version-2', `${directory.path}/version-2`);
  expect(() => openDataSet(directory.path, directory.path)).toThrow('ELOOP');
});

it('reuses a full scan for a quick scan, but not the reverse', () => {
  using directory = temporaryDirectory();
  const file = parseFileName(`${directory.path}/log.1`) as DataFile;
  // Only a full scan validates the checksum of the second record.
  writeFileSync(file.path, flipped(logOf(1n, 2n), logOf(1n).length + 7));
  const readFully = () => openDataSet(directory.path, directory.path).readLog(file).fault;
  expect([readLog(file, 'quick').fault, readFully(), readLog(file, 'quick').fault]).toEqual([
    undefined,
    'crc',
    'crc',
  ]);
});

it('reads a file again after a write that keeps its size, and closes it', () => {
  using directory = temporaryDirectory();
  const file = parseFileName(`${directory.path}/log.1`) as DataFile;
  const firstZxids = [1, 2].map((zxid) => {
    writeFileSync(file.path, logOf(BigInt(zxid)));
    utimesSync(file.path, zxid, zxid);
    const openFiles = readdirSync('/dev/fd').length;
    const { runs } = readLog(file, 'full');
    expect(readdirSync('/dev/fd').length).toBeLessThanOrEqual(openFiles);
    return runs[0]?.first.zxid;
  });
  expect(firstZxids).toEqual([1n, 2n]);
});
