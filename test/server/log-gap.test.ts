// Verifies that a leader syncs a lagging server from its transaction logs, but never propagates a gap in those logs.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { create, read, Writer, withSession } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';
import { current, mavenJars, releaseMatrix } from '../support/server/zookeeper-jars.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

/** More than the 500 transactions that a leader keeps in memory. */
const missedWrites = 600;
/** ZooKeeper syncs from the logs only if they are much smaller than the snapshot, including their padding. */
const extraConfig = 'preAllocSize=16\nsnapCount=400';
/** Enlarges the snapshot, so that the logs are small in comparison. */
const ballast = 'x'.repeat(900_000);
const withoutLogSync = { ZK_EXTRA_CONFIG: `${extraConfig}\nsnapshotSizeFactor=-1` };
/** The releases that run with the toolkit's server guard, which makes syncing from the logs safe. */
const guardedReleases = releaseMatrix().filter(supportsGuard);

/** Starts three voters and an observer, and stops the observer after the first writes. */
async function startEnsemble(release: string, { hasTls = false } = {}) {
  // Sessions must not expire, because an expiry is a transaction.
  const timing = { ZK_TICK_TIME: '1000', ZK_MIN_SESSION_TIMEOUT: '300000', ZK_MAX_SESSION_TIMEOUT: '300000' };
  const pods = await Pods.create(4, { ZK_EXTRA_CONFIG: extraConfig, ...timing }, release);
  const [one, two, three, observer] = pods.all as [Pod, Pod, Pod, Pod];
  const shared = {
    CLASSPATH: isAtLeast(release, '3.8.0') ? undefined : await loggingClassPath(),
    ZK_SERVERS: `${pods.serverList(1, 2, 3)} ${pods.serverList(4).replace(';', ':observer;')}`,
    ZK_QUORUM_TLS_DIR: hasTls ? writeCertificate(join(pods.directory, 'tls')) : undefined,
  };
  const start = async (selected: readonly Pod[], overrides: Environment = {}) => {
    for (const pod of selected) pod.start({ ...shared, ...overrides });
    await pods.untilAllServe(...selected.map(({ id }) => id));
  };
  try {
    await start(pods.all);
    await create(one.address, '/ballast', ballast);
    await create(one.address, '/before', '1');
    await untilPersisted(pods.all, '/before');
    await observer.stop();
  } catch (error) {
    await pods[Symbol.asyncDispose]();
    throw error;
  }
  return { one, two, three, observer, start, [Symbol.asyncDispose]: () => pods[Symbol.asyncDispose]() };
}

/** The Maven artifacts of older releases include no logging backend, and the tests read the log. */
async function loggingClassPath(): Promise<string> {
  const directory = await mavenJars('reload4j', ['org.slf4j:slf4j-reload4j:1.7.36']);
  return readdirSync(directory)
    .map((name) => join(directory, name))
    .join(':');
}

function writeCertificate(directory: string): string {
  const authority = createAuthority('zk', valid);
  const identity = authority.issue({ commonName: 'zk', names: ['127.0.0.1', 'localhost'], validity: valid });
  projectSecret(directory, secretFiles(identity, [authority]));
  return directory;
}

async function write({ address }: Pod): Promise<Writer> {
  const writer = new Writer([address], '/missed');
  writer.start();
  await writer.untilWritten(missedWrites).finally(() => writer.stop());
  return writer;
}

const stop = (...pods: readonly Pod[]) => Promise.all(pods.map((pod) => pod.stop()));

/** Returns the most recent sync method in the server's log. */
function lastSyncMethod({ output }: Pod): string | undefined {
  return output.match(/(?<=Getting a )(?:diff|snapshot)|Truncating log/g)?.at(-1);
}

async function znodeCount(pod: Pod): Promise<number> {
  return Number(/^Node count: (\d+)/m.exec((await pod.query('srvr')) ?? '')?.[1]);
}

function hasLogged({ dataLogDir }: Pod, text: string): boolean {
  const directory = join(dataLogDir, 'version-2');
  return readdirSync(directory).some((name) => readFileSync(join(directory, name)).includes(text));
}

it.each(guardedReleases.map((release) => ({ release, hasTls: release === current })))(
  'sends a DIFF across epochs and log files to a follower and an observer of ZooKeeper $release (TLS: $hasTls)',
  async ({ release, hasTls }) => {
    await using ensemble = await startEnsemble(release, { hasTls });
    const { one, two, three, observer, start } = ensemble;
    await stop(one, two, three);
    await start([one, two]);
    const writer = await write(one);
    await start([three, observer]);
    for (const learner of [three, observer]) {
      expect(lastSyncMethod(learner)).toBe('diff');
      expect(await writer.missingOn(learner.address)).toEqual([]);
    }
  },
  180_000,
);

it.each([
  ...releaseMatrix().map((release) => ({ release, gap: 'within a log file' })),
  { release: current, gap: 'between log files' },
])(
  'sends a snapshot if a leader of ZooKeeper $release has a gap $gap',
  async ({ release, gap }) => {
    await using ensemble = await startEnsemble(release);
    const { one, two, three, observer, start } = ensemble;
    // Server 3 misses writes and catches up from a snapshot, which leaves a gap in its own logs.
    // Without a restart, server 3 continues in the same log file after it has received a snapshot.
    const restarts = gap === 'between log files';
    if (restarts) await three.stop();
    else await three.freeze();
    await stop(one, two);
    await start([one, two], supportsGuard(release) ? withoutLogSync : {});
    const writer = await write(one);
    if (restarts) await start([three]);
    else three.thaw();
    // Poll without opening a session, so that the gap is followed by a new epoch. ZooKeeper cannot detect such a gap.
    await until('server 3 to catch up', async () => (await znodeCount(three)) > missedWrites);
    expect(lastSyncMethod(three)).toBe('snapshot');

    // Make server 3 the leader, so that it has to sync the observer across that gap.
    await stop(one, two);
    await start([one]);
    expect(await three.mode()).toBe('leader');
    await create(three.address, '/after', '1');
    await start([observer]);
    expect(await writer.missingOn(observer.address)).toEqual([]);
    expect(lastSyncMethod(observer)).toBe('snapshot');
  },
  180_000,
);

it.each(guardedReleases)(
  'syncs an observer correctly from a leader of ZooKeeper %s that has truncated its log',
  async (release) => {
    await using ensemble = await startEnsemble(release);
    const { one, two, three, observer, start } = ensemble;
    const voters = [one, two, three];
    const modes = await Promise.all(voters.map((pod) => pod.mode()));
    const truncated = voters[modes.indexOf('leader')] as Pod;
    const [first, second] = voters.filter((pod) => pod !== truncated) as [Pod, Pod];
    // The leader logs a proposal that no follower receives, and must truncate it when it rejoins.
    await withSession(truncated.address, async (client) => {
      for (const follower of [first, second]) await follower.freeze();
      client.create('/uncommitted', () => {});
      await until('the leader to log the proposal', () => hasLogged(truncated, '/uncommitted'));
      await Promise.all(voters.map((pod) => pod.kill()));
    });
    await start([first, second]);
    await start([truncated]);
    expect(lastSyncMethod(truncated)).toBe('Truncating log');

    // The truncated server wins the next election, because `first` misses the writes.
    await first.stop();
    await truncated.untilServing();
    const writer = await write(truncated);
    await second.stop();
    await start([first]);
    expect(await truncated.mode()).toBe('leader');
    await start([observer]);
    for (const { address } of [first, observer]) {
      expect(await writer.missingOn(address)).toEqual([]);
      expect(await read(address, '/uncommitted')).toBeUndefined();
    }
  },
  180_000,
);
