// Takes one row through the steps, and checks the data and the manual's health checks after each.
import { cpSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildRelease } from '../../support/last-release/build.ts';
import { launcherPath } from '../../support/process/run.ts';
import { Client } from './client.ts';
import { Deployment } from './deployment.ts';
import { defaultRow, formatLimit, listAssignments, type Row } from './options.ts';
import { bootstrap, restartInTurn, steps } from './steps.ts';

/** The flags of combinations.ts that apply to each row. */
export interface LifeFlags {
  readonly toolkit?: string | undefined;
  readonly 'upgrade-from'?: string | undefined;
  readonly steps?: string | undefined;
  readonly keep?: string | undefined;
}

/**
 * Returns the number of acknowledged writes.
 * @throws {Error} at the first failed step, with the command that repeats it
 */
export async function runLife(row: Row, flags: LifeFlags, print: (text: string) => void): Promise<number> {
  const { toolkit, 'upgrade-from': previous, keep } = flags;
  const selected = flags.steps?.split(',').map(findStep) ?? steps;
  await using deployment = await Deployment.create(row, await findCommands(previous ?? toolkit));
  const client = new Client(deployment);
  let stepName = 'bootstrap';
  try {
    await bootstrap(deployment, client);
    if (previous !== undefined) {
      stepName = 'upgrade';
      deployment.bin = await findCommands(toolkit);
      await restartInTurn(deployment, client);
    }
    await check(deployment, client);
    for (const step of selected) {
      stepName = step.name;
      const alternative = step.alternatives?.find(({ limit }) => limit.appliesTo(row));
      const { procedure } = alternative ?? step;
      if (alternative)
        print(`${stepName}: ${procedure ? 'other procedure' : 'skipped'}; ${formatLimit(alternative.limit)}`);
      await procedure?.(deployment, client);
      await check(deployment, client);
    }
    return client.acknowledged.size;
  } catch (cause) {
    const logs = deployment.describe();
    await Promise.all(deployment.members.map((member) => member.stop('SIGKILL')));
    if (keep !== undefined) cpSync(deployment.directory, keep, { recursive: true, verbatimSymlinks: true });
    throw new Error(`${stepName} failed: ${cause}\n${logs}\nrepeat: ${formatCommand(row, flags)}`, { cause });
  }
}

async function check(deployment: Deployment, client: Client): Promise<void> {
  await deployment.untilSettled();
  await client.audit();
  await deployment.target.run(['zk-ok', '--all', '--strict', '--wait=60']);
  await deployment.target.run(['zk-member', 'status']);
}

function findStep(name: string) {
  const step = steps.find((candidate) => candidate.name === name);
  if (step) return step;
  throw new Error(
    `--steps: expected ${steps.map((each) => each.name).join(',')} or some of them, got ${name}`,
  );
}

/** Without a commit, returns the commands of this checkout. */
async function findCommands(commit: string | undefined): Promise<string> {
  return commit === undefined ? dirname(launcherPath('zk-ok')) : join(await buildRelease(commit), 'bin');
}

/** Lists the values instead of the seed, whose table changes when an option is added. */
export function formatCommand(row: Row, flags: LifeFlags): string {
  const defaults = listAssignments(defaultRow);
  return [
    'node test/chaos/combinations.ts',
    ...(['toolkit', 'upgrade-from', 'steps'] as const).flatMap((name) =>
      flags[name] ? `--${name}=${flags[name]}` : [],
    ),
    ...listAssignments(row).filter((assignment) => !defaults.includes(assignment)),
  ].join(' ');
}
