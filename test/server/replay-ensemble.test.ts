// Tests the guard's replay on real servers, which share an ensemble with an unguarded server.
import { cpSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { children, createWith, withSession } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import { until } from '../support/process/poll.ts';
import { defects } from '../support/replay/histories.ts';
import { startReplayer } from '../support/replay/replayer.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

function installData(source: string, { dataDir, dataLogDir }: Pod): void {
  cpSync(source, dataDir, { recursive: true, filter: (path) => !basename(path).startsWith('log.') });
  cpSync(source, dataLogDir, { recursive: true, filter: (path) => !basename(path).startsWith('snapshot.') });
  for (const name of ['acceptedEpoch', 'currentEpoch']) writeFileSync(join(dataDir, 'version-2', name), '1');
}

/** Each transaction carries the leader's digest, which every server compares with its own. */
async function writeAndCompare(pods: Pods, leader: Pod): Promise<void> {
  expect(await leader.mode()).toBe('leader');
  const path = `/a/b/${leader.name}`;
  await withSession(leader.address, async (client) => {
    await createWith(client, path, '');
    const multi = client
      .transaction()
      .remove(path)
      .create(path)
      .remove(path)
      .create(path)
      .create(`${path}/child`);
    await promisify(multi.commit.bind(multi))();
  });
  const tree = await readTree(leader.address);
  expect(tree.has(`${path}/child`)).toBe(true);
  for (const pod of pods.all) {
    expect(await readTree(pod.address)).toEqual(tree);
    expect(await pod.query('mntr')).toMatch(/^zk_digest_mismatches_count\t0(\.0)?$/m);
  }
}

it('keeps the child of a recreated znode, without a digest alarm under either kind of leader', async () => {
  await using pods = await Pods.create(3, {}, current);
  const [follower, guarded, unguarded] = [pods.pod(1), pods.pod(2), pods.pod(3)];
  using replayer = await startReplayer(current);
  // The first snapshot has none of the history, so plain ZooKeeper replays it correctly. The last has all of it.
  const sources = await replayer.write(defects.lostChild, pods.directory);
  for (const pod of pods.all) installData(sources.at(pod === unguarded ? 0 : -1) ?? '', pod);

  // Of two servers with the same data, the higher ID leads.
  follower.start();
  unguarded.start({ ZK_GUARD: 'off' });
  await pods.untilAllServe(follower.id, unguarded.id);
  guarded.start();
  await pods.untilAllServe();
  expect(await children(follower.address, '/a')).toEqual(['b']);
  await writeAndCompare(pods, unguarded);

  await unguarded.stop();
  const leader = await until('a guarded leader', async () => {
    for (const pod of [follower, guarded]) if ((await pod.mode()) === 'leader') return pod;
    return undefined;
  });
  unguarded.start({ ZK_GUARD: 'off' });
  await pods.untilAllServe();
  await writeAndCompare(pods, leader);
});
