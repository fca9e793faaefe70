// Chooses the epoch in which restored data continues. The epoch is the upper half of a zxid.
import type { PeerStates } from '../../../startup/decision/peer-state.ts';
import type { DataDirs } from '../../../volume/volume.ts';
import { loadState } from '../../../zookeeper/data/state.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { epochGap } from '../../../zookeeper/ensemble-id.ts';
import type { Backup } from '../archive/read.ts';
import { rejection } from '../problems.ts';
import { readEpochs } from './existing-data.ts';
import { peerEpochs } from './peers.ts';
import { epochExhausted } from './problems.ts';

/**
 * The epoch of a restore is normally the number of seconds since this time. An ensemble adds one to its epoch per
 * election, so the clock stays ahead of any ensemble that averages less than one election a second.
 */
const clockOriginMs = Date.UTC(2020, 0, 1);
/**
 * An epoch is the upper half of a signed 64-bit zxid, so it must stay below 2^31. Every later election adds one to the
 * epoch, so a restore leaves room for 2^24 elections.
 */
const maxEpoch = 2 ** 31 - 2 ** 24;

/** Chooses an epoch above every epoch in the backup, on this volume and on the reachable peers. */
export function chooseEpochAbove({ data, epochs }: Backup, dirs: DataDirs, peers: PeerStates): number {
  const known = [epochOf(loadState(data).last.zxid), ...epochs, ...readEpochs(dirs), ...peerEpochs(peers)];
  return chooseRestoreEpoch(known, Date.now());
}

/**
 * Chooses an unused epoch for the restored data. If the replaced ensemble or another restore had used the same epoch,
 * different transactions would share zxids, and ZooKeeper would mix the two histories when an old volume returns.
 * @throws {OperationalError} if the result would be too high
 */
export function chooseRestoreEpoch(known: readonly number[], nowMs: number): number {
  const highest = Math.max(0, ...known);
  const clockEpoch = Math.floor((nowMs - clockOriginMs) / 1000);
  // This is `clockEpoch` modulo `epochGap`, computed with a mask so that a clock before 2020 cannot make it negative.
  const timeOffset = clockEpoch & (epochGap - 1);
  // The clock normally gives an epoch above all known epochs. Otherwise, skip `epochGap` (65,536) epochs beyond the
  // highest, because unreachable servers may have used the next few. `timeOffset` makes two restores of one backup differ.
  const epoch = clockEpoch > highest ? clockEpoch : highest + epochGap + timeOffset;
  if (epoch > maxEpoch) throw rejection(epochExhausted(highest, nowMs));
  return epoch;
}
