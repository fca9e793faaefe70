// Tests static ensembles whose client ports are bound to another address than the members' hosts, so that the servers
// can reach each other only on their quorum and election ports.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import type { Environment } from '../support/server/server-process.ts';
import { current } from '../support/server/zookeeper-jars.ts';
import { issueEnsembleCertificate } from '../support/tls/ensemble-certificate.ts';

const loopback = () => '127.0.0.1';
/** Only the server's own namespace has this address, so its peers have no route to it. */
const clientNetwork = ({ id }: NamespacedServer) => `192.0.2.${id}`;
type AddressOf = typeof clientNetwork;

const listLines = ({ servers }: NamespacedServers, addressOf: AddressOf) =>
  servers.map((server) => `server.${server.id}=${server.host}:2888:3888;${addressOf(server)}:2181`);

function inZooCfg(lines: readonly string[], { directory }: NamespacedServer): Environment {
  const entries = [
    `dataDir=${directory}/data`,
    `dataLogDir=${directory}/log`,
    'tickTime=1000',
    'initLimit=20',
    'syncLimit=10',
    'admin.enableServer=false',
  ];
  mkdirSync(`${directory}/conf`, { recursive: true });
  writeFileSync(`${directory}/conf/zoo.cfg`, `${[...entries, ...lines].join('\n')}\n`);
  return { ZK_TICK_TIME: undefined };
}

const sources = {
  ZK_SERVERS: (lines: readonly string[]) => ({ ZK_SERVERS: lines.join(' ') }),
  ZOO_SERVERS: (lines: readonly string[], { id }: NamespacedServer) => ({
    ZOO_SERVERS: lines.join(' '),
    ZOO_MY_ID: String(id),
    ZOO_ADMINSERVER_ENABLED: 'false',
  }),
  'zoo.cfg': inZooCfg,
};

function createCertificates(ensemble: NamespacedServers): Environment {
  const tls = issueEnsembleCertificate(ensemble);
  return { ZK_TLS_DIR: tls, ZK_QUORUM_TLS_DIR: tls };
}

function removeVolume({ directory }: NamespacedServer): void {
  for (const name of ['data', 'log']) rmSync(join(directory, name), { recursive: true });
}

it.each(
  variantsInRun([
    { source: 'ZK_SERVERS', addressOf: clientNetwork, clientTls: undefined },
    { source: 'zoo.cfg', addressOf: loopback, clientTls: undefined },
    { source: 'ZK_SERVERS', addressOf: clientNetwork, clientTls: 'require' },
    { source: 'ZK_SERVERS', addressOf: loopback, clientTls: 'allow' },
    { source: 'ZOO_SERVERS', addressOf: loopback, clientTls: undefined },
  ] as const),
)(
  'bootstraps, replaces a volume and restores a backup with $addressOf.name addresses in $source, and client TLS $clientTls',
  { timeout: 300_000 },
  async ({ source, addressOf, clientTls }) => {
    await using ensemble = await NamespacedServers.create(current);
    const tls = clientTls && { ...createCertificates(ensemble), ZK_CLIENT_TLS: clientTls };
    const settings = (server: NamespacedServer): Environment => ({
      ZK_REPLICAS: undefined,
      ...sources[source](listLines(ensemble, addressOf), server),
      ...tls,
      // If TLS is required, the setting binds the TLS port, and the plaintext port is on loopback.
      ...(clientTls === 'require' && { ZK_CLIENT_PORT_ADDRESS: addressOf(server) }),
    });
    const run = (server: NamespacedServer, name: string, ...args: readonly string[]) =>
      server.exec([launcherPath(name), ...args], settings(server));
    const zkCli = async (server: NamespacedServer, ...command: readonly string[]) => {
      const address = clientTls === 'require' ? loopback() : addressOf(server);
      return (await server.exec([`${ensemble.home}/bin/zkCli.sh`, '-server', `${address}:2181`, ...command]))
        .stdout;
    };
    const [first, last] = [ensemble.server(1), ensemble.server(3)];

    for (const server of ensemble.servers) {
      await server.exec(['ip', 'address', 'add', clientNetwork(server), 'dev', 'lo']);
      server.start(settings(server));
    }
    await ensemble.untilAllReady();
    expect(await sendCommand({ host: last.address, port: 2181, word: 'srvr', timeoutMs: 10_000 })).toEqual({
      kind: 'refused',
    });
    await zkCli(first, 'create', '/kept');
    const overview = await run(first, 'zk-ok', '--all', '--wait', '30');
    expect(overview.exitCode, overview.stdout).toBe(0);
    // With `allow`, the TLS port is open on all addresses.
    expect(overview.stdout).toContain(
      clientTls === 'allow' ? '3 of 3 serve' : `is bound to ${addressOf(last)}`,
    );

    await last.stop();
    removeVolume(last);
    last.start(settings(last));
    await last.untilReady();
    expect(await zkCli(last, 'ls', '/')).toContain('[kept, zookeeper]');

    const backup = join(ensemble.directory, 'backup.tar');
    const created = await run(last, 'zk-backup', '--output', backup);
    expect(created.exitCode, created.stderr).toBe(0);
    expect(created.stderr).not.toContain('warning');
    await zkCli(first, 'create', '/later');
    await Promise.all(ensemble.servers.map((server) => server.stop()));
    for (const server of ensemble.servers) {
      removeVolume(server);
      server.start({ ...settings(server), ZK_ENSEMBLE_STATE: 'existing' });
    }
    await until(
      () => `the wait for peers, got:\n${last.output}`,
      () => last.output.includes('has lost its data'),
    );
    const restored = await run(last, 'zk-restore', backup);
    expect(restored.exitCode, restored.stderr).toBe(0);
    await ensemble.untilAllReady();
    expect(await zkCli(first, 'ls', '/')).toContain('[kept, zookeeper]');
  },
);

it.each(['ZK_SERVERS', 'ZOO_SERVERS', 'zoo.cfg'] as const)(
  'rejects a single server whose address in %s is not local, and serves after the fix',
  async (source) => {
    await using ensemble = await NamespacedServers.create(current, 1);
    const server = ensemble.server(1);
    const listing = (addressOf: AddressOf) => ({
      ZK_REPLICAS: undefined,
      ...sources[source](listLines(ensemble, addressOf), server),
    });
    const { stderr } = await server.exec([launcherPath('zk-entrypoint')], listing(clientNetwork));
    const fix = findFix(stderr, 'client-port-unavailable');
    const address = extract(fix, /or to (\S+)/);
    if (source === 'zoo.cfg') server.start(listing(() => address));
    else server.start({ ...listing(clientNetwork), [extract(fix, /^set (\S+)/)]: address });
    await server.untilReady();
  },
);
