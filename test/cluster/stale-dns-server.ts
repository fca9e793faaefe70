// Runs in a pod as the DNS server of stale-dns.ts. Each line of stdin has a name and the address to answer with from then on.
import { createInterface } from 'node:readline';
import { startNameServer } from '../support/server/name-server.ts';

await using server = await startNameServer('0.0.0.0', Number(process.argv[2]));
for await (const line of createInterface(process.stdin)) {
  const [name = '', address = ''] = line.split(' ');
  server.set(name, { address });
}
