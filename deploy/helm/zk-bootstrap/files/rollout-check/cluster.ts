// Reads the running StatefulSet and its pods from the Kubernetes API server.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import type { Pod, Revision } from './decide.ts';

const checksumAnnotation = 'zk-bootstrap/template-checksum';
const timeoutMs = 20_000;
/** A healthy new pod is ready within this time: it waits up to 38 seconds for DNS caches, and then for its next probe. */
const startingMs = 50_000;

interface Metadata {
  readonly name: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly creationTimestamp: string;
  readonly deletionTimestamp?: string;
}

interface Container {
  readonly name: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}

interface StatefulSetObject {
  readonly spec: {
    readonly replicas: number;
    readonly updateStrategy: {
      readonly type: string;
      readonly rollingUpdate?: { readonly partition?: number };
    };
    readonly template: {
      readonly metadata: Metadata;
      readonly spec: { readonly containers: readonly Container[] };
    };
  };
}

interface PodObject {
  readonly metadata: Metadata;
  readonly status: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

interface ContainerStatus {
  readonly name: string;
  readonly restartCount: number;
  readonly state: { readonly running?: { readonly startedAt: string } };
}

/** Returns undefined if the StatefulSet does not exist. */
export async function readRevision(namespace: string, name: string): Promise<Revision | undefined> {
  const statefulSet = await query<StatefulSetObject>(
    `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`,
  );
  if (!statefulSet) return undefined;
  const { replicas, updateStrategy, template } = statefulSet.spec;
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
  };
}

/** Returns the pods that match the label selector and are named after the StatefulSet. */
export async function readPods(
  namespace: string,
  statefulSet: string,
  selector: string,
): Promise<readonly Pod[]> {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
  const list = await query<{ readonly items: readonly PodObject[] }>(path);
  if (!list) throw new Error(`${path} was not found`);
  return list.items.flatMap(({ metadata, status }) => {
    const [, owner, ordinal] = /^(.+)-(\d+)$/.exec(metadata.name) ?? [];
    if (owner !== statefulSet) return [];
    const passesProbe = status.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
    // A terminating pod can still pass its readiness probe.
    const isReady = passesProbe && !metadata.deletionTimestamp;
    const isStarting = !isReady && isNew({ metadata, status });
    const checksum = metadata.annotations?.[checksumAnnotation];
    return [{ ordinal: Number(ordinal), isReady, isStarting, checksum }];
  });
}

function isNew({ metadata, status }: PodObject): boolean {
  const server = status.containerStatuses?.find(({ name }) => name === 'zookeeper');
  if (metadata.deletionTimestamp || server?.restartCount) return false;
  return Date.now() - Date.parse(server?.state.running?.startedAt ?? metadata.creationTimestamp) < startingMs;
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
