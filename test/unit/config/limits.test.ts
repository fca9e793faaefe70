// Tests that the default initLimit doubles until it covers a snapshot transfer, and that an explicit limit is kept.
import { mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { strictModeError } from '../../../src/server/report.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { readSnapshotBytes } from '../../../src/volume/read.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const pod = buildHost('zk-0.zk.default.svc.cluster.local');
const single = { ZK_REPLICAS: '1', ZK_MEMBERSHIP: 'static' };

describe('initLimit sizing', () => {
  it.each([
    { mebibytes: 0, environment: {}, ticks: 10, warns: false },
    { mebibytes: 80, environment: {}, ticks: 10, warns: false },
    { mebibytes: 81, environment: {}, ticks: 20, warns: false },
    { mebibytes: 480, environment: {}, ticks: 80, warns: false },
    { mebibytes: 480, environment: { ZK_MEMBERSHIP: 'dynamic' }, ticks: 80, warns: false },
    { mebibytes: 480, environment: single, ticks: 10, warns: false },
    {
      mebibytes: 480,
      environment: { ...single, ZK_EXTRA_CONFIG: 'standaloneEnabled=false' },
      ticks: 10,
      warns: false,
    },
    { mebibytes: 480, environment: { ...single, ZK_MEMBERSHIP: 'dynamic' }, ticks: 80, warns: false },
    { mebibytes: 480, environment: { ZK_TICK_TIME: '500' }, ticks: 320, warns: false },
    { mebibytes: 480, environment: { ZK_INIT_LIMIT: '60' }, ticks: 60, warns: false },
    { mebibytes: 480, environment: { ZK_INIT_LIMIT: '10' }, ticks: 10, warns: true },
  ])(
    'writes initLimit=$ticks for a $mebibytes MiB snapshot with $environment',
    ({ mebibytes, environment, ticks, warns }) => {
      const server = buildServer({ ZK_REPLICAS: '3', ...environment }, pod, {
        snapshotBytes: mebibytes * 1024 ** 2,
      });
      const { plan, problems } = buildPlan(server, { kind: 'bootstrapped' });
      expect(JSON.stringify(plan).match(/initLimit=\d+/g)).toEqual([`initLimit=${ticks}`]);
      expect(problems.some(({ id }) => id === 'init-limit-too-short')).toBe(warns);
    },
  );

  it('does not stop a strict server whose data has outgrown an explicit limit', () => {
    const environment = { ZK_REPLICAS: '3', ZK_INIT_LIMIT: '10', ZK_STRICT: 'true' };
    const server = buildServer(environment, pod, { snapshotBytes: 1024 ** 3 });
    const warnings = buildPlan(server).problems.filter(({ severity }) => severity === 'warning');
    expect(warnings).toMatchObject([{ id: 'init-limit-too-short' }]);
    expect(strictModeError(server.settings, warnings)).toBeUndefined();
  });

  // Columns: title, file sizes, estimate. The estimate is the larger of the two newest snapshots, whose names end in a
  // hexadecimal zxid. A compressed snapshot counts four times.
  it.each([
    ['no snapshot', { 'log.1': 900 }, 0],
    ['a truncated newest snapshot', { 'snapshot.9': 900, 'snapshot.a': 500, 'snapshot.10': 7 }, 500],
    ['a compressed snapshot', { 'snapshot.1.snappy': 100 }, 400],
  ])('estimates the snapshot size with %s', (_title, files, bytes) => {
    using volume = temporaryDirectory();
    mkdirSync(`${volume.path}/version-2`);
    for (const [name, size] of Object.entries(files))
      writeFileSync(`${volume.path}/version-2/${name}`, Buffer.alloc(size));
    expect(readSnapshotBytes(volume.path)).toBe(bytes);
  });
});
