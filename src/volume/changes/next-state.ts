// Plans the files that startup writes to the volume, while it waits for its peers and just before the server starts.
// startup/decision/ decides; this file only records the decision in the marker, the epoch files and the history.

import type { Ensemble } from '../../settings/members.ts';
import type { Settings } from '../../settings/resolve.ts';
import { descendsFrom, type EnsembleIdentity, renderIdentity } from '../../zookeeper/ensemble-id.ts';
import { type MemberList, toMemberList } from '../../zookeeper/member-list.ts';
import type { StartupOutcome } from '../../zookeeper/startup-outcome.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import { epochFiles, epochPath, historyPath, logVolumeIdPath, markerPath } from '../paths.ts';
import { buildLostHistory, type History, type RecordedStart } from '../records/history.ts';
import { renderHistory } from '../records/history-json.ts';
import { continueHistory } from '../records/last-served.ts';
import { newVolumeMarker, renderBootstrapMarker, renderRequest } from '../records/marker.ts';
import type { VolumeState } from '../state.ts';
import { type DataDirs, hasData, type Volume } from '../volume.ts';

/**
 * What must happen before the server may start:
 * - `consult-peers`: query the other members, which may have data or a different member list.
 * - `bootstrap-alone`: write the marker, because the only member has no data.
 * - `none`: the only member has data; or the volume has none, and ZooKeeper is older than 3.6 and ignores the marker.
 */
export type Prerequisite = 'none' | 'bootstrap-alone' | 'consult-peers';

/** What startup has decided while consulting the peers. A `StartupOutcome` ends that wait; the other kinds are interim. */
export type WaitProgress =
  /** This server has agreed to bootstrap, as have `preparedVoters`. Startup writes a bootstrap marker. */
  | {
      readonly kind: 'prepared';
      readonly preparedVoters: readonly number[];
      readonly proposedIdentity?: EnsembleIdentity;
    }
  | RecoveryProgress
  /**
   * This empty server will copy its data from the ensemble in ZK_JOIN_SERVERS. Like a volume that has lost its data, it must
   * never bootstrap.
   */
  | { readonly kind: 'attaching' }
  /** This server kept running through a recovery and synced with the new ensemble, but still records the old identity. */
  | { readonly kind: 'identity-updated'; readonly identity: EnsembleIdentity }
  /** A peer's data has diverged and takes precedence. `successor` is its ensemble, if that replaced this one. */
  | {
      readonly kind: 'superseded';
      readonly peerId: number;
      readonly successor?: EnsembleIdentity | undefined;
    }
  | StartupOutcome;

/** Startup's progress on a recovery that the operator has requested. The fields are added to the `RecoveryRequest`. */
interface RecoveryProgress {
  readonly kind: 'requested';
  /** Marks the request as accepted. */
  readonly proposedIdentity?: EnsembleIdentity;
  /** Added when a restore is accepted: the old ensemble's last epoch whose writes the restore may discard. */
  readonly replacedEpoch?: number | undefined;
  /** The empty servers that may vote for this server. They are added in a later step than the acceptance. */
  readonly authorizedVoters?: readonly number[];
}

export interface PlannedFile {
  readonly path: string;
  readonly text: string;
  readonly isRemoved?: true;
  /** The file is rewritten at every startup, so it need not survive a power failure. */
  readonly isDisposable?: true;
  /** Undefined keeps the mode of an existing file, and uses 0644 for a new file. */
  readonly mode?: number | undefined;
  /** The file may be written even where it cannot get its private mode. */
  readonly mayBeExposed?: boolean;
  /** Needed where `redact` cannot find the secrets, as in a JAAS file. */
  readonly redactedText?: string;
}

/** The details that this startup adds to the volume history. */
export interface CurrentStart extends Pick<RecordedStart, 'zookeeper' | 'toolkit' | 'time' | 'host'> {
  /** Used if the volume has no ID yet. */
  readonly newVolumeId: string;
  readonly membership?: History['membership'];
  /** With dynamic membership, the list that the server starts with. It is recorded instead of the configured members. */
  readonly members?: MemberList;
}

/** The parts of a `Server` that determine what is written to its volume. */
interface ServerOnVolume {
  readonly volume: Volume;
  readonly volumeState: VolumeState;
  readonly ensemble: Ensemble;
  readonly settings: Settings;
  readonly version: string | undefined;
}

interface Startup {
  readonly prerequisite: Prerequisite;
  /** Undefined if the server starts without a wait. */
  readonly progress: WaitProgress | undefined;
  readonly server: ServerOnVolume;
  readonly currentStart: CurrentStart;
}

export function findPrerequisite({ volumeState, ensemble, version }: ServerOnVolume): Prerequisite {
  const hasPeers = ensemble.members.length > 1;
  if (volumeState.content === 'data') return hasPeers ? 'consult-peers' : 'none';
  const supportsMarker = version === undefined || isAtLeast(version, '3.6.0');
  if (!supportsMarker) return 'none';
  return hasPeers ? 'consult-peers' : 'bootstrap-alone';
}

/** Returns the files to write, in order. The startup itself is added to the history only once the wait is over. */
export function planVolumeFiles(
  prerequisite: Prerequisite,
  progress: WaitProgress | undefined,
  server: ServerOnVolume,
  currentStart: CurrentStart,
): readonly PlannedFile[] {
  const startup = { prerequisite, progress, server, currentStart };
  if (progress === undefined) {
    const mustWait = prerequisite === 'consult-peers';
    return mustWait ? refreshRecoveryRequestIfAny(server) : planServerStart(startup);
  }
  switch (progress.kind) {
    case 'requested':
      return refreshRecoveryRequestIfAny(server, progress);
    case 'identity-updated':
      return [amendHistory(startup, { ensemble: renderIdentity(progress.identity) })];
    case 'superseded':
      return [
        amendHistory(startup, {
          supersededByServer: progress.peerId,
          supersededByEnsemble: progress.successor?.id,
          successorCreatedMs: progress.successor?.createdMs,
          isSuccessorDescendant:
            progress.successor && descendsFrom(progress.successor, server.volumeState.identity),
        }),
        ...planMarkerRemoval(server.volume, server.settings.values),
      ];
    case 'attaching':
      return planLostVolume(startup);
    case 'prepared':
      return planElectionFiles(startup);
    case 'bootstrapped':
    case 'joined':
    case 'voting-for-peer':
    case 'recovered':
      return planServerStart(startup);
  }
}

function planServerStart(startup: Startup): readonly PlannedFile[] {
  return [...planElectionFiles(startup), ...planStartupRecord(startup)];
}

function planLostVolume({ server, currentStart: { toolkit, time } }: Startup): readonly PlannedFile[] {
  const { values } = server.settings;
  const history = buildLostHistory({ id: server.ensemble.myId, zookeeper: null, toolkit, time }, 'dynamic');
  return [
    { path: historyPath(values.dataDir), text: renderHistory(history) },
    ...planMarkerRemoval(server.volume, values),
  ];
}

/**
 * Rewrites the operator's recovery request with the progress so far and the current voters. A request that was created by hand
 * has no voters yet. Recording them lets a later change of the voters cancel the request.
 */
function refreshRecoveryRequestIfAny(
  server: ServerOnVolume,
  progress?: RecoveryProgress,
): readonly PlannedFile[] {
  const { isRecoverySource, request, proposedIdentity } = server.volumeState;
  if (!isRecoverySource) return [];
  const text = renderRequest({
    ...request,
    voters: listVoters(server.ensemble),
    proposedIdentity: progress?.proposedIdentity ?? proposedIdentity,
    replacedEpoch: progress?.replacedEpoch ?? request?.replacedEpoch,
    authorizedVoters: progress?.authorizedVoters ?? request?.authorizedVoters,
  });
  return [{ path: markerPath(server.settings.values.dataLogDir), text }];
}

/**
 * Plans the marker and the epoch files, which determine whether the server votes, and in which epoch. They are written when
 * the server agrees to a bootstrap (`prepared`), and when it is about to start.
 */
function planElectionFiles(startup: Startup): readonly PlannedFile[] {
  const { volume, volumeState, settings } = startup.server;
  if (volumeState.content === 'data') return planEpochJump(startup);
  if (!votesWithoutData(startup)) return planMarkerRemoval(volume, settings.values);
  return [...planMarker(renderMarker(startup), volume, settings.values), ...planEpochJump(startup)];
}

/** True if an empty server needs the marker to vote. It needs none to join a serving ensemble, or before ZooKeeper 3.6. */
function votesWithoutData({ prerequisite, progress }: Startup): boolean {
  return prerequisite !== 'none' && progress?.kind !== 'joined';
}

/** A bootstrap marker records the agreement between the voters. `newVolumeMarker` only lets the server vote. */
function renderMarker({ prerequisite, progress, server }: Startup): string {
  const { preparedVoters = [], proposedIdentity } = server.volumeState;
  const agreedSoFar = { voters: listVoters(server.ensemble), preparedVoters, proposedIdentity };
  if (progress?.kind === 'prepared') return renderBootstrapMarker({ ...agreedSoFar, ...progress });
  // After a bootstrap with peers, the marker keeps the agreement, because this server may still crash before ZooKeeper starts.
  const isJointBootstrap = progress?.kind === 'bootstrapped' && prerequisite !== 'bootstrap-alone';
  return isJointBootstrap ? renderBootstrapMarker(agreedSoFar) : newVolumeMarker;
}

/**
 * Plans the marker, and first resets to 0 the epoch files that would keep an empty server from starting:
 * - Both files, if there are torn (incomplete) snapshots, which a power failure during a bootstrap leaves behind.
 * - Otherwise, each file that holds -1, which ZooKeeper writes when it runs with neither data nor the marker.
 */
export function planMarker(text: string, volume: Volume, dirs: DataDirs): readonly PlannedFile[] {
  const filesToReset = volume.tornSnapshots.length > 0 ? epochFiles : volume.epochFilesAtMinusOne;
  return [
    ...filesToReset.map((name) => ({ path: epochPath(dirs.dataDir, name), text: '0' })),
    { path: markerPath(dirs.dataLogDir), text },
  ];
}

/** Removes the marker of an earlier attempt, which would let an empty volume vote when it should only join. */
export function planMarkerRemoval({ marker }: Volume, { dataLogDir }: DataDirs): readonly PlannedFile[] {
  return marker === undefined ? [] : [{ path: markerPath(dataLogDir), text: '', isRemoved: true }];
}

/**
 * A recovered ensemble skips far ahead in epochs, so that it never reuses a zxid of the old ensemble for a different write.
 * A new leader takes the highest acceptedEpoch in its quorum plus one, so a server that enters such an ensemble raises that
 * file to the ensemble's starting epoch. Elections compare currentEpoch, which stays unchanged so that the newest data wins.
 */
function planEpochJump({ progress, server }: Startup): readonly PlannedFile[] {
  const { volume, volumeState, settings } = server;
  const identity = identityAfter(volumeState, progress);
  // Only a recovery sets `forkZxid`, the last zxid that the new ensemble inherits from the old one.
  const entersRecoveredEnsemble =
    identity?.forkZxid !== undefined && identity.id !== volumeState.identity?.id;
  if (!entersRecoveredEnsemble) return [];
  if ((volume.fingerprint.epoch?.value ?? 0) >= identity.epoch) return [];
  return [{ path: epochPath(settings.values.dataDir, 'acceptedEpoch'), text: String(identity.epoch) }];
}

/** Returns the ensemble identity that the server starts with: the one that the wait produced, or else the recorded one. */
export function identityAfter(
  state: VolumeState,
  progress: WaitProgress | undefined,
): EnsembleIdentity | undefined {
  return (progress && 'identity' in progress && progress.identity) || state.identity;
}

/** Adds this startup to the history. A separate log directory gets the volume's ID, which shows that the two are a pair. */
function planStartupRecord(startup: Startup): readonly PlannedFile[] {
  const { progress, server, currentStart } = startup;
  const { dataDir, dataLogDir } = server.settings.values;
  const { membership } = currentStart;
  const identity = identityAfter(server.volumeState, progress);
  const history: History = {
    ...historyWithStartup(startup),
    ...(membership && { membership }),
    ensemble: identity && renderIdentity(identity),
  };
  const historyFile = { path: historyPath(dataDir), text: renderHistory(history) };
  if (dataDir === dataLogDir) return [historyFile];
  return [{ path: logVolumeIdPath(dataLogDir), text: `${history.volumeId}\n` }, historyFile];
}

/** Changes fields of the history, and records this startup only if the volume has no history yet. */
function amendHistory(startup: Startup, changes: Partial<History>): PlannedFile {
  const { volumeState, settings } = startup.server;
  const history = volumeState.history ?? historyWithStartup(startup);
  return { path: historyPath(settings.values.dataDir), text: renderHistory({ ...history, ...changes }) };
}

/** Returns the history with this startup as the most recent one. */
function historyWithStartup(startup: Startup): History {
  const { volume, volumeState, ensemble } = startup.server;
  const { history, content } = volumeState;
  const thisStart = toRecordedStart(startup.currentStart, ensemble);
  if (!history) return buildFirstHistory(startup, thisStart);
  const volumeId = history.volumeId ?? startup.currentStart.newVolumeId;
  const continued = continueHistory(history, volumeId, { ...thisStart, before: volume.fingerprint });
  // A volume that has lost its data gets new data, and with it a new origin.
  return content === 'lost' ? { ...continued, origin: chooseOrigin(startup) } : continued;
}

function toRecordedStart(currentStart: CurrentStart, ensemble: Ensemble): RecordedStart {
  // The volume ID and the membership describe the whole volume, so they are not recorded per startup.
  const { newVolumeId: _id, membership: _mode, members = toMemberList(ensemble), ...details } = currentStart;
  return { members, id: ensemble.myId, ...details };
}

function buildFirstHistory(startup: Startup, thisStart: RecordedStart): History {
  const { volume, volumeState } = startup.server;
  const { lastServed: servedUnderOtherImage } = volumeState;
  return {
    volumeId: startup.currentStart.newVolumeId,
    origin: chooseOrigin(startup),
    first: thisStart,
    // The other image left no record of its startup. Only its members and server ID are known, so this startup supplies the rest.
    served: servedUnderOtherImage ? { ...thisStart, ...servedUnderOtherImage } : null,
    // The most recent startup, with the state of the volume just before it.
    started: { ...thisStart, before: volume.fingerprint },
  };
}

function chooseOrigin(startup: Startup): History['origin'] {
  if (hasData(startup.server.volume)) return 'adopted';
  // This empty server votes only so that a peer with data can be elected, and then copies that peer's data.
  if (startup.progress?.kind === 'voting-for-peer') return 'joined';
  return votesWithoutData(startup) ? 'bootstrapped' : 'joined';
}

function listVoters({ members }: Ensemble): readonly number[] {
  return members.filter(({ role }) => role === 'participant').map(({ id }) => id);
}
