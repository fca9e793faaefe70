// Validates the values of zoo.cfg keys. An invalid value makes the server exit or, if the key becomes a system
// property, is silently ignored. scripts/known-keys.ts checks the value kinds against the class files of every release.
// The values that this file rejects were tested against ZooKeeper's parser.

import { findIntendedValue } from '../base/intended-value.ts';
import { invalidValue, matching } from '../base/parsers.ts';
import { type Problem, quote } from '../base/problem.ts';
import { isAtLeast } from './version.ts';

export interface InvalidValue {
  /** Completes "expected …". */
  readonly expected: string;
  /** The value that was probably intended; undefined if there is no evidence. */
  readonly suggestion: string | undefined;
  /** True if the server ignores the value instead of exiting. */
  readonly isIgnored: boolean;
  /** Completes "which ZooKeeper …" for an ignored value. */
  readonly effect: string;
}

export type ValueKind = 'boolean' | 'yes or no' | 'number' | 'other';

interface ValueRow {
  readonly kind: ValueKind;
  /** Names separated by whitespace. */
  readonly keys: string;
  /** Set if the server ignores an invalid value instead of exiting. */
  readonly isIgnored?: true;
  readonly pattern: RegExp;
  readonly expected: string;
  /** The first release that the rule applies to. Undefined for all releases. */
  readonly since?: string;
  /** Set if an invalid value has the effect of `true`. Java normally parses it as false. */
  readonly isOnUnlessFalse?: true;
}

const boolean = {
  kind: 'boolean',
  pattern: /^(?:true|false)$/i,
  expected: 'true or false',
} as const;

/**
 * The validation rules: each row says which values its keys accept. If a key is in several rows, the first row that
 * applies to the version is used.
 */
export const keyValues: readonly ValueRow[] = [
  {
    ...boolean,
    keys: `
    jvm.pause.monitor localSessionsEnabled localSessionsUpgradingEnabled multiAddress.enabled
    multiAddress.reachabilityCheckEnabled portUnification quorum.auth.enableSasl
    quorum.auth.learnerRequireSasl quorum.auth.serverRequireSasl quorumListenOnAllIPs reconfigEnabled
    sslQuorum sslQuorumReloadCertFiles standaloneEnabled syncEnabled
  `,
  },
  {
    ...boolean,
    isIgnored: true,
    keys: `
    admin.forceHttps admin.needClientAuth admin.portUnification admin.restore.enabled admin.snapshot.enabled
    audit.enable client.certReload client.portUnification clientTcpKeepAlive
    closeSessionTxn.enabled connection_throttle_weight_enabled datadir.autocreate db.autocreate
    DigestAuthenticationProvider.enabled digest.enabled emulate353TTLNodes enableEagerACLCheck
    enforce.auth.enabled enforceQuota extendedTypesEnabled fips-mode
    follower.skipLearnerRequestToNextProcessor forceSnapshotSync
    forward_learner_requests_to_commit_processor_disabled IPAuthenticationProvider.usexforwardedfor
    jmx.log4j.disable kerberos.canonicalizeHostNames
    leader.closeSocketAsync learner.asyncSending learner.closeSocketAsync
    messageTracker.Enabled metricsProvider.exportJvmInfo netty.advancedFlowControl.enabled
    netty.server.earlyDropSecureConnectionHandshakes observer.syncEnabled pathStats.enabled
    request_stale_connection_check request_stale_latency_check request_throttle_drop_stale
    serializeLastProcessedZxid.enabled sessionRequireClientSASLAuth ssl.allowReverseDnsLookup
    ssl.clientHostnameVerification ssl.crl ssl.hostnameVerification ssl.ocsp ssl.quorum.allowReverseDnsLookup
    ssl.quorum.clientHostnameVerification ssl.quorum.crl ssl.quorum.hostnameVerification ssl.quorum.ocsp
    tcpKeepAlive
  `,
  },
  { ...boolean, isIgnored: true, keys: 'allowSaslFailedClients', since: '3.5.0' },
  { ...boolean, isIgnored: true, keys: 'admin.enableServer', since: '3.10.0' },
  // ZooKeeper compares the keys in the next two rows with one exact word.
  {
    kind: 'boolean',
    keys: `
    allowSaslFailedClients follower.nodelay kerberos.removeHostFromPrincipal
    kerberos.removeRealmFromPrincipal leader.nodelay requireKerberosConfig
  `,
    isIgnored: true,
    pattern: /^(?:true|[Ff][Aa][Ll][Ss][Ee])$/,
    expected: 'true in lowercase, or false',
  },
  {
    kind: 'boolean',
    keys: 'admin.enableServer',
    isIgnored: true,
    isOnUnlessFalse: true,
    pattern: /^(?:false|[Tt][Rr][Uu][Ee])$/,
    expected: 'false in lowercase, or true',
  },
  {
    kind: 'yes or no',
    keys: 'forceSync leaderServes skipACL',
    isIgnored: true,
    pattern: /^(?:yes|no)$/,
    expected: 'yes or no',
  },
  {
    kind: 'number',
    keys: `
    clientPortListenBacklog cnxTimeout connectToLearnerMasterLimit jvm.pause.info-threshold.ms
    jvm.pause.sleep.time.ms jvm.pause.warn-threshold.ms multiAddress.reachabilityCheckTimeoutMs
    observerMasterPort quorum.cnxn.threads.size
  `,
    pattern: /^[+-]?\d{1,9}$/,
    expected: 'a whole number of up to nine digits',
  },
  {
    kind: 'number',
    keys: `
    admin.httpVersion admin.idleTimeout admin.rateLimiterIntervalInMS bitHashCacheSize commitLogCount
    commitProcessor.maxCommitBatchSize commitProcessor.maxReadBatchSize commitProcessor.numWorkerThreads
    commitProcessor.shutdownTimeout connection_throttle_fill_count connection_throttle_fill_time
    connection_throttle_freeze_time connection_throttle_global_session_weight
    connection_throttle_local_session_weight connection_throttle_renew_session_weight
    connection_throttle_tokens electionPortBindRetry fastleader.minNotificationInterval flushDelay
    fsync.warningthresholdms globalOutstandingLimit intBufferStartingSizeBytes ipReachableTimeout
    jute.maxbuffer.extrasize kerberos.minReLoginTimeMs kerberos.shutdownTimeoutMs largeRequestMaxBytes
    largeRequestThreshold leader.ackLoggingFrequency leader.maxConcurrentDiffSyncs
    leader.maxConcurrentSnapSyncs leader.maxConcurrentSnapshots leader.maxConcurrentSnapshotTimeout
    leader.maxTimeToWaitForEpoch leaderConnectDelayDuringRetryMs maxBatchSize
    maxGetChildrenResponseCacheSize maxInProcessingDeadWatchers maxResponseCacheSize maxWriteQueuePollTime
    messageTracker.BufferSize multiRead.maxOps multiRead.maxResponseBytes
    netty.server.outstandingHandshake.limit nio.directBufferBytes nio.numSelectorThreads
    nio.numWorkerThreads nio.sessionlessCnxnTimeout nio.shutdownTimeout observer.election.DelayMs
    observer.reconnectDelayMs observerMaster.sizeLimit pathStats.delay pathStats.initialDelay
    pathStats.maxDepth pathStats.slotCapacity pathStats.slotDuration pathStats.topPathMax preAllocSize
    quorumCnxnTimeoutMs request_throttle_max_requests request_throttle_stall_time
    request_throttler.shutdownTimeout snapCount snapSizeLimitInKb throttled_op_wait_time
    txnLogSizeLimitInKb watcherCleanIntervalInSeconds watcherCleanThreadsNum watcherCleanThreshold
  `,
    isIgnored: true,
    pattern: /^[+-]?(?:\d{1,18}|0x[0-9a-f]{1,15})$/i,
    expected: 'a whole number',
  },
  {
    kind: 'number',
    keys: `
    connection_throttle_decrease_ratio connection_throttle_drop_decrease connection_throttle_drop_increase
    snapshotSizeFactor
  `,
    isIgnored: true,
    pattern: /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i,
    expected: 'a number',
  },
  {
    kind: 'number',
    keys: 'electionAlg',
    since: '3.6.0',
    pattern: /^\+?0*3$/,
    expected: '3',
  },
  {
    kind: 'number',
    keys: 'electionAlg',
    pattern: /^\+?0*[0-3]$/,
    expected: 'a whole number from 0 to 3',
  },
  {
    kind: 'other',
    keys: 'peerType',
    pattern: /^(?:participant|observer)$/i,
    expected: 'participant or observer',
  },
];

const rowsByKey = Map.groupBy(
  keyValues.flatMap((row) =>
    row.keys
      .trim()
      .split(/\s+/)
      .map((key) => ({ ...row, key })),
  ),
  ({ key }) => key,
);

/**
 * Returns undefined for a key that is not in the table: it accepts any text, or the toolkit has its own setting for it.
 */
export function kindOf(key: string): ValueKind | undefined {
  return rowsByKey.get(key)?.[0]?.kind;
}

/** Explains why a value is invalid, or returns undefined if it is valid. An unknown version is treated as the newest. */
export function findInvalidValue(
  key: string,
  value: string,
  version: string | undefined,
): InvalidValue | undefined {
  const row = rowsByKey
    .get(key)
    ?.find(({ since }) => since === undefined || version === undefined || isAtLeast(version, since));
  if (row === undefined || row.pattern.test(value)) return undefined;
  const { kind, expected, pattern, isIgnored = false, isOnUnlessFalse = false } = row;
  const effect = kind === 'boolean' ? `treats as ${isOnUnlessFalse}` : 'ignores';
  return {
    expected,
    isIgnored,
    effect,
    suggestion: findIntendedValue(value, matching(expected, pattern, String)),
  };
}

/** The lines that weaken security, with their consequences. */
const weakeningLines: readonly (readonly [RegExp, string])[] = [
  [/^skipACL=yes$/, 'turns off all ACL checks'],
  [/^allowSaslFailedClients=true$/, 'admits clients whose authentication fails'],
  [/portUnification=true$/, 'accepts plaintext as well as TLS'],
  [/hostnameVerification=false$/i, 'accepts any certificate from the CA'],
];
/** Removing such a line could turn off the protection that it was meant to turn on. */
const securityKey = /ssl|sasl|auth|https|^admin\.enableServer$/i;

function suggestCorrection(key: string, suggestion: string | undefined): string {
  const line = `${key}=${suggestion}`;
  const [, consequence] = weakeningLines.find(([pattern]) => pattern.test(line)) ?? [];
  if (consequence) return `remove the line, or write ${line}, which ${consequence}`;
  const correction = suggestion === undefined ? 'correct the value' : `write ${line}`;
  return securityKey.test(key) ? correction : `${correction}, or remove the line`;
}

/** @param origin names the entry and its source in the message */
export function checkValue(
  origin: string,
  [key, value]: readonly [key: string, value: string],
  version: string | undefined,
): Problem | undefined {
  const invalid = findInvalidValue(key, value, version);
  if (invalid === undefined) return undefined;
  const { expected, suggestion, isIgnored, effect } = invalid;
  const fix = suggestCorrection(key, suggestion);
  if (!isIgnored) return invalidValue(origin, expected, value, fix);
  return {
    id: 'value-ignored',
    severity: 'warning',
    subject: origin,
    message: `${origin} is ${quote(value)}, which ZooKeeper ${effect}: it reads ${expected}`,
    fix,
  };
}
