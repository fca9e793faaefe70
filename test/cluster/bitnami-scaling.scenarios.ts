// Scales an ensemble under Bitnami's chart, which changes the member list and the replica count together. Only the image
// and ZK_MEMBERSHIP differ from the original chart.
import type { Manifest } from '../support/kubernetes/manifests.ts';
import { bitnamiChart } from '../support/kubernetes/third-party-charts.ts';
import { until } from '../support/process/poll.ts';
import { Namespace, requireEnv } from './namespace.ts';
import type { Measurements } from './report.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';
import { Traffic } from './traffic.ts';

const image = requireEnv('ZK_TEST_COMPAT_IMAGE', 'the image built from the compat target');
const name = 'my-zookeeper';
const labels = { app: name };
const podNames = (replicas: number) => Array.from({ length: replicas }, (_, ordinal) => `${name}-${ordinal}`);

/** Returns the chart's manifests for a replica count, completed with the fields that a real API server requires. */
function buildManifests(replicas: number, namespace: string): readonly Manifest[] {
  const ports = ['client', 'follower', 'election'].map((port, index) => ({
    name: port,
    port: [2181, 2888, 3888][index],
  }));
  const manifests = bitnamiChart(replicas, namespace).map((manifest) => {
    if (manifest.kind === 'ConfigMap') return { apiVersion: 'v1', ...manifest };
    if (manifest.kind === 'Service')
      return { apiVersion: 'v1', ...manifest, spec: { ...manifest.spec, selector: labels, ports } };
    const { template, ...spec } = manifest.spec;
    const [container] = template.spec.containers;
    const env = [...container.env, { name: 'ZK_MEMBERSHIP', value: 'auto' }];
    const containers = [{ ...container, name, image, imagePullPolicy: 'IfNotPresent', env }];
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
    return {
      apiVersion: 'apps/v1',
      ...manifest,
      spec: {
        ...spec,
        replicas,
        serviceName: `${name}-headless`,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { ...template.spec, containers } },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      },
    };
  });
  const service = { selector: labels, ports: ports.slice(0, 1) };
  return [...manifests, { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: service }];
}

let namespace: Namespace;
let traffic: Traffic;
shareDeployment(async () => {
  namespace = await Namespace.create('bitnami');
  await namespace.apply(...buildManifests(3, namespace.name));
  await untilAllServe(3);
  traffic = await Traffic.create(namespace);
});

/** Waits for a quorum on every pod. The chart's readiness probe passes without one. */
async function untilAllServe(replicas: number): Promise<void> {
  await until(
    `${replicas} servers to serve`,
    async () => {
      const probes = podNames(replicas).map((pod) =>
        namespace.tryShell(`kubectl exec ${pod} -- zk-ok --ready`).then(({ status }) => status === 0),
      );
      return (await Promise.all(probes)).every(Boolean);
    },
    300_000,
  );
}

async function resize(replicas: number): Promise<Measurements> {
  let seconds = '';
  const servers = podNames(replicas).map((pod) => `${pod}.${name}-headless:2181`);
  const measurements = await traffic.measureDuring(`${name}:2181`, servers, async () => {
    const start = Date.now();
    await namespace.apply(...buildManifests(replicas, namespace.name));
    await namespace.kubectl('rollout', 'status', `statefulset/${name}`, '--timeout=5m');
    await untilAllServe(replicas);
    seconds = secondsSince(start);
  });
  return { ...measurements, note: `rolled out in ${seconds} s; the chart restarts every pod` };
}

scenario('bitnami-3-5', () => resize(5));
scenario('bitnami-5-3', () => resize(3), { after: 'bitnami-3-5' });
