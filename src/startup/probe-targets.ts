// Chooses the servers that zk-ok and zk-metrics query. A server that is on hold, is waiting with dynamic membership, or is
// restoring a backup has no zoo.cfg yet, so only its settings have its port.

import { existsSync } from 'node:fs';
import type { TargetFlags } from '../health/options.ts';
import { findZooCfg } from '../health/server-config.ts';
import { readTargets, type Target } from '../health/targets.ts';

/** @throws {OperationalError} for hosts and ports that cannot be parsed */
export async function resolveTargets(
  { host, tls: isTls = false }: TargetFlags,
  port: string | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<readonly Target[]> {
  const targets = readTargets(host, port, isTls, environment);
  const [target] = targets;
  if (!target?.mayTryZooCfgPort || existsSync(findZooCfg(environment))) return targets;
  // The default port is not tried first, because another server on this host could answer on it.
  const { applyLocalSettings } = await import('./deployment.ts');
  return [await applyLocalSettings(target, isTls, environment)];
}
