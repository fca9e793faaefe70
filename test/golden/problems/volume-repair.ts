// Cases that trigger the problems of diagnosing and repairing a corrupt volume.

import { writeFileSync } from 'node:fs';
import { listUnusedLogs, setUnusedLogAside } from '../../../src/volume/changes/unused-logs.ts';
import { volumeFull } from '../../../src/volume/checks/space.ts';
import { guardRecordPath, historyPath } from '../../../src/volume/paths.ts';
import { renderGuardRecord } from '../../../src/volume/records/guard-record.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';
import { allCorruptions, withTornRecord } from '../../support/data-files/damage.ts';
import { flipped } from '../../support/data-files/data-set.ts';
import {
  diagnosisAfter,
  suffixedFileProblems,
  volumeWithData,
  withFiles,
} from '../../support/data-files/diagnosis.ts';
import { snapshotOf } from '../../support/data-files/snapshot.ts';
import { logOf } from '../../support/data-files/transaction-log.ts';
import { buildSettings } from '../../support/fixtures/settings.ts';
import { historyOf, servers } from '../../support/fixtures/volume.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import type { ProblemCase } from './case.ts';

const standaloneCase = (id: ProblemCase['id'], files: Parameters<typeof withFiles>[0]): ProblemCase => ({
  id,
  problems: () => diagnosisAfter(withFiles(files), { isStandalone: true }),
});

export const repairProblems: readonly ProblemCase[] = [
  ...allCorruptions.map(([, { id, apply }]) => ({ id, problems: () => diagnosisAfter(apply) })),
  standaloneCase('transaction-log-gap', { 'log.20000000c': logOf(0x20000000cn) }),
  {
    id: 'transaction-log-hole',
    problems: () =>
      diagnosisAfter(
        withFiles({ 'log.20000000a': withTornRecord(logOf(0x20000000an, 0x20000000bn, 0x20000000cn), 1) }),
      ),
  },
  standaloneCase('first-transaction-log-missing', {
    'log.200000002': null,
    'log.200000005': null,
    'log.20000000a': logOf(0x20000000an),
  }),
  standaloneCase('transactions-may-be-lost', { 'log.20000000a': logOf(0x20000000an) }),
  ...(
    [
      ['transactions-missing', 'none'],
      ['transactions-may-be-lost', 'quorum'],
    ] as const
  ).map(([id, redundancy]) => ({
    id,
    problems: () =>
      diagnosisAfter(
        ({ dataDir, dataLogDir }) => {
          writeFileSync(historyPath(dataDir), historyOf(servers(3)));
          writeFileSync(guardRecordPath(dataLogDir), renderGuardRecord('log.200000005', 0x200000020n));
        },
        { redundancy },
      ),
  })),
  { id: 'suffixed-file-loaded', problems: () => suffixedFileProblems('log.200000005.bak', '3.9.5') },
  { id: 'suffixed-file-unused', problems: () => suffixedFileProblems('snapshot.200000001.bak', '3.9.5') },
  standaloneCase('record-exceeds-maxbuffer', { 'snapshot.200000006': snapshotOf('x'.repeat(5000)) }),
  standaloneCase('snapshot-corrupt', {
    'snapshot.200000001': null,
    'snapshot.200000006': flipped(snapshotOf('x'), 60),
  }),
  {
    id: 'transaction-log-empty',
    problems() {
      using directories = volumeWithData();
      withFiles({ 'log.20000000a': '' })(directories);
      const [log] = listUnusedLogs(directories, emptyVolume);
      return log ? [setUnusedLogAside(directories, emptyVolume, log, '2026-01-01T00:00:00.000Z')] : [];
    },
  },
  {
    id: 'volume-full',
    problems() {
      using directory = temporaryDirectory();
      const { path } = directory;
      const directories = { ZK_DATA_DIR: path, ZK_DATA_LOG_DIR: path, ZK_LOG_DIR: path };
      const space = { directory: path, usedBytes: 2 ** 30, freeBytes: 0, hasInodes: true };
      return [{}, { ZK_PURGE_INTERVAL: '0' }, { ZK_SNAP_RETAIN_COUNT: '9' }].map((overrides) =>
        volumeFull(space, buildSettings({ ...directories, ...overrides })),
      );
    },
  },
];
