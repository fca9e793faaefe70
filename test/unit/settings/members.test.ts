// Tests how the member list and this server's ID follow from the hostname and ZK_REPLICAS, or from ZK_SERVERS.
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../src/base/host.ts';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { advertisedHost, resolveEnsemble } from '../../../src/settings/members.ts';
import { formatListedServer, toListedServer } from '../../../src/zookeeper/member-list.ts';
import { buildHost, buildSettings } from '../../support/fixtures/settings.ts';

/** Returns this server's ID and the server lines, or else the problem IDs by subject. */
function ensemble(host: Host, environment: Record<string, string>): unknown {
  const result = resolveEnsemble(host, buildSettings(environment));
  if (!('members' in result)) return Object.fromEntries(result.map(({ id, subject }) => [subject, id]));
  return {
    myId: result.myId,
    lines: result.members.map((member) => formatListedServer(toListedServer(member))),
  };
}

const three = { ZK_REPLICAS: '3' };
const pod = buildHost('zk-1.zk.default.svc.cluster.local');

describe('resolveEnsemble with dynamic membership', () => {
  const dynamic = buildSettings({ ...three, ZK_MEMBERSHIP: 'dynamic' });
  const resolvePod = (name: string) => resolveEnsemble(buildHost(`${name}.zk`), dynamic);

  it('appends a pod whose ordinal is too high for ZK_REPLICAS as a joining observer', () => {
    const ids = { members: [{ id: 1 }, { id: 2 }, { id: 3 }, { id: 6, host: 'zk-5.zk', role: 'observer' }] };
    expect(resolvePod('zk-5')).toMatchObject({ myId: 6, isJoining: true, ...ids });
  });

  it('does not mark a pod within the replicas as joining', () => {
    expect(resolvePod('zk-2')).toMatchObject({ myId: 3, members: [{ id: 1 }, { id: 2 }, { id: 3 }] });
    expect(resolvePod('zk-2')).not.toHaveProperty('isJoining');
  });
});

describe('resolveEnsemble with a replica count', () => {
  it.each<
    [what: string, host: Host, environment: Record<string, string>, myId: number, lines: readonly string[]]
  >([
    [
      'uses fully qualified names in a pod, and the ordinal plus one as the ID',
      pod,
      three,
      2,
      [
        'server.1=zk-0.zk.default.svc.cluster.local:2888:3888',
        'server.2=zk-1.zk.default.svc.cluster.local:2888:3888',
        'server.3=zk-2.zk.default.svc.cluster.local:2888:3888',
      ],
    ],
    [
      'uses short names outside a pod',
      buildHost('zk-0', false),
      { ZK_REPLICAS: '2' },
      1,
      ['server.1=zk-0:2888:3888', 'server.2=zk-1:2888:3888'],
    ],
    [
      'uses the configured ports',
      buildHost('zk-1.lan'),
      { ZK_REPLICAS: '2', ZK_SERVER_PORT: '4888', ZK_ELECTION_PORT: '5888' },
      2,
      ['server.1=zk-0.lan:4888:5888', 'server.2=zk-1.lan:4888:5888'],
    ],
    [
      'applies the first ordinal and the ID offset',
      buildHost('zk-11.lan'),
      { ZK_REPLICAS: '2', ZK_ORDINAL_START: '10', ZK_ID_OFFSET: '0' },
      11,
      ['server.10=zk-10.lan:2888:3888', 'server.11=zk-11.lan:2888:3888'],
    ],
    [
      'keeps the zero padding of zk-08',
      buildHost('zk-08.lan'),
      { ZK_REPLICAS: '9' },
      9,
      Array.from({ length: 9 }, (_, index) => `server.${index + 1}=zk-0${index}.lan:2888:3888`),
    ],
    [
      'takes the last number in the name as the ordinal',
      buildHost('zk-08-1.lan'),
      { ZK_REPLICAS: '2' },
      2,
      ['server.1=zk-08-0.lan:2888:3888', 'server.2=zk-08-1.lan:2888:3888'],
    ],
    [
      'combines the StatefulSet name with the pod index',
      buildHost('box.lan'),
      { ZK_REPLICAS: '2', ZK_HOST_NAME: 'zk', ZK_DOMAIN: 'lan', ZK_POD_INDEX: '1' },
      2,
      ['server.1=zk-0.lan:2888:3888', 'server.2=zk-1.lan:2888:3888'],
    ],
    [
      'accepts a pod index that matches the name',
      buildHost('zk-1.lan'),
      { ZK_REPLICAS: '2', ZK_POD_INDEX: '1' },
      2,
      ['server.1=zk-0.lan:2888:3888', 'server.2=zk-1.lan:2888:3888'],
    ],
    [
      'converts the host name to lower case',
      buildHost('ZK-1.LAN'),
      { ZK_REPLICAS: '2' },
      2,
      ['server.1=zk-0.lan:2888:3888', 'server.2=zk-1.lan:2888:3888'],
    ],
    [
      'accepts one replica with an ordinal',
      buildHost('zk-0'),
      { ZK_REPLICAS: '1' },
      1,
      ['server.1=zk-0:2888:3888'],
    ],
    [
      'accepts one replica without an ordinal',
      buildHost('box'),
      { ZK_REPLICAS: '1' },
      1,
      ['server.1=box:2888:3888'],
    ],
    [
      'accepts one replica with a configured ID',
      buildHost('box'),
      { ZK_REPLICAS: '1', ZK_MY_ID: '7' },
      7,
      ['server.7=box:2888:3888'],
    ],
    [
      'accepts an ID that matches the ordinal',
      buildHost('zk-0.lan'),
      { ZK_REPLICAS: '1', ZK_MY_ID: '1' },
      1,
      ['server.1=zk-0.lan:2888:3888'],
    ],
  ])('%s', (_what, host, environment, myId, lines) => {
    expect(ensemble(host, environment)).toEqual({ myId, lines });
  });

  it.each<
    [
      what: string,
      host: Host,
      environment: Record<string, string>,
      problems: Readonly<Record<string, ProblemId>>,
    ]
  >([
    ['no replicas', pod, {}, { ZK_REPLICAS: 'replicas-missing' }],
    ['no ordinal', buildHost('zk.lan'), three, { 'host name': 'ordinal-missing' }],
    [
      'no ordinal in the configured name',
      pod,
      { ...three, ZK_HOST_NAME: 'zk', ZK_DOMAIN: 'lan' },
      { ZK_HOST_NAME: 'ordinal-missing' },
    ],
    [
      'an ordinal outside the replicas',
      buildHost('zk-3.lan'),
      three,
      { ZK_REPLICAS: 'ordinal-outside-replicas' },
    ],
    [
      'an ordinal far outside the replicas',
      buildHost('zk-999999999.lan'),
      three,
      { ZK_REPLICAS: 'ordinal-outside-replicas' },
    ],
    [
      'an ordinal before the first',
      pod,
      { ...three, ZK_ORDINAL_START: '2' },
      { ZK_ORDINAL_START: 'ordinal-before-start' },
    ],
    ['no domain in a pod', buildHost('zk-1'), three, { domain: 'domain-missing' }],
    [
      'an id that differs from the name',
      pod,
      { ...three, ZK_MY_ID: '3' },
      { ZK_MY_ID: 'id-differs-from-ordinal' },
    ],
    [
      'a pod index that differs from the name',
      pod,
      { ...three, ZK_POD_INDEX: '2' },
      { ZK_POD_INDEX: 'pod-index-differs' },
    ],
    [
      'a pod index and no StatefulSet name',
      buildHost('box.lan'),
      { ...three, ZK_POD_INDEX: '1' },
      { ZK_POD_INDEX: 'pod-index-without-name' },
    ],
    [
      'no replicas, ordinal or domain',
      buildHost('box'),
      {},
      { ZK_REPLICAS: 'replicas-missing', 'host name': 'ordinal-missing', domain: 'domain-missing' },
    ],
  ])('reports %s', (_what, host, environment, problems) => {
    expect(ensemble(host, environment)).toEqual(problems);
  });

  it.each([
    ['0', 'ZK_REPLICAS=2, but pod zk-5 needs at least 6'],
    ['3', 'ZK_REPLICAS=2, but pod zk-5 needs at least 3'],
  ])(
    'names the number of replicas that an ordinal needs when ordinals start at %s',
    (ordinalStart, message) => {
      const settings = buildSettings({ ZK_REPLICAS: '2', ZK_ORDINAL_START: ordinalStart });
      expect(resolveEnsemble(buildHost('zk-5.lan'), settings)).toMatchObject([{ message }]);
    },
  );

  it('names serviceName as the fix of a missing domain', () => {
    const problems = resolveEnsemble(buildHost('zk-1'), buildSettings(three));
    expect(problems).toMatchObject([{ fix: expect.stringMatching(/serviceName.*ZK_DOMAIN/) }]);
  });

  it.each([
    ['zk-0.lan', { ZK_REPLICAS: 'many' }],
    ['box.lan', { ...three, ZK_HOST_NAME: '-' }],
    ['zk-0', { ...three, ZK_DOMAIN: '-' }],
  ])('reports no follow-up problem on %s for the invalid settings %j', (name, environment) => {
    const result = resolveEnsemble(buildHost(name), buildSettings(environment));
    expect('myId' in result ? [] : result).toEqual([]);
  });

  it.each([{ ZK_REPLICAS: 'many' }, { ...three, ZK_SERVERS: 'zk1' }])(
    'returns no ensemble for the invalid settings %j',
    (environment) => {
      expect(resolveEnsemble(buildHost('zk-0.lan'), buildSettings(environment))).toEqual([]);
    },
  );
});

describe('resolveEnsemble with a member list', () => {
  const list = { ZK_SERVERS: 'alpha:2888:3888 beta:2889:3889' };
  it.each([
    ['by the host name', buildHost('beta'), list, 2],
    ['by the configured ID', buildHost('elsewhere'), { ...list, ZK_MY_ID: '1' }, 1],
  ])('finds this server %s', (_what, host, environment, myId) => {
    expect(ensemble(host, environment)).toEqual({
      myId,
      lines: ['server.1=alpha:2888:3888', 'server.2=beta:2889:3889'],
    });
  });

  it('rejects a list that does not include this server', () => {
    expect(ensemble(buildHost('gamma'), list)).toEqual({ ZK_SERVERS: 'own-member-missing' });
  });
});

it('every pod derives the same member list, even with three-digit ordinals', () => {
  const lists = ['zk-0.zk', 'zk-99.zk', 'zk-100.zk', 'zk-200.zk'].map((name) => {
    const result = ensemble(buildHost(name), { ZK_REPLICAS: '201' }) as { readonly lines: readonly string[] };
    return result.lines.join(' ');
  });
  expect(new Set(lists).size).toBe(1);
});

it.each([
  ['a name', 'server.1=alpha:2888:3888 server.2=beta:2888:3888', 'beta'],
  ['a wildcard', 'server.1=alpha:2888:3888 server.2=0.0.0.0:2888:3888', undefined],
])('determines the advertised host from a line with %s', (_what, list, host) => {
  const result = resolveEnsemble(buildHost('elsewhere'), buildSettings({ ZK_SERVERS: list, ZK_MY_ID: '2' }));
  expect('myId' in result && advertisedHost(result)).toBe(host);
});

it('allows any ID for a single server without an ordinal', () => {
  expect(ensemble(buildHost('zookeeper', false), { ZK_REPLICAS: '1', ZK_MY_ID: '7' })).toMatchObject({
    myId: 7,
  });
});

it.each([
  { noun: 'pod', isPod: true },
  { noun: 'host', isPod: false },
])('the error for an ordinal that is too high calls the machine a $noun', ({ noun, isPod }) => {
  expect(resolveEnsemble(buildHost('zk-3.zk', isPod), buildSettings(three))).toMatchObject([
    { message: expect.stringContaining(`${noun} zk-3`) },
  ]);
});

it.each([
  ['zookeeper', { ZK_REPLICAS: '"1"' }],
  ['zk', { ...three, ZK_HOST_NAME: 'zk', ZK_POD_INDEX: '$(INDEX)' }],
  ['zk-3', { ...three, ZK_MEMBERSHIP: 'dinamic' }],
  ['zk-3', { ...three, ZK_ORDINAL_START: '"1"' }],
  ['zk-0', { ...three, ZK_MY_ID: '0', ZK_ID_OFFSET: '"0"' }],
  ['zookeeper', { ZK_SERVERS: 'a:2888:3888', ZK_MY_ID: '"1"' }],
])('resolveEnsemble reports no consequence of an invalid value on %s with %j', (name, environment) => {
  expect(ensemble(buildHost(name, false), environment)).toEqual({});
});

it('resolveEnsemble suggests a member list if the name of a machine happens to end in a number', () => {
  const host = buildHost('ip-10-0-0-12', false);
  expect(resolveEnsemble(host, buildSettings({ ZK_REPLICAS: '1' }))).toMatchObject([
    { id: 'ordinal-outside-replicas', fix: expect.stringContaining('ZK_SERVERS') },
  ]);
  expect(ensemble(host, { ZK_SERVERS: 'ip-10-0-0-12:2888:3888' })).toMatchObject({ myId: 1 });
});
