// Tests that the fix for a read-only directory names the cause, and asks for a new volume only where that hides no data.
import { describe, expect, it } from 'vitest';
import { Deployment, defaultDirs } from '../support/fixes/deployment.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0)('a read-only data directory', () => {
  async function findFixAfter(server: Deployment, setup: string): Promise<string> {
    const { stderr } = await server.run(`${setup} && zk-entrypoint`);
    return findFix(stderr, extract(stderr, /error\[(.*?)\].*EROFS/));
  }

  it('asks to make its volume writable', async () => {
    using server = new Deployment();
    server.useStandalone();
    const fix = await findFixAfter(server, 'mount -o remount,bind,ro /var/lib/zookeeper');
    expect(fix).toMatch(/^make the volume that holds \S+ writable/);
    expect((await server.start()).stdout).toContain('"/last"');
  });

  it("asks for a volume if it is on the container's own file system", async () => {
    using server = new Deployment();
    server.environment.ZK_REPLICAS = '1';
    server.mount('/opt/zookeeper/conf', '/var/log/zookeeper');
    const fix = await findFixAfter(server, 'mount -o remount,bind,ro /');
    expect(extract(fix, /^mount a separate volume or subPath at (.*?):/)).toBe(defaultDirs.dataDir);
  });
});

describe.runIf(process.getuid?.() === 0)('a read-only configuration', () => {
  const conf = '/opt/zookeeper/conf';
  const directoryMount = `mount -o remount,bind,ro ${conf}`;

  it.each([
    ['directory', directoryMount],
    ['file', `mount -o bind,ro ${conf}/zoo.cfg ${conf}/zoo.cfg`],
  ])('asks to generate a %s again that was generated without the volume', async (_kind, mount) => {
    using server = new Deployment();
    server.environment.ZK_REPLICAS = '1';
    server.mount(conf);
    await server.succeed('zk-gen-config');
    server.mount(defaultDirs.dataDir);

    const fix = findFix((await server.run(`${mount} && zk-entrypoint`)).stderr, 'file-not-writable');
    await server.succeed(extract(fix, /, generate it again: run (\S+) with this image, .* and volumes/));
    server.startCommand = `${mount} && zk-entrypoint`;
    await server.startAndWrite();
  });

  it('blames the mount if the file is missing', async () => {
    using server = new Deployment();
    server.useStandalone();
    server.mount(conf);
    const { stderr } = await server.run(`${directoryMount} && zk-entrypoint`);
    expect(findFix(stderr, 'file-not-writable')).toMatch(/^make the volume that holds \S+ writable/);
  });
});
