// Generates client traffic from a pod, because some clusters do not expose the servers to the test machine.
import { createInterface } from 'node:readline';
import { build } from 'esbuild';
import { execa } from 'execa';
import { expect } from 'vitest';
import type { ClientReport } from './client.ts';
import { checkout, image, type Namespace, nodePath } from './namespace.ts';
import type { Measurements } from './report.ts';

const name = 'client';

/** Bundles a script of this directory for the client pod. */
async function bundle(script: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [`${checkout}/test/cluster/${script}`],
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire('/client/');",
    },
    minify: true,
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}

export class Traffic {
  readonly #namespace: Namespace;
  #count = 0;

  private constructor(namespace: Namespace) {
    this.#namespace = namespace;
  }

  /** Bundles client.ts, starts the client pod and waits until it is ready. */
  static async create(namespace: Namespace): Promise<Traffic> {
    const securityContext = {
      runAsNonRoot: true,
      runAsUser: 1000,
      seccompProfile: { type: 'RuntimeDefault' },
    };
    await namespace.apply(
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name },
        data: {
          'client.mjs': await bundle('client.ts'),
          'session-client.mjs': await bundle('session-client.ts'),
        },
      },
      {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name },
        spec: {
          securityContext,
          terminationGracePeriodSeconds: 1,
          containers: [
            {
              name,
              image,
              imagePullPolicy: 'IfNotPresent',
              command: ['bash', '-c', 'trap "exit 0" TERM; sleep infinity & wait'],
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
              volumeMounts: [{ name, mountPath: '/client' }],
            },
          ],
          volumes: [{ name, configMap: { name } }],
        },
      },
    );
    await namespace.untilReady([name]);
    return new Traffic(namespace);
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
    await execa('kubectl', ['-n', this.#namespace.name, 'exec', '-i', name, '--', ...node], {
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
    const node = [nodePath, `/client/${script}`, service, `/t-${this.#count}`];
    const client = execa('kubectl', ['-n', this.#namespace.name, 'exec', '-i', name, '--', ...node], {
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
