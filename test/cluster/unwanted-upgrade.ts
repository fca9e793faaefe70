// Starts a healthy upgrade of a shared release, and reverts it under a writer while it is still replacing pods.
import { dirname } from 'node:path';
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { Release, smallServers } from './release.ts';
import type { Measurements } from './report.ts';
import { secondsSince, shareDeployment } from './scenario.ts';

const upgrade = `helm upgrade zk ${chart} --reset-then-reuse-values --set podAnnotations.template=unwanted`;

/** Returns a line that makes the following commands use that Helm program. Without one, they use the Helm on PATH. */
const selectHelm = (program?: string): string => (program ? `PATH=${dirname(program)}:$PATH\n` : '');

export interface UnwantedUpgrade {
  /** Rolls back as soon as the upgrade has replaced the pod with that ordinal. */
  rollBackAt(ordinal: number): Promise<Measurements>;
  /**
   * Follows "Halt a rollout" as soon as the upgrade has replaced zk-1.
   * @param rollbackFlag makes the upgrade wait, and roll back when it is interrupted
   */
  halt(helm: string, rollbackFlag?: '--atomic' | '--rollback-on-failure'): Promise<Measurements>;
  timeOutAtomicAfter(seconds: number): Promise<Measurements>;
}

/** Installs one release for the scenarios of the enclosing group, with the Helm program `installer`. */
export function useUnwantedUpgrade(
  name: string,
  servers: number,
  values: string,
  installer?: string,
): UnwantedUpgrade {
  let release: Release;
  shareDeployment(async () => {
    release = await Release.create(name);
    const install = `helm install zk ${chart} -f values.yaml --set podAnnotations.template=good`;
    await release.runAndSettle(`${selectHelm(installer)}${install},${smallServers},${values}`, servers);
  });

  const readTemplate = (object: string) =>
    release.namespace.kubectl('get', object, '--ignore-not-found', '-o=jsonpath={..annotations.template}');

  function untilUpgraded(ordinal: number): Promise<unknown> {
    const isReached = async () => (await readTemplate(`pod/zk-${ordinal}`)) === 'unwanted';
    return until(`the rollout to reach zk-${ordinal}`, isReached, 240_000);
  }

  async function halt(helm: string, rollbackFlag?: string): Promise<string> {
    const { namespace } = release;
    const [printed = ''] = readSectionCode('docs/kubernetes.md', 'Halt a rollout');
    const [patch = '', rollBack = '', verify = ''] = printed.match(/^[^#\n].*/gm) ?? [];
    const flags = rollbackFlag ? `${rollbackFlag} --timeout=15m` : '';
    const upgrading = namespace.tryShell(`${selectHelm(helm)}echo $$ >helm.pid; exec ${upgrade} ${flags}`);
    await untilUpgraded(1);
    const start = Date.now();
    await namespace.withoutReplacing(['zk-0'], async () => {
      await release.runShell(patch);
      const halted = await namespace.tryShell(verify);
      expect(halted.status, halted.text).toBe(1);
      if (rollbackFlag) await release.runShell('kill -INT $(<helm.pid)');
      const { text } = await upgrading;
      expect(text).toContain(rollbackFlag ? 'has been rolled back' : 'has been upgraded');
      await release.runShell(`${selectHelm(helm)}${rollBack}\n${verify}`);
    });
    return `the commands took ${secondsSince(start)} s`;
  }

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
    rollBackAt: (ordinal) =>
      measure(async () => {
        await release.runShell(upgrade);
        await untilUpgraded(ordinal);
        const start = Date.now();
        await release.runShell('helm rollback zk 1');
        return `the commands took ${secondsSince(start)} s`;
      }),
    halt: (helm, rollbackFlag) => measure(() => halt(helm, rollbackFlag)),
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
  };
}
