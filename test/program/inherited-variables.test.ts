// Tests that no shell variable of the launchers replaces a variable that the user's command or the JVM inherits.
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ImageRoot, imageEntrypoint, official } from '../support/process/image-root.ts';
import { launcherPath, type RunResult, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

const guardLauncher = launcherPath('../guard/bin/java');
const scripts = globSync(`${launcherPath('')}/**`, { withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => join(parentPath, name));
/** Has every lowercase word of the scripts, so that it also covers a variable that is added later. */
const variables = Object.fromEntries(
  [...scripts, guardLauncher]
    .flatMap((path) => readFileSync(path, 'utf8').match(/\b[a-z][a-z_]*\b/g) ?? [])
    .map((name) => [name, 'inherited']),
);
const printEnvironment = '#!/bin/sh\nexec env\n';

function listChanged({ stdout }: RunResult): readonly string[] {
  const lines = new Set(stdout.split('\n'));
  return Object.keys(variables).filter((name) => !lines.has(`${name}=inherited`));
}

function writeStub(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, printEnvironment, { mode: 0o755 });
}

describe.for([
  ['an ordinary process', ['env']],
  ['PID 1', ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child']],
] as const)('zk-entrypoint as %s', ([, wrapper]) => {
  const command = [...wrapper, launcherPath('zk-entrypoint')] as const;
  const lacksRoot = wrapper[0] === 'unshare' && process.getuid?.() !== 0;

  it.skipIf(lacksRoot)('passes every variable to a command', async () => {
    expect(listChanged(await run('zk-entrypoint', ['env'], variables, command))).toEqual([]);
  });

  it.skipIf(lacksRoot)('passes every variable to the server', async () => {
    using directory = temporaryDirectory();
    const ZK_HOME = createFakeHome(directory.path, printEnvironment);
    const environment = { ...variables, ...serverEnvironment(directory.path), ZK_HOME };
    expect(listChanged(await run('zk-entrypoint', [], environment, command))).toEqual([]);
  });
});

it("passes every variable to the user's start script", async () => {
  using root = new ImageRoot();
  root.replace(official, 'exec env');
  expect(listChanged(await root.run(imageEntrypoint, variables))).toEqual([]);
});

it("passes every variable through the guard's launcher", async () => {
  using home = temporaryDirectory();
  writeStub(`${home.path}/bin/java`);
  const environment = { ...variables, GUARDED_JAVA_HOME: home.path };
  expect(listChanged(await run('java', ['-version'], environment, [guardLauncher]))).toEqual([]);
});

/** Runs a launcher of an installed toolkit whose Node prints its environment. */
async function launchStub(name: string, environment: Record<string, string | undefined>) {
  using toolkit = temporaryDirectory();
  cpSync(launcherPath(''), `${toolkit.path}/bin`, { recursive: true });
  for (const path of ['node/bin/node', `dist/${name}.cjs`, 'compile-cache/entry'])
    writeStub(`${toolkit.path}/${path}`);
  return await run(name, [], environment, [`${toolkit.path}/bin/${name}`]);
}

it('passes every variable to zk-local, which also runs a command', async () => {
  expect(listChanged(await launchStub('zk-local', variables))).toEqual([]);
});

it("uses the image's compile cache unless the user has another", async () => {
  expect((await launchStub('zk-entrypoint', { NODE_COMPILE_CACHE: undefined })).stdout).toMatch(
    /^NODE_COMPILE_CACHE=.*\/compile-cache$/m,
  );
  const { stdout } = await launchStub('zk-entrypoint', { NODE_COMPILE_CACHE: '/proc/none' });
  expect(stdout).toMatch(/^NODE_COMPILE_CACHE=\/proc\/none$/m);
});
