// Chooses the member list that a server with dynamic membership starts with, once startup has decided that it may start. A
// running server adopts another list only if its version is higher.

import { zxidOf } from '../../zookeeper/data/zxid.ts';
import {
  buildMemberList,
  hasWildcardHost,
  type ListedServer,
  type MemberList,
  type Servers,
  withRole,
} from '../../zookeeper/member-list.ts';
import type { StartupOutcome } from '../../zookeeper/startup-outcome.ts';
import { matchLineFormat } from './client-addresses.ts';

export interface StartInputs {
  readonly myServer: ListedServer;
  /** The list on the volume; undefined if it is missing or outdated. */
  readonly storedList: MemberList | undefined;
  /** The configured members, for a bootstrap or the first dynamic startup of a static member. */
  readonly configured: Servers;
  /** How the server enters its ensemble, and the list that its peers reported, if any. */
  readonly outcome: StartupOutcome;
}

export interface StartList {
  readonly configuration: MemberList;
  /** False if startup must write the list. */
  readonly isOnVolume: boolean;
}

export function chooseStartList(inputs: StartInputs): StartList {
  const { myServer, configured, outcome } = inputs;
  if (outcome.kind === 'recovered') return listForRecovery(inputs);
  const newest = findNewestList(inputs);
  // `keptVersion`, the peers' version, is set only in kept mode. Otherwise the list has version 0 until a leader assigns one.
  if (newest === undefined) return newList(configured.values(), outcome.keptVersion ?? 0n);
  const list = newest.configuration;
  return list.servers.has(myServer.id) ? newest : addAsObserver(myServer, list);
}

/** A peer's list can name that peer as 0.0.0.0, where this server would reach only itself. The configured lines then apply. */
export function withReachablePeers(list: StartList, configured: Servers): StartList {
  const { servers, version } = list.configuration;
  const isMisplaced = (server: ListedServer): boolean =>
    hasWildcardHost(server) && !hasWildcardHost(configured.get(server.id) ?? server);
  if (list.isOnVolume || ![...servers.values()].some(isMisplaced)) return list;
  const corrected = [...servers.values()].map((server) => {
    const line = configured.get(server.id);
    return line && [server, line].some(hasWildcardHost) ? withRole(line, server.role) : server;
  });
  return newList(corrected, version);
}

/**
 * A recovery creates a new ensemble with this server as its only member. That ensemble's epoch is above all epochs of the
 * old one, so the version exceeds every logged reconfiguration, and replaying the log cannot bring the old members back.
 */
function listForRecovery({ myServer, storedList, configured, outcome }: StartInputs): StartList {
  const soleVoter = matchLineFormat(storedList?.servers ?? configured, withRole(myServer, 'participant'));
  // Startup records the new ensemble's identity before it recovers, so the fallback to 0 only satisfies the type.
  return newList([soleVoter], zxidOf(outcome.identity?.epoch ?? 0, 0));
}

function findNewestList({ storedList, outcome }: StartInputs): StartList | undefined {
  const reportedList = outcome.configuration;
  const storedVersion = storedList?.version ?? 0n;
  // A stored list at version 0 may be outdated: without reconfiguration, the version stays 0 when the members change.
  if (reportedList && (storedVersion === 0n || reportedList.version > storedVersion))
    return newList(reportedList.servers.values(), reportedList.version);
  return storedList && { configuration: storedList, isOnVolume: true };
}

/**
 * A server that is not a member yet adds itself as an observer, so that it cannot affect a quorum. If it stored that edited
 * list under the ensemble's version, say 9, it would never adopt the real version 9. So it stores version 8: it then adopts
 * version 9 from the first leader that it follows, but never an older list.
 */
function addAsObserver(myServer: ListedServer, { servers, version }: MemberList): StartList {
  const observer = withRole(matchLineFormat(servers, myServer), 'observer');
  return newList([...servers.values(), observer], version === 0n ? 0n : version - 1n);
}

function newList(servers: Iterable<ListedServer>, version: bigint): StartList {
  return { configuration: buildMemberList(servers, version), isOnVolume: false };
}
