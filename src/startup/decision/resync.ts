// Decides whether a server may resync: set its own data aside, and copy the leader's data instead.
//
// Invariant: a quorum of the same ensemble is serving without this server, and its leader is not behind this volume.
// Otherwise, the volume might hold the last copy of an acknowledged write. Only the operator can waive these checks.

import { formatServers } from '../../base/format.ts';
import { zxidText } from '../../zookeeper/data/zxid.ts';
import { idOf } from '../../zookeeper/ensemble-id.ts';
import { listHosts, type MemberList } from '../../zookeeper/member-list.ts';
import { hasQuorum, toQuorumConfig, without } from '../../zookeeper/quorum.ts';
import {
  findServingEnsemble,
  hasInheritedAllWrites,
  isSameEnsemble,
  type ServingEnsemble,
} from './lineage.ts';
import { hasUnreachableClientPort, idsWhere, type PeerStates, runsZooKeeper } from './peer-state.ts';
import { type LocalState, lastServedOrConfiguredList, wasStandalone } from './state.ts';

export interface ResyncRequest {
  /** The ID of another ensemble, whose data the operator accepts instead of this volume's. */
  readonly ensemble?: string | undefined;
  /** True to skip all checks. */
  readonly force?: boolean | undefined;
}

export type ResyncDecision =
  | { readonly kind: 'resync' }
  /** No quorum is serving. `electing` means that enough peers are running, so the result may change shortly. */
  | { readonly kind: 'electing' | 'no-quorum'; readonly reason: string }
  /** Enough peers are running and may be serving, but too few of them can be queried. */
  | { readonly kind: 'unverifiable'; readonly reason: string }
  /** DNS gave no answer for some peers, which may be serving. */
  | { readonly kind: 'dns-failure'; readonly reason: string }
  /** The serving ensemble, whose ID is `ensemble`, may lack writes that this volume has. */
  | { readonly kind: 'other-data'; readonly reason: string; readonly ensemble: string };

interface ServingQuorum {
  readonly ensemble: ServingEnsemble;
  /** Undefined if the leader does not allow `conf`. */
  readonly memberList: MemberList | undefined;
  readonly leaderZxid: bigint;
}

export function decideResync(self: LocalState, peers: PeerStates, request: ResyncRequest): ResyncDecision {
  if (request.force) return { kind: 'resync' };
  const quorum = findServingQuorum(self, peers);
  if (!quorum) return explainMissingQuorum(self, peers);

  const ensemble = idOf(quorum.ensemble.identity);
  if (request.ensemble === ensemble) return { kind: 'resync' };
  const reason =
    request.ensemble === undefined
      ? whyWritesMayBeLost(self, quorum)
      : `the peers serve ensemble ${ensemble}, not ${request.ensemble}`;
  return reason ? { kind: 'other-data', reason, ensemble } : { kind: 'resync' };
}

function explainMissingQuorum(self: LocalState, peers: PeerStates): ResyncDecision {
  const list = lastServedOrConfiguredList(self);
  const runningIds = idsWhere(peers, runsZooKeeper);
  const reason = 'no quorum is serving without this server';
  const unreachableIds = idsWhere(peers, hasUnreachableClientPort);
  if (hasQuorum(list, without(runningIds, unreachableIds))) return { kind: 'electing', reason };
  if (hasQuorum(list, runningIds))
    return {
      kind: 'unverifiable',
      reason: `it is unknown whether a quorum is serving, because running members (${formatServers(unreachableIds)}) cannot be queried on their client ports`,
    };
  const unresolvedIds = idsWhere(peers, (state) => state.kind === 'absent' && state.cause === 'dns-failure');
  if (hasQuorum(list, [...runningIds, ...unresolvedIds]))
    return { kind: 'dns-failure', reason: 'no quorum is confirmed, because DNS lookups of its peers failed' };
  return { kind: 'no-quorum', reason };
}

/** Counts the serving peers against the leader's member list, or against this server's if the leader reports none. */
function findServingQuorum(self: LocalState, peers: PeerStates): ServingQuorum | undefined {
  const ensemble = findServingEnsemble(peers);
  if (!ensemble) return undefined;
  const leader = peers.get(ensemble.serverId);
  if (leader?.kind !== 'serving' || leader.mode !== 'leader') return undefined;
  const memberList = leader.configuration;
  const list = memberList ? toQuorumConfig(memberList, ensemble.serverId) : lastServedOrConfiguredList(self);
  const servingIds = idsWhere(peers, ({ kind }) => kind === 'serving');
  return hasQuorum(list, servingIds) ? { ensemble, memberList, leaderZxid: leader.zxid ?? 0n } : undefined;
}

/** Returns undefined if the quorum has every write that is on this volume. */
function whyWritesMayBeLost(self: LocalState, quorum: ServingQuorum): string | undefined {
  const { ensemble, memberList, leaderZxid } = quorum;
  if (!isSameEnsemble(self, ensemble) && !hasInheritedAllWrites(ensemble.identity, self))
    return `the peers serve ensemble ${idOf(ensemble.identity)}, but this volume belongs to ensemble ${idOf(self.identity)}`;
  if (memberList === undefined)
    return 'a quorum is serving, but its members cannot be compared with this volume, because its leader does not allow conf (4lw.commands.whitelist)';
  // Equal ensemble IDs are no proof: a copied volume has the original's ID, and ensembles that an earlier toolkit release
  // created have no ID. Compare the addresses too.
  const sharesHost = listHosts(memberList.servers).some((host) => self.hosts.includes(host));
  const servedWithOtherMembers = wasStandalone(self) || self.hasNewAddresses || !sharesHost;
  if (servedWithOtherMembers) return 'this volume last served with other members';
  const localZxid = self.lastWrite?.zxid ?? 0n;
  if (localZxid <= leaderZxid) return undefined;
  return `this volume has newer transactions than the leader (zxid ${zxidText(localZxid)})`;
}
