// Defines the problems that zk-restore reports.
import { formatServers } from '../../../base/format.ts';
import type { Problem } from '../../../base/problem.ts';
import { zxidText } from '../../../zookeeper/data/zxid.ts';
import type { AppliedRestore, ExistingData } from './existing-data.ts';

export const emptyVolumesFix =
  'stop all members, and restore onto empty volumes (docs/restore.md#if-the-members-cannot-be-queried)';

/**
 * The volume has data, and the operator has not confirmed its replacement.
 * @param targetEnsembleId the ensemble to replace. It differs from this volume's ensemble if the peers belong to another one.
 */
export function volumeHasData(existing: ExistingData, targetEnsembleId = existing.ensembleId): Problem {
  const { dataDir, lastZxid } = existing;
  // --replace=ZXID confirms the loss of the writes up to ZXID. `lastZxid` would be too low as soon as a client wrote again.
  const endOfEpoch = lastZxid | 0xffff_ffffn;
  const thisVolumeFlag = `--replace=${zxidText(endOfEpoch)}`;
  // --replace-ensemble covers only that ensemble's data, so a volume from another ensemble needs both flags.
  const ensembleFlag = `--replace-ensemble=${targetEnsembleId}`;
  const isVolumeFromTarget = targetEnsembleId === existing.ensembleId;
  const everyMemberFlags = isVolumeFromTarget ? ensembleFlag : `${ensembleFlag} ${thisVolumeFlag}`;
  const action = `confirm with ${everyMemberFlags} to replace the data of every member, or with ${thisVolumeFlag} for this volume only`;
  return {
    id: 'restore-over-data',
    severity: 'error',
    subject: dataDir,
    message: `${dataDir} has data up to zxid ${zxidText(lastZxid)}; a restore would discard every write that is not in the backup`,
    fix: `${action}; the current data is set aside, not deleted`,
  };
}

export function restoreInProgress(path: string, holder: string): Problem {
  return {
    id: 'restore-in-progress',
    severity: 'error',
    subject: path,
    message: `${path} is locked by ${holder}: another zk-restore is running on this volume`,
    fix: 'wait for it to exit',
  };
}

export function restorePending(dataDir: string, isPartlyApplied: boolean): Problem {
  return {
    id: 'restore-pending',
    severity: 'error',
    subject: dataDir,
    message: `${dataDir} already has a ${isPartlyApplied ? 'partly applied' : 'pending'} restore`,
    fix: isPartlyApplied
      ? 'finish it first: run zk-restore without a file, or start the server'
      : 'withdraw it with zk-restore --cancel, or restart the server to apply it, which discards every write that is not in the backup',
  };
}

interface OtherMembers {
  readonly isOnlyMember: boolean;
  /** Undefined if no reachable member has data. */
  readonly ensembleId: string | undefined;
}

/** --cancel came too late, because the backup has already replaced this volume's data. */
export function restoreApplied(dataDir: string, applied: AppliedRestore, others: OtherMembers): Problem {
  const replaces = applied.replaces === undefined ? '' : ` that replaces ensemble ${applied.replaces}`;
  return {
    id: 'restore-already-applied',
    severity: 'error',
    subject: dataDir,
    message: `${dataDir} already contains the backup${replaces}, so the restore cannot be canceled`,
    fix: suggestAfterAppliedRestore(applied, others),
  };
}

function suggestAfterAppliedRestore(
  { replaces, isAccepted, expires }: AppliedRestore,
  { isOnlyMember, ensembleId }: OtherMembers,
): string {
  const restoreOther =
    'restore another backup over it; any data that it replaced is still on the volume (docs/recovery.md#put-set-aside-data-back-into-service)';
  if (isOnlyMember) return restoreOther;
  // Other members may have set their data aside, so a rollback must let the restored ensemble serve first.
  if (isAccepted)
    return 'wait until the ensemble serves, then restore another backup; the replaced data is still on each volume';
  if (replaces !== undefined) return suggestKeeping(replaces, expires);
  if (ensembleId !== undefined)
    return `${suggestKeeping(ensembleId, expires)}; ${suggestReplacing(ensembleId)}`;
  return `if other members have the data to keep, start them, and repeat this command for the next step; otherwise, ${restoreOther}`;
}

/** The steps are in order of safety: the expiry brings this volume's data back, and only --force skips the quorum check. */
function suggestKeeping(ensembleId: string, expires: boolean): string {
  return `to keep ensemble ${ensembleId}, ${expires ? 'wait until the restore expires, or ' : ''}run here: zk-member resync --ensemble=${ensembleId}; if its other members have no quorum because they wait for this server, use zk-member resync --force, which gives up the writes that only this server had`;
}

function suggestReplacing(ensembleId: string): string {
  return `to replace the data of every member instead, which discards every write that is not in the backup, restore again with --replace-ensemble=${ensembleId}`;
}

export function targetUnreachable(flag: string, path: string, ranges: readonly string[]): Problem {
  return {
    id: 'restore-target-unreachable',
    severity: 'error',
    subject: flag,
    message: `${flag} is outside the restorable range of ${path}: ${ranges.join(', or ') || 'none'}`,
    fix: 'choose a point in that range, or use another backup; zk-backup --all includes older snapshots and logs',
  };
}

/**
 * A restore needs an epoch above `highest`, and no lower than the number of seconds since 2020 (`chooseRestoreEpoch`).
 * The result exceeds the maximum epoch if the clock is far ahead, or if an epoch file has a huge value.
 */
export function epochExhausted(highest: number, nowMs: number): Problem {
  return {
    id: 'restore-epoch-exhausted',
    severity: 'error',
    subject: 'epoch',
    message: `no valid epoch exceeds both the highest known epoch, ${highest}, and the one for the current time, ${new Date(nowMs).toISOString()}`,
    fix: 'correct the system clock, or the currentEpoch or acceptedEpoch file that has this value',
  };
}

export function salvageWhileRunning(dataDir: string, holder: string): Problem {
  return {
    id: 'salvage-while-running',
    severity: 'error',
    subject: dataDir,
    message: `${dataDir} is in use by ${holder}, which is not on hold; a salvage would discard the writes that the server still accepts`,
    fix: 'check that this is the volume that startup has refused; if so, stop its server first',
  };
}

export function flagWithFile(flag: '--cancel' | '--salvage', path: string): Problem {
  return {
    id: 'unexpected-argument',
    severity: 'error',
    subject: path,
    message: `${flag} takes no file, got ${path}`,
    fix:
      flag === '--cancel'
        ? 'run zk-restore --cancel, then restore the file with a second command'
        : 'omit the file argument to salvage this volume, or omit --salvage to restore the file',
  };
}

export function ensembleMismatch(id: string, known: readonly string[]): Problem {
  return {
    id: 'restore-ensemble-mismatch',
    severity: 'error',
    subject: '--replace-ensemble',
    message: `--replace-ensemble=${id} does not match the ID of this ensemble, ${known.join(' or ')}`,
    fix: 'check that you are in the right cluster and namespace, then use the ID that zk-member status shows',
  };
}

/** This warning precedes the staging, so it cannot know whether the restore will stay pending or be applied immediately. */
export function peersHaveData(
  ensembleId: string,
  { isDryRun, expires }: { readonly isDryRun: boolean; readonly expires: boolean },
): Problem {
  const replace = suggestReplacing(ensembleId);
  return {
    id: 'restore-peers-have-data',
    severity: 'warning',
    subject: ensembleId,
    message: `other members have the data of ensemble ${ensembleId}; this server will not serve the backup while they do`,
    fix: isDryRun
      ? `to rebuild only this volume from its peers, run zk-member resync, which needs no backup; ${replace}`
      : `while ZooKeeper runs on this volume, zk-restore --cancel withdraws the restore; a stopped or waiting server gets the backup immediately, and then, ${suggestKeeping(ensembleId, expires)}; ${replace}`,
  };
}

/** Such members cannot read each other's ID either, so a member whose volume was replaced has no ID. */
export function ensembleUnknown(serverIds: readonly number[]): Problem {
  return {
    id: 'restore-ensemble-unknown',
    severity: 'warning',
    subject: '--replace-ensemble',
    message: `running members (${formatServers(serverIds)}) cannot be queried on their client ports, so their ensemble IDs are unknown; if those differ, --replace-ensemble stops the ensemble without restoring it`,
    fix: emptyVolumesFix,
  };
}
