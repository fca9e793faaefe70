// Finds transactions that ZooKeeper would skip without an error, so that it would serve an incomplete tree.

import { shell } from '../../../base/shell.ts';
import type { DataFile, Log } from '../../../zookeeper/data/files.ts';
import { isUnflushedTail } from '../../../zookeeper/data/hole.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';
import { counterOf, maxZxid, zxidText } from '../../../zookeeper/data/zxid.ts';
import { asidePath, guardRecordPath, legacyGuardRecordPath } from '../../paths.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { VolumeReplay } from '../../replay.ts';
import { lostWritesFixes, type Redundancy, verifyPeersFirst } from '../redundancy.ts';
import { introduceAlternatives } from '../replaced-data.ts';

/**
 * True if the log that follows the snapshot is missing.
 *
 * A jump in zxids between the snapshot and the oldest log proves a loss if that log starts in the middle of an epoch. A jump
 * to the start of an epoch is normal after a snapshot sync or a restore. It proves a loss only if the last startup saw a log
 * in between.
 */
function isFirstLogMissing(
  lastInSnapshot: bigint,
  [oldestLog]: readonly DataFile[],
  logAtLastStartup: bigint,
): boolean {
  if (!oldestLog || oldestLog.zxid <= lastInSnapshot + 1n) return false;
  const startsInsideEpoch = counterOf(oldestLog.zxid) !== 1;
  const hadLogInBetween = logAtLastStartup > lastInSnapshot && logAtLastStartup < oldestLog.zxid;
  return startsInsideEpoch || hadLogInBetween;
}

/**
 * Reports a missing log between the snapshot and the oldest log.
 * @param logAtLastStartup the zxid in the name of the log that was the newest at the last startup, or 0
 */
export function checkFirstLog(
  { snapshot, logs, onlyInSnapshot }: VolumeReplay,
  logAtLastStartup: bigint,
  replaceDataFix: string,
  adoption: string | undefined,
): VolumeProblem | undefined {
  const [first] = logs;
  if (!snapshot || !first) return undefined;
  // A snapshot can contain transactions after the zxid in its name, and those need no log.
  const lastInSnapshot = onlyInSnapshot?.last ?? snapshot.zxid;
  if (!isFirstLogMissing(lastInSnapshot, logs, logAtLastStartup)) return undefined;
  const isShownByFiles = isFirstLogMissing(lastInSnapshot, logs, 0n);
  return {
    id: 'first-transaction-log-missing',
    severity: 'error',
    subject: first.path,
    message: `${first.path} is the oldest transaction log, but ${snapshot.name} needs the transactions after zxid ${zxidText(snapshot.zxid)}; ZooKeeper would silently start without those in between`,
    fix: `put the missing logs back${introduceAlternatives(isShownByFiles ? undefined : adoption)}${replaceDataFix}`,
  };
}

/** ZooKeeper stops reading a log at a hole, and so would silently drop the later transactions. */
export function checkLogsForHole(
  state: DataState,
  dataLogDir: string,
  redundancy: Redundancy,
): VolumeProblem | undefined {
  const hole = state.damage.find(({ kind, losesData }) => kind === 'hole' && losesData);
  const log = state.logs.find(({ path }) => path === hole?.file.path);
  if (!log) return undefined;
  const laterLogs = state.logs.filter(({ zxid }) => zxid > log.zxid);
  const lastRead = maxZxid(state.snapshot?.zxid ?? 0n, log.runs.at(-1)?.last.zxid ?? 0n);
  const count = countTransactionsAfter(lastRead, log, laterLogs);
  const commands = commandsToCutAtHole(log, laterLogs, state, dataLogDir);
  const transactions = formatTransactions(count);
  const hasOtherVoters = redundancy !== 'none';
  // A power failure leaves such a hole without a loss, so unless there is a gap, only a changed digest made it suspect.
  const isOnlySign =
    hasOtherVoters && isUnflushedTail(log) && !state.damage.some(({ kind }) => kind === 'gap');
  const lastResort = `; if that is not possible, give up this server's copy of the ${transactions} (on one member at a time, starting with the highest zxid): ${shell`sh -c ${commands.join(' && ')}`}`;
  return {
    id: 'transaction-log-hole',
    severity: 'error',
    subject: log.path,
    message: `${log.path} has an incomplete record at byte ${log.validBytes}, as a full disk leaves; ZooKeeper would stop reading it there, which puts ${transactions} after zxid ${zxidText(lastRead)} at stake`,
    fix: `${isOnlySign ? verifyPeersFirst : ''}${lostWritesFixes[redundancy]}${hasOtherVoters ? lastResort : ''}`,
    isOnlySign,
  };
}

/** Reports a gap only if transactions follow it. Without those, the tree is consistent, as after a power failure. */
export function checkLogsForGap(
  { snapshot, damage, last, completeZxid }: DataState,
  fix: string,
): VolumeProblem | undefined {
  const gap = damage.find(({ kind }) => kind === 'gap');
  if (!gap || !snapshot || completeZxid === last.zxid) return undefined;
  return {
    id: 'transaction-log-gap',
    severity: 'error',
    subject: gap.file.path,
    message: `${gap.file.path} ${gap.description}; ZooKeeper would apply the later transactions and serve an incomplete tree`,
    fix,
  };
}

export function formatTransactions(count: number): string {
  return `${count} transaction${count === 1 ? '' : 's'}`;
}

function countTransactionsAfter(lastRead: bigint, log: Log, laterLogs: readonly Log[]): number {
  // A failed write is retried, so a record can appear twice among those that ZooKeeper skips after the hole.
  let count = new Set(log.skipped.map(({ zxid }) => zxid).filter((zxid) => zxid > lastRead)).size;
  for (const { first, last } of laterLogs.flatMap(({ runs }) => runs))
    count += Number(last.zxid - first.zxid) + 1;
  return count;
}

/** Returns the shell commands that end the data at the hole, and keep everything after it in a separate directory. */
function commandsToCutAtHole(
  log: Log,
  laterLogs: readonly Log[],
  { damage }: DataState,
  dataLogDir: string,
): readonly string[] {
  const corruptSnapshots = damage.filter(({ kind }) => kind === 'corrupt-snapshot');
  const laterFiles = [...laterLogs, ...corruptSnapshots.map(({ file }) => file)];
  const aside = asidePath(`${dataLogDir}/${log.name}`, 'hole');
  // mkdir comes first so that a second run fails before it overwrites the copy. truncate comes last because a container
  // that is waiting for this repair starts its server as soon as the hole is gone.
  return [
    shell`mkdir ${aside}`,
    shell`cp ${log.path} ${aside}`,
    ...laterFiles.map(({ path }) => shell`mv ${path} ${aside}`),
    shell`rm -f ${guardRecordPath(dataLogDir)} ${legacyGuardRecordPath(dataLogDir)}`,
    shell`truncate -s ${log.validBytes} ${log.path}`,
  ];
}
