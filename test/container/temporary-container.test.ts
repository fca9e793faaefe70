// Tests zk-restore in `docker compose run`, whose container has the service's named volumes, but its own anonymous volumes.
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { read } from '../support/client/clients.ts';
import { Container, runLabels, uniqueName } from '../support/container/containers.ts';
import { buildImage, imageName } from '../support/container/images.ts';
import { quickJvm, untilServing } from '../support/container/plain-server.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { findFix } from '../support/fixes/printed-fix.ts';
import { backupPath, volumeCommits } from '../support/last-release/volumes.ts';
import { printedIds, temporaryDirectory } from '../support/process/run.ts';

const id = 'data-not-on-volume';
const image = imageName('compat');
const composeRun = 'docker compose run --rm -T zk zk-restore - < zookeeper.tar';
const [withVolumesFrom] = readSectionCode('docs/restore.md', 'Use a temporary container');

beforeAll(async () => void (await buildImage('compat')), 900_000);

function openProject(service: object) {
  const directory = temporaryDirectory();
  const [name, labels] = [uniqueName(), runLabels()];
  const environment = { ZOO_MY_ID: '1', JVMFLAGS: quickJvm };
  const project = {
    name,
    services: { zk: { image, labels, environment, ...service } },
    volumes: { data: { labels }, logs: { labels } },
    networks: { default: { labels } },
  };
  writeFileSync(join(directory.path, 'compose.yaml'), JSON.stringify(project));
  copyFileSync(backupPath(volumeCommits.at(-1) ?? ''), join(directory.path, 'zookeeper.tar'));
  const env = { CONTAINER: `${name}-zk-1`, IMAGE: image };
  const shell = (script = '') => execa('bash', ['-c', script], { cwd: directory.path, env, stdin: 'ignore' });
  return {
    shell,
    async start() {
      await shell('docker compose up --detach');
      return untilServing(new Container((await shell('docker compose ps --quiet zk')).stdout));
    },
    async [Symbol.asyncDispose]() {
      await shell('docker compose down --remove-orphans --volumes --timeout 0');
      directory[Symbol.dispose]();
    },
  };
}

it.each([false, true])(
  'warns without named volumes, and its fix reaches the server (init: %s)',
  async (init) => {
    await using project = openProject({ init });
    expect(findFix((await project.shell(composeRun)).stderr, id)).toMatch(/^none needed if .*--volumes-from/);

    await project.shell('docker compose create');
    await project.shell(withVolumesFrom);
    expect(await read(await project.start(), '/last')).toBe('/last');
  },
);

it('warns under an init and a shell', async () => {
  await using project = openProject({ init: true });
  const { stderr } = await project.shell(composeRun.replace('zk-restore -', "sh -c 'cat | zk-restore -'"));
  expect(printedIds(stderr)).toContain(id);
});

it('does not warn on named volumes', async () => {
  await using project = openProject({ volumes: ['data:/data', 'logs:/datalog'] });
  expect(printedIds((await project.shell(composeRun)).stderr)).not.toContain(id);
  expect(await read(await project.start(), '/last')).toBe('/last');
});

it('does not warn under exec', async () => {
  await using project = openProject({ command: ['sleep', 'infinity'] });
  await project.shell('docker compose up --detach');
  const { stderr } = await project.shell(
    composeRun.replace('run --rm', 'exec').replace('zk-restore -', "sh -c 'cat | zk-restore -'"),
  );
  expect(stderr).toContain(': staged: ');
  expect(printedIds(stderr)).not.toContain(id);
});
