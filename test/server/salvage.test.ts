// Follows the printed ways out for a single server that has lost writes, with real servers. volume-damage.test.ts salvages
// every kind of damage.
import { readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { children, create } from '../support/client/clients.ts';
import { printedIds, run } from '../support/process/run.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

/** Kills the server, and cuts its newest log inside the record that creates /lost. */
async function loseLastWrite(pod: Pod): Promise<void> {
  await pod.kill();
  const log = listDataFiles(pod.dataLogDir, 'log').at(-1);
  if (!log) throw new Error('expected a log');
  truncateSync(log.path, readFileSync(log.path).indexOf('/lost'));
}

async function restart(pod: Pod): Promise<readonly string[]> {
  if (pod.isRunning) await pod.stop();
  pod.start();
  await pod.untilServing();
  expect(printedIds(pod.output).filter((id) => id.startsWith('transaction'))).toEqual([]);
  return (await children(pod.address, '/')).toSorted();
}

it('holds a guarded single server with a cut log until it is salvaged or restored', async () => {
  await using pods = await Pods.create(
    1,
    { ZK_MEMBERSHIP: 'dynamic', ZK_HOLD_ON_VOLUME_ERROR: 'true' },
    current,
  );
  const pod = pods.pod(1);
  const restore = (...args: string[]) => run('zk-restore', args, pod.environment());
  await restart(pod);
  await create(pod.address, '/kept');
  const backup = join(pods.directory, 'backup.tar');
  await run('zk-backup', [`--output=${backup}`], pod.environment());
  expect(printedIds((await restore('--salvage')).stderr)).toEqual(['salvage-while-running']);

  await create(pod.address, '/lost');
  await loseLastWrite(pod);
  pod.start();
  await pod.untilPrinted(/error\[transactions-missing\].*zk-restore --salvage.*on hold/s);
  await pod.untilAlive();
  expect(await restore('--salvage')).toMatchObject({ status: 0 });
  await pod.untilExited();
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);

  await create(pod.address, '/after-salvage');
  expect(await restart(pod)).toEqual(['after-salvage', 'kept', 'zookeeper']);
  await create(pod.address, '/lost');
  await loseLastWrite(pod);
  const flag = /--replace=\w+/.exec((await restore(backup)).stderr)?.[0] ?? '';
  expect(await restore(flag, backup)).toMatchObject({ status: 0 });
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
});

it('warns about the cut log of a standalone server, which has no record, and salvages it', async () => {
  await using pods = await Pods.create(1, {}, current);
  const pod = pods.pod(1);
  await restart(pod);
  for (const path of ['/kept', '/lost']) await create(pod.address, path);
  await loseLastWrite(pod);
  pod.start();
  await pod.untilServing();
  expect(printedIds(pod.output)).toContain('transactions-may-be-lost');
  await pod.stop();
  expect(await run('zk-restore', ['--salvage'], pod.environment())).toMatchObject({ status: 0 });
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
});
