// Deletes every PVC of a release, and follows each way out that the waiting servers print.
import { describe, expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { holdsThroughout, until } from '../support/process/poll.ts';
import { Release } from './release.ts';
import { scenario, shareDeployment } from './scenario.ts';

describe.each([1, 3] as const)('a release of size %i', (servers) => {
  const pods = Array.from({ length: servers }, (_, ordinal) => `zk-${ordinal}`);
  const claims = pods.map((pod) => `pvc/data-${pod}`);
  const install = `helm install zk ${chart} -f values.yaml --set servers=${servers}`;
  let release: Release;
  shareDeployment(async () => {
    release = await Release.create(`served-${servers}`);
  });

  // This scenario installs the release, creates a znode and takes a backup.
  const whenServed = { after: `served-interrupted-${servers}` } as const;

  const kubectl = (...args: readonly string[]) => release.namespace.kubectl(...args);
  const readRecord = () => kubectl('get', 'configmap/zk-served', '-o=jsonpath={.data.ensemble}');
  const readLog = (pod: string) => kubectl('logs', pod).catch(() => '');
  const hasZnode = async () =>
    (await kubectl('exec', 'zk-0', '--', 'zkCli.sh', 'ls', '/')).includes('[precious, ');

  async function untilLogged(text: string): Promise<void> {
    for (const pod of pods)
      await until(`${pod} to log ${text}`, async () => (await readLog(pod)).includes(text), 180_000);
  }

  /** Returns the ensemble ID once the servers are ready and have recorded it. */
  async function untilRecorded(): Promise<string> {
    await release.namespace.untilReady(pods);
    const status = await kubectl('exec', 'zk-0', '--', 'zk-member', 'status');
    const [id = 'an ID'] = /(?<=^ensemble ID: )\w+/m.exec(status) ?? [];
    await until(`the record of ${id}`, async () => (await readRecord()) === id, 60_000);
    return id;
  }

  /** Returns the commands that the last pod prints, once every server is waiting. */
  async function loseAllVolumes() {
    await kubectl('delete', ...claims, ...pods.map((pod) => `pod/${pod}`), '--timeout=3m');
    await untilLogged('error[ensemble-has-served]');
    for (const pod of pods) {
      await kubectl('exec', pod, '--', 'zk-ok');
      await expect(kubectl('exec', pod, '--', 'zk-ok', '--ready')).rejects.toThrow('ensemble-has-served');
    }
    await expect(kubectl('exec', 'zk-0', '--', 'zk-ok', '--all')).rejects.toThrow('ensemble-has-served');
    const [restore = '', clear = ''] =
      (await readLog(`zk-${servers - 1}`)).match(/kubectl -n [^;\n]+/g) ?? [];
    return { restore, clear };
  }

  scenario(`served-interrupted-${servers}`, async () => {
    // A JVM that cannot start ends each container after the servers have agreed to bootstrap.
    await release.runShell(`${install},settings.ZK_JVM_FLAGS=-javaagent:/absent.jar`);
    await untilLogged('Error opening zip file');
    expect(await readRecord()).toBe('');
    await release.runShell(
      `${install.replace('install', 'upgrade')}\nkubectl delete pod --ignore-not-found --wait=false ${pods.join(' ')}`,
    );
    await untilRecorded();
    await release.runShell(
      'kubectl exec zk-0 -- zkCli.sh create /precious\nkubectl exec zk-0 -- zk-backup > BACKUP',
    );
    return {};
  });

  scenario(
    `served-kept-${servers}`,
    async () => {
      const id = await readRecord();
      const uid = await release.namespace.podUid('zk-0');
      await release.upgrade(`servers=${servers},commonAnnotations.changed=by-helm`, servers);
      await release.runShell('helm rollback zk');
      await release.applyRendered(`servers=${servers},commonAnnotations.changed=by-kubectl`);
      expect(await readRecord()).toBe(id);
      // A restart would have written the record again.
      expect(await release.namespace.podUid('zk-0')).toBe(uid);
      return {};
    },
    whenServed,
  );

  scenario(
    `served-reattach-${servers}`,
    async () => {
      const id = await readRecord();
      const originals = await Promise.all(
        claims.map(async (claim) => JSON.parse(await kubectl('get', claim, '-o=json'))),
      );
      const volumes = originals.map(({ spec }) => `pv/${spec.volumeName}`);
      const patchVolumes = (spec: object) => kubectl('patch', ...volumes, '-p', JSON.stringify({ spec }));
      const policy = await kubectl(
        'get',
        ...volumes.slice(0, 1),
        '-o=jsonpath={.spec.persistentVolumeReclaimPolicy}',
      );
      await patchVolumes({ persistentVolumeReclaimPolicy: 'Retain' });
      await loseAllVolumes();

      await release.runShell(`kubectl scale sts/zk --replicas=0\nkubectl delete ${claims.join(' ')}`);
      await patchVolumes({ claimRef: { uid: null, resourceVersion: null } });
      await release.namespace.apply(
        ...originals.map(({ apiVersion, kind, metadata: { name }, spec }) => ({
          apiVersion,
          kind,
          metadata: { name },
          spec,
        })),
      );
      await kubectl('scale', 'sts/zk', `--replicas=${servers}`);
      expect(await untilRecorded()).toBe(id);
      await patchVolumes({ persistentVolumeReclaimPolicy: policy });
      expect(await hasZnode()).toBe(true);
      return {};
    },
    whenServed,
  );

  scenario(
    `served-restore-${servers}`,
    async () => {
      await release.runShell((await loseAllVolumes()).restore);
      await untilRecorded();
      expect(await hasZnode()).toBe(true);
      return {};
    },
    whenServed,
  );

  scenario(
    `served-start-over-${servers}`,
    async () => {
      const { clear } = await loseAllVolumes();
      const { nodeName } = (await release.namespace.pod('zk-0')).spec;
      const [loop = ''] = readSectionCode('docs/kubernetes.md', 'Drain a node');
      const [drain = ''] = /kubectl drain [^&]+/.exec(loop) ?? [];
      const label = `drained=${release.namespace.name}`;
      await kubectl('label', 'pod/zk-0', label);
      const { status, text } = await release.namespace.tryShell(
        `${drain.replace('$node', nodeName)} --pod-selector=${label} --dry-run=server --timeout=5s`,
      );
      expect(status === 0, text).toBe(servers === 1);

      await release.runShell(clear);
      await untilRecorded();
      expect(await hasZnode()).toBe(false);
      return { note: `a drain ${status === 0 ? 'can' : 'cannot'} evict a waiting server` };
    },
    whenServed,
  );

  /** Returns the pod's latest command for starting over, once its log has the text. */
  async function readStartOverCommand(pod: string, text: string): Promise<string> {
    await until(`${pod} to log ${text}`, async () => (await readLog(pod)).includes(text), 180_000);
    return (await readLog(pod)).match(/kubectl -n [^;\n]+$/gm)?.at(-1) ?? '';
  }

  scenario(
    `served-wait-reinstall-${servers}`,
    async () => {
      await loseAllVolumes();
      await release.runShell('helm uninstall zk');
      await release.untilPods(0);
      await release.runShell(install);
      await untilLogged('was created again');
      await release.runShell(await readStartOverCommand('zk-0', 'was created again'));
      await untilRecorded();
      return {};
    },
    whenServed,
  );

  scenario(
    `served-wait-forbidden-${servers}`,
    async () => {
      await loseAllVolumes();
      await release.runShell('kubectl delete role/zk role/zk-served');
      await untilLogged('--start-over');
      // A volume that has not seen the record gives up on a 403 after a minute.
      const isWaiting = async () => !(await release.namespace.isReady('zk-0'));
      await holdsThroughout(isWaiting, () => 'the servers to wait', 90_000);
      for (const pod of pods) await release.runShell(await readStartOverCommand(pod, '--start-over'));
      await release.namespace.untilReady(pods);
      expect(await release.runShell('kubectl exec zk-0 -- zk-ok --all')).toContain(
        'served-record-not-written',
      );
      await release.runShell(
        `${install.replace('install', 'upgrade')}\nkubectl exec zk-0 -- zk-member record`,
      );
      await untilRecorded();
      return {};
    },
    whenServed,
  );

  scenario(
    `served-reinstall-${servers}`,
    async () => {
      const id = await readRecord();
      await release.runShell('helm uninstall zk');
      await release.untilPods(0);
      await release.runShell(install);
      expect(await untilRecorded()).toBe(id);

      await release.runShell(`helm uninstall zk\nkubectl delete ${claims.join(' ')}\n${install}`);
      expect(await untilRecorded()).not.toBe(id);
      return {};
    },
    whenServed,
  );
});

scenario('served-sasl', async () => {
  const release = await Release.create('served-sasl');
  const { namespace } = release;
  const pods = ['zk-0', 'zk-1', 'zk-2'];
  const readLog = async (pod: string) => (await namespace.tryShell(`kubectl logs ${pod}`)).text;
  const untilLogged = (pod: string, text: string) =>
    until(`${pod} to log ${text}`, async () => (await readLog(pod)).includes(text), 180_000);
  await release.runShell(`kubectl create secret generic users --from-literal=users=app:secret
    helm install zk ${chart} -f values.yaml --set 'auth.require={sasl},auth.users.secretName=users'`);
  await namespace.untilReady(pods);
  await untilLogged('zk-0', 'recorded in the ConfigMap zk-served');

  await namespace.kubectl(
    'delete',
    ...pods.flatMap((pod) => [`pvc/data-${pod}`, `pod/${pod}`]),
    '--timeout=3m',
  );
  for (const pod of pods) {
    await untilLogged(pod, 'error[ensemble-has-served]');
    expect(await namespace.isReady(pod)).toBe(false);
  }
  const [, clear = ''] = (await readLog('zk-0')).match(/kubectl -n [^;\n]+/g) ?? [];
  await release.runShell(clear);
  await namespace.untilReady(pods);
  return {};
});
