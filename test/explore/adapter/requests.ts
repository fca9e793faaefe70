// Models the requests that expire: a staged restore, a forced resync and the flags of a recovery. The product code decides
// whether they have expired.
//
// The product sees a fixed time in the explorer. Instead of advancing the clock, `afterDeadline` moves the stored deadlines
// into the past. That has the same effect, and keeps equivalent states equal.
import {
  createExpiry,
  defaultLifetimeMs,
  expireRecoveryFlags,
  type findExpiryReason,
  parseExpiry,
  renderExpiry,
} from '../../../src/volume/records/expiry.ts';
import { buildRestoredHistory } from '../../../src/volume/records/history.ts';
import { parseHistory, renderHistory } from '../../../src/volume/records/history-json.ts';
import { parseRequest, renderRequest } from '../../../src/volume/records/marker.ts';
import { epochGap, idOf, parseIdentity } from '../../../src/zookeeper/ensemble-id.ts';
import type { Startup } from '../model/product.ts';
import { type Disk, emptyDisk, type Server, type State } from '../model/state.ts';
import { buildInputs, paths, timeAt, withFile } from './volume.ts';

/** Returns the volume that zk-restore creates from the state's backup. */
export function restoredVolume(
  { backup: log, clock, deployment }: State,
  { id, disk }: Server,
  replacesEnsemble: boolean,
): Disk {
  // zk-restore derives the epoch from the time, so it exceeds the epochs of all earlier ensembles.
  const epoch = (clock + 1) * epochGap;
  const replaces = replacesEnsemble
    ? idOf(parseIdentity(parseHistory(disk.files[paths.history])?.ensemble))
    : undefined;
  const history = buildRestoredHistory({ id, zookeeper: null, toolkit: '', time: timeAt(clock) });
  const restored = {
    ...emptyDisk,
    log,
    epoch,
    acceptedEpoch: epoch,
    marker: renderRequest({ replaces }),
  };
  const { deadline } = createExpiry(buildInputs(id, deployment, disk), defaultLifetimeMs);
  return withFile(restored, paths.history, renderHistory({ ...history, restoreDeadline: deadline }));
}

export function stageRestore(state: State, server: Server): Disk {
  const { id, disk } = server;
  const expiry = createExpiry(buildInputs(id, state.deployment, disk), defaultLifetimeMs);
  return withFile(
    { ...disk, staged: restoredVolume(state, server, true) },
    paths.expiry,
    renderExpiry(expiry),
  );
}

/** An expiry without a staged restore stands for a forced resync. */
export function forceResync(state: State, { id, disk }: Server): Disk {
  const expiry = createExpiry(buildInputs(id, state.deployment, disk), defaultLifetimeMs);
  return withFile(disk, paths.expiry, renderExpiry(expiry));
}

export function afterDeadline(disk: Disk): Disk {
  const deadline = timeAt(0);
  if (disk.replaced) return withRestoreDeadline(disk, deadline);
  const expiry = parseExpiry(disk.files[paths.expiry] ?? '');
  if (!expiry) return withRecoveryDeadline(disk, deadline);
  const staged = disk.staged && withRestoreDeadline(disk.staged, deadline);
  return withFile({ ...disk, staged }, paths.expiry, renderExpiry({ ...expiry, deadline }));
}

export function hasAcceptedRequest({ marker }: Disk): boolean {
  return parseRequest(marker)?.proposedIdentity !== undefined;
}

/**
 * Applies or drops the pending request, as the beginning of startup does. Returns undefined if there is none.
 * @param resync performs a resync
 */
export function runPendingRequest(
  findReason: typeof findExpiryReason,
  state: State,
  { id, disk }: Server,
  resync: () => Startup,
): Startup | undefined {
  const expiry = parseExpiry(disk.files[paths.expiry] ?? '');
  if (!expiry) return undefined;
  const withoutRequest = withFile({ ...disk, staged: undefined }, paths.expiry, undefined);
  if (findReason(expiry, buildInputs(id, state.deployment, disk)) !== undefined)
    return { decision: 'drop the expired request', disks: [withoutRequest] };
  if (!disk.staged) return resync();
  return { decision: 'apply the restore', disks: [{ ...disk.staged, replaced: withoutRequest }] };
}

/** Returns the same volume if a server has started on it, because its history no longer has a deadline. */
function withRestoreDeadline(disk: Disk, restoreDeadline: string): Disk {
  const history = parseHistory(disk.files[paths.history]);
  if (history?.volumeId !== null) return disk;
  return withFile(disk, paths.history, renderHistory({ ...history, restoreDeadline }));
}

/** Returns undefined unless the recovery request has expired flags. */
export function dropExpiredRecoveryFlags(state: State, { id, disk }: Server): Startup | undefined {
  const request = parseRequest(disk.marker);
  const expired = request?.expiry && expireRecoveryFlags(request, buildInputs(id, state.deployment, disk));
  if (!expired) return undefined;
  return { decision: 'drop the expired flags', disks: [{ ...disk, marker: renderRequest(expired.request) }] };
}

function withRecoveryDeadline(disk: Disk, deadline: string): Disk {
  const request = parseRequest(disk.marker);
  const expiry = parseExpiry(request?.expiry ?? '');
  if (!expiry) return disk;
  return { ...disk, marker: renderRequest({ ...request, expiry: renderExpiry({ ...expiry, deadline }) }) };
}
