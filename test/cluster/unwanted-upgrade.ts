// Starts a healthy upgrade of a shared release, and reverts it under a writer while it is still replacing pods.
import { expect } from 'vitest';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { Release, smallServers } from './release.ts';
import type { Measurements } from './report.ts';
import { secondsSince, shareDeployment } from './scenario.ts';

const upgrade = `helm upgrade zk ${chart} --reset-then-reuse-values --set podAnnotations.template=unwanted`;

export interface UnwantedUpgrade {
  /** Runs the rollback commands as soon as the upgrade has replaced the pod with that ordinal. */
  rollBackAt(ordinal: number, commands?: string): Promise<Measurements>;
  timeOutAtomicAfter(seconds: number): Promise<Measurements>;
  podUid(pod: string): Promise<string>;
}

/** Installs one release for the scenarios of the enclosing group. */
export function useUnwantedUpgrade(name: string, servers: number, values: string): UnwantedUpgrade {
  let release: Release;
  shareDeployment(async () => {
    release = await Release.create(name);
    const install = `helm install zk ${chart} -f values.yaml --set podAnnotations.template=good`;
    await release.runAndSettle(`${install},${smallServers},${values}`, servers);
  });

  const readTemplate = (object: string) =>
    release.namespace.kubectl('get', object, '--ignore-not-found', '-o=jsonpath={..annotations.template}');

  /** @param action returns the note for the report */
  async function measure(action: () => Promise<string>): Promise<Measurements> {
    await release.runShell(
      `kubectl wait --for=jsonpath={.status.availableReplicas}=${servers} sts/zk --timeout=3m`,
    );
    let note = '';
    const measurements = await release.measureDuring(servers, async () => {
      note = await action();
      await release.untilSettled(servers);
    });
    for (let ordinal = 0; ordinal < servers; ordinal++)
      expect(await readTemplate(`pod/zk-${ordinal}`)).toBe('good');
    expect(await release.runShell('helm history zk')).not.toContain('pending');
    return { ...measurements, note };
  }

  return {
    rollBackAt: (ordinal, commands = 'helm rollback zk 1') =>
      measure(async () => {
        await release.runShell(upgrade);
        const isReached = async () => (await readTemplate(`pod/zk-${ordinal}`)) === 'unwanted';
        await until(`the rollout to reach zk-${ordinal}`, isReached, 240_000);
        const start = Date.now();
        await release.runShell(commands);
        return `the commands took ${secondsSince(start)} s`;
      }),
    timeOutAtomicAfter: (seconds) =>
      measure(async () => {
        const { status, text } = await release.namespace.tryShell(
          `${upgrade} --atomic --timeout=${seconds}s`,
        );
        expect(status, text).toBe(1);
        expect(await readTemplate('sts/zk'), text).toBe('good');
        // The timeout applies to the rollback's rollout too.
        const outcome = text.includes('has been rolled back')
          ? 'reports the rollback'
          : 'stops waiting for the rollback';
        return `with \`--timeout=${seconds}s\`, Helm ${outcome}`;
      }),
    podUid: (pod) => release.namespace.podUid(pod),
  };
}
