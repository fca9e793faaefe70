// Follows the printed fixes after the restart that applies a restore has also changed the transaction log directory.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { create, read, untilRead } from '../support/client/clients.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { run } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';

it.each([
  ['repeats', 'dynamic'],
  ['abandons', 'static'],
])('%s a restore whose logs are missing, with %s membership', async (action, mode) => {
  await using pods = await Pods.create(3, {
    ZK_MEMBERSHIP: mode,
    ZK_AUTO_RESYNC: 'true',
    ZK_HOLD_ON_VOLUME_ERROR: 'true',
  });
  const [first, second, last] = pods.all as [Pod, Pod, Pod];
  const backup = join(pods.directory, 'backup.tar');
  const moved = { ZK_DATA_LOG_DIR: last.dataDir };
  function exec(command: string, overrides = {}) {
    const [name = '', ...args] = command.replace('FILE', backup).split(' ');
    return run(name, args, last.environment(overrides));
  }
  async function restore(command: string, overrides = {}): Promise<void> {
    const flags = extract((await exec(command, overrides)).stderr, /confirm with (.*?) to replace/);
    expect(await exec(`${command} ${flags}`, overrides)).toMatchObject({ status: 0 });
  }
  for (const pod of pods.all) pod.start();
  await pods.untilAllServe();
  await create(last.address, '/before', '1');
  await untilPersisted([last], '/before');
  await exec('zk-backup --output=FILE');
  await create(last.address, '/after', '1');
  await untilPersisted(pods.all, '/after');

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
    for (const pod of [first, second]) {
      await pod.stop();
      pod.start();
    }
  }
  await pods.untilAllServe();
  for (const pod of pods.all) {
    await untilRead(pod.address, '/before', '1');
    expect(await read(pod.address, '/after')).toBe(action === 'abandons' ? '1' : undefined);
  }
});
