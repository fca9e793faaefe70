// Another number of servers under Bitnami's chart, which changes the member list and the replicas together, with nothing of
// it changed but the image and one variable.
import { afterAll, beforeAll } from 'vitest';
import type { Manifest } from '../support/kubernetes/kubernetes.ts';
import { bitnamiChart } from '../support/kubernetes/other-charts.ts';
import { until } from '../support/process/poll.ts';
import { Namespace, required } from './kubectl.ts';
import type { Measured } from './report.ts';
import { scenario, secondsSince } from './scenario.ts';
import { Traffic } from './traffic.ts';

const image = required(
  'ZK_TEST_COMPAT_IMAGE',
  'the image of the target compat, with the paths of other images',
);
const name = 'my-zookeeper';
const labels = { app: name };
const podsOf = (replicas: number) => Array.from({ length: replicas }, (_, ordinal) => `${name}-${ordinal}`);

/** What the chart applies for a number of replicas, with what only a real cluster asks for. */
function manifestsFor(replicas: number, namespace: string): readonly Manifest[] {
  const ports = ['client', 'follower', 'election'].map((port, index) => ({
    name: port,
    port: [2181, 2888, 3888][index],
  }));
  const all = bitnamiChart(replicas, namespace).map((manifest) => {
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
  return [...all, { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: service }];
}

let namespace: Namespace;
let traffic: Traffic;
beforeAll(async () => {
  namespace = await Namespace.create('bitnami');
  await namespace.apply(...manifestsFor(3, namespace.name));
  await untilAllServe(3);
  traffic = await Traffic.create(namespace);
});
afterAll(() => namespace[Symbol.asyncDispose]());

/** The chart calls a pod ready that answers, with or without a quorum. */
async function untilAllServe(replicas: number): Promise<void> {
  await until(
    `${replicas} servers to serve`,
    async () => {
      const asked = podsOf(replicas).map((pod) =>
        namespace.tryType(`kubectl exec ${pod} -- zk-ok --ready`).then(({ status }) => status === 0),
      );
      return (await Promise.all(asked)).every(Boolean);
    },
    300_000,
  );
}

async function resize(replicas: number): Promise<Measured> {
  let seconds = '';
  const servers = podsOf(replicas).map((pod) => `${pod}.${name}-headless:2181`);
  const measured = await traffic.under(`${name}:2181`, servers, async () => {
    const start = Date.now();
    await namespace.apply(...manifestsFor(replicas, namespace.name));
    await namespace.kubectl('rollout', 'status', `statefulset/${name}`, '--timeout=5m');
    await untilAllServe(replicas);
    seconds = secondsSince(start);
  });
  return { ...measured, note: `rolled out in ${seconds} s; the chart restarts every pod` };
}

scenario('bitnami-3-5', () => resize(5));
scenario('bitnami-5-3', () => resize(3));
