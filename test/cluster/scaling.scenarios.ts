// Scales ensembles under client traffic with the commands in docs/scaling.md. With dynamic membership, one command must
// result in the desired members without restarting the remaining pods.

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { checkout, Namespace } from './namespace.ts';
import type { Measurements, Scenario } from './report.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/kubernetes.md';

/** An ensemble that a scenario scales. */
interface Ensemble {
  readonly namespace: Namespace;
  readonly traffic: Traffic;
  /** The name of both the StatefulSet and the client Service. */
  readonly name: string;
}

const podNames = ({ name }: Ensemble, count: number) =>
  Array.from({ length: count }, (_, ordinal) => `${name}-${ordinal}`);

/** Runs a scaling command and waits for the membership to match. Fails if a remaining pod was replaced. */
async function resize(ensemble: Ensemble, from: number, to: number, command: string): Promise<Measurements> {
  const { namespace, traffic, name } = ensemble;
  const remainingPods = podNames(ensemble, Math.min(from, to));
  const uids = () => Promise.all(remainingPods.map((pod) => namespace.podUid(pod)));
  const originalUids = await uids();
  const servers = podNames(ensemble, to).map((pod) => `${pod}.${name}-headless:2181`);
  let seconds = '';
  const measurements = await traffic.measureDuring(`${name}:2181`, servers, async () => {
    const start = Date.now();
    await namespace.runShell(command);
    await namespace.untilReady(podNames(ensemble, to));
    await until(
      `the membership to settle at ${to}`,
      async () => (await settledMemberCount(ensemble)) === to,
      180_000,
    );
    seconds = secondsSince(start);
    await until(`the pods beyond ${to} to be gone`, async () => (await countPods(ensemble)) === to, 180_000);
  });
  expect(await uids()).toEqual(originalUids);
  return { ...measurements, note: `membership changed after ${seconds} s; no other pod restarted` };
}

/** Returns the member count, or undefined while the membership differs from the desired one. */
async function settledMemberCount({ namespace, name }: Ensemble): Promise<number | undefined> {
  const { text } = await namespace.tryShell(`kubectl exec ${name}-0 -- zk-member status --json 2>/dev/null`);
  const start = text.indexOf('{');
  const status = start < 0 ? undefined : JSON.parse(text.slice(start, text.lastIndexOf('}') + 1));
  return status?.isSettled ? status.members.length : undefined;
}

async function countPods({ namespace, name }: Ensemble): Promise<number> {
  const names = await namespace.kubectl('get', 'pods', '-o', 'name');
  return names.split('\n').filter((pod) => pod.startsWith(`pod/${name}-`)).length;
}

describe('kubectl scale', () => {
  let ensemble: Ensemble;
  shareDeployment(async () => {
    const namespace = await Namespace.create('scale', 'restricted');
    symlinkSync(checkout, join(namespace.directory, 'zk-bootstrap'));
    const [overlay = ''] = readSectionCode(guide, 'Install', 'yaml');
    namespace.write('kustomization.yaml', namespace.localize(overlay));
    await namespace.runShell('kubectl apply -k .');
    await namespace.untilReady(['zk-0', 'zk-1', 'zk-2']);
    ensemble = { namespace, traffic: await Traffic.create(namespace), name: 'zk' };
  });

  const steps: readonly (readonly [Scenario, number, number])[] = [
    ['scale-3-5', 3, 5],
    ['scale-5-3', 5, 3],
    ['scale-3-1', 3, 1],
    ['scale-1-3', 1, 3],
  ];
  const [scale = ''] = readSectionLines('docs/scaling.md', 'Scale a dynamic ensemble', 'kubectl scale');
  for (const [index, [id, from, to]] of steps.entries())
    scenario(id, () => resize(ensemble, from, to, scale.replace(/\d+$/, String(to))), {
      after: steps[index - 1]?.[0],
    });
});

describe('static membership', () => {
  const pods = ['zk-0', 'zk-1', 'zk-2'];
  let namespace: Namespace;
  let traffic: Traffic;
  shareDeployment(async () => {
    namespace = await Namespace.create('static', 'restricted');
    symlinkSync(checkout, join(namespace.directory, 'zk-bootstrap'));
    const [overlay = ''] = readSectionCode(guide, 'Install', 'yaml');
    const component = 'zk-bootstrap/deploy/kubernetes/components/static-membership';
    namespace.write(
      'kustomization.yaml',
      namespace.localize(overlay).replace(/^components:$/m, `components:\n  - ${component}`),
    );
    await namespace.runShell('kubectl apply -k .');
    await namespace.untilReady(pods);
    traffic = await Traffic.create(namespace);
  });

  const measureDuring = (action: () => Promise<void>) =>
    traffic.measureDuring(
      'zk:2181',
      pods.map((pod) => `${pod}.zk-headless:2181`),
      async () => {
        await action();
        await namespace.untilReady(pods);
      },
    );

  scenario('grow', () =>
    measureDuring(async () => {
      const [grow = '', overlay = ''] = readSectionCode('docs/scaling.md', 'Scale a static ensemble up');
      await namespace.runShell(grow);
      await namespace.untilReady([...pods, 'zk-3', 'zk-4']);
      await namespace.runShell(overlay);
      expect(await namespace.runShell(readSectionLines(guide, 'Verify', 'kubectl')[0] ?? '')).toMatch(
        /^ok: /m,
      );
    }),
  );

  scenario(
    'shrink',
    () =>
      measureDuring(async () => {
        await namespace.runShell(
          readSectionCode('docs/scaling.md', 'Scale a static ensemble down').join('\n'),
        );
        await namespace.runShell("sed -i '/five-servers/d' kustomization.yaml && kubectl apply -k .");
        await until('zk-3 to be gone', async () => !(await namespace.pod('zk-3').catch(() => undefined)));
      }),
    { after: 'grow' },
  );

  scenario('to-dynamic', async () => {
    const measurements = await measureDuring(async () => {
      // Restore the base manifests and their Role first. ZK_MEMBERSHIP=auto keeps the static member list.
      await namespace.runShell("sed -i '/static-membership/d' kustomization.yaml && kubectl apply -k .");
      await namespace.runShell(readSectionCode('docs/scaling.md', 'Change the membership mode')[0] ?? '');
    });
    await resize({ namespace, traffic, name: 'zk' }, 3, 5, 'kubectl scale statefulset zk --replicas=5');
    return measurements;
  });
});

describe('helm upgrade', () => {
  const [install = ''] = readSectionCode(guide, 'Install');
  const [installCommand = ''] = install.split(/^(?=helm -n)/m);
  let ensemble: Ensemble;
  shareDeployment(async () => {
    const namespace = await Namespace.create('upgrade', 'restricted');
    await namespace.runShell(installCommand);
    await namespace.untilReady([0, 1, 2].map((ordinal) => `zk-${ordinal}`));
    ensemble = { namespace, traffic: await Traffic.create(namespace), name: 'zk' };
  });

  const upgrade = installCommand.replace('helm install', 'helm upgrade').trimEnd();
  scenario('helm-3-5', () => resize(ensemble, 3, 5, `${upgrade} --set servers=5`));
  scenario('helm-5-3', () => resize(ensemble, 5, 3, `${upgrade} --set servers=3`), { after: 'helm-3-5' });
});
