// Evaluates an ensemble from its members' states: whether it is serving, and how many more failures would stop it.
// A quorum is a majority of the voters or, if zoo.cfg defines groups (a hierarchical quorum), a majority of the groups.

import { counterOf } from '../../zookeeper/data/zxid.ts';
import { distinctIds } from '../../zookeeper/ensemble-id.ts';
import { failuresUntilQuorumLoss, groupsOf, majorityOf } from '../../zookeeper/quorum.ts';
import { lastTransaction } from '../../zookeeper/status.ts';
import {
  comparableEpoch,
  formatNames,
  isFollowing,
  isVoter,
  type MemberState,
  modeOf,
  nameOf,
} from './status.ts';
import { estimateWithUnqueried } from './unqueried.ts';

/**
 * - ok: every voter is serving, or is presumed to because it is running on an unknown client port.
 * - degraded: a leader is serving with a quorum, but at least one voter is not serving or cannot be resolved.
 * - down: no quorum is known to be serving, or the servers do not form a single ensemble.
 */
export type EnsembleCondition = 'ok' | 'degraded' | 'down';

export interface EnsembleHealth {
  readonly condition: EnsembleCondition;
  /** The conclusion in one line, which starts with the condition. */
  readonly text: string;
  readonly leader: MemberState | undefined;
  /** The number of configured voters. */
  readonly voters: number;
  /** Counts the leader and the followers that are known to be in sync with it. With --strict, it must equal `voters`. */
  readonly serving: number;
  /** The number of voters that a quorum needs, or the number of groups in a hierarchical quorum. */
  readonly needed: number;
}

interface Finding {
  readonly condition: EnsembleCondition;
  readonly text: string;
  /** Set if `Votes.serving` does not apply: there is a single server, or some voters cannot be queried. */
  readonly serving?: number;
  readonly leader?: MemberState;
}

/** The members, grouped by their part in the quorum. */
interface Votes {
  readonly voters: readonly MemberState[];
  readonly observers: readonly MemberState[];
  readonly leader: MemberState | undefined;
  /** The leader and the followers that are in sync with it. */
  readonly serving: readonly MemberState[];
  /** The number of groups in a hierarchical quorum; undefined for a simple majority. */
  readonly groupCount: number | undefined;
  readonly needed: number;
}

/** @param hasGroups true for a hierarchical quorum */
export function evaluateEnsemble(states: readonly MemberState[], hasGroups: boolean): EnsembleHealth {
  const votes = countVotes(states, hasGroups);
  const { voters, leader, serving, needed } = votes;
  // The first evaluation that applies decides.
  const finding: Finding =
    evaluateSingleServer(states) ??
    findSplitBrain(states, votes) ??
    estimateWithUnqueried(voters, leader) ??
    evaluateWithoutDns(votes) ??
    evaluateQuorum(votes);
  return {
    condition: finding.condition,
    text: `${finding.condition}: ${finding.text}`,
    leader: finding.leader ?? leader,
    voters: voters.length,
    serving: finding.serving ?? serving.length,
    needed,
  };
}

function countVotes(states: readonly MemberState[], hasGroups: boolean): Votes {
  const voters = states.filter(isVoter);
  const leader = findLeader(voters, hasGroups);
  const groupCount = hasGroups ? groupsOf(membersOf(voters)).size : undefined;
  return {
    voters,
    observers: states.filter((state) => !isVoter(state)),
    leader,
    serving: leader ? voters.filter((state) => servesWith(leader, state)) : [],
    groupCount,
    needed: majorityOf(groupCount ?? voters.length),
  };
}

/** Finds the leader of the newest epoch. A leader is deposed if any voter has seen a newer epoch. */
function findLeader(voters: readonly MemberState[], hasGroups: boolean): MemberState | undefined {
  const newestEpoch = Math.max(...voters.map(comparableEpoch));
  return voters.find(
    (state) =>
      modeOf(state) === 'leader' &&
      comparableEpoch(state) === newestEpoch &&
      // A leader is `not-synced` unless a simple majority is in sync with it. Ignore that result for a hierarchical
      // quorum, which may need fewer servers.
      (hasGroups || state.synced.reason !== 'not-synced'),
  );
}

/** True if the server is the leader, or is a follower that is in sync with that leader. */
function servesWith(leader: MemberState, state: MemberState): boolean {
  if (state === leader) return true;
  if (!isFollowing(state)) return false;
  // Until the first transaction of a new epoch, a follower still reports a zxid from the previous epoch.
  const leaderZxid = lastTransaction(leader.ready.serverStatus);
  const hasNoTransactionsYet = leaderZxid !== undefined && counterOf(leaderZxid) === 0;
  return comparableEpoch(state) === comparableEpoch(leader) || hasNoTransactionsYet;
}

/** A single server needs no quorum. Returns undefined for several servers. */
function evaluateSingleServer([server, ...others]: readonly MemberState[]): Finding | undefined {
  if (!server || others.length > 0) return undefined;
  if (!acceptsWrites(server)) return down(`${server.ready.address} ${server.ready.explanation}`);
  return { condition: 'ok', text: `${nameOf(server)} serves, ${modeOf(server)}`, serving: 1 };
}

/** Detects servers that do not form one ensemble. Their votes cannot be added up. */
function findSplitBrain(states: readonly MemberState[], { voters, leader }: Votes): Finding | undefined {
  const standalone = states.filter((state) => modeOf(state) === 'standalone');
  if (standalone.length > 0) {
    const predicate = standalone.length === 1 ? 'is standalone and shares' : 'are standalone and share';
    return down(`${formatNames(standalone)} ${predicate} no data with the other servers`);
  }
  // The toolkit gives each ensemble a unique ID, so different IDs mean that the servers hold unrelated data.
  const ensembleIds = distinctIds(states.map(({ identity }) => identity));
  if (ensembleIds.length > 1)
    return down(`ensemble ID mismatch: these servers belong to ${ensembleIds.join(' and ')}`);
  // A leader of an older epoch is merely deposed.
  const leaders = voters.filter(
    (state) => modeOf(state) === 'leader' && comparableEpoch(state) === comparableEpoch(leader),
  );
  if (leaders.length > 1) return down(`${formatNames(leaders)} are leaders at the same time: split brain`);
  return undefined;
}

/**
 * Applies if the quorum depends on voters for which DNS gave no answer. Established connections need no DNS, and a member
 * serves only as part of a quorum, so one serving voter shows that the ensemble is up.
 */
function evaluateWithoutDns({ voters, leader, serving }: Votes): Finding | undefined {
  const unresolved = voters.filter(({ ready }) => ready.isUnresolved);
  const isQuorum = (states: readonly MemberState[]) =>
    failuresUntilQuorumLoss(membersOf(voters), membersOf(states)) > 0;
  if (unresolved.length === 0 || isQuorum(serving)) return undefined;
  const advice = `the DNS lookup failed for ${formatNames(unresolved)}: check DNS before you restart anything`;
  const confirmed = leader ? serving : voters.filter(isFollowing);
  if (confirmed.length === 0 || !isQuorum([...confirmed, ...unresolved]))
    return down(`no quorum is confirmed; ${advice}`);
  const text = `a quorum serves, according to ${formatNames(confirmed)}; ${advice}`;
  return { condition: 'degraded', text, serving: confirmed.length };
}

function evaluateQuorum(votes: Votes): Finding {
  const { voters, observers, leader, serving, groupCount, needed } = votes;
  const total = groupCount === undefined ? voters.length : `${groupCount} groups`;
  const requirement = `a quorum needs ${needed} of ${total}`;
  const details = formatDetails(votes);
  if (!leader) {
    const followers = voters.filter(isFollowing);
    const finding =
      followers.length > 0 ? `the leader of ${formatNames(followers)} is not confirmed` : 'no leader';
    return down(`${finding}, ${requirement}${details}`);
  }
  const count = formatServingCount(serving.length, voters.length, observers.length > 0 ? ' voters' : '');
  const failuresLeft = failuresUntilQuorumLoss(membersOf(voters), membersOf(serving));
  if (failuresLeft === 0) return down(`${count}, ${requirement}${details}`);
  if (serving.length === voters.length)
    return { condition: 'ok', text: `${count}, ${nameOf(leader)} leads${details}` };
  const failures = failuresLeft === 1 ? 'one more failure stops' : `${failuresLeft} more failures stop`;
  return { condition: 'degraded', text: `${count}: ${failures} writes${details}` };
}

/** Names the voters that may be running but do not count, and reports failed observers. Each item starts with a semicolon. */
function formatDetails({ voters, observers, leader }: Votes): string {
  const details = voters.flatMap((state) => explainExcludedVoter(state, leader));
  const servingObservers = observers.filter(acceptsWrites).length;
  if (servingObservers < observers.length)
    details.push(formatServingCount(servingObservers, observers.length, ' observers'));
  return details.map((detail) => `; ${detail}`).join('');
}

/** Explains why a voter that may be running does not count toward the quorum. */
function explainExcludedVoter(state: MemberState, leader: MemberState | undefined): readonly string[] {
  if (state.ready.isUnresolved) return [`the DNS lookup failed for ${nameOf(state)}`];
  if (state === leader) return [];
  const mode = modeOf(state);
  const name = nameOf(state);
  if (mode === 'leader' && leader) return [`${name} leads too, in the older epoch ${comparableEpoch(state)}`];
  const isBehind = leader !== undefined && mode === 'follower' && !servesWith(leader, state);
  return isBehind || state.synced.reason === 'not-synced' ? [`${name} is not in sync`] : [];
}

function down(text: string): Finding {
  return { condition: 'down', text };
}

function membersOf(states: readonly MemberState[]) {
  return states.map(({ member }) => member);
}

function acceptsWrites(state: MemberState): boolean {
  return modeOf(state) !== undefined && modeOf(state) !== 'read-only';
}

function formatServingCount(count: number, total: number, noun: string): string {
  return `${count} of ${total}${noun} ${count === 1 ? 'serves' : 'serve'}`;
}
