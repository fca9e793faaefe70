// Follows the fix for transaction logs that are deleted with their pod. Each StatefulSet begins with rolling updates and without a
// readiness probe, so that nothing but the fix keeps a change of its template from replacing every pod.
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { extract } from '../support/fixes/printed-fix.ts';
import { until } from '../support/process/poll.ts';
import { Namespace, requireEnv } from './namespace.ts';
import type { Measurements } from './report.ts';
import { scenario } from './scenario.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/logs-without-a-volume.md';
const [backUp = '', stopUpdates = '', resumeUpdates = '', useRecreate = ''] = readSectionCode(
  guide,
  'Move the logs in a pod',
);
const [replacePods = '', restore = ''] = readSectionCode(guide, 'Restore the backup');
const compatImage = requireEnv(
  'ZK_TEST_COMPAT_IMAGE',
  'the compat image, which declares /datalog as a volume',
);
const znodeCount = 200;

interface Setup {
  readonly voters: number;
  readonly logs: 'anonymous' | 'emptyDir';
  /** Sets the directories with flags instead of variables. */
  readonly hasFlags?: boolean;
  readonly variables?: Readonly<Record<string, string>>;
}

interface Ensemble {
  readonly namespace: Namespace;
  readonly pods: readonly string[];
}

/** Returns the README's StatefulSet with a PVC only at /data, and its Service. */
function buildManifests({ voters, logs, hasFlags, variables }: Setup) {
  const [printed = ''] = readSectionCode('README.md', 'Use your own StatefulSet', 'yaml');
  const [statefulSet, headless] = parseAllDocuments(printed).map((document) => document.toJS());
  const { spec } = statefulSet.spec.template;
  const environment = {
    ZK_REPLICAS: `${voters}`,
    ...(!hasFlags && { ZK_DATA_DIR: '/data', ZK_DATA_LOG_DIR: '/datalog' }),
    ...variables,
  };
  statefulSet.spec.replicas = voters;
  Object.assign(spec.containers[0], {
    image: compatImage,
    args: hasFlags ? ['--data-dir=/data', '--data-log-dir=/datalog'] : [],
    env: Object.entries(environment).map(([name, value]) => ({ name, value })),
    readinessProbe: undefined,
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  });
  if (logs === 'emptyDir') {
    spec.volumes = [{ name: 'logs', emptyDir: {} }];
    spec.containers[0].volumeMounts.push({ name: 'logs', mountPath: '/datalog' });
  }
  return { statefulSet, headless };
}

async function deploy(setup: Setup): Promise<Ensemble> {
  const { voters, logs } = setup;
  const { statefulSet, headless } = buildManifests(setup);
  const namespace = await Namespace.create('logs');
  const ensemble = { namespace, pods: Array.from({ length: voters }, (_, ordinal) => `zk-${ordinal}`) };
  await namespace.apply(statefulSet, headless);
  await namespace.untilReady(ensemble.pods);
  await createZnodes(ensemble);
  const id = logs === 'emptyDir' ? 'logs-not-persistent' : 'logs-on-anonymous-volume';
  expect(await namespace.kubectl('logs', 'zk-0')).toMatch(new RegExp(`${id}.*\n.*#move-the-logs-in-a-pod`));
  return ensemble;
}

async function createZnodes(ensemble: Ensemble): Promise<void> {
  await expectServing(ensemble);
  await ensemble.namespace.runShell(
    `seq -f 'create /kept-%g' ${znodeCount} | kubectl exec -i ${ensemble.pods[0]} -- zkCli.sh`,
  );
}

/** Without a readiness probe, a pod is ready before it has written its configuration. */
async function untilAlive({ namespace, pods: [pod] }: Ensemble): Promise<void> {
  const isAlive = async () => (await namespace.tryShell(`kubectl exec ${pod} -- zk-ok`)).status === 0;
  await until(`${pod} to be alive`, isAlive, 120_000);
}

async function expectServing(ensemble: Ensemble): Promise<void> {
  await untilAlive(ensemble);
  await ensemble.namespace.runShell(`kubectl exec ${ensemble.pods[0]} -- zk-ok --all --strict --wait 120`);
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

async function takeBackup(namespace: Namespace, pod: string): Promise<string> {
  return extract(await namespace.runShell(backUp.replaceAll('zk-0', pod)), /^verified (\S+)/m);
}

async function restoreBackup(namespace: Namespace, pod: string, file: string): Promise<string> {
  // The kubelet runs commands in a new container before it serves its log.
  const log = await until(`the log of ${pod}`, () => namespace.kubectl('logs', pod).catch(() => undefined));
  expect(log).not.toMatch(/warning\[logs-|transaction-logs-missing/);
  const command = `backup=${file}\n${restore.replace('zk-0', pod)}`;
  const { text } = await namespace.tryShell(command);
  const [flag] = /--replace-ensemble=\w+/.exec(text) ?? [];
  expect(flag, text).toBeDefined();
  return await namespace.runShell(command.replace('zk-restore', `$& ${flag}`));
}

async function moveWithRestore({ namespace, pods }: Ensemble, hasFlags = false): Promise<void> {
  const file = await takeBackup(namespace, 'zk-0');
  const patch = [
    { op: 'replace', path: '/spec/template/spec/containers/0/args/1', value: '--data-log-dir=/data' },
  ];
  const changeFlag = `kubectl patch statefulset zk --type=json -p '${JSON.stringify(patch)}'\n`;
  const commands = hasFlags ? changeFlag + replacePods.replace('ZK_DATA_LOG_DIR=/data', '') : replacePods;
  await namespace.runShell(stopUpdates + commands.replaceAll('zk-0 zk-1', pods.join(' ')));
  const output = await restoreBackup(namespace, 'zk-0', file);
  if (pods.length === 1) {
    await namespace.untilReplaced(pods, () => namespace.kubectl('delete', 'pod', 'zk-0'));
    return await namespace.untilReady(pods);
  }
  await followNextLine({ namespace, pods }, output);
}

async function followNextLine({ namespace, pods }: Ensemble, output: string): Promise<void> {
  const restart = readSectionCode('docs/restore.md', 'Restore over a serving ensemble')[2] ?? '';
  const held: string[] = [];
  for (const pod of pods)
    if ((await namespace.kubectl('logs', pod)).includes('startup is on hold')) held.push(pod);
  const toResync = /next: run zk-member resync --force .*; restart/.exec(output)?.[0].match(/(?<=\()zk-\d+/g);
  for (const pod of held.filter((name) => toResync?.includes(name)))
    await namespace.kubectl('exec', pod, '--', 'zk-member', 'resync', '--force');
  for (const pod of pods) if (!held.includes(pod)) await namespace.runShell(restart.replaceAll('zk-0', pod));
}

async function restoreScenario(setup: Setup): Promise<Measurements> {
  const ensemble = await deploy(setup);
  await moveWithRestore(ensemble, setup.hasFlags);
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
scenario('logs-2-flags', () => restoreScenario({ voters: 2, logs: 'emptyDir', hasFlags: true }));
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

scenario('logs-deployment', async () => {
  const { statefulSet } = buildManifests({
    voters: 1,
    logs: 'emptyDir',
    variables: { ZK_HOST_NAME: 'zk-0' },
  });
  const { selector, template, volumeClaimTemplates } = statefulSet.spec;
  template.spec.volumes.push({ name: 'data', persistentVolumeClaim: { claimName: 'data' } });
  template.spec.containers[0].readinessProbe = { exec: { command: ['zk-ok', '--ready'] }, timeoutSeconds: 5 };
  const namespace = await Namespace.create('logs');
  await namespace.apply(
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', ...volumeClaimTemplates[0] },
    { ...statefulSet, kind: 'Deployment', spec: { selector, template } },
  );
  let pod = '';
  async function untilNewPod(): Promise<Ensemble> {
    const findOnlyPod = async () => {
      const names = await namespace.kubectl('get', 'pods', '-o=jsonpath={.items[*].metadata.name}');
      return /^\S+$/.test(names) && names !== pod ? names : undefined;
    };
    pod = await until('a new pod to be the only one', findOnlyPod, 120_000);
    return { namespace, pods: [pod] };
  }
  await createZnodes(await untilNewPod());
  expect(await namespace.kubectl('logs', pod)).toMatch(/logs-not-persistent.*\n.*Recreate/);
  const file = await takeBackup(namespace, pod);
  await namespace.runShell(
    useRecreate + extract(replacePods, /(.*) &&/).replace('statefulset/', 'deployment/'),
  );
  await untilAlive(await untilNewPod());
  await restoreBackup(namespace, pod, file);
  // The first deletion is the procedure's last step.
  for (let deletions = 0; deletions < 2; deletions += 1) {
    await namespace.kubectl('delete', 'pod', pod);
    await expectZnodes(await untilNewPod());
  }
  return { note: `all ${znodeCount} znodes remain, also after the pod is replaced again` };
});
