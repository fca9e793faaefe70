// One server of a history: its disk, and its process, which runs with or without the toolkit.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DataFile, listDataFiles } from '../../../src/zookeeper/data/files.ts';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import { commandLine } from '../../support/process/processes.ts';
import { quickJvmFlags } from '../../support/process/quick-start.ts';
import type { NamespacedServer } from '../../support/server/namespaced-servers.ts';
import { type Environment, queryTimeouts } from '../../support/server/server-process.ts';
import type { Disk } from './disk.ts';
import type { Installation } from './installation.ts';

const tickMs = 200;
const limitTicks = 25;
const jvmFlags = `${quickJvmFlags} -XX:-UsePerfData`;

export interface MemberOptions extends Installation {
  readonly entrypoint: string;
  readonly environment: Environment;
  /** The mount points of all members' disks. */
  readonly volumes: readonly string[];
  readonly hasLogDirectory: boolean;
  readonly extraConfig: readonly string[];
}

export class Member {
  readonly server: NamespacedServer;
  readonly disk: Disk;
  readonly name: string;
  readonly dataDir: string;
  readonly dataLogDir: string;
  readonly #options: MemberOptions;
  readonly #confDir: string;
  readonly #sharedConfig: readonly string[];

  constructor(server: NamespacedServer, disk: Disk, options: MemberOptions) {
    this.server = server;
    this.disk = disk;
    this.name = `zk-${server.id - 1}`;
    this.dataDir = join(disk.path, 'data');
    this.dataLogDir = options.hasLogDirectory ? join(disk.path, 'log') : this.dataDir;
    this.#options = options;
    this.#confDir = join(server.directory, 'conf');
    this.#sharedConfig = ['preAllocSize=256', ...options.extraConfig];
  }

  get snapshots(): readonly DataFile[] {
    return listDataFiles(this.dataDir, 'snapshot');
  }

  get logs(): readonly DataFile[] {
    return listDataFiles(this.dataLogDir, 'log');
  }

  get hasStartedJvm(): boolean {
    return commandLine(this.server.pid)[0]?.endsWith('java') ?? false;
  }

  /** The IDs of the errors and the wait that keep the current startup from running ZooKeeper. */
  get refusals(): readonly string[] {
    if (this.hasStartedJvm) return [];
    const matches = this.server.output.matchAll(
      /^zk-entrypoint: (?:error\[([\w-]+)|\w+\[(waiting-for-peers))\]/gm,
    );
    return [...new Set(Array.from(matches, ([, error, wait]) => error ?? wait ?? ''))];
  }

  get hasError(): boolean {
    return this.refusals.some((id) => id !== 'waiting-for-peers');
  }

  /** True if a thread is running, or is waiting for a CPU or the disk. */
  get isBusy(): boolean {
    if (!this.server.isRunning) return false;
    const tasks = `/proc/${this.server.pid}/task`;
    try {
      return readdirSync(tasks).some((task) =>
        /\) [RD] /.test(readFileSync(`${tasks}/${task}/stat`, 'utf8')),
      );
    } catch {
      // A thread has just exited.
      return true;
    }
  }

  /** Returns undefined unless the server is serving. */
  async mode(): Promise<string | undefined> {
    if (!this.hasStartedJvm) return undefined;
    const reply = await sendCommand({
      host: this.server.address,
      port: 2181,
      word: 'srvr',
      ...queryTimeouts,
    });
    return reply.kind === 'answer' ? /^Mode: (\S+)/m.exec(reply.text)?.[1] : undefined;
  }

  serverLine(role: 'participant' | 'observer' = 'participant'): string {
    return `server.${this.server.id}=${this.server.host}:2888:3888:${role};2181`;
  }

  start(): void {
    const { home, entrypoint, environment, volumes } = this.#options;
    this.#replaceContainer();
    const settings = {
      ...environment,
      ZK_HOME: home,
      ZK_DATA_DIR: this.dataDir,
      ZK_DATA_LOG_DIR: this.dataLogDir,
      ZK_TICK_TIME: String(tickMs),
      ZK_INIT_LIMIT: String(limitTicks),
      ZK_SYNC_LIMIT: String(limitTicks),
      ZK_JVM_FLAGS: jvmFlags,
      ZK_LOG_LEVEL: 'WARN',
      ZK_EXTRA_CONFIG: this.#sharedConfig.join('\n'),
    };
    // Startup searches every mount for data, and a container does not see the other members' volumes.
    const script = 'umount --lazy --quiet "$@"; exec "$0"';
    const otherVolumes = volumes.filter((path) => path !== this.disk.path);
    this.server.start(settings, 'sh', ['-c', script, entrypoint, ...otherVolumes]);
  }

  /** @param config further lines of zoo.cfg; without server lines, the server is standalone */
  startPlain(
    config: readonly string[],
    { dataDir, dataLogDir }: Pick<Member, 'dataDir' | 'dataLogDir'> = this,
  ): void {
    const { home, archiveFlag } = this.#options;
    this.#replaceContainer();
    for (const directory of [this.#confDir, dataDir]) mkdirSync(directory, { recursive: true });
    if (!existsSync(join(dataDir, 'myid')))
      writeFileSync(join(dataDir, 'myid'), `${this.server.id}\n`, { flush: true });
    const lines = [
      `dataDir=${dataDir}`,
      `dataLogDir=${dataLogDir}`,
      'clientPort=2181',
      `tickTime=${tickMs}`,
      `initLimit=${limitTicks}`,
      `syncLimit=${limitTicks}`,
      'admin.enableServer=false',
      '4lw.commands.whitelist=*',
      ...this.#sharedConfig,
      ...config,
    ];
    writeFileSync(join(this.#confDir, 'zoo.cfg'), `${lines.join('\n')}\n`);
    writeFileSync(join(this.#confDir, 'logback.xml'), plainLogConfig);
    const environment = {
      ZOOCFGDIR: this.#confDir,
      ZOO_LOG_DIR: this.#confDir,
      JMXDISABLE: 'true',
      SERVER_JVMFLAGS: `-Xmx96m ${jvmFlags} ${archiveFlag}`,
    };
    this.server.start(environment, join(home, 'bin', 'zkServer.sh'), ['start-foreground']);
  }

  /** Ends the container, including the server's background commands. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.server.stop(signal);
    this.server.killMatching('');
  }

  #replaceContainer(): void {
    if (this.server.isRunning) throw new Error(`${this.name} is already running`);
    rmSync(this.#confDir, { recursive: true, force: true, maxRetries: 3 });
  }
}

const plainLogConfig = `<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %p %m%n</pattern></encoder></appender>
  <root level="WARN"><appender-ref ref="CONSOLE"/></root>
</configuration>
`;
