// Verifies that the current version opens the volumes and backups that earlier releases wrote.

import { describe, expect, it } from 'vitest';
import { untilRead } from '../support/client/clients.ts';
import {
  backupPath,
  dynamicCommits,
  unpackDynamicVolumes,
  unpackVolumes,
  volumeCommits,
  writtenPaths,
} from '../support/last-release/volumes.ts';
import { run } from '../support/process/run.ts';
import { currentPart, variantsInRun } from '../support/rotation.ts';
import { Pods } from '../support/server/pods.ts';
import { StatefulSet } from '../support/server/stateful-set.ts';
import { current } from '../support/server/zookeeper-jars.ts';

async function expectWritten(addresses: readonly string[]): Promise<void> {
  for (const address of addresses) for (const path of writtenPaths) await untilRead(address, path, path);
}

async function expectAllWritten(pods: Pods): Promise<void> {
  await pods.untilAllServe();
  await expectWritten(pods.all.map(({ address }) => address));
}

const membershipModes = currentPart ? ['auto'] : ['static', 'auto', 'dynamic'];

/** Every run includes the newest format, from which most users upgrade. */
const commitsInRun = (commits: readonly string[]) => [
  ...variantsInRun(commits.slice(0, -1)),
  ...commits.slice(-1),
];

describe.each(commitsInRun(volumeCommits))('static volumes written by commit %s', (commit) => {
  it.each(membershipModes)('serve their data with %s membership', async (membership) => {
    await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
    unpackVolumes(commit, 'served', pods);
    for (const pod of pods.all) pod.start();
    await expectAllWritten(pods);
  });

  it('serve their data if one has data and two have bootstrap markers from a failed startup', async () => {
    await using pods = await Pods.create(3);
    unpackVolumes(commit, 'start-failed', pods);
    for (const pod of pods.all) pod.start();
    await expectAllWritten(pods);
  });
});

describe.each(commitsInRun(dynamicCommits))('dynamic volumes and backups written by commit %s', (commit) => {
  it.runIf(process.getuid?.() === 0)(
    'serves the data of a scaled-up ensemble, and scales it down (needs root)',
    async () => {
      await using set = await StatefulSet.create({ release: current, maxReplicas: 3, replicas: 3 });
      unpackDynamicVolumes(commit, set);
      set.startAll();
      for (const replicas of [3, 1]) {
        await set.scale(replicas);
        await set.untilConverged();
        await expectWritten(set.pods.map(({ address }) => `${address}:2181`));
      }
    },
  );

  it('restores a backup', async () => {
    await using pods = await Pods.create(1);
    const restored = await run('zk-restore', [backupPath(commit)], pods.pod(1).environment());
    expect(restored, restored.stderr).toMatchObject({ status: 0 });
    pods.pod(1).start();
    await expectAllWritten(pods);
  });
});
