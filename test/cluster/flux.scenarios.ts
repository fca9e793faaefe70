// Deploys the chart with Flux, using the HelmRelease in docs/gitops.md, and has the rollout check reject an upgrade.
import { expect } from 'vitest';
import { parse } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart, type Manifest } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { serveChartRepository } from './chart-repository.ts';
import { Release } from './release.ts';
import { scenario } from './scenario.ts';

const guide = 'docs/gitops.md';
const voters = ['zk-0', 'zk-1', 'zk-2'];

/** Returns the manual's HelmRelease. Its source is a chart repository, because the cluster has no Git server. */
async function prepareHelmRelease({ namespace }: Release): Promise<Manifest> {
  const [example = ''] = readSectionCode(guide, 'Flux', 'yaml');
  const helmRelease = parse(namespace.localize(example));
  const sourceRef = { kind: 'HelmRepository', name: 'charts' };
  await namespace.apply({
    apiVersion: 'source.toolkit.fluxcd.io/v1',
    kind: sourceRef.kind,
    metadata: { name: sourceRef.name },
    spec: { interval: '10m', url: await serveChartRepository(namespace, chart) },
  });
  helmRelease.spec.chart.spec = { chart: 'zk-bootstrap', sourceRef };
  Object.assign(helmRelease.spec.values, { fullnameOverride: 'zk', antiAffinity: 'soft' });
  return helmRelease;
}

scenario(
  'flux-rejected',
  async () => {
    const release = await Release.create('flux');
    const { namespace } = release;
    const readControllers = () =>
      namespace.kubectl(
        'get',
        'pods',
        '--all-namespaces',
        '--selector=app=helm-controller',
        '-o=custom-columns=:metadata.uid,:status.containerStatuses[*].restartCount',
      );
    const controllers = await readControllers();

    /** Waits until Flux reports this result for the HelmRelease's current generation, and returns its message. */
    const untilReported = (reason: string) =>
      until(
        `Flux to report ${reason}`,
        async () => {
          expect(await readControllers(), 'the UID and restart count of helm-controller').toBe(controllers);
          const { metadata, status } = JSON.parse(
            await namespace.kubectl('get', 'helmrelease/zk', '-o=json'),
          );
          return status.conditions?.find(
            (condition: Manifest) =>
              condition.type === 'Released' &&
              condition.reason === reason &&
              condition.observedGeneration === metadata.generation,
          )?.message;
        },
        420_000,
        2_000,
      );

    const helmRelease = await prepareHelmRelease(release);
    await namespace.apply(helmRelease);
    await untilReported('InstallSucceeded');
    await release.untilSettled(3);

    const measurements = await release.measureDuring(3, async () => {
      await release.hold('zk-0');
      await namespace.withoutReplacing(voters, async () => {
        helmRelease.spec.values.podAnnotations = { changed: 'once' };
        await namespace.apply(helmRelease);
        expect(await untilReported('UpgradeFailed')).toContain('pre-upgrade hooks failed');
      });
      const [showReport = '', retry = ''] = readSectionCode(guide, 'If an upgrade is rejected');
      expect(await release.runShell(showReport)).toContain('because zk-0 is not ready');

      await release.endHold('zk-0');
      await namespace.untilReplaced(voters, async () => {
        await release.runShell(retry);
        await untilReported('UpgradeSucceeded');
      });
      await release.untilSettled(3);
    });
    return { ...measurements, note: 'helm-controller did not restart' };
  },
  { needs: 'helmreleases.helm.toolkit.fluxcd.io' },
);
