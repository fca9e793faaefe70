// Lays out the compat image's shell scripts in a temporary directory, with stubs for Node and Java. In all arguments and results,
// `@` stands for that directory.
import { chmodSync, cpSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { buildRestoredHistory } from '../../../src/volume/records/history.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import { parseMemberList } from '../../../src/zookeeper/member-list.ts';
import { launcherPath, type RunResult, run, temporaryDirectory } from './run.ts';

export const official = '@/docker-entrypoint.sh';
export const bitnami = '@/opt/bitnami/scripts/zookeeper';
export const confluent = '@/etc/confluent/docker';
const bin = '@/opt/zk-bootstrap/bin';
const dispatch = `${bin}/internal/start-scripts/dispatch`;
export const imageEntrypoint = [dispatch, 'image'] as const;

const startAliases = [
  ...[official, '@/opt/docker-entrypoint.sh', `${confluent}/run`, `${confluent}/launch`],
  ...['@', bitnami].flatMap((directory) => [`${directory}/entrypoint.sh`, `${directory}/run.sh`]),
];
const nodeStub = `[ $_zk_command_name = zk-entrypoint ] || exec echo $_zk_command_name "$@"
case $1 in '' | -* | zkServer.sh) STARTED_BY_ENTRYPOINT=true exec zkServer.sh start-foreground ;; esac
exec "$@"`;
const serverStub = `ZOOCFG=@/conf/zoo.cfg; . ${bin}/internal/warn-unprotected.sh
[ "$STARTED_BY_ENTRYPOINT" ] && echo guarded server || echo plain server`;

export class ImageRoot implements Disposable {
  readonly #directory = temporaryDirectory();

  constructor() {
    cpSync(launcherPath(''), this.#expand(bin), { recursive: true });
    mkdirSync(this.#expand('@/conf'));
    this.#write(`${bin}/internal/launch.sh`, nodeStub);
    this.#write('@/bin/zkServer.sh', `#!/bin/bash\n${serverStub}`);
    for (const path of [...startAliases, `${bitnami}/setup.sh`, `${confluent}/configure`]) {
      const command = startAliases.includes(path)
        ? `env START_SCRIPT_ALIAS="$0" ${dispatch} ${path}`
        : 'zk-gen-config';
      for (const copy of [path, path.replace('@', '@/usr/share/zk-bootstrap/originals')])
        this.#write(copy, `#!/bin/bash\nexec ${command} "$@"\n`);
    }
  }

  /** Moves an alias to PATH.orig, and installs a script that prints its command line and then runs `code`. */
  replace(path: string, code: string, mode = 0o755): void {
    renameSync(this.#expand(path), this.#expand(`${path}.orig`));
    this.#write(path, `#!/bin/sh\necho "$0" "$@"\n${code}\n`, mode);
  }

  /** Adds the files that the toolkit leaves after it has served with this many members, or standalone with 0. */
  addServedData(size: number, dataDir = '@/data', dataLogDir = '@/datalog'): void {
    const history = buildRestoredHistory({ id: 1, zookeeper: null, toolkit: '0.1.0', time: '' });
    const members = parseMemberList(
      Array.from({ length: size }, (_, id) => `server.${id + 1}=[::${id + 1}]:2888:3888`),
    );
    this.#write(
      `${dataDir}/zk-bootstrap.json`,
      renderHistory({ ...history, started: { ...history.started, members } }),
    );
    this.#write(`${dataDir}/version-2/snapshot.0`, '');
    this.#write(`${dataLogDir}/zk-bootstrap-volume`, '');
    this.#write(`${dataLogDir}/version-2/log.1`, '');
  }

  async run(
    command: readonly string[],
    variables: Readonly<Record<string, string>> = {},
  ): Promise<RunResult> {
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const args = [...assignments, ...command].map((text) => this.#expand(text));
    const PATH = `${this.#expand(`${bin}:@/bin`)}:${process.env.PATH}`;
    const result = await run('env', args, { PATH }, ['env']);
    const shorten = (text: string): string => text.replaceAll(this.#directory.path, '@');
    return { ...result, stdout: shorten(result.stdout), stderr: shorten(result.stderr) };
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]();
  }

  #expand(text: string): string {
    return text.replaceAll('@/', `${this.#directory.path}/`);
  }

  #write(path: string, text: string, mode = 0o755): void {
    const file = this.#expand(path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, this.#expand(text));
    chmodSync(file, mode);
  }
}
