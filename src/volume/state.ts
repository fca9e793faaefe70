// Interprets a volume for startup: whether it has data, has lost its data or never had any, and with which members its
// server last served.

import type { Ensemble } from '../settings/members.ts';
import { counterOf } from '../zookeeper/data/zxid.ts';
import { type EnsembleIdentity, parseIdentity } from '../zookeeper/ensemble-id.ts';
import { toMemberList } from '../zookeeper/member-list.ts';
import type { StartedAs } from '../zookeeper/published-state.ts';
import { distance, type QuorumConfig, toQuorumConfig } from '../zookeeper/quorum.ts';
import { type History, isJustRestored } from './records/history.ts';
import { parseHistory } from './records/history-json.ts';
import {
  findLastServed,
  ignoreCopiedTimes,
  inferLastServed,
  type ServedMembers,
} from './records/last-served.ts';
import {
  type BootstrapMarker,
  parseBootstrapMarker,
  parseRequest,
  type RecoveryRequest,
} from './records/marker.ts';
import { describeLostLog } from './records/recorded-logs.ts';
import { hasData, hasUsableData, lastSyncToken, tornSnapshotZxids, type Volume } from './volume.ts';

export interface VolumeState {
  /**
   * - `data`: the volume has a valid snapshot or a log, and is not left over from an abandoned bootstrap.
   * - `lost`: the volume has no such data, but a server has run on it, so the server may have acknowledged writes.
   * - `empty`: no server has run on the volume, or a server bootstrapped on it but never logged a write.
   */
  readonly content: 'empty' | 'lost' | 'data';
  /** Undefined if the history is missing or invalid. */
  readonly history: History | undefined;
  /** The list that a new member list is checked against. Undefined if it is unknown, or if no write is at risk. */
  readonly lastServed: ServedMembers | undefined;
  /** True if a server has run on the volume but never logged a write, so that it has only the snapshot of an empty tree. */
  readonly hasOnlyInitialSnapshot: boolean;
  /** The identity for a new ensemble, from a bootstrap marker or from a recovery request that startup has accepted. */
  readonly proposedIdentity: EnsembleIdentity | undefined;

  // Set only for a volume with data:

  readonly identity: EnsembleIdentity | undefined;
  /** True if ZooKeeper stores the member list on the volume (dynamic membership). */
  readonly hasStoredList: boolean;
  /** True if the operator has requested that the ensemble continue from this volume. */
  readonly isRecoverySource: boolean;
  readonly request: RecoveryRequest | undefined;
  /** The ID of a server whose data has diverged from this volume's, and takes precedence. */
  readonly supersededByServer: number | undefined;

  // Set only for a volume without data:

  /** Undefined unless this server has agreed to a bootstrap. Lists the other voters that it knows to have agreed. */
  readonly preparedVoters: readonly number[] | undefined;
  /** The members of a bootstrap that this server began but has no data from. The other voters may have completed it. */
  readonly incompleteBootstrap: QuorumConfig | undefined;
}

/** @param ensemble the configured members. If specified, a marker that was written for other voters is ignored. */
export function resolveVolumeState(volume: Volume, ensemble?: Ensemble): VolumeState {
  const parsed = parseVolume(volume, ensemble);
  if (!hasUsableData(volume) || isAbandonedBootstrap(parsed)) return stateWithoutData(parsed);
  return stateWithData(parsed);
}

interface ParsedVolume extends Pick<VolumeState, 'history' | 'hasOnlyInitialSnapshot'> {
  readonly volume: Volume;
  /** The members that the server last served with, according to the history or else the data. */
  readonly servedMembers: ServedMembers | undefined;
  readonly bootstrapMarker: BootstrapMarker | undefined;
  readonly configuredVoters: readonly number[] | undefined;
}

function parseVolume(volume: Volume, ensemble: Ensemble | undefined): ParsedVolume {
  const recorded = parseHistory(volume.history);
  const history = recorded && ignoreCopiedTimes(recorded, volume);
  const servedByHistory = history && findLastServed(history, volume.fingerprint);
  return {
    volume,
    history,
    bootstrapMarker: parseBootstrapMarker(volume.marker),
    // Without `ensemble`, this server's ID is unknown, and 0 is only a placeholder.
    servedMembers: servedByHistory ?? inferLastServed(volume, ensemble?.myId ?? 0),
    hasOnlyInitialSnapshot: history !== undefined && detectOnlyInitialSnapshot(volume, history),
    configuredVoters: ensemble && toQuorumConfig(toMemberList(ensemble), ensemble.myId).voters,
  };
}

function stateWithData(parsed: ParsedVolume): VolumeState {
  const { history, hasOnlyInitialSnapshot } = parsed;
  const request = findApplicableRequest(parsed);
  return {
    content: 'data',
    history,
    lastServed: lastServedToCheckAgainst(parsed),
    hasOnlyInitialSnapshot,
    proposedIdentity: request?.proposedIdentity,
    identity: parseIdentity(history?.ensemble),
    hasStoredList: history?.membership === 'dynamic',
    isRecoverySource: request !== undefined,
    request,
    // A recovery request overrides the mark, because the operator has chosen this volume's data.
    supersededByServer: request ? undefined : history?.supersededByServer,
    preparedVoters: undefined,
    incompleteBootstrap: undefined,
  };
}

function stateWithoutData(parsed: ParsedVolume): VolumeState {
  const { history, hasOnlyInitialSnapshot, bootstrapMarker } = parsed;
  const agreement = areConfiguredVoters(bootstrapMarker?.voters, parsed) ? bootstrapMarker : undefined;
  const mayHaveLostWrites = mayHaveRun(parsed) && !isBootstrapWithoutWrites(parsed);
  return {
    content: mayHaveLostWrites ? 'lost' : 'empty',
    history,
    lastServed: lastServedToCheckAgainst(parsed),
    hasOnlyInitialSnapshot,
    proposedIdentity: agreement?.proposedIdentity,
    identity: undefined,
    hasStoredList: false,
    isRecoverySource: false,
    request: undefined,
    supersededByServer: undefined,
    preparedVoters: agreement?.preparedVoters,
    incompleteBootstrap: findIncompleteBootstrap(parsed),
  };
}

/** True if the volume has only the snapshot of an empty tree, and nothing suggests that it once had transaction logs. */
function detectOnlyInitialSnapshot(volume: Volume, history: History): boolean {
  const { origin, started } = history;
  const { tornSnapshots, fingerprint } = volume;
  // A restored backup always counts as data, even if its server never logged a write.
  if (origin === 'restored' || volume.hasTransactionLogs) return false;
  if (describeLostLog(history, volume) !== undefined) return false;
  // A bootstrap ends in epoch 1. A later epoch shows that the ensemble has moved on, so missing logs may have been lost.
  if ((fingerprint.epoch?.value ?? 0) > 1) return false;
  // If the log directory has changed since the last startup, it may have had logs that were deleted.
  const { logDirModifiedMs } = started.before;
  if (logDirModifiedMs !== null && logDirModifiedMs !== fingerprint.logDirModifiedMs) return false;
  // A snapshot is named after the last zxid, so even a corrupt snapshot proves a write if its counter is above 0.
  if (tornSnapshotZxids(volume).some((zxid) => counterOf(zxid) > 0)) return false;
  if (volume.hasValidSnapshot) return fingerprint.newestSnapshot === 0n;
  // A power failure just after a bootstrap can truncate all of the initial snapshots.
  return origin === 'bootstrapped' && tornSnapshots.length > 0;
}

/**
 * True if the volume has no writes, and its server has since agreed to a new bootstrap or been configured with other voters.
 *
 * Suppose that servers 1 to 3 were bootstrapped by mistake, stored no write, and are now configured as 1 to 5. Treating
 * their empty trees as data would block the second bootstrap, although there is nothing to lose.
 */
function isAbandonedBootstrap(parsed: ParsedVolume): boolean {
  const { history, bootstrapMarker, hasOnlyInitialSnapshot } = parsed;
  if (!hasOnlyInitialSnapshot || !history) return false;
  if (bootstrapMarker) return true;
  const haveVotersChanged = !areConfiguredVoters(quorumOf(history.started).voters, parsed);
  return haveVotersChanged && !isResizingByOne(parsed);
}

/** Startup restricts member list changes so that no write is lost. A volume without writes needs no such restriction. */
function lastServedToCheckAgainst(parsed: ParsedVolume): ServedMembers | undefined {
  return parsed.hasOnlyInitialSnapshot && !isResizingByOne(parsed) ? undefined : parsed.servedMembers;
}

/**
 * True if the server has served in a static ensemble that is gaining or losing one voter. The server then remains a member
 * even if its volume has no writes, because the ensemble may need its vote for a quorum.
 */
function isResizingByOne({ history, servedMembers, configuredVoters }: ParsedVolume): boolean {
  if (!servedMembers || !configuredVoters || history?.membership === 'dynamic') return false;
  const lastVoters = quorumOf(servedMembers).voters;
  const involvesStandalone = Math.min(lastVoters.length, configuredVoters.length) < 2;
  return !involvesStandalone && distance(lastVoters, configuredVoters) === 1;
}

function isBootstrapWithoutWrites({ history, hasOnlyInitialSnapshot }: ParsedVolume): boolean {
  return hasOnlyInitialSnapshot && history?.origin === 'bootstrapped';
}

/** True if ZooKeeper may have run on the volume since it was last known to be empty. */
function mayHaveRun({ volume, history }: ParsedVolume): boolean {
  // Unless it holds a recovery request, a marker is written only to an empty volume. ZooKeeper deletes the marker when it
  // starts, so a volume that still has one is still empty.
  const isStillMarkedEmpty = volume.marker !== undefined && parseRequest(volume.marker) === undefined;
  if (isStillMarkedEmpty) return false;
  // Even a corrupt snapshot shows that ZooKeeper has run.
  const hasAnyDataFiles = hasData(volume);
  return history !== undefined || hasAnyDataFiles || (volume.fingerprint.epoch?.value ?? 0) >= 1;
}

function findIncompleteBootstrap(parsed: ParsedVolume): QuorumConfig | undefined {
  const { history, bootstrapMarker } = parsed;
  // The marker records no observers, groups or weights.
  if (bootstrapMarker?.voters) return { voters: bootstrapMarker.voters, observers: [], quorumLines: [] };
  return history && isBootstrapWithoutWrites(parsed) ? quorumOf(history.started) : undefined;
}

/** Returns the recovery request in the marker if it still applies. A later sync or a change of voters normally voids it. */
function findApplicableRequest(parsed: ParsedVolume): RecoveryRequest | undefined {
  const { volume, history } = parsed;
  const request = parseRequest(volume.marker);
  if (!request) return undefined;
  const hasSyncedSince =
    request.lastSync !== undefined && request.lastSync !== lastSyncToken(volume.fingerprint);
  if (hasSyncedSince) return undefined;
  if (areConfiguredVoters(request.voters, parsed)) return request;
  // From here on, the voters may have changed: they differ from the request's, or the request lists none.
  const appliesToAnyVoters = request.voters === undefined;
  // Without its request, a restored backup would look like a standalone server's data, and would not wait for the peers.
  const isRestoredBackup = history !== undefined && isJustRestored(history);
  const survivesVoterChange = appliesToAnyVoters || isRestoredBackup;
  if (!survivesVoterChange) return undefined;
  // The empty servers that may vote in the recovery must be chosen again. With different voters, the earlier choice could
  // be a quorum by itself, and elect a leader without data.
  return { ...request, authorizedVoters: undefined };
}

/** True if `voters` are the configured voters. If `resolveVolumeState` received no `ensemble`, any list matches. */
function areConfiguredVoters(voters: readonly number[] | undefined, parsed: ParsedVolume): boolean {
  if (voters === undefined) return false;
  return parsed.configuredVoters === undefined || areSameVoters(voters, parsed.configuredVoters);
}

function areSameVoters(a: readonly number[], b: readonly number[]): boolean {
  return distance(a, b) === 0;
}

function quorumOf({ members, id }: ServedMembers): QuorumConfig {
  return toQuorumConfig(members, id);
}

/** True if there is no valid snapshot, but the transaction logs are complete from the first transaction. */
export function canReplayWithoutSnapshot({ hasValidSnapshot, isReplayComplete }: Volume): boolean {
  return !hasValidSnapshot && isReplayComplete === true;
}

/** Returns what the server tells its peers: `new` without data, or else whether its voters are the `same` or have `changed`. */
export function startedAs(state: VolumeState, voters: readonly number[]): StartedAs {
  // A server that joined but has only the initial snapshot may have stopped before it copied the ensemble's data.
  const mayNotHaveCopied = state.hasOnlyInitialSnapshot && state.history?.origin === 'joined';
  if (state.content !== 'data' || mayNotHaveCopied) return 'new';
  // ZooKeeper changes a stored member list itself, so a difference from the configured voters is not a change.
  if (state.lastServed === undefined || state.hasStoredList) return 'same';
  return areSameVoters(quorumOf(state.lastServed).voters, voters) ? 'same' : 'changed';
}
