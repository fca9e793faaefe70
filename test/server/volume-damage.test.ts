// Enumerates every single damage to a small real volume, and every pair. Startup repairs or refuses each state, and ZooKeeper's own
// loader judges what it accepts, immediately and again after more writes and a snapshot.
// A short run has the single damages, the pairs of crash leftovers, and a slice of the other pairs.
import { expect, it } from 'vitest';
import { prepareStartup, type StartupResult } from '../support/damage/startup.ts';
import { applyDamage, type Damage, listStates } from '../support/damage/states.ts';
import { type Setup, type WrittenVolume, writeVolume } from '../support/damage/volumes.ts';
import { run } from '../support/process/run.ts';
import { currentPart, sliceCount, sliceOfPart, variantsInRun } from '../support/rotation.ts';
import { startJavaHelper } from '../support/server/java-helper.ts';
import { Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const setups: readonly Setup[] = (
  ['standalone server', 'single dynamic server', 'follower'] as const
).flatMap((server) => [
  { server, logDirectory: 'separate', newestLog: 'rollover' },
  { server, logDirectory: 'shared', newestLog: 'restart' },
]);

/** The output of UseVolume.java. */
type Loaded = { readonly error: string } | { readonly names: readonly string[] };

const laterNames = Array.from({ length: 24 }, (_, index) => `later-${index}`);
const lossWarnings = ['transactions-may-be-lost', 'transaction-log-empty'];

/** As a share of the states. */
const maxNeedlessRefusals = 0.02;

type Outcome =
  | 'complete'
  | 'refused'
  | 'refused after one failure of ZooKeeper'
  | 'refused, although ZooKeeper loses nothing'
  | 'lacks the last writes, with a warning'
  | 'lacks the last writes, without a sign'
  | 'has a gap'
  | 'loses writes later'
  | 'fails again and again';

interface Trial {
  readonly volume: WrittenVolume;
  start(): Promise<StartupResult>;
  use(command: 'load' | 'continue', startup: StartupResult): Promise<Loaded>;
}

function classifyTree(loaded: Loaded, expected: readonly string[]): 'fails' | 'complete' | 'prefix' | 'gap' {
  if ('error' in loaded) return 'fails';
  const present = expected.map((name) => loaded.names.includes(name));
  if (!present.includes(false)) return 'complete';
  return present.lastIndexOf(true) < present.indexOf(false) ? 'prefix' : 'gap';
}

async function judge({ volume, start, use }: Trial, startup: StartupResult): Promise<Outcome> {
  const tree = classifyTree(await use('load', startup), volume.names);
  if (startup.kind === 'refused')
    return tree === 'complete' ? 'refused, although ZooKeeper loses nothing' : 'refused';
  switch (tree) {
    case 'fails':
      await startup.record();
      return (await start()).kind === 'refused'
        ? 'refused after one failure of ZooKeeper'
        : 'fails again and again';
    case 'gap':
      return 'has a gap';
    case 'prefix':
      return startup.printed.some((id) => lossWarnings.includes(id))
        ? 'lacks the last writes, with a warning'
        : 'lacks the last writes, without a sign';
    case 'complete': {
      const later = classifyTree(await use('continue', startup), [...volume.names, ...laterNames]);
      return later === 'complete' ? 'complete' : 'loses writes later';
    }
  }
}

function isAllowed(outcome: Outcome, state: readonly Damage[], { server }: Setup): boolean {
  if (outcome === 'complete') return true;
  if (state.every(({ isCrash }) => isCrash)) return false;
  const has = (pattern: RegExp) => state.some(({ name }) => pattern.test(name));
  const hasRecord = !has(/^guard record/);
  switch (outcome) {
    case 'lacks the last writes, with a warning':
      return !hasRecord || server === 'follower';
    // A log that is deleted, or zeroed to its end, leaves the files of a server that was stopped earlier. A member's leader
    // completes any log.
    case 'lacks the last writes, without a sign':
      return (
        !hasRecord && (server === 'follower' || has(/^log\[0\] (?:deleted|zeroed from)|^every log deleted/))
      );
    default:
      return outcome.startsWith('refused');
  }
}

/** Follows the printed way to accept the loss. The result must start, and have the writes up to some point. */
async function expectSalvage(trial: Trial, state: readonly Damage[]): Promise<void> {
  const { volume, start, use } = trial;
  volume.reset();
  state.forEach(applyDamage);
  const name = state.map((damage) => damage.name).join(' and ');
  expect(await run('zk-restore', ['--salvage'], volume.environment), name).toMatchObject({ status: 0 });
  const startup = await start();
  expect(startup, name).toMatchObject({ kind: 'accepted' });
  expect(classifyTree(await use('load', startup), volume.names), name).toMatch(/complete|prefix/);
}

function isInThisRun(state: readonly Damage[], index: number): boolean {
  const isAlwaysRun = state.length < 2 || state.every(({ isCrash }) => isCrash);
  return isAlwaysRun || !currentPart || index % sliceCount === sliceOfPart(currentPart);
}

it.for(variantsInRun(setups))(
  'loses no write silently on a $server with a $logDirectory log directory, after a $newestLog',
  { timeout: 1_200_000 },
  async (setup) => {
    await using pods = await Pods.create(setup.server === 'follower' ? 3 : 1, {}, current);
    const volume = await writeVolume(pods, setup);
    const properties = ['-Dzookeeper.preAllocSize=32', '-Dzookeeper.forceSync=no'];
    using loader = await startJavaHelper<Loaded>('UseVolume', properties);
    const trial: Trial = {
      volume,
      start: prepareStartup(volume),
      use(command, startup) {
        const trustsEmpty = startup.kind === 'accepted' && startup.printed.includes('snapshot-rebuilt');
        return loader.query(`${command} ${volume.dataDir} ${volume.dataLogDir} ${trustsEmpty}`);
      },
    };

    const counts: Partial<Record<Outcome, number>> = {};
    const violations: string[] = [];
    const toSalvage = new Map<string, readonly Damage[]>();
    for (const state of listStates(volume, setup).filter(isInThisRun)) {
      volume.reset();
      state.forEach(applyDamage);
      const startup = await trial.start();
      const outcome = await judge(trial, startup);
      counts[outcome] = (counts[outcome] ?? 0) + 1;
      const ids = startup.kind === 'refused' ? startup.errors.map(({ id }) => id) : startup.printed;
      const names = state.map(({ name }) => name);
      if (!isAllowed(outcome, state, setup)) violations.push(`${names.join(' and ')}: ${outcome} (${ids})`);
      // Each single damage, and one pair for each combination of problems.
      if (
        startup.kind === 'refused' &&
        startup.errors.some(({ fix }) => fix.includes('zk-restore --salvage'))
      )
        toSalvage.set(String(state.length === 1 ? names : ids), state);
    }
    console.info(JSON.stringify({ server: setup.server, ...counts }));
    expect(violations).toEqual([]);
    const total = Object.values(counts).reduce((sum, count) => sum + count);
    expect(counts['refused, although ZooKeeper loses nothing'] ?? 0).toBeLessThanOrEqual(
      total * maxNeedlessRefusals,
    );

    expect(toSalvage.size > 0).toBe(setup.server !== 'follower');
    for (const state of toSalvage.values()) await expectSalvage(trial, state);
  },
);
