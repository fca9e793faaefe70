// Cases for the fixes that need running peers. In each, servers 2 and 3 are serving, and server 1 fails to start on its
// recorded volume. test/server/follow-fixes.test.ts runs them in order on one ensemble.

import { expect } from 'vitest';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { unpackVolumes } from '../last-release/volumes.ts';
import { launcherPath, run } from '../process/run.ts';
import type { Pod, Pods } from '../server/pods.ts';
import { damages } from './damage.ts';
import { alternative, extract, findCommand } from './printed-fix.ts';

interface EnsembleCase {
  readonly id: ProblemId;
  arrange(pod: Pod, pods: Pods): unknown;
  follow(fix: string, pod: Pod, pods: Pods): Promise<void>;
  /** True if the fix says that it discards the writes of the serving ensemble. */
  readonly givesUpEnsemble?: true;
}

/** Runs a printed command in the pod's container. */
async function paste(pod: Pod, command: string | undefined): Promise<void> {
  const environment = pod.environment({ PATH: `${launcherPath('')}:${process.env.PATH}` });
  const { status, stderr } = await run('', [command ?? 'false'], environment, ['sh', '-c']);
  expect(status, `${command}\n${stderr}`).toBe(0);
}

/** The damages assume one snapshot, and one log for each epoch. In other recordings, that depends on which server led. */
export const recordedRelease = '7f9e93b8';

/** Replaces the volume of server 1 with a recorded one. */
export function useRecording(
  pods: Pods,
  commit = recordedRelease,
  scenario: 'served' | 'start-failed' = 'served',
): void {
  pods.pod(1).loseVolume();
  unpackVolumes(commit, scenario, pods, [pods.pod(1)]);
}

export const ensembleCases: readonly EnsembleCase[] = [
  ...damages.map(
    ({ id, apply }): EnsembleCase => ({
      id,
      arrange: apply,
      follow: (fix, pod) => paste(pod, findCommand(alternative(fix, /copy the data from the other members/))),
    }),
  ),
  {
    id: 'standalone-volume-in-ensemble',
    arrange: (_pod, pods) => useRecording(pods, undefined, 'start-failed'),
    follow: (fix, pod) => paste(pod, extract(fix, /run (zk-member resync --force) on the others/)),
  },
  {
    id: 'ensemble-identity-mismatch',
    arrange: (_pod, pods) => useRecording(pods, '826e7303'),
    async follow(fix, pod, pods) {
      const keepThisVolume = alternative(fix, /to keep this volume's data/);
      for (const peer of pods.pods(2, 3))
        await paste(peer, extract(keepThisVolume, /run (.*) on its members/));
      await pods.stopAll();
      for (const peer of pods.pods(2, 3)) peer.start();
      await paste(pod, extract(keepThisVolume, /and run (.*) here/));
    },
    givesUpEnsemble: true,
  },
];
