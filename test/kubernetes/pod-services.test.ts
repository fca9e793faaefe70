// Tests the optional client Service of each pod.
import { expect, it } from 'vitest';
import {
  findManifest,
  helmTemplate,
  type Manifest,
  renderChart,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const range = '192.0.2.0/24';
const listServices = (manifests: readonly Manifest[]) =>
  manifests.filter(({ kind, metadata }) => kind === 'Service' && metadata.name.endsWith('-client'));
const renderPolicy = (manifests: readonly Manifest[]) =>
  JSON.stringify(findManifest(manifests, 'NetworkPolicy'));

it('creates no Service and admits no range unless it is enabled', async () => {
  const manifests = await renderChart({ podServices: { sourceRanges: [range] } });
  expect(listServices(manifests)).toEqual([]);
  expect(renderPolicy(manifests)).not.toContain(range);
});

it('routes a load balancer to the client port of each ready pod', async () => {
  const podServices = { enabled: true, sourceRanges: [range], annotations: { hostname: '$(POD).example' } };
  const manifests = await renderChart({ fullnameOverride: 'zk', podServices });
  const { matchLabels } = findManifest(manifests, 'StatefulSet').spec.selector;
  expect(
    listServices(manifests).map(({ metadata: { name, annotations }, spec }) => ({ name, annotations, spec })),
  ).toEqual(
    ['zk-0', 'zk-1', 'zk-2'].map((pod) => ({
      name: `${pod}-client`,
      annotations: { hostname: `${pod}.example` },
      spec: {
        type: 'LoadBalancer',
        externalTrafficPolicy: 'Local',
        loadBalancerSourceRanges: [range],
        selector: { ...matchLabels, 'statefulset.kubernetes.io/pod-name': pod },
        ports: [{ name: 'client', port: 2181, targetPort: 'client' }],
      },
    })),
  );
  expect(findManifest(manifests, 'NetworkPolicy').spec.ingress).toContainEqual({
    from: expect.arrayContaining([{ ipBlock: { cidr: range } }]),
    ports: [{ port: 2181 }],
  });
});

it('assigns node ports by ordinal, and exposes only the TLS port if TLS is required', async () => {
  const podServices = { enabled: true, type: 'NodePort', nodePorts: [30181, 30182], sourceRanges: [range] };
  const manifests = await renderChart({ podServices, tls: { client: { secretName: 'tls' } } });
  const port = { name: 'secure-client', port: 2281, targetPort: 'secure-client' };
  const specs = listServices(manifests).map(({ spec }) => spec);
  expect(specs.map(({ ports }) => ports)).toEqual([
    [{ ...port, nodePort: 30181 }],
    [{ ...port, nodePort: 30182 }],
    [port],
  ]);
  expect(specs[0]).not.toHaveProperty('loadBalancerSourceRanges');
  expect(renderPolicy(manifests)).toContain(range);
});

it.each([
  [{ type: 'ClusterIP', nodePorts: [30181] }, 'podServices.nodePorts has no effect'],
  [{ nodePorts: [30181, 30181] }, 'podServices.nodePorts repeats a port'],
  [{ sourceRanges: ['everyone'] }, 'podServices.sourceRanges'],
])('rejects %j', async (values, message) => {
  expect((await helmTemplate({ podServices: { enabled: true, ...values } })).stderr).toContain(message);
});

it('warns without source ranges', async () => {
  const warnings = /admits no outside client.*anyone who can reach one/s;
  expect(await renderNotes({ podServices: { enabled: true } })).toMatch(warnings);
  expect(await renderNotes({ podServices: { enabled: true, sourceRanges: [range] } })).not.toMatch(
    /outside client|reach one/,
  );
});

it('omits null annotations, and writes other values that are not strings as JSON', async () => {
  const annotations = {
    removed: null,
    empty: '',
    flag: false,
    large: 10_000_000,
    nested: { name: '$(POD)' },
  };
  const manifests = await renderChart({
    fullnameOverride: 'zk',
    podServices: { enabled: true, annotations },
  });
  expect(listServices(manifests)[0]?.metadata.annotations).toEqual({
    empty: '',
    flag: 'false',
    large: '10000000',
    nested: '{"name":"zk-0"}',
  });
});

it.each([
  [false, 'zk.default:2181'],
  [true, 'zk-0-client.default:2181,zk-1-client.default:2181,zk-2-client.default:2181'],
])('prints the Services that exist if podServices.enabled is %s', async (enabled, connectString) => {
  const notes = await renderNotes({ fullnameOverride: 'zk', podServices: { enabled, type: 'ClusterIP' } });
  expect(notes).toContain(`Clients connect to ${connectString}.`);
  expect(notes.includes('For one address per server')).toBe(!enabled);
});
