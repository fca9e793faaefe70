// Tests which steps the refusal of snapshots without their log directory offers.
import { expect, it } from 'vitest';
import type { Mount } from '../../../../../src/base/mounts.ts';
import { buildPlan } from '../../../../../src/server/validate.ts';
import { emptyVolume } from '../../../../../src/volume/volume.ts';
import { buildHost, buildServer } from '../../../../support/fixtures/settings.ts';
import { data, dataDir, historyOf, logDir, servers } from '../../../../support/fixtures/volume.ts';

const dataVolume: Mount = { path: dataDir, kind: 'explicit' };
const moveLogs = `ZK_DATA_LOG_DIR=${dataDir}`;

function fixFor(replicas: number, containerMounts: readonly Mount[], history?: string) {
  const volume = { ...emptyVolume, ...data, hasTransactionLogs: false, lacksLogDirectory: true, history };
  const server = buildServer({ ZK_REPLICAS: String(replicas) }, buildHost('zk-0.zk'), {
    volume,
    containerMounts,
  });
  return buildPlan(server).problems.find(({ id }) => id === 'transaction-logs-missing')?.fix;
}

it.each<[string, readonly Mount[]]>([
  ["the container's file system", []],
  ['an anonymous volume', [{ path: logDir, kind: 'anonymous' }]],
  ['an emptyDir', [{ path: logDir, kind: 'explicit', scratch: 'emptyDir' }]],
])('moves logs from %s to the data volume, one member at a time', (_name, mounts) => {
  const fix = fixFor(3, [dataVolume, ...mounts]);
  expect(fix).toContain(`${moveLogs}, on one member at a time and only while the others serve as a majority`);
  expect(fix).not.toMatch(/zk-member|mkdir/);
});

it.each<[string, readonly Mount[]]>([
  ['a volume of their own', [dataVolume, { path: logDir, kind: 'explicit' }]],
  ['the data volume', [{ path: '/var/lib/zookeeper', kind: 'explicit' }]],
  ['a machine without containers', []],
])('leaves logs on %s, where the other members keep theirs', (_name, mounts) => {
  expect(fixFor(3, mounts)).toContain('zk-member resync');
  expect(fixFor(3, mounts)).not.toContain(moveLogs);
});

it('tells a single server what moving the logs gives up', () => {
  expect(fixFor(1, [dataVolume])).toContain(
    `${moveLogs}, which gives up every write since the last snapshot`,
  );
});

it('replaces the data of a volume whose history would show the lost logs', () => {
  expect(fixFor(3, [dataVolume], historyOf(servers(3)))).toContain(`${moveLogs} and ZK_AUTO_RESYNC=true`);
  expect(fixFor(1, [dataVolume], historyOf([]))).toContain(`${moveLogs}, and restore a backup`);
  expect(fixFor(3, [], historyOf(servers(3)))).not.toContain('mkdir');
});
