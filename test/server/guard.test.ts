// Tests the server guard, the toolkit's Java wrapper around ZooKeeper's main class, on real servers: how it starts, and
// how it halts a server whose log volume is full. log-gap.test.ts covers how it syncs a lagging server.
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { readGuardRecords } from '../../src/volume/records/guard-record.ts';
import { logName } from '../../src/volume/records/recorded-logs.ts';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { create, createWith, Writer, withSession } from '../support/client/clients.ts';
import { listRecords } from '../support/damage/volumes.ts';
import { lastLog } from '../support/data-files/damage.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current, releaseMatrix, zookeeperJars } from '../support/server/zookeeper-jars.ts';

const active = 'The server guard is active';
const defaultMetrics = 'metricsProvider.className=org.apache.zookeeper.metrics.impl.DefaultMetricsProvider';

/** Mounts a small volume at the log directory of each pod. */
function mountLogVolumes(pods: Pods): AsyncDisposable {
  for (const { dataLogDir } of pods.all) {
    mkdirSync(dataLogDir);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'none', dataLogDir]);
  }
  return {
    async [Symbol.asyncDispose]() {
      await pods.killAll();
      for (const { dataLogDir } of pods.all) execFileSync('umount', ['--lazy', dataLogDir]);
    },
  };
}

function lastLoggedZxid({ dataLogDir }: Pod): bigint | undefined {
  return listDataFiles(dataLogDir, 'log').flatMap(listRecords).at(-1)?.zxid;
}

function fillLogVolume({ dataLogDir }: Pod): void {
  expect(() => writeFileSync(join(dataLogDir, 'filler'), Buffer.alloc(4 << 20))).toThrow('ENOSPC');
}

/** Starts the pod with a private /dev that has a termination log, as in Kubernetes. */
function startWithTerminationLog(pod: Pod): void {
  const script = join(pod.directory, 'entrypoint');
  // Build a minimal /dev in the pod's directory, and mount it over /dev in a new mount namespace.
  const commands = `set -e; mkdir -p ${pod.directory}/dev; cd ${pod.directory}/dev; touch termination-log; ln -sfn /proc/self/fd fd
    for name in null random urandom; do touch $name; mount --bind /dev/$name $name; done
    mount --rbind ${pod.directory}/dev /dev; exec ${launcherPath('zk-entrypoint')}`;
  writeFileSync(script, `#!/bin/sh\nexec unshare --mount sh -c '${commands}'\n`, { mode: 0o755 });
  pod.start({}, script);
}

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0)('a full log volume', () => {
  it.each(releaseMatrix().filter(supportsGuard))(
    'halts a leader of ZooKeeper %s, which loses no write after the volume is expanded',
    async (release) => {
      await using pods = await Pods.create(3, {}, release);
      await using _volumes = mountLogVolumes(pods);
      for (const pod of pods.all) startWithTerminationLog(pod);
      const leader = pods.pod((await pods.untilAllServe()).indexOf('leader') + 1);
      const writer = new Writer(
        pods.all.map(({ address }) => address),
        '/writes',
        2,
      );
      writer.start();
      try {
        await writer.untilWritten(20);
        fillLogVolume(leader);
        expect(await leader.untilExited()).toBe(74);
        await writer.untilWritten(20);
      } finally {
        await writer.stop();
      }
      const message = readFileSync(join(leader.directory, 'dev/termination-log'), 'utf8');
      expect(message).toMatch(/^Cannot write the transaction log in .*No space left on device/);
      expect(leader.output).toContain(message);

      rmSync(join(leader.dataLogDir, 'filler'));
      leader.start();
      await leader.untilServing();
      expect(await writer.missingOn(leader.address)).toEqual([]);
    },
  );

  it.each(releaseMatrix().filter(supportsGuard))(
    'halts a standalone server of ZooKeeper %s',
    async (release) => {
      await using pods = await Pods.create(1, {}, release);
      await using _volumes = mountLogVolumes(pods);
      const server = pods.pod(1);
      server.start();
      await server.untilServing();
      const writer = new Writer([server.address], '/writes');
      writer.start();
      try {
        await writer.untilWritten(20);
        fillLogVolume(server);
        expect(await server.untilExited()).toBe(74);
      } finally {
        await writer.stop();
      }
      expect(server.output).toContain('No space left on device');

      rmSync(join(server.dataLogDir, 'filler'));
      server.start();
      await server.untilServing();
      expect(await writer.missingOn(server.address)).toEqual([]);
    },
  );
});

describe('the guard', () => {
  /** Runs a single server as a quorum peer rather than in standalone mode. */
  const singleVoter = { ZK_MEMBERSHIP: 'dynamic' };

  it('records the newest log and the last commit, no commit with forceSync=no, and nothing when ZK_GUARD=off', async () => {
    await using pods = await Pods.create(1, { ...singleVoter, ZK_EXTRA_CONFIG: 'snapCount=20' }, current);
    const server = pods.pod(1);
    const logs = () =>
      readdirSync(join(server.dataLogDir, 'version-2')).sort(
        (a, b) => a.length - b.length || (a < b ? -1 : 1),
      );
    server.start();
    await server.untilServing();
    await until('three logs', async () => {
      await create(server.address, '/node');
      return logs().length >= 3;
    });
    const recordedLog = () => logName(readGuardRecords(server.dataLogDir)[0]?.newestLog ?? null);
    const recordedZxid = () => readGuardRecords(server.dataLogDir)[0]?.loggedZxid;
    await until('the newest log to be recorded', () => recordedLog() === logs().at(-1));
    await until('the last commit to be recorded', () => recordedZxid() === lastLoggedZxid(server));
    await server.stop();

    server.start({ ZK_EXTRA_CONFIG: 'forceSync=no' });
    await server.untilServing();
    await create(server.address, '/unsynced');
    await server.stop();
    expect([recordedLog(), recordedZxid()]).toEqual([logs().at(-1), undefined]);

    server.start({ ZK_GUARD: 'off' });
    await server.untilServing();
    await create(server.address, '/unguarded');
    await server.stop();
    expect(server.output).not.toContain(active);
    expect(recordedLog()).not.toBe(logs().at(-1));

    server.start();
    await server.untilServing();
    expect(recordedLog()).toBe(logs().at(-1));
  });

  it('withdraws the recorded commit when a leader truncates it', async () => {
    // An expiry is a transaction, after which the new leader sends a snapshot instead of truncating the log.
    const longSessions = { ZK_MIN_SESSION_TIMEOUT: '600000', ZK_MAX_SESSION_TIMEOUT: '600000' };
    await using pods = await Pods.create(3, { ZK_AUTO_RESYNC: 'true', ...longSessions }, current);
    for (const pod of pods.all) pod.start();
    const leader = pods.pod((await pods.untilAllServe()).indexOf('leader') + 1);
    const followers = pods.all.filter((pod) => pod !== leader);
    const recordedZxid = () => readGuardRecords(leader.dataLogDir)[0]?.loggedZxid ?? 0n;
    await withSession(leader.address, async (client) => {
      await createWith(client, '/committed', '');
      await untilPersisted(pods.all, '/committed');
      for (const pod of followers) await pod.freeze();
      client.create('/uncommitted', () => {});
      await until('the leader to log the proposal', () =>
        readFileSync(lastLog(leader)).includes('/uncommitted'),
      );
      await until('the guard to record it', () => recordedZxid() === lastLoggedZxid(leader));
      await pods.killAll();
    });
    const uncommitted = recordedZxid();

    for (const pod of followers) pod.start();
    await pods.untilAllServe(...followers.map(({ id }) => id));
    leader.start();
    await leader.untilServing();
    expect(leader.output).toContain('Truncating log');
    expect(recordedZxid()).not.toBe(uncommitted);

    await create(leader.address, '/later');
    await leader.stop();
    leader.start();
    await leader.untilServing();
    expect(leader.output).not.toContain('transactions-');
  });

  it('stays off, and says so, if ZooKeeper lacks a method that it overrides', async () => {
    await using pods = await Pods.create(1, singleVoter, current);
    const server = pods.pod(1);
    const jars = await zookeeperJars(current);
    const classFile = 'org/apache/zookeeper/server/ZKDatabase.class';
    await execa('jar', ['xf', join(jars, `zookeeper-${current}.jar`), classFile], { cwd: server.directory });
    // A name of the same length keeps the class file valid. A single voter never calls this method.
    const path = join(server.directory, classFile);
    writeFileSync(path, readFileSync(path, 'latin1').replace('truncateLog', 'truncateLoX'), 'latin1');
    const home = server.environment().ZK_HOME;
    server.start({ JVMFLAGS: `-cp ${server.directory}:${server.directory}/conf:${home}/lib/*` });
    await server.untilServing();
    await create(server.address, '/unguarded');
    expect(server.output).toMatch(
      /Starting without the server guard.*ZKDatabase has no matching method truncateLog/,
    );
    expect(server.output).not.toContain(active);
    expect(readdirSync(server.dataLogDir)).not.toContain('guard-record');
  });

  it('runs with JMX, and leaves the JMX flags in effect', async () => {
    await using pods = await Pods.create(2, {}, current);
    const server = pods.pod(1);
    const port = pods.pod(2).ports.client;
    server.start({
      ...singleVoter,
      ZK_SERVERS: pods.serverList(1),
      JMXPORT: String(port),
      SERVER_JVMFLAGS: '-Dcom.sun.management.jmxremote.host=127.0.0.1',
    });
    await server.untilPrinted(active);
    // This command fails unless the JMX port accepts a connection.
    await execa('bash', ['-c', `: </dev/tcp/127.0.0.1/${port}`]);
  });

  it('runs with a user-supplied zoo.cfg and java.env', async () => {
    await using pods = await Pods.create(2, {}, current);
    const server = pods.pod(1);
    const conf = join(server.directory, 'conf');
    const lines = [
      ...[
        'tickTime=2000',
        'initLimit=10',
        'syncLimit=5',
        'standaloneEnabled=false',
        'admin.enableServer=false',
      ],
      ...[`dataDir=${server.dataDir}`, `dataLogDir=${server.dataLogDir}`],
      `server.1=${server.peerAddress};${server.address}`,
    ];
    mkdirSync(conf);
    writeFileSync(join(conf, 'zoo.cfg'), `${lines.join('\n')}\n`);
    writeFileSync(join(conf, 'java.env'), 'JVMFLAGS="-Duser.name=from-java-env"\n');
    server.start({ ZK_SERVERS: undefined, ZK_CLIENT_PORT: undefined, ZK_CLIENT_PORT_ADDRESS: undefined });
    await server.untilPrinted(active);
    await server.untilPrinted('user.name=from-java-env');
  });

  it("keeps ZooKeeper's exit codes when zkServer.sh runs after zk-gen-config", async () => {
    await using pods = await Pods.create(3, {}, current);
    const server = pods.pod(1);
    await execa(launcherPath('zk-gen-config'), { env: server.environment(), extendEnv: false });
    const exitCodeWith = async (line: string) => {
      appendFileSync(join(server.directory, 'conf/zoo.cfg'), `${line}\n`);
      server.startGenerated();
      const exitCode = await server.untilExited();
      expect(server.output).toContain('at zkbootstrap.GuardedQuorumPeerMain.main');
      return exitCode;
    };
    // ZooKeeper exits with code 1 on an unexpected error, 3 on an unusable data directory, and 2 on an invalid zoo.cfg.
    expect(await exitCodeWith('metricsProvider.className=java.lang.String')).toBe(1);
    expect(await exitCodeWith(`dataLogDir=/dev/null/log\n${defaultMetrics}`)).toBe(3);
    expect(await exitCodeWith('tickTime=never')).toBe(2);
  });
});
