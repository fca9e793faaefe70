// Tests the check that avoids negative DNS caching of a pod name that does not exist yet. The name is first probed with
// another record type each second, so that a cached NXDOMAIN never applies to the address lookup.

import { Resolver } from 'node:dns/promises';
import { describe, expect, it } from 'vitest';
import type { Lookup } from '../../../../src/startup/peers/dns.ts';
import {
  isUnknownName,
  type PodNameIo,
  recordTypes,
  withPodNameCheck,
} from '../../../../src/startup/peers/pod-name.ts';
import { type Answer, startNameServer } from '../../../support/server/name-server.ts';

const pod = 'zk-1.zk-headless.ns.svc.cluster.local';
const found: Lookup = { kind: 'found', addresses: [{ address: '192.0.2.1', family: 4 }] };
const notFound: Lookup = { kind: 'failed', code: 'ENOTFOUND' };

/** Creates a lookup over a fake DNS server, whose names and clock the test controls. */
function createFakeDns(names: readonly string[], { isInCluster = true } = {}) {
  const dns = {
    nowMs: 5_000,
    names: new Set(names),
    /** The record type of each probe, or `address` for an address lookup. */
    queries: [] as string[],
    lookUp: (_host: string): Promise<Lookup> => Promise.resolve(notFound),
  };
  const io: PodNameIo = {
    isInCluster,
    isUnknown: async (host, type) => {
      dns.queries.push(type);
      return !dns.names.has(host);
    },
    nowMs: () => dns.nowMs,
    types: ['CAA', 'MX', 'SRV'],
  };
  dns.lookUp = withPodNameCheck(async (host) => {
    dns.queries.push('address');
    return dns.names.has(host) ? found : notFound;
  }, io);
  return dns;
}

describe('withPodNameCheck', () => {
  it('looks up the address immediately if the name exists', async () => {
    const dns = createFakeDns([pod]);
    expect([await dns.lookUp(pod), dns.queries]).toEqual([found, ['CAA', 'address']]);
  });

  it('probes with a new record type each second, and looks up the address only once the name exists', async () => {
    const dns = createFakeDns([]);
    for (const nowMs of [5_000, 5_999, 6_000]) {
      dns.nowMs = nowMs;
      expect(await dns.lookUp(pod)).toEqual(notFound);
    }
    expect(dns.queries).toEqual(['CAA', 'CAA', 'MX']);
    dns.names.add(pod);
    dns.nowMs = 7_000;
    expect(await dns.lookUp(pod)).toEqual(found);
    expect(dns.queries.slice(3)).toEqual(['SRV', 'address']);
  });

  it('does not probe again after the name was found', async () => {
    const dns = createFakeDns([pod]);
    await dns.lookUp(pod);
    dns.names.delete(pod);
    expect([await dns.lookUp(pod), dns.queries.slice(2)]).toEqual([notFound, ['address']]);
  });

  it('looks up the address after all record types have been used', async () => {
    const dns = createFakeDns([]);
    // The clock started at 5,000 ms, so the three record types have had one second each.
    dns.nowMs = 8_000;
    expect([await dns.lookUp(pod), dns.queries]).toEqual([notFound, ['address']]);
  });
});

describe('withPodNameCheck for a host that is not a qualified pod name', () => {
  it.each(['zk1', 'zk-0.zk-headless.ns.svc', 'zk1.example.com', '192.0.2.1', 'svc.example.com'])(
    'looks up %s without a probe',
    async (host) => {
      const dns = createFakeDns([host]);
      expect([await dns.lookUp(host), dns.queries]).toEqual([found, ['address']]);
    },
  );
});

it('looks up a pod name without a probe outside a cluster', async () => {
  const dns = createFakeDns([], { isInCluster: false });
  expect([await dns.lookUp(pod), dns.queries]).toEqual([notFound, ['address']]);
});

it.each(['SOA', 'TXT'])(
  'does not probe with %s, for which CoreDNS can report any name as existing',
  (type) => {
    expect(recordTypes).not.toContain(type);
  },
);

describe('isUnknownName', () => {
  it.each<{ reply: string; answer: Answer; isUnknown: boolean }>([
    { reply: 'no record of that type', answer: { address: '192.0.2.1' }, isUnknown: false },
    { reply: 'NXDOMAIN', answer: 'unknown', isUnknown: true },
    { reply: 'nothing', answer: 'silence', isUnknown: false },
  ])('returns $isUnknown if the DNS server replies with $reply', async ({ answer, isUnknown }) => {
    await using server = await startNameServer('127.0.0.1', 0);
    server.set(pod, answer);
    const resolver = new Resolver({ timeout: answer === 'silence' ? 50 : 5_000, tries: 1 });
    resolver.setServers([`127.0.0.1:${server.port}`]);
    expect(await isUnknownName(pod, 'CAA', resolver)).toBe(isUnknown);
    // The fake server records only address queries.
    expect(server.queries).toEqual([]);
  });
});
