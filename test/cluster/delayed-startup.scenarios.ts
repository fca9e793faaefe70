// Tests that servers wait for a delayed pod or delayed DNS records, and then start without manual intervention.
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { holdsThroughout, until } from '../support/process/poll.ts';
import { checkout, Namespace } from './namespace.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';
import { Traffic } from './traffic.ts';

const pods = ['zk-0', 'zk-1', 'zk-2'];
const overlay = () => readSectionCode('docs/kubernetes.md', 'Install', 'yaml')[0] ?? '';

/** Each bootstrap scenario needs a fresh namespace. */
async function createNamespace(name: string): Promise<Namespace> {
  const namespace = await Namespace.create(name, 'restricted');
  symlinkSync(checkout, join(namespace.directory, 'zk-bootstrap'));
  return namespace;
}

let latePod: Namespace;
let lateNames: Namespace;
shareDeployment(async () => {
  latePod = await createNamespace('late-pod');
  lateNames = await createNamespace('late-names');
});

/** Waits until zk-0 logs the reason for waiting, then checks that it stays unready for 20 seconds. */
async function expectWaiting(namespace: Namespace, reason: RegExp): Promise<void> {
  const logs = () => namespace.kubectl('logs', 'zk-0').catch(() => '');
  await until('zk-0 to log why it is waiting', async () => reason.test(await logs()), 120_000);
  await holdsThroughout(
    async () => !(await namespace.isReady('zk-0')),
    () => 'zk-0 to wait',
    20_000,
  );
}

scenario('late-pod', async () => {
  await latePod.apply({
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: 'two' },
    spec: { hard: { pods: '2' } },
  });
  latePod.write('kustomization.yaml', latePod.localize(overlay()));
  await latePod.runShell('kubectl apply -k .');
  await expectWaiting(latePod, /note\[waiting-for-peers\]/);
  await latePod.kubectl('delete', 'resourcequota', 'two');
  // The controller does not watch quotas, and its backoff can exceed five minutes. A change makes it retry.
  await latePod.kubectl('annotate', 'statefulset', 'zk', 'quota=lifted');
  const start = Date.now();
  await latePod.untilReady(pods);
  expect((await latePod.pod('zk-0')).status.containerStatuses[0].restartCount).toBe(0);
  return { note: `ready ${secondsSince(start)} s after the quota was lifted` };
});

scenario('late-names', async () => {
  const kustomization = parseDocument(lateNames.localize(overlay()));
  // Without a selector, the Service has no endpoints, so the test controls the pods' DNS records.
  const patch = '- { op: remove, path: /spec/selector }';
  kustomization.set('patches', [{ target: { kind: 'Service', name: 'zk-headless' }, patch }]);
  lateNames.write('kustomization.yaml', kustomization.toString());
  await lateNames.runShell('kubectl apply -k .');
  await expectWaiting(lateNames, /note\[waiting-for-peers\]: .*: name not found/);
  const addresses = await waitForPodIps(pods);
  const start = Date.now();
  await publishDnsRecords(addresses);
  await lateNames.untilReady(pods);
  return { note: `ready ${secondsSince(start)} s after the records appeared` };
});

scenario(
  'old-address',
  async () => {
    const traffic = await Traffic.create(lateNames);
    const staleMs = 20_000;
    let recoverySeconds = '';
    const measurements = await traffic.measureDuring(
      'zk:2181',
      pods.map((pod) => `${pod}.zk-headless:2181`),
      async () => {
        // zk-0 has the lowest ID, so both peers connect to it by name.
        await lateNames.untilReplaced(['zk-0'], () => lateNames.kubectl('delete', 'pod', 'zk-0'));
        const addresses = await waitForPodIps(pods);
        await holdsThroughout(
          async () => !(await lateNames.isReady('zk-0')),
          () => 'zk-0 not to serve under its old address',
          staleMs,
        );
        const start = Date.now();
        await publishDnsRecords(addresses);
        await lateNames.untilReady(pods);
        recoverySeconds = secondsSince(start);
      },
    );
    return {
      ...measurements,
      note: `stale for ${staleMs / 1000} s; ready ${recoverySeconds} s after the update`,
    };
  },
  { after: 'late-names' },
);

/** Waits until each pod has an IP address and returns the addresses by pod name. */
async function waitForPodIps(names: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const podIp = async (name: string): Promise<string | undefined> => (await lateNames.pod(name)).status.podIP;
  return Object.fromEntries(
    await Promise.all(
      names.map(async (name) => [
        name,
        await until(`${name} to have an address`, () => podIp(name), 120_000),
      ]),
    ),
  );
}

/** Publishes the pods' DNS records, as the EndpointSlice controller does for a headless Service with a selector. */
function publishDnsRecords(addresses: Readonly<Record<string, string>>): Promise<void> {
  return lateNames.apply({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'zk-headless', labels: { 'kubernetes.io/service-name': 'zk-headless' } },
    addressType: 'IPv4',
    endpoints: Object.entries(addresses).map(([hostname, address]) => ({ addresses: [address], hostname })),
    ports: [{ name: 'client', port: 2181 }],
  });
}
