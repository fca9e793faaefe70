// Describes a server that has not started ZooKeeper yet. `WaitingPeer` is what such a server reports to the other members,
// and `LocalState` is what the deciding server knows about itself.

import type { ModeChoices } from '../../server/mode.ts';
import type { DataProvenance, EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import { isSameQuorum, type QuorumConfig, without } from '../../zookeeper/quorum.ts';

export interface WaitingPeer extends VolumeReport, MemberLists, BootstrapProgress, RecoveryProgress {
  readonly id: number;
  /** The identity of the ensemble that the server is about to create, by a bootstrap or a recovery. */
  readonly proposedIdentity?: EnsembleIdentity | undefined;
  /** True if the server has decided to start ZooKeeper and vote. */
  readonly isStarting?: boolean | undefined;
}

interface VolumeReport extends DataProvenance {
  /**
   * - `data`: the volume has ZooKeeper's data files.
   * - `lost`: it has none, but the ensemble is known to exist, for example because an epoch file is left.
   * - `empty`: it has none, and no sign of an ensemble. Only such a volume may help to bootstrap one.
   */
  readonly content: 'data' | 'lost' | 'empty';
  /** The ID of a peer whose data has made this volume obsolete. Startup then rejects this volume. */
  readonly supersededByPeer?: number | undefined;
}

interface MemberLists {
  readonly membershipMode: MembershipMode;
  /** The member list in the settings, as opposed to a list that ZooKeeper has stored on the volume. */
  readonly configuredList: QuorumConfig;
  /** The member list that the server last served with, if that is known. */
  readonly lastServedList: QuorumConfig | undefined;
  /** True if ZooKeeper maintains a member list on the volume, as with dynamic membership. That list is `lastServedList`. */
  readonly hasStoredList?: boolean | undefined;
  /** The version of the stored list in `kept` mode. */
  readonly keptVersion?: bigint | undefined;
}

/** See bootstrap.ts. */
interface BootstrapProgress {
  /** True if the server has durably agreed to bootstrap a new ensemble with `configuredList`. */
  readonly isPrepared: boolean;
  /** The other voters that the server knows to have agreed too. */
  readonly preparedVoters: readonly number[];
  /** True while the served record may forbid a bootstrap: the record is unread, or suggests that an ensemble has served. */
  readonly mayHaveServed?: boolean | undefined;
}

/** See recovery.ts. */
interface RecoveryProgress {
  /** True if an operator requested that the ensemble continue from the data on this volume, by a recovery or a restore. */
  readonly isRecoverySource: boolean;
  /** `--discard-newer`: the recovery proceeds even if another volume has newer data. */
  readonly discardsNewer?: boolean | undefined;
  /** `--lost`: the members that the recovery does not wait for. */
  readonly declaredLostIds?: readonly number[] | undefined;
  /** The empty servers that may vote in a static recovery. */
  readonly authorizedVoters?: readonly number[] | undefined;
  /** True if the data is a restored backup that has not been served yet. */
  readonly holdsRestoredBackup?: boolean | undefined;
  /** `--replace-ensemble`: the ID of the ensemble that the restored backup replaces. */
  readonly replacedEnsembleId?: string | undefined;
  /** The accepted restore discards the replaced ensemble's writes up to and including this epoch; see restore.ts. */
  readonly replacedEpoch?: number | undefined;
}

/** This server is a waiting peer to the other members, so it knows everything that it reports to them, and more. */
export interface LocalState extends WaitingPeer, KnownPeers {
  /** The modes that the server may switch to, depending on its peers. */
  readonly modes: ModeChoices;
  /**
   * - `in-stored-list`: the volume has a stored list, in which this server is a member.
   * - `outside-stored-list`: it has one, but this server was removed or is awaiting promotion.
   * - `in-configured-list`: it has none, so the list in the settings applies.
   * - `needs-list-from-peer`: it has none, and must copy one, because the server is added, is attaching, or has lost its list.
   */
  readonly memberStatus:
    | 'in-stored-list'
    | 'outside-stored-list'
    | 'in-configured-list'
    | 'needs-list-from-peer';
  /** The member list of an interrupted reconfiguration, which the ensemble may or may not have committed. */
  readonly pendingList?: QuorumConfig | undefined;
  /** True if none of the addresses that the server last served with is still configured. */
  readonly hasNewAddresses?: boolean | undefined;
  /** True if ZooKeeper has run on the volume, but has never logged a write. */
  readonly hasOnlyInitialSnapshot?: boolean | undefined;
  /** True if the server last started empty in order to vote for a peer, and has not received a write since. */
  readonly isVotingForPeer?: boolean | undefined;
  /** True if ZK_RESTORE_FROM names a backup to restore instead of bootstrapping. */
  readonly isRestoreFromSet?: boolean | undefined;
  /** True after `zk-member record --start-over` on this server. */
  readonly isStartingOver?: boolean | undefined;
  /** True if the data is a restored backup, and the deadline of that restore has passed. */
  readonly isRestoreOverdue?: boolean | undefined;
  /** True if this ZooKeeper release cannot parse a server line that has a TLS client port. */
  readonly rejectsSecurePortInLine?: boolean | undefined;
  /** True if ZooKeeper, as configured here, cannot parse a server line that has several addresses. */
  readonly rejectsSeveralAddresses?: boolean | undefined;
  /** True if the server need not see a quorum of its ensemble before it starts; see own-quorum.ts. */
  readonly startsWithoutQuorum?: boolean | undefined;
}

interface KnownPeers {
  /** Every peer that this server queries, including pods that may not exist. */
  readonly queriedIds: readonly number[];
  /** The servers that must reply before a new ensemble starts. The other queried peers may not exist. */
  readonly requiredIds: readonly number[];
  /** False while the Kubernetes API server does not report the number of replicas. */
  readonly knowsDesiredMembers: boolean;
  /** The IDs of the foreign members. Defined only if they hold all the votes, as during a move; see without-vote.ts. */
  readonly foreignIds?: readonly number[] | undefined;
  /** True while ZK_JOIN_SERVERS, which names the source ensemble of a move, applies to this volume. */
  readonly hasSource?: boolean | undefined;
  /** The hosts of all known members. */
  readonly hosts: readonly string[];
}

/** Returns the other voters and observers in a server's configured member list. */
export function configuredPeerIds({ id, configuredList }: WaitingPeer): readonly number[] {
  return without([...configuredList.voters, ...configuredList.observers], [id]);
}

export function otherVoterIds({ id, configuredList }: WaitingPeer): readonly number[] {
  return without(configuredList.voters, [id]);
}

export function lastServedOrConfiguredList(server: WaitingPeer): QuorumConfig {
  return server.lastServedList ?? server.configuredList;
}

/** True if the configured voters, groups or weights are known to differ from those that the server last served with. */
export function hasListChanged(server: WaitingPeer): boolean {
  return !isSameQuorum(lastServedOrConfiguredList(server), server.configuredList);
}

export function hasWrites({ content, hasOnlyInitialSnapshot }: LocalState): boolean {
  return content === 'data' && !hasOnlyInitialSnapshot;
}

/** True for an ordinary restart: the server has its data, is in the member list, and has no recovery request. */
export function isIntactMember(self: LocalState): boolean {
  return self.content === 'data' && isListedMember(self) && !self.isRecoverySource;
}

export function isListedMember({ memberStatus }: LocalState): boolean {
  return memberStatus === 'in-stored-list' || memberStatus === 'in-configured-list';
}

/** True during a move, while the server copies a source ensemble that still has all the votes. */
export function isAttached({ hasSource, foreignIds }: LocalState): boolean {
  return hasSource === true && foreignIds !== undefined;
}

/** True if the server has committed to a recovery or restore from its volume. */
export function hasAcceptedRecovery({ isRecoverySource, proposedIdentity }: WaitingPeer): boolean {
  return isRecoverySource && proposedIdentity !== undefined;
}

/**
 * True if the volume's data was last written by a standalone server. Such writes get no epoch of their own, so ZooKeeper
 * cannot distinguish them from an ensemble's writes with the same zxids. A sole voter with a stored list is not
 * standalone: it leads an ensemble of one.
 */
export function wasStandalone({ content, lastServedList, hasStoredList }: WaitingPeer): boolean {
  return content === 'data' && !hasStoredList && lastServedList?.voters.length === 1;
}
