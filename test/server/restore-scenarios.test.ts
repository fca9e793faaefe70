// Restores a backup on one of three servers, with the other two in various states. Either all servers end up with the
// backup, or the restored server does not serve alongside different data.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { readBackup } from '../../src/tools/backup/archive/read.ts';
import { openSource } from '../../src/tools/backup/archive/source.ts';
import { create, read, untilRead } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { expectNotServing, type Pod, Pods } from '../support/server/pods.ts';

async function runOn(pod: Pod, name: string, ...args: readonly string[]): Promise<void> {
  await execa(launcherPath(name), args, { env: pod.environment(), extendEnv: false });
}

async function write(pods: Pods, name: string, count: number): Promise<void> {
  for (let node = 0; node < count; node += 1) await create(pods.pod(1).address, `/${name}-${node}`, name);
  await untilPersisted(pods.all, `/${name}-${count - 1}`);
}

async function startAll(pods: Pods): Promise<void> {
  for (const pod of pods.all) if (!pod.isRunning) pod.start();
  await pods.untilAllServe();
}

/** Starts the ensemble, writes one znode and returns the path of a backup. The ensemble keeps running. */
async function createBackup(pods: Pods, directory: string): Promise<string> {
  const backup = join(directory, 'backup.tar');
  await startAll(pods);
  await write(pods, 'kept', 1);
  await runOn(pods.pod(2), 'zk-backup', `--output=${backup}`);
  return backup;
}

async function loseAllVolumes(pods: Pods): Promise<void> {
  await pods.killAll();
  for (const pod of pods.all) pod.loseVolume();
}

/** Reads the tree without the root and /zookeeper, which holds ensemble-specific data such as the member list. */
async function readUserTree({ address }: Pod): Promise<Record<string, string>> {
  const tree = [...(await readTree(address))].filter(
    ([path]) => path !== '/' && !path.startsWith('/zookeeper'),
  );
  return Object.fromEntries(tree);
}

describe.each(variantsInRun(['dynamic', 'static']))(
  'a backup restored on one of three servers with %s membership',
  (membership) => {
    it('is replicated when the restored server starts last', async () => {
      using directory = temporaryDirectory();
      await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      const backup = await createBackup(pods, directory.path);
      await loseAllVolumes(pods);
      const [first, second, third] = pods.all as [Pod, Pod, Pod];
      await runOn(first, 'zk-restore', backup);
      for (const pod of [second, third]) pod.start();
      await second.untilPrinted('note[waiting-for-peers]');
      await expectNotServing(second, third);
      await startAll(pods);
      for (const { address } of pods.all) await untilRead(address, '/kept-0', 'kept');

      // A member that only synced the restored data also records in its backups where that data came from.
      const later = join(directory.path, 'later.tar');
      await runOn(third, 'zk-backup', `--output=${later}`);
      const originOf = async (path: string) => (await readBackup(await openSource(path))).provenance;
      expect((await originOf(later)).ancestors).toEqual([(await originOf(backup)).ensemble]);
    });

    it('is not served if the other servers have bootstrapped an empty ensemble', async () => {
      using directory = temporaryDirectory();
      await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      const backup = await createBackup(pods, directory.path);
      await loseAllVolumes(pods);
      await startAll(pods);
      await write(pods, 'new', 1);
      const [first, ...others] = pods.all as [Pod, ...Pod[]];
      await first.stop();
      // The highest possible zxid confirms the replacement of any existing data.
      await runOn(first, 'zk-restore', '--replace=0xffffffffffffffff', backup);
      first.start();
      await first.untilPrinted("is serving an ensemble that lacks this volume's data");
      await expectNotServing(first);
      for (const { address } of others) expect(await read(address, '/kept-0')).toBeUndefined();
    });

    it('rejects a volume from before the restore until it is resynced', async () => {
      using directory = temporaryDirectory();
      await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      const backup = await createBackup(pods, directory.path);
      // Start a new epoch, so that these writes have the same zxids as the writes after the restore.
      await pods.stopAll();
      await startAll(pods);
      await write(pods, 'given-up', 5);
      await pods.stopAll();
      const [first, second] = pods.all as [Pod, Pod, Pod];
      cpSync(second.directory, join(directory.path, 'old'), { recursive: true, preserveTimestamps: true });
      await loseAllVolumes(pods);
      await runOn(first, 'zk-restore', backup);
      await startAll(pods);
      await write(pods, 'new', 10);
      await pods.untilAllVote();
      // Give server 2 its volume from before the restore, then resync it with the flag that the error suggests.
      await second.stop();
      second.loseVolume();
      cpSync(join(directory.path, 'old'), second.directory, { recursive: true, preserveTimestamps: true });
      second.start();
      expect(await second.untilExited()).toBe(78);
      const [, flag = ''] =
        /error\[ensemble-identity-mismatch\].*\n.*zk-member resync (--ensemble=\w+)/.exec(second.output) ??
        [];
      await runOn(second, 'zk-member', 'resync', flag);
      await startAll(pods);
      await write(pods, 'last', 1);
      const tree = await readUserTree(first);
      expect(await readUserTree(second)).toEqual(tree);
      expect(Object.keys(tree).filter((path) => path.startsWith('/given-up'))).toEqual([]);
    });

    it('creates an independent copy under other host names while the original is serving', async () => {
      using directory = temporaryDirectory();
      await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      const backup = await createBackup(pods, directory.path);
      await using copies = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      const renamed = { ZK_SERVERS: copies.serverList(1, 2, 3).replaceAll('127.0.0.1', 'localhost') };
      await runOn(copies.pod(3), 'zk-restore', backup);
      for (const pod of copies.all) pod.start(renamed);
      await copies.untilAllServe();
      for (const { address } of copies.all) await untilRead(address, '/kept-0', 'kept');
      await write(copies, 'copy', 1);
      await write(pods, 'original', 1);
      expect(await read(pods.pod(1).address, '/copy-0')).toBeUndefined();
      expect(await read(copies.pod(1).address, '/original-0')).toBeUndefined();
    });
  },
);

it('serves nothing while a backup is restored on every server, until only one server keeps it', async () => {
  using directory = temporaryDirectory();
  await using pods = await Pods.create(3);
  const backup = await createBackup(pods, directory.path);
  await loseAllVolumes(pods);
  for (const pod of pods.all) await runOn(pod, 'zk-restore', backup);
  for (const pod of pods.all) pod.start();
  await pods.pod(1).untilPrinted('is waiting with different data');
  await expectNotServing(...pods.all);
  for (const pod of pods.pods(2, 3)) {
    await pod.stop();
    pod.moveDataAside();
    pod.start();
  }
  await until('the first server to serve', async () => (await pods.pod(1).mode()) !== undefined);
  await pods.untilAllServe();
  for (const { address } of pods.all) await untilRead(address, '/kept-0', 'kept');
});
