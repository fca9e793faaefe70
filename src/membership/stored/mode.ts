// Which member list a start uses: that of the settings, or the one that ZooKeeper keeps on the volume. Pure.
import type { Values } from '../../settings/table.ts';
import { isJustRestored } from '../../volume/history.ts';
import type { VolumeState } from '../../volume/state.ts';

/** `kept`: the list on the volume, which a static ensemble goes on with after it was dynamic. */
export type MembershipMode = 'static' | 'dynamic' | 'kept';

export function membershipModeOf(
  { membership }: Pick<Values, 'membership'>,
  { history, content }: VolumeState,
): MembershipMode {
  const wasDynamic = history?.membership === 'dynamic';
  switch (membership) {
    case 'dynamic':
      return 'dynamic';
    case 'auto': {
      // A new volume follows its peers, and counts as dynamic until they are asked. With a backup an ensemble begins anew.
      const isNew = history === undefined ? content === 'empty' : isJustRestored(history);
      return wasDynamic || isNew ? 'dynamic' : 'static';
    }
    case 'static':
      return wasDynamic && content === 'data' ? 'kept' : 'static';
  }
}
