// Simulates pods on loopback. Each pod has a directory as its volume, and starts with or without the toolkit.
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ports } from '../../../src/tools/local/document.ts';
import { loopback } from '../../../src/tools/local/servers/ports.ts';
import { historyPath, markerPath } from '../../../src/volume/paths.ts';
import type { History } from '../../../src/volume/records/history.ts';
import { parseHistory } from '../../../src/volume/records/history-json.ts';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import { freePorts } from '../process/free-port.ts';
import { holdsThroughout, until } from '../process/poll.ts';
import { compileCache, quickJvmFlags } from '../process/quick-start.ts';
import { launcherPath } from '../process/run.ts';
import { linkCachedArchive } from './class-archives.ts';
import { findLocalZooKeeper } from './installed-zookeeper.ts';
import { releaseHome } from './release-home.ts';
import { type Environment, queryTimeouts, ServerProcess } from './server-process.ts';

export type { Environment };

export class Pod extends ServerProcess {
  readonly id: number;
  readonly directory: string;
  readonly ports: Ports;
  readonly address: string;
  readonly #home: string;
  readonly #environment: Environment;

  constructor(id: number, directory: string, ports: Ports, home: string, environment: Environment) {
    super(`zk-${id - 1}`, join(directory, 'server.log'));
    this.id = id;
    this.directory = directory;
    this.ports = ports;
    this.address = `${loopback}:${ports.client}`;
    this.#home = home;
    this.#environment = environment;
    mkdirSync(directory, { recursive: true });
  }

  get dataDir(): string {
    return join(this.directory, 'data');
  }

  get dataLogDir(): string {
    return join(this.directory, 'log');
  }

  get marker(): string | undefined {
    const path = markerPath(this.dataLogDir);
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  /** The origin recorded in the volume history, or undefined if there is no history. */
  get origin(): History['origin'] | undefined {
    const path = historyPath(this.dataDir);
    return existsSync(path) ? parseHistory(readFileSync(path, 'utf8'))?.origin : undefined;
  }

  /** Returns the pod's environment. An undefined override removes the variable. */
  environment(overrides: Environment = {}): Record<string, string> {
    const all = {
      PATH: process.env.PATH,
      JAVA_HOME: process.env.JAVA_HOME,
      ...compileCache,
      ZK_MY_ID: String(this.id),
      ZK_HOST_NAME: this.name,
      ZK_CLIENT_PORT: String(this.ports.client),
      ZK_CLIENT_PORT_ADDRESS: loopback,
      ZK_DATA_DIR: this.dataDir,
      ZK_DATA_LOG_DIR: this.dataLogDir,
      ZK_LOG_DIR: join(this.directory, 'logs'),
      ZK_CONF_DIR: join(this.directory, 'conf'),
      ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
      ZK_HOME: this.#home,
      ZK_HEAP_SIZE: '96m',
      ZK_JVM_FLAGS: quickJvmFlags,
      ...this.#environment,
      ...overrides,
    };
    return Object.fromEntries(
      Object.entries(all).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
    );
  }

  /** Starts zk-entrypoint, which replaces itself with the server. */
  start(overrides: Environment = {}, entrypoint = launcherPath('zk-entrypoint')): void {
    this.spawn(entrypoint, [], this.environment(overrides));
  }

  /** Starts zkServer.sh on the files that zk-gen-config has written. */
  startGenerated(): void {
    this.spawn(
      join(this.#home, 'bin', 'zkServer.sh'),
      ['start-foreground'],
      this.environment({ ZOOCFGDIR: join(this.directory, 'conf') }),
    );
  }

  /** Starts the server with a handwritten zoo.cfg and myid, and none of the toolkit's safety checks. */
  startWithoutToolkit(members: readonly Pod[]): void {
    const confDir = join(this.directory, 'old-conf');
    for (const directory of [confDir, this.dataDir, this.dataLogDir])
      mkdirSync(directory, { recursive: true });
    const lines = [
      `dataDir=${this.dataDir}`,
      `dataLogDir=${this.dataLogDir}`,
      `clientPort=${this.ports.client}`,
      `clientPortAddress=${loopback}`,
      'tickTime=2000',
      'initLimit=10',
      'syncLimit=5',
      'admin.enableServer=false',
      '4lw.commands.whitelist=ruok,srvr',
      ...(members.length < 2 ? [] : members.map((member) => `server.${member.id}=${member.peerAddress}`)),
    ];
    writeFileSync(join(confDir, 'zoo.cfg'), `${lines.join('\n')}\n`);
    writeFileSync(join(confDir, 'logback.xml'), '<configuration><root level="OFF"/></configuration>\n');
    writeFileSync(join(this.dataDir, 'myid'), `${this.id}\n`);
    this.spawn(join(this.#home, 'bin', 'zkServer.sh'), ['start-foreground'], {
      PATH: process.env.PATH,
      JAVA_HOME: process.env.JAVA_HOME,
      ZOOCFGDIR: confDir,
      ZOO_LOG_DIR: confDir,
      JMXDISABLE: 'true',
      SERVER_JVMFLAGS: `-Xmx96m ${quickJvmFlags}`,
    });
  }

  get peerAddress(): string {
    return `${loopback}:${this.ports.server}:${this.ports.election}`;
  }

  /** Sends a signal, waits up to a minute for the pod to exit, and returns its exit code. */
  override async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number> {
    this.signal(signal);
    return this.untilExited();
  }

  /** Creates the marker file, as an operator would by hand. */
  createMarker(): void {
    writeFileSync(markerPath(this.dataLogDir), '');
  }

  /** Renames the version-2 directories, and leaves the volume history in place. */
  moveDataAside(): void {
    for (const directory of [this.dataDir, this.dataLogDir])
      renameSync(join(directory, 'version-2'), join(directory, `version-2-aside-${Date.now()}`));
  }

  loseVolume(): void {
    for (const directory of [this.dataDir, this.dataLogDir])
      rmSync(directory, { recursive: true, force: true });
  }

  /** Copies the data and log directories, as a disk snapshot does. */
  copyVolumeTo(snapshot: string): void {
    copyVolume(this.directory, snapshot);
  }

  replaceVolumeWith(snapshot: string): void {
    this.loseVolume();
    copyVolume(snapshot, this.directory);
  }

  /** Returns the server mode, or undefined if the server is not serving. */
  async mode(): Promise<string | undefined> {
    const text = await this.query('srvr');
    return text === undefined ? undefined : /^Mode: (\S+)$/m.exec(text)?.[1];
  }

  /** Sends a 4lw command, and returns the reply or undefined. */
  async query(word: string): Promise<string | undefined> {
    const reply = await sendCommand({ host: loopback, port: this.ports.client, word, ...queryTimeouts });
    return reply.kind === 'answer' ? reply.text : undefined;
  }

  /** Waits until the server is serving, and returns its mode. */
  untilServing(timeoutMs?: number): Promise<string> {
    const check = () => {
      this.assertRunning();
      return this.mode();
    };
    return this.waitFor('to serve', check, timeoutMs);
  }

  async untilAlive(): Promise<void> {
    await this.waitFor('to answer ruok', async () => {
      this.assertRunning();
      return (await this.query('ruok')) === 'imok';
    });
  }

  /** Waits for output, and fails immediately if the pod exits without printing it. */
  override async untilPrinted(pattern: string | RegExp): Promise<void> {
    await this.waitFor(`to print ${pattern}`, () => {
      if (this.hasPrinted(pattern)) return true;
      this.assertRunning();
      return false;
    });
  }

  protected override spawn(file: string, args: readonly string[], env: Environment): void {
    if (this.isRunning) throw new Error(`${this.name} is already running`);
    super.spawn(file, args, env);
  }
}

function copyVolume(from: string, to: string): void {
  for (const name of ['data', 'log'])
    cpSync(join(from, name), join(to, name), { recursive: true, preserveTimestamps: true });
}

/** A group of pods. Disposing of it kills the pods and removes their volumes. */
export class Pods {
  readonly directory: string;
  readonly all: readonly Pod[];

  private constructor(directory: string, all: readonly Pod[]) {
    this.directory = directory;
    this.all = all;
  }

  /**
   * Creates pods with IDs from 1, without starting them.
   * @param release the ZooKeeper release, which defaults to the installed release
   */
  static async create(count: number, environment: Environment = {}, release?: string): Promise<Pods> {
    const directory = mkdtempSync(join(realpathSync(tmpdir()), 'zk-bootstrap-pods-'));
    const home = release ? await releaseHome(release, directory) : findLocalZooKeeper(process.env, directory);
    linkCachedArchive(home);
    const ports = await freePorts(count);
    const allIds = Array.from({ length: count }, (_, index) => index + 1);
    const all: Pod[] = [];
    const pods = new Pods(directory, all);
    for (const [index, podPorts] of ports.entries()) {
      // A getter, because the list can be built only after all pods exist.
      const settings = {
        get ZK_SERVERS() {
          return pods.serverList(...allIds);
        },
        ...environment,
      };
      all.push(new Pod(index + 1, join(directory, `zk-${index}`), podPorts, home, settings));
    }
    return pods;
  }

  pod(id: number): Pod {
    const pod = this.all[id - 1];
    if (!pod) throw new Error(`no pod ${id}`);
    return pod;
  }

  pods(...ids: readonly number[]): readonly Pod[] {
    return ids.map((id) => this.pod(id));
  }

  /** Returns the ZK_SERVERS value for these server IDs. */
  serverList(...ids: readonly number[]): string {
    return this.pods(...ids)
      .map(({ id, peerAddress, ports }) => `server.${id}=${peerAddress};${ports.client}`)
      .join(' ');
  }

  async untilAllServe(...ids: readonly number[]): Promise<readonly string[]> {
    const pods = ids.length > 0 ? this.pods(...ids) : this.all;
    const untilEachServes = () => Promise.all(pods.map((pod) => pod.untilServing()));
    try {
      await untilEachServes();
      // A pod may have replied before an election that a later pod needed, so query all of them again.
      return await untilEachServes();
    } catch (cause) {
      // Report the output of every pod, because the cause is often in a peer.
      throw new Error(pods.map(({ name, output }) => `${name}:\n${output}`).join('\n'), { cause });
    }
  }

  /**
   * Waits until every pod reports all pods as voters. After a recovery or restore with dynamic membership, the source is the
   * only voter at first, and the other pods serve before they are added.
   */
  async untilAllVote(): Promise<void> {
    const countVoters = async (pod: Pod) => (await pod.query('conf'))?.match(/:participant/g)?.length;
    await until('all members to vote', async () =>
      (await Promise.all(this.all.map(countVoters))).every((count) => count === this.all.length),
    );
  }

  async killAll(): Promise<void> {
    await Promise.all(this.all.filter((pod) => pod.isRunning).map((pod) => pod.kill()));
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.all.filter((pod) => pod.isRunning).map((pod) => pod.stop()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.killAll();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Checks that none of the pods serves for four seconds, which is longer than an election takes. */
export async function expectNotServing(...pods: readonly Pod[]): Promise<void> {
  await holdsThroughout(
    async () => (await Promise.all(pods.map((pod) => pod.mode()))).every((mode) => mode === undefined),
    () => `${pods.map(({ name }) => name).join(' and ')} not to serve`,
    4_000,
  );
}
