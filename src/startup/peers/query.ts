// Queries one peer, to find out whether it is still waiting to start ZooKeeper, running without a quorum, serving or absent.
//
// The first step normally suffices. If its result is inconclusive, the query continues in this order:
// 1. Client port: ask the peer for its state (query-client-port.ts).
// 2. Quorum port: send a hello, which a waiting peer answers there too.
// 3. Election port: check whether ZooKeeper is running.
// 4. Client port: ask again, now that ZooKeeper is known to be running.
// 5. Quorum port: check whether the peer is the leader.
//
// Steps 2 and 5 apply only to a peer with a `fallback`: its client port may be blocked by a firewall, bound to another
// address, or a guess. If the member list omits a peer's client port, this server guesses that it is the same as its own.

import type { LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { sendCommand } from '../../zookeeper/four-letter.ts';
import { electionProbeMs, probePeerPort, quorumProbeMs } from '../../zookeeper/peer-ports.ts';
import type { PeerState } from '../decision/peer-state.ts';
import { type Lookup, lookUpHost } from './dns.ts';
import { encodeHello, type Hello } from './hello.ts';
import { helloPrefix } from './listener.ts';
import { withPodNameCheck } from './pod-name.ts';
import {
  absent,
  type PortResult,
  parseHelloReply,
  queryClientPort,
  type Send,
  unidentified,
} from './query-client-port.ts';

/** A peer that is up accepts the connection quickly, but may be too busy to reply immediately. */
const connectWithinMs = 1_000;
const timeoutMs = 5_000;

export interface PeerAddress {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly electionPort: number;
  /** Set if the query may fall back to the quorum port, because `port` is a guess or may be blocked. */
  readonly fallback?: Fallback;
}

interface Fallback {
  /** The quorum port. */
  readonly serverPort: number;
  /** True if the client port is a guess and another member has the same host, so that member may be the one that replies. */
  readonly mayReachOtherMember: boolean;
}

export interface Network {
  readonly lookup: (host: string) => Promise<Lookup>;
  readonly sendCommand: typeof sendCommand;
}

export const systemNetwork: Network = { lookup: withPodNameCheck(lookUpHost), sendCommand };

/** The connections of one query. */
interface Ports {
  readonly sendTo: (port: number) => Send;
  readonly isListening: (port: number, durationMs: number) => Promise<boolean>;
}

interface Query extends PeerAddress, Ports {
  readonly helloCommand: string;
}

/** Returns the peer's state. Every step has a timeout. */
export async function queryPeer(
  address: PeerAddress,
  hello: Hello,
  network = systemNetwork,
): Promise<PeerState> {
  const { id, host, port, fallback } = address;
  const resolved = await network.lookup(host);
  if (resolved.kind !== 'found') return absentAfterLookup(resolved);
  const helloCommand = helloPrefix + encodeHello(hello);
  const query = { ...address, helloCommand, ...preparePorts(host, resolved.addresses, network) };

  const result = await queryClientPort(query.sendTo(port), id, helloCommand);
  if (fallback && mayHaveMissedPeer(result, address)) {
    const state = await findOnPeerPorts(query, fallback, result);
    if (state) return state;
    // On a shared host, the reply on the client port may be from another member, so it is dropped.
    if (fallback.mayReachOtherMember) return absent('down', `no reply on quorum port ${fallback.serverPort}`);
    return toPeerState(result, address);
  }
  if (result.kind === 'unanswered') return (await findOnElectionPort(query)) ?? toPeerState(result, address);
  return toPeerState(result, address);
}

/** Converts the client port's result, if no other port has found the peer. */
function toPeerState(result: PortResult, { host, port }: PeerAddress): PeerState {
  if (result.kind === 'other-server')
    return absent('unexpected-process', `${host}:${port} is server ${result.id}`);
  return result.kind === 'unanswered' ? absent(result.cause, result.reason) : result;
}

/** True if the client port's result may not describe this peer: the port was unreachable, or another server may own it. */
function mayHaveMissedPeer(result: PortResult, { electionPort, fallback }: PeerAddress): boolean {
  const mayReachOtherMember = fallback?.mayReachOtherMember === true;
  switch (result.kind) {
    // Two servers on one host cannot share an election port. If the other server owns the peer's, the peer cannot be there.
    case 'other-server': {
      const ownsPeersElectionPort = result.electionPort === electionPort;
      return !ownsPeersElectionPort;
    }
    // The port accepted the connection, but sent no reply.
    case 'unanswered':
      return true;
    // `down` means that the connection failed, as it would behind a firewall.
    case 'absent':
      return result.cause === 'down' || mayReachOtherMember;
    // Only `conf` and the hello contain the server ID. Without either, the reply may be from another server on the host.
    case 'running-without-quorum':
      return mayReachOtherMember;
    case 'serving':
      return mayReachOtherMember && result.configuration === undefined;
    case 'waiting':
    case 'standalone':
      return false;
  }
}

/** Steps 2 to 5. Returns undefined if they do not find the peer. */
async function findOnPeerPorts(
  query: Query,
  { serverPort }: Fallback,
  clientPortResult: PortResult,
): Promise<PeerState | undefined> {
  const reply = await query.sendTo(serverPort)(query.helloCommand);
  const helloResult = parseHelloReply(reply, query.id);
  if (helloResult) return helloResult.kind === 'other-server' ? undefined : helloResult;
  const isQuorumPortUnreachable = reply.kind === 'timeout' || reply.kind === 'unreachable';
  // An `unanswered` client port has accepted a connection, so the host may be up even if its quorum port is unreachable.
  const isHostDown = isQuorumPortUnreachable && clientPortResult.kind !== 'unanswered';
  return isHostDown ? undefined : findOnElectionPort(query);
}

/** Steps 3 to 5. Returns undefined if the peer is not running. Every running member listens on its election port. */
async function findOnElectionPort(query: Query): Promise<PeerState | undefined> {
  const { id, port, electionPort, fallback, helloCommand } = query;
  const isRunning = () => query.isListening(electionPort, electionProbeMs);
  if (!(await isRunning())) return undefined;
  if (fallback?.mayReachOtherMember) return inferRoleFromQuorumPort(query, fallback);

  // Retry the client port, because only that port reports the ensemble identity. ZooKeeper may have only just opened it.
  const retried = await queryClientPort(query.sendTo(port), id, helloCommand);
  if (hasFoundPeer(retried)) return retried;
  // The retry may have failed because the peer has stopped since the first probe.
  if (!(await isRunning())) return undefined;
  if (retried.kind === 'unanswered') return unidentified(retried.reason);
  return fallback ? inferRoleFromQuorumPort(query, fallback) : unidentified('no reply on its client port');
}

function hasFoundPeer(result: PortResult): result is Exclude<PeerState, { kind: 'absent' }> {
  return result.kind !== 'absent' && result.kind !== 'other-server' && result.kind !== 'unanswered';
}

/**
 * Step 5, for a running peer whose client port is unusable. Only the leader listens on its quorum port, so a serving follower
 * is reported as having no quorum. Such a peer may have data, but does not prove that an ensemble serves.
 */
async function inferRoleFromQuorumPort({ isListening }: Query, { serverPort }: Fallback): Promise<PeerState> {
  const isLeader = await isListening(serverPort, quorumProbeMs);
  const peer = { reportedVoters: undefined, isClientPortUnreachable: true } as const;
  return isLeader
    ? { kind: 'serving', mode: 'leader', ...peer }
    : { kind: 'running-without-quorum', ...peer };
}

/**
 * Prepares the connections to one host. A proxy keeps a connection open until it finds that its backend is unreachable, which
 * can take seconds. To tell that from a listening server, `isListening` waits longer than the slowest close so far.
 */
function preparePorts(
  host: string,
  addresses: readonly LookupAddress[],
  { sendCommand: send }: Network,
): Ports {
  const lookup = fixedLookup(addresses);
  let slowestCloseMs = 0;
  return {
    sendTo: (port) => async (word) => {
      const startMs = performance.now();
      const reply = await send({ host, port, word, connectWithinMs, timeoutMs, lookup });
      if (reply.kind === 'closed') slowestCloseMs = Math.max(slowestCloseMs, performance.now() - startMs);
      return reply;
    },
    async isListening(port, durationMs) {
      const target = { host, port, lookup, timeoutMs: durationMs + 2 * slowestCloseMs };
      return (await probePeerPort(target, send)) === 'listening';
    },
  };
}

/** Lets a connection resolve its host through the network's lookup. */
export function toLookupFunction({ lookup }: Pick<Network, 'lookup'>): LookupFunction {
  return async (host, options, callback) => {
    const result = await lookup(host);
    if (result.kind === 'found') return fixedLookup(result.addresses)(host, options, callback);
    const code = result.kind === 'failed' ? result.code : 'EAI_AGAIN';
    callback(Object.assign(new Error(`cannot resolve ${host}`), { code }), []);
  };
}

/** Lets all the commands of a query share one DNS lookup. Node tries the addresses in turn. */
function fixedLookup(addresses: readonly LookupAddress[]): LookupFunction {
  return (_host, { all }, callback) => {
    const [first] = addresses;
    // With a synchronous callback, `tls.connect` throws if the connection fails immediately, as it does without a route.
    if (all) process.nextTick(callback, null, [...addresses]);
    else process.nextTick(callback, null, first?.address ?? '', first?.family);
  };
}

function absentAfterLookup(lookup: Exclude<Lookup, { kind: 'found' }>): PeerState {
  if (lookup.kind === 'timeout')
    return absent('dns-failure', 'name lookup timed out: the DNS server does not respond');
  if (lookup.code === 'ENOTFOUND') return absent('name-not-found', 'name not found');
  const reason =
    lookup.code === 'EAI_AGAIN'
      ? 'name lookup failed temporarily (EAI_AGAIN): the DNS server failed or is unreachable'
      : `name lookup failed (${lookup.code})`;
  return absent('dns-failure', reason);
}
