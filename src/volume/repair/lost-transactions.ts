// Finds transactions that ZooKeeper would skip without an error, so that it would serve an incomplete tree.
import type { Problem } from '../../base/problem.ts';
import type { DataFile, Log } from '../../zookeeper/data/files.ts';
import type { DataState } from '../../zookeeper/data/state.ts';
import { counterOf, epochOf, maxZxid, zxidText } from '../../zookeeper/data/zxid.ts';
import type { History } from '../history.ts';

/** The longest time that the transactions of one flush are assumed to span: the default syncLimit. */
const maxFlushSpanMs = 10_000;

/**
 * True if the log that follows the snapshot is missing. Needs only file names.
 *
 * Suppose that the oldest log starts later than the transaction after the snapshot. If the log starts inside an epoch,
 * the earlier transactions of that epoch are missing. If the log starts a new epoch, nothing need be missing: a snapshot
 * sync or a restore leaves the same files. In that case, only the history can show that a log in between once existed.
 */
export function isFirstLogMissing(
  snapshot: DataFile,
  [oldestLog]: readonly DataFile[],
  history: History | undefined,
): boolean {
  if (!oldestLog || oldestLog.zxid <= snapshot.zxid + 1n) return false;
  const startsInsideEpoch = counterOf(oldestLog.zxid) !== 1;
  const logAtLastStartup = history?.started.before.newestLog ?? 0n;
  const hadLogInBetween = logAtLastStartup > snapshot.zxid && logAtLastStartup < oldestLog.zxid;
  return startsInsideEpoch || hadLogInBetween;
}

/** Reports a missing log between the snapshot and the oldest log. */
export function checkFirstLog(
  { snapshot, logs }: DataState,
  history: History | undefined,
  replaceDataFix: string,
): Problem | undefined {
  const [first] = logs;
  if (!snapshot || !first || !isFirstLogMissing(snapshot, logs, history)) return undefined;
  return {
    id: 'first-transaction-log-missing',
    severity: 'error',
    subject: first.path,
    message: `${first.path} is the oldest transaction log, but ${snapshot.name} needs the transactions after zxid ${zxidText(snapshot.zxid)}; ZooKeeper would silently start without those in between`,
    fix: `put the missing logs back, or ${replaceDataFix}`,
  };
}

/** ZooKeeper stops reading a log at a hole, and so would silently drop the later transactions. */
export function checkLogsForHole(
  state: DataState,
  dataLogDir: string,
  replaceDataFix: string,
): Problem | undefined {
  const log = state.logs.find((candidate) => hasHarmfulHole(candidate, state));
  if (!log) return undefined;
  const laterLogs = state.logs.filter(({ zxid }) => zxid > log.zxid);
  const lastRead = maxZxid(state.snapshot?.zxid ?? 0n, log.runs.at(-1)?.last.zxid ?? 0n);
  const count = countTransactionsAfter(lastRead, log, laterLogs);
  const commands = commandsToCutAtHole(log, laterLogs, state, dataLogDir);
  const transactions = `${count} transaction${count === 1 ? '' : 's'}`;
  return {
    id: 'transaction-log-hole',
    severity: 'error',
    subject: log.path,
    message: `${log.path} has an incomplete record at byte ${log.validBytes}, as a full disk leaves; ZooKeeper would stop reading it there, which puts ${transactions} after zxid ${zxidText(lastRead)} at stake`,
    fix: `${replaceDataFix}; if that is not possible, give up this server's copy of the ${transactions} (in an ensemble, on one member at a time, starting with the highest zxid): sh -c '${commands.join(' && ')}'`,
  };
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
  const aside = `${dataLogDir}/${log.name}.aside-hole`;
  // mkdir comes first so that a second run fails before it overwrites the copy. truncate comes last because a container
  // that is waiting for this repair starts its server as soon as the hole is gone.
  return [
    `mkdir ${aside}`,
    `cp ${log.path} ${aside}`,
    ...laterFiles.map(({ path }) => `mv ${path} ${aside}`),
    `truncate -s ${log.validBytes} ${log.path}`,
  ];
}

/** True if the log has a hole that hides transactions which this server may have acknowledged. */
function hasHarmfulHole(log: Log, { logs, damage }: DataState): boolean {
  const hidesTransactions = damage.some(
    ({ kind, file, losesData }) => kind === 'hole' && file.path === log.path && losesData,
  );
  if (!hidesTransactions) return false;
  const nextLog = logs.find(({ zxid, runs }) => zxid > log.zxid && runs.length > 0);
  if (!nextLog) return !isUnflushedTail(log);
  // A later log means that the server has restarted, and the leader may have sent the hidden transactions again. They are
  // still missing only if the replay, after the hole and up to that log, found a gap in the zxids or a wrong tree digest.
  return damage.some(({ kind, file }) => {
    const showsMissingData = kind === 'gap' || kind === 'digest-mismatch';
    return showsMissingData && file.zxid > log.zxid && file.zxid <= nextLog.zxid;
  });
}

/**
 * True if the hole is within the last flush, so that this server acknowledged none of the skipped records. A power
 * failure can persist the later sectors of a flush and lose the earlier sectors, on all members at the same time. A
 * failed write looks different: it leaves no blank sector, and the server keeps appending for much longer.
 */
function isUnflushedTail({ endsAtBlankSector, skipped }: Log): boolean {
  const [first] = skipped;
  return (
    endsAtBlankSector &&
    first !== undefined &&
    skipped.every(
      ({ zxid, timeMs }) => epochOf(zxid) === epochOf(first.zxid) && timeMs - first.timeMs <= maxFlushSpanMs,
    )
  );
}
