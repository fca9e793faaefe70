// Runs ZooKeeper servers directly from a release's jars, without the toolkit, with a zoo.cfg that the test controls.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Ports } from '../../../src/tools/local/document.ts';
import { freePorts } from '../process/free-port.ts';
import { run } from '../process/run.ts';
import { ServerProcess } from './server-process.ts';
import { snappyJar, zookeeperJars } from './zookeeper-jars.ts';

class JvmServer extends ServerProcess {
  readonly port: number;
  readonly #javaArgs: readonly string[];

  constructor(name: string, port: number, javaArgs: readonly string[]) {
    super(name);
    this.port = port;
    this.#javaArgs = javaArgs;
  }

  start(): void {
    this.spawn('java', this.#javaArgs);
  }
}

export interface JvmServers extends AsyncDisposable {
  readonly servers: readonly JvmServer[];
  readonly directory: string;
}

// ZooKeeper 3.6 and later need these jars without declaring them, and the Prometheus provider needs Jetty.
// Debian's zookeeper package installs them.
const jetty = ['http', 'io', 'security', 'server', 'servlet', 'util', 'util-ajax'].map(
  (name) => `jetty9-${name}`,
);
const undeclaredJars = ['metrics-core', 'servlet-api', ...jetty]
  .map((name) => `/usr/share/java/${name}.jar`)
  .join(':');

/** Entries of zoo.cfg. An empty string removes a default entry. */
type Configuration = Readonly<Record<string, string | number>>;

/**
 * Starts one server per configuration, with IDs from 1. A single server is standalone unless its configuration lists
 * members.
 * @param options.distinctAddresses gives the servers different addresses and the same ports, as on separate hosts
 */
export async function startServers(
  release: string,
  configurations: readonly Configuration[],
  { observers = [] as readonly number[], jvmFlags = [] as readonly string[], distinctAddresses = false } = {},
): Promise<JvmServers> {
  const classPath = `${await zookeeperJars(release)}/*:${await snappyJar()}:${undeclaredJars}`;
  const directory = mkdtempSync(join(tmpdir(), 'zk-bootstrap-test-'));
  const allPorts = await freePorts(Math.max(configurations.length, 2));
  const endpoints = allPorts.map((ports, index) =>
    distinctAddresses
      ? { ...(allPorts[0] ?? ports), host: `127.0.0.${index + 1}` }
      : { ...ports, host: '127.0.0.1' },
  );
  const servers = configurations.map((overrides, index) => {
    const dataDir = join(directory, String(index + 1));
    mkdirSync(dataDir);
    writeFileSync(join(dataDir, 'myid'), `${index + 1}`);
    const file = join(dataDir, 'zoo.cfg');
    const members =
      configurations.length > 1 ? memberLines(endpoints.slice(0, configurations.length), observers) : [];
    const entries = {
      tickTime: 500,
      initLimit: 20,
      syncLimit: 10,
      dataDir,
      clientPort: endpoints[index]?.client ?? 0,
      clientPortAddress: endpoints[index]?.host ?? '',
      'admin.enableServer': 'false',
      '4lw.commands.whitelist': 'ruok, srvr, mntr',
      ...overrides,
    };
    const role = observers.includes(index + 1) ? ['peerType=observer'] : [];
    const lines = Object.entries(entries).flatMap(([key, value]) =>
      value === '' ? [] : [`${key}=${value}`],
    );
    writeFileSync(file, `${[...lines, ...role, ...members].join('\n')}\n`);
    const server = new JvmServer(
      `server ${index + 1}`,
      endpoints[index]?.client ?? 0,
      javaArgs(classPath, file, jvmFlags),
    );
    server.start();
    return server;
  });
  return {
    servers,
    directory,
    async [Symbol.asyncDispose]() {
      await Promise.all(servers.map((server) => server.kill()));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

type Endpoint = Ports & { readonly host: string };

function memberLines(endpoints: readonly Endpoint[], observers: readonly number[]): readonly string[] {
  return endpoints.map(({ host, server, election }, index) => {
    const role = observers.includes(index + 1) ? ':observer' : '';
    return `server.${index + 1}=${host}:${server}:${election}${role}`;
  });
}

function javaArgs(classPath: string, configFile: string, jvmFlags: readonly string[]): readonly string[] {
  const flags = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-Dzookeeper.jmx.log4j.disable=true', ...jvmFlags];
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  return [...flags, '-cp', classPath, main, configFile];
}

/** Waits until the output of zk-ok with these arguments matches the pattern. */
export async function untilProbePrints(
  args: readonly string[],
  pattern: RegExp,
  timeout = 60_000,
): Promise<void> {
  await expect
    .poll(async () => (await run('zk-ok', args)).stdout, { timeout, interval: 100, message: args.join(' ') })
    .toMatch(pattern);
}
