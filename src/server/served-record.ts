// Reads and writes the served record: a ConfigMap entry which shows that an ensemble has served, and which outlives the
// volumes. startup/decision/served-record.ts has the rule that uses it.

import type { Problem } from '../base/problem.ts';
import { quoteForShell, shell } from '../base/shell.ts';
import { type ConfigMapResult, requestConfigMap } from '../kubernetes.ts';
import type { SeenRecord } from '../volume/records/seen-record.ts';

/** The server that reads the record. */
export interface RecordReader {
  /** The ConfigMap's name. */
  readonly name: string;
  readonly podName: string;
  readonly namespace: string | undefined;
  /** What the volume remembers of an earlier read. */
  readonly seen: SeenRecord | undefined;
  /** True while a 403 may still come from an API server that has just restarted, and has not loaded its roles yet. */
  readonly retriesForbidden: boolean;
}

interface Interpretation {
  /** True if the record is set, was seen earlier, or is temporarily unreadable. */
  readonly mayHaveServed: boolean;
  /** What the volume must remember from now on. */
  readonly seen?: SeenRecord | undefined;
  readonly problem?: Problem;
}

type WriteResult = { readonly kind: 'written' } | Exclude<ConfigMapResult, { readonly kind: 'found' }>;

export function requestServedRecord(name: string): Promise<ConfigMapResult> {
  return requestConfigMap({ name }, process.env);
}

/** The entry holds the ensemble ID, by which an operator finds the ensemble's backups. */
export async function writeServedRecord(name: string, ensembleId: string): Promise<WriteResult> {
  const result = await requestConfigMap({ name, newData: { ensemble: ensembleId } }, process.env);
  return result.kind === 'found' ? { kind: 'written' } : result;
}

/**
 * Invariant: once a volume has seen the record, only an operator can clear it, by removing the entry from the same ConfigMap
 * or by setting the entry to an empty string. A reinstallation does neither: it creates a new ConfigMap, with another `uid`.
 */
export function interpretRecord(reader: RecordReader, result: ConfigMapResult): Interpretation {
  const { name, seen } = reader;
  if (result.kind === 'found') {
    const { uid, data } = result;
    if (data.ensemble) {
      const current = { uid, ensembleId: String(data.ensemble) };
      return { mayHaveServed: true, seen: current, problem: recordIsSet(reader, current) };
    }
    const wasRemovedFromSameConfigMap = seen?.uid === uid;
    const wasSetToEmpty = data.ensemble === '';
    if (seen === undefined || wasRemovedFromSameConfigMap || wasSetToEmpty) return { mayHaveServed: false };
    return { mayHaveServed: true, seen, problem: recordWasReplaced(reader, seen) };
  }
  if (seen) return { mayHaveServed: true, seen, problem: seenRecordUnreadable(reader, seen, result.why) };
  const isTemporary = result.kind === 'unknown' || (result.isForbidden && reader.retriesForbidden);
  if (isTemporary) return { mayHaveServed: true, problem: waitingForRecord(name, result.why) };
  return { mayHaveServed: false, problem: recordInaccessible(name, result.why) };
}

/** The names of the ConfigMap, the pod and the namespace, which the messages quote. */
type ReaderNames = Pick<RecordReader, 'name' | 'podName' | 'namespace'>;

export function kubectl({ namespace }: Pick<RecordReader, 'namespace'>): string {
  return namespace === undefined ? 'kubectl' : shell`kubectl -n ${namespace}`;
}

function recordIsSet(reader: ReaderNames, { ensembleId }: SeenRecord): Problem {
  return ensembleHasServed(
    reader,
    `every volume is empty, but the ConfigMap ${reader.name} records that this ensemble has served (ensemble ID: ${ensembleId})`,
    `${kubectl(reader)} patch configmap ${quoteForShell(reader.name)} -p 'data: null'`,
  );
}

function recordWasReplaced(reader: ReaderNames, { ensembleId }: SeenRecord): Problem {
  return ensembleHasServed(
    reader,
    `every volume is empty, but before the ConfigMap ${reader.name} was created again, it recorded that this ensemble has served (ensemble ID: ${ensembleId})`,
    `${kubectl(reader)} patch configmap ${quoteForShell(reader.name)} -p 'data: {ensemble: ""}'`,
  );
}

export function seenRecordUnreadable(reader: ReaderNames, { ensembleId }: SeenRecord, why: string): Problem {
  return ensembleHasServed(
    reader,
    `this volume is empty, but the ConfigMap ${reader.name} recorded that this ensemble has served (ensemble ID: ${ensembleId}), and now ${why}`,
    `in every pod, ${kubectl(reader)} exec ${quoteForShell(reader.podName)} -- zk-member record --start-over`,
  );
}

function ensembleHasServed(reader: ReaderNames, evidence: string, startOver: string): Problem {
  const restore = `${kubectl(reader)} exec -i ${quoteForShell(reader.podName)} -- zk-restore - < BACKUP`;
  return {
    id: 'ensemble-has-served',
    severity: 'error',
    subject: reader.name,
    message: `${evidence}; waiting instead of serving an empty tree`,
    fix: `attach the original volumes; otherwise, stop the clients first, and then restore a backup on one server: ${restore}; or start over with no data, which can make clients such as Solr delete their own: ${startOver}`,
  };
}

function waitingForRecord(name: string, why: string): Problem {
  return {
    id: 'waiting-for-served-record',
    severity: 'note',
    subject: name,
    message: `every volume is empty; waiting to read from the ConfigMap ${name} whether this ensemble has served: ${why}`,
    fix: 'check that the API server is up, and that the network policies let this pod reach it',
  };
}

const accessFix = "check that the ConfigMap exists, and that the pod's ServiceAccount may get and patch it";

function recordInaccessible(name: string, why: string): Problem {
  return {
    id: 'served-record-inaccessible',
    severity: 'warning',
    subject: name,
    message: `bootstrapping without knowing whether this ensemble has served, because the ConfigMap ${name} cannot be read: ${why}`,
    fix: accessFix,
  };
}

export function recordNotWritten(name: string, why: string): Problem {
  return {
    id: 'served-record-not-written',
    severity: 'warning',
    subject: name,
    message: `the ConfigMap ${name} was not updated, so the servers may start empty if every volume is lost: ${why}`,
    fix: `${accessFix}; then run zk-member record`,
  };
}

export function startOverRefused(dataDir: string, content: 'data' | 'lost'): Problem {
  const reason =
    content === 'data'
      ? 'has data'
      : 'belongs to an existing ensemble, according to its files or ZK_ENSEMBLE_STATE';
  return {
    id: 'start-over-refused',
    severity: 'error',
    subject: dataDir,
    message: `--start-over applies only to a new volume, but ${dataDir} ${reason}`,
    fix: 'run zk-ok --all, which shows whether the servers are waiting, and for what',
  };
}
