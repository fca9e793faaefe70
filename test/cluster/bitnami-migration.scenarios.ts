// Takes over releases of a stand-in for Bitnami's chart as docs/migrating.md describes: three servers directly, with a
// rollback, and one server as a subchart.
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { parse } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { writeParentChart } from '../support/kubernetes/parent-chart.ts';
import { until } from '../support/process/poll.ts';
import { bitnamiStandIn, startServer } from './bitnami-stand-in.ts';
import { Namespace } from './namespace.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';
import { installStandIn } from './stand-in-chart.ts';
import { expectReplacedInTurn, untilAvailable } from './takeover-pace.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/migrating.md';
const waitForRollout = 'kubectl rollout status statefulset/my-zookeeper --timeout=4m';

let namespace: Namespace;

const zkCli = (pod: string, ...args: readonly string[]) =>
  namespace.kubectl('exec', pod, '--', '/opt/zookeeper/bin/zkCli.sh', ...args);

const listPvcs = () =>
  namespace.kubectl(
    'get',
    'pvc',
    '-o=jsonpath={range .items[*]}{.metadata.name} {.spec.volumeName}{"\\n"}{end}',
  );

/** Installs the stand-in in a new namespace, and creates the znode /kept. */
async function installWithData(pods: readonly string[]): Promise<void> {
  namespace = await Namespace.create('other');
  await installStandIn(namespace, 'my', bitnamiStandIn(pods.length));
  await namespace.untilReady(pods);
  const hasData = async () => {
    await zkCli('my-zookeeper-0', 'create', '/kept', 'yes').catch(() => undefined);
    return /^yes$/m.test(await zkCli('my-zookeeper-0', 'get', '/kept').catch(() => ''));
  };
  await until('the ensemble to serve', hasData, 120_000);
}

/** Runs `takeOver`, and checks that the pods then run this toolkit with the same PVCs and data. */
async function expectDataKept(pods: readonly string[], takeOver: () => Promise<unknown>): Promise<void> {
  const originalPvcs = await listPvcs();
  await takeOver();
  await namespace.untilReady(pods);
  for (const pod of pods) {
    expect((await namespace.pod(pod)).spec.containers[0].command).toBeUndefined();
    expect(await zkCli(pod, 'get', '/kept')).toMatch(/^yes$/m);
  }
  expect(await listPvcs()).toBe(originalPvcs);
}

describe('three servers', () => {
  const section = [guide, 'From another chart to this one'] as const;
  const pods = [0, 1, 2].map((ordinal) => `my-zookeeper-${ordinal}`);
  const servers = pods.map((pod) => `${pod}.my-zookeeper-headless:2181`);
  let traffic: Traffic;

  shareDeployment(async () => {
    await installWithData(pods);
    traffic = await Traffic.create(namespace);
  });

  scenario('other-chart', async () => {
    namespace.write('values.yaml', namespace.localize(readSectionCode(...section, 'yaml')[0] ?? ''));
    await untilAvailable(namespace, pods);
    const start = Date.now();
    const measurements = await traffic.measureDuring('my-zookeeper:2181', servers, () =>
      expectDataKept(pods, () => namespace.runShell(readSectionCode(...section).join('\n'))),
    );
    await expectReplacedInTurn(namespace, pods);
    return {
      ...measurements,
      note: `three servers replaced in ${secondsSince(start)} s, each on its existing PVC`,
    };
  });

  scenario(
    'other-chart-rollback',
    () =>
      traffic.measureDuring('my-zookeeper:2181', servers, async () => {
        await namespace.runShell(`helm rollback my\n${waitForRollout}`);
        // The old chart's readiness probe does not wait for a quorum.
        for (const pod of pods) {
          const serves = async () =>
            (await namespace.tryShell(`kubectl exec ${pod} -- zk-ok --ready`)).status === 0;
          await until(`${pod} to serve`, serves);
          expect((await namespace.pod(pod)).spec.containers[0].command).toContain(startServer);
        }
      }),
    { after: 'other-chart' },
  );
});

describe('one server', () => {
  const pods = ['my-zookeeper-0'];

  shareDeployment(async () => {
    await installWithData(pods);
    const [, example = ''] = readSectionCode(guide, 'Replace a subchart', 'yaml');
    const values = { enabled: true, ...parse(namespace.localize(example)).zookeeper };
    writeParentChart(join(namespace.directory, 'parent'), { alias: 'zookeeper', values, template: '' });
  });

  scenario('other-subchart', async () => {
    await expectDataKept(pods, () => namespace.runShell(`helm upgrade my parent\n${waitForRollout}`));
    return { note: 'same PVC and data' };
  });

  scenario(
    'ignored-claims',
    async () => {
      await namespace.runShell(
        'helm uninstall my --wait\nkubectl wait --for=delete pod/my-zookeeper-0 --timeout=2m',
      );
      const { text } = await namespace.tryShell('helm install my parent --set zookeeper.migrateFrom=');
      expect(text).toContain('an earlier release left the PVCs data-my-zookeeper-0');
      await expectDataKept(pods, () => namespace.runShell('helm install my parent'));
      return { note: 'with `migrateFrom`, it resumes with the data' };
    },
    { after: 'other-subchart' },
  );
});
