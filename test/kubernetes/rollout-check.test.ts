// Runs the chart's pre-upgrade and pre-rollback Jobs locally, against a fake API server that serves a rendered release.
import { copyFileSync, cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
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

/** The state that an upgrade or rollback starts from. */
interface State {
  /** The values of the current revision. */
  readonly values?: object;
  /** The values that the pods were created with, if they differ from the current revision. */
  readonly podValues?: object;
  readonly scaledTo?: number;
  readonly unready?: readonly number[];
  /** The unready pods whose container has just started, for the first time unless `restartCount` is set. */
  readonly starting?: readonly number[];
  readonly restartCount?: number;
  /** The state from the second query of the pods onward. */
  readonly later?: State;
  readonly terminating?: readonly number[];
  readonly missing?: readonly number[];
  readonly isOrphaned?: boolean;
  readonly isForbidden?: boolean;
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

async function buildPods(state: State): Promise<readonly Manifest[]> {
  const { metadata, spec } = await renderStatefulSet(state.podValues ?? state.values);
  const ordinals = Array.from({ length: spec.replicas }, (_, ordinal) => ordinal);
  const unready = [...(state.unready ?? []), ...(state.starting ?? [])];
  return ordinals
    .filter((ordinal) => !state.missing?.includes(ordinal))
    .map((ordinal) => ({
      metadata: {
        ...spec.template.metadata,
        name: `${metadata.name}-${ordinal}`,
        deletionTimestamp: state.terminating?.includes(ordinal) ? '2026-01-01T00:00:00Z' : undefined,
      },
      status: {
        conditions: [{ type: 'Ready', status: unready.includes(ordinal) ? 'False' : 'True' }],
        containerStatuses: [
          {
            name: 'zookeeper',
            restartCount: state.restartCount ?? 0,
            state: { running: { startedAt: state.starting?.includes(ordinal) ? new Date() : new Date(0) } },
          },
        ],
      },
    }));
}

async function startApiServer(state: State) {
  const { spec } = await renderStatefulSet(state.values);
  const selector = Object.entries(spec.selector.matchLabels).map((label) => label.join('='));
  const podsPath = `/api/v1/namespaces/default/pods?labelSelector=${encodeURIComponent(selector.sort().join(','))}`;
  const objects = new Map<string | undefined, Manifest>([[podsPath, { items: await buildPods(state) }]]);
  const laterPods = state.later && { items: await buildPods(state.later) };
  if (!state.isOrphaned)
    objects.set('/apis/apps/v1/namespaces/default/statefulsets/myzk-zookeeper', {
      spec: { ...spec, replicas: state.scaledTo ?? spec.replicas },
    });
  return httpsServer(certificate, ({ url, headers }, response) => {
    if (state.isForbidden || headers.authorization !== 'Bearer a-token')
      response.writeHead(403).end('forbidden');
    else response.writeHead(objects.has(url) ? 200 : 404).end(JSON.stringify(objects.get(url) ?? {}));
    if (url === podsPath && laterPods) objects.set(podsPath, laterPods);
  });
}

/** Runs the command of the target revision's Job, with its ConfigMap in a temporary directory. */
async function runCheck(state: State, target: readonly Manifest[], action = 'rollback') {
  await using api = await startApiServer(state);
  using scripts = temporaryDirectory();
  for (const [name, text] of Object.entries<string>(findManifest(target, 'ConfigMap', '-rollout').data))
    writeFileSync(join(scripts.path, name), text);
  const [{ command, env, volumeMounts }] = findManifest(target, 'Job', action).spec.template.spec.containers;
  const [shell, flag, script] = command;
  return await execa(shell, [flag, script.replace(volumeMounts[0].mountPath, scripts.path)], {
    reject: false,
    env: {
      ...Object.fromEntries(env.map(({ name, value }: Manifest) => [name, value])),
      PATH: `${deployDirectory}/../bin:${dirname(process.execPath)}:${process.env.PATH}`,
      SERVICE_ACCOUNT_DIR: account.path,
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String(api.port),
    },
  });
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

describe('the hook Jobs', () => {
  const listHooks = (manifests: readonly Manifest[]) =>
    manifests
      .filter(({ kind }) => kind === 'Job')
      .map(({ metadata }) => metadata.annotations['helm.sh/hook']);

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
      .filter(({ kind }) => kind === 'Job')
      .map(({ metadata }) => metadata.annotations['helm.sh/hook-output-log-policy']);
  }

  it('makes a release build of the Helm CLI print the report', async () => {
    expect(await readPolicies('0123abcd')).toEqual(['hook-failed', 'hook-failed']);
  });

  it('is omitted for a program that links Helm as a library, such as Flux', async () => {
    expect(await readPolicies('')).toEqual([undefined, undefined]);
  });
});
