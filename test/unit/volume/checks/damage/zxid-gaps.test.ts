// Tests the detection of transactions that ZooKeeper would silently skip: those after a hole (unreadable bytes in the
// middle of a log), and those in a log file that is missing.
import { execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadCompleteState } from '../../../../../src/tools/backup/check.ts';
import { guardRecordPath, historyPath } from '../../../../../src/volume/paths.ts';
import { parseHistory, renderHistory } from '../../../../../src/volume/records/history-json.ts';
import { openDataSet } from '../../../../../src/zookeeper/data/files.ts';
import { loadState } from '../../../../../src/zookeeper/data/state.ts';
import { zxidOf } from '../../../../../src/zookeeper/data/zxid.ts';
import { withTornRecord } from '../../../../support/data-files/damage.ts';
import {
  diagnosisAfter,
  diagnosisOf,
  volumeWithData,
  withFiles,
} from '../../../../support/data-files/diagnosis.ts';
import { snapshotOf } from '../../../../support/data-files/snapshot.ts';
import { type LogRecord, logOf, operations } from '../../../../support/data-files/transaction-log.ts';
import { historyOf, servers } from '../../../../support/fixtures/volume.ts';

type Files = Parameters<typeof withFiles>[0];

interface LastRun {
  /** The newest log of the last run that the toolkit's guard watched. Such a run needs no search for holes. */
  readonly guardRecord?: string;
  /** The newest log before that run. */
  readonly newestLog?: bigint;
  readonly isStandalone?: boolean;
}

/** Diagnoses a volume that has served, with snapshot.200000006, transactions up to 0x200000009, and the given files. */
function problemsAfter(files: Files, { guardRecord, newestLog, isStandalone = false }: LastRun = {}) {
  const history = parseHistory(historyOf(servers(3)));
  if (!history) throw new Error('invalid history');
  const before = { ...history.started.before, newestLog: newestLog ?? null };
  return diagnosisAfter(
    (directories) => {
      withFiles({ currentEpoch: '3', acceptedEpoch: '3', ...files })(directories);
      const started = { ...history.started, before };
      writeFileSync(historyPath(directories.dataDir), renderHistory({ ...history, started }));
      if (guardRecord) writeFileSync(guardRecordPath(directories.dataLogDir), `${guardRecord}\n`);
    },
    { isStandalone, adoption: isStandalone ? 'adopt the data' : undefined },
  );
}

const problemIdsAfter = (files: Files, lastRun?: LastRun) =>
  problemsAfter(files, lastRun).map(({ id }) => id);

/** Builds a log with twenty transactions from 0x20000000a, of about 400 bytes each. */
function buildLog(change: (index: number) => Partial<LogRecord> = () => ({})): Buffer {
  const create = operations.create('/a', 'x'.repeat(320));
  return logOf(
    ...Array.from({ length: 20 }, (_, index) => ({
      zxid: zxidOf(2, 10 + index),
      ...create,
      ...change(index),
    })),
  );
}

const torn = { 'log.20000000a': withTornRecord(buildLog(), 2) };
/** Zeroes the log from `start` to byte 2048, like sectors that never reached the disk. */
const withBlankSectors = (log: Buffer, start = 1024) => ({ 'log.20000000a': log.fill(0, start, 2048) });
// The log has a 16-byte header and twenty records of equal size.
const thirdRecordOffset = 16 + (buildLog().length - 16) / 10;

const logWithDigests = () => buildLog(() => ({ treeDigest: 5n }));
const nextEpoch = (treeDigest: bigint): Files => ({
  'log.300000001': logOf({ zxid: zxidOf(3, 1), ...operations.createSession(), treeDigest }),
});

function backUp(files: Files): void {
  using volume = volumeWithData();
  withFiles(files)(volume);
  loadCompleteState('the volume', openDataSet(volume.dataDir, volume.dataLogDir));
}

describe('log hole detection', () => {
  it.each<[string, Files]>([
    ['a failed write', torn],
    ['a failed write before an empty log', { ...torn, 'log.300000001': logOf() }],
    ['a failed write before a roll', { ...torn, 'log.20000001e': logOf(0x20000001en) }],
    ['a failed write that a snapshot covers only in part', { ...torn, 'snapshot.200000010': snapshotOf() }],
    ['zeros before minutes of writes', withBlankSectors(buildLog((index) => ({ timeMs: index * 10_000 })))],
    [
      'zeros before an election',
      withBlankSectors(buildLog((index) => (index === 19 ? { zxid: zxidOf(3, 1) } : {}))),
    ],
    ['a failed write and an election without digests', { ...torn, 'log.300000001': logOf(0x300000001n) }],
    ['zeros before a gap', { ...withBlankSectors(buildLog()), 'log.20000000d': logOf(0x20000000dn) }],
    ['zeros before a digest change', { ...withBlankSectors(logWithDigests()), ...nextEpoch(6n) }],
  ])('reports a hole after %s', (_name, files) => {
    expect(() => backUp(files)).toThrow(/log.20000000a/);
    expect(problemIdsAfter(files)).toEqual(['transaction-log-hole']);
  });

  it.each<[string, Files]>([
    ['a power failure that lost the end of a record', withBlankSectors(buildLog())],
    ['a power failure that lost the start of a flush', withBlankSectors(buildLog(), thirdRecordOffset)],
    ['a snapshot that covers the hole', { ...torn, 'snapshot.20000001d': snapshotOf() }],
    ['a sync that logged the transactions again', { ...torn, 'log.20000000c': logOf(0x20000000cn) }],
    [
      'an election that discarded the transactions',
      { 'log.20000000a': withTornRecord(logWithDigests(), 2), ...nextEpoch(5n) },
    ],
    [
      'a power failure and an election without digests',
      { ...withBlankSectors(buildLog()), 'log.300000001': logOf(0x300000001n) },
    ],
    [
      'a second power failure',
      { ...withBlankSectors(logWithDigests()), 'snapshot.20000000b': '', ...nextEpoch(5n) },
    ],
  ])('accepts a hole after %s', (_name, files) => {
    expect(() => backUp(files)).not.toThrow();
    expect(problemIdsAfter(files)).toEqual([]);
  });

  it.each<[string, Files, boolean]>([
    ['a failed write', torn, false],
    ['zeros before a gap', { ...withBlankSectors(buildLog()), 'log.20000000d': logOf(0x20000000dn) }, false],
    ['zeros before a digest change', { ...withBlankSectors(logWithDigests()), ...nextEpoch(6n) }, true],
  ])('decides whether a hole after %s is only a sign', (_name, files, isOnlySign) => {
    const change = withFiles({ currentEpoch: '3', acceptedEpoch: '3', ...files });
    expect(diagnosisAfter(change)).toMatchObject([{ id: 'transaction-log-hole', isOnlySign }]);
    expect(diagnosisAfter(change, { redundancy: 'none' })).toMatchObject([{ isOnlySign: false }]);
  });

  it.each<{ name: string; lastRun: LastRun; isSearched: boolean }>([
    {
      name: 'skips the search after a guarded run',
      lastRun: { guardRecord: 'log.20000000a' },
      isSearched: false,
    },
    {
      name: 'searches if the guard record is outdated',
      lastRun: { guardRecord: 'log.200000005' },
      isSearched: true,
    },
    {
      name: 'searches the last log of a standalone server',
      lastRun: { isStandalone: true },
      isSearched: true,
    },
  ])('$name', ({ lastRun, isSearched }) => {
    expect(problemIdsAfter(torn, lastRun)).toEqual(isSearched ? ['transaction-log-hole'] : []);
  });

  it('does not count the transactions that a snapshot covers', () => {
    const [problem] = diagnosisAfter(withFiles({ ...torn, 'snapshot.200000010': snapshotOf() }));
    expect(problem?.message).toContain('13 transactions after zxid 0x200000010');
  });

  it('offers a single server a salvage instead of a command that cuts its only copy', () => {
    expect(diagnosisAfter(withFiles(torn), { isStandalone: true })[0]?.fix).toMatch(/zk-restore --salvage$/);
  });

  it('counts the affected transactions, and prints a command that removes the hole and keeps a copy', () => {
    using volume = volumeWithData();
    withFiles({ ...torn, 'log.20000001e': logOf(0x20000001en), 'snapshot.20000001d': 'ZKSN' })(volume);
    const [problem] = diagnosisOf(volume);
    expect(problem?.message).toContain('19 transactions after zxid 0x20000000b');
    // Run the shell command from the suggested fix.
    execSync(/sh -c .*/.exec(problem?.fix ?? '')?.[0] ?? 'false');
    expect(loadState(openDataSet(volume.dataDir, volume.dataLogDir))).toMatchObject({
      last: { zxid: 0x20000000bn },
      damage: [],
    });
    const copy = readFileSync(`${volume.dataLogDir}/log.20000000a.aside-hole/log.20000000a`);
    expect(copy).toEqual(torn['log.20000000a']);
  });
});

describe('missing first log detection', () => {
  const withOnlyLog = (zxid: bigint): Files => ({
    'log.200000002': null,
    'log.200000005': null,
    [`log.${zxid.toString(16)}`]: logOf(zxid),
  });

  it.each<[string, Files, LastRun]>([
    ['in the same epoch', withOnlyLog(0x200000008n), { guardRecord: 'log.200000008' }],
    ['within a later epoch', withOnlyLog(0x300000002n), { guardRecord: 'log.300000002' }],
    ['on a standalone server', withOnlyLog(0x200000008n), { isStandalone: true }],
    [
      'that the history recorded',
      withOnlyLog(0x300000001n),
      { guardRecord: 'log.300000001', newestLog: 0x200000007n },
    ],
  ])('reports a missing log %s', (_name, files, lastRun) => {
    expect(problemIdsAfter(files, lastRun)).toEqual(['first-transaction-log-missing']);
  });

  it('offers to adopt the data only if nothing but the history shows the missing log', () => {
    const fixAfter = (log: bigint) =>
      problemsAfter(withOnlyLog(log), { isStandalone: true, newestLog: 0x200000007n })[0]?.fix;
    expect(fixAfter(0x300000001n)).toMatch(/^put the missing logs back; adopt the data; otherwise, restore/);
    expect(fixAfter(0x300000002n)).toMatch(/^put the missing logs back, or restore/);
  });

  it.each<[string, Files, LastRun]>([
    ['a snapshot sync', withOnlyLog(0x200000007n), {}],
    ['a snapshot sync or a restore, and an election', withOnlyLog(0x300000001n), { newestLog: 0x300000001n }],
    ['the removal of logs that the snapshot covers', withOnlyLog(0x300000001n), { newestLog: 0x200000005n }],
    [
      'the removal of a log that starts at the snapshot',
      withOnlyLog(0x300000001n),
      { newestLog: 0x200000006n },
    ],
    ['a purge', { 'log.200000002': null, 'snapshot.200000001': null }, { newestLog: 0x200000002n }],
    [
      'a truncation',
      { 'snapshot.200000009': snapshotOf(), 'log.300000001': logOf(0x300000001n) },
      { newestLog: 0x20000000an },
    ],
    ['a sync without a later write', { 'log.200000002': null, 'log.200000005': null }, {}],
  ])('reports nothing after %s', (_name, files, lastRun) => {
    expect(problemIdsAfter(files, lastRun)).toEqual([]);
  });
});
