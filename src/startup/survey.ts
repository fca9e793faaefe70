// Surveys the peers of a server: queries each of them once, over TLS if the server has certificates. Startup, zk-member and
// zk-restore use surveys to check that an action is safe.
//
// The peer protocol and the Kubernetes client are imported on demand, because a standalone server needs neither.

import { isPlaintextLoopbackOnly } from '../config/security.ts';
import type { DesiredMembers } from '../server/desired-members.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { resolveHostname } from '../settings/hostname.ts';
import { withCurrentIdentities } from './decision/lineage.ts';
import type { PeerStates } from './decision/peer-state.ts';
import type { PeerIo } from './peers/io.ts';
import type { SurveyInput } from './peers/survey-once.ts';
import { buildSurveyInput } from './survey-input.ts';
import { chooseSecurePorts } from './tls.ts';
import { findLastWrite } from './verify-volume.ts';

export interface Survey extends SurveyInput {
  readonly peers: PeerStates;
}

/** The quick survey of an ordinary startup, which reads neither the StatefulSet nor the transaction log. */
export async function queryPeers(server: MemberServer, input: SurveyInput): Promise<PeerStates> {
  const { surveyOnce } = await import('./peers/survey-once.ts');
  return surveyOnce(input, await createPeerIo(server));
}

/**
 * The complete survey for a resync, recovery or restore. It includes every replica of the StatefulSet, and this volume's
 * last write.
 */
export async function surveyMembers(server: MemberServer, network?: PeerIo['network']): Promise<Survey> {
  const { surveyOnce } = await import('./peers/survey-once.ts');
  const input = buildSurveyInput(server, await fetchDesiredMembers(server));
  const self = { ...input.self, lastWrite: findLastWrite(server) };
  const io = await createPeerIo(server);
  const peers = await surveyOnce(input, { ...io, network: network ?? io.network });
  // A server that kept running through a recovery still reports its old ensemble ID, which this corrects.
  return { ...input, ...withCurrentIdentities(self, peers) };
}

/** Returns the I/O that the peer protocol runs on: the real network and clock, with TLS if the server has certificates. */
export async function createPeerIo(server: MemberServer): Promise<PeerIo> {
  const { withTls } = await import('./peers/secure.ts');
  const { systemPeerIo } = await import('./peers/io.ts');
  const { withLivenessPorts } = await import('./liveness-ports.ts');
  return withLivenessPorts(withTls(systemPeerIo, chooseSecurePorts(server)), server);
}

/**
 * Returns the network for a command that queries its peers only once. It skips the probes of peers/pod-name.ts, because a
 * probe can get a cached failure for a pod that exists, and only a caller that repeats its query recovers from that.
 */
export async function createCommandNetwork(server: MemberServer): Promise<PeerIo['network']> {
  const { lookUpHost } = await import('./peers/dns.ts');
  return { ...(await createPeerIo(server)).network, lookup: lookUpHost };
}

/**
 * Returns the address on which the server answers queries before ZooKeeper starts, or undefined for all addresses. Peers
 * must reach the plaintext port then, even if ZooKeeper will bind it to loopback.
 */
export function listenAddress({ settings: { values } }: Server): string | undefined {
  return isPlaintextLoopbackOnly(values) ? undefined : values.clientPortAddress;
}

/**
 * Like `listenAddress`, while startup is on hold. Probes read the address in the server's member line from zoo.cfg, which may
 * not be written yet, and otherwise connect to 127.0.0.1.
 */
export function holdAddress(server: Server): string | undefined {
  const address = listenAddress(server);
  const isListed = server.settings.origins.clientPortAddress?.isFromMemberLine;
  return isListed && address !== '127.0.0.1' ? undefined : address;
}

export async function fetchDesiredMembers({ mode, host, settings }: Server): Promise<DesiredMembers> {
  if (mode !== 'dynamic') return { kind: 'none' };
  const { queryDesiredMembers } = await import('../server/desired-members.ts');
  return queryDesiredMembers({
    host,
    names: resolveHostname(host, settings),
    settings,
    environment: process.env,
  });
}
