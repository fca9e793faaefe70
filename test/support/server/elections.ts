// Observes elections, and changes the network of a server that takes part in one.
import { expect } from 'vitest';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import { until } from '../process/poll.ts';
import type { NameServer } from './name-server.ts';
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

/** Returns a line of `ss` for each of the server's election connections. */
export async function listConnections(server: NamespacedServer): Promise<readonly string[]> {
  const table = await shell(server, 'ss -HOtnoi state established sport = :3888 or dport = :3888');
  return table.split('\n').filter(Boolean);
}

/** Waits until each of these servers has an election connection to each of the others. */
export async function untilConnected(servers: readonly NamespacedServer[]): Promise<void> {
  for (const server of servers)
    await until(
      `the election connections of ${server.name}`,
      async () => (await listConnections(server)).length === servers.length - 1,
    );
}

/** Waits until a name has not been queried for `durationMs`. The default is longer than two of the guard's intervals. */
export function untilNoLookups(nameServer: NameServer, name: string, durationMs = 2_500) {
  const countQueries = () => nameServer.queries.filter((query) => query.name === name).length;
  let [count, sinceMs] = [countQueries(), Date.now()];
  const isQuiet = () => {
    if (countQueries() !== count) [count, sinceMs] = [countQueries(), Date.now()];
    return Date.now() - sinceMs > durationMs;
  };
  return until(`the lookups of ${name} to end`, isQuiet, 20_000);
}
