// Runs an ensemble in containers and times server startup. Each startup uses a new container on the same volume, as a
// pod does. The container waits in gate.sh until the clock starts, so Docker's overhead is not measured.
import { chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { sendCommand } from '../src/zookeeper/four-letter.ts';
import { cachePath } from '../test/support/cache.ts';
import {
  type Container,
  createNetwork,
  type Network,
  startContainer,
} from '../test/support/container/containers.ts';
import { until } from '../test/support/process/poll.ts';

const entrypoints = {
  toolkit: 'zk-entrypoint',
  plain: '/bench/plain-start.sh',
  official: '/bench/official-start.sh',
} as const;
export type Launcher = keyof typeof entrypoints;

type Settings = Readonly<Record<string, string>>;

export interface StartupCost {
  /** The time until all started servers are serving. */
  readonly wallMs: number;
  /** The CPU time that all processes in their containers used during that period. */
  readonly cpuMs: number;
  /** The CPU time that the entrypoints used before executing zkServer.sh. */
  readonly entrypointCpuMs: number;
}

interface Server {
  readonly container: Container;
  readonly host: string;
  readonly pid: number;
  readonly gate: string;
}

export const serverUid = 1000;
/** Docker is still busy for a moment after it reports that a container is running. */
const settleMs = 200;
const pollIntervalMs = 10;
const startTimeoutMs = 300_000;

export class Ensemble {
  readonly ordinals: readonly number[];
  readonly image: string;
  readonly #network: Network;
  readonly #settings: Settings;
  readonly #cpus: number | undefined;
  readonly #directory: string;
  readonly #servers = new Map<number, Server>();

  /** @param cpus the CPU limit of each server */
  static async create(
    image: string,
    size: number,
    settings: Settings = {},
    cpus?: number,
  ): Promise<Ensemble> {
    return new Ensemble(image, await createNetwork(), size, settings, cpus);
  }

  private constructor(image: string, network: Network, size: number, settings: Settings, cpus?: number) {
    this.ordinals = Array.from({ length: size }, (_, ordinal) => ordinal);
    this.image = image;
    this.#network = network;
    this.#cpus = cpus;
    this.#settings = {
      ZK_REPLICAS: String(size),
      // A purge would change the volume between rounds.
      ZK_PURGE_INTERVAL: '0',
      ...settings,
    };
    // The volumes must share a file system with the cached data, because its files are hard-linked.
    mkdirSync(cachePath('bench'), { recursive: true });
    this.#directory = mkdtempSync(cachePath('bench', 'ensemble-'));
    for (const ordinal of this.ordinals) createServerDirectory(this.volume(ordinal));
    // Without an upstream server, Docker's DNS takes 20 s to fail a lookup for a stopped container.
    writeFileSync(join(this.#directory, 'nsswitch.conf'), 'hosts: files\n');
    writeFileSync(join(this.#directory, 'hosts'), '');
  }

  volume(ordinal: number): string {
    return join(this.#directory, `zk-${ordinal}`);
  }

  server(ordinal: number): Server {
    const server = this.#servers.get(ordinal);
    if (!server) throw new Error(`zk-${ordinal} is not running`);
    return server;
  }

  get hosts(): readonly string[] {
    return this.ordinals.map((ordinal) => this.server(ordinal).host);
  }

  get pids(): readonly number[] {
    return this.ordinals.map((ordinal) => this.server(ordinal).pid);
  }

  /** The CPU time that the running containers have used. */
  get cpuMs(): number {
    return [...this.#servers.values()].reduce((total, server) => total + containerCpuMs(server), 0);
  }

  /** Starts the servers simultaneously and waits until they are serving. */
  async start(launcher: Launcher, ordinals = this.ordinals, settings: Settings = {}): Promise<StartupCost> {
    const servers = await Promise.all(ordinals.map((ordinal) => this.#create(launcher, ordinal, settings)));
    await pause(settleMs);
    const sum = (measure: (server: Server) => number) =>
      servers.reduce((total, server) => total + measure(server), 0);
    const cpuBefore = sum(containerCpuMs);
    const startedAt = performance.now();
    await Promise.all(servers.map(({ gate }) => writeFile(gate, '')));
    await Promise.all(servers.map(untilServing));
    return {
      wallMs: performance.now() - startedAt,
      cpuMs: sum(containerCpuMs) - cpuBefore,
      entrypointCpuMs: sum(({ gate }) => shellCpuMs(`${gate}.hand-over`) - shellCpuMs(`${gate}.waiting`)),
    };
  }

  /** Kills these servers and removes their containers. */
  async remove(ordinals = this.ordinals): Promise<void> {
    await Promise.all(
      ordinals.map((ordinal) => this.#servers.get(ordinal)?.container[Symbol.asyncDispose]()),
    );
    for (const ordinal of ordinals) this.#servers.delete(ordinal);
    this.#publishNames();
  }

  async leader(): Promise<number> {
    return until('a leader', async () => {
      const modes = await Promise.all(this.hosts.map(queryMode));
      return this.ordinals.find((ordinal) => modes[ordinal] === 'leader');
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.remove();
    await this.#network[Symbol.asyncDispose]();
    rmSync(this.#directory, { recursive: true });
  }

  /** Overwrites the file in place, because running servers read it. */
  #publishNames(): void {
    const lines = [...this.#servers].map(([ordinal, { host }]) => `${host} zk-${ordinal}\n`);
    const text = `127.0.0.1 localhost\n${lines.join('')}`.padEnd(200);
    writeFileSync(join(this.#directory, 'hosts'), text, { flag: 'r+' });
  }

  async #create(launcher: Launcher, ordinal: number, settings: Settings): Promise<Server> {
    const gateDir = createServerDirectory(mkdtempSync(join(this.#directory, 'gate-')));
    const gate = join(gateDir, 'pipe');
    await execa('mkfifo', [gate]);
    const container = await startContainer({
      image: this.image,
      network: this.#network,
      hostname: `zk-${ordinal}`,
      user: `${serverUid}:${serverUid}`,
      env: { ...this.#settings, ...settings },
      volumes: [
        `${this.volume(ordinal)}:/var/lib/zookeeper`,
        `${gateDir}:/gate`,
        ...['hosts', 'nsswitch.conf'].map((name) => `${this.#directory}/${name}:/etc/${name}:ro`),
        `${import.meta.dirname}:/bench:ro`,
      ],
      ...(this.#cpus && { cpus: this.#cpus }),
      flags: ['--no-healthcheck'],
      entrypoint: '/bench/gate.sh',
      command: ['/gate/pipe', entrypoints[launcher]],
    });
    const { Pid: pid, addresses } = await container.inspect();
    const server = { container, host: addresses[this.#network.name] ?? '', pid, gate };
    this.#servers.set(ordinal, server);
    this.#publishNames();
    await until('the container at its gate', () => existsSync(`${gate}.waiting`));
    return server;
  }
}

/** Creates a directory that servers can write to. */
export function createServerDirectory(path: string): string {
  mkdirSync(path, { recursive: true });
  chownSync(path, serverUid, serverUid);
  return path;
}

/** Polls from outside the container, because a probe inside it would slow the startup. */
async function untilServing({ container, host, pid }: Server): Promise<void> {
  const deadline = Date.now() + startTimeoutMs;
  while ((await queryMode(host)) === undefined) {
    if (Date.now() > deadline || !existsSync(`/proc/${pid}`))
      throw new Error(`the server did not start:\n${await container.logs()}`);
    await pause(pollIntervalMs);
  }
}

async function queryMode(host: string): Promise<string | undefined> {
  // A starting server may never reply.
  const reply = await sendCommand({ host, port: 2181, word: 'srvr', timeoutMs: 100 });
  return reply.kind === 'answer' ? /^Mode: (\w+)/m.exec(reply.text)?.[1] : undefined;
}

/** Reads the container's CPU time from its cgroup (v1 or v2). */
function containerCpuMs({ pid }: Server): number {
  const cgroup = `/proc/${pid}/root/sys/fs/cgroup`;
  return existsSync(`${cgroup}/cpuacct`)
    ? Number(readFileSync(`${cgroup}/cpuacct/cpuacct.usage`, 'utf8')) / 1e6
    : Number(/^usage_usec (\d+)/.exec(readFileSync(`${cgroup}/cpu.stat`, 'utf8'))?.[1]) / 1e3;
}

/** Sums the output of bash's `times`: the user and system time of the process and its children. */
function shellCpuMs(file: string): number {
  const times = [...readFileSync(file, 'utf8').matchAll(/(\d+)m([\d.]+)s/g)];
  return times.reduce(
    (sum, [, minutes, seconds]) => sum + (60 * Number(minutes) + Number(seconds)) * 1000,
    0,
  );
}
