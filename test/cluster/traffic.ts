// Generates client traffic from a pod, because some clusters do not expose the servers to the test machine.
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { expect } from 'vitest';
import type { ClientReport } from './client.ts';
import { type Namespace, nodePath } from './namespace.ts';
import type { Measurements } from './report.ts';
import { bundle, type PodOptions, startScriptPod } from './script-pod.ts';

export class Traffic {
  readonly #namespace: Namespace;
  readonly #pod: string;
  #count = 0;

  private constructor(namespace: Namespace, pod: string) {
    this.#namespace = namespace;
    this.#pod = pod;
  }

  /** Bundles client.ts, starts the client pod and waits until it is ready. */
  static async create(namespace: Namespace): Promise<Traffic> {
    await startScriptPod(namespace, 'client', {
      'client.mjs': await bundle('client.ts'),
      'session-client.mjs': await bundle('session-client.ts'),
    });
    return new Traffic(namespace, 'client');
  }

  /** Starts the pod tls-client, whose `measureDuring` connects with TLS. tls-client.ts names the volumes that it needs. */
  static async createWithTls(namespace: Namespace, options: PodOptions): Promise<Traffic> {
    await startScriptPod(namespace, 'tls-client', { 'client.mjs': await bundle('tls-client.ts') }, options);
    return new Traffic(namespace, 'tls-client');
  }

  /** Writes about that much data below /large, through the HOST:PORT `service`. */
  fill(service: string, megabytes: number): Promise<void> {
    return this.#runScript('fill.ts', service, megabytes);
  }

  createZnodes(service: string, count: number): Promise<void> {
    return this.#runScript('create-znodes.ts', service, count);
  }

  async #runScript(script: string, service: string, amount: number): Promise<void> {
    const node = [nodePath, '--input-type=module', '-', service, String(amount)];
    await execa('kubectl', ['-n', this.#namespace.name, 'exec', '-i', this.#pod, '--', ...node], {
      input: await bundle(script),
    });
  }

  /**
   * Runs a writer and a reader during `action` and returns their measurements.
   * @param service the HOST:PORT that the clients connect to
   * @param servers the HOST:PORT of each server to verify afterwards
   * @throws if any of the servers lacks an acknowledged write
   */
  async measureDuring(
    service: string,
    servers: readonly string[],
    action: () => Promise<void>,
  ): Promise<Measurements> {
    const report = await this.#runClient('client.mjs', service, servers, action);
    expect(Object.values(report.missing).flat()).toEqual([]);
    expect(report.acknowledged).toBeGreaterThan(50);
    return {
      writes: report.acknowledged,
      reads: report.reads,
      writeGapMs: report.longestWriteGapMs,
      readGapMs: report.longestReadGapMs,
    };
  }

  /** Like `measureDuring`, with one writer whose session and ephemeral znode must survive. */
  async measureSessionDuring(
    service: string,
    servers: readonly string[],
    action: () => Promise<void>,
  ): Promise<Measurements> {
    const report = await this.#runClient('session-client.mjs', service, servers, action);
    expect(Object.values(report.missing).flat()).toEqual([]);
    return { writes: report.acknowledged, writeGapMs: report.longestWriteGapMs };
  }

  async #runClient(
    script: string,
    service: string,
    servers: readonly string[],
    action: () => Promise<void>,
  ): Promise<ClientReport> {
    this.#count += 1;
    const node = [nodePath, `/${this.#pod}/${script}`, service, `/${this.#pod}-${this.#count}`];
    const client = execa('kubectl', ['-n', this.#namespace.name, 'exec', '-i', this.#pod, '--', ...node], {
      buffer: { stdout: false },
    });
    const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
    const nextLine = async () => {
      const { value, done } = await Promise.race([
        lines.next(),
        client.then(() => ({ value: '', done: true })),
      ]);
      if (done) throw new Error('the client exited');
      return value;
    };
    try {
      await nextLine();
      await action();
      client.stdin.write(`${JSON.stringify(servers)}\n`);
      return JSON.parse(await nextLine());
    } finally {
      client.kill('SIGKILL');
      await client.catch(() => undefined);
    }
  }
}
