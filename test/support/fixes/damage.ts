// Damages a recorded volume in each way whose fix replaces the data: a single server restores a backup, and a member
// resyncs (test/server/follow-fixes.test.ts).

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { guardRecordPath, historyPath, logVolumeIdPath } from '../../../src/volume/paths.ts';
import { removeGuardRecord, renderGuardRecord } from '../../../src/volume/records/guard-record.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import type { DataDirs } from '../../../src/volume/volume.ts';
import { listDataFiles } from '../../../src/zookeeper/data/files.ts';
import { logHeaderBytes } from '../../../src/zookeeper/data/log.ts';
import { corruptions, lastLog, withTornRecord } from '../data-files/damage.ts';
import { readSectionCode } from '../documents/blocks.ts';
import { buildHistory } from '../fixtures/volume.ts';
import type { Deployment } from './deployment.ts';
import { confirmRestore } from './files.ts';
import type { FixCase } from './fix-case.ts';
import { alternative, extract } from './printed-fix.ts';

interface Damage {
  readonly id: ProblemId;
  /** True if the damage needs the epoch files of a member. */
  readonly needsMember?: true;
  apply(dirs: DataDirs): void;
}

const snapshot = ({ dataDir }: DataDirs) => `${dataDir}/version-2/snapshot.0`;
const recordEnd = (log: Buffer, start = logHeaderBytes) => start + 13 + log.readInt32BE(start + 8);

/** Also removes the guard's record, so that startup reads every record. */
function rewrite(dirs: DataDirs, path: string, change: (content: Buffer) => Buffer): void {
  writeFileSync(path, change(readFileSync(path)));
  removeGuardRecord(dirs.dataLogDir);
}

/** Moves the last log's records, except the first two, into a log that skips one transaction. */
function splitWithGap(dirs: DataDirs): void {
  rewrite(dirs, lastLog(dirs), (log) => {
    const firstEnd = recordEnd(log);
    const later = Buffer.concat([log.subarray(0, logHeaderBytes), log.subarray(recordEnd(log, firstEnd))]);
    writeFileSync(lastLog(dirs).replace(/1$/, '3'), later);
    return Buffer.concat([log.subarray(0, firstEnd), Buffer.alloc(64)]);
  });
}

/** Replaces the first log with one that starts at its second transaction. */
function dropFirstTransaction(dirs: DataDirs): void {
  const first = lastLog(dirs).replace('log.2', 'log.1');
  rewrite(dirs, first, (log) =>
    Buffer.concat([log.subarray(0, logHeaderBytes), log.subarray(recordEnd(log))]),
  );
  renameSync(first, first.replace(/1$/, '2'));
}

/** Ends the log of a single server before it created /last, and records a later transaction as the guard does. */
function cutLog(server: Deployment): void {
  server.useStandalone();
  const dirs = server.hostDirs();
  rewrite(dirs, lastLog(dirs), (log) => {
    let end = logHeaderBytes;
    while (recordEnd(log, end) < log.indexOf('/last')) end = recordEnd(log, end);
    return log.fill(0, end);
  });
  writeFileSync(guardRecordPath(dirs.dataLogDir), renderGuardRecord('log.1', 6n));
}

/** Gives a standalone server a history that describes other data than its version-2 directories have. */
function replaceData(newestLog: bigint, loggedZxid: bigint): FixCase['arrange'] {
  return (server) => {
    server.useStandalone();
    const { dataDir, dataLogDir } = server.hostDirs();
    writeFileSync(historyPath(dataDir), renderHistory(buildHistory([], { newestLog, loggedZxid })));
    rmSync(logVolumeIdPath(dataLogDir));
    removeGuardRecord(dataLogDir);
  };
}

const adoptData: FixCase['follow'] = (fix, server) => server.follow(alternative(fix, /on purpose/));

const restoreBackup: FixCase['follow'] = (fix, server) =>
  confirmRestore(server, extract(fix, /run (zk-restore FILE)/).replace('FILE', server.addBackup()));

const epochDamages: readonly Damage[] = (
  ['a stale currentEpoch', 'an empty currentEpoch', 'a low acceptedEpoch'] as const
).map((name) => ({ ...corruptions[name], needsMember: true }));

export const damages: readonly Damage[] = [
  ...epochDamages,
  corruptions['a zero-filled log'],
  {
    id: 'transaction-logs-missing',
    apply: (dirs) => rmSync(`${dirs.dataLogDir}/version-2`, { recursive: true }),
  },
  {
    id: 'transaction-logs-older',
    apply({ dataLogDir }) {
      for (const { path } of listDataFiles(dataLogDir, 'log')) rmSync(path);
    },
  },
  {
    id: 'transaction-log-hole',
    apply: (dirs) => rewrite(dirs, lastLog(dirs), (log) => withTornRecord(log, 1)),
  },
  { id: 'transaction-log-gap', apply: splitWithGap },
  { id: 'first-transaction-log-missing', apply: dropFirstTransaction },
  {
    id: 'snapshots-missing',
    apply(dirs) {
      rmSync(snapshot(dirs));
      dropFirstTransaction(dirs);
    },
  },
  {
    id: 'snapshot-corrupt',
    apply: (dirs) => rewrite(dirs, snapshot(dirs), (content) => content.fill('x', 100, 101)),
  },
  {
    id: 'snapshot-torn',
    apply(dirs) {
      writeFileSync(
        `${dirs.dataDir}/version-2/snapshot.2000000ff`,
        readFileSync(snapshot(dirs)).subarray(0, 100),
      );
      // The record would show that a follower never acknowledged the snapshot's writes.
      removeGuardRecord(dirs.dataLogDir);
    },
  },
  {
    id: 'folders-of-two-volumes',
    apply: (dirs) => writeFileSync(logVolumeIdPath(dirs.dataLogDir), 'another\n'),
  },
];

export const damageCases: readonly FixCase[] = [
  ...damages
    .filter(({ needsMember }) => !needsMember)
    .map(
      ({ id, apply }): FixCase => ({
        id,
        title: 'of the backup that a single server restores',
        arrange(server) {
          server.useStandalone();
          apply(server.hostDirs());
        },
        follow: restoreBackup,
      }),
    ),
  { id: 'transactions-missing', title: 'of the backup', arrange: cutLog, follow: restoreBackup },
  {
    id: 'transactions-missing',
    title: 'before the first missing write',
    arrange: cutLog,
    follow: (fix, server) => server.follow(alternative(fix, /accept the loss/)),
    givesUp: ['/last'],
  },
  {
    id: 'transactions-missing',
    title: 'that was copied in on purpose',
    arrange: replaceData(1n, 0x99n),
    follow: adoptData,
  },
  {
    id: 'transaction-logs-older',
    title: 'that was copied in on purpose',
    arrange: replaceData(0x90n, 0x99n),
    follow: adoptData,
  },
  {
    id: 'transaction-logs-older',
    title: "that a script copies in, with the manual's line",
    arrange: replaceData(0x90n, 0x99n),
    // The second run finds no history, as on a new volume.
    follow: (_fix, server) =>
      server.succeed(readSectionCode('docs/repair.md', 'Replace standalone data').join().repeat(2)),
  },
  ...epochDamages.map(
    ({ id, apply }): FixCase => ({
      id,
      title: 'of a member whose peers have no quorum',
      arrange(server) {
        server.useMember();
        apply(server.hostDirs());
      },
      follow: (fix, server) => server.follow(alternative(fix, /only if they cannot form a quorum/)),
    }),
  ),
];
