// Manages a temporary namespace in the cluster that KUBECONFIG selects, using the kubectl and helm on PATH.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { stringify } from 'yaml';
import type { Manifest } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';

export const checkout = fileURLToPath(new URL('../..', import.meta.url));

/** The image under test. Every node must have it or be able to pull it. */
export const image = requireEnv('ZK_TEST_IMAGE', 'the image to test, which the nodes have or can pull');

/** The Node.js in that image. */
export const nodePath = '/opt/zk-bootstrap/node/bin/node';

export function requireEnv(name: string, description: string): string {
  const text = process.env[name];
  if (!text)
    throw new Error(
      `${name} is not set: ${description}\n  fix: ${name}=zk-bootstrap:test npm run test:cluster`,
    );
  return text;
}

export interface ShellResult {
  readonly status: number;
  /** The interleaved stdout and stderr. */
  readonly text: string;
}

export async function hasResourceType(name: string): Promise<boolean> {
  const { stdout } = await execa('kubectl', ['get', 'crd', name, '--ignore-not-found', '-o=name']);
  return stdout !== '';
}

export class Namespace {
  static readonly #existing = new Set<Namespace>();
  readonly name: string;
  /** The working directory for documented commands. Scenarios link the repository into it as zk-bootstrap. */
  readonly directory = mkdtempSync(join(tmpdir(), 'zk-bootstrap-cluster-'));

  private constructor(name: string) {
    this.name = name;
  }

  /** @param standard the Pod Security Standard to enforce, if any */
  static async create(name: string, standard?: 'restricted' | 'privileged'): Promise<Namespace> {
    const namespace = new Namespace(`zk-bootstrap-${name}-${Date.now().toString(36)}`);
    const labels = standard ? { 'pod-security.kubernetes.io/enforce': standard } : {};
    Namespace.#existing.add(namespace);
    await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace.name, labels } });
    return namespace;
  }

  /** Returns the pods, warnings and logs of every namespace, which explain a failure after the namespaces are gone. */
  static async describeAll(): Promise<string> {
    const commands = `set +e -x
      kubectl get pods,pvc -o wide
      kubectl get events --field-selector type=Warning | tail -n 20
      for pod in $(kubectl get pods -o name); do kubectl logs $pod --tail=30; done`;
    const results = await Promise.all(
      [...Namespace.#existing].map((namespace) => namespace.tryShell(commands)),
    );
    return results.map(({ text }) => text.replaceAll(/^\++ command .*\n/gm, '')).join('\n');
  }

  static async deleteAll(): Promise<void> {
    for (const { name, directory } of Namespace.#existing) {
      await execa('kubectl', ['delete', 'namespace', name, '--wait=false'], { reject: false });
      rmSync(directory, { recursive: true, force: true });
    }
    Namespace.#existing.clear();
  }

  /** Runs kubectl in this namespace and returns its stdout. Throws if kubectl fails. */
  async kubectl(...args: readonly string[]): Promise<string> {
    const { stdout } = await execa('kubectl', ['-n', this.name, ...args], { timeout: 600_000 });
    return stdout;
  }

  apply(...manifests: readonly Manifest[]): Promise<void> {
    return apply(
      ...manifests.map((manifest) => ({
        ...manifest,
        metadata: { ...manifest.metadata, namespace: this.name },
      })),
    );
  }

  /** Runs documented commands against this namespace and the test image, and returns their output. Throws if any fails. */
  async runShell(commands: string): Promise<string> {
    const { status, text } = await this.tryShell(commands);
    if (status !== 0)
      throw new Error(`expected the commands to succeed, got status ${status}\n${commands}\n${text}`);
    return text;
  }

  async tryShell(commands: string): Promise<ShellResult> {
    // Default kubectl commands to this namespace.
    const script = `kubectl() { command kubectl -n ${this.name} "$@"; }\n${this.localize(commands)}`;
    const { exitCode, all } = await execa('bash', ['-euo', 'pipefail', '-c', script], {
      cwd: this.directory,
      env: { HELM_NAMESPACE: this.name, PATH: `${checkout}/bin:${process.env.PATH}` },
      reject: false,
      all: true,
      stdin: 'ignore',
      timeout: 900_000,
    });
    return { status: exitCode ?? -1, text: all };
  }

  /**
   * Replaces the example namespace, image and chart path in documentation text with the values for this test. The release zk
   * gets the manifests' names, so that the same checks apply to both.
   */
  localize(text: string): string {
    const [, repository = image, tag = 'latest'] = /^(.*?)(?::([^:/]+))?$/.exec(image) ?? [];
    return text
      .replaceAll(/(?<=-n |--namespace |namespace: |namespace |namespace=)zookeeper\b/g, this.name)
      .replaceAll('registry.example/zk-bootstrap', repository)
      .replaceAll(/(?<=newTag: |image\.tag=|tag: )0\.1\.0/g, tag)
      .replaceAll(' zk deploy/helm/zk-bootstrap', '$& --set fullnameOverride=zk,persistence.claimName=data')
      .replaceAll(/(?<=\s)deploy\/helm/g, `${checkout}/deploy/helm`);
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.directory, file), text);
  }

  async pod(name: string): Promise<Manifest> {
    return JSON.parse(await this.kubectl('get', 'pod', name, '-o', 'json'));
  }

  async isReady(name: string): Promise<boolean> {
    const pod = await this.pod(name).catch(() => undefined);
    return pod?.status.conditions?.some(
      ({ type, status }: Manifest) =>
        type === 'Ready' && status === 'True' && !pod.metadata.deletionTimestamp,
    );
  }

  async untilReady(names: readonly string[], timeoutMs = 300_000): Promise<void> {
    const wait = (name: string) =>
      execa('kubectl', ['-n', this.name, 'wait', '--for=condition=Ready', `pod/${name}`, '--timeout=20s'], {
        reject: false,
      });
    for (const name of names)
      await until(
        `${name} to be ready in ${this.name}`,
        async () => (await wait(name)).exitCode === 0 && this.isReady(name),
        timeoutMs,
      );
  }

  /** Evicts a pod through the Eviction API, as `kubectl drain` does, without cordoning the node. */
  async evict(pod: string): Promise<void> {
    const eviction = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: pod, namespace: this.name },
    };
    const path = `/api/v1/namespaces/${this.name}/pods/${pod}/eviction`;
    await execa('kubectl', ['create', '--raw', path, '-f', '-'], { input: JSON.stringify(eviction) });
  }

  async podUid(pod: string): Promise<string> {
    return (await this.pod(pod)).metadata.uid;
  }

  /** Runs `action`, then waits until each named pod has been replaced by a pod with a new UID. */
  async untilReplaced(names: readonly string[], action: () => Promise<unknown>): Promise<void> {
    const originalUids = await Promise.all(names.map((name) => this.podUid(name)));
    await action();
    for (const [index, name] of names.entries())
      await until(
        `${name} to be replaced`,
        async () => (await this.podUid(name).catch(() => originalUids[index])) !== originalUids[index],
        120_000,
      );
  }

  /** Runs `action`, and throws if any of the named pods has been replaced or is terminating afterwards. */
  async withoutReplacing(names: readonly string[], action: () => Promise<void>): Promise<void> {
    const readIdentities = () =>
      this.kubectl('get', 'pod', ...names, '-o=custom-columns=:metadata.uid,:metadata.deletionTimestamp');
    const before = await readIdentities();
    await action();
    if ((await readIdentities()) !== before) throw new Error(`expected none of ${names} to be replaced`);
  }
}

async function apply(...manifests: readonly Manifest[]): Promise<void> {
  // kubectl reads YAML 1.1, where a bare yes or no is not a string.
  const input = manifests.map((manifest) => stringify(manifest, { version: '1.1' })).join('---\n');
  await execa('kubectl', ['apply', '-f', '-'], { input });
}
