// Tests zk-local in the image, where one container runs a whole ensemble.

import { hash } from 'node:crypto';
import { cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import type { EnsembleDocument } from '../../src/tools/local/document.ts';
import { cachePath, fillOnce } from '../support/cache.ts';
import { create, read } from '../support/client/clients.ts';
import { type Container, startContainer } from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const dataDir = '/tmp/ensemble';
const env = { ZK_HEAP_SIZE: '96m', ZK_JVM_FLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1' };
const ports = [2181, 2182, 2183].map((port) => `127.0.0.1::${port}`);
const [documentedCommand = ''] = readSectionCode('docs/local.md', 'In a container', 'console');
const [, documentedArgs = ''] = documentedCommand.trim().split(' zk-bootstrap ');
const command = [...documentedArgs.split(' '), '--data-dir', dataDir];

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

const untilUp = (container: Container) =>
  until('the ensemble', async () => (await container.logs()).includes('Ctrl-C stops it'), 120_000);
const readStatus = async (container: Container) =>
  JSON.parse((await container.exec(['zk-local', 'status', dataDir, '--json'])).stdout) as EnsembleDocument;

describe.each([['root'], ['1000:1000']])('zk-local --listen 0.0.0.0 as %s', (user) => {
  it('serves on published ports, survives the loss of its leader and exits on docker stop', async () => {
    await using container = await startContainer({ image, command, env, user, ports });
    await untilUp(container);
    const address = async (port: number) => `127.0.0.1:${await container.publishedPort(port)}`;
    await create(await address(2181), '/from-outside', 'yes');
    expect(await container.exec(['zk-local', 'kill', 'leader', '--dir', dataDir])).toMatchObject({
      status: 0,
    });
    await until('a new leader', async () =>
      (await readStatus(container)).servers.some(({ role }) => role === 'leader'),
    );
    const { servers } = await readStatus(container);
    const alive = servers.find(({ role }) => role !== null);
    const port = await address(alive?.ports.client ?? 0);
    // A server that has just joined a new leader drops its first connections.
    await until(
      'the znode to be readable',
      async () => (await read(port, '/from-outside').catch(() => '')) === 'yes',
    );
    await container.stop();
    expect((await container.inspect()).ExitCode).toBe(0);
    expect(await container.logs()).toMatch(/stopped; configuration, data and logs: \/tmp\/ensemble$/m);
  });
});

it('refuses to start in a container with too little memory', async () => {
  await using container = await startContainer({ image, command: ['zk-local'], memory: '512m' });
  expect(await container.untilExited()).toBe(69);
  expect(await container.logs()).toContain('error[not-enough-memory]');
});

it('passes the tests in examples/testcontainers', async () => {
  const example = await installExample();
  const { exitCode, all } = await execa('node', ['--test', '--test-force-exit'], {
    cwd: example,
    // Ryuk, the Testcontainers cleanup sidecar, would need a registry pull. These tests clean up without it.
    env: {
      ZK_IMAGE: image,
      TESTCONTAINERS_RYUK_DISABLED: 'true',
      PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
    },
    reject: false,
    all: true,
    timeout: 170_000,
  });
  expect(exitCode, all).toBe(0);
});

/** Copies the example to .cache and returns its path. Dependencies are installed once, atomically. */
async function installExample(): Promise<string> {
  const manifest = join(root, 'examples/testcontainers/package.json');
  const directory = cachePath(`testcontainers-${hash('sha256', readFileSync(manifest)).slice(0, 8)}`);
  await fillOnce(directory, (staging) => {
    cpSync(manifest, join(staging, 'package.json'));
    return execa('npm', ['install', '--no-progress', '--no-package-lock'], { cwd: staging });
  });
  cpSync(join(root, 'examples/testcontainers'), directory, { recursive: true });
  return directory;
}
