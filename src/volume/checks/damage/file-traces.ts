// Warns about files that a loss of transactions would leave, but that also have a harmless explanation.
import { statSync } from 'node:fs';
import type { Log } from '../../../zookeeper/data/files.ts';
import { maxZxid, zxidText } from '../../../zookeeper/data/zxid.ts';
import type { VolumeProblem } from '../../problems.ts';
import { wasLastChangeDeletion } from '../../read.ts';
import { isJustRestored } from '../../records/history.ts';
import { isEndRecorded } from '../../records/recorded-logs.ts';
import type { VolumeReplay } from '../../replay.ts';
import { compareMembersFix } from '../redundancy.ts';
import type { DiagnosedServer } from './diagnosed-server.ts';
import { formatTransactions } from './zxid-gaps.ts';

export const possibleLossFix =
  'a crash, a purge or a full volume can cause this without losing an acknowledged write; but if logs were deleted, emptied or copied incompletely, writes may be missing: put the logs back or restore a backup';

/** A file, and the rest of a sentence about it. */
type Sign = readonly [subject: string, description: string];

export function checkSignsOfLoss(replay: VolumeReplay, server: DiagnosedServer): VolumeProblem | undefined {
  const { history } = server.state;
  // A restore has already checked its files, and has removed their padding.
  if (history && isJustRestored(history)) return undefined;
  // A leader resends transactions that are missing at the end. A sign at the end matters only if there is no other voter.
  const isOnlyVoter = server.redundancy === 'none';
  const sign = findSignInMiddle(replay) ?? (isOnlyVoter ? findSignAtEnd(replay, server) : undefined);
  if (!sign) return undefined;
  const [subject, description] = sign;
  const message = `${subject} ${description}`;
  const fix = isOnlyVoter ? possibleLossFix : compareMembersFix;
  return { id: 'transactions-may-be-lost', severity: 'warning', subject, message, fix, isOnlySign: true };
}

function findSignInMiddle({ snapshot, damage, onlyInSnapshot, last }: VolumeReplay): Sign | undefined {
  // Each epoch's leader computes the logged digests from its own tree, so a change can also mean that two leaders differed.
  const mismatch = damage.find(({ kind }) => kind === 'digest-mismatch');
  if (mismatch) return [mismatch.file.path, mismatch.description];
  // `onlyInSnapshot` is a range of transactions that the logs lack. It is in the middle if logged transactions follow it.
  if (!snapshot || !onlyInSnapshot || onlyInSnapshot.last === last.zxid) return undefined;
  const range = `${zxidText(onlyInSnapshot.first)} to ${zxidText(onlyInSnapshot.last)}`;
  // The snapshot was written while those transactions were applied, so it may have only some operations of a multi.
  return [
    snapshot.path,
    `has changes of the transactions ${range}, which no log has; it may have only part of a multi among them`,
  ];
}

function findSignAtEnd(replay: VolumeReplay, server: DiagnosedServer): Sign | undefined {
  const { snapshot, logs } = replay;
  const lastLogged = maxZxid(snapshot?.zxid ?? 0n, ...logs.map(({ runs }) => runs.at(-1)?.last.zxid ?? 0n));
  // `statZxid` is the latest change to any znode in the snapshot.
  if (snapshot && snapshot.statZxid > lastLogged)
    return [snapshot.path, `has later changes than the logs, which end at zxid ${zxidText(lastLogged)}`];
  const { history } = server.state;
  const newestLog = logs.at(-1);
  const isEndConfirmed =
    history && newestLog && isEndRecorded(history, server.volume, newestLog.zxid, lastLogged);
  const newestLogZxidAtLastStartup = history?.started.before.newestLog ?? 0n;
  for (const [index, log] of logs.entries()) {
    const end = log.runs.at(-1)?.last.zxid ?? 0n;
    const isContinuedByNextLog = logs[index + 1]?.zxid === end + 1n;
    // A server without peers takes a snapshot at startup, so it no longer needs the logs that existed then.
    const isCoveredBySnapshot = log.zxid <= newestLogZxidAtLastStartup && end <= (snapshot?.zxid ?? 0n);
    const endsAtRecord =
      isEndConfirmed && log === newestLog && log.partialRecordBytes === 0 && log.skipped.length === 0;
    if (isContinuedByNextLog || isCoveredBySnapshot || endsAtRecord) continue;
    const description = describeEnd(log, end);
    if (description) return [log.path, description];
  }
  return isEndConfirmed ? undefined : findSignOfDeletedLog(replay, server);
}

/**
 * Describes a suspicious end of a log. ZooKeeper pads a log with zeros, so a log without padding may have been cut short. That
 * is no proof: ZooKeeper's own truncation also removes the padding, and so can a large record or a copy.
 */
function describeEnd(
  { path, skipped, validBytes, partialRecordBytes }: Log,
  end: bigint,
): string | undefined {
  const after = `after zxid ${zxidText(end)}`;
  if (skipped.length > 0)
    return `has a blank block ${after}, so ZooKeeper drops the ${formatTransactions(skipped.length)} that follow it`;
  // Each record begins with an 8-byte checksum and a 4-byte length.
  const recordPrefixBytes = 12;
  const partialRecordEnd = validBytes + recordPrefixBytes + partialRecordBytes;
  const isPadded = statSync(path).size > partialRecordEnd;
  return isPadded ? undefined : `ends without its padding ${after}, as if it was cut short`;
}

/** Looks for a log that was created and deleted since the last startup. */
function findSignOfDeletedLog(
  { snapshot, logs, last }: VolumeReplay,
  { state: { history }, dataLogDir }: DiagnosedServer,
): Sign | undefined {
  const log = logs.at(-1);
  if (!snapshot || !log || !history) return undefined;
  const { before, time } = history.started;
  const isLogNewSinceLastStartup = log.zxid > (before.newestLog ?? 0n);
  if (isLogNewSinceLastStartup && seemsClosedForSnapshot(log, snapshot.zxid, last.zxid))
    return [log.path, `was closed for ${snapshot.name}, but no later log exists`];
  const directory = `${dataLogDir}/version-2`;
  if (wasFileDeletedSince(time, dataLogDir))
    return [directory, `has lost a file since the last write to ${log.name}, through a purge or by hand`];
  return undefined;
}

/**
 * A running server closes its log when it takes a snapshot, and opens another at its next write. The closed log can extend a few
 * transactions past the snapshot's zxid. As a heuristic, a log is treated as closed if that zxid is past the log's midpoint.
 * Then either the next log was deleted, or the server stopped before its next write.
 */
function seemsClosedForSnapshot(log: Log, snapshotZxid: bigint, lastZxid: bigint): boolean {
  const loggedBeforeSnapshot = snapshotZxid - log.zxid;
  const loggedAfterSnapshot = lastZxid - snapshotZxid;
  return loggedAfterSnapshot < loggedBeforeSnapshot;
}

function wasFileDeletedSince(time: string, dataLogDir: string): boolean {
  const hasChanged = statSync(`${dataLogDir}/version-2`).mtimeMs > Date.parse(time);
  return hasChanged && wasLastChangeDeletion(dataLogDir) === true;
}
