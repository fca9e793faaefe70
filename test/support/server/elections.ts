// Observes elections, and changes the network of a server that takes part in one.
import { expect } from 'vitest';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import { until } from '../process/poll.ts';
import type { NamespacedServer } from './namespaced-servers.ts';
import { queryTimeouts } from './server-process.ts';

export async function shell(server: NamespacedServer, script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await server.exec(['sh', '-ec', script]);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** Waits until all these servers serve and one of them leads. */
export function untilElected(
  servers: readonly { readonly address: string }[],
  port = 2181,
  timeoutMs?: number,
) {
  const findLeader = async () => {
    const replies = await Promise.all(
      servers.map(({ address }) => sendCommand({ host: address, port, word: 'srvr', ...queryTimeouts })),
    );
    const modes = replies.map((reply) => reply.kind === 'answer' && /^Mode: (\w+)/m.exec(reply.text)?.[1]);
    return modes.every(Boolean) && modes.includes('leader') && modes.indexOf('leader');
  };
  return until('an elected leader', findLeader, timeoutMs);
}

export async function untilRoles<T extends { readonly address: string }>(
  servers: readonly T[],
  port?: number,
) {
  const index = await untilElected(servers, port);
  return { leader: servers[index] as T, followers: servers.toSpliced(index, 1) };
}
