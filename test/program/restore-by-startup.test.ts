// Tests that the zk-restore that startup runs uses that startup's directories, whatever an earlier startup has left in the
// configuration directory.
import { describe, expect, it } from 'vitest';
import { buildRestoreEnvironment } from '../../src/server/restore-environment.ts';
import type { DataDirs } from '../../src/volume/volume.ts';
import { bitnamiDirs, Deployment, defaultDirs, officialDirs } from '../support/fixes/deployment.ts';

const confDir = '/opt/zookeeper/conf';
const customDirs = { dataDir: '/zk/snapshots', dataLogDir: '/zk/transactions' };
const flagsOf = ({ dataDir, dataLogDir }: DataDirs) => `--data-dir=${dataDir} --data-log-dir=${dataLogDir}`;

/** Each function configures the server, and returns the directories that it must use. */
const configurations: Record<string, (server: Deployment) => DataDirs> = {
  'the defaults': (server) => {
    server.environment.ZK_REPLICAS = '1';
    return defaultDirs;
  },
  "its own variables that resemble startup's": (server) => {
    Object.assign(server.environment, {
      ZK_REPLICAS: '1',
      STARTUP_DATA_DIR: '/tmp/a',
      STARTUP_LOG_DIR: '/tmp/b',
    });
    return defaultDirs;
  },
  flags: (server) => {
    server.startCommand = `zk-entrypoint --replicas=1 ${flagsOf(customDirs)}`;
    return customDirs;
  },
  'ZK_ variables': (server) => {
    const { dataDir, dataLogDir } = customDirs;
    Object.assign(server.environment, {
      ZK_REPLICAS: '1',
      ZK_DATA_DIR: dataDir,
      ZK_DATA_LOG_DIR: dataLogDir,
    });
    return customDirs;
  },
  "the official image's variables": (server) => {
    server.environment.ZOO_MY_ID = '1';
    return officialDirs;
  },
  "Bitnami's variables": (server) => {
    server.environment.ALLOW_ANONYMOUS_LOGIN = 'yes';
    return bitnamiDirs;
  },
  "Confluent's variables": (server) => {
    server.environment.ZOOKEEPER_CLIENT_PORT = '2181';
    return defaultDirs;
  },
  'a user-supplied zoo.cfg': (server) => {
    const { dataDir, dataLogDir } = customDirs;
    server.write(`${confDir}/zoo.cfg`, `clientPort=2181\ndataDir=${dataDir}\ndataLogDir=${dataLogDir}\n`);
    return customDirs;
  },
};

/** The earlier server leaves its zoo.cfg and its saved ZK_REPLICAS, which would turn off the detection of another image. */
async function createAfterEarlierServer(): Promise<Deployment> {
  const server = new Deployment();
  server.mount(confDir);
  server.environment.ZK_CONF_DIR = confDir;
  server.startCommand = 'ZK_REPLICAS=1 zk-entrypoint --data-dir=/old --data-log-dir=/old';
  await server.startAndWrite();
  server.startCommand = 'zk-entrypoint';
  return server;
}

async function expectBackupServed(server: Deployment, { dataDir }: DataDirs): Promise<void> {
  const { status, stdout, stderr } = await server.start();
  expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: expect.stringContaining('"/last"') });
  expect(server.read(`${confDir}/zoo.cfg`)).toContain(`dataDir=${dataDir}\n`);
}

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0).each(Object.entries(configurations))(
  'a server with %s',
  (_name, configure) => {
    it('finishes a pending restore', async () => {
      using server = await createAfterEarlierServer();
      const dirs = configure(server);
      server.mount(dirs.dataDir, dirs.dataLogDir);
      // Holding the volume lock keeps the restore pending.
      await server.succeed(
        `flock ${dirs.dataDir}/zk-bootstrap.lock zk-restore ${flagsOf(dirs)} ${server.addBackup()}`,
      );
      await expectBackupServed(server, dirs);
    });

    it('restores ZK_RESTORE_FROM', async () => {
      using server = await createAfterEarlierServer();
      const dirs = configure(server);
      server.mount(dirs.dataDir, dirs.dataLogDir);
      server.addBackup();
      server.environment.ZK_RESTORE_FROM = "/backups/last night's.tar";
      await expectBackupServed(server, dirs);
    });
  },
);

it.runIf(process.getuid?.() === 0)(
  'restores ZK_RESTORE_FROM to a directory that only root can look up',
  async () => {
    using server = new Deployment();
    server.mount('/bitnami', '/zk');
    server.addBackup();
    server.environment = {
      ALLOW_ANONYMOUS_LOGIN: 'yes',
      ZOO_DATA_LOG_DIR_FILE: '/log-directory',
      ZK_RESTORE_FROM: "/backups/last night's.tar",
      ZK_USER: '1000:1000',
    };
    // The checkout may be private, so the server's user gets a copy of the toolkit and of Node.js.
    server.startCommand = `set -e; echo /zk > /log-directory; chmod 600 /log-directory
    bin=$(dirname "$(command -v zk-entrypoint)"); mkdir /toolkit; cp -r "$bin" "$bin/../dist" "$ZK_HOME" /toolkit
    cp "$(command -v node)" /toolkit/bin; chmod -R a+rX /toolkit /backups
    PATH=/toolkit/bin:/usr/bin:/bin ZK_HOME=/toolkit/zookeeper zk-entrypoint`;
    const { status, stdout, stderr } = await server.start();
    expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: expect.stringContaining('"/last"') });
  },
);

it.runIf(process.getuid?.() === 0)(
  "restores to startup's directories although its own settings name others",
  async () => {
    using server = new Deployment();
    server.mount('/zk');
    server.environment.ZK_REPLICAS = '1';
    await server.run(`zk-restore ${server.addBackup()}`, buildRestoreEnvironment(customDirs));
    server.startCommand = `zk-entrypoint ${flagsOf(customDirs)}`;
    const { stdout, stderr } = await server.start();
    expect(stdout, stderr).toContain('"/last"');
  },
);

it.runIf(process.getuid?.() === 0)(
  "restores to the server's flags from a script that the server sources",
  async () => {
    using server = new Deployment();
    server.mount('/zk');
    server.environment.ZK_REPLICAS = '1';
    const script = `STARTED_BY_ENTRYPOINT=true zk-restore ${server.addBackup()}`;
    await server.succeed(`zk-gen-config ${flagsOf(customDirs)} && ${script}`);
    server.startCommand = `zk-entrypoint ${flagsOf(customDirs)}`;
    const { stdout, stderr } = await server.start();
    expect(stdout, stderr).toContain('"/last"');
  },
);
