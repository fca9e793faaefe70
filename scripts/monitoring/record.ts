// Records the metrics of real ensembles in various states, as input for test/monitoring/alerts.test.ts.
// Usage: node scripts/monitoring/record.ts [RELEASE [STATE]]. The slow-disk state needs a C compiler.

import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { create } from '../../test/support/client/clients.ts';
import { startLoad } from '../../test/support/monitoring/load.ts';
import { type Release, releases } from '../../test/support/monitoring/metrics-jars.ts';
import { MonitoredEnsemble, type MonitoredServer } from '../../test/support/monitoring/monitored-ensemble.ts';
import {
  formatRecording,
  namesPath,
  parseExposition,
  recordingPath,
} from '../../test/support/monitoring/recording.ts';
import { until } from '../../test/support/process/poll.ts';
import { temporaryDirectory } from '../../test/support/process/run.ts';

interface State {
  readonly description: string;
  /** Brings an ensemble into the state and records it. */
  record(release: Release): Promise<string>;
}

/** The states to record, keyed by recording name. */
export const states: Readonly<Record<string, State>> = {
  healthy: {
    description: 'all three servers serve three sessions that read and write',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release);
      await using _ = startLoad(ensemble.addresses);
      await pause(3_000);
      return await recordScrapes(ensemble.servers);
    },
  },
  'follower-frozen': {
    description: 'one follower is stopped with SIGSTOP',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release);
      const [follower] = await ensemble.followers();
      const leader = await ensemble.leader();
      await follower.freeze();
      await until('the leader to drop it', async () => (await leader.value('synced_followers')) === 1);
      return await recordScrapes(ensemble.servers);
    },
  },
  'no-quorum': {
    description: 'two of the three servers are killed',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release);
      const leader = await ensemble.leader();
      for (const follower of await ensemble.followers()) await follower.kill();
      await until('the leader to resign', async () => (await leader.value('quorum_size')) === undefined);
      return await recordScrapes(ensemble.servers);
    },
  },
  'all-down': {
    description: 'all three servers serve, then all are killed',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release);
      return await recordScrapes(ensemble.servers, 8, async (second) => {
        if (second === 3) await ensemble.killAll();
      });
    },
  },
  isolated: {
    description: 'one server runs and cannot reach the server and election ports of the others',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.create(release);
      const [first, second, third] = ensemble.servers;
      if (!first || !second || !third) throw new Error('expected three servers');
      third.editConfiguration((text) => text.replaceAll(/^(server\.[12]=[^:]+):\d+:\d+$/gm, '$1:9:10'));
      for (const server of [first, second]) server.start();
      await ensemble.untilServing([first, second]);
      third.start();
      await until('the third to look', async () => ((await third.value('looking_count')) ?? 0) > 0);
      return await recordScrapes(ensemble.servers);
    },
  },
  'election-churn': {
    description: 'the leader is stopped with SIGSTOP until another one leads, again and again',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release);
      const churn = new AbortController();
      const done = trackSettlement(freezeLeaders(ensemble, churn.signal));
      const text = await recordScrapes(ensemble.servers, 60, (second) => {
        if (second === 25) churn.abort();
        return done.isSettled;
      });
      await done.promise;
      return text;
    },
  },
  'rolling-restart': {
    description: 'all three servers serve and are restarted one after the other, the last first',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release);
      const restarts = trackSettlement(rollingRestart(ensemble));
      const text = await recordScrapes(ensemble.servers, 60, () => restarts.isSettled);
      await restarts.promise;
      return text;
    },
  },
  'slow-disk': {
    description:
      'every fdatasync takes 700 ms more, under a session on each server with 150 writes in flight',
    async record(release) {
      using library = await buildSlowDiskLibrary(700);
      await using ensemble = await MonitoredEnsemble.start(release, {
        environment: { LD_PRELOAD: join(library.path, 'slow-disk.so') },
      });
      await using loads = new AsyncDisposableStack();
      for (const { address } of ensemble.servers)
        loads.use(startLoad(address, { sessions: 1, inFlight: 150, pauseMs: 0 }));
      await pause(8_000);
      // Since ZooKeeper 3.10, a summary has no values during its first minute.
      const latency = 'updatelatency{quantile="0.99"}';
      for (const server of ensemble.servers)
        await until('latencies', async () => ((await server.value(latency)) ?? 0) > 0, 180_000);
      return await recordScrapes(ensemble.servers, 12);
    },
  },
  'failing-disk': {
    description: 'one server cannot create its next transaction log, because the directory was removed',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release, {
        jvmFlags: ['-Dzookeeper.snapCount=200'],
      });
      const [follower] = await ensemble.followers();
      rmSync(join(follower.directory, 'version-2'), { recursive: true });
      await using _ = startLoad(ensemble.addresses, { inFlight: 20 });
      await until('the error', async () => ((await follower.value('unrecoverable_error_count')) ?? 0) > 0);
      return await recordScrapes(ensemble.servers);
    },
  },
  'mixed-histories': {
    description: 'one server was started on a volume with a different history of the same length',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.create(release);
      for (const history of ['first', 'second']) {
        await ensemble.startAll();
        for (const { address } of ensemble.servers.slice(0, 1)) await create(address, `/${history}`);
        await ensemble.killAll();
        ensemble.saveVolumes(history);
        for (const { directory } of ensemble.servers)
          rmSync(join(directory, 'version-2'), { recursive: true });
      }
      for (const [index, server] of ensemble.servers.entries())
        ensemble.restoreVolume(index === 0 ? 'second' : 'first', server);
      await ensemble.startAll();
      await using _ = startLoad(ensemble.addresses);
      const hasMismatch = async () => {
        for (const server of ensemble.servers)
          if (((await server.value('digest_mismatches_count')) ?? 0) > 0) return true;
        return false;
      };
      await until('a digest mismatch', hasMismatch, 20_000);
      return await recordScrapes(ensemble.servers);
    },
  },
  'heap-full': {
    description: 'the heap is too small for the load: its old generation stays full',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release, { heap: `${smallHeapMiB(release)}m` });
      await using _ = startLoad(ensemble.addresses);
      const fullCollections = 'jvm_gc_collection_seconds_count{gc="MarkSweepCompact"}';
      for (const server of ensemble.servers)
        await until(
          'full collections',
          async () => ((await server.value(fullCollections)) ?? 0) > 2,
          180_000,
        );
      return await recordScrapes(ensemble.servers, 12);
    },
  },
  'heap-full-g1': {
    description: "the leader's old generation stays full under the G1 collector",
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release, { heap: '16m', collector: 'G1' });
      await using _ = startLoad(ensemble.addresses);
      const leader = await ensemble.leader();
      const oldGeneration = 'jvm_memory_pool_bytes_used{pool="G1 Old Gen"}';
      await until(
        'its old generation to fill',
        async () => ((await leader.value(oldGeneration)) ?? 0) > 13.8e6,
      );
      return await recordScrapes([leader], 5);
    },
  },
  connections: {
    description: 'one server has 150 connections, the limit of maxClientCnxns, and a limit of 230 open files',
    async record(release) {
      await using ensemble = await MonitoredEnsemble.start(release, {
        files: 230,
        configuration: { maxClientCnxns: 150 },
      });
      const [server] = ensemble.servers;
      const sockets: Socket[] = [];
      const connectOnce = async () => {
        const socket = connect(server?.ports.client ?? 0, '127.0.0.1').on('error', () => {});
        sockets.push(socket);
        await once(socket, 'connect').catch(() => {});
      };
      for (let count = 0; count < 150; count++) await connectOnce();
      const text = await recordScrapes(ensemble.servers, 8, connectOnce);
      for (const socket of sockets) socket.destroy();
      return text;
    },
  },
};

/** Returns a heap size that a server's live objects nearly fill. ZooKeeper 3.10 needs less memory. */
function smallHeapMiB(release: Release): number {
  return isAtLeast(release, '3.10.0') ? 10 : 16;
}

/** Calls `step` and then scrapes every server, once per second. Stops early after a step that returns true. */
async function recordScrapes(
  servers: readonly MonitoredServer[],
  seconds = 8,
  step: (second: number) => unknown = () => {},
): Promise<string> {
  const scrapes: Record<string, (ReadonlyMap<string, string> | undefined)[]> = {};
  let isLast = false;
  for (let second = 0; second < seconds && !isLast; second++) {
    const next = pause(1_000);
    isLast = (await step(second)) === true;
    const texts = await Promise.all(servers.map((server) => server.scrape()));
    for (const [index, { name }] of servers.entries()) {
      const text = texts[index];
      scrapes[name] = [...(scrapes[name] ?? []), text === undefined ? undefined : parseExposition(text)];
    }
    await next;
  }
  return formatRecording(scrapes);
}

/** Wraps a promise so that callers can check synchronously whether it has settled. */
function trackSettlement(promise: Promise<void>): {
  readonly promise: Promise<void>;
  readonly isSettled: boolean;
} {
  const result = { promise, isSettled: false };
  const settle = () => {
    result.isSettled = true;
  };
  promise.then(settle, settle);
  return result;
}

async function rollingRestart(ensemble: MonitoredEnsemble): Promise<void> {
  for (const server of [...ensemble.servers].reverse()) {
    await pause(1_000);
    await server.kill();
    server.start();
    await ensemble.untilServing(ensemble.servers);
  }
  await pause(2_000);
}

async function freezeLeaders(ensemble: MonitoredEnsemble, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const leader = await ensemble.leader();
    const others = ensemble.servers.filter((server) => server !== leader);
    await leader.freeze();
    await until('another leader', async () => {
      for (const server of others) if ((await server.value('leader_uptime')) !== undefined) return true;
      return false;
    });
    leader.thaw();
    await ensemble.untilServing(ensemble.servers);
  }
  await pause(2_000);
}

/** Builds slow-disk.so, which delays every fsync and fdatasync call, in a temporary directory. */
async function buildSlowDiskLibrary(delayMs: number): Promise<ReturnType<typeof temporaryDirectory>> {
  const directory = temporaryDirectory();
  const source = join(directory.path, 'slow-disk.c');
  writeFileSync(
    source,
    `#include <unistd.h>
#include <sys/syscall.h>
int fdatasync(int fd) { usleep(${delayMs * 1000}); return syscall(SYS_fdatasync, fd); }
int fsync(int fd) { usleep(${delayMs * 1000}); return syscall(SYS_fsync, fd); }
`,
  );
  await execa('cc', ['-shared', '-fPIC', '-o', join(directory.path, 'slow-disk.so'), source]);
  return directory;
}

/** Returns the names of all series that a release exposes, one per line. */
async function recordNames(release: Release): Promise<string> {
  await using ensemble = await MonitoredEnsemble.start(release);
  const texts = await Promise.all(ensemble.servers.map((server) => server.scrape()));
  const series = texts.flatMap((text) => [...parseExposition(text ?? '').keys()]);
  return `${[...new Set(series.map((name) => name.replace(/\{.*/, '')))].sort().join('\n')}\n`;
}

if (import.meta.main) {
  const [onlyRelease, onlyState] = process.argv.slice(2);
  const isSelected = (release: Release) => onlyRelease === undefined || release === onlyRelease;
  for (const release of releases.filter(isSelected)) {
    mkdirSync(dirname(namesPath(release)), { recursive: true });
    if (onlyState === undefined) writeFileSync(namesPath(release), await recordNames(release));
    for (const [name, { description, record }] of Object.entries(states)) {
      if (onlyState !== undefined && name !== onlyState) continue;
      const title = `# ZooKeeper ${release}, ${name}: ${description}`;
      writeFileSync(recordingPath(release, name), `${title}\n${await record(release)}`);
      console.error(title);
    }
  }
}
