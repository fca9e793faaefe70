// Tests the chart's rollout check while a client writes: it rejects upgrades and rollbacks that would lose the quorum,
// and accepts the others.
import { describe, expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart, parseAllManifests } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { dataDirectory, Release, smallServers } from './release.ts';
import { scenario, shareDeployment } from './scenario.ts';

const guide = 'docs/kubernetes.md';
const voters = ['zk-0', 'zk-1', 'zk-2'];
const upgrade = `helm upgrade zk ${chart} --reset-then-reuse-values`;
const changeTemplate = `${upgrade} --set podAnnotations.changed=once`;

let release: Release;

/** Installs one release for the scenarios of the enclosing group. */
function useRelease(name: string, values: string, pods: readonly string[] = voters): void {
  shareDeployment(async () => {
    release = await Release.create(name);
    await release.runShell(`helm install zk ${chart} -f values.yaml --set ${smallServers},${values}`);
    await release.namespace.untilReady(pods);
  });
}

/** Runs `action` while a pod is unready, and verifies that no other voter restarts. */
async function whileUnready(pod: string, action: () => Promise<void>): Promise<void> {
  await release.hold(pod);
  await release.namespace.withoutReplacing(
    voters.filter((voter) => voter !== pod),
    action,
  );
  await release.endHold(pod);
  await release.namespace.untilReady(voters);
}

/** Restarts a pod with a corrupt volume. Without automatic resync, it stays on hold. */
async function corruptVolume(pod: string): Promise<void> {
  await release.runShell(`kubectl exec ${pod} -- truncate -s 0 ${dataDirectory}/version-2/currentEpoch
    kubectl delete pod ${pod}`);
  await release.untilHeld(pod);
}

/** Verifies that the check rejects a command because of `pod`, and returns a command that prints the report. */
async function expectRejection(command: string, pod: string, restarted = 'zk-2'): Promise<string> {
  const { status, text } = await release.namespace.tryShell(command);
  expect(text).toContain(`would lose the quorum when it restarts ${restarted}, because ${pod} is not ready`);
  expect(status).toBe(1);
  return /kubectl -n \S+ logs job\/[\w-]+/.exec(text)?.[0] ?? 'false';
}

const extractCommands = (output: string) => output.match(/(?<=^ {9})(?:until )?kubectl .*/gm) ?? [];

async function readLastRevision(): Promise<{ revision: number; status: string }> {
  return JSON.parse(await release.runShell('helm history zk --max=1 --output=json'))[0];
}

async function rejectUpgradeAndRollback(pod: string): Promise<void> {
  await expectRejection(changeTemplate, pod);
  // The rejected revision serves as a rollback target with a different pod template.
  const { revision } = await readLastRevision();
  const report = await release.runShell(await expectRejection(`helm rollback zk ${revision}`, pod));
  const [cancel = ''] = extractCommands(report);
  await release.runShell(cancel);
  expect((await readLastRevision()).status).not.toBe('pending-rollback');
}

/** Runs an upgrade and its rollback, each of which replaces zk-2 and then waits for it. */
async function acceptUpgradeAndRollback(): Promise<void> {
  // This unchanged upgrade becomes the rollback target, because the preceding revision may be a rejected one.
  await release.runShell(upgrade);
  for (const command of [changeTemplate, 'helm rollback zk']) {
    await release.namespace.untilReplaced(['zk-2'], () => release.runShell(command));
    await release.untilHeld('zk-2');
  }
}

const measureWhileUnready = (pod: string, action: () => Promise<void>) =>
  release.measureDuring(3, () => whileUnready(pod, action));

describe('three voters', () => {
  // Without automatic resync, a corrupt volume stays unready until a value changes.
  useRelease('rollout', 'settings.ZK_AUTO_RESYNC=false');

  scenario('unready-0', () => measureWhileUnready('zk-0', () => rejectUpgradeAndRollback('zk-0')));
  scenario('unready-1', () => measureWhileUnready('zk-1', () => rejectUpgradeAndRollback('zk-1')));
  scenario('unready-2', () => measureWhileUnready('zk-2', acceptUpgradeAndRollback));

  // --atomic waits for the unready pod until the timeout, in the upgrade and again in its rollback.
  const atomicUpgrade = (seconds: number) => `${changeTemplate} --atomic --timeout=${seconds}s`;
  const readTemplate = () => release.namespace.kubectl('get', 'sts/zk', '-o=jsonpath={.spec.template}');

  scenario('atomic-rejected', () =>
    measureWhileUnready('zk-0', async () => {
      const template = await readTemplate();
      // The held pod is new, so the check waits up to a minute before it rejects the upgrade.
      await expectRejection(atomicUpgrade(75), 'zk-0');
      expect(await readTemplate()).toBe(template);
    }),
  );

  scenario('atomic-stalled', () =>
    measureWhileUnready('zk-2', async () => {
      const template = await readTemplate();
      await release.namespace.untilReplaced(['zk-2'], () =>
        expect(release.runShell(atomicUpgrade(30))).rejects.toThrow(),
      );
      expect(await readTemplate()).toBe(template);
      await release.untilHeld('zk-2');
    }),
  );

  scenario('passes-degraded', () =>
    measureWhileUnready('zk-0', async () => {
      await release.runShell(`${upgrade}
        ${changeTemplate} --set updateStrategy.type=OnDelete
        helm rollback zk
        ${upgrade} --set diagnosticMode=true`);
      await release.namespace.untilReplaced(['zk-0'], () => release.runShell('kubectl delete pod zk-0'));
      await release.namespace.untilReplaced(['zk-0'], () =>
        release.runShell(`${upgrade} --set diagnosticMode=false`),
      );
      await release.untilHeld('zk-0');
    }),
  );

  scenario('mistyped-tag', () =>
    release.measureDuring(3, () =>
      release.namespace.withoutReplacing(voters, async () => {
        const mistyped = `${upgrade} --set image.tag=mistyped,image.pullPolicy=Never --timeout=15s`;
        await expect(release.runShell(mistyped)).rejects.toThrow('pre-upgrade hooks failed');
        await release.runShell(upgrade);
      }),
    ),
  );

  scenario('printed-repair', () =>
    release.measureDuring(3, async () => {
      const repair = `${upgrade} --set settings.ZK_AUTO_RESYNC=true`;
      await corruptVolume('zk-0');
      const output = await release.runShell(await expectRejection(repair, 'zk-0'));
      const [describePod = '', ...recreatePod] = extractCommands(output);
      const [pauseFlag, ...resumeFlags] =
        output.match(/updateStrategy[.\w]+=\w+/g)?.map((value) => `--set ${value}`) ?? [];
      const resume = `${repair} ${resumeFlags.join(' ')}`;
      await release.namespace.withoutReplacing(['zk-1', 'zk-2'], async () => {
        await release.runShell(`${describePod}\n${repair} ${pauseFlag}`);
        await expectRejection(resume, 'zk-0');
        await release.runShell(recreatePod.join('\n'));
      });
      await release.runAndSettle(resume, 3);
    }),
  );

  scenario('passes-no-quorum', async () => {
    for (const pod of ['zk-0', 'zk-1']) await release.hold(pod);
    await release.namespace.untilReplaced(['zk-2'], () => release.runShell(changeTemplate));
    await release.runShell('helm rollback zk');
    return {};
  });
});

describe('three voters and an observer', () => {
  useRelease('observer', 'servers=4,observers=1', [...voters, 'zk-3']);

  scenario('observer-unready', () =>
    release.measureDuring(3, async () => {
      for (const pod of ['zk-0', 'zk-1']) await whileUnready(pod, () => rejectUpgradeAndRollback(pod));
      await whileUnready('zk-2', acceptUpgradeAndRollback);
    }),
  );
});

describe('a single server', () => {
  useRelease('single', 'servers=1', ['zk-0']);

  scenario('passes-single', async () => {
    for (const command of [changeTemplate, 'helm rollback zk']) {
      await release.namespace.untilReplaced(['zk-0'], () => release.runShell(command));
      await release.untilSettled(1);
    }
    return {};
  });
});

/** Runs the pre-upgrade hook as Argo CD does before every sync, and returns the phase in which its pod ended. */
async function runRenderedHook(values: string): Promise<string> {
  const { namespace } = release;
  const rendered = parseAllManifests(
    await release.runShell(`helm template zk ${chart} -f values.yaml --set ${values}`),
  );
  await namespace.kubectl(
    'delete',
    'job',
    'zk-preflight',
    'zk-upgrade',
    '--ignore-not-found',
    '--cascade=foreground',
  );
  await namespace.apply(
    ...rendered.filter(({ metadata }) => metadata.annotations?.['helm.sh/hook']?.includes('pre-upgrade')),
  );
  const readFinalPhase = async () =>
    /Succeeded|Failed/.exec(
      await namespace.kubectl('get', 'pod', '-l=job-name=zk-upgrade', '-o=jsonpath={..phase}'),
    )?.[0];
  return await until('the hook to finish', readFinalPhase, 120_000);
}

scenario('rendered-hook', async () => {
  release = await Release.create('rendered-hook');
  expect(await runRenderedHook(smallServers)).toBe('Succeeded');
  await release.applyRendered(smallServers);
  await release.untilSettled(3);
  return await measureWhileUnready('zk-0', async () => {
    expect(await runRenderedHook(smallServers)).toBe('Succeeded');
    expect(await runRenderedHook(`${smallServers},podAnnotations.changed=once`)).toBe('Failed');
    expect(await release.runShell('kubectl logs job/zk-upgrade')).toContain('zk-0 is not ready');
  });
});

const [tryOnLastPod = '', updateOthers = ''] = readSectionCode(guide, 'Try a change on the last pod');

scenario('partition', async () => {
  release = await Release.create('partition');
  const { namespace } = release;
  const others = ['zk-0', 'zk-1'];
  const tryChange = (value: string) =>
    release.runShell(`${tryOnLastPod.trim()} --set ${smallServers},${value}`);
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml --set ${smallServers}`, 3);
  const measurements = await release.measureDuring(3, async () => {
    await namespace.withoutReplacing(others, async () => {
      await namespace.untilReplaced(['zk-2'], () => tryChange('settings.ZK_JVM_FLAGS=-XX:+NoSuchFlag'));
      await expect(release.runShell(updateOthers.replaceAll('=5m', '=5s'))).rejects.toThrow('timed out');
      // Without the partition, Kubernetes 1.37 would replace this pod as soon as it is unready.
      await namespace.tryShell("kubectl exec zk-1 -- sh -c 'kill 1'");
      await namespace.kubectl(
        'wait',
        'pod/zk-1',
        '--for=jsonpath={.status.containerStatuses[0].restartCount}=1',
        '--timeout=2m',
      );
      await namespace.untilReady(others);
      await release.runAndSettle('helm rollback zk 1', 3);
      await tryChange('podAnnotations.changed=once');
    });
    await release.runAndSettle(updateOthers, 3);
  });
  for (const pod of voters) expect((await namespace.pod(pod)).metadata.annotations.changed).toBe('once');
  return { ...measurements, note: 'no quorum during the restart' };
});

scenario('partition-repair', async () => {
  const [, stopUpdates = '', recreatePod, resync, , resumeUpdates = ''] = readSectionCode(
    guide,
    'Repair a pod before an update',
  );
  release = await Release.create('partition-repair');
  const { namespace } = release;
  // With minReadySeconds, the repaired pod is ready before it is available.
  const values = `${smallServers},settings.ZK_AUTO_RESYNC=false,minReadySeconds=10`;
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml --set ${values}`, 3);
  const untilAvailable = 'kubectl wait --for=jsonpath={.status.availableReplicas}=3 sts/zk --timeout=3m';
  await release.runShell(untilAvailable);
  const measurements = await release.measureDuring(3, async () => {
    await namespace.untilReplaced(['zk-2'], async () => {
      const notes = await release.runShell(
        `${tryOnLastPod.trim()} --set ${values},podAnnotations.changed=once`,
      );
      expect(notes).toContain('set updateStrategy.rollingUpdate.partition: 0');
    });
    await namespace.untilReady(voters);
    await namespace.withoutReplacing(['zk-1', 'zk-2'], async () => {
      await corruptVolume('zk-0');
      await expectRejection(updateOthers.replace(/^.*&&\n/gm, ''), 'zk-0', 'zk-1');
      await release.runShell(`POD=zk-0\n${stopUpdates}${recreatePod}${resync}`);
    });
    await release.runAndSettle(resumeUpdates, 3);
  });
  for (const pod of voters)
    expect(await namespace.pod(pod)).toMatchObject({
      metadata: { annotations: { changed: 'once' } },
      spec: { containers: [{ resources: { limits: { memory: '4Gi' } } }] },
    });
  return { ...measurements, note: 'every pod has both changes' };
});
