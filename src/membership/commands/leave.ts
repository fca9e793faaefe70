// zk-member leave: removes this server from the members before it is stopped for good, as the preStop hook of a pod or by
// hand. The removal holds also when the server is killed afterwards.

import { status } from '../../problem.ts';
import { logInfo } from '../../system/log.ts';
import { deadlineAfter, poll } from '../../system/poll.ts';
import { roleOf } from '../configuration.ts';
import { type OwnServer, openOwnSession } from '../own-server.ts';
import { type ChangeOptions, changeMembers } from '../reconfig/change.ts';
import { passingCode } from '../reconfig/failures.ts';
import { markLeaving, unmarkLeaving, waitForTurn } from '../reconfig/secrets.ts';
import { ownConfiguration, ownServing } from '../reconfig/serving.ts';
import { readConfFolder } from '../stored/read.ts';
import { wantedMembers } from '../wanted.ts';
import type { Subcommand } from './subcommand.ts';
import { readTimeout, timeoutOption } from './timeout.ts';

const retryMs = 300;
/** How long a server that does not serve may still come to serve, and be added. */
const outsideMs = 5_000;

export const leave: Subcommand = {
  about: 'Take this server out of the members before it is stopped for good; for preStop',
  details:
    'In a pod the replicas of its StatefulSet decide: when they include this pod, it only restarts, and stays a member. Anywhere else the command itself is the decision. Afterwards the other servers go on without this one, which can be stopped; a later start joins again.',
  options: { timeout: timeoutOption('45') },
  async run(own, options) {
    const { settings } = own.pod;
    const deadlineMs = deadlineAfter(readTimeout(options, 45));
    const say = (text: string) => logInfo(own.program, text);
    const reason = await whyStaying(own, deadlineMs);
    if (reason !== undefined) {
      say(`server ${own.myId} stays a member: ${reason}`);
      return status.done;
    }
    // Otherwise zk-member join, which runs since the start, would add this server again.
    markLeaving(settings);
    if (await isOutside(own)) {
      say(`server ${own.myId} was no member yet and can be stopped`);
      return status.done;
    }
    const hasTurn = await waitForTurn(settings, deadlineMs);
    if (hasTurn && (await untilLeft(own, deadlineMs, say))) {
      say(`server ${own.myId} is no member any more and can be stopped`);
      return status.done;
    }
    unmarkLeaving(settings);
    say(`server ${own.myId} is still a member: the other servers could not go on without it in time`);
    return status.unhealthy;
  },
};

/** Why this server is not to leave; undefined when it is. */
async function whyStaying({ pod, myId }: OwnServer, deadlineMs: number): Promise<string | undefined> {
  if (!pod.host.isPod) return undefined;
  let failure = '';
  const query = async () => {
    const wanted = await wantedMembers(pod);
    if (wanted.kind !== 'unknown') return wanted;
    failure = wanted.why;
    return undefined;
  };
  const wanted = await poll(query, { deadlineMs, intervalMs: retryMs });
  if (wanted === undefined) return failure;
  switch (wanted.kind) {
    case 'none':
      return 'nothing tells how many replicas there are to be';
    case 'ending':
      return wanted.why;
    case 'members':
      return wanted.members.some(({ id }) => id === myId) ? 'it is wanted, so this is a restart' : undefined;
  }
}

/**
 * Whether this server has not become a member yet: it does not serve, so no server can have added it, and its volume does
 * not list it.
 */
async function isOutside(own: OwnServer): Promise<boolean> {
  const mayBeMember = async () => {
    const line = readConfFolder(own.pod.settings.values.dataDir).committed?.servers.get(own.myId);
    const isListed = line !== undefined && roleOf(line) === own.role;
    return isListed || (await ownServing(own)) !== undefined;
  };
  return !(await poll(mayBeMember, { deadlineMs: deadlineAfter(outsideMs), intervalMs: retryMs }));
}

async function untilLeft(own: OwnServer, deadlineMs: number, say: (text: string) => void): Promise<boolean> {
  const options: ChangeOptions = {
    // Also when it is wanted again by now: its next start joins again.
    removed: [own.myId],
    adds: 'none',
    patienceMs: 0,
    deadlineMs,
    isOver: () => false,
    say,
  };
  const hasLeft = async () => (await changeMembers(own, options)) && isConfirmed(own);
  return (await poll(hasLeft, { deadlineMs, intervalMs: retryMs })) ?? false;
}

/**
 * Whether the other servers go on without this one. A new session is a write, and a leader that was removed commits no
 * write after that. So when a session opens, a leader of the new configuration has that configuration on its volume.
 */
async function isConfirmed(own: OwnServer): Promise<boolean> {
  try {
    const session = await openOwnSession(own);
    try {
      await session.sync();
      const configuration = await ownConfiguration(own);
      return configuration !== undefined && !configuration.servers.has(own.myId);
    } finally {
      await session.close();
    }
  } catch (error) {
    passingCode(error, `${own.host}:${own.port}`);
    return false;
  }
}
