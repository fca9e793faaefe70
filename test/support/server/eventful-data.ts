// Generates data directories by taking real servers through elections, a snapshot sync and a log truncation.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import zookeeper from 'node-zookeeper-client';
import { readLastWrite } from '../../../src/volume/read.ts';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import { withSession } from '../client/clients.ts';
import { until } from '../process/poll.ts';
import { type JvmServers, startServers } from './jvm-server.ts';

type Server = JvmServers['servers'][number];

/** Copies the three volumes, each with a different snapshot compression, into `destination` at two stages. */
export async function writeEventfulData(release: string, destination: string): Promise<void> {
  const common = {
    snapCount: 120,
    preAllocSize: 8,
    snapshotSizeFactor: -1,
    forceSync: 'no',
    initLimit: 120,
    syncLimit: 120,
  };
  await using ensemble = await startServers(
    release,
    ['', 'gz', 'snappy'].map((method) => ({ ...common, 'snapshot.compression.method': method })),
  );
  const { servers } = ensemble;
  const volumePath = (server: Server): string =>
    join(ensemble.directory, String(servers.indexOf(server) + 1));
  const copyAll = (stage: string): void => {
    for (const [index, server] of servers.entries())
      cpSync(join(volumePath(server), 'version-2'), join(destination, `${stage}-${index}/version-2`), {
        recursive: true,
      });
  };

  const leader = await untilLeaderElected(servers);
  const [lagging, follower] = servers.filter((server) => server !== leader) as [Server, Server];
  await write(leader, '/first', 10);
  await lagging.kill();
  // More than the 500 transactions that a leader can send instead of a snapshot.
  await write(leader, '/missed', 200);
  await withSession(`127.0.0.1:${leader.port}`, async (client) => {
    await follower.freeze();
    const before = readLastWrite(volumePath(leader), null)?.zxid;
    client.create('/never-committed', () => {});
    await until(
      'the leader to log the proposal',
      () => readLastWrite(volumePath(leader), null)?.zxid !== before,
    );
    await Promise.all([leader.kill(), follower.kill()]);
  });

  for (const server of [lagging, follower]) server.start();
  await untilLeaderElected([lagging, follower]);
  // Until the new epoch has a write, the new leader truncates the former leader's log instead of sending a snapshot.
  leader.start();
  await write(await untilLeaderElected(servers), '/second', 10);
  copyAll('early');
  await write(leader, '/third', 40);
  await Promise.all(servers.map((server) => server.kill()));
  copyAll('late');
}

async function untilLeaderElected(servers: readonly Server[]): Promise<Server> {
  let modes: readonly (string | undefined)[] = [];
  await until(
    'all servers to serve',
    async () => {
      const replies = await Promise.all(
        servers.map(({ port }) => sendCommand({ host: '127.0.0.1', port, word: 'srvr', timeoutMs: 5_000 })),
      );
      modes = replies.map((reply) =>
        reply.kind === 'answer' ? /Mode: (\w+)/.exec(reply.text)?.[1] : undefined,
      );
      return modes.includes('leader') && !modes.includes(undefined);
    },
    120_000,
  );
  return servers[modes.indexOf('leader')] as Server;
}

/** Writes three transactions per round, pipelined so that the snapshots are fuzzy. */
function write({ port }: Server, prefix: string, rounds: number): Promise<unknown> {
  return withSession(`127.0.0.1:${port}`, (client) => {
    const round = (path: string): Promise<void> =>
      new Promise((resolve, reject) => {
        const data = Buffer.from(path.repeat(9));
        client.create(`${path}-ephemeral`, zookeeper.CreateMode.EPHEMERAL, () => {});
        client
          .transaction()
          .create(path)
          .create(`${path}/child`)
          .setData(path, data, -1)
          .commit(() => {});
        client.remove(`${path}/child`, (error) => (error ? reject(error) : resolve()));
      });
    return Promise.all(Array.from({ length: rounds }, (_, index) => round(`${prefix}-${index}`)));
  });
}
