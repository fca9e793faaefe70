// Tests servers that cannot bind to their address in the member list, as happens behind a Service or on Swarm.
import { beforeAll, expect, it } from 'vitest';
import { type Container, createNetwork, startContainer } from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { until } from '../support/process/poll.ts';
import { printedIds } from '../support/process/run.ts';

const smallServer = { ZK_JVM_FLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1', ZK_HEAP_SIZE: '96m' };

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

const untilLogged = (server: Container, text: string) =>
  until(text, async () => (await server.logs()).includes(text));

/** Starts a one-member dynamic ensemble, which opens quorum ports. It has no network, so its name does not resolve. */
function startIsolated(env: Readonly<Record<string, string>>): Promise<Container> {
  const member = { ZK_MEMBERSHIP: 'dynamic', ZK_MY_ID: '1', ZK_SERVERS: 'zoo1:2888:3888' };
  return startContainer({ image, flags: ['--network', 'none'], env: { ...smallServer, ...member, ...env } });
}

it('forms a quorum when no member address is local and the client ports differ', async () => {
  await using stack = new AsyncDisposableStack();
  const network = stack.use(await createNetwork());
  // This container reserves an address that belongs to neither server.
  const service = stack.use(await startContainer({ image, network, command: ['sleep', 'infinity'] }));
  const [address] = Object.values((await service.inspect()).addresses);
  const servers: Container[] = [];
  for (const id of ['1', '2']) {
    const env = {
      ...smallServer,
      ZOOKEEPER_SERVER_ID: id,
      ZOOKEEPER_CLIENT_PORT: `218${id}`,
      ZOOKEEPER_SERVERS: 'zoo1:2888:3888;zoo2:2888:3888',
    };
    const flags = ['--add-host', `zoo${id}:${address}`];
    servers.push(stack.use(await startContainer({ image, network, aliases: [`zoo${id}`], flags, env })));
  }
  for (const server of servers) {
    await server.untilSucceeds(['zk-ok', '--session', '--write']);
    await server.untilSucceeds(['zk-ok', '--all']);
    expect(printedIds(await server.logs())).toContain('listening-on-all-addresses');
  }
});

it.each([
  ['loopback', '127.0.0.1', false],
  ["the container's address", '$(hostname -i)', true],
])("binds the client port to %s in the server's line", async (_, address, isReachable) => {
  await using network = await createNetwork();
  const command = ['sh', '-c', `ZK_SERVERS="zk:2888:3888;${address}:2181" exec zk-entrypoint`];
  await using server = await startContainer({ image, network, hostname: 'zk', env: smallServer, command });
  await server.untilReady();
  const canReach = async (host: string) => (await server.exec(['zk-ok', '--host', host])).status === 0;
  expect([await canReach('zk'), await canReach('127.0.0.1')]).toEqual([isReachable, !isReachable]);
});

it("answers probes on hold, before zoo.cfg has the address in the server's line", async () => {
  await using network = await createNetwork();
  const script = `mkdir /var/lib/zookeeper/data && echo invalid >/var/lib/zookeeper/data/zk-bootstrap.json
    ZK_SERVERS="zk:2888:3888;$(hostname -i):2181" exec zk-entrypoint`;
  const env = { ZK_HOLD_ON_VOLUME_ERROR: 'true' };
  await using server = await startContainer({
    image,
    network,
    hostname: 'zk',
    env,
    command: ['sh', '-c', script],
  });
  await untilLogged(server, 'startup is on hold');
  await server.untilSucceeds(['zk-ok']);
});

it('waits for a name that resolves late', async () => {
  await using server = await startIsolated({ ZK_QUORUM_LISTEN_ON_ALL_IPS: 'false' });
  await untilLogged(server, 'zoo1 to resolve');
  await server.exec(['sh', '-c', 'echo 127.0.0.1 zoo1 >>/etc/hosts']);
  await server.untilReady();
  expect(printedIds(await server.logs())).not.toContain('own-address-not-local');
});

it('listens on all addresses if the name does not resolve', async () => {
  await using server = await startIsolated({});
  await server.untilReady();
  expect(printedIds(await server.logs())).toContain('listening-on-all-addresses');
});

it('only warns if the client port is restricted to one address', async () => {
  await using server = await startIsolated({
    ZK_SERVERS: '192.0.2.1:2888:3888',
    ZK_CLIENT_PORT_ADDRESS: '127.0.0.1',
  });
  await untilLogged(server, 'warning[own-address-not-local]');
  // ZooKeeper itself exits with code 14 when it cannot bind its election port.
  expect(await server.untilExited()).toBe(14);
});
