// Tests the commands that read mntr, whose reply grows with the number of top-level znodes.
import { expect, it } from 'vitest';
import { answering, fakeServer } from '../support/fakes/fake-server.ts';
import { run } from '../support/process/run.ts';

const limit = 16 * 1024 ** 2;

/** The reply ends with a complete line, so only its size can make it invalid. */
function buildReply(bytes: number) {
  const lines = Array.from({ length: 400_000 }, (_, index) => `zk_cnt_n${index}_write_per_namespace\t1\n`);
  const start = `zk_version\t3.9.7\nzk_server_state\tstandalone\n${lines.join('')}zk_padding`;
  const end = '\t1\nzk_znode_count\t7\n';
  return start.padEnd(bytes - end.length, 'g') + end;
}

it.each([
  ['zk-ok', ['--synced'], 'is synced'],
  ['zk-metrics', [], 'zk_znode_count\t7'],
  ['zk-metrics', ['--prometheus'], 'znode_count 7'],
] as const)('reads 16 MiB with %s %j, and names the limit beyond that', async (command, flags, result) => {
  const query = async (bytes: number) => {
    await using server = await fakeServer(answering(buildReply(bytes)));
    const { status, stdout, stderr } = await run(command, [
      ...flags,
      `--host=127.0.0.1:${server.port}`,
      '--timeout=60s',
    ]);
    return { status, hasResult: stdout.includes(result), ending: `${stdout}${stderr}`.slice(-300) };
  };
  expect(await query(limit)).toMatchObject({ status: 0, hasResult: true });
  expect(await query(limit + 1)).toEqual({
    status: 1,
    hasResult: false,
    ending: expect.stringContaining('limit of 16 MiB'),
  });
});
