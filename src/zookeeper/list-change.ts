// Decides which changes to an ensemble's voters are safe when the servers restart with a new member list.
//
// A committed write is on a quorum of the old list. If a quorum of the new list can form without any of those servers, it
// elects a leader that lacks the write. For example, when servers 1 to 5 shrink to 1 to 3, servers 1 and 2 are a quorum,
// although only 3, 4 and 5 may have the last write. Every new quorum must therefore share a server with every old quorum.
import { ascending, distance, hasQuorum, isSameQuorum, type QuorumConfig, without } from './quorum.ts';

/** True if the servers can go from `previous` to `next` without an intermediate list. */
export function isSafeChange(previous: QuorumConfig, next: QuorumConfig): boolean {
  if (isSameQuorum(previous, next)) return true;
  // Shrinking to one voter is never safe. That server runs standalone and does not start a new epoch, so its new writes
  // could reuse zxids that the removed servers have for other writes.
  if (next.voters.length === 1) return false;
  const changedVoters = distance(previous.voters, next.voters);
  if (changedVoters <= 1 && quorumsIntersect(previous, next)) return true;
  // Any number of voters can be added, if the previous voters and the empty voters that may vote form a quorum together.
  const isGrowth = changedVoters > 0 && without(previous.voters, next.voters).length === 0;
  return isGrowth && hasQuorum(next, [...previous.voters, ...emptyVotersAllowed(previous, next)]);
}

/**
 * True if every quorum of `a` shares a server with every quorum of `b`. Otherwise, two disjoint groups of servers could
 * accept writes independently.
 * @param voting the voters of `b` that can take part in an election
 */
export function quorumsIntersect(a: QuorumConfig, b: QuorumConfig, voting = b.voters): boolean {
  // Look for a counterexample: a quorum of `a` that leaves enough other servers for a quorum of `b`.
  return subsets(a.voters).every((ids) => !hasQuorum(a, ids) || !hasQuorum(b, without(voting, ids)));
}

/**
 * Returns the IDs of the added voters that may vote although their volumes are empty, lowest first.
 *
 * When an ensemble grows a lot, its old servers are no longer a majority, so some empty servers must vote. But if too
 * many do, they can elect a leader that lacks acknowledged writes. An empty server is therefore allowed only while
 * every quorum of the voting servers still overlaps every quorum of `previous`.
 *
 * For example, servers 1 to 3 grow to 1 to 5, and only servers 1 and 2 have the last write. Server 4 may vote. Server 5
 * may not, because servers 3, 4 and 5 could then elect a leader without that write.
 * @param withData added voters that already have data, possibly outdated, and therefore vote anyway
 * @param lost voters that will not start
 */
export function emptyVotersAllowed(
  previous: QuorumConfig,
  next: QuorumConfig,
  withData: readonly number[] = [],
  lost: readonly number[] = [],
): readonly number[] {
  const votingAnyway = next.voters.filter((id) => previous.voters.includes(id) || withData.includes(id));
  const voting = [...votingAnyway];
  for (const id of without(next.voters, [...votingAnyway, ...lost]))
    if (quorumsIntersect(previous, next, voting.concat(id))) voting.push(id);
  return without(voting, votingAnyway);
}

/**
 * Returns the voter lists that lead from `previous` to `next`, changing one voter per step. Additions come first, so that
 * no intermediate list is smaller than both ends.
 */
export function stepsBetween(previous: QuorumConfig, next: QuorumConfig): readonly (readonly number[])[] {
  const steps: (readonly number[])[] = [];
  let voters = previous.voters;
  for (const id of without(next.voters, previous.voters)) {
    voters = ascending([...voters, id]);
    steps.push(voters);
  }
  for (const id of without(previous.voters, next.voters).toReversed()) {
    voters = without(voters, [id]);
    steps.push(voters);
  }
  return steps;
}

function subsets(ids: readonly number[]): readonly (readonly number[])[] {
  return ids.reduce<readonly (readonly number[])[]>(
    (sets, id) => sets.flatMap((set) => [set, [...set, id]]),
    [[]],
  );
}
