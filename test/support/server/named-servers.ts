// Runs servers that find each other through DNS, as pods do. Each has its own loopback address, and a private
// resolv.conf and hosts file. Requires root for the mount namespaces.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ports } from '../../../src/tools/local/document.ts';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import { freePorts } from '../process/free-port.ts';
import { until } from '../process/poll.ts';
import { compileCache, quickJvmFlags } from '../process/quick-start.ts';
import { launcherPath } from '../process/run.ts';
import { type NameServer, startNameServer } from './name-server.ts';
import { releaseHome } from './release-home.ts';
import { type Environment, ServerProcess } from './server-process.ts';

const domain = 'zk.test';
const mountAndRun =
  'mount --bind "$1" /etc/resolv.conf && mount --bind "$2" /etc/hosts && shift 2 && exec "$@"';

/** A subnet derived from the PID, so that concurrent test processes do not collide. */
const network = `127.${64 + (process.pid % 128)}.${Math.floor(process.pid / 128) % 256}`;

export class NamedServer extends ServerProcess {
  readonly #directory: string;
  readonly #id: number;
  readonly #ensemble: NamedServers;
  #address: string;

  constructor(id: number, ensemble: NamedServers) {
    const directory = join(ensemble.directory, `zk-${id - 1}`);
    super(`zk-${id - 1}.${domain}`, join(directory, 'server.log'));
    this.#directory = directory;
    this.#id = id;
    this.#ensemble = ensemble;
    this.#address = `${network}.${10 + id}`;
  }

  get address(): string {
    return this.#address;
  }

  /** Changes the address that the server uses after its next startup. */
  moveTo(lastOctet: number): void {
    this.#address = `${network}.${lastOctet}`;
  }

  start(overrides: Environment = {}): void {
    const { ports, home, nameServer, servers } = this.#ensemble;
    const directory = this.#directory;
    mkdirSync(directory, { recursive: true });
    const resolv = join(directory, 'resolv.conf');
    const hosts = join(directory, 'hosts');
    writeFileSync(resolv, `nameserver ${nameServer.address}\noptions timeout:1 attempts:1\n`);
    writeFileSync(hosts, `127.0.0.1 localhost\n${this.#address} ${this.name}\n`);
    const args = ['-m', 'sh', '-c', mountAndRun, 'sh', resolv, hosts, launcherPath('zk-entrypoint')];
    const members = servers.map(({ name }) => `${name}:${ports.server}:${ports.election}`);
    this.spawn('unshare', args, {
      PATH: process.env.PATH,
      JAVA_HOME: process.env.JAVA_HOME,
      ...compileCache,
      ZK_HOME: home,
      ZK_SERVERS: members.join(' '),
      ZK_MY_ID: String(this.#id),
      ZK_CLIENT_PORT: String(ports.client),
      ZK_CLIENT_PORT_ADDRESS: this.#address,
      ZK_DATA_DIR: join(directory, 'data'),
      ZK_DATA_LOG_DIR: join(directory, 'log'),
      ZK_LOG_DIR: join(directory, 'logs'),
      ZK_CONF_DIR: join(directory, 'conf'),
      ZK_USER: '0:0',
      ZK_HEAP_SIZE: '64m',
      ZK_JVM_FLAGS: quickJvmFlags,
      ...overrides,
    });
  }

  async isServing(): Promise<boolean> {
    const { client: port } = this.#ensemble.ports;
    const reply = await sendCommand({ host: this.#address, port, word: 'srvr', timeoutMs: 100 });
    return reply.kind === 'answer' && /^Mode: /m.test(reply.text);
  }

  async untilServing(timeoutMs = 60_000): Promise<void> {
    await this.waitFor('to serve', () => this.isServing(), timeoutMs);
  }
}

export class NamedServers {
  readonly directory: string;
  readonly home: string;
  readonly ports: Ports;
  readonly nameServer: NameServer;
  readonly servers: readonly NamedServer[];

  private constructor(directory: string, home: string, ports: Ports, nameServer: NameServer, count: number) {
    this.directory = directory;
    this.home = home;
    this.ports = ports;
    this.nameServer = nameServer;
    this.servers = Array.from({ length: count }, (_, index) => new NamedServer(index + 1, this));
  }

  /** Creates servers with IDs from 1, without starting them or publishing their DNS records. */
  static async create(release: string, count: number): Promise<NamedServers> {
    const [ports] = await freePorts(1);
    if (!ports) throw new Error('no ports');
    const directory = mkdtempSync(join(tmpdir(), 'zk-bootstrap-names-'));
    const home = await releaseHome(release, directory);
    return new NamedServers(directory, home, ports, await startNameServer(`${network}.1`), count);
  }

  server(id: number): NamedServer {
    const server = this.servers[id - 1];
    if (!server) throw new Error(`no server ${id}`);
    return server;
  }

  /** Publishes DNS records with the current addresses of the servers. */
  publish(...servers: readonly NamedServer[]): void {
    for (const { name, address } of servers) this.nameServer.set(name, { address });
  }

  async untilAllServe(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.untilServing()));
  }

  /** Waits until the DNS server has received `count` more queries for a name. */
  async untilQueried(name: string, count: number): Promise<void> {
    const countQueries = () => this.nameServer.queries.filter((query) => query.name === name).length;
    const before = countQueries();
    await until(`${count} queries for ${name}`, () => countQueries() >= before + count);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
    await this.nameServer[Symbol.asyncDispose]();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
