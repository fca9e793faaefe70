// Tests ZK_RESTORE_FROM with real servers and an S3-compatible store.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { create, read, untilRead } from '../support/client/clients.ts';
import { launcherPath } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { startObjectStore } from '../support/server/object-store.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';

function run(pod: Pod, name: string, ...args: readonly string[]) {
  return execa(launcherPath(name), args, { env: pod.environment(), extendEnv: false, reject: false });
}

async function write(pods: Pods, path: string): Promise<void> {
  await create(pods.pod(1).address, path, path);
  await untilPersisted(pods.all, path);
}

async function backUp(pods: Pods, url: string): Promise<void> {
  expect(await run(pods.pod(1), 'zk-backup', '--all', `--output=${url}`)).toMatchObject({ exitCode: 0 });
}

async function reinstall(pods: Pods, settings: Environment): Promise<void> {
  await pods.killAll();
  for (const pod of pods.all) pod.loseVolume();
  for (const pod of pods.all) pod.start(settings);
}

async function expectOnAll(pods: Pods, path: string): Promise<void> {
  await pods.untilAllServe();
  for (const { address } of pods.all) await untilRead(address, path, path);
}

/** These servers have no StatefulSet, so `existing` allows the restore only with static membership. */
const ensembleState = (membership: string) => (membership === 'static' ? 'existing' : 'auto');

it.each(variantsInRun(['static', 'dynamic']))(
  'restores three empty volumes once, and never restores stale data (%s membership)',
  async (membership) => {
    await using s3 = await startObjectStore();
    await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership, ...s3.environment });
    const first = pods.pod(1);
    await reinstall(pods, {});
    await pods.untilAllServe();
    await write(pods, '/original');
    await backUp(pods, s3.url);
    const [originalId] = readdirSync(s3.directory);
    const settings = {
      ZK_RESTORE_FROM: `${s3.url}/${originalId}/`,
      ZK_ENSEMBLE_STATE: ensembleState(membership),
    };

    await reinstall(pods, settings);
    await expectOnAll(pods, '/original');
    expect(pods.all.map(({ origin }) => origin)).toEqual(['restored', 'joined', 'joined']);

    // The setting stays, and the server that restored loses its volume. It must copy the newer data from its peers.
    await write(pods, '/later');
    // The loss of the only voter would stop the ensemble.
    await pods.untilAllVote();
    await first.kill();
    first.loseVolume();
    first.start(settings);
    await expectOnAll(pods, '/later');

    // The restored ensemble has backups of its own, so the original prefix is outdated.
    await backUp(pods, s3.url);
    const laterId = readdirSync(s3.directory).find((id) => id !== originalId);
    await reinstall(pods, settings);
    await first.untilPrinted(
      new RegExp(`restore-backup-superseded.*ZK_RESTORE_FROM=${s3.url}/${laterId}/`, 's'),
    );
    await pods.pod(2).untilPrinted('restores the backup in ZK_RESTORE_FROM');
    expect(await Promise.all(pods.all.map((pod) => pod.mode()))).toEqual([undefined, undefined, undefined]);

    // The destination leads to the restored ensemble.
    await reinstall(pods, { ...settings, ZK_RESTORE_FROM: s3.url });
    await first.untilPrinted(`line of descent ${originalId} -> ${laterId}`);
    await expectOnAll(pods, '/later');
  },
);

it.each(variantsInRun(['dynamic', 'static']))(
  'restores a single server to a time, once the backup is intact (%s membership)',
  async (membership) => {
    await using s3 = await startObjectStore();
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: membership, ...s3.environment });
    const pod = pods.pod(1);
    await reinstall(pods, {});
    await pods.untilAllServe();
    await backUp(pods, s3.url);
    await write(pods, '/kept');
    const time = new Date().toISOString();
    await backUp(pods, s3.url);
    await write(pods, '/after');
    await backUp(pods, s3.url);
    const [id = ''] = readdirSync(s3.directory);
    // The second backup is the first one after the time. Truncate it, but keep the manifest at its start.
    const object = join(s3.directory, id, readdirSync(join(s3.directory, id)).sort()[1] ?? '');
    const intact = readFileSync(object);
    writeFileSync(object, intact.subarray(0, -2048));

    const settings = {
      ZK_RESTORE_FROM: `${s3.url}/${id}`,
      ZK_RESTORE_TO_TIME: time,
      ZK_ENSEMBLE_STATE: ensembleState(membership),
    };
    await reinstall(pods, settings);
    await pod.untilPrinted('error[restore-from-failed]');
    expect(await run(pod, 'zk-ok')).toMatchObject({ exitCode: 0 });
    expect(await run(pod, 'zk-ok', '--ready')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('backup-damaged'),
    });
    await s3.stop();
    writeFileSync(object, intact);
    await reinstall(pods, settings);
    await pod.untilPrinted(/restore-from-failed.*backup-store-unreachable/);
    await s3.start();
    await expectOnAll(pods, '/kept');
    expect(await read(pod.address, '/after')).toBeUndefined();
  },
);
