// Finds the ensemble that a volume's data belongs to. A server records its identity only at startup, so a server that kept
// running through a recovery has the new ensemble's writes under the old ID.
import { OperationalError } from '../../../base/problem.ts';
import { findJoinedSuccessor } from '../../../startup/decision/lineage.ts';
import { identityOf, type PeerStates } from '../../../startup/decision/peer-state.ts';
import { parseHistory, renderHistory } from '../../../volume/records/history-json.ts';
import type { Volume } from '../../../volume/volume.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { epochGap, parseIdentity, renderIdentity } from '../../../zookeeper/ensemble-id.ts';
import { logWarnings } from '../diagnostics.ts';
import type { SurveyPeers } from '../survey.ts';
import { ensembleUnconfirmed } from './problems.ts';

/** Returns the volume history for the backup, with the identity of the ensemble that last wrote to the volume. */
export async function readCurrentHistory(
  volume: Volume,
  lastZxid: bigint,
  surveyPeers: SurveyPeers,
): Promise<string | undefined> {
  const historyText = volume.history;
  const history = parseHistory(historyText);
  const identity = parseIdentity(history?.ensemble);
  const epoch = Math.max(epochOf(lastZxid), volume.fingerprint.epoch?.value || 0);
  // Without an identity, the ensemble is assumed to have started at epoch 0, as a bootstrapped ensemble does.
  const startingEpoch = identity?.epoch ?? 0;
  // An election increases the epoch by one, but a recovery skips `epochGap` epochs.
  const mayHaveJoinedSuccessor = epoch >= startingEpoch + epochGap;
  if (!history || !mayHaveJoinedSuccessor) return historyText;
  const peers = await surveyPeers().catch((error: unknown): PeerStates => {
    // A backup needs only the volume, so it must work without valid server settings.
    if (error instanceof OperationalError) return new Map();
    throw error;
  });
  const peerIdentities = [...peers.values()].flatMap((state) => identityOf(state) ?? []);
  const successor = findJoinedSuccessor({ identity, epoch }, peerIdentities);
  if (successor) return renderHistory({ ...history, ensemble: renderIdentity(successor) });
  // Warn if the recorded ID may be outdated and no peer could confirm or refute it. A single server has no successor to join.
  const hadPeers = history.started.members.servers.size > 1;
  if (identity && hadPeers && peerIdentities.length === 0) logWarnings([ensembleUnconfirmed(identity.id)]);
  return historyText;
}
