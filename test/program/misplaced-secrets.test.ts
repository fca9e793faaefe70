// Tests that errors and differences do not repeat a secret that is in the wrong place.
import { appendFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

const secret = 'made-up-value';

it.each([
  ['--quorum-password', secret],
  ['--quorum-pasword', secret],
  ['--quorum-password', `-${secret}`],
  ['--sasl-users=a:b', `c:${secret}`],
  ['-p', secret],
  ['--print', `--quorum-password ${secret}`],
])('hides the secret in %s %s', async (...args) => {
  const { status, stderr } = await run('zk-gen-config', args, {});
  expect(stderr).not.toContain(secret);
  expect(status).toBe(64);
});

it.each([
  'ZK_QUORUM_PASSWORD_FILE',
  'ZK_SASL_USERS_FILE',
  'ZK_QUORUM_OTHER_USERS_FILE',
  'ZOO_SERVER_PASSWORDS_FILE',
])('shows only a path in %s', async (name) => {
  const print = async (value: string): Promise<string> =>
    (await run('zk-gen-config', ['--print'], { [name]: value })).stderr;
  for (const value of [secret, `/${secret}+x8=`, `//${secret}/a`]) {
    const stderr = await print(value);
    expect(stderr).toContain('[hidden]');
    expect(stderr).not.toContain(secret);
  }
  expect(await print('/etc/missing/file')).toContain('/etc/missing/file');
});

it('hides the secrets in the lines that --check would remove', async () => {
  using directory = temporaryDirectory();
  const environment = serverEnvironment(directory.path);
  await run('zk-gen-config', [], environment);
  appendFileSync(
    `${directory.path}/conf/zoo.cfg`,
    `a.password = ${secret}\nb.password=two ${secret}\\\n  ${secret}\nsnapCount=7\n`,
  );
  const { stdout } = await run('zk-gen-config', ['--check'], environment);
  expect(stdout).toContain('-snapCount=7');
  expect(stdout).not.toContain(secret);
});
