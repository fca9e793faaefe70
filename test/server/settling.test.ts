// Tests on real servers that a new pod is not ready until DNS caches have expired, and that no other start waits.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { extract } from '../support/fixes/printed-fix.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';
import type { NameServer } from '../support/server/name-server.ts';
import type { NamespacedServer } from '../support/server/namespaced-servers.ts';
import { StatefulSet } from '../support/server/stateful-set.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const timeout = 300_000;
const recordPath = ({ sharedMemory }: NamespacedServer) => join(sharedMemory, 'zk-bootstrap-settling');
const readRecord = (pod: NamespacedServer) => readFileSync(recordPath(pod), 'utf8');
const readyAtUptime = (pod: NamespacedServer) => Number.parseInt(readRecord(pod), 10);

describe.skipIf(process.getuid?.() !== 0).each(['dynamic', 'static'])(
  'with %s membership',
  { timeout },
  (mode) => {
    let set: StatefulSet;
    let dns: NameServer;
    const pod = (ordinal: number) => set.ensemble.server(ordinal + 1);

    async function probe(server: NamespacedServer, flags: string) {
      const command = [launcherPath('zk-ok'), ...flags.split(' ').filter(Boolean)];
      const { exitCode, stdout } = await server.exec(command, set.environment);
      return `${exitCode} ${stdout.split('\n').at(-1)}`;
    }

    async function restartContainer(server: NamespacedServer, whileStopped = () => {}) {
      await server.kill();
      whileStopped();
      set.start(server);
      await untilServing(server);
    }

    const replacePod = (server: NamespacedServer) =>
      restartContainer(server, () => rmSync(recordPath(server)));
    const untilServing = (server: NamespacedServer) =>
      until(
        () => `${server.host} to serve:\n${server.output}`,
        () => set.queryState(server),
        120_000,
      );

    /** Asserts that the pod, which `start` brings to serve, waits that long from its start. */
    async function expectWait(server: NamespacedServer, seconds: number, start: () => Promise<unknown>) {
      const before = uptime();
      await start();
      expect(readyAtUptime(server) - seconds).toBeGreaterThanOrEqual(Math.floor(before));
      expect(readyAtUptime(server) - seconds).toBeLessThanOrEqual(Math.ceil(uptime()));
    }

    beforeAll(async () => {
      const environment = { ZK_MEMBERSHIP: mode };
      set = await StatefulSet.create({ release: current, replicas: 3, maxReplicas: 4, environment });
      dns = await set.ensemble.startNameServer();
      set.startAll();
      await set.untilConverged();
    }, timeout);

    afterAll(async () => {
      await set?.[Symbol.asyncDispose]();
      await dns?.[Symbol.asyncDispose]();
    });

    it('makes no pod of an installation wait, even after its container has restarted', async () => {
      await restartContainer(pod(1));
      expect(set.pods.map(readyAtUptime)).toEqual([0, 0, 0]);
      for (const server of set.pods) expect(await probe(server, '--ready --wait=30')).toMatch(/^0 ok/);
    });

    it('lets commands reach the pods whose names failed the probes of the installation', async () => {
      for (const { host, address } of set.pods) dns.set(host, { address, hasCachedFailures: true });
      using _ = {
        [Symbol.dispose]() {
          for (const { host, address } of set.pods) dns.set(host, { address });
        },
      };
      const run = async (command: string, ...args: readonly string[]) => {
        const { exitCode, stderr } = await pod(2).exec([launcherPath(command), ...args], set.environment);
        return `${exitCode} ${stderr}`;
      };
      expect(await run('zk-member', 'resync')).toMatch(/^0 /);
      expect(await run('zk-member', 'resync', '--cancel')).toMatch(/^0 /);

      const backup = join(pod(2).sharedMemory, 'backup.tar');
      expect(await run('zk-backup', `--output=${backup}`)).toMatch(/^0 /);
      const flag = extract(await run('zk-restore', backup), /(--replace-ensemble=\w+)/);
      expect(await run('zk-restore', flag, backup)).toMatch(/^0 .*restart all other members$/s);
      expect(await run('zk-restore', '--cancel')).toMatch(/^0 /);
    });

    it('fails the checks that allow the next stop while a replaced pod settles, and no others', async () => {
      await expectWait(pod(2), 38, () => replacePod(pod(2)));
      const local = /^1 settling: 127\.0\.0\.1:2181 is serving, but not ready for another \d+ s/;
      for (const flags of ['--ready', '--ready --timeout=3000', '--synced', '--session'])
        expect(await probe(pod(2), flags), flags).toMatch(local);
      for (const flags of ['--all --strict', '--all --synced'])
        expect(await probe(pod(0), flags), flags).toMatch(/^1 settling: zk-2 is serving, but not ready/);
      for (const flags of ['', '--timeout=3000', '--all', '--ready --host=127.0.0.1'])
        expect(await probe(pod(2), flags), flags).toMatch(/^0 ok/);

      const record = readRecord(pod(2));
      await restartContainer(pod(2));
      expect(readRecord(pod(2))).toBe(record);

      expect(await probe(pod(2), '--ready --wait=60')).toMatch(/^0 ok/);
      expect(uptime()).toBeGreaterThanOrEqual(readyAtUptime(pod(2)));
      expect(await probe(pod(2), '--ready')).toMatch(/^0 ok/);
      expect(await probe(pod(0), '--all --strict')).toMatch(/^0 ok/);
    });

    it("waits for the TTL of the cluster's DNS, also with an empty volume", async () => {
      dns.set('cluster.local', { minimumTtl: 5 });
      await expectWait(pod(0), 13, () =>
        restartContainer(pod(0), () => {
          rmSync(recordPath(pod(0)));
          set.loseVolume(pod(0));
        }),
      );
    });

    it.each([0, 999_999_999])(
      "neither skips nor prolongs the wait for another pod's record of %i",
      async (time) => {
        const writeRecord = () => writeFileSync(recordPath(pod(1)), `${time} ${time} another-pod\n`);
        await expectWait(pod(1), 13, () => restartContainer(pod(1), writeRecord));
      },
    );

    it('does not wait if the only earlier pod has no quorum', async () => {
      await Promise.all([pod(0).kill(), pod(1).kill()]);
      await until('the quorum to be lost', async () => !(await set.queryState(pod(2))));
      await replacePod(pod(0));
      expect(await probe(pod(0), '--ready')).toMatch(/^0 ok/);
      expect(readyAtUptime(pod(0))).toBe(0);
      set.startAll();
      await set.untilConverged();
    });

    if (mode === 'dynamic')
      it('makes a pod wait that a scale-up adds', async () => {
        await expectWait(pod(3), 13, async () => {
          await set.scale(4);
          await set.untilConverged();
        });
      });
  },
);
