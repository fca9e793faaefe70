// Follows the migration guide for a Compose project whose transaction logs are on anonymous volumes. Plain ZooKeeper in the
// compat image, which declares the same volumes, stands in for the official image.
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { create, read, Writer } from '../support/client/clients.ts';
import { Container, runLabels, startContainer, uniqueName } from '../support/container/containers.ts';
import { buildImage, imageName } from '../support/container/images.ts';
import {
  plainServerScript,
  quickJvm,
  untilServing,
  writeSeveralLogs,
} from '../support/container/plain-server.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { extract } from '../support/fixes/printed-fix.ts';
import { printedIds, temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';

const image = imageName('compat');
const [moveLogs = '', start = ''] = readSectionCode(
  'docs/logs-without-a-volume.md',
  'On an anonymous volume',
);

beforeAll(async () => void (await buildImage('compat')), 900_000);

function openProject(names: readonly string[], volumeOptions = {}) {
  const directory = temporaryDirectory();
  const [name, labels] = [uniqueName(), runLabels()];
  const members =
    names.length > 1 ? names.map((host, index) => `server.${index + 1}=${host}:2888:3888;2181`) : [];
  const plain = plainServerScript(members).replaceAll('$', () => '$$');
  const shell = async (script: string) =>
    (await execa('bash', ['-c', script], { cwd: directory.path, stdin: 'ignore' })).stdout;
  const container = async (service: string) =>
    new Container(await shell(`docker inspect --format '{{.Id}}' ${name}-${service}-1`));
  return {
    path: directory.path,
    shell,
    container,
    address: async (service: string) => untilServing(await container(service)),
    write(migrated: readonly string[]) {
      const services = names.map((hostname, index) => {
        const environment = {
          ZOO_MY_ID: String(index + 1),
          ZOO_SERVERS: members.join(' '),
          JVMFLAGS: quickJvm,
        };
        const launch = migrated.includes(hostname)
          ? { environment: { ...environment, ZOO_DATA_LOG_DIR: '/data' } }
          : { environment, user: '1000:1000', entrypoint: ['sh', '-c', plain] };
        return [hostname, { image, hostname, labels, volumes: [`${hostname}:/data`], ...launch }];
      });
      const volumes = Object.fromEntries(names.map((volume) => [volume, { labels, ...volumeOptions }]));
      const project = {
        name,
        services: Object.fromEntries(services),
        volumes,
        networks: { default: { labels } },
      };
      writeFileSync(join(directory.path, 'compose.yaml'), JSON.stringify(project));
    },
    async [Symbol.asyncDispose]() {
      await shell('docker compose down --remove-orphans --volumes --timeout 0');
      directory[Symbol.dispose]();
    },
  };
}

it.each(variantsInRun([1, 3]))('keeps every write of %i servers', { timeout: 400_000 }, async (size) => {
  const names = ['zoo1', 'zoo2', 'zoo3'].slice(0, size);
  await using project = openProject(names);
  const addresses = () => Promise.all(names.map(project.address));
  project.write([]);
  await project.shell('docker compose up --detach');
  const writer = new Writer(await addresses(), '/writes', 20);
  writer.start();
  try {
    await writer.untilWritten(20);
    // The first server skips step 1, and must be repaired by it.
    project.write(['zoo1']);
    await project.shell('docker compose up --detach --no-deps zoo1');
    const refused = await project.container('zoo1');
    expect(await refused.untilExited()).toBe(78);
    expect(printedIds(await refused.logs())).toContain('data-in-other-folder');

    for (const [index, service] of names.entries()) {
      await project.shell(moveLogs.replace('zoo1', service).replace('zk-bootstrap:compat', image));
      const backup = globSync(`backup-${service}.*/*/version-2/*`, { cwd: project.path }).sort();
      expect(backup.join()).toMatch(/data\/version-2\/snapshot\..*datalog\/version-2\/log\./);
      project.write(names.slice(0, index + 1));
      await project.shell(`service=${service}\n${start}`);
      writer.moveTo(await addresses());
      await writer.untilWritten(20);
    }
  } finally {
    await writer.stop();
  }

  await project.shell('docker compose rm --stop --force --volumes && docker compose up --detach');
  for (const address of await addresses()) expect(await writer.missingOn(address)).toEqual([]);
});

it('serves nothing after step 1 has failed, and every write after its repetition', async () => {
  await using project = openProject(['zoo1'], {
    driver_opts: { type: 'tmpfs', device: 'tmpfs', o: 'size=32m,uid=1000' },
  });
  project.write([]);
  await project.shell('docker compose up --detach');
  const writer = await writeSeveralLogs(await project.address('zoo1'));
  // This container keeps the tmpfs mounted.
  await using holder = await startContainer({
    image,
    entrypoint: 'tail',
    command: ['-f', '/dev/null'],
    flags: ['--volumes-from', (await project.container('zoo1')).id],
  });
  await project.shell('docker compose run -T --entrypoint true zoo1');
  project.write(['zoo1']);
  const step1 = (fault = '') =>
    project.shell(moveLogs.replace('zk-bootstrap:compat', image).replace('cd /data', `${fault}\ncd /data`));
  const expectRefusal = async () => {
    await project.shell('docker compose up --detach');
    expect(await (await project.container('zoo1')).untilExited()).toBe(78);
  };

  await holder.exec(['sh', '-c', 'cat /dev/zero >/data/ballast; truncate --size=-16K /data/ballast']);
  await expect(step1()).rejects.toThrow('No space left on device');
  await holder.exec(['rm', '/data/ballast']);
  await expectRefusal();

  const afterFirstLog =
    'mv() { case $1 in */log.*) command mv $1 version-2.merging; exit 9; esac; command mv "$@"; }';
  await expect(step1(afterFirstLog)).rejects.toMatchObject({ exitCode: 9 });
  await expectRefusal();

  // The logs are complete, so the server may start, although the originals remain.
  const beforeRetiring = 'mv() { case $2 in /datalog/*) exit 9; esac; command mv "$@"; }';
  await expect(step1(beforeRetiring)).rejects.toMatchObject({ exitCode: 9 });
  await project.shell(`service=zoo1\n${start}`);
  const laterWriter = await writeSeveralLogs(await project.address('zoo1'), '/later');
  for (const _ of [1, 2]) expect(await step1()).toBe('the logs are in /data');

  await holder.exec(['cp', '-a', '/datalog/version-2.moved', '/datalog/version-2']);
  await expect(step1()).rejects.toMatchObject({ stderr: expect.stringContaining('already has other logs') });
  await project.shell(`service=zoo1\n${start}`);
  for (const each of [writer, laterWriter])
    expect(await each.missingOn(await project.address('zoo1'))).toEqual([]);
});

it('rejects a restore by docker compose run, and serves a restore with all volumes', async () => {
  await using project = openProject(['zoo1']);
  project.write(['zoo1']);
  const logsOnAnonymousVolume = {
    services: { zoo1: { environment: { ZOO_DATA_LOG_DIR: '/datalog', ZK_DATA_LOG_DIR: '/datalog' } } },
  };
  writeFileSync(join(project.path, 'compose.override.yaml'), JSON.stringify(logsOnAnonymousVolume));
  await project.shell('docker compose up --detach');
  await create(await project.address('zoo1'), '/kept', '1');
  await project.shell('docker compose exec -T zoo1 zk-backup > zookeeper.tar && docker compose stop');
  async function restoreAndStart(command: string): Promise<void> {
    const flag = extract(await project.shell(`${command.trim()} 2>&1 || true`), /(--replace=\w+)/);
    await project.shell(`${command.trim()} ${flag} && docker compose start`);
  }

  await restoreAndStart('docker compose run --rm -T zoo1 zk-restore - < zookeeper.tar');
  const server = await project.container('zoo1');
  expect(await server.untilExited()).toBe(78);
  expect(await server.logs()).toContain('lacks the transaction logs of the restored backup');

  const [restore] = readSectionCode('docs/restore.md', 'Use a temporary container');
  await restoreAndStart(`CONTAINER=${server.id} IMAGE=${image}\n${restore}`);
  expect(await read(await project.address('zoo1'), '/kept')).toBe('1');
});
