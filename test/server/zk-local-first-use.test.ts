// Tests what a new user tries from a second terminal while zk-local runs.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { newestVersionFor } from '../../src/tools/local/release/versions.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { printedIds, run } from '../support/process/run.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';

it('offers a shell for a downloaded release, and needs no --dir for the only ensemble', async () => {
  await using sandbox = createSandbox();
  const directory = join(sandbox.path, 'ensemble');
  const local = sandbox.start(
    [
      '--servers=2',
      '--client-port=0',
      `--data-dir=${directory}`,
      `--zookeeper=${newestVersionFor(undefined)}`,
    ],
    { ZK_DATA_DIR: '/unused' },
  );
  const [, zkCli, port] = await local.untilPrinted(/shell: (.*:(\d+))\n/);
  const environment = sandbox.environment({
    ZK_CONF_DIR: join(sandbox.path, 'conf'),
    ZK_USER: String(process.getuid?.()),
  });
  const runScript = (script: string) => run('sh', ['-c', `cd "$TMPDIR"; ${script}`], environment, ['sh']);
  expect((await runScript(`printf 'create /a hello\\nget /a\\nquit\\n' | ${zkCli}`)).stdout).toMatch(
    /^hello$/m,
  );

  // On a machine with a name such as build-7, zk-member would assume that it runs on a member, and require ZK_REPLICAS.
  const status = await runScript(
    `unshare --uts sh -c 'hostname localhost && zk-member status --client-port=${port} --data-dir=$PWD/none --data-log-dir=$PWD/none'`,
  );
  expect(status.stdout).toContain('the members match');

  expect(await runScript('flock -n ensemble/zk-0/log true')).toMatchObject({ status: 1 });
  const restore = await runScript(
    'zk-restore --data-dir=$PWD/new --data-log-dir=$PWD/ensemble/zk-0/log ensemble/zk-1',
  );
  expect(printedIds(restore.stderr)).toEqual(['volume-in-use']);

  expect((await sandbox.run(['status'])).stdout).toContain('leader');
  expect((await sandbox.run(['kill', 'zk-0'])).stdout).toBe('zk-0 stopped');
  expect((await sandbox.run(['stop', 'zk-1'])).stdout).toBe('zk-1 stopped');
  const withSecond = await runScript(
    'mkdir zk-local-other; flock zk-local-other/zk-local.lock zk-local start zk-0',
  );
  expect(withSecond.stderr).toContain('several ensembles');
  local.killGroup('SIGINT');
  expect(printedIds((await local.ended()).stderr)).toEqual(['setting-ignored']);
});

it("offers a shell without debug messages for Debian's package", async () => {
  await using sandbox = createSandbox();
  const debian = { ZK_HOME: undefined, ZOOKEEPER_HOME: undefined };
  const local = sandbox.start(['--servers=1', '--client-port=0'], debian);
  const [, zkCli] = await local.untilPrinted(/shell: (.*)\n/);
  const { stdout } = await run('sh', ['-c', `${zkCli} get /foo 2>&1`], sandbox.environment(debian), ['sh']);
  expect(stdout).toMatch(/^bar$/m);
  expect(stdout).not.toContain(' DEBUG ');
});

it('recovers from a lost majority as the manual describes', async () => {
  await using sandbox = createSandbox();
  const script = readSectionCode('docs/local.md', 'Recover from a lost majority').join('');
  const { stderr } = await execa('sh', ['-ec', script], {
    // With a long tick, a leader reports its role long enough after losing its followers to mislead a wiped server.
    env: sandbox.environment({ ZK_TICK_TIME: '20000' }),
    extendEnv: false,
    // The sandbox is not disposed of if the test itself times out.
    timeout: 150_000,
  });
  expect(stderr).toContain('recovery requested');
});

it('rejects a --data-dir with a space before it creates anything', async () => {
  await using sandbox = createSandbox();
  const directory = join(sandbox.path, 'my data');
  expect(await sandbox.run([`--data-dir=${directory}`, '--', 'true'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('without spaces'),
  });
  expect(existsSync(directory)).toBe(false);
});
