// Has cert-manager issue the certificates in docs/tls.md, and renew them while a client writes.
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { applyCertificatesFile, readServedExpiry, renew } from './certificates.ts';
import { Release } from './release.ts';
import { scenario, secondsSince } from './scenario.ts';

const guide = 'docs/tls.md';
const pods = ['zk-0', 'zk-1', 'zk-2'];
const certificateByPort = { 2281: 'zk-tls', 3888: 'zk-quorum-tls' };

scenario(
  'cert-manager-renewal',
  async () => {
    const release = await Release.create('cert-manager');
    const { namespace } = release;
    await applyCertificatesFile(namespace);
    namespace.write('tls.yaml', readSectionCode(guide, 'Enable TLS on a new ensemble', 'yaml')[0] ?? '');
    // The writer's library has no TLS.
    await release.runAndSettle(
      `helm install zk ${chart} -f values.yaml -f tls.yaml --set tls.client.mode=allow`,
      3,
    );

    let seconds = '';
    const measurements = await release.measureDuring(3, async () => {
      const start = Date.now();
      const renewals = await Promise.all(
        Object.entries(certificateByPort).map(async ([port, name]) => ({
          port,
          expiry: await renew(namespace, name),
        })),
      );
      for (const pod of pods)
        for (const { port, expiry } of renewals) {
          const isRenewed = async () => (await readServedExpiry(namespace, pod, port)) === expiry;
          await until(`${pod} to serve the new certificate on port ${port}`, isRenewed, 300_000, 5_000);
        }
      seconds = secondsSince(start);
      for (const pod of pods)
        expect((await namespace.pod(pod)).status.containerStatuses[0].restartCount).toBe(0);
      // Existing connections are not verified again, so only a restarted server shows that its peers accept it.
      await release.runAndSettle('kubectl delete pod zk-2', 3);
      await release.runShell('kubectl exec zk-0 -- zk-ok --all --strict --tls --wait=60');
    });
    return { ...measurements, note: `served after ${seconds} s, without a restart` };
  },
  { needs: 'certificates.cert-manager.io' },
);
