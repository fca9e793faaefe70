// How the number of servers is changed with the chart: what an upgrade keeps, so that no pod restarts, and which steps it
// refuses because the servers would.
import { describe, expect, it } from 'vitest';
import {
  environmentOf,
  find,
  helmTemplate,
  helmUpgrade,
  type Manifest,
  manifestsOf,
  notesWith,
} from '../support/kubernetes/kubernetes.ts';

async function installed(values: object): Promise<Manifest> {
  const { status, stdout, stderr } = await helmTemplate(values);
  if (status !== 0) throw new Error(stderr);
  return find(manifestsOf(stdout), 'StatefulSet');
}

async function upgraded(values: object, running: Manifest): Promise<Manifest> {
  const { status, stdout, stderr } = await helmUpgrade(values, running);
  if (status !== 0) throw new Error(stderr);
  return find(manifestsOf(stdout), 'StatefulSet');
}

const scaled = (statefulSet: Manifest, replicas: number) => ({
  ...statefulSet,
  spec: { ...statefulSet.spec, replicas },
});

it.each([
  ['dynamic', {}, 'auto'],
  ['dynamic beside logins of the scheme that zk-member has', { auth: { require: ['digest'] } }, 'auto'],
  [
    'static beside a value that needs it',
    { auth: { users: { secretName: 'zk-users' }, require: ['sasl'] } },
    undefined,
  ],
])('a new release is %s', async (_, values, membership) => {
  expect(environmentOf(await installed(values)).ZK_MEMBERSHIP).toBe(membership);
});

describe('a release with dynamic membership', () => {
  const dynamic = { membership: 'dynamic' };

  it.each([5, 1])('restarts no pod with servers: %i', async (servers) => {
    const running = await installed(dynamic);
    const after = await upgraded({ ...dynamic, servers }, running);
    expect(after.spec.replicas).toBe(servers);
    expect(after.spec.template).toEqual(running.spec.template);
  });

  it('keeps its membership without the value', async () => {
    const running = await installed(dynamic);
    expect((await upgraded({ servers: 5 }, running)).spec.template).toEqual(running.spec.template);
  });

  it('restarts no pod without a cluster to look into, when the first servers are given', async () => {
    const values = { membership: 'auto', bootstrapServers: 3 };
    const [three, five] = await Promise.all([installed(values), installed({ ...values, servers: 5 })]);
    expect(five.spec.template).toEqual(three.spec.template);
  });

  it('keeps what an autoscaler has chosen', async () => {
    const values = { ...dynamic, autoscaling: { enabled: true } };
    const running = await installed(values);
    expect(running.spec.replicas).toBe(3);
    expect((await upgraded(values, scaled(running, 5))).spec).toEqual(scaled(running, 5).spec);
  });

  it('warns of an autoscaler that may leave fewer than three servers', async () => {
    const notes = (minReplicas: number) =>
      notesWith({ ...dynamic, autoscaling: { enabled: true, minReplicas } });
    expect(await notes(1)).toContain('Warning: autoscaling.minReplicas is 1');
    expect(await notes(3)).not.toContain('autoscaling.minReplicas');
  });
});

describe('a release of before', () => {
  const ofBefore = { membership: 'static' };

  it('has the same pods after an upgrade', async () => {
    const running = await installed(ofBefore);
    const after = await upgraded({}, running);
    expect(after.spec.template).toEqual(running.spec.template);
    expect(environmentOf(after)).not.toHaveProperty('ZK_MEMBERSHIP');
  });

  it('goes by the steps that its servers accept', async () => {
    const [three, five] = await Promise.all([installed(ofBefore), installed({ ...ofBefore, servers: 5 })]);
    const grown = await upgraded({ servers: 5, updateStrategy: { type: 'OnDelete' } }, three);
    expect(environmentOf(grown).ZK_REPLICAS).toBe('5');
    expect(environmentOf(await upgraded({ servers: 5 }, grown)).ZK_REPLICAS).toBe('5');
    expect(environmentOf(await upgraded({ servers: 4 }, five)).ZK_REPLICAS).toBe('4');
  });

  it('becomes dynamic with its own list', async () => {
    const after = await upgraded(
      { servers: 5, membership: 'dynamic' },
      await installed({ ...ofBefore, servers: 5 }),
    );
    expect(environmentOf(after)).toMatchObject({ ZK_REPLICAS: '5', ZK_MEMBERSHIP: 'dynamic' });
  });
});

it.each<[string, object, object, readonly string[]]>([
  [
    'the size together with the membership',
    { membership: 'static' },
    { membership: 'dynamic', servers: 5 },
    [
      'membership changes from static to dynamic, and the number of servers from 3 to 5',
      'fix: first upgrade with servers: 3, and when all pods are replaced and ready, with servers: 5',
    ],
  ],
  [
    'the way back together with the size',
    { membership: 'dynamic' },
    { membership: 'static', servers: 1 },
    ['membership changes from dynamic to static, and the number of servers from 3 to 1'],
  ],
  [
    'two servers fewer at once, with a static list',
    { membership: 'static', servers: 5 },
    { servers: 3 },
    [
      'changes from 5 to 3 in one step, which is unsafe',
      'fix: upgrade with membership: dynamic and servers: 5, and when all pods are replaced and ready, with servers: 3; or',
      'servers: 4 first',
    ],
  ],
  [
    'a rolling update to more servers, with a static list',
    { membership: 'static' },
    { servers: 5 },
    ['changes from 3 to 5 with a static member list; the rolling update would stall'],
  ],
])('an upgrade refuses %s', async (_, before, after, words) => {
  const { status, stderr } = await helmUpgrade(after, await installed(before));
  expect(status).toBe(1);
  for (const each of words) expect(stderr).toContain(each);
});

it.each<[string, object, readonly string[]]>([
  [
    'the first servers of a static list',
    { membership: 'static', bootstrapServers: 3 },
    ['bootstrapServers is 3, which has no effect'],
  ],
  [
    'an autoscaler of a static list',
    { membership: 'static', autoscaling: { enabled: true } },
    ['autoscaling.enabled needs membership'],
  ],
  [
    'an autoscaler without a range',
    { membership: 'dynamic', autoscaling: { enabled: true, minReplicas: 7 } },
    ['autoscaling.minReplicas is 7, more than autoscaling.maxReplicas, 5'],
  ],
  [
    'too little time to leave',
    { membership: 'auto', terminationGracePeriodSeconds: 30 },
    ['terminationGracePeriodSeconds is 30; with membership: auto', 'fix: remove it, or set it to 60'],
  ],
  [
    'a login that every client needs',
    { membership: 'auto', auth: { users: { secretName: 'zk-users' }, require: ['sasl'] } },
    ['auth.require cannot be combined with membership: auto', 'fix: set membership: static, or remove auth'],
  ],
  ['a word that is none', { membership: 'elastic' }, ["at '/membership': value must be one of"]],
  ['the variable itself', { settings: { ZK_MEMBERSHIP: 'auto' } }, ['set membership instead']],
])('%s is refused with a fix', async (_, values, words) => {
  const { status, stderr } = await helmTemplate(values);
  expect(status).toBe(1);
  for (const each of words) expect(stderr).toContain(each);
});
