// Runs `zk-backup undelete` and `zk-backup deletes` in this process, against a simulated server and its volume.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { OperationalError, type Problem } from '../../../src/base/problem.ts';
import { dispatch } from '../../../src/settings/cli/dispatch.ts';
import { withLocalTarget } from '../../../src/tools/backup/cli.ts';
import { type Context, listDeletes, undelete } from '../../../src/tools/backup/undelete/commands.ts';
import { MemoryGuard } from '../../../src/tools/backup/undelete/memory.ts';
import { deletesSpec, undeleteSpec } from '../../../src/tools/backup/undelete/options.ts';
import { zxidText } from '../../../src/zookeeper/data/zxid.ts';
import { writeHistory } from '../data-files/data-directories.ts';
import { type FakeServer, fakeServer } from '../fakes/fake-server.ts';
import { temporaryDirectory } from '../process/run.ts';
import { type Change, SimulatedServer } from './simulated-server.ts';

export interface Result {
  readonly status: number;
  readonly stdout: string;
  readonly advice: readonly string[];
  readonly problems: readonly Problem[];
  /** The exit code, followed by the problem IDs. */
  readonly outcome: readonly (number | string)[];
}

export class Deployment implements AsyncDisposable {
  readonly server: SimulatedServer;
  readonly dataDir: string;
  readonly #directory = temporaryDirectory();
  #listener: FakeServer | undefined;

  static async start(ensembleId: string | null = 'aaaa'): Promise<Deployment> {
    const deployment = new Deployment(ensembleId);
    deployment.#listener = await fakeServer(deployment.server.serve);
    return deployment;
  }

  private constructor(ensembleId: string | null) {
    this.dataDir = `${this.#directory.path}/data`;
    mkdirSync(this.dataDir);
    this.server = new SimulatedServer(this.dataDir);
    if (ensembleId === null) return;
    const ensemble = `${ensembleId},created=1,epoch=0`;
    writeHistory({ dataDir: this.dataDir, dataLogDir: this.dataDir }, { ensemble });
    this.server.environment = `java.class.path=/zk-bootstrap/voters/1,2,3/same/static/${ensemble}\n`;
  }

  get port(): number {
    return this.#listener?.port ?? 0;
  }

  /** Creates the znodes in one transaction. A znode's data follows its path after `=`. */
  create(...znodes: readonly string[]): void {
    this.#commit(
      znodes.map((znode) => {
        const [path = '', data = ''] = znode.split('=');
        return { name: 'create', path, data };
      }),
    );
  }

  /** Deletes the znodes in one transaction of a new session, and returns the incident. */
  delete(...paths: readonly string[]): string {
    return this.#commit(paths.map((path) => ({ name: 'delete', path })));
  }

  /** Sets a znode's data repeatedly, which advances its version. */
  rewrite(path: string, count: number): void {
    const data = this.server.get(path)?.data ?? '';
    this.#commit(Array<Change>(count).fill({ name: 'setData', path, data }));
  }

  /** Advances a sequence counter, as short-lived children do. */
  consume(parent: string, count: number): void {
    const path = `${parent}/consumed`;
    const pair: readonly Change[] = [
      { name: 'create', path },
      { name: 'delete', path },
    ];
    this.#commit(Array<readonly Change[]>(count).fill(pair).flat());
  }

  /** Copies the volume, and returns the path of the copy. */
  backUp(): string {
    const path = `${this.#directory.path}/backup`;
    cpSync(this.dataDir, path, { recursive: true });
    return path;
  }

  /** Writes a file outside the volume, and returns its path. The directory `cgroup` stands for /sys/fs/cgroup. */
  writeFile(name: string, content: string | number): string {
    const path = `${this.#directory.path}/${name}`;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, String(content));
    return path;
  }

  /** Restores everything that the incidents deleted. */
  undo(incidents: string, ...flags: readonly string[]): Promise<Result> {
    return this.run('undelete', `--incident=${incidents}`, '--path=/', '--apply', ...flags);
  }

  async run(command: 'undelete' | 'deletes', ...args: readonly string[]): Promise<Result> {
    let stdout = '';
    const advice: string[] = [];
    const problems: Problem[] = [];
    const context: Context = {
      memory: new MemoryGuard(`${this.#directory.path}/cgroup`, {
        name: 'zk-0',
        namespace: 'zookeeper',
        clientPort: 2181,
      }),
      print: (text) => {
        stdout += text;
      },
      advise: (text) => advice.push(text),
      warn: (warnings) => problems.push(...warnings),
    };
    const directories = ['data-dir', 'data-log-dir', 'conf-dir'].map((flag) => `--${flag}=${this.dataDir}`);
    const port = args.some((arg) => arg.startsWith('--client-port=')) ? [] : [`--client-port=${this.port}`];
    const status = await dispatch(
      [...directories, ...port, ...args],
      command === 'undelete'
        ? {
            ...undeleteSpec,
            ...withLocalTarget(
              () => {},
              (invocation, target) => undelete(invocation, target, context),
            ),
          }
        : {
            ...deletesSpec,
            ...withLocalTarget(
              () => {},
              (invocation, target) => listDeletes(invocation, target, context),
            ),
          },
    ).catch((error: unknown) => {
      if (!(error instanceof OperationalError)) throw error;
      problems.push(...error.problems);
      return error.status;
    });
    return { status, stdout, advice, problems, outcome: [status, ...problems.map(({ id }) => id)] };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#listener?.[Symbol.asyncDispose]();
    this.#directory[Symbol.dispose]();
  }

  #commit(changes: readonly Change[]): string {
    const codes = this.server.commit(changes, { session: this.server.zxid + 1n });
    if (codes.length > 0) throw new Error(`the transaction failed: ${codes}`);
    return zxidText(this.server.zxid);
  }
}
