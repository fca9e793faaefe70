// Restarts containers whose generated zoo.cfg ZooKeeper has rewritten, because the user enabled reconfiguration.
import { beforeAll, expect, it } from 'vitest';
import { Writer } from '../support/client/clients.ts';
import {
  type Container,
  createNetwork,
  createVolume,
  startContainer,
} from '../support/container/containers.ts';
import { buildImage, imageName } from '../support/container/images.ts';

beforeAll(async () => void (await buildImage('compat')), 900_000);

const members = 'z1:2888:3888,z2:2888:3888,z3:2888:3888';
const auth = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'app', ZOO_SERVER_PASSWORDS: 'secret' };

async function address(server: Container) {
  await server.untilReady();
  return `${Object.values((await server.inspect()).addresses)[0]}:2181`;
}

it.each([
  ['authentication', () => auth, 'authProvider.sasl='],
  ['0.0.0.0', (id: number) => ({ ZOO_SERVERS: members.replace(`z${id}`, '0.0.0.0') }), 'version='],
])('keeps every write through restarts with %s', async (_title, variables, expectedLine) => {
  await using resources = new AsyncDisposableStack();
  const network = resources.use(await createNetwork());
  const volumes = await Promise.all([1, 2, 3].map(async () => resources.use(await createVolume()).name));
  const start = async (id: number, env = {}) =>
    resources.use(
      await startContainer({
        image: imageName('compat'),
        hostname: `z${id}`,
        network,
        volumes: [`${volumes[id - 1]}:/bitnami/zookeeper`],
        env: {
          ZOO_SERVER_ID: String(id),
          ZOO_SERVERS: members,
          ZOO_ENABLE_ADMIN_SERVER: 'no',
          ZK_JVM_FLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
          ...env,
        },
      }),
    );
  const startWithReconfig = (id: number) => start(id, { ZOO_RECONFIG_ENABLED: 'yes', ...variables(id) });
  const zooCfg = '/opt/bitnami/zookeeper/conf/zoo.cfg';

  // ZOO_ENABLE_AUTH needs an existing ensemble.
  const previous = await Promise.all([1, 2, 3].map((id) => start(id)));
  await Promise.all(previous.map(address));
  await Promise.all(previous.map((server) => server.kill()));

  // A third JVM could miss the first election, so it starts later, in a new container that copies its peers' list.
  const servers = await Promise.all([2, 3].map(startWithReconfig));
  for (const server of servers) await server.untilSucceeds(['grep', '^dynamicConfigFile=', zooCfg]);
  await Promise.all(servers.map((server) => server.kill()));
  await Promise.all(servers.map((server) => server.start()));
  const writer = new Writer(await Promise.all(servers.map(address)), '/writes', 20);
  const files = await Promise.all(servers.map(async (server) => (await server.exec(['cat', zooCfg])).stdout));
  expect(files.join()).toContain(expectedLine);

  writer.start();
  try {
    servers.push(await startWithReconfig(1));
    await Promise.all(servers.map(address));
    for (const server of servers) {
      await server.stop();
      await server.start();
      writer.moveTo(await Promise.all(servers.map(address)));
      await writer.untilWritten(20);
    }
  } finally {
    await writer.stop();
  }
  for (const server of servers) expect(await writer.missingOn(await address(server))).toEqual([]);
});
