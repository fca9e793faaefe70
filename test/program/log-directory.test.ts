// Tests where the transaction logs go if the operator has set no log directory, in simulated containers.
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { stagingPath } from '../../src/volume/paths.ts';
import type { DataDirs } from '../../src/volume/volume.ts';
import { Deployment, defaultDirs, officialDirs } from '../support/fixes/deployment.ts';
import { confirmRestore } from '../support/fixes/files.ts';
import { printedIds } from '../support/process/run.ts';

const imageVolume = '/var/lib/zookeeper';
const atZk: DataDirs = { ...defaultDirs, dataDir: '/zk' };

const dockerfile = readFileSync(new URL('../../Dockerfile', import.meta.url), 'utf8');
const officialStage = dockerfile.slice(dockerfile.indexOf(' AS official'), dockerfile.indexOf(' AS server'));
const officialTarget = Object.fromEntries(
  [...officialStage.matchAll(/^ +(\w*DATA\w*_DIR)=(\S+)/gm)].map(([, name, text]) => [name, text]),
);

/** A single server whose only named volume is at the data directory. */
function createServer(
  variables: Deployment['environment'] = { ZK_DATA_DIR: '/zk' },
  { dataDir, dataLogDir } = atZk,
): Deployment {
  const server = new Deployment();
  server.environment = { ZK_REPLICAS: '1', ...variables };
  server.mountAnonymous(dataLogDir === defaultDirs.dataLogDir ? imageVolume : dataLogDir);
  server.mount(dataDir);
  return server;
}

async function findLogDir(server: Deployment, preparation = 'true'): Promise<string | undefined> {
  const { status, stdout, stderr } = await server.run(`${preparation} && zk-gen-config --print`);
  expect(status, stderr).toBe(0);
  return /^dataLogDir=(.*)/m.exec(stdout)?.[1];
}

async function expectWritesInNewContainer(server: Deployment): Promise<void> {
  server.discardAnonymousVolumes();
  const { stdout, stderr } = await server.start();
  expect(stdout, stderr).toContain('"/last"');
  expect(stderr).not.toContain('warning[logs-');
}

/** Leaves a snapshot and no log, as a server does that has never had a client. */
async function startWithoutWrites(server: Deployment): Promise<void> {
  await server.start();
  server.mount('/discarded');
  server.addForeignData({ dataDir: '/zk', dataLogDir: '/discarded' });
  server.remount('/discarded');
}

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0)('the default log directory', () => {
  it.each<readonly [string, Deployment['environment'], DataDirs]>([
    ['ZK_DATA_DIR', { ZK_DATA_DIR: '/zk' }, atZk],
    ['the default data directory', {}, defaultDirs],
    ['/data in the official target', officialTarget, officialDirs],
  ])('is on the only volume of a new server, at %s', async (_title, variables, dirs) => {
    using server = createServer(variables, dirs);
    await server.startAndWrite();
    await expectWritesInNewContainer(server);
  });

  it.each<readonly [string, Deployment['environment'], string, string]>([
    [
      'ZK_DATA_LOG_DIR names it',
      { ZK_DATA_LOG_DIR: defaultDirs.dataLogDir },
      '/other',
      defaultDirs.dataLogDir,
    ],
    [
      'ZK_DATA_LOG_DIR=/datalog is set in another target',
      { ZK_DATA_LOG_DIR: '/datalog' },
      '/other',
      '/datalog',
    ],
    [
      "the official target's value is replaced",
      { ...officialTarget, ZK_DATA_LOG_DIR: '/txn' },
      '/other',
      '/txn',
    ],
    [
      "another image's variable replaces it",
      { ZK_REPLICAS: undefined, ZOO_MY_ID: '1', ZOO_DATA_LOG_DIR: '/txn' },
      '/other',
      '/txn',
    ],
    ['it has a volume', {}, defaultDirs.dataLogDir, defaultDirs.dataLogDir],
    ['it has a volume in the official target', officialTarget, '/datalog', '/datalog'],
  ])('stays separate if %s', async (_title, variables, volume, expected) => {
    using server = createServer({ ...variables, ZK_DATA_DIR: '/zk' });
    server.mount(volume);
    expect(await findLogDir(server)).toBe(expected);
  });

  it.each([{}, { ZK_REPLICAS: undefined, ZOO_MY_ID: '1' }])(
    'is the data directory if the logs are already there, with %j',
    async (variables) => {
      using server = createServer({ ...variables, ZK_DATA_DIR: '/zk' });
      server.mount(imageVolume, '/datalog');
      server.addForeignData({ dataDir: '/zk', dataLogDir: '/zk' });
      expect(await findLogDir(server)).toBe('/zk');
    },
  );

  it('follows a link from either directory to a volume', async () => {
    using server = createServer({ ZK_DATA_DIR: '/link' });
    server.mount('/disk');
    expect(await findLogDir(server, 'ln -s /zk /link')).toBe('/link');
    server.environment.ZK_DATA_DIR = '/zk';
    expect(await findLogDir(server, `ln -s /disk ${defaultDirs.dataLogDir}`)).toBe(defaultDirs.dataLogDir);
  });

  it.each<readonly [string, (server: Deployment) => void]>([
    ['an earlier release', (server) => server.addVolume('start-failed', atZk)],
    ['another image', (server) => server.addForeignData(atZk)],
  ])('keeps the logs that %s wrote, and reveals their loss', async (_title, addData) => {
    using server = createServer();
    addData(server);
    expect(await findLogDir(server)).toBe(atZk.dataLogDir);
    server.discardAnonymousVolumes();
    expect(printedIds((await server.start()).stderr)).toContain('transaction-logs-missing');
  });

  describe.each([
    ['zk-entrypoint', 'zk-entrypoint'],
    ['zk-gen-config and zkServer.sh', Deployment.withoutPeers],
  ])('after %s', (_title, startCommand) => {
    it('stays on the volume without any log, even if a log volume is added', async () => {
      using server = createServer();
      server.startCommand = startCommand;
      await startWithoutWrites(server);
      expect(await findLogDir(server)).toBe('/zk');
      server.mount(defaultDirs.dataLogDir);
      expect(await findLogDir(server)).toBe('/zk');
    });

    it('reveals the loss of logs that a setting had made separate again', async () => {
      using server = createServer();
      server.startCommand = startCommand;
      await server.succeed('zk-gen-config');
      server.environment.ZK_DATA_LOG_DIR = defaultDirs.dataLogDir;
      await server.startAndWrite();
      server.environment.ZK_DATA_LOG_DIR = undefined;
      server.discardAnonymousVolumes();
      expect(printedIds((await server.start()).stderr)).toContain('transaction-logs-missing');
    });
  });

  it('stays on a volume that has the record of commit 58d1f931', async () => {
    using server = createServer();
    server.startCommand = Deployment.withoutPeers;
    await startWithoutWrites(server);
    await server.succeed('rm /zk/zk-bootstrap.shared-logs');
    expect(printedIds((await server.start()).stderr)).toContain('transaction-logs-missing');
    expect(await findLogDir(server, ': >/zk/zk-bootstrap.shared-logs')).toBe('/zk');
  });

  it('moves to a volume that is added before the server has any data', async () => {
    using server = createServer();
    await server.succeed('zk-gen-config');
    server.mount(defaultDirs.dataLogDir);
    expect(await findLogDir(server)).toBe(defaultDirs.dataLogDir);
  });

  it('is the same for zk-restore and zk-backup in temporary containers', async () => {
    using server = createServer(officialTarget, officialDirs);
    await server.succeed(`zk-restore ${server.addBackup()}`);
    await expectWritesInNewContainer(server);
    server.mount('/datalog');
    await server.succeed('zk-backup > /backups/new.tar');
    await confirmRestore(server, 'zk-restore /backups/new.tar');
    expect(existsSync(server.hostPath('/datalog/version-2'))).toBe(false);
    await expectWritesInNewContainer(server);
  });

  it('is the same for ZK_RESTORE_FROM', async () => {
    using server = createServer();
    server.addBackup();
    server.environment.ZK_RESTORE_FROM = "/backups/last night's.tar";
    expect((await server.start()).status).toBe(0);
    server.environment.ZK_RESTORE_FROM = undefined;
    await expectWritesInNewContainer(server);
  });

  describe('with a pending restore', () => {
    const stage = (server: Deployment, flags = '') =>
      server.succeed(`flock /zk/zk-bootstrap.lock zk-restore ${flags} ${server.addBackup()}`);

    it('stays on the volume, even if a log volume is added', async () => {
      using server = createServer();
      await stage(server);
      server.mount(defaultDirs.dataLogDir);
      await expectWritesInNewContainer(server);
    });

    it('stays separate if the logs are staged there', async () => {
      using server = createServer();
      await stage(server, `--data-dir=/zk --data-log-dir=${atZk.dataLogDir}`);
      expect(existsSync(server.hostPath(stagingPath(atZk.dataLogDir)))).toBe(true);
      const { stdout, stderr } = await server.start();
      expect(stdout, stderr).toContain('"/last"');
    });
  });

  it('is not given to another data directory, whose logs the server would take for its own', async () => {
    using server = createServer();
    await server.startAndWrite();
    const { status, stderr } = await server.run(`zk-restore --data-dir=/tmp/copy ${server.addBackup()}`);
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 64, ids: ['flag-needs-flag'] });
    await expectWritesInNewContainer(server);
  });

  it('is named ZK_DATA_LOG_DIR in a fix for the official target, which ignores ZOO_DATA_LOG_DIR', async () => {
    using server = createServer({ ...officialTarget, ZK_REPLICAS: undefined, ZOO_MY_ID: '1' }, officialDirs);
    server.mount('/old');
    server.addForeignData({ dataDir: '/old', dataLogDir: '/old' });
    expect((await server.start()).stderr).toContain('set ZK_DATA_DIR=/old and ZK_DATA_LOG_DIR=/old;');
  });
});
