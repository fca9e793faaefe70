// Tests the plain manifests under client traffic: the commands in docs/kubernetes.md, pod disruptions and volume loss.
// The scenarios run in order and share one ensemble.

import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
import { holdsThroughout, until } from '../support/process/poll.ts';
import { freeze } from './freeze.ts';
import { checkout, Namespace } from './namespace.ts';
import type { Measurements } from './report.ts';
import { scenario, secondsSince, shareDeployment } from './scenario.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/kubernetes.md';
const backupGuide = 'docs/backup.md';
const pods = ['zk-0', 'zk-1', 'zk-2'];
const serverAddress = (pod: string) => `${pod}.zk-headless:2181`;

let namespace: Namespace;
let traffic: Traffic;
let installationSeconds: string;

shareDeployment(async () => {
  namespace = await Namespace.create('plain', 'restricted');
  symlinkSync(checkout, join(namespace.directory, 'zk-bootstrap'));
  const [overlay = ''] = readSectionCode(guide, 'Install', 'yaml');
  namespace.write('kustomization.yaml', namespace.localize(overlay));
  const [, install = ''] = readSectionCode(guide, 'Install');
  const start = Date.now();
  // The suite has already created the namespace, with its Pod Security Standard label.
  await namespace.runShell(install.replace(/^kubectl create namespace .*$/m, ''));
  installationSeconds = secondsSince(start);
  traffic = await Traffic.create(namespace);
});

/** Measures client traffic while `action` runs and until all pods are ready again. */
function measureDuring(action: () => Promise<void>): Promise<Measurements> {
  return traffic.measureDuring('zk:2181', pods.map(serverAddress), async () => {
    await action();
    await namespace.untilReady(pods);
  });
}

/** Runs `action`, then waits until each named pod has been replaced and is ready. */
async function untilReplaced(names: readonly string[], action: () => Promise<unknown>): Promise<void> {
  await namespace.untilReplaced(names, action);
  await namespace.untilReady(names);
}

scenario('install', async () => {
  for (const pod of pods) expect(await namespace.isReady(pod)).toBe(true);
  return { note: `ready after ${installationSeconds} s` };
});

scenario('verify', async () => {
  const commands = readSectionCode(guide, 'Verify')[0] ?? '';
  const nonInteractive = commands
    .split('\n')
    .filter((line) => !/port-forward|exec -it/.test(line))
    .join('\n');
  const text = await namespace.runShell(nonInteractive);
  expect(text).toMatch(/^ok: 3 of 3 serve/m);
  expect(text).toMatch(/^bar$/m);
  return { note: 'except the interactive commands' };
});

describe('disruptions under client traffic', () => {
  scenario('update', () =>
    measureDuring(async () => {
      const [checkHealth = '', waitForRollout = ''] = readSectionLines(guide, 'Update', 'kubectl');
      await namespace.runShell(checkHealth);
      await namespace.kubectl('rollout', 'restart', 'statefulset/zk');
      await namespace.runShell(waitForRollout);
    }),
  );

  scenario('eviction', () =>
    measureDuring(async () => {
      for (const pod of pods) await untilReplaced([pod], () => namespace.evict(pod));
    }),
  );

  scenario('delete-one', () =>
    measureDuring(() => untilReplaced(['zk-1'], () => namespace.kubectl('delete', 'pod', 'zk-1'))),
  );

  scenario('delete-two', () =>
    measureDuring(() =>
      untilReplaced(['zk-0', 'zk-1'], () => namespace.kubectl('delete', 'pod', 'zk-0', 'zk-1')),
    ),
  );

  scenario('delete-all', () =>
    measureDuring(() => untilReplaced(pods, () => namespace.kubectl('delete', 'pod', ...pods))),
  );

  scenario('force', () =>
    measureDuring(() =>
      untilReplaced(['zk-2'], () =>
        namespace.kubectl('delete', 'pod', 'zk-2', '--force', '--grace-period=0'),
      ),
    ),
  );

  scenario('frozen', async () => {
    const start = Date.now();
    let recoverySeconds = '';
    const measurements = await measureDuring(async () => {
      await freeze(namespace, 'zk-1');
      await until('zk-1 to be restarted', async () => (await restartCount('zk-1')) > 0, 180_000);
      await namespace.untilReady(['zk-1']);
      recoverySeconds = secondsSince(start);
    });
    return { ...measurements, note: `serving again after ${recoverySeconds} s` };
  });

  scenario('refused', () =>
    measureDuring(async () => {
      const overlay = readFileSync(join(namespace.directory, 'kustomization.yaml'), 'utf8');
      const value = { name: 'ZK_TICK_TIME', value: '2s' };
      const patch = JSON.stringify([{ op: 'add', path: '/spec/template/spec/containers/0/env/-', value }]);
      const patches = JSON.stringify([{ target: { kind: 'StatefulSet' }, patch }]);
      namespace.write('kustomization.yaml', `${overlay}patches: ${patches}\n`);
      await namespace.runShell('kubectl apply -k .');
      await until(
        'kubectl describe to show the error for zk-2',
        async () => /error\[invalid-value\]: ZK_TICK_TIME: .*\n\s*fix: /.test(await describePod('zk-2')),
        120_000,
      );
      expect(await namespace.isReady('zk-0')).toBe(true);
      expect(await namespace.isReady('zk-1')).toBe(true);
      namespace.write('kustomization.yaml', overlay);
      const output = await namespace.runShell(
        readSectionLines(guide, 'Return to the last good revision', 'kubectl').join('\n'),
      );
      expect(output).toMatch(/^ok: zk:2181 is ready/m);
    }),
  );

  scenario('lost-claim', () =>
    measureDuring(() => untilReplaced(['zk-2'], () => namespace.runShell(replaceVolumeCommands()))),
  );
});

const replaceVolumeCommands = () => readSectionCode('docs/operations.md', 'Replace a volume')[0] ?? '';

describe('volume loss', () => {
  scenario('lost-majority', async () => {
    await createZnode('/kept', 'before');
    await namespace.kubectl('delete', 'pvc', 'data-zk-1', 'data-zk-2', '--wait=false');
    await namespace.kubectl('delete', 'pod', 'zk-1', 'zk-2');
    await until('all to run', async () => (await Promise.all(pods.map(isRunning))).every(Boolean), 120_000);
    const noneIsReady = async () =>
      !(await Promise.all(pods.map((pod) => namespace.isReady(pod)))).some(Boolean);
    await until('zk-0 to notice that the quorum is lost', noneIsReady);
    await holdsThroughout(noneIsReady, () => 'no server to serve', 45_000);
    return { note: 'observed for 45 s' };
  });

  scenario(
    'restore-young',
    async () => {
      // zk-0 has the only intact volume.
      await namespace.runShell(readSectionLines(backupGuide, 'Back up', 'kubectl').join('\n'));
      await deleteAllVolumes();
      await restore();
      expect(await readOnAllServers('/kept')).toContain('before');
      return { note: 'verified on every server' };
    },
    { after: 'lost-majority' },
  );

  scenario(
    'restore-old',
    async () => {
      expect(existsSync(join(namespace.directory, 'zookeeper.tar'))).toBe(true);
      // Add writes and an election, so that the backup has an old epoch and an old zxid.
      await createZnode('/later', 'x');
      await untilReplaced(pods, () => namespace.kubectl('delete', 'pod', ...pods));
      await createZnode('/later2', 'x');
      await deleteAllVolumes();
      await restore();
      expect(await readOnAllServers('/kept')).toContain('before');
      expect(await tryRead('/later')).toMatch(/NoNode|does not exist/);
      return { note: 'verified on every server; writes after the backup are gone' };
    },
    { after: 'restore-young' },
  );
});

scenario('uninstall-manifests', async () => {
  const overlay = readFileSync(join(namespace.directory, 'kustomization.yaml'), 'utf8');
  const component = '  - zk-bootstrap/deploy/kubernetes/components/backup\n';
  const labels = 'labels: [{ pairs: { app.kubernetes.io/component: zookeeper } }]\n';
  namespace.write('kustomization.yaml', overlay.replace('components:\n', `${labels}$&${component}`));
  await namespace.runShell('kubectl apply -k .');
  const [, uninstall = ''] = readSectionCode(guide, 'Uninstall');
  await namespace.runShell(uninstall);
  const remaining = await namespace.runShell('kubectl get -k . --ignore-not-found -o=name');
  expect(remaining).toBe('persistentvolumeclaim/zk-backups');
  const claims = await namespace.kubectl('get', 'pvc', '-o=name');
  for (const pod of pods) expect(claims).toContain(`data-${pod}`);
  return { note: 'only the data and backup PVCs remain' };
});

/** Deletes all PVCs and pods together. An empty ensemble then bootstraps and serves. */
async function deleteAllVolumes(): Promise<void> {
  await namespace.kubectl('delete', 'pvc', ...pods.map((pod) => `data-${pod}`), '--wait=false');
  await untilReplaced(pods, () => namespace.kubectl('delete', 'pod', ...pods));
  expect(await tryRead('/kept')).toMatch(/NoNode|does not exist/);
}

/** Restores over a serving ensemble. The first command is rejected and prints the confirmation flag for the second. */
async function restore(): Promise<void> {
  const [first = '', ...remaining] = readSectionCode('docs/restore.md', 'Restore over a serving ensemble');
  const { text } = await namespace.tryShell(first);
  const pattern = /--replace-ensemble=\w+/;
  const [confirmation = 'nothing'] = pattern.exec(text) ?? [];
  expect(confirmation, text).toMatch(pattern);
  await namespace.runShell(remaining.join('\n').replace(pattern, confirmation));
  await namespace.untilReady(pods);
}

async function createZnode(path: string, value: string): Promise<void> {
  await namespace.kubectl('exec', 'zk-0', '--', 'zkCli.sh', 'create', path, value);
}

/** Reads a znode on every server. Returns the first output that lacks "before", or else the last output. */
async function readOnAllServers(path: string): Promise<string> {
  const outputs = await Promise.all(
    pods.map((pod) => namespace.kubectl('exec', pod, '--', 'zkCli.sh', 'get', path)),
  );
  return outputs.reduce((common, text) => (common.includes('before') ? text : common), 'before');
}

async function tryRead(path: string): Promise<string> {
  return (await namespace.tryShell(`kubectl -n zookeeper exec zk-0 -- zkCli.sh get ${path}`)).text;
}

async function isRunning(pod: string): Promise<boolean> {
  const { status } = await namespace.pod(pod).catch(() => ({ status: {} }));
  return status.phase === 'Running' && status.containerStatuses?.[0]?.state.running !== undefined;
}

async function restartCount(pod: string): Promise<number> {
  return (await namespace.pod(pod)).status.containerStatuses?.[0]?.restartCount ?? 0;
}

function describePod(pod: string): Promise<string> {
  return namespace.kubectl('describe', 'pod', pod);
}
