// Tests that a point-in-time restore does not retain the replay of each snapshot that it rejects.
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { snapshotWith } from '../support/data-files/snapshot.ts';
import { logOf } from '../support/data-files/transaction-log.ts';
import { run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';

it('restores to the oldest of 500 snapshots in a small heap', async () => {
  using backup = temporaryDirectory();
  using volume = temporaryDirectory();
  for (let zxid = 2n; zxid <= 1_000n; zxid += 2n) {
    const snapshot = snapshotWith({ znodes: [{ path: '/a' }], digestZxid: zxid + 1n });
    writeFileSync(`${backup.path}/snapshot.${zxid.toString(16)}`, snapshot);
    writeFileSync(`${backup.path}/log.${(zxid + 1n).toString(16)}`, logOf(zxid + 1n, zxid + 2n));
  }
  const directories = ['data', 'data-log', 'conf'].map((name) => `--${name}-dir=${volume.path}/${name}`);
  const { status, stdout, stderr } = await run(
    'zk-restore',
    ['--dry-run', '--to-zxid=0x4', ...directories, backup.path],
    {},
    withNodeFlags('zk-restore', '--max-old-space-size=24'),
  );
  expect(status, stderr).toBe(0);
  expect(stdout + stderr).toMatch(/up to zxid 0x4\b/);
});
