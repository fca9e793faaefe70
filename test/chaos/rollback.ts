// Usage: node test/chaos/rollback.ts [COMMIT]
//
// Moves volumes between this checkout and the last release, while one of the two removes transactions that the other's guard has
// recorded. Fails if a startup then reports a loss, or a write is missing. Needs the git history.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { readGuardRecords } from '../../src/volume/records/guard-record.ts';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { children, createWith, Writer, withSession } from '../support/client/clients.ts';
import { listRecords } from '../support/damage/volumes.ts';
import { lastLog } from '../support/data-files/damage.ts';
import { buildRelease } from '../support/last-release/build.ts';
import { readRecording } from '../support/last-release/record.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const bins = {
  release: join(await buildRelease(process.argv[2] ?? readRecording().commit), 'bin'),
  checkout: dirname(launcherPath('zk-entrypoint')),
};

async function restart(bin: string, ...pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) {
    if (pod.isRunning) await pod.stop();
    pod.start({}, join(bin, 'zk-entrypoint'));
  }
  for (const pod of pods) {
    await pod.untilServing();
    assert.doesNotMatch(pod.output, /\[transactions-|data set aside/);
  }
}

async function underWriter(pod: Pod, path: string, action?: () => Promise<void>): Promise<void> {
  const writer = new Writer([pod.address], path);
  writer.start();
  try {
    await writer.untilWritten(20);
    await action?.();
    await writer.untilWritten(20);
  } finally {
    await writer.stop();
  }
  assert.deepEqual(await writer.missingOn(pod.address), []);
}

async function restoreInBetween(first: string, second: string, membership: string): Promise<void> {
  await using pods = await Pods.create(1, { ZK_MEMBERSHIP: membership }, current);
  const pod = pods.pod(1);
  const inPod = execa({ env: pod.environment(), extendEnv: false });
  const backup = join(pods.directory, 'backup.tar');
  await restart(first, pod);
  await underWriter(pod, '/kept');
  await inPod`${first}/zk-backup --output=${backup}`;
  await underWriter(pod, '/discarded', () => restart(second, pod));
  await pod.stop();
  const { stderr } = await inPod({ reject: false })`${second}/zk-restore ${backup}`;
  await inPod`${second}/zk-restore ${/--replace=\w+/.exec(stderr)?.[0] ?? ''} ${backup}`;
  await restart(second, pod);
  await underWriter(pod, '/later', () => restart(first, pod));
  assert.deepEqual((await children(pod.address, '/')).toSorted(), ['kept', 'later', 'zookeeper']);
}

async function truncateInBetween(first: string, second: string, membership: string): Promise<void> {
  // Sessions must not expire, because an expiry is a transaction.
  const longSessions = { ZK_MIN_SESSION_TIMEOUT: '600000', ZK_MAX_SESSION_TIMEOUT: '600000' };
  const settings = { ZK_MEMBERSHIP: membership, ZK_AUTO_RESYNC: 'true', ...longSessions };
  await using pods = await Pods.create(3, settings, current);
  await restart(first, ...pods.all);
  const leader = pods.pod((await pods.untilAllServe()).indexOf('leader') + 1);
  const followers = pods.all.filter((pod) => pod !== leader);
  await withSession(leader.address, async (client) => {
    await createWith(client, '/committed', '');
    await untilPersisted(pods.all, '/committed');
    for (const pod of followers) await pod.freeze();
    client.create('/uncommitted', () => {});
    await until('the leader to log the proposal', () =>
      readFileSync(lastLog(leader)).includes('/uncommitted'),
    );
    const zxid = listDataFiles(leader.dataLogDir, 'log').flatMap(listRecords).at(-1)?.zxid ?? 0n;
    await until(
      'the guard to record it',
      () => (readGuardRecords(leader.dataLogDir)[0]?.loggedZxid ?? 0n) >= zxid,
    );
    await pods.killAll();
  });
  await restart(second, ...followers);
  await restart(second, leader);
  // Dynamic members open sessions at startup, and a leader sends a snapshot instead once its epoch has a transaction.
  assert.match(
    leader.output,
    membership === 'static' ? /Truncating log/ : /Truncating log|Getting a snapshot/,
  );
  await restart(first, leader);
  await underWriter(leader, '/later', () => restart(second, leader));
  assert.deepEqual((await children(leader.address, '/')).toSorted(), ['committed', 'later', 'zookeeper']);
}

for (const scenario of [restoreInBetween, truncateInBetween])
  for (const membership of ['static', 'dynamic']) {
    await scenario(bins.checkout, bins.release, membership);
    await scenario(bins.release, bins.checkout, membership);
    console.log(`${scenario.name}, ${membership} membership: passed in both directions`);
  }
