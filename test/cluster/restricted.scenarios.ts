// Runs a release with only the edit role and under a quota, with the accounts and values of the manual.
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { checkout } from './namespace.ts';
import { Release } from './release.ts';
import { scenario } from './scenario.ts';

const guide = 'docs/kubernetes.md';
const asDeployer = (commands: string) => `export HELM_KUBEASUSER=deployer\n${commands}`;

scenario('restricted', async () => {
  const release = await Release.create('restricted');
  const { namespace } = release;
  const [accounts = '', values = ''] = readSectionCode('docs/platforms.md', 'Restricted namespaces', 'yaml');
  namespace.write('accounts.yaml', accounts.replaceAll('zk-zookeeper', 'zk'));
  namespace.write('edit.yaml', values);
  await release.runShell(`
    kubectl create rolebinding deployer --clusterrole=edit --user=deployer
    kubectl create quota team --hard=requests.cpu=8,limits.cpu=16,requests.memory=32Gi,limits.memory=32Gi
    kubectl apply -f accounts.yaml -f ${checkout}/deploy/kubernetes/components/backup/claim.yaml`);
  const listObjects = () => namespace.kubectl('get', 'serviceaccount,role,rolebinding,configmap', '-o=name');
  const objects = await listObjects();

  const options = 'resources.limits.cpu=2,backup.enabled=true,backup.claimName=zk-backups';
  await release.runAndSettle(
    asDeployer(`helm install zk ${chart} -f values.yaml -f edit.yaml --set ${options}`),
    3,
  );
  await release.runShell(`kubectl create job backup-now --from=cronjob/zk-backup
    kubectl wait --for=condition=Complete job/backup-now --timeout=3m`);
  await release.runShell(asDeployer('helm test zk'));

  const upgrade = `helm upgrade zk ${chart} --reset-then-reuse-values --set backup.retain=3`;
  const failure = await namespace.tryShell(asDeployer(`${upgrade},image.tag=mistyped --timeout=20s`));
  expect(failure.text).toContain('pre-upgrade hooks failed');
  const [, showCause = ''] = readSectionCode('docs/rollout-check.md', 'If the check fails');
  expect(await release.runShell(showCause)).toContain('mistyped');
  const [exportValues = ''] = readSectionCode(guide, 'Update');
  expect(await release.runShell(`${exportValues}cat values.yaml`)).not.toContain('mistyped');

  const [rollBack = ''] = readSectionCode(guide, 'Return to the last good revision');
  await release.runShell(asDeployer(`${upgrade}\n${rollBack}`));
  expect(await namespace.kubectl('get', 'cronjob/zk-backup', '-o=yaml')).toContain('--keep=7');

  await release.runShell(asDeployer('helm uninstall zk'));
  expect(await listObjects()).toBe(objects);
  return { note: 'the uninstall left no account, Role or ConfigMap' };
});
