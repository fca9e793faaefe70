// Three servers that stand in for the chart's release `zk`, with the operations that an application has to survive.
import { execa } from 'execa';
import { create, withSession } from '../client/clients.ts';
import { deleteAll, listSubtree } from '../client/subtree.ts';
import { quickJvmFlags } from '../process/quick-start.ts';
import { launcherPath, run } from '../process/run.ts';
import { untilPersisted } from '../server/persistence.ts';
import { type Pod, Pods } from '../server/pods.ts';
import { current } from '../server/zookeeper-jars.ts';

export class Ensemble implements AsyncDisposable {
  readonly directory: string;
  readonly #pods: Pods;
  readonly #first: Pod;
  #markers = 0;

  static async start(): Promise<Ensemble> {
    const pods = await Pods.create(3, { ZK_MEMBERSHIP: 'dynamic' }, current);
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    return new Ensemble(pods);
  }

  private constructor(pods: Pods) {
    this.directory = pods.directory;
    this.#pods = pods;
    this.#first = pods.pod(1);
  }

  /** Replaces the manual's addresses with those of this ensemble. */
  localize(text: string): string {
    const podAddress = /zk-zookeeper-(\d)-client\.zookeeper:2181/g;
    return text
      .replaceAll(/127\.0\.0\.1:2181\b/g, this.#first.address)
      .replaceAll(podAddress, (_, ordinal) => this.#pods.pod(Number(ordinal) + 1).address);
  }

  /** Runs shell commands with the environment of the first server, and returns their standard output. */
  async shell(commands: string): Promise<string> {
    const environment = this.#first.environment();
    const PATH = [launcherPath(''), `${environment.ZK_HOME}/bin`, environment.PATH].join(':');
    const script = this.localize(commands).replaceAll(/kubectl exec (-i )?zk-0 -- /g, '');
    const env = { ...environment, PATH, CLIENT_JVMFLAGS: quickJvmFlags };
    return (await execa('bash', ['-ec', script], { cwd: this.directory, env, extendEnv: false })).stdout;
  }

  async restartLeader(): Promise<void> {
    await restart(this.#pods.pod((await this.#pods.untilAllServe()).indexOf('leader') + 1));
    await this.#pods.untilAllServe();
  }

  async deleteAndUndelete(path: string): Promise<void> {
    await this.#settle();
    await withSession(this.#first.address, async (client) =>
      deleteAll(client, await listSubtree(client, path)),
    );
    await this.#settle();
    const { incident } = JSON.parse(await this.shell(`zk-backup deletes --json --path=${path} | tail -n 1`));
    await this.shell(`zk-backup undelete --incident=${incident} --path=${path} --apply`);
  }

  async backUp(): Promise<void> {
    await this.#settle();
    await this.shell('zk-backup > zookeeper.tar');
  }

  /** Restores the last backup over the serving ensemble. */
  async restore(): Promise<void> {
    const dryRun = ['--dry-run', `${this.directory}/zookeeper.tar`];
    const { stderr } = await run('zk-restore', dryRun, this.#first.environment());
    await this.shell(`zk-restore ${/--replace-ensemble=\w+/.exec(stderr)} zookeeper.tar`);
    await restart(this.#first);
    await Promise.all(this.#pods.pods(2, 3).map(restart));
    await this.#pods.untilAllServe();
    await this.#pods.untilAllVote();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pods[Symbol.asyncDispose]();
  }

  /** Waits until the first server has logged and applied every earlier write. */
  async #settle(): Promise<void> {
    const path = `/marker-${this.#markers++}`;
    await create(this.#first.address, path);
    await untilPersisted([this.#first], path);
  }
}

async function restart(pod: Pod): Promise<void> {
  await pod.stop();
  pod.start();
  await pod.untilAlive();
}
