// Plans the next step from the current members of an ensemble toward the desired members, which the StatefulSet's replicas or
// ZK_SERVERS call for. A step is at most one reconfiguration, which reconcile.ts carries out. A desired member is "missing"
// if the committed list lacks it, or lists it with a different role.

import { pauseSync } from '../../base/gitops.ts';
import type { MemberIdAndRole } from '../../volume/membership/format.ts';
import type { Member } from '../../zookeeper/member.ts';
import type { Servers } from '../../zookeeper/member-list.ts';
import { isMajority } from '../../zookeeper/quorum.ts';

/** When this server may add missing members: always, only while it is missing itself, or never. */
export type AddPolicy = 'all' | 'only-while-joining' | 'none';

interface Membership {
  /** The current members. */
  readonly committed: Servers;
  readonly desired: readonly MemberIdAndRole[];
  readonly myId: number;
  readonly addPolicy: AddPolicy;
}

export interface ReconcileInput extends Membership {
  /** The missing members that are serving in this server's epoch, and therefore have the data. */
  readonly readyIds: ReadonlySet<number>;
  /** Whether there is still time to wait for missing members that are not ready. */
  readonly mayDelay: boolean;
  /** The servers that earlier steps removed. A step may remove an observer so that it can return as a voter. */
  readonly removedIds?: readonly number[];
}

export interface Change {
  readonly kind: 'change';
  /** The members to add. */
  readonly join: readonly MemberIdAndRole[];
  /** The IDs to remove. */
  readonly leave: readonly number[];
}

export type Step = Change | { readonly kind: 'wait'; readonly why: string } | { readonly kind: 'done' };

export function planStep(input: ReconcileInput): Step {
  const { committed, desired, myId, readyIds, mayDelay, removedIds = [] } = input;
  const isDesired = (id: number) => desired.some((member) => member.id === id);
  const missing = membersToAdd(input);
  const leave = [...committed.keys()].filter((id) => !isDesired(id));
  if (missing.length === 0 && leave.length === 0) return { kind: 'done' };

  // Add only the servers that are ready. A voter that is down can enlarge the quorum without adding a vote, and so stop
  // the ensemble.
  const join = missing.filter(({ id }) => readyIds.has(id));
  const notReadyIds = missing.map(({ id }) => id).filter((id) => !readyIds.has(id));
  const change: Change = { kind: 'change', join, leave };

  // Without a voter, the ensemble could never elect a leader or change its members again.
  const voterCount = countVotersAfter(change, committed);
  if (voterCount === 0) return { kind: 'wait', why: 'no voter would be left' };

  // Avoid an even number of voters while more servers are starting. For example, one server is scaled to three, and only
  // server 2 is ready. With two voters, the failure of either would stop the ensemble, so wait and add both together.
  const stopsAtEvenSize = join.length > 0 && notReadyIds.length > 0 && voterCount % 2 === 0;
  if (stopsAtEvenSize && mayDelay) return delayAdditions(change, committed, notReadyIds);
  if (join.length > 0 || leave.length > 0) return limitPromotions(change, committed);

  // `limitPromotions` may have removed an observer in order to promote it. Wait until it can be added back as a voter.
  const rejoiningId = notReadyIds.find((id) => removedIds.includes(id));
  if (rejoiningId !== undefined)
    return { kind: 'wait', why: `server ${rejoiningId} is syncing as a follower` };

  // No missing member is ready. Each runs its own `zk-member join` when it starts, so this server waits only for itself.
  const mustStillJoin = isDesired(myId) && !committed.has(myId);
  return mustStillJoin ? { kind: 'wait', why: 'this server is not serving' } : { kind: 'done' };
}

/**
 * Limits how many observers one step promotes to voters. ZooKeeper accepts a change only if a majority of the new voters
 * already follow the leader, and an observer does not count. The promoted observers must therefore be a minority.
 */
function limitPromotions(change: Change, committed: Servers): Change {
  const promoted = change.join.filter(({ id }) => committed.get(id)?.role === 'observer');
  const otherVoterCount = countVotersAfter(change, committed) - promoted.length;
  // A minority means fewer than the other voters.
  const maxPromotions = otherVoterCount - 1;
  if (promoted.length <= maxPromotions) return change;
  // No promotion is possible, so remove the observers. They then sync as followers, and a later step adds them as voters.
  if (maxPromotions < 1) return { kind: 'change', join: [], leave: promoted.map(({ id }) => id) };
  const postponed = promoted.slice(maxPromotions);
  return { ...change, join: change.join.filter((member) => !postponed.includes(member)) };
}

/** The removals of a change need not wait for its additions, as long as a voter remains. */
function delayAdditions(change: Change, committed: Servers, notReadyIds: readonly number[]): Step {
  const removals = { ...change, join: [] };
  if (removals.leave.length > 0 && countVotersAfter(removals, committed) > 0) return removals;
  return { kind: 'wait', why: `servers ${notReadyIds.join(', ')} are still starting` };
}

function countVotersAfter({ join, leave }: Change, committed: Servers): number {
  const roles = new Map([...committed].map(([id, { role }]) => [id, role]));
  for (const id of leave) roles.delete(id);
  for (const { id, role } of join) roles.set(id, role);
  return [...roles.values()].filter((role) => role === 'participant').length;
}

/** Returns the missing members that this server may add once they are ready. */
export function membersToAdd({
  committed,
  desired,
  myId,
  addPolicy,
}: Membership): readonly MemberIdAndRole[] {
  const missing = findMissingMembers(committed, desired);
  const isJoining = missing.some(({ id }) => id === myId);
  const mayAdd = addPolicy === 'all' || (addPolicy === 'only-while-joining' && isJoining);
  return mayAdd ? missing : [];
}

export function findMissingMembers(
  committed: Servers,
  desired: readonly MemberIdAndRole[],
): readonly MemberIdAndRole[] {
  return desired.filter(({ id, role }) => committed.get(id)?.role !== role);
}

/**
 * Returns advice if the desired servers are too few for a quorum of the current voters. After a scale-down from 5 to 2
 * that stopped servers 3 to 5 without removing them, servers 1 and 2 can neither serve nor remove the other three.
 */
export function explainMissingQuorum(
  current: readonly Pick<Member, 'id' | 'role'>[],
  desired: readonly MemberIdAndRole[],
  isPod: boolean,
): string | undefined {
  const voterIds = current.filter(({ role }) => role === 'participant').map(({ id }) => id);
  const desiredIds = desired.map(({ id }) => id);
  if (voterIds.length === 0 || isMajority(voterIds, desiredIds)) return undefined;
  const fix = isPod
    ? `${pauseSync}, scale up to the previous size, and scale down when all are serving`
    : 'start the removed servers again, and run zk-member leave on each before you stop it';
  return `a majority of the members ${voterIds.join(', ')} must be running before the membership can change: ${fix}`;
}
