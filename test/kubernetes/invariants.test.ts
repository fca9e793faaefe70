// Tests the properties that every rendering must have, whatever its options: matching selectors and ports, safe probes, and
// an environment that the real zk-gen-config accepts and resolves to the DNS names that the Services provide.
// A rendering is the output of Helm or Kustomize for one set of options.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../src/server/validate.ts';
import { settingsTable } from '../../src/settings/table.ts';
import { buildHost, buildServer } from '../support/fixtures/settings.ts';
import {
  containerEnvironment,
  findManifest,
  type Manifest,
  parseManifests,
} from '../support/kubernetes/manifests.ts';
import { renderings } from '../support/kubernetes/renderings.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';

/** Returns zk-ok's default timeout, as its help text states it. */
async function probeDeadlineSeconds(): Promise<number> {
  const { stdout } = await run('zk-ok', ['--help']);
  return Number(/--timeout MS[^[]*\[default\s+(\d+)\]/.exec(stdout)?.[1]) / 1000;
}

function parseQuantity(text: string): number {
  const [, count, unit = ''] = /^(\d+)(Mi|Gi)$/.exec(text) ?? [];
  return Number(count) * ({ Mi: 1024 ** 2, Gi: 1024 ** 3 }[unit] ?? Number.NaN);
}

function selects(
  selector: Readonly<Record<string, string>>,
  labels: Readonly<Record<string, string>>,
): boolean {
  const entries = Object.entries(selector);
  return entries.length > 0 && entries.every(([name, value]) => labels[name] === value);
}

/** The contents of the mounted Secret files, by the variable that names each file. */
const secrets: Readonly<Record<string, string>> = {
  ZK_TLS_PASSPHRASE_FILE: 'a passphrase',
  ZK_QUORUM_PASSWORD_FILE: 'a password',
  ZK_QUORUM_OTHER_USERS_FILE: 'zkquorum:another',
  ZK_SASL_USERS_FILE: 'app:a password',
};

/** Writes the pod's Secret files under a local directory, and returns the environment with their local paths. */
function mountSecrets(
  directory: string,
  environment: Readonly<Record<string, string>>,
): Record<string, string> {
  const files = Object.entries(environment).filter(([variable]) => variable in secrets);
  const localPaths = files.map(([variable, path]) => {
    const file = join(directory, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, secrets[variable] ?? '');
    return [variable, file];
  });
  return { ...environment, ...Object.fromEntries(localPaths) };
}

/** Returns the environment with each `_FILE` variable replaced by a variable that holds the secret itself. */
function inlineSecrets(environment: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(environment).map(([variable, value]) =>
      variable in secrets ? [variable.replace(/_FILE$/, ''), secrets[variable] ?? ''] : [variable, value],
    ),
  );
}

const deployments = await Promise.all(
  renderings.map(async ({ name, render }) => {
    const all = parseManifests(await render());
    const statefulSet = findManifest(all, 'StatefulSet');
    const pod = statefulSet.spec.template;
    return { name, all, statefulSet, pod, server: pod.spec.containers[0] as Manifest };
  }),
);

describe.each(deployments)('$name', ({ all, statefulSet, pod, server }) => {
  const { labels } = pod.metadata;
  const environment = containerEnvironment(statefulSet);
  const headless = findManifest(all, 'Service', '-headless');
  const clients = all.find(({ kind, spec }) => kind === 'Service' && spec.clusterIP !== 'None');
  const setting = (row: { readonly env: string; readonly default?: unknown }) =>
    environment[row.env] ?? String(row.default);
  const ports = Object.fromEntries(
    server.ports.map(({ name, containerPort }: Manifest) => [name, containerPort]),
  );

  it('sets ZK_REPLICAS to the replica count', () => {
    expect(environment.ZK_REPLICAS).toBe(String(statefulSet.spec.replicas));
  });

  it('lets a pod with a lifecycle hook read its StatefulSet, in whichever namespace it is installed', () => {
    const bindings = all.filter(
      ({ kind, metadata }) => kind === 'RoleBinding' && metadata.name === statefulSet.metadata.name,
    );
    expect(bindings).toHaveLength(server.lifecycle === undefined ? 0 : 1);
    for (const { roleRef, subjects } of bindings) {
      // Kubernetes looks up a ServiceAccount without a namespace in the RoleBinding's namespace.
      expect(subjects).toEqual([{ kind: 'ServiceAccount', name: pod.spec.serviceAccountName ?? 'default' }]);
      const { rules } = all.find(({ kind, metadata }) => kind === 'Role' && metadata.name === roleRef.name);
      expect(rules).toMatchObject([{ resourceNames: [statefulSet.metadata.name], verbs: ['get'] }]);
    }
  });

  it("lets a backup job run commands in exactly the pods that it tries, without mounting a server's PVC", () => {
    for (const { metadata, spec } of all.filter(({ kind }) => kind === 'CronJob')) {
      const job = spec.jobTemplate.spec.template.spec;
      const named = (wanted: string) =>
        all.find((other) => other.kind === wanted && other.metadata.name === metadata.name);
      const [{ resources, resourceNames }] = named('Role').rules;
      expect(resources).toEqual(['pods/exec']);
      expect(job.containers[0].command).toContain(`--pods=${resourceNames.join(',')}`);
      expect(resourceNames.toSorted()).toEqual(
        Array.from(
          { length: statefulSet.spec.replicas },
          (_, ordinal) => `${statefulSet.metadata.name}-${ordinal}`,
        ),
      );
      expect(named('RoleBinding').subjects).toEqual([
        { kind: 'ServiceAccount', name: job.serviceAccountName },
      ]);
      expect(job.volumes).toHaveLength(1);
    }
  });

  it('names an existing service account, because Kubernetes restores a name that is removed', () => {
    const accounts = all.filter(({ kind }) => kind === 'ServiceAccount').map(({ metadata }) => metadata.name);
    expect(['default', ...accounts]).toContain(pod.spec.serviceAccountName);
  });

  it('selects the server pods with every selector', () => {
    const selectors = [
      statefulSet.spec.selector.matchLabels,
      headless.spec.selector,
      clients.spec.selector,
      findManifest(all, 'PodDisruptionBudget').spec.selector.matchLabels,
      ...(pod.spec.topologySpreadConstraints ?? []).map((term: Manifest) => term.labelSelector.matchLabels),
      ...(pod.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map(
        (term: Manifest) => term.labelSelector.matchLabels,
      ),
      ...(pod.spec.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
        (term: Manifest) => term.podAffinityTerm.labelSelector.matchLabels,
      ),
      ...all
        .filter(({ kind }) => kind === 'NetworkPolicy')
        .flatMap(({ spec }) => [
          spec.podSelector.matchLabels,
          spec.ingress[0].from[0].podSelector.matchLabels,
        ]),
    ];
    expect(selectors.filter((selector) => !selects(selector, labels))).toEqual([]);
    // The only bare pods are Helm tests, which must not receive client traffic.
    const tests = all.filter(({ kind }) => kind === 'Pod');
    expect(tests.filter((test) => selects(clients.spec.selector, test.metadata.labels))).toEqual([]);
    const monitors = all.filter(({ kind }) => kind === 'ServiceMonitor');
    for (const monitor of monitors) {
      const monitored = all.filter(
        ({ kind, metadata, spec }) =>
          kind === 'Service' &&
          selects(monitor.spec.selector.matchLabels, metadata.labels) &&
          spec.ports.some(({ name }: Manifest) => name === monitor.spec.endpoints[0].port),
      );
      expect(monitored).toEqual([headless]);
    }
  });

  it('uses the same ports in the container, Services, NetworkPolicy and settings', () => {
    expect(ports).toEqual({
      client: Number(setting(settingsTable.clientPort)),
      ...(environment.ZK_TLS_DIR
        ? {
            'secure-client': Number(
              environment.ZK_SECURE_CLIENT_PORT ?? settingsTable.secureClientPort.defaultWith.text,
            ),
          }
        : {}),
      server: Number(setting(settingsTable.serverPort)),
      [ports.election === undefined ? 'leader-election' : 'election']: Number(
        setting(settingsTable.electionPort),
      ),
      ...(environment.ZK_METRICS_PORT ? { metrics: Number(environment.ZK_METRICS_PORT) } : {}),
    });
    for (const { name, port, targetPort } of [...headless.spec.ports, ...clients.spec.ports]) {
      expect({ name, port }).toEqual({ name: targetPort, port: ports[targetPort] });
    }
    expect(headless.spec.ports.map(({ name }: Manifest) => name).sort()).toEqual(Object.keys(ports).sort());
    for (const { spec } of all.filter(({ kind }) => kind === 'NetworkPolicy')) {
      const portsOf = (rule: Manifest) => rule.ports.map(({ port }: Manifest) => port);
      const testRule = spec.ingress.find(
        ({ from }: Manifest) =>
          from?.[0].podSelector?.matchLabels?.['app.kubernetes.io/component'] === 'test',
      );
      const [peerPorts, clientPorts, metricsPorts] = spec.ingress
        .filter((rule: Manifest) => rule !== testRule)
        .map(portsOf);
      const { metrics, client, 'secure-client': secure, ...others } = ports;
      // Peers may reach every port except metrics. Clients may reach the plaintext port only if TLS is off or optional.
      const forServers = [client, secure].filter((port) => port !== undefined);
      const forClients = environment.ZK_CLIENT_TLS === 'allow' ? [secure, client] : [secure ?? client];
      expect(peerPorts.sort()).toEqual([...forServers, ...Object.values(others)].sort());
      expect(clientPorts).toEqual(forClients);
      if (testRule) expect(portsOf(testRule)).toEqual([secure ?? client]);
      expect(metricsPorts).toEqual(metrics === undefined ? undefined : [metrics]);
    }
  });

  it("mounts Secrets readable only by the server's group, and keeps keys and passwords in memory", () => {
    const { securityContext, volumes } = statefulSet.spec.template.spec;
    const files = Object.entries(environment).filter(([variable]) => variable.endsWith('_FILE'));
    const directories = [
      environment.ZK_TLS_DIR,
      environment.ZK_QUORUM_TLS_DIR,
      ...files.map(([, path]) => dirname(path)),
    ].filter(Boolean);
    for (const directory of directories) {
      const mount = server.volumeMounts.find(({ mountPath }: Manifest) => mountPath === directory);
      expect(mount).toMatchObject({ readOnly: true });
      // Kubernetes never updates a file that is mounted with subPath.
      expect(mount.subPath).toBeUndefined();
      // A volume's source is a Secret, a projection of Secrets or a CSI driver. The first two have a file mode.
      const { secret, projected = secret, csi } = volumes.find(({ name }: Manifest) => name === mount.name);
      expect(securityContext.fsGroup).toBe(1000);
      // A CSI driver sets the file modes itself.
      if (!csi) expect(projected.defaultMode).toBe(0o440);
      const conf = volumes.find(({ name }: Manifest) => name === 'conf');
      expect(conf.emptyDir.medium).toBe('Memory');
    }
  });

  it('publishes unready servers to their peers, but not to clients', () => {
    expect(statefulSet.spec).toMatchObject({
      serviceName: headless.metadata.name,
      podManagementPolicy: 'Parallel',
    });
    expect(headless.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
    expect(clients.spec.publishNotReadyAddresses).toBeUndefined();
    expect(server.readinessProbe.exec.command).toEqual(['zk-ok', '--ready']);
  });

  it('never restarts a pod for a lack of quorum, and gives zk-ok time to report a failure', async () => {
    expect(server.livenessProbe.exec.command).toEqual([
      'zk-ok',
      expect.stringMatching(/^--startup-seconds=\d+$/),
    ]);
    expect(server.startupProbe.exec.command).toEqual(['zk-ok']);
    const deadline = await probeDeadlineSeconds();
    expect(deadline).toBeGreaterThan(0);
    for (const probe of [server.startupProbe, server.livenessProbe, server.readinessProbe])
      expect(probe.timeoutSeconds).toBeGreaterThan(deadline);
  });

  it('shows startup errors in kubectl describe, and kills a frozen server quickly', () => {
    expect(server.terminationMessagePolicy).toBe('FallbackToLogsOnError');
    expect(server.livenessProbe.terminationGracePeriodSeconds).toBe(5);
  });

  it('lets a drain evict one server at a time, and always retains the PVCs', () => {
    const { maxUnavailable, minAvailable } = findManifest(all, 'PodDisruptionBudget').spec;
    expect(maxUnavailable ?? statefulSet.spec.replicas - minAvailable).toBe(1);
    expect(statefulSet.spec.persistentVolumeClaimRetentionPolicy).toEqual({
      whenDeleted: 'Retain',
      whenScaled: 'Retain',
    });
  });

  it('mounts every directory that the server writes to, on a read-only root file system', () => {
    expect(server.securityContext).toMatchObject({
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
    });
    const mounts: readonly string[] = server.volumeMounts.map(({ mountPath }: Manifest) => mountPath);
    for (const row of [
      settingsTable.dataDir,
      settingsTable.dataLogDir,
      settingsTable.confDir,
      settingsTable.logDir,
    ]) {
      const directory = setting(row);
      expect(
        mounts.some((mount) => directory === mount || directory.startsWith(`${mount}/`)),
        directory,
      ).toBe(true);
    }
    expect(mounts).toContain('/tmp');
  });

  it('fits the heap and the JVM overhead into the memory limit without a warning', () => {
    const limit = parseQuantity(server.resources.limits.memory);
    const host = {
      ...buildHost(`${statefulSet.metadata.name}-0.${headless.metadata.name}.default.svc`),
      isPod: true,
    };
    const { plan, problems } = buildPlan(
      buildServer(inlineSecrets(environment), host, { version: '3.9.4', memoryLimitBytes: limit }),
    );
    expect(problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
    expect(plan?.heap.max.bytes).toBeLessThanOrEqual(limit * 0.85);
  });

  it('passes zk-gen-config --strict for every pod, and yields the DNS names of the headless Service', async () => {
    using directory = temporaryDirectory();
    const name = statefulSet.metadata.name;
    const domain = `${statefulSet.spec.serviceName}.default.svc.cluster.local`;
    const pods = Array.from({ length: statefulSet.spec.replicas }, (_, ordinal) => ordinal);
    const print = (overrides: Readonly<Record<string, string>> = {}) =>
      run('zk-gen-config', ['--all', '--print', '--json', '--strict'], {
        ...mountSecrets(directory.path, environment),
        ...(environment.ZK_HEAP_SIZE ? {} : { ZK_HEAP_SIZE: '96m' }),
        ZK_HOST_NAME: `${name}-0.${domain}`,
        ZK_VERSION: '3.9.4',
        // Stands in for the pod's volume, so that the test does not read the host's directories.
        ZK_DATA_DIR: `${directory.path}/data`,
        ZK_DATA_LOG_DIR: `${directory.path}/log`,
        ...overrides,
      });
    const { status, stdout, stderr } = await print();
    expect({
      status,
      stderr: stderr.replace(/^zk-gen-config: note\[.*\]: .*\n {2}fix: .*\n?/gm, ''),
    }).toEqual({
      status: 0,
      stderr: '',
    });
    const members: readonly Manifest[] = [JSON.parse(stdout)].flat();
    expect(members.map(({ id }) => id)).toEqual(pods.map((ordinal) => ordinal + 1));
    const observers = Number(environment.ZK_OBSERVERS ?? 0);
    const lines = pods.map((ordinal) => {
      const role = ordinal >= pods.length - observers ? ':observer' : '';
      const address = `${name}-${ordinal}.${domain}:${ports.server}:${ports.election ?? ports['leader-election']}`;
      return `server.${ordinal + 1}=${address}${role}`;
    });
    // With dynamic membership, zoo.cfg does not list the members.
    const asStatic = environment.ZK_MEMBERSHIP ? await print({ ZK_MEMBERSHIP: 'static' }) : { stdout };
    const written: readonly Manifest[] = [JSON.parse(asStatic.stdout)].flat();
    for (const { files } of written) {
      const zooCfg: string = files.find(({ path }: Manifest) => path.endsWith('/zoo.cfg')).text;
      const keys = zooCfg.split('\n');
      expect(keys.filter((line) => line.startsWith('server.'))).toEqual(pods.length > 1 ? lines : []);
      expect(keys).toContain(`clientPort=${ports.client}`);
      if (ports.metrics) expect(keys).toContain(`metricsProvider.httpPort=${ports.metrics}`);
    }
  });
});
