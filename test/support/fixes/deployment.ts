// Simulates the containers of one server, without a JVM. Each command runs in a new container: it has an empty root file
// system and no network, so only the volumes keep files. Requires root.

import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { shell } from '../../../src/base/shell.ts';
import type { DataDirs } from '../../../src/volume/volume.ts';
import { backupPath, type Scenario, unpackRecording, volumeCommits } from '../last-release/volumes.ts';
import { launcherPath, type RunResult, run, temporaryDirectory } from '../process/run.ts';
import { createFakeHome } from '../server/one-shot-server.ts';
import { findAssignments, findCommand } from './printed-fix.ts';

export const defaultDirs: DataDirs = {
  dataDir: '/var/lib/zookeeper/data',
  dataLogDir: '/var/lib/zookeeper/log',
};
export const officialDirs: DataDirs = { dataDir: '/data', dataLogDir: '/datalog' };
export const bitnamiDirs: DataDirs = {
  dataDir: '/bitnami/zookeeper/data',
  dataLogDir: '/bitnami/zookeeper/data',
};

const release = volumeCommits[volumeCommits.length - 1] ?? '';
const checkout = dirname(dirname(launcherPath('zk-entrypoint')));

/** Lists the znodes in the configured directories. With CLIENTS_WRITE, it first stores what a real server once wrote. */
const fakeServer = `#!/bin/sh -e
# A user-supplied java.env moves ZOOCFGDIR.
[ -e "$ZOOCFGDIR/zoo.cfg" ] || ZOOCFGDIR=/opt/zookeeper/conf
data=$(sed -n 's/^dataDir=//p' "$ZOOCFGDIR/zoo.cfg")
logs=$(sed -n 's/^dataLogDir=//p' "$ZOOCFGDIR/zoo.cfg")
if [ "$CLIENTS_WRITE" ]; then
  cp -r "$CLIENTS_WRITE/data/version-2" "$data"
  cp -r "$CLIENTS_WRITE/log/version-2" "\${logs:-$data}"
fi
exec env -i PATH="$PATH" ZK_USER=0:0 zk-backup du --json --data-dir="$data" --data-log-dir="\${logs:-$data}"
`;

export class Deployment {
  environment: Record<string, string | undefined> = {};
  hostName = 'box';
  /** An ensemble member without data needs `withoutPeers`, because zk-entrypoint would wait for them. */
  startCommand = 'zk-entrypoint';

  readonly #directory = temporaryDirectory();
  readonly #home = createFakeHome(this.#directory.path, fakeServer);
  /** The host directory of each mount point. */
  readonly #volumes = new Map<string, string>();
  #tmpfsPaths: readonly string[] = [];

  static readonly withoutPeers =
    'zk-gen-config >&2 && ZOOCFGDIR=/opt/zookeeper/conf "$ZK_HOME/bin/zkServer.sh"';

  /** Mounts a new, empty volume at each path. */
  mount(...paths: readonly string[]): void {
    for (const path of paths) this.#volumes.set(path, this.#createVolume(path, 'named'));
  }

  /** Docker names an anonymous volume with 64 hexadecimal digits. */
  mountAnonymous(path: string): void {
    this.#volumes.set(path, this.#createVolume(path, createHash('sha256').update(path).digest('hex')));
  }

  /** Mounts a new, empty emptyDir volume, which the kubelet's path identifies. */
  mountEmptyDir(path: string): void {
    this.#volumes.set(path, this.#createVolume(path, 'kubernetes.io~empty-dir/scratch'));
  }

  /** Mounts a tmpfs at each path, which is empty in every container. */
  mountTmpfs(...paths: readonly string[]): void {
    this.#tmpfsPaths = paths;
  }

  /** Replaces the anonymous and emptyDir volumes with empty ones, as `docker compose down` does. */
  discardAnonymousVolumes(): void {
    for (const [path, source] of this.#volumes) if (!source.endsWith('/named')) this.mountAnonymous(path);
  }

  /** Mounts a volume at another path, or with `to` undefined, detaches it. */
  remount(from: string, to?: string): void {
    const source = this.hostPath(from);
    this.#volumes.delete(from);
    if (to === undefined) return;
    this.mount(to);
    renameSync(source, this.hostPath(to));
  }

  hostPath(path: string): string {
    const mountPoint = this.#mountPoints().findLast((point) => `${path}/`.startsWith(`${point}/`));
    if (mountPoint === undefined) throw new Error(`${path} is not on a volume`);
    return `${this.#volumes.get(mountPoint)}${path.slice(mountPoint.length)}`;
  }

  hostDirs({ dataDir, dataLogDir }: DataDirs = defaultDirs): DataDirs {
    return { dataDir: this.hostPath(dataDir), dataLogDir: this.hostPath(dataLogDir) };
  }

  read(path: string): string {
    return readFileSync(this.hostPath(path), 'utf8');
  }

  write(path: string, content: string | Buffer): void {
    mkdirSync(dirname(this.hostPath(path)), { recursive: true });
    writeFileSync(this.hostPath(path), content);
  }

  /** Copies a volume that a real server wrote under an earlier release. */
  addVolume(scenario: Scenario, dirs = defaultDirs, pod = 'zk-0'): void {
    const recording = join(this.#unpack(scenario), pod);
    const { dataDir, dataLogDir } = this.hostDirs(dirs);
    cpSync(`${recording}/data`, dataDir, { recursive: true, preserveTimestamps: true });
    cpSync(`${recording}/log`, dataLogDir, { recursive: true, preserveTimestamps: true });
  }

  /** Copies only ZooKeeper's own files, as another image would have left them. */
  addForeignData(dirs: DataDirs, myId = 1, scenario: Scenario = 'start-failed'): void {
    const recording = join(this.#unpack(scenario), 'zk-0');
    const { dataDir, dataLogDir } = this.hostDirs(dirs);
    cpSync(`${recording}/data/version-2`, `${dataDir}/version-2`, { recursive: true });
    cpSync(`${recording}/log/version-2`, `${dataLogDir}/version-2`, { recursive: true });
    writeFileSync(`${dataDir}/myid`, `${myId}\n`);
  }

  /** Sets up a standalone server with data in the default directories. */
  useStandalone(): void {
    this.mount('/var/lib/zookeeper');
    this.addVolume('start-failed');
    this.environment.ZK_REPLICAS = '1';
  }

  /** Sets up server 1 of three with data in the default directories, and returns its server lines. */
  useMember(): readonly string[] {
    this.mount('/var/lib/zookeeper');
    this.addVolume('served');
    const lines: readonly string[] = JSON.parse(this.read(`${defaultDirs.dataDir}/zk-bootstrap.json`)).served
      .members;
    Object.assign(this.environment, {
      ZK_SERVERS: lines.join(' '),
      ZK_MY_ID: '1',
      ZK_WAIT_FOR_QUORUM: 'false',
    });
    return lines;
  }

  usePod(name: string): void {
    this.hostName = name;
    this.environment.KUBERNETES_SERVICE_HOST = '127.0.0.1';
  }

  /** Mounts a backup of the recorded znodes, and returns its quoted path. */
  addBackup(): string {
    const path = "/backups/last night's.tar";
    this.mount('/backups');
    this.write(path, readFileSync(backupPath(release)));
    return shell`${path}`;
  }

  /** Runs a shell command in a new container. */
  run(command: string, overrides: Deployment['environment'] = {}): Promise<RunResult> {
    const root = join(this.#directory.path, 'root');
    const shared = [
      checkout,
      realpathSync(`${checkout}/node_modules`),
      dirname(process.execPath),
      this.#directory.path,
    ];
    const script = [
      shell`mkdir -p ${root}; mount -t tmpfs -o mode=755 root ${root}; cd ${root}; mkdir tmp`,
      'for path in /usr /bin /lib /lib64 /etc /dev /proc; do [ ! -d $path ] || { mkdir .$path; mount --rbind $path .$path; }; done',
      'mount -t tmpfs shm ./dev/shm',
      ...this.#mountPoints().map(
        (path) => shell`mkdir -p .${path}; mount --bind ${this.hostPath(path)} .${path}`,
      ),
      ...this.#tmpfsPaths.map((path) => shell`mkdir -p .${path}; mount -t tmpfs tmpfs .${path}`),
      // These come last, so that a volume at /tmp or /var does not hide them.
      ...shared.map((path) => shell`mkdir -p .${path}; mount -o bind,ro ${path} .${path}`),
      shell`echo ${this.hostName} > /proc/sys/kernel/hostname`,
      shell`exec chroot . sh -c ${command}`,
    ];
    const environment = {
      PATH: `${checkout}/bin:${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`,
      ZK_HOME: this.#home,
      ZK_USER: '0:0',
      ZK_CLASS_ARCHIVE: 'off',
      ...this.environment,
      ...overrides,
    };
    return run('', [script.join('\n')], environment, [
      'unshare',
      '--mount',
      '--net',
      '--uts',
      '--pid',
      '--kill-child',
      '--mount-proc',
      'sh',
      '-ec',
    ]);
  }

  async succeed(command: string): Promise<void> {
    const { status, stderr } = await this.run(command);
    expect(status, `${command}\n${stderr}`).toBe(0);
  }

  start(): Promise<RunResult> {
    return this.run(this.startCommand);
  }

  /** Starts a server without data, and lets clients create the recorded znodes. */
  async startAndWrite(): Promise<void> {
    const { status, stderr } = await this.run(this.startCommand, {
      CLIENTS_WRITE: join(this.#unpack('start-failed'), 'zk-0'),
    });
    expect(status, stderr).toBe(0);
  }

  /** Runs the command in one alternative of a fix, and applies its variables. */
  async follow(text: string): Promise<void> {
    const command = findCommand(text);
    const assignments = findAssignments(command === undefined ? text : text.replace(command, ''));
    if (command === undefined)
      expect(Object.keys(assignments), `nothing to paste in: ${text}`).not.toEqual([]);
    else await this.succeed(command);
    Object.assign(this.environment, assignments);
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]();
  }

  /** Sorted so that a parent comes before its children. */
  #mountPoints(): readonly string[] {
    return [...this.#volumes.keys()].sort();
  }

  #createVolume(path: string, name: string): string {
    const source = join(this.#directory.path, 'volumes', encodeURIComponent(path), name);
    rmSync(source, { recursive: true, force: true });
    mkdirSync(source, { recursive: true });
    return source;
  }

  #unpack(scenario: Scenario): string {
    const directory = join(this.#directory.path, scenario);
    if (mkdirSync(directory, { recursive: true })) unpackRecording(release, scenario, directory);
    return directory;
  }
}
