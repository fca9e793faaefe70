// Tests the chart's values: invalid values are rejected with a fix, the incubator chart's values are accepted, and an upgrade
// from the incubator chart keeps its pods and PVCs.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { settingEntries } from '../../src/settings/table.ts';
import {
  chart,
  containerEnvironment,
  findManifest,
  helmTemplate,
  type Manifest,
  parseManifests,
  renderNotes,
} from '../support/kubernetes/manifests.ts';
import { incubatorValues } from '../support/kubernetes/renderings.ts';

const memory = (request: unknown, limit: unknown) => ({
  resources: { requests: { memory: request }, limits: { memory: limit } },
});

const invalidValues: readonly (readonly [label: string, values: object, messages: readonly string[]])[] = [
  [
    'two servers',
    { servers: 2 },
    ['servers is 2, which results in 2 voters', 'fix: set servers: 1 or servers: 3'],
  ],
  ['no servers', { servers: 0 }, ['servers: expected an integer from 1 to 255, got 0']],
  [
    'a string as the server count',
    { servers: 'three' },
    ['servers: expected an integer from 1 to 255, got "three"'],
  ],
  ['a fractional server count', { servers: 2.5 }, ['servers: expected an integer from 1 to 255, got 2.5']],
  [
    'nine voters',
    { servers: 9 },
    ['servers is 9, which results in 9 voters, more than 7', 'fix: set observers: 4'],
  ],
  [
    'only observers',
    { servers: 3, observers: 3 },
    ['observers is 3, which leaves no voter among 3 servers', 'fix: set observers: 0'],
  ],
  [
    'one voter with observers',
    { servers: 3, observers: 2 },
    ['observers is 2, which leaves one voter', 'fix: set observers: 0, or servers: 5'],
  ],
  ['two voters', { servers: 5, observers: 3 }, ['servers is 5, which results in 2 voters']],
  [
    'a multi-node access mode',
    { storageAccessMode: 'ReadWriteMany' },
    ['storageAccessMode: expected one of ReadWriteOnce, ReadWriteOncePod'],
  ],
  [
    'a string as a port',
    { clientPort: '2181' },
    ['clientPort: expected an integer from 1 to 65535, got "2181"'],
  ],
  [
    'a port out of range',
    { serverPort: 99999 },
    ['serverPort: expected an integer from 1 to 65535, got 99999'],
  ],
  [
    'one port for two roles',
    { serverPort: 2181 },
    ['serverPort is 2181, the same port as clientPort', 'fix: use different ports; the defaults are'],
  ],
  [
    'a metrics port that ZooKeeper already uses',
    { metrics: { enabled: true, port: 3888 } },
    ['metrics.port is 3888, the same port as leaderElectionPort'],
  ],
  [
    'a heap above the limit',
    { heap: '3G' },
    ['heap is 3G, more than the memory limit of 2Gi', 'fix: remove it for 60 % of the memory limit'],
  ],
  [
    'a heap size in Kubernetes units, as in early incubator charts',
    { heap: '256Mi', ...memory('128Mi', '128Mi') },
    ['heap: expected a size in the JVM\'s form, such as 512m or 2G, got "256Mi"', 'fix: set heap: 256m'],
  ],
  [
    'a heap size that is not a size',
    { heap: 'big' },
    ["heap: expected a size in the JVM's form", 'fix: remove it'],
  ],
  [
    'a heap of 110 %',
    { heap: '110%' },
    ["heap: expected a size in the JVM's form, such as 512m or 2G, or a"],
  ],
  ['a heap size without a unit', { heap: 2 }, ['heap: expected a string, got 2']],
  [
    'an invalid limit',
    memory('1Gi', '2GB'),
    [
      'resources.limits.memory: expected a quantity such as 2Gi, got "2GB"',
      'fix: resources.limits.memory: 2Gi',
    ],
  ],
  [
    'a request above the limit',
    memory('4Gi', '2Gi'),
    ['resources.requests.memory is 4Gi, more than resources.limits.memory, 2Gi', 'fix: set both to the same'],
  ],
  [
    'an invalid storage size',
    { storage: 'lots' },
    ['storage: expected a quantity such as 10Gi, got "lots"', 'fix: storage: 10Gi'],
  ],
  [
    'a disruption budget that blocks every drain',
    { minAvailable: 3 },
    ['minAvailable is 3, and there are 3 servers', 'fix: remove it: a drain then evicts one server'],
  ],
  [
    'a disruption budget for a single server',
    { servers: 1, minAvailable: 1 },
    ['minAvailable is 1, and there are 1 servers'],
  ],
  [
    'a disruption budget below the majority',
    { servers: 5, minAvailable: 2 },
    ['minAvailable is 2, less than the majority of 3'],
  ],
  [
    'updates and drains that stop a majority',
    {
      updateStrategy: { rollingUpdate: { maxUnavailable: '50%' } },
      podDisruptionBudget: { maxUnavailable: 2 },
    },
    [
      'updateStrategy.rollingUpdate.maxUnavailable is 50%',
      'podDisruptionBudget.maxUnavailable is 2',
      'fix: set it to 1',
    ],
  ],
  [
    'a CPU request above the limit',
    { resources: { requests: { cpu: 1 }, limits: { cpu: '900m' } } },
    ['resources.requests.cpu is 1, more than resources.limits.cpu, 900m'],
  ],
  ["another product's image", { image: { repository: 'signoz/zookeeper' } }, ['is not a zk-bootstrap image']],
  ["the tag of Bitnami's image", { image: { tag: '3.9.3-debian-12-r21' } }, ["a tag of Bitnami's image"]],
  [
    'a sync limit in milliseconds instead of ticks',
    { syncTicks: 2000 },
    ['syncTicks is 2000, more than initTicks, 10; both are numbers of ticks', 'fix: use the defaults'],
  ],
  [
    'a sync limit of more than a minute',
    { tickTimeMs: 20000 },
    ['syncTicks is 5, with tickTimeMs 20000 more than a minute', 'fix: use the defaults'],
  ],
  [
    "a probe timeout shorter than zk-ok's timeout",
    { probeTimeoutSeconds: 3 },
    ['probeTimeoutSeconds: expected an integer from 5 to 3600, got 3'],
  ],
  ['an unknown anti-affinity', { antiAffinity: 'Hard' }, ['antiAffinity: expected one of hard, soft, none']],
  [
    'a custom pod anti-affinity together with antiAffinity',
    { affinity: { podAntiAffinity: {} } },
    ['affinity.podAntiAffinity cannot be combined with antiAffinity: hard', 'fix: set antiAffinity: none'],
  ],
  [
    'an unknown strategy',
    { updateStrategy: { type: 'Recreate' } },
    ['updateStrategy.type: expected one of RollingUpdate, OnDelete'],
  ],
  [
    'an unknown log level',
    { logLevel: 'VERBOSE' },
    ['logLevel: expected one of OFF, FATAL, ERROR, WARN, INFO'],
  ],
  ['too few snapshots', { snapRetain: 1 }, ['snapRetain: expected an integer from 3 to']],
  [
    'root as user',
    { security: { runAsUser: 0 } },
    ['security.runAsUser: expected an integer of at least 1, or default, got 0'],
  ],
  [
    'a misspelled value',
    { server: 3 },
    ['server is not a value of this chart', 'fix: did you mean servers?'],
  ],
  ['a misspelled nested value', { image: { repo: 'zk' } }, ['image.repo is not a value of this chart']],
  [
    "another chart's value",
    { replicaCount: 3 },
    ['replicaCount is not a value of this chart', 'fix: use servers instead', 'set migrateFrom first'],
  ],
  [
    'the capitalized values of the oldest charts',
    { Servers: 3, Heap: '2G' },
    ['Servers is not a value of this chart', 'Heap is not a value of this chart', 'fix: use heap instead'],
  ],
  [
    'an unknown variable',
    { settings: { ZK_TICKTIME: 3000 } },
    ['settings.ZK_TICKTIME is not a value of this chart', 'fix: did you mean settings.ZK_TICK_TIME?'],
  ],
  [
    'a variable that a chart value controls',
    { settings: { ZK_REPLICAS: 5 } },
    ['settings.ZK_REPLICAS is a variable that the chart sets itself', 'fix: set servers instead'],
  ],
  [
    'a data directory that is not on a volume',
    { settings: { ZK_DATA_DIR: '/data' } },
    [
      'settings.ZK_DATA_DIR is /data, which is not on a volume',
      'fix: set settings.ZK_DATA_DIR to a directory on a volume',
    ],
  ],
  [
    'monitoring without metrics',
    {
      metrics: {
        serviceMonitor: { enabled: true },
        prometheusRule: { enabled: true },
        dashboard: { enabled: true },
      },
    },
    [
      'metrics.serviceMonitor.enabled needs metrics.enabled',
      'metrics.prometheusRule.enabled needs metrics.enabled',
      'metrics.dashboard.enabled needs metrics.enabled',
      'fix: set metrics.enabled: true',
    ],
  ],
  [
    'several servers without volumes',
    { persistence: { enabled: false } },
    [
      'persistence.enabled is false with 3 servers; all data is lost if a majority of the pods is deleted',
      'fix: remove it, or for an ensemble whose data may be lost set persistence.acceptDataLoss: true',
    ],
  ],
  [
    "another chart's volume values",
    { persistence: { size: '8Gi', storageClass: 'fast' } },
    ['persistence.size is not a value of this chart', 'fix: use storage instead', 'persistence.storageClass'],
  ],
  [
    "another chart's TLS and authentication values",
    {
      tls: { client: { enabled: true }, quorum: { existingSecret: 'zk-quorum-tls' } },
      auth: { client: { enabled: true }, quorum: { enabled: true } },
    },
    [
      'tls.client.enabled is not a value of this chart',
      'fix: set tls.client.secretName or tls.certManager.issue instead',
      'fix: use tls.quorum.secretName instead',
      'auth.quorum.enabled is not a value of this chart',
      'fix: use auth.users for the users, and auth.require to refuse others',
    ],
  ],
  [
    'source ranges without a load balancer',
    { service: { loadBalancerSourceRanges: ['192.0.2.0/24'] } },
    ['service.loadBalancerSourceRanges has no effect with service.type: ClusterIP'],
  ],
  [
    'an address as a source range',
    { service: { type: 'LoadBalancer', loadBalancerSourceRanges: ['192.0.2.1'] } },
    ['service.loadBalancerSourceRanges[0]: expected a string such as 192.0.2.0/24'],
  ],
  [
    'an external traffic policy for a ClusterIP Service',
    { service: { externalTrafficPolicy: 'Local' } },
    ['service.externalTrafficPolicy cannot be combined with service.type: ClusterIP'],
  ],
  [
    'two spread constraints for zones',
    {
      topologySpreadConstraints: [
        { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' },
      ],
    },
    [
      'topologySpreadConstraints has one for topology.kubernetes.io/zone, as zoneSpread: soft has',
      'fix: set zoneSpread: none',
    ],
  ],
  [
    'labels that the chart sets itself',
    { podLabels: { app: 'mine' }, commonLabels: { release: 'mine', 'helm.sh/chart': 'mine' } },
    [
      'podLabels.app is a label that the chart sets itself',
      'commonLabels.release is a label that the chart sets itself',
      'commonLabels.helm.sh/chart is a label',
    ],
  ],
  [
    'container and volume names that the chart uses',
    {
      sidecars: [{ name: 'zookeeper', image: 'x' }],
      initContainers: [{ name: 'zookeeper', image: 'x' }],
      extraVolumes: [{ name: 'conf', emptyDir: {} }],
    },
    [
      'sidecars has the name zookeeper, which the chart uses itself',
      'initContainers has the name zookeeper',
      'extraVolumes has the name conf',
    ],
  ],
  [
    'annotations for a ServiceAccount that is not created',
    { membership: 'static', serviceAccount: { annotations: { role: 'x' } } },
    ['serviceAccount.annotations has no effect without serviceAccount.create'],
  ],
  [
    'backups without a place to store them',
    { backup: { enabled: true } },
    ['backup.enabled needs backup.destination or backup.claimName'],
  ],
  [
    'two places for the backups',
    { backup: { destination: 's3://backups/zk', claimName: 'backups' } },
    ['backup.destination and backup.claimName are both set'],
  ],
  [
    'a backup destination that is not an S3 URL',
    { backup: { destination: 'backups/zk' } },
    ['backup.destination: expected a string that matches', 'as s3://BUCKET/PREFIX'],
  ],
  [
    'backup values that would have no effect',
    { backup: { secretName: 'zk-backup', serviceAccount: { name: 'mine', annotations: { role: 'x' } } } },
    ['backup.secretName has no effect', 'backup.serviceAccount.annotations has no effect'],
  ],
  [
    'a chart-managed variable in extraEnv',
    { extraEnv: [{ name: 'ZK_TICK_TIME', value: '3000' }] },
    ['extraEnv has ZK_TICK_TIME, a variable that the chart sets itself', 'fix: set tickTimeMs instead'],
  ],
  [
    'an invalid image digest',
    { image: { digest: 'sha256:abc' } },
    ['image.digest: expected a string such as sha256:'],
  ],
  [
    'a registry with a scheme',
    { global: { imageRegistry: 'https://registry.example' } },
    ['global.imageRegistry: expected a string such as registry.example:5000'],
  ],
  [
    'a startup timeout that is too short',
    { startupSeconds: 10 },
    ['startupSeconds: expected an integer from 60 to 86400, got 10'],
  ],
  [
    'TLS options without certificates',
    {
      tls: {
        client: { mode: 'allow', auth: 'want', port: 2282 },
        quorum: { mode: 'prefer' },
        passphrase: { secretName: 'zk-passphrase' },
      },
    },
    [
      'tls.client.mode is allow, which has no effect without tls.client.secretName or tls.client.volume',
      'fix: set tls.client.secretName or tls.client.volume, or remove tls.client.mode',
      'tls.client.auth is want, which has no effect without tls.client.secretName',
      'tls.client.port is 2282, which has no effect without tls.client.secretName',
      'tls.quorum.mode is prefer, which has no effect without tls.quorum.secretName',
      'tls.passphrase.secretName is zk-passphrase, which has no effect without certificates in tls.client or tls.',
    ],
  ],
  [
    'certificates from a Secret and from another volume',
    { tls: { quorum: { secretName: 'zk-quorum-tls', volume: { csi: { driver: 'csi.cert-manager.io' } } } } },
    [
      'tls.quorum.secretName and tls.quorum.volume are both set',
      'fix: keep only one: secretName for a Secret',
    ],
  ],
  [
    'a certificate volume with a name',
    { tls: { client: { volume: { name: 'tls', csi: { driver: 'csi.cert-manager.io' } } } } },
    [
      'tls.client.volume: expected one source of a volume, got csi, name',
      'fix: set it to what follows the name of a volume in a pod',
    ],
  ],
  [
    'a string as a certificate volume',
    { tls: { client: { volume: 'csi.cert-manager.io' } } },
    ['tls.client.volume: expected a map'],
  ],
  [
    'quorum authentication options without a password',
    { auth: { quorum: { mode: 'send', user: 'zkquorum2', otherUsersKey: 'others' } } },
    [
      'auth.quorum.mode is send, which has no effect without auth.quorum.secretName',
      'auth.quorum.user is zkquorum2, which has no effect without auth.quorum.secretName',
      'auth.quorum.otherUsersKey is others, which has no effect without auth.quorum.secretName',
    ],
  ],
  [
    'authentication schemes that no client could use',
    { auth: { require: ['sasl', 'x509'], superUser: 'x509:CN=admin' } },
    [
      'auth.require has x509, and no client is asked for a certificate',
      'fix: set tls.client.secretName or tls.client.volume, with tls.client.auth: need or want, or choose another',
      'auth.superUser has x509, and no client',
      'auth.require has sasl, and no client credentials are configured',
      'fix: set auth.users.secretName, or choose another scheme',
    ],
  ],
  [
    'x509 authentication without client certificates',
    { tls: { client: { secretName: 'zk-tls', auth: 'none' } }, auth: { require: ['x509'] } },
    ['auth.require has x509, and no client is asked for a certificate'],
  ],
  [
    'an unknown authentication scheme',
    { auth: { require: ['kerberos'] } },
    ['auth.require[0]: expected one of sasl, x509, digest'],
  ],
  [
    'a quorum TLS mode for client connections',
    { tls: { client: { secretName: 'zk-tls', mode: 'accept' } } },
    ['tls.client.mode: expected one of require, allow'],
  ],
  [
    'one port with and without TLS',
    { tls: { client: { secretName: 'zk-tls', port: 2181 } } },
    ['tls.client.port is 2181, the same port as clientPort', 'tls.client.port 2281'],
  ],
  [
    'variables and volumes that conflict with the mounted Secrets',
    {
      tls: { client: { secretName: 'zk-tls' } },
      auth: { users: { secretName: 'zk-users' } },
      settings: { ZK_TLS_DIR: '/tls', ZK_SECURE_CLIENT_PORT: 2282 },
      extraEnv: [{ name: 'ZK_SASL_USERS_FILE', value: '/users' }],
      extraVolumes: [{ name: 'tls', emptyDir: {} }],
    },
    [
      'settings.ZK_TLS_DIR is a variable that the chart sets itself',
      'fix: set tls.client.secretName or tls.client.volume instead',
      'fix: set tls.client.port instead',
      'extraEnv has ZK_SASL_USERS_FILE, a variable that the chart sets itself',
      'fix: remove it: the Secret zk-users is mounted for it',
      'extraVolumes has the name tls, which the chart uses itself',
    ],
  ],
  ['a fractional heap size', { heap: '1.5Gi' }, ['fix: set heap: 1536m']],
  ['an observer among three servers', { observers: 1 }, ['fix: set observers: 0 or servers: 4']],
  ['a numeric image tag', { image: { tag: 1742 } }, ['fix: put it in quotes, or pass it with --set-string']],
  [
    'a digest prefix in the repository without a digest',
    { image: { repository: 'registry.example/zk:1@sha256', tag: 'latest' } },
    ['fix: move it to image.tag'],
  ],
  [
    'a tag in the repository',
    { image: { repository: 'registry.example/zk:1.2' } },
    ['fix: move it to image.tag'],
  ],
  [
    'an unquoted version',
    { settings: { ZK_VERSION: 3.9 } },
    ['settings.ZK_VERSION: expected a string', 'fix: put it in quotes'],
  ],
  ['an unquoted OFF, which YAML reads as false', { logLevel: false }, ['OFF needs quotes']],
  [
    'a nested minAvailable',
    { podDisruptionBudget: { minAvailable: 2 } },
    ['fix: use the top-level minAvailable'],
  ],
  [
    'a name that is too long',
    { fullnameOverride: 'zookeeper'.repeat(6) },
    ['has 54 characters, more than 52', 'fix: choose a shorter release name'],
  ],
];

describe('value validation', () => {
  it.each(invalidValues)('rejects %s', async (_label, values, messages) => {
    const { status, stdout, stderr } = await helmTemplate(values);
    expect({ status, stdout }).toEqual({ status: 1, stdout: '\n' });
    for (const message of messages) expect(stderr).toContain(message);
  });

  it('reports all problems in one run', async () => {
    const { stderr } = await helmTemplate({
      servers: 2,
      heap: '3G',
      storage: 'lots',
      syncTicks: 2000,
      tls: true,
      isto: true,
      pdb: {},
    });
    expect(stderr.match(/^zk-bootstrap: error: .*/gm)).toHaveLength(7);
    expect(stderr.match(/^ {2}fix: .*/gm)).toHaveLength(7);
  });
});

it.each([
  ['one server', { servers: 1 }],
  ['seven servers', { servers: 7 }],
  ['four servers, as an intermediate size', { servers: 4 }],
  ['seven voters and two observers', { servers: 9, observers: 2 }],
  ['a heap size as a percentage', { heap: '50% or 1G' }],
  ['a heap in MiB', { heap: '1024m' }],
  ['a memory limit in bytes', memory(2147483648, 2147483648)],
  ['no memory limit', { resources: { limits: null } }],
  ['no user, for clusters that assign one', { security: { runAsUser: null, fsGroup: null } }],
  ['a disruption budget equal to the majority', { servers: 5, minAvailable: 3 }],
  ['one server without a volume', { servers: 1, persistence: { enabled: false } }],
  [
    'servers without volumes if acceptDataLoss is set',
    { persistence: { enabled: false, acceptDataLoss: true } },
  ],
  ['client TLS without client certificates', { tls: { client: { secretName: 'zk-tls', auth: 'none' } } }],
  ['TLS for quorum connections only', { tls: { quorum: { secretName: 'zk-quorum-tls' } } }],
  [
    'a Java key store',
    {
      settings: {
        ZK_SECURE_CLIENT_PORT: 2281,
        ZK_EXTRA_CONFIG:
          'authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider\nssl.keyStore.location=/stores/key.jks',
      },
      auth: { require: ['x509'] },
    },
  ],
  ['a macro as the backup schedule', { backup: { destination: 's3://backups', schedule: '@daily' } }],
  ['a registry with a port', { image: { repository: 'registry.example:5000/zk' } }],
  [
    'SASL users from an injected file',
    { auth: { require: ['sasl'] }, extraEnv: [{ name: 'ZK_SASL_USERS_FILE', value: '/vault/users' }] },
  ],
  ['global values from a parent chart', { global: { storageClass: 'fast' } }],
])('the chart accepts %s', async (_label, values) => {
  expect(await helmTemplate(values)).toMatchObject({ status: 0, stderr: '' });
});

it('renders a custom Istio proxy configuration without a duplicate key', async () => {
  const { stdout } = await helmTemplate({
    istio: true,
    podAnnotations: { 'proxy.istio.io/config': 'concurrency: 1' },
  });
  expect(parseAllDocuments(stdout).flatMap(({ errors }) => errors)).toEqual([]);
});

describe('the release notes', () => {
  const client = { secretName: 'zk-tls' };

  it.each([
    ['without TLS', {}, 'connect to myzk-zookeeper.default:2181.\n', '-- zk-ok --host myzk-zookeeper-0.'],
    [
      'with TLS',
      { tls: { client } },
      'connect to myzk-zookeeper.default:2281 with TLS.\n' +
        'Clients must present a certificate signed by a CA in ca.crt of the Secret zk-tls.\n' +
        'Port 2181 listens on loopback only.',
      '-- zk-ok --all\n',
    ],
    [
      'while clients migrate to TLS',
      { tls: { client: { ...client, mode: 'allow', auth: 'want' } } },
      'Clients may present a certificate signed by a CA in ca.crt of the Secret zk-tls.\n' +
        'Port 2181 accepts plaintext clients until tls.client.mode is require.',
      '-- zk-ok --certificates\n',
    ],
    [
      'with mandatory authentication',
      { auth: { users: { secretName: 'zk-users' }, require: ['sasl'] } },
      'also need credentials (auth.require: sasl):\n',
      '-- zkCli.sh -server 127.0.0.1:2181 get /foo\n',
    ],
  ])('explain how to connect %s', async (_label, values, ...messages) => {
    const notes = await renderNotes(values);
    for (const message of messages) expect(notes).toContain(message);
  });

  it('do not ask for an ensemble state that extraEnv sets', async () => {
    const extraEnv = [{ name: 'ZK_ENSEMBLE_STATE', value: 'existing' }];
    expect(await renderNotes({ membership: 'static', extraEnv })).not.toContain('ZK_ENSEMBLE_STATE');
  });

  it('list the configured directories in diagnostic mode', async () => {
    const notes = await renderNotes({ diagnosticMode: true, migrateFrom: 'incubator' });
    expect(notes).toContain('ls -l /var/lib/zookeeper/data /var/lib/zookeeper/data/log\n');
  });

  const nodePort = { service: { type: 'NodePort', nodePort: 30181 } };
  const logVolume = { persistence: { logs: { enabled: true, mountPath: '/datalog' } } };
  it.each([
    ['not on the log volume', logVolume, { settings: { ZK_DATA_LOG_DIR: '/datalog' } }],
    [
      'service.nodePort has no effect',
      { ...nodePort, tls: { client } },
      { tls: { client: { ...client, mode: 'allow' } } },
    ],
    [
      'minAvailable also counts observers',
      { servers: 5, observers: 2, minAvailable: 3 },
      { minAvailable: 4 },
    ],
  ])('warn "%s" until the values are corrected', async (warning, values, correction) => {
    expect(await renderNotes(values)).toContain(warning);
    expect(await renderNotes({ ...values, ...correction })).not.toContain(warning);
  });

  it.each([
    { extraEnv: [{ name: 'ZK_DATA_LOG_DIR', valueFrom: { configMapKeyRef: { name: 'zk', key: 'logs' } } }] },
    { extraEnv: [{ name: 'ZK_DATA_LOG_DIR', value: '$(LOGS)' }] },
    { extraEnvFrom: [{ configMapRef: { name: 'zk' } }] },
  ])('assume no log directory if only the pod can resolve %j', async (values) => {
    const notes = await renderNotes({ ...logVolume, ...values, diagnosticMode: true });
    expect(notes).not.toContain('not on the log volume');
    expect(notes).toMatch(/ls -l .*ZK_DATA_LOG_DIR/);
  });

  const balancer = { service: { type: 'LoadBalancer' } };
  it.each([
    { access: 'no authentication', values: {}, warns: true },
    { access: 'mandatory client certificates', values: { tls: { client } }, warns: false },
    {
      access: 'optional client certificates',
      values: { tls: { client: { ...client, auth: 'want' } } },
      warns: true,
    },
    { access: 'optional TLS', values: { tls: { client: { ...client, mode: 'allow' } } }, warns: true },
    {
      access: 'mandatory SASL',
      values: { auth: { users: { secretName: 'zk-users' }, require: ['sasl'] } },
      warns: false,
    },
    { access: 'digest, which admits any client', values: { auth: { require: ['digest'] } }, warns: true },
  ])('warn about a load balancer only if it is open to anyone: $access', async ({ values, warns }) => {
    const notes = await renderNotes({ ...balancer, ...values });
    expect(notes.includes('anyone who can reach it can read')).toBe(warns);
  });
});

describe("the incubator chart's values", () => {
  it('are all accepted', async () => {
    const values = {
      ...incubatorValues,
      clientPort: 12181,
      serverPort: 12888,
      leaderElectionPort: 13888,
      tickTimeMs: 3000,
      initTicks: 20,
      syncTicks: 7,
      clientCnxns: 100,
      snapRetain: 4,
      purgeHours: 6,
      logLevel: 'WARN',
      heap: '3G',
      probeInitialDelaySeconds: 20,
      probeTimeoutSeconds: 8,
      antiAffinity: 'soft',
      security: { enabled: true, runAsUser: 1001, fsGroup: 1002 },
    };
    const manifests = parseManifests((await helmTemplate(values)).stdout);
    const statefulSet = findManifest(manifests, 'StatefulSet');
    const { spec } = statefulSet.spec.template;
    expect(containerEnvironment(statefulSet)).toEqual({
      ZK_REPLICAS: '3',
      ZK_MEMBERSHIP: 'auto',
      ZK_SERVED_RECORD: 'myzk-zookeeper-served',
      ZK_AUTO_RESYNC: 'true',
      ZK_HOLD_ON_VOLUME_ERROR: 'true',
      ZK_CLIENT_PORT: '12181',
      ZK_SERVER_PORT: '12888',
      ZK_ELECTION_PORT: '13888',
      ZK_TICK_TIME: '3000',
      ZK_INIT_LIMIT: '20',
      ZK_SYNC_LIMIT: '7',
      ZK_MAX_CLIENT_CNXNS: '100',
      ZK_SNAP_RETAIN_COUNT: '4',
      ZK_PURGE_INTERVAL: '6',
      ZK_LOG_LEVEL: 'WARN',
      ZK_HEAP_SIZE: '3G',
    });
    expect(statefulSet.spec.updateStrategy).toEqual({ type: 'OnDelete' });
    expect(statefulSet.spec.volumeClaimTemplates[0].spec).toEqual({
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'fast',
      resources: { requests: { storage: '5Gi' } },
    });
    expect(spec.containers[0]).toMatchObject({
      imagePullPolicy: 'Always',
      resources: values.resources,
      startupProbe: { initialDelaySeconds: 20, timeoutSeconds: 8 },
      livenessProbe: { timeoutSeconds: 8 },
      readinessProbe: { timeoutSeconds: 8 },
    });
    expect(spec.securityContext).toMatchObject({ runAsUser: 1001, fsGroup: 1002, runAsNonRoot: true });
    expect(spec.affinity.podAntiAffinity).toHaveProperty('preferredDuringSchedulingIgnoredDuringExecution');
    expect(findManifest(manifests, 'PodDisruptionBudget').spec.minAvailable).toBe(2);
  });

  it("produce the incubator chart's pod, Service and PVC names", async () => {
    const values = { ...incubatorValues, storageSubPath: 'data' };
    const manifests = parseManifests((await helmTemplate(values)).stdout);
    const names = (kind: string) =>
      manifests.filter((manifest) => manifest.kind === kind).map(({ metadata }) => metadata.name);
    expect(names('StatefulSet')).toEqual(['myzk-zookeeper']);
    expect(names('Service')).toEqual(['myzk-zookeeper-headless', 'myzk-zookeeper']);
    expect(names('PodDisruptionBudget')).toEqual(['myzk-zookeeper']);
    const { spec } = findManifest(manifests, 'StatefulSet');
    expect(spec.serviceName).toBe('myzk-zookeeper-headless');
    expect(spec.selector.matchLabels).toEqual({ app: 'zookeeper', release: 'myzk' });
    expect(spec.volumeClaimTemplates.map(({ metadata }: Manifest) => metadata.name)).toEqual(['datadir']);
    expect(spec.template.spec.containers[0].volumeMounts[0]).toEqual({
      name: 'datadir',
      mountPath: '/var/lib/zookeeper',
      subPath: 'data',
    });
  });

  it('start the container as root if security is disabled, with only the capabilities to chown and drop privileges', async () => {
    const { stdout } = await helmTemplate({ security: { enabled: false } });
    const { spec } = findManifest(parseManifests(stdout), 'StatefulSet').spec.template;
    expect(spec.securityContext).toEqual({ seccompProfile: { type: 'RuntimeDefault' } });
    expect(spec.containers[0].securityContext).toEqual({
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'], add: ['CHOWN', 'DAC_OVERRIDE', 'SETGID', 'SETUID'] },
    });
  });

  it.each(['myzk-zookeeper', 'zookeeper'])(
    'do not repeat the chart name for a release named %s',
    async (name) => {
      const { stdout } = await helmTemplate({}, { name });
      expect(findManifest(parseManifests(stdout), 'StatefulSet').metadata.name).toBe(name);
    },
  );
});

describe('the schema', () => {
  const schema = JSON.parse(readFileSync(`${chart}/files/values.schema.json`, 'utf8'));
  const variables = settingEntries.map(([, row]) => row.env);

  it('uses only the keywords that templates/_schema.tpl implements', () => {
    const implemented =
      `type enum minimum maximum pattern minLength maxLength items maxItems uniqueItems properties
      additionalProperties propertyNames description examples title $schema`.split(/\s+/);
    const listKeywords = (node: Manifest): readonly string[] => [
      ...Object.keys(node),
      ...[...Object.values(node.properties ?? {}), node.items, node.additionalProperties]
        .filter(Boolean)
        .flatMap(listKeywords),
    ];
    expect(listKeywords(schema).filter((keyword) => !implemented.includes(keyword))).toEqual([]);
  });

  it('describes every value in values.yaml', () => {
    const values = parse(readFileSync(`${chart}/values.yaml`, 'utf8'));
    const described = Object.entries<Manifest>(schema.properties).filter(([, row]) => row.description);
    expect(described.map(([name]) => name).sort()).toEqual(Object.keys(schema.properties).sort());
    expect(Object.keys(values).filter((name) => !(name in schema.properties))).toEqual([]);
  });

  it('allows exactly the variables of the settings table under settings', () => {
    expect(schema.properties.settings.propertyNames.enum).toEqual(variables);
  });

  it('accepts the variables that the chart does not set itself', async () => {
    // Try the value 1 for each variable. The list also lacks the variables for which the chart rejects that value.
    const accepted = await Promise.all(
      variables.map(async (name) =>
        (await helmTemplate({ settings: { [name]: 1 } })).status === 0 ? name : '',
      ),
    );
    expect(accepted.filter(Boolean)).toMatchInlineSnapshot(`
      [
        "ZK_GROUPS",
        "ZK_WEIGHTS",
        "ZK_ENSEMBLE_STATE",
        "ZK_SERVED_RECORD",
        "ZK_AUTO_RESYNC",
        "ZK_HOLD_ON_VOLUME_ERROR",
        "ZK_WAIT_FOR_QUORUM",
        "ZK_PUBLISH_CLIENT_ADDRESSES",
        "ZK_DIALECT",
        "ZK_SNAPSHOT_TRUST_EMPTY",
        "ZK_ID_OFFSET",
        "ZK_SECURE_CLIENT_PORT",
        "ZK_QUORUM_LISTEN_ON_ALL_IPS",
        "ZK_ADMIN_PORT",
        "ZK_MIN_SESSION_TIMEOUT",
        "ZK_MAX_SESSION_TIMEOUT",
        "ZK_MAX_NOTIFICATION_INTERVAL",
        "ZK_NEGATIVE_NAME_TTL",
        "ZK_MAX_CNXNS",
        "ZK_MAX_BUFFER",
        "ZK_JVM_FLAGS",
        "ZK_CLASS_ARCHIVE",
        "ZK_GUARD",
        "ZK_LOG_FORMAT",
        "ZK_4LW_COMMANDS_WHITELIST",
        "ZK_EXTRA_CONFIG",
        "ZK_QUORUM_TLS_NAMES",
        "ZK_USER",
        "ZK_HOME",
      ]
    `);
  });
});

it.each(['registry.example:5000/zk@sha256', 'registry.example/zk:1@sha256'])(
  'accepts a digest as the tag of %s',
  async (repository) => {
    const tag = 'a1'.repeat(32);
    expect((await helmTemplate({ image: { repository, tag } })).stdout).toContain(`${repository}:${tag}`);
  },
);
