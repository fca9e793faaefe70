// Tests the repair of transaction logs in which real servers would silently skip transactions.

import { execSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { guardRecordPath } from '../../src/volume/paths.ts';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { create, read } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import { lastLog, withTornRecord } from '../support/data-files/damage.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { shortTicks } from '../support/server/ticks.ts';

const settings = {
  ZK_AUTO_RESYNC: 'true',
  ZK_HOLD_ON_VOLUME_ERROR: 'true',
  ...shortTicks,
};

/** Simulates the log of an unguarded server whose fourth write failed. */
function tearLog(pod: Pod): void {
  writeFileSync(lastLog(pod), withTornRecord(readFileSync(lastLog(pod)), 3));
  rmSync(guardRecordPath(pod.dataLogDir), { force: true });
}

async function expectSameTrees(pods: Pods): Promise<void> {
  const [first, ...others] = await Promise.all(pods.all.map(({ address }) => readTree(address)));
  expect(others).toEqual([first, first]);
}

it('holds members with a hole in their log until the printed fix runs, and resyncs a member without its first log', async () => {
  await using pods = await Pods.create(3, settings);
  const [first, second, third] = pods.all as [Pod, Pod, Pod];
  for (const pod of pods.all) pod.start();
  await pods.untilAllServe();
  for (const path of ['/before', '/after']) await create(first.address, path, 'value');
  await expectSameTrees(pods);
  await untilPersisted(pods.all, '/after');
  await pods.killAll();
  for (const pod of pods.all) {
    tearLog(pod);
    pod.start();
  }
  for (const pod of pods.all) await pod.untilPrinted(/transaction-log-hole.* transactions after.*on hold/s);
  // Run the printed fix on a majority. The third server then resyncs from it automatically.
  for (const pod of [first, second]) execSync(/sh -c .*/.exec(pod.output)?.[0] ?? 'false');
  const modes = await pods.untilAllServe();
  expect(third.output).toMatch(/data set aside in .*transaction-log-hole/);
  expect(await read(third.address, '/before')).toBe('value');
  await expectSameTrees(pods);

  // Restart a follower so that it has several logs, then delete all but the last.
  const follower = modes[0] === 'follower' ? first : second;
  await create(follower.address, '/in-the-deleted-log', 'value');
  await untilPersisted([follower], '/in-the-deleted-log');
  await follower.stop();
  follower.start();
  await follower.untilServing();
  await create(follower.address, '/in-the-last-log', 'value');
  await untilPersisted([follower], '/in-the-last-log');
  await follower.stop();
  for (const { path } of listDataFiles(follower.dataLogDir, 'log').slice(0, -1)) rmSync(path);
  follower.start();
  await follower.untilServing();
  expect(follower.output).toMatch(/data set aside in .*first-transaction-log-missing/);
  await expectSameTrees(pods);
}, 240_000);
