// Derives myid, this server's ID: from the pod's ordinal, or from this host's entry in an explicit member list.
// hostname.ts finds the ordinal, and volume/checks/rules/myid-file.ts checks the result against the file on the volume.

import { type Problem, quote } from '../base/problem.ts';
import { isWildcard } from '../zookeeper/address.ts';
import type { Member } from '../zookeeper/member.ts';
import { fullNameOf, type Hostname, isNameOf } from './hostname.ts';
import { displayName, nativeName, type Settings, variableFor } from './resolve.ts';

/** Ordinals start at 0 and server IDs at 1, so by default pod zk-0 is server 1. */
export function idFromOrdinal(ordinal: number, { values: { idOffset } }: Settings): number {
  return ordinal + idOffset;
}

/** Finds this server's ID in an explicit member list. A configured ID must agree with the list. */
export function idFromMemberList(
  hostname: Hostname,
  members: readonly Member[],
  settings: Settings,
): number | Problem {
  const { myId } = settings.values;
  const fullName = fullNameOf(hostname);
  if (myId === undefined) return inferIdFromHost(fullName, members, settings);
  return checkConfiguredId(myId, fullName, members, settings) ?? myId;
}

/** Selects the only member whose host is a wildcard or this host's name, or else the member at the pod index. */
function inferIdFromHost(fullName: string, members: readonly Member[], settings: Settings): number | Problem {
  const { podIndex, ordinalStart } = settings.values;
  const matches = [
    ...members.filter(({ host }) => isWildcard(host)),
    ...members.filter(({ host }) => isNameOf(host, fullName)),
  ];
  if (matches.length > 1) return ownMemberAmbiguous(matches, settings);
  const memberAtPodIndex = podIndex === undefined ? undefined : members[podIndex - ordinalStart];
  const member = matches[0] ?? memberAtPodIndex;
  return member ? member.id : ownMemberMissing(fullName, members, settings);
}

function ownMemberAmbiguous(matches: readonly Member[], settings: Settings): Problem {
  const list = displayName(settings, 'members');
  const hosts = [...new Set(matches.map(({ host }) => quote(host)))];
  return {
    id: 'own-member-ambiguous',
    severity: 'error',
    subject: list,
    message: `${list} has ${matches.length} entries that match this host: ${hosts.join(' and ')}`,
    fix: `set ${variableFor(settings, 'myId')} to this server's ID`,
  };
}

function ownMemberMissing(fullName: string, members: readonly Member[], settings: Settings): Problem {
  const list = displayName(settings, 'members');
  return {
    id: 'own-member-missing',
    severity: 'error',
    subject: list,
    message: `${list} does not list this host, ${quote(fullName)}`,
    fix: `set ${variableFor(settings, 'myId')} to this server's ID, or ${nativeName(settings, 'hostName')} to its name in the list, one of ${members.map((member) => member.host).join(', ')}`,
  };
}

function checkConfiguredId(
  myId: number,
  fullName: string,
  members: readonly Member[],
  settings: Settings,
): Problem | undefined {
  const subject = displayName(settings, 'myId');
  const list = displayName(settings, 'members');
  if (!members.some((member) => member.id === myId)) {
    return {
      id: 'id-not-in-list',
      severity: 'error',
      subject,
      message: `${subject}=${myId} is not in ${list}, which has the ids ${members.map((member) => member.id).join(', ')}`,
      fix: `correct ${subject}, or add this server to ${list}`,
    };
  }
  // The hostname contradicts the configured ID only if it identifies exactly one member.
  const [nameMatch, secondNameMatch] = members.filter(({ host }) => isNameOf(host, fullName));
  if (!nameMatch || secondNameMatch || nameMatch.id === myId) return undefined;
  return {
    id: 'id-differs-from-list',
    severity: 'error',
    subject,
    message: `${subject}=${myId}, but ${list} assigns ${nameMatch.host} the ID ${nameMatch.id}`,
    fix: `for a new server, unset ${subject}; to keep the ID ${myId}, correct ${list}`,
  };
}
