// Compares a replay, the transactions that ZooKeeper would load, with the zxids that the server is known to have logged. The
// guard record (guard-record.ts) and the volume history (history.ts) supply those zxids.
import { statSync } from 'node:fs';
import type { Log } from '../../../zookeeper/data/files.ts';
import { compareZxids, counterOf, epochOf, maxZxid, zxidText } from '../../../zookeeper/data/zxid.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { History } from '../../records/history.ts';
import { parseHistory } from '../../records/history-json.ts';
import { findLastLoggedZxid, liveCopyHint } from '../../records/recorded-logs.ts';
import type { VolumeReplay } from '../../replay.ts';
import type { Volume } from '../../volume.ts';
import { compareMembersFix, lostWritesFixes, verifyPeersFirst } from '../redundancy.ts';
import { introduceAlternatives } from '../replaced-data.ts';
import type { DiagnosedServer } from './diagnosed-server.ts';
import { formatTransactions } from './zxid-gaps.ts';

/**
 * Missing transactions are an error in two cases:
 * - This server is the only voter, so there is no other copy.
 * - Later transactions follow the missing ones. No leader fills such a gap.
 *
 * Otherwise they are a warning, because the peers probably have them. A warning also lets an ensemble start from volumes that
 * were copied while it was running.
 * @param zxidExpectedInLogs the first transaction of the log that was the newest at the last startup; 0 if there is none
 */
export function checkLoggedTransactions(
  replay: VolumeReplay,
  { volume, state: { history, content }, dataLogDir, redundancy, adoption }: DiagnosedServer,
  zxidExpectedInLogs: bigint,
): VolumeProblem | undefined {
  // The startup decision handles a volume that has lost all of its data.
  if (!history || content !== 'data') return undefined;
  const ranges = listMissingRanges(replay, history, volume, zxidExpectedInLogs);
  const gap = ranges.findLast((range) => isGap(range, replay));
  const range = gap ?? ranges.at(-1);
  if (!range) return undefined;
  const { reached, lastLogged } = range;
  // The counter restarts in each epoch, so only the transactions in the epoch of `lastLogged` can be counted.
  const presentInEpoch = epochOf(lastLogged) === epochOf(reached) ? counterOf(reached) : 0;
  const count = counterOf(lastLogged) - presentInEpoch;
  const subject = `${dataLogDir}/version-2`;
  const message = `${subject} lacks at least ${formatTransactions(count)} after zxid ${zxidText(reached)}: this server had logged up to zxid ${zxidText(lastLogged)}`;
  const isOnlyVoter = redundancy === 'none';
  const isOnlySign = !isOnlyVoter && ranges.every((missing) => mayBeTruncation(missing, replay));
  if (isOnlyVoter || gap)
    return {
      id: 'transactions-missing',
      severity: 'error',
      subject,
      message: `${message}, and ZooKeeper would silently start without them${gap ? '' : `; ${liveCopyHint}`}`,
      fix: `${isOnlySign ? verifyPeersFirst : `put the intact logs back${introduceAlternatives(adoption)}`}${lostWritesFixes[redundancy]}`,
      isOnlySign,
    };
  const fix = isOnlySign
    ? compareMembersFix
    : `check the storage; if the other members are serving, ${lostWritesFixes.quorum}`;
  return { id: 'transactions-may-be-lost', severity: 'warning', subject, message, fix, isOnlySign };
}

/** Returns the first missing range that a leader's truncation cannot explain. */
export function findProvenLoss(
  replay: VolumeReplay,
  volume: Volume,
  isOnlyVoter: boolean,
): MissingRange | undefined {
  const history = parseHistory(volume.history);
  const ranges = history ? listMissingRanges(replay, history, volume, 0n) : [];
  return ranges.find((range) => isOnlyVoter || !mayBeTruncation(range, replay));
}

export interface MissingRange {
  /** The last transaction that is present before the range. */
  readonly reached: bigint;
  /** The last transaction of the range that the server is known to have logged. */
  readonly lastLogged: bigint;
}

/** Returns the oldest range first. */
export function listMissingRanges(
  replay: VolumeReplay,
  history: History,
  volume: Volume,
  zxidExpectedInLogs: bigint,
): readonly MissingRange[] {
  const zxidsFromHistory = listFromLastStartup(history, replay, zxidExpectedInLogs);
  const zxidFromGuard = findLastLoggedZxid(history, volume) ?? 0n;
  return [...zxidsFromHistory, zxidFromGuard]
    .toSorted(compareZxids)
    .map((lastLogged) => ({ reached: reachedBefore(lastLogged, replay), lastLogged }))
    .filter(({ reached, lastLogged }) => reached < lastLogged);
}

/** Lists transactions that the logs had at the last startup, except where a leader's truncation is a likely cause of a loss. */
function listFromLastStartup(
  { started: { before: volumeAtLastStartup, members, time } }: History,
  { snapshot, last: endOfReplay }: VolumeReplay,
  zxidExpectedInLogs: bigint,
): readonly bigint[] {
  const zxids = [zxidExpectedInLogs, volumeAtLastStartup.loggedZxid ?? 0n];
  if (members.servers.size <= 1) return zxids;
  // A member normally takes a snapshot after a truncation, so a new snapshot may mean that these transactions were truncated.
  const hasNewSnapshot = snapshot !== undefined && statSync(snapshot.path).mtimeMs > Date.parse(time);
  if (hasNewSnapshot) return [];
  // A truncation removes the end of the log, so it can also explain a transaction beyond the end of the replay.
  return zxids.filter((zxid) => zxid < endOfReplay.zxid);
}

/** True if transactions follow the range, and a truncation alone does not explain it, because that leaves the digest unchanged. */
function isGap(range: MissingRange, replay: VolumeReplay): boolean {
  if (range.lastLogged > replay.last.zxid) return false;
  return !mayBeTruncation(range, replay) || replay.damage.some(({ kind }) => kind === 'digest-mismatch');
}

/**
 * A member normally takes a snapshot after a truncation, but not if its leader fails first. The truncation then resembles a
 * gap, except that the log ends exactly at `reached`, without ZooKeeper's usual padding.
 */
function mayBeTruncation({ reached, lastLogged }: MissingRange, { logs, last }: VolumeReplay): boolean {
  const endsAtRange = ({ path, runs, validBytes }: Log): boolean =>
    runs.at(-1)?.last.zxid === reached && statSync(path).size === validBytes;
  return lastLogged < last.zxid && logs.some(endsAtRange);
}

/** Returns the last transaction that is present before `zxid`. If `zxid` itself is present, the result is at least `zxid`. */
function reachedBefore(zxid: bigint, { snapshot, logs, onlyInSnapshot }: VolumeReplay): bigint {
  // A snapshot can contain transactions after the zxid in its name.
  const endOfSnapshot = onlyInSnapshot?.last ?? snapshot?.zxid ?? 0n;
  // A run is a sequence of logged transactions with consecutive zxids.
  const runs = logs.flatMap((log) => log.runs).filter(({ first }) => first.zxid <= zxid);
  return maxZxid(endOfSnapshot, ...runs.map(({ last }) => last.zxid));
}
