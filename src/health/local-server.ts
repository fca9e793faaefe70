// Checks the server in this container. Unlike a remote check, it can use the server's files to explain a missing reply: the
// server may still be starting, be at its connection limit, or have a full volume. They also show whether its pod has settled.

import { uptime } from 'node:os';
import { dirname } from 'node:path';
import { runsInPod } from '../base/pod.ts';
import { readSettlingRecord } from '../server/settling-record.ts';
import type { Environment } from '../settings/sources.ts';
import { explainSettling } from '../zookeeper/settling.ts';
import { type CheckLevel, type CheckResult, toCheckResult } from './check.ts';
import { findClientPort, parsePort } from './client-port.ts';
import type { TargetResponse } from './query.ts';
import { findZooCfg, readLocalId, readServerConfiguration } from './server-config.ts';
import { applyStartupGrace, findStartRecord } from './startup-grace.ts';

export interface Attempt {
  readonly response: TargetResponse;
  readonly result: CheckResult;
}

interface LocalCheck {
  readonly level: CheckLevel;
  readonly environment: Environment;
  readonly startupSeconds: number | undefined;
}

export async function checkLocalServer(
  { level, environment, startupSeconds }: LocalCheck,
  attempt: () => Promise<Attempt>,
): Promise<Attempt> {
  // zk-entrypoint writes the start record when it launches the JVM. `applyStartupGrace` needs it from before the query.
  const startRecord = findStartRecord(dirname(findZooCfg(environment)));
  let { response, result } = await attempt();
  if (level === 'alive' && isAtConnectionLimit(response, environment)) {
    const explanation =
      'is alive, but closes new connections: ZK_MAX_CNXNS or ZK_MAX_CLIENT_CNXNS is reached';
    result = toCheckResult(result.address, { reason: 'ok', explanation });
  }
  if (startRecord) result = applyStartupGrace(result, response, startRecord, startupSeconds);
  if (result.reason === 'ok')
    return { response, result: level === 'alive' ? result : failWhileSettling(result, environment) };
  const { explainFullVolume } = await import('./full-volume.ts');
  return { response, result: explainFullVolume(result, response, environment) };
}

/** Applies to every check but liveness, because any of them may be the pod's readiness probe. */
function failWhileSettling(result: CheckResult, environment: Environment): CheckResult {
  const record = runsInPod(environment) ? readSettlingRecord() : undefined;
  const remainingSeconds = Math.ceil((record?.readyAtUptime ?? 0) - uptime());
  if (remainingSeconds <= 0) return result;
  const explanation = explainSettling(remainingSeconds);
  return toCheckResult(result.address, { ...result, reason: 'settling', explanation });
}

/**
 * True if the server's own client port closed the connection without a reply, as ZooKeeper does at its connection limit. That
 * proves liveness, because a frozen JVM would leave the connection in the backlog. A restart would not help: it would only
 * move the clients to the next server. A mismatch between TLS and plaintext also closes the connection, so it is excluded.
 */
function isAtConnectionLimit({ reply, port, tls }: TargetResponse, environment: Environment): boolean {
  if (reply.kind !== 'closed') return false;
  const configuration = readServerConfiguration(environment);
  const usedTls = tls !== undefined;
  if (port === parsePort(configuration.get('secureClientPort'))) return usedTls;
  const clientPort = findClientPort(configuration, readLocalId(configuration));
  return clientPort?.port === port && clientPort.isTls === usedTls;
}
