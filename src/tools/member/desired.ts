// Determines the desired members: the servers that a running ensemble should consist of. They come from the
// StatefulSet's replicas or from ZK_SERVERS. zk-member removes every member that is not desired, so this file also decides
// when a member that neither source lists must still be kept.

import { queryDesiredMembers } from '../../server/desired-members.ts';
import { hasOnlyForeignVoters, isForeign } from '../../settings/ownership.ts';
import { listMembers, type MemberIdAndRole } from '../../volume/membership/format.ts';
import type { Servers } from '../../zookeeper/member-list.ts';
import { electionProbeMs, probePeerPort, provesAbsence } from '../../zookeeper/peer-ports.ts';
import type { ServerLine } from '../../zookeeper/server-line.ts';
import type { LocalMember } from './local-member.ts';
import { queryTimeoutMs } from './query.ts';

type Resolution =
  | { readonly kind: 'known'; readonly members: readonly MemberIdAndRole[] }
  /** The API server gave no answer, or the StatefulSet is being deleted or scaled to 0. The members must not change. */
  | { readonly kind: 'unknown'; readonly why: string };

/** @param current the current members, which must be read first; reconcile.ts explains the race that this prevents */
export async function resolveDesiredMembers(local: LocalMember, current: Servers): Promise<Resolution> {
  // During a move, the other deployment has all votes. Nothing changes until the operator runs zk-member cut-over.
  if (hasOnlyForeignVoters(local.instance, current)) return { kind: 'known', members: listMembers(current) };

  const source = await queryDesiredMembers(local.instance);
  if (source.kind === 'unknown' || source.kind === 'shutting-down')
    return { kind: 'unknown', why: source.why };

  // With neither a StatefulSet nor ZK_SERVERS, this server is desired because it was started, and all members stay.
  if (source.kind === 'none') {
    const others = listMembers(current).filter(({ id }) => id !== local.myId);
    return { kind: 'known', members: [{ id: local.myId, role: local.role }, ...others] };
  }

  // All servers see the same StatefulSet, so its replicas decide which of its pods are desired. Foreign members stay.
  const isFromStatefulSet = !source.isConfiguredList;
  if (isFromStatefulSet) {
    const foreign = new Map([...current].filter(([, server]) => isForeign(local.instance, server)));
    return {
      kind: 'known',
      members: [...source.members.filter(({ id }) => !foreign.has(id)), ...listMembers(foreign)],
    };
  }

  // ZK_SERVERS differs between servers during a rollout. Server 1 may still list servers 1 to 3 after server 4 has joined,
  // and must not remove server 4. An unlisted member therefore stays until it is gone.
  const unlisted = listMembers(current).filter(
    ({ id }) => !source.members.some((member) => member.id === id),
  );
  const areGone = await Promise.all(unlisted.map(({ id }) => isGone(local, current.get(id)?.endpoints)));
  return { kind: 'known', members: [...source.members, ...unlisted.filter((_, index) => !areGone[index])] };
}

/**
 * True if no server is running at the addresses in a member's line. False if in doubt, so that no running member is removed.
 */
export async function isGone(local: LocalMember, line: ServerLine | undefined): Promise<boolean> {
  if (line === undefined) return false;
  const { host, client, electionPort } = line;
  const isElectionPortClosed = async (timeoutMs: number) =>
    (await probePeerPort({ host, port: electionPort, timeoutMs }, local.sendCommand)) === 'absent';
  // If the line has no client port, the query below assumes the local server's port number. On a shared host, such as localhost,
  // another member could reply on that port, so only the election port is probed. The probe is short, because it blocks a
  // running member's other election connections.
  const sharesHost = local.instance.settings.values.members?.some((member) => member.host === host);
  if (!client && sharesHost) return isElectionPortClosed(electionProbeMs);

  const reply = await local.sendCommand({
    host,
    port: client?.port ?? local.port,
    word: 'srvr',
    timeoutMs: queryTimeoutMs,
  });
  if (client && provesAbsence(reply)) return true;
  // Two replies only suggest that the member is gone:
  // - A closed connection. It can come from a proxy whose backend is down, or from a live server at `maxClientCnxns`.
  // - No listener on an assumed client port. The member may use another port.
  const seemsGone = reply.kind === 'closed' || provesAbsence(reply);
  // A running server briefly closes its election port when the members change, so both signs are required. This probe is
  // longer, which gives a proxy without a backend time to close the connection.
  return seemsGone && isElectionPortClosed(queryTimeoutMs);
}
