// Distinguishes a deployment's own servers from the foreign members of their ensemble. A deployment is a StatefulSet, or
// the servers in ZK_SERVERS. An ensemble spans two deployments while it moves from one to the other.

import { canonicalHost } from '../zookeeper/address.ts';
import { type ListedServer, listVoters, type Servers } from '../zookeeper/member-list.ts';
import { type Hostname, isNameOf } from './hostname.ts';
import { memberForOrdinal } from './members.ts';
import type { Settings } from './resolve.ts';

export interface Deployment {
  /** The local server's host name, from which the other pod names follow. */
  readonly names: Hostname;
  readonly settings: Settings;
}

/**
 * True if a listed server belongs to another deployment. With ZK_SERVERS, the ID decides. Otherwise, a server is our own if
 * its host is the pod name that its ID implies, even if that ordinal is beyond ZK_REPLICAS.
 */
export function isForeign(
  { names, settings }: Deployment,
  { id, endpoints }: Pick<ListedServer, 'id' | 'endpoints'>,
): boolean {
  const { members, idOffset } = settings.values;
  if (members !== undefined) return !members.some((member) => member.id === id);
  const pod = memberForOrdinal(names, id - idOffset, 'participant', settings);
  return endpoints === undefined || !isSameHost(endpoints.host, pod.host);
}

/**
 * True if every voter belongs to another deployment. During a move, that holds for the new deployment until the cut-over
 * gives it the votes, and for the old deployment afterwards.
 */
export function hasOnlyForeignVoters(deployment: Deployment, servers: Servers): boolean {
  const voters = listVoters(servers);
  return voters.length > 0 && voters.every((voter) => isForeign(deployment, voter));
}

/** True if the names are equal, or one is a short form of the other. */
export function isSameHost(a: string, b: string): boolean {
  return isNameOf(canonicalHost(a), canonicalHost(b)) || isNameOf(canonicalHost(b), canonicalHost(a));
}
