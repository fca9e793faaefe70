// Which member list a startup uses: the configured one, or the versioned one that ZooKeeper stores on the volume. Pure.
import type { ModeChoices } from '../../bootstrap/states.ts';
import type { Values } from '../../settings/table.ts';
import { isJustRestored } from '../../volume/history.ts';
import type { VolumeState } from '../../volume/state.ts';

/**
 * The mode belongs to the ensemble, so a volume without a stored member list follows its peers where the setting allows.
 * @param supportsDynamic whether the other settings are compatible with dynamic membership
 */
export function modeChoicesOf(
  membership: Values['membership'],
  { history, content, proposal }: VolumeState,
  supportsDynamic = true,
): ModeChoices {
  const wasDynamic = history?.membership === 'dynamic';
  const hasStoredList = wasDynamic && content === 'data';
  if (membership === 'dynamic' || (membership === 'auto' && hasStoredList)) return { own: 'dynamic' };
  // A recovery starts a new ensemble, which has no use for the stored list.
  if (hasStoredList) return { own: proposal ? 'static' : 'kept' };
  if (membership === 'static' || !(supportsDynamic || wasDynamic))
    return { own: 'static', versioned: 'kept' };
  if (history && isJustRestored(history)) return { own: 'dynamic' };
  const isNew = history === undefined && content === 'empty';
  return { own: wasDynamic || isNew ? 'dynamic' : 'static', plain: 'static', versioned: 'dynamic' };
}
