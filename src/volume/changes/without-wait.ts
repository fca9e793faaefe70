// Prepares the volume for zk-gen-config without --wait, which never queries the peers. The main file at issue is the marker,
// `initialize`, which lets an empty server vote. Writing it is safe for a standalone server, but an ensemble member must
// first learn that no peer has data.

import type { Problem } from '../../base/problem.ts';
import type { Settings } from '../../settings/resolve.ts';
import { adoptedLayoutPath } from '../paths.ts';
import { newVolumeMarker } from '../records/marker.ts';
import { hasData, type Volume } from '../volume.ts';
import { type PlannedFile, type Prerequisite, planMarker, planMarkerRemoval } from './next-state.ts';

/**
 * An empty standalone server (`bootstrap-alone`) needs the marker, or it starts at zxid -1 and rejects every client. That
 * marker is removed if the configuration is later generated for an ensemble member (`consult-peers`).
 */
export function planFilesWithoutWait(
  prerequisite: Prerequisite,
  volume: Volume,
  { values }: Settings,
): readonly PlannedFile[] {
  if (prerequisite === 'bootstrap-alone') return planMarker(newVolumeMarker, volume, values);
  // A full startup can write the same marker, but it also writes a history.
  const hasStandaloneMarker = volume.marker === newVolumeMarker && volume.history === undefined;
  return prerequisite === 'consult-peers' && hasStandaloneMarker ? planMarkerRemoval(volume, values) : [];
}

/**
 * Startup adopts a volume at another image's data directory only if it is empty (`findOtherLayout`). Once this server has written
 * there, the next startup must know that the data is its own. This plans an empty file that records that claim. A startup that
 * locks the volume needs no such file, because the lock file serves the same purpose.
 */
export function planClaim({ isLayoutAdopted, values }: Settings): readonly PlannedFile[] {
  return isLayoutAdopted ? [{ path: adoptedLayoutPath(values.dataDir), text: '' }] : [];
}

/** Warns that the empty members of an ensemble elect no leader without the marker. */
export function checkNotBootstrapped(
  prerequisite: Prerequisite,
  volume: Volume,
  { values }: Settings,
): readonly Problem[] {
  if (volume.marker !== undefined || prerequisite !== 'consult-peers' || hasData(volume)) return [];
  const subject = [...new Set([values.dataDir, values.dataLogDir])].join(' and ');
  return [
    {
      id: 'volume-not-bootstrapped',
      severity: 'warning',
      subject,
      message: `there is no data in ${subject}, and zk-gen-config does not query the peers; if all servers start this way, they never form a quorum`,
      fix: 'run zk-gen-config --wait or zkGenConfig.sh, or start the server with zk-entrypoint',
    },
  ];
}
