// Finds out whether ZooKeeper listens on a quorum or election port. Startup, zk-member and zk-ok all use this definition.
//
// These ports answer no query, and a successful connection proves nothing, because a proxy without a backend accepts it too.
// But the proxy then closes the connection, whereas ZooKeeper waits for the rest of an incomplete message. The exception is a
// port that requires TLS: it closes the connection like the proxy, and is recognized by its reply to a ClientHello.

import type { CommandRequest, sendCommand } from './four-letter.ts';
import type { Reply } from './status.ts';

/**
 * Shorter than any first message on these ports, with or without SASL. A proxy that detects protocols connects to its
 * backend only after the first bytes, so it would keep a silent connection open.
 */
export const incompleteMessage = '\0\0\0\0';

/** Offers no usable cipher, so that any TLS server replies with an alert, without a key exchange or a client certificate. */
export const clientHello = [
  '\x16\x03\x01\x00\x2d', // A handshake record of 45 bytes
  '\x01\x00\x00\x29\x03\x03', // ClientHello of 41 bytes, TLS 1.2
  '\0'.repeat(32 + 1), // Random, and an empty session ID
  '\x00\x02\x00\x00', // TLS_NULL_WITH_NULL_NULL
  '\x01\x00', // No compression
].join('');

const tlsAlertPrefix = '\x15\x03';

// How long a connection must stay open. The time is short for the election port, because ZooKeeper accepts no other election
// connection in the meantime.
export const electionProbeMs = 300;
export const quorumProbeMs = 1_000;

/** Allows for a JVM that has yet to load its TLS classes. */
const alertTimeoutMs = 3_000;

/** `timeoutMs` is how long the connection must stay open. */
type Port = Pick<CommandRequest, 'host' | 'port' | 'lookup' | 'timeoutMs'>;
type Send = typeof sendCommand;

/** `unknown` proves nothing: a timeout, a DNS outage, a fault of the local network, or another program's reply. */
export type Presence = 'listening' | 'absent' | 'unknown';

export async function probePeerPort(port: Port, send: Send): Promise<Presence> {
  const first = await send({ ...port, word: incompleteMessage });
  const reply = first.kind === 'closed' ? await sendClientHello(port, send) : first;
  if (staysOpen(reply) || isTlsAlert(reply)) return 'listening';
  return reply.kind === 'closed' || provesAbsence(reply) ? 'absent' : 'unknown';
}

export type PortProtocol = 'tls' | 'plaintext' | 'unreachable';

/** A port that accepts both protocols is reported as `tls`. */
export async function probeProtocol(port: Port, send: Send): Promise<PortProtocol> {
  const reply = await sendClientHello(port, send);
  if (isTlsAlert(reply)) return 'tls';
  if (reply.kind !== 'closed' && reply.kind !== 'answer') return 'unreachable';
  // The ClientHello was rejected, by a plaintext ZooKeeper or by a proxy without a backend. Only ZooKeeper waits for more.
  return staysOpen(await send({ ...port, word: incompleteMessage })) ? 'plaintext' : 'unreachable';
}

export interface QuorumAddress extends Pick<CommandRequest, 'host' | 'lookup'> {
  /** The quorum port, on which the leader accepts its followers; usually 2888. */
  readonly serverPort: number;
  readonly electionPort: number;
}

/** What a probe of the quorum ports found: the leader, or a running server that is not the leader. */
export type QuorumPresence = 'leader' | 'running';

/**
 * Every running member listens on its election port, and only the leader listens on its quorum port.
 * @returns undefined if no server was found
 */
export async function inspectQuorumPorts(
  { host, lookup, serverPort, electionPort }: QuorumAddress,
  send: Send,
): Promise<QuorumPresence | undefined> {
  const isListening = async (port: number, timeoutMs: number): Promise<boolean> =>
    (await probePeerPort({ host, port, lookup, timeoutMs }, send)) === 'listening';
  if (!(await isListening(electionPort, electionProbeMs))) return undefined;
  return (await isListening(serverPort, quorumProbeMs)) ? 'leader' : 'running';
}

/** True if nothing listens on the port, no host has the address, or the name does not exist. */
export function provesAbsence(reply: Reply): boolean {
  const absenceCodes = ['ECONNREFUSED', 'EHOSTUNREACH', 'ENOTFOUND'];
  return reply.kind === 'refused' || (reply.kind === 'unreachable' && absenceCodes.includes(reply.code));
}

/** A probe must reach its port unchanged, even where commands are sent over TLS. */
export function isPeerPortProbe({ word }: CommandRequest): boolean {
  return word === incompleteMessage || word === clientHello;
}

function sendClientHello(port: Port, send: Send): Promise<Reply> {
  return send({ ...port, word: clientHello, timeoutMs: port.timeoutMs + alertTimeoutMs });
}

function staysOpen(reply: Reply): boolean {
  return reply.kind === 'timeout' && reply.isConnected && reply.text === '';
}

function isTlsAlert(reply: Reply): boolean {
  return 'text' in reply && reply.text.startsWith(tlsAlertPrefix);
}
