// Tests scaling with the chart: which settings an upgrade preserves so that no pod restarts, and which changes the chart
// rejects because the servers would reject them.
import { describe, expect, it } from 'vitest';
import {
  containerEnvironment,
  findManifest,
  helmTemplate,
  helmUpgrade,
  type Manifest,
  parseManifests,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

/** Renders a new release and returns its StatefulSet. */
async function install(values: object): Promise<Manifest> {
  const { status, stdout, stderr } = await helmTemplate(values);
  if (status !== 0) throw new Error(stderr);
  return findManifest(parseManifests(stdout), 'StatefulSet');
}

/** Renders an upgrade of the `running` StatefulSet and returns the new StatefulSet. */
async function upgrade(values: object, running: Manifest): Promise<Manifest> {
  const { status, stdout, stderr } = await helmUpgrade(values, running);
  if (status !== 0) throw new Error(stderr);
  return findManifest(parseManifests(stdout), 'StatefulSet');
}

const scaled = (statefulSet: Manifest, replicas: number) => ({
  ...statefulSet,
  spec: { ...statefulSet.spec, replicas },
});

// The last column is the expected ZK_MEMBERSHIP. Static membership leaves the variable unset.
it.each([
  ['dynamic membership by default', {}, 'auto'],
  [
    'dynamic membership with digest authentication, which zk-member supports',
    { auth: { require: ['digest'] } },
    'auto',
  ],
  [
    'static membership if another value requires it',
    { auth: { users: { secretName: 'zk-users' }, require: ['sasl'] } },
    undefined,
  ],
])('installs a new release with %s', async (_, values, membership) => {
  expect(containerEnvironment(await install(values)).ZK_MEMBERSHIP).toBe(membership);
});

describe('a release with dynamic membership', () => {
  const dynamic = { membership: 'dynamic' };

  it.each([5, 1])('restarts no pod when it scales to %i servers', async (servers) => {
    const running = await install(dynamic);
    const after = await upgrade({ ...dynamic, servers }, running);
    expect(after.spec.replicas).toBe(servers);
    expect(after.spec.template).toEqual(running.spec.template);
  });

  it('stays dynamic if an upgrade omits the membership value', async () => {
    const running = await install(dynamic);
    expect((await upgrade({ servers: 5 }, running)).spec.template).toEqual(running.spec.template);
  });

  it('restarts no pod without cluster access if bootstrapServers is set', async () => {
    const values = { membership: 'auto', bootstrapServers: 3 };
    const [three, five] = await Promise.all([install(values), install({ ...values, servers: 5 })]);
    expect(five.spec.template).toEqual(three.spec.template);
  });

  it('keeps the replica count that an autoscaler has set', async () => {
    const values = { ...dynamic, autoscaling: { enabled: true } };
    const running = await install(values);
    expect(running.spec.replicas).toBe(3);
    expect((await upgrade(values, scaled(running, 5))).spec).toEqual(scaled(running, 5).spec);
  });

  it('warns if the autoscaler can scale below three servers', async () => {
    const notes = (minReplicas: number) =>
      renderNotes({ ...dynamic, autoscaling: { enabled: true, minReplicas } });
    expect(await notes(1)).toContain('Warning: autoscaling.minReplicas is 1');
    expect(await notes(3)).not.toContain('autoscaling.minReplicas');
  });
});

describe('an existing release with static membership', () => {
  const staticValues = { membership: 'static' };

  it('keeps its pod template in an upgrade', async () => {
    const running = await install(staticValues);
    const after = await upgrade({}, running);
    expect(after.spec.template).toEqual(running.spec.template);
    expect(containerEnvironment(after)).not.toHaveProperty('ZK_MEMBERSHIP');
  });

  it('allows the size changes that the servers accept', async () => {
    const [three, five] = await Promise.all([
      install(staticValues),
      install({ ...staticValues, servers: 5 }),
    ]);
    const grown = await upgrade({ servers: 5, updateStrategy: { type: 'OnDelete' } }, three);
    expect(containerEnvironment(grown).ZK_REPLICAS).toBe('5');
    expect(containerEnvironment(await upgrade({ servers: 5 }, grown)).ZK_REPLICAS).toBe('5');
    expect(containerEnvironment(await upgrade({ servers: 4 }, five)).ZK_REPLICAS).toBe('4');
  });

  it('switches to dynamic membership with its current size', async () => {
    const after = await upgrade(
      { servers: 5, membership: 'dynamic' },
      await install({ ...staticValues, servers: 5 }),
    );
    expect(containerEnvironment(after)).toMatchObject({ ZK_REPLICAS: '5', ZK_MEMBERSHIP: 'dynamic' });
  });
});

// Columns: label, installed values, values of the upgrade, parts of the error message.
it.each<[string, object, object, readonly string[]]>([
  [
    'a switch to dynamic membership together with a size change',
    { membership: 'static' },
    { membership: 'dynamic', servers: 5 },
    [
      'membership changes from static to dynamic, and the number of servers from 3 to 5',
      'fix: first upgrade with servers: 3, and when all pods are replaced and ready, with servers: 5',
    ],
  ],
  [
    'a switch to static membership together with a size change',
    { membership: 'dynamic' },
    { membership: 'static', servers: 1 },
    ['membership changes from dynamic to static, and the number of servers from 3 to 1'],
  ],
  [
    'shrinking a static list to a single server',
    { membership: 'static' },
    { servers: 1 },
    ['replaced and ready, with servers: 1\n'],
  ],
  [
    'removing two servers from a static list in one step',
    { membership: 'static', servers: 5 },
    { servers: 3 },
    [
      'changes from 5 to 3 in one step, which is unsafe',
      'fix: upgrade with membership: dynamic and servers: 5, and when all pods are replaced and ready, with servers: 3; or',
      'servers: 4 first',
    ],
  ],
  [
    'growing a static list in a rolling update',
    { membership: 'static' },
    { servers: 5 },
    ['changes from 3 to 5 with a static member list; the rolling update would stall'],
  ],
])('the chart rejects %s in an upgrade', async (_, before, after, messages) => {
  const { status, stderr } = await helmUpgrade(after, await install(before));
  expect(status).toBe(1);
  for (const message of messages) expect(stderr).toContain(message);
});

it.each<[string, object, readonly string[]]>([
  [
    'bootstrapServers with static membership',
    { membership: 'static', bootstrapServers: 3 },
    ['bootstrapServers is 3, which has no effect'],
  ],
  [
    'an autoscaler with static membership',
    { membership: 'static', autoscaling: { enabled: true } },
    ['autoscaling.enabled needs membership'],
  ],
  [
    'an autoscaler whose minimum exceeds its maximum',
    { membership: 'dynamic', autoscaling: { enabled: true, minReplicas: 7 } },
    ['autoscaling.minReplicas is 7, more than autoscaling.maxReplicas, 5'],
  ],
  [
    'a grace period that is too short to leave the ensemble',
    { membership: 'auto', terminationGracePeriodSeconds: 30 },
    ['terminationGracePeriodSeconds is 30; with membership: auto', 'fix: remove it, or set it to 60'],
  ],
  [
    'mandatory SASL authentication with auto membership',
    { membership: 'auto', auth: { users: { secretName: 'zk-users' }, require: ['sasl'] } },
    ['auth.require cannot be combined with membership: auto', 'fix: set membership: static, or remove auth'],
  ],
  [
    'an unknown membership mode',
    { membership: 'elastic' },
    ['membership: expected one of static, dynamic, auto'],
  ],
  ['ZK_MEMBERSHIP in settings', { settings: { ZK_MEMBERSHIP: 'auto' } }, ['set membership instead']],
])('the chart rejects %s and suggests a fix', async (_, values, messages) => {
  const { status, stderr } = await helmTemplate(values);
  expect(status).toBe(1);
  for (const message of messages) expect(stderr).toContain(message);
});

it.each([
  [{ servers: 3 }, undefined],
  [{ servers: 1 }, 'AlwaysAllow'],
  [{ servers: 1, autoscaling: { enabled: true, minReplicas: 1 } }, undefined],
  [{ servers: 1, podDisruptionBudget: { unhealthyPodEvictionPolicy: 'IfHealthyBudget' } }, 'IfHealthyBudget'],
])('gives %j the eviction policy %s', async (values, policy) => {
  const { spec } = findManifest(parseManifests((await helmTemplate(values)).stdout), 'PodDisruptionBudget');
  expect(spec.unhealthyPodEvictionPolicy).toBe(policy);
});
