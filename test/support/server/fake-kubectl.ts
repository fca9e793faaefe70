// Runs the manual's shell procedures against local pods. A fake `kubectl` forwards its arguments to a simulated
// StatefulSet controller, which updates one pod at a time and waits for it to become ready.
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { until } from '../process/poll.ts';
import { launcherPath, temporaryDirectory } from '../process/run.ts';
import type { Environment, Pod, Pods } from './pods.ts';

/** The volume mount path that the manual uses. */
const mountPoint = '/var/lib/zookeeper';

interface Template {
  readonly revision: number;
  readonly replicas: number;
  readonly environment: Environment;
}

/** The command of a `kubectl exec`. The fake `kubectl` runs it, so that it has the shell's stdin and stdout. */
interface PodCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Environment;
}

export class FakeKubectl implements AsyncDisposable {
  readonly #pods: Pods;
  readonly #serverList: (replicas: number) => string;
  readonly #directory = temporaryDirectory();
  readonly #templates = new Map<Pod, Template>();
  readonly #server: Server;
  #template: Template;
  #replicas: number;
  #isOnDelete = false;
  #isDisposed = false;
  #controlLoop: Promise<void> | undefined;
  readonly #heldStopped = new Set<Pod>();

  private constructor(pods: Pods, replicas: number) {
    this.#pods = pods;
    this.#serverList = (count) => pods.serverList(...Array.from({ length: count }, (_, index) => index + 1));
    this.#replicas = replicas;
    this.#template = { revision: 1, replicas, environment: {} };
    this.#server = createServer({ allowHalfOpen: true }, async (socket) => {
      // The default iterator destroys the socket at the end of the request, before the reply.
      const args = JSON.parse(await text(socket.iterator({ destroyOnReturn: false })));
      const reply = await this.#kubectl(args).then(
        (command) => ({ command }),
        (error) => ({ error: String(error) }),
      );
      socket.end(JSON.stringify(reply));
    });
  }

  static async create(pods: Pods, replicas: number): Promise<FakeKubectl> {
    const set = new FakeKubectl(pods, replicas);
    const socket = join(set.#directory.path, 'socket');
    set.#server.listen(socket);
    await once(set.#server, 'listening');
    const script = `#!${process.execPath}
const socket = require('node:net').connect(${JSON.stringify(socket)});
socket.end(JSON.stringify(process.argv.slice(2)));
let reply = '';
socket.on('data', (data) => { reply += data; });
socket.on('end', () => {
  const { error, command } = JSON.parse(reply);
  if (error) console.error(error);
  const result = command && require('node:child_process').spawnSync(command.file, command.args, { env: command.env, stdio: 'inherit' });
  process.exitCode = error ? 1 : result ? (result.status ?? 1) : 0;
});
`;
    writeFileSync(join(set.#directory.path, 'kubectl'), script, { mode: 0o755 });
    set.#controlLoop = set.#reconcile();
    return set;
  }

  get #members(): readonly Pod[] {
    return this.#pods.all.slice(0, this.#replicas);
  }

  /** Runs a code block from the manual, unmodified, and returns its stdout. */
  async run(block: string): Promise<string> {
    const PATH = `${this.#directory.path}:${process.env.PATH}`;
    return (await execa('bash', ['-euc', block], { env: { PATH }, timeout: 170_000 })).stdout;
  }

  /** Waits until every pod is serving and, unless the update strategy is OnDelete, runs the latest revision. */
  async untilReady(): Promise<void> {
    await until(
      () =>
        this.#members
          .map((pod) => `${pod.name} to be updated and ready; its output:\n${pod.output}`)
          .join('\n'),
      async () =>
        this.#members.every(
          (pod) => this.#isOnDelete || this.#templates.get(pod)?.revision === this.#template.revision,
        ) && (await Promise.all(this.#members.map((pod) => this.#isReady(pod)))).every(Boolean),
      150_000,
    );
  }

  /** Changes environment variables in the pod template, like `kubectl set env`. */
  setEnvironment(environment: Environment): void {
    this.#template = {
      ...this.#template,
      revision: this.#template.revision + 1,
      environment: { ...this.#template.environment, ...environment },
    };
  }

  /** Stops a pod and keeps it stopped while `work` modifies its volume. */
  async whileStopped(pod: Pod, work: () => unknown): Promise<void> {
    this.#heldStopped.add(pod);
    if (pod.isRunning) await pod.stop();
    await work();
    this.#heldStopped.delete(pod);
  }

  async #isReady(pod: Pod): Promise<boolean> {
    return pod.isRunning && (await pod.mode()) !== undefined;
  }

  #start(pod: Pod, template = this.#template): void {
    this.#templates.set(pod, template);
    pod.start(this.#podEnvironment(template));
  }

  #podEnvironment({ replicas, environment }: Template): Environment {
    return { ZK_SERVERS: this.#serverList(replicas), ...environment };
  }

  /** Acts as the controller and the kubelets: starts missing pods, restarts exited ones and advances rolling updates. */
  async #reconcile(): Promise<void> {
    for (; !this.#isDisposed; await pause(100)) {
      for (const pod of this.#members)
        if (!pod.isRunning && !this.#heldStopped.has(pod)) this.#start(pod, this.#templates.get(pod));
      if (!this.#isOnDelete) await this.#updateNextPod();
    }
  }

  async #updateNextPod(): Promise<void> {
    for (const pod of this.#members.toReversed()) {
      if (this.#templates.get(pod)?.revision !== this.#template.revision) return this.#delete(pod);
      if (!(await this.#isReady(pod))) return;
    }
  }

  async #delete(pod: Pod): Promise<void> {
    await this.whileStopped(pod, () => this.#templates.delete(pod));
  }

  #findPod(name: string): Pod {
    const pod = this.#pods.all.find((candidate) => candidate.name === name);
    if (!pod) throw new Error(`no pod ${name}`);
    return pod;
  }

  async #kubectl(args: readonly string[]): Promise<PodCommand | undefined> {
    // All pods are in one namespace.
    if (args[0] === '-n') return this.#kubectl(args.slice(2));
    if (args[0] !== 'exec') await this.#control(args);
    // The pods share this machine's processes, so this command must never run.
    else if (/\bkill\b/.test(args.join(' '))) await this.whileStopped(this.#findPod(args[1] ?? ''), () => {});
    else return this.#toPodCommand(args);
    return undefined;
  }

  /** Translates `exec [-i] POD -- COMMAND...`. */
  #toPodCommand(args: readonly string[]): PodCommand {
    const separator = args.indexOf('--');
    const pod = this.#findPod(args[separator - 1] ?? '');
    const [file = '', ...commandArgs] = args
      .slice(separator + 1)
      .map((arg) => arg.replace(mountPoint, pod.directory));
    return {
      file: file.startsWith('zk-') ? launcherPath(file) : file,
      args: commandArgs,
      env: pod.environment(this.#podEnvironment(this.#templates.get(pod) ?? this.#template)),
    };
  }

  async #control(args: readonly string[]): Promise<void> {
    const [verb, ...rest] = args.filter(
      (arg) => !arg.startsWith('-') || arg === '--' || arg.startsWith('--replicas'),
    );
    const line = args.join(' ');
    switch (verb) {
      case 'patch':
        this.#isOnDelete = line.includes('"type":"OnDelete"');
        return;
      case 'set': {
        const [name, value] = rest.at(-1)?.split('=') ?? [];
        if (name !== 'ZK_REPLICAS') return this.setEnvironment({ [name ?? '']: value });
        this.#template = {
          ...this.#template,
          replicas: Number(value),
          revision: this.#template.revision + 1,
        };
        return;
      }
      case 'scale': {
        const previousMembers = this.#members;
        this.#replicas = Number(/--replicas=(\d+)/.exec(line)?.[1]);
        await Promise.all(previousMembers.slice(this.#replicas).map((pod) => this.#delete(pod)));
        return;
      }
      case 'delete':
        // A PVC is removed together with its pod, which the procedures delete next.
        if (rest[0] === 'pvc')
          for (const name of rest.slice(1)) await this.#loseVolume(this.#findPod(name.slice(5)));
        else await Promise.all(rest.slice(1).map((name) => this.#delete(this.#findPod(name))));
        return;
      case 'rollout':
      case 'wait':
        return this.untilReady();
      default:
        throw new Error(`kubectl ${line} is not simulated`);
    }
  }

  async #loseVolume(pod: Pod): Promise<void> {
    await this.whileStopped(pod, () => {
      for (const directory of [pod.dataDir, pod.dataLogDir])
        rmSync(directory, { recursive: true, force: true });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    await this.#controlLoop;
    this.#server.close();
    await this.#pods.killAll();
    this.#directory[Symbol.dispose]();
  }
}
