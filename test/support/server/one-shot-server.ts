// Starts ZooKeeper servers through the built zk-entrypoint, each in its own temporary directory on free loopback ports.
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ports } from '../../../src/tools/local/document.ts';
import { loopback } from '../../../src/tools/local/servers/ports.ts';
import { freePorts } from '../process/free-port.ts';
import { quickJvmFlags } from '../process/quick-start.ts';
import { launcherPath, run, temporaryDirectory } from '../process/run.ts';
import { findLocalZooKeeper } from './installed-zookeeper.ts';
import { type Environment, ServerProcess } from './server-process.ts';

/** A server that starts on construction. Disposing of it kills the process and removes its directory. */
export class OneShotServer extends ServerProcess {
  readonly port: number;
  /** Contains the configuration, the data and the logs. */
  readonly directory: string;

  constructor(overrides: Environment) {
    const directory = temporaryDirectory().path;
    super(`the server on port ${overrides.ZK_CLIENT_PORT}`, join(directory, 'server.log'));
    this.port = Number(overrides.ZK_CLIENT_PORT);
    this.directory = directory;
    // The server may run as another user.
    chmodSync(directory, 0o755);
    this.spawn(launcherPath('zk-entrypoint'), [], {
      ...serverEnvironment(directory),
      // A test that provides a fake installation must run without a real one.
      ZK_HOME: overrides.ZK_HOME ?? findLocalZooKeeper(process.env, directory),
      ZK_HEAP_SIZE: '64m',
      ZK_JVM_FLAGS: quickJvmFlags,
      JMXDISABLE: 'true',
      ...overrides,
    });
  }

  /** Waits until `zk-ok --ready` succeeds. */
  async untilReady(): Promise<void> {
    const args = ['--ready', '--timeout', '1000', String(this.port)];
    await this.waitFor('to serve', async () => (await run('zk-ok', args)).status === 0);
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Returns the environment of a standalone server that keeps all of its files in one directory. */
export function serverEnvironment(directory: string): Record<string, string> {
  return {
    PATH: process.env.PATH ?? '',
    ...(process.env.JAVA_HOME ? { JAVA_HOME: process.env.JAVA_HOME } : {}),
    ZK_REPLICAS: '1',
    ZK_HOST_NAME: 'zk-0',
    ZK_CLIENT_PORT_ADDRESS: loopback,
    ZK_CONF_DIR: join(directory, 'conf'),
    ZK_DATA_DIR: join(directory, 'data'),
    ZK_DATA_LOG_DIR: join(directory, 'log'),
    ZK_LOG_DIR: join(directory, 'logs'),
    ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
  };
}

/** Starts a small standalone server. */
export async function startServer(overrides: Environment = {}): Promise<OneShotServer> {
  const [ports] = await freePorts(1);
  return new OneShotServer({ ZK_CLIENT_PORT: String(ports?.client), ...overrides });
}

/** Returns a function that starts the ensemble member at an index. */
export function memberStarter(ensemble: readonly Ports[], overrides: Environment = {}) {
  const members = ensemble
    .map(({ client, server, election }) => `${loopback}:${server}:${election};${client}`)
    .join(' ');
  return async (index: number): Promise<OneShotServer> =>
    new OneShotServer({
      ZK_REPLICAS: undefined,
      ZK_SERVERS: members,
      ZK_MY_ID: String(index + 1),
      ZK_CLIENT_PORT: String(ensemble[index]?.client),
      ...overrides,
    });
}

/** Creates a fake ZooKeeper 3.9.4 installation whose zkServer.sh is the specified script. */
export function createFakeHome(directory: string, zkServer: string): string {
  const home = join(directory, 'zookeeper');
  mkdirSync(join(home, 'bin'), { recursive: true });
  mkdirSync(join(home, 'lib'));
  writeFileSync(join(home, 'lib', 'zookeeper-3.9.4.jar'), 'no jar');
  writeFileSync(join(home, 'bin', 'zkServer.sh'), zkServer, { mode: 0o755 });
  return home;
}
