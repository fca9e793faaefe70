// The epoch of restored data. If the replaced ensemble or another restore had used it, different transactions would
// have the same zxids, and ZooKeeper would mix the histories when an old volume returns.
import { epochGap } from '../../ensemble/lineage.ts';
import { OperationalError, status } from '../../problem.ts';
import { epochExhausted } from './problems.ts';

/** Counted in seconds from here, the clock stays ahead of any ensemble that averages less than one election a second. */
const clockOriginMs = Date.UTC(2020, 0, 1);
/** A zxid is a signed 64-bit number. The rest of the range is left for elections. */
const maxEpoch = 2 ** 31 - 2 ** 24;

/**
 * @param known the epochs of the backup, the volume and the reachable peers
 * @throws {OperationalError} 78 if the result would be too high
 */
export function restoreEpoch(known: readonly number[], nowMs: number): number {
  const highest = Math.max(0, ...known);
  const clock = Math.floor((nowMs - clockOriginMs) / 1000);
  // A clock that is behind still separates two restores of the same backup.
  const epoch = clock > highest ? clock : highest + epochGap + (clock & (epochGap - 1));
  if (epoch > maxEpoch) throw new OperationalError(status.configuration, epochExhausted(highest, nowMs));
  return epoch;
}
