// Resolves a peer's host name separately from connecting to it, so that a DNS failure is not reported as a peer that is down.

import type { LookupAddress } from 'node:dns';
import { lookup as systemLookup } from 'node:dns/promises';
import { createServer } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { errorCode } from '../../base/problem.ts';
import { isLoopback } from '../../zookeeper/address.ts';

export type Lookup =
  | { readonly kind: 'found'; readonly addresses: readonly LookupAddress[] }
  /** `code` comes from getaddrinfo, such as `ENOTFOUND`. */
  | { readonly kind: 'failed'; readonly code: string }
  | { readonly kind: 'timeout' };

/** Longer than the 5 seconds after which the resolver tries its next DNS server. */
const defaultTimeoutMs = 6_000;
const threadPoolSize = 32;

/** A lookup cannot be cancelled and occupies a thread, so callers share one pending lookup per host. */
const pendingLookups = new Map<string, Promise<Lookup>>();

export async function lookUpHost(
  host: string,
  resolve = resolveAddresses,
  timeoutMs = defaultTimeoutMs,
): Promise<Lookup> {
  const timeout: Lookup = { kind: 'timeout' };
  const lookup = pendingLookups.get(host) ?? startLookup(host, resolve);
  return Promise.race([lookup, pause(timeoutMs, timeout, { ref: false })]);
}

function startLookup(host: string, resolve: typeof resolveAddresses): Promise<Lookup> {
  const lookup = resolve(host)
    .then(
      (addresses): Lookup => ({ kind: 'found', addresses }),
      (error): Lookup => ({ kind: 'failed', code: errorCode(error) }),
    )
    .finally(() => pendingLookups.delete(host));
  pendingLookups.set(host, lookup);
  return lookup;
}

/**
 * Resolves a name in an enlarged thread pool. By default, Node runs only two lookups at a time. If the DNS server drops the
 * queries for two names, such as those of guessed pods, the lookups of real members would queue behind them.
 *
 * Node reads UV_THREADPOOL_SIZE when the pool is first used. The variable is restored, so that ZooKeeper does not inherit it.
 */
function resolveAddresses(host: string): Promise<readonly LookupAddress[]> {
  const userSize = process.env.UV_THREADPOOL_SIZE;
  process.env.UV_THREADPOOL_SIZE = String(threadPoolSize);
  const addresses = systemLookup(host, { all: true });
  if (userSize === undefined) delete process.env.UV_THREADPOOL_SIZE;
  else process.env.UV_THREADPOOL_SIZE = userSize;
  return addresses;
}

export type HostLocation = 'loopback' | 'local' | 'remote';

/** Finds out whether a host is this machine, by binding to its addresses. Returns undefined if the name does not resolve. */
export async function locateHost(host: string): Promise<HostLocation | undefined> {
  const lookup = await lookUpHost(host);
  if (lookup.kind !== 'found') return undefined;
  // Java binds to the first address, and prefers IPv4.
  const preferred = lookup.addresses.find(({ family }) => family === 4) ?? lookup.addresses[0];
  if (isLoopback(preferred?.address ?? '')) return 'loopback';
  const areLocal = await Promise.all(lookup.addresses.map(({ address }) => isLocalAddress(address)));
  return areLocal.includes(true) ? 'local' : 'remote';
}

/** Binding fails with one of the two listed codes if the address is not this machine's. Any other result means that it is. */
function isLocalAddress(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => resolve(!['EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(errorCode(error))));
    server.listen({ host: address, port: 0 }, () => server.close(() => resolve(true)));
  });
}
