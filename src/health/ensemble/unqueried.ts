// Estimates the health of an ensemble in which zk-ok cannot query some voters, because their client ports are unknown or
// bound to other addresses. The quorum ports of such an "unqueried" voter show only that it is running, and whether it leads.
//
// For example, the leader and one follower reply, and the third voter is unqueried:
//
//   followers in sync, as the leader reports   condition   counted as serving
//   2                                          ok          3
//   1                                          degraded    2
//   not reported                               ok          2, which fails --strict

import { failuresUntilQuorumLoss } from '../../zookeeper/quorum.ts';
import { formatNames, isFollowing, type MemberState, nameOf, readMetric } from './status.ts';

interface Estimate {
  /** Never `down`, because a leader steps down when it loses its quorum. */
  readonly condition: 'ok' | 'degraded';
  readonly text: string;
  readonly leader: MemberState;
  readonly serving: number;
}

/** Returns undefined if no voter is unqueried, if there is no leader, or if too few voters are running for a quorum. */
export function estimateWithUnqueried(
  voters: readonly MemberState[],
  queriedLeader: MemberState | undefined,
): Estimate | undefined {
  const unqueried = voters.filter((state) => state.seenOnQuorumPorts !== undefined);
  const leader = queriedLeader ?? unqueried.find((state) => state.seenOnQuorumPorts === 'leader');
  if (!leader || unqueried.length === 0) return undefined;
  const confirmed = voters.filter((state) => state === leader || isFollowing(state));
  const running = voters.filter((state) => confirmed.includes(state) || unqueried.includes(state));
  const toMember = ({ member }: MemberState) => member;
  const hasNoQuorum = failuresUntilQuorumLoss(voters.map(toMember), running.map(toMember)) === 0;
  if (hasNoQuorum) return undefined;

  const isBound = unqueried.every(({ member }) => member.assumedPort?.separateAddress !== undefined);
  const obstacle = isBound ? 'bound to another address' : 'unknown';
  const summarize = (count: number, verb: 'are running' | 'serve'): Omit<Estimate, 'serving'> => ({
    condition: count === voters.length ? 'ok' : 'degraded',
    text: `${count} of ${voters.length} ${verb}, ${nameOf(leader)} leads; not queried (client port ${obstacle}): ${formatNames(unqueried)}`,
    leader,
  });
  const syncedFollowers = readMetric(leader, 'zk_synced_followers');
  if (syncedFollowers === undefined)
    return { ...summarize(running.length, 'are running'), serving: confirmed.length };
  const serving = Math.min(running.length, syncedFollowers + 1);
  return { ...summarize(serving, 'serve'), serving };
}
