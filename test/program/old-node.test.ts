// Tests that every entry point rejects an old Node with one message. The test downloads Node 18, which Debian 12 ships.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/process/run.ts';

const directory = temporaryDirectory();
const oldNode = join(directory.path, 'package/bin/node');
const env = { PATH: `${directory.path}/package/bin:${process.env.PATH}` };
const message =
  /Node v18\.\S+ \(.*\) is too old; Node 26\.14 or later is needed\n {2}fix: install the latest Node\.js 26\b/;
const manifest = JSON.parse(readFileSync('package.json', 'utf8'));

beforeAll(async () => {
  const inDirectory = execa({ cwd: directory.path });
  const { stdout } = await inDirectory`npm pack --silent --prefer-offline node-linux-${process.arch}@18.20.4`;
  await inDirectory`tar -xf ${stdout} package/bin/node`;
}, 300_000);
afterAll(() => directory[Symbol.dispose]());

// zk-class-archive is a shell script.
const commands = Object.keys(manifest.bin).filter((name) => name !== 'zk-class-archive');

it.each(commands)('%s exits with code 69 and prints the fix', async (name) => {
  const { exitCode, all } = await execa(`bin/${name}`, ['--help'], { env, all: true, reject: false });
  expect(all).toMatch(message);
  expect({ exitCode, lines: all.split('\n').length }).toEqual({ exitCode: 69, lines: 2 });
});

it.each([
  ['require', "Promise.resolve().then(() => require('zk-bootstrap'))"],
  ['import', "import('zk-bootstrap')"],
])('the API throws an error with the fix from %s', async (_name, load) => {
  const { stdout } = await execa(oldNode, ['--eval', `${load}.catch((error) => console.log(error.message))`]);
  expect(stdout).toMatch(message);
});

/** Creates a clone whose npm only marks the packages as installed, and whose build prints its Node. */
function createClone() {
  const clone = temporaryDirectory();
  const path = (name: string) => join(clone.path, name);
  for (const name of ['node_modules/esbuild', 'stubs', 'scripts']) mkdirSync(path(name), { recursive: true });
  for (const name of [
    'package.json',
    'scripts/setup.mjs',
    'scripts/check-build.mjs',
    'scripts/check-node.mjs',
  ])
    cpSync(name, path(name));
  for (const name of ['package-lock.json', 'node_modules/esbuild/index.js']) writeFileSync(path(name), '');
  writeFileSync(path('scripts/build.ts'), 'console.log(process.version);');
  const npm = `#!/bin/sh
    [ "$1" = ci ] || exec '${process.execPath}' --run build
    touch node_modules/.package-lock.json`;
  writeFileSync(path('stubs/npm'), npm, { mode: 0o755 });
  writeFileSync(path('stubs/java'), '#!/bin/sh\n', { mode: 0o755 });
  const setUp = (PATH: string | undefined) =>
    execa(process.execPath, ['--run', 'setup'], {
      cwd: clone.path,
      env: { PATH: `${path('stubs')}:${PATH}`, JAVA_HOME: '', ZK_HOME: clone.path },
      reject: false,
    });
  return { path, setUp, [Symbol.dispose]: () => clone[Symbol.dispose]() };
}

it('the setup prints the fix before it installs anything, and installs once the fix is followed', async () => {
  using clone = createClone();
  writeFileSync(clone.path('node_modules/.package-lock.json'), '');
  for (const attempt of ['first', 'second']) {
    const { failed, stderr } = await clone.setUp(env.PATH);
    expect(failed, attempt).toBe(true);
    expect(stderr, attempt).toMatch(message);
    expect(stderr, attempt).not.toContain('installing');
  }
  expect(await clone.setUp(process.env.PATH)).toMatchObject({
    stdout: process.version,
    stderr: expect.stringContaining('installing the packages'),
  });
});

describe.each(['dist/zk-ok.cjs', 'scripts/check-build.mjs'])('%s', (script) => {
  it.each([
    ['25.20.0', 69],
    ['26.9.0', 69],
    ['26.13.1', 69],
    ['26.14.0', 0],
    ['27.0.0', 0],
  ])('on Node %s exits with code %i', async (version, expected) => {
    using clone = createClone();
    const preload = clone.path('version.cjs');
    writeFileSync(preload, `Object.defineProperty(process.versions, 'node', { value: '${version}' });`);
    const path = script.startsWith('scripts/') ? clone.path(script) : script;
    const { exitCode } = await execa(process.execPath, ['--require', preload, path, '--help'], {
      reject: false,
    });
    expect(exitCode).toBe(expected);
  });
});
