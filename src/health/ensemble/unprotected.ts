// Warns about servers that run without the startup checks and the guard, because a custom script or another image started
// them. bin/internal/warn-unprotected.sh writes the same warning to the server's log.

import { existsSync } from 'node:fs';
import type { Problem } from '../../base/problem.ts';
import type { Environment } from '../../settings/sources.ts';
import { lockPath } from '../../volume/paths.ts';
import { readLocalId, readServerConfiguration } from '../server-config.ts';
import { formatNames, isVoter, type MemberState } from './status.ts';

export function checkUnprotected(
  states: readonly MemberState[],
  environment: Environment,
): readonly Problem[] {
  // The only voter of an ensemble may have no state to publish.
  const mustPublish = states.filter(isVoter).length > 1;
  const local = findLocalOnUncheckedVolume(states, environment);
  const unprotected = states.filter((state) => state === local || (mustPublish && state.lacksPublishedState));
  if (unprotected.length === 0) return [];
  const names = formatNames(unprotected);
  return [
    {
      id: 'server-unprotected',
      severity: 'warning',
      subject: names,
      message: `${names} started without zk-entrypoint, so nothing protects the data if a volume is lost, damaged or full`,
      fix: 'in the zk-bootstrap image, replace the line that starts ZooKeeper with: exec zk-entrypoint',
    },
  ];
}

/** A custom whitelist rarely allows envi, but the volume also has evidence: the startup checks leave a lock file. */
function findLocalOnUncheckedVolume(
  states: readonly MemberState[],
  environment: Environment,
): MemberState | undefined {
  const configuration = readServerConfiguration(environment);
  const dataDir = configuration.get('dataDir')?.trim();
  if (!dataDir || !existsSync(`${dataDir}/version-2`) || existsSync(lockPath(dataDir))) return undefined;
  const myId = Number(readLocalId(configuration));
  const local = states.length === 1 ? states[0] : states.find(({ member }) => member.id === myId);
  const isRunning = local?.ready.reason === 'ok' || local?.ready.reason === 'not-serving';
  return isRunning ? local : undefined;
}
