// Inspects the volume before startup and chooses the next repair, without changing anything. repair.ts performs the repair.

import { errorCode, type Problem } from '../base/problem.ts';
import type { ProblemId } from '../base/problem-ids.ts';
import { recordLimit } from '../config/record-limit.ts';
import type { MemberServer } from '../server/server.ts';
import { findVolumeErrors } from '../server/validate.ts';
import { findExpiryReason } from '../volume/expiry.ts';
import { diagnose } from '../volume/repair/diagnose.ts';
import {
  type Cleanup,
  cleanUpTemporarySnapshot,
  isRedundantCopy,
  isTemporarySnapshot,
  listSetAsideSnapshots,
} from '../volume/repair/leftovers.ts';
import { findRedundancy } from '../volume/repair/redundancy.ts';
import {
  exceedFreeSpace,
  findFullVolume,
  measureSnapshotShortfall,
  selectPurgeableFiles,
  volumeFull,
} from '../volume/repair/space.ts';
import { findSuffixedFiles, suffixedFileProblem } from '../volume/repair/stray-files.ts';
import { listUnusedLogs } from '../volume/repair/unused-logs.ts';
import { readResyncRequest } from '../volume/resync-request.ts';
import { checkReadable } from '../volume/rules/files.ts';
import { isSetAsidePending } from '../volume/set-aside.ts';
import { isUndoPending } from '../volume/undo-restore.ts';
import { type DataFile, openDataSet } from '../zookeeper/data/files.ts';
import type { ResyncRequest } from './decision/resync.ts';

export type Repair =
  | { readonly kind: 'undo-restore' }
  | Cleanup
  | { readonly kind: 'purge'; readonly files: readonly DataFile[] }
  | { readonly kind: 'finish-interrupted-resync' }
  | { readonly kind: 'force-resync' }
  | { readonly kind: 'drop-expired-resync'; readonly reason: string }
  | { readonly kind: 'set-unused-log-aside'; readonly log: DataFile }
  | {
      readonly kind: 'resync-on-request';
      readonly problems: readonly Problem[];
      readonly request: ResyncRequest;
    }
  | { readonly kind: 'resync-corrupt-data'; readonly problems: readonly Problem[] }
  | { readonly kind: 'report-problems'; readonly problems: readonly Problem[] };

/** What the quick checks have found, before any snapshot or log is diagnosed. */
interface Findings {
  /** The errors that validation would report. */
  readonly errors: readonly Problem[];
  /** Snapshots and logs with a suffix after the zxid in their name, such as the temporary snapshot of a sync. */
  readonly suffixedFiles: readonly DataFile[];
}

/** The problems that indicate corrupt data. A misconfigured or wrongly mounted volume is never changed automatically. */
export const corruptionProblems: readonly ProblemId[] = [
  'accepted-epoch-stale',
  'current-epoch-stale',
  'epoch-file-corrupt',
  'first-transaction-log-missing',
  'snapshot-corrupt',
  // The newest snapshot is corrupt, and the logs cannot replace it.
  'snapshot-torn',
  'snapshots-missing',
  'transaction-log-corrupt',
  // Transactions are missing in the middle of the logs.
  'transaction-log-gap',
  // One log has valid records after an incomplete record.
  'transaction-log-hole',
  'transaction-logs-older',
  'transactions-may-be-lost',
  'transactions-missing',
];

/** Returns undefined if there is nothing to repair. Validation then reports any errors that remain. */
export function chooseRepair(server: MemberServer): Repair | undefined {
  try {
    return chooseMostUrgentRepair(server);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error)) throw error;
    // Validation reports the unreadable paths that are already known.
    if (server.unreadable.length > 0) return undefined;
    const path = 'path' in error ? String(error.path) : `${server.settings.values.dataLogDir}/version-2`;
    const problems = checkReadable([{ path, code: errorCode(error) }], process.getuid?.());
    return { kind: 'report-problems', problems };
  }
}

function chooseMostUrgentRepair(server: MemberServer): Repair | undefined {
  const { values } = server.settings;
  if (isUndoPending(values)) return { kind: 'undo-restore' };

  const findings = { errors: findVolumeErrors(server), suffixedFiles: findSuffixedFiles(values) };
  const cleanup = mayBeWrongVolume(findings) ? undefined : chooseCleanup(server, findings);
  if (cleanup) return cleanup;
  const spaceRepair = chooseSpaceRepair(server, findings);
  if (spaceRepair) return spaceRepair;

  if (isSetAsidePending(values)) return { kind: 'finish-interrupted-resync' };
  const request = readResyncRequest(values);
  if (request?.force) {
    const reason = findExpiryReason(request.expiry, server);
    return reason === undefined ? { kind: 'force-resync' } : { kind: 'drop-expired-resync', reason };
  }
  return chooseResyncOrReport(server, findings, request);
}

/** An error other than corruption suggests a wrong setting or mount, so no snapshot may be moved or purged. */
function mayBeWrongVolume({ errors }: Findings): boolean {
  return errors.some((error) => !isCorruption(error));
}

function chooseCleanup(
  { settings: { values }, volume, version }: MemberServer,
  { suffixedFiles }: Findings,
): Cleanup | undefined {
  const snapshot = suffixedFiles.find(isTemporarySnapshot);
  if (snapshot) return cleanUpTemporarySnapshot(snapshot, values);
  // Temporary snapshots that earlier startups have set aside are kept until they take more space than is left.
  const paths = listSetAsideSnapshots(values);
  if (exceedFreeSpace(paths, values.dataDir)) return { kind: 'remove-temporary-snapshots', paths };
  const wouldBeLoaded = (copy: DataFile) =>
    suffixedFileProblem(copy, values, volume, version).severity === 'error';
  const file = suffixedFiles.filter(wouldBeLoaded).find((copy) => isRedundantCopy(copy, values));
  return file && { kind: 'set-leftover-aside', file };
}

function chooseSpaceRepair({ settings, account }: MemberServer, findings: Findings): Repair | undefined {
  const { values } = settings;
  const serverRunsAsRoot = account?.uid === 0;
  const fullVolume = findFullVolume(values, serverRunsAsRoot);
  const mayPurge = values.purgeInterval > 0 && !mayBeWrongVolume(findings);
  if (mayPurge && (fullVolume || measureSnapshotShortfall(values.dataDir) > 0)) {
    const dataSet = openDataSet(values.dataDir, values.dataLogDir);
    const files = selectPurgeableFiles(dataSet, values.snapRetainCount);
    if (files.length > 0) return { kind: 'purge', files };
  }
  if (!fullVolume) return undefined;
  return { kind: 'report-problems', problems: [...findings.errors, volumeFull(fullVolume, settings)] };
}

function chooseResyncOrReport(
  server: MemberServer,
  { errors, suffixedFiles }: Findings,
  request: ResyncRequest | undefined,
): Repair | undefined {
  const { settings, volume, version } = server;
  // A known error makes the diagnosis unnecessary, with one exception. The full disk that tore a snapshot may also have
  // truncated a log, and the log's diagnosis may offer a fix that needs no peer.
  const skipsDiagnosis = errors.some(({ id }) => id !== 'snapshot-torn');
  const dataProblems = [...errors, ...(skipsDiagnosis ? [] : diagnoseVolume(server))];
  const hasErrors = dataProblems.some(({ severity }) => severity === 'error');
  // A log that never had a transaction can mislead ZooKeeper's replay. After an error, it stays in place as evidence.
  const log = hasErrors ? undefined : listUnusedLogs(settings.values, volume).at(-1);
  if (log) return { kind: 'set-unused-log-aside', log };

  const problems = [
    ...dataProblems,
    ...suffixedFiles.map((file) => suffixedFileProblem(file, settings.values, volume, version)),
  ];
  if (request) return { kind: 'resync-on-request', problems, request };
  const isCorrupt = dataProblems.length > 0 && dataProblems.every(isCorruption);
  // An error prevents startup, so a resync is always tried, and the report then explains any rejection. Warnings allow startup,
  // so they lead to a resync only if the other voters can form the quorum that it needs.
  const canOthersFormQuorum = () => findRedundancy(server) === 'quorum';
  const triesResync = settings.values.autoResync && (hasErrors || canOthersFormQuorum());
  if (isCorrupt && triesResync) return { kind: 'resync-corrupt-data', problems };
  // Validation reports `errors` by itself, so a report is needed only for additional problems.
  const hasFoundMoreThanValidation = problems.length > errors.length;
  return hasFoundMoreThanValidation ? { kind: 'report-problems', problems } : undefined;
}

function diagnoseVolume(server: MemberServer): readonly Problem[] {
  const { settings, volume } = server;
  return diagnose({
    ...settings.values,
    volume,
    state: server.volumeState,
    isStandalone: server.isStandalone,
    redundancy: findRedundancy(server),
    recordLimit: recordLimit(server),
  });
}

function isCorruption({ id }: Problem): boolean {
  return corruptionProblems.includes(id);
}
