// Tests that a running ensemble elects a leader whatever DNS does, and never follows an outdated address (docs/guard.md#elections).
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { create, untilRead } from '../support/client/clients.ts';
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
import type { Fault } from '../support/server/name-server.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { type Environment, queryTimeouts } from '../support/server/server-process.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';
import { issueEnsembleCertificate } from '../support/tls/ensemble-certificate.ts';

const isRoot = process.getuid?.() === 0;
/** No answer is cached, and a dropped query or a call to a silent address outlasts the test. */
const patient = {
  ZK_JVM_FLAGS: `${quickJvmFlags} -Dsun.net.inetaddr.ttl=0`,
  RES_OPTIONS: 'timeout:30 attempts:5',
  ZK_INIT_LIMIT: '600',
};
const refuse = '-j REJECT --reject-with tcp-reset';
/** As in many Compose files, a server lists itself with the wildcard address. */
const listedHost = (member: NamespacedServer, self: NamespacedServer) =>
  member === self ? '0.0.0.0' : member.host;
const clientAddress = ({ address }: NamespacedServer) => `${address}:2181`;

/**
 * Starts the servers, of which the highest IDs elect the leader with no vote to spare. Otherwise, one round could have two winners,
 * and the one without followers would wait until initLimit ends.
 */
async function start(
  servers: readonly NamespacedServer[],
  settings: (server: NamespacedServer) => Environment = () => ({}),
): Promise<void> {
  const late = servers.slice(0, Math.floor((servers.length - 1) / 2));
  for (const server of late)
    for (const chain of ['INPUT', 'OUTPUT'])
      await shell(server, `iptables -A ${chain} -p tcp --dport 3888 ${refuse}`);
  for (const server of servers) server.start({ ...patient, ...settings(server) });
  await untilElected(servers.filter((server) => !late.includes(server)));
  for (const server of late) await shell(server, 'iptables -F');
  await untilElected(servers);
}

const untilListed = ({ address }: NamespacedServer, members: RegExp) =>
  until(`the members ${members}`, async () => {
    const reply = await sendCommand({ host: address, port: 2181, word: 'conf', ...queryTimeouts });
    return reply.kind === 'answer' && members.test(reply.text);
  });

/** Kills the leader, and returns the other servers once they all have a write from before and one from after its loss. */
async function loseLeader(servers: readonly NamespacedServer[]): Promise<readonly NamespacedServer[]> {
  const { leader, followers } = await untilRoles(servers);
  await create(clientAddress(leader), `/before-${leader.id}`, 'value');
  await leader.kill();
  await create(clientAddress((await untilRoles(followers)).leader), `/after-${leader.id}`, 'value');
  for (const server of followers)
    for (const time of ['before', 'after'])
      await untilRead(clientAddress(server), `/${time}-${leader.id}`, 'value');
  return followers;
}

describe.skipIf(!isRoot)('an election while DNS does not answer (needs root)', () => {
  it.each(releaseMatrix('3.6', '3.10').filter(supportsGuard))(
    'ends on ZooKeeper %s with reconfiguration enabled, and without the lost majority check',
    async (release) => {
      await using ensemble = await NamespacedServers.create(release);
      await using dns = await ensemble.startNameServer();
      const ZK_EXTRA_CONFIG = 'reconfigEnabled=true\nleader.maxTimeToWaitForEpoch=-1';
      await start(ensemble.servers, () => ({ ZK_EXTRA_CONFIG }));
      await untilConnected(ensemble.servers);
      dns.setFault('silence');
      for (const { output } of await loseLeader(ensemble.servers))
        expect(output).not.toContain('Running without');
    },
  );

  it.each([
    { fault: 'silence', isSecure: false },
    { fault: 'silence', isSecure: true },
    { fault: 'refusal', isSecure: true },
  ] as const)(
    'ends twice among five servers after $fault, with TLS, SASL and dynamic membership: $isSecure',
    async ({ fault, isSecure }) => {
      await using ensemble = await NamespacedServers.create(current, 5);
      await using dns = await ensemble.startNameServer();
      const secure = {
        ZK_QUORUM_TLS_DIR: issueEnsembleCertificate(ensemble),
        ZK_QUORUM_PASSWORD: 'secret',
        ZK_MEMBERSHIP: 'dynamic',
      };
      // Four voters can produce two winners, one of which waits until initLimit ends.
      for (const server of ensemble.servers)
        server.start({ ...patient, ZK_INIT_LIMIT: '15', ...(isSecure && secure) });
      await untilElected(ensemble.servers, 2181, 120_000);
      for (const server of ensemble.servers) await untilListed(server, /(?::participant.*){5}/s);
      await untilConnected(ensemble.servers);
      dns.setFault(fault);
      await loseLeader(await loseLeader(ensemble.servers));
    },
  );

  it('ends with groups, an observer, and a different member list on each server', async () => {
    await using ensemble = await NamespacedServers.create(current, 4);
    await using dns = await ensemble.startNameServer();
    const lineOf = (member: NamespacedServer, self: NamespacedServer) =>
      `server.${member.id}=${listedHost(member, self)}:2888:3888${member.id === 4 ? ':observer' : ''}`;
    const settings = (self: NamespacedServer) => {
      const confDir = join(self.directory, 'conf');
      const lines = [
        `dataDir=${self.directory}/data\nclientPort=2181\ntickTime=1000\ninitLimit=600\nsyncLimit=5\nadmin.enableServer=false`,
        ...ensemble.servers.map((member) => lineOf(member, self)),
        'group.1=1:2:3\nweight.1=2\nweight.2=2\nweight.3=2\n',
      ];
      mkdirSync(confDir, { recursive: true });
      writeFileSync(join(confDir, 'zoo.cfg'), lines.join('\n'));
      const unused = ['ZK_REPLICAS', 'ZK_TICK_TIME', 'ZK_INIT_LIMIT', 'ZK_DATA_DIR', 'ZK_DATA_LOG_DIR'];
      return { ...Object.fromEntries(unused.map((name) => [name, undefined])), ZK_MY_ID: String(self.id) };
    };
    await start(ensemble.servers, settings);
    // An observer connects only to the voters that it reaches while it looks for the leader.
    const observer = ensemble.server(4);
    await observer.kill();
    observer.start({ ...patient, ...settings(observer) });
    await untilConnected(ensemble.servers);
    dns.setFault('silence');
    // Voters that are still looking name their previous leader to an observer, which would then resolve that leader's name.
    await observer.freeze();
    const voters = await loseLeader(ensemble.servers.slice(0, 3));
    observer.thaw();
    await untilElected([...voters, observer]);
    await untilRead(clientAddress(observer), '/after-3', 'value');
  });

  it('ends after a reconfiguration has closed the election connections', async () => {
    await using ensemble = await NamespacedServers.create(current);
    await using dns = await ensemble.startNameServer();
    await start(ensemble.servers, () => ({ ZK_EXTRA_CONFIG: 'reconfigEnabled=true\nskipACL=yes' }));
    const { leader } = await untilRoles(ensemble.servers);
    const observer = `server.4=${leader.host}:2889:3889:observer;2182`;
    await shell(leader, `${ensemble.home}/bin/zkCli.sh reconfig -add '${observer}'`);
    for (const server of ensemble.servers) await untilListed(server, /server\.4=/);
    await untilConnected(ensemble.servers);
    dns.setFault('silence');
    await loseLeader(ensemble.servers);
  });
});

/** Starts the leader of another ensemble, with a higher epoch, at an additional address. */
async function startStranger(stranger: NamespacedServer, address: string): Promise<void> {
  const files = {
    myid: '3',
    'version-2/acceptedEpoch': '50',
    'version-2/currentEpoch': '50',
    'zoo.cfg': `dataDir=${stranger.directory}\ntickTime=1000\ninitLimit=10\nsyncLimit=5\nclientPort=2181\nadmin.enableServer=false
      standaloneEnabled=false\nquorumListenOnAllIPs=true\nserver.3=127.0.0.1:2888:3999\n`,
  };
  mkdirSync(join(stranger.directory, 'version-2'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(stranger.directory, name), text);
  await shell(stranger, `ip addr add ${address}/32 dev eth0`);
  stranger.startPlain(stranger.directory);
  await untilElected([stranger]);
}

describe.skipIf(!isRoot)('a winner with a new address (needs root)', () => {
  const slow = { delayMs: 300 };

  it.each<{ name: string; fault: Fault; isTaken?: boolean; hasNat?: boolean }>([
    { name: 'DNS is slow', fault: slow },
    { name: 'DNS refuses queries', fault: 'refusal' },
    { name: 'DNS drops queries', fault: 'silence' },
    { name: "another ensemble's leader has its old address", fault: slow, isTaken: true },
    { name: 'that happens behind NAT', fault: slow, isTaken: true, hasNat: true },
  ])('is followed if $name', async ({ fault, isTaken, hasNat }) => {
    await using ensemble = await NamespacedServers.create(current, 4);
    await using dns = await ensemble.startNameServer();
    const [peers, moved] = [ensemble.servers.slice(0, 2), ensemble.server(3)];
    const settings = { ...patient, ZK_REPLICAS: '3' };
    await start([...peers, moved], () => settings);
    await moved.kill();
    const { leader, followers } = await untilRoles(peers);
    const follower = followers[0] as NamespacedServer;

    const oldAddress = moved.address;
    if (!isTaken) for (const peer of peers) peer.dropPacketsTo(moved);
    moved.moveTo(33);
    if (isTaken) {
      await startStranger(ensemble.server(4), oldAddress);
      for (const peer of peers) await shell(peer, 'ip neigh flush dev eth0');
    }
    if (hasNat) {
      const source = moved.address.replace(/33$/, '34');
      await shell(moved, `ip addr add ${source}/32 dev eth0`);
      await shell(moved, `iptables -t nat -A POSTROUTING -p tcp --dport 3888 -j SNAT --to-source ${source}`);
    }
    dns.set(moved.host, { address: moved.address });
    if (fault === slow) dns.setFault(fault);
    moved.start(settings);
    await untilElected([...peers, moved]);
    await untilConnected([...peers, moved]);
    if (fault !== slow) {
      // The guard resolves a name within a second of its member's connection.
      await untilNoLookups(dns, moved.host);
      dns.setFault(fault);
    }

    await leader.kill();
    expect((await untilRoles([follower, moved])).leader).toBe(moved);
    await create(clientAddress(moved), '/ours', 'value');
    await untilRead(clientAddress(follower), '/ours', 'value');
    expect(follower.output).not.toContain(`/${oldAddress}:2888, using`);
  });

  it('is followed if its election connection has outlived the address that accepts followers', async () => {
    await using ensemble = await NamespacedServers.create(current);
    await using dns = await ensemble.startNameServer();
    const [peers, winner] = [ensemble.servers.slice(0, 2), ensemble.server(3)];
    await start(ensemble.servers);
    await winner.kill();
    const { leader, followers } = await untilRoles(peers);
    winner.start(patient);
    await untilElected(ensemble.servers);
    await untilConnected(ensemble.servers);
    await untilNoLookups(dns, winner.host);

    const address = winner.address.replace(/\d+$/, '33');
    await shell(winner, `ip addr add ${address}/32 dev eth0`);
    await shell(winner, `iptables -A INPUT -p tcp -d ${winner.address} --dport 2888 ${refuse}`);
    dns.set(winner.host, { address });
    await leader.kill();
    await untilElected([...followers, winner]);
    expect(followers[0]?.output).toContain(`/${address}:2888`);
  });

  it('binds that address if it has lost the old one while running', async () => {
    await using ensemble = await NamespacedServers.create(current, 2);
    await using dns = await ensemble.startNameServer();
    const winner = ensemble.server(2);
    // The winner opens the election connection from its primary address, so that connection survives.
    const oldAddress = winner.address.replace(/\d+$/, '33');
    await shell(winner, `ip addr add ${oldAddress}/32 dev eth0`);
    dns.set(winner.host, { address: oldAddress });
    for (const server of ensemble.servers) server.start(patient);
    await untilElected(ensemble.servers);
    dns.set(winner.host, { address: winner.address });
    await shell(winner, `ip addr del ${oldAddress}/32 dev eth0`);
    await ensemble.server(1).untilPrinted(new RegExp(`connected to leader.*/${winner.address}:2888`));
    await untilElected(ensemble.servers);
  });
});

it.skipIf(!isRoot)(
  'keeps a connection that a member opens during the lookup of its name (needs root)',
  async () => {
    await using ensemble = await NamespacedServers.create(current, 2);
    await using dns = await ensemble.startNameServer();
    const [low, high] = [ensemble.server(1), ensemble.server(2)];
    for (const chain of ['INPUT', 'OUTPUT'])
      await shell(low, `iptables -A ${chain} -p tcp --dport 3888 ${refuse}`);
    // A member that announces a wildcard address is accepted without a lookup.
    for (const self of ensemble.servers)
      self.start({
        ...patient,
        RES_OPTIONS: 'timeout:12 attempts:2',
        ZK_REPLICAS: undefined,
        ZK_MY_ID: String(self.id),
        ZK_SERVERS: ensemble.servers.map((member) => `${listedHost(member, self)}:2888:3888`).join(' '),
      });
    for (const server of ensemble.servers) await server.untilPrinted('Cannot open channel');
    dns.setCached(low.address, high.host, ['silence']);
    await until('a dropped query', () => dns.queries.some(({ answer }) => answer === 'silence'));
    await shell(low, 'iptables -F');
    await untilConnected(ensemble.servers);
    const readPort = async () => /:3888 +\S+:(\d+)/.exec((await listConnections(low)).join())?.[1];
    const port = await readPort();
    expect(port).toBeDefined();
    await holdsThroughout(
      async () => (await readPort()) === port,
      () => 'the same connection until after the resolver has repeated its query',
      14_000,
    );
  },
);
