// What a server's quorum and election ports reveal when its client port is unknown. Every running member listens on its
// election port, and only the leader listens on its quorum port. No data is sent, so this also works with TLS and SASL.
import type { ask, Question } from './four-letter.ts';

export interface QuorumAddress extends Pick<Question, 'host' | 'lookup'> {
  readonly serverPort: number;
  readonly electionPort: number;
}

export type QuorumPresence = 'leader' | 'running';

/** Short, because a server accepts no other election connection in the meantime. */
const electionHoldMs = 300;
const quorumHoldMs = 1_000;

/** Undefined if no server is running there. */
export async function inspectQuorumPorts(
  { host, lookup, serverPort, electionPort }: QuorumAddress,
  connect: typeof ask,
): Promise<QuorumPresence | undefined> {
  // ZooKeeper waits for the first message. A proxy without a backend accepts the connection too, but then closes it.
  const staysOpen = async (port: number, timeoutMs: number) => {
    const reply = await connect({ host, port, lookup, word: '', timeoutMs });
    return reply.kind === 'timeout' && reply.isConnected && reply.text === '';
  };
  if (!(await staysOpen(electionPort, electionHoldMs))) return undefined;
  return (await staysOpen(serverPort, quorumHoldMs)) ? 'leader' : 'running';
}
