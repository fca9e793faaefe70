// Finds out what is behind a peer's client port.
//
// The query starts with a hello. A peer that has not started ZooKeeper yet replies with its own hello. ZooKeeper closes the
// connection instead, and is then queried with the four-letter commands `srvr` for its role, `envi` for how it was started,
// and `conf` for its member list.
//
// Invariant: a connection that closes without a reply proves nothing. It may come from a proxy whose backend is down, but also
// from a live ZooKeeper that is at `maxClientCnxns` or expects TLS. Apart from those two cases, ZooKeeper replies to
// every four-letter command, even a disallowed one.

import type { EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import { parseMemberList } from '../../zookeeper/member-list.ts';
import { parsePublishedState } from '../../zookeeper/published-state.ts';
import { toQuorumConfig } from '../../zookeeper/quorum.ts';
import type { ReportedConfiguration } from '../../zookeeper/startup-outcome.ts';
import {
  lastTransaction,
  parsePartialSrvr,
  type Reply,
  readHoldReason,
  readServerId,
  type ServerStatus,
} from '../../zookeeper/status.ts';
import type { AbsenceCause, PeerState, ReportedVoters, ServingPeer } from '../decision/peer-state.ts';
import { decodeHello, readSenderId, toWaitingPeer } from './hello.ts';

export type PortResult =
  | PeerState
  | { readonly kind: 'other-server'; readonly id: number; readonly electionPort?: number | undefined }
  /** A process accepted the connection, but did not answer. `cause` is reported if the peer turns out to be absent. */
  | { readonly kind: 'unanswered'; readonly cause: AbsenceCause; readonly reason: string };

type HelloResult = Exclude<PortResult, { kind: 'unanswered' }>;

/** A process answered `srvr`, but a later command got no reply. */
const incomplete = { kind: 'incomplete' } as const;
type Attempt = PortResult | typeof incomplete;

/** Sends a command to one port of the peer, on a new connection. */
export type Send = (command: string) => Promise<Reply>;

/**
 * Repeats an incomplete attempt once, because of this race: a proxy drops the hello, since the peer's port is still closed. The
 * waiting peer then opens its port, answers `srvr`, and closes the connection on `envi`. The second attempt gets its hello.
 */
export async function queryClientPort(send: Send, id: number, helloCommand: string): Promise<PortResult> {
  const attempt = async (): Promise<Attempt> => {
    const reply = await send(helloCommand);
    if (reply.kind !== 'answer' && reply.kind !== 'closed') return describeFailure(reply);
    return parseHelloReply(reply, id) ?? queryZooKeeper(send, id);
  };
  const first = await attempt();
  const result = first.kind === 'incomplete' ? await attempt() : first;
  return result.kind === 'incomplete' ? unidentified('only srvr is answered') : result;
}

/** Returns undefined if the reply is not a hello. */
export function parseHelloReply(reply: Reply, expectedId: number): HelloResult | undefined {
  const line = reply.kind === 'answer' ? reply.text : '';
  const id = readSenderId(line);
  if (id === undefined) return undefined;
  if (id !== expectedId) return { kind: 'other-server', id };
  const hello = decodeHello(line);
  return hello
    ? { kind: 'waiting', peer: toWaitingPeer(hello) }
    : absent('unsupported-peer', 'is waiting, but its reply lacks a field that this release requires');
}

/** An unrecognized reply counts as a running server, because such a server may have data. */
async function queryZooKeeper(send: Send, id: number): Promise<Attempt> {
  const srvr = await send('srvr');
  if (srvr.kind !== 'answer') return describeFailure(srvr);
  if (readHoldReason(srvr.text)) return absent('on-hold', 'its volume is refused');
  const status = parsePartialSrvr(srvr.text);
  const mode = status?.mode;
  const data = { zxid: lastTransaction(status), isUnused: hasOnlyBuiltInZnodes(status) };
  if (mode === 'standalone')
    return { kind: 'standalone', ...data, identity: await queryStandaloneIdentity(send, id) };

  // Without the reply to `envi`, the peer would look like a server that has no identity.
  const envi = await send('envi');
  // A waiting peer closes the connection on `envi`, so only that failure needs a second attempt.
  if (envi.kind === 'closed') return incomplete;
  if (envi.kind !== 'answer') return describeFailure(envi);
  const { voters, startedAs, identity, membershipMode, keptVersion, readyAtSeconds } =
    parsePublishedState(envi.text) ?? {};
  const published = { identity, membershipMode, readyAtSeconds };
  // Without a quorum, `srvr` reports no mode or `read-only`, and the server cannot be asked for its member list.
  if (mode === undefined || mode === 'read-only')
    return {
      kind: 'running-without-quorum',
      reportedVoters: voters && { voters },
      startedAs,
      keptVersion,
      ...published,
    };
  return addMemberList(send, id, { kind: 'serving', mode, ...data, ...published });
}

/**
 * True if no client has created a znode. A zxid of 0 would be too strict a test, because sessions advance it too. An unused
 * server counts five znodes: the root twice, /zookeeper, quota and config. ZooKeeper 3.4 has no config znode.
 */
function hasOnlyBuiltInZnodes(status: ServerStatus | undefined): boolean {
  return status?.counters.znodes === (status?.version?.startsWith('3.4.') ? 4 : 5);
}

/** Returns the identity only if the server lists the expected ID as its voter. Otherwise, it is an unrelated server. */
async function queryStandaloneIdentity(send: Send, id: number): Promise<EnsembleIdentity | undefined> {
  const envi = await send('envi');
  const published = envi.kind === 'answer' ? parsePublishedState(envi.text) : undefined;
  return published?.voters.includes(id) ? published.identity : undefined;
}

/** Completes a serving peer's state. The reply can also show that this is another server, or that it has stopped serving. */
async function addMemberList(
  send: Send,
  id: number,
  peer: Omit<ServingPeer, 'reportedVoters'>,
): Promise<Attempt> {
  const reply = await send('conf');
  // The peer was serving a moment ago, so after any failure, query it again before concluding that it is absent.
  if (reply.kind !== 'answer') return incomplete;
  const conf = reply.text;
  const reportedId = readServerId(conf) ?? id;
  if (reportedId !== id) {
    const server = parseMemberList(conf.split('\n')).servers.get(reportedId);
    return { kind: 'other-server', id: reportedId, electionPort: server?.endpoints?.electionPort };
  }
  const configuration = parseConfReply(conf);
  if (configuration)
    return { ...peer, configuration, reportedVoters: { voters: toQuorumConfig(configuration, id).voters } };
  // `conf` returned no members. Either the command is not allowed, or the server has lost its quorum since `srvr`.
  const { identity, membershipMode, readyAtSeconds } = peer;
  // Outside static mode, the toolkit always whitelists `conf`, so the cause must be a lost quorum.
  const alwaysAllowsConf = membershipMode !== undefined && membershipMode !== 'static';
  if (alwaysAllowsConf)
    return {
      kind: 'running-without-quorum',
      reportedVoters: undefined,
      identity,
      membershipMode,
      readyAtSeconds,
    };
  const mntr = await send('mntr');
  return mntr.kind === 'answer' ? { ...peer, reportedVoters: parseVoterCount(mntr.text) } : incomplete;
}

function parseConfReply(conf: string): ReportedConfiguration | undefined {
  const members = parseMemberList(conf.split('\n'));
  const initLimit = Number(/^initLimit=(\d+)$/m.exec(conf)?.[1]) || undefined;
  return members.servers.size > 0 ? { ...members, initLimit } : undefined;
}

/** The fallback for a server that does not allow `conf`. Since ZooKeeper 3.6, `mntr` reports the number of voters. */
function parseVoterCount(mntr: string): ReportedVoters | undefined {
  const count = /^zk_quorum_size\t(\d+)/m.exec(mntr)?.[1];
  return count === undefined ? undefined : { count: Number(count) };
}

/** A running peer that cannot be queried. It counts as having no quorum, so it blocks a bootstrap and cannot be joined. */
export function unidentified(queryFailure: string): PeerState {
  return { kind: 'running-without-quorum', reportedVoters: undefined, queryFailure };
}

export function absent(cause: AbsenceCause, reason: string): PeerState {
  return { kind: 'absent', cause, reason };
}

function describeFailure(reply: Exclude<Reply, { kind: 'answer' }>): PortResult {
  switch (reply.kind) {
    case 'refused':
      return absent('down', 'connection refused');
    case 'timeout':
      return reply.isConnected
        ? absent('unexpected-process', 'connected, but no reply')
        : absent('down', 'connection timed out');
    case 'unreachable':
      return absent('down', `no connection (${reply.code})`);
    case 'tls-failed':
      return { kind: 'unanswered', cause: 'tls-failed', reason: `TLS failed (${reply.code})` };
    case 'closed':
      return { kind: 'unanswered', cause: 'down', reason: 'connection closed without a reply' };
  }
}
