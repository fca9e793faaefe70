// Tests that the check of the peers' election ports resolves their names only through startup's lookup, which keeps a DNS
// server from caching the failure for a new pod.

import { expect, it } from 'vitest';
import type { Lookup } from '../../../src/startup/peers/dns.ts';
import { toLookupFunction } from '../../../src/startup/peers/query.ts';
import { checkElectionPorts } from '../../../src/tls/election-ports.ts';
import { fakeServer } from '../../support/fakes/fake-server.ts';
import { buildSettings } from '../../support/fixtures/settings.ts';

it.each<[Lookup, number]>([
  [{ kind: 'found', addresses: [{ address: '127.0.0.1', family: 4 }] }, 1],
  [{ kind: 'failed', code: 'ENOTFOUND' }, 0],
  [{ kind: 'timeout' }, 0],
])('after the lookup result %j, opens %i connections to the peer', async (result, connections) => {
  const tlsAlert = '\x15\x03\x03\x00\x02\x02\x28';
  await using peer = await fakeServer((socket) => socket.once('data', () => socket.end(tlsAlert)));
  const member = {
    host: 'localhost',
    serverPort: 2888,
    electionPort: peer.port,
    role: 'participant',
  } as const;
  const ensemble = { myId: 1, members: [1, 2].map((id) => ({ ...member, id })), groups: [], weights: [] };
  const hosts: string[] = [];
  const lookup = toLookupFunction({
    async lookup(host) {
      hosts.push(host);
      return result;
    },
  });
  const problems = await checkElectionPorts(buildSettings({ ZK_QUORUM_TLS_DIR: '/tls' }), ensemble, lookup);
  expect({ problems, hosts, connections: peer.connections() }).toEqual({
    problems: [],
    hosts: ['localhost'],
    connections,
  });
});
