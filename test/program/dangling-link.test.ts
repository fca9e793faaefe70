// Tests data directories that are symbolic links to a second disk, which may not be mounted. Mounting requires root.
import { existsSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Deployment } from '../support/fixes/deployment.ts';
import { printedIds } from '../support/process/run.ts';

const id = 'link-target-missing';
const volume = '/var/lib/zookeeper';

/** @param links the target of each link on the volume */
function createServer(links: Readonly<Record<string, string>>, environment = {}): Deployment {
  const server = new Deployment();
  server.environment = { ZK_REPLICAS: '1', ...environment };
  server.mount(volume);
  for (const [name, target] of Object.entries(links))
    symlinkSync(target, server.hostPath(`${volume}/${name}`));
  return server;
}

describe.skipIf(process.getuid?.() !== 0)('a link to a missing directory', () => {
  const bothLinks = { data: '/disk/data', log: '/disk/log' };

  it.each([
    ['the data directory', { data: '/disk/data' }, {}],
    ['the log directory', { log: '/disk/log' }, {}],
    [
      'a parent of both',
      { a: '/disk' },
      { ZK_DATA_DIR: `${volume}/a/data`, ZK_DATA_LOG_DIR: `${volume}/a/log` },
    ],
    ['version-2', { 'version-2': '/disk/log' }, { ZK_DATA_LOG_DIR: volume }],
    ['the start of a chain', { data: 'next', next: '../../../disk/data' }, {}],
  ])('stops startup if it is %s', async (_, links, environment) => {
    using server = createServer(links, environment);
    const { stdout, stderr } = await server.run('zk-entrypoint; echo $?; ls -d /disk');
    expect(printedIds(stderr).filter((printed) => printed === id)).toEqual([id]);
    expect(stdout).toBe('74');
  });

  it.each([
    ['an empty mount point', 'mkdir /disk; zk-entrypoint'],
    ['zk-gen-config', 'zk-gen-config'],
    ['ZK_HOLD_ON_VOLUME_ERROR', 'ZK_HOLD_ON_VOLUME_ERROR=true zk-entrypoint'],
  ])('is rejected with %s', async (_, command) => {
    using server = createServer(bothLinks);
    expect(await server.run(command)).toMatchObject({ status: 74, stderr: expect.stringContaining(id) });
  });

  it('stops a restore', async () => {
    using server = createServer(bothLinks);
    const result = await server.run(`zk-restore ${server.addBackup()}`);
    expect(result).toMatchObject({ status: 74, stderr: expect.stringContaining(id) });
  });

  it('is rejected if an anonymous volume stands in for the disk', async () => {
    using server = createServer(bothLinks);
    server.mountAnonymous('/disk');
    expect(printedIds((await server.start()).stderr)).toContain(id);
  });

  it.each([
    ['a second volume', '/disk'],
    ['a volume at the path of a system partition', '/var'],
    ['the same volume', volume],
  ])('is completed on %s', async (_, mountPoint) => {
    using server = createServer({ data: `${mountPoint}/zk/data`, log: `${mountPoint}/zk/log` });
    if (mountPoint !== volume) server.mount(mountPoint);
    await server.succeed('zk-gen-config');
    expect(existsSync(server.hostPath(`${mountPoint}/zk/data/myid`))).toBe(true);
  });

  it("is completed on an anonymous volume if it is in the image's file system", async () => {
    using server = createServer({}, { ZK_DATA_DIR: '/zk', ZK_DATA_LOG_DIR: '/zk' });
    server.mountAnonymous('/disk');
    await server.succeed('ln -s /disk/data /zk && zk-gen-config');
    expect(existsSync(server.hostPath('/disk/data/myid'))).toBe(true);
  });

  it('is accepted for a new server after the printed command', async () => {
    using server = createServer({ log: '/disk/log' });
    const command = /mkdir -p .*/.exec((await server.start()).stderr)?.[0];
    await server.succeed(`${command} && zk-gen-config`);
  });
});
