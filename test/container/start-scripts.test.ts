// Tests that the images run a user's start script. test/program/start-scripts.test.ts covers the choice of the script.
import { chmodSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { createVolume, runContainer, startContainer } from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { printedIds, temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';

const env = { ZK_JVM_FLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1', ZK_HEAP_SIZE: '96m' };

let images: Readonly<Record<'compat' | 'confluent' | 'official', string>>;
beforeAll(async () => {
  images = {
    compat: await buildImage('compat'),
    confluent: await buildImage('confluent'),
    official: await buildImage('official'),
  };
}, 900_000);

function createScript(path: string, code: string): Disposable & { readonly mount: string } {
  const directory = temporaryDirectory();
  const file = `${directory.path}/script`;
  writeFileSync(file, `#!/bin/sh\n${code}\n`);
  chmodSync(file, 0o755);
  return { ...directory, mount: `${file}:${path}:ro` };
}

it.each([
  ['official', '/docker-entrypoint.sh', '1 zkServer.sh start-foreground'],
  ['compat', '/opt/bitnami/scripts/zookeeper/entrypoint.sh', '1 /opt/bitnami/scripts/zookeeper/run.sh'],
  ['confluent', '/etc/confluent/docker/run', '1'],
] as const)('makes %s run %s as PID 1', async (target, path, stdout) => {
  using script = createScript(path, 'echo $$ "$@"');
  const options = { image: images[target], volumes: [script.mount], user: '12345', isReadOnly: true };
  expect(await runContainer(options)).toMatchObject({ status: 0, stdout });
});

it("gives the confluent target's user the name that Confluent's image has, too", async () => {
  const script = 'chown appuser:appuser "$HOME" && stat -c "%u:%g %U:%G" "$HOME"';
  const options = { image: images.confluent, user: 'appuser', entrypoint: 'sh', command: ['-c', script] };
  expect(await runContainer(options)).toMatchObject({ status: 0, stdout: '1000:1000 zookeeper:zookeeper' });
});

it("has the directories that Dockerfiles chown in Confluent's image", async () => {
  const command = ['-R', '1000:0', '/etc/kafka', '/var/lib/kafka', '/var/log/kafka', '/var/log/confluent'];
  const options = { image: images.confluent, user: 'appuser', entrypoint: 'chown', command };
  expect(await runContainer(options)).toMatchObject({ status: 0, stderr: '' });
});

it("configures the server that a replaced run.sh starts under Bitnami's chart", async () => {
  using script = createScript(
    '/opt/bitnami/scripts/zookeeper/run.sh',
    'echo my script; exec zkServer.sh start-foreground',
  );
  await using server = await startContainer({
    image: images.compat,
    entrypoint: 'sh',
    command: ['-c', 'exec /entrypoint.sh /run.sh'],
    user: '1001',
    env: { ...env, ALLOW_ANONYMOUS_LOGIN: 'yes' },
    volumes: [script.mount],
  });
  await server.untilReady();
  expect((await server.logs()).match(/my script/g)).toHaveLength(1);
});

describe.each(variantsInRun(['compat', 'official'] as const))('%s', (target) => {
  it('warns about a skipped script, and keeps the data when the script runs later', async () => {
    using script = createScript(
      '/docker-entrypoint.sh',
      'printf "%s\\n" clientPort=2181 dataDir=/data $LINE >/conf/zoo.cfg; exec "$@"',
    );
    await using data = await createVolume();
    await using logs = await createVolume();
    const options = {
      image: images[target],
      volumes: [script.mount, `${data.name}:/data`, `${logs.name}:/datalog`],
    };

    await using skipped = await startContainer({
      ...options,
      entrypoint: 'zk-entrypoint',
      env: { ...env, ZK_STRICT: 'true' },
    });
    await skipped.untilReady();
    await skipped.untilSucceeds(['zkCli.sh', 'create', '/kept']);
    await skipped.stop();
    expect(printedIds(await skipped.logs())).toContain('start-script-skipped');

    const { status, stderr } = await runContainer(options);
    expect([status, printedIds(stderr)]).toEqual([78, ['start-script-changes-data']]);

    const LINE = /fix: make the script set (\S+) to (\S+)/.exec(stderr)?.slice(1).join('=');
    await using fixed = await startContainer({ ...options, env: { LINE } });
    await fixed.untilSucceeds(['zkCli.sh', 'stat', '/kept']);
  });
});
