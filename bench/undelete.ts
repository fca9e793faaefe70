// Measures the rate of `zk-backup undelete` against a pipelined client that creates the same znodes, and advances
// their sequence counters and data versions equally.
import type zookeeper from 'node-zookeeper-client';
import { counterZnodeName } from '../src/tools/backup/undelete/incidents.ts';
import { reply } from '../src/zookeeper/client.ts';
import { create, withSession } from '../test/support/client/clients.ts';
import { deleteAll } from '../test/support/client/subtree.ts';
import { run } from '../test/support/process/run.ts';
import { untilPersisted } from '../test/support/server/persistence.ts';
import { type Pod, Pods } from '../test/support/server/pods.ts';
import { current } from '../test/support/server/zookeeper-jars.ts';
import { formatComparison } from './compare.ts';
import { writeSection } from './readme.ts';

const rounds = Number(process.env.ROUNDS ?? 5);
const warmUpRounds = 3;
const size = 10_000;
/** Each parent's counter is this far beyond its children. */
const incrementsPerParent = 100;
/** The version of every znode. */
const version = 3;
const maxInFlight = 1000;
const data = Buffer.alloc(100, 'x');

/** Returns the paths of a subtree with 99 children per parent, parents first. */
function buildPaths(top: string): readonly string[] {
  const descendants = Array.from({ length: size - 1 }, (_, index) => {
    const parent = `${top}/group-${Math.floor(index / 100)}`;
    return index % 100 === 0 ? parent : `${parent}/znode-${index}`;
  });
  return [top, ...descendants];
}

async function createPipelined(client: zookeeper.Client, paths: readonly string[]): Promise<void> {
  // The loops share one iterator, so the requests are sent in order.
  const remaining = paths.values();
  const sendRemaining = async (): Promise<void> => {
    for (const path of remaining) {
      const transaction = client.transaction().create(path);
      for (let count = 1; count <= version; count += 1)
        transaction.setData(path, count === version ? data : Buffer.of(), -1);
      await reply<unknown>((callback) => transaction.commit(callback));
    }
  };
  await Promise.all(Array.from({ length: maxInFlight }, sendRemaining));
}

/** Sends one multi per parent, all at the same time. */
async function advanceCounters(client: zookeeper.Client, paths: readonly string[]): Promise<void> {
  const advance = (parent: string): Promise<unknown> => {
    const transaction = client.transaction();
    for (let count = 0; count < incrementsPerParent; count += 1)
      transaction.create(`${parent}/${counterZnodeName}`).remove(`${parent}/${counterZnodeName}`, -1);
    return reply<unknown>((callback) => transaction.commit(callback));
  };
  await Promise.all(paths.filter((path) => /\/group-\d+$/.test(path)).map(advance));
}

async function zkBackup(pod: Pod, ...args: readonly string[]): Promise<string> {
  // Only the tests give this command a compile cache.
  const environment = { ...pod.environment(), NODE_COMPILE_CACHE: undefined };
  const { status, stdout, stderr } = await run('zk-backup', args, environment);
  if (status !== 0) throw new Error(stderr);
  return stdout;
}

async function perSecond(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return size / ((performance.now() - startedAt) / 1000);
}

/** Creates a subtree, deletes it and restores it. Returns both rates in znodes per second. */
async function runRound(pod: Pod, top: string): Promise<{ client: number; undelete: number }> {
  const paths = buildPaths(top);
  const remove = () => withSession(pod.address, (session) => deleteAll(session, paths));
  const client = await perSecond(() =>
    withSession(pod.address, async (session) => {
      await createPipelined(session, paths);
      await advanceCounters(session, paths);
    }),
  );
  await remove();
  await create(pod.address, `${top}-deleted`);
  await untilPersisted([pod], `${top}-deleted`);
  const { incident } = JSON.parse(await zkBackup(pod, 'deletes', '--json', `--path=${top}`));
  const undelete = await perSecond(() =>
    zkBackup(pod, 'undelete', `--incident=${incident}`, `--path=${top}`, '--apply'),
  );
  // This fails if a znode is missing.
  await remove();
  return { client, undelete };
}

// The servers get the toolkit's default JVM flags instead of the tests' flags.
await using pods = await Pods.create(3, { ZK_HEAP_SIZE: '512m', ZK_JVM_FLAGS: undefined }, current);
for (const pod of pods.all) pod.start();
const follower = pods.pod((await pods.untilAllServe()).indexOf('follower') + 1);

const rates = [];
for (let round = 0; round < warmUpRounds + rounds; round += 1)
  rates.push(await runRound(follower, `/app-${round}`));
const measured = rates.slice(warmUpRounds);
const [undelete, client] = [measured.map((rate) => rate.undelete), measured.map((rate) => rate.client)];
writeSection(
  'undelete',
  rounds,
  ['Pipelined client, znodes/s', 'Undelete, znodes/s', 'Ratio'],
  [formatComparison(undelete, client)],
);
