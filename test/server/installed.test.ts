// Tests the project as a new user gets it: from a clone, a tarball or a git URL, with an empty package cache.
import { chmodSync, chownSync, copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { examplesRunBy, extractCommands, readShellBlocks } from '../support/documents/examples.ts';
import { until } from '../support/process/poll.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const checkout = fileURLToPath(new URL('../..', import.meta.url));
const isRoot = process.getuid?.() === 0;

/** The installation commands in README.md and docs/local.md. */
const [readme = '', guide = '', fromGit = ''] = examplesRunBy('test/server/installed.test.ts')
  .filter(({ code }) => code.includes('npm install'))
  .map(({ code }) => code);

it('runs the quick start from the README in a new clone', { timeout: 360_000 }, async () => {
  using directory = temporaryDirectory();
  // A new user's shell has none of the test runner's ZK_TEST_ variables, which the toolkit would report as unknown.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ZK_')));
  const options = {
    cwd: await cloneInto(directory.path),
    env,
    extendEnv: false,
    stdin: 'ignore',
    all: true,
  } as const;
  const [commands, example] = readShellBlocks('README.md').filter(({ heading }) => heading === '');
  expect.assert(commands && example);
  const [start = '', ...others] = commands.code.trim().split('\n');
  // .ci/run runs `npm test` as a tier of its own.
  expect(others).toEqual([expect.stringMatching(/^npm test +#/)]);

  // In its own process group, which receives SIGINT as it would from Ctrl-C.
  const ensemble = execa('bash', ['-c', start], { ...options, detached: true, reject: false });
  let output = '';
  ensemble.all.on('data', (chunk) => {
    output += chunk;
  });
  try {
    const findConnectString = () => /^connect string: (\S+)\n/m.exec(output)?.[1];
    const connect = await until(() => `a connect string in:\n${output}`, findConnectString, 300_000);
    const { all } = await execa(join(options.cwd, 'bin/zk-ok'), ['--ready', '--host', connect], options);
    expect(all).toContain('3 of 3 serve');
  } finally {
    if (ensemble.pid !== undefined && ensemble.nodeChildProcess.exitCode === null)
      process.kill(-ensemble.pid, 'SIGINT');
    await ensemble;
  }

  const { all } = await execa('bash', ['-c', extractCommands(example)], options);
  expect(`$ ${extractCommands(example)}${all}\n`).toBe(example.code);
});

/** Runs the commands in a new project, whose test script passes only if an ensemble is serving. */
async function expectServer(
  commands: string,
  clone: string,
  directory: string,
  user: { uid?: number; gid?: number } = {},
) {
  const project = join(directory, 'project');
  const home = join(directory, 'home');
  for (const path of [project, home]) mkdirSync(path);
  const scripts = { test: 'zk-ok --ready --host "$ZK_CONNECT"' };
  writeFileSync(join(project, 'package.json'), JSON.stringify({ private: true, scripts }));
  // Keep the host's registry configuration.
  if (existsSync(join(homedir(), '.npmrc'))) copyFileSync(join(homedir(), '.npmrc'), join(home, '.npmrc'));
  if (user.uid !== undefined)
    for (const path of [project, home, join(home, '.npmrc'), join(project, 'package.json')])
      if (existsSync(path)) chownSync(path, user.uid, user.gid ?? user.uid);
  const placeholder = '/path/to/the/clone';
  expect(commands).toContain(placeholder);
  // npm 12 is stricter than the npm that comes with Node.
  const script = `npm install --prefix ~/tools npm@12.2.3
    PATH=~/tools/node_modules/.bin:$PATH
    ${commands.replace(placeholder, clone)}
    npm ci
    node_modules/.bin/zk-local --version`;
  const { exitCode, all } = await execa('bash', ['-euc', script], {
    cwd: project,
    env: { HOME: home, npm_config_cache: join(home, 'cache'), TMPDIR: home },
    reject: false,
    all: true,
    stdin: 'ignore',
    timeout: 300_000,
    ...user,
  });
  expect(exitCode, all).toBe(0);
  expect(all).toContain('3 of 3 serve');
}

describe('the installed package', { timeout: 360_000 }, () => {
  it('runs an ensemble when installed from the tarball that npm pack creates in a new clone', async () => {
    using directory = temporaryDirectory();
    const clone = await cloneInto(directory.path);
    expect(guide).toBe(readme);
    await expectServer(readme, clone, directory.path);
  });

  it.skipIf(!isRoot)('runs an ensemble when a non-root user installs it from a git URL', async () => {
    using directory = temporaryDirectory();
    chmodSync(directory.path, 0o755);
    const clone = await cloneInto(directory.path);
    await execa('chown', ['-R', '1000:1000', clone]);
    await expectServer(fromGit, clone, directory.path, { uid: 1000, gid: 1000 });
  });
});

/** Clones the repository. Uncommitted changes are not included. */
async function cloneInto(directory: string): Promise<string> {
  const clone = join(directory, 'clone');
  await execa('git', ['clone', '--quiet', '--no-local', `file://${checkout}`, clone]);
  return clone;
}
