// Lists the kustomize overlays and the chart value sets that the manifest tests render.
import { deployDirectory, helmTemplate, kustomize } from './manifests.ts';

export interface Rendering {
  readonly name: string;
  /** @param helmPath the Helm binary that renders a chart */
  readonly render: (helmPath?: string) => Promise<string>;
}

const overlay = (name: string): Rendering => ({
  name: `overlay-${name}`,
  render: () => kustomize(`${deployDirectory}/kubernetes/overlays/${name}`),
});

const chartWith = (name: string, values: object = {}): Rendering => ({
  name: `chart-${name}`,
  render: async (helmPath) => {
    const { status, stdout, stderr } = await helmTemplate(values, { helmPath });
    if (status !== 0) throw new Error(stderr);
    // Helm versions differ in the blank lines between documents, and only release builds get the log policy.
    return stdout.replace(/\n+(?=---\n|$)/g, '\n').replace(/^ *helm\.sh\/hook-output-log-policy: .*\n/gm, '');
  },
});

/** A typical values file for version 0.6 of the incubator chart. */
export const incubatorValues = {
  servers: 3,
  updateStrategy: { type: 'OnDelete' },
  minAvailable: 2,
  resources: { requests: { cpu: '500m', memory: '2Gi' }, limits: { cpu: 1, memory: '4Gi' } },
  heap: '2G',
  storage: '5Gi',
  storageClass: 'fast',
  serverPort: 2888,
  leaderElectionPort: 3888,
  clientPort: 2181,
  imagePullPolicy: 'Always',
  tickTimeMs: 2000,
  initTicks: 10,
  syncTicks: 5,
  clientCnxns: 60,
  snapRetain: 3,
  purgeHours: 1,
  probeInitialDelaySeconds: 15,
  probeTimeoutSeconds: 5,
  antiAffinity: 'hard',
  logLevel: 'INFO',
  security: { enabled: false, runAsUser: 1000, fsGroup: 1000 },
};

export const renderings: readonly Rendering[] = [
  { name: 'base', render: () => kustomize(`${deployDirectory}/kubernetes`) },
  ...[
    'single',
    'five',
    'zones',
    'istio',
    'metrics',
    'service-monitor',
    'tls',
    'tls-accept',
    'tls-prefer',
    'backup',
    'backup-s3',
    'restore',
    'static',
  ].map(overlay),
  chartWith('default'),
  chartWith('single', {
    servers: 1,
    antiAffinity: 'none',
    zoneSpread: 'none',
    networkPolicy: { enabled: false },
  }),
  chartWith('backup', {
    backup: { enabled: true, claimName: 'backups', retain: 14, ordinal: 2 },
    persistence: { logs: { enabled: true } },
    metrics: { enabled: true, prometheusRule: { enabled: true } },
  }),
  chartWith('backup-s3', {
    backup: {
      destination: 's3://backups/zk',
      secretName: 'zk-backup',
      serviceAccount: { annotations: { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::111122223333:role/zk' } },
      all: true,
    },
  }),
  chartWith('restore', {
    restore: { from: 's3://backups/zk/3f9c2a7b5d1e4c08/', toTime: '2026-03-01T14:30:00Z', secretName: 's3' },
    extraEnvFrom: [{ configMapRef: { name: 'proxy' } }],
  }),
  chartWith('five-in-zones', { servers: 5, zoneSpread: 'hard', minAvailable: 4 }),
  chartWith('observers', { servers: 5, observers: 2, antiAffinity: 'soft' }),
  chartWith('istio', { istio: true }),
  chartWith('service-monitor', {
    metrics: { enabled: true, serviceMonitor: { enabled: true, labels: { prometheus: 'main' } } },
  }),
  chartWith('incubator', { ...incubatorValues, storageSubPath: 'data' }),
  chartWith('everything', {
    clientPort: 12181,
    serverPort: 12888,
    leaderElectionPort: 13888,
    metrics: { enabled: true, port: 17000 },
    image: { repository: 'registry.example/zookeeper', tag: '3.9', pullPolicy: 'Always' },
    imagePullSecrets: [{ name: 'registry' }],
    heap: '1G',
    settings: { ZK_MAX_CNXNS: 1000, ZK_JVM_FLAGS: '-XX:+UseZGC', ZK_ENSEMBLE_STATE: 'existing' },
    nodeSelector: { disk: 'ssd' },
    tolerations: [{ key: 'dedicated', value: 'zookeeper', effect: 'NoSchedule' }],
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: 'spot', operator: 'DoesNotExist' }] }],
        },
      },
    },
    priorityClassName: 'high',
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 2 } },
    podAnnotations: { team: 'storage' },
    podLabels: { tier: 'data' },
    service: { type: 'LoadBalancer', annotations: { 'example.com/internal': 'true' } },
    networkPolicy: { clients: [{ ipBlock: { cidr: '10.0.0.0/8' } }] },
    extraEnv: [{ name: 'JAVA_TOOL_OPTIONS', value: '-XX:+ExitOnOutOfMemoryError' }],
    extraVolumes: [{ name: 'tls', secret: { secretName: 'zk-tls' } }],
    extraVolumeMounts: [{ name: 'tls', mountPath: '/etc/zookeeper/tls', readOnly: true }],
    fullnameOverride: 'coordination',
  }),
  chartWith('platform', {
    image: { repository: 'one.example/team/zookeeper', tag: '3.9', digest: `sha256:${'0f'.repeat(32)}` },
    global: { imageRegistry: 'mirror.example:5000', imagePullSecrets: ['mirror', { name: 'registry' }] },
    imagePullSecrets: [{ name: 'registry' }],
    serviceAccount: { create: true, annotations: { 'example.com/role': 'zookeeper' }, automountToken: true },
    strict: true,
    startupSeconds: 1801,
    storageLabels: { tier: 'data' },
    storageAnnotations: { 'example.com/backup': 'daily' },
    commonLabels: { team: 'storage', stage: 'test' },
    commonAnnotations: { 'example.com/owner': 'storage' },
    podLabels: { stage: 'production' },
    zoneSpread: 'none',
    topologySpreadConstraints: [
      { topologyKey: 'topology.kubernetes.io/region', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' },
      {
        topologyKey: 'example.com/rack',
        maxSkew: 1,
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector: { matchLabels: { app: 'zookeeper' } },
      },
    ],
    extraEnvFrom: [{ configMapRef: { name: 'proxy' } }],
    initContainers: [{ name: 'sysctl', image: 'busybox:1', command: ['true'] }],
    sidecars: [{ name: 'exporter', image: 'exporter:1' }],
    service: {
      type: 'LoadBalancer',
      ipFamilyPolicy: 'PreferDualStack',
      ipFamilies: ['IPv6', 'IPv4'],
      externalTrafficPolicy: 'Local',
      loadBalancerSourceRanges: ['192.0.2.0/24', '2001:db8::/32'],
      annotations: { 'example.com/internal': 'true' },
    },
  }),
  chartWith('tls', {
    tls: {
      client: { secretName: 'zk-tls', port: 12281 },
      quorum: { secretName: 'zk-quorum-tls' },
      passphrase: { secretName: 'zk-passphrase' },
    },
    auth: {
      quorum: { secretName: 'zk-logins', user: 'zkquorum2', otherUsersKey: 'others' },
      users: { secretName: 'zk-logins' },
      require: ['sasl', 'x509'],
      superUser: 'x509:CN=admin,O=Example',
    },
    service: { type: 'LoadBalancer' },
    fullnameOverride: 'zk',
  }),
  chartWith('static', { membership: 'static' }),
  chartWith('dynamic', { membership: 'dynamic', autoscaling: { enabled: true } }),
  chartWith('tls-move', {
    tls: {
      client: { secretName: 'zk-tls', mode: 'allow', auth: 'want' },
      quorum: { secretName: 'zk-quorum-tls', mode: 'accept' },
    },
    istio: true,
    security: { enabled: false },
  }),
  chartWith('tls-volumes', {
    tls: {
      client: {
        volume: {
          csi: {
            driver: 'secrets-store.csi.k8s.io',
            readOnly: true,
            volumeAttributes: { secretProviderClass: 'zk-tls' },
          },
        },
        auth: 'none',
      },
      quorum: {
        volume: { projected: { defaultMode: 288, sources: [{ secret: { name: 'zk-quorum-tls' } }] } },
      },
      passphrase: { secretName: 'zk-passphrase' },
    },
    security: { enabled: false },
    fullnameOverride: 'zk',
  }),
  chartWith('logins', {
    auth: { users: { secretName: 'zk-users', key: 'users.txt' }, require: ['sasl'] },
  }),
  chartWith('monitoring', {
    metrics: {
      enabled: true,
      serviceMonitor: {
        enabled: true,
        namespace: 'monitoring',
        interval: '15s',
        scrapeTimeout: '10s',
        labels: { release: 'prometheus' },
        honorLabels: true,
        relabelings: [{ action: 'labeldrop', regex: 'endpoint' }],
        metricRelabelings: [{ action: 'drop', sourceLabels: ['__name__'], regex: 'jvm_.*' }],
      },
      prometheusRule: {
        enabled: true,
        namespace: 'monitoring',
        labels: { release: 'prometheus' },
        runbookUrl: 'https://docs.example/zookeeper/troubleshooting',
      },
      dashboard: { enabled: true, namespace: 'monitoring', annotations: { grafana_folder: 'Storage' } },
    },
    networkPolicy: {
      metrics: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } }],
    },
  }),
];

/** Releases that adopt another chart's volumes, with the values from docs/migrating.md. */
export const adoptions: readonly Rendering[] = [
  chartWith('adopts-bitnami', {
    persistence: { claimName: 'data' },
    security: { runAsUser: 1001, fsGroup: 1001 },
    settings: { ZK_DATA_LOG_DIR: '/var/lib/zookeeper/data' },
  }),
  chartWith('adopts-bitnami-logs', {
    persistence: { claimName: 'data', logs: { enabled: true, claimName: 'data-log', storage: '8Gi' } },
    security: { runAsUser: 1001, fsGroup: 1001 },
  }),
  chartWith('adopts-cloudpirates', {
    persistence: { claimName: 'data', mountPath: '/var/lib/zookeeper/data' },
    settings: { ZK_ID_OFFSET: 0, ZK_DATA_LOG_DIR: '/var/lib/zookeeper/data' },
  }),
  chartWith('adopts-incubator', {
    persistence: { claimName: 'data', mountPath: '/var/lib/zookeeper/data' },
    settings: { ZK_DATA_LOG_DIR: '/var/lib/zookeeper/data/log' },
  }),
];

/** Renderings whose pods run no server, have no persistent storage, or use accounts from outside the release. */
export const specialRenderings: readonly Rendering[] = [
  overlay('diagnostic'),
  chartWith('diagnostic', { diagnosticMode: true }),
  chartWith('restricted', {
    migrateFrom: 'bitnami',
    replicaCount: 3,
    resourcesPreset: 'medium',
    rbac: { create: false },
    serviceAccount: { create: false, name: 'zk-server' },
    rolloutCheck: { serviceAccount: { name: 'zk-check' } },
    backup: { destination: 's3://backups/zk', retain: 'all', serviceAccount: { name: 'zk-backup-job' } },
    jobs: { podAnnotations: { team: 'storage' }, podSpecPatch: { runtimeClassName: 'sandbox' } },
  }),
  chartWith('ephemeral', { servers: 1, persistence: { enabled: false } }),
];
