// Tests the lifecycle of a Helm release while a client writes: upgrades, rollbacks, volume repairs and reinstallation.

import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
import { chart, lastReleaseValues } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { checkout } from './namespace.ts';
import { Release } from './release.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';

const guide = 'docs/kubernetes.md';

describe('a Helm release', () => {
  let release: Release;
  shareDeployment(async () => {
    release = await Release.create('lifecycle');
    const earlierChart = join(release.namespace.directory, 'earlier');
    cpSync(chart, earlierChart, { recursive: true });
    cpSync(lastReleaseValues, join(earlierChart, 'values.yaml'));
    await release.runAndSettle(`helm install zk ${earlierChart} -f values.yaml --set membership=static`, 3);
  });

  // This scenario leaves the release with the current chart and dynamic membership.
  const whenDynamic = { after: 'rollback-static' } as const;

  const upgradeAndRollBack = (values: string, servers: number) =>
    release.measureDuring(3, async () => {
      await release.upgrade(values, servers);
      await release.runAndSettle('helm rollback zk', 3);
    });

  for (const flag of ['reuse-values', 'reset-then-reuse-values'] as const)
    scenario(flag, () =>
      release.measureDuring(3, async () => {
        await release.runAndSettle(`helm upgrade zk ${chart} --${flag}`, 3);
        await release.runAndSettle('helm rollback zk', 3);
      }),
    );

  scenario('rollback-mode-and-size', () =>
    release.measureDuring(3, async () => {
      await release.upgrade('membership=dynamic', 3);
      await release.upgrade('servers=5', 5);
      await release.runAndSettle('helm rollback zk 1', 3);
    }),
  );

  scenario('rollback-static', async () => {
    await release.upgrade('membership=dynamic', 3);
    return upgradeAndRollBack('membership=static', 3);
  });

  scenario('rollback-size', () => upgradeAndRollBack('servers=5', 5), whenDynamic);

  scenario(
    'rollback-settings',
    () => upgradeAndRollBack('tickTimeMs=3000,metrics.enabled=true', 3),
    whenDynamic,
  );

  scenario(
    'rollback-diagnostic',
    () =>
      release.measureDuring(3, async () => {
        await release.runShell(
          `helm upgrade zk ${chart} --reset-then-reuse-values --set diagnosticMode=true`,
        );
        expect(await release.runShell(readSectionCode(guide, 'Inspect a volume').join('\n'))).toContain(
          'currentEpoch',
        );
        await release.runAndSettle(
          'helm rollback zk && kubectl delete pod zk-2 --ignore-not-found --wait=false',
          3,
        );
      }),
    whenDynamic,
  );

  scenario(
    'backup-pvc',
    () =>
      release.measureDuring(3, async () => {
        const { namespace } = release;
        await namespace.kubectl('apply', '-f', `${checkout}/deploy/kubernetes/components/backup/claim.yaml`);
        await release.upgrade('backup.enabled=true,backup.claimName=zk-backups', 3);
        await namespace.kubectl('create', 'job', 'backup-now', '--from=cronjob/zk-backup');
        await namespace.kubectl('wait', '--for=condition=Complete', 'job/backup-now', '--timeout=2m');
        await namespace.kubectl('delete', 'pvc/data-zk-0', 'pod/zk-0', '--timeout=3m');
        await release.runAndSettle('helm rollback zk', 3);
      }),
    whenDynamic,
  );

  const corruptVolume = `kubectl exec zk-1 -- truncate -s 0 /var/lib/zookeeper/data/version-2/currentEpoch
    kubectl delete pod zk-1`;

  scenario(
    'corrupt-pvc',
    () =>
      release.measureDuring(3, async () => {
        await release.runAndSettle(corruptVolume, 3);
        expect(await release.runShell('kubectl exec zk-1 -- ls /var/lib/zookeeper/data')).toContain(
          '.aside-',
        );
      }),
    whenDynamic,
  );

  scenario(
    'held-volume',
    () =>
      release.measureDuring(3, async () => {
        await release.runShell(corruptVolume);
        const printedFix = async () => {
          const { text } = await release.namespace.tryShell('kubectl describe pod zk-1');
          return /fix: .*?(zk-member resync(?: --[\w=-]+)*)/.exec(text)?.[1];
        };
        await release.runAndSettle(`kubectl exec zk-1 -- ${await until('the fix', printedFix, 120_000)}`, 3);
      }),
    { after: 'corrupt-pvc' },
  );

  // `helm template` renders these values when bootstrapServers is not pinned.
  scenario(
    'rollback-template-and-size',
    () => upgradeAndRollBack('servers=1,bootstrapServers=1', 1),
    whenDynamic,
  );

  scenario(
    'storage',
    async () => {
      const history = await release.runShell('helm history zk');
      await expect(release.upgrade('storage=20Gi', 3)).rejects.toThrow('--cascade=orphan');
      expect(await release.runShell('helm history zk')).toBe(history);
      const uid = await release.namespace.podUid('zk-2');
      const measurements = await release.measureDuring(3, async () => {
        await release.runShell(
          readSectionLines(guide, 'Expand the volumes', 'kubectl -n zookeeper delete').join('\n'),
        );
        await release.upgrade('storage=20Gi,membership=dynamic,bootstrapServers=3', 3);
      });
      expect(await release.namespace.podUid('zk-2')).toBe(uid);
      return { ...measurements, note: 'no failed revision, no pod restarted; the PVCs were not expanded' };
    },
    whenDynamic,
  );

  scenario(
    'reinstall',
    async () => {
      let note = '';
      const measurements = await release.measureDuring(3, async () => {
        const start = Date.now();
        await release.runShell(readSectionLines(guide, 'Uninstall', 'helm').join('\n'));
        await release.untilPods(0);
        note = `pods gone ${secondsSince(start)} s after helm uninstall`;
        await release.runAndSettle(`helm install zk ${chart} -f values.yaml`, 3);
      });
      const [uninstall, , deleteData] = readSectionCode(guide, 'Uninstall');
      await release.runShell(`${uninstall}${deleteData}`);
      expect(await release.namespace.kubectl('get', 'pvc,role,rolebinding', '-o=name')).not.toMatch(
        /\/(?:data-)?zk(?:-\d)?$/m,
      );
      return { ...measurements, note };
    },
    whenDynamic,
  );
});

scenario('remove-value', async () => {
  const release = await Release.create('remove-value');
  const readPodSpec = async () => (await release.namespace.pod('zk-0')).spec;
  const values = 'servers=1,settings.ZK_ENSEMBLE_STATE=new,resources.limits.memory=null';
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml --set ${values}`, 1);
  expect(JSON.stringify(await readPodSpec())).toContain('ZK_ENSEMBLE_STATE');
  await release.runAndSettle(readSectionCode(guide, 'Change or remove a value').join(''), 1);
  const spec = await readPodSpec();
  expect(JSON.stringify(spec)).not.toContain('ZK_ENSEMBLE_STATE');
  expect(spec.containers[0].resources.limits).toBeUndefined();
  return { note: 'an earlier `null` that means "none" is kept' };
});

scenario('rollback-rejected', async () => {
  const release = await Release.create('rejected');
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml --set membership=static,servers=1`, 1);
  await release.runShell(`helm upgrade zk ${chart} -f values.yaml --set updateStrategy.type=OnDelete`);
  await release.runAndSettle('kubectl delete pod zk-0', 3);
  return await release.measureDuring(3, async () => {
    await expect(release.runShell('helm rollback zk 1')).rejects.toThrow('would lose the quorum');
    await release.runAndSettle(
      readSectionLines(
        'docs/rollout-check.md',
        'If the check fails',
        'kubectl -n zookeeper delete secret',
      ).join('\n'),
      3,
    );
    expect(await release.runShell('helm status zk')).toContain('STATUS: deployed');
  });
});

scenario('rollback-static-size', async () => {
  const release = await Release.create('static-size');
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml --set membership=static`, 3);
  return await release.measureDuring(3, async () => {
    await release.runShell(
      `helm upgrade zk ${chart} -f values.yaml --set servers=4,updateStrategy.type=OnDelete`,
    );
    await release.runAndSettle('kubectl delete pod zk-0 zk-1 zk-2', 4);
    await release.runAndSettle('helm rollback zk', 3);
  });
});

scenario('kustomize-static', async () => {
  const release = await Release.create('to-static');
  const { namespace } = release;
  symlinkSync(checkout, join(namespace.directory, 'zk-bootstrap'));
  const overlay = namespace.localize(readSectionCode(guide, 'Install', 'yaml')[0] ?? '');
  namespace.write('kustomization.yaml', overlay);
  await release.runAndSettle('kubectl apply -k .', 3);
  namespace.write(
    'kustomization.yaml',
    overlay.replace('components/metrics', 'components/static-membership'),
  );
  return await release.measureDuring(3, () =>
    release.runAndSettle('kubectl apply -k . && kubectl delete serviceaccount,role,rolebinding zk', 3),
  );
});
