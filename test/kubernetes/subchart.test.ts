// Tests the chart as a conditional, aliased dependency, and the global values that it shares with a parent chart.
import { beforeAll, describe, expect, it } from 'vitest';
import { helm, installHelm3 } from '../support/kubernetes/kubernetes-tools.ts';
import {
  findManifest,
  helmTemplate,
  helmUpgrade,
  listErrors,
  type Manifest,
  parseManifests,
  renderChart,
  stubLookups,
} from '../support/kubernetes/manifests.ts';
import { writeParentChart } from '../support/kubernetes/parent-chart.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const statefulSetWith = async (values: object) => findManifest(await renderChart(values), 'StatefulSet');

describe.each(['Helm 4', 'Helm 3'])('a parent chart under %s', (version) => {
  let helmPath = helm;
  beforeAll(async () => {
    if (version === 'Helm 3') helmPath = await installHelm3();
  }, 1_200_000);

  /** Renders a parent whose own values.yaml has `values` under the alias. */
  async function renderParent(values: object, alias = 'zookeeper', template = '') {
    using directory = temporaryDirectory();
    writeParentChart(directory.path, { alias, values: { enabled: true, ...values }, template });
    return await helmTemplate({}, { directory: directory.path, helmPath });
  }

  it('may pass down its own keys, and null for any value', async () => {
    const { stdout } = await renderParent({
      url: '',
      port: 2181,
      resources: null,
      tls: null,
      image: { tag: null },
      global: { imageRegistry: null, cloud: 'other' },
    });
    expect(findManifest(parseManifests(stdout), 'StatefulSet').spec.replicas).toBe(3);
  });

  it("is told about misspelled values and other charts' values", async () => {
    const { stderr } = await renderParent({
      sevrers: 1,
      storageclass: 'fast',
      replicaCount: 1,
      auth: { kerberos: true },
    });
    expect(listErrors(stderr)).toHaveLength(4);
    expect(stderr).toContain('fix: did you mean servers?');
    expect(stderr).toContain('fix: did you mean storageClass?');
  });

  it("can read Bitnami's values, including the defaults, and finds the Service under its alias", async () => {
    const template = `{{ with .Values.keeper -}}
kind: ConfigMap
apiVersion: v1
metadata: { name: parent }
data: { read: "{{ .replicaCount }} {{ .containerPorts.client }} {{ .service.ports.client }}" }
{{- end }}`;
    const { stdout } = await renderParent({ migrateFrom: 'bitnami', replicaCount: 3 }, 'keeper', template);
    const manifests = parseManifests(stdout);
    expect(findManifest(manifests, 'ConfigMap', 'parent').data.read).toBe('3 2181 2181');
    expect(findManifest(manifests, 'Service', 'myzk-keeper').spec.ports[0].port).toBe(2181);
  });
});

it('prefixes the values that a volume expansion must pin with the alias', async () => {
  using directory = temporaryDirectory();
  writeParentChart(directory.path, { alias: 'keeper', values: { storage: '20Gi' }, template: '' });
  stubLookups(`${directory.path}/charts/zk-bootstrap`, { StatefulSet: await statefulSetWith({}) });
  const { stderr } = await helmTemplate({}, { directory: directory.path });
  expect(stderr).toContain('--set keeper.membership=auto,keeper.bootstrapServers=3,keeper.servers=3');
});

describe('the storage class', () => {
  const global = { storageClass: 'global', defaultStorageClass: 'fallback' };
  const classOf = ({ spec }: Manifest) => spec.volumeClaimTemplates[0].spec.storageClassName;

  it.each([
    [{ global }, 'global'],
    [{ global: { defaultStorageClass: 'fallback' } }, 'fallback'],
    [{ global, storageClass: 'own' }, 'own'],
    [{ global, migrateFrom: 'bitnami', persistence: { storageClass: 'own' } }, 'global'],
    [{ global, persistence: { useGlobalStorageClass: false } }, undefined],
  ])('with %j is %s', async (values, expected) => {
    expect(classOf(await statefulSetWith(values))).toBe(expected);
  });

  it.each([
    ['', undefined],
    ['-', ''],
    ['fast', 'fast'],
  ])('stays %j on an existing StatefulSet when a global class is set', async (storageClass, expected) => {
    const { stdout } = await helmUpgrade({ global }, await statefulSetWith({ storageClass }));
    expect(classOf(findManifest(parseManifests(stdout), 'StatefulSet'))).toBe(expected);
  });
});

it.each([
  ['force', [], false],
  ['auto', ['security.openshift.io/v1'], false],
  ['auto', [], true],
  ['', ['security.openshift.io/v1'], true],
])(
  'with adaptSecurityContext %j and the APIs %j, sets user IDs: %s',
  async (adaptSecurityContext, apiVersions, setsIds) => {
    const values = { global: { compatibility: { openshift: { adaptSecurityContext } } } };
    const { stdout } = await helmTemplate(values, { apiVersions });
    expect(stdout).toContain('kind: StatefulSet');
    expect(/runAsUser|runAsGroup|fsGroup/.test(stdout)).toBe(setsIds);
  },
);
