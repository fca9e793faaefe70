// Defines the life of an ensemble as a sequence of the manual's procedures.
import assert from 'node:assert/strict';
import { globSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/process/poll.ts';
import type { Client } from './client.ts';
import { clientLogin, saslUsers } from './configuration.ts';
import type { Deployment } from './deployment.ts';
import type { Member } from './member.ts';
import { type Limit, stepLimits } from './options.ts';

type Procedure = (deployment: Deployment, client: Client) => Promise<void>;

export interface Step {
  readonly name: string;
  readonly procedure: Procedure;
  /** Under the first limit that applies, its procedure runs instead. Without a procedure, the step is skipped. */
  readonly alternatives?: readonly { readonly limit: Limit; readonly procedure?: Procedure }[];
}

const { noPeer, peersCannotBeQueried } = stepLimits;
const refusalExitCode = 78;

export const steps: readonly Step[] = [
  { name: 'probe', procedure: probe },
  { name: 'crash', procedure: underLoad(crash) },
  {
    name: 'lose',
    procedure: underLoad(replaceVolume),
    alternatives: [{ limit: noPeer, procedure: restoreLostServer }],
  },
  {
    name: 'corrupt',
    procedure: underLoad(resync),
    alternatives: [
      { limit: noPeer, procedure: restoreCorruptServer },
      { limit: peersCannotBeQueried, procedure: underLoad(forceResync) },
    ],
  },
  { name: 'undelete', procedure: undelete },
  {
    name: 'restore',
    procedure: restore,
    alternatives: [{ limit: peersCannotBeQueried, procedure: restoreAfterWarning }],
  },
  { name: 'recover', procedure: recover, alternatives: [{ limit: noPeer }] },
  { name: 'scale', procedure: underLoad(scale) },
  { name: 'restart', procedure: underLoad(({ target }) => target.restart()) },
];

export async function bootstrap(deployment: Deployment, client: Client): Promise<void> {
  for (const member of deployment.members) member.start();
  await deployment.untilSettled();
  await client.write(deployment.target, '/app', 60);
}

/** docs/upgrading.md#upgrade-an-ensemble */
export const restartInTurn: Procedure = underLoad(async (deployment) => {
  for (const member of deployment.members.toReversed()) {
    await member.restart();
    await deployment.untilServing();
  }
});

function underLoad(procedure: Procedure): Procedure {
  return (deployment, client) =>
    client.whileWriting(async () => {
      await procedure(deployment, client);
      await deployment.untilSettled();
    });
}

/** docs/probes.md */
async function probe({ members, target }: Deployment): Promise<void> {
  for (const member of members) {
    await member.untilAlive();
    await member.run(['zk-ok', '--ready']);
  }
  await target.run(['zk-ok', '--all', '--synced', '--wait=60']);
}

async function crash({ members, target }: Deployment, client: Client): Promise<void> {
  await client.write(target, '/before-crash');
  await Promise.all(members.map((member) => member.stop('SIGKILL')));
  for (const member of members) member.start();
}

/** docs/operations.md#replace-a-volume */
async function replaceVolume(deployment: Deployment): Promise<void> {
  await deployment.target.loseVolume();
  await deployment.untilServing(deployment.others);
  deployment.target.start();
}

/** docs/repair.md#resync */
async function resync(deployment: Deployment, client: Client): Promise<void> {
  const { row, target } = deployment;
  await startCorrupt(deployment, client);
  if (row.repair !== 'auto') {
    await untilRefused(deployment, 'zk-member resync');
    await target.run(['zk-member', 'resync']);
    if (row.repair === 'exit') target.start();
  }
  await until('the data to be set aside', () => globSync(`${target.dataDir}/version-2.aside-*`).length > 0);
}

async function forceResync(deployment: Deployment, client: Client): Promise<void> {
  const { row, target } = deployment;
  await startCorrupt(deployment, client);
  await untilRefused(deployment, 'zk-member resync');
  assert.doesNotMatch(await target.run(['zk-member', 'status']), /there is no quorum/);
  assert.match(
    await target.run(['zk-member', 'resync'], refusalExitCode),
    /cannot be queried.*\n.*zk-ok --all.*resync --force/,
  );
  await target.run(['zk-ok', '--all', '--wait=60']);
  await target.run(['zk-member', 'resync', '--force']);
  if (row.repair === 'exit') target.start();
}

/** docs/restore.md#restore-a-single-server */
async function restoreCorruptServer(deployment: Deployment, client: Client): Promise<void> {
  const { target } = deployment;
  await withBackup(deployment, client, async (backup) => {
    await startCorrupt(deployment, client);
    await untilRefused(deployment, 'zk-restore');
    const refusal = await target.run(['zk-restore', backup], refusalExitCode);
    await target.run(['zk-restore', ...findFlags(refusal, /--replace=\w+/), backup]);
    await target.restart();
  });
}

/** Damages a transaction and every snapshot of the target, and starts it. */
async function startCorrupt(deployment: Deployment, client: Client): Promise<void> {
  const { target, others } = deployment;
  const listLogs = () => globSync(`${target.dataLogDir}/version-2/log.*`);
  await client.write(target, '/canary');
  await until('the write to be logged', () =>
    listLogs().some((path) => readFileSync(path).includes('/canary/7')),
  );
  await target.stop('SIGKILL');
  for (const path of listLogs())
    writeFileSync(path, readFileSync(path, 'latin1').replaceAll('/canary/', '/cXnary/'), 'latin1');
  for (const path of globSync(`${target.dataDir}/version-2/snapshot.*`))
    truncateSync(path, Math.floor(statSync(path).size / 2));
  await deployment.untilServing(others);
  target.start();
}

/** A container on hold must pass its liveness probe. */
async function untilRefused({ row, target }: Deployment, command: string): Promise<void> {
  await target.server.untilPrinted(new RegExp(`error\\[.*\\n  fix: .*${command}`));
  await (row.repair === 'exit' ? target.server.untilExited() : target.untilAlive());
}

/** docs/undelete.md */
async function undelete({ row, target }: Deployment, client: Client): Promise<void> {
  await client.delete(target, '/app');
  const incident = await until(
    'the incident',
    async () => / 61 +(0x\w+-0x\w+) +\/app/.exec(await target.run(['zk-backup', 'deletes']))?.[1],
  );
  const command = ['zk-backup', 'undelete', `--incident=${incident}`, '--path=/app', '--apply'];
  const hasCustomJaas = row.source === 'zoo-cfg' && row.clientSasl === 'on';
  if (hasCustomJaas)
    await target.run([...command, `--sasl-user=${clientLogin.name}`], 0, { ZK_SASL_USERS: saslUsers });
  else await target.run(command);
}

/** Takes a backup, adds writes that it lacks, and expects its contents once `restoreBackup` has run. */
async function withBackup(
  { directory, members, target }: Deployment,
  client: Client,
  restoreBackup: (path: string) => Promise<void>,
): Promise<void> {
  const path = join(directory, 'zookeeper.tar');
  const source = members.at(-1) ?? target;
  const contents = new Set(client.expected);
  rmSync(path, { force: true });
  await source.run(['zk-backup', '--all', `--output=${path}`]);
  await source.run(['zk-backup', 'verify', path]);
  await client.write(target, `/after-backup-${client.acknowledged.size}`);
  await restoreBackup(path);
  client.expected = contents;
}

/** docs/restore.md#restore-over-a-serving-ensemble */
async function restore(deployment: Deployment, client: Client): Promise<void> {
  const { target, others } = deployment;
  const observers = others.filter(({ isObserver }) => isObserver);
  await withBackup(deployment, client, async (backup) => {
    const dryRun = await target.run(['zk-restore', '--dry-run', backup], refusalExitCode);
    const flags = findFlags(dryRun, /--replace-ensemble=\w+(?: --replace=\w+)?/);
    const nextSteps = await target.run(['zk-restore', ...flags, backup]);
    assert.equal(nextSteps.includes('observers'), observers.length > 0, nextSteps);
    for (const member of [target, ...observers]) {
      await member.restart();
      await member.untilAlive();
    }
    for (const member of others) if (!member.isObserver) await member.restart();
  });
}

/** docs/restore.md#if-the-members-cannot-be-queried */
async function restoreAfterWarning(deployment: Deployment, client: Client): Promise<void> {
  await withBackup(deployment, client, async (backup) => {
    const dryRun = await deployment.target.run(['zk-restore', '--dry-run', backup], refusalExitCode);
    assert.match(dryRun, /warning\[restore-ensemble-unknown\]/);
    await replaceAllVolumes(deployment, backup);
  });
}

/** docs/restore.md#restore-a-single-server */
function restoreLostServer(deployment: Deployment, client: Client): Promise<void> {
  const { target } = deployment;
  return withBackup(deployment, client, async (backup) => {
    await target.loseVolume();
    await target.run(['zk-restore', backup]);
    target.start();
  });
}

/** docs/restore.md#restore-onto-empty-volumes */
async function replaceAllVolumes({ members, target }: Deployment, backup: string): Promise<void> {
  const existing = { ZK_ENSEMBLE_STATE: 'existing' };
  await Promise.all(members.map((member) => member.loseVolume()));
  for (const member of members) member.start(existing);
  await Promise.all(members.map(untilWaiting));
  await target.run(['zk-restore', backup]);
}

/** docs/recovery.md#recover-from-a-lost-majority */
async function recover({ target, others }: Deployment, client: Client): Promise<void> {
  await client.write(target, '/before-recovery');
  await Promise.all(others.map((member) => member.loseVolume()));
  await until('the quorum to be lost', async () => !(await target.isServing()));
  for (const member of others) member.start();
  await Promise.all(others.map(untilWaiting));
  await target.run(['zk-member', 'recover']);
  await target.restart();
}

/** An empty server must pass its liveness probe, and must not serve even reads. */
async function untilWaiting(member: Member): Promise<void> {
  await member.server.untilPrinted('[waiting-');
  await member.untilAlive();
  assert.doesNotMatch(await member.query('srvr'), /^Mode:/m, `the empty server ${member.id} serves`);
}

/** docs/scaling.md#scale-a-static-ensemble-up and docs/scaling.md#scale-a-dynamic-ensemble */
async function scale(deployment: Deployment, client: Client): Promise<void> {
  const { row, set, target } = deployment;
  set.replicas += 1;
  const { members } = deployment;
  if (row.membership === 'static') {
    await Promise.all(members.map((member) => member.stop()));
    for (const member of members) member.start();
    return;
  }
  const added = members.at(-1) ?? target;
  added.start();
  await deployment.untilSettled();
  await client.write(added, '/scaled');
  await client.audit();
  set.replicas -= 1;
  await added.run(['zk-member', 'leave']);
  await added.stop();
  if (row.shape === 'observer') await target.run(['zk-member', 'settle']);
}

function findFlags(output: string, pattern: RegExp): readonly string[] {
  return pattern.exec(output)?.[0].split(' ') ?? assert.fail(`expected ${pattern} in ${output}`);
}
