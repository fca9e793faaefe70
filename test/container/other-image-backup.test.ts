// Follows the manual to back up a server whose image has no zk-backup.
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { createVolume, startContainer } from '../support/container/containers.ts';
import { buildImage, imageName, type Target } from '../support/container/images.ts';
import {
  plainServerScript,
  quickJvm,
  untilServing,
  writeSeveralLogs,
} from '../support/container/plain-server.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const [backUp = ''] = readSectionCode('docs/backup.md', 'Before you change the image');
const targets = ['final', 'compat', 'confluent', 'official'] as const;
const options = { image: imageName('compat'), env: { ZOO_MY_ID: '1', JVMFLAGS: quickJvm } };

beforeAll(async () => {
  for (const target of targets) await buildImage(target);
}, 900_000);

async function startOldServer() {
  await using pending = new AsyncDisposableStack();
  const directory = pending.use(temporaryDirectory());
  const command = ['-c', plainServerScript([])];
  const container = pending.use(
    await startContainer({ ...options, user: '1000:1000', entrypoint: 'sh', command }),
  );
  const address = await untilServing(container);
  const resources = pending.move();
  return {
    container,
    address,
    follow(commands: string, target: Target = 'final') {
      const script = commands.replaceAll('zoo1', container.id).replace('NEW_IMAGE', imageName(target));
      return execa('bash', ['-c', script], {
        cwd: directory.path,
        stdin: 'ignore',
        reject: false,
        all: true,
      });
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

it('verifies a copy with every build target, and restores every write from it', async () => {
  await using old = await startOldServer();
  const writer = await writeSeveralLogs(old.address);
  let file: string | undefined;
  for (const target of targets) {
    const { all } = await old.follow(backUp, target);
    file = /^verified (.*)/m.exec(all)?.[1];
    expect(file, all).toBeDefined();
    expect(all).not.toContain('warning[');
  }
  await using volume = await createVolume();
  const mount = `${volume.name}:/var/lib/zookeeper`;
  const restored = await old.follow(
    `docker run --rm -i -e ZK_REPLICAS=1 -v ${mount} NEW_IMAGE zk-restore - < ${file}`,
  );
  expect(restored.exitCode, restored.all).toBe(0);
  const env = { ZK_REPLICAS: '1', ZK_JVM_FLAGS: quickJvm };
  await using server = await startContainer({ image: imageName('final'), env, volumes: [mount] });
  expect(await writer.missingOn(await untilServing(server))).toEqual([]);
});

it('does not verify a copy without logs, or a truncated one', async () => {
  await using old = await startOldServer();
  const expectFailure = async (commands: string) => {
    const { exitCode, all } = await old.follow(commands);
    expect(all).not.toMatch(/^verified/m);
    expect(exitCode).not.toBe(0);
  };
  // The server has never had a client.
  await expectFailure(backUp);
  await old.container.exec(['zkCli.sh', 'ls', '/']);
  expect((await old.follow(backUp)).stdout).toMatch(/^verified/m);

  await writeSeveralLogs(old.address);
  await expectFailure(backUp.replace('datalog/', 'missing/'));
  await expectFailure(backUp.replace(' datalog/version-2', ''));
  await expectFailure(backUp.replace('> $backup', '| head -c -100 > $backup'));
});

it("does not verify a copy without the newest log if tar, like BusyBox's, exits 1 for every error", async () => {
  await using old = await startOldServer();
  await writeSeveralLogs(old.address);
  const otherTar = 'tar() { [ "$1" != --version ] || return; command tar "$@" || return 1; }; ';
  const withOtherTar = backUp.replace("sh -c 'tar", () => `sh -c '${otherTar}tar`);
  expect((await old.follow(withOtherTar)).stdout).toMatch(/^verified/m);

  await old.container.exec(['sh', '-c', 'chmod 0 "$(ls -t /datalog/version-2/log.* | head -n 1)"']);
  const { exitCode, all } = await old.follow(withOtherTar);
  expect(all).toContain('Permission denied');
  expect(all).not.toMatch(/^verified/m);
  expect(exitCode).not.toBe(0);
});
