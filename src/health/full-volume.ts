// Detects when a full volume explains a failed check of the local server. zk-ok loads this module only after a failure.

import { formatSize } from '../base/format.ts';
import type { Environment } from '../settings/sources.ts';
import { findFullVolume, type Space } from '../volume/checks/space.ts';
import { readHoldReason } from '../zookeeper/status.ts';
import { type CheckResult, toCheckResult } from './check.ts';
import { findClientPort } from './client-port.ts';
import type { TargetResponse } from './query.ts';
import { readLocalId, readServerConfiguration } from './server-config.ts';

/** The failures that a full volume can cause. */
const symptoms: Partial<Record<CheckResult['reason'], string>> = {
  refused: 'refused the connection',
  silent: 'closed the connection without a reply',
  timeout: 'did not reply in time',
  'not-serving': 'does not serve clients',
  'read-only': 'serves only reads',
  'not-synced': 'is not in sync',
};

/**
 * A failed check's text guesses at a cause. If the server's volume is full, this names the volume as the cause instead.
 * The first word of the text, such as `refused`, is kept because scripts match it.
 */
export function explainFullVolume(
  result: CheckResult,
  response: TargetResponse,
  environment: Environment,
): CheckResult {
  const { reply, port } = response;
  const symptom = symptoms[result.reason];
  // If zk-entrypoint stopped at a volume error, it answers in ZooKeeper's place, and its reply already has the cause.
  if (!symptom || (reply.kind === 'answer' && readHoldReason(reply.text))) return result;
  const space = findFullServerVolume(port, readServerConfiguration(environment));
  if (!space) return result;
  const free = space.hasInodes ? formatSize(space.freeBytes) : 'no inodes';
  const cause = `${space.directory} has ${free} free (volume-full); expand the volume, then restart the server`;
  return toCheckResult(result.address, { ...result, explanation: `${symptom}: ${cause}` });
}

/** Returns undefined if the volume has space, or if the configuration belongs to a server on another port. */
function findFullServerVolume(port: number, configuration: ReadonlyMap<string, string>): Space | undefined {
  const ports = [
    findClientPort(configuration, readLocalId(configuration))?.port,
    Number(configuration.get('secureClientPort')),
  ];
  const dataDir = configuration.get('dataDir')?.trim();
  if (!dataDir || !ports.includes(port)) return undefined;
  const dataLogDir = configuration.get('dataLogDir')?.trim() || dataDir;
  // The server may not run as root even if this probe does, so the blocks that are reserved for root do not count as free.
  const serverRunsAsRoot = false;
  return findFullVolume({ dataDir, dataLogDir }, serverRunsAsRoot);
}
