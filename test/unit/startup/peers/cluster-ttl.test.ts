// Tests the query for the TTL of a cluster's DNS against a DNS server on loopback.
import { Resolver } from 'node:dns/promises';
import { expect, it } from 'vitest';
import { queryClusterTtl } from '../../../../src/startup/peers/cluster-ttl.ts';
import { startNameServer } from '../../../support/server/name-server.ts';

it.each([
  ['zk-headless.ns.svc.corp.example', 'corp.example', { minimumTtl: 10 }, 10],
  ['zk-headless', 'cluster.local', { minimumTtl: 5 }, 5],
  ['zk-headless', 'cluster.local', 'unknown', undefined],
  ['zk-headless', 'cluster.local', 'silence', undefined],
] as const)('for %s, queries %s, and turns %j into %s', async (serviceDomain, zone, answer, expected) => {
  await using server = await startNameServer('127.0.0.1', 0);
  server.set(zone, answer);
  // The resolver's own timeout exceeds the test's, so only the function can end a query that gets no answer.
  const resolver = new Resolver({ timeout: 600_000, tries: 100 });
  resolver.setServers([`${server.address}:${server.port}`]);
  expect(await queryClusterTtl(serviceDomain, resolver)).toBe(expected);
});
