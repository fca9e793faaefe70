// Generates the chart's README.md from the descriptions in files/values.schema.json and the defaults in values.yaml.
// Also generates files/defaults.yaml, because templates cannot read values.yaml itself.
// With --check, only verifies that the files are up to date.
import { readFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { formatTable, writeOrCheck } from './document.ts';

const chart = 'deploy/helm/zk-bootstrap';

const sections: Readonly<Record<string, readonly string[]>> = {
  'Other charts': ['migrateFrom', 'enabled'],
  Ensemble: [
    'servers',
    'observers',
    'membership',
    'bootstrapServers',
    'autoscaling',
    'settings',
    'strict',
    'logLevel',
  ],
  Image: ['image', 'imagePullPolicy', 'imagePullSecrets', 'global'],
  Memory: ['heap', 'resources'],
  Storage: [
    'storage',
    'storageClass',
    'storageAccessMode',
    'storageSubPath',
    'storageLabels',
    'storageAnnotations',
    'persistence',
    'snapRetain',
    'purgeHours',
  ],
  'Ports and limits': [
    'clientPort',
    'serverPort',
    'leaderElectionPort',
    'tickTimeMs',
    'initTicks',
    'syncTicks',
    'maxClientConnections',
    'clientCnxns',
  ],
  'Probes and updates': [
    'startupSeconds',
    'probeInitialDelaySeconds',
    'probeTimeoutSeconds',
    'updateStrategy',
    'minReadySeconds',
    'rolloutCheck',
    'terminationGracePeriodSeconds',
    'minAvailable',
    'podDisruptionBudget',
    'diagnosticMode',
  ],
  Scheduling: [
    'antiAffinity',
    'zoneSpread',
    'topologySpreadConstraints',
    'nodeSelector',
    'tolerations',
    'affinity',
    'priorityClassName',
  ],
  Access: ['security', 'rbac', 'serviceAccount', 'networkPolicy', 'service', 'podServices', 'istio'],
  'TLS and authentication': ['tls', 'auth'],
  Monitoring: ['metrics'],
  Backups: ['backup', 'restore'],
  'Moving an ensemble': ['join'],
  Jobs: ['jobs'],
  'Names, labels, additions': [
    'nameOverride',
    'fullnameOverride',
    'clusterDomain',
    'commonLabels',
    'commonAnnotations',
    'podLabels',
    'podAnnotations',
    'extraEnv',
    'extraEnvFrom',
    'extraVolumes',
    'extraVolumeMounts',
    'initContainers',
    'sidecars',
    'podSpecPatch',
    'extraObjects',
  ],
};

const introduction = `# Chart zk-bootstrap

<!-- Made by scripts/chart-readme.ts from files/values.schema.json and values.yaml: npm run docs. Changes here are lost. -->

Deploys an Apache ZooKeeper ensemble as a StatefulSet. For Kubernetes 1.27 and newer.

\`\`\`sh
helm install zk deploy/helm/zk-bootstrap --namespace zookeeper --create-namespace \\
  --set image.repository=registry.example/zk-bootstrap --set image.tag=0.1.0
helm -n zookeeper test zk
\`\`\`

See [Kubernetes](../../../docs/kubernetes.md) for upgrades, rollbacks and uninstalling. The chart rejects misspelled or
unsafe values and suggests a fix. \`helm uninstall\` keeps the PVCs, the ServiceAccount and its RBAC objects.

In a k3s or RKE2 \`HelmChart\`, [set \`failurePolicy\`](../../../docs/gitops.md#k3s-and-rke2). With the default, a rejected upgrade stops
every server.
`;

interface Schema {
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
}

const readYaml = (file: string) => parse(readFileSync(`${chart}/${file}`, 'utf8'));
const values = readYaml('values.yaml');
const nativeDefaults = readYaml('files/native-defaults.yaml');

/** Returns the default of a value such as metrics.port, for a release without migrateFrom. */
function findDefault(path: string): unknown {
  const keys = path.split('.');
  const [native, general] = [nativeDefaults, values].map((root) =>
    keys.reduce((node, key) => node?.[key], root),
  );
  return native ?? general;
}

function buildRows(name: string, schema: Schema): readonly (readonly string[])[] {
  if (schema.properties)
    return Object.entries(schema.properties).flatMap(([key, property]) =>
      buildRows(`${name}.${key}`, property),
    );
  if (!schema.description) throw new Error(`${name} has no description in values.schema.json`);
  const defaultValue = findDefault(name);
  const choices = (schema.enum ?? []).filter((choice) => choice !== '').map((choice) => code(String(choice)));
  const choiceNote = choices.length > 0 ? `. One of ${choices.join(', ')}` : '';
  return [
    [
      code(name),
      defaultValue === undefined ? '' : code(JSON.stringify(defaultValue)),
      schema.description + choiceNote,
    ],
  ];
}

function code(text: string): string {
  return `\`${text.replaceAll('|', '\\|')}\``;
}

export function renderChartReadme(): string {
  const { properties }: { properties: Readonly<Record<string, Schema>> } = JSON.parse(
    readFileSync(`${chart}/files/values.schema.json`, 'utf8'),
  );
  const listed = Object.values(sections).flat();
  const missing = Object.keys(properties).filter((name) => !listed.includes(name));
  if (missing.length > 0)
    throw new Error(`add ${missing.join(', ')} to a section of scripts/chart-readme.ts`);
  const renderedSections = Object.entries(sections).map(
    ([title, names]) =>
      `## ${title}\n\n${formatTable(
        ['value', 'default', 'description'],
        names.flatMap((name) => buildRows(name, properties[name] ?? {})),
      )}\n`,
  );
  return [introduction, ...renderedSections].join('\n');
}

export function renderChartDefaults(): string {
  const header =
    '# A copy of values.yaml for templates/_defaults.tpl. Generated by npm run docs; do not edit.';
  const withoutNulls = (_key: unknown, value: unknown) => value ?? undefined;
  return `${header}\n${stringify(values, withoutNulls, { version: '1.1' })}`;
}

if (import.meta.main) {
  writeOrCheck(`${chart}/README.md`, renderChartReadme());
  writeOrCheck(`${chart}/files/defaults.yaml`, renderChartDefaults());
}
