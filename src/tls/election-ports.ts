// Checks before startup that the running peers accept TLS on their election ports. If the operator enables quorum TLS in
// a single rolling restart, the first restarted server connects with TLS to plaintext peers, and can never join them.

import type { LookupFunction } from 'node:net';
import { deadlineAfter, poll } from '../base/poll.ts';
import type { Problem } from '../base/problem.ts';
import type { Ensemble } from '../settings/members.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import { settingsTable } from '../settings/table.ts';
import { addressText } from '../zookeeper/address.ts';
import { sendCommand } from '../zookeeper/four-letter.ts';
import type { Member } from '../zookeeper/member.ts';
import { electionProbeMs, probeProtocol } from '../zookeeper/peer-ports.ts';

const retryPeriodMs = 5_000;

export async function checkElectionPorts(
  settings: Settings,
  { members, myId }: Ensemble,
  lookup: LookupFunction,
): Promise<readonly Problem[]> {
  const { quorumTlsDir, quorumTls } = settings.values;
  // With `accept`, this server accepts TLS connections but still connects to its peers in plaintext.
  if (quorumTlsDir === undefined || quorumTls === 'accept') return [];
  const peers = await findPlaintextPeers(
    members.filter(({ id }) => id !== myId),
    lookup,
  );
  if (peers.length === 0) return [];
  const subject = displayName(settings, 'quorumTlsDir');
  const addresses = peers.map(({ host, electionPort }) => addressText({ host, port: electionPort }));
  return [
    {
      id: 'peer-takes-no-tls',
      severity: 'error',
      subject,
      message: `${subject}: this server would connect with TLS, which is not enabled on ${addresses.join(', ')}; it would never become ready`,
      fix: `enable TLS in three rolling restarts: ${settingsTable.quorumTls.env}=accept, then ${settingsTable.quorumTls.env}=prefer, then unset it; until the last one, the servers also accept plaintext peers`,
    },
  ];
}

/** Returns the peers that use plaintext throughout the retry period. A peer may be restarting with TLS right now. */
async function findPlaintextPeers(
  peers: readonly Member[],
  lookup: LookupFunction,
): Promise<readonly Member[]> {
  let remaining = peers;
  await poll(
    async () => {
      const protocols = await Promise.all(
        remaining.map(({ host, electionPort }) =>
          probeProtocol({ host, port: electionPort, lookup, timeoutMs: electionProbeMs }, sendCommand),
        ),
      );
      remaining = remaining.filter((_, index) => protocols[index] === 'plaintext');
      return remaining.length === 0;
    },
    { deadlineMs: deadlineAfter(retryPeriodMs), intervalMs: 500 },
  );
  return remaining;
}
