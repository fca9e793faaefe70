// Selects the peers that a starting server queries, and the members that must reply before a new ensemble starts.
//
// The configured, stored and desired members differ after an ensemble with dynamic membership has been scaled.

import type { DesiredMembers } from '../server/desired-members.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { resolveHostname } from '../settings/hostname.ts';
import { memberForOrdinal } from '../settings/members.ts';
import { isForeign } from '../settings/ownership.ts';
import type { Member } from '../zookeeper/member.ts';
import { toListedServer, toMemberList } from '../zookeeper/member-list.ts';
import { toQuorumConfig, without } from '../zookeeper/quorum.ts';

/** What the server knows about its members apart from its settings. */
export interface MemberFacts {
  /** Undefined if the volume has no stored list. */
  readonly stored: readonly Member[] | undefined;
  /** True while the server waits for its peers or checks a resync. False for the quick survey of an ordinary restart. */
  readonly isFullSurvey: boolean;
  /** Looked up only for a full survey. */
  readonly desired: DesiredMembers | undefined;
  /** The servers in ZK_JOIN_SERVERS, for as long as that setting applies. */
  readonly joinServers: readonly Member[];
  readonly holdsRestoredBackup: boolean;
  readonly wasSoleVoter: boolean;
  /** True if none of the addresses that the server last served with is still configured. */
  readonly isCopiedOrRenamed: boolean;
}

/** Returns the peers to query, in the order of their IDs. A member whose address is unknown is omitted. */
export function selectPeers(server: MemberServer, facts: MemberFacts): readonly Member[] {
  const foreign = selectForeignMembers(server, facts);
  // The first address found is used. A foreign member comes first, because the settings would map its ID to a local pod.
  const findMember = (id: number): Member | undefined =>
    foreign.find((member) => member.id === id) ??
    findConfiguredMember(server, id) ??
    selectStoredAddresses(facts).find((member) => member.id === id);
  return listPeerIds(server, facts, toIds(foreign)).flatMap((id) => findMember(id) ?? []);
}

function listPeerIds(
  server: MemberServer,
  facts: MemberFacts,
  foreignIds: readonly number[],
): readonly number[] {
  const { mode, ensemble } = server;
  // A stored ID counts even if its stored address must not be queried, because the settings may supply another address.
  const storedIds = mode === 'static' ? [] : toIds(facts.stored ?? []);
  const knownIds = [
    ...foreignIds,
    ...findRequiredIds(server, facts),
    ...toIds(ensemble.members),
    ...storedIds,
  ];
  const ownDeploymentIds = without(knownIds, foreignIds);
  const guessedIds = searchesForUnknownMembers(server, facts) ? guessPodIds(server, ownDeploymentIds) : [];
  return [...new Set([...knownIds, ...guessedIds])]
    .filter((id) => id !== ensemble.myId)
    .toSorted((a, b) => a - b);
}

/** Returns the known servers of another deployment. Their addresses do not follow from their IDs. */
export function selectForeignMembers(
  { host, settings, ensemble }: MemberServer,
  facts: MemberFacts,
): readonly Member[] {
  const deployment = { names: resolveHostname(host, settings), settings };
  const stored = selectStoredAddresses(facts).filter(
    (member) => !toIds(ensemble.members).includes(member.id) && isForeign(deployment, toListedServer(member)),
  );
  // If both lists have an ID, the address in ZK_JOIN_SERVERS takes precedence.
  return [...new Map([...stored, ...facts.joinServers].map((member) => [member.id, member])).values()];
}

/** A copied or renamed volume stores the addresses of the original ensemble, which must not be queried. */
export function selectStoredAddresses({ stored = [], isCopiedOrRenamed }: MemberFacts): readonly Member[] {
  return isCopiedOrRenamed ? [] : stored;
}

/**
 * Returns the members that must reply before a bootstrap, a recovery or a restore starts a new ensemble, because a silent
 * member may have data that the new ensemble would lose. Any other queried peer is assumed not to exist if it is silent.
 */
export function findRequiredIds(
  { mode, ensemble, volumeState }: MemberServer,
  { stored, desired, holdsRestoredBackup }: MemberFacts,
): readonly number[] {
  if (mode !== 'dynamic') {
    const { voters } = toQuorumConfig(toMemberList(ensemble), ensemble.myId);
    // A bootstrap waits for the observers too. A recovery or restore from this volume waits only for the voters.
    return volumeState.isRecoverySource ? voters : toIds(ensemble.members);
  }
  const currentIds = toIds(stored ?? ensemble.members);
  // The desired members are unavailable before the lookup, or if there is no StatefulSet with a known, nonzero size.
  if (desired?.kind !== 'members') return currentIds;
  // Suppose that the settings name five members, but the StatefulSet has three pods. A restore waits only for those three,
  // because the backup replaces the data of the other two anyway.
  if (holdsRestoredBackup && stored === undefined) return toIds(desired.members);
  return [...currentIds, ...toIds(desired.members)];
}

/**
 * A dynamic ensemble may have grown since this volume last served, so a full survey also tries the next pod names. A
 * sole voter tries them at every startup: it is a quorum by itself, and would otherwise serve stale data without noticing.
 */
function searchesForUnknownMembers({ mode }: Server, { isFullSurvey, wasSoleVoter }: MemberFacts): boolean {
  return mode === 'dynamic' && (isFullSurvey || wasSoleVoter);
}

// These limits are a heuristic. The search need not reach every pod, because any serving member reports the whole list.
const podsBeyondKnownMembers = 2;
const minGuessedPods = 5;

/** Returns the server IDs of the StatefulSet's first pods, whether or not those pods exist. */
function guessPodIds({ settings: { values } }: Server, knownIds: readonly number[]): readonly number[] {
  const firstId = values.ordinalStart + values.idOffset;
  const knownPods = Math.max(...knownIds) - firstId + 1;
  const length = Math.max(knownPods + podsBeyondKnownMembers, minGuessedPods);
  return Array.from({ length }, (_, index) => firstId + index);
}

/** Finds a member in the settings. In a StatefulSet, any ID maps to a pod name, even if there is no such replica. */
function findConfiguredMember({ host, settings, ensemble }: MemberServer, id: number): Member | undefined {
  const listed = ensemble.members.find((member) => member.id === id);
  if (listed) return listed;
  const hostname = resolveHostname(host, settings);
  const namesFollowOrdinals = settings.values.members === undefined && hostname.ordinal !== undefined;
  if (!namesFollowOrdinals) return undefined;
  // The pod is not in the configured list, so it has no vote there. Only its address is needed.
  return memberForOrdinal(hostname, id - settings.values.idOffset, 'observer', settings);
}

export function toIds(members: readonly { readonly id: number }[]): readonly number[] {
  return members.map(({ id }) => id);
}
