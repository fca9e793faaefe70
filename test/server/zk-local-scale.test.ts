// Tests zk-local scale, which adds and removes servers through dynamic reconfiguration.

import { execa } from 'execa';
import { expect, it } from 'vitest';
import { openEnsemble } from '../../src/tools/local/api.ts';
import type { EnsembleDocument } from '../../src/tools/local/document.ts';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { create, read, Writer } from '../support/client/clients.ts';
import { examplesRunBy, extractCommands } from '../support/documents/examples.ts';
import { until } from '../support/process/poll.ts';
import { printedIds } from '../support/process/run.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';
import { shortTicks } from '../support/server/ticks.ts';

type Sandbox = ReturnType<typeof createSandbox>;

async function scale(sandbox: Sandbox, directory: string, servers: number): Promise<EnsembleDocument> {
  const { status, stdout, stderr } = await sandbox.run([
    'scale',
    String(servers),
    '--json',
    '--dir',
    directory,
  ]);
  expect(status, stderr).toBe(0);
  return JSON.parse(stdout) as EnsembleDocument;
}

/** Restarts the leader until one of the named servers leads. */
async function moveLeaderTo(sandbox: Sandbox, directory: string, names: readonly string[]): Promise<void> {
  await until(
    `${names} to lead`,
    async () => {
      const { stdout } = await sandbox.run(['status', '--json', '--dir', directory]);
      const { servers } = JSON.parse(stdout) as EnsembleDocument;
      const leader = servers.find(({ role }) => role === 'leader');
      if (leader === undefined) return undefined;
      if (names.includes(leader.name)) return true;
      await sandbox.run(['restart', '--wait', leader.name, '--dir', directory]);
      return undefined;
    },
    60_000,
  );
}

it('loses no acknowledged write when scaling through 1, 3, 5, 3 and 1 servers, even if the leader is removed', async () => {
  await using sandbox = createSandbox();
  const flags = ['--detach', '--json', '--membership=dynamic', '--servers=1'];
  const started = await sandbox.run(flags, shortTicks);
  expect(started.status, started.stderr).toBe(0);
  const { folder: directory, connect } = JSON.parse(started.stdout) as EnsembleDocument;
  const writer = new Writer([connect], '/writes');
  writer.start();
  await writer.untilWritten(10);
  // Before each scale-down, move the leadership to one of the servers that will be removed.
  const steps: readonly (readonly [size: number, leaders?: readonly string[]])[] = [
    [3],
    [5],
    [3, ['zk-3', 'zk-4']],
    [1, ['zk-1', 'zk-2']],
  ];
  for (const [size, leaders] of steps) {
    if (leaders) await moveLeaderTo(sandbox, directory, leaders);
    const { servers } = await scale(sandbox, directory, size);
    expect(servers.map(({ name }) => name)).toEqual(Array.from({ length: size }, (_, id) => `zk-${id}`));
    expect(servers.map(({ role }) => role).sort()).toEqual([...Array(size - 1).fill('follower'), 'leader']);
    // The count includes the background join processes until they exit.
    await until(`${size} processes`, () => sandbox.servers().length === size);
    const addresses = servers.map(({ address }) => address);
    writer.moveTo(addresses);
    await writer.untilWritten(10);
    for (const address of addresses) expect(await writer.missingOn(address), address).toEqual([]);
  }
  await writer.stop();
  expect(await writer.missingOn(connect)).toEqual([]);
  expect((await sandbox.run(['stop', directory])).status).toBe(0);
  expect({ processes: sandbox.processes(), directories: sandbox.leftovers() }).toEqual({
    processes: [],
    directories: [],
  });
});

it('returns only once all servers are voters', async () => {
  await using sandbox = createSandbox();
  const { stdout } = await sandbox.run(['--detach', '--json', '--membership=dynamic', '--servers=1']);
  const ensemble = openEnsemble((JSON.parse(stdout) as EnsembleDocument).folder);
  for (const size of [5, 3]) {
    const { servers } = await ensemble.scale(size);
    for (const { ports } of servers) {
      const reply = await sendCommand({
        host: '127.0.0.1',
        port: ports.client,
        word: 'conf',
        timeoutMs: 5_000,
      });
      const text = reply.kind === 'answer' ? reply.text : '';
      expect(text.match(/^server\.\d+=.*:participant\b/gm)).toHaveLength(size);
    }
  }
});

it('keeps the size and ports of an ensemble that is restarted in the same directory', async () => {
  await using sandbox = createSandbox();
  const start = async (...flags: readonly string[]) => {
    const args = ['--detach', '--json', '--membership=dynamic', `--data-dir=${sandbox.path}/kept`, ...flags];
    const { status, stdout, stderr } = await sandbox.run(args);
    expect(status, stderr).toBe(0);
    return JSON.parse(stdout) as EnsembleDocument;
  };
  const { folder: directory, connect } = await start('--servers=1');
  await create(connect, '/before');
  const scaled = await scale(sandbox, directory, 3);
  await sandbox.run(['stop', directory]);
  expect((await start()).connect).toBe(scaled.connect);
  await sandbox.run(['stop', directory]);
  const { servers } = await start('--servers=1');
  expect(servers.map(({ address, role }) => [address, role])).toEqual([[connect, 'leader']]);
  expect(await read(connect, '/before')).toBe('');
});

it.each(examplesRunBy('test/server/zk-local-scale.test.ts'))('runs the commands in $page', async (block) => {
  await using sandbox = createSandbox();
  const commands = `${extractCommands(block)}zk-local status --json\n`;
  const { stdout } = await execa('bash', ['-euc', commands], {
    env: sandbox.environment(),
    extendEnv: false,
    stdin: 'ignore',
  });
  const document = stdout.split('\n').find((line) => line.startsWith('{"')) ?? '';
  const { servers } = JSON.parse(document) as EnsembleDocument;
  expect(servers.map(({ role }) => role).sort()).toEqual([...Array(4).fill('follower'), 'leader']);
});

it('rejects scaling without --membership dynamic', async () => {
  await using sandbox = createSandbox();
  const { stdout } = await sandbox.run(['--detach', '--servers=1']);
  const { status, stderr } = await sandbox.run(['scale', '3', '--dir', stdout.trim()]);
  expect({ status, ids: printedIds(stderr) }).toEqual({ status: 69, ids: ['size-is-fixed'] });
});
