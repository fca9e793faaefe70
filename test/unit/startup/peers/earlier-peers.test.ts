// Tests which peers count as pods of the same Service that started before this server.
import { expect, it } from 'vitest';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import { EarlierPeers } from '../../../../src/startup/peers/earlier-peers.ts';
import { absent, serving, waiting } from '../../../support/fixtures/peer-states.ts';

const domain = 'zk-headless.ns.svc.cluster.local';
const ready = serving(1, 2, 3);

function collect(host: string, ...replies: readonly PeerState[]) {
  const peers = new EarlierPeers();
  for (const reply of replies) peers.recordReplies([{ id: 2, host }], new Map([[2, reply]]));
  return peers.inDomain(domain).get(2);
}

it.each([`zk-1.${domain}`, 'zk-1.zk-headless', 'zk-1.zk-headless.ns.svc', `ZK-1.${domain}.`])(
  'counts the peer %s',
  (host) => expect(collect(host, ready)).toBe(ready),
);

it.each([
  'old-1.old-headless.ns.svc.cluster.local',
  'zk-1.zk-headless.other',
  'zk1.example.com',
  '192.0.2.1',
])('ignores the peer %s, which is not behind the same Service', (host) =>
  expect(collect(host, ready)).toBeUndefined(),
);

it('ignores a peer that it has seen waiting, even if that peer then starts first', () => {
  expect(collect(`zk-1.${domain}`, absent, waiting(), ready)).toBeUndefined();
});

it('keeps only the latest reply, because the earlier pod may have terminated', () => {
  expect(collect(`zk-1.${domain}`, ready, absent)).toBe(absent);
});
