// Tests what zk-member cut-over sends and reports on server 11, whose source is server 1. The servers are fakes.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writePassword } from '../../src/server/runtime-files.ts';
import type { History } from '../../src/volume/records/history.ts';
import { notServing } from '../../src/zookeeper/status.ts';
import { writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { fakeMember } from '../support/fakes/fake-member.ts';
import { closedPort, fakeServer } from '../support/fakes/fake-server.ts';
import { buildSettings } from '../support/fixtures/settings.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

const sourceLine = '127.0.0.1:2001:3001:participant';
const ownLine = '127.0.0.1:2011:3011:participant';

/** By default, one fake plays both servers, so that both report each change. */
function createServer(port: number, { sourcePort = port, history = {} as Partial<History> } = {}) {
  const directory = temporaryDirectory();
  const dirs = { dataDir: join(directory.path, 'data'), dataLogDir: join(directory.path, 'log') };
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_MEMBERSHIP: 'dynamic',
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '11',
    ZK_SERVERS: `server.11=${ownLine}`,
    ZK_JOIN_SERVERS: `server.1=${sourceLine};${sourcePort}`,
    ZK_CLIENT_PORT: String(port),
  };
  writeData(dirs);
  writeFileSync(join(dirs.dataDir, 'myid'), '11\n');
  writeHistory(dirs, { origin: 'joined', membership: 'dynamic', ...history });
  const zooCfg = join(dirs.dataDir, 'membership/zoo.cfg');
  mkdirSync(join(dirs.dataDir, 'membership'));
  writeFileSync(zooCfg, `dynamicConfigFile=${zooCfg}.dynamic.100000000\n`);
  writeFileSync(`${zooCfg}.dynamic.100000000`, `server.1=${sourceLine}\n`);
  writePassword(buildSettings({ ZK_CONF_DIR: join(directory.path, 'conf') }), { password: 'x', digest: '' });
  return {
    pendingListPath: `${zooCfg}.dynamic.next`,
    runMember: (...args: readonly string[]) => run('zk-member', args, environment),
    [Symbol.dispose]: directory[Symbol.dispose],
  };
}

const attachedMember = () => fakeMember({ servers: new Map([[1, sourceLine]]), mode: 'follower' });

it('bases each change on the version that it has checked, and changes nothing in a rerun', async () => {
  await using member = await attachedMember();
  using server = createServer(member.port);
  for (const message of ['the voters are now 11', 'nothing to do']) {
    const { status, stderr } = await server.runMember('cut-over', '--apply');
    expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringContaining(message) });
    expect(member.changes).toEqual(['from 100000000', `+server.11=${ownLine} -1 from 100000001`]);
  }
});

it.each([[[]], [['--apply']]])('sends no change if a check fails (flags: %j)', async (flags) => {
  await using member = await attachedMember();
  using server = createServer(member.port, { sourcePort: await closedPort() });
  const { status, stderr } = await server.runMember('cut-over', ...flags);
  expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['cut-over-refused'] });
  expect(member.changes).toEqual([]);
});

it.each<[string, Partial<History>, bigint, boolean]>([
  ['bootstrapped its ensemble', { origin: 'bootstrapped' }, 0x100000005n, true],
  ["adopted another image's data", { origin: 'adopted' }, 0x100000005n, true],
  ['joined members that have never changed', {}, 0x100000000n, true],
  ['joined members that have changed', {}, 0x100000005n, false],
  ['joined a recovered ensemble', { ensemble: 'a,created=1,epoch=65537' }, 65537n << 32n, false],
])('tells whether a sole voter that %s was never attached', async (_name, history, version, isRefused) => {
  await using member = await fakeMember({ servers: new Map([[11, ownLine]]), version });
  using server = createServer(member.port, { history });
  expect(await server.runMember('cut-over', '--apply')).toMatchObject({
    status: isRefused ? 78 : 0,
    stderr: expect.stringContaining(isRefused ? 'was never attached' : 'nothing to do'),
  });
});

it('names the servers to start and to restart after an interruption', async () => {
  await using withoutQuorum = await fakeServer((socket) => socket.once('data', () => socket.end(notServing)));
  using server = createServer(withoutQuorum.port, { sourcePort: await closedPort() });
  const advice = 'start server 1 (127.0.0.1) if stopped; restart server 11 (127.0.0.1)';
  expect((await server.runMember('status')).stdout).not.toContain(advice);

  writeFileSync(server.pendingListPath, `server.11=${ownLine}\nversion=100000002`);
  expect((await server.runMember('status')).stdout).toContain(advice);
  expect(await server.runMember('cut-over', '--apply', '--timeout=1')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(advice),
  });
});
