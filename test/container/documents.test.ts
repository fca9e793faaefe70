// Runs the documented commands that inspect an ensemble, build the images and run them.

import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Container, createNetwork, type Network, startContainer } from '../support/container/containers.ts';
import { tryDocker } from '../support/container/docker.ts';
import { runInShell } from '../support/container/documented-shell.ts';
import { buildImage, prepareBuildInputs } from '../support/container/images.ts';
import { examplesRunBy, extractCommands } from '../support/documents/examples.ts';
import { until } from '../support/process/poll.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const blocks = examplesRunBy('test/container/documents.test.ts').map((block) => ({
  page: block.page,
  heading: block.heading,
  // compose.test.ts runs the compose files.
  commands: extractCommands(block).replaceAll(/^docker compose .*\n/gm, ''),
}));
const matches =
  (pattern: RegExp) =>
  ({ commands }: { readonly commands: string }) =>
    pattern.test(commands);
// Blocks without a docker command inspect a running ensemble. The others build an image, run to completion, or start a
// server that keeps running.
const dockerBlocks = blocks.filter(matches(/^docker /m));
const inspectionBlocks = blocks.filter((block) => !dockerBlocks.includes(block));
const buildBlocks = dockerBlocks.filter(matches(/^docker build /m));
const oneShotBlocks = dockerBlocks.filter(matches(/^docker exec |zk-gen-config/m));
const serverBlocks = dockerBlocks.filter(
  (block) => !buildBlocks.includes(block) && !oneShotBlocks.includes(block),
);

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

describe('documented commands that inspect an ensemble', () => {
  const directory = temporaryDirectory();
  const containers: Container[] = [];
  let network: Network;
  beforeAll(async () => {
    network = await createNetwork();
    for (const hostname of ['zk-0', 'zk-1', 'zk-2']) {
      const env = { ZK_REPLICAS: '3', ZK_HEAP_SIZE: '96m', ZK_JVM_FLAGS: '-XX:+UseSerialGC' };
      const aliases = [`${hostname}.zk-headless`, 'zk'];
      containers.push(await startContainer({ image, hostname, env, network, aliases }));
    }
    for (const container of containers) await container.untilReady();
  }, 300_000);
  afterAll(async () => {
    for (const container of containers) await container[Symbol.asyncDispose]();
    await network[Symbol.asyncDispose]();
    directory[Symbol.dispose]();
  });

  it.each(inspectionBlocks)('runs the commands in $page, "$heading"', async ({ commands }) => {
    const { stdout, stderr } = await runInShell(commands, directory.path, { containers });
    expect(stdout).not.toBe('');
    expect(`${stdout}${stderr}`).not.toMatch(
      /usage:|command not found|no such file|unknown (?:flag|option)|error\[/i,
    );
  });

  it('finds every documented metric in the zk-metrics output', async () => {
    const { stdout } = await runInShell(
      'for n in 0 1 2; do kubectl exec zk-$n -- zk-metrics; done',
      directory.path,
      {
        containers,
      },
    );
    const metricNames = inspectionBlocks.flatMap(({ commands }) =>
      [...commands.matchAll(/zk-metrics \| grep (?:-E )?'?([\w|]+)/g)].flatMap(([, list = '']) =>
        list.split('|'),
      ),
    );
    expect(metricNames.length).toBeGreaterThan(10);
    expect(metricNames.filter((metricName) => !stdout.includes(metricName))).toEqual([]);
  });
});

describe('documented commands that build an image', () => {
  it.each(buildBlocks)('builds the image in $page, "$heading": $commands', async ({ commands }) => {
    using directory = temporaryDirectory();
    const name = uniqueName();
    const { args, secrets } = await prepareBuildInputs(directory.path);
    const localCommands = commands.replace('$HOME/.npmrc', secrets.npmrc ?? '');
    const { status, stderr } = await runInShell(localCommands, directory.path, {
      image,
      name,
      buildArguments: args,
    });
    const tags = [...commands.matchAll(/--tag zk-bootstrap(\S*)/g)].map(([, tag]) => `${name}${tag}`);
    const removed = await Promise.all(tags.map((tag) => tryDocker(['image', 'rm', tag])));
    expect(status, stderr).toBe(0);
    expect(removed.filter((result) => result.status !== 0)).toEqual([]);
  });
});

describe('documented commands that run the image', () => {
  it.each(oneShotBlocks)('completes the commands in $page, "$heading"', async ({ commands }) => {
    if (commands.includes('zk-bootstrap:compat')) await buildImage('compat');
    await using workspace = createWorkspace();
    const { status, stdout, stderr } = await workspace.run(commands);
    expect(status, stderr).toBe(0);
    expect(`${stdout}\n${stderr}`).toMatch(/^Created \/foo$|^server\.1=/m);
  });

  it.each(serverBlocks)('starts a server with the commands in $page, "$heading"', async ({ commands }) => {
    await using workspace = createWorkspace();
    const exited = workspace.run(commands);
    const server = await workspace.container();
    await server.untilReady();
    await server.stop();
    expect((await exited).status).toBe(143);
  });

  it('writes Snappy snapshots in the restricted container', async () => {
    const commands = serverBlocks.find(matches(/--read-only/))?.commands ?? '';
    await using workspace = createWorkspace();
    const exited = workspace.run(
      commands.replace('--env ', '--env ZK_EXTRA_CONFIG=snapshot.compression.method=snappy --env '),
    );
    const server = await workspace.container();
    await server.untilReady();
    expect((await server.exec(['ls', '/var/lib/zookeeper/data/version-2'])).stdout).toContain(
      'snapshot.0.snappy',
    );
    await server.stop();
    await exited;
  });
});

/** Returns a unique name for the containers, volumes and images that the commands create. */
function uniqueName(): string {
  return `zk-bootstrap-documents-${randomBytes(4).toString('hex')}`;
}

/** Creates a directory with the files that the documentation refers to. Disposal also removes the container and volume. */
function createWorkspace() {
  const directory = temporaryDirectory();
  const name = uniqueName();
  mkdirSync(join(directory.path, 'conf'));
  const files = {
    'conf/zoo.cfg': ['dataDir=/var/lib/zookeeper', 'clientPort=2181'],
    'zoo1.env': ['ZOO_MY_ID=1', 'ZOO_SERVERS=server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181'],
    'zookeeper.env': ['ZK_SERVERS=zk-0:2888:3888,zk-1:2888:3888,zk-2:2888:3888'],
  };
  for (const [file, lines] of Object.entries(files))
    writeFileSync(join(directory.path, file), `${lines.join('\n')}\n`);
  const idFile = join(directory.path, 'id');
  return {
    run: (commands: string) =>
      runInShell(`cd ${directory.path}\n${commands}`, directory.path, { image, name }),
    async container(): Promise<Container> {
      await until('a container', () => existsSync(idFile) && readFileSync(idFile, 'utf8') !== '');
      return new Container(readFileSync(idFile, 'utf8'));
    },
    async [Symbol.asyncDispose]() {
      if (existsSync(idFile)) await tryDocker(['rm', '--force', '--volumes', readFileSync(idFile, 'utf8')]);
      await tryDocker(['volume', 'rm', '--force', name]);
      directory[Symbol.dispose]();
    },
  };
}
