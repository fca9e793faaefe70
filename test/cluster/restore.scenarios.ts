// Tests restores of a Helm release while a client writes.

import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { startClusterObjectStore } from './object-store.ts';
import { Release } from './release.ts';
import { scenario } from './scenario.ts';

scenario('forgotten-restore', async () => {
  const release = await Release.create('forgotten');
  const { namespace } = release;
  await release.runAndSettle(`helm install zk ${chart} -f values.yaml`, 3);
  return await release.measureDuring(3, async () => {
    // The upgrade normally causes an election, which cancels the restore. If zk-0 leads throughout, the deadline does.
    await release.runShell(`
      kubectl exec zk-0 -- zk-backup > zookeeper.tar
      id=$(kubectl exec zk-0 -- zk-member status | sed -n 's/^ensemble ID: //p')
      kubectl exec -i zk-0 -- zk-restore --replace-ensemble="$id" --expire-after=2m - < zookeeper.tar`);
    expect(await namespace.tryShell('kubectl exec zk-0 -- zk-ok --all --strict')).toMatchObject({
      status: 1,
      text: expect.stringContaining('a restore is pending'),
    });
    await release.upgrade('tickTimeMs=2500', 3);
    expect(await namespace.kubectl('logs', 'zk-0')).toContain('warning[request-expired]');
    await release.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait=60');
  });
});

/** Counts the znodes that the writer has created. */
async function countWrites(release: Release, pod: string): Promise<number> {
  const output = await release.runShell(
    `kubectl exec ${pod} -- zkCli.sh -server 127.0.0.1:2181 getAllChildrenNumber /t-1`,
  );
  return Number(/^\d+$/m.exec(output)?.[0]);
}

scenario('restore-from', async () => {
  const s3 = await startClusterObjectStore();
  const variables = Object.entries(s3.environment)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
  const [createSecret = '', , runJob = ''] = readSectionCode('docs/backup.md', 'Schedule backups');
  const [reinstall = ''] = readSectionCode('docs/restore.md', 'Restore at installation');

  const original = await Release.create('original');
  const originalNamespace = original.namespace;
  originalNamespace.write('s3.env', variables);
  const backupValues = 'backup.destination=s3://backups/zk,backup.secretName=zk-backup';
  await original.runAndSettle(
    `${createSecret}helm install zk ${chart} -f values.yaml --set ${backupValues}`,
    3,
  );
  let writesBeforeBackup = 0;
  const measurements = await original.measureDuring(3, async () => {
    writesBeforeBackup = await countWrites(original, 'zk-0');
    await original.runShell(runJob);
  });
  await originalNamespace.kubectl('delete', 'namespace', originalNamespace.name);

  const restored = await Release.create('restored');
  const restoredNamespace = restored.namespace;
  restoredNamespace.write('s3.env', variables);
  // The scenario has a namespace of its own.
  await restored.runAndSettle(reinstall.replace(/^kubectl create namespace .*\n/, ''), 3);
  const restoredWrites = await countWrites(restored, 'zk-2');
  expect(writesBeforeBackup).toBeGreaterThan(0);
  expect(restoredWrites).toBeGreaterThanOrEqual(writesBeforeBackup);
  await restored.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait=60');
  return {
    ...measurements,
    note: `${writesBeforeBackup} znodes before the backup, ${restoredWrites} restored`,
  };
});
