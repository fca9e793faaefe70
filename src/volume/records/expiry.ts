// Decides when a destructive request expires. Three commands leave such a request on the volume for the next startup:
// zk-restore over existing data, `zk-member resync --force`, and `zk-member recover` with `--lost` or `--discard-newer`.
//
// Invariant: a request discards data only during the restart that the operator intended. Otherwise a forgotten request
// would take effect at an unrelated restart, such as an upgrade or a power failure, and discard all writes since.
//
// A request expires at its deadline, or as soon as the epoch on this volume changes: the server has then taken part in an
// election instead of carrying out the request. An election during the intended restart does not count, because this server
// is down and its epoch stays the same.
//
// A request is staged when it is recorded on the volume. It also expires if the clock shows a time before the staging. Such a
// clock is wrong, as on a node that has booted without NTP, and cannot show whether the deadline has passed.

import { matching } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import type { VolumeState } from '../state.ts';
import type { Volume } from '../volume.ts';
import { isJustRestored } from './history.ts';
import type { RecoveryRequest } from './marker.ts';

const defaultLifetimeMinutes = 30;
/** How far the clock may lag behind the clock that staged the request, which can be another node's. */
const clockToleranceMs = 60_000;
const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };

export const defaultLifetimeMs = defaultLifetimeMinutes * 60_000;

/** The definition of the `--expire-after` flag, which these commands have. The parsed value is in milliseconds. */
export const lifetimeOption = {
  value: 'DURATION',
  parser: matching(
    'a duration such as 90s, 30m or 2h',
    /^([1-9]\d{0,4})([smh])$/,
    ([, count, unit = '']) => Number(count) * (unitsMs[unit] ?? 0),
  ),
  default: `${defaultLifetimeMinutes}m`,
  example: '--expire-after=2h',
};

/** The times between which a request is valid, in ISO 8601 format. */
interface Validity {
  /** Undefined if an earlier release recorded the request. */
  readonly stagedAt?: string | undefined;
  readonly deadline: string;
}

export interface Expiry extends Validity {
  /** The volume's epoch when the request was recorded. */
  readonly epoch: number;
}

/** A volume, and the time at which it was read. */
export interface VolumeAtTime {
  readonly volume: Pick<Volume, 'fingerprint'>;
  readonly time: string;
}

interface RestoredVolumeAtTime {
  readonly volumeState: VolumeState;
  readonly time: string;
}

export function createExpiry({ volume, time }: VolumeAtTime, lifetimeMs: number): Expiry {
  return { stagedAt: time, deadline: addTime(time, lifetimeMs), epoch: currentEpoch(volume) };
}

/**
 * Returns the reason why a request has expired, or undefined if it is still valid.
 * @param expiry undefined if an earlier toolkit release recorded the request. Such a request counts as expired, because
 * this restart is an upgrade, and not the restart that the operator intended.
 */
export function findExpiryReason(
  expiry: Expiry | undefined,
  { volume, time }: VolumeAtTime,
): string | undefined {
  if (expiry === undefined) return 'it was recorded by an earlier release, without a deadline';
  const epoch = currentEpoch(volume);
  const election = `this server has taken part in an election since the request (epoch ${expiry.epoch}, now ${epoch})`;
  return findTimeReason(expiry, time) ?? (epoch === expiry.epoch ? undefined : election);
}

/**
 * If `--lost` and `--discard-newer` have expired, returns the recovery request without them; otherwise returns undefined.
 * Only these flags can discard a member's writes, so the rest of the request has no deadline. The flags never expire if:
 * - startup has already accepted the request, because peers may have acted on it; or
 * - an earlier release recorded no deadline. Dropping the flags could then keep the ensemble down.
 * @param startupBeganAt flags that were valid at this time stay valid while the startup waits for its peers
 */
export function expireRecoveryFlags(
  request: RecoveryRequest | undefined,
  { volume, time }: VolumeAtTime,
  startupBeganAt = time,
): { readonly request: RecoveryRequest; readonly reason: string } | undefined {
  const expiry = parseExpiry(request?.expiry ?? '');
  const isAcceptedByStartup = request?.proposedIdentity !== undefined;
  if (!request || !expiry || isAcceptedByStartup) return undefined;
  // The startup can precede the request: the request arrived during the wait, or the clock was wrong. `startupBeganAt` then
  // says nothing about the deadline, so the current time is checked instead.
  const timeToCheck = isBeforeStaging(expiry, startupBeganAt) ? time : startupBeganAt;
  const reason = findExpiryReason(expiry, { volume, time: timeToCheck });
  if (reason === undefined) return undefined;
  return { request: { ...request, lost: [], discardsNewer: false, expiry: undefined }, reason };
}

/**
 * Returns the reason why a restore is overdue, or undefined if it is not. This applies once the backup is in place, while the
 * server waits for the other members to restart. They may still be accepting writes that the restore would discard, so startup
 * undoes an overdue restore (startup/decision/restore.ts).
 */
export function findOverdueReason({
  volumeState: { history, request },
  time,
}: RestoredVolumeAtTime): string | undefined {
  if (!request || !history || !isJustRestored(history)) return undefined;
  // No server has started on the restored data, so `started` still has the time at which the restore was staged.
  const stagedAt = history.started.time;
  // Earlier releases recorded no deadline. If such a restore replaces an ensemble, it gets the default lifetime.
  const replacesEnsemble = request.replaces !== undefined;
  const defaultDeadline = replacesEnsemble ? addTime(stagedAt, defaultLifetimeMs) : undefined;
  const deadline = history.restoreDeadline ?? defaultDeadline;
  return deadline === undefined ? undefined : findTimeReason({ stagedAt, deadline }, time);
}

export function isRestoreOverdue(server: RestoredVolumeAtTime): boolean {
  return findOverdueReason(server) !== undefined;
}

export function addTime(time: string, durationMs: number): string {
  return new Date(Date.parse(time) + durationMs).toISOString();
}

function findTimeReason(validity: Validity, time: string): string | undefined {
  const { stagedAt, deadline } = validity;
  if (isBeforeStaging(validity, time))
    return `it was requested at ${stagedAt}, but the clock shows ${time} and must be corrected`;
  return Date.parse(time) >= Date.parse(deadline) ? `it expired at ${deadline}` : undefined;
}

function isBeforeStaging({ stagedAt }: Validity, time: string): boolean {
  return Date.parse(time) < Date.parse(stagedAt ?? time) - clockToleranceMs;
}

/** A standalone server has no epoch, which is treated as 0. */
function currentEpoch({ fingerprint }: VolumeAtTime['volume']): number {
  return fingerprint.epoch?.value ?? 0;
}

/** The staging time comes last, where earlier releases ignore it. */
export function renderExpiry({ stagedAt, deadline, epoch }: Expiry): string {
  return `expires=${deadline},epoch=${epoch}${stagedAt === undefined ? '' : `,staged=${stagedAt}`}`;
}

/** Finds the result of `renderExpiry` anywhere in the text. Returns undefined if it is missing or has an invalid time. */
export function parseExpiry(text: string): Expiry | undefined {
  const [, deadline = '', epoch, stagedAt] = /expires=(\S+),epoch=(-?\d+)(?:,staged=(\S*))?/.exec(text) ?? [];
  const isTime = (time: string) => !Number.isNaN(Date.parse(time));
  const isValid = isTime(deadline) && (stagedAt === undefined || isTime(stagedAt));
  return isValid ? { stagedAt, deadline, epoch: Number(epoch) } : undefined;
}

export function requestExpired(
  dataDir: string,
  request: 'restore' | 'forced resync',
  reason: string,
): Problem {
  const command = request === 'restore' ? 'zk-restore' : 'zk-member resync --force';
  return {
    id: 'request-expired',
    severity: 'warning',
    subject: dataDir,
    message: `${dataDir} keeps its data, and the ${request} is canceled: ${reason}`,
    fix: `if you still want to discard that data, including the writes since the request, run ${command} again`,
  };
}

export function recoveryFlagsExpired(dataDir: string, reason: string): Problem {
  return {
    id: 'request-expired',
    severity: 'warning',
    subject: dataDir,
    message: `the request to recover from ${dataDir} no longer has --lost or --discard-newer: ${reason}`,
    fix: 'if you still want to discard the writes of the other members, including those since the request, run zk-member recover with these flags again',
  };
}
