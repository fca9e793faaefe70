// Tests the chart values that attach a release to a running ensemble.
import { describe, expect, it } from 'vitest';
import {
  containerEnvironment,
  findManifest,
  helmTemplate,
  helmTemplateWith,
  type Manifest,
  parseManifests,
  renderChart,
} from '../support/kubernetes/manifests.ts';

const servers = ['server.1=old-0.example:2888:3888;2181', 'server.2=old-1.example:2888:3888'];
const attached = { join: { servers }, settings: { ZK_ID_OFFSET: 11 } };

it.each([[servers], [servers.join(' ')]])(
  'passes the source %j to the servers, and admits it',
  async (value) => {
    const peer = { ipBlock: { cidr: '192.0.2.0/24' } };
    const { stdout, stderr } = await helmTemplate({
      ...attached,
      join: { servers: value },
      networkPolicy: { members: [peer] },
    });
    expect(stderr).toBe('');
    const manifests = parseManifests(stdout);
    expect(containerEnvironment(findManifest(manifests, 'StatefulSet'))).toMatchObject({
      ZK_JOIN_SERVERS: servers.join(' '),
    });
    expect(findManifest(manifests, 'NetworkPolicy').spec.ingress[0]).toMatchObject({
      from: [{ podSelector: {} }, peer],
      ports: [{ port: 2181 }, { port: 2888 }, { port: 3888 }],
    });
  },
);

it.each([
  [{ membership: 'static' }, 'join.servers needs dynamic membership'],
  [{ restore: { from: 's3://backups' } }, 'join.servers and restore.from'],
  [{ join: { servers: ['old-0.example:2181'] } }, 'is not a server line'],
  [{ settings: { ZK_JOIN_SERVERS: 'old:2888:3888' } }, 'set join.servers instead'],
])('rejects %j', async (values, message) => {
  const { status, stderr } = await helmTemplate({ ...attached, ...values });
  expect(stderr).toContain(message);
  expect(status).toBe(1);
});

describe('an upgrade of a release with ZK_ID_OFFSET=11', async () => {
  const running = findManifest(await renderChart({ settings: attached.settings }), 'StatefulSet');

  async function renderPod(values: object, lookups: Manifest = { StatefulSet: running }): Promise<Manifest> {
    const { stdout, stderr } = await helmTemplateWith(values, { lookups });
    expect(stderr).toBe('');
    return findManifest(parseManifests(stdout), 'StatefulSet').spec.template;
  }

  it.each([
    ['its StatefulSet', { StatefulSet: running }],
    ['an orphaned pod', { Pod: running.spec.template }],
  ])('takes an omitted offset from %s, and restarts no pod', async (_source, lookups) => {
    expect(await renderPod({}, lookups)).toEqual(running.spec.template);
  });

  it.each([
    [{ settings: { ZK_ID_OFFSET: 0 } }, '0'],
    [{ extraEnv: [{ name: 'ZK_ID_OFFSET', value: '1' }] }, '1'],
  ])('prefers %j', async (values, value) => {
    const { env } = (await renderPod(values)).spec.containers[0];
    expect(env.filter(({ name }: Manifest) => name === 'ZK_ID_OFFSET')).toMatchObject([{ value }]);
  });
});
