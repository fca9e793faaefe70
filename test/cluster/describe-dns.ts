// Runs in a pod, and prints the TTL of the cluster's DNS and whether the DNS caches, in which case a record's TTL counts down.
import { resolve4, resolveSoa } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

const [, domain = ''] = / svc\.(\S+)/.exec(readFileSync('/etc/resolv.conf', 'utf8')) ?? [];
const { minttl } = await resolveSoa(domain);
const ttls = new Set<number | undefined>();
// The queries can go to different replicas, so two are not enough.
for (let count = 0; count < 8; count += 1) {
  ttls.add((await resolve4(`kubernetes.default.svc.${domain}`, { ttl: true }))[0]?.ttl);
  await pause(500);
}
console.log(`${minttl}, ${ttls.size > 1 ? 'cached' : 'not cached'}`);
