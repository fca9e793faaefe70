// Compares a replay, the transactions that ZooKeeper would load, with the zxids that the server is known to have logged. The
// guard record (guard-record.ts) and the volume history (history.ts) supply those zxids.
import { statSync } from 'node:fs';
import type { Problem } from '../../base/problem.ts';
import { compareZxids, counterOf, epochOf, maxZxid, zxidText } from '../../zookeeper/data/zxid.ts';
import type { History } from '../history.ts';
import { findLastLoggedZxid } from '../lost-logs.ts';
import type { VolumeReplay } from '../replay.ts';
import type { Volume } from '../volume.ts';
import type { DiagnosedServer } from './diagnosed-server.ts';
import { formatTransactions } from './lost-transactions.ts';
import { lostWritesFixes } from './redundancy.ts';

/**
 * Missing transactions are an error if there are no other voters, or if they leave a gap in the middle, which no leader fills.
 * Otherwise they are a warning, because the peers probably have them. An error would also stop every member of an ensemble whose
 * volumes were copied while it was running.
 * @param logAtLastStartup the zxid in the name of the log that was the newest at the last startup, or 0
 */
export function checkLoggedTransactions(
  replay: VolumeReplay,
  { volume, state: { history, content }, dataLogDir, redundancy }: DiagnosedServer,
  logAtLastStartup: bigint,
): Problem | undefined {
  // The startup decision handles a volume that has lost all of its data.
  if (!history || content !== 'data') return undefined;
  const ranges = listMissingRanges(replay, history, volume, logAtLastStartup);
  const gap = ranges.findLast((range) => isCertainGap(range, replay));
  const range = gap ?? ranges.at(-1);
  if (!range) return undefined;
  const { reached, missing } = range;
  // The counter restarts in each epoch, so only the transactions in the epoch of `missing` can be counted.
  const presentInEpoch = epochOf(missing) === epochOf(reached) ? counterOf(reached) : 0;
  const count = counterOf(missing) - presentInEpoch;
  const subject = `${dataLogDir}/version-2`;
  const message = `${subject} lacks at least ${formatTransactions(count)} after zxid ${zxidText(reached)}: this server had logged up to zxid ${zxidText(missing)}`;
  if (redundancy === 'none' || gap)
    return {
      id: 'transactions-missing',
      severity: 'error',
      subject,
      message: `${message}, and ZooKeeper would silently start without them`,
      fix: `put the intact logs back, or ${lostWritesFixes[redundancy]}`,
    };
  const fix = `check the storage; if the other members are serving, ${lostWritesFixes.quorum}`;
  return { id: 'transactions-may-be-lost', severity: 'warning', subject, message, fix };
}

interface MissingRange {
  /** The last transaction that is present before the range. */
  readonly reached: bigint;
  /** The last transaction of the range that the server is known to have logged. */
  readonly missing: bigint;
}

/** Returns the oldest range first. */
export function listMissingRanges(
  replay: VolumeReplay,
  history: History,
  volume: Volume,
  logAtLastStartup: bigint,
): readonly MissingRange[] {
  return [
    ...listFromLastStartup(history, replay, logAtLastStartup),
    findLastLoggedZxid(history, volume) ?? 0n,
  ]
    .toSorted(compareZxids)
    .map((missing) => ({ reached: reachedBefore(missing, replay), missing }))
    .filter(({ reached, missing }) => reached < missing);
}

/** Lists transactions that the logs had at the last startup, and that no leader has truncated since. */
function listFromLastStartup(
  { started: { before, members, time } }: History,
  { snapshot, last }: VolumeReplay,
  logAtLastStartup: bigint,
): readonly bigint[] {
  // A log is named after its first transaction.
  const zxids = [logAtLastStartup, before.loggedZxid ?? 0n];
  if (members.servers.size <= 1) return zxids;
  // A leader may have truncated a member's log since. After a truncation, the member takes a snapshot before it logs again.
  // A truncation is therefore ruled out if the member has logged later transactions without taking a snapshot.
  const hasNewSnapshot = snapshot !== undefined && statSync(snapshot.path).mtimeMs > Date.parse(time);
  return hasNewSnapshot ? [] : zxids.filter((zxid) => zxid < last.zxid);
}

/**
 * True if transactions follow the range, and the range was lost rather than truncated by a leader.
 *
 * A truncation can resemble a gap, because a member that loses its leader right afterward skips the usual snapshot.
 */
function isCertainGap({ reached, missing }: MissingRange, { logs, damage, last }: VolumeReplay): boolean {
  if (missing > last.zxid) return false;
  // A truncated log ends at `reached`, without ZooKeeper's usual padding.
  const mayBeTruncated = logs.some(
    ({ path, runs, validBytes }) => runs.at(-1)?.last.zxid === reached && statSync(path).size === validBytes,
  );
  // A mismatch in the digest, ZooKeeper's checksum of all znodes, proves a loss even then.
  return !mayBeTruncated || damage.some(({ kind }) => kind === 'digest-mismatch');
}

/**
 * Returns the highest zxid in the snapshot, or in a run of consecutive logged transactions that starts at or before `zxid`. A
 * result below `zxid` means that this transaction is missing. The snapshot can reach beyond its name (`onlyInSnapshot`).
 */
function reachedBefore(zxid: bigint, { snapshot, logs, onlyInSnapshot }: VolumeReplay): bigint {
  const runs = logs.flatMap((log) => log.runs).filter(({ first }) => first.zxid <= zxid);
  return maxZxid(onlyInSnapshot?.last ?? snapshot?.zxid ?? 0n, ...runs.map(({ last }) => last.zxid));
}
