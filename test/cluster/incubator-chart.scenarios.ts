// Runs the incubator chart with only the image changed, then migrates it to this project's chart. The objects and probes
// match chart version 0.6.4, updated to current API versions.

import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { image, Namespace } from './namespace.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';
import { installStandIn } from './stand-in-chart.ts';
import { Traffic } from './traffic.ts';

const labels = { app: 'zookeeper', release: 'myzk' };
const pods = [0, 1, 2].map((ordinal) => `myzk-zookeeper-${ordinal}`);
const probe = { exec: { command: ['zkOk.sh'] }, initialDelaySeconds: 15, timeoutSeconds: 5 };
const environment = {
  ZK_REPLICAS: '3',
  ZK_HEAP_SIZE: '512M',
  ZK_TICK_TIME: '2000',
  ZK_INIT_LIMIT: '10',
  ZK_SYNC_LIMIT: '5',
  ZK_MAX_CLIENT_CNXNS: '60',
  ZK_SNAP_RETAIN_COUNT: '3',
  ZK_PURGE_INTERVAL: '1',
  ZK_LOG_LEVEL: 'INFO',
  ZK_CLIENT_PORT: '2181',
  ZK_SERVER_PORT: '2888',
  ZK_ELECTION_PORT: '3888',
};

const manifests = [
  {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'myzk-zookeeper', labels },
    spec: {
      serviceName: 'myzk-zookeeper-headless',
      replicas: 3,
      updateStrategy: { type: 'OnDelete' },
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          containers: [
            {
              name: 'zookeeper-server',
              imagePullPolicy: 'IfNotPresent',
              image,
              resources: { limits: { memory: '1Gi' }, requests: { cpu: '100m', memory: '1Gi' } },
              ports: [
                { containerPort: 2181, name: 'client' },
                { containerPort: 2888, name: 'server' },
                { containerPort: 3888, name: 'leader-election' },
              ],
              env: Object.entries(environment).map(([name, value]) => ({ name, value })),
              command: ['sh', '-c', 'zkGenConfig.sh && exec zkServer.sh start-foreground'],
              readinessProbe: probe,
              livenessProbe: probe,
              volumeMounts: [{ name: 'datadir', mountPath: '/var/lib/zookeeper', subPath: 'data' }],
            },
          ],
        },
      },
      volumeClaimTemplates: [
        {
          metadata: { name: 'datadir' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } } },
        },
      ],
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'myzk-zookeeper-headless', labels },
    spec: {
      clusterIP: 'None',
      selector: labels,
      ports: [
        { port: 2888, name: 'server' },
        { port: 3888, name: 'leader-election' },
      ],
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'myzk-zookeeper', labels },
    spec: { selector: labels, ports: [{ port: 2181, name: 'client' }] },
  },
];

const headless = 'myzk-zookeeper-headless';
/** This pod has the lowest ID. Election connections go from higher IDs to lower IDs, so its peers must resolve its name. */
const lowestIdPod = 'myzk-zookeeper-0';
const servers = pods.map((pod) => `${pod}.${headless}:2181`);

let namespace: Namespace;
let traffic: Traffic;
shareDeployment(async () => {
  namespace = await Namespace.create('old');
});

scenario('old-chart', async () => {
  const start = Date.now();
  await installStandIn(namespace, 'myzk', manifests);
  await namespace.untilReady(pods, 600_000);
  const startupSeconds = secondsSince(start);
  const zkCli = (...args: readonly string[]) =>
    namespace.kubectl('exec', 'myzk-zookeeper-0', '--', '/opt/zookeeper/bin/zkCli.sh', ...args);
  await until(
    'the ensemble to serve',
    async () => {
      await zkCli('create', '/foo', 'bar').catch(() => undefined);
      return /^bar$/m.test(await zkCli('get', '/foo').catch(() => ''));
    },
    120_000,
  );
  traffic = await Traffic.create(namespace);
  const { measurements, readyEarlySeconds } = await deletePod(lowestIdPod);
  return {
    ...measurements,
    note: `ready after ${startupSeconds} s; a recreated pod was ready ${readyEarlySeconds} s before it served`,
  };
});

scenario(
  'old-chart-names',
  async () => {
    const spec = JSON.stringify({ spec: { publishNotReadyAddresses: true } });
    await namespace.kubectl('patch', 'service', headless, '-p', spec);
    const { measurements, readyEarlySeconds } = await deletePod(lowestIdPod);
    return { ...measurements, note: `a recreated pod was ready ${readyEarlySeconds} s before it served` };
  },
  { after: 'old-chart' },
);

scenario(
  'old-chart-upgrade',
  () => {
    const guide = ['docs/migrating.md', 'From the incubator chart'] as const;
    const [orphan, upgrade, , verify] = readSectionCode(...guide);
    namespace.write(
      'values.yaml',
      `${namespace.localize(readSectionCode(...guide, 'yaml')[0] ?? '')}storage: 5Gi\n`,
    );
    return traffic.measureDuring('myzk-zookeeper:2181', servers, async () => {
      await namespace.runShell([orphan, upgrade, verify].join('\n'));
    });
  },
  { after: 'old-chart-names' },
);

/** Deletes a pod under client traffic, and measures how long its replacement is marked ready before it serves. */
async function deletePod(pod: string) {
  let readyEarlySeconds = '';
  const measurements = await traffic.measureDuring('myzk-zookeeper:2181', servers, async () => {
    await namespace.untilReplaced([pod], () => namespace.kubectl('delete', 'pod', pod));
    let readyAt: number | undefined;
    await until(
      `${pod} to be ready and to serve`,
      async () => {
        const serves = await namespace.kubectl('exec', pod, '--', 'zk-ok', '--ready').then(
          () => true,
          () => false,
        );
        if (readyAt === undefined && (await namespace.isReady(pod))) readyAt = Date.now();
        return serves && readyAt !== undefined;
      },
      300_000,
    );
    readyEarlySeconds = secondsSince(readyAt ?? Date.now());
    await namespace.untilReady(pods);
  });
  return { measurements, readyEarlySeconds };
}
