// Tests upgrades and rollbacks of an installed release, and values that must survive YAML rendering.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  findManifest,
  helmTemplateWith,
  helmUpgrade,
  lastReleaseValues,
  type Manifest,
  parseManifests,
  renderChart as render,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const backup = { enabled: true, claimName: 'backups' };

const statefulSetWith = async (values: object) => findManifest(await render(values), 'StatefulSet');

describe('the complete values of the last release', () => {
  it.each([
    {},
    { membership: 'static', servers: 1, persistence: { enabled: false } },
    { backup, autoscaling: { enabled: true }, metrics: { enabled: true, dashboard: { enabled: true } } },
  ])('render like the current defaults with --reuse-values and %j', async (values) => {
    const { stdout } = await helmTemplateWith(values, { reusedValues: lastReleaseValues });
    expect(parseManifests(stdout)).toEqual(await render(values));
  });

  it('render like the current defaults as a values file', async () => {
    expect(await render(parse(readFileSync(lastReleaseValues, 'utf8')))).toEqual(await render({}));
  });
});

it('does not restore a default that is removed with null', async () => {
  const dashboard = { enabled: true, labels: { grafana_dashboard: null } };
  const manifests = await render({ metrics: { enabled: true, dashboard }, networkPolicy: { metrics: null } });
  expect(JSON.stringify(findManifest(manifests, 'NetworkPolicy'))).not.toContain('7000');
  expect(findManifest(manifests, 'ConfigMap', 'dashboard').metadata.labels).not.toHaveProperty(
    'grafana_dashboard',
  );
});

it('raises a short grace period for auto membership, with a warning', async () => {
  const values = { terminationGracePeriodSeconds: 30 };
  expect((await statefulSetWith(values)).spec.template.spec.terminationGracePeriodSeconds).toBe(60);
  expect(await renderNotes(values)).toContain('terminationGracePeriodSeconds was raised from 30 to 60');
});

describe('the rollingUpdate options that an earlier upgrade left in the values', () => {
  // Bitnami's values have the empty map.
  it.each([{ partition: 2 }, { partition: 0 }, { maxUnavailable: 1 }, {}, null])(
    'are omitted with OnDelete: %j',
    async (rollingUpdate) => {
      const { spec } = await statefulSetWith({ updateStrategy: { type: 'OnDelete', rollingUpdate } });
      expect(spec.updateStrategy).toEqual({ type: 'OnDelete' });
    },
  );

  it.each([{ maxUnavailable: 1 }, { maxUnavailable: 1, partition: null }])(
    'include a partition, so that a rollback resets the one that halted a rollout: %j',
    async (rollingUpdate) => {
      const { spec } = await statefulSetWith({ updateStrategy: { rollingUpdate } });
      expect(spec.updateStrategy.rollingUpdate).toEqual({ maxUnavailable: 1, partition: 0 });
    },
  );

  const withPartition = (partition: number | null, type = 'RollingUpdate') => ({
    updateStrategy: { type, rollingUpdate: { partition } },
  });

  it.each([1, 2, 3])('cause a warning that names the reset while partition %i applies', async (partition) => {
    expect(await renderNotes(withPartition(partition))).toMatch(
      new RegExp(
        `^Warning: .*partition is ${partition}\\b.*\\n.* updateStrategy.rollingUpdate.partition: 0`,
        'm',
      ),
    );
  });

  it.each([
    {},
    withPartition(0),
    withPartition(null),
    withPartition(2, 'OnDelete'),
    { ...withPartition(2), diagnosticMode: true },
  ])('cause no warning with %j', async (values) => {
    expect(await renderNotes(values)).not.toContain('partition');
  });
});

describe('a change to the PVC templates', () => {
  const logs = (storage: string) => ({ persistence: { logs: { enabled: true, storage } } });

  // Columns: installed values, values of the upgrade, part of the error message.
  it.each<[object, object, string]>([
    [{}, { storage: '20Gi' }, 'patch pvc datadir-myzk-zookeeper-0 datadir-myzk-zookeeper-1 datadir-'],
    [{ membership: 'dynamic' }, { storage: '20Gi' }, '--set membership=dynamic,bootstrapServers=3,servers=3'],
    [{}, { storage: '5Gi' }, 'fix: set storage: 10Gi'],
    [logs('1Gi'), logs('2Gi'), 'persistence.logs.storage changes from 1Gi to 2Gi'],
    [{}, logs('1Gi'), 'from [datadir] to [datadir datalogdir]'],
    [{}, { storageClass: 'fast' }, 'storageClass changes from null to "fast"'],
    [{}, { storageAccessMode: 'ReadWriteOncePod' }, 'storageAccessMode changes'],
    [{}, { storageLabels: { tier: 'data' } }, 'storageLabels changes'],
  ])('rejects %j to %j with a fix', async (before, after, text) => {
    const outcome = await helmUpgrade(after, await statefulSetWith(before));
    expect(outcome).toMatchObject({ status: 1, stderr: expect.stringContaining(text) });
  });

  const ephemeral = { servers: 1, persistence: { enabled: false } };
  it.each([
    [{}, { storage: '10240Mi' }],
    [ephemeral, { ...ephemeral, storage: '20Gi' }],
  ])('accepts %j to %j, which renders equivalent templates', async (before, after) => {
    expect(await helmUpgrade(after, await statefulSetWith(before))).toMatchObject({ status: 0 });
  });
});

describe('a rollback between membership modes', () => {
  it('keeps the RBAC objects in every later static revision, for a rollback to dynamic membership', async () => {
    let running = await statefulSetWith({});
    for (const values of [{ membership: 'static' }, {}]) {
      const manifests = parseManifests((await helmUpgrade(values, running)).stdout);
      expect(manifests.map(({ kind }) => kind)).toEqual(
        expect.arrayContaining(['ServiceAccount', 'Role', 'RoleBinding']),
      );
      running = findManifest(manifests, 'StatefulSet');
    }
  });

  it.each(['ServiceAccount', 'Role', 'RoleBinding'])('keeps the %s for terminating pods', async (kind) => {
    expect(findManifest(await render({}), kind, 'zookeeper').metadata.annotations).toEqual({
      'helm.sh/resource-policy': 'keep',
    });
  });
});

it('renders names that look like numbers as strings', async () => {
  const name = '2024';
  const monitor = { enabled: true, namespace: name };
  const values = {
    fullnameOverride: 'zk',
    ...{ nameOverride: name, storageSubPath: name, storageClass: name, priorityClassName: name },
    persistence: { claimName: name },
    serviceAccount: { create: true, name },
    auth: { users: { secretName: name, key: name } },
    backup: { enabled: true, claimName: name },
    metrics: { enabled: true, serviceMonitor: monitor, prometheusRule: monitor, dashboard: monitor },
  };
  expect(JSON.stringify(await render(values, { name })).match(/"[^"]+":\[?2024\b/g)).toBeNull();
});

it('disables dynamic provisioning for storageClass "-"', async () => {
  const { spec } = await statefulSetWith({ storageClass: '-' });
  expect(spec.volumeClaimTemplates[0].spec.storageClassName).toBe('');
});

it('shortens long CronJob names to 52 characters and keeps them distinct', async () => {
  const cronJobName = async (suffix: string) =>
    findManifest(await render({ backup, fullnameOverride: suffix.padStart(52, 'z') }), 'CronJob').metadata
      .name;
  expect(await cronJobName('a')).toHaveLength(52);
  expect(await cronJobName('a')).not.toBe(await cronJobName('b'));
});

it.each([
  [{}, '1048575'],
  [{ settings: { ZK_MAX_BUFFER: '4M' } }, '4194304'],
  [{ settings: { ZK_MAX_BUFFER: '0x9fffff' } }, '0x9fffff'],
  [{ settings: { ZK_MAX_BUFFER: 5_000_000 } }, '5000000'],
  [{ extraEnv: [{ name: 'ZK_MAX_BUFFER', value: '2048Ki' }] }, '2097152'],
  [{ settings: { ZK_MAX_BUFFER: '4M', ZK_JVM_FLAGS: '-Djute.maxbuffer=0x800000 -Xss1m' } }, '0x800000'],
  [{ settings: { ZK_JVM_FLAGS: '-Djute.maxbuffer=4m' } }, '1048575'],
])('bases the size alert for %j on %s bytes', async (values, limit) => {
  const manifests = await render({
    metrics: { enabled: true, prometheusRule: { enabled: true } },
    ...values,
  });
  expect(JSON.stringify(findManifest(manifests, 'PrometheusRule'))).toContain(`size) / ${limit} > 0.8`);
});

it('covers both volumes in the disk alerts, whatever their names', async () => {
  const manifests = await render({
    metrics: { enabled: true, prometheusRule: { enabled: true } },
    persistence: { claimName: 'data', logs: { enabled: true, claimName: 'wal' } },
  });
  expect(JSON.stringify(findManifest(manifests, 'PrometheusRule'))).toContain(
    '(data|wal)-myzk-zookeeper-[0-9]+',
  );
});

it.each([
  [{}, 'true'],
  [{ settings: { ZK_AUTO_RESYNC: false } }, 'false'],
  [{ extraEnv: [{ name: 'ZK_AUTO_RESYNC', value: 'false' }] }, 'false'],
])('with %j, sets ZK_AUTO_RESYNC exactly once, to %s', async (values, value) => {
  const { env } = (await statefulSetWith(values)).spec.template.spec.containers[0];
  expect(env.filter(({ name }: Manifest) => name === 'ZK_AUTO_RESYNC')).toMatchObject([{ value }]);
});
