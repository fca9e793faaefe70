// Follows the manual for a server whose transaction logs are deleted when its container stops.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import type { Writer } from '../support/client/clients.ts';
import { type ContainerOptions, createVolume, startContainer } from '../support/container/containers.ts';
import { buildImage, imageName } from '../support/container/images.ts';
import {
  plainServerScript,
  quickJvm,
  untilServing,
  writeSeveralLogs,
} from '../support/container/plain-server.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const image = imageName('compat');
const env = { ZOO_MY_ID: '1', JVMFLAGS: quickJvm };
const [printState = '', migrate = ''] = readSectionCode(
  'docs/logs-without-a-volume.md',
  'In a pod, on a tmpfs or in a temporary container',
);
const onTmpfs = { tmpfs: ['/datalog:uid=1000'] };

beforeAll(async () => void (await buildImage('compat')), 900_000);

const plain = (...entries: string[]) => ({ entrypoint: 'sh', command: ['-c', plainServerScript(entries)] });

async function openMigration(options: Partial<ContainerOptions>) {
  await using pending = new AsyncDisposableStack();
  const { user = '1000:1000' } = options;
  const directory = pending.use(temporaryDirectory());
  const volume = pending.use(await createVolume());
  const old = pending.use(await startContainer({ image, env, user, ...options }));
  const address = await untilServing(old);
  const target = {
    image,
    user,
    volumes: [`${volume.name}:/data`],
    env: { ...env, ZOO_DATA_LOG_DIR: '/data' },
  };
  const resources = pending.move();
  const follow = async (commands: string, container = old) => {
    const script = commands
      .replace('zoo1-migrated', volume.name)
      .replaceAll('zoo1', container.id)
      .replace('zk-bootstrap:compat', image);
    return (await execa('bash', ['-c', script], { cwd: directory.path, stdin: 'ignore' })).stdout;
  };
  return {
    old,
    address,
    follow,
    readBackups: () =>
      readdirSync(directory.path).map((name) => readFileSync(join(directory.path, name), 'base64')),
    /** Starts the new server, and returns what step 4 prints. */
    async expectWrites(...writers: Writer[]) {
      const tmpfs = ['/conf', '/logs'].map((path) => `${path}:uid=${user.split(':')[0]}`);
      await using server = await startContainer({ ...target, tmpfs });
      const newAddress = await untilServing(server);
      const state = await follow(printState, server);
      for (const writer of writers) expect(await writer.missingOn(newAddress)).toEqual([]);
      return state;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

it.each<[string, Partial<ContainerOptions>]>([
  ['--rm', { flags: ['--rm'] }],
  ['its logs on a tmpfs', onTmpfs],
  ['its logs in /data', { flags: ['--rm'], ...plain('dataLogDir=/data') }],
  ['its own user', { user: '1234:1234', tmpfs: ['/data:uid=1234', '/datalog:uid=1234'] }],
])('keeps every write of a container with %s', async (_title, options) => {
  await using migration = await openMigration({ ...plain(), ...options });
  const writer = await writeSeveralLogs(migration.address);
  const parse = (state: string) => state.split('\n').map((line) => Number(line.split(': ')[1]));
  const [zxid = Number.NaN, nodes] = parse(await migration.follow(printState));
  expect(nodes).toBeGreaterThan(200);
  expect(await migration.follow(migrate)).toContain('the data is on the new volume');
  expect((await migration.old.exec(['true'])).status).not.toBe(0);
  const [newZxid, newNodes] = parse(await migration.expectWrites(writer));
  expect(newZxid).toBeGreaterThanOrEqual(zxid);
  expect(newNodes).toBe(nodes);
});

it('keeps the server running after a failed copy, and takes a new copy in the repetition', async () => {
  await using migration = await openMigration({ ...plain(), ...onTmpfs });
  const expectFailure = async (commands: string, error: string) => {
    await expect(migration.follow(commands)).rejects.toMatchObject({
      stdout: '',
      stderr: expect.stringContaining(error),
    });
    expect((await migration.old.inspect()).Status).toBe('running');
  };
  await expectFailure(migrate, 'the copy has no logs');
  const writer = await writeSeveralLogs(migration.address);
  await expectFailure(migrate.replace('> $backup', '| head -c -100 > $backup'), 'unexpected end of file');
  await expectFailure(migrate.replace('-v zoo1-migrated:/data', '--tmpfs /data:size=64k'), 'No space left');
  const withGap = '--exclude=log.1 --exclude="snapshot.[1-9a-f]*" --sort';
  await expectFailure(migrate.replace('--sort', withGap), 'zk-backup: error[');

  const laterWriter = await writeSeveralLogs(migration.address, '/later');
  await migration.follow(migrate.replace('docker stop zoo1', 'true'));
  const backups = migration.readBackups();
  expect(backups).toHaveLength(5);
  await expectFailure(migrate, 'the volume is not new');
  expect(migration.readBackups()).toEqual(expect.arrayContaining(backups));
  await migration.expectWrites(writer, laterWriter);
});

it('saves a verified backup that outlives the container and a repetition', async () => {
  const [backUp = ''] = readSectionCode('docs/backup.md', 'Before you remove a container');
  await using migration = await openMigration({ flags: ['--rm'], ...onTmpfs });
  const writer = await writeSeveralLogs(migration.address);
  await expect(
    migration.follow(backUp.replace('> $backup', '| head -c 4096 > $backup')),
  ).rejects.toMatchObject({ exitCode: 74 });
  // After Ctrl-C, `docker exec` exits 0 without any output.
  expect(await migration.follow(`docker() { :; }\n${backUp}`)).toBe('');
  const file = /^verified (.*)/m.exec(await migration.follow(backUp))?.[1];
  await migration.old.stop();
  await expect(migration.follow(backUp)).rejects.toMatchObject({ stdout: '' });
  await migration.follow(
    `docker run --rm -i -v zoo1-migrated:/data -e ZOO_MY_ID=1 -e ZOO_DATA_LOG_DIR=/data zk-bootstrap:compat zk-restore - < ${file}`,
  );
  await migration.expectWrites(writer);
});
