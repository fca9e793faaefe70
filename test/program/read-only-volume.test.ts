// Tests that the fix for a read-only directory asks for a new volume only where that hides no data.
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
