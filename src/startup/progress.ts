// Records the decisions that startup makes before ZooKeeper may start, such as the agreement to bootstrap. Peers act on
// these decisions, so they must survive a crash of this server.

import { writeFile } from '../base/files.ts';
import { logProblems } from '../base/log.ts';
import { reloadVolume } from '../server/load.ts';
import { renderVolume } from '../server/render.ts';
import { toOperationalError } from '../server/report.ts';
import type { MemberServer } from '../server/server.ts';
import { findVolumeErrors } from '../server/validate.ts';
import { writeFiles } from '../server/write.ts';
import type { WaitProgress } from '../volume/changes/next-state.ts';
import { requestUndo } from '../volume/changes/undo-restore.ts';
import { markerPath } from '../volume/paths.ts';
import {
  expireRecoveryFlags,
  findOverdueReason,
  recoveryFlagsExpired,
  requestExpired,
} from '../volume/records/expiry.ts';
import { findRestoreSources } from '../volume/records/history.ts';
import { renderRequest } from '../volume/records/marker.ts';
import type { EnsembleIdentity } from '../zookeeper/ensemble-id.ts';
import { proposeIdentity } from './decision/outcome.ts';
import type { LocalState } from './decision/state.ts';
import { findLastWrite, verifyVolume, volumeChangedError } from './verify-volume.ts';

/**
 * Verifies that the volume is unchanged, then writes the files that record the progress.
 * @throws {OperationalError} if the volume has changed since it was loaded
 */
export function writeProgress(program: string, server: MemberServer, progress: WaitProgress): void {
  writeFiles(program, renderVolume(verifyVolume(server), progress).volumeFiles);
}

/** Returns true if --lost and --discard-newer had expired, and were removed from the request. */
export function dropExpiredRecoveryFlags(program: string, server: MemberServer, startedAt: string): boolean {
  const expired = expireRecoveryFlags(server.volumeState.request, server, startedAt);
  if (!expired) return false;
  const { dataDir, dataLogDir } = server.settings.values;
  writeFile(markerPath(dataLogDir), renderRequest(expired.request));
  logProblems(program, [recoveryFlagsExpired(dataDir, expired.reason)]);
  return true;
}

/**
 * Accepts the recovery request, by recording the identity of the new ensemble in it. Peers act only on an accepted request.
 * @param replacedEpoch for a restore over an existing ensemble, the last epoch whose writes its members may discard
 */
export function acceptRecovery(
  program: string,
  server: MemberServer,
  self: LocalState,
  replacedEpoch: number | undefined,
): void {
  const source = { ...self, lastWrite: findLastWrite(server) };
  const identity = proposeIdentity(source, server.newVolumeId, server.time);
  const proposedIdentity = { ...identity, restoredFrom: findRestoreSources(server.volumeState.history) };
  writeProgress(program, server, { kind: 'requested', proposedIdentity, replacedEpoch });
}

/**
 * Cancels a restore whose deadline passed before the other members had all restarted for it. This only requests the undo;
 * the repair stage of the next pipeline pass moves this volume's earlier data back.
 */
export function giveUpRestore(program: string, server: MemberServer): void {
  const { values } = server.settings;
  const { history } = server.volumeState;
  if (history === undefined) throw new Error('a restored volume has no history');
  requestUndo(values, history.started.time);
  const reason = `it had not replaced the ensemble yet, and ${findOverdueReason(server)}`;
  logProblems(program, [requestExpired(values.dataDir, 'restore', reason)]);
}

/**
 * Marks this volume as obsolete, because the peer has served clients without it. From then on, validation rejects the
 * volume, even if that peer is down.
 * @param successor the peer's ensemble, if it replaced this volume's ensemble
 * @returns the validation error, for the caller to throw
 */
export function recordSuperseded(
  program: string,
  server: MemberServer,
  peerId: number,
  successor: EnsembleIdentity | undefined,
): Error {
  writeProgress(program, server, { kind: 'superseded', peerId, successor });
  const errors = findVolumeErrors(reloadVolume(server));
  // There is no error only if the volume was replaced just after the write.
  return errors.length > 0 ? toOperationalError(errors) : volumeChangedError(server);
}
