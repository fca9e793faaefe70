// Builds the error for a volume that belongs to a different ensemble than its peers. Startup reports it when it queries
// those peers, and validation repeats it once the mismatch is recorded on the volume.

import { noIdentity } from '../../zookeeper/ensemble-id.ts';
import type { VolumeProblem } from '../problems.ts';

export interface NamedEnsemble {
  readonly id: string;
  /** Undefined if an earlier release recorded the mismatch. */
  readonly createdMs?: number | undefined;
}

export interface IdentityMismatch {
  /** The name of the peer, such as `server 2 (zk-1)`. */
  readonly peer: string;
  /** `served` if the mismatch was recorded earlier, and the peer may be down now. */
  readonly verb: 'serves' | 'served';
  readonly peerEnsemble: NamedEnsemble | undefined;
  readonly localEnsemble: NamedEnsemble | undefined;
  /** The ensemble that a recovery or a restore created to replace the other. Undefined if neither descends from the other. */
  readonly descendant: 'local' | 'peer' | undefined;
}

export function identityMismatchError(mismatch: IdentityMismatch): VolumeProblem {
  const { peer, verb, peerEnsemble, localEnsemble, descendant } = mismatch;
  const peerId = peerEnsemble?.id ?? noIdentity;
  const { relation, suggestFix } = adviceByDescendant[descendant ?? 'neither'];
  return {
    id: 'ensemble-identity-mismatch',
    severity: 'error',
    subject: peer,
    message: `${peer} ${verb} ${describe(peerEnsemble)}, but this volume belongs to ${describe(localEnsemble)}${relation}; ZooKeeper would mix their data`,
    fix: suggestFix(peerId),
  };
}

const adviceByDescendant = {
  local: { relation: ', which replaced it', suggestFix: replacePeersFix },
  peer: { relation: ', its predecessor', suggestFix: joinPeersFix },
  neither: { relation: '', suggestFix: chooseDataFix },
} as const;

function describe(ensemble: NamedEnsemble | undefined): string {
  const name = `ensemble ${ensemble?.id ?? noIdentity}`;
  return ensemble?.createdMs === undefined
    ? name
    : `${name} (created ${new Date(ensemble.createdMs).toISOString()})`;
}

function replacePeersFix(peerId: string): string {
  return `back up ensemble ${peerId} if clients have written to it, then discard its writes: run zk-member resync --force on its members and restart them`;
}

function joinPeersFix(peerId: string): string {
  return `to join ensemble ${peerId} and discard this volume's writes, run zk-member resync --ensemble=${peerId} here; only if the restore or recovery was a mistake, ${keepVolumeFix(peerId)}`;
}

/** The newer ensemble is not always the one to keep: a reinstall on new volumes creates an empty ensemble. */
function chooseDataFix(peerId: string): string {
  return [
    'check which ensemble has the data to keep, because a newer one may be empty',
    keepVolumeFix(peerId),
    `to discard this volume's writes, run: zk-member resync --ensemble=${peerId}`,
  ].join('; ');
}

function keepVolumeFix(peerId: string): string {
  return `to keep this volume's data and discard the writes of ensemble ${peerId}, run zk-member resync --force on its members, restart them, and run zk-member recover here`;
}
