// Runs one history against the toolkit, and judges a refusal by what plain ZooKeeper does with the same volumes.
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NamespacedServer } from '../../support/server/namespaced-servers.ts';
import type { Environment } from '../../support/server/server-process.ts';
import type { StatefulSet } from '../../support/server/stateful-set.ts';
import { findAcceptedRefusal } from './accepted.ts';
import { type ControlResult, copyVolumes, runControl } from './control.ts';
import type { Disk } from './disk.ts';
import { type Deployment, first, type History } from './history.ts';
import type { Installation } from './installation.ts';
import { Member } from './member.ts';
import { settle } from './settle.ts';
import { Workload } from './workload.ts';

export const passingOutcomes = ['recovered', 'justified refusal', 'listed refusal'] as const;
export const failingOutcomes = ['unlisted refusal', 'lost write', 'error'] as const;

export interface Result {
  readonly outcome: (typeof passingOutcomes | typeof failingOutcomes)[number];
  readonly detail?: string;
  readonly control?: ControlResult;
  /** The matching entry of `acceptedRefusals`. */
  readonly listedAs?: string | undefined;
}

/** What consecutive histories share. */
export interface Testbed {
  readonly set: StatefulSet;
  readonly disks: ReadonlyMap<NamespacedServer, Disk>;
  readonly installation: Installation;
  readonly entrypoint: string;
}

const chartDefaults = { ZK_MEMBERSHIP: 'auto', ZK_AUTO_RESYNC: 'true', ZK_HOLD_ON_VOLUME_ERROR: 'true' };

/** @param evidenceDir receives the volumes and the output unless the servers recover */
export async function runHistory(
  testbed: Testbed,
  history: History,
  evidenceDir: string | undefined,
): Promise<Result> {
  const deployment = deploy(testbed, history);
  const { members, vacancies, workload } = deployment;
  try {
    for (const [round, steps] of history.rounds.entries()) {
      for (const step of steps) await step.run(deployment);
      await copyVolumes(members);
      const unavailable = await settle(members);
      // With a broken testbed, plain ZooKeeper would stay down too, and so would justify the outage.
      if (steps.length === 0 && unavailable.length > 0)
        throw new Error(`${first(unavailable).name} does not serve, although no fault has occurred`);
      for (const { disk } of unavailable.length === 0 ? members : []) disk.removeSpaceLimit();
      const loss = await workload.findLoss(members.filter((member) => !unavailable.includes(member)));
      if (loss || unavailable.length > 0) saveEvidence(members, evidenceDir);
      if (loss) return { outcome: 'lost write', detail: `round ${round + 1}: ${loss}` };
      if (unavailable.length > 0) return await judgeRefusal(deployment, unavailable, round);
      await workload.write(first(members), 15);
    }
    return { outcome: 'recovered' };
  } catch (error) {
    saveEvidence(members, evidenceDir);
    return { outcome: 'error', detail: String(error) };
  } finally {
    await Promise.all([...members, ...vacancies].map((member) => member.stop()));
  }
}

function deploy({ set, disks, installation, entrypoint }: Testbed, history: History): Deployment {
  const { size, defaults, hasLogDirectory, extraConfig } = history;
  set.replicas = size;
  const environment: Environment = {
    ...(defaults === 'chart' && { ...set.environment, ...chartDefaults }),
    ZK_REPLICAS: String(size),
  };
  const volumes = Array.from(disks.values(), ({ path }) => path);
  const options = { ...installation, volumes, entrypoint, environment, hasLogDirectory, extraConfig };
  const all = Array.from(disks, ([server, disk]) => new Member(server, disk, options));
  const members = all.slice(0, size);
  for (const { disk } of members) disk.format();
  return { members, vacancies: all.slice(size), workload: new Workload() };
}

async function judgeRefusal(
  { members, workload }: Deployment,
  unavailable: readonly Member[],
  round: number,
): Promise<Result> {
  const reasons = unavailable.map(
    ({ name, refusals }) => `${name} ${refusals.join('+') || 'does not serve'}`,
  );
  const listedAs = findAcceptedRefusal(unavailable, members.length);
  const control = await runControl(members, workload);
  const outcomeIfNeedless = listedAs ? 'listed refusal' : 'unlisted refusal';
  const outcome = control.kind === 'recovers' ? outcomeIfNeedless : 'justified refusal';
  return { outcome, detail: `round ${round + 1}: ${reasons.join(', ')}`, control, listedAs };
}

function saveEvidence(members: readonly Member[], directory: string | undefined): void {
  if (directory === undefined) return;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  for (const { name, server, disk } of members) {
    writeFileSync(join(directory, `${name}.log`), server.output);
    // A running server can rename a file during the copy, so the exit code is ignored.
    spawnSync('cp', ['--archive', disk.path, join(directory, name)]);
  }
}
