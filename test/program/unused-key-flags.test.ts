// Tests the warning about a private key or passphrase that is passed without a client certificate.
import { expect, it } from 'vitest';
import { answering, closedPort, fakeServer } from '../support/fakes/fake-server.ts';
import { printedIds, run } from '../support/process/run.ts';

it.each([
  ['zk-ok', '--key', 'imok'],
  ['zk-ok', '--passphrase-file', 'imok'],
  ['zk-metrics', '--key', 'zk_version\t3.9.3\nzk_server_state\tstandalone\n'],
] as const)(
  'warns that %s ignores a lone %s, and succeeds even with ZK_STRICT',
  async (command, flag, reply) => {
    await using server = await fakeServer(answering(reply));
    const args = [flag, '/nowhere', '--timeout=30s', `${server.port}`];
    const { status, stderr } = await run(command, args, { ZK_STRICT: 'true' });
    expect(stderr).toContain(`warning[setting-ignored]: ${flag} has no effect`);
    expect(status).toBe(0);
  },
);

it.each(['--cert', '--pkcs12'])('does not warn with %s', async (flag) => {
  const args = [flag, '/nowhere', '--passphrase-file=/nowhere', `${await closedPort()}`];
  expect(printedIds((await run('zk-ok', args, {})).stderr)).toEqual(['tls-file-unreadable']);
});
