// Tests the guard in a standalone server: how it attaches to each connection factory, and which volumes its record must not refuse.
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { epochPath, guardRecordPath, legacyGuardRecordPath } from '../../src/volume/paths.ts';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { children, create, createWith, read, Writer, withSession } from '../support/client/clients.ts';
import { lastLog } from '../support/data-files/damage.ts';
import { extract } from '../support/fixes/printed-fix.ts';
import { until } from '../support/process/poll.ts';
import { printedIds } from '../support/process/run.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';
import { current, releaseMatrix, zookeeperJars } from '../support/server/zookeeper-jars.ts';

const active = 'The server guard is active';
const netty = 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory';
const smallLogs = { ZK_EXTRA_CONFIG: 'preAllocSize=64' };

/** Expects a standalone server that reports no lost transactions. */
async function restart(pod: Pod, overrides: Environment = {}): Promise<void> {
  if (pod.isRunning) await pod.stop();
  pod.start(overrides);
  expect(await pod.untilServing()).toBe('standalone');
  expect(printedIds(pod.output).filter((id) => id.startsWith('transaction'))).toEqual([]);
}

/** Zeroes the end of the log, which only the record can reveal. Returns a function that undoes the damage. */
async function loseLastWrite(pod: Pod): Promise<() => void> {
  await create(pod.address, '/lost');
  await pod.kill();
  const intact = readFileSync(lastLog(pod));
  writeFileSync(lastLog(pod), Buffer.from(intact).fill(0, intact.indexOf('/lost')));
  return () => writeFileSync(lastLog(pod), intact);
}

async function expectRefusal(pod: Pod, id = 'transactions-missing'): Promise<void> {
  pod.start();
  expect(await pod.untilExited()).toBe(78);
  expect(printedIds(pod.output)).toContain(id);
}

it('warns once if it cannot write its record, and keeps serving', async () => {
  await using pods = await Pods.create(1, { ZK_EXTRA_CONFIG: 'preAllocSize=64\nsnapCount=4' }, current);
  const pod = pods.pod(1);
  // Unlike a file mode, a directory also stops root.
  mkdirSync(guardRecordPath(pod.dataLogDir), { recursive: true });
  await restart(pod);
  for (const path of ['/a', '/b', '/c', '/d']) await create(pod.address, path);
  expect(listDataFiles(pod.dataLogDir, 'log').length).toBeGreaterThan(1);
  expect(pod.output.match(/Cannot write the guard's record/g)).toHaveLength(1);
});

it('serves a seed again after the printed fix, and protects the later writes', async () => {
  await using pods = await Pods.create(1, smallLogs, current);
  const pod = pods.pod(1);
  await restart(pod);
  await create(pod.address, '/seed');
  await pod.stop();
  const inBothDirectories = (line: string) =>
    Promise.all([pod.dataDir, pod.dataLogDir].map((cwd) => execa('sh', ['-c', line], { cwd })));
  await inBothDirectories('cp -r version-2 seed');
  await restart(pod);
  for (const path of ['/first-run', '/second-run']) {
    await create(pod.address, path);
    await pod.stop();
    await inBothDirectories('rm -r version-2 && cp -r seed version-2');
    await expectRefusal(pod, 'transaction-logs-older');
    await execa('sh', ['-c', extract(pod.output, /on purpose, .*?: (mv .*?);/)]);
    await restart(pod);
    expect((await children(pod.address, '/')).toSorted()).toEqual(['seed', 'zookeeper']);
  }
  await loseLastWrite(pod);
  await expectRefusal(pod);
});

describe('the connection factory', () => {
  it.each(releaseMatrix().filter(supportsGuard))(
    'is guarded if zoo.cfg selects Netty on ZooKeeper %s',
    async (release) => {
      await using pods = await Pods.create(1, { ZK_EXTRA_CONFIG: `${netty}\npreAllocSize=64` }, release);
      const pod = pods.pod(1);
      await restart(pod);
      expect(readFileSync(join(pod.directory, 'conf/zoo.cfg'), 'utf8')).toContain(netty);
      await loseLastWrite(pod);
      await expectRefusal(pod);
    },
  );

  it('stays in place, unguarded, if it is foreign or in a sealed JAR', async () => {
    await using pods = await Pods.create(1, {}, current);
    const pod = pods.pod(1);
    const jars = await zookeeperJars(current);
    const inPod = execa({ cwd: pod.directory });
    const source = 'public class Foreign extends org.apache.zookeeper.server.NIOServerCnxnFactory {}';
    writeFileSync(join(pod.directory, 'Foreign.java'), source);
    await inPod`javac -proc:none -cp ${jars}/* Foreign.java`;
    const manifest = 'Manifest-Version: 1.0\n\nName: org/apache/zookeeper/server/\nSealed: true\n';
    writeFileSync(join(pod.directory, 'manifest'), manifest);
    await inPod`cp ${jars}/zookeeper-${current}.jar sealed.jar`;
    await inPod`jar ufm sealed.jar manifest Foreign.class`;
    const JVMFLAGS = `-cp ${pod.directory}/sealed.jar:${pod.directory}/conf:${pod.environment().ZK_HOME}/lib/*`;

    for (const [factory, reason] of [
      ['serverCnxnFactory=Foreign', 'connection factory Foreign'],
      [netty, 'sealing violation'],
    ]) {
      await restart(pod, { JVMFLAGS, ZK_EXTRA_CONFIG: factory });
      await create(pod.address, '/unguarded');
      expect(pod.output).toMatch(new RegExp(`Starting without the server guard.*${reason}`));
      expect(existsSync(guardRecordPath(pod.dataLogDir))).toBe(false);
    }
  });

  it('is guarded without Netty on the class path', async () => {
    await using pods = await Pods.create(1, {}, current);
    const pod = pods.pod(1);
    const { stdout } =
      await execa`find -L ${`${pod.environment().ZK_HOME}/lib`} -name *.jar -not -name netty*`;
    await restart(pod, { JVMFLAGS: `-cp ${pod.directory}/conf:${stdout.replaceAll('\n', ':')}` });
    expect(pod.output).toContain(active);
  });
});

describe('the record', () => {
  it('prevents a warning after a write that fills the padding, and after a purge', async () => {
    await using pods = await Pods.create(1, smallLogs, current);
    const pod = pods.pod(1);
    await restart(pod);
    await withSession(pod.address, async (client) => {
      await createWith(client, '/large', 'x'.repeat(200_000));
      await pod.stop();
    });
    expect(statSync(lastLog(pod)).size).toBeLessThan(201_000);
    await restart(pod, { ZK_EXTRA_CONFIG: 'preAllocSize=64\nsnapCount=2' });
    const countLogs = () => listDataFiles(pod.dataLogDir, 'log').length;
    // The session stays open: its close could begin a log during the stop, and startup rightly reports an empty log.
    await withSession(pod.address, async (client) => {
      await until('eight logs', () => createWith(client, '/small', '').then(() => countLogs() >= 8));
      await pod.stop();
    });
    const logsBeforePurge = countLogs();
    await restart(pod, { ZK_PURGE_INTERVAL: '1' });
    await until('the purge', () => countLogs() < logsBeforePurge);
    await restart(pod);
  });

  it('does not apply after a reset, when the zxids repeat, even if a copy has renewed its time', async () => {
    await using pods = await Pods.create(1, smallLogs, current);
    const pod = pods.pod(1);
    await restart(pod);
    for (const path of ['/a', '/b', '/c']) await create(pod.address, path);
    await pod.stop();
    pod.moveDataAside();
    await restart(pod, { ZK_ENSEMBLE_STATE: 'new', ZK_GUARD: 'off' });
    await create(pod.address, '/new');
    await execa('touch', [guardRecordPath(pod.dataLogDir)]);
    await restart(pod);
    expect((await children(pod.address, '/')).toSorted()).toEqual(['new', 'zookeeper']);
  });

  it('applies to a server that has kept the epoch file of an ensemble', async () => {
    await using pods = await Pods.create(1, smallLogs, current);
    const pod = pods.pod(1);
    await restart(pod);
    await create(pod.address, '/kept');
    writeFileSync(epochPath(pod.dataDir, 'currentEpoch'), '1');
    await restart(pod);
    await loseLastWrite(pod);
    await expectRefusal(pod);
  });

  it('survives a restart of the JVM alone, after the newest log was deleted', async () => {
    await using pods = await Pods.create(1, smallLogs, current);
    const pod = pods.pod(1);
    for (const path of ['/kept', '/lost']) {
      await restart(pod);
      await create(pod.address, path);
    }
    await pod.stop();
    rmSync(lastLog(pod));
    pod.startGenerated();
    await pod.untilServing();
    await pod.stop();
    await expectRefusal(pod, 'transaction-logs-older');
  });

  it('is checked under its earlier name, and removed only after that check passes', async () => {
    await using pods = await Pods.create(1, smallLogs, current);
    const pod = pods.pod(1);
    await restart(pod);
    const undoDamage = await loseLastWrite(pod);
    const [line] = readFileSync(guardRecordPath(pod.dataLogDir), 'utf8').split('\n');
    writeFileSync(legacyGuardRecordPath(pod.dataLogDir), `${line}\n`);
    rmSync(guardRecordPath(pod.dataLogDir));
    await expectRefusal(pod);
    await expectRefusal(pod);
    undoDamage();
    await restart(pod);
    expect(existsSync(legacyGuardRecordPath(pod.dataLogDir))).toBe(false);
  });

  it('accepts a copy that was made in the order of the file names, under a writer', async () => {
    await using pods = await Pods.create(1, smallLogs, current);
    const pod = pods.pod(1);
    await restart(pod);
    const writer = new Writer([pod.address], '/writes');
    const copy = join(pods.directory, 'copy');
    mkdirSync(copy);
    const inPod = execa({ cwd: pod.directory, lines: true });
    writer.start();
    try {
      await writer.untilWritten(20);
      for (const path of (await inPod`find data log -type f`).stdout.toSorted()) {
        await inPod`cp --parents ${path} ${copy}`;
        await writer.untilWritten(3);
      }
    } finally {
      await writer.stop();
    }
    await pod.stop();
    pod.replaceVolumeWith(copy);
    pod.start();
    await pod.untilServing();
    expect(await read(pod.address, `/writes/${writer.acknowledged[19]}`)).toBeDefined();
  });
});
