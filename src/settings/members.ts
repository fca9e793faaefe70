// Resolves the ensemble's members and this server's ID. They come either from an explicit list (ZK_SERVERS), or from the
// replica count and the pod's ordinal: with ZK_REPLICAS=3, pod zk-1 is server 2 of zk-0, zk-1 and zk-2. config/rules
// checks whether the members form a valid ensemble.

import type { Host } from '../base/host.ts';
import type { Problem } from '../base/problem.ts';
import { isWildcard } from '../zookeeper/address.ts';
import { type ConfiguredMembers, type Member, parseMemberLines } from '../zookeeper/member.ts';
import type { MembershipMode } from '../zookeeper/membership-mode.ts';
import type { ServerLine } from '../zookeeper/server-line.ts';
import { idFromMemberList, idFromOrdinal } from './derive-myid.ts';
import { type Hostname, resolveHostname } from './hostname.ts';
import { checkReplica } from './replica-checks.ts';
import type { Settings } from './resolve.ts';
import type { SettingName } from './table.ts';

export interface Ensemble extends ConfiguredMembers {
  readonly myId: number;
  /**
   * Set if this server's ordinal is too high for ZK_REPLICAS, as for zk-3 with three replicas. With dynamic membership, it
   * joins an ensemble that was bootstrapped without it. Until then it is the last entry in `members`, as an observer.
   */
  readonly isJoining?: true;
}

/** Returns the host by which peers know this server, or undefined if its line has a wildcard. */
export function advertisedHost({ members, myId }: Pick<Ensemble, 'members' | 'myId'>): string | undefined {
  return members.find(({ id, host }) => id === myId && !isWildcard(host))?.host;
}

/** Returns a member's line as the operator wrote it, with its client addresses. A single line applies whatever its ID. */
export function findListedLine(
  { origins: { members: origin } }: Settings,
  id: number,
): ServerLine | undefined {
  const lines = parseMemberLines(origin?.originalText ?? origin?.text ?? '');
  if (!lines.ok) return undefined;
  return lines.value.find(([listedId]) => listedId === id || lines.value.length === 1)?.[1];
}

/**
 * Returns the members and this server's ID, or the problems that prevent resolving them. With `allowJoining`, a pod whose
 * ordinal is too high for ZK_REPLICAS joins the ensemble instead of causing an error.
 */
export function resolveEnsemble(
  host: Host,
  settings: Settings,
  { allowJoining = settings.values.membership !== 'static' } = {},
): Ensemble | readonly Problem[] {
  const { members, replicas, groups = [], weights = [] } = settings.values;
  // The invalid list has already been reported. Falling back to the replica count would produce a different ID.
  if (settings.invalid.has('members')) return [];
  const hostname = resolveHostname(host, settings);
  if (members) {
    const myId = idFromMemberList(hostname, members, settings);
    return typeof myId === 'number'
      ? { myId, members, groups, weights }
      : withoutConsequences([myId], settings);
  }
  const problems = checkReplica({ ...hostname, isPod: host.isPod, allowJoining }, settings);
  if (problems.length > 0 || replicas === undefined) return withoutConsequences(problems, settings);
  return { ...fromReplicas(hostname, replicas, settings), groups, weights };
}

/** The settings that can cause each problem by being invalid, because their defaults then apply. */
const possibleCauses: Partial<Record<Problem['id'], readonly SettingName[]>> = {
  'own-member-missing': ['myId', 'hostName', 'domain', 'podIndex'],
  'own-member-ambiguous': ['myId'],
  'ordinal-missing': ['replicas', 'podIndex'],
  'ordinal-outside-replicas': ['membership', 'ordinalStart'],
  'id-differs-from-ordinal': ['idOffset'],
};

function withoutConsequences(problems: readonly Problem[], { invalid }: Settings): readonly Problem[] {
  return problems.filter(({ id }) => !possibleCauses[id]?.some((name) => invalid.has(name)));
}

function fromReplicas(
  hostname: Hostname,
  replicas: number,
  settings: Settings,
): Omit<Ensemble, 'groups' | 'weights'> {
  const { observers, ordinalStart, myId: configuredId } = settings.values;
  // The observers are the last replicas.
  const memberAt = (index: number) => {
    const role = index < replicas - observers ? 'participant' : 'observer';
    return memberForOrdinal(hostname, ordinalStart + index, role, settings);
  };
  // Without an ordinal, this is a single server, which may have any ID.
  if (hostname.ordinal === undefined) {
    const member = memberAt(0);
    const myId = configuredId ?? member.id;
    return { myId, members: [{ ...member, id: myId }] };
  }
  const members = Array.from({ length: replicas }, (_, index) => memberAt(index));
  const myId = idFromOrdinal(hostname.ordinal, settings);
  if (members.some(({ id }) => id === myId)) return { myId, members };
  const joiningMember = memberForOrdinal(hostname, hostname.ordinal, 'observer', settings);
  return { myId, members: [...members, joiningMember], isJoining: true };
}

/** Returns the member for the replica with this ordinal. */
export function memberForOrdinal(
  hostname: Hostname,
  ordinal: number,
  role: Member['role'],
  settings: Settings,
): Member {
  const { serverPort, electionPort } = settings.values;
  const short = hostname.ordinal === undefined ? hostname.short : ordinalName(hostname, ordinal);
  const host = hostname.domain === undefined ? short : `${short}.${hostname.domain}`;
  return { id: idFromOrdinal(ordinal, settings), host, serverPort, electionPort, role };
}

/** Returns a replica's short name. The ordinal is padded like this server's, so that zk-08 appears in its own list. */
export function ordinalName({ base, short }: Hostname, ordinal: number): string {
  const zeroPaddedOrdinal = /(?<=-)0[0-9]+$/.exec(short)?.[0] ?? '';
  return `${base}-${String(ordinal).padStart(zeroPaddedOrdinal.length, '0')}`;
}

export function isStandalone(mode: MembershipMode, ensemble: Ensemble | undefined): boolean {
  return mode === 'static' && ensemble !== undefined && ensemble.members.length < 2;
}
