// Tests --strict and --synced for one explicit host.
import { expect, it } from 'vitest';
import { fakeServer } from '../support/fakes/fake-server.ts';
import { run } from '../support/process/run.ts';

async function check(flag: string, replies: Readonly<Record<string, string>>): Promise<string> {
  await using server = await fakeServer((socket) =>
    socket.once('data', (command) => socket.end(replies[String(command)] ?? '')),
  );
  return (await run('zk-ok', [flag, '--timeout=1m', `--host=127.0.0.1:${server.port}`])).stdout;
}

it('requires a serving server with --strict', async () => {
  const srvr = 'This ZooKeeper instance is not currently serving requests\n';
  expect(await check('--strict', { ruok: 'imok', srvr })).toMatch(/^not-serving: /);
});

it.each([
  [1, /^ok: /],
  [2, /^not-synced: /],
])('applies the weights to leader %i, which has no followers', async (id, result) => {
  const mntr = 'zk_version\t3.9.5\nzk_server_state\tleader\nzk_synced_followers\t0\nzk_quorum_size\t2\n';
  const conf = `serverId=${id}\nmembership: \nserver.1=a:1:2\nserver.2=b:1:2\ngroup.1=1:2\nweight.1=3\nversion=0`;
  expect(await check('--synced', { mntr, conf })).toMatch(result);
});
