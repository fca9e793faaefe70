// Tests the defaults that depend on migrateFrom: a supplied value always wins, and a takeover adds no limit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  chart,
  containerEnvironment,
  findManifest,
  helmTemplateWith,
  lastReleaseValues,
  listErrors,
  type Manifest,
  parseManifests,
  renderChart,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const bitnami = (values: object = {}) => ({ migrateFrom: 'bitnami', ...values });
const incubator = (values: object = {}) => ({ migrateFrom: 'incubator', ...values });
const readChartFile = (file: string): Manifest => parse(readFileSync(`${chart}/files/${file}`, 'utf8'));
const earlyValues = join(import.meta.dirname, 'released-values/with-native-defaults.yaml');

async function render(...args: Parameters<typeof helmTemplateWith>): Promise<readonly Manifest[]> {
  const { status, stdout, stderr } = await helmTemplateWith(...args);
  if (status !== 0) throw new Error(stderr);
  return parseManifests(stdout);
}

function memorySettings(manifests: readonly Manifest[]): object {
  const statefulSet = findManifest(manifests, 'StatefulSet');
  const { resources } = statefulSet.spec.template.spec.containers[0];
  return { resources, heap: containerEnvironment(statefulSet).ZK_HEAP_SIZE };
}

describe.each(['bitnami', 'incubator'])('migrateFrom: %s', (migrateFrom) => {
  it('changes no default that values.yaml would hide from the templates', () => {
    const general = readChartFile('defaults.yaml');
    const hidden = Object.keys(readChartFile(`migrate-from/${migrateFrom}.yaml`).defaults).filter((path) => {
      const value = path.split('.').reduce((node, key) => node?.[key], general);
      return ![undefined, '', 'default'].includes(value);
    });
    expect(hidden).toEqual([]);
  });

  it('applies every supplied value that equals the default of a release without migrateFrom', async () => {
    const defaults = readChartFile('native-defaults.yaml');
    const values = {
      ...defaults,
      // These make every default visible, and replace the settings that only a takeover has.
      heap: '1g',
      persistence: { ...defaults.persistence, logs: { ...defaults.persistence.logs, enabled: true } },
      metrics: { ...defaults.metrics, enabled: true },
      membership: 'static',
      topologySpreadConstraints: [{ topologyKey: 'rack', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }],
      settings: { ZK_MAX_SESSION_TIMEOUT: 40000, ZK_DATA_LOG_DIR: '/var/lib/zookeeper/log' },
    };
    const withoutLabels = (manifests: readonly Manifest[]) =>
      JSON.parse(JSON.stringify(manifests), (key, value) => {
        const selectsServers = key === 'matchLabels' && !('zookeeper-clients' in value);
        return selectsServers || ['metadata', 'selector', 'env'].includes(key) ? value.name : value;
      });
    const [takeover, native] = [await renderChart({ ...values, migrateFrom }), await renderChart(values)];
    expect(withoutLabels(takeover)).toEqual(withoutLabels(native));
    expect(containerEnvironment(findManifest(takeover, 'StatefulSet'))).toEqual(
      containerEnvironment(findManifest(native, 'StatefulSet')),
    );
  });

  it('treats the defaults that --reuse-values carries over as defaults', async () => {
    const values = { migrateFrom, metrics: { enabled: true } };
    expect(await render(values, { reusedValues: lastReleaseValues })).toEqual(await renderChart(values));
  });

  it('rejects the reused defaults of a chart before 0.1.0, which would change the PVC and the user', async () => {
    const { stderr } = await helmTemplateWith({ migrateFrom }, { reusedValues: earlyValues });
    expect(listErrors(stderr)).toEqual([
      expect.stringMatching(/persistence.claimName, .*security.runAsUser/),
    ]);
    expect(stderr).toContain('--reset-then-reuse-values');
  });

  it.each([
    { imagePullPolicy: 'Always' },
    { image: { pullPolicy: 'Always' }, security: { runAsUser: 1000 } },
  ])('does not mistake %j for those defaults', async (values) => {
    const supplied = { migrateFrom, storageSubPath: 'data', zoneSpread: 'soft', ...values };
    expect(await helmTemplateWith(supplied, {})).toMatchObject({ status: 0 });
  });
});

it('accepts the reused defaults of a chart before 0.1.0 without migrateFrom', async () => {
  expect(await render({}, { reusedValues: earlyValues })).toEqual(await renderChart({}));
});

it('keeps a supplied metrics policy while it admits every client', async () => {
  const metrics = [{ namespaceSelector: {} }];
  const manifests = await renderChart(bitnami({ metrics: { enabled: true }, networkPolicy: { metrics } }));
  expect(findManifest(manifests, 'NetworkPolicy').spec.ingress.slice(1)).toEqual([
    { ports: [{ port: 2181 }] },
    { from: metrics, ports: [{ port: 9141 }] },
  ]);
});

describe('the resources and heap of a takeover', () => {
  const requests = { cpu: '250m', memory: '256Mi' };
  const micro = { requests, limits: { cpu: '375m', memory: '384Mi' } };
  const large = { requests: { cpu: 1, memory: '2Gi' }, limits: { cpu: '1500m', memory: '3Gi' } };
  const limit = { limits: { memory: '2Gi' } };

  it.each<[object, object, string | undefined]>([
    [bitnami(), { requests }, '1024m'],
    [bitnami({ resourcesPreset: 'micro' }), micro, undefined],
    [bitnami({ resourcesPreset: 'micro', resources: limit }), limit, '1024m'],
    [bitnami({ resources: { requests } }), { requests }, '1024m'],
    [bitnami({ resources: limit, heapSize: 2048 }), limit, undefined],
    [bitnami({ jvmFlags: '-Xmx3g' }), { requests }, undefined],
    [incubator(), { requests: { cpu: '500m', memory: '2Gi' } }, '2G'],
    [incubator({ resources: null }), {}, '2G'],
  ])('follow %j without cluster access', async (values, resources, heap) => {
    expect(memorySettings(await renderChart(values))).toEqual({ resources, heap });
  });

  it('are reported if the previous heap does not fit', async () => {
    expect(await renderNotes(bitnami({ resources: limit, heapSize: 2048 }))).toContain(
      'the previous heap of 2048m does not fit in the memory limit of 2Gi',
    );
  });

  async function runningWith(resources: object): Promise<Manifest> {
    const statefulSet = findManifest(await renderChart(bitnami()), 'StatefulSet');
    statefulSet.spec.template.spec.containers[0].resources = resources;
    return statefulSet;
  }

  // Columns: running resources, supplied values, whether the last release's defaults are reused, resulting resources and heap.
  it.each<[object, object, boolean, object, string | undefined]>([
    [micro, {}, false, micro, undefined],
    [{}, {}, false, {}, '1024m'],
    [micro, { resources: limit }, false, limit, '1024m'],
    [micro, { resourcesPreset: 'large' }, false, large, '1024m'],
    [
      micro,
      { resources: { limits: { memory: null } } },
      false,
      { requests, limits: { cpu: '375m' } },
      '1024m',
    ],
    [large, {}, true, large, '1024m'],
    [large, { resources: limit }, true, limit, '1024m'],
  ])('follow the running %j with %j (reused: %s)', async (running, values, isReused, resources, heap) => {
    const lookups = { StatefulSet: await runningWith(running) };
    const manifests = await render(bitnami(values), {
      lookups,
      ...(isReused && { reusedValues: lastReleaseValues }),
    });
    expect(memorySettings(manifests)).toEqual({ resources, heap });
  });

  it('follow the first pod after the StatefulSet was deleted with --cascade=orphan', async () => {
    const Pod = { spec: { containers: [{ name: 'zookeeper', resources: large }] } };
    expect(memorySettings(await render(bitnami(), { lookups: { Pod } }))).toMatchObject({ resources: large });
  });
});
