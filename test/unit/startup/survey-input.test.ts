import { describe, expect, it, vi } from 'vitest';
import type { DesiredMembers } from '../../../src/server/desired-members.ts';
import { hasEnsemble, resolveServer } from '../../../src/server/server.ts';
import { listAddresses, listenOnQuorumPort } from '../../../src/startup/peers/addresses.ts';
import { buildSurveyInput } from '../../../src/startup/survey-input.ts';
import { parseDynamicConfig } from '../../../src/volume/membership/format.ts';
import { buildLostHistory } from '../../../src/volume/records/history.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

describe('buildSurveyInput for a sole member with an empty volume', () => {
  it.each([
    {
      title: 'adds a note if it must wait for an existing ensemble',
      state: 'existing',
      notes: ['waiting-for-members'],
    },
    { title: 'adds no note if it may bootstrap', state: 'auto', notes: [] },
  ])('$title', ({ state, notes }) => {
    const environment = { ZK_REPLICAS: '1', ZK_MEMBERSHIP: 'dynamic', ZK_ENSEMBLE_STATE: state };
    const server = buildServer(environment, buildHost('zk-0.zk'), { mode: 'dynamic' });
    if (!hasEnsemble(server)) throw new Error('expected an ensemble');
    expect(buildSurveyInput(server, { kind: 'none' }).notes.map(({ id }) => id)).toEqual(notes);
  });
});

describe('buildSurveyInput for an empty volume with ZK_ENSEMBLE_STATE=existing and ZK_RESTORE_FROM', () => {
  const members = [{ id: 1, role: 'participant' }] as const;
  const statefulSet: DesiredMembers = { kind: 'members', members, isConfiguredList: false };
  const withheld = ['restore-from-withheld'];

  it.each<[string, Readonly<Record<string, string | undefined>>, DesiredMembers, string, readonly string[]]>([
    ['may restore with static membership', { ZK_MEMBERSHIP: 'static' }, { kind: 'none' }, 'empty', []],
    ['may restore in a StatefulSet', {}, statefulSet, 'empty', []],
    ['may restore without existing', { ZK_ENSEMBLE_STATE: 'auto' }, { kind: 'none' }, 'empty', []],
    ['waits outside Kubernetes', {}, { kind: 'none' }, 'lost', withheld],
    ['waits with a configured member list', {}, { ...statefulSet, isConfiguredList: true }, 'lost', withheld],
    ['waits for the API server', {}, { kind: 'unknown', why: 'timeout' }, 'lost', ['waiting-for-members']],
    [
      'waits in a StatefulSet without ZK_RESTORE_FROM',
      { ZK_RESTORE_FROM: undefined },
      statefulSet,
      'lost',
      ['waiting-for-members'],
    ],
  ])('%s', (_title, overrides, desired, content, noteIds) => {
    const environment = {
      ZK_REPLICAS: '1',
      ZK_MEMBERSHIP: 'dynamic',
      ZK_ENSEMBLE_STATE: 'existing',
      ZK_RESTORE_FROM: '/backup.tar',
      ...overrides,
    };
    const server = buildServer(environment, buildHost('zk-0.zk'));
    if (!hasEnsemble(server)) throw new Error('expected an ensemble');
    const { self, notes } = buildSurveyInput(server, desired);
    expect([self.content, notes.map(({ id }) => id)]).toEqual([content, noteIds]);
  });
});

describe('buildSurveyInput for a volume with a stored member list', () => {
  it.each([
    ['queries the stored address of a member that has moved', ['zk-0', 'moved'], true, ['moved', 'zk-1']],
    ['does not query the stored addresses of a copied volume', ['prod-0', 'prod-1'], true, ['zk-1']],
    ['does not query them after the copy has lost its data', ['prod-0', 'prod-1'], false, ['zk-1']],
  ])('%s', (_title, storedHosts, hasValidSnapshot, expected) => {
    const environment = {
      ZK_SERVERS: 'zk-0:2888:3888 zk-1:2888:3888',
      ZK_MY_ID: '1',
      ZK_MEMBERSHIP: 'dynamic',
    };
    const inputs = buildServer(environment, buildHost('zk-0'));
    const lines = storedHosts.map((host, index) => `server.${index + 1}=${host}:2888:3888:participant`);
    const history = buildLostHistory({ id: 1, zookeeper: null, toolkit: '', time: inputs.time }, 'dynamic');
    const server = resolveServer({
      ...inputs,
      volume: { ...inputs.volume, hasValidSnapshot, history: renderHistory(history) },
      dynamicConfig: {
        ...inputs.dynamicConfig,
        storedList: parseDynamicConfig(`${lines.join('\n')}\nversion=9`),
      },
    });
    if (!hasEnsemble(server)) throw new Error('expected an ensemble');
    const input = buildSurveyInput(server);
    const addresses = input.otherMembers.flatMap((member) => listAddresses(member, input));
    expect(addresses.map(({ host }) => host)).toEqual(expected);
  });
});

describe('buildSurveyInput with client addresses', () => {
  const list = (first: string, second = first) => ({
    ZK_SERVERS: `zk-0:2888:3888;${first} zk-1:2888:3888;${second}`,
  });

  it.each([
    ['loopback addresses', list('127.0.0.1:2181'), true],
    ["only the peer's address", list('2181', '10.0.2.12:2181'), true],
    ["only this server's address", list('10.0.2.11:2181', '2181'), true],
    ['an address for the TLS port', list('2181', '2181;10.0.2.12:2281'), true],
    ['a bind address', { ...list('2181'), ZK_CLIENT_PORT_ADDRESS: '127.0.0.1' }, true],
    ['a bind address and a replica count', { ZK_REPLICAS: '2', ZK_CLIENT_PORT_ADDRESS: '127.0.0.1' }, true],
    ['ports only', list('2181'), false],
    ['wildcards', list('0.0.0.0:2181', '[0:0:0:0:0:0:0:0]:2181'), false],
    ["the members' hosts", list('zk-0:2181', 'ZK-1:2181'), false],
    ['a replica count', { ZK_REPLICAS: '2' }, false],
    ['dynamic membership', { ...list('10.0.2.11:2181', '10.0.2.12:2181'), ZK_MEMBERSHIP: 'dynamic' }, false],
  ])('decides whether to fall back to the quorum ports with %s', (_title, environment, fallsBack) => {
    const mode = 'ZK_MEMBERSHIP' in environment ? 'dynamic' : 'static';
    const server = buildServer({ ZK_REPLICAS: undefined, ...environment }, buildHost('zk-0.zk'), { mode });
    if (!hasEnsemble(server)) throw new Error('expected an ensemble');
    const input = buildSurveyInput(server);
    const addresses = input.otherMembers.flatMap((member) => listAddresses(member, input));
    expect(addresses.map(({ host, fallback }) => [host.split('.')[0], fallback !== undefined])).toEqual([
      ['zk-1', fallsBack],
    ]);
  });

  it.each([
    ['false', 'zk-0'],
    ['true', undefined],
  ])(
    'answers where ZooKeeper will bind its quorum port, with ZK_QUORUM_LISTEN_ON_ALL_IPS=%s',
    async (value, expected) => {
      const environment = {
        ...list('127.0.0.1:2181'),
        ZK_REPLICAS: undefined,
        ZK_QUORUM_LISTEN_ON_ALL_IPS: value,
      };
      const server = buildServer(environment, buildHost('zk-0'));
      if (!hasEnsemble(server)) throw new Error('expected an ensemble');
      const listen = vi.fn(async () => ({ close: async () => {} }));
      await listenOnQuorumPort(buildSurveyInput(server), '127.0.0.1', listen);
      expect(listen.mock.calls).toEqual([[2888, expected]]);
    },
  );
});
