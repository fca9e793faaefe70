// Defines the problems of backup stores.
import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { quoteForShell } from '../../../base/shell.ts';
import type { Environment } from '../../../settings/sources.ts';
import { escapeControls } from '../format.ts';
import type { ReadableBackup, UnreadableBackup } from './entry.ts';
import type { BackedUpEnsemble } from './lineage.ts';
import { asSdkError } from './s3-retry.ts';
import type { Ambiguity, Fork, Request } from './select.ts';

/** Amazon S3's reasons name the user, the action and the resource. */
const maxReasonLength = 1000;

/** The message does not repeat the URL, which may contain credentials. */
export function invalidStoreUrl(): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: 'backup URL',
    message: 'a backup URL must have the form s3://BUCKET/PREFIX, without credentials, a port or a query',
    fix: 'put the credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and the address of an S3-compatible server in AWS_ENDPOINT_URL',
  };
}

export function destinationMissing(command: string): Problem {
  return {
    id: 'argument-missing',
    severity: 'error',
    subject: command,
    message: `${command} requires a destination`,
    fix: `${command} DIRECTORY, or ${command} s3://BUCKET/PREFIX`,
  };
}

export function notDestination(location: string): Problem {
  return {
    id: 'backup-not-found',
    severity: 'error',
    subject: location,
    message: `${location} is not a directory or prefix with backups named zookeeper-TIME.tar`,
    fix: 'check the location; to examine one backup, run zk-backup verify with its path or URL',
  };
}

export function backupNotFound(location: string): Problem {
  return {
    id: 'backup-not-found',
    severity: 'error',
    subject: location,
    message: `there is no backup at ${location}`,
    fix: 'check the location; zk-backup list DESTINATION shows the backups of a destination',
  };
}

/**
 * Asks the operator to choose an ensemble, by the prefix under which its backups are stored.
 * For a startup, the location is ZK_RESTORE_FROM. That setting rejects a superseded ensemble's prefix (see
 * `backupSuperseded`), so the fix suggests zk-restore, which accepts any prefix.
 */
export function ambiguousBackup(
  location: string,
  { reason, candidates }: Ambiguity,
  { isForStartup, timeMs }: Request,
): Problem {
  const action = isForStartup
    ? `run ${formatRestoreCommand(timeMs)} PREFIX on this server, with one of these prefixes`
    : 'specify one of these prefixes';
  return {
    id: 'backup-ambiguous',
    severity: 'error',
    subject: location,
    message: `${location} holds the backups of several ensembles, and ${reason}: ${formatPrefixes(candidates)}`,
    fix: `${action}; zk-backup list ${quoteForShell(location)} shows their backups`,
  };
}

/** @param prefix ends with a slash */
export function prefixPossiblyOutdated(
  prefix: string,
  candidates: readonly BackedUpEnsemble[],
  timeMs: number | undefined,
): Problem {
  const destination = prefix.replace(/[^/]+\/$/, '');
  return {
    id: 'backup-ambiguous',
    severity: 'error',
    subject: prefix,
    message: `${prefix} has no ensemble ID and may be outdated: another prefix, which may be unrelated, shares a member address and has a higher zxid; the candidates, newest first, are ${formatPrefixes(candidates)}`,
    fix: `run ${formatRestoreCommand(timeMs)} PREFIX on this server, with the newest prefix that belongs to your ensemble (the server then applies the backup); or set ZK_RESTORE_FROM (chart: restore.from) to the URL of one backup, which zk-backup list ${quoteForShell(destination)} shows`,
  };
}

/** Describes each prefix by its newest backup. */
export function formatPrefixes(ensembles: readonly BackedUpEnsemble[]): string {
  const describe = ({ prefix, newest }: BackedUpEnsemble): string => {
    const { host, last, time } = newest.description.manifest;
    return `${prefix} (host ${host}, zxid ${last.zxid}, ${time})`;
  };
  return ensembles.map(describe).join(', ');
}

/**
 * Nothing shows which branch the other backups are on, so neither way out sorts them. A new destination leaves them behind,
 * and a restored ensemble supersedes them all, unless a copy adds another one afterward.
 */
export function historyForked(
  location: string,
  { contradiction }: Fork,
  { isForStartup, timeMs }: Request,
): Problem {
  const describe = (backup: ReadableBackup): string => {
    const { last, time } = backup.description.manifest;
    return `${backup.location} (zxid ${last.zxid}, last write ${last.time ?? `before ${time}`})`;
  };
  const restore = isForStartup
    ? `run ${formatRestoreCommand(timeMs)} URL on this server, with the URL of one backup`
    : 'specify the URL of one backup';
  const steps = [
    'first stop the backups of any copy',
    'if the ensemble to keep is running, restore nothing, and back it up to a new, empty destination from now on',
    `otherwise, ${restore}, which gives up the writes that it lacks, and back up the restored ensemble to the same destination as before`,
    'if you use ZK_RESTORE_FROM (chart: restore.from), then set it to the destination of that new backup',
    `zk-backup list ${quoteForShell(location)} shows all backups`,
  ];
  return {
    id: 'backup-history-forked',
    severity: 'error',
    subject: location,
    message: `${location} holds backups of one ensemble that contradict each other, as after a copy of its volumes, a disk rollback or a wrong clock: ${contradiction.map(describe).join(' and ')}; any other backup, even a later one, can be from either side`,
    fix: steps.join('; '),
  };
}

function formatRestoreCommand(timeMs: number | undefined): string {
  return timeMs === undefined ? 'zk-restore' : `zk-restore --to-time=${new Date(timeMs).toISOString()}`;
}

export function backupSuperseded(
  location: string,
  descendantPrefix: string,
  timeMs: number | undefined,
): Problem {
  return {
    id: 'restore-backup-superseded',
    severity: 'error',
    subject: location,
    message: `${location} is outdated: ${descendantPrefix} has the backups of a later ensemble with the same data`,
    fix: `set ZK_RESTORE_FROM=${quoteForShell(descendantPrefix)} (chart: restore.from); or, to give up that ensemble's writes, run here: ${formatRestoreCommand(timeMs)} ${quoteForShell(location)}`,
  };
}

/** Keeps the ID and the exit code of the failure, and adds its consequence. */
export function laterBackupUnreadable(
  { failure }: UnreadableBackup,
  readable: string,
  { isForStartup, timeMs }: Request,
): OperationalError {
  const action = isForStartup ? `run ${formatRestoreCommand(timeMs)}` : 'repeat the command with';
  const problems = failure.problems.map((problem) => ({
    ...problem,
    message: `${problem.message}; it may have writes that ${readable} lacks`,
    fix: `${problem.fix}; or, to give up those writes, ${action} ${quoteForShell(readable)}`,
  }));
  return new OperationalError(failure.status, problems);
}

/** @param others the number of earlier backups under the same prefix that cannot be read either */
export function backupSkipped({ location, failure }: UnreadableBackup, others: number): Problem {
  const skipped = others === 0 ? 'an earlier backup' : `${others + 1} earlier backups, such as this one`;
  return {
    id: 'backup-skipped',
    severity: 'warning',
    subject: location,
    message: `skipping ${skipped}: ${failure.problems[0]?.message}`,
    fix: 'no action is needed, unless a skipped backup has a higher zxid than the selected backup',
  };
}

export function invalidCaBundle(path: string, reason: string): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: 'AWS_CA_BUNDLE',
    message: `AWS_CA_BUNDLE: ${path} ${reason}`,
    fix: "set AWS_CA_BUNDLE to a mounted file with the PEM certificate of the store's CA, or unset it",
  };
}

export function kmsKeyUnused(): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: 'AWS_S3_SSE',
    message: 'AWS_S3_SSE=AES256 uses no KMS key, but AWS_S3_SSE_KMS_KEY_ID is set',
    fix: 'set AWS_S3_SSE=aws:kms, or unset AWS_S3_SSE_KMS_KEY_ID',
  };
}

/** The message does not repeat the URL, which may contain credentials. */
export function invalidProxy(name: string): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: name,
    message: `${name}: expected the URL of an HTTP or HTTPS proxy`,
    fix: `set ${name}=http://HOST:PORT, or unset both ${name.toUpperCase()} and ${name.toLowerCase()}`,
  };
}

/**
 * Translates an error of the AWS SDK.
 * @param action the verb for the message. `open` only resolves the credentials, and does not contact the store.
 * @param endpointUrl the endpoint that a variable or the AWS profile configures
 */
export function storeFailure(
  action: string,
  url: string,
  error: unknown,
  environment: Environment,
  endpointUrl?: string,
): OperationalError {
  const { name = 'Error', code, storeReason, $metadata } = asSdkError(error);
  const status = $metadata?.httpStatusCode;
  const variable =
    ['AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL'].find((candidate) => environment[candidate]) ??
    (endpointUrl ? "the AWS profile's endpoint_url" : 'AWS_ENDPOINT_URL');
  const reply = storeReason ? `${name}: ${escapeControls(storeReason.slice(0, maxReasonLength))}` : name;
  // Everything up to an @ is credentials.
  const endpoint = endpointUrl?.replace(/^(\w+:\/\/)?.*@/, '$1') || 'the S3 endpoint';
  const failure = (exitCode: number, id: Problem['id'], reason: string, fix: string) => {
    const message = `cannot ${action} ${url}: ${reason}`;
    return new OperationalError(exitCode, { id, severity: 'error', subject: url, message, fix });
  };
  if (name === 'NoSuchKey') return new OperationalError(exitCodes.files, backupNotFound(url));
  if (name === 'NoSuchBucket')
    return failure(
      exitCodes.configuration,
      'backup-bucket-missing',
      `the bucket does not exist at ${endpoint}`,
      `create the bucket, or correct its name or ${variable}`,
    );
  if (name === 'InvalidObjectState')
    return failure(
      exitCodes.configuration,
      'backup-archived',
      'it is in an archive storage class, such as Glacier (InvalidObjectState)',
      'retrieve the object from the archive, for example with aws s3api restore-object',
    );
  if (name === 'PreconditionFailed')
    return failure(
      exitCodes.files,
      'backup-store-failed',
      'another process created or replaced the object meanwhile',
      'run the command again',
    );
  if (action === 'open')
    return failure(
      exitCodes.configuration,
      'backup-store-denied',
      `no usable credentials were found (${code ?? name})`,
      "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or check the IAM role of the pod's ServiceAccount",
    );
  if (status === 401 || status === 403 || /AccessKey|Token/.test(name))
    return failure(
      exitCodes.configuration,
      'backup-store-denied',
      `${endpoint} denied access (${reply})`,
      /AccessKey|Token|Signature|Skewed/.test(name)
        ? 'check the credentials and the clock'
        : suggestPermission(action),
    );
  if (status === undefined && endpointUrl && !/^https?:$/.test(URL.parse(endpointUrl)?.protocol ?? ''))
    return failure(
      exitCodes.unavailable,
      'backup-store-unreachable',
      `${variable}=${endpoint} is not an HTTP or HTTPS URL`,
      `set ${variable}=https://HOST:PORT without quotes, or use http:// if the store has no TLS`,
    );
  // The SDK has no error code for this. An invalid AWS_REGION falls back to the default region, so it never gets here.
  if (String(error).includes('Region not accepted'))
    return failure(
      exitCodes.unavailable,
      'backup-store-unreachable',
      `AWS_DEFAULT_REGION=${environment.AWS_DEFAULT_REGION} is not a region name`,
      "set AWS_DEFAULT_REGION to the bucket's region, with only letters, digits and hyphens",
    );
  if (status === undefined)
    return failure(
      exitCodes.unavailable,
      'backup-store-unreachable',
      `the connection to ${endpoint} failed (${code ?? name})`,
      `check ${variable}, HTTPS_PROXY, NO_PROXY, DNS and network policies; for a private CA, set AWS_CA_BUNDLE`,
    );
  return failure(
    exitCodes.files,
    'backup-store-failed',
    `${endpoint} responded with HTTP status ${status} (${reply})`,
    status >= 500
      ? "see the store's status and log, and try again later"
      : `check that ${variable} is the store's S3 API and that AWS_REGION is the bucket's region, and see the store's log`,
  );
}

function suggestPermission(action: string): string {
  const check = `check that the credentials and the bucket's policy allow you to ${action} objects under this prefix`;
  if (action === 'delete')
    return `${check}; if the bucket forbids deletes, use --keep=all (chart: backup.retain=all)`;
  if (action !== 'write') return check;
  return `${check}; if the policy requires encryption, set AWS_S3_SSE=AES256, or AWS_S3_SSE=aws:kms and AWS_S3_SSE_KMS_KEY_ID`;
}
