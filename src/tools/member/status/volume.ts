// Reports the state of the local volume for zk-member status: the ensemble that its data belongs to, a request that is
// waiting for the next startup, and earlier data that was set aside.

import { existsSync, readdirSync } from 'node:fs';
import { ignoreErrors } from '../../../base/files.ts';
import { findRestoreExpiryReason } from '../../../volume/changes/staged-restore.ts';
import { readVolume } from '../../../volume/read.ts';
import { findExpiryReason } from '../../../volume/records/expiry.ts';
import { readResyncRequest } from '../../../volume/records/resync-request.ts';
import { resolveVolumeState } from '../../../volume/state.ts';
import type { DataDirs, Volume } from '../../../volume/volume.ts';
import { currentIdentities, type DataProvenance, distinctIds } from '../../../zookeeper/ensemble-id.ts';
import { parsePublishedState } from '../../../zookeeper/published-state.ts';
import type { LocalMember } from '../local-member.ts';
import { type QueryTarget, queryMember, type ServingState } from '../query.ts';

export interface QueriedMember extends QueryTarget {
  /** Undefined if the member is not serving. */
  readonly serving: ServingState | undefined;
}

export interface VolumeReport {
  /** The ID of the ensemble that this volume belongs to. If the volume has no ID, the ID of the serving peers. */
  readonly ensembleId: string | undefined;
  /** The IDs of any other ensembles that serving peers belong to. Normally empty. */
  readonly otherEnsembleIds: readonly string[];
  readonly pendingRequest: 'recover' | 'restore' | 'resync' | undefined;
  /** Set if the next startup will discard the pending request. */
  readonly expiryReason?: string | undefined;
  /** The directories in which a resync or a restore has kept the volume's earlier data. */
  readonly setAsideDirectories: readonly string[];
}

export async function reportVolume(
  local: LocalMember,
  members: readonly QueriedMember[],
): Promise<VolumeReport> {
  const { values } = local.instance.settings;
  const { volume } = readVolume(values.dataDir, values.dataLogDir);
  const self = { identity: resolveVolumeState(volume).identity, epoch: volume.fingerprint.epoch?.value };
  const peers = await queryPeerProvenance(local, members);
  // A server that kept running through a recovery still reports the old ensemble ID. `currentIdentities` recognizes such
  // a server by its epoch and substitutes the new ID, so that it is not reported as a mismatch.
  const [ensembleId, ...otherEnsembleIds] = distinctIds(currentIdentities([self, ...peers]));
  return {
    ensembleId,
    otherEnsembleIds,
    pendingRequest: findPendingRequest(volume, values),
    expiryReason: findRequestExpiryReason(volume, values),
    setAsideDirectories: listEarlierData(values),
  };
}

/** Returns the data provenance of each serving peer: the identity that it started with, and the ensemble's current epoch. */
function queryPeerProvenance(
  local: LocalMember,
  members: readonly QueriedMember[],
): Promise<readonly DataProvenance[]> {
  // A follower reports the previous epoch until the first write after an election, so use the highest reported epoch.
  const highestEpoch = Math.max(0, ...members.map(({ serving }) => serving?.epoch ?? 0));
  const servingPeers = members.filter(({ id, serving }) => serving && id !== local.myId);
  return Promise.all(
    servingPeers.map(async (peer) => {
      const reply = await queryMember(local, peer, 'envi');
      const published = reply?.kind === 'answer' ? parsePublishedState(reply.text) : undefined;
      return { epoch: highestEpoch, identity: published?.identity };
    }),
  );
}

function findPendingRequest(volume: Volume, directories: DataDirs): VolumeReport['pendingRequest'] {
  if (volume.hasPendingRestore) return 'restore';
  if (readResyncRequest(directories)) return 'resync';
  return resolveVolumeState(volume).isRecoverySource ? 'recover' : undefined;
}

function findRequestExpiryReason(volume: Volume, directories: DataDirs): string | undefined {
  // The staged files may be unreadable for this user.
  if (volume.hasPendingRestore) return ignoreErrors(() => findRestoreExpiryReason(directories));
  const request = readResyncRequest(directories);
  return request?.force
    ? findExpiryReason(request.expiry, { volume, time: new Date().toISOString() })
    : undefined;
}

/** A resync renames `version-2` with the suffix `.aside-TIME`, and a restore with `.before-TIME`. */
function listEarlierData({ dataDir, dataLogDir }: DataDirs): readonly string[] {
  return [...new Set([dataDir, dataLogDir])].filter(existsSync).flatMap((directory) =>
    readdirSync(directory)
      .filter((name) => /^version-2\.(?:aside|before)-/.test(name))
      .map((name) => `${directory}/${name}`),
  );
}
