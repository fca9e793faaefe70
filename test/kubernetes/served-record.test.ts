// Tests which releases have a served record, and what the others are told.
import { describe, expect, it } from 'vitest';
import {
  containerEnvironment,
  findManifest,
  helmTemplate,
  helmTemplateWith,
  listErrors,
  type Manifest,
  parseManifests,
  renderChart,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const name = 'myzk-zookeeper-served';
const warning = 'Warning: if every volume is lost';
const sasl = { auth: { require: ['sasl'], users: { secretName: 'users' } } };
const ownedRecord = { metadata: { name, annotations: { 'meta.helm.sh/release-name': 'myzk' } } };
const always = { persistence: { servedRecord: 'always' } };

const statefulSetWith = async (values: object) => findManifest(await renderChart(values), 'StatefulSet');
const accountOf = (manifests: readonly Manifest[]): string =>
  findManifest(manifests, 'StatefulSet').spec.template.spec.serviceAccountName;

async function upgrade(values: object, lookups: Record<string, Manifest>): Promise<readonly Manifest[]> {
  const { status, stdout, stderr } = await helmTemplateWith(values, { lookups });
  expect(status, stderr).toBe(0);
  return parseManifests(stdout);
}

function expectServersToUse(record: string, manifests: readonly Manifest[]): void {
  const statefulSet = findManifest(manifests, 'StatefulSet');
  expect(containerEnvironment(statefulSet).ZK_SERVED_RECORD).toBe(record);
  expect(statefulSet.spec.template.spec.containers[0].volumeMounts).toContainEqual(
    expect.objectContaining({ name: 'api-access' }),
  );
}

/** Expects the record to be all that `account` may access. */
function expectStaticRecord(manifests: readonly Manifest[], account = 'myzk-zookeeper'): void {
  expectServersToUse(findManifest(manifests, 'ConfigMap', name).metadata.name, manifests);
  expect(accountOf(manifests)).toBe(account);
  expect(findManifest(manifests, 'Role').rules).toEqual([
    { apiGroups: [''], resources: ['configmaps'], resourceNames: [name], verbs: ['get', 'patch'] },
  ]);
  expect(findManifest(manifests, 'RoleBinding').subjects).toEqual([
    { kind: 'ServiceAccount', name: account },
  ]);
}

it('renders a record that upgrades keep and an uninstall deletes', async () => {
  const manifests = await renderChart({});
  expect(findManifest(manifests, 'ConfigMap', name)).not.toHaveProperty('data');
  for (const kind of ['ConfigMap', 'Role', 'RoleBinding'])
    expect(findManifest(manifests, kind, name).metadata).not.toHaveProperty('annotations');
  expectServersToUse(name, manifests);
  expect(await renderNotes({})).not.toContain(warning);
});

it('keeps the record after a switch to static membership', async () => {
  expectServersToUse(
    name,
    await upgrade({ membership: 'static' }, { StatefulSet: await statefulSetWith({}) }),
  );
});

describe.each([{ membership: 'static' }, sasl])('a release with %j', (base) => {
  it('uses a record that an administrator provides', async () => {
    expectServersToUse(
      'provided',
      await renderChart({ ...base, settings: { ZK_SERVED_RECORD: 'provided' } }),
    );
  });

  it.each([
    { settings: { ZK_SERVED_RECORD: name } },
    { extraEnv: [{ name: 'ZK_SERVED_RECORD', value: name }] },
  ])('adds no record or account if %j names one, even under the same name', async (provided) => {
    const values = { ...base, ...provided };
    const StatefulSet = await statefulSetWith(values);
    for (const manifests of [
      await renderChart(values),
      await upgrade(values, { StatefulSet, ConfigMap: ownedRecord }),
    ]) {
      expect(manifests.map(({ metadata }) => metadata.name)).not.toContain(name);
      expect(accountOf(manifests)).toBe('default');
    }
    expect(await renderNotes(values)).not.toContain(warning);
  });
});

it('does not adopt a ConfigMap that only has the name of the record', async () => {
  const manifests = await upgrade({ membership: 'static' }, { ConfigMap: { metadata: { name } } });
  expect(JSON.stringify(manifests)).not.toContain(name);
});

it.each([
  sasl,
  { auth: { require: ['x509'] }, tls: { client: { secretName: 'tls' } } },
  { settings: { ZK_GROUPS: '1:2:3' } },
  { ...always, membership: 'static' },
  { ...always, membership: 'static', migrateFrom: 'bitnami', fullnameOverride: 'myzk-zookeeper' },
])(
  'gives a new static release with %j the record, and an account that an uninstall deletes',
  async (values) => {
    const manifests = await renderChart(values);
    expectStaticRecord(manifests);
    expect(findManifest(manifests, 'ServiceAccount').metadata).not.toHaveProperty('annotations');
    expect(await renderNotes(values)).not.toContain(warning);
  },
);

describe('a running static release', () => {
  const withoutRecord = { ...sasl, persistence: { servedRecord: false } };

  it('keeps the default account and its pods, until it opts in as the notes advise', async () => {
    const StatefulSet = await statefulSetWith(withoutRecord);
    for (const lookups of [{ StatefulSet }, { Pod: StatefulSet.spec.template }]) {
      const manifests = await upgrade(sasl, lookups);
      expect(findManifest(manifests, 'StatefulSet').spec).toEqual(StatefulSet.spec);
      expect(manifests.map(({ kind }) => kind)).not.toContain('RoleBinding');
      expect(await renderNotes(sasl, { lookups })).toContain('--set persistence.servedRecord=always');
    }
    expectStaticRecord(await upgrade({ ...sasl, ...always }, { StatefulSet }));
  });

  it.each([
    [{ name: 'own' }, 'own'],
    [{ create: true }, 'myzk-zookeeper'],
  ])('gains the record if it has serviceAccount: %j', async (serviceAccount, account) => {
    const StatefulSet = await statefulSetWith({ ...withoutRecord, serviceAccount });
    expectStaticRecord(await upgrade({ ...sasl, serviceAccount }, { StatefulSet }), account);
  });

  it.each([sasl, {}, { ...sasl, membership: 'static' }])('keeps its record with %j', async (values) => {
    const StatefulSet = await statefulSetWith(sasl);
    expectStaticRecord(await upgrade(values, { StatefulSet, ConfigMap: ownedRecord }));
  });

  it('keeps its record after its StatefulSet and pods were deleted', async () => {
    expectStaticRecord(await upgrade({ ...sasl, membership: 'static' }, { ConfigMap: ownedRecord }));
  });

  it('gives up its record with servedRecord: false', async () => {
    const lookups = { StatefulSet: await statefulSetWith(sasl), ConfigMap: ownedRecord };
    expect(JSON.stringify(await upgrade(withoutRecord, lookups))).not.toContain(name);
  });
});

const optIn = 'persistence.servedRecord=always';
const existing = 'settings.ZK_ENSEMBLE_STATE=existing';

it.each([
  [{ persistence: { servedRecord: false } }, optIn],
  [{ membership: 'static' }, optIn],
  [{ ...sasl, membership: 'static' }, optIn],
  [{ settings: { ZK_GROUPS: '1' }, migrateFrom: 'bitnami' }, optIn],
  [{ ...sasl, serviceAccount: { create: false } }, optIn],
  [{ ...sasl, serviceAccount: { name: 'default' } }, existing],
  [{ ...sasl, rbac: { create: false } }, existing],
  [{ rbac: { create: false }, serviceAccount: { name: 'zk-server' } }, existing],
  [{ membership: 'static', settings: { ZK_ENSEMBLE_STATE: 'existing' } }, undefined],
  [{ servers: 1, persistence: { enabled: false } }, undefined],
])('has no record with %j, and advises %s', async (values, advice) => {
  expect(JSON.stringify(await renderChart(values))).not.toContain('-served');
  const notes = await renderNotes(values);
  expect(notes.split(warning)[1]?.match(/--set (\S+)/)?.[1]).toBe(advice);
});

it.each([{ rbac: { create: false } }, { serviceAccount: { name: 'default' } }])(
  'rejects servedRecord: always with %j',
  async (values) => {
    const { stderr } = await helmTemplate({ ...sasl, ...always, ...values });
    expect(listErrors(stderr)).toEqual([expect.stringContaining('persistence.servedRecord is always')]);
  },
);
