// Follows both ways out of a forked backup history, with a real server and an S3-compatible store. One pod runs the original
// and its copy in turn.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { create, read } from '../support/client/clients.ts';
import { run } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { startObjectStore } from '../support/server/object-store.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';

async function start(pod: Pod): Promise<void> {
  pod.start();
  await pod.untilServing();
}

async function reinstall(pod: Pod, settings: Environment): Promise<void> {
  await pod.kill();
  pod.loseVolume();
  pod.start(settings);
}

async function write(pod: Pod, ...paths: readonly string[]): Promise<void> {
  for (const path of paths) await create(pod.address, path, path);
}

/** Returns the URL of the new backup. */
async function backUp(pod: Pod, destination: string): Promise<string> {
  const { status, stderr } = await run(
    'zk-backup',
    [`--output=${destination}`, '--keep=2'],
    pod.environment(),
  );
  expect(status, stderr).toBe(0);
  return /zk-backup: (s3:\S+\.tar): /.exec(stderr)?.[1] ?? expect.unreachable(stderr);
}

async function expectOriginalData(pod: Pod, lastPath: string): Promise<void> {
  await pod.untilServing();
  expect(await read(pod.address, lastPath)).toBe(lastPath);
  expect(await read(pod.address, '/copy-1')).toBeUndefined();
}

it.each(variantsInRun(['static', 'dynamic']))(
  'keeps and restores a stopped original that its copy has overtaken (%s membership)',
  async (membership) => {
    await using s3 = await startObjectStore();
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: membership, ...s3.environment });
    const pod = pods.pod(1);
    const [shared, separate] = [`${s3.url}/shared`, `${s3.url}/separate`];
    const [originalVolume, copiedVolume] = [join(pods.directory, 'original'), join(pods.directory, 'copy')];
    await start(pod);
    await write(pod, '/before-copy');
    await pod.stop();
    pod.copyVolumeTo(copiedVolume);

    await start(pod);
    await write(pod, '/original-1', '/original-2');
    const ofOriginal = await backUp(pod, shared);
    await pod.stop();
    pod.copyVolumeTo(originalVolume);

    pod.replaceVolumeWith(copiedVolume);
    await start(pod);
    await write(pod, '/copy-1');
    const ofCopy = await backUp(pod, shared);
    await write(pod, '/copy-2', '/copy-3');
    const overtaking = await backUp(pod, shared);
    await backUp(pod, shared);
    await backUp(pod, shared);
    const stored = globSync('shared/*/*.tar', { cwd: s3.directory }).map((key) => `${s3.url}/${key}`);
    expect(stored).toContain(ofOriginal);
    expect(stored).not.toContain(overtaking);

    // The original runs, so it gets a new destination.
    await pod.stop();
    pod.replaceVolumeWith(originalVolume);
    await start(pod);
    await write(pod, '/original-3');
    await backUp(pod, separate);
    await reinstall(pod, { ZK_RESTORE_FROM: separate });
    await expectOriginalData(pod, '/original-3');

    // The original is lost, so one backup is restored, and its descendant keeps the destination.
    await reinstall(pod, { ZK_RESTORE_FROM: shared });
    await pod.untilPrinted(new RegExp(`backup-history-forked.*${ofOriginal} .*${ofCopy} `));
    await pod.untilPrinted('error[restore-from-failed]');
    expect(await run('zk-restore', [ofOriginal], pod.environment())).toMatchObject({ status: 0 });
    await expectOriginalData(pod, '/original-2');
    await write(pod, '/restored');
    await backUp(pod, shared);
    await reinstall(pod, { ZK_RESTORE_FROM: shared });
    await expectOriginalData(pod, '/restored');
  },
);
