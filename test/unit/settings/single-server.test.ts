// Tests that the replica count defaults to 1 only if nothing suggests that the server belongs to an ensemble.
import { expect, it } from 'vitest';
import { withSingleServer } from '../../../src/settings/hostname.ts';
import { resolveEnsemble } from '../../../src/settings/members.ts';
import { resolveSettings } from '../../../src/settings/resolve.ts';
import { buildHost, buildSettings } from '../../support/fixtures/settings.ts';

const replicas = (name: string, isPod: boolean, environment: Readonly<Record<string, string>>) =>
  withSingleServer(buildSettings(environment), buildHost(name, isPod)).values.replicas;

it.each([
  ['a container', '3f2a91c07b54', {}],
  ['a machine with a domain', 'build.example.org', {}],
  ['settings that are not about an ensemble', 'zookeeper', { ZK_HEAP_SIZE: '1g', ZK_CLIENT_PORT: '2182' }],
])('the replica count defaults to 1 for %s', (_what, name, environment) => {
  expect(replicas(name, false, environment)).toBe(1);
});

it.each([
  { sign: 'a pod', name: 'zookeeper', isPod: true, environment: {} },
  { sign: 'an ordinal', name: 'zk-0', isPod: false, environment: {} },
  {
    sign: 'a Kubernetes domain',
    name: 'zookeeper.zk.default.svc.cluster.local',
    isPod: false,
    environment: {},
  },
  { sign: 'a configured ID', name: 'zookeeper', isPod: false, environment: { ZK_MY_ID: '2' } },
  {
    sign: 'a member list',
    name: 'zookeeper',
    isPod: false,
    environment: { ZK_SERVERS: 'zookeeper:2888:3888' },
  },
  {
    sign: 'an invalid replica count',
    name: 'zookeeper',
    isPod: false,
    environment: { ZK_REPLICAS: 'three' },
  },
])('the replica count has no default for $sign', ({ name, isPod, environment }) => {
  expect(replicas(name, isPod, environment)).toBeUndefined();
});

it('withSingleServer preserves the other settings and their problems', () => {
  const settings = buildSettings({ ZK_CLIENT_PORT: '2182', ZK_TICK_TIME: 'long' });
  const single = withSingleServer(settings, buildHost('zookeeper', false));
  expect(single).toMatchObject({ invalid: settings.invalid, values: { ...settings.values, replicas: 1 } });
  expect(single.origins).toMatchObject(settings.origins);
  expect(single.problems.map(({ id }) => id)).toEqual([
    ...settings.problems.map(({ id }) => id),
    'single-server-assumed',
  ]);
  expect(settings.problems).toHaveLength(1);
});

it('the replica count has no default if the member list is invalid', () => {
  expect(replicas('zookeeper', false, { ZK_SERVERS: 'a:b:c' })).toBeUndefined();
});

it('the replica count has no default if the member list file is unreadable', () => {
  const files = new Map([['ZK_SERVERS_FILE', { path: '/run/servers', code: 'ENOENT' }]]);
  const settings = resolveSettings({ flags: new Map(), environment: {}, files });
  expect(withSingleServer(settings, buildHost('zookeeper', false)).values.replicas).toBeUndefined();
});

it.each([
  ['replicas-missing', 'ZK_SERVERS_FILE', 'zk-0', {}],
  ['replicas-missing', 'ZK_REPLICAS_FILE', 'zk-0', {}],
  ['ordinal-missing', 'ZK_SERVERS_FILE', 'zookeeper', { ZK_REPLICAS: '3' }],
  ['single-server-assumed', 'ZK_SERVERS_FILE', 'zookeeper', {}],
])('%s names the empty file of %s', (id, variable, name, environment) => {
  const host = buildHost(name, false);
  const files = new Map([[variable, { path: '/run/servers', text: '\n' }]]);
  const settings = withSingleServer(resolveSettings({ flags: new Map(), environment, files }), host);
  const result = resolveEnsemble(host, settings);
  expect('members' in result ? settings.problems : result).toMatchObject([
    { id, message: expect.stringContaining(`${variable} points to "/run/servers", which is empty`) },
  ]);
});
