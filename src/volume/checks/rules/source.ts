// Decides whether ZK_JOIN_SERVERS still applies to a volume. The setting lists the source: the servers of another deployment,
// from which this one takes over an ensemble (docs/moving.md). Once the cut-over has removed them from the member list, the
// setting is ignored, because an unrelated ensemble may later reuse their names.

import { isSameHost } from '../../../settings/ownership.ts';
import { displayName, type Settings } from '../../../settings/resolve.ts';
import type { Member } from '../../../zookeeper/member.ts';
import type { Servers } from '../../../zookeeper/member-list.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { VolumeState } from '../../state.ts';
import type { VolumeRuleInput } from './rule.ts';

/** Returns the source's servers if the volume has no data, or if its stored list includes any of them. */
export function findSourceServers(
  { values: { joinServers = [] } }: Settings,
  { content }: VolumeState,
  stored: Servers | undefined,
): readonly Member[] {
  const isStored = ({ id, host }: Member): boolean =>
    isSameHost(stored?.get(id)?.endpoints?.host ?? '', host);
  return content !== 'data' || joinServers.some(isStored) ? joinServers : [];
}

/** Reports a ZK_JOIN_SERVERS that is set, but no longer applies. */
export function checkUnusedSource({ settings, state, stored }: VolumeRuleInput): VolumeProblem | undefined {
  if (!settings.values.joinServers || findSourceServers(settings, state, stored).length > 0) return undefined;
  const subject = displayName(settings, 'joinServers');
  const origin = state.history?.origin;
  const mayComeFromSource = origin === 'joined' || origin === 'restored';
  return {
    id: 'join-has-no-effect',
    severity: mayComeFromSource ? 'note' : 'warning',
    subject,
    message: `${subject} has no effect, because this volume has the data of an ensemble without those servers`,
    fix: 'after a cut-over, remove the setting; to attach to those servers, start every server of this deployment with a new volume',
  };
}
