// Decides from the servers' states whether their copies of the data (replicas) differ. Replicas can differ although
// every server is in sync, for example after some of the volumes were rolled back to disk snapshots.
//
// There are two signs. Each can also appear in a healthy ensemble, so it counts only if a later reading confirms it.
//
// - Two servers have different numbers of znodes at the same zxid. This is normal for a moment, because a server changes
//   its znodes before it advances its zxid.
// - A server counts digest mismatches. Since ZooKeeper 3.6, each transaction carries a checksum of the leader's data,
//   which every server compares with its own. The counter also includes mismatches that have since been repaired.

import { counterOf, zxidText } from '../../zookeeper/data/zxid.ts';
import { lastTransaction } from '../../zookeeper/status.ts';
import { type MemberState, nameOf, readMetric } from './status.ts';

/** One reading of a serving server's data. */
export interface Replica {
  readonly name: string;
  readonly zxid: bigint;
  readonly znodes: number;
  /** 0 if the server does not report the metric. */
  readonly digestMismatches: number;
}

/** Omits the members that are not serving. */
export function readReplicas(states: readonly MemberState[]): readonly Replica[] {
  return states.flatMap((state) => {
    const zxid = lastTransaction(state.ready.serverStatus);
    const znodes = state.counters?.znodes;
    if (zxid === undefined || znodes === undefined) return [];
    // With its Prometheus provider, ZooKeeper 3.10 appends `_total` to the name.
    const digestMismatches =
      readMetric(state, 'zk_digest_mismatches_count') ??
      readMetric(state, 'zk_digest_mismatches_count_total');
    return { name: nameOf(state), zxid, znodes, digestMismatches: digestMismatches ?? 0 };
  });
}

/** True if one reading shows either sign, so that further readings are needed. */
export function mayDiffer(replicas: readonly Replica[]): boolean {
  if (replicas.length < 2) return false;
  if (replicas.some(({ digestMismatches }) => digestMismatches > 0)) return true;
  // Until the first transaction of an epoch, the leader and its followers report different zxids for the same data.
  const isNewEpoch = replicas.some(({ zxid }) => counterOf(zxid) === 0);
  return isNewEpoch ? haveDifferentCounts(replicas) : findDifferentCountsAtSameZxid(replicas) !== undefined;
}

/**
 * Describes the confirmed differences in one line, or returns undefined if there are none.
 * @param beforeWrite a reading from before the latest transaction
 * @param afterWrite a reading from after that transaction
 * @param latest a reading shortly after `afterWrite`
 */
export function describeDifferences(
  beforeWrite: readonly Replica[],
  afterWrite: readonly Replica[],
  latest: readonly Replica[],
): string | undefined {
  const idle = latest.filter((replica) => isUnchanged(findSameServer(afterWrite, replica), replica));
  const differentCounts = findDifferentCountsAtSameZxid(idle);
  const mismatching = latest.filter((replica) =>
    stillMismatches(findSameServer(beforeWrite, replica), replica),
  );
  const findings = [
    ...(differentCounts ? [formatCounts(differentCounts)] : []),
    ...mismatching.map(({ name }) => `${name} reports digest mismatches with the leader`),
  ];
  if (findings.length === 0) return undefined;
  return `replicas-differ: ${findings.join('; ')}; back up every server, then see docs/troubleshooting.md#digest-mismatch`;
}

function findDifferentCountsAtSameZxid(replicas: readonly Replica[]): readonly Replica[] | undefined {
  return [...Map.groupBy(replicas, ({ zxid }) => zxid).values()].find(haveDifferentCounts);
}

function haveDifferentCounts(replicas: readonly Replica[]): boolean {
  return new Set(replicas.map(({ znodes }) => znodes)).size > 1;
}

function findSameServer(reading: readonly Replica[], { name }: Replica): Replica | undefined {
  return reading.find((replica) => replica.name === name);
}

/** True if the server was not in the middle of a transaction, so that its count belongs to its zxid. */
function isUnchanged(before: Replica | undefined, after: Replica): boolean {
  return before?.zxid === after.zxid && before.znodes === after.znodes;
}

/**
 * A server with different data counts a mismatch for every transaction. So if it has applied a transaction without
 * counting one, its earlier mismatches have been repaired.
 */
function stillMismatches(before: Replica | undefined, after: Replica): boolean {
  if (before === undefined || after.digestMismatches === 0) return false;
  const hasMatchedSince = after.zxid > before.zxid && after.digestMismatches === before.digestMismatches;
  return !hasMatchedSince;
}

function formatCounts(replicas: readonly Replica[]): string {
  const counts = replicas.map(({ name, znodes }) => `${name} has ${znodes}`).join(', ');
  return `the number of znodes differs at zxid ${zxidText(replicas[0]?.zxid ?? 0n)} (${counts})`;
}
