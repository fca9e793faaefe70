// Tests the Dockerfile's download of ZooKeeper against a stand-in for Apache's server.
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { addArchive, archivePath, mirrorArguments } from '../support/container/apache-mirror.ts';
import { checkout, docker, tryDocker } from '../support/container/docker.ts';
import { serveFiles } from '../support/container/file-server.ts';
import { prepareBuildInputs } from '../support/container/images.ts';
import { type RunResult, temporaryDirectory } from '../support/process/run.ts';

const directory = temporaryDirectory();
const mirror = join(directory.path, 'mirror');
const tag = 'zk-bootstrap-test/download';
const versions = {
  valid: '9.0.0',
  modified: '9.0.1',
  unknownKey: '9.0.2',
  renamed: '9.0.3',
  absent: '9.0.4',
};
let server: Awaited<ReturnType<typeof serveFiles>>;

beforeAll(async () => {
  const home = join(directory.path, 'home');
  for (const file of [
    'bin/zkEnv.sh',
    'bin/zkServer.sh',
    'bin/zkServer.cmd',
    'conf/logback.xml',
    'lib/a.jar',
    'LICENSE.txt',
    'NOTICE.txt',
  ]) {
    mkdirSync(dirname(join(home, file)), { recursive: true });
    writeFileSync(join(home, file), file);
  }
  for (const version of [versions.valid, versions.modified, versions.renamed])
    await addArchive(mirror, version, home);
  appendFileSync(archivePath(mirror, versions.modified), '\0');
  for (const suffix of ['', '.asc'])
    copyFileSync(
      archivePath(mirror, versions.valid) + suffix,
      archivePath(mirror, versions.renamed) + suffix,
    );
  const keys = readFileSync(join(mirror, 'KEYS'));
  await addArchive(mirror, versions.unknownKey, home);
  writeFileSync(join(mirror, 'KEYS'), keys);
  server = await serveFiles(mirror);
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await tryDocker(['image', 'rm', tag]);
  directory[Symbol.dispose]();
});

async function build(ZOOKEEPER_VERSION: string): Promise<RunResult> {
  const { args } = await prepareBuildInputs(directory.path);
  // The first mirror has no files.
  const ZOOKEEPER_MIRRORS = `${server.url}/current ${server.url}`;
  const buildArguments = {
    ...args,
    ...mirrorArguments(server.url),
    ZOOKEEPER_MIRRORS,
    ZOOKEEPER_VERSION,
    ZOOKEEPER_IMAGE: '',
  };
  const flags = Object.entries(buildArguments).map(([name, value]) => `--build-arg=${name}=${value}`);
  const options = ['--network=host', '--progress=plain', '--target=release', '--tag', tag];
  return tryDocker(['build', ...options, ...flags, checkout], { timeoutMs: 300_000 });
}

it('unpacks a signed release from the first mirror that has it', async () => {
  const { status, stderr } = await build(versions.valid);
  expect(status, stderr).toBe(0);
  const files = await docker(['run', '--rm', tag, 'find', '/release', '-type', 'f', '-printf', '%P\\n']);
  expect(files.split('\n').sort()).toEqual([
    'LICENSE.txt',
    'NOTICE.txt',
    'bin/zkEnv.sh',
    'bin/zkServer.sh',
    'conf/logback.xml',
    'lib/a.jar',
  ]);
});

it.each([
  ['a modified archive', versions.modified, 'has no valid signature'],
  ['a signature from a key that is not in KEYS', versions.unknownKey, 'has no valid signature'],
  ['the signed archive of another version', versions.renamed, 'does not contain apache-zookeeper-9.0.3-bin'],
  ['a failed download', versions.absent, 'cannot download ZooKeeper 9.0.4'],
])('fails on %s and suggests ZOOKEEPER_IMAGE', async (_case, version, message) => {
  const { status, stderr } = await build(version);
  expect(status).toBe(1);
  expect(stderr).toContain(message);
  expect(stderr).toMatch(/fix: .*--build-arg ZOOKEEPER_IMAGE=/);
});
