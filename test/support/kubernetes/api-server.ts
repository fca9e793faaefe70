// A fake Kubernetes API server that serves a StatefulSet's replica count and its served record over TLS with token authentication.
import { chmodSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { Server, Socket } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type FakeServer, fakeServer } from '../fakes/fake-server.ts';
import { temporaryDirectory } from '../process/run.ts';
import { type Certificate, createCertificate } from '../server/certificates.ts';

const namespace = 'default';
const token = 'a-token';

/** Starts an HTTPS server on a local address. */
export function httpsServer(
  certificate: Certificate,
  handle: RequestListener,
  host = '127.0.0.1',
): Promise<FakeServer> {
  const options = { key: readFileSync(certificate.key), cert: readFileSync(certificate.certificate) };
  const make = (listener: (socket: Socket) => void): Server =>
    createServer(options, handle).on('connection', listener);
  return fakeServer(() => {}, { host, make });
}

/** Serves the StatefulSet NAME and the ConfigMap NAME-served, and answers 403 to any other path or token. */
export class ApiServer implements AsyncDisposable {
  replicas: number;
  /** The ConfigMap's data. */
  record: Readonly<Record<string, string>> | undefined;
  recordUid = 'first';
  /** Set to answer 403 to everything, as without a Role. */
  isForbidden = false;
  /** The status of every response about the ConfigMap. */
  recordStatus = 200;
  /** The methods of the requests for the ConfigMap so far. */
  readonly recordRequests: string[] = [];
  /** The service account directory that Kubernetes mounts into pods: CA certificate, token and namespace. */
  readonly directory: string;
  /** The environment variables that point pods at this server. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #stop: () => Promise<void>;

  private constructor(
    replicas: number,
    directory: string,
    environment: Readonly<Record<string, string>>,
    stop: () => Promise<void>,
  ) {
    this.replicas = replicas;
    this.directory = directory;
    this.environment = environment;
    this.#stop = stop;
  }

  /** @param host a local address that the pods can reach */
  static async start(name: string, replicas: number, host: string): Promise<ApiServer> {
    const directory = temporaryDirectory();
    const keys = temporaryDirectory();
    const certificate = await createCertificate(keys.path, `IP:${host}`);
    copyFileSync(certificate.certificate, join(directory.path, 'ca.crt'));
    writeFileSync(join(directory.path, 'token'), token);
    writeFileSync(join(directory.path, 'namespace'), namespace);
    chmodSync(directory.path, 0o755);
    const handle: RequestListener = (request, response) => {
      const { url, headers } = request;
      const hasAccess = !api.isForbidden && headers.authorization === `Bearer ${token}`;
      if (hasAccess && url === `/api/v1/namespaces/${namespace}/configmaps/${name}-served`)
        return void api.#serveRecord(`${name}-served`, request, response).catch(() => response.destroy());
      const isAllowed = hasAccess && url === `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`;
      const statefulSet = { kind: 'StatefulSet', metadata: { name }, spec: { replicas: api.replicas } };
      response.writeHead(isAllowed ? 200 : 403).end(JSON.stringify(isAllowed ? statefulSet : {}));
    };
    const server = await httpsServer(certificate, handle, host);
    const environment = { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: String(server.port) };
    const api = new ApiServer(replicas, directory.path, environment, async () => {
      await server[Symbol.asyncDispose]();
      for (const temporary of [directory, keys]) temporary[Symbol.dispose]();
    });
    return api;
  }

  /** Returns a command that runs `program` with the service account at its fixed path. Only root can mount it there. */
  withServiceAccount(program: string): [string, ...string[]] {
    const parent = '/var/run/secrets/kubernetes.io';
    const script = `mount -t tmpfs none /var/run && mkdir -p ${parent} && ln -s ${this.directory} ${parent}/serviceaccount && exec "$@"`;
    return ['unshare', '--mount', 'sh', '-c', script, '-', program];
  }

  async #serveRecord(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', headers } = request;
    this.recordRequests.push(method);
    if (this.recordStatus !== 200) return void response.writeHead(this.recordStatus).end('{}');
    if (method === 'PATCH' && headers['content-type'] === 'application/merge-patch+json')
      this.record = { ...this.record, ...Object(await json(request)).data };
    const metadata = { name, namespace, uid: this.recordUid };
    response.end(JSON.stringify({ kind: 'ConfigMap', metadata, data: this.record }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stop();
  }
}
