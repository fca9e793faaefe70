// Follows the printed fixes after startup has rejected a restore whose logs are in another directory.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { create, read, untilRead } from '../support/client/clients.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { run } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';

/** Starts three members, and backs up the last between the writes of /before and /after. */
async function serveAndBackUp(pods: Pods) {
  const [first, second, last] = pods.all as [Pod, Pod, Pod];
  const backup = join(pods.directory, 'backup.tar');
  function exec(command: string, overrides = {}) {
    const [name = '', ...args] = command.replace('FILE', backup).split(' ');
    return run(name, args, last.environment(overrides));
  }
  async function restore(command: string, overrides = {}): Promise<void> {
    const { stderr } = await exec(command, overrides);
    const flags = extract(stderr, /confirm with (.*?) to replace/).split(' ');
    const added = flags.filter((flag) => !command.includes(flag));
    expect(await exec([command, ...added].join(' '), overrides)).toMatchObject({ status: 0 });
  }
  for (const pod of pods.all) pod.start();
  await pods.untilAllServe();
  await create(last.address, '/before', '1');
  await untilPersisted([last], '/before');
  await exec('zk-backup --output=FILE');
  await create(last.address, '/after', '1');
  await untilPersisted(pods.all, '/after');
  return { peers: [first, second], last, exec, restore };
}

async function restart(pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) {
    await pod.stop();
    pod.start();
  }
}

async function expectData(pods: Pods, expected: 'the backup' | 'every write'): Promise<void> {
  await pods.untilAllServe();
  for (const pod of pods.all) {
    await untilRead(pod.address, '/before', '1');
    expect(await read(pod.address, '/after')).toBe(expected === 'every write' ? '1' : undefined);
  }
}

it.each([
  ['repeats', 'dynamic'],
  ['abandons', 'static'],
])('%s a restore whose logs are missing, with %s membership', async (action, mode) => {
  await using pods = await Pods.create(3, {
    ZK_MEMBERSHIP: mode,
    ZK_AUTO_RESYNC: 'true',
    ZK_HOLD_ON_VOLUME_ERROR: 'true',
  });
  const { peers, last, exec, restore } = await serveAndBackUp(pods);
  const moved = { ZK_DATA_LOG_DIR: last.dataDir };

  await restore('zk-restore FILE');
  await last.stop();
  last.start(moved);
  await last.untilPrinted('startup is on hold');
  expect(last.output).not.toMatch(/resync-refused|data set aside/);
  await pods.untilAllServe(1, 2);
  const advice = findFix((await exec('zk-restore --cancel', moved)).stderr, 'restore-already-applied');
  expect(advice).not.toContain('expires');

  if (action === 'abandons') {
    expect(await exec(extract(advice, /(zk-member resync --ensemble=\w+)/), moved)).toMatchObject({
      status: 0,
    });
  } else {
    await restore(extract(findFix(last.output, 'transaction-logs-older'), /: (zk-restore .*)/), moved);
    await last.untilPrinted('waiting-for-peers');
    await restart(peers);
  }
  await expectData(pods, action === 'abandons' ? 'every write' : 'the backup');
});

/** Restores into another log directory, and follows the fix of the rejection without contact with the peers. */
async function restoreTwice(
  { last, restore }: Awaited<ReturnType<typeof serveAndBackUp>>,
  firstAttempt: (flags: string) => Promise<unknown>,
): Promise<void> {
  await firstAttempt(`--data-dir=${last.dataDir} --data-log-dir=${last.directory}/other-log`);
  last.start();
  expect(await last.untilExited()).toBe(78);
  await restore(extract(last.output, /: (zk-restore --data-dir.* FILE)/));
  last.start();
  await last.untilPrinted('waiting-for-peers');
}

it.each([
  ...variantsInRun(['static', 'dynamic']).map((mode) => ['stopped', mode]),
  ...variantsInRun(['dynamic', 'static']).map((mode) => ['unreachable', mode]),
])('repeats a rejected restore while the peers are %s, with %s membership', async (state, mode) => {
  await using pods = await Pods.create(3, { ZK_MEMBERSHIP: mode });
  const ensemble = await serveAndBackUp(pods);
  const { peers, last, restore } = ensemble;
  await last.stop();
  // A frozen server stands in for an unreachable server, because it keeps running afterwards.
  for (const pod of peers) await (state === 'stopped' ? pod.stop() : pod.freeze());
  await restoreTwice(ensemble, (flags) => restore(`zk-restore ${flags} FILE`));
  for (const pod of peers) pod.thaw();
  await restart(peers);
  await expectData(pods, 'the backup');
});

it.each([
  ...variantsInRun(['static', 'dynamic']).map((mode) => ['completes', mode]),
  ...variantsInRun(['dynamic', 'static']).map((mode) => ['abandons', mode]),
])("%s a restore that could not learn the ensemble's ID, with %s membership", async (action, mode) => {
  await using pods = await Pods.create(3, { ZK_MEMBERSHIP: mode });
  const ensemble = await serveAndBackUp(pods);
  const { peers, last, exec, restore } = ensemble;
  await pods.stopAll();
  last.loseVolume();
  await restoreTwice(ensemble, (flags) => exec(`zk-restore ${flags} FILE`));
  await restart(peers);
  await pods.untilAllServe(1, 2);
  await last.untilPrinted('restore again while');
  if (action === 'abandons') {
    expect(
      await exec(extract(last.output, /(zk-member resync --ensemble=\w+) here; .* restore again/)),
    ).toMatchObject({ status: 0 });
  } else {
    await restore(extract(last.output, /: (zk-restore --replace-ensemble=\w+ FILE)/));
    await last.untilPrinted(/restored; startup continues.*restart all other members that/s);
    await restart(peers);
  }
  await expectData(pods, action === 'abandons' ? 'every write' : 'the backup');
});
