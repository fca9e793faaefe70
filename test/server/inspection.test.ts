// Tests that zk-backup and zk-gen-config --check find the losses that startup finds, and follows the fix for a running server.
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { children, create, Writer } from '../support/client/clients.ts';
import { printedIds, run } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const snapCount = 200;
const settings = { ZK_EXTRA_CONFIG: `snapCount=${snapCount}`, ZK_HOLD_ON_VOLUME_ERROR: 'true' };
const newestLog = (pod: Pod): string => listDataFiles(pod.dataLogDir, 'log').at(-1)?.path ?? '';
const backupDirectory = (pod: Pod): string => join(pod.directory, 'backups');

function backUp(pod: Pod): ReturnType<typeof run> {
  mkdirSync(backupDirectory(pod), { recursive: true });
  return run('zk-backup', [`--output=${backupDirectory(pod)}`, '--keep=1'], pod.environment());
}

async function check(pod: Pod): Promise<readonly unknown[]> {
  const { status, stderr } = await run('zk-gen-config', ['--check'], pod.environment());
  return [status, ...printedIds(stderr)];
}

function listChangeTimes({ directory }: Pod): readonly string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names.map((name) => `${name} ${statSync(join(directory, name)).ctimeMs}`);
}

async function restart(pod: Pod): Promise<void> {
  if (pod.isRunning) await pod.stop();
  pod.start();
  await pod.untilServing();
}

it.for([
  { server: 'a standalone server', membership: 'static', change: 'emptied', damage: truncateSync },
  { server: 'a one-member ensemble', membership: 'dynamic', change: 'deleted', damage: rmSync },
])('saves the writes of $server whose open log was $change', async ({ membership, damage }) => {
  await using pods = await Pods.create(1, { ...settings, ZK_MEMBERSHIP: membership }, current);
  const pod = pods.pod(1);
  await restart(pod);
  await create(pod.address, '/before');
  expect(await backUp(pod)).toMatchObject({ status: 0 });
  const backups = readdirSync(backupDirectory(pod));
  damage(newestLog(pod));
  await create(pod.address, '/after');

  const { status, stderr } = await backUp(pod);
  expect([status, printedIds(stderr)[0]]).toEqual([78, 'only-copy-in-memory']);
  expect(readdirSync(backupDirectory(pod))).toEqual(backups);
  const [printed = ''] = /yes .*/.exec(stderr) ?? [];
  // An emptied log needs two snapshots, because a replay opens the log that was current at the first.
  const fix = printed.replace('HOST:PORT', pod.address).replace('100000', String(3 * snapCount));
  await execa('sh', ['-c', `PATH=$ZK_HOME/bin:$PATH; ${fix}`], { env: pod.environment(), reject: false });
  expect(await backUp(pod)).toMatchObject({ status: 0 });
  await restart(pod);
  expect((await children(pod.address, '/')).toSorted()).toEqual(['after', 'before', 'zookeeper']);
});

it('diagnoses a cut log without writing, while the server is stopped or on hold', async () => {
  await using pods = await Pods.create(1, { ...settings, ZK_MEMBERSHIP: 'dynamic' }, current);
  const pod = pods.pod(1);
  await restart(pod);
  for (const path of ['/kept', '/lost']) await create(pod.address, path);
  expect(await check(pod)).toEqual([0, 'volume-not-diagnosed']);
  await pod.kill();
  expect(await check(pod)).toEqual([0]);
  // Startup would set this log aside before it completes the diagnosis.
  const unusedLog = join(pod.dataLogDir, 'version-2/log.1000000ff');
  writeFileSync(unusedLog, '');
  expect(await check(pod)).toEqual([0, 'volume-not-diagnosed']);
  rmSync(unusedLog);

  truncateSync(newestLog(pod), readFileSync(newestLog(pod)).indexOf('/lost'));
  const before = listChangeTimes(pod);
  expect(await check(pod)).toEqual([78, 'transactions-missing']);
  const { stdout } = await run('zk-gen-config', ['--check', '--json'], pod.environment());
  expect(JSON.parse(stdout).problems).toContainEqual(expect.objectContaining({ id: 'transactions-missing' }));
  expect(listChangeTimes(pod)).toEqual(before);
  expect(printedIds((await backUp(pod)).stderr)).toContain('backup-of-damaged-data');

  pod.start();
  await pod.untilPrinted(/error\[transactions-missing\].*on hold/s);
  await pod.untilAlive();
  expect(await check(pod)).toEqual([78, 'transactions-missing']);
  expect(await run('zk-restore', ['--salvage'], pod.environment())).toMatchObject({ status: 0 });
});

it('says that it cannot diagnose a volume in use without a lock, or a lost volume', async () => {
  await using pods = await Pods.create(2, {}, current);
  const pod = pods.pod(1);
  const report = async () => (await run('zk-gen-config', ['--check'], pod.environment())).stderr;
  for (const member of pods.all) member.start();
  await pods.untilAllServe();
  await create(pod.address, '/load');
  await untilPersisted(pods.all, '/load');
  await restart(pod);
  await pod.stop();
  pod.startWithoutToolkit(pods.all);
  await pods.untilAllServe();
  {
    const writer = new Writer([pod.address], '/load', 0);
    await using _ = { [Symbol.asyncDispose]: () => writer.stop() };
    writer.start();
    await writer.untilWritten(5);
    expect(await report()).toMatch(/volume-not-diagnosed.*a server is using it/);
  }
  await pod.stop();
  pod.moveDataAside();
  expect(await report()).toMatch(/volume-not-diagnosed.*it has lost its data/);
});

it('backs up busy members, but not a member whose open log was deleted', async () => {
  await using pods = await Pods.create(2, {}, current);
  const [damaged, intact] = pods.all as [Pod, Pod];
  for (const pod of pods.all) pod.start();
  await pods.untilAllServe();
  await create(damaged.address, '/load');
  await untilPersisted(pods.all, '/load');
  // The earlier log remains, so only the guard record shows the loss.
  await restart(damaged);
  const writer = new Writer([damaged.address], '/load', 0);
  await using _ = { [Symbol.asyncDispose]: () => writer.stop() };
  writer.start();
  await writer.untilWritten(5);
  expect(await backUp(damaged)).toMatchObject({ status: 0 });
  rmSync(newestLog(damaged));
  const { status, stderr } = await backUp(damaged);
  expect([status, ...printedIds(stderr)]).toEqual([78, 'backup-of-damaged-data']);
  expect(await backUp(intact)).toMatchObject({ status: 0 });
});
