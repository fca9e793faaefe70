// Finds for how long a new pod settles, as src/zookeeper/settling.ts defines it. The chart cannot import that file.
import { resolveSoa } from 'node:dns/promises';
import { setTimeout as pause } from 'node:timers/promises';

const timeoutMs = 1_000;

/** Returns the shortest time if the cluster's DNS TTL is unknown, because the servers may know it. */
export async function querySettlingMs(): Promise<number> {
  const record = await Promise.race([resolveSoa('cluster.local').catch(() => undefined), pause(timeoutMs)]);
  return (Math.min(Math.max(record?.minttl ?? 0, 5), 30) + 8) * 1000;
}
