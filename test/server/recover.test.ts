// Tests zk-member recover on real ensembles that have lost a majority of their volumes.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openDataSet } from '../../src/zookeeper/data/files.ts';
import { loadState } from '../../src/zookeeper/data/state.ts';
import { children, create, untilRead } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';

const recover = (pod: Pod) => run('zk-member', ['recover'], pod.environment());

it.each<[string, Environment]>([
  ['static', {}],
  ['dynamic', { ZK_MEMBERSHIP: 'dynamic' }],
])(
  'recovers a %s ensemble from its last remaining volume',
  { timeout: 300_000 },
  async (_mode, environment) => {
    await using pods = await Pods.create(3, environment);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    await create(first.address, '/foo', 'bar');
    await untilPersisted([third], '/foo');
    expect(await recover(third), 'while it serves').toMatchObject({ status: 78 });
    await pods.stopAll();
    for (const pod of [first, second]) pod.loseVolume();
    for (const pod of pods.all) pod.start();
    await first.untilAlive();
    expect(await recover(first), 'without data').toMatchObject({ status: 78 });
    await third.untilAlive();
    const recovered = await recover(third);
    expect(recovered, recovered.stderr).toMatchObject({ status: 0 });
    await third.stop();
    third.start();
    await pods.untilAllServe();
    for (const pod of pods.all) await untilRead(pod.address, '/foo', 'bar');
  },
);

it('replaces the data of a newer survivor that keeps running, and treats it as a member of the new ensemble', async () => {
  await using pods = await Pods.create(4, {
    ZK_MEMBERSHIP: 'dynamic',
    ZK_TICK_TIME: '1000',
    ZK_EXTRA_CONFIG: 'snapCount=10',
  });
  const [older, newer, ...lost] = pods.all as [Pod, Pod, ...Pod[]];
  for (const pod of pods.all) pod.start();
  await pods.untilAllServe();
  await create(older.address, '/kept', 'value');
  await untilPersisted([older], '/kept');
  await older.stop();
  await pods.untilAllServe(2, 3, 4);
  // Truncating the log would not remove the writes that have reached a snapshot.
  const countSnapshots = () =>
    readdirSync(join(newer.dataDir, 'version-2')).filter((name) => name.startsWith('snapshot.')).length;
  const snapshotsBefore = countSnapshots();
  for (let index = 0; countSnapshots() < snapshotsBefore + 2; index++)
    await create(newer.address, `/discarded-${index}`);
  await Promise.all(lost.map((pod) => pod.kill()));
  await until('the survivor to lose its quorum', async () => (await newer.mode()) === undefined);

  const recovered = await run('zk-member', ['recover', '--discard-newer', '--lost=3,4'], older.environment());
  expect(recovered, recovered.stderr).toMatchObject({ status: 0 });
  older.start();
  await pods.untilAllServe(1, 2);
  for (const pod of [older, newer])
    expect((await children(pod.address, '/')).toSorted()).toEqual(['kept', 'zookeeper']);

  // The survivor still publishes the old ensemble ID, but a restore on either server must name the new one.
  const [, ensembleId] = /continuing from this volume as ensemble (\w+)/.exec(older.output) ?? [];
  const backup = join(pods.directory, 'backup.tar');
  expect(await run('zk-backup', [`--output=${backup}`], older.environment())).toMatchObject({ status: 0 });
  for (const pod of [older, newer]) {
    const { stderr } = await run('zk-restore', ['--dry-run', backup], pod.environment());
    expect(stderr).toMatch(new RegExp(`--replace-ensemble=${ensembleId}(?! --replace=)`));
  }
}, 300_000);

it('recovers after a return to static membership, with one survivor that keeps running and one that returns late', async () => {
  await using pods = await Pods.create(4, { ZK_MEMBERSHIP: 'static' });
  for (const pod of pods.all) pod.start({ ZK_MEMBERSHIP: 'dynamic' });
  await pods.untilAllServe();
  await create(pods.pod(1).address, '/foo', 'bar');
  await untilPersisted(pods.all, '/foo');
  await pods.killAll();
  // A survivor with newer data than the source's would be rejected.
  const lastZxid = (pod: Pod) => loadState(openDataSet(pod.dataDir, pod.dataLogDir)).last.zxid;
  const newestFirst = pods.all.toSorted((a, b) => Number(lastZxid(b) - lastZxid(a)));
  const [source, running, emptied, late] = newestFirst as [Pod, Pod, Pod, Pod];
  emptied.loseVolume();
  emptied.start();
  running.start({ ZK_WAIT_FOR_QUORUM: 'false' });
  await running.untilPrinted('launching zkServer.sh');
  await running.untilAlive();

  const recovered = await run(
    'zk-member',
    ['recover', '--discard-newer', `--lost=${late.id}`],
    source.environment(),
  );
  expect(recovered).toMatchObject({ status: 0, stderr: expect.stringContaining('then restart') });
  source.start();
  await source.untilPrinted('is running with the stored member list');
  await running.stop();
  running.start();
  await pods.untilAllServe(source.id, running.id, emptied.id);
  late.start();
  await pods.untilAllServe();
  for (const pod of pods.all) await untilRead(pod.address, '/foo', 'bar');
}, 300_000);
