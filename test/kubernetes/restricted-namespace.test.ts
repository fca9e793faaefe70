// Tests the values for a namespace with a quota or admission policies, and for a deployer who may not create Roles.
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import {
  findManifest,
  helmTemplate,
  helmUpgrade,
  listErrors,
  type Manifest,
  parseAllManifests,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const backup = { destination: 's3://backups/zk' };

function parseOutput({ status, stdout, stderr }: Awaited<ReturnType<typeof helmTemplate>>) {
  if (status !== 0) throw new Error(stderr);
  return parseAllManifests(stdout);
}

const render = async (values: object) => parseOutput(await helmTemplate(values));

/** Returns the pods of the backup, the upgrade check, the rollback check and the test. */
function listJobPods(manifests: readonly Manifest[]): readonly Manifest[] {
  return [
    findManifest(manifests, 'CronJob').spec.jobTemplate.spec.template,
    findManifest(manifests, 'Job', 'upgrade').spec.template,
    findManifest(manifests, 'Job', 'rollback').spec.template,
    findManifest(manifests, 'Pod'),
  ];
}

describe('the pods of the jobs', () => {
  const scratch = { 'ephemeral-storage': '1Gi' };
  const patch = { containers: [{ name: 'zookeeper', resources: { limits: { cpu: 1 } } }] };

  it.each<[object, object]>([
    [
      { resources: { requests: scratch, limits: { cpu: 2, ...scratch } } },
      { requests: scratch, limits: { cpu: '500m', ...scratch } },
    ],
    [{ podSpecPatch: patch }, { limits: { cpu: '500m' } }],
    [{ resources: { limits: { cpu: '5m' } } }, { requests: { cpu: '5m' }, limits: { cpu: '5m' } }],
    [
      { jobs: { resources: { requests: { memory: '1Gi' }, limits: { cpu: 3 } } } },
      { requests: { memory: '1Gi' }, limits: { cpu: 3, memory: '1Gi' } },
    ],
  ])('with %j have the resources %j', async (values, resources) => {
    for (const pod of listJobPods(await render({ backup, ...values })))
      expect(pod.spec.containers[0].resources).toMatchObject(resources);
  });

  it("inherit the servers' placement, unless the jobs values replace it", async () => {
    const servers = { nodeSelector: { pool: 'data' }, tolerations: [{ operator: 'Exists' }] };
    const jobs = {
      podLabels: { team: 'storage' },
      podAnnotations: { 'linkerd.io/inject': 'enabled' },
      nodeSelector: {},
      affinity: { nodeAffinity: {} },
      priorityClassName: 'low',
    };
    for (const { metadata, spec } of listJobPods(await render({ backup, ...servers, jobs }))) {
      expect(metadata).toMatchObject({ labels: jobs.podLabels, annotations: jobs.podAnnotations });
      expect(spec).toMatchObject({
        tolerations: servers.tolerations,
        affinity: jobs.affinity,
        priorityClassName: 'low',
      });
      expect(spec).not.toHaveProperty('nodeSelector');
    }
  });

  it('apply a container patch only to the job that has the container', async () => {
    const podSpecPatch = { dnsPolicy: 'Default', containers: [{ name: 'backup', workingDir: '/tmp' }] };
    const pods = listJobPods(await render({ backup, jobs: { podSpecPatch } }));
    expect(pods.map(({ spec }) => spec)).toMatchObject([
      podSpecPatch,
      ...['check', 'check', 'test'].map((name) => ({ dnsPolicy: 'Default', containers: [{ name }] })),
    ]);
  });

  it('reject values that would break them or the Services', async () => {
    const jobs = {
      resources: { requests: { cpu: 2 }, limits: { cpu: 1 } },
      podLabels: { 'app.kubernetes.io/component': 'job', app: 'zookeeper', release: 'myzk' },
    };
    expect(listErrors((await helmTemplate({ jobs })).stderr)).toEqual([
      expect.stringContaining('jobs.resources.requests.cpu is more than'),
      expect.stringContaining('a label that the chart sets itself'),
      expect.stringContaining('matches the server selector'),
    ]);
  });
});

describe('rbac.create: false', () => {
  const rbac = { create: false };
  const listKinds = (manifests: readonly Manifest[]) => manifests.map(({ kind }) => kind);

  it("needs only the accounts of the manual's manifest, whose Roles cover the chart's", async () => {
    const [manifest = '', text = ''] = readSectionCode('docs/platforms.md', 'Restricted namespaces', 'yaml');
    const { items }: { items: readonly Manifest[] } = parse(manifest);
    const base = { fullnameOverride: 'zk-zookeeper', backup };
    const values = parse(text);
    const manifests = await render({ ...base, ...values, backup: { ...backup, ...values.backup } });
    expect(listKinds(manifests).filter((kind) => /Role|ServiceAccount/.test(kind))).toEqual([]);

    const listGrants = (objects: readonly Manifest[], workloads: readonly Manifest[]) => {
      const [backupPod, checkPod] = listJobPods(workloads);
      return [findManifest(workloads, 'StatefulSet').spec.template, backupPod, checkPod].map(({ spec }) => {
        const named = (kind: string, name: string) =>
          objects.find((object) => object.kind === kind && object.metadata.name === name);
        const account = named('ServiceAccount', spec.serviceAccountName).metadata.name;
        const bindings = objects.filter(({ subjects }) => subjects?.[0].name === account);
        return bindings.flatMap(({ roleRef }) => named('Role', roleRef.name).rules);
      });
    };
    const record = findManifest(items, 'ConfigMap').metadata.name;
    expect(values.settings.ZK_SERVED_RECORD).toBe(record);
    const withRoles = parseAllManifests(
      (await helmTemplate(base)).stdout.replaceAll('zk-zookeeper-served', record),
    );
    expect(listGrants(items, manifests)).toEqual(listGrants(withRoles, withRoles));
  });

  it('omits the rollout check without an account, and warns about it and about backups', async () => {
    const values = { rbac, membership: 'static', backup };
    expect(listKinds(await render(values)).filter((kind) => /^(Role|Job)/.test(kind))).toEqual([]);
    const notes = await renderNotes(values);
    expect(notes).toContain('upgrades and rollbacks are not checked');
    expect(notes).toContain('backups fail until the ServiceAccount myzk-zookeeper-backup may exec');
  });

  it('requires an account for dynamic membership', async () => {
    expect((await helmTemplate({ rbac })).stderr).toContain('fix: set serviceAccount.name');
  });

  it('is named in the notes of an installation that needed no Role', async () => {
    expect(await renderNotes({ membership: 'static' })).toContain('set rbac.create: false');
  });
});

describe('an upgrade', () => {
  const running = async (values: object) => findManifest(await render(values), 'StatefulSet');

  it.each([
    ['dynamic', ['ConfigMap', 'Role', 'RoleBinding', 'ServiceAccount']],
    ['static', ['ConfigMap', 'ServiceAccount']],
  ])('with %s membership lets an uninstall remove the hook objects %j', async (membership, kinds) => {
    const hooks = parseOutput(await helmUpgrade({ membership }, await running({ membership })))
      .filter(({ metadata }) => metadata.name.endsWith('-rollout'))
      .map(({ kind, metadata }) => ({ kind, ...metadata.annotations }))
      .sort((a, b) => a['helm.sh/hook-weight'] - b['helm.sh/hook-weight']);
    expect(hooks[0]?.kind).toBe('Role');
    const removed = hooks.filter((hook) => hook['helm.sh/hook'].includes('post-delete'));
    expect(removed.map(({ kind }) => kind).sort()).toEqual(kinds);
  });

  it.each([
    [0, true],
    [1, false],
  ])('with %d ready pods says to delete the pods: %s', async (readyReplicas, isAdvised) => {
    const StatefulSet = { ...(await running({})), status: { readyReplicas } };
    const notes = await renderNotes({}, { lookups: { StatefulSet } });
    expect(notes.includes('delete pod -l app=zookeeper,release=myzk')).toBe(isAdvised);
  });
});
