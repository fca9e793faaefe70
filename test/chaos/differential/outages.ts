// The steps that stop, start and impersonate servers.
import { watch } from 'node:fs';
import { until } from '../../support/process/poll.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { type Deployment, first, running, type Step, stopped } from './history.ts';
import type { Member } from './member.ts';
import { settle } from './settle.ts';
import { Workload } from './workload.ts';

export type Ending = 'stop' | 'kill' | 'power cut';
export type Target = 'the leader' | 'a follower' | 'a majority' | 'all';

export async function end(members: readonly Member[], ending: Ending): Promise<void> {
  const cut = ending === 'power cut' ? members : [];
  // The disk is saved before the process exits, because closing a file can start its writeback.
  await Promise.all(cut.map(({ server }) => server.freeze()));
  for (const { disk } of cut) disk.save();
  await Promise.all(members.map((member) => member.stop(ending === 'stop' ? 'SIGTERM' : 'SIGKILL')));
  for (const { disk } of cut) disk.revert();
}

export async function select(deployment: Deployment, target: Target): Promise<readonly Member[]> {
  const members = running(deployment);
  const modes = await Promise.all(members.map((member) => member.mode()));
  const leader = members[modes.indexOf('leader')];
  const leaderFirst = members.toSorted((a, b) => Number(b === leader) - Number(a === leader));
  if (target === 'a follower') return leaderFirst.slice(-1);
  return leaderFirst.slice(0, { 'the leader': 1, 'a majority': 2, all: 3 }[target]);
}

export function outage(ending: Ending, target: Target, load: 'idle' | 'writing' = 'idle'): Step {
  return {
    description: `${ending} of ${target}${load === 'writing' ? ' during writes' : ''}`,
    async run(deployment) {
      const victims = await select(deployment, target);
      if (load === 'idle') await end(victims, ending);
      else await deployment.workload.whileWriting(first(victims), () => end(victims, ending));
    },
  };
}

/** Stands for the half minute after which the kernel has written everything to disk. */
export const writeback: Step = {
  description: 'writeback',
  async run({ members }) {
    for (const { disk } of members) disk.sync();
  },
};

/** A member that misses more than 500 writes cannot be synced from the leader's memory. */
export function writes(count: number): Step {
  return {
    description: `${count} writes`,
    async run(deployment) {
      await deployment.workload.write(first(running(deployment)), count);
    },
  };
}

/** With a bare quorum running, a restart causes an election. No session is opened, so the new epoch has no transaction. */
export const idleElection: Step = {
  description: 'idle election',
  async run(deployment) {
    const quorum = running(deployment);
    await settle(quorum);
    await end(await select(deployment, 'a follower'), 'kill');
    await settle(quorum);
  },
};

/** Starts the stopped members, and ends them after some changes to their files, which can be in the middle of a sync. */
export function interruptedStartup(ending: Ending, changes: number): Step {
  return {
    description: `${ending} after ${changes} file changes of the startup`,
    async run(deployment) {
      const members = stopped(deployment);
      const watched = first(members);
      const interrupted = Promise.withResolvers<true>();
      let seen = 0;
      const watcher = watch(watched.disk.path, { recursive: true }, () => {
        if (++seen !== changes) return;
        watched.server.signal('SIGSTOP');
        interrupted.resolve(true);
      });
      // Node reports an error if a directory is renamed before it has been scanned.
      watcher.on('error', () => {});
      const isOver = async (): Promise<boolean> =>
        members.some(hasRefused) || (await watched.mode()) !== undefined;
      try {
        for (const member of members) member.start();
        await until('the startup to progress', () => Promise.race([interrupted.promise, isOver()]));
      } finally {
        watcher.close();
      }
      await end(members, ending);
    },
  };
}

/** An unrelated standalone server answers at an unused address, while the running members restart. */
export function stranger(writeCount: number): Step {
  return {
    description: `restart beside a stranger with ${writeCount} writes`,
    async run(deployment) {
      using directory = temporaryDirectory();
      const members = running(deployment);
      const host = first([...stopped(deployment), ...deployment.vacancies]);
      await settle([host], () =>
        host.startPlain([], { dataDir: directory.path, dataLogDir: directory.path }),
      );
      if (writeCount > 0) await new Workload().write(host, writeCount);
      await end(members, 'stop');
      for (const member of members) member.start();
      for (const member of members) await untilDecided(member);
      await host.stop();
    },
  };
}

/** Waits until startup has run ZooKeeper, exited, or reported why it does neither. */
export async function untilDecided(member: Member): Promise<void> {
  await until(`${member.name} to start or refuse`, () => member.hasStartedJvm || hasRefused(member));
}

function hasRefused({ server, refusals }: Member): boolean {
  return !server.isRunning || refusals.length > 0;
}
