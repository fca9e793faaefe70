// Collects what zk-member status shows. The current members are those that the ensemble has now. The desired members
// are those that the StatefulSet's replicas or ZK_SERVERS call for.

import type { MemberServer } from '../../../server/server.ts';
import { hasOnlyForeignVoters } from '../../../settings/ownership.ts';
import { readDynamicConfig } from '../../../volume/membership/files.ts';
import { listMembers, type MemberIdAndRole, toDynamicServer } from '../../../volume/membership/format.ts';
import { indexById, listVoters, type MemberList, type Servers } from '../../../zookeeper/member-list.ts';
import { electionProbeMs, probePeerPort } from '../../../zookeeper/peer-ports.ts';
import { configuredQuorum, hasQuorum, toQuorumConfig } from '../../../zookeeper/quorum.ts';
import type { ServerLine } from '../../../zookeeper/server-line.ts';
import { isDnsFailure } from '../../../zookeeper/status.ts';
import { resolveDesiredMembers } from '../desired.ts';
import { explainMissingSync } from '../foreign-voters.ts';
import type { LocalMember } from '../local-member.ts';
import { findMissingMembers, planStep } from '../plan.ts';
import {
  findReadyMembers,
  parseSrvrReply,
  queryLocalServing,
  queryMember,
  queryNewestConfiguration,
  queryReports,
} from '../query.ts';
import { explainStaticVoter } from '../server-report.ts';
import { type QueriedMember, reportVolume, type VolumeReport } from './volume.ts';

export interface StatusReport extends VolumeReport {
  readonly myId: number;
  readonly isPod: boolean;
  readonly membershipMode: 'static' | 'dynamic';
  /** Whether the local server is serving. */
  readonly isServing: boolean;
  /**
   * `server` if a running server reported the current members or is standalone. `volume` if they come from the stored list or,
   * when there is none, from the settings.
   */
  readonly source: 'server' | 'volume';
  /** The version of ZooKeeper's member list. Undefined if the members come from the settings. */
  readonly version: bigint | undefined;
  /** The current and the desired members, by ascending ID. */
  readonly members: readonly MemberReport[];
  /** True if any member is serving, which a member does only as part of a quorum. */
  readonly hasQuorum: boolean;
  /** True if the members that cannot be queried are enough for a quorum. */
  readonly mayHaveQuorum: boolean;
  /** Why the desired members could not be determined. Undefined if they are known. */
  readonly desiredMembersError: string | undefined;
  /** Whether the current members are the desired members. Undefined if the desired members are unknown. */
  readonly isSettled: boolean | undefined;
  /** True if another deployment has all votes: on the new servers before a cut-over, and on the old servers after it. */
  readonly hasOnlyForeignVoters: boolean;
  /** If this server is serving, why the next change is blocked. Otherwise, why it cannot sync during a move. */
  readonly obstacle: string | undefined;
  /** Undefined if no change is needed or possible. */
  readonly nextChange: MembershipChange | undefined;
}

export interface MemberReport extends QueriedMember {
  /** The member's server line. Undefined if it is not a member yet. */
  readonly line: string | undefined;
  readonly isMember: boolean;
  readonly isDesired: boolean;
  /** True if the member's state is unknown, because DNS gave no answer. */
  readonly isUnresolved: boolean;
  /** True if the member's state is unknown, because it is running but its client port gave no answer. */
  readonly isUnqueried?: boolean;
}

/** The IDs of the servers that one reconfiguration adds and removes. */
export interface MembershipChange {
  readonly join: readonly number[];
  readonly leave: readonly number[];
}

export async function buildReport(local: LocalMember, server: MemberServer): Promise<StatusReport> {
  const serving = await queryLocalServing(local);
  // The current members come from the running servers if possible, else from the volume, else from the settings.
  const liveList = serving ? await queryNewestConfiguration(local) : undefined;
  const list = liveList ?? readDynamicConfig(server.settings.values.dataDir).storedList;
  const current = list?.servers ?? listStaticServers(server);

  const resolved = await resolveDesiredMembers(local, current);
  const desired = resolved.kind === 'known' ? resolved.members : undefined;
  const members = await reportMembers(local, current, desired);
  const canPlanChange = serving && list && desired;
  const change = canPlanChange ? await planNextChange(local, list, desired, serving.epoch) : undefined;
  // A voter with static membership would ignore the change, and so blocks it.
  const changeObstacle = change && explainStaticVoter(await queryReports(local, listVoters(current)));
  // Without settings, as in a shell next to zk-local, there is no deployment that the voters could be foreign to.
  const isConfigured = server.settings.origins.replicas?.source !== 'default';
  const quorum = list ? toQuorumConfig(list, local.myId) : configuredQuorum(server.ensemble);
  const unqueriedIds = members.filter(({ isUnqueried }) => isUnqueried).map(({ id }) => id);
  return {
    myId: local.myId,
    isPod: server.host.isPod,
    membershipMode: server.mode === 'dynamic' ? 'dynamic' : 'static',
    isServing: serving !== undefined,
    source: liveList || serving?.mode === 'standalone' ? 'server' : 'volume',
    version: list?.version,
    members,
    hasQuorum: serving !== undefined || members.some((member) => member.serving),
    mayHaveQuorum: hasQuorum(quorum, unqueriedIds),
    desiredMembersError: resolved.kind === 'unknown' ? resolved.why : undefined,
    isSettled: desired ? isSettled(current, desired) : undefined,
    hasOnlyForeignVoters: isConfigured && hasOnlyForeignVoters(local.instance, current),
    obstacle: serving ? changeObstacle : await explainMissingSync(local, current),
    nextChange: changeObstacle ? undefined : change,
    ...(await reportVolume(local, members)),
  };
}

/**
 * Returns the members in the settings, for a static server that does not report any. With dynamic membership the result
 * is empty, because the settings then name the desired members and not the current members.
 */
function listStaticServers({ mode, ensemble, settings }: MemberServer): Servers {
  const members = mode === 'dynamic' ? [] : ensemble.members;
  return indexById(members.map((member) => toDynamicServer(member, settings.values)));
}

/** Queries every current or desired member. If the desired members are unknown, all current members count as desired. */
function reportMembers(
  local: LocalMember,
  current: Servers,
  desired: readonly MemberIdAndRole[] = listMembers(current),
): Promise<readonly MemberReport[]> {
  const toBeAdded = desired.filter(({ id }) => !current.has(id));
  const members = [...listMembers(current), ...toBeAdded].sort((a, b) => a.id - b.id);
  return Promise.all(
    members.map(async ({ id, role }) => {
      const target = { id, role, endpoints: current.get(id)?.endpoints };
      const reply = await queryMember(local, target, 'srvr');
      const isUnresolved = reply !== undefined && isDnsFailure(reply);
      const isSilentPeer = id !== local.myId && reply?.kind !== 'answer' && !isUnresolved;
      return {
        ...target,
        line: current.get(id)?.text,
        isMember: current.has(id),
        isDesired: desired.some((member) => member.id === id),
        isUnresolved,
        isUnqueried: isSilentPeer && (await isRunning(local, target.endpoints)),
        serving: reply && parseSrvrReply(reply),
      };
    }),
  );
}

async function isRunning({ sendCommand }: LocalMember, line: ServerLine | undefined): Promise<boolean> {
  if (line === undefined) return false;
  const port = { host: line.host, port: line.electionPort, timeoutMs: electionProbeMs };
  return (await probePeerPort(port, sendCommand)) === 'listening';
}

function isSettled(current: Servers, desired: readonly MemberIdAndRole[]): boolean {
  return findMissingMembers(current, desired).length === 0 && current.size === desired.length;
}

/** Returns the change that `zk-member settle` would make now. */
async function planNextChange(
  local: LocalMember,
  list: MemberList,
  desired: readonly MemberIdAndRole[],
  epoch: number,
): Promise<MembershipChange | undefined> {
  const committed = list.servers;
  const readyIds = await findReadyMembers(local, findMissingMembers(committed, desired), list, epoch);
  const step = planStep({
    committed,
    desired,
    myId: local.myId,
    addPolicy: 'all',
    readyIds,
    mayDelay: false,
  });
  return step.kind === 'change' ? { join: step.join.map(({ id }) => id), leave: step.leave } : undefined;
}
