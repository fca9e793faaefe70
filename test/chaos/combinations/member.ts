// Runs one server of a row like a container: a restart keeps only the volume, and commands inherit the startup environment.
import assert from 'node:assert/strict';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hostInAddress } from '../../../src/zookeeper/address.ts';
import type { SessionServer } from '../../../src/zookeeper/client.ts';
import { sendCommand } from '../../../src/zookeeper/four-letter.ts';
import type { NamespacedServer } from '../../support/server/namespaced-servers.ts';
import { type Environment, queryTimeouts } from '../../support/server/server-process.ts';
import { writeFiles } from '../../support/tls/secrets.ts';
import {
  buildEnvironment,
  choosePorts,
  type Identity,
  type Placement,
  renderZooCfg,
} from './configuration.ts';

/** What a member reads from its deployment. */
interface Context extends Omit<Placement, 'self'> {
  readonly directory: string;
  readonly bin: string;
  readonly clientTls: SessionServer['tls'];
}

/** With gaps, the IDs are not in the order of the servers, and the fourth server has the lowest. */
const idsByOption = { 'from-one': [1, 2, 3, 4, 5], 'from-zero': [0, 1, 2, 3, 4], gaps: [4, 200, 7, 2, 31] };

export class Member implements Identity {
  readonly id: number;
  readonly host: string;
  readonly address: string;
  readonly isObserver: boolean;
  readonly dataDir: string;
  readonly dataLogDir: string;
  readonly server: NamespacedServer;
  readonly #deployment: Context;
  #environment: Environment = {};

  constructor(server: NamespacedServer, deployment: Context) {
    const { row } = deployment;
    this.server = server;
    this.#deployment = deployment;
    this.id = idsByOption[row.ids][server.id - 1] ?? server.id;
    this.address = ['aaaa', 'ipv6'].includes(row.address) ? server.ipv6Address : server.address;
    const host = row.address.startsWith('ip') ? hostInAddress(this.address) : server.host;
    this.host = row.hostCase === 'upper' ? host.toUpperCase() : host;
    this.isObserver = row.shape === 'observer' && server.id === 4;
    this.dataDir = join(server.directory, 'data');
    this.dataLogDir = row.directories === 'two' ? join(server.directory, 'log') : this.dataDir;
  }

  get endpoint(): SessionServer {
    const { row, clientTls } = this.#deployment;
    const { client, secure } = choosePorts(row);
    return row.tls === 'off'
      ? { host: this.address, port: client, tls: undefined }
      : { host: this.address, port: secure, tls: clientTls };
  }

  start(overrides: Environment = {}): void {
    const { row, members, secrets, pod, bin } = this.#deployment;
    const placement = { row, self: this, members, secrets, pod };
    const confDir = join(this.server.directory, 'conf');
    rmSync(confDir, { recursive: true, force: true });
    if (row.source === 'zoo-cfg') writeFiles(confDir, { 'zoo.cfg': renderZooCfg(placement) });
    appendFileSync(join(this.server.directory, 'earlier.log'), this.server.output);
    this.#environment = { ...buildEnvironment(placement), ...overrides };
    this.server.start(this.#environment, join(bin, 'zk-entrypoint'));
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.server.stop(signal);
    this.server.killMatching('');
  }

  async restart(): Promise<void> {
    await this.stop();
    this.start();
  }

  async loseVolume(): Promise<void> {
    await this.stop('SIGKILL');
    for (const directory of [this.dataDir, this.dataLogDir])
      rmSync(directory, { recursive: true, force: true });
  }

  /** Runs a command of the toolkit, checks its exit code, and returns its output. */
  async run(
    [command = '', ...args]: readonly string[],
    expectedExitCode = 0,
    variables: Environment = {},
  ): Promise<string> {
    const argv = [join(this.#deployment.bin, command), ...args];
    const { exitCode, stdout, stderr } = await this.server.exec(
      argv,
      { ...this.#environment, ...variables },
      180_000,
    );
    const transcript = `server ${this.id}$ ${command} ${args.join(' ')}: exit code ${exitCode}\n${stderr}\n${stdout}\n`;
    appendFileSync(join(this.#deployment.directory, 'commands.log'), transcript);
    assert.equal(exitCode, expectedExitCode, transcript);
    return `${stderr}\n${stdout}`;
  }

  async untilAlive(): Promise<void> {
    await this.run(['zk-ok', '--wait=60']);
  }

  /** Returns an empty string if the server does not answer. */
  async query(word: string): Promise<string> {
    const { row } = this.#deployment;
    // Polling over TLS would take most of the servers' CPU time.
    const endpoint =
      row.tls === 'only' ? this.endpoint : { host: this.address, port: choosePorts(row).client };
    const reply = await sendCommand({ ...endpoint, word, ...queryTimeouts });
    return reply.kind === 'answer' ? reply.text : '';
  }

  async isServing(): Promise<boolean> {
    return /^Mode: (?!read-only)/m.test(await this.query('srvr'));
  }
}
