// Resolves the other members of the ensemble from this machine, for `zk-gen-config --for-ordinal` and `--all`.

import { exitCodes, OperationalError } from '../base/problem.ts';
import { resolveHostname } from '../settings/hostname.ts';
import { ordinalName } from '../settings/members.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import { type SettingValues, settingsTable } from '../settings/table.ts';
import { noDynamicConfig } from '../volume/membership/directory.ts';
import { emptyVolume } from '../volume/volume.ts';
import type { Member } from '../zookeeper/member.ts';
import { formatMemberList, toMemberList } from '../zookeeper/member-list.ts';
import { resolveServer, type Server } from './server.ts';

/**
 * Returns the `Server` that the member with this ordinal would compute for itself. With a member list, the ordinal is the
 * zero-based position in the list. The member's volume cannot be read from here and is treated as empty.
 * @throws {OperationalError} if no member has that ordinal or the members' names are unknown
 */
export function resolveOrdinal(server: Server, ordinal: number): Server {
  const { settings } = server;
  const { members } = settings.values;
  const identity = members ? identifyListedMember(settings, members, ordinal) : identifyPod(server, ordinal);
  const remoteInputs = {
    ...server,
    settings: { ...settings, values: { ...settings.values, ...identity, podIndex: undefined } },
    volume: emptyVolume,
    dynamicConfig: noDynamicConfig,
    unreadable: [],
    otherDirectoriesWithData: [],
    saslUsersInAcls: [],
    certificates: { client: undefined, quorum: undefined },
    sharesDevice: undefined,
  };
  return resolveServer(remoteInputs, server.mode);
}

/** The settings that tell a server which member it is. */
type MemberIdentity = Pick<SettingValues, 'hostName' | 'myId'>;

function identifyListedMember(
  settings: Settings,
  members: readonly Member[],
  ordinal: number,
): MemberIdentity {
  const member = members[ordinal];
  if (!member)
    throw noSuchMember(`${members.length} members in ${displayName(settings, 'members')}`, ordinal);
  // Replace the hostname too: this machine may be another member, and its name would contradict the ID.
  return { hostName: member.host, myId: member.id };
}

/** Derives the pod's name from this machine's name: for ordinal 2, zk-0.zk becomes zk-2.zk. The ID follows from the name. */
function identifyPod({ host, settings }: Server, ordinal: number): MemberIdentity {
  const names = resolveHostname(host, settings);
  const isSingleServer = settings.values.replicas === 1 && ordinal === settings.values.ordinalStart;
  // `base` is the StatefulSet's name, `zk`. Only a single server may have a name without an ordinal, and so without a base.
  if (names.base === undefined && !isSingleServer) {
    if (settings.invalid.has('members') || settings.invalid.has('hostName'))
      throw new OperationalError(
        exitCodes.configuration,
        settings.problems.filter(({ severity }) => severity === 'error'),
      );
    const subject = settings.values.hostName === undefined ? 'host name' : displayName(settings, 'hostName');
    throw new OperationalError(exitCodes.configuration, {
      id: 'ordinal-missing',
      severity: 'error',
      subject,
      message: `${subject}: expected the name of any member, such as zk-0, got "${names.short}"`,
      fix: `set ${settingsTable.hostName.env} to the full name of one member`,
    });
  }
  const shortName = names.base === undefined ? names.short : ordinalName(names, ordinal);
  const hostName = names.domain === undefined ? shortName : `${shortName}.${names.domain}`;
  return { hostName, myId: undefined };
}

/** Resolves every member, in the order of the server lines. */
export function resolveAllMembers(server: Server): readonly Server[] {
  const { members, replicas = 1, ordinalStart } = server.settings.values;
  const ordinals = members
    ? [...members.keys()]
    : Array.from({ length: replicas }, (_, index) => ordinalStart + index);
  return ordinals.map((ordinal) => resolveOrdinal(server, ordinal));
}

/** Describes the first difference between the members' server lists. Any difference is a bug. */
export function findListMismatch(servers: readonly Server[]): string | undefined {
  const lists = servers.map(({ ensemble }) =>
    ensemble ? formatMemberList(toMemberList(ensemble)).join(' ') : '',
  );
  const index = lists.findIndex((list) => list !== lists[0]);
  return index < 0 ? undefined : `${lists[0]} for the first member, ${lists[index]} for member ${index + 1}`;
}

function noSuchMember(members: string, ordinal: number): OperationalError {
  return new OperationalError(exitCodes.configuration, {
    id: 'no-such-member',
    severity: 'error',
    subject: '--for-ordinal',
    message: `--for-ordinal=${ordinal} is out of range for the ${members}; ordinals start at 0`,
    fix: '--all shows every member',
  });
}
