// Cases that trigger the problems of zk-backup and zk-restore.

import { rejectRestoreFrom, restoreFromFailed } from '../../../src/startup/restore-from.ts';
import { findDataWarnings, loadCompleteState } from '../../../src/tools/backup/check.ts';
import {
  changedDuringBackup,
  ensembleUnconfirmed,
  loggedTransactionsMissing,
  logsMissing,
  noApiAccess,
  noPodBackedUp,
  notRotated,
  onlyCopyInMemory,
  outputIsTerminal,
  podSkipped,
  sourceRemoved,
  sourceStale,
} from '../../../src/tools/backup/create/problems.ts';
import {
  corruptArchive,
  emptyInput,
  fileMissing,
  limitExceeded,
  listingIncomplete,
  logTruncated,
  manifestMissing,
  multipleDataSets,
  sourceUnconfirmed,
  unreadable,
  unsupportedCompression,
  unsupportedFormat,
  znodeNotFound,
} from '../../../src/tools/backup/problems.ts';
import { chooseRestoreEpoch } from '../../../src/tools/backup/restore/epoch.ts';
import { serverUndetectable } from '../../../src/tools/backup/restore/in-use.ts';
import {
  ensembleMismatch,
  ensembleUnknown,
  peersHaveData,
  restoreApplied,
  restoreInProgress,
  restorePending,
  salvageWhileRunning,
  targetUnreachable,
  volumeHasData,
} from '../../../src/tools/backup/restore/problems.ts';
import {
  ambiguousBackup,
  backupNotFound,
  backupSkipped,
  backupSuperseded,
  destinationMissing,
  historyForked,
  invalidStoreUrl,
  laterBackupUnreadable,
  notDestination,
  prefixPossiblyOutdated,
  storeFailure,
} from '../../../src/tools/backup/store/problems.ts';
import { readS3Options } from '../../../src/tools/backup/store/s3-environment.ts';
import { selectBackup } from '../../../src/tools/backup/store/select.ts';
import { recoveryFlagsExpired, requestExpired } from '../../../src/volume/records/expiry.ts';
import { dataSetOf, type Files, flipped } from '../../support/data-files/data-set.ts';
import { snapshotOf } from '../../support/data-files/snapshot.ts';
import { logOf } from '../../support/data-files/transaction-log.ts';
import { corrupt, stored } from '../../support/fixtures/catalog.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

const file = 'zookeeper.tar';
const dataDir = '/var/lib/zookeeper/data';
const ensembleId = '3f9c2a7b5d1e4c08';
const timeMs = Date.UTC(2026, 0, 1);
const complete = { 'snapshot.0': snapshotOf(), 'log.1': logOf(1n, 2n) };

function errorCase(id: ProblemCase['id'], files: Files): ProblemCase {
  return { id, problems: () => problemsThrown(async () => loadCompleteState(file, dataSetOf(files))) };
}

function warningCase(id: ProblemCase['id'], files: Files): ProblemCase {
  return { id, problems: () => findDataWarnings(file, loadCompleteState(file, dataSetOf(files)), 0xfffff) };
}

const url = 's3://backups/zk/';

/** @param properties the properties of an error from the AWS SDK */
function storeCase(id: ProblemCase['id'], action: string, properties: object): ProblemCase {
  const error = Object.assign(new Error(), properties);
  const environment = { AWS_ENDPOINT_URL: 'https://user:secret@s3.example' };
  return {
    id,
    problems: () => storeFailure(action, url, error, environment, environment.AWS_ENDPOINT_URL).problems,
  };
}

const buildRestoringServer = () =>
  buildServer({ ZK_REPLICAS: '1', ZK_RESTORE_FROM: '/backups/zookeeper.tar' }, buildHost('zk-0'));

export const backupProblems: readonly ProblemCase[] = [
  storeCase('backup-store-denied', 'open', { name: 'CredentialsProviderError' }),
  storeCase('backup-store-denied', 'delete', { name: 'AccessDenied', $metadata: { httpStatusCode: 403 } }),
  storeCase('backup-store-denied', 'write', {
    name: 'AccessDenied',
    storeReason: 'explicit deny in a resource-based policy',
    $metadata: { httpStatusCode: 403 },
  }),
  storeCase('backup-store-denied', 'list', {
    name: 'RequestTimeTooSkewed',
    $metadata: { httpStatusCode: 403 },
  }),
  storeCase('backup-bucket-missing', 'list', { name: 'NoSuchBucket', $metadata: { httpStatusCode: 404 } }),
  storeCase('backup-store-failed', 'write', { name: 'SlowDown', $metadata: { httpStatusCode: 503 } }),
  storeCase('backup-store-unreachable', 'list', { code: 'ECONNREFUSED' }),
  { id: 'invalid-value', problems: () => [invalidStoreUrl()] },
  { id: 'argument-missing', problems: () => [destinationMissing('zk-backup list')] },
  { id: 'backup-not-found', problems: () => [backupNotFound(url), notDestination(url)] },
  ...[false, true].map((isForStartup) => ({
    id: 'backup-ambiguous' as const,
    problems: () => {
      const selection = selectBackup(url, [stored(ensembleId, 1), stored('8d41c07e92b6a5f3', 2)], {});
      return selection.kind === 'ambiguous'
        ? [ambiguousBackup(url, selection, { isForStartup, timeMs })]
        : [];
    },
  })),
  {
    id: 'backup-ambiguous',
    problems: () => {
      const catalog = [1, 2].map((hour) =>
        stored(`volume-${hour}`, hour, { hasIdentity: false, hosts: ['zk-0'] }),
      );
      const selection = selectBackup(`${url}volume-1/`, catalog, { isForStartup: true });
      return selection.kind === 'possibly-outdated'
        ? [prefixPossiblyOutdated(selection.prefix, selection.candidates, timeMs)]
        : [];
    },
  },
  ...[{}, { isForStartup: true, timeMs }].map((request) => ({
    id: 'backup-history-forked' as const,
    problems: () => {
      const catalog = [stored(ensembleId, 1, { zxid: 9n }), stored(ensembleId, 2, { lastWriteHour: 2 })];
      const selection = selectBackup(url, catalog, request);
      return selection.kind === 'forked' ? [historyForked(url, selection, request)] : [];
    },
  })),
  storeCase('backup-archived', 'read', { name: 'InvalidObjectState', $metadata: { httpStatusCode: 403 } }),
  storeCase('backup-store-failed', 'write', {
    name: 'PreconditionFailed',
    $metadata: { httpStatusCode: 412 },
  }),
  {
    id: 'backup-damaged',
    problems: () =>
      [{}, { isForStartup: true, timeMs }].flatMap(
        (request) =>
          laterBackupUnreadable(corrupt(ensembleId, 2), stored(ensembleId, 1).location, request).problems,
      ),
  },
  {
    id: 'backup-skipped',
    problems: () => [0, 6].map((others) => backupSkipped(corrupt(ensembleId, 1), others)),
  },
  { id: 'backup-ensemble-unconfirmed', problems: () => [ensembleUnconfirmed(ensembleId)] },
  { id: 'backup-limit-exceeded', problems: () => [limitExceeded(file, 'it has more than 100000 files')] },
  ...[
    { AWS_CA_BUNDLE: '/nonexistent/ca.crt' },
    { HTTPS_PROXY: 'socks5://proxy:1080' },
    { AWS_MAX_ATTEMPTS: '1e+02' },
    { AWS_MAX_ATTEMPTS: 'many' },
    { AWS_S3_SSE: 'kms' },
    { AWS_S3_SSE: 'AES256', AWS_S3_SSE_KMS_KEY_ID: 'alias/zk' },
  ].map((environment) => ({
    id: 'invalid-value' as const,
    problems: () => problemsThrown(() => readS3Options(environment)),
  })),
  { id: 'backup-pod-skipped', problems: () => [podSkipped('zk-0', 'the connection timed out')] },
  { id: 'backup-pods-unavailable', problems: () => [noPodBackedUp(['zk-0', 'zk-1']), noApiAccess()] },
  errorCase('backup-without-data', {}),
  errorCase('backup-of-damaged-data', { ...complete, 'log.1': flipped(complete['log.1'], 90) }),
  errorCase('backup-of-damaged-data', { ...complete, 'snapshot.9': Buffer.alloc(0) }),
  warningCase('backup-file-suspect', { ...complete, 'snapshot.2': Buffer.alloc(0) }),
  warningCase('backup-snapshot-only', { 'snapshot.5': snapshotOf() }),
  warningCase('backup-large-record', { ...complete, 'snapshot.2': snapshotOf('x'.repeat(1_100_000)) }),
  { id: 'znode-not-found', problems: () => [znodeNotFound(file, '/app')] },
  { id: 'transaction-logs-missing', problems: () => [logsMissing(dataDir, '/var/lib/zookeeper/log')] },
  {
    id: 'backup-of-damaged-data',
    problems: () => [loggedTransactionsMissing(dataDir, { reached: 10n, lastLogged: 110n })],
  },
  { id: 'only-copy-in-memory', problems: () => [onlyCopyInMemory(dataDir)] },
  { id: 'backup-source-stale', problems: () => [sourceRemoved(dataDir), sourceStale(dataDir, timeMs)] },
  {
    id: 'backup-source-stale',
    problems: () => [
      sourceUnconfirmed(file, stored(ensembleId, 2, { lastWriteHour: 1 }).description.manifest),
    ],
  },
  { id: 'backup-not-rotated', problems: () => [notRotated(file, 'it is a backup of a different volume')] },
  {
    id: 'backup-log-truncated',
    problems: () => [logTruncated(dataDir, { name: 'log.1', validBytes: 4096 })],
  },
  { id: 'backup-listing-incomplete', problems: () => [listingIncomplete(dataDir, 'log.1 was purged')] },
  {
    id: 'backup-format-unsupported',
    problems: () => [
      unsupportedFormat('a.zip', 'a zip archive', 'mkdir converted && unzip a.zip -d converted'),
      unsupportedCompression(file, 'log.1.xz'),
    ],
  },
  {
    id: 'request-expired',
    problems: () => [
      requestExpired(dataDir, 'restore', 'it expired at 2026-03-01T15:00:00.000Z'),
      requestExpired(dataDir, 'forced resync', 'it was recorded by an earlier release, without a deadline'),
      recoveryFlagsExpired(dataDir, 'it expired at 2026-03-01T15:00:00.000Z'),
    ],
  },
  {
    id: 'restore-from-failed',
    problems: () => [restoreFromFailed(buildRestoringServer().settings, 'zk-restore exited with 74')],
  },
  {
    id: 'restore-from-needs-entrypoint',
    problems: () => problemsThrown(() => rejectRestoreFrom(buildRestoringServer())),
  },
  {
    id: 'restore-backup-superseded',
    problems: () => [
      backupSuperseded(
        `s3://backups/${ensembleId}/zookeeper-20260301T021700Z.tar`,
        's3://backups/8d41b7e06a2f4e95/',
        timeMs,
      ),
    ],
  },
  { id: 'restore-pending', problems: () => [restorePending(dataDir, false), restorePending(dataDir, true)] },
  {
    id: 'restore-target-unreachable',
    problems: () => [targetUnreachable('--to-zxid=0x2', file, ['from zxid 0x5 to zxid 0x9'])],
  },
  {
    id: 'restore-epoch-exhausted',
    problems: () => problemsThrown(async () => chooseRestoreEpoch([2 ** 31], timeMs)),
  },
  { id: 'backup-changed-meanwhile', problems: () => [changedDuringBackup('log.200000005')] },
  { id: 'backup-input-empty', problems: () => [emptyInput()] },
  { id: 'backup-to-terminal', problems: () => [outputIsTerminal()] },
  { id: 'argument-missing', problems: () => [fileMissing('zk-restore')] },
  { id: 'backup-damaged', problems: () => [corruptArchive(file, 'it ends before its checksums')] },
  { id: 'backup-without-manifest', problems: () => [manifestMissing(file)] },
  ...['EACCES', 'ENOENT'].map((code) => ({
    id: 'backup-unreadable' as const,
    problems: () => unreadable(file, Object.assign(new Error(), { code })).problems,
  })),
  {
    id: 'backup-of-several-servers',
    problems: () => [multipleDataSets(file, ['a/version-2', 'b/version-2'])],
  },
  {
    id: 'restore-already-applied',
    problems() {
      const applied = { replaces: undefined, isAccepted: false, expires: false };
      const replacing = { ...applied, replaces: ensembleId, expires: true };
      const others = { isOnlyMember: false, ensembleId };
      return [
        restoreApplied(dataDir, replacing, others),
        restoreApplied(dataDir, { ...replacing, isAccepted: true }, others),
        restoreApplied(dataDir, applied, others),
        restoreApplied(dataDir, applied, { isOnlyMember: false, ensembleId: undefined }),
        restoreApplied(dataDir, applied, { isOnlyMember: true, ensembleId: undefined }),
      ];
    },
  },
  {
    id: 'restore-over-data',
    problems: () => [volumeHasData({ dataDir, lastZxid: 0x2_0000_0009n, ensembleId })],
  },
  { id: 'restore-ensemble-mismatch', problems: () => [ensembleMismatch('none', [ensembleId])] },
  { id: 'restore-ensemble-unknown', problems: () => [ensembleUnknown([2, 3])] },
  {
    id: 'restore-peers-have-data',
    problems: () => [false, true].map((isDryRun) => peersHaveData(ensembleId, { isDryRun, expires: true })),
  },
  {
    id: 'volume-not-locked',
    problems: () => [
      serverUndetectable(`${dataDir}/zk-bootstrap.lock`, {
        kind: 'impossible',
        reason: 'flock: 3: No locks available',
      }),
    ],
  },
  {
    id: 'salvage-while-running',
    problems: () => [
      salvageWhileRunning('/var/lib/zookeeper/data', 'zk-0, process 1, since 2026-01-01T00:00:00.000Z'),
    ],
  },
  {
    id: 'restore-in-progress',
    problems: () => [
      restoreInProgress(
        '/var/lib/zookeeper/data/zk-restore.lock',
        'zk-0, process 9, since 2026-01-01T00:00:00.000Z',
      ),
    ],
  },
];
