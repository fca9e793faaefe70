// Finds out whether ZooKeeper listens on a quorum or election port. These ports answer no query, and a successful connection
// proves nothing, because a proxy without a backend accepts it too. But the proxy then closes the connection, whereas
// ZooKeeper keeps it open until it has received a complete message.

import type { CommandRequest, sendCommand } from '../../zookeeper/four-letter.ts';

/**
 * Shorter than any first message on these ports, with or without TLS and SASL. A proxy that detects protocols connects to
 * its backend only after the first bytes, so it would keep a silent connection open.
 */
export const probeBytes = '\0\0\0\0';

/** Short, because ZooKeeper accepts no other election connection in the meantime. */
export const electionProbeMs = 300;

export type ProbeTarget = Pick<CommandRequest, 'host' | 'port' | 'lookup' | 'timeoutMs'>;

export async function staysOpen(target: ProbeTarget, send: typeof sendCommand): Promise<boolean> {
  const reply = await send({ ...target, word: probeBytes });
  return reply.kind === 'timeout' && reply.isConnected && reply.text === '';
}
