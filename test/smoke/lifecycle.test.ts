// Tests the main workflow end to end on real servers. It needs only Java, because zk-local finds or downloads ZooKeeper.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type * as Api from '../../src/index.ts';
import { create, read, untilRead } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';

// Load the built package, so that the test runs the built commands.
const { startEnsemble }: typeof Api = createRequire(import.meta.url)('zk-bootstrap');

// startEnsemble forwards zk-local's messages to stderr. Through the console, `npm test` prints them only on failure.
vi.spyOn(process.stderr, 'write').mockImplementation((data) => {
  console.error(Buffer.from(data).toString().trimEnd());
  return true;
});

const settings = { ZK_HEAP_SIZE: '64m', ZK_JVM_FLAGS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };
const ready = ({ ports }: Api.ServerDocument) => run('zk-ok', ['--ready', String(ports.client)]);

async function runOnVolume(directory: string, command: string, ...args: readonly string[]): Promise<void> {
  const { status, stderr } = await run(command, args, {
    ZK_DATA_DIR: join(directory, 'data'),
    ZK_DATA_LOG_DIR: join(directory, 'log'),
    ZK_CONF_DIR: join(directory, 'conf'),
    ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
  });
  expect(status, stderr).toBe(0);
}

it('configures, starts, probes, scales, backs up and restores a three-server ensemble', async () => {
  using scratch = temporaryDirectory();
  const backup = join(scratch.path, 'backup.tar');

  await using ensemble = await startEnsemble({ servers: 3, membership: 'dynamic', settings });
  const { servers } = await ensemble.describe();
  expect(servers.map(({ role }) => role).sort()).toEqual(['follower', 'follower', 'leader']);
  for (const server of servers) {
    expect(readFileSync(join(server.folder, 'data/myid'), 'utf8')).toBe(`${server.id}\n`);
    expect(await ready(server)).toMatchObject({ status: 0 });
  }
  const [first] = servers;
  expect.assert(first);
  expect((await run('zk-metrics', [String(first.ports.client)])).stdout).toContain('zk_server_state');
  // With --for-ordinal and --conf-dir, the machine's own data and zoo.cfg have no effect.
  const preview = await run('zk-gen-config', [
    '--print',
    '--replicas=3',
    '--host-name=zk-0.zk',
    '--for-ordinal=0',
    `--conf-dir=${scratch.path}`,
  ]);
  expect(preview.stdout, preview.stderr).toContain('server.3=zk-2.zk:2888:3888');
  await create(ensemble.connect, '/before', 'kept');

  // Add a fourth server, and back up its volume.
  const joiner = (await ensemble.scale(4)).servers[3];
  expect.assert(joiner);
  expect(ensemble.connect.split(',')).toContain(joiner.address);
  const volume = { dataDir: join(joiner.folder, 'data'), dataLogDir: join(joiner.folder, 'log') };
  await untilPersisted([{ address: joiner.address, ...volume }], '/before');
  await runOnVolume(joiner.folder, 'zk-backup', '--output', backup);
  await create(ensemble.connect, '/after', 'not in the backup');

  // Without a quorum, a server is alive but not ready.
  await Promise.all([ensemble.kill('zk-0'), ensemble.kill('zk-1')]);
  await until('readiness to fail without a quorum', async () => (await ready(joiner)).status === 1);
  expect(await run('zk-ok', [String(joiner.ports.client)])).toMatchObject({ status: 0 });
  await ensemble.close();

  // Restore the backup on one server of a new ensemble, which replicates it to the others.
  const dataDir = join(scratch.path, 'new');
  await runOnVolume(join(dataDir, 'zk-0'), 'zk-restore', backup);
  await using restored = await startEnsemble({ servers: 3, dataDir, settings });
  for (const address of restored.connect.split(',')) {
    await untilRead(address, '/before', 'kept');
    expect(await read(address, '/after')).toBeUndefined();
  }
});
