// Tests that an election succeeds behind firewalls that forget connections and DNS caches that serve expired answers, and that
// the guard's remedies cannot harm a server (docs/guard.md#elections).
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { create } from '../support/client/clients.ts';
import { holdsThroughout, until } from '../support/process/poll.ts';
import { quickJvmFlags } from '../support/process/quick-start.ts';
import {
  listConnections,
  shell,
  untilConnected,
  untilElected,
  untilNoLookups,
  untilRoles,
} from '../support/server/elections.ts';
import { NamedServers } from '../support/server/named-servers.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { renameInQuorumClasses } from '../support/server/renamed-classes.ts';
import type { Environment } from '../support/server/server-process.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';
import { issueEnsembleCertificate } from '../support/tls/ensemble-certificate.ts';

const isRoot = process.getuid?.() === 0;
/** Without the JVM's cache, each of the guard's lookups reaches the DNS server. */
const withoutJvmCache = { ZK_JVM_FLAGS: `${quickJvmFlags} -Dsun.net.inetaddr.ttl=0` };
/** Longer than the JVM caches an address. */
const jvmCacheMs = 7_000;
const withinAMinute = { timeout: 60_000, interval: 250 };

async function setSysctls(server: NamespacedServer, values: Readonly<Record<string, number>>): Promise<void> {
  const writes = Object.entries(values).map(([name, value]) => `echo ${value} >/proc/sys/net/${name}`);
  await shell(server, writes.join('\n'));
}

/** Starts three servers, and waits until each has an election connection to both peers. */
async function startConnected({ servers }: NamespacedServers, overrides: Environment = {}) {
  for (const server of servers) server.start(overrides);
  const roles = await untilRoles(servers);
  await untilConnected(servers);
  return roles;
}

const quorumTls = (ensemble: NamespacedServers) => ({
  ZK_QUORUM_TLS_DIR: issueEnsembleCertificate(ensemble),
});

describe.skipIf(!isRoot)('election connections (needs root)', () => {
  it.each(releaseMatrix('3.6').filter(supportsGuard))(
    'probe within 30 seconds with TLS, SASL and an observer on ZooKeeper %s, unless tcpKeepAlive is false',
    async (release) => {
      await using ensemble = await NamespacedServers.create(release);
      const settings = { ...quorumTls(ensemble), ZK_QUORUM_PASSWORD: 'secret', ZK_OBSERVERS: '1' };
      // Server 2 accepts one connection and opens the other.
      for (const server of ensemble.servers)
        server.start({ ...settings, ZK_EXTRA_CONFIG: server.id === 1 ? 'tcpKeepAlive=false' : undefined });
      await untilElected(ensemble.servers);
      const probesSoon = expect.stringMatching(/timer:\(keepalive,([12]?\d|30)(sec|ms|\.)/);
      for (const id of [2, 3])
        await expect
          .poll(() => listConnections(ensemble.server(id)), withinAMinute)
          .toEqual([probesSoon, probesSoon]);
      const neverProbes = expect.not.stringContaining('keepalive');
      expect(await listConnections(ensemble.server(1))).toEqual([neverProbes, neverProbes]);
    },
  );

  it('outlast a firewall that forgets idle connections, and end when the peer is gone', async () => {
    await using ensemble = await NamespacedServers.create(current);
    const forgetsAfterSeconds = 6;
    for (const server of ensemble.servers) {
      await shell(server, 'iptables -A INPUT -p tcp -m conntrack --ctstate INVALID -j DROP');
      // The guard keeps the kernel's keepalive times if they are shorter than its own.
      await setSysctls(server, {
        'netfilter/nf_conntrack_tcp_loose': 0,
        'netfilter/nf_conntrack_tcp_timeout_established': forgetsAfterSeconds,
        'ipv4/tcp_keepalive_time': 1,
        'ipv4/tcp_keepalive_intvl': 1,
      });
    }
    // With port unification, ZooKeeper also wraps the plaintext connections that it accepts.
    const { leader, followers } = await startConnected(ensemble, {
      ...quorumTls(ensemble),
      ZK_QUORUM_TLS: 'accept',
    });
    const [low, high] = followers as [NamespacedServer, NamespacedServer];
    const isIdle = (connection: string) =>
      [...connection.matchAll(/last(?:snd|rcv):(\d+)/g)].filter(
        ([, ms]) => Number(ms) > (forgetsAfterSeconds + 1) * 1000,
      ).length === 2;
    await until('idle connections', async () => (await listConnections(low)).every(isIdle));
    await leader.kill();
    await untilElected(followers);
    for (const { output } of followers) expect(output).not.toContain('Closing the election connection');

    // No server votes any more, so only the probes can end the connection.
    await shell(low, 'iptables -A INPUT -p tcp --dport 3888 -j DROP');
    for (const server of [low, high])
      await expect.poll(() => listConnections(server), withinAMinute).toEqual([]);
  });

  it('are replaced if a firewall forgets them just before an election', async () => {
    await using ensemble = await NamespacedServers.create(current);
    // This shortens the first retransmissions, but not the 15 minutes after which the kernel gives up.
    for (const server of ensemble.servers)
      await shell(server, 'ip route change $(ip route show dev eth0) dev eth0 rto_min 10ms');
    const { leader, followers } = await startConnected(ensemble, quorumTls(ensemble));
    for (const server of followers)
      for (const connection of await listConnections(server)) {
        const [local, remote] = Array.from(connection.matchAll(/\d\]?:(\d+) /g), ([, port]) => port);
        await shell(server, `iptables -A INPUT -p tcp --sport ${remote} --dport ${local} -j DROP`);
      }
    await leader.kill();
    await untilElected(followers);
    expect(followers.map(({ output }) => output).join()).toContain('Closing the election connection');
  });
});

describe.skipIf(!isRoot)('the name of a peer that has connected (needs root)', () => {
  it('is resolved until outdated caches have its address, so that the peer can lead', async () => {
    await using ensemble = await NamespacedServers.create(current);
    await using dns = await ensemble.startNameServer();
    await startConnected(ensemble);
    const [replaced, peers] = [ensemble.server(3), ensemble.servers.slice(0, 2)];
    await replaced.kill();
    const { leader, followers } = await untilRoles(peers);
    // The server keeps its address here, so an answer that the JVM still had would end the lookups before they begin.
    await untilNoLookups(dns, replaced.host, jvmCacheMs);
    // ZooKeeper's own lookup, when the peer connects, gets the first answer.
    const previous = { address: ensemble.gateway };
    for (const { address } of peers) dns.setCached(address, replaced.host, [previous, 'unknown', previous]);
    const queriesBefore = dns.queries.length;
    replaced.start();
    for (const { address } of peers)
      await expect
        .poll(
          () => dns.queries.slice(queriesBefore).filter(({ client }) => client === address),
          withinAMinute,
        )
        .toContainEqual({ client: address, name: replaced.host, answer: { address: replaced.address } });

    await untilElected(ensemble.servers);
    const countQueries = () => dns.queries.filter(({ name }) => name === replaced.host).length;
    const count = countQueries();
    // The JVM's cache would hide further lookups.
    await holdsThroughout(
      () => countQueries() === count,
      () => 'no lookup after the current answer',
      jvmCacheMs,
    );
    await leader.kill();
    await untilElected([...followers, replaced]);
    expect(followers[0]?.output).not.toContain(`/${previous.address}:2888`);
  });

  // These servers connect from 127.0.0.1, so their names never resolve to a connection's address, as behind a proxy.
  async function startBehindProxy(ensemble: NamedServers) {
    ensemble.publish(...ensemble.servers);
    for (const server of ensemble.servers) server.start({ ...withoutJvmCache, RES_OPTIONS: 'timeout:30' });
    return untilRoles(ensemble.servers, ensemble.ports.client);
  }

  it('delays neither an election nor a shutdown while DNS does not answer, and is not resolved after the peer has left', async () => {
    await using ensemble = await NamedServers.create(current, 3);
    await startBehindProxy(ensemble);
    // After its restart, server 3 follows, and wins the next election.
    const next = ensemble.server(3);
    await next.kill();
    await untilNoLookups(ensemble.nameServer, next.name);
    await untilElected(ensemble.servers.slice(0, 2), ensemble.ports.client);
    next.start(withoutJvmCache);
    const roles = await untilRoles(ensemble.servers, ensemble.ports.client);

    // Each peer's lookup now blocks for 30 seconds, although DNS answers the next query.
    ensemble.nameServer.set(next.name, 'silence');
    await ensemble.untilQueried(next.name, 2);
    ensemble.publish(next);
    const stopped = roles.leader.stop();
    await untilElected(roles.followers, ensemble.ports.client, 25_000);
    expect(roles.leader.isRunning).toBe(false);
    expect(await stopped).toBe(143);
  });

  if (process.env.LONG === '1')
    it('is resolved for only a minute behind a proxy', async () => {
      await using ensemble = await NamedServers.create(current, 3);
      await startBehindProxy(ensemble);
      for (const id of [1, 2]) await ensemble.server(id).untilPrinted('Server 3 is connected from', 120_000);
      await untilNoLookups(ensemble.nameServer, ensemble.server(3).name);
    });
});

describe("the guard's election threads", () => {
  /** The kernel truncates a thread's name. */
  const listThreads = ({ pid }: Pod) =>
    globSync(`/proc/${pid}/task/*/comm`)
      .map((path) => readFileSync(path, 'utf8').trim())
      .filter((name) => name.startsWith('guard '))
      .sort();
  const [keepAlive, majorityCheck, nameRefresh] = ['guard election', 'guard lost majo', 'guard peer name'];

  async function expectOneWarning(server: Pod, warning: RegExp): Promise<void> {
    await server.untilServing();
    await create(server.address, '/guarded');
    await server.untilPrinted(warning);
    expect(server.output.match(/Running without/g)).toHaveLength(1);
    expect(server.output).toContain('The server guard is active');
  }

  it('are omitted if ZooKeeper lacks a field', async () => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic' }, current);
    const server = pods.pod(1);
    server.start(await renameInQuorumClasses(server, current, 'senderWorkerMap'));
    await expectOneWarning(server, /without the election keepalive and peer name refresh.*senderWorkerMap/);
    expect(listThreads(server)).toEqual([majorityCheck]);
  });

  it.each([
    ['configFromString', 'member list copy'],
    ['initiateConnection', 'background lookup'],
    ['makeFollower', "connected leader's address"],
    ['findLeader', "connected leader's address"],
    ['makeLeader', "leader's own address"],
  ])('keep running if ZooKeeper lacks %s, which omits the %s', async (name, part) => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic' }, current);
    const server = pods.pod(1);
    server.start(await renameInQuorumClasses(server, current, name));
    await expectOneWarning(server, new RegExp(`without the ${part}.*${name}`));
    expect(listThreads(server)).toEqual(expect.arrayContaining([keepAlive, majorityCheck, nameRefresh]));
  });

  it.each([
    ['createCnxnManager', ['lost majority check', 'background lookup'], [keepAlive, nameRefresh]],
    [
      'recreateSocketAddresses',
      ['background lookup', "leader's own address"],
      [keepAlive, majorityCheck, nameRefresh],
    ],
  ])('omit both parts that need %s if ZooKeeper lacks it', async (name, parts, threads) => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic' }, current);
    const server = pods.pod(1);
    server.start(await renameInQuorumClasses(server, current, name));
    await server.untilServing();
    expect(server.output.match(new RegExp(`(?<=Running without the )[^,]+(?=.*${name})`, 'g'))).toEqual(
      parts,
    );
    expect(server.output).not.toContain("Couldn't bind");
    expect(listThreads(server)).toEqual(threads);
  });

  it.each(['pollRecvQueue', 'quitLeading'])(
    'omit only the lost majority check if ZooKeeper lacks %s',
    async (name) => {
      await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic' }, current);
      const server = pods.pod(1);
      server.start(await renameInQuorumClasses(server, current, name));
      await expectOneWarning(server, new RegExp(`without the lost majority check.*${name}`));
      expect(listThreads(server)).toEqual([keepAlive, nameRefresh]);
    },
  );

  it('omit the lost majority check if leader.maxTimeToWaitForEpoch is set', async () => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic' }, current);
    const server = pods.pod(1);
    server.start({ ZK_EXTRA_CONFIG: 'leader.maxTimeToWaitForEpoch=-1' });
    await server.untilServing();
    expect(listThreads(server)).toEqual([keepAlive, nameRefresh]);
    expect(server.output).not.toContain('Running without');
  });

  it('still refresh names if Java lacks the socket options', async () => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic' }, current);
    const server = pods.pod(1);
    server.start({ ZK_JVM_FLAGS: `${quickJvmFlags} --limit-modules=java.se,jdk.management,jdk.unsupported` });
    await expectOneWarning(server, /without the election keepalive,.*ExtendedSocketOptions/);
    await expect.poll(() => listThreads(server), withinAMinute).toEqual([majorityCheck, nameRefresh]);
  });

  it('do not run in a standalone server', async () => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'static' }, current);
    const server = pods.pod(1);
    server.start();
    expect(await server.untilServing()).toBe('standalone');
    expect(server.output).toContain('The server guard is active');
    expect(listThreads(server)).toEqual([]);
  });
});
