// Compares the members of a dynamic ensemble with the members that the local pod's StatefulSet, or else its settings, call for.

import type { Role } from '../../zookeeper/server-line.ts';
import { type Conclusion, fail } from './conclusion.ts';
import type { EnsembleMember } from './members.ts';

export interface DesiredState {
  /** The desired role by server ID. */
  readonly roles: ReadonlyMap<number, Role>;
  /** True if the member belongs to this deployment: it is in the configured list, or is any pod of the local StatefulSet. */
  isOwn(member: EnsembleMember): boolean;
}

/**
 * Adds a note if the members are not the desired members. With --strict, that also fails the check. The comparison is skipped
 * while another deployment has all votes, as during a move.
 */
export function compareWithDesired(
  { isHealthy, text }: Conclusion,
  members: readonly EnsembleMember[],
  desired: DesiredState,
  isStrict: boolean,
): Conclusion {
  const hasOwnVoter = members.some((member) => member.role === 'participant' && desired.isOwn(member));
  if (!hasOwnVoter) return { isHealthy, text: `${text}; this deployment has no vote` };
  const difference = findDifference(members, desired);
  if (difference === undefined) return { isHealthy, text };
  const noted = { isHealthy, text: `${text}; ${difference}: zk-member status` };
  return isStrict ? fail(noted, 'members-differ') : noted;
}

/** Adds a note if a configured server is not a member. That never fails the check, because it can have left on purpose. */
export function compareWithConfigured(
  { isHealthy, text }: Conclusion,
  members: readonly EnsembleMember[],
  configuredIds: readonly number[],
): Conclusion {
  const absent = describeAbsent(members, configuredIds);
  return { isHealthy, text: absent ? `${text}; configured ${absent}: zk-member status` : text };
}

function describeAbsent(members: readonly EnsembleMember[], ids: readonly number[]): string | undefined {
  const absent = ids.filter((id) => !members.some((member) => member.id === id));
  if (absent.length === 0) return undefined;
  return absent.length === 1
    ? `server ${absent[0]} is not a member`
    : `servers ${absent.join(', ')} are not members`;
}

function findDifference(
  members: readonly EnsembleMember[],
  { roles, isOwn }: DesiredState,
): string | undefined {
  if (members.length !== roles.size) {
    const absent = describeAbsent(members, [...roles.keys()]);
    return `there are ${members.length} members, but ${roles.size} are desired${absent ? ` (${absent})` : ''}`;
  }
  for (const [id, role] of roles) {
    const member = members.find((candidate) => candidate.id === id && isOwn(candidate));
    if (member === undefined) return `server ${id} is desired, but is not a member`;
    if (member.role !== role) return `server ${id} has the role ${member.role} instead of ${role}`;
  }
  return undefined;
}
