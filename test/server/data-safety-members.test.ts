// Verifies that adding several servers in one step to a static ensemble cannot cause a split brain. procedures.test.ts covers
// the documented scaling procedures.
import { describe, expect, it } from 'vitest';
import { children, create } from '../support/client/clients.ts';
import { holdsThroughout, until } from '../support/process/poll.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';

async function restart(pod: Pod, members: string): Promise<void> {
  await pod.stop();
  pod.start({ ZK_SERVERS: members });
  await pod.untilAlive();
}

async function findLeader(pods: readonly Pod[]): Promise<Pod | undefined> {
  for (const pod of pods) if ((await pod.mode()) === 'leader') return pod;
  return undefined;
}

/** Starts servers 1 to 3 as a three-member ensemble. */
async function startThree(pods: Pods): Promise<void> {
  for (const pod of pods.pods(1, 2, 3)) pod.start({ ZK_SERVERS: pods.serverList(1, 2, 3) });
  await pods.untilAllServe(1, 2, 3);
}

describe('growing from three servers to five', () => {
  it('holds back the new servers until the existing servers have the new member list', async () => {
    await using pods = await Pods.create(5);
    const five = pods.serverList(1, 2, 3, 4, 5);
    await startThree(pods);
    // A volume without a write would count as empty under the new list.
    await create(pods.pod(1).address, '/before');
    await untilPersisted(pods.pods(1, 2, 3), '/before');
    for (const pod of pods.pods(4, 5)) pod.start({ ZK_SERVERS: five });
    // The message ends with the number of voters in server 4's own list.
    await pods
      .pod(4)
      .untilPrinted(/server 1 \(127\.0\.0\.1\): serves with the voters 1, 2, 3, but this server lists 5/);
    // With the new list, the leader and the two new servers could form a second quorum.
    const leader = await findLeader(pods.pods(1, 2, 3));
    if (leader) await restart(leader, five);
    await holdsThroughout(
      async () => (await pods.pod(4).mode()) === undefined && (await pods.pod(5).mode()) === undefined,
      () => 'the new servers to wait',
      5_000,
    );
    for (const pod of pods.pods(1, 2, 3)) if (pod !== leader) await restart(pod, five);
    const modes = await pods.untilAllServe();
    expect(modes.filter((mode) => mode === 'leader')).toHaveLength(1);
  });

  it('can split into two writable ensembles without the toolkit', async () => {
    await using pods = await Pods.create(5);
    const three = pods.pods(1, 2, 3);
    const added = pods.pods(4, 5);
    for (const pod of three) pod.startWithoutToolkit(three);
    await pods.untilAllServe(1, 2, 3);
    for (const pod of added) pod.startWithoutToolkit(pods.all);
    const leader = pods.pod((await pods.untilAllServe()).indexOf('leader') + 1);
    // Only the leader gets the new member list. The added servers miss the election that its restart causes, because
    // they would otherwise sometimes follow the winner.
    await Promise.all(added.map((pod) => pod.freeze()));
    await leader.stop();
    await until('a new leader among the first three servers', () => findLeader(three));
    for (const pod of added) pod.thaw();
    leader.startWithoutToolkit(pods.all);
    const modes = await pods.untilAllServe();
    expect(modes.filter((mode) => mode === 'leader')).toHaveLength(2);
    for (const pod of pods.all) await create(pod.address, `/by-${pod.id}`);
    for (const pod of pods.pods(1, 5))
      expect((await children(pod.address, '/')).filter((name) => name.startsWith('by-')).length).toBeLessThan(
        5,
      );
  });
});
