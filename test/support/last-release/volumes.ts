// Records and unpacks volumes that real servers wrote in each stored format, so that tests can start this checkout
// on them. The volumes/ directory has up to three archives for each format:
//
//   served        three servers that served normally
//   start-failed  three servers whose bootstrap failed on an invalid JVM flag and left markers; server 1 then ran
//                 standalone
//   dynamic       a dynamic ensemble that grew from one server to three
//
// To record them again, run `node test/support/last-release/volumes.ts [COMMIT...]` as root in a full clone.
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { historyPath } from '../../../src/volume/paths.ts';
import { create, untilRead } from '../client/clients.ts';
import { quickJvmFlags } from '../process/quick-start.ts';
import { untilPersisted } from '../server/persistence.ts';
import { type Pod, Pods } from '../server/pods.ts';
import { StatefulSet } from '../server/stateful-set.ts';
import { current } from '../server/zookeeper-jars.ts';
import { buildRelease } from './build.ts';

/** The formats that predate dynamic membership and backups. */
const staticCommits = ['f2a7b08', 'da00a23'] as const;

/** The formats that have dynamic volumes and backups. */
export const dynamicCommits = [
  '1226270',
  'b638062',
  '31357cc2',
  '0534cffe',
  'b11a3385',
  '826e7303',
  '7f9e93b8',
  'a652d043',
  '58d1f931',
] as const;

/** One commit for each stored format, oldest first. */
export const volumeCommits = [...staticCommits, ...dynamicCommits] as const;

export type Scenario = 'served' | 'start-failed' | 'dynamic';

/** The znodes on every recorded volume. Each znode contains its own path. */
export const writtenPaths = ['/first', '/last'] as const;

const smallLogs = `${quickJvmFlags} -Dzookeeper.preAllocSize=64`;

/** Unpacks static volumes into pods that have not started, and rewrites each history to use the pods' addresses. */
export function unpackVolumes(
  commit: string,
  scenario: Exclude<Scenario, 'dynamic'>,
  pods: Pods,
  selected = pods.all,
): void {
  unpack(
    archivePath(commit, scenario),
    pods.directory,
    selected.map(({ name }) => name),
  );
  for (const pod of selected) {
    const path = historyPath(pod.dataDir);
    if (!existsSync(path)) continue;
    const address = (_: string, id: string) => `"server.${id}=${pods.pod(Number(id)).peerAddress}"`;
    writeFileSync(path, readFileSync(path, 'utf8').replace(/"server\.(\d+)=[^"]*"/g, address));
  }
}

/** Unpacks dynamic volumes into the pods of a StatefulSet, whose host names match the recorded names. */
export function unpackDynamicVolumes(commit: string, { ensemble }: StatefulSet): void {
  unpack(archivePath(commit, 'dynamic'), ensemble.directory);
}

/** Unpacks volumes unchanged, into one subdirectory per pod. */
export function unpackRecording(commit: string, scenario: Scenario, directory: string): void {
  unpack(archivePath(commit, scenario), directory);
}

/** Returns the path of a recorded backup, which contains `writtenPaths`. */
export function backupPath(commit: string): string {
  return join(import.meta.dirname, 'volumes', `${commit}-backup.tar`);
}

function archivePath(commit: string, scenario: Scenario): string {
  return join(import.meta.dirname, 'volumes', `${commit}-${scenario}.tar.gz`);
}

function unpack(archive: string, directory: string, members: readonly string[] = []): void {
  execFileSync('tar', ['-xzf', archive, '--no-same-owner', '-C', directory, ...members]);
}

function pack(archive: string, directory: string): void {
  const volumes = globSync('zk-*/{data,log}', { cwd: directory });
  // The posix format keeps sub-second timestamps, which the volume history uses to detect that its server has served.
  execFileSync('tar', ['--format=posix', '-czf', archive, '-C', directory, ...volumes.sort()]);
  console.log(`${archive}: written`);
}

async function recordServed(commit: string, bin: string): Promise<void> {
  await using pods = await Pods.create(3, { ZK_JVM_FLAGS: smallLogs });
  for (const path of writtenPaths) {
    for (const pod of pods.all) pod.start({}, join(bin, 'zk-entrypoint'));
    await pods.untilAllServe();
    await create(pods.pod(1).address, path, path);
    await untilPersisted(pods.all, path);
    // The backup of a stopped member would add a warning to every test that restores it.
    if (path === writtenPaths.at(-1)) recordBackup(commit, bin, pods.pod(1));
    await pods.stopAll();
  }
  pack(archivePath(commit, 'served'), pods.directory);
}

function recordBackup(commit: string, bin: string, pod: Pod): void {
  const backup = join(bin, 'zk-backup');
  if (!existsSync(backup)) return;
  const file = backupPath(commit);
  rmSync(file, { force: true });
  execFileSync(backup, [`--output=${file}`], { env: pod.environment() });
}

async function recordStartFailed(commit: string, bin: string): Promise<void> {
  await using pods = await Pods.create(3, { ZK_JVM_FLAGS: smallLogs });
  const entrypoint = join(bin, 'zk-entrypoint');
  const [first, ...others] = pods.all as [Pod, ...Pod[]];
  for (const pod of pods.all) pod.start({ ZK_JVM_FLAGS: '-XX:+NoSuchFlag' }, entrypoint);
  await Promise.all(pods.all.map((pod) => pod.untilExited()));
  for (const pod of others)
    if (pod.marker === undefined) throw new Error(`expected a marker on ${pod.name}:\n${pod.output}`);
  first.start({ ZK_SERVERS: pods.serverList(1), ZK_ENSEMBLE_STATE: 'new' }, entrypoint);
  await first.untilServing();
  for (const path of writtenPaths) await create(first.address, path, path);
  await first.stop();
  pack(archivePath(commit, 'start-failed'), pods.directory);
}

async function recordDynamic(commit: string, bin: string): Promise<void> {
  const environment = { ZK_JVM_FLAGS: smallLogs };
  const entrypoint = join(bin, 'zk-entrypoint');
  await using set = await StatefulSet.create({
    release: current,
    maxReplicas: 3,
    replicas: 1,
    environment,
    entrypoint,
  });
  for (const [index, path] of writtenPaths.entries()) {
    await set.scale(1 + 2 * index);
    await set.untilConverged();
    await create(`${set.pods[0]?.address}:2181`, path, path);
  }
  for (const { address } of set.pods)
    for (const path of writtenPaths) await untilRead(`${address}:2181`, path, path);
  await Promise.all(set.pods.map((pod) => pod.stop()));
  pack(archivePath(commit, 'dynamic'), set.ensemble.directory);
}

if (import.meta.main) {
  mkdirSync(join(import.meta.dirname, 'volumes'), { recursive: true });
  const requested = process.argv.slice(2);
  for (const commit of requested.length > 0 ? requested : volumeCommits) {
    const bin = join(await buildRelease(commit), 'bin');
    await recordServed(commit, bin);
    await recordStartFailed(commit, bin);
    if (existsSync(join(bin, 'zk-member'))) await recordDynamic(commit, bin);
  }
}
