// Tests that an election ends although its winner is slow to accept followers, or DNS is slow to deny an absent server's name
// (docs/guard.md#elections).
import { describe, expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { create, read, untilRead } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { quickJvmFlags } from '../support/process/quick-start.ts';
import { shell, untilElected, untilRoles } from '../support/server/elections.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { type Environment, queryTimeouts } from '../support/server/server-process.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';
import { issueEnsembleCertificate } from '../support/tls/ensemble-certificate.ts';

const isRoot = process.getuid?.() === 0;
/** A winner that waits until initLimit ends outlasts the test. */
const endlessWait = { ZK_INIT_LIMIT: '600' };
const reconfigurable = { ...endlessWait, ZK_EXTRA_CONFIG: 'reconfigEnabled=true\nskipACL=yes' };
const callsToLeader = 'OUTPUT -p tcp --syn --dport 2888';
const refuse = '-j REJECT --reject-with tcp-reset';

/**
 * Lets the highest IDs elect the leader, with no vote to spare. If all servers voted, one round could have two winners, and the
 * one without followers would wait until initLimit ends.
 */
async function start({ servers }: NamespacedServers, settings: Environment) {
  const late = servers.slice(0, Math.floor(servers.length / 2));
  for (const server of late)
    for (const chain of ['INPUT', 'OUTPUT'])
      await shell(server, `iptables -A ${chain} -p tcp --dport 3888 ${refuse}`);
  for (const server of servers) server.start(settings);
  await untilElected(servers.slice(late.length));
  for (const server of late) await shell(server, 'iptables -F');
  return untilRoles(servers);
}

/** Returns a function that counts a text in what the servers log from now on. */
function watchLogs(servers: readonly NamespacedServer[]): (text: string) => number {
  const offsets = servers.map(({ output }) => output.length);
  const readOutput = () => servers.map(({ output }, index) => output.slice(offsets[index])).join();
  return (text) => readOutput().split(text).length - 1;
}

const givingUp = 'Giving up the leadership';

describe.skipIf(!isRoot)('the winner of an election (needs root)', () => {
  it.each([
    ...releaseMatrix('3.6', '3.10')
      .filter(supportsGuard)
      .map((release) => ({ release, isSecure: false })),
    { release: current, isSecure: true },
  ])(
    'gives up when its follower has started a new round, on ZooKeeper $release, with TLS and SASL: $isSecure',
    async ({ release, isSecure }) => {
      await using ensemble = await NamespacedServers.create(release);
      const security = {
        ZK_QUORUM_TLS_DIR: issueEnsembleCertificate(ensemble),
        ZK_QUORUM_PASSWORD: 'secret',
      };
      const { leader, followers } = await start(ensemble, { ...endlessWait, ...(isSecure && security) });
      await create(`${leader.address}:2181`, '/kept', 'value');
      // This refuses three rounds of five attempts. A winner that is still counting votes can join one round without giving up.
      for (const server of followers)
        await shell(
          server,
          `iptables -A ${callsToLeader} -m limit --limit 1/hour --limit-burst 15 ${refuse}`,
        );
      await leader.kill();
      const { leader: winner } = await untilRoles(followers);
      // The tests' ZooKeeper 3.6 has no logger.
      const metrics = await sendCommand({ host: winner.address, port: 2181, word: 'mntr', ...queryTimeouts });
      expect(metrics).toMatchObject({
        text: expect.stringMatching(/quit_leading_due_to_disloyal_voter\t[1-9]/),
      });
      for (const { address } of followers) await untilRead(`${address}:2181`, '/kept', 'value');
    },
  );

  it('waits for a slow follower while a member that cannot connect keeps starting new rounds', async () => {
    await using ensemble = await NamespacedServers.create(current);
    const { leader: outsider, followers } = await start(ensemble, endlessWait);
    await shell(outsider, `iptables -A ${callsToLeader} ${refuse}`);
    for (const server of followers) await shell(server, `iptables -A ${callsToLeader} -j DROP`);
    const count = watchLogs(followers);
    await outsider.freeze();
    await until('a winner', () => count('LEADER ELECTION TOOK') >= 2);
    const countOnOutsider = watchLogs([outsider]);
    outsider.thaw();
    await until('three new rounds', () => countOnOutsider('retries exceeded') > 3);
    expect(count(givingUp)).toBe(0);
    for (const server of followers) await shell(server, 'iptables -F OUTPUT');
    await untilElected(followers);
  });

  it('ignores the votes of an earlier election if a reconfiguration has made it the leader', async () => {
    await using ensemble = await NamespacedServers.create(current);
    const { leader, followers } = await start(ensemble, reconfigurable);
    for (const server of followers) await shell(server, `iptables -A ${callsToLeader} -j DROP`);
    // The removed server then keeps sending votes, which wake the check.
    await shell(leader, `iptables -A ${callsToLeader} ${refuse}`);
    const count = watchLogs(followers);
    await leader.exec([`${ensemble.home}/bin/zkCli.sh`, 'reconfig', '-remove', String(leader.id)]);
    await until('a successor', () => count('LEADER ELECTION TOOK') >= 2);
    const countOnRemoved = watchLogs([leader]);
    await until('replies to three votes', () => countOnRemoved('n.state:LEADING') >= 3);
    expect(count(givingUp)).toBe(0);
    for (const server of followers) await shell(server, 'iptables -F OUTPUT');
    await untilElected(followers);
  });

  it('gives up if a reconfiguration has made it the leader, and its follower has started a round', async () => {
    await using ensemble = await NamespacedServers.create(current);
    const { leader, followers } = await start(ensemble, reconfigurable);
    for (const server of followers) await shell(server, `iptables -A ${callsToLeader} ${refuse}`);
    const count = watchLogs(followers);
    await leader.exec([`${ensemble.home}/bin/zkCli.sh`, 'reconfig', '-remove', String(leader.id)]);
    await until('a quit', () => count(givingUp) > 0);
  });

  it("does not count an absent server's vote from before a reconfiguration", async () => {
    await using ensemble = await NamespacedServers.create(current);
    const { leader } = await start(ensemble, reconfigurable);
    const [follower, firstVoter] = [ensemble.server(1), ensemble.server(2)];
    // The rounds start again from 1, so the first election's vote matches the next winner and its round.
    const observer = `server.4=${firstVoter.host}:2889:3889:observer;2182`;
    await shell(leader, `${ensemble.home}/bin/zkCli.sh reconfig -add '${observer}'`);
    const readMembers = () => read(`${follower.address}:2181`, '/zookeeper/config');
    await until('the new member list', async () => (await readMembers())?.includes('server.4='));
    await firstVoter.kill();
    const count = watchLogs([leader]);
    await shell(follower, `iptables -A OUTPUT -p tcp --dport 2888 ${refuse}`);
    await until('a quit', () => count(givingUp) > 0);
  });

  it('gives up five times in an epoch, and then waits until initLimit ends', async () => {
    await using ensemble = await NamespacedServers.create(current);
    const { leader, followers } = await start(ensemble, { ZK_INIT_LIMIT: '10' });
    for (const server of followers) await shell(server, `iptables -A ${callsToLeader} ${refuse}`);
    const count = watchLogs(followers);
    await leader.kill();
    // ZooKeeper logs a timeout whenever a winner stops waiting.
    await until(
      'a wait after the last quit',
      () => count(givingUp) >= 5 && count('Timeout while waiting') > count(givingUp),
    );
    expect(count(givingUp)).toBe(5);

    for (const server of followers) await shell(server, 'iptables -F OUTPUT');
    await untilElected(followers);
    for (const server of followers) await shell(server, `iptables -A OUTPUT -p tcp --dport 2888 ${refuse}`);
    await until('a quit in the next epoch', () => count(givingUp) > 5);
  });
});

it.skipIf(!isRoot).each([
  [3, 4_000],
  [5, 1_200],
])(
  'elects a leader among a bare majority of %i servers if DNS takes %i ms to deny the other names (needs root)',
  async (size, unknownAfterMs) => {
    await using ensemble = await NamespacedServers.create(current, size);
    await using dns = await ensemble.startNameServer();
    const { leader, followers } = await start(ensemble, {
      ...endlessWait,
      RES_OPTIONS: 'timeout:30',
      // The JVM would otherwise still have the absent servers' addresses during the election.
      ZK_JVM_FLAGS: `${quickJvmFlags} -Dsun.net.inetaddr.ttl=0`,
    });
    const absent = [leader, ...followers.splice(0, (size - 3) / 2)];
    for (const { host } of absent) dns.set(host, { unknownAfterMs });
    await Promise.all(absent.map((server) => server.kill()));
    await untilElected(followers);
    expect(dns.queries).toContainEqual(expect.objectContaining({ answer: { unknownAfterMs } }));
  },
);
