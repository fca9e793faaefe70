// Tests the StatefulSet in the README, and follows the fixes that its pods print.
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { image, Namespace } from './namespace.ts';
import { scenario } from './scenario.ts';
import { Traffic } from './traffic.ts';

const [printed = ''] = readSectionCode('README.md', 'Use your own StatefulSet', 'yaml');
const manifests = printed.replace(/(?<=image: ).*/, image);
const withoutHold = manifests.replace(/.*ZK_HOLD_ON_VOLUME_ERROR.*\n/, '');
const pods = ['zk-0', 'zk-1', 'zk-2'];

async function untilLogged(namespace: Namespace, pod: string, pattern: RegExp): Promise<void> {
  const isLogged = async () => pattern.test((await namespace.tryShell(`kubectl logs ${pod}`)).text);
  await until(`${pod} to log ${pattern}`, isLogged, 180_000);
}

async function expectServing(namespace: Namespace, count: number): Promise<void> {
  const text = await namespace.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait 60');
  expect(text).toContain(`${count} of ${count} serve`);
}

/** Runs `action` on a new ensemble, under a writer. */
async function measure(text: string, action: (namespace: Namespace) => Promise<void>) {
  const namespace = await Namespace.create('readme');
  namespace.write('zk.yaml', text);
  await namespace.runShell('kubectl apply -f zk.yaml; kubectl create service clusterip zk --tcp=2181');
  await namespace.untilReady(pods);
  const traffic = await Traffic.create(namespace);
  const servers = pods.map((pod) => `${pod}.zk-headless:2181`);
  return await traffic.measureDuring('zk:2181', servers, () => action(namespace));
}

async function corrupt(namespace: Namespace, pod: string): Promise<void> {
  const overwrite = 'for file in /var/lib/zookeeper/*/version-2/*.*; do yes | head -c 4096 >$file; done';
  await namespace.tryShell(`kubectl exec ${pod} -- sh -c '${overwrite}; kill 1'`);
}

scenario('readme', async () => {
  const namespace = await Namespace.create('readme');
  namespace.write('zk.yaml', manifests);
  await namespace.runShell('grep -v podManagementPolicy zk.yaml | kubectl apply -f -');
  await untilLogged(namespace, 'zk-0', /fix: .*podManagementPolicy/);

  await namespace.runShell('kubectl delete statefulset zk --cascade=orphan; kubectl apply -f zk.yaml');
  await namespace.untilReady(pods);
  await expectServing(namespace, 3);
  return { note: 'all three servers are ready' };
});

scenario('readme-repair', () =>
  measure(manifests, (namespace) =>
    namespace.withoutReplacing(pods, async () => {
      await corrupt(namespace, 'zk-2');
      await untilLogged(namespace, 'zk-2', /startup is on hold.*\n.*#repair-a-pod-before-an-update/);
      await namespace.runShell(readSectionCode('docs/repair.md', 'Resync').join(''));
      await expectServing(namespace, 3);
    }),
  ),
);

for (const pod of ['zk-0', 'zk-1'] as const)
  scenario(`readme-hold-${pod}`, () =>
    measure(withoutHold, async (namespace) => {
      const steps = readSectionCode('docs/kubernetes.md', 'Repair a pod before an update').filter(
        (step) => !step.includes('helm upgrade'),
      );
      const healthy = pods.filter((name) => name !== pod);
      await namespace.withoutReplacing(healthy, async () => {
        await corrupt(namespace, pod);
        await untilLogged(
          namespace,
          pod,
          /set ZK_HOLD_ON_VOLUME_ERROR=true\n.*#repair-a-pod-before-an-update/,
        );
        await namespace.runShell(`POD=${pod}\n${steps.slice(0, -1).join('')}`);
      });
      await namespace.untilReplaced(healthy, () => namespace.runShell(steps.at(-1) ?? ''));
      await expectServing(namespace, 3);
    }),
  );

async function scaleToFive(namespace: Namespace): Promise<void> {
  await namespace.runShell('kubectl scale statefulset zk --replicas=5');
  await untilLogged(namespace, 'zk-3', /fix: .*scale back to 3; .*#scale-a-static-ensemble-up/);
}

scenario('readme-scale-back', () =>
  measure(withoutHold, (namespace) =>
    namespace.withoutReplacing(pods, async () => {
      await scaleToFive(namespace);
      await namespace.runShell('kubectl set env statefulset/zk ZK_REPLICAS=5');
      await untilLogged(namespace, 'zk-4', /fix: .*restore the previous ZK_REPLICAS.*scale back/);
      await namespace.runShell(`kubectl set env statefulset/zk ZK_REPLICAS=3
        kubectl scale statefulset zk --replicas=3
        kubectl rollout status statefulset/zk`);
      await expectServing(namespace, 3);
    }),
  ),
);

scenario('readme-scale-up', () =>
  measure(withoutHold, async (namespace) => {
    await scaleToFive(namespace);
    await namespace.runShell(readSectionCode('docs/scaling.md', 'Scale a static ensemble up')[0] ?? '');
    await expectServing(namespace, 5);
  }),
);
