// Polls the served record while it is the only obstacle to a bootstrap, and reports the result in the log and to probes.

import { problemEntry } from '../base/log.ts';
import { exitCodes, OperationalError, type Problem } from '../base/problem.ts';
import { readNamespace } from '../kubernetes.ts';
import type { DesiredMembers } from '../server/desired-members.ts';
import { interpretRecord, requestServedRecord, seenRecordUnreadable } from '../server/served-record.ts';
import type { Server } from '../server/server.ts';
import { displayName } from '../settings/resolve.ts';
import { readSeenRecord, removeSeenRecord, writeSeenRecord } from '../volume/records/seen-record.ts';
import type { PeerIo } from './peers/io.ts';
import type { RecordCheck } from './peers/wait.ts';

const readIntervalMs = 2_000;
const logIntervalMs = 10_000;
/**
 * An API server that has just restarted can return 403, so that status is treated as temporary for about a minute. The limit
 * counts reads instead of time, because the reads pause while this server waits for something else.
 */
const maxForbiddenReads = 30;

/** Returns a function that reads the record. It is rate-limited, because the wait calls it after every reply from a peer. */
export function createRecordCheck(
  program: string,
  { settings: { values }, host }: Server,
  { nowMs, print }: Pick<PeerIo, 'nowMs' | 'print'>,
  request = requestServedRecord,
): RecordCheck | undefined {
  const recordName = values.servedRecord;
  if (recordName === undefined) return undefined;
  let lastReadMs = -Infinity;
  let lastLogMs = -Infinity;
  let forbiddenReads = 0;
  let lastProblem: Problem | undefined;
  return async () => {
    if (nowMs() - lastReadMs < readIntervalMs) return { allowsBootstrap: false, problem: lastProblem };
    const result = await request(recordName);
    lastReadMs = nowMs();
    forbiddenReads = result.kind === 'inaccessible' && result.isForbidden ? forbiddenReads + 1 : 0;
    // The volume keeps a copy of the record, the "seen record", which forbids a bootstrap even if the ConfigMap is lost.
    const context = {
      name: recordName,
      podName: host.name,
      namespace: readNamespace(),
      seen: readSeenRecord(values),
      retriesForbidden: forbiddenReads <= maxForbiddenReads,
    };
    const { mayHaveServed, problem, seen: recordToKeep } = interpretRecord(context, result);
    // An existing copy is removed only once an operator has cleared the record in the ConfigMap.
    if (recordToKeep) writeSeenRecord(values, recordToKeep);
    else removeSeenRecord(values);

    const hasFixChanged = problem?.fix !== lastProblem?.fix;
    if (problem && (hasFixChanged || nowMs() - lastLogMs >= logIntervalMs)) {
      print(problemEntry(program, problem));
      lastLogMs = nowMs();
    }
    lastProblem = problem;
    return { allowsBootstrap: !mayHaveServed, problem };
  };
}

/**
 * A dynamic server that cannot read its StatefulSet never reaches the record check. If its volume has seen the record before,
 * this returns the error that the check would report, so that the operator still sees the fix. Otherwise, it returns nothing.
 */
export function explainUncheckableRecord(
  { settings: { values }, host }: Server,
  desired: DesiredMembers,
): Problem[] {
  const recordName = values.servedRecord;
  if (recordName === undefined || desired.kind !== 'unknown') return [];
  const seen = readSeenRecord(values);
  const context = { name: recordName, podName: host.name, namespace: readNamespace() };
  return seen ? [seenRecordUnreadable(context, seen, desired.why)] : [];
}

/**
 * Rejects ZK_SERVED_RECORD in zk-gen-config, which exits before the server starts, and so cannot maintain the record.
 * @throws {OperationalError} if the setting is set and the volume has no data, because the server could then start empty
 */
export function rejectServedRecord({ settings, volumeState }: Server): void {
  if (settings.values.servedRecord === undefined || volumeState.content === 'data') return;
  const subject = displayName(settings, 'servedRecord');
  throw new OperationalError(exitCodes.configuration, {
    id: 'setting-without-effect',
    severity: 'error',
    subject,
    message: `${subject} needs zk-entrypoint: zk-gen-config does not maintain the record`,
    fix: `start the server with zk-entrypoint, or unset ${subject}`,
  });
}
