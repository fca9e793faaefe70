// Usage: node test/chaos/backups.ts [RELEASE...]
//
// Backs up a three-server ensemble of each release line while it handles writes, takes snapshots, purges old files and elects
// leaders. Restores each backup onto one of three new servers, starts them in every order, and compares every znode with the
// original. Prints one line per restored server, and exits with code 1 if any tree differs.

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import type { Manifest } from '../../src/tools/backup/archive/manifest.ts';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { Writer } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import { quickJvmFlags } from '../support/process/quick-start.ts';
import { launcherPath } from '../support/process/run.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { releaseHome } from '../support/server/release-home.ts';
import { current, releases } from '../support/server/zookeeper-jars.ts';

/** Takes a snapshot every few hundred writes, and preallocates little log space. */
const flags = `${quickJvmFlags} -Dzookeeper.snapCount=200 -Dzookeeper.preAllocSize=64`;
/** The startup orders, one per backup. Server 1 holds the restored data. */
const orders = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1],
] as const;

function run(pod: Pod, name: string, ...args: readonly string[]) {
  return execa(launcherPath(name), args, { env: pod.environment(), extendEnv: false });
}

/** Deletes old snapshots and logs as ZooKeeper's autopurge does. Autopurge itself runs at most once an hour. */
function purge({ dataDir, dataLogDir }: Pod): void {
  const listZxids = (directory: string, prefix: string) =>
    readdirSync(join(directory, 'version-2'))
      .flatMap((name) =>
        name.startsWith(`${prefix}.`) ? [BigInt(`0x${name.slice(prefix.length + 1)}`)] : [],
      )
      .sort((a, b) => Number(a - b));
  // The server also purges at startup, so a file may already be gone.
  const ignoreMissing = { force: true };
  const [oldest] = listZxids(dataDir, 'snapshot').slice(-3);
  if (oldest === undefined) return;
  const logs = listZxids(dataLogDir, 'log');
  const needed = logs.findLast((log) => log <= oldest) ?? 0n;
  for (const log of logs)
    if (log < needed) rmSync(join(dataLogDir, 'version-2', `log.${log.toString(16)}`), ignoreMissing);
  for (const snapshot of listZxids(dataDir, 'snapshot'))
    if (snapshot < oldest)
      rmSync(join(dataDir, 'version-2', `snapshot.${snapshot.toString(16)}`), ignoreMissing);
}

function parentPaths(tree: ReadonlyMap<string, string>): ReadonlySet<string> {
  return new Set([...tree.keys()].map((path) => path.replace(/\/[^/]*$/, '') || '/'));
}

/** Returns the leaf znodes that were created up to a zxid. Parents change with their children, and /zookeeper belongs to the server. */
function nodesUpTo(
  tree: ReadonlyMap<string, string>,
  zxid: bigint,
  parents: ReadonlySet<string>,
): ReadonlyMap<string, string> {
  const isIncluded = ([path, content]: readonly [string, string]) =>
    !parents.has(path) && !path.startsWith('/zookeeper') && BigInt(`0x${content.slice(0, 16)}`) <= zxid;
  return new Map([...tree].filter(isIncluded));
}

/** Counts the expected znodes that are missing or different in the actual tree. */
function countDifferences(
  expected: ReadonlyMap<string, string>,
  actual: ReadonlyMap<string, string>,
): number {
  return [...expected].filter(([path, content]) => actual.get(path) !== content).length;
}

async function backUp(pods: Pods, directory: string): Promise<readonly (readonly [string, Manifest])[]> {
  const backups: (readonly [string, Manifest])[] = [];
  for (let count = 0; count < orders.length; count += 1) {
    const pod = pods.pod(1 + (count % 3));
    const file = join(directory, `${count}.tar`);
    const crash = count === 3 ? pods.pod(1 + ((count + 1) % 3)).kill() : undefined;
    const [{ stdout }] = await Promise.all([
      run(pod, 'zk-backup', '--json', `--output=${file}`),
      pause(20).then(() => purge(pod)),
      crash,
    ]);
    for (const other of pods.all) if (!other.isRunning) other.start();
    await run(pod, 'zk-backup', 'verify', file);
    backups.push([file, JSON.parse(stdout) as Manifest]);
    await pause(500);
  }
  return backups;
}

async function testRelease(release: string): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bootstrap-backups-'));
  try {
    const home = { ZK_HOME: await releaseHome(release, directory), ZK_JVM_FLAGS: flags };
    // Before 3.6, empty servers vote, so two of them would form a quorum without the restored data.
    const restoringHome = isAtLeast(release, '3.6.0')
      ? home
      : { ...home, ZK_HOME: await releaseHome(current, directory) };
    await using pods = await Pods.create(3, home);
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    const writer = new Writer(
      pods.all.map(({ address }) => address),
      '/writes',
    );
    writer.start();
    await writer.untilWritten(300);
    const backups = await backUp(pods, directory);
    await writer.stop();
    await pods.untilAllServe();
    const original = await readTree(pods.pod(1).address);
    await pods.stopAll();
    let isIdentical = true;
    for (const [index, [file, { snapshot, last }]] of backups.entries()) {
      const order = orders[index] ?? orders[0];
      const membership = index % 2 === 1 ? 'dynamic' : 'static';
      await using restored = await Pods.create(3, { ...restoringHome, ZK_MEMBERSHIP: membership });
      await run(restored.pod(1), 'zk-restore', file);
      for (const id of order) {
        restored.pod(id).start();
        await pause(1_000);
      }
      await restored.untilAllServe();
      const zxid = BigInt(last.zxid);
      const parents = parentPaths(original);
      const expected = nodesUpTo(original, zxid, parents);
      for (const { name, address } of restored.all) {
        const actual = nodesUpTo(await readTree(address), zxid + (1n << 32n), parents);
        const wrong = countDifferences(expected, actual) + countDifferences(actual, expected);
        isIdentical &&= wrong === 0;
        const scenario = `${membership}, started as ${order.join()}`;
        console.log(
          `${release}: ${snapshot} to ${last.zxid}, ${scenario}: ${actual.size} nodes on ${name}, ${wrong} wrong`,
        );
      }
    }
    return isIdentical;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const requested = process.argv.slice(2);
for (const release of releases.filter((name) => requested.length === 0 || requested.includes(name)))
  if (!(await testRelease(release))) process.exitCode = 1;
