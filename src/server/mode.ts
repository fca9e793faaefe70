// Chooses a server's membership mode (see `MembershipMode`) from ZK_MEMBERSHIP and the volume. The mode belongs to the whole
// ensemble, so a server without a stored list may have to switch once it has queried its peers.

import type { SettingValues } from '../settings/table.ts';
import { isJustRestored } from '../volume/records/history.ts';
import type { VolumeState } from '../volume/state.ts';
import type { MembershipMode } from '../zookeeper/membership-mode.ts';

export interface ModeChoices {
  /** The mode before the peers have been queried. */
  readonly initial: MembershipMode;
  /** The mode to switch to if the peers' member list has no version, as with static membership. */
  readonly withUnversionedPeers?: MembershipMode;
  /** The mode to switch to if the peers' member list has a version, as in the modes `dynamic` and `kept`. */
  readonly withVersionedPeers?: MembershipMode;
}

export function findModeChoices(
  membership: SettingValues['membership'],
  volumeState: VolumeState,
  { otherSettingsRequireStatic = false } = {},
): ModeChoices {
  if (membership === 'dynamic') return { initial: 'dynamic' };
  if (membership === 'static') return staticChoices(volumeState);
  // `auto` yields to the other settings, unless the volume has already been used with dynamic membership.
  if (otherSettingsRequireStatic && !wasDynamic(volumeState)) return staticChoices(volumeState);
  return automaticChoices(volumeState);
}

function staticChoices({ hasStoredList, proposedIdentity }: VolumeState): ModeChoices {
  if (!hasStoredList) return { initial: 'static', withVersionedPeers: 'kept' };
  // A recovery starts a new ensemble from this volume's data, and that ensemble has no use for the old list.
  const isBeingRecovered = proposedIdentity !== undefined;
  return { initial: isBeingRecovered ? 'static' : 'kept' };
}

function automaticChoices(volumeState: VolumeState): ModeChoices {
  const { hasStoredList, history, content } = volumeState;
  if (hasStoredList) return { initial: 'dynamic' };
  // A restored backup starts a new ensemble, so the peers do not determine its mode.
  if (history && isJustRestored(history)) return { initial: 'dynamic' };
  const isNewVolume = history === undefined && content === 'empty';
  return {
    initial: isNewVolume || wasDynamic(volumeState) ? 'dynamic' : 'static',
    withUnversionedPeers: 'static',
    withVersionedPeers: 'dynamic',
  };
}

function wasDynamic({ history }: VolumeState): boolean {
  return history?.membership === 'dynamic';
}
