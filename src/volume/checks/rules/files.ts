// Validates that the snapshots and transaction logs on a volume are readable, complete and in the right directories.
// Missing or misplaced files either stop ZooKeeper or make it silently lose acknowledged writes.

import { suggestOwnershipFix } from '../../../base/ownership-advice.ts';
import { formatRemoval } from '../../../settings/definition.ts';
import { displayName, nativeName, suggestSetting } from '../../../settings/resolve.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { isAtLeast } from '../../../zookeeper/version.ts';
import type { VolumeProblem } from '../../problems.ts';
import { findLastLoggedZxid } from '../../records/recorded-logs.ts';
import { canReplayWithoutSnapshot } from '../../state.ts';
import { tornSnapshotZxids, type UnreadablePath, type Volume } from '../../volume.ts';
import { findRedundancy, lostWritesFixes, replaceDataFixes } from '../redundancy.ts';
import type { VolumeRuleInput } from './rule.ts';

/**
 * An unreadable path must never be treated as empty, or a server with data could bootstrap a new ensemble.
 * @param uid the user ID of this process; undefined if the platform has none
 */
export function checkReadable(
  unreadable: readonly UnreadablePath[],
  uid: number | undefined,
): readonly VolumeProblem[] {
  return unreadable.map((entry) => ({
    id: 'volume-unreadable',
    severity: 'error',
    subject: entry.path,
    message: `${entry.path} cannot be read (${entry.code}), and must not be treated as empty`,
    fix: suggestReadFix(entry, uid),
  }));
}

function suggestReadFix({ path, code, denial }: UnreadablePath, uid: number | undefined): string {
  if (code !== 'EACCES') return `check the volume and what is mounted at ${path}`;
  const usualFix = `make ${path} readable by ${uid === undefined ? 'this user' : `uid ${uid}`}: set fsGroup in the pod's securityContext, or use chown`;
  return denial ? suggestOwnershipFix(denial, usualFix) : usualFix;
}

/**
 * A pending restore must be applied before the server starts. Otherwise the server would run on half-moved data, or
 * accept writes that the restore later discards. This happens if a restore was interrupted, or requested during the
 * current pass of the startup pipeline, which then starts over.
 */
export function checkPendingRestore({ volume, settings }: VolumeRuleInput): VolumeProblem | undefined {
  if (!volume.hasPendingRestore) return undefined;
  const subject = settings.values.dataDir;
  return {
    id: 'restore-not-finished',
    severity: 'error',
    subject,
    message: `${subject} has a pending restore`,
    fix: 'restart the server with zk-entrypoint, which completes the restore, or run zk-restore',
  };
}

/**
 * Snapshots must be in the data directory and logs in the log directory. ZooKeeper ignores files in the wrong directory
 * and so loses their writes; since 3.4.13 it refuses to start (ZOOKEEPER-2967).
 */
export function checkMisplaced({ volume, settings }: VolumeRuleInput): VolumeProblem | undefined {
  if (volume.misplaced === undefined) return undefined;
  const { dataDir, dataLogDir } = settings.values;
  const areLogs = volume.misplaced === 'transaction logs';
  const [actualDir, expectedDir] = areLogs ? [dataDir, dataLogDir] : [dataLogDir, dataDir];
  const subject = `${actualDir}/version-2`;
  return {
    id: 'files-in-wrong-folder',
    severity: 'error',
    subject,
    message: `${subject} has ${volume.misplaced}, but ZooKeeper looks for them in ${expectedDir}/version-2: it would not start, or start without them`,
    fix: `set ${suggestSetting(settings, areLogs ? 'dataLogDir' : 'dataDir', actualDir)} if this volume keeps both in one directory; otherwise swap the two mounts if they are reversed, or move ${areLogs ? 'log.*' : 'snapshot.*'} to ${expectedDir}/version-2`,
  };
}

/** snapshot.trust.empty must be off once a snapshot exists, because it would hide a later loss of all snapshots. */
export function checkSnapshotTrust({ volume, settings }: VolumeRuleInput): VolumeProblem | undefined {
  if (settings.values.snapshotTrustEmpty !== true || !volume.hasValidSnapshot) return undefined;
  const subject = displayName(settings, 'snapshotTrustEmpty');
  return {
    id: 'snapshot-trust-not-needed',
    severity: 'error',
    subject,
    message: `${subject} is true, but the volume has a snapshot; the setting would hide the loss of all snapshots later`,
    fix: `${formatRemoval(subject)}; it is intended for one startup only`,
  };
}

/**
 * If the newest snapshot is corrupt, the logs must cover every write since the previous snapshot. ZooKeeper silently
 * falls back to that snapshot, and would lose any write that is not in the logs.
 */
export function checkTornSnapshot(input: VolumeRuleInput): VolumeProblem | undefined {
  const { volume, settings } = input;
  const logsCannotReplaceSnapshot = volume.isReplayComplete === false;
  if (!volume.hasValidSnapshot || !logsCannotReplaceSnapshot) return undefined;
  if (lacksOnlyUnacknowledgedWrites(input)) return undefined;
  const { dataDir } = settings.values;
  const subject = `${dataDir}/version-2`;
  return {
    id: 'snapshot-torn',
    severity: 'error',
    subject,
    message: `${subject} has a corrupt snapshot (${volume.tornSnapshots.join(', ')}), and the transaction logs do not cover the writes since the previous one; the server would silently start without them`,
    fix: lostWritesFixes[findRedundancy(input)],
  };
}

/**
 * True if this server never acknowledged the writes that only its corrupt snapshots had.
 *
 * A follower applies commits without waiting for its own log, so a crash can tear a snapshot that is ahead of the log. The
 * follower has not acknowledged the transactions in between, and its leader sends them again.
 */
function lacksOnlyUnacknowledgedWrites(input: VolumeRuleInput): boolean {
  const { volume, state } = input;
  const zxidSeenByGuard = state.history && findLastLoggedZxid(state.history, volume);
  if (!volume.isSnapshotAheadOfLogs || zxidSeenByGuard === undefined) return false;
  // The only voter has no leader that could send the writes again.
  if (findRedundancy(input) === 'none') return false;
  // If the logs lack a transaction that the guard saw reach the disk, they have lost writes that may have been acknowledged.
  const { loggedZxid: zxidConfirmedByLogs } = volume.fingerprint;
  if (zxidConfirmedByLogs !== zxidSeenByGuard) return false;
  // A follower acknowledges a snapshot when it enters an epoch, so a snapshot from a later epoch may have been acknowledged.
  const lastLoggedEpoch = epochOf(zxidSeenByGuard);
  const mayBeAcknowledged = tornSnapshotZxids(volume).some((torn) => epochOf(torn) > lastLoggedEpoch);
  return !mayBeAcknowledged;
}

/**
 * Without a valid snapshot, the logs must be complete from the first transaction, and ZooKeeper must be able to start
 * from logs only. Otherwise the server would fail to start, or serve an incomplete tree.
 */
export function checkLogsWithoutSnapshot(input: VolumeRuleInput): VolumeProblem | undefined {
  const { volume, settings, version } = input;
  const hasOnlyLogs = volume.hasTransactionLogs && !volume.hasValidSnapshot;
  if (!hasOnlyLogs) return undefined;
  if (settings.values.snapshotTrustEmpty) return reportTrustObstacle(input);
  if (canReplayWithoutSnapshot(volume)) return reportTrustObstacle(input) ?? reportCompleteLogs(input);
  const isNormalForVersion = volume.tornSnapshots.length === 0 && !requiresSnapshot(version);
  if (isNormalForVersion) return undefined;
  const subject = `${settings.values.dataDir}/version-2`;
  const override = hasTrustEmptySetting(version)
    ? `; ${nativeName(settings, 'snapshotTrustEmpty')}=true for one startup accepts the loss`
    : '';
  return {
    id: 'snapshots-missing',
    severity: 'error',
    subject,
    message: `${subject} ${describeMissingSnapshot(volume)}, and the transaction logs are incomplete; ZooKeeper would lose writes, or fail with "No snapshot found, but there are log entries"`,
    fix: `${replaceDataFixes[findRedundancy(input)]}${override}`,
  };
}

function reportTrustObstacle(input: VolumeRuleInput): VolumeProblem | undefined {
  const { volume, settings, version, trustObstacle } = input;
  if (!trustObstacle || !requiresSnapshot(version) || !hasTrustEmptySetting(version)) return undefined;
  const subject = `${settings.values.dataDir}/version-2`;
  return {
    id: 'snapshot-not-rebuilt',
    ...(trustObstacle.isCertain ? { severity: 'error' } : { severity: 'warning', isExemptFromStrict: true }),
    subject,
    message: `${subject} ${describeMissingSnapshot(volume)}, and ZooKeeper would not start from the transaction logs, because ${trustObstacle.cause}`,
    fix: trustObstacle.fix,
  };
}

function reportCompleteLogs({ volume, settings, version }: VolumeRuleInput): VolumeProblem {
  const subject = `${settings.values.dataDir}/version-2`;
  if (requiresSnapshot(version) && !hasTrustEmptySetting(version)) {
    return {
      id: 'snapshot-not-rebuilt',
      severity: 'error',
      subject,
      message: `${subject} ${describeMissingSnapshot(volume)}, and ZooKeeper ${version} cannot start from transaction logs without a snapshot, although they are complete`,
      fix: 'use ZooKeeper 3.5.6 or newer, which builds the data from them',
    };
  }
  return {
    id: 'snapshot-rebuilt',
    severity: 'note',
    subject,
    message: `${subject} ${describeMissingSnapshot(volume)}; the transaction logs begin with the first transaction and have no gap, so the server builds its data from them and loses nothing`,
    fix: 'none needed',
  };
}

function describeMissingSnapshot({ tornSnapshots }: Volume): string {
  if (tornSnapshots.length === 0) return 'has no snapshot';
  return `has no valid snapshot (corrupt: ${tornSnapshots.join(' and ')})`;
}

/** Before 3.5.3, ZooKeeper can start from transaction logs without a snapshot. */
function requiresSnapshot(version: string | undefined): boolean {
  return version !== undefined && isAtLeast(version, '3.5.3');
}

/** Since 3.5.6, snapshot.trust.empty lets ZooKeeper start from transaction logs without a snapshot. */
function hasTrustEmptySetting(version: string | undefined): boolean {
  return version === undefined || isAtLeast(version, '3.5.6');
}
