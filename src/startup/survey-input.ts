// Builds the input for a survey: the peers' addresses, and the `LocalState` that the peers receive and the decision rules
// evaluate. decision/state.ts documents its fields.

import type { Problem } from '../base/problem.ts';
import { findKeyOrFlag, findProperty } from '../config/jvm/flags.ts';
import type { DesiredMembers } from '../server/desired-members.ts';
import { bootstrapSizeTooLarge, waitingForMembers } from '../server/membership-problems.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { findListedLine } from '../settings/members.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import { findDisjointAddresses, isUnlistedButKeepsHostName } from '../volume/checks/rules/other-ensemble.ts';
import { findSourceServers } from '../volume/checks/rules/source.ts';
import { parseDynamicConfig } from '../volume/membership/format.ts';
import { isRestoreOverdue } from '../volume/records/expiry.ts';
import { isJustRestored } from '../volume/records/history.ts';
import { isSeparateAddress } from '../zookeeper/address.ts';
import type { Member } from '../zookeeper/member.ts';
import {
  indexById,
  listHosts,
  type MemberList,
  toListedServer,
  toMemberList,
  toMembers,
} from '../zookeeper/member-list.ts';
import { type QuorumConfig, toQuorumConfig } from '../zookeeper/quorum.ts';
import { findSeparateClientAddress } from '../zookeeper/server-line.ts';
import { isAtLeast } from '../zookeeper/version.ts';
import type { LocalState } from './decision/state.ts';
import type { QuorumPortFallback } from './peers/addresses.ts';
import type { SurveyInput } from './peers/survey-once.ts';
import {
  findRequiredIds,
  type MemberFacts,
  selectForeignMembers,
  selectPeers,
  selectStoredAddresses,
  toIds,
} from './select-peers.ts';

/** @param desired the StatefulSet's replicas; undefined for a quick survey, which does not query the API server */
export function buildSurveyInput(server: MemberServer, desired?: DesiredMembers): SurveyInput {
  const lists = findVolumeLists(server);
  const facts = collectMemberFacts(server, lists, desired);
  const otherMembers = selectPeers(server, facts);
  const self: LocalState = {
    ...describeVolume(server),
    content: classifyContent(server, desired),
    ...describeMemberLists(server, lists),
    ...describeLineParser(server),
    hasNewAddresses: server.volumeState.content === 'data' && facts.isCopiedOrRenamed,
    startsWithoutQuorum: !server.settings.values.waitForQuorum || hasReadOnlyMode(server),
    queriedIds: toIds(otherMembers),
    requiredIds: findRequiredIds(server, facts),
    // `none` means that there is no replica count to query, as outside Kubernetes, so no answer is outstanding.
    knowsDesiredMembers: server.mode !== 'dynamic' || desired?.kind === 'members' || desired?.kind === 'none',
    foreignIds: findForeignIds(server, lists, facts),
    hasSource: facts.joinServers.length > 0,
    hosts: listKnownHosts(lists, [
      ...(server.settings.values.joinServers ?? []),
      ...server.ensemble.members,
      ...otherMembers,
    ]),
  };
  return {
    self,
    otherMembers,
    storedMembers: selectStoredAddresses(facts),
    members: toMemberList(server.ensemble),
    lastMembers: lists.lastServed,
    clientPort: server.settings.values.clientPort,
    quorumPortFallback: chooseQuorumPortFallback(server),
    notes: server.mode === 'dynamic' && desired ? explainWait(server, self, desired, otherMembers) : [],
  };
}

/** The member lists that the volume records. */
interface VolumeLists {
  /** The list that the server last served with. If there is a stored list, it is that one. */
  readonly lastServed: MemberList | undefined;
  /** This volume's copy of the committed list. The ensemble may have committed later versions since. */
  readonly storedList?: MemberList;
  /** The list of an interrupted reconfiguration, if it is newer than `storedList`. */
  readonly pending?: MemberList | undefined;
}

function findVolumeLists({ dynamicConfig, volumeState }: Server): VolumeLists {
  const { storedList, pendingList, pendingListCopy, isPendingListDiscarded } = dynamicConfig;
  // `hasStoredList` stays true if the list's file is lost. `storedList` is then undefined.
  if (!volumeState.hasStoredList || storedList === undefined)
    return { lastServed: volumeState.lastServed?.members };
  // ZooKeeper deletes the file with the pending list at startup, so the toolkit keeps a copy.
  const proposed = parseDynamicConfig(pendingList || pendingListCopy || '');
  const isPending = !isPendingListDiscarded && proposed.version > storedList.version;
  return { lastServed: storedList, storedList, pending: isPending ? proposed : undefined };
}

function collectMemberFacts(
  server: MemberServer,
  lists: VolumeLists,
  desired: DesiredMembers | undefined,
): MemberFacts {
  const { ensemble, settings, volumeState } = server;
  const { lastServed, storedList, pending } = lists;
  const isCopiedOrRenamed = detectCopyOrRename(server, lists);
  // A copy's stored list may still name the original's source ensemble, which would make ZK_JOIN_SERVERS apply to the copy.
  const ignoresJoinServers = storedList !== undefined && isCopiedOrRenamed;
  return {
    stored: storedList && toMembers([...storedList.servers.values(), ...(pending?.servers.values() ?? [])]),
    isFullSurvey: desired !== undefined,
    desired,
    joinServers: ignoresJoinServers ? [] : findSourceServers(settings, volumeState, storedList?.servers),
    holdsRestoredBackup: holdsRestoredBackup(server),
    wasSoleVoter: lastServed !== undefined && toQuorumConfig(lastServed, ensemble.myId).voters.length === 1,
    isCopiedOrRenamed,
  };
}

/** If the last served list shares no address with the settings, the volume was copied or the servers were renamed. */
function detectCopyOrRename(
  { ensemble, volumeState }: MemberServer,
  { lastServed, storedList }: VolumeLists,
): boolean {
  // A move is the exception: the stored list may name only the other deployment, but this server keeps its host name.
  if (storedList && isUnlistedButKeepsHostName(storedList.servers, volumeState, ensemble)) return false;
  return findDisjointAddresses(lastServed?.servers, ensemble) !== undefined;
}

/** Returns the IDs of another deployment's servers if they hold all the votes, as during a move. Otherwise undefined. */
function findForeignIds(
  server: MemberServer,
  { storedList }: VolumeLists,
  facts: MemberFacts,
): readonly number[] | undefined {
  const ids = toIds(selectForeignMembers(server, facts));
  if (ids.length === 0) return undefined;
  // Without a stored list, the voters are unknown, so the foreign members are assumed to hold all the votes.
  if (storedList === undefined) return ids;
  const { voters } = toQuorumConfig(storedList, server.ensemble.myId);
  return voters.every((id) => ids.includes(id)) ? ids : undefined;
}

function describeVolume(server: MemberServer) {
  const { volumeState: state } = server;
  const { history, request, preparedVoters } = state;
  const hasAgreedToBootstrap = preparedVoters !== undefined;
  const usesServedRecord = server.settings.values.servedRecord !== undefined;
  return {
    id: server.ensemble.myId,
    isPrepared: hasAgreedToBootstrap,
    preparedVoters: preparedVoters ?? [],
    membershipMode: server.mode,
    modes: server.modes,
    hasStoredList: state.hasStoredList,
    hasOnlyInitialSnapshot: state.hasOnlyInitialSnapshot,
    // An empty server that starts in order to vote for a peer records the origin `joined`, and has no writes yet.
    isVotingForPeer: state.hasOnlyInitialSnapshot && history?.origin === 'joined',
    identity: state.identity,
    proposedIdentity: state.proposedIdentity,
    epoch: server.volume.fingerprint.epoch?.value || 0,
    startedMs: history && Date.parse(history.started.time),
    isRecoverySource: state.isRecoverySource,
    holdsRestoredBackup: holdsRestoredBackup(server),
    isRestoreFromSet: server.settings.values.restoreFrom !== undefined,
    // peers/wait.ts clears this later, if it reads the record and finds that a bootstrap is allowed.
    mayHaveServed: usesServedRecord && !acceptsDataLoss(server),
    isRestoreOverdue: isRestoreOverdue(server),
    discardsNewer: request?.discardsNewer,
    declaredLostIds: request?.lost,
    // The empty servers that may vote in the recovery's election: [] if none is chosen yet, undefined without a request.
    authorizedVoters: request && (request.authorizedVoters ?? []),
    replacedEnsembleId: request?.replaces,
    replacedEpoch: request?.replacedEpoch,
  } satisfies Partial<LocalState>;
}

function holdsRestoredBackup({ volumeState: { isRecoverySource, history } }: Server): boolean {
  return isRecoverySource && history !== undefined && isJustRestored(history);
}

/**
 * A volume without data is either `empty`, which allows a bootstrap, or `lost`, which forbids it. Unless ZK_JOIN_SERVERS is set:
 * - ZK_ENSEMBLE_STATE=existing turns `empty` into `lost`, except where ZK_RESTORE_FROM overrides it.
 * - ZK_ENSEMBLE_STATE=new turns `lost` into `empty`, but only for a single server.
 */
function classifyContent(server: MemberServer, desired: DesiredMembers | undefined): LocalState['content'] {
  const {
    volumeState: { content },
    settings,
  } = server;
  if (content === 'data' || settings.values.joinServers) return content;
  const { ensembleState, restoreFrom } = settings.values;
  // ZK_RESTORE_FROM needs an `empty` volume, so it overrides `existing`.
  const mayRestore = restoreFrom !== undefined && areMembersCertain(server, desired);
  if (ensembleState === 'existing' && !mayRestore) return 'lost';
  return acceptsDataLoss(server) ? 'empty' : content;
}

/** ZK_ENSEMBLE_STATE=new applies only to a single server, because peers may still have the data that this volume lost. */
function acceptsDataLoss({ settings, ensemble }: MemberServer): boolean {
  return settings.values.ensembleState === 'new' && ensemble.members.length === 1;
}

/**
 * Invariant: ZK_RESTORE_FROM overrides `existing` only if no member can be unknown to this server. A dynamic ensemble may
 * have grown beyond the list in the settings, and its added members may be serving behind a network partition.
 */
function areMembersCertain({ mode }: Server, desired: DesiredMembers | undefined): boolean {
  return mode === 'static' || (desired?.kind === 'members' && !desired.isConfiguredList);
}

function describeMemberLists(server: MemberServer, { lastServed, storedList, pending }: VolumeLists) {
  const { ensemble } = server;
  const quorumOf = (list: MemberList | undefined) => list && toQuorumConfig(list, ensemble.myId);
  return {
    configuredList: toQuorumConfig(toMemberList(ensemble), ensemble.myId),
    lastServedList: quorumOf(lastServed),
    keptVersion: server.mode === 'kept' ? storedList?.version : undefined,
    pendingList: quorumOf(pending),
    memberStatus: findMemberStatus(server, quorumOf(storedList), quorumOf(pending)),
  } satisfies Partial<LocalState>;
}

function findMemberStatus(
  { ensemble: { myId, members, isJoining: isAddedPod }, volumeState, settings }: MemberServer,
  storedList: QuorumConfig | undefined,
  pending: QuorumConfig | undefined,
): LocalState['memberStatus'] {
  if (storedList === undefined) {
    const isAttaching = findSourceServers(settings, volumeState, undefined).length > 0;
    // The volume records that it has a stored list, yet there is none, so the list's file was lost.
    const hasLostStoredList = volumeState.hasStoredList;
    const needsListFromPeer = isAddedPod || isAttaching || hasLostStoredList;
    return needsListFromPeer ? 'needs-list-from-peer' : 'in-configured-list';
  }
  if (storedList.voters.includes(myId) || pending?.voters.includes(myId)) return 'in-stored-list';
  // A stored observer counts as listed only if it is meant to stay an observer. An added pod is awaiting promotion.
  const staysObserver = !isAddedPod && members.some(({ id, role }) => id === myId && role === 'observer');
  return staysObserver && storedList.observers.includes(myId) ? 'in-stored-list' : 'outside-stored-list';
}

/** Describes which forms of a `server.N` line this ZooKeeper cannot parse. */
function describeLineParser({ version, settings, allJvmFlags }: Server) {
  const multiAddress = findKeyOrFlag(settings, allJvmFlags, 'multiAddress.enabled');
  return {
    rejectsSecurePortInLine: version !== undefined && !isAtLeast(version, '3.10.0'),
    rejectsSeveralAddresses: multiAddress?.value.toLowerCase() !== 'true',
  } satisfies Partial<LocalState>;
}

/** In read-only mode, ZooKeeper serves reads without a quorum. */
function hasReadOnlyMode({ allJvmFlags }: Server): boolean {
  return findProperty(allJvmFlags, 'readonlymode.enabled')?.flag.toLowerCase().endsWith('=true') ?? false;
}

/** Lists one host per server ID. A current address replaces the address that the member last served with. */
function listKnownHosts({ lastServed }: VolumeLists, currentMembers: readonly Member[]): readonly string[] {
  return listHosts(
    indexById([...(lastServed?.servers.values() ?? []), ...currentMembers.map(toListedServer)]),
  );
}

/**
 * A query may have to check a peer's quorum ports, if an explicit member list omits its client port, or if that port is bound
 * to another address than the peer's host. That suffices only for static membership: the other modes need the peers' member
 * list, which only a client port reports.
 */
function chooseQuorumPortFallback(server: MemberServer): QuorumPortFallback | undefined {
  if (server.mode !== 'static') return undefined;
  const isForAllMembers = hasSeparateClientAddresses(server);
  const isNeeded = isForAllMembers || server.settings.values.members !== undefined;
  return isNeeded ? buildQuorumPortFallback(server, isForAllMembers) : undefined;
}

/** A peer's own settings are unknown, so it is assumed to bind a separate address if this server does. */
function hasSeparateClientAddresses({ settings, ensemble }: MemberServer): boolean {
  return ensemble.members.some(({ id, host }) => {
    if (id === ensemble.myId && isSeparateAddress(settings.values.clientPortAddress, host)) return true;
    const line = findListedLine(settings, id);
    return line !== undefined && findSeparateClientAddress(line) !== undefined;
  });
}

export function buildQuorumPortFallback(
  { settings, ensemble }: MemberServer,
  isForAllMembers: boolean,
): QuorumPortFallback | undefined {
  const localEntry = ensemble.members.find(({ id }) => id === ensemble.myId);
  return (
    localEntry && { localEntry, isForAllMembers, listensOnAllAddresses: settings.values.quorumListenOnAllIPs }
  );
}

/** Returns the notes that are logged while a server with dynamic membership waits. */
function explainWait(
  { settings, volumeState }: Server,
  self: LocalState,
  desired: DesiredMembers,
  otherMembers: readonly Member[],
): readonly Problem[] {
  // These notes concern this deployment's members. During a move, the server waits for the other deployment instead.
  if (self.foreignIds) return [];
  // This note advises starting the other servers or, if there are none, restoring a backup.
  const membersNote = waitingForMembers(desired, otherMembers);
  // While the replica count is unknown, the note also reports why.
  if (!self.knowsDesiredMembers) return [membersNote];
  // `classifyContent` reports an empty volume as lost if ZK_ENSEMBLE_STATE=existing takes precedence over ZK_RESTORE_FROM.
  const isRestoreWithheld =
    self.isRestoreFromSet && volumeState.content === 'empty' && self.content === 'lost';
  if (isRestoreWithheld) return [restoreFromWithheld(settings)];
  const isSoleMember = self.requiredIds.every((id) => id === self.id);
  const hasLostOnlyCopy = isSoleMember && self.content === 'lost';
  const needsMemberList = self.memberStatus === 'needs-list-from-peer' && !self.isRecoverySource;
  if (hasLostOnlyCopy || needsMemberList) return [membersNote];
  if (desired.kind !== 'members' || self.content !== 'empty') return [];
  // A bootstrap needs every configured member, so it cannot happen while the StatefulSet has fewer pods.
  const size = self.configuredList.voters.length + self.configuredList.observers.length;
  const replicas = desired.members.length;
  return replicas < size ? [bootstrapSizeTooLarge(displayName(settings, 'replicas'), size, replicas)] : [];
}

function restoreFromWithheld(settings: Settings): Problem {
  const subject = displayName(settings, 'restoreFrom');
  const ensembleState = displayName(settings, 'ensembleState');
  return {
    id: 'restore-from-withheld',
    severity: 'note',
    subject,
    message: `${subject} is not restored, because ${ensembleState} is existing and the ensemble may have members that this server does not know`,
    fix: `start the other members, or reconnect this server to them; to restore on purpose, which gives up the writes that are not in the backup, verify that no member still has data, and restart every member with ${ensembleState}=auto`,
  };
}
