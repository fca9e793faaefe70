// Tests servers whose DNS records are late, stale or unanswered, as they are just after a pod is replaced. By default,
// the JVM caches failed lookups for 10 seconds and leader election backs off for up to a minute. These tests therefore check
// that the servers repeat their lookups, and that the backoff stays short.
import { describe, expect, it } from 'vitest';
import { until } from '../support/process/poll.ts';
import { type NamedServer, NamedServers } from '../support/server/named-servers.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const isRoot = process.getuid?.() === 0;
const release = current;
/** Restores the default behavior of the JVM and ZooKeeper. */
const dnsSettingsOff = { ZK_NEGATIVE_NAME_TTL: 'off', ZK_MAX_NOTIFICATION_INTERVAL: 'off' };

/** Counts the server's attempts to reach a peer that failed with UnknownHostException. */
function failedAttempts(server: NamedServer, peer: NamedServer): number {
  return server.output.split(`java.net.UnknownHostException: ${peer.name}`).length - 1;
}

/** Returns the longest election backoff in the server's log, in milliseconds. */
function longestPause(server: NamedServer): number {
  return Math.max(
    0,
    ...[...server.output.matchAll(/Notification time out: (\d+) ms/g)].map(([, ms]) => Number(ms)),
  );
}

async function startEnsemble(overrides: Readonly<Record<string, string>> = {}): Promise<NamedServers> {
  const ensemble = await NamedServers.create(release, 3);
  ensemble.publish(...ensemble.servers);
  for (const server of ensemble.servers) server.start(overrides);
  await ensemble.untilAllServe();
  return ensemble;
}

/** Restarts an ensemble without DNS records. The servers do not wait for a quorum, so that the JVMs make the lookups. */
async function restartWithoutRecords(
  overrides: Readonly<Record<string, string>> = {},
): Promise<NamedServers> {
  const ensemble = await startEnsemble();
  const { servers, nameServer } = ensemble;
  await Promise.all(servers.map((server) => server.kill()));
  for (const { name } of servers) nameServer.set(name, 'unknown');
  for (const server of servers) server.start({ ZK_WAIT_FOR_QUORUM: 'false', ...overrides });
  // zk-entrypoint logs "launching zkServer.sh" when it has finished its checks and starts ZooKeeper.
  for (const server of servers)
    await until(`${server.name} to start ZooKeeper`, () => server.output.includes('launching'));
  return ensemble;
}

describe.skipIf(!isRoot)('servers with missing DNS records (needs root)', () => {
  it('query DNS on every attempt if ZK_NEGATIVE_NAME_TTL is 0, and serve once the records exist', async () => {
    await using ensemble = await restartWithoutRecords({ ZK_NEGATIVE_NAME_TTL: '0' });
    const { servers, nameServer } = ensemble;
    const countAttempts = () =>
      servers
        .flatMap((server) => servers.map((peer) => failedAttempts(server, peer)))
        .reduce((total, count) => total + count);
    // The first JVM can make many attempts before the last one starts, so count attempts and queries from the same moment.
    const [attemptsBefore, queriesBefore] = [countAttempts(), nameServer.queries.length];
    await Promise.all(servers.map(({ name }) => ensemble.untilQueried(name, 8)));
    await until('24 failed attempts', () => countAttempts() >= attemptsBefore + 24);
    const queries = nameServer.queries.slice(queriesBefore);
    expect(queries.every(({ answer }) => answer === 'unknown')).toBe(true);
    // A cached failure would cause an attempt without a query.
    expect(countAttempts() - attemptsBefore).toBeLessThanOrEqual(queries.length);
    ensemble.publish(...servers);
    await ensemble.untilAllServe();
    expect(Math.max(...servers.map(longestPause))).toBeLessThanOrEqual(1_000);
  });

  it('cache failed lookups if the DNS settings are off', async () => {
    await using ensemble = await restartWithoutRecords(dnsSettingsOff);
    const { servers, nameServer } = ensemble;
    const before = nameServer.queries.length;
    const [first] = servers;
    if (!first) throw new Error('no server');
    const attempts = () => servers.reduce((sum, server) => sum + failedAttempts(server, first), 0);
    await expect.poll(attempts, { timeout: 60_000, interval: 100 }).toBeGreaterThan(6);
    const queries = nameServer.queries.slice(before).filter(({ name }) => name === first.name);
    expect(queries.length).toBeLessThan(attempts());
  });

  it('delay the bootstrap until the records exist', async () => {
    await using ensemble = await NamedServers.create(release, 3);
    const { servers } = ensemble;
    // The name server runs in this process. A reply that misses the resolver's timeout would look like a missing record.
    for (const server of servers) server.start({ RES_OPTIONS: 'timeout:15' });
    await Promise.all(servers.map(({ name }) => ensemble.untilQueried(name, 4)));
    // No server has started ZooKeeper yet.
    for (const { output } of servers) expect(output).not.toContain('launching zkServer.sh');
    ensemble.publish(...servers);
    await ensemble.untilAllServe();
    for (const { output } of servers) expect(output).not.toContain('UnknownHostException');
  });

  it.each([1, 2])('reconnect to server %i when it returns with a new address', async (id) => {
    await using ensemble = await startEnsemble();
    const server = ensemble.server(id);
    await server.kill();
    ensemble.nameServer.set(server.name, 'unknown');
    // The argument is the last byte of the server's new IP address.
    server.moveTo(20 + id);
    server.start();
    // The server finds its own name in its hosts file, so these queries come from its peers.
    await ensemble.untilQueried(server.name, 4);
    ensemble.publish(server);
    await server.untilServing();
    expect(longestPause(server)).toBeLessThanOrEqual(1_000);
  });
});

it.skipIf(!isRoot)(
  'lets the server with the highest ID rejoin without a DNS record, because it initiates the connections (needs root)',
  async () => {
    await using ensemble = await startEnsemble();
    const server = ensemble.server(3);
    await server.kill();
    ensemble.nameServer.set(server.name, 'unknown');
    server.moveTo(23);
    server.start();
    await server.untilServing();
  },
);

describe.skipIf(!isRoot)('the peers of a server that returns with a new address (needs root)', () => {
  it('repeat the lookup until the stale record is updated', async () => {
    await using ensemble = await startEnsemble();
    const server = ensemble.server(2);
    await server.kill();
    server.moveTo(22);
    server.start();
    await ensemble.untilQueried(server.name, 2);
    ensemble.publish(server);
    await server.untilServing();
    const answers = ensemble.nameServer.queries.filter(({ name }) => name === server.name);
    expect(answers.at(-1)?.answer).toEqual({ address: server.address });
  });

  it('repeat the lookup until the DNS server responds', async () => {
    await using ensemble = await startEnsemble();
    const server = ensemble.server(2);
    await server.kill();
    ensemble.nameServer.set(server.name, 'silence');
    server.moveTo(22);
    server.start();
    await ensemble.untilQueried(server.name, 3);
    ensemble.publish(server);
    await server.untilServing();
    expect(longestPause(server)).toBeLessThanOrEqual(1_000);
  });
});
