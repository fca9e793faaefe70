// Tests zk-backup and zk-restore on running ensembles, including the restore drill in docs/backup.md.
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type ExecaError, execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { EnsembleDocument } from '../../src/tools/local/document.ts';
import { create, read, untilRead, Writer } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { launcherPath, temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { findLocalZooKeeper } from '../support/server/installed-zookeeper.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';

function run(pod: Pod, name: string, ...args: readonly string[]) {
  return execa(launcherPath(name), args, { env: pod.environment(), extendEnv: false, reject: false });
}

async function writeNodes(pod: Pod, from: number, to: number): Promise<void> {
  for (let node = from; node < to; node += 1) await create(pod.address, `/node-${node}`, String(node));
}

describe('an ensemble that has lost every volume', () => {
  it.each(variantsInRun(['static', 'auto']))(
    'recovers every backed-up write when the backup is restored on one waiting server (%s membership)',
    async (membership) => {
      using directory = temporaryDirectory();
      const backup = join(directory.path, 'backup.tar');
      await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      for (const pod of pods.all) pod.start();
      await pods.untilAllServe();
      const [first, second] = pods.all as [Pod, Pod];
      await writeNodes(first, 0, 20);
      await untilPersisted([second], '/node-19');
      expect(await run(second, 'zk-backup', `--output=${backup}`)).toMatchObject({ exitCode: 0 });
      await writeNodes(first, 20, 21);
      await pods.killAll();
      for (const pod of pods.all) pod.loseVolume();

      // With this setting, the empty servers wait for data instead of bootstrapping.
      const waiting: Environment = { ZK_ENSEMBLE_STATE: 'existing' };
      for (const pod of pods.all) pod.start(waiting);
      await first.untilPrinted('note[waiting-for-peers]');
      expect(await run(first, 'zk-restore', backup)).toMatchObject({ exitCode: 0 });
      await pods.untilAllServe();
      for (const pod of pods.all)
        for (let node = 0; node < 20; node += 1) await untilRead(pod.address, `/node-${node}`, String(node));
      expect(await read(second.address, '/node-20')).toBeUndefined();
      expect(existsSync(join(second.dataDir, 'membership'))).toBe(membership === 'auto');
    },
  );
});

/** Reads the tree without /zookeeper, which holds ensemble-specific data such as the member list. */
async function readUserTree(address: string): Promise<ReadonlyMap<string, string>> {
  return new Map([...(await readTree(address))].filter(([path]) => !path.startsWith('/zookeeper')));
}

it('reproduces the source tree with the drill in docs/backup.md, even if the tree is empty', async () => {
  const [drill = ''] = readSectionCode('docs/backup.md', 'Test a backup');
  await using sandbox = createSandbox();
  const started = await sandbox.run(['--detach', '--json', '--servers=1']);
  const { folder: directory, connect } = JSON.parse(started.stdout) as EnsembleDocument;
  const home = findLocalZooKeeper({ PATH: process.env.PATH }, sandbox.path);
  const user = { ZK_USER: `${process.getuid?.()}:${process.getgid?.()}` };
  const source = {
    ...user,
    ZK_DATA_DIR: join(directory, 'zk-0', 'data'),
    ZK_DATA_LOG_DIR: join(directory, 'zk-0', 'log'),
  };
  for (const paths of [[], ['/app', '/app/b', '/c']]) {
    for (const path of paths) await create(connect, path, path);
    const cwd = join(sandbox.path, String(paths.length));
    mkdirSync(cwd);
    const runShell = (commands: string, overrides = user) =>
      execa('bash', ['-ec', commands], { cwd, env: sandbox.environment(overrides), extendEnv: false });
    await runShell('zk-backup > zookeeper.tar', source);
    const { exitCode, stdout: printed } = await runShell(`PATH=$PATH:${home}/bin\n${drill}`).catch(
      (error: ExecaError) => error,
    );
    // The drill looks for /app, so it fails on the empty tree.
    expect([exitCode === 0, /^\/app$/m.test(String(printed))]).toEqual([paths.length > 0, paths.length > 0]);
    const { stdout } = await sandbox.run(['status', '--json', join(cwd, 'drill')]);
    const { servers } = JSON.parse(stdout) as EnsembleDocument;
    expect(servers).toHaveLength(3);
    for (const { address } of servers)
      expect(await readUserTree(address)).toEqual(await readUserTree(connect));
    await runShell('zk-local stop drill');
  }
});

describe('a running ensemble whose data must be rolled back', () => {
  it.each(variantsInRun(['dynamic', 'static']))(
    'serves the backup after a restore, whether the other members keep or lose their volumes (%s membership)',
    async (membership) => {
      using directory = temporaryDirectory();
      const backup = join(directory.path, 'backup.tar');
      await using pods = await Pods.create(3, { ZK_MEMBERSHIP: membership });
      for (const pod of pods.all) pod.start();
      await pods.untilAllServe();
      const [first, ...others] = pods.all as [Pod, ...Pod[]];
      await create(first.address, '/before', '1');
      await untilPersisted([first], '/before');
      expect(await run(first, 'zk-backup', `--output=${backup}`)).toMatchObject({ exitCode: 0 });
      await create(first.address, '/after', '1');

      // First restore: the other members keep their volumes, and set their data aside during a rolling restart.
      const writer = new Writer(
        pods.all.map(({ address }) => address),
        '/after',
        20,
      );
      await using _ = { [Symbol.asyncDispose]: () => writer.stop() };
      writer.start();
      // Without a confirmation flag, zk-restore rejects the request and prints the flag to use.
      const [confirmFlag = ''] =
        /--replace-ensemble=\w+/.exec((await run(first, 'zk-restore', backup)).stderr) ?? [];
      await writer.untilWritten(5);
      expect(await run(first, 'zk-restore', confirmFlag, backup)).toMatchObject({ exitCode: 0 });
      await writer.stop();
      for (const pod of pods.all) {
        expect(others.some(hasDataSetAside)).toBe(false);
        await pod.stop();
        pod.start();
        await pod.untilAlive();
      }
      await expectBackupServed(pods);
      expect(pods.all.every(hasDataSetAside)).toBe(true);

      // Second restore: only this server's data is replaced, and the other members lose their volumes.
      await create(first.address, '/after', '2');
      const rejected = await run(first, 'zk-restore', backup);
      expect(rejected.stderr).not.toContain(confirmFlag);
      const [replaceFlag = ''] = /--replace=0x[0-9a-f]+/.exec(rejected.stderr) ?? [];
      expect(await run(first, 'zk-restore', replaceFlag, backup)).toMatchObject({
        exitCode: 0,
        stderr: expect.stringContaining('[restore-peers-have-data]'),
      });
      await pods.killAll();
      for (const pod of others) {
        pod.loseVolume();
        pod.start();
      }
      first.start();
      await expectBackupServed(pods);
    },
  );
});

function hasDataSetAside({ dataDir }: Pod): boolean {
  return readdirSync(dataDir).some((name) => name.startsWith('version-2.'));
}

async function expectBackupServed(pods: Pods): Promise<void> {
  await pods.untilAllServe();
  for (const { address } of pods.all) {
    await untilRead(address, '/before', '1');
    expect(await read(address, '/after')).toBeUndefined();
  }
}
