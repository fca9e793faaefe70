// Asks the API server of Kubernetes for the size of a StatefulSet, with the token that is mounted into this pod. What the
// answer says is left to stateful-set-size.ts.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode } from '../../problem.ts';
import { type Answer, readAnswer, type StatefulSetSize } from './stateful-set-size.ts';

/** With `token`, `ca.crt` and `namespace`, as Kubernetes mounts them. */
const mountedFolder = '/var/run/secrets/kubernetes.io/serviceaccount';
const defaultTimeoutMs = 5_000;
/** Twice what the API server stores in one object. */
const longestAnswer = 3 * 1024 * 1024;

/**
 * @param name of the StatefulSet: that of the pod without its ordinal
 * @returns `none` where this pod has no token for the API server; `unknown` for every failure
 */
export async function askStatefulSet(
  name: string,
  environment: Readonly<Record<string, string | undefined>>,
  { folder = mountedFolder, timeoutMs = defaultTimeoutMs } = {},
): Promise<StatefulSetSize> {
  // Every pod has both variables, whatever enableServiceLinks says.
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = environment;
  if (!host || !existsSync(join(folder, 'token'))) return { kind: 'none' };
  try {
    // Read each time: the kubelet renews the token, and the CA may change in the life of a pod.
    const read = (file: string) => readFileSync(join(folder, file), 'utf8').trim();
    // Without resourceVersion, so that the answer is the newest and not that of a cache.
    const path = `/apis/apps/v1/namespaces/${read('namespace')}/statefulsets/${name}`;
    const question = { host, port, path, token: read('token'), ca: read('ca.crt'), timeoutMs };
    return readAnswer(name, await get(question));
  } catch (error) {
    const why = error instanceof Error && error.message ? error.message : errorCode(error);
    return { kind: 'unknown', why: `the API server at ${host}:${port} cannot be queried, ${why}` };
  }
}

interface ApiRequest {
  readonly host: string;
  readonly port: string;
  readonly path: string;
  readonly token: string;
  readonly ca: string;
  readonly timeoutMs: number;
}

function get({ token, timeoutMs, ...options }: ApiRequest): Promise<Answer> {
  // Loaded here, because a start outside Kubernetes does not need it.
  const { request } = process.getBuiltinModule('node:https');
  const { promise, resolve, reject } = Promise.withResolvers<Answer>();
  const signal = AbortSignal.timeout(timeoutMs);
  const fail = (error: Error) =>
    reject(signal.aborted ? new Error(`no answer within ${timeoutMs} ms`) : error);
  const headers = { accept: 'application/json', authorization: `Bearer ${token}`, 'user-agent': 'zk-member' };
  const asked = request({ ...options, headers, signal, agent: false }, (response) => {
    let body = '';
    response.setEncoding('utf8');
    response.on('data', (chunk: string) => {
      body += chunk;
      if (body.length > longestAnswer) asked.destroy(new Error('the response is too long'));
    });
    response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
    response.on('error', fail);
  });
  asked.on('error', fail);
  asked.end();
  return promise;
}
