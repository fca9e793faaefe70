// Defines the fault classes of a chaos run. Each causes one kind of failure or operator mistake, checks that the toolkit
// rejects or blocks what it should, and applies the fix from docs/operations.md. No fault may lose an acknowledged write.

import { cpSync, globSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { historyPath } from '../../src/volume/paths.ts';
import { create, withSession } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import type { Pod } from '../support/server/pods.ts';
import type { Ensemble } from './ensemble.ts';
import type { Random } from './random.ts';
import { SmallVolume } from './small-volume.ts';

/** Returns a description of what it did. The caller then starts every stopped member and expects all members to serve. */
type Fault = (ensemble: Ensemble, random: Random) => Promise<string>;

const volumeDirectories = ['data', 'log'] as const;

/** How long an operator waits before continuing a stalled rolling update by hand. */
const stallMs = 20_000;

/** The upper bound of the random pauses that make a fault hit a server at any point in its startup. */
const longestPauseMs = 2_500;

/** A leader keeps this many transactions in memory, and needs its logs or a snapshot for older ones. */
const writesInMemory = 500;

export const faults = {
  'killed servers': async (ensemble, random) => {
    const victims = random.shuffled(ensemble.members).slice(0, 1 + random.below(ensemble.members.length));
    await killAll(victims);
    ensemble.startAll();
    if (random.isHeads()) return `killed ${formatNames(victims)}`;
    await pause(random.below(longestPauseMs));
    const again = random.pick(ensemble.members);
    await again.kill();
    return `killed ${formatNames(victims)}, then ${again.name}`;
  },

  'stopped servers': async (ensemble, random) => {
    const victims = random.shuffled(ensemble.members).slice(0, 1 + random.below(ensemble.members.length));
    for (const pod of victims) await pod.stop();
    return `stopped ${formatNames(victims)}`;
  },

  'frozen servers': async (ensemble, random) => {
    const [frozen, other] = random.shuffled(ensemble.members) as [Pod, Pod];
    await frozen.freeze();
    try {
      await other.kill();
      ensemble.start(other);
      await pause(random.below(8_000));
      if (random.isHeads()) await other.kill();
    } finally {
      frozen.thaw();
    }
    return `froze ${frozen.name} while ${other.name} was killed and started`;
  },

  'lagging followers': async (ensemble, random) => {
    const lagging = random.shuffled(ensemble.members).slice(0, faultTolerance(ensemble));
    await addBallast(ensemble);
    await killAll(lagging);
    await ensemble.untilWritten(writesInMemory + 1 + random.below(writesInMemory));
    if (random.below(3) === 0) await addBallast(ensemble);
    ensemble.startAll();
    await ensemble.untilHealthy();
    return lagging.map((pod) => `${pod.name} lagged and got a ${lastSyncType(pod)}`).join(', ');
  },

  // A snapshot sync leaves a gap in the logs of one server. That server then leads, and another returns from before the gap.
  'log gaps': async (ensemble, random) => {
    // The highest ID wins an election among servers with the same data.
    const gapped = ensemble.pods.pod(Math.max(...ensemble.voters));
    const others = ensemble.members.filter((pod) => pod !== gapped);
    const late = random.pick(others);
    const old = join(late.directory, 'old');
    await addBallast(ensemble);
    await ensemble.settle();
    await late.stop();
    saveVolume(late, old);

    // Without a restart, the server continues in the same log, so the gap is inside one file.
    const isFrozen = random.isHeads();
    if (isFrozen) await gapped.freeze();
    await killAll(isFrozen ? others : [gapped]);
    for (const pod of others) if (!pod.isRunning) ensemble.start(pod);
    await ensemble.untilWritten(writesInMemory + 1);
    await addBallast(ensemble);
    // A learner cannot notice a gap that a new epoch follows.
    if (random.isHeads()) await ensemble.stopWriting();
    if (isFrozen) gapped.thaw();
    else ensemble.start(gapped);
    await ensemble.untilHealthy();
    await ensemble.stopWriting();
    await ensemble.untilSynced();

    await killAll(others);
    restoreVolume(late, old);
    for (const pod of others) if (pod !== late) ensemble.start(pod);
    await ensemble.untilWritten(20);
    ensemble.start(late);
    await ensemble.untilHealthy();
    return `${gapped.name} was ${isFrozen ? 'frozen' : 'killed'}, got a ${lastSyncType(gapped)} and became ${await gapped.mode()}; ${late.name} got a ${lastSyncType(late)}`;
  },

  'full log volumes': async (ensemble, random) => {
    const { members } = ensemble;
    const full = random
      .shuffled(members)
      .slice(0, random.pick([1, faultTolerance(ensemble) + 1, members.length]));
    await using cleanup = new AsyncDisposableStack();
    await killAll(full);
    const volumes = full.map(({ dataLogDir }) => cleanup.use(new SmallVolume(dataLogDir)));
    // Only a restart shows whether the logs have the writes, so it comes before a snapshot is likely to cover them.
    cleanup.defer(() => killAll(members));
    ensemble.startAll();
    await ensemble.untilHealthy();
    await ensemble.untilWritten(20);

    for (const volume of volumes) volume.fill();
    // Writes end when the quorum is lost, so the remaining servers may never notice.
    const failures = Math.min(full.length, faultTolerance(ensemble) + 1);
    await until(
      () => `${failures} of ${formatNames(full)} to run out of space`,
      () => full.filter(({ output }) => output.includes('No space left on device')).length >= failures,
    );
    const isRestarted = random.isHeads();
    if (isRestarted) ensemble.startAll();
    await pause(random.below(longestPauseMs));
    for (const volume of volumes) volume.expand();
    await ensemble.restartUntilHealthy();
    await ensemble.untilWritten(20);
    return `filled and expanded the log volumes of ${formatNames(full)}${isRestarted ? ', with restarts in between' : ''}, then killed all`;
  },

  'lost volumes': async (ensemble, random) => {
    const lost = random.shuffled(voterPods(ensemble)).slice(0, faultTolerance(ensemble));
    await killAll(lost);
    for (const pod of lost) pod.loseVolume();
    ensemble.startAll();
    if (random.isHeads()) return `lost the volumes of ${formatNames(lost)}`;
    // Kill them again, possibly while they copy the data from the leader.
    await pause(random.below(longestPauseMs));
    await killAll(lost);
    return `lost the volumes of ${formatNames(lost)}, and killed them during their start`;
  },

  'lost majorities': async (ensemble, random) => {
    await ensemble.settle();
    await stopAll(ensemble);
    unsetEnsembleState(ensemble);
    const [source, ...lost] = random.shuffled(voterPods(ensemble)) as [Pod, ...Pod[]];
    for (const pod of lost) pod.loseVolume();
    ensemble.startAll();
    await ensemble.expectNotServing(ensemble.members);
    await source.stop();
    recoverFrom(source, ensemble);
    return `lost every volume except ${source.name}'s, and recovered from it`;
  },

  'lost histories': async (ensemble, random) => {
    const victims = random.shuffled(ensemble.members).slice(0, 1 + random.below(ensemble.members.length));
    await killAll(victims);
    for (const pod of victims) rmSync(historyPath(pod.dataDir));
    return `killed ${formatNames(victims)} and removed their histories`;
  },

  'lost logs': async (ensemble, random) => {
    const isEveryVoter = random.isHeads();
    const victims = random.shuffled(voterPods(ensemble)).slice(0, isEveryVoter ? ensemble.voters.length : 1);
    for (const pod of victims) await untilLogged(pod);
    for (const pod of victims) await pod.stop();
    const kept = victims.map((pod) => removeLogs(pod));
    for (const pod of victims) await ensemble.expectStartupError(pod, 'transaction-logs-older');
    if (isEveryVoter) for (const restore of kept) restore();
    else for (const pod of victims) pod.moveDataAside();
    return `removed the logs of ${formatNames(victims)}, then ${isEveryVoter ? 'put them back' : 'moved its data aside'}`;
  },

  'changed lists': async (ensemble, random) => {
    const { spare } = ensemble;
    const isAdded = !ensemble.voters.includes(spare.id);
    if (isAdded && random.isHeads()) spare.loseVolume();
    if (!isAdded) await (random.isHeads() ? spare.stop() : spare.kill());
    ensemble.voters = isAdded
      ? ascending([...ensemble.voters, spare.id])
      : ensemble.voters.filter((id) => id !== spare.id);
    const change = `${isAdded ? 'added' : 'removed'} ${spare.name}`;
    if (random.below(3) === 0) {
      await killAll(ensemble.members);
      return `${change}, all at once`;
    }
    const crashes = random.isHeads();
    ensemble.startAll();
    // Like a rolling update, continue only when the previous pod is ready.
    if (isAdded && !crashes) await spare.untilServing();
    for (const pod of ensemble.members.toReversed()) {
      if (pod === spare) continue;
      await pod.stop();
      ensemble.start(pod);
      // A restarted leader may find no majority of a list that grew to an even number; the next pod is then restarted by hand.
      if (!crashes) await Promise.race([pod.untilServing(), pause(stallMs)]);
      else if (random.isHeads()) {
        const victim = random.pick(ensemble.members.filter(({ isRunning }) => isRunning));
        await pause(random.below(longestPauseMs));
        await victim.kill();
        ensemble.start(victim);
      }
    }
    return `${change}${crashes ? ', with crashes' : ''}`;
  },

  'wrong lists': async (ensemble, random) => {
    const { spare, voters } = ensemble;
    const [first, ...others] = random.shuffled(voters) as [number, ...number[]];
    const isExchanged = !voters.includes(spare.id) && random.isHeads();
    // The wrong list either replaces one voter or drops two.
    const wrong = ascending(
      isExchanged ? [first, ...others.slice(1), spare.id] : [first, ...others.slice(2)],
    );
    const restarted = random
      .shuffled(ensemble.pods.pods(...wrong).filter((pod) => pod !== spare))
      .slice(0, 1 + random.below(wrong.length));
    if (isExchanged) {
      spare.loseVolume();
      ensemble.start(spare, wrong);
    }
    for (const pod of restarted) {
      await pod.stop();
      await ensemble.expectStartupError(pod, 'members-step-too-large', wrong);
    }
    if (isExchanged) {
      await ensemble.expectNotServing([spare]);
      await spare.kill();
    }
    return `gave ${formatNames(restarted)} the voters ${wrong.join(' ')}`;
  },

  'returned volumes': async (ensemble, random) => {
    const { spare } = ensemble;
    if (ensemble.voters.includes(spare.id)) {
      const old = join(spare.directory, 'old');
      await spare.stop();
      saveVolume(spare, old);
      ensemble.start(spare);
      await ensemble.untilHealthy();
      await ensemble.untilWritten(50);
      await spare.kill();
      restoreVolume(spare, old);
      return `returned an old volume to ${spare.name}`;
    }
    // The removed server starts again with its old list, alongside servers whose list excludes it.
    ensemble.start(spare, ascending([...ensemble.voters, spare.id]));
    await ensemble.untilWritten(50);
    await killAll(random.shuffled(ensemble.members).slice(0, faultTolerance(ensemble)));
    ensemble.startAll();
    await ensemble.untilHealthy();
    await spare.stop();
    return `started ${spare.name}, which is not a member`;
  },

  'restored volumes': async (ensemble, random) => {
    const pod = random.pick(voterPods(ensemble));
    const backup = join(pod.directory, 'backup');
    await pod.stop();
    saveVolume(pod, backup);
    ensemble.start(pod);
    await ensemble.untilHealthy();
    await ensemble.untilWritten(100);
    await pod.kill();
    restoreVolume(pod, backup);
    return `restored an older backup of ${pod.name}`;
  },

  'swapped volumes': async (ensemble, random) => {
    const [first, second] = random.shuffled(ensemble.members) as [Pod, Pod];
    const swapped = random.isHeads() ? volumeDirectories : (['log'] as const);
    for (const pod of [first, second]) await pod.stop();
    swap(first, second, swapped);
    const problemId = swapped.length > 1 ? 'myid-differs' : 'folders-of-two-volumes';
    for (const pod of [first, second]) await ensemble.expectStartupError(pod, problemId);
    swap(first, second, swapped);
    return `swapped the ${swapped.join(' and ')} directories of ${first.name} and ${second.name}`;
  },

  'cloned volumes': async (ensemble, random) => {
    await ensemble.settle();
    const [from, to] = random.shuffled(voterPods(ensemble)) as [Pod, Pod];
    for (const pod of [from, to]) await pod.stop();
    to.loseVolume();
    for (const directory of volumeDirectories)
      copy(join(from.directory, directory), join(to.directory, directory));
    await ensemble.expectStartupError(to, 'myid-differs');
    writeFileSync(join(to.dataDir, 'myid'), `${to.id}\n`);
    return `cloned the volume of ${from.name} for ${to.name}`;
  },

  'forced pods': async (ensemble, random) => {
    const pod = random.pick(ensemble.members);
    const environment = pod.environment({ ZK_SERVERS: ensemble.serverList(), ...ensemble.environment });
    const { status, stderr } = await run('zk-entrypoint', [], environment);
    if (status !== 78 || !stderr.includes('error[volume-in-use]'))
      throw new Error(`expected the second server to refuse to start, got exit code ${status}:\n${stderr}`);
    ensemble.startupErrors.push('volume-in-use');
    return `started a second server on the volume of ${pod.name}`;
  },

  'leftover ensemble state': async (ensemble, random) => {
    ensemble.environment = random.pick([{ ZK_ENSEMBLE_STATE: 'new' }, { ZK_ENSEMBLE_STATE: 'existing' }, {}]);
    await killAll(ensemble.members);
    const lost = random.pick(voterPods(ensemble));
    lost.loseVolume();
    return `all killed, ${lost.name} without its volume, ZK_ENSEMBLE_STATE=${ensemble.environment.ZK_ENSEMBLE_STATE}`;
  },

  'standalone and back': async (ensemble, random) => {
    await ensemble.settle();
    await stopAll(ensemble);
    const source = random.pick(voterPods(ensemble));
    await ensemble.expectStartupError(source, 'members-step-too-large', [source.id]);
    unsetEnsembleState(ensemble);
    recoverFrom(source, ensemble);
    source.start({ ZK_SERVERS: ensemble.pods.serverList(source.id) });
    await source.untilServing();
    await ensemble.untilWritten(20);
    await ensemble.stopWriting();
    await source.stop();
    for (const pod of ensemble.members) if (pod !== source) pod.moveDataAside();
    return `${source.name} served standalone, and the other members copy its data`;
  },
} as const satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;

/** Marks the recovery source. Also deletes the removed member's volume, which belongs to the previous ensemble. */
function recoverFrom(source: Pod, { spare, voters }: Ensemble): void {
  source.createMarker();
  if (!voters.includes(spare.id)) spare.loseVolume();
}

/**
 * A leader syncs from its logs only if those after the first are smaller than a third of its snapshot. A large znode makes
 * the snapshot large enough for that. Writing it again, in a later log, forces a snapshot on the servers that miss the write.
 */
async function addBallast({ members }: Ensemble): Promise<void> {
  const { address } = await until('a leader', async () => {
    const modes = await Promise.all(members.map((pod) => pod.mode()));
    return members[modes.indexOf('leader')];
  });
  await create(address, '/ballast');
  await withSession(address, (client) => {
    const setData = promisify<string, Buffer, number, unknown>(client.setData.bind(client));
    return setData('/ballast', Buffer.alloc(900_000, 'x'), -1);
  });
}

/** Returns how the server last synchronized with a leader: `diff` or `snapshot`. */
function lastSyncType({ output }: Pod): string | undefined {
  return [...output.matchAll(/Getting a (diff|snapshot) from/g)].at(-1)?.[1];
}

function voterPods({ pods, voters }: Ensemble): readonly Pod[] {
  return pods.pods(...voters);
}

/** Returns the number of voters that the ensemble can lose without losing its quorum. */
function faultTolerance({ voters }: Ensemble): number {
  return Math.ceil(voters.length / 2) - 1;
}

async function killAll(pods: readonly Pod[]): Promise<void> {
  await Promise.all(pods.filter(({ isRunning }) => isRunning).map((pod) => pod.kill()));
}

async function stopAll({ members }: Ensemble): Promise<void> {
  await Promise.all(members.map((pod) => pod.stop()));
}

/** Unsets ZK_ENSEMBLE_STATE before a recovery, because `existing` makes startup reject the marker. */
function unsetEnsembleState(ensemble: Ensemble): void {
  ensemble.environment = {};
}

function ascending(ids: readonly number[]): readonly number[] {
  return ids.toSorted((a, b) => a - b);
}

function formatNames(pods: readonly Pod[]): string {
  return pods.map(({ name }) => name).join(' ');
}

function copy(from: string, to: string): void {
  cpSync(from, to, { recursive: true, preserveTimestamps: true });
}

function saveVolume(pod: Pod, aside: string): void {
  rmSync(aside, { recursive: true, force: true });
  for (const directory of volumeDirectories) copy(join(pod.directory, directory), join(aside, directory));
}

function restoreVolume(pod: Pod, aside: string): void {
  pod.loseVolume();
  for (const directory of volumeDirectories) copy(join(aside, directory), join(pod.directory, directory));
}

/** A follower that has just begun to serve has no transaction log before the next write. */
async function untilLogged({ name, dataLogDir }: Pod): Promise<void> {
  const isLogged = () => globSync(join(dataLogDir, 'version-2', 'log.*')).length > 0;
  await until(() => `a transaction log of ${name}`, isLogged);
}

/** Removes the transaction logs, and returns a function that restores them. */
function removeLogs(pod: Pod): () => void {
  const directory = join(pod.dataLogDir, 'version-2');
  const aside = join(pod.directory, 'logs-aside');
  rmSync(aside, { recursive: true, force: true });
  copy(directory, aside);
  for (const name of readdirSync(directory)) rmSync(join(directory, name));
  return () => copy(aside, directory);
}

function swap(a: Pod, b: Pod, names: readonly string[]): void {
  for (const name of names) {
    const aside = join(a.directory, `${name}-aside`);
    renameSync(join(a.directory, name), aside);
    renameSync(join(b.directory, name), join(a.directory, name));
    renameSync(aside, join(b.directory, name));
  }
}
