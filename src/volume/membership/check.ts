// Reports conflicts between the settings and the member list that ZooKeeper stores on the volume.

import type { Ensemble } from '../../settings/members.ts';
import { nativeName, type Settings } from '../../settings/resolve.ts';
import type { ListedServer, Servers } from '../../zookeeper/member-list.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import { membersSettingName } from '../checks/rules/rule.ts';
import type { VolumeProblem } from '../problems.ts';
import { matchLineFormat } from './client-addresses.ts';
import { comparableAddress, listMembers, toDynamicServer } from './format.ts';

/** @param storedServers undefined if the volume has no member list, or the list no longer applies */
export function checkMembers(
  mode: MembershipMode,
  storedServers: Servers | undefined,
  ensemble: Ensemble,
  settings: Settings,
): readonly VolumeProblem[] {
  if (mode === 'static' || storedServers === undefined) return [];
  const problems = [
    mode === 'kept' ? checkKeptMembers(storedServers, ensemble, settings) : undefined,
    checkAddress(storedServers, ensemble, settings),
  ];
  return problems.filter((problem) => problem !== undefined);
}

/**
 * In `kept` mode, a formerly dynamic ensemble has returned to static membership but keeps its stored member list. It must
 * be configured with those members, because a different static list could form a second quorum.
 */
function checkKeptMembers(
  storedServers: Servers,
  { members }: Ensemble,
  settings: Settings,
): VolumeProblem | undefined {
  const configured = formatRoles(members);
  const stored = formatRoles(listMembers(storedServers));
  if (configured === stored) return undefined;
  const subject = membersSettingName(settings);
  return {
    id: 'kept-members-differ',
    severity: 'error',
    subject,
    message: `${subject} lists the members ${configured}, but dynamic membership changed them to ${stored}; this static list would form a separate ensemble`,
    fix: `set ${subject} to those members, or ${nativeName(settings, 'membership')}=dynamic with zk-entrypoint`,
  };
}

function formatRoles(members: readonly Pick<ListedServer, 'id' | 'role'>[]): string {
  return members
    .toSorted((a, b) => a.id - b.id)
    .map(({ id, role }) => (role === 'observer' ? `${id} (observer)` : String(id)))
    .join(', ');
}

function checkAddress(
  storedServers: Servers,
  { members, myId }: Ensemble,
  settings: Settings,
): VolumeProblem | undefined {
  const storedServer = storedServers.get(myId);
  const member = members.find(({ id }) => id === myId);
  if (storedServer === undefined || member === undefined) return undefined;
  const configured = comparableAddress(
    matchLineFormat(storedServers, toDynamicServer(member, settings.values)),
  );
  const stored = comparableAddress(storedServer);
  if (configured === stored) return undefined;
  const subject = `server.${myId}`;
  return {
    id: 'member-address-differs',
    severity: 'warning',
    subject,
    message: `${subject} is ${configured} in the settings, but the stored member list has ${stored} and takes precedence; peers and probes may connect to the wrong address`,
    fix: 'revert the setting; or, one server at a time, run zk-member leave and restart it so that it rejoins with the new address',
  };
}
