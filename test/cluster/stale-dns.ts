// Gives an ensemble a DNS server of its own that behaves like a cache in its worst case: it keeps answering with a replaced
// pod's address. The cluster's DNS may not cache at all, and if it does, an entry's age is a matter of chance.
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import type { Manifest } from '../support/kubernetes/manifests.ts';
import { type Namespace, nodePath } from './namespace.ts';
import { bundle, startScriptPod } from './script-pod.ts';

const name = 'dns';
const unprivilegedPort = 5353;
/** The server has no SOA record, so pods assume 30 seconds. The difference allows for the polling of a busy machine. */
const staleMs = 25_000;

export class StaleDns implements AsyncDisposable {
  /** The fields of a pod spec that select this server. */
  readonly podSpec: Manifest;
  /** The pods that were ready while their name still had another address. */
  readonly readyTooEarly = new Set<string>();
  readonly #published = new Map<string, string>();
  readonly #firstSeenMs = new Map<string, number>();
  readonly #namespace: Namespace;
  readonly #domain: string;
  readonly #server;
  readonly #watch: Promise<void>;
  #isStopped = false;

  private constructor(namespace: Namespace, address: string, searches: readonly string[]) {
    this.#namespace = namespace;
    this.#domain = `zk-headless.${searches[0]}`;
    const options = [{ name: 'ndots', value: '5' }];
    this.podSpec = { dnsPolicy: 'None', dnsConfig: { nameservers: [address], searches, options } };
    const command = [nodePath, `/${name}/server.mjs`, String(unprivilegedPort)];
    this.#server = execa('kubectl', ['-n', namespace.name, 'exec', '-i', name, '--', ...command], {
      reject: false,
    });
    this.#watch = this.#watchPods();
  }

  static async start(namespace: Namespace): Promise<StaleDns> {
    await startScriptPod(namespace, name, { 'server.mjs': await bundle('stale-dns-server.ts') });
    const ports = [{ protocol: 'UDP', port: 53, targetPort: unprivilegedPort }];
    await namespace.apply({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: { script: name }, ports },
    });
    const address = await namespace.kubectl('get', 'service', name, '-o=jsonpath={.spec.clusterIP}');
    const resolvConf = await namespace.kubectl('exec', name, '--', 'cat', '/etc/resolv.conf');
    return new StaleDns(namespace, address, /^search (.*)/m.exec(resolvConf)?.[1]?.split(' ') ?? []);
  }

  async #watchPods(): Promise<void> {
    while (!this.#isStopped) {
      const { items } = JSON.parse(await this.#namespace.kubectl('get', 'pods', '-o=json'));
      for (const pod of items) if (pod.spec.subdomain && pod.status.podIP) this.#observe(pod);
      await pause(1_000);
    }
  }

  #observe({ metadata, status }: Manifest): void {
    const published = this.#published.get(metadata.name);
    if (published === status.podIP) return;
    const firstSeenMs = this.#firstSeenMs.get(metadata.uid) ?? Date.now();
    this.#firstSeenMs.set(metadata.uid, firstSeenMs);
    if (published === undefined || Date.now() - firstSeenMs >= staleMs) {
      this.#published.set(metadata.name, status.podIP);
      this.#server.stdin.write(`${metadata.name}.${this.#domain} ${status.podIP}\n`);
    } else if (
      status.conditions.some(
        (condition: Manifest) => condition.type === 'Ready' && condition.status === 'True',
      )
    ) {
      this.readyTooEarly.add(metadata.name);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    this.#server.kill();
    await Promise.all([this.#server, this.#watch]);
  }
}
