// Learns the members with which this server starts, where its volume does not have them: from an ensemble that serves, or
// by a bootstrap, when every member, and every server that is to become one, has an empty volume.
import { setTimeout as pause } from 'node:timers/promises';
import { type Effects, type StartingServer, waitToStart } from '../bootstrap/wait.ts';
import type { Ensemble } from '../ensemble/ensemble.ts';
import { hostsInLines } from '../ensemble/roles.ts';
import { memberTexts } from '../ensemble/server-lines.ts';
import { OperationalError } from '../problem.ts';
import type { Member } from '../settings/member-list.ts';
import { problemEntry } from '../system/log.ts';
import { type Configuration, parseConfiguration, renderServers } from './configuration.ts';
import { joiningLine, memberOf, type OwnServer } from './own-server.ts';
import { waitingForMembers } from './problems.ts';
import type { LearntMembers } from './stored/start.ts';
import { type Wanted, wantedMembers } from './wanted.ts';

const lookEveryMs = 500;
/** The wanted members are asked for less often: that is a question to the API server. */
const looksForOneWish = 4;
const firstNoteAfterMs = 2_000;
const noteEveryMs = 10_000;
/** For how long lists may differ because the wanted members have just changed. */
const differingMs = 30_000;

export interface Learning {
  readonly own: OwnServer;
  readonly ensemble: Ensemble;
  /** Whether this volume may take part in a bootstrap: it has no data, or that with which the ensemble is to begin. */
  readonly mayBootstrap: boolean;
  /** Whether the members of a static ensemble are an answer too. */
  readonly takesStatic: boolean;
  /** What the bootstrap needs of the volume. */
  readonly start: Omit<StartingServer, 'program' | 'myId' | 'others' | 'members'>;
  readonly effects: Effects;
}

/**
 * Waits without end, because only the other servers have the answer.
 * @throws {OperationalError} when this server must not start
 */
export async function learnMembers(learning: Learning): Promise<LearntMembers> {
  const begunMs = performance.now();
  for (;;) {
    const wanted = await wantedMembers(learning.own.pod);
    try {
      const learnt = await learnUnder(wanted, learning);
      if (learnt) return learnt;
    } catch (error) {
      const isDiffering =
        error instanceof OperationalError && error.problems.some(({ id }) => id === 'peer-members-differ');
      if (!isDiffering || performance.now() > begunMs + differingMs) throw error;
      await pause(lookEveryMs);
    }
  }
}

/** Undefined when the wanted members have changed. */
async function learnUnder(wanted: Wanted, learning: Learning): Promise<LearntMembers | undefined> {
  const { own, ensemble, mayBootstrap, start, effects } = learning;
  const members = membersToAsk(wanted, own, ensemble);
  const others = members.filter(({ id }) => id !== own.myId);
  // A server that is in no list is asked by no other one, so it cannot take part in a bootstrap.
  const isListed = !ensemble.isJoining || wanted.kind === 'members';
  const isKnown = wanted.kind === 'members' || wanted.kind === 'none';
  const over = new AbortController();
  const isAlone = !(mayBootstrap && isKnown && isListed);
  // Such as a backup: beside other data it must not serve, and what tells the members is that data.
  const isApart = start.isChosen && start.last?.length === 0;
  const watch = watchOthers(wanted, isApart ? [] : others, learning, over.signal, isAlone);
  const told = watch.then((configuration): LearntMembers | undefined => {
    over.abort(new Error('the bootstrap is not needed any more'));
    return configuration && { kind: 'told', configuration };
  });
  if (!mayBootstrap || !isKnown || !isListed) return told;
  const verify = () => {
    over.signal.throwIfAborted();
    start.verify();
  };
  const texts = memberTexts({ ...ensemble, members });
  try {
    const ending = await waitToStart(
      { ...start, verify, program: own.program, myId: own.myId, others, members: texts },
      effects,
    );
    return ending === 'joined' && !start.isChosen ? await told : { kind: 'bootstrapped' };
  } catch (error) {
    if (over.signal.aborted) return await told;
    throw error;
  } finally {
    over.abort();
  }
}

/** The members of the bootstrap, and as observers the other wanted ones: their volumes may have the data. */
function membersToAsk(wanted: Wanted, own: OwnServer, { members }: Ensemble): readonly Member[] {
  if (wanted.kind !== 'members') return members;
  const beyond = wanted.members
    .filter(({ id }) => !members.some((member) => member.id === id))
    .flatMap(({ id }) => memberOf(own, { id, role: 'observer' }) ?? []);
  return [...members, ...beyond].sort((one, other) => one.id - other.id);
}

/** Settles with the members of a server that serves; with undefined when the wanted members change, or `over` is aborted. */
async function watchOthers(
  wanted: Wanted,
  others: readonly Member[],
  { own, takesStatic, effects }: Learning,
  over: AbortSignal,
  isAlone: boolean,
): Promise<Configuration | undefined> {
  let nextNoteMs = performance.now() + firstNoteAfterMs;
  for (let looks = 1; !over.aborted; looks += 1) {
    const told = await Promise.all(others.map((member) => askConfiguration(member, own, effects)));
    const [newest] = told
      .flatMap((one) => (one && isOfOthers(one, others, own) ? [one] : []))
      .sort((one, other) => (one.version > other.version ? -1 : 1));
    if (newest && (newest.version > 0n || takesStatic)) return newest;
    if (isAlone && performance.now() > nextNoteMs) {
      nextNoteMs = performance.now() + noteEveryMs;
      effects.print(problemEntry(own.program, waitingForMembers(wanted, others)));
    }
    await pause(lookEveryMs);
    if (looks % looksForOneWish === 0 && !isSame(await wantedMembers(own.pod), wanted)) return undefined;
  }
  return undefined;
}

function isSame(one: Wanted, other: Wanted): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** The name or address of a member may lead to a server of another ensemble, as after a pod that is gone. */
function isOfOthers({ servers }: Configuration, others: readonly Member[], own: OwnServer): boolean {
  const hosts = hostsInLines(others.map((member) => joiningLine(own, member)));
  return hostsInLines(renderServers(servers).split('\n')).some((host) => hosts.includes(host));
}

/** The reply to conf ends in the members while the server serves. */
async function askConfiguration(
  { host, clientPort }: Member,
  { port }: OwnServer,
  { network }: Effects,
): Promise<Configuration | undefined> {
  const reply = await network.ask({ host, port: clientPort ?? port, word: 'conf', timeoutMs: 2_000 });
  if (reply.kind !== 'answer') return undefined;
  const configuration = parseConfiguration(reply.text);
  return configuration.servers.size > 0 ? configuration : undefined;
}
