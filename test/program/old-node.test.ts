// Tests that every entry point rejects an old Node with one message. The test downloads Node 18, which Debian 12 ships.
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/process/run.ts';

const directory = temporaryDirectory();
const oldNode = join(directory.path, 'package/bin/node');
const env = { PATH: `${directory.path}/package/bin:${process.env.PATH}` };
const message = /Node v18\.\S+ \(.*\) is too old; Node 26 or later is needed\n {2}fix: install Node\.js 26\b/;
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

/** Creates a clone whose npm only removes the packages, and whose build prints its Node. */
function createClone() {
  const clone = temporaryDirectory();
  const path = (name: string) => join(clone.path, name);
  for (const name of ['node_modules/.bin', 'node_modules/esbuild', 'stubs', 'scripts'])
    mkdirSync(path(name), { recursive: true });
  for (const name of ['package.json', 'scripts/setup.mjs', 'scripts/check-build.mjs'])
    cpSync(name, path(name));
  for (const name of ['package-lock.json', 'node_modules/esbuild/index.js']) writeFileSync(path(name), '');
  writeFileSync(path('scripts/build.ts'), 'console.log(process.version);');
  const npm = `#!/bin/sh
    [ "$1" = ci ] || exec '${process.execPath}' --run build
    rm -f node_modules/.bin/node && touch node_modules/.package-lock.json`;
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

it('the setup prints the fix, and installs the packages again once it is followed', async () => {
  using clone = createClone();
  const rejected = await clone.setUp(env.PATH);
  expect(rejected.failed).toBe(true);
  expect(rejected.stderr).toMatch(message);
  expect(await clone.setUp(process.env.PATH)).toMatchObject({
    stdout: process.version,
    stderr: expect.stringContaining('installing the packages'),
  });
});

it('the setup builds a clone that has an old Node among its packages', async () => {
  using clone = createClone();
  writeFileSync(clone.path('node_modules/.bin/node'), `#!/bin/sh\nexec '${oldNode}' "$@"`, { mode: 0o755 });
  expect(await clone.setUp(process.env.PATH)).toMatchObject({ exitCode: 0, stdout: process.version });
  expect(existsSync(clone.path('node_modules/.bin/node'))).toBe(false);
});
