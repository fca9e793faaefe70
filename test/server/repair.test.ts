// Tests the repair of corrupt volumes on real servers while a client keeps writing.

import { rmSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { readLastWrite } from '../../src/volume/read.ts';
import { create, read, Writer } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import {
  allCorruptions,
  corruptions,
  lastLog,
  listSetAside,
  recordGuardedRun,
} from '../support/data-files/damage.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { shortTicks } from '../support/server/ticks.ts';

const settings = { ZK_AUTO_RESYNC: 'true', ...shortTicks };
const lastLogged = ({ dataLogDir }: Pod) => readLastWrite(dataLogDir, null)?.zxid;

/** Splits the cases between the two membership modes, unless the full matrix is requested. */
function corruptionsFor(mode: string): typeof allCorruptions {
  if (process.env.ZK_TEST_RELEASES === 'all') return allCorruptions;
  return allCorruptions.filter((_, index) => index % 2 === (mode === 'static' ? 0 : 1));
}

/** Simulates a crash while the server was creating its next log, which ends in the middle of the file header. */
function writeHalfHeader(pod: Pod): void {
  const next = (lastLogged(pod) ?? 0n) + 1n;
  writeFileSync(`${pod.dataLogDir}/version-2/log.${next.toString(16)}`, 'ZKLG\0\0\0\x02');
}

async function killWhileLogging(pod: Pod): Promise<void> {
  const before = lastLogged(pod);
  await until(`${pod.name} to log a write`, () => lastLogged(pod) !== before);
  await pod.kill();
}

async function runMember(pod: Pod, ...args: readonly string[]): Promise<void> {
  const { status, stderr } = await run('zk-member', args, pod.environment());
  expect(status, stderr).toBe(0);
}

async function expectSameTrees(pods: Pods, writer: Writer): Promise<void> {
  for (const { address } of pods.all) expect(await writer.missingOn(address)).toEqual([]);
  const [first, ...others] = await Promise.all(pods.all.map(({ address }) => readTree(address)));
  expect(others).toEqual([first, first]);
}

it.each(variantsInRun(['dynamic', 'static']))(
  'resyncs automatically if one member is corrupt, but waits for the operator if two are (%s membership)',
  { timeout: 600_000 },
  async (mode) => {
    await using pods = await Pods.create(3, {
      ...settings,
      ZK_MEMBERSHIP: mode,
      ZK_HOLD_ON_VOLUME_ERROR: 'true',
    });
    for (const pod of pods.all) pod.start();
    const leader = (await pods.untilAllServe()).indexOf('leader');
    const writer = new Writer(
      pods.all.map(({ address }) => address),
      '/writes',
      50,
    );
    writer.start();
    onTestFinished(() => writer.stop());
    await writer.untilWritten(5);

    // Corrupt one member at a time, starting with the first leader. Each must resync automatically. `id` is the problem
    // that the toolkit reports, and `serverError` is the error that ZooKeeper prints.
    for (const [index, [name, { id, serverError, isHidden, apply }]] of corruptionsFor(mode).entries()) {
      const pod = pods.pod(((leader + index) % 3) + 1);
      await killWhileLogging(pod);
      apply(pod);
      // Hidden corruption passes the toolkit's usual startup check. The toolkit finds it only after ZooKeeper itself
      // has failed to start once. `recordGuardedRun` writes the file that a run with the server guard leaves behind.
      if (isHidden) {
        recordGuardedRun(pod);
        pod.start();
        expect(await pod.untilExited(), pod.output).toBe(1);
        expect(pod.output).toContain(serverError);
      }
      pod.start();
      await pods.untilAllServe();
      expect(pod.output, name).toMatch(new RegExp(`data set aside in .*${id}`));
      expect((await run('zk-member', ['status'], pod.environment())).stdout).toContain('version-2.aside-');
      for (const path of listSetAside(pod)) rmSync(path, { recursive: true });
    }
    // An incomplete last log is set aside without a resync.
    const [intact, ...corrupt] = pods.all as [Pod, Pod, Pod];
    await killWhileLogging(intact);
    writeHalfHeader(intact);
    intact.start();
    await pods.untilAllServe();
    expect(listSetAside(intact)).toEqual([expect.stringMatching(/log\.\w+\.aside-/)]);
    await writer.untilWritten(5);
    await writer.stop();
    await expectSameTrees(pods, writer);

    // Corrupt two members simultaneously. Without a quorum, they wait for the operator to force a resync and recover.
    await Promise.all(corrupt.map((pod) => pod.kill()));
    for (const pod of corrupt) {
      corruptions['a zero-filled log'].apply(pod);
      pod.start();
    }
    for (const pod of corrupt) {
      await pod.untilPrinted(/resync-refused.*zk-member resync --force.*zk-member recover.*on hold/s);
      expect(listSetAside(pod)).toEqual([]);
    }
    for (const pod of corrupt) {
      await runMember(pod, 'resync', '--force');
      await pod.untilPrinted(/data set aside.*note\[waiting/s);
    }
    await until('the loss of the quorum', async () => (await intact.mode()) === undefined);
    await runMember(intact, 'recover');
    await intact.stop();
    intact.start();
    await pods.untilAllServe();
    await expectSameTrees(pods, writer);
  },
);

it('starts a standalone server with the suggested jute.maxbuffer, and never resyncs it', async () => {
  await using pods = await Pods.create(1, settings);
  const pod = pods.pod(1);
  const withFlag = (flag = '') => ({ ZK_JVM_FLAGS: `${pod.environment().ZK_JVM_FLAGS} ${flag}` });
  const large = 'x'.repeat(9000);
  pod.start();
  await pod.untilServing();
  await create(pod.address, '/large', large);
  await pod.kill();
  pod.start(withFlag('-Djute.maxbuffer=4096'));
  expect(await pod.untilExited(), pod.output).toBe(78);
  expect(pod.output).toContain('Unreasonable length');
  const fixed = withFlag(/fix: add (\S+)/.exec(pod.output)?.[1] ?? 'no fix');
  writeHalfHeader(pod);
  pod.start(fixed);
  await pod.untilServing();
  expect(await read(pod.address, '/large')).toBe(large);
  await pod.kill();

  const before = listSetAside(pod);
  corruptions['a zero-filled log'].apply(pod);
  pod.start();
  expect(await pod.untilExited()).toBe(78);
  expect(pod.output).toMatch(/transaction-log-corrupt.*zk-restore/s);
  expect(listSetAside(pod)).toEqual(before);

  // Runbooks for earlier releases remove the corrupt log, and zk-bootstrap.json, which records that the log existed.
  for (const path of [lastLog(pod), `${pod.dataDir}/zk-bootstrap.json`]) rmSync(path);
  pod.start();
  await pod.untilServing();
  expect(await read(pod.address, '/large')).toBe(large);
});

it.each(allCorruptions.filter(([, { isHidden }]) => !isHidden))(
  'quotes the error that ZooKeeper really prints for %s',
  async (_name, { apply, serverError }) => {
    await using pods = await Pods.create(3);
    const pod = pods.pod(1);
    writeData(pod);
    apply(pod);
    const environment = pod.environment({ ZOOCFGDIR: `${pod.directory}/conf` });
    await run('zk-gen-config', [], environment);
    // Run zkServer.sh directly. The last argument replaces the toolkit command, so the command name is empty.
    const server = await run('', ['start-foreground'], environment, [
      `${environment.ZK_HOME}/bin/zkServer.sh`,
    ]);
    expect(server.status).toBe(1);
    expect(server.stdout + server.stderr).toContain(serverError);
  },
);
