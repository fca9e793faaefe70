// Tests point-in-time recovery and scheduled backups to object storage, with the commands of the manual.

import { describe, expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { startClusterObjectStore } from './object-store.ts';
import { Release } from './release.ts';
import { scenario, shareDeployment } from './scenario.ts';

const [createSecret = '', setDestination = '', runJob = ''] = readSectionCode(
  'docs/backup.md',
  'Schedule backups',
);

describe('backups', () => {
  let release: Release;
  let s3: Awaited<ReturnType<typeof startClusterObjectStore>>;
  shareDeployment(async () => {
    [release, s3] = await Promise.all([Release.create('backup'), startClusterObjectStore()]);
    await release.runAndSettle(`helm install zk ${chart} -f values.yaml`, 3);
  });

  /** In diagnostic mode, a deleted pod returns without its server, but with a readable volume. */
  const stopServer = (pod: string) =>
    release.runShell(`kubectl delete pod ${pod}
      kubectl wait --for=create pod/${pod} --timeout=1m
      kubectl wait --for=jsonpath={.status.phase}=Running pod/${pod} --timeout=2m`);

  scenario('point-in-time', async () => {
    const zkCli = (input: string) => release.runShell(`printf '${input}' | kubectl exec -i zk-0 -- zkCli.sh`);
    await zkCli('create /app before\\ndelete /app\\ncreate /later\\n');
    const [save, find, test = '', stage = ''] = readSectionCode('docs/restore.md', 'Point-in-time recovery');
    const [, zxid = ''] =
      /(0x\w+) +0x\w+ +delete +\/app/.exec(await release.runShell(`${save}${find}`)) ?? [];
    const dryRun = test.replace('0x200000009', zxid);
    const [confirmation = ''] =
      /--replace-ensemble=\w+/.exec((await release.namespace.tryShell(dryRun)).text) ?? [];
    const restart = readSectionCode('docs/restore.md', 'Restore over a serving ensemble').slice(2).join('');
    const [setTarget] = dryRun.split('\n');
    await release.runAndSettle(
      `${setTarget}\n${stage.replace(/--replace-ensemble=\w+/, confirmation)}${restart}`,
      3,
    );
    expect(await zkCli('ls /\\n')).toContain('[app, zookeeper]');
    return { note: 'the deleted znode is back, and the later write is gone' };
  });

  scenario('backup-download', async () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await release.namespace.apply({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'backups' },
      spec,
    });
    await release.upgrade('backup.enabled=true,backup.claimName=backups', 3);
    await release.runShell(runJob);
    const [list = '', copy = ''] = readSectionCode('docs/restore.md', 'From a PVC');
    const [path] = /\/backups\/\S+\.tar/.exec(await release.runShell(list)) ?? [];
    await release.runShell(
      `BACKUP=${path}\n${copy}kubectl exec -i zk-0 -- zk-backup verify - < zookeeper.tar`,
    );
    await release.upgrade('backup.enabled=false', 3);
    return { note: 'the copy is intact' };
  });

  scenario('backup-s3', async () => {
    const variables = Object.entries(s3.environment).map(([name, value]) => `${name}=${value}\n`);
    release.namespace.write('s3.env', variables.join(''));
    await release.runShell(`${createSecret}${setDestination}`);
    await release.runShell(`helm upgrade zk ${chart} --reset-then-reuse-values --set diagnosticMode=true`);
    await stopServer('zk-0');
    const log = await release.runShell(runJob);
    expect(log).toContain('warning[backup-pod-skipped]: zk-0');
    expect(log).toMatch(/s3:\/\/backups\/zk\/\w{16}\/zookeeper-\w+\.tar: .* from server 2 /);
    return { note: 'the job skipped zk-0, and uploaded and verified a backup of zk-1' };
  });

  scenario(
    'backup-no-quorum',
    async () => {
      await stopServer('zk-1');
      await release.runShell(`kubectl wait --for=condition=Ready=false pod/zk-2 --timeout=1m
      kubectl create job no-quorum --from=cronjob/zk-backup
      kubectl wait --for=condition=Failed job/no-quorum --timeout=3m`);
      const [showLogs = ''] = readSectionCode('docs/troubleshooting.md', 'Backup old');
      expect(await release.runShell(showLogs)).toContain('error[backup-pods-unavailable]');
      return { note: 'the job failed, and its log remained' };
    },
    { after: 'backup-s3' },
  );
});
