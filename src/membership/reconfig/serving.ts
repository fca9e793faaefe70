// Which members serve, in which epoch, and with which configuration.
import { once } from 'node:events';
import { connect } from 'node:net';
import { parseServerLine } from '../../settings/server-line.ts';
import type { Reply } from '../../zookeeper/server-reply.ts';
import { readServerFacts, readTransactionId } from '../../zookeeper/server-reply.ts';
import {
  type Configuration,
  isSameOrNext,
  membersIn,
  parseConfiguration,
  type WantedMember,
} from '../configuration.ts';
import { memberOf, type OwnServer } from '../own-server.ts';

export interface Serving {
  readonly mode: string;
  /** Of the leader that it follows. */
  readonly epoch: number;
}

/** On a machine that is busy with the start of other servers. */
const questionMs = 2_000;

/** Undefined when this server does not serve. */
export async function ownServing(own: OwnServer): Promise<Serving | undefined> {
  return servingIn(await askOwn(own, 'srvr'));
}

/** Undefined when the member does not serve, or its address is not known. */
export async function servingOf(own: OwnServer, wanted: WantedMember): Promise<Serving | undefined> {
  const reply = await askMember(own, wanted, 'srvr');
  return reply && servingIn(reply);
}

/**
 * The members with which this server serves; undefined when it does not. The node /zookeeper/config can have others: those
 * of a change that is in the transaction log and was given up.
 */
export async function ownConfiguration(own: OwnServer): Promise<Configuration | undefined> {
  return configurationIn(await askOwn(own, 'conf'));
}

/**
 * The newest members with which this server or one of them serves; undefined when this one does not. A server that copies
 * the data while a change is committed has its transaction, and serves with the members of before until the next change
 * (measured with 3.8.0).
 */
export async function newestConfiguration(own: OwnServer): Promise<Configuration | undefined> {
  const mine = await ownConfiguration(own);
  if (mine === undefined) return undefined;
  const others = membersIn(mine.servers).filter(({ id }) => id !== own.myId);
  const theirs = await Promise.all(others.map((member) => configurationOf(own, member)));
  return theirs.reduce<Configuration>(
    (newest, one) => (one && isSameOrNext(newest, one) ? one : newest),
    mine,
  );
}

/** With which members another one serves; undefined when it does not. */
export async function configurationOf(
  own: OwnServer,
  wanted: WantedMember,
): Promise<Configuration | undefined> {
  const reply = await askMember(own, wanted, 'conf');
  return reply && configurationIn(reply);
}

function askOwn({ host, port, ask }: OwnServer, word: string): Promise<Reply> {
  return ask({ host, port, word, timeoutMs: questionMs });
}

/** Undefined if the settings have no address for the member. */
export async function askMember(
  own: OwnServer,
  wanted: WantedMember,
  word: string,
): Promise<Reply | undefined> {
  if (wanted.id === own.myId) return askOwn(own, word);
  const member = memberOf(own, wanted);
  if (member === undefined) return undefined;
  const { host, clientPort: port = own.port } = member;
  return own.ask({ host, port, word, timeoutMs: questionMs });
}

/**
 * Whether no server listens at the address in a server line. A server that is slow or frozen is not gone: only a refused
 * connection and an unknown name count.
 */
export async function isGone(own: OwnServer, line: string): Promise<boolean> {
  const server = parseServerLine(line);
  if (server === undefined) return false;
  const { host, client, electionPort } = server;
  if (client === undefined) {
    // Its client port may differ from ours, but a running server always listens on its election port.
    if (!(await isClosed(host, electionPort))) return false;
    // On a shared host, another member would answer.
    if (own.pod.settings.values.members?.some((member) => member.host === host)) return true;
  }
  const { kind } = await own.ask({
    host,
    port: client?.port ?? own.port,
    word: 'srvr',
    timeoutMs: questionMs,
  });
  return kind === 'refused' || kind === 'unreachable';
}

/** Disconnects immediately, because an idle connection blocks ZooKeeper's election listener. */
async function isClosed(host: string, port: number): Promise<boolean> {
  const signal = AbortSignal.timeout(questionMs);
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal });
    return false;
  } catch {
    return !signal.aborted;
  } finally {
    socket.destroy();
  }
}

function configurationIn(reply: Reply): Configuration | undefined {
  const configuration = reply.kind === 'answer' ? parseConfiguration(reply.text) : undefined;
  return configuration?.servers.size ? configuration : undefined;
}

function servingIn(reply: Reply): Serving | undefined {
  const { mode, zxid = '' } = (reply.kind === 'answer' && readServerFacts(reply.text)) || {};
  const epoch = readTransactionId(zxid)?.epoch;
  return mode === undefined || mode === 'read-only' || epoch === undefined ? undefined : { mode, epoch };
}
