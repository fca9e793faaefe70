// Reads the running StatefulSet and its pods from the Kubernetes API server.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import type { LivePod, LiveRevision } from './running-rollout.ts';

const checksumAnnotation = 'zk-bootstrap/template-checksum';
const timeoutMs = 20_000;
/** A healthy new pod is ready within this time: it waits up to 38 seconds for DNS caches, and then for its next probe. */
const startingMs = 50_000;
/** The kubelet removes a pod within this time after its grace period, unless the node is down. */
const removalMs = 10_000;

interface Metadata {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly creationTimestamp: string;
  /** The end of a terminating pod's grace period. */
  readonly deletionTimestamp?: string;
}

interface Container {
  readonly name: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}

interface StatefulSetObject {
  readonly spec: {
    readonly replicas: number;
    readonly minReadySeconds?: number;
    readonly updateStrategy: {
      readonly type: string;
      readonly rollingUpdate?: { readonly partition?: number };
    };
    readonly template: {
      readonly metadata: Metadata;
      readonly spec: { readonly containers: readonly Container[] };
    };
  };
  readonly status: { readonly updateRevision?: string };
}

interface PodObject {
  readonly metadata: Metadata;
  readonly status: {
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime: string;
}

interface ContainerStatus {
  readonly name: string;
  readonly restartCount: number;
  readonly state: { readonly running?: { readonly startedAt: string } };
}

/** Returns undefined if the StatefulSet does not exist. */
export async function readRevision(namespace: string, name: string): Promise<LiveRevision | undefined> {
  const statefulSet = await query<StatefulSetObject>(
    `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`,
  );
  if (!statefulSet) return undefined;
  const { replicas, minReadySeconds = 0, updateStrategy, template } = statefulSet.spec;
  const server = template.spec.containers.find((container) => container.name === 'zookeeper');
  const variable = (key: string) => server?.env?.find((entry) => entry.name === key)?.value;
  const isStatic = (variable('ZK_MEMBERSHIP') ?? 'static') === 'static';
  return {
    replicas,
    observers: Number(variable('ZK_OBSERVERS') ?? 0),
    staticServers: isStatic ? Number(variable('ZK_REPLICAS') ?? replicas) : undefined,
    checksum: template.metadata.annotations?.[checksumAnnotation],
    partition:
      updateStrategy.type === 'OnDelete' ? undefined : (updateStrategy.rollingUpdate?.partition ?? 0),
    controllerRevision: statefulSet.status.updateRevision,
    minReadyMs: minReadySeconds * 1000,
  };
}

/** Returns the pods that match the label selector and are named after the StatefulSet. */
export async function readPods(
  namespace: string,
  statefulSet: string,
  selector: string,
  settlingMs: number,
): Promise<readonly LivePod[]> {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
  const list = await query<{ readonly items: readonly PodObject[] }>(path);
  if (!list) throw new Error(`${path} was not found`);
  return list.items.flatMap(({ metadata, status }) => {
    const [, owner, ordinal] = /^(.+)-(\d+)$/.exec(metadata.name) ?? [];
    if (owner !== statefulSet) return [];
    const checksum = metadata.annotations?.[checksumAnnotation];
    const controllerRevision = metadata.labels?.['controller-revision-hash'];
    const readiness = describeReadiness({ metadata, status }, settlingMs);
    return [{ ordinal: Number(ordinal), checksum, controllerRevision, ...readiness }];
  });
}

function describeReadiness(
  { metadata, status }: PodObject,
  settlingMs: number,
): Pick<LivePod, 'state' | 'readyInMs'> {
  // A terminating pod can still pass its readiness probe.
  if (metadata.deletionTimestamp)
    return {
      state: msSince(metadata.deletionTimestamp) < removalMs ? 'stopping' : 'down',
      readyInMs: Infinity,
    };
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status === 'True') return { state: 'ready', readyInMs: -msSince(ready.lastTransitionTime) };
  const server = status.containerStatuses?.find(({ name }) => name === 'zookeeper');
  const startedAt = server?.state.running?.startedAt;
  if (server?.restartCount || msSince(startedAt ?? metadata.creationTimestamp) >= startingMs)
    return { state: 'down', readyInMs: Infinity };
  return { state: 'starting', readyInMs: Math.max(0, settlingMs - (startedAt ? msSince(startedAt) : 0)) };
}

function msSince(timestamp: string): number {
  return Date.now() - Date.parse(timestamp);
}

/** Returns the object at an API path, or undefined if it does not exist. */
async function query<Result>(path: string): Promise<Result | undefined> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, SERVICE_ACCOUNT_DIR } = process.env;
  const read = (file: string) => readFileSync(`${SERVICE_ACCOUNT_DIR}/${file}`, 'utf8').trim();
  const headers = { authorization: `Bearer ${read('token')}` };
  const request = get({
    host,
    port,
    path,
    headers,
    ca: read('ca.crt'),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const [response] = await once(request, 'response').catch((error: Error) => {
    throw error.name === 'AbortError'
      ? new Error(`no answer from ${host}:${port} within ${timeoutMs} ms`)
      : error;
  });
  const body = await text(response);
  if (response.statusCode === 404) return undefined;
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}, ${body.trim()}`);
  return JSON.parse(body);
}
