// Tests the StatefulSet in the README, and the fix that its first pod prints under the default pod management policy.
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { image, Namespace } from './namespace.ts';
import { scenario } from './scenario.ts';

scenario('readme', async () => {
  await using namespace = await Namespace.create('readme');
  const [manifests = ''] = readSectionCode('README.md', '', 'yaml');
  namespace.write('zk.yaml', manifests.replace(/(?<=image: ).*/, image));
  await namespace.runShell('grep -v podManagementPolicy zk.yaml | kubectl apply -f -');
  const hasFix = async () =>
    /fix: .*podManagementPolicy/.test((await namespace.tryShell('kubectl logs zk-0')).text);
  await until('zk-0 to name the policy', hasFix, 120_000);

  await namespace.runShell('kubectl delete statefulset zk --cascade=orphan; kubectl apply -f zk.yaml');
  await namespace.untilReady(['zk-0', 'zk-1', 'zk-2']);
  expect(await namespace.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait 60')).toContain(
    '3 of 3 serve',
  );
  return { note: 'all three servers are ready' };
});
