// Tests migrateFrom: a release keeps the other chart's layout and defaults, and each of that chart's values is either
// applied or rejected.
import { describe, expect, it } from 'vitest';
import {
  containerEnvironment,
  findManifest,
  helmTemplate,
  helmUpgrade,
  listErrors,
  type Manifest,
  renderChart,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const bitnami = (values: object = {}) => ({ migrateFrom: 'bitnami', ...values });
const statefulSetWith = async (values: object) => findManifest(await renderChart(values), 'StatefulSet');
const podSpecWith = async (values: object) => (await statefulSetWith(values)).spec.template.spec;

const bitnamiSelector = {
  'app.kubernetes.io/name': 'zookeeper',
  'app.kubernetes.io/instance': 'myzk',
  'app.kubernetes.io/component': 'zookeeper',
};

describe('migrateFrom: bitnami', () => {
  it('quotes the label values that select clients', async () => {
    const networkPolicy = {
      allowExternal: false,
      ingressNSMatchLabels: { kafka: true },
      ingressNSPodMatchLabels: { tier: 1 },
    };
    const { spec } = findManifest(await renderChart(bitnami({ networkPolicy })), 'NetworkPolicy');
    expect(spec.ingress[1].from).toContainEqual({
      namespaceSelector: { matchLabels: { kafka: 'true' } },
      podSelector: { matchLabels: { tier: '1' } },
    });
  });

  it("keeps that chart's selector, PVCs, user, size and open ports", async () => {
    const manifests = await renderChart(bitnami({ metrics: { enabled: true } }));
    const statefulSet = findManifest(manifests, 'StatefulSet');
    expect(statefulSet.spec).toMatchObject({
      replicas: 1,
      minReadySeconds: 35,
      selector: { matchLabels: bitnamiSelector },
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { resources: { requests: { storage: '8Gi' } } } },
      ],
    });
    expect(statefulSet.spec.template.spec).toMatchObject({
      securityContext: { runAsUser: 1001, fsGroup: 1001 },
      affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{}] } },
    });
    expect(containerEnvironment(statefulSet).ZK_DATA_LOG_DIR).toBe('/var/lib/zookeeper/data');
    expect(findManifest(manifests, 'NetworkPolicy').spec.ingress[1]).toEqual({
      ports: [{ port: 2181 }, { port: 9141 }],
    });
    expect(findManifest(manifests, 'Service', '-metrics').spec.ports[0].port).toBe(9141);
  });

  it('translates the server settings', async () => {
    const statefulSet = await statefulSetWith(
      bitnami({
        replicaCount: '5',
        minServerId: 0,
        tickTime: 3000,
        heapSize: 2048,
        resourcesPreset: 'large',
        snapCount: 1000000,
        autopurge: { purgeInterval: 0 },
        fourlwCommandsWhitelist: 'srvr,cons',
        containerPorts: { client: 2182 },
      }),
    );
    expect(containerEnvironment(statefulSet)).toMatchObject({
      ZK_REPLICAS: '5',
      ZK_ID_OFFSET: '0',
      ZK_TICK_TIME: '3000',
      ZK_HEAP_SIZE: '2048m',
      ZK_EXTRA_CONFIG: 'snapCount=1000000',
      ZK_PURGE_INTERVAL: '0',
      ZK_4LW_COMMANDS_WHITELIST: 'srvr, cons, ruok, mntr, conf, envi',
      ZK_CLIENT_PORT: '2182',
    });
  });

  it('adopts the transaction log PVCs if dataLogDir is set', async () => {
    const statefulSet = await statefulSetWith(bitnami({ dataLogDir: '/bitnami/zookeeper/dataLog' }));
    expect(statefulSet.spec.template.spec.containers[0].volumeMounts).toContainEqual({
      name: 'data-log',
      mountPath: '/var/lib/zookeeper/log',
    });
    expect(containerEnvironment(statefulSet)).not.toHaveProperty('ZK_DATA_LOG_DIR');
  });

  it('needs no edit for values at their default, or behind a switch that is off', async () => {
    const values = bitnami({
      command: ['/scripts/setup.sh'],
      diagnosticMode: { enabled: false, command: ['sleep'] },
      auth: { client: { enabled: false, clientUser: 'app' }, quorum: { enabled: false, learnerUser: '' } },
      tls: { client: { enabled: false, auth: 'none', keystorePath: '/keystore.jks' } },
      service: {
        externalTrafficPolicy: 'Cluster',
        sessionAffinity: 'None',
        nodePorts: { client: '', tls: '' },
      },
      customLivenessProbe: { exec: { command: ['sh', '-c', 'echo ruok | nc localhost 2181'] } },
      lifecycleHooks: {},
      updateStrategy: { rollingUpdate: {} },
      heapSize: 1024,
    });
    expect(await renderChart(values)).toEqual(await renderChart(bitnami()));
  });

  it.each<[string, object, Manifest]>([
    ['templates', { nodeSelector: { pool: '{{ .Release.Name }}' } }, { nodeSelector: { pool: 'myzk' } }],
    ['pod fields', { schedulerName: 'custom' }, { schedulerName: 'custom' }],
    [
      'user 1000',
      { containerSecurityContext: { runAsUser: 1000 } },
      { securityContext: { runAsUser: 1000 } },
    ],
    [
      'a node affinity preset',
      { nodeAffinityPreset: { type: 'hard', key: 'pool', values: ['data'] } },
      {
        affinity: {
          nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{}] } },
        },
      },
    ],
    [
      'a custom anti-affinity',
      { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [] } } },
      { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [] } } },
    ],
    [
      "a memory request above this chart's default limit",
      { resources: { requests: { memory: '4Gi' } } },
      { containers: [{ resources: { requests: { memory: '4Gi' } } }] },
    ],
    [
      'an image registry',
      { image: { registry: 'registry.example', repository: 'zk-bootstrap', tag: '1' } },
      { containers: [{ image: 'registry.example/zk-bootstrap:1' }] },
    ],
  ])('applies %s', async (_label, values, expected) => {
    expect(await podSpecWith(bitnami(values))).toMatchObject(expected);
  });

  it("renders extraDeploy once, with Bitnami's value names", async () => {
    const extraDeploy = [
      'kind: Secret\nmetadata:\n  name: a{{ .Values.replicaCount }}\ntype: {{ "{{" | quote }}',
    ];
    const manifests = await renderChart(bitnami({ replicaCount: 3, extraDeploy }));
    expect(findManifest(manifests, 'Secret', 'a3').type).toBe('{{');
  });

  it.each<[string, object, string[], object]>([
    ["the previous image's user", {}, [], { runAsUser: 1001, runAsGroup: 1001 }],
    ['no user on OpenShift', {}, ['security.openshift.io/v1'], {}],
    ['a supplied user', { security: { runAsUser: 7 } }, [], { runAsUser: 7, runAsGroup: 7 }],
  ])('sets %s if the security contexts are disabled', async (_label, values, apiVersions, ids) => {
    const disabled = {
      podSecurityContext: { enabled: false },
      containerSecurityContext: { enabled: false, runAsUser: 5 },
      global: { compatibility: { openshift: { adaptSecurityContext: 'disabled' } } },
    };
    const manifests = await renderChart(bitnami({ ...disabled, ...values }), { apiVersions });
    expect(findManifest(manifests, 'StatefulSet').spec.template.spec.securityContext).toEqual({
      runAsNonRoot: true,
      seccompProfile: { type: 'RuntimeDefault' },
      ...ids,
    });
  });

  it('replaces the dots of a release name in object names, but not in the selector', async () => {
    const { spec } = findManifest(await renderChart(bitnami(), { name: 'my.app' }), 'StatefulSet');
    expect(spec.serviceName).toBe('my-app-zookeeper-headless');
    expect(spec.selector.matchLabels['app.kubernetes.io/instance']).toBe('my.app');
  });

  it('prints warnings for inadvisable values, which are errors without migrateFrom', async () => {
    const values = {
      replicaCount: 2,
      syncLimit: 40,
      initLimit: 50,
      persistence: { enabled: false },
      pdb: { create: true, minAvailable: 2 },
    };
    const notes = await renderNotes(bitnami(values));
    expect(notes).toContain('Warning: servers (set by replicaCount) is 2');
    expect(notes).toContain('Warning: syncTicks (set by syncLimit) is 40');
    expect(notes).toContain('Warning: persistence.enabled is false with 2 servers');
    expect(notes).toContain('Warning: minAvailable (set by pdb.minAvailable) is 2');
  });

  it.each<[object, Manifest]>([
    [{ allowExternal: false }, { podSelector: { matchLabels: { 'myzk-zookeeper-client': 'true' } } }],
    [{ clients: [{ ipBlock: { cidr: '192.0.2.0/24' } }] }, { ipBlock: { cidr: '192.0.2.0/24' } }],
  ])('keeps the client port restricted with networkPolicy %j', async (networkPolicy, peer) => {
    const { ingress } = findManifest(await renderChart(bitnami({ networkPolicy })), 'NetworkPolicy').spec;
    expect(ingress[1].from[0]).toEqual(peer);
  });

  it.each([
    [bitnami({ service: { tls: { client_enable: true, quorum_enable: true } } }), true],
    [bitnami({ security: { clientSsl: true, sasl: { realm: 'A' }, kerberos: true } }), true],
    [bitnami({ metrics: { basicAuth: true }, agent: { JMXSSL: 'true' } }), true],
    [{ security: { authentication: { enabled: true } } }, true],
    [bitnami({ audit: { accessLog: true, author: 'a' } }), false],
  ])('warns that removing %j may drop a protection: %s', async (values, isProtection) => {
    const fixes = (await helmTemplate(values)).stderr.match(/fix: .*/g) ?? [];
    expect(fixes).not.toEqual([]);
    for (const fix of fixes) expect(/may drop .*docs\/tls\.md/.test(fix), fix).toBe(isProtection);
  });

  it('points from zooServers to the guide for moving an ensemble', async () => {
    const { stderr } = await helmTemplate(bitnami({ zooServers: 'old-0:2888:3888::1' }));
    expect(stderr).toMatch(/fix: .*docs\/moving\.md/);
  });

  it('rejects every value that it cannot apply in one run, without printing passwords', async () => {
    const { stderr } = await helmTemplate(
      bitnami({
        auth: { client: { enabled: true, clientPassword: 'hunter2' }, quorum: { enabled: true } },
        tls: { client: { enabled: true }, quorum: { enabled: true } },
        allowAnonymousLogin: false,
        configuration: 'skipACL=no',
        persistence: { existingClaim: 'old' },
        customReadinessProbe: { exec: { command: ['/check-license'] } },
        extraEnvVars: [{ name: 'ZOO_ENABLE_AUTH', value: 'yes' }],
        podLabels: { app: '{{ include "common.names.name" . }}' },
        image: { repository: 'bitnamilegacy/zookeeper' },
        tickTime: 3000,
        tickTimeMs: 4000,
      }),
    );
    expect(listErrors(stderr)).toMatchInlineSnapshot(`
      [
        "podLabels uses include "common.names.name", a template of the previous chart",
        "tickTime and tickTimeMs configure the same thing, but differ",
        "auth.quorum.enabled is set, but this chart cannot apply it",
        "configuration is set, but this chart cannot apply it",
        "customReadinessProbe.exec.command is set, but this chart cannot apply it",
        "persistence.existingClaim is set, but this chart cannot apply it",
        "tls.client.enabled is set, but this chart cannot apply it",
        "tls.quorum.enabled is set, but this chart cannot apply it",
        "auth.client.enabled is true, but auth.client.serverUsers is empty",
        "image.repository is bitnamilegacy/zookeeper, which is not a zk-bootstrap image",
        "extraEnv (set by extraEnvVars) has ZOO_ENABLE_AUTH, a variable of the previous image that the server would ignore",
      ]
    `);
    expect(stderr).not.toContain('hunter2');
  });
});

it("keeps the incubator chart's selector, PVCs and directories with migrateFrom: incubator", async () => {
  const statefulSet = await statefulSetWith({
    migrateFrom: 'incubator',
    env: { ZK_HEAP_SIZE: '1G', ZOO_PORT: 2181 },
    exporters: { jmx: { enabled: false, path: '/metrics' } },
  });
  expect(statefulSet.spec).toMatchObject({
    replicas: 3,
    selector: { matchLabels: { app: 'zookeeper', release: 'myzk', component: 'server' } },
  });
  expect(statefulSet.spec.template.spec.containers[0].volumeMounts[0]).toEqual({
    name: 'data',
    mountPath: '/var/lib/zookeeper/data',
  });
  expect(containerEnvironment(statefulSet)).toMatchObject({
    ZK_DATA_LOG_DIR: '/var/lib/zookeeper/data/log',
    ZK_HEAP_SIZE: '1G',
  });
});

describe("an upgrade of a running release of Bitnami's chart", () => {
  const running = (spec: object = {}) => ({
    metadata: { name: 'myzk-zookeeper' },
    spec: {
      replicas: 3,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: bitnamiSelector },
      template: { spec: { containers: [{ name: 'zookeeper', env: [] }] } },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } },
        },
      ],
      ...spec,
    },
  });

  it('is accepted in place', async () => {
    expect(await helmUpgrade(bitnami({ replicaCount: 3 }), running())).toMatchObject({ status: 0 });
  });

  it.each<[string, object, object, string]>([
    ['without migrateFrom', {}, {}, 'fix: set migrateFrom and nameOverride'],
    ['to a different size', bitnami(), {}, 'the number of servers changes from 3 to 1'],
    [
      'with ordered pod management',
      bitnami({ replicaCount: 3 }),
      { podManagementPolicy: 'OrderedReady' },
      '--cascade=orphan',
    ],
  ])('is rejected %s', async (_label, values, spec, message) => {
    expect((await helmUpgrade(values, running(spec))).stderr).toContain(message);
  });
});

describe("an install in a namespace with an earlier release's PVCs", () => {
  const claim = (name: string, labels?: object) => ({ metadata: { name, labels } });
  const data = claim('data-myzk-zookeeper-0');

  it.each<[string, object, Manifest]>([
    ["another chart's PVC", {}, data],
    ['a transaction log PVC', bitnami(), claim('data-log-myzk-zookeeper-0')],
    [
      'a PVC under an earlier fullnameOverride',
      {},
      claim('datadir-zk-0', { app: 'zookeeper', release: 'myzk' }),
    ],
    ['a PVC while persistence is off', bitnami({ persistence: { enabled: false } }), data],
  ])('is rejected if it would ignore %s', async (_label, values, ignored) => {
    const { stderr } = await helmUpgrade(values, {}, [ignored]);
    expect(stderr).toContain(`an earlier release left the PVCs ${ignored.metadata.name},`);
  });

  it.each<[string, object, Manifest]>([
    ['it uses them', bitnami(), data],
    ['ignoreExistingClaims is set', { persistence: { ignoreExistingClaims: true } }, data],
    [
      'they belong to another release',
      {},
      claim('data-old-myzk-zookeeper-0', { app: 'zookeeper', release: 'old-myzk' }),
    ],
    ['they belong to another subchart', {}, claim('data-myzk-solr-0', { app: 'solr', release: 'myzk' })],
  ])('is accepted if %s', async (_label, values, existing) => {
    expect(await helmUpgrade(values, {}, [existing])).toMatchObject({ status: 0 });
  });
});
