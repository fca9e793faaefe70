// Defines the problems that `zk-backup deletes` and `zk-backup undelete` report.
import { formatSize } from '../../../base/format.ts';
import type { Problem } from '../../../base/problem.ts';
import { quoteForShell } from '../../../base/shell.ts';
import { kubectl } from '../../../server/served-record.ts';
import { zxidText } from '../../../zookeeper/data/zxid.ts';
import { formatPath } from '../format.ts';
import type { Row } from './columns.ts';
import { formatRanges, type Selection } from './incidents.ts';
import type { PathIndex } from './paths.ts';
import type { Plan } from './plan.ts';
import type { LowerVersionCause } from './versions.ts';

/** The size in the transaction log of one counter increment: a create and a delete, with a typical path. */
export const logBytesPerIncrement = 200;
const maxNamedPaths = 3;
const credentialsFix =
  'pass credentials with --digest-file, --sasl-user or --tls --cert; a superuser (ZK_SUPER_USER) bypasses all ACLs';

export function selectionMissing(): Problem {
  return {
    id: 'argument-missing',
    severity: 'error',
    subject: 'zk-backup undelete',
    message: 'zk-backup undelete requires --incident and --path',
    fix: 'take both values from the output of zk-backup deletes',
  };
}

export function incidentNotFound(subject: string, selection: Selection): Problem {
  return {
    id: 'undelete-incident-not-found',
    severity: 'error',
    subject,
    message: `${subject} has no incident ${formatRanges(selection.ranges)} with a delete in ${formatPath(selection.path)}`,
    fix: 'take --incident and --path from zk-backup deletes, on the same server or backup',
  };
}

export function historyIncomplete(subject: string, reason: string): Problem {
  return {
    id: 'undelete-history-incomplete',
    severity: 'error',
    subject,
    message: `the deleted znodes cannot be reconstructed from ${subject}: ${reason}`,
    fix: 'run the command on another server, or pass a backup that was created with --all after the incident',
  };
}

export function notCommitted(zxid: bigint, evidence: string): Problem {
  const subject = `zxid ${zxidText(zxid)}`;
  return {
    id: 'undelete-not-committed',
    severity: 'error',
    subject,
    message: `the delete at ${subject} never took effect in this ensemble: ${evidence}`,
    fix: 'check that the data is from this ensemble, then choose another incident or end the range before that zxid',
  };
}

export function commitUnconfirmed(subject: string): Problem {
  return {
    id: 'undelete-commit-unconfirmed',
    severity: 'warning',
    subject,
    message: `the logs in ${subject} do not reach the next election, so their last transactions may never have been committed`,
    fix: 'ignore this unless the server lost its quorum during the incident; if it did, use another server or a later backup',
  };
}

export function credentialsInvalid(flag: string, expected: string): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: flag,
    message: `${flag}: expected ${expected}`,
    fix: 'put one NAME:PASSWORD per line in the file that --digest-file or ZK_SASL_USERS_FILE names; with a user-supplied zoo.cfg, set that variable only for this command',
  };
}

export function authenticationFailed(address: string, code: string): Problem {
  return {
    id: 'undelete-not-authorized',
    severity: 'error',
    subject: address,
    message: `${address} rejects this session's credentials (${code})`,
    fix: credentialsFix,
  };
}

export function notAuthorized(action: string, paths: readonly string[], restoredCount: number): Problem {
  const subject = formatPaths(paths);
  return {
    id: 'undelete-not-authorized',
    severity: 'error',
    subject,
    message: `this session may not ${action} ${subject}; ${formatProgress(restoredCount)}`,
    fix: credentialsFix,
  };
}

const rejectionFixes: Readonly<Record<string, string>> = {
  Unimplemented: 'TTL znodes need ZK_EXTRA_CONFIG=extendedTypesEnabled=true on every server',
  InvalidACL: "enable the ACL's authentication scheme on every server, then rerun the command",
  QuotaExceeded: 'raise the hard quota with setquota in zkCli.sh, then rerun the command',
};

export function writeRejected(code: string, paths: readonly string[], restoredCount: number): Problem {
  const subject = formatPaths(paths);
  return {
    id: 'undelete-write-rejected',
    severity: 'error',
    subject,
    message: `the server rejects ${subject} (${code}); ${formatProgress(restoredCount)}`,
    fix: rejectionFixes[code] ?? 'stop the clients that change this subtree, then rerun the command',
  };
}

export function counterTooFar(
  parents: readonly string[],
  { totalIncrements, minIncrements }: Plan,
  limit: number,
): Problem {
  const subject = `--max-counter-increments=${limit}`;
  const logSize = formatSize(totalIncrements * logBytesPerIncrement);
  const fitsWithLowerCounters = minIncrements <= limit;
  const alternative = fitsWithLowerCounters
    ? 'add --allow-lower-counters if no application depends on unique sequence numbers there (ClickHouse does, and loses inserts)'
    : 'restore other parts with a narrower --path';
  return {
    id: 'undelete-counter-too-far',
    severity: 'error',
    subject,
    message: `the sequence counters of ${formatPaths(parents)} need ${totalIncrements} increments, which exceeds ${subject}`,
    fix: `pass --max-counter-increments=${totalIncrements} if each server has ${logSize} of log space, or ${alternative}`,
  };
}

export function countersLowered(parents: readonly string[]): Problem {
  const subject = formatPaths(parents);
  return {
    id: 'undelete-counters-lowered',
    severity: 'warning',
    subject,
    message: `the sequence counters of ${subject} stay lower than before, so their numbers will be issued again`,
    fix: 'to restore them, rerun the command without --allow-lower-counters and with a higher --max-counter-increments',
  };
}

export function versionsLowered(
  cause: LowerVersionCause,
  paths: readonly string[],
  { neededIncrements, isApplied }: { readonly neededIncrements: number; readonly isApplied: boolean },
): Problem {
  const explanations: Readonly<Record<LowerVersionCause, readonly [reason: string, remedy?: string]>> = {
    'too-large': ['the increments do not fit into one transaction'],
    'not-writable': ['this session lacks the WRITE permission', '--digest-file, --sasl-user or --tls --cert'],
    'over-budget': [
      'the total exceeds --max-version-increments',
      `--max-version-increments=${neededIncrements}`,
    ],
    'created-earlier': ['an undelete has already created these znodes without their versions'],
  };
  const [reason, remedy] = explanations[cause];
  const retry = remedy
    ? `; or ${isApplied ? 'delete the restored znodes and ' : ''}rerun with ${remedy}`
    : '';
  const subject = formatPaths(paths);
  return {
    id: 'undelete-versions-lowered',
    severity: 'warning',
    subject,
    message: `the data versions of ${subject} stay lower than before, because ${reason}; running clients may ignore these znodes`,
    fix: `restart their clients after the undelete, and accept the versions with --allow-lower-versions${retry}`,
  };
}

export function valueTooLarge(paths: readonly string[], neededBytes: number, limit: number): Problem {
  const subject = formatPaths(paths);
  return {
    id: 'undelete-value-too-large',
    severity: 'error',
    subject,
    message: `the data of ${subject} does not fit into the ${limit} bytes that the server accepts in one request`,
    fix: `raise the limit to at least ${neededBytes} on every server, in ZK_MAX_BUFFER or in an existing -Djute.maxbuffer flag, or restore other parts with a narrower --path`,
  };
}

/** Describes the server's pod for a fix. Outside a pod, that fix is not shown. */
export interface LocalPod {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly clientPort: number;
}

/** Not 2181, on which the workstation may have its own ZooKeeper. */
const forwardedPort = 12181;

export function notEnoughMemory(
  neededBytes: number,
  freeBytes: number,
  limit: number,
  pod?: LocalPod,
): Problem {
  const subject = `the memory limit of ${formatSize(limit)}`;
  return {
    id: 'undelete-memory-insufficient',
    severity: 'error',
    subject,
    message: `this command needs at least ${formatSize(neededBytes)}, but only ${formatSize(freeBytes)} are left under ${subject}; nothing was written`,
    fix: 'save the files with zk-backup --all > NEW_FILE, and run this command on another machine or in a separate pod, with that file as its argument and, for an undelete, --host=HOST:PORT',
    ...(pod && { inPod: { fix: adviseWorkstation(pod) } }),
  };
}

function adviseWorkstation(pod: LocalPod): string {
  const name = quoteForShell(pod.name);
  return `on your workstation, run ${kubectl(pod)} exec ${name} -- zk-backup --all > NEW_FILE, and rerun this command there with NEW_FILE as its argument; for an undelete, keep ${kubectl(pod)} port-forward ${name} ${forwardedPort}:${pod.clientPort} running, and add --host=127.0.0.1:${forwardedPort}`;
}

type EnsembleIds = Readonly<Record<'source' | 'target', string | undefined>>;

export function otherEnsemble(subject: string, address: string, { source, target }: EnsembleIds): Problem {
  return {
    id: 'undelete-other-ensemble',
    severity: 'error',
    subject,
    message: `${subject} is from ensemble ${source}, but ${address} serves the unrelated ensemble ${target}`,
    fix: `check the backup and the server; to write that ensemble's znodes here anyway, add --from-ensemble=${source}`,
  };
}

export function ensembleUnknown(subject: string, address: string, { source }: EnsembleIds): Problem {
  return {
    id: 'undelete-ensemble-unknown',
    severity: 'warning',
    subject,
    message: `${subject} may not be from the ensemble at ${address}: the ${source === undefined ? "data's" : "server's"} ensemble ID is unknown`,
    fix: 'check that the data and the server belong together before you add --apply',
  };
}

/** @param reason a clause that names the server */
export function serverUnavailable(reason: string): Problem {
  return {
    id: 'undelete-server-unavailable',
    severity: 'error',
    subject: 'the undelete',
    message: `the undelete is incomplete: ${reason}`,
    fix: "rerun the same command once the server is ready, or on another server; on a machine without a server's logs, add --beneath-recreated",
  };
}

/** @param reason a clause that names the server */
export function serverNotReady(reason: string): Problem {
  return {
    ...serverUnavailable(reason),
    message: `nothing was written: ${reason}`,
    fix: 'rerun the command once the server is ready, or select a server with --host=HOST:PORT',
  };
}

interface Withheld {
  /** 0 if only sequence counters are left out. */
  readonly znodeCount: number;
  /** The znodes whose sequence counters are left too low. */
  readonly counterPaths: readonly string[];
}

export function znodesWithheld({ znodeCount, counterPaths }: Withheld): Problem {
  const subject =
    znodeCount > 0 ? `${znodeCount} of the znodes` : `the sequence counters of ${formatPaths(counterPaths)}`;
  return {
    id: 'undelete-znodes-withheld',
    severity: 'warning',
    subject,
    message: `the undelete leaves out ${subject}, because a parent has been recreated or deleted again`,
    fix: 'add --beneath-recreated if the application can handle its old state alongside the new, or if an undelete that is not in these logs created the parent',
  };
}

export function namesReused(paths: readonly string[], count: number): Problem {
  const subject = formatPaths(paths);
  return {
    id: 'undelete-names-reused',
    severity: 'warning',
    subject,
    message: `the sequential znodes ${subject} exist with other data, which prevents restoring ${count} of the deleted znodes`,
    fix: 'stop the clients that create sequential znodes there, save and delete the new znodes, then rerun the command',
  };
}

export function deletedRepeatedly(paths: readonly string[], firstZxid: bigint): Problem {
  const subject = formatPaths(paths);
  return {
    id: 'undelete-deleted-repeatedly',
    severity: 'warning',
    subject,
    message: `the incident deleted ${subject} more than once, first at zxid ${zxidText(firstZxid)}; the last znode with each path is used`,
    fix: 'to get the earlier znodes, first run an undelete whose range ends before the repeated deletes; zk-backup log lists them',
  };
}

/** Returns the paths that a message names, and one more, so that `formatPaths` knows when to add "and others". */
export function samplePaths(index: PathIndex, rows: Iterable<Row>): readonly string[] {
  const paths: string[] = [];
  for (const row of rows) {
    paths.push(index.path(row));
    if (paths.length > maxNamedPaths) break;
  }
  return paths;
}

function formatPaths(paths: readonly string[]): string {
  const distinct = [...new Set(paths)];
  const listed = distinct.slice(0, maxNamedPaths).map(formatPath).join(', ');
  return distinct.length > maxNamedPaths ? `${listed} and others` : listed;
}

function formatProgress(restoredCount: number): string {
  return restoredCount === 0 ? 'nothing was written' : `${restoredCount} znodes were restored before that`;
}
