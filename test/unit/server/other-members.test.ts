// Tests how zk-gen-config resolves other members of the ensemble, to preview their configuration from any host.

import { describe, expect, it } from 'vitest';
import { findListMismatch, resolveAllMembers, resolveOrdinal } from '../../../src/server/other-members.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { problemsThrown } from '../../golden/problems/case.ts';
import { buildHost, buildServer, errorIds } from '../../support/fixtures/settings.ts';

const pod = buildHost('zk-1.zk.default.svc.cluster.local');
const machine = buildHost('build', false);
const three = { ZK_REPLICAS: '3' };
const list = { ZK_SERVERS: 'a:2888:3888 server.7=b:2888:3888' };

describe('resolveOrdinal', () => {
  // Columns: title, environment, local host, requested ordinal, and the expected server ID.
  it.each([
    ['the local pod', three, pod, 1, 2],
    ['another pod of the StatefulSet', three, pod, 2, 3],
    ['a pod, from a machine outside the ensemble', { ...three, ZK_HOST_NAME: 'zk-0.zk' }, machine, 2, 3],
    [
      'a pod whose StatefulSet does not start at ordinal 0',
      { ...three, ZK_ORDINAL_START: '5', ZK_HOST_NAME: 'zk-5.zk' },
      machine,
      6,
      7,
    ],
    ['a listed member, by its position', list, machine, 1, 7],
    ['a standalone server', { ZK_REPLICAS: '1' }, machine, 0, 1],
  ])('resolves the server ID of %s', (_what, environment, host, ordinal, id) => {
    const { plan, problems } = buildPlan(resolveOrdinal(buildServer(environment, host), ordinal));
    expect(errorIds(problems)).toEqual([]);
    expect(plan?.ensemble.myId).toBe(id);
  });

  it('ignores the local volume', () => {
    const server = buildServer(three, pod, { sharesDevice: true });
    expect(resolveOrdinal(server, 2)).toMatchObject({ sharesDevice: undefined, volume: { myId: undefined } });
  });

  it.each([
    ['beyond the member list', list, machine, 2, 'no-such-member'],
    ['when no member name is known', three, machine, 0, 'ordinal-missing'],
    ['beyond a single server', { ZK_REPLICAS: '1' }, machine, 2, 'ordinal-missing'],
    ['when the member list is invalid', { ZK_SERVERS: 'a:2888:x' }, machine, 0, 'invalid-value'],
    ['when the hostname is invalid', { ...three, ZK_HOST_NAME: 'zk-0.zk:2181' }, machine, 0, 'invalid-value'],
  ])('rejects an ordinal %s', async (_what, environment, host, ordinal, id) => {
    const problems = await problemsThrown(() => resolveOrdinal(buildServer(environment, host), ordinal));
    expect(problems).toMatchObject([{ id, severity: 'error' }]);
  });

  it.each([
    [{}, 'host name'],
    [{ ZK_HOST_NAME: 'build' }, 'ZK_HOST_NAME'],
  ])('reports the source of a hostname without an ordinal, with %j', async (environment, subject) => {
    const server = buildServer({ ...three, ...environment }, machine);
    expect(await problemsThrown(() => resolveOrdinal(server, 0))).toMatchObject([
      { id: 'ordinal-missing', severity: 'error', subject },
    ]);
  });
});

describe('resolveAllMembers', () => {
  it.each([
    ['a StatefulSet', { ...three, ZK_OBSERVERS: '1' }, pod, [1, 2, 3]],
    ['a member list', list, machine, [1, 7]],
    ['a member list, from a listed host', list, buildHost('a'), [1, 7]],
  ])('resolves matching server lists for %s', (_what, environment, host, ids) => {
    const members = resolveAllMembers(buildServer(environment, host));
    expect(members.map((member) => buildPlan(member).plan?.ensemble.myId)).toEqual(ids);
    expect(findListMismatch(members)).toBeUndefined();
  });

  const shortNames = ['zk-0', 'zk-1', 'zk-2'];
  it.each([
    ['pods with a domain', three, pod, shortNames.map((name) => `${name}.zk.default.svc.cluster.local`)],
    ['hosts without a domain', three, buildHost('zk-1', false), shortNames],
    ['a single server without an ordinal', { ZK_REPLICAS: '1' }, machine, ['build']],
  ])('derives the hostnames of %s', (_what, environment, host, names) => {
    const members = resolveAllMembers(buildServer(environment, host));
    expect(members.map(({ settings }) => settings.values.hostName)).toEqual(names);
  });
});

describe('findListMismatch', () => {
  it('describes two different server lists', () => {
    const [first] = resolveAllMembers(buildServer(three, pod));
    const [second] = resolveAllMembers(buildServer({ ...three, ZK_ELECTION_PORT: '4888' }, pod));
    if (!first || !second) throw new Error('no members');
    expect(findListMismatch([first, second])).toMatch(/3888 .* for the first member, .*4888 .*for member 2$/);
  });

  it('reports a member whose ensemble cannot be resolved', () => {
    expect(findListMismatch([buildServer(three, pod), buildServer(three, machine)])).toMatch(/for member 2$/);
  });
});
