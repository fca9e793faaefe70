// Detects a fork in the backups of one ensemble. A copy of the volumes keeps the ensemble ID, and so does a disk that is
// rolled back. The history then has several branches, each with its own writes, and a higher zxid no longer means more data.
//
// A manifest does not name its branch. The only evidence is a pair of backups that contradicts the order of one history, in
// which zxids and write times rise together. The pair is from two branches, but any other backup may be from either.
import { compareZxids, counterOf, epochOf, maxZxid } from '../../../zookeeper/data/zxid.ts';
import { lastZxidOf } from '../archive/description.ts';
import { latestNameFirst, newestFirst, type ReadableBackup } from './entry.ts';
import { lastWriteMs, takenAtMs } from './lineage.ts';

/** Covers a follower's lag and the difference between two members' clocks. */
const maxLagMs = 60_000;

/** A backup's place in the history. Each backup is compared with all others, so its manifest is parsed only once. */
interface Position {
  readonly backup: ReadableBackup;
  readonly zxid: bigint;
  readonly takenMs: number;
  readonly writeMs: number | undefined;
  /** The time of the last write or, if that is unknown, an upper bound. */
  readonly writtenByMs: number;
}

/** Two backups that cannot belong to one history, in the order of their names. */
export type Contradiction = readonly [earlier: ReadableBackup, later: ReadableBackup];

/** Returns the latest backup that contradicts another, with the latest backup that it contradicts. */
export function findContradiction(backups: readonly ReadableBackup[]): Contradiction | undefined {
  const positions = backups.toSorted(latestNameFirst).map(toPosition);
  for (const [index, later] of positions.entries()) {
    const earlier = positions.slice(index + 1).find((other) => provesFork(later, other));
    if (earlier) return [earlier.backup, later.backup];
  }
  return undefined;
}

/** True if the two backups cannot belong to one history. */
export function areForked(a: ReadableBackup, b: ReadableBackup): boolean {
  return provesFork(toPosition(a), toPosition(b));
}

/**
 * Assigns each backup, in the order of their names, to the branch with the highest zxid that it can continue. Once one side
 * overtakes the other, a branch mixes the backups of both, so the result must never select a backup or be shown to an operator.
 * @returns the backups of each branch, newest first
 */
export function guessBranches(backups: readonly ReadableBackup[]): readonly (readonly ReadableBackup[])[] {
  const branches: { zxid: bigint; readonly members: Position[] }[] = [];
  for (const next of backups.toSorted(latestNameFirst).reverse().map(toPosition)) {
    const branch = branches.find(({ members }) => members.every((earlier) => mayContinue(earlier, next)));
    if (branch) {
      branch.members.push(next);
      branch.zxid = maxZxid(branch.zxid, next.zxid);
    } else branches.push({ zxid: next.zxid, members: [next] });
    branches.sort((a, b) => compareZxids(b.zxid, a.zxid));
  }
  return branches.map(({ members }) => members.map(({ backup }) => backup).sort(newestFirst));
}

function toPosition(backup: ReadableBackup): Position {
  const [takenMs, writeMs] = [takenAtMs(backup), lastWriteMs(backup)];
  return { backup, zxid: lastZxidOf(backup.description), takenMs, writeMs, writtenByMs: writeMs || takenMs };
}

function mayContinue(earlier: Position, later: Position): boolean {
  return !isBehind(later, earlier) && !provesFork(earlier, later);
}

/** True if `a` was taken after `b` had reached a higher zxid. */
function isBehind(a: Position, b: Position, marginMs = 0): boolean {
  return a.zxid < b.zxid && a.takenMs > b.writtenByMs + marginMs;
}

function provesFork(a: Position, b: Position): boolean {
  return hasLaterWrite(a, b) || hasLaterWrite(b, a) || servedWithout(a, b) || servedWithout(b, a);
}

/** True if `a` has a later write than `b`, but no higher zxid. */
function hasLaterWrite(a: Position, b: Position): boolean {
  // A write's time comes from the leader's clock, which was ahead if that time is well after the backup's.
  return a.zxid <= b.zxid && a.writeMs !== undefined && Math.min(a.writeMs, a.takenMs) > b.writtenByMs;
}

/** True if the server of `a` was serving without a write of `b`. This reveals an idle branch, which has no later write. */
function servedWithout(a: Position, b: Position): boolean {
  const wasServing = a.backup.description.manifest.sourceState === 'serving';
  // A member that syncs by snapshot before the epoch's first write is at counter 0, with the same data as peers at a lower zxid.
  const endsWithWrite = counterOf(b.zxid) > 0;
  if (!wasServing || !endsWithWrite || !isBehind(a, b)) return false;
  // A member cannot lag by an epoch, because it synchronizes with a new leader before it serves.
  return epochOf(a.zxid) < epochOf(b.zxid) || isBehind(a, b, maxLagMs);
}
