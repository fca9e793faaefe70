// Queries the members of an ensemble with four-letter commands: whether they are serving and in which epoch (srvr), and
// which member list they use (conf). "Local" is the server that zk-member runs alongside.

import {
  isSameOrEarlierVersionOf,
  type MemberIdAndRole,
  parseDynamicConfig,
} from '../../volume/membership/format.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import type { Member } from '../../zookeeper/member.ts';
import type { MemberList } from '../../zookeeper/member-list.ts';
import { parsePublishedState } from '../../zookeeper/published-state.ts';
import type { ServerLine } from '../../zookeeper/server-line.ts';
import { lastTransaction, parseSrvr, type Reply, readServerId } from '../../zookeeper/status.ts';
import { type LocalMember, resolveMember } from './local-member.ts';
import type { ServerReport, ServerReports } from './server-report.ts';

/** `endpoints` is the member's line in the stored list, if it has one. */
export interface QueryTarget extends MemberIdAndRole {
  readonly endpoints?: ServerLine | undefined;
}

export interface ServingState {
  readonly mode: string;
  /** The epoch of the server's last transaction, which identifies the leader that it follows. */
  readonly epoch: number;
}

/** Allows for a machine that is busy starting other servers. */
export const queryTimeoutMs = 2_000;

/** Returns undefined if the local server is not serving. */
export async function queryLocalServing(local: LocalMember): Promise<ServingState | undefined> {
  return parseSrvrReply(await queryLocal(local, 'srvr'));
}

/** Returns undefined if the member is not serving, or its address is unknown. */
export async function queryServing(
  local: LocalMember,
  target: QueryTarget,
): Promise<ServingState | undefined> {
  const reply = await queryMember(local, target, 'srvr');
  return reply && parseSrvrReply(reply);
}

/**
 * Returns the local server's active configuration, or undefined if it is not serving. This uses the conf command,
 * because /zookeeper/config can show an abandoned change that is still in the transaction log.
 */
export async function queryLocalConfiguration(local: LocalMember): Promise<MemberList | undefined> {
  return parseConfReply(await queryLocal(local, 'conf'));
}

/**
 * Returns the newest active configuration among the local server and its peers, or undefined if the local server is not
 * serving. The local configuration alone is not enough: a server that syncs while a change is committed receives the
 * transaction, but keeps the previous members until the next change (measured with 3.8.0).
 */
export async function queryNewestConfiguration(local: LocalMember): Promise<MemberList | undefined> {
  const localConfiguration = await queryLocalConfiguration(local);
  if (localConfiguration === undefined) return undefined;
  const peers = [...localConfiguration.servers.values()].filter(({ id }) => id !== local.myId);
  let newest = localConfiguration;
  for (const configuration of await Promise.all(peers.map((peer) => queryConfiguration(local, peer)))) {
    const isUpdate = configuration !== undefined && isSameOrEarlierVersionOf(newest, configuration);
    if (isUpdate) newest = configuration;
  }
  return newest;
}

/**
 * Returns the IDs of the candidates that are ready to be added to the ensemble. A ready server is serving in the local
 * server's `epoch`, with `configuration` or an earlier version of it. That proves that it has the data, and is not a
 * server of another ensemble at the same address.
 */
export async function findReadyMembers(
  local: LocalMember,
  candidates: readonly MemberIdAndRole[],
  configuration: MemberList,
  epoch: number,
): Promise<ReadonlySet<number>> {
  const isReady = async (candidate: MemberIdAndRole) => {
    if (candidate.id === local.myId) return true;
    if ((await queryServing(local, candidate))?.epoch !== epoch) return false;
    const peerConfiguration = await queryConfiguration(local, candidate);
    const hasSameOrEarlierVersion =
      peerConfiguration !== undefined && isSameOrEarlierVersionOf(peerConfiguration, configuration);
    return hasSameOrEarlierVersion;
  };
  const areReady = await Promise.all(candidates.map(isReady));
  return new Set(candidates.filter((_, index) => areReady[index]).map(({ id }) => id));
}

export async function queryReports(
  local: LocalMember,
  targets: readonly QueryTarget[],
): Promise<ServerReports> {
  const queryReport = async (target: QueryTarget): Promise<[number, ServerReport]> => {
    const [serving, list, envi] = await Promise.all([
      queryServing(local, target),
      queryConfiguration(local, target),
      queryMember(local, target, 'envi'),
    ]);
    // A reply without a published state comes from a `plain` server: one that the toolkit did not start.
    const startup = envi?.kind === 'answer' ? (parsePublishedState(envi.text) ?? 'plain') : undefined;
    return [target.id, { mode: serving?.mode, list, startup }];
  };
  return new Map(await Promise.all(targets.map(queryReport)));
}

/** Returns a member's active configuration, or undefined if it is not serving. */
async function queryConfiguration(local: LocalMember, target: QueryTarget): Promise<MemberList | undefined> {
  const reply = await queryMember(local, target, 'conf');
  // On a shared host, an assumed client port can belong to another member.
  const isFromTarget = reply?.kind === 'answer' && (readServerId(reply.text) ?? target.id) === target.id;
  return isFromTarget ? parseConfReply(reply) : undefined;
}

function queryLocal({ host, port, sendCommand }: LocalMember, word: string): Promise<Reply> {
  return sendCommand({ host, port, word, timeoutMs: queryTimeoutMs });
}

/**
 * Queries the member at the host in the settings. Without an answer, it tries the host in the stored list, if that host
 * differs. Returns undefined if neither host is known.
 */
export async function queryMember(
  local: LocalMember,
  target: QueryTarget,
  word: string,
): Promise<Reply | undefined> {
  if (target.id === local.myId) return queryLocal(local, word);
  const configured = findConfiguredMember(local, target);
  const stored = target.endpoints;
  const port = configured?.clientPort ?? stored?.client?.port ?? local.port;
  const send = (host: string, clientPort: number) =>
    local.sendCommand({ host, port: clientPort, word, timeoutMs: queryTimeoutMs });
  const reply = configured && (await send(configured.host, port));
  if (reply?.kind === 'answer') return reply;
  const hasOtherHost = stored !== undefined && stored.host !== configured?.host;
  return hasOtherHost ? send(stored.host, stored.client?.port ?? port) : reply;
}

/** Looks in ZK_JOIN_SERVERS first, and then in this deployment. */
function findConfiguredMember(local: LocalMember, target: QueryTarget): Member | undefined {
  const { joinServers, members, idOffset } = local.instance.settings.values;
  const sourceServer = joinServers?.find(({ id }) => id === target.id);
  // Without a configured list, this deployment's IDs start at `idOffset`, which is the ID of pod 0.
  const mayBeInThisDeployment = members !== undefined || target.id >= idOffset;
  return sourceServer ?? (mayBeInThisDeployment ? resolveMember(local, target) : undefined);
}

function parseConfReply(reply: Reply): MemberList | undefined {
  const configuration = reply.kind === 'answer' ? parseDynamicConfig(reply.text) : undefined;
  return configuration?.servers.size ? configuration : undefined;
}

export function parseSrvrReply(reply: Reply): ServingState | undefined {
  const status = reply.kind === 'answer' ? parseSrvr(reply.text) : undefined;
  const zxid = lastTransaction(status);
  if (status === undefined || status.mode === 'read-only' || zxid === undefined) return undefined;
  return { mode: status.mode, epoch: epochOf(zxid) };
}
