// Measures the time until servers are serving when DNS is late, slow or gone, against the ZooKeeper and JDK defaults.
import { writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { shell, untilElected, untilRoles } from '../test/support/server/elections.ts';
import type { Fault } from '../test/support/server/name-server.ts';
import { NamedServers } from '../test/support/server/named-servers.ts';
import { NamespacedServers } from '../test/support/server/namespaced-servers.ts';
import { current } from '../test/support/server/zookeeper-jars.ts';
import { formatRange, runInterleaved } from './compare.ts';
import { writeSection } from './readme.ts';

const release = current;
const dnsDelayMs = 3_000;
const electionLimitMs = 45_000;
const rounds = Number(process.env.ROUNDS ?? 3);

const variants = {
  'zk-entrypoint': {},
  plain: {
    ZK_GUARD: 'off',
    ZK_NEGATIVE_NAME_TTL: 'off',
    ZK_MAX_NOTIFICATION_INTERVAL: 'off',
    ZK_JVM_FLAGS: '-Dsun.net.inetaddr.ttl=30',
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, string>>>>;
type Variant = keyof typeof variants;

interface Scenario {
  readonly description: string;
  /** Returns the number of seconds until the servers are serving. */
  run(settings: Readonly<Record<string, string>>): Promise<number>;
}

const scenarios: readonly Scenario[] = [
  { description: 'All servers restart', run: restartAll },
  { description: 'One server restarts with a new address', run: (settings) => restart(2, settings) },
  {
    description: 'The leader dies; the first name server is silent',
    run: (settings) => loseLeader(3, 'first is silent', settings),
  },
  {
    description: 'The leader of five dies; each lookup takes 2 s',
    run: (settings) => loseLeader(5, { delayMs: 2_000 }, settings),
  },
  {
    description: 'The leader dies; DNS drops every query',
    run: (settings) => loseLeader(3, 'silence', settings),
  },
];

async function restartAll(settings: Readonly<Record<string, string>>): Promise<number> {
  await using ensemble = await startEnsemble(settings);
  await Promise.all(ensemble.servers.map((server) => server.kill()));
  for (const { name } of ensemble.servers) ensemble.nameServer.set(name, 'unknown');
  const start = performance.now();
  // Without the wait for a quorum, the JVMs make the failing lookups, which is what the settings affect.
  for (const server of ensemble.servers) server.start({ ...settings, ZK_WAIT_FOR_QUORUM: 'false' });
  await pause(dnsDelayMs);
  ensemble.publish(...ensemble.servers);
  await ensemble.untilAllServe();
  return (performance.now() - start) / 1_000;
}

async function startEnsemble(settings: Readonly<Record<string, string>>): Promise<NamedServers> {
  const ensemble = await NamedServers.create(release, 3);
  ensemble.publish(...ensemble.servers);
  for (const server of ensemble.servers) server.start(settings);
  await ensemble.untilAllServe();
  return ensemble;
}

async function restart(id: number, settings: Readonly<Record<string, string>>): Promise<number> {
  await using ensemble = await startEnsemble(settings);
  const server = ensemble.server(id);
  await server.kill();
  ensemble.nameServer.set(server.name, 'unknown');
  server.moveTo(20 + id);
  const start = performance.now();
  server.start(settings);
  await pause(dnsDelayMs);
  ensemble.publish(server);
  // A server that does not rejoin counts as 90 s.
  await server.untilServing(90_000).catch(() => {});
  return (performance.now() - start) / 1_000;
}

async function loseLeader(
  size: number,
  fault: Fault | 'first is silent',
  settings: Readonly<Record<string, string>>,
): Promise<number> {
  await using ensemble = await NamespacedServers.create(release, size);
  await using dns = await ensemble.startNameServer();
  // Without options, the resolver has glibc's timeout of 5 seconds.
  writeFileSync(ensemble.resolvFile, `nameserver 127.0.0.53\nnameserver ${dns.address}\n`);
  for (const server of ensemble.servers) server.start({ ZK_TICK_TIME: undefined, ...settings });
  const { leader, followers } = await untilRoles(ensemble.servers);
  // The first name server is a closed port, which the resolver skips immediately until its packets are dropped.
  if (typeof fault === 'string')
    for (const server of followers) await shell(server, 'iptables -A INPUT -p udp -d 127.0.0.53 -j DROP');
  if (fault !== 'first is silent') dns.setFault(fault);
  // Between two elections, the JVM's cached addresses expire.
  await pause(settings === variants.plain ? 31_000 : 6_000);
  const start = performance.now();
  await leader.kill();
  // An election that does not end counts as the limit.
  await untilElected(followers, 2181, electionLimitMs).catch(() => {});
  return (performance.now() - start) / 1_000;
}

const rows: string[][] = [];
for (const { description, run } of scenarios) {
  const seconds = await runInterleaved(['plain', 'zk-entrypoint'] satisfies Variant[], rounds, (variant) =>
    run(variants[variant]),
  );
  rows.push([description, ...[...seconds.values()].map((values) => formatRange(values, 1))]);
}
writeSection('names', rounds, ['Event', 'ZooKeeper and JDK defaults, s', '`zk-entrypoint`, s'], rows);
