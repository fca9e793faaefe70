// Tests that a forgotten restore or forced resync discards no writes of a serving ensemble.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { Writer } from '../support/client/clients.ts';
import { launcherPath } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { type Pod, Pods } from '../support/server/pods.ts';

function run(pod: Pod, name: string, ...args: readonly string[]) {
  return execa(launcherPath(name), args, { env: pod.environment(), extendEnv: false, reject: false });
}

async function stageRestore(pod: Pod, backup: string, ...flags: readonly string[]): Promise<void> {
  const [confirmation = ''] =
    /--replace-ensemble=\w+/.exec((await run(pod, 'zk-restore', backup)).stderr) ?? [];
  expect(await run(pod, 'zk-restore', confirmation, ...flags, backup)).toMatchObject({ exitCode: 0 });
}

async function restart(pod: Pod): Promise<void> {
  await pod.stop();
  pod.start();
}

it.each(variantsInRun(['static', 'dynamic']))(
  'keeps every write after forgotten requests (%s membership)',
  async (membership) => {
    await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
    for (const pod of pods.all) pod.start();
    const modes = await pods.untilAllServe();
    const leader = pods.pod(modes.indexOf('leader') + 1);
    const [source, other] = pods.all.filter((pod) => pod !== leader) as [Pod, Pod];
    const backup = join(pods.directory, 'backup.tar');
    expect(await run(source, 'zk-backup', `--output=${backup}`)).toMatchObject({ exitCode: 0 });
    const writer = new Writer(
      pods.all.map(({ address }) => address),
      '/later',
      20,
    );
    await using _ = { [Symbol.asyncDispose]: () => writer.stop() };
    writer.start();

    // An election cancels both kinds of request.
    await stageRestore(source, backup);
    expect(await run(other, 'zk-member', 'resync', '--force')).toMatchObject({ exitCode: 0 });
    for (const pod of [source, other])
      expect(await run(pod, 'zk-ok', '--all', '--strict')).toMatchObject({
        exitCode: 1,
        stdout: expect.stringContaining('is pending on this server'),
      });
    await restart(leader);
    await pods.untilAllServe();
    await writer.untilWritten(5);
    await pods.killAll();
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    for (const pod of [source, other]) expect(pod.output).toMatch(/request-expired.*an election/);

    // A server that has applied the backup gives up at the deadline, because the other members never restart.
    await stageRestore(source, backup, '--expire-after=10s');
    await source.kill();
    source.start();
    await source.untilPrinted(
      /zk-restore: .*restored.*request-expired.*moved the data from before the restore back/s,
    );
    await pods.untilAllServe();
    await writer.untilWritten(5);
    await writer.stop();
    for (const pod of pods.all) {
      expect(await writer.missingOn(pod.address)).toEqual([]);
      expect(readdirSync(pod.dataDir).filter((name) => name.startsWith('version-2.'))).toEqual([]);
    }
    expect(await run(source, 'zk-ok', '--all', '--strict', '--wait=30')).toMatchObject({ exitCode: 0 });
  },
);
