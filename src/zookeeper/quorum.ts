// Decides which servers form a quorum, as ZooKeeper does. By default, a quorum is a majority of the voters. With `group.N`
// and `weight.N` lines (a hierarchical quorum), it is more than half of the weight in more than half of the groups.
import type { ConfiguredMembers } from './member.ts';
import { type MemberList, toMemberList } from './member-list.ts';
import type { Role } from './server-line.ts';

/** The parts of a member list that determine its quorums. Addresses and the order of the lines are irrelevant. */
export interface QuorumConfig {
  /** Server IDs in ascending order. */
  readonly voters: readonly number[];
  readonly observers: readonly number[];
  /** The `group.N=` and `weight.N=` configuration lines, sorted. No lines means that a quorum is a simple majority. */
  readonly quorumLines: readonly string[];
}

export interface Voter {
  /** The group in a hierarchical quorum. With a simple majority, all voters are in the same group. */
  readonly group: number;
  /** Always positive. */
  readonly weight: number;
}

/** @param myId the only voter if the list is empty, which means that the server is standalone */
export function toQuorumConfig({ servers, quorumLines }: MemberList, myId: number): QuorumConfig {
  if (servers.size === 0) return { voters: [myId], observers: [], quorumLines: [] };
  return buildQuorumConfig([...servers.values()], quorumLines);
}

export function configuredQuorum(configured: ConfiguredMembers): QuorumConfig {
  return buildQuorumConfig(configured.members, toMemberList(configured).quorumLines);
}

function buildQuorumConfig(
  members: readonly { readonly id: number; readonly role: Role }[],
  quorumLines: readonly string[],
): QuorumConfig {
  const idsWith = (role: Role) =>
    ascending(members.filter((member) => member.role === role).map(({ id }) => id));
  return {
    voters: idsWith('participant'),
    observers: idsWith('observer'),
    quorumLines: quorumLines.toSorted(),
  };
}

/** True if both lists have the same voters and, unless there is only one, the same groups and weights. */
export function isSameQuorum(a: QuorumConfig, b: QuorumConfig): boolean {
  if (distance(a.voters, b.voters) > 0) return false;
  // A sole voter is in every quorum, whatever its group and weight. A second voter counts even with weight 0.
  if (a.voters.length === 1) return true;
  if (isSimpleMajority(a) || isSimpleMajority(b)) return isSimpleMajority(a) && isSimpleMajority(b);
  return describeGroups(a) === describeGroups(b);
}

function isSimpleMajority({ quorumLines }: QuorumConfig): boolean {
  return quorumLines.length === 0;
}

/**
 * Describes the groups and weights regardless of how they are written. When ZooKeeper stores or reports a list, it adds the
 * default weights and reorders each group's IDs. A generated zoo.cfg renumbers the groups.
 */
function describeGroups(config: QuorumConfig): string {
  const groups = [...groupsOf(weightedVoters(config)).values()];
  const descriptions = groups.map((group) => {
    const weights = group.map(({ id, weight }) => `${id}=${weight}`);
    return weights.toSorted().join(',');
  });
  return descriptions.toSorted().join(';');
}

/** True if both lists have the same quorums and the same observers. */
export function isSameList(a: QuorumConfig, b: QuorumConfig): boolean {
  return isSameQuorum(a, b) && distance(a.observers, b.observers) === 0;
}

/** Counts the IDs that must be added or removed to turn `a` into `b`. From [1, 2, 3] to [1, 2, 4], the distance is 2. */
export function distance(a: readonly number[], b: readonly number[]): number {
  return without(a, b).length + without(b, a).length;
}

export function without(ids: readonly number[], excluded: readonly number[]): readonly number[] {
  return ids.filter((id) => !excluded.includes(id));
}

/** Returns the smallest number that is more than half of `count`. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** True if `ids` include more than half of the voters. */
export function isMajority(voters: readonly number[], ids: readonly number[]): boolean {
  return voters.filter((id) => ids.includes(id)).length >= majorityOf(voters.length);
}

/** True if the servers with these IDs can serve without any other server. */
export function hasQuorum(config: QuorumConfig, ids: readonly number[]): boolean {
  if (isSimpleMajority(config)) return isMajority(config.voters, ids);
  const voters = weightedVoters(config);
  const present = voters.filter(({ id }) => ids.includes(id));
  return failuresUntilQuorumLoss(voters, present) > 0;
}

/** Returns the smallest number of followers with which this leader can have a quorum. */
export function minFollowers(config: QuorumConfig, leaderId: number): number {
  const followersPerGroup = [...groupsOf(weightedVoters(config)).values()].map((group) => {
    const half = sum(group.map(({ weight }) => weight)) / 2;
    const weights = ascending(group.filter(({ id }) => id !== leaderId).map(({ weight }) => weight));
    // The heaviest followers join first, until the absent followers have less than half of the weight.
    let joined = 0;
    for (; sum(weights) >= half; joined += 1) weights.pop();
    return joined;
  });
  return sum(ascending(followersPerGroup).slice(0, majorityOf(followersPerGroup.length)));
}

function weightedVoters({ voters, quorumLines }: QuorumConfig): readonly (Voter & { readonly id: number })[] {
  // The lines are `group.GROUP=ID:ID:...` and `weight.ID=WEIGHT`.
  const parseEntries = (prefix: 'group' | 'weight') =>
    quorumLines.flatMap((line) => {
      const [, key, value = ''] = new RegExp(`^${prefix}\\.(\\d+)=(.*)$`).exec(line) ?? [];
      return key === undefined ? [] : [[Number(key), value.split(':').map(Number)] as const];
    });
  const groups = parseEntries('group').map(([, ids]) => ids);
  const weights = new Map(parseEntries('weight').map(([id, [weight = 1]]) => [id, weight]));
  return (groups.length > 0 ? groups : [voters])
    .flatMap((ids, group) => ids.map((id) => ({ id, group, weight: weights.get(id) ?? 1 })))
    .filter(({ weight }) => weight > 0);
}

export function groupsOf<V extends Voter>(voters: readonly V[]): ReadonlyMap<number, readonly V[]> {
  return Map.groupBy(voters, ({ group }) => group);
}

/** Returns the smallest number of serving voters whose failure breaks the quorum, or 0 if there is no quorum now. */
export function failuresUntilQuorumLoss<V extends Voter>(
  voters: readonly V[],
  serving: readonly V[],
): number {
  const groups = [...groupsOf(voters).values()];
  // A group is intact while its serving voters have more than half of its weight. A quorum needs a majority of intact groups.
  const failuresPerIntactGroup = groups
    .map((group) => failuresUntilGroupLost(group, serving))
    .filter((count) => count > 0);
  const spareGroups = failuresPerIntactGroup.length - majorityOf(groups.length);
  if (spareGroups < 0) return 0;
  // The quorum breaks when the spare groups and one more are lost. In the worst case, the weakest groups are lost first.
  return sum(ascending(failuresPerIntactGroup).slice(0, spareGroups + 1));
}

/** Assumes the worst case, in which the heaviest voters fail first. */
function failuresUntilGroupLost<V extends Voter>(group: readonly V[], serving: readonly V[]): number {
  const weights = ascending(group.filter((voter) => serving.includes(voter)).map(({ weight }) => weight));
  const half = sum(group.map(({ weight }) => weight)) / 2;
  let failures = 0;
  while (sum(weights) > half) {
    weights.pop();
    failures += 1;
  }
  return failures;
}

export function ascending(numbers: readonly number[]): number[] {
  return numbers.toSorted((a, b) => a - b);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
