// Tests which members a StatefulSet with the IDs from 11 recognizes as its own pods.
import { expect, it } from 'vitest';
import { resolveHostname } from '../../../src/settings/hostname.ts';
import { isForeign, isSameHost } from '../../../src/settings/ownership.ts';
import { parseListedServer } from '../../../src/zookeeper/member-list.ts';
import { buildHost, buildSettings } from '../../support/fixtures/settings.ts';

const settings = buildSettings({ ZK_REPLICAS: '3', ZK_ID_OFFSET: '11' });
const deployment = { settings, names: resolveHostname(buildHost('zk-0.zk.new.svc'), settings) };

it.each([
  [12, 'zk-1.zk.new.svc', false],
  [12, 'zk-1', false],
  [12, 'ZK-1.zk.new.svc.cluster.local.', false],
  [19, 'zk-8.zk', false],
  [12, 'zk-1.zk.old.svc', true],
  [12, 'zk-10.zk.new.svc', true],
  [2, 'zk-1', true],
])('decides whether server %i at %s is foreign', (id, host, expected) => {
  expect(isForeign(deployment, parseListedServer(id, `${host}:2888:3888`))).toBe(expected);
});

it('recognizes an IPv6 address that ZooKeeper has expanded', () => {
  expect(isSameHost('fd00:0:0:0:0:0:0:1', 'fd00::1')).toBe(true);
  expect(isSameHost('fd00:0:0:0:0:0:0:1', 'fd00::10')).toBe(false);
});
