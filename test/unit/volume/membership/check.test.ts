// Tests the comparison of the configured members with the member list that ZooKeeper has stored. The mode `kept` means
// that the ensemble was switched from dynamic back to static membership, and still uses the stored list.
import { expect, it } from 'vitest';
import { resolveEnsemble } from '../../../../src/settings/members.ts';
import { checkMembers } from '../../../../src/volume/membership/check.ts';
import { indexById, parseListedServer, type Servers } from '../../../../src/zookeeper/member-list.ts';
import type { MembershipMode } from '../../../../src/zookeeper/membership-mode.ts';
import { buildHost, buildSettings } from '../../../support/fixtures/settings.ts';

/** Builds a stored member list for pods, in the specified order. */
function storedServers(...roles: readonly (readonly [id: number, role?: string])[]): Servers {
  return indexById(
    roles.map(([id, role = 'participant']) =>
      parseListedServer(id, `zk-${id - 1}.zk:2888:3888:${role};0.0.0.0:2181`),
    ),
  );
}

/** Returns the problems that server 1 of three pods reports. */
function check(
  mode: MembershipMode,
  storedList?: Servers,
  environment: Readonly<Record<string, string>> = {},
) {
  const settings = buildSettings({ ZK_REPLICAS: '3', ...environment });
  const ensemble = resolveEnsemble(buildHost('zk-0.zk'), settings);
  if (!('members' in ensemble)) throw new Error(JSON.stringify(ensemble));
  return checkMembers(mode, storedList, ensemble, settings);
}

const three = storedServers([3], [1], [2]);
const list = { ZK_REPLICAS: '', ZK_SERVERS: 'zk-0.zk:2888:3888 zk-1.zk:2888:3888' };

it.each<[string, ...Parameters<typeof check>]>([
  ['the same members', 'kept', three],
  ['a volume without members', 'kept', undefined],
  ['different members with dynamic membership', 'dynamic', storedServers([1], [2])],
  [
    'a stored list that static membership ignores',
    'static',
    indexById([parseListedServer(1, 'other:2888:3888;2181')]),
  ],
  ['a server that is not a member yet', 'dynamic', storedServers([2], [3])],
  ['a server that is temporarily an observer', 'dynamic', storedServers([1, 'observer'], [2], [3])],
])('accepts %s', (_what, ...args) => {
  expect(check(...args)).toEqual([]);
});

// Columns: title, stored members, environment, subject of the problem, part of its message.
it.each<[string, Servers, Readonly<Record<string, string>>, string, string]>([
  [
    'fewer members',
    storedServers([2], [1]),
    {},
    'ZK_REPLICAS',
    'lists the members 1, 2, 3, but dynamic membership changed them to 1, 2;',
  ],
  [
    'another role',
    storedServers([1], [2], [3, 'observer']),
    {},
    'ZK_REPLICAS',
    'changed them to 1, 2, 3 (observer);',
  ],
  ['more members than ZK_SERVERS', three, list, 'ZK_SERVERS', 'changed them to 1, 2, 3;'],
])(
  'rejects static membership if the stored list has %s',
  (_what, storedList, environment, subject, message) => {
    const problem = { id: 'kept-members-differ', severity: 'error', subject };
    expect(check('kept', storedList, environment)).toMatchObject([
      { ...problem, message: expect.stringContaining(message) },
    ]);
  },
);

it('warns if the configured address differs from the stored address', () => {
  const other = indexById([...three.values(), parseListedServer(1, 'zk-0.old:2888:3888:participant;2181')]);
  expect(check('dynamic', other)).toMatchObject([
    {
      id: 'member-address-differs',
      severity: 'warning',
      subject: 'server.1',
      message: expect.stringContaining(
        'is zk-0.zk:2888:3888;2181 in the settings, but the stored member list has zk-0.old:2888:3888;2181',
      ),
    },
  ]);
});

it('compares the address of this server regardless of its position in the list', () => {
  expect(check('dynamic', three, { ZK_HOST_NAME: 'zk-1.zk' })).toEqual([]);
});

it.each([
  ['[fd00::1]', '[fd00:0:0:0:0:0:0:1]'],
  ['ZK-0.zk.', 'ZK-0.zk.'],
])('accepts the host %s if ZooKeeper stored it as %s', (configured, stored) => {
  const servers = indexById([parseListedServer(1, `${stored}:2888:3888:participant;[0:0:0:0:0:0:0:0]:2181`)]);
  const environment = {
    ZK_REPLICAS: '',
    ZK_SERVERS: `${configured}:2888:3888`,
    ZK_MY_ID: '1',
    ZK_CLIENT_PORT_ADDRESS: '::',
  };
  expect(check('dynamic', servers, environment)).toEqual([]);
});
