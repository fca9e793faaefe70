// Explains why a running server does not sync with the voters of another deployment. Startup has checked only their client
// ports, and ZooKeeper's log shows little more than closed connections.

import { hasOnlyForeignVoters } from '../../settings/ownership.ts';
import { addressText } from '../../zookeeper/address.ts';
import { type ListedServer, listVoters, type Servers } from '../../zookeeper/member-list.ts';
import { probeProtocol, quorumProbeMs } from '../../zookeeper/peer-ports.ts';
import { explainInterruption } from './cut-over/interruption.ts';
import type { LocalMember } from './local-member.ts';
import { queryServing } from './query.ts';

/** Returns undefined if this deployment has voters of its own. */
export async function explainMissingSync(local: LocalMember, servers: Servers): Promise<string | undefined> {
  if (!hasOnlyForeignVoters(local.instance, servers)) return undefined;
  const interruption = await explainInterruption(local);
  if (interruption) return interruption;
  const voters = listVoters(servers);
  const states = await Promise.all(voters.map((voter) => queryServing(local, voter)));
  const checks = voters.flatMap((voter, index) =>
    states[index] ? [checkPorts(local, voter, states[index].mode)] : [],
  );
  if (checks.length === 0)
    return `none of the voters ${voters.map(({ id }) => id).join(', ')} is serving and reachable`;
  return (
    (await Promise.all(checks)).find((fault) => fault !== undefined) ??
    "the voters are serving and their ports are open; unless a snapshot is still being copied, check that both sides have the same quorum SASL settings, trust each other's quorum certificates, and can connect in both directions"
  );
}

async function checkPorts(
  { instance, sendCommand }: LocalMember,
  { id, endpoints }: ListedServer,
  mode: string,
): Promise<string | undefined> {
  if (endpoints === undefined) return undefined;
  const { host, electionPort, serverPort } = endpoints;
  const { quorumTlsDir, quorumTls } = instance.settings.values;
  // In `accept` mode, a server accepts TLS but still connects in plaintext.
  const localProtocol = quorumTlsDir === undefined || quorumTls === 'accept' ? 'plaintext' : 'tls';
  // Only the leader listens on its quorum port.
  for (const port of mode === 'leader' ? [electionPort, serverPort] : [electionPort]) {
    const protocol = await probeProtocol({ host, port, timeoutMs: quorumProbeMs }, sendCommand);
    const address = addressText({ host, port });
    if (protocol === 'unreachable')
      return `server ${id} is serving, but ${address} is blocked; admit this server in that side's firewall or NetworkPolicy`;
    if (protocol !== localProtocol)
      return `server ${id} uses ${protocol} on ${address}, but this server uses ${localProtocol}; use the same quorum TLS settings on both sides`;
  }
  return undefined;
}
