// Prepares and checks the rolling update of a takeover, which `migrateFrom` paces with minReadySeconds.
import { expect } from 'vitest';
import type { Manifest } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import type { Namespace } from './namespace.ts';

const minReadyMs = 35_000;

/** Kubernetes 1.37 replaces the pods that are not available yet together. */
export async function untilAvailable(namespace: Namespace, pods: readonly string[]): Promise<void> {
  for (const pod of pods) {
    const isAvailable = async () => {
      const { conditions } = (await namespace.pod(pod)).status;
      const ready = conditions.find(({ type }: Manifest) => type === 'Ready');
      return ready?.status === 'True' && Date.now() - Date.parse(ready.lastTransitionTime) > minReadyMs;
    };
    await until(`${pod} to be available`, isAvailable, 120_000);
  }
}

/** The data also survives if all pods are replaced together, so only their creation times show that outage. */
export async function expectReplacedInTurn(namespace: Namespace, pods: readonly string[]): Promise<void> {
  let previousMs = 0;
  for (const pod of pods.toReversed()) {
    const createdMs = Date.parse((await namespace.pod(pod)).metadata.creationTimestamp);
    expect(createdMs - previousMs, `the wait before ${pod} was replaced`).toBeGreaterThanOrEqual(minReadyMs);
    previousMs = createdMs;
  }
}
