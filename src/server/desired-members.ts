// Finds the desired members, which are the members that an ensemble with dynamic membership should have. They come from the
// configured member list, or else from the StatefulSet's replicas. Without either, a server joins when it is started and
// leaves with `zk-member leave`.

import type { Host } from '../base/host.ts';
import { type NoSize, queryStatefulSet } from '../kubernetes.ts';
import type { Hostname } from '../settings/hostname.ts';
import type { Settings } from '../settings/resolve.ts';
import type { MemberIdAndRole } from '../volume/membership/format.ts';

export type DesiredMembers =
  // There is no StatefulSet (`none`), its size is `unknown`, or it is being deleted or scaled to 0 (`shutting-down`).
  | NoSize
  | {
      readonly kind: 'members';
      readonly members: readonly MemberIdAndRole[];
      /**
       * True if the members come from the settings rather than the StatefulSet. Servers have different versions of
       * such a list during a rollout, so a member that it omits is removed only after that member has stopped.
       */
      readonly isConfiguredList: boolean;
    };

/** The host, settings and environment of the local server. */
export interface ServerInstance {
  readonly host: Host;
  readonly names: Hostname;
  readonly settings: Settings;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export async function queryDesiredMembers({
  host,
  names,
  settings,
  environment,
}: ServerInstance): Promise<DesiredMembers> {
  const { members } = settings.values;
  if (members !== undefined)
    return {
      kind: 'members',
      members: members.map(({ id, role }) => ({ id, role })),
      isConfiguredList: true,
    };
  const statefulSetName = names.base;
  if (!host.isPod || statefulSetName === undefined) return { kind: 'none' };
  const size = await queryStatefulSet(statefulSetName, environment);
  return size.kind === 'replicas'
    ? { kind: 'members', members: replicasToMembers(size, settings), isConfiguredList: false }
    : size;
}

/** Maps a StatefulSet's replicas to members. The highest ordinals are the observers. */
function replicasToMembers(
  { firstOrdinal, count }: { readonly firstOrdinal: number; readonly count: number },
  { values: { idOffset, observers } }: Settings,
): readonly MemberIdAndRole[] {
  return Array.from({ length: count }, (_, index) => ({
    id: firstOrdinal + index + idOffset,
    role: index < count - observers ? 'participant' : 'observer',
  }));
}
