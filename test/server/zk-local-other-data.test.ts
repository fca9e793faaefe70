// Tests zk-local on a machine that has another server's data. A private mount namespace puts it at the default path.
import { cpSync, renameSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { printedIds, run } from '../support/process/run.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';

it("confines the search for data to the ensemble's directory, but not for the user's command", async () => {
  await using sandbox = createSandbox();
  const old = `${sandbox.path}/old`;
  const startOld = () => sandbox.run(['--servers=1', `--data-dir=${old}`, '--', 'true']);
  expect(await startOld()).toMatchObject({ status: 0 });
  for (const path of ['lib/zookeeper/data', 'workspace/zk-data'])
    cpSync(`${old}/zk-0/data`, `${sandbox.path}/${path}`, { recursive: true });

  // The file in /run marks a container, in which every mount is searched.
  const script = `cd "$TMPDIR" && mount --bind lib /var/lib && mount --bind workspace workspace &&
    mount -t tmpfs none /run && touch /run/.containerenv &&
    ZK_STRICT=true zk-local -- sh -c 'grep -h "^zk-.*: warning" "$ZK_LOCAL_DIR"/*/server.log; echo serving
      zk-gen-config --print --replicas 1 --data-dir "$TMPDIR/new" --conf-dir "$TMPDIR/new"'`;
  const { stdout, stderr } = await run('', [script], sandbox.environment(), [
    'unshare',
    '--mount',
    'sh',
    '-c',
  ]);
  expect(stdout, stderr).toContain('serving');
  expect(stdout).not.toContain('data-not-on-volume');
  expect(printedIds(stderr)).toContain('data-in-other-folder');

  renameSync(`${old}/zk-0/data/version-2`, `${old}/zk-0/version-2`);
  for (const name of ['data', 'log']) rmSync(`${old}/zk-0/${name}`, { recursive: true });
  expect((await startOld()).stderr).toContain('error[data-in-other-folder]');
});

it('does not warn that its servers have no volume in a CI pod', async () => {
  await using sandbox = createSandbox();
  const environment = { ...sandbox.environment(), KUBERNETES_SERVICE_HOST: '127.0.0.1' };
  const args = ['--servers=1', '--', 'sh', '-c', 'cat "$ZK_LOCAL_DIR"/*/server.log'];
  const { status, stdout, stderr } = await run('zk-local', args, environment);
  expect({ status, stdout }, stderr).toEqual({
    status: 0,
    stdout: expect.stringContaining('zk-entrypoint: '),
  });
  expect(stdout + stderr).not.toContain('data-not-on-volume');
});
