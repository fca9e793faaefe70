// Evaluates a server's reply to a four-letter command, to decide whether the server is alive, ready or in sync.

import { quote } from '../base/problem.ts';
import type { Reason } from '../base/problem-ids.ts';
import { addressText } from '../zookeeper/address.ts';
import { zxidText } from '../zookeeper/data/zxid.ts';
import {
  isDnsFailure,
  noDataZxid,
  parseMntr,
  parseSrvr,
  type Reply,
  readHoldReason,
  readWaitReason,
  type ServerStatus,
} from '../zookeeper/status.ts';

export type CheckLevel = 'alive' | 'ready' | 'synced';

interface Outcome {
  readonly reason: 'ok' | Reason;
  /** Continues a sentence that begins with the server's address, such as `is ready, leader`. */
  readonly explanation: string;
  /** The parsed reply to srvr, such as the mode and the zxid. Present only if the reply was complete. */
  readonly serverStatus?: ServerStatus;
  /** Set if the server's state is unknown, because DNS gave no answer. */
  readonly isUnresolved?: true;
}

export interface CheckResult extends Outcome {
  readonly address: string;
  /** One line with the reason, the address and the explanation. */
  readonly text: string;
}

export interface CheckRequest {
  readonly host: string;
  readonly port: number;
  readonly level: CheckLevel;
  /** Set if the connection used TLS. */
  readonly tls?: object | undefined;
  /** The time limit to report after a timeout. */
  readonly timeoutMs?: number | undefined;
  readonly allowReadOnly?: boolean;
  /** The synced followers that a leader needs, if its metrics do not show that number. */
  readonly neededFollowers?: number | undefined;
}

/** The command that checks each level. A server answers ruok even without a quorum, so readiness needs srvr. */
export const commandForLevel: Readonly<Record<CheckLevel, string>> = {
  alive: 'ruok',
  ready: 'srvr',
  synced: 'mntr',
};

const whitelistRejection = /^[a-z]{4} is not executed because it is not in the whitelist\.\n?$/;
const notServingReply = /^This ZooKeeper instance is not currently serving requests\n?$/;

export function evaluateReply(request: CheckRequest, reply: Reply): CheckResult {
  const result = toCheckResult(addressText(request), classifyReply(request, reply));
  return isDnsFailure(reply) ? { ...result, isUnresolved: true } : result;
}

export function toCheckResult(address: string, outcome: Outcome): CheckResult {
  return { ...outcome, address, text: `${outcome.reason}: ${address} ${outcome.explanation}` };
}

function pass(explanation: string): Outcome {
  return { reason: 'ok', explanation };
}

function fail(reason: Reason, explanation: string): Outcome {
  return { reason, explanation };
}

function classifyReply(request: CheckRequest, reply: Reply): Outcome {
  const command = commandForLevel[request.level];
  switch (reply.kind) {
    case 'refused':
      return fail(
        'refused',
        'refused the connection: the server has not started, or listens on another port or address',
      );
    case 'closed':
      return fail(
        'silent',
        `closed the connection without a reply to ${command}: maxClientCnxns (ZK_MAX_CLIENT_CNXNS) or maxCnxns (ZK_MAX_CNXNS) is reached, or ${request.tls ? 'this is not the TLS port' : 'the port expects TLS (--tls)'}`,
      );
    case 'timeout':
      return fail('timeout', explainTimeout(request, reply));
    case 'unreachable':
      return fail('unreachable', explainUnreachable(reply.code));
    case 'tls-failed':
      return fail('unexpected', `failed the TLS handshake (${reply.code}): ${suggestTlsFix(reply.code)}`);
    case 'answer':
      if (reply.exceededLimit)
        return fail('unexpected', `sent a reply to ${command} above the limit of ${reply.exceededLimit}`);
      return classifyAnswer(request, reply.text) ?? unexpectedAnswer(command, reply.text);
  }
}

/** Like the functions that it calls, returns undefined if it does not recognize the answer. */
function classifyAnswer(
  { level, allowReadOnly = false, neededFollowers }: CheckRequest,
  answer: string,
): Outcome | undefined {
  switch (level) {
    case 'alive':
      return evaluateLiveness(answer);
    case 'ready':
      return explainRejection(commandForLevel.ready, answer) ?? evaluateReadiness(answer, allowReadOnly);
    case 'synced':
      return explainRejection(commandForLevel.synced, answer) ?? evaluateSyncState(answer, neededFollowers);
  }
}

/** Any answer from ZooKeeper passes, even a rejection, because it proves that the server is running. */
function evaluateLiveness(answer: string): Outcome | undefined {
  if (answer === 'imok') return pass('is alive');
  if (whitelistRejection.test(answer))
    return pass(`is alive, but ruok is not on its whitelist: ${whitelistFix('ruok')}`);
  if (notServingReply.test(answer)) return pass('is alive, not serving');
  const serverStatus = parseSrvr(answer);
  return serverStatus && { ...pass(`is alive, ${serverStatus.mode}`), serverStatus };
}

/** Recognizes the answers with which a server declines to run a command. */
function explainRejection(command: string, answer: string): Outcome | undefined {
  if (whitelistRejection.test(answer))
    return fail('unexpected', `rejects ${command}, which is not on its whitelist: ${whitelistFix(command)}`);
  if (notServingReply.test(answer))
    return fail('not-serving', 'does not serve clients: it has no quorum yet, or lost it');
  // With ZK_HOLD_ON_VOLUME_ERROR, zk-entrypoint stays running after an error on the volume, without starting ZooKeeper.
  // In this state, called "on hold", it answers ruok with imok and other commands with the error.
  const holdReason = readHoldReason(answer);
  if (!holdReason) return undefined;
  return fail('not-serving', `is on hold: ${toPrintableLine(holdReason)}`);
}

/**
 * Explains why a server is not serving, if its zk-entrypoint is waiting for peers.
 * @param reply the server's reply to `waitReasonCommand`
 */
export function withWaitReason(result: CheckResult, reply: Reply): CheckResult {
  const reason = reply.kind === 'answer' ? readWaitReason(reply.text) : undefined;
  if (reason === undefined) return result;
  return toCheckResult(result.address, fail('not-serving', `is waiting: ${toPrintableLine(reason)}`));
}

function toPrintableLine(problems: string): string {
  return problems.replace(/\n */g, '; ').replace(/[^\x20-\x7e]/g, '?');
}

function evaluateReadiness(answer: string, allowReadOnly: boolean): Outcome | undefined {
  const serverStatus = parseSrvr(answer);
  if (!serverStatus) return undefined;
  const { mode, zxid } = serverStatus;
  // A standalone server whose empty volume was never initialized reports zxid -1. ZooKeeper refuses clients that have
  // seen a newer zxid than its own, and a new client starts at 0, so this server refuses all of them.
  if (mode === 'standalone' && zxid === noDataZxid)
    return fail(
      'not-serving',
      'rejects every session because its empty volume was not initialized: run zk-gen-config and restart the server',
    );
  if (mode === 'read-only' && !allowReadOnly)
    return {
      ...fail(
        'read-only',
        'serves only reads because it has no quorum: use --allow-read-only to pass this check',
      ),
      serverStatus,
    };
  return { ...pass(`is ready, ${mode}`), serverStatus };
}

function evaluateSyncState(answer: string, neededFollowers: number | undefined): Outcome | undefined {
  const metrics = parseMntr(answer);
  if (!metrics) return undefined;
  const notSyncedReason = explainNotSynced(metrics, neededFollowers);
  const mode = metrics.get('zk_server_state') ?? 'unknown';
  if (notSyncedReason === undefined) return pass(`is synced, ${mode}`);
  if (mode === 'read-only') return fail('read-only', 'serves only reads because it has no quorum');
  return fail('not-synced', `is not in sync: ${notSyncedReason}`);
}

function whitelistFix(command: string): string {
  return `add ${command} to 4lw.commands.whitelist (ZK_4LW_COMMANDS_WHITELIST)`;
}

/** Explains from the mntr metrics why a server is not in sync. Returns undefined if it is in sync. */
function explainNotSynced(
  metrics: ReadonlyMap<string, string>,
  neededFollowers: number | undefined,
): string | undefined {
  const mode = metrics.get('zk_server_state');
  const state = metrics.get('zk_peer_state');
  if (mode === 'standalone') return undefined;
  // zk_peer_state ends with the ZAB phase, as in `following - broadcast`. The broadcast phase begins once the server is
  // in sync. Servers before 3.6 do not report the metric, but their followers serve only once they are in sync.
  if (state !== undefined && !state.endsWith(' - broadcast')) return `zk_peer_state is ${quote(state)}`;
  if (mode === 'follower' || mode === 'observer') return undefined;
  if (mode !== 'leader') return `zk_server_state is ${quote(mode ?? '')}`;
  const followers = Number(metrics.get('zk_synced_followers'));
  // Servers before 3.6 do not report zk_quorum_size, so count the connected followers plus the leader instead.
  const voters = Number(metrics.get('zk_quorum_size') ?? Number(metrics.get('zk_followers')) + 1);
  const needed = neededFollowers ?? Math.floor(voters / 2);
  if (followers >= needed) return undefined;
  return `${followers} synced followers, a quorum of ${voters} servers needs ${needed}`;
}

/** The timeout includes the startup of Node, so a value below this limit was probably meant as seconds. */
const minPracticalTimeoutMs = 100;

function explainTimeout(
  { level, timeoutMs, tls }: CheckRequest,
  { isResolving, isConnected, text }: Reply & { kind: 'timeout' },
): string {
  const command = commandForLevel[level];
  const inTime = timeoutMs === undefined ? 'in time' : `in time (${timeoutMs} ms)`;
  if (timeoutMs !== undefined && timeoutMs < minPracticalTimeoutMs)
    return `did not reply to ${command} ${inTime}: --timeout is in milliseconds; for seconds, use --timeout=${timeoutMs}s`;
  if (isResolving) return `was not queried: the DNS lookup did not finish ${inTime}`;
  if (!isConnected)
    return `did not accept the connection ${inTime}: the server is frozen, or packets are dropped`;
  return text
    ? `did not complete its reply to ${command} ${inTime}, only ${toPrintable(text)}`
    : `did not reply to ${command} ${inTime}: the server is frozen or overloaded${tls ? '' : ', or the port expects TLS (--tls)'}`;
}

function explainUnreachable(code: string): string {
  return /^(?:ENOTFOUND|EAI_)/.test(code)
    ? `cannot be reached: the host name does not resolve (${code})`
    : `cannot be reached (${code})`;
}

function suggestTlsFix(code: string): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return 'pass the name in its certificate to --server-name';
  if (code === 'CERT_HAS_EXPIRED') return 'its certificate or a CA certificate has expired; renew it';
  if (code === 'CERT_NOT_YET_VALID')
    return "its certificate or a CA certificate is not valid yet; check this machine's clock";
  if (code === 'INVALID_PURPOSE') return 'reissue its certificate with the extended key usage serverAuth';
  // Java sends CERTIFICATE_UNKNOWN for every client certificate that fails validation.
  if (/ALERT_(?:CERTIFICATE_(?:UNKNOWN|EXPIRED)|UNKNOWN_CA)/.test(code))
    return 'it rejected the client certificate; check the expiry, the issuer and the extended key usage clientAuth';
  if (/CERT|ISSUER|SELF_SIGNED|VERIFY/.test(code) && !code.startsWith('ERR_SSL'))
    return 'pass a PEM file with the trusted CA certificates to --ca';
  if (code.includes('ALERT')) return 'it may require a client certificate (--cert and --key, or --pkcs12)';
  return 'the port may not expect TLS';
}

function unexpectedAnswer(command: string, answer: string): Outcome {
  const isTlsAlert = answer.startsWith('\x15\x03');
  const cause = isTlsAlert ? 'the port expects TLS (--tls)' : 'another program may be listening on this port';
  return fail('unexpected', `sent an unexpected reply to ${command}, ${toPrintable(answer)}: ${cause}`);
}

/** Escapes received bytes, so that they cannot control the terminal. */
function toPrintable(text: string): string {
  return quote(text).replace(
    /[^\x20-\x7e]/g,
    (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

/** Encodes the output of `zk-ok --json` for one server. The keys are a released interface. */
export function encodeCheckResult(
  level: CheckLevel | 'session',
  { reason, text, serverStatus }: CheckResult,
  attempts: number,
) {
  const latency = serverStatus?.latencyMs;
  return {
    level,
    healthy: reason === 'ok',
    reason,
    text,
    mode: serverStatus?.mode ?? null,
    zxid: serverStatus?.zxid === undefined ? null : zxidText(serverStatus.zxid),
    latency: latency ? { min: latency.min, avg: latency.avg, max: latency.max } : null,
    version: serverStatus?.version ?? null,
    attempts,
  };
}
