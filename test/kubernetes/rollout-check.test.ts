// Runs the chart's pre-upgrade and pre-rollback Jobs locally, against a fake API server that serves a rendered release.
import { copyFileSync, cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { settlingSeconds } from '../../src/zookeeper/settling.ts';
import { httpsServer } from '../support/kubernetes/api-server.ts';
import {
  chart,
  deployDirectory,
  findManifest,
  helmTemplate,
  helmTemplateWith,
  helmUpgrade,
  type Manifest,
  parseAllManifests,
} from '../support/kubernetes/manifests.ts';
import { temporaryDirectory } from '../support/process/run.ts';
import { type Certificate, createCertificate } from '../support/server/certificates.ts';
import { type Answer, startNameServer } from '../support/server/name-server.ts';

/** The state that an upgrade or rollback starts from. */
interface State {
  /** The values of the current revision. */
  readonly values?: object;
  /** The values that the pods were created with, if they differ from the current revision. */
  readonly podValues?: object;
  /** The pods that a rollout has already recreated from the current revision, despite `podValues`. */
  readonly replaced?: readonly number[];
  readonly scaledTo?: number;
  readonly unready?: readonly number[];
  /** The unready pods whose container has just started, for the first time unless `restartCount` is set. */
  readonly starting?: readonly number[];
  readonly restartCount?: number;
  /** The time since the starting pods started, and since the replaced pods became ready. */
  readonly ageSeconds?: number;
  /** The pods from the next query onward. */
  readonly later?: State;
  /** The terminating pods that are within their grace period. */
  readonly stopping?: readonly number[];
  /** The terminating pods whose grace period ended long ago. */
  readonly terminating?: readonly number[];
  readonly missing?: readonly number[];
  readonly isOrphaned?: boolean;
  readonly isForbidden?: boolean;
  /** The DNS server's answer for the cluster domain. */
  readonly dns?: Answer;
  /** The time that passes whenever the check reads its monotonic clock. */
  readonly clockStepMs?: number;
}

const changed = { tickTimeMs: 3000 };
const onDelete = { updateStrategy: { type: 'OnDelete' } };
const partition = (ordinal: number) => ({ updateStrategy: { rollingUpdate: { partition: ordinal } } });
const staticWith = (servers: number) => ({ membership: 'static', servers });
const dynamicWith = (servers: number) => ({ membership: 'dynamic', bootstrapServers: 3, servers });
const pair = { migrateFrom: 'incubator', servers: 2 };
const withObserver = { servers: 4, observers: 1 };

const account = temporaryDirectory();
let certificate: Certificate;
beforeAll(async () => {
  certificate = await createCertificate(account.path, 'IP:127.0.0.1');
  copyFileSync(certificate.certificate, join(account.path, 'ca.crt'));
  writeFileSync(join(account.path, 'token'), 'a-token');
});
afterAll(() => account[Symbol.dispose]());

const renderings = new Map<string, readonly Manifest[]>();

async function render(values: object = {}, directory = chart): Promise<readonly Manifest[]> {
  const key = JSON.stringify([values, directory]);
  const cached = renderings.get(key);
  if (cached) return cached;
  const { status, stdout, stderr } = await helmTemplate(values, { directory });
  if (status !== 0) throw new Error(stderr);
  const manifests = parseAllManifests(stdout);
  renderings.set(key, manifests);
  return manifests;
}

const renderStatefulSet = async (values?: object) => findManifest(await render(values), 'StatefulSet');

const secondsAgo = (seconds: number) => new Date(Date.now() - seconds * 1000);

/** Stands in for the controller's name for a template. */
const nameRevision = (values: object = {}) => JSON.stringify(values);

async function buildPod(state: State, ordinal: number): Promise<Manifest> {
  const has = (ordinals: readonly number[] | undefined) => ordinals?.includes(ordinal);
  const values = has(state.replaced) ? state.values : (state.podValues ?? state.values);
  const { metadata, spec } = await renderStatefulSet(values);
  const changedAt =
    has(state.starting) || has(state.replaced) ? secondsAgo(state.ageSeconds ?? 0) : new Date(0);
  const isReady = !has(state.unready) && !has(state.starting);
  return {
    metadata: {
      name: `${metadata.name}-${ordinal}`,
      annotations: spec.template.metadata.annotations,
      labels: { 'controller-revision-hash': nameRevision(values) },
      ...(has(state.stopping) && { deletionTimestamp: secondsAgo(-60) }),
      ...(has(state.terminating) && { deletionTimestamp: new Date(0) }),
    },
    status: {
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: changedAt }],
      containerStatuses: [
        {
          name: 'zookeeper',
          restartCount: state.restartCount ?? 0,
          state: { running: { startedAt: has(state.starting) ? changedAt : new Date(0) } },
        },
      ],
    },
  };
}

async function buildPods(state: State): Promise<readonly Manifest[]> {
  const { spec } = await renderStatefulSet(state.podValues ?? state.values);
  const ordinals = Array.from({ length: spec.replicas }, (_, ordinal) => ordinal);
  const pods: Manifest[] = [];
  for (const ordinal of ordinals)
    if (!state.missing?.includes(ordinal)) pods.push(await buildPod(state, ordinal));
  return pods;
}

async function startApiServer(state: State, onPodQuery: () => void) {
  const { spec } = await renderStatefulSet(state.values);
  await renderStatefulSet(state.podValues ?? state.values);
  const selector = Object.entries(spec.selector.matchLabels).map((label) => label.join('='));
  const podsPath = `/api/v1/namespaces/default/pods?labelSelector=${encodeURIComponent(selector.sort().join(','))}`;
  let podState = state;
  async function readObject(url: string | undefined): Promise<Manifest | undefined> {
    if (url === podsPath) {
      onPodQuery();
      const items = await buildPods(podState);
      podState = podState.later ?? podState;
      return { items };
    }
    if (state.isOrphaned || url !== '/apis/apps/v1/namespaces/default/statefulsets/myzk-zookeeper')
      return undefined;
    return {
      spec: { ...spec, replicas: state.scaledTo ?? spec.replicas },
      status: { updateRevision: nameRevision(state.values) },
    };
  }
  return httpsServer(certificate, async ({ url, headers }, response) => {
    if (state.isForbidden || headers.authorization !== 'Bearer a-token')
      return void response.writeHead(403).end('forbidden');
    const object = await readObject(url);
    response.writeHead(object ? 200 : 404).end(JSON.stringify(object ?? {}));
  });
}

/** Runs the command of the target revision's Job, with its ConfigMap in a temporary directory. */
async function runCheck(state: State, target: readonly Manifest[], action = 'rollback') {
  let queries = 0;
  await using api = await startApiServer(state, () => queries++);
  await using dns = await startNameServer('127.0.0.1', 0);
  dns.set('cluster.local', state.dns ?? { minimumTtl: 30 });
  using scripts = temporaryDirectory();
  for (const [name, text] of Object.entries<string>(findManifest(target, 'ConfigMap', '-rollout').data))
    writeFileSync(join(scripts.path, name), text);
  const preload = join(scripts.path, 'preload.cjs');
  writeFileSync(
    preload,
    `require('node:dns').setServers(['${dns.address}:${dns.port}']);
    let nowMs = 0;
    performance.now = () => (nowMs += ${state.clockStepMs ?? 1000});`,
  );
  const [{ command, env, volumeMounts }] = findManifest(target, 'Job', action).spec.template.spec.containers;
  const [shell, flag, script] = command;
  const { exitCode, stdout, stderr } = await execa(
    shell,
    [flag, script.replace(volumeMounts[0].mountPath, scripts.path)],
    {
      reject: false,
      env: {
        ...Object.fromEntries(env.map(({ name, value }: Manifest) => [name, value])),
        PATH: `${deployDirectory}/../bin:${dirname(process.execPath)}:${process.env.PATH}`,
        NODE_OPTIONS: `--require ${JSON.stringify(preload)}`,
        SERVICE_ACCOUNT_DIR: account.path,
        KUBERNETES_SERVICE_HOST: '127.0.0.1',
        KUBERNETES_SERVICE_PORT: String(api.port),
      },
    },
  );
  return { exitCode, stdout, stderr, queries };
}

it.each<[string, State, object]>([
  ['a template change of a healthy ensemble', {}, changed],
  ['a template change while the first pod to be replaced is not ready', { unready: [2] }, changed],
  [
    'a template change while one of five servers is not ready',
    { values: { servers: 5 }, unready: [0] },
    { servers: 5, ...changed },
  ],
  [
    'a template change while the observer and the last voter are not ready',
    { values: withObserver, unready: [2, 3] },
    { ...withObserver, ...changed },
  ],
  ['a first install', { isOrphaned: true, missing: [0, 1, 2] }, {}],
  ['an unchanged template', { unready: [0] }, { networkPolicy: { enabled: false } }],
  ['an unchanged template during a rollout', { values: changed, podValues: {}, unready: [0] }, changed],
  ['OnDelete', { unready: [0] }, { ...changed, ...onDelete }],
  ['diagnosticMode', { unready: [0] }, { diagnosticMode: true }],
  ['the end of diagnosticMode', { values: { diagnosticMode: true }, podValues: {}, unready: [0] }, {}],
  ['a partition above every ready pod', { unready: [0] }, { ...changed, ...partition(3) }],
  ['a single server', { values: { servers: 1 } }, { servers: 1, ...changed }],
  ['a takeover that has two servers', { values: pair }, { ...pair, ...changed }],
  ['an ensemble without a quorum', { unready: [0, 1] }, changed],
  ['an ensemble whose pods are all starting', { starting: [0, 1, 2], later: { unready: [0] } }, changed],
  [
    'an ensemble whose containers keep restarting',
    { starting: [0, 1], restartCount: 1, later: { unready: [0] } },
    changed,
  ],
  ['a template change once a new pod has become ready', { starting: [0], later: {} }, changed],
  ['a template change once two added pods have become ready', { starting: [1, 2], later: {} }, changed],
  ['an ensemble whose new pods find no quorum', { starting: [0, 1], later: { unready: [0, 1] } }, changed],
  ['a scale-up while a server is not ready', { unready: [0], values: dynamicWith(3) }, dynamicWith(5)],
  ['a scale-down that keeps a quorum', { values: dynamicWith(5), unready: [0] }, dynamicWith(3)],
  [
    'a scale-down with OnDelete that keeps a quorum',
    { values: dynamicWith(5), unready: [0] },
    { ...dynamicWith(3), ...changed, ...onDelete },
  ],
  ['static 4 to static 3 with OnDelete', { values: staticWith(4) }, { ...staticWith(3), ...onDelete }],
  ['a scale-down to one server with a template change', {}, { servers: 1 }],
  ['dynamic 5 to static 3', { values: dynamicWith(5) }, staticWith(3)],
  ['static 5 to static 4', { values: staticWith(5) }, staticWith(4)],
  ['static 3 to dynamic 3', { values: staticWith(3) }, dynamicWith(3)],
  ['static 3 to static 5', { values: staticWith(3) }, staticWith(5)],
])('accepts %s', async (_title, state, values) => {
  expect(await runCheck(state, await render(values))).toMatchObject({ exitCode: 0, stderr: '' });
});

it.each<[string, State, object, RegExp]>([
  [
    'a template change while pod 0 is not ready',
    { unready: [0] },
    changed,
    /restarts \S+-2, because \S+-0 is not/,
  ],
  ['a template change while pod 1 is terminating', { terminating: [1] }, changed, /because \S+-1 is not/],
  [
    'a template change that two new pods hide, once only one of them is ready',
    { starting: [0, 1], later: { unready: [0] } },
    changed,
    /restarts \S+-2, because \S+-0 is not/,
  ],
  ['a template change while pod 1 is missing', { missing: [1] }, changed, /because \S+-1 is not/],
  ['a new pod annotation', { unready: [0] }, { podAnnotations: { changed: 'once' } }, /restarts \S+-2/],
  [
    'a template change while two of five servers are not ready',
    { values: { servers: 5 }, unready: [0, 3] },
    { servers: 5, ...changed },
    /restarts \S+-4, because \S+-0 and \S+-3 are not/,
  ],
  [
    'a template change that first restarts an observer',
    { values: withObserver, unready: [0] },
    { ...withObserver, ...changed },
    /restarts \S+-2/,
  ],
  [
    'the end of OnDelete before the repair',
    { values: { ...changed, ...onDelete }, podValues: {}, unready: [0] },
    changed,
    /restarts \S+-2/,
  ],
  [
    'a lower partition',
    { values: { ...changed, ...partition(3) }, podValues: {}, unready: [0] },
    { ...changed, ...partition(2) },
    /restarts \S+-2/,
  ],
  ['the adoption of orphaned pods', { isOrphaned: true, unready: [0] }, changed, /restarts \S+-2/],
  [
    'a template change after kubectl scale left two voters',
    { scaledTo: 2, missing: [2] },
    changed,
    /all 2 voters are needed/,
  ],
  [
    'a scale-down to a server that is not ready',
    { values: dynamicWith(3), unready: [0] },
    dynamicWith(1),
    /scales down, because \S+-0 is not/,
  ],
  [
    'a scale-down with OnDelete to a server that is not ready',
    { values: dynamicWith(3), unready: [0] },
    { ...dynamicWith(1), ...onDelete },
    /scales down, because \S+-0 is not/,
  ],
  [
    'a scale-down with OnDelete that leaves no majority of the old static list',
    { values: staticWith(4), unready: [0] },
    { ...staticWith(3), ...onDelete },
    /scales down, because \S+-0 is not/,
  ],
  [
    'a scale-down that leaves no voter to spare for a restart',
    { values: dynamicWith(5), unready: [0] },
    { ...dynamicWith(3), ...changed },
    /restarts \S+-2/,
  ],
  ['static 5 to static 3', { values: staticWith(5) }, staticWith(3), /from 5 static servers to 3/],
  ['static 4 to dynamic 3', { values: staticWith(4) }, dynamicWith(3), /from 4 static servers to 3/],
  ['any change if the API server denies access', { isForbidden: true }, {}, /cannot be checked.*status 403/],
])('rejects %s', async (_title, state, values, reason) => {
  const { exitCode, stderr } = await runCheck(state, await render(values));
  expect(stderr).toMatch(reason);
  expect(stderr).toContain('--no-hooks');
  expect(exitCode).toBe(1);
});

describe('a rollback during a rollout', () => {
  /** The rollout from `good` to `unwanted`, with one step for each query of the pods. */
  function rollout(steps: readonly State[], good: object = {}, unwanted: object = changed): State {
    const [step, ...rest] = steps;
    const state = { values: { ...good, ...unwanted }, podValues: good, ...step };
    return rest.length === 0 ? state : { ...state, later: rollout(rest, good, unwanted) };
  }

  const firstSettles = { replaced: [2], starting: [2] };
  const firstReady = { replaced: [2] };
  const secondSettles = { replaced: [1, 2], starting: [1] };
  const secondReady = { replaced: [1, 2] };
  const finished = { replaced: [0, 1, 2] };
  const takeover = { migrateFrom: 'bitnami', replicaCount: 3 };

  it.each<[string, readonly State[], object?, object?]>([
    ['at once before the first pod stops', [{}]],
    ['at once while the first pod stops', [{ stopping: [2] }]],
    ['at once while the first pod is missing', [{ missing: [2] }]],
    [
      'at once while the first pod begins to settle',
      [{ ...firstSettles, ageSeconds: settlingSeconds() - 20 }],
    ],
    ['at once if the first pod has stalled', [{ ...firstReady, unready: [2] }]],
    ['at once if the first pod keeps restarting', [{ ...firstSettles, ageSeconds: 30, restartCount: 1 }]],
    [
      'once the first pod has stalled',
      [
        { ...firstSettles, ageSeconds: 45 },
        { ...firstSettles, ageSeconds: 51 },
      ],
    ],
    [
      'at the end if the first pod is nearly ready',
      [{ ...firstSettles, ageSeconds: settlingSeconds() - 14 }, finished],
    ],
    ['at the end if pods settle quickly', [{ ...firstSettles, dns: { minimumTtl: 5 } }, finished]],
    ['at the end if the DNS TTL is unknown', [{ ...firstSettles, dns: 'silence' }, finished]],
    [
      'at the end if a long DNS TTL does not prolong the settling',
      [{ ...firstSettles, ageSeconds: 30, dns: { minimumTtl: 300 } }, finished],
    ],
    [
      'at the end, and not when all pods are ready between two steps',
      [
        firstReady,
        { ...firstReady, stopping: [1] },
        { ...firstReady, missing: [1] },
        secondSettles,
        secondReady,
        { ...secondReady, stopping: [0] },
        { ...finished, starting: [0] },
        finished,
      ],
    ],
    ['at once with five servers', [{ replaced: [3, 4], starting: [3], ageSeconds: 37 }], { servers: 5 }],
    ['at once while an observer is replaced', [{ replaced: [3] }], withObserver],
    ['within minReadySeconds after a pod has settled', [secondSettles, secondReady], takeover],
    [
      'at the end if minReadySeconds is nearly over',
      [{ ...secondReady, ageSeconds: 25 }, finished],
      takeover,
    ],
    [
      'once the pod has settled if a partition halts it',
      [secondSettles, secondReady],
      {},
      { ...changed, ...partition(1) },
    ],
    ['at once if it has OnDelete', [firstReady], {}, { ...changed, ...onDelete }],
  ])('passes %s', async (_title, steps, good = {}, unwanted = changed) => {
    const result = await runCheck(rollout(steps, good, unwanted), await render(good));
    expect(result).toMatchObject({ exitCode: 0, stderr: '', queries: steps.length });
  });

  it('waits for a rollout that kubectl started, which leaves the checksum unchanged', async () => {
    const sameTemplate = { networkPolicy: { enabled: false } };
    const result = await runCheck(rollout([firstReady, finished], {}, sameTemplate), await render(changed));
    expect(result).toMatchObject({ exitCode: 0, queries: 2 });
  });

  it.each<[string, readonly State[], string]>([
    ['as soon as the second pod has stalled', [secondSettles, { ...secondSettles, ageSeconds: 51 }], '1'],
    ['at once if a pod cannot terminate', [{ ...firstReady, terminating: [1] }], '1'],
    ['if a pod is not recreated', [{ ...firstReady, missing: [1], clockStepMs: 2000 }], '1'],
    ['at once if a pod that it has not reached is down', [{ ...firstReady, unready: [0] }], '0'],
  ])('is rejected %s', async (_title, steps, ordinal) => {
    const result = await runCheck(rollout(steps), await render());
    expect(result.stderr).toContain(`because myzk-zookeeper-${ordinal} is not ready`);
    expect(result).toMatchObject({ exitCode: 1, queries: steps.length });
  });

  it("is rejected with a report before Helm's default timeout if the rollout does not end", async () => {
    const state = rollout([{ ...firstReady, clockStepMs: 60_000 }]);
    const { exitCode, stdout, stderr, queries } = await runCheck(state, await render());
    expect(stdout).toContain('waiting up to 270 s');
    expect(stderr).toContain('pods are still being replaced');
    expect(stderr).toContain('kubectl -n default rollout status statefulset/myzk-zookeeper');
    expect({ exitCode, queries }).toEqual({ exitCode: 1, queries: 2 });
  });
});

it("prints repair steps with the parent chart's value names", async () => {
  using parent = temporaryDirectory();
  cpSync(chart, join(parent.path, 'charts/zk-bootstrap'), { recursive: true });
  const dependencies = [{ name: 'zk-bootstrap', alias: 'zookeeper', version: '*' }];
  const metadata = { apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies };
  writeFileSync(join(parent.path, 'Chart.yaml'), JSON.stringify(metadata));
  const { stderr } = await runCheck(
    { unready: [0] },
    await render({ zookeeper: changed }, parent.path),
    'upgrade',
  );
  expect(stderr).toContain(' zookeeper.updateStrategy.type=OnDelete');
  expect(stderr).toContain(' zookeeper.updateStrategy.rollingUpdate.partition=0');
  expect(stderr).toContain(' zookeeper.rolloutCheck.enabled=false');
  expect(stderr).toContain('kubectl -n default delete pod myzk-zookeeper-0');
});

it('names the target revision in the command that repeats a rejected rollback', async () => {
  const { stderr } = await runCheck({ unready: [0] }, await render(changed));
  expect(stderr).toMatch(/^ +helm -n default rollback myzk 1$/m);
});

const isCheckJob = ({ kind, metadata }: Manifest) => kind === 'Job' && !metadata.name.endsWith('-preflight');

describe('the hook Jobs', () => {
  const listHooks = (manifests: readonly Manifest[]) =>
    manifests.filter(isCheckJob).map(({ metadata }) => metadata.annotations['helm.sh/hook']);

  it('follow a Job that fails after two minutes if their pod cannot start', async () => {
    const manifests = await render();
    const preflight = findManifest(manifests, 'Job', 'preflight');
    const check = findManifest(manifests, 'Job', 'rollback');
    const weightOf = ({ metadata }: Manifest) => Number(metadata.annotations['helm.sh/hook-weight']);
    expect(preflight.metadata.annotations['helm.sh/hook']).toBe('pre-upgrade,pre-rollback');
    expect(weightOf(preflight)).toBeGreaterThan(weightOf(findManifest(manifests, 'ConfigMap', '-rollout')));
    expect(weightOf(preflight)).toBeLessThan(weightOf(check));
    expect(preflight.spec.activeDeadlineSeconds).toBe(120);
    expect(check.spec.activeDeadlineSeconds).toBeGreaterThan(120 + 270);
    const { spec } = check.spec.template;
    const [{ command }] = preflight.spec.template.spec.containers;
    const containers = [{ ...spec.containers[0], command, env: undefined }];
    expect(preflight.spec.template.spec).toEqual({ ...spec, containers });
    await execa(command[0], command.slice(1));
  });

  it.each([
    [{}, ['pre-upgrade', 'pre-rollback']],
    [{ servers: 1 }, ['pre-rollback']],
    [onDelete, ['pre-rollback']],
    [{ diagnosticMode: true }, ['pre-rollback']],
    [{ rolloutCheck: { enabled: false } }, []],
  ])('with %j are %j', async (values, hooks) => {
    expect(listHooks(await render(values))).toEqual(hooks);
  });

  it.each([
    [{ servers: 1 }, ['pre-upgrade', 'pre-rollback']],
    [{ servers: 1, ...onDelete }, ['pre-upgrade', 'pre-rollback']],
    [onDelete, ['pre-rollback']],
  ])('in an upgrade from three servers with %j are %j', async (values, hooks) => {
    const { stdout } = await helmUpgrade(values, await renderStatefulSet());
    expect(listHooks(parseAllManifests(stdout))).toEqual(hooks);
  });
});

describe("the Jobs' log policy", () => {
  async function readPolicies(helmCommit: string): Promise<readonly unknown[]> {
    const { stdout } = await helmTemplateWith({}, { helmCommit });
    return parseAllManifests(stdout)
      .filter(isCheckJob)
      .map(({ metadata }) => metadata.annotations['helm.sh/hook-output-log-policy']);
  }

  it('makes a release build of the Helm CLI print the report', async () => {
    expect(await readPolicies('0123abcd')).toEqual(['hook-failed', 'hook-failed']);
  });

  it('is omitted for a program that links Helm as a library, such as Flux', async () => {
    expect(await readPolicies('')).toEqual([undefined, undefined]);
  });
});
