// Runs servers in separate network namespaces, as pods are. Each has its own address and loopback interface, and a
// bridge connects them to each peer and to the test process. Requires root.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { compileCache, quickJvmFlags } from '../process/quick-start.ts';
import { launcherPath } from '../process/run.ts';
import { linkCachedArchive } from './class-archives.ts';
import { type NameServer, startNameServer } from './name-server.ts';
import { releaseHome } from './release-home.ts';
import { type Environment, ServerProcess } from './server-process.ts';

const domain = 'zk-headless.test.svc.cluster.local';
/** A subnet derived from the PID, so that concurrent test processes do not collide. */
const network = `10.${100 + (process.pid % 100)}.${Math.floor(process.pid / 100) % 256}`;
const ipv6Network = `fd7a:6b00:${(process.pid % 0x10000).toString(16)}:`;
const prefix = `zk${process.pid.toString(36)}`;

const probeIntervalMs = 200;

let ensembleCount = 0;

function ip(...args: readonly string[]): void {
  execFileSync('ip', [...args], { stdio: ['ignore', 'ignore', 'pipe'] });
}

/** Returns the space-separated command line, or an empty string if the process has exited. */
function readCommandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}

function killIfRunning(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

export class NamespacedServer extends ServerProcess {
  readonly id: number;
  readonly host: string;
  /** Changed by `moveTo`. */
  address: string;
  /** Assigned by `enableIpv6`. */
  readonly ipv6Address: string;
  readonly directory: string;
  /** The server's /dev/shm. Emptying it makes the next start that of a new pod, instead of a new container. */
  readonly sharedMemory: string;
  readonly #namespace: string;
  readonly #ensemble: NamespacedServers;

  constructor(id: number, ensemble: NamespacedServers) {
    const directory = join(ensemble.directory, `zk-${id - 1}`);
    super(`zk-${id - 1}.${domain}`, join(directory, 'server.log'));
    this.id = id;
    this.host = this.name;
    this.address = `${network}.${10 + id}`;
    this.ipv6Address = `${ipv6Network}:a${id}`;
    this.directory = directory;
    this.#namespace = `${ensemble.name}${id}`;
    this.#ensemble = ensemble;
    this.sharedMemory = join(ensemble.directory, `shm-${id}`);
    for (const path of [this.directory, this.sharedMemory]) mkdirSync(path, { recursive: true });
    ip('netns', 'add', this.#namespace);
    ip('-n', this.#namespace, 'link', 'set', 'lo', 'up');
    const bridgePort = `${ensemble.name}p${id}`;
    const peer = ['peer', 'name', bridgePort, 'netns', ensemble.name];
    ip('link', 'add', 'eth0', 'netns', this.#namespace, 'type', 'veth', ...peer);
    ip('-n', ensemble.name, 'link', 'set', bridgePort, 'master', 'bridge', 'up');
    ip('-n', this.#namespace, 'addr', 'add', `${this.address}/24`, 'dev', 'eth0');
    ip('-n', this.#namespace, 'link', 'set', 'eth0', 'up');
  }

  environment(overrides: Environment = {}): NodeJS.ProcessEnv {
    const { home, servers } = this.#ensemble;
    return {
      PATH: process.env.PATH,
      JAVA_HOME: process.env.JAVA_HOME,
      ...compileCache,
      ZK_HOME: home,
      ZK_REPLICAS: String(servers.length),
      ZK_HOST_NAME: this.host,
      ZK_DATA_DIR: join(this.directory, 'data'),
      ZK_DATA_LOG_DIR: join(this.directory, 'log'),
      ZK_LOG_DIR: join(this.directory, 'logs'),
      ZK_CONF_DIR: join(this.directory, 'conf'),
      ZK_USER: '0:0',
      ZK_TICK_TIME: '1000',
      ZK_HEAP_SIZE: '96m',
      ZK_JVM_FLAGS: quickJvmFlags,
      ...overrides,
    };
  }

  start(
    overrides: Environment = {},
    entrypoint = launcherPath('zk-entrypoint'),
    flags: readonly string[] = [],
  ): void {
    this.#start([entrypoint, ...flags], this.environment(overrides));
  }

  /** Starts ZooKeeper without the toolkit, using the zoo.cfg in `confDir`. */
  startPlain(confDir: string): void {
    const { home } = this.#ensemble;
    this.#start([join(home, 'bin', 'zkServer.sh'), 'start-foreground'], {
      PATH: process.env.PATH,
      JAVA_HOME: process.env.JAVA_HOME,
      ZOOCFGDIR: confDir,
      ZOO_LOG_DIR: confDir,
      JMXDISABLE: 'true',
      SERVER_JVMFLAGS: `-Xmx96m ${quickJvmFlags}`,
    });
  }

  #start(command: readonly string[], env: NodeJS.ProcessEnv): void {
    this.spawn('ip', this.#namespaceArgs(command), env);
  }

  /** Returns the `ip` arguments that run a command in the namespace. Each step uses exec, so the PID is preserved. */
  #namespaceArgs(command: readonly string[]): string[] {
    const { hostsFile, resolvFile, serviceAccount = '' } = this.#ensemble;
    const mount = `mount --bind "$1" /etc/hosts && mount --bind "$2" /etc/resolv.conf && mount --bind "$4" /dev/shm || exit
      if [ "$3" ]; then
        mount -t tmpfs none /run && mkdir -p /run/secrets/kubernetes.io &&
          cp -r "$3" /run/secrets/kubernetes.io/serviceaccount || exit
      fi
      shift 4
      exec "$@"`;
    const files = [hostsFile, resolvFile, serviceAccount, this.sharedMemory];
    return ['netns', 'exec', this.#namespace, 'sh', '-c', mount, 'sh', ...files, ...command];
  }

  /** Runs a command in the server's namespace, like `kubectl exec`. */
  async exec(command: readonly string[], overrides: Environment = {}, timeoutMs = 60_000) {
    return execa('ip', this.#namespaceArgs(command), {
      env: this.environment(overrides),
      extendEnv: false,
      reject: false,
      stdin: 'ignore',
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    });
  }

  /** Replaces the server's address, as a new pod's would be. DNS is not updated. */
  moveTo(lastOctet: number): void {
    ip('-n', this.#namespace, 'addr', 'del', `${this.address}/24`, 'dev', 'eth0');
    this.address = `${network}.${lastOctet}`;
    ip('-n', this.#namespace, 'addr', 'add', `${this.address}/24`, 'dev', 'eth0');
  }

  /** Creates a one-way partition: this server still receives packets from the peer, but cannot reach it. */
  dropPacketsTo(peer: NamespacedServer): void {
    const unusedMac = '02:00:00:00:00:01';
    const args = ['neigh', 'replace', peer.address, 'lladdr', unusedMac, 'dev', 'eth0', 'nud', 'permanent'];
    ip('-n', this.#namespace, ...args);
  }

  reconnect(peer: NamespacedServer): void {
    ip('-n', this.#namespace, 'neigh', 'del', peer.address, 'dev', 'eth0');
  }

  /** Drops incoming packets with a probability between 0 and 1. */
  setPacketLoss(probability: number): void {
    const drop = ['-m', 'statistic', '--mode', 'random', '--probability', String(probability), '-j', 'DROP'];
    this.#iptables('-F', 'INPUT');
    if (probability > 0) this.#iptables('-A', 'INPUT', '-i', 'eth0', ...drop);
  }

  #iptables(...args: readonly string[]): void {
    ip('netns', 'exec', this.#namespace, 'iptables', ...args);
  }

  /** Kills the processes in the namespace whose command line contains the text, and returns their number. */
  killMatching(text: string): number {
    const matching = this.findProcesses(text);
    for (const pid of matching) killIfRunning(pid);
    return matching.length;
  }

  /** Returns the PIDs of this server's processes whose command line contains `text`. */
  findProcesses(text: string): readonly number[] {
    const pids = execFileSync('ip', ['netns', 'pids', this.#namespace], { encoding: 'utf8' });
    return pids
      .split('\n')
      .filter((pid) => pid !== '' && readCommandLine(pid).includes(text))
      .map(Number);
  }

  async isReady(): Promise<boolean> {
    return (await this.exec([launcherPath('zk-ok'), '--ready'])).exitCode === 0;
  }

  async untilReady(timeoutMs = 90_000): Promise<void> {
    const check = async () => {
      this.assertRunning();
      if (await this.isReady()) return true;
      // Each probe is a new process that competes with the starting server for CPU time.
      await pause(probeIntervalMs);
      return false;
    };
    await this.waitFor('to be ready', check, timeoutMs);
  }
}

export class NamespacedServers {
  readonly name: string;
  readonly directory: string;
  readonly home: string;
  readonly hostsFile: string;
  readonly resolvFile: string;
  readonly servers: readonly NamespacedServer[];
  /** A directory to mount as the Kubernetes service account of each server. */
  serviceAccount: string | undefined;

  private constructor(directory: string, home: string, size: number) {
    ensembleCount += 1;
    this.name = `${prefix}n${ensembleCount}`;
    this.directory = directory;
    this.home = home;
    this.hostsFile = join(directory, 'hosts');
    this.resolvFile = join(directory, 'resolv.conf');
    writeFileSync(this.resolvFile, '');
    ip('netns', 'add', this.name);
    ip('-n', this.name, 'link', 'add', 'bridge', 'type', 'bridge');
    ip('-n', this.name, 'link', 'set', 'bridge', 'up');
    ip('link', 'add', `${this.name}h`, 'type', 'veth', 'peer', 'name', 'host', 'netns', this.name);
    ip('-n', this.name, 'link', 'set', 'host', 'master', 'bridge', 'up');
    ip('addr', 'add', `${network}.1/24`, 'dev', `${this.name}h`);
    ip('link', 'set', `${this.name}h`, 'up');
    this.servers = Array.from({ length: size }, (_, index) => new NamespacedServer(index + 1, this));
    this.publish();
  }

  static async create(release: string, size = 3): Promise<NamespacedServers> {
    const directory = mkdtempSync(join(tmpdir(), 'zk-bootstrap-namespaces-'));
    const home = await releaseHome(release, directory);
    linkCachedArchive(home);
    return new NamespacedServers(directory, home, size);
  }

  /** The address at which the servers can reach the test process. */
  get gateway(): string {
    return `${network}.1`;
  }

  enableIpv6(): void {
    ip('addr', 'add', `${ipv6Network}:1/64`, 'dev', `${this.name}h`, 'nodad');
    for (const { id, ipv6Address } of this.servers)
      ip('-n', `${this.name}${id}`, 'addr', 'add', `${ipv6Address}/64`, 'dev', 'eth0', 'nodad');
  }

  /** Writes the shared hosts file. An alias precedes the host name, so reverse lookups return the alias. */
  publish(aliases: Readonly<Record<string, string>> = {}): void {
    const lines = this.servers.map(({ address, host }) =>
      [address, aliases[host], host].filter((field) => field !== undefined).join(' '),
    );
    writeFileSync(this.hostsFile, `127.0.0.1 localhost\n${lines.map((line) => `${line}\n`).join('')}`);
  }

  /** Replaces the hosts file with a DNS server that has forward and reverse records for every server. */
  async startNameServer(): Promise<NameServer> {
    const nameServer = await startNameServer(`${network}.1`);
    writeFileSync(this.resolvFile, `nameserver ${nameServer.address}\noptions timeout:2 attempts:1\n`);
    writeFileSync(this.hostsFile, '127.0.0.1 localhost\n');
    for (const { host, address } of this.servers) {
      nameServer.set(host, { address });
      nameServer.setReverse(address, { name: host });
    }
    return nameServer;
  }

  server(id: number): NamespacedServer {
    const server = this.servers[id - 1];
    if (!server) throw new Error(`no server ${id}`);
    return server;
  }

  async untilAllReady(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.untilReady()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
    ip('link', 'del', `${this.name}h`);
    for (const { id } of this.servers) ip('netns', 'del', `${this.name}${id}`);
    ip('netns', 'del', this.name);
    rmSync(this.directory, { recursive: true, force: true });
  }
}
