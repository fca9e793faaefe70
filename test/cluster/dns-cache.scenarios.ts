// Tests that replacing pods keeps the quorum although DNS answers with old addresses, and that the wait which ensures it
// never leaves the client Service without an endpoint.
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { checkout, Namespace } from './namespace.ts';
import { Release } from './release.ts';
import type { Measurements } from './report.ts';
import { scenario, secondsSince } from './scenario.ts';
import { StaleDns } from './stale-dns.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/kubernetes.md';
const pods = ['zk-0', 'zk-1', 'zk-2'];

/** Installs the manifests with a stale DNS server, and checks that `replace` replaces each pod only when that is safe. */
async function measureWithStaleDns(replace: (namespace: Namespace) => Promise<void>): Promise<Measurements> {
  const namespace = await Namespace.create('stale-dns', 'restricted');
  await using dns = await StaleDns.start(namespace);
  symlinkSync(checkout, join(namespace.directory, 'zk-bootstrap'));
  const kustomization = parseDocument(namespace.localize(readSectionCode(guide, 'Install', 'yaml')[0] ?? ''));
  const patch = Object.entries(dns.podSpec).map(([key, value]) => ({
    op: 'add',
    path: `/spec/template/spec/${key}`,
    value,
  }));
  kustomization.set('patches', [{ target: { kind: 'StatefulSet' }, patch: JSON.stringify(patch) }]);
  namespace.write('kustomization.yaml', kustomization.toString());
  await namespace.runShell('kubectl apply -k .');
  await namespace.untilReady(pods);
  const traffic = await Traffic.create(namespace);
  const measurements = await traffic.measureDuring(
    'zk:2181',
    pods.map((pod) => `${pod}.zk-headless:2181`),
    async () => {
      await replace(namespace);
      await namespace.untilReady(pods);
    },
  );
  expect(dns.readyTooEarly).toEqual(new Set());
  return measurements;
}

scenario('stale-dns-rollout', () =>
  measureWithStaleDns(async (namespace) => {
    const [, waitForRollout = ''] = readSectionLines(guide, 'Update', 'kubectl');
    await namespace.runShell(`kubectl rollout restart statefulset/zk\n${waitForRollout}`);
  }),
);

scenario('stale-dns-evictions', () =>
  measureWithStaleDns(async (namespace) => {
    // Like a node upgrade, this evicts each pod as soon as the PodDisruptionBudget allows it.
    const tryToEvict = (pod: string) =>
      namespace.evict(pod).then(
        () => true,
        () => false,
      );
    for (const pod of pods.toReversed())
      await namespace.untilReplaced([pod], () =>
        until(`the eviction of ${pod}`, () => tryToEvict(pod), 120_000),
      );
  }),
);

scenario('slow-termination', async () => {
  const release = await Release.create('slow-termination');
  const { namespace } = release;
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml`, 3);
  // The preStop hook keeps the server of zk-0 running, without a quorum, for the rest of its grace period.
  const preStop = { exec: { command: ['bash', '-c', '[[ $HOSTNAME != zk-0 ]] || sleep 40'] } };
  const spec = { containers: [{ name: 'zookeeper', lifecycle: { preStop } }] };
  const patch = { spec: { updateStrategy: { type: 'OnDelete', rollingUpdate: null }, template: { spec } } };
  await namespace.kubectl('patch', 'statefulset', 'zk', '--patch', JSON.stringify(patch));
  await namespace.untilReplaced(pods, () => namespace.kubectl('delete', 'pod', ...pods));
  await namespace.untilReady(pods);

  const start = Date.now();
  const quickPods = ['zk-1', 'zk-2'];
  await namespace.untilReplaced(quickPods, () => namespace.kubectl('delete', 'pod', ...pods, '--wait=false'));
  const findReadyPod = async () => {
    for (const pod of quickPods) if (await namespace.isReady(pod)) return pod;
    return undefined;
  };
  const firstReady = await until('a new pod to be ready', findReadyPod, 120_000);
  const note = `the first new pod was ready after ${secondsSince(start)} s`;
  expect(await namespace.kubectl('logs', firstReady)).not.toContain('this pod is new');
  await namespace.untilReady(pods);
  return { note };
});

scenario('upgrade-after-scaling', async () => {
  const release = await Release.create('after-scaling');
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml --set servers=1`, 1);
  return await release.measureDuring(3, async () => {
    await release.runShell(`helm upgrade zk ${chart} -f values.yaml --set servers=3`);
    await release.upgrade('servers=3,tickTimeMs=3000', 3);
  });
});
