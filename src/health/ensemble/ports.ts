// Verifies the replies of members whose client port is not in zoo.cfg. zk-ok queries such a member on the local server's
// port, and that assumption can mislead in two ways. If the member uses another port, it appears to be down. If it shares
// a host with another member, the wrong member may reply. In both cases the reply is discarded, and the member's election
// and quorum ports, which are known, show whether it is running. The same applies to a member whose client port is bound to
// another address than its host.

import { isLoopback } from '../../zookeeper/address.ts';
import { sendCommand } from '../../zookeeper/four-letter.ts';
import { inspectQuorumPorts, type QuorumAddress, type QuorumPresence } from '../../zookeeper/peer-ports.ts';
import { type Reply, readServerId } from '../../zookeeper/status.ts';
import { type CheckResult, toCheckResult } from '../check.ts';
import type { MemberState } from './status.ts';

/** @param queryConf sends the `conf` command to the assumed port */
export async function verifyAssumedPort(
  state: MemberState,
  queryConf: () => Promise<Reply>,
): Promise<MemberState> {
  const { id, assumedPort } = state.member;
  if (assumedPort === undefined) return state;
  // Only a serving server replies to conf, which reports its server ID.
  const conf = state.ready.serverStatus ? await queryConf() : undefined;
  const repliedId = conf?.kind === 'answer' ? readServerId(conf.text) : undefined;
  // Without an ID, the port is attributed to this member only if no other member runs on the same host.
  const isOwnPort = repliedId === undefined ? !assumedPort.isHostShared : repliedId === id;
  // A refused connection is inconclusive, because the member may listen on another port.
  if (isOwnPort && state.ready.reason !== 'refused') return state;

  const presence = await inspectQuorumPorts(assumedPort.quorum, sendCommand);
  // The client port refused the connection and the election port is closed too, so the member really is down.
  if (isOwnPort && presence === undefined) return state;
  const result = describePresence(assumedPort.quorum, presence, assumedPort.separateAddress);
  return {
    ...state,
    seenOnQuorumPorts: presence,
    identity: undefined,
    ready: result,
    synced: result,
    counters: undefined,
    metrics: undefined,
  };
}

/** Describes a member by its quorum ports alone. `presence` is undefined if no server is listening on them. */
export function describePresence(
  { host, electionPort }: QuorumAddress,
  presence: QuorumPresence | undefined,
  separateAddress?: string,
): CheckResult {
  if (!presence)
    return toCheckResult(host, {
      reason: 'refused',
      explanation: `is not listening on election port ${electionPort}`,
    });
  const role = presence === 'leader' ? 'the leader' : 'running';
  const explanation = `is ${role}, but its client port ${explainUnreachablePort(separateAddress)}`;
  return toCheckResult(host, { reason: 'port-unknown', explanation });
}

function explainUnreachablePort(address: string | undefined): string {
  if (address === undefined) return 'is unknown; pass it with --host';
  return `is bound to ${address}; ${isLoopback(address) ? 'run zk-ok on that server' : 'pass that address with --host'}`;
}
