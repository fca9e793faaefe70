// Recovers the chart with a quorum password from its last pod, whose peers then join with lower IDs.
import { expect } from 'vitest';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { Release } from './release.ts';
import { scenario } from './scenario.ts';

scenario('recover-last-pod', async () => {
  const release = await Release.create('quorum-password');
  const { namespace } = release;
  await release.runAndSettle(
    `kubectl create secret generic zk-quorum --from-literal=password=secret
    helm install zk ${chart} -f values.yaml --set auth.quorum.secretName=zk-quorum`,
    3,
  );
  return await release.measureDuring(3, async () => {
    await namespace.runShell(`kubectl delete pvc data-zk-0 data-zk-1 --wait=false
      kubectl delete pod zk-0 zk-1`);
    for (const pod of ['zk-0', 'zk-1']) {
      const isWaiting = async () => {
        const { text } = await namespace.tryShell(`kubectl logs ${pod}`);
        // A leader reports its role for up to a tick after losing its followers (docs/troubleshooting.md#no-leader).
        if (text.includes('joining the ensemble with an empty volume'))
          await namespace.kubectl('delete', 'pod', pod);
        return text.includes('waiting-for-peers');
      };
      await until(`${pod} to wait for its peers`, isWaiting, 300_000, 2_000);
    }
    await release.runAndSettle('kubectl exec zk-2 -- zk-member recover && kubectl delete pod zk-2', 3);
    expect(await namespace.runShell('kubectl exec zk-2 -- zk-ok --all --strict --wait 120')).toContain(
      '3 of 3 serve',
    );
  });
});
