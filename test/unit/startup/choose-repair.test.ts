// Tests which repair startup chooses. Each case changes the volume of server 1 of three, which is in epoch 2 and has snapshots
// at transactions 1 and 6, and logs with transactions 2 to 9.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { hasEnsemble } from '../../../src/server/server.ts';
import { chooseRepair, type Repair } from '../../../src/startup/choose-repair.ts';
import { requestUndo } from '../../../src/volume/changes/undo-restore.ts';
import {
  guardRecordPath,
  historyPath,
  myIdPath,
  resyncRequestPath,
  setAsideIntentPath,
} from '../../../src/volume/paths.ts';
import { readVolume } from '../../../src/volume/read.ts';
import { renderGuardRecord } from '../../../src/volume/records/guard-record.ts';
import { writeResyncRequest } from '../../../src/volume/records/resync-request.ts';
import { zxidOf } from '../../../src/zookeeper/data/zxid.ts';
import { withTornRecord } from '../../support/data-files/damage.ts';
import { type Change, volumeWithData, withFiles } from '../../support/data-files/diagnosis.ts';
import { snapshotOf } from '../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../support/data-files/transaction-log.ts';
import { buildHost, buildServer, type ServerOverrides } from '../../support/fixtures/settings.ts';
import { type Environment, historyOf, servers } from '../../support/fixtures/volume.ts';

function repairAfter(
  changes: readonly Change[],
  environment: Environment = {},
  overrides: ServerOverrides = {},
): Repair | undefined {
  using dirs = volumeWithData();
  const { dataDir, dataLogDir } = dirs;
  const variables = {
    ZK_REPLICAS: '3',
    ZK_AUTO_RESYNC: 'true',
    ZK_PURGE_INTERVAL: '1',
    ZK_DATA_DIR: dataDir,
    ZK_DATA_LOG_DIR: dataLogDir,
    ...environment,
  };
  fs.writeFileSync(historyPath(dataDir), historyOf(servers(Number(variables.ZK_REPLICAS))));
  for (const change of changes) change(dirs);
  const server = buildServer(variables, buildHost('zk-0.zk'), {
    ...readVolume(dataDir, dataLogDir),
    version: '3.9.4',
    ...overrides,
  });
  if (!hasEnsemble(server)) throw new Error('expected an ensemble');
  return chooseRepair(server);
}

/** Returns the kind of the repair, followed by the IDs of its problems. */
function summarize(repair: Repair | undefined): string {
  if (!repair) return 'none';
  return [repair.kind, ...('problems' in repair ? repair.problems.map(({ id }) => id) : [])].join(' ');
}

type Case = [title: string, changes: readonly Change[], expected: string, environment?: Environment];

function expectRepair(...[, changes, expected, environment]: Case): void {
  expect(summarize(repairAfter(changes, environment))).toBe(expected);
}

/** Only root could mount a small file system. */
const withFreeBytes =
  (bytes: number, reservedBytes = 0): Change =>
  ({ dataDir }) => {
    const space = { bsize: 1, blocks: 1e9, bavail: bytes, bfree: bytes + reservedBytes };
    const stats = { ...fs.statfsSync(dataDir), ...space };
    vi.spyOn(fs, 'statfsSync').mockReturnValue(stats);
    syncBuiltinESMExports();
  };

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const corruptLog = withFiles({ 'log.200000005': Buffer.alloc(99) });
const tornSnapshot = withFiles({ 'snapshot.200000020': 'ZKSN' });
const wrongMount: Change = ({ dataDir }) => fs.writeFileSync(myIdPath(dataDir), '2\n');
const lostWrites: Change = ({ dataLogDir }) =>
  fs.writeFileSync(guardRecordPath(dataLogDir), renderGuardRecord('log.200000005', zxidOf(2, 20)));
const noAutoResync = { ZK_AUTO_RESYNC: 'false' };

describe('damaged data', () => {
  const changedDigest = withFiles({
    currentEpoch: '3',
    acceptedEpoch: '3',
    'log.20000000a': logOf({ zxid: zxidOf(2, 10), ...operations.createSession(), treeDigest: 5n }),
    'log.300000001': logOf({ zxid: zxidOf(3, 1), ...operations.createSession(), treeDigest: 6n }),
  });
  const hole = withFiles({
    'log.20000000a': withTornRecord(logOf(zxidOf(2, 10), zxidOf(2, 11), zxidOf(2, 12)), 1),
  });
  const staleEpoch = withFiles({ acceptedEpoch: '1' });
  const largeZnode = withFiles({ 'snapshot.200000006': snapshotOf('x'.repeat(5000)) });
  const twoVoters = { ZK_REPLICAS: '2' };

  it.each<Case>([
    ['leaves an intact volume alone', [], 'none'],
    ['resyncs after a corrupt log', [corruptLog], 'resync-corrupt-data transaction-log-corrupt'],
    [
      'resyncs after a loss that the guard record proves',
      [lostWrites],
      'resync-corrupt-data transactions-may-be-lost',
    ],
    ['never resyncs for a changed digest alone', [changedDigest], 'report-problems transactions-may-be-lost'],
    ['never resyncs for a wrong mount', [wrongMount, tornSnapshot, corruptLog], 'none'],
    [
      'never resyncs for a wrong setting',
      [largeZnode],
      'report-problems record-exceeds-maxbuffer',
      { ZK_JVM_FLAGS: '-Djute.maxbuffer=1024' },
    ],
    ['obeys ZK_AUTO_RESYNC=false', [corruptLog], 'report-problems transaction-log-corrupt', noAutoResync],
    [
      'only reports a warning if the peers are no quorum',
      [lostWrites],
      'report-problems transactions-may-be-lost',
      twoVoters,
    ],
    [
      'tries a resync after an error even if the peers are no quorum',
      [staleEpoch, lostWrites],
      'resync-corrupt-data accepted-epoch-stale transactions-may-be-lost',
      twoVoters,
    ],
    ['does not repeat an error that validation reports', [tornSnapshot], 'none', noAutoResync],
    [
      'diagnoses the logs despite a torn snapshot',
      [tornSnapshot, hole],
      'report-problems snapshot-torn transaction-log-hole',
      noAutoResync,
    ],
  ])('%s', expectRepair);
});

describe('requests and interrupted changes', () => {
  const request: Change = (dirs) => writeResyncRequest(dirs, {});
  const forcedIn =
    (epoch: number): Change =>
    (dirs) =>
      writeResyncRequest(dirs, { force: true, expiry: { deadline: '2026-01-02T00:00:00.000Z', epoch } });
  const setAside: Change = ({ dataDir }) => fs.writeFileSync(setAsideIntentPath(dataDir), '');
  const undo: Change = (dirs) => requestUndo(dirs, '2026-01-01T00:00:00.000Z');

  it.each<Case>([
    [
      'passes the problems on with a request',
      [request, corruptLog],
      'resync-on-request transaction-log-corrupt',
    ],
    ['forces a resync on request', [forcedIn(2)], 'force-resync'],
    ['drops a forced request after an election', [forcedIn(1)], 'drop-expired-resync'],
    [
      'completes an interrupted resync despite an expired request',
      [setAside, forcedIn(1)],
      'finish-interrupted-resync',
    ],
    ['undoes a restore before anything else', [undo, setAside, withFreeBytes(0)], 'undo-restore'],
  ])('%s', expectRepair);
});

describe('leftover files', () => {
  const temporary = withFiles({ 'snapshot.200000020.tmp': 'ZKSN' });
  const unusedLog = withFiles({ 'log.20000000a': logOf() });
  const setAsideSnapshot: Change = ({ dataDir }) =>
    fs.writeFileSync(`${dataDir}/snapshot.200000020.tmp.aside-20260101T000000Z`, snapshotOf());

  it.each<Case>([
    ['removes the snapshot of an interrupted sync', [temporary, tornSnapshot], 'remove-temporary-snapshots'],
    [
      'removes nothing from a wrong mount',
      [temporary, wrongMount, tornSnapshot],
      'report-problems myid-differs snapshot-torn suffixed-file-loaded',
    ],
    ['keeps a set-aside snapshot while there is space', [setAsideSnapshot], 'none'],
    [
      'removes a set-aside snapshot from a full volume',
      [setAsideSnapshot, withFreeBytes(0)],
      'remove-temporary-snapshots',
    ],
    ['sets a redundant copy aside', [withFiles({ 'log.200000005.bak': '' })], 'set-leftover-aside'],
    [
      'keeps a copy that ZooKeeper would not load',
      [withFiles({ 'log.200000002.bak': '' })],
      'report-problems suffixed-file-unused',
    ],
    [
      'keeps a copy that has other writes',
      [withFiles({ 'log.20000000a.bak': logOf(zxidOf(2, 10)) })],
      'report-problems suffixed-file-loaded',
    ],
    ['sets an unused log aside', [unusedLog], 'set-unused-log-aside'],
    ['keeps an unused log after an error', [unusedLog, tornSnapshot], 'none', noAutoResync],
  ])('%s', expectRepair);
});

describe('low space', () => {
  const fourSnapshots = withFiles({ 'snapshot.200000007': snapshotOf(), 'snapshot.200000008': snapshotOf() });
  const [full, almostFull] = [withFreeBytes(0), withFreeBytes(64 * 1024)];

  it.each<Case>([
    ['purges nothing while there is space', [fourSnapshots], 'none'],
    ['purges if the next snapshot would not fit', [fourSnapshots, almostFull], 'purge'],
    ['starts on an almost full volume with nothing to purge', [almostFull], 'none'],
    ['reports a full volume with nothing to purge', [full], 'report-problems volume-full'],
    [
      'obeys ZK_PURGE_INTERVAL=0',
      [fourSnapshots, full],
      'report-problems volume-full',
      { ZK_PURGE_INTERVAL: '0' },
    ],
    [
      'purges nothing from a wrong mount',
      [fourSnapshots, full, wrongMount],
      'report-problems myid-differs volume-full',
    ],
  ])('%s', expectRepair);

  it('purges only the files beyond the retained snapshots', () => {
    expect(repairAfter([fourSnapshots, full])).toMatchObject({
      files: [{ name: 'snapshot.200000001' }, { name: 'log.200000002' }],
    });
  });

  it.each([
    [0, 'none'],
    [1000, 'report-problems volume-full'],
  ])('decides whether uid %i can use the reserved blocks', (uid, expected) => {
    expect(summarize(repairAfter([withFreeBytes(0, 1e6)], {}, { account: { uid, gid: uid } }))).toBe(
      expected,
    );
  });
});

describe('read errors', () => {
  // Unlike a file without permissions, a symlink loop is unreadable for root too.
  const unreadableLog: Change = ({ dataLogDir }) =>
    fs.symlinkSync('log.20000000a', `${dataLogDir}/version-2/log.20000000a`);

  it('reports an unreadable log, and does not resync', () => {
    expect(repairAfter([unreadableLog])).toMatchObject({
      kind: 'report-problems',
      problems: [{ id: 'volume-unreadable', subject: expect.stringMatching(/log\.20000000a$/) }],
    });
  });

  it('leaves the report to validation if a path is known to be unreadable', () => {
    const unreadableRequest: Change = ({ dataDir }) => fs.mkdirSync(resyncRequestPath(dataDir));
    expect(
      repairAfter([unreadableRequest], {}, { unreadable: [{ path: '/data', code: 'EIO' }] }),
    ).toBeUndefined();
  });

  it('does not mistake a bug for a read error', () => {
    const bug = new TypeError('bug');
    const failing: Change = () => {
      vi.spyOn(fs, 'existsSync').mockImplementation(() => {
        throw bug;
      });
      syncBuiltinESMExports();
    };
    expect(() => repairAfter([failing])).toThrow(bug);
  });
});
