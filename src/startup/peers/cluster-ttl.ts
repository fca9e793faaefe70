// Asks a cluster's DNS for how long its answers may be cached. The TTL of a pod's record would not show that, because a
// cache reports only the time that remains.

import { Resolver } from 'node:dns/promises';

/** Short, because the server's start waits for the answer. */
const timeoutMs = 500;

/**
 * Returns the minimum TTL in the SOA record of the cluster domain, in seconds, or undefined if the query fails.
 * @param serviceDomain the domain of a headless Service, with or without the cluster domain
 */
export async function queryClusterTtl(
  serviceDomain: string,
  resolver: Resolver = new Resolver(),
): Promise<number | undefined> {
  const clusterDomain = /\.svc\.(.+)/.exec(serviceDomain)?.[1] ?? 'cluster.local';
  // The resolver's own timeout would apply to each name server in turn.
  const timer = setTimeout(() => resolver.cancel(), timeoutMs);
  const record = await resolver.resolveSoa(clusterDomain).catch(() => undefined);
  clearTimeout(timer);
  return record?.minttl;
}
