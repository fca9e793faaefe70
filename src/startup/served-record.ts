// Polls the served record while it is the only obstacle to a bootstrap, and reports the result in the log and to probes.

import { problemEntry } from '../base/log.ts';
import { exitCodes, OperationalError, type Problem } from '../base/problem.ts';
import { readNamespace } from '../kubernetes.ts';
import type { DesiredMembers } from '../server/desired-members.ts';
import { interpretRecord, requestServedRecord, seenRecordUnreadable } from '../server/served-record.ts';
import type { Server } from '../server/server.ts';
import { displayName } from '../settings/resolve.ts';
import { readSeenRecord, removeSeenRecord, writeSeenRecord } from '../volume/seen-record.ts';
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
  const name = values.servedRecord;
  if (name === undefined) return undefined;
  let lastReadMs = -Infinity;
  let lastLogMs = -Infinity;
  let forbiddenReads = 0;
  let lastProblem: Problem | undefined;
  return async () => {
    if (nowMs() - lastReadMs < readIntervalMs) return { allowsBootstrap: false, problem: lastProblem };
    const result = await request(name);
    lastReadMs = nowMs();
    forbiddenReads = result.kind === 'inaccessible' && result.isForbidden ? forbiddenReads + 1 : 0;
    const pod = { name, podName: host.name, namespace: readNamespace() };
    const retriesForbidden = forbiddenReads <= maxForbiddenReads;
    // The volume keeps a copy of the record, the "seen record", which forbids a bootstrap even if the ConfigMap is lost.
    const reader = { ...pod, seen: readSeenRecord(values), retriesForbidden };
    const { mayHaveServed, problem, seen: recordToKeep } = interpretRecord(reader, result);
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
 * this returns the error that the check would report, so that the operator still sees the fix.
 */
export function explainSeenRecord(
  { settings: { values }, host }: Server,
  desired: DesiredMembers,
): Problem[] {
  const name = values.servedRecord;
  if (name === undefined || desired.kind !== 'unknown') return [];
  const seen = readSeenRecord(values);
  const pod = { name, podName: host.name, namespace: readNamespace() };
  return seen ? [seenRecordUnreadable(pod, seen, desired.why)] : [];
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
