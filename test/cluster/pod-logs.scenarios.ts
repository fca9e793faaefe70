// Follows the fix for transaction logs that are deleted with their pod. Each StatefulSet begins with rolling updates and without a
// readiness probe, so that nothing but the fix keeps a change of its template from replacing every pod.
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { Namespace, requireEnv } from './namespace.ts';
import type { Measurements } from './report.ts';
import { scenario } from './scenario.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/migrating.md';
const [backUp = '', stopUpdates = '', resumeUpdates = ''] = readSectionCode(guide, 'Move the logs in a pod');
const compatImage = requireEnv(
  'ZK_TEST_COMPAT_IMAGE',
  'the compat image, which declares /datalog as a volume',
);
const znodeCount = 200;

interface Setup {
  readonly voters: number;
  readonly logs: 'anonymous' | 'emptyDir';
  readonly variables?: Readonly<Record<string, string>>;
}

interface Ensemble {
  readonly namespace: Namespace;
  readonly pods: readonly string[];
}

/** Deploys the README's StatefulSet with a PVC only at /data, and creates the znodes. */
async function deploy({ voters, logs, variables }: Setup): Promise<Ensemble> {
  const [printed = ''] = readSectionCode('README.md', 'Use your own StatefulSet', 'yaml');
  const [statefulSet, headless] = parseAllDocuments(printed).map((document) => document.toJS());
  const { spec } = statefulSet.spec.template;
  const environment = {
    ZK_REPLICAS: `${voters}`,
    ZK_DATA_DIR: '/data',
    ZK_DATA_LOG_DIR: '/datalog',
    ...variables,
  };
  statefulSet.spec.replicas = voters;
  Object.assign(spec.containers[0], {
    image: compatImage,
    env: Object.entries(environment).map(([name, value]) => ({ name, value })),
    readinessProbe: undefined,
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  });
  if (logs === 'emptyDir') {
    spec.volumes = [{ name: 'logs', emptyDir: {} }];
    spec.containers[0].volumeMounts.push({ name: 'logs', mountPath: '/datalog' });
  }
  const namespace = await Namespace.create('logs');
  const ensemble = { namespace, pods: Array.from({ length: voters }, (_, ordinal) => `zk-${ordinal}`) };
  await namespace.apply(statefulSet, headless);
  await namespace.untilReady(ensemble.pods);
  await expectServing(ensemble);
  await namespace.runShell(`seq -f 'create /kept-%g' ${znodeCount} | kubectl exec -i zk-0 -- zkCli.sh`);
  const id = logs === 'emptyDir' ? 'logs-not-persistent' : 'logs-on-anonymous-volume';
  expect(await namespace.kubectl('logs', 'zk-0')).toMatch(new RegExp(`${id}.*\n.*#move-the-logs-in-a-pod`));
  return ensemble;
}

async function expectServing({ namespace }: Ensemble): Promise<void> {
  // Without a readiness probe, a pod is ready before it has written its configuration.
  const isAlive = async () => (await namespace.tryShell('kubectl exec zk-0 -- zk-ok')).status === 0;
  await until('zk-0 to be alive', isAlive, 120_000);
  await namespace.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait 120');
}

async function expectZnodes(ensemble: Ensemble): Promise<void> {
  await expectServing(ensemble);
  for (const pod of ensemble.pods) {
    const listing = await ensemble.namespace.kubectl('exec', pod, '--', 'zkCli.sh', 'ls', '/');
    expect(listing.match(/kept-\d+/g), pod).toHaveLength(znodeCount);
  }
}

/** Restores the update strategy, and checks that the data now survives the replacement of all pods. */
async function finish(ensemble: Ensemble): Promise<Measurements> {
  const { namespace, pods } = ensemble;
  await expectZnodes(ensemble);
  await namespace.withoutReplacing(pods, async () => {
    await namespace.runShell(`${resumeUpdates}kubectl rollout status statefulset/zk`);
  });
  await namespace.untilReplaced(pods, () => namespace.kubectl('delete', 'pod', ...pods));
  await namespace.untilReady(pods);
  await expectZnodes(ensemble);
  expect(await namespace.kubectl('logs', 'zk-0')).not.toContain('warning[logs-');
  return { note: `all ${znodeCount} znodes remain, also after every pod is replaced again` };
}

async function moveWithResync({ namespace, pods }: Ensemble): Promise<void> {
  const [changeSettings = '', replacePod = ''] = readSectionCode(guide, 'Resync the members');
  expect(await namespace.runShell(backUp + stopUpdates + changeSettings)).toContain('verified');
  const rank = async (pod: string) => {
    const { status, text } = await namespace.tryShell(`kubectl exec ${pod} -- zk-ok --ready`);
    return { pod, rank: status === 0 ? 1 + Number(text.includes('leader')) : 0 };
  };
  for (const { pod } of (await Promise.all(pods.map(rank))).sort((a, b) => a.rank - b.rank))
    expect(await namespace.runShell(`POD=${pod}\n${replacePod}`)).toMatch(/^ok.*$(?!\n)/m);
}

async function moveWithRestore({ namespace, pods }: Ensemble): Promise<void> {
  const [replacePods = '', restore = ''] = readSectionCode(guide, 'Restore the backup');
  const [, file] = /^verified (\S+)/m.exec(await namespace.runShell(backUp)) ?? [];
  const isSingle = pods.length === 1;
  await namespace.runShell(stopUpdates + replacePods.replaceAll('zk-0 zk-1', pods.join(' ')));
  const { text } = await namespace.tryShell(`backup=${file}\n${restore}`);
  const [flag] = /--replace-ensemble=\w+/.exec(text) ?? [];
  expect(flag, text).toBeDefined();
  const output = await namespace.runShell(`backup=${file}\n${restore.replace('zk-restore', `$& ${flag}`)}`);
  if (isSingle) {
    await namespace.untilReplaced(pods, () => namespace.kubectl('delete', 'pod', 'zk-0'));
    return await namespace.untilReady(pods);
  }
  await followNextLine({ namespace, pods }, output);
}

async function followNextLine({ namespace, pods }: Ensemble, output: string): Promise<void> {
  const restart = readSectionCode('docs/restore.md', 'Restore over a serving ensemble')[2] ?? '';
  const heldIds = /next: run zk-member resync --force .*?\((.*?)\)/.exec(output)?.[1]?.split(', ') ?? [];
  const held = heldIds.map((id) => `zk-${Number(id) - 1}`);
  for (const pod of held) await namespace.kubectl('exec', pod, '--', 'zk-member', 'resync', '--force');
  if ((await namespace.kubectl('logs', 'zk-0')).includes('startup is on hold')) held.push('zk-0');
  for (const pod of pods) if (!held.includes(pod)) await namespace.runShell(restart.replaceAll('zk-0', pod));
}

async function restoreScenario(setup: Setup): Promise<Measurements> {
  const ensemble = await deploy(setup);
  await moveWithRestore(ensemble);
  return await finish(ensemble);
}

/** @param prepare runs under the writer, before the procedure */
async function resyncScenario(
  setup: Setup,
  prepare?: (namespace: Namespace) => Promise<void>,
): Promise<Measurements> {
  const ensemble = await deploy(setup);
  const { namespace, pods } = ensemble;
  await namespace.kubectl('create', 'service', 'clusterip', 'zk', '--tcp=2181');
  const traffic = await Traffic.create(namespace);
  const servers = pods.map((pod) => `${pod}.zk-headless:2181`);
  const measurements = await traffic.measureDuring('zk:2181', servers, async () => {
    await prepare?.(namespace);
    await moveWithResync(ensemble);
  });
  return { ...measurements, ...(await finish(ensemble)) };
}

async function loseLogs(namespace: Namespace, pods: readonly string[]): Promise<void> {
  await namespace.kubectl('delete', 'pod', ...pods);
  for (const pod of pods) {
    const hasFailed = async () => {
      const { text } = await namespace.tryShell(`kubectl logs ${pod}`);
      return /transaction-logs-missing.*\n.*#move-the-logs-in-a-pod/.test(text);
    };
    await until(`${pod} to report its lost logs`, hasFailed, 180_000);
  }
}

const laterSnapshots = { ZK_EXTRA_CONFIG: 'snapCount=70' };

scenario('logs-1', () => restoreScenario({ voters: 1, logs: 'anonymous' }));
scenario('logs-2', () => restoreScenario({ voters: 2, logs: 'anonymous' }));
scenario('logs-2-snapshots', () =>
  restoreScenario({ voters: 2, logs: 'emptyDir', variables: laterSnapshots }),
);
scenario('logs-3', () => resyncScenario({ voters: 3, logs: 'anonymous' }));
scenario('logs-3-lost', () =>
  resyncScenario({ voters: 3, logs: 'emptyDir' }, (namespace) => loseLogs(namespace, ['zk-2'])),
);
scenario('logs-3-majority-lost', async () => {
  const ensemble = await deploy({ voters: 3, logs: 'emptyDir' });
  await loseLogs(ensemble.namespace, ['zk-1', 'zk-2']);
  await moveWithRestore(ensemble);
  return await finish(ensemble);
});
