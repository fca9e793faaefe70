// The control: runs plain ZooKeeper on copies of the volumes on which the toolkit does not serve.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readTextIfExists } from '../../../src/base/files.ts';
import { epochFiles, epochPath } from '../../../src/volume/paths.ts';
import type { Member } from './member.ts';
import { settle } from './settle.ts';
import type { Workload } from './workload.ts';

export interface ControlResult {
  readonly kind: 'recovers' | 'loses-data' | 'stays-down';
  readonly detail?: string;
}

/** Plain ZooKeeper recovers only if all replicas end up equal and complete, whichever majority starts first. */
export async function runControl(members: readonly Member[], workload: Workload): Promise<ControlResult> {
  await Promise.all(members.map((member) => member.stop()));
  const isStandalone = members.length === 1 && !existsSync(`${members[0]?.dataDir}/version-2/currentEpoch`);
  const config = isStandalone
    ? []
    : ['standaloneEnabled=false', ...members.map((member) => member.serverLine())];
  const start = (member: Member): void => member.startPlain(config);
  for (const last of members) {
    for (const member of members) loadCopy(member);
    await settle(
      members.filter((member) => member !== last),
      start,
    );
    const down = await settle(members, start);
    const loss = await workload.findLoss(members.filter((member) => !down.includes(member)));
    const order = members.length > 1 ? ` if ${last.name} starts last` : '';
    await Promise.all(members.map((member) => member.stop()));
    if (loss) return { kind: 'loses-data', detail: `${loss}${order}` };
    if (down[0]) return { kind: 'stays-down', detail: `${down[0].name} does not serve${order}` };
  }
  return { kind: 'recovers' };
}

/**
 * Copies ZooKeeper's own files when the faults have ended. A later copy would not show what plain ZooKeeper had to start from:
 * the toolkit may have set data aside, or its majority may have replicated the write that the refusal protected.
 */
export async function copyVolumes(members: readonly Member[]): Promise<void> {
  await Promise.all(members.map(({ server }) => server.freeze()));
  for (const member of members) {
    const { disk, dataDir, dataLogDir } = member;
    const directories = [...new Set([dataDir, dataLogDir])].map((directory) => join(directory, 'version-2'));
    const paths = directories.filter(existsSync).map((path) => relative(disk.path, path));
    rmSync(copyPath(member), { recursive: true, force: true });
    mkdirSync(copyPath(member));
    if (paths.length > 0)
      execFileSync('cp', ['--recursive', '--parents', ...paths, copyPath(member)], { cwd: disk.path });
  }
  for (const { server } of members) server.thaw();
}

function loadCopy(member: Member): void {
  const { disk, dataDir } = member;
  disk.format(disk.spaceLimit);
  execFileSync('cp', ['--recursive', `${copyPath(member)}/.`, disk.path]);
  // An empty volume gets the epoch -1 only with the toolkit's db.autocreate=false. Plain ZooKeeper would have written 0.
  for (const path of epochFiles.map((file) => epochPath(dataDir, file)))
    if (readTextIfExists(path) === '-1') writeFileSync(path, '0');
}

function copyPath({ server }: Member): string {
  return join(server.directory, 'copy');
}
