// Queries the other members for zk-backup and zk-restore, which also work without an ensemble.
import { readHost } from '../../base/host.ts';
import { loadServer } from '../../server/load.ts';
import { withEnsemble } from '../../server/server.ts';
import type { Invocation } from '../../settings/cli/dispatch.ts';
import { type Ensemble, resolveEnsemble } from '../../settings/members.ts';
import type { Settings } from '../../settings/resolve.ts';
import type { PeerStates } from '../../startup/decision/peer-state.ts';
import { createCommandNetwork, surveyMembers } from '../../startup/survey.ts';

export type SurveyPeers = () => Promise<PeerStates>;

/** Returns undefined if the settings define no valid ensemble. */
export function findEnsemble(settings: Settings): Ensemble | undefined {
  const resolved = resolveEnsemble(readHost(process.env), settings);
  return 'myId' in resolved ? resolved : undefined;
}

/** @param isForStartup true if startup runs the command; the other pods may then not be in DNS yet */
export async function surveyPeers(
  flags: Invocation['flags'],
  ensemble: Ensemble | undefined,
  isForStartup = false,
): Promise<PeerStates> {
  if (!ensemble) return new Map();
  const server = withEnsemble(loadServer(flags, process.env), ensemble);
  if (server.isStandalone) return new Map();
  return (await surveyMembers(server, isForStartup ? undefined : await createCommandNetwork(server))).peers;
}
