// Tests restores of a Helm release while a client writes.

import { expect } from 'vitest';
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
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
    `kubectl exec ${pod} -- zkCli.sh -server 127.0.0.1:2181 getAllChildrenNumber /client-1`,
  );
  return Number(/^\d+$/m.exec(output)?.[0]);
}

const [createSecret = '', , runJob = ''] = readSectionCode('docs/backup.md', 'Schedule backups');
// Each release already has a namespace of its own.
const [reinstall = '', installClone = ''] = readSectionCode('docs/restore.md', 'Restore at installation').map(
  (code) => code.replace(/^kubectl create namespace .*\n/, ''),
);
const [update = ''] = readSectionLines('docs/kubernetes.md', 'Update', 'helm upgrade');

/** Installs a release whose values.yaml has a backup destination, and backs it up while a client writes. */
async function createBackedUpRelease() {
  const s3 = await startClusterObjectStore();
  const variables = Object.entries(s3.environment)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
  const createRelease = async (name: string) => {
    const release = await Release.create(name);
    release.namespace.write('s3.env', variables);
    await release.runShell(
      "echo 'backup: { destination: s3://backups/zk, secretName: zk-backup }' >> values.yaml",
    );
    return release;
  };
  const original = await createRelease('original');
  await original.runAndSettle(`${createSecret}helm install zk ${chart} -f values.yaml`, 3);
  let writesBeforeBackup = 0;
  const measurements = await original.measureDuring(3, async () => {
    writesBeforeBackup = await countWrites(original, 'zk-0');
    await original.runShell(runJob);
  });
  expect(writesBeforeBackup).toBeGreaterThan(0);
  return { original, createRelease, writesBeforeBackup, measurements };
}

scenario('restore-from', async () => {
  const { original, createRelease, writesBeforeBackup, measurements } = await createBackedUpRelease();
  await original.namespace.kubectl('delete', 'namespace', original.namespace.name);

  const restored = await createRelease('restored');
  await restored.runAndSettle(reinstall, 3);
  const restoredWrites = await countWrites(restored, 'zk-2');
  expect(restoredWrites).toBeGreaterThanOrEqual(writesBeforeBackup);
  await restored.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait=60');
  return {
    ...measurements,
    note: `${writesBeforeBackup} znodes before the backup, ${restoredWrites} restored`,
  };
});

scenario('restore-clone', async () => {
  const { original, createRelease, writesBeforeBackup } = await createBackedUpRelease();
  const clone = await createRelease('clone');
  await clone.runAndSettle(installClone.replaceAll('-n drill', `-n ${clone.namespace.name}`), 3);
  expect(await countWrites(clone, 'zk-2')).toBeGreaterThanOrEqual(writesBeforeBackup);
  const expectOwnDestination = async () => {
    const log = await clone.runShell(runJob);
    expect(log).toContain('s3://backups/drill/');
    expect(log).not.toContain('s3://backups/zk/');
  };
  await expectOwnDestination();
  await clone.runAndSettle(`${update.replace('values.yaml', 'drill.yaml')} --set backup.retain=3`, 3);
  await expectOwnDestination();
  for (const release of [original, clone])
    await release.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait=60');
  return { note: 'the clone has the data, and backs up to its own destination, also after an upgrade' };
});
