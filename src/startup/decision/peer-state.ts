// Describes what a query reveals about a peer. The startup decision knows its peers only through these states.

import type { EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import type { StartedAs } from '../../zookeeper/published-state.ts';
import type { ReportedConfiguration } from '../../zookeeper/startup-outcome.ts';
import type { LocalState, WaitingPeer } from './state.ts';

export type PeerState =
  /** The peer has not started ZooKeeper yet, and describes its own volume. */
  | { readonly kind: 'waiting'; readonly peer: WaitingPeer }
  | RunningPeer
  | ServingPeer
  /** ZooKeeper is running as a single server, without replication. */
  | ({ readonly kind: 'standalone' } & ReportedData)
  /** The peer gave no usable reply, so nothing is known about its volume. */
  | { readonly kind: 'absent'; readonly reason: string; readonly cause: AbsenceCause };

/** ZooKeeper is running without a quorum. The peer may have data, but does not report its last write. */
interface RunningPeer extends StartedPeer {
  readonly kind: 'running-without-quorum';
  /** `new` if the peer started without data. With data, whether its member list was the `same` as before, or had `changed`. */
  readonly startedAs?: StartedAs | undefined;
  /** The version of the peer's stored list in `kept` mode. */
  readonly keptVersion?: bigint | undefined;
  /** Set if the peer is up, but does not answer the query. It may then even be serving, in any ensemble. */
  readonly queryFailure?: string;
}

/** ZooKeeper is serving clients as part of a quorum. */
export interface ServingPeer extends StartedPeer, ReportedData {
  readonly kind: 'serving';
  /** The role that `srvr` reports, such as `leader`. */
  readonly mode: string;
  readonly configuration?: ReportedConfiguration | undefined;
}

/** What a peer reveals about its data. */
export interface ReportedData {
  readonly identity?: EnsembleIdentity | undefined;
  readonly zxid?: bigint | undefined;
  /** True if the peer is known to have no znodes other than ZooKeeper's own. */
  readonly isUnused?: boolean | undefined;
}

/** These fields may be unknown if another image started the peer, or if its volume has no identity. */
interface StartedPeer {
  readonly reportedVoters: ReportedVoters | undefined;
  /** The identity that the peer had when it started. */
  readonly identity?: EnsembleIdentity | undefined;
  readonly membershipMode?: MembershipMode | undefined;
  /** The Unix time at which the peer's pod has settled, if it had to wait. */
  readonly readyAtSeconds?: number | undefined;
  /** Set if the peer was found only on its quorum ports. Its identity is then unknown, and a follower seems to have no quorum. */
  readonly isClientPortUnreachable?: true;
}

/** The voters in a running server's member list, or only their number if the server reports nothing more. */
export type ReportedVoters = { readonly voters: readonly number[] } | { readonly count: number };

export type AbsenceCause =
  | 'down'
  | 'name-not-found'
  | 'dns-failure'
  | 'tls-failed'
  | 'unexpected-process'
  /** The peer's hello lacks a required field. */
  | 'unsupported-peer'
  /** The peer is waiting for an operator to fix a volume error. */
  | 'on-hold'
  /** The peer is ignored, because it belongs to the old deployment of a completed move (docs/moving.md). */
  | 'source-retired'
  /** The peer replied, but is ignored because it has another ensemble's data. */
  | 'conflicting-data';

/** The latest reply from each peer, by server ID. A peer has no entry until its first query has finished. */
export type PeerStates = ReadonlyMap<number, PeerState>;

/** The state of a peer whose query has not finished in time. */
export const noReply: PeerState = { kind: 'absent', reason: 'no answer yet', cause: 'down' };

/**
 * Returns the peers whose state matters. Startup also queries pods beyond the known members, in case the ensemble has
 * grown. If such a pod does not reply, it is assumed not to exist.
 */
export function expectedPeerIds(
  { queriedIds, requiredIds }: LocalState,
  peers: PeerStates,
): readonly number[] {
  // A pod that is on hold is reported as absent, but evidently exists.
  const silentIds = idsWhere(peers, (state) => state.kind === 'absent' && state.cause !== 'on-hold');
  return queriedIds.filter((id) => requiredIds.includes(id) || !silentIds.includes(id));
}

export function idsWhere(peers: PeerStates, matches: (state: PeerState) => boolean): readonly number[] {
  return [...peers].filter(([, state]) => matches(state)).map(([id]) => id);
}

/** True if ZooKeeper is running on the peer as an ensemble member, with or without a quorum. */
export function runsZooKeeper(state: PeerState | undefined): state is RunningPeer | ServingPeer {
  return state?.kind === 'running-without-quorum' || state?.kind === 'serving';
}

/** True if the peer is up, but nothing else is known about it. */
export function isUnidentified(state: PeerState | undefined): boolean {
  return state?.kind === 'running-without-quorum' && state.queryFailure !== undefined;
}

export function hasUnreachableClientPort(state: PeerState): boolean {
  return runsZooKeeper(state) && state.isClientPortUnreachable === true;
}

export function isWaitingWithData(state: PeerState | undefined): boolean {
  return state?.kind === 'waiting' && state.peer.content === 'data';
}

/** An `empty` volume has no data and no sign of an ensemble, unlike a `lost` volume. */
export function isWaitingWithEmptyVolume(state: PeerState | undefined): boolean {
  return state?.kind === 'waiting' && state.peer.content === 'empty';
}

/** True if the peer is waiting without data, or was started without data. False if that is unknown. */
export function hasNoData(state: PeerState | undefined): boolean {
  if (state?.kind === 'running-without-quorum') return state.startedAs === 'new';
  return state?.kind === 'waiting' && state.peer.content !== 'data';
}

export function startedWithDataAndSameList(state: PeerState | undefined): boolean {
  return state?.kind === 'running-without-quorum' && state.startedAs === 'same';
}

export function startedWithDataAndChangedList(state: PeerState | undefined): boolean {
  return state?.kind === 'running-without-quorum' && state.startedAs === 'changed';
}

/** Returns undefined if the peer reports no voters, or only their number. */
export function reportedVoterIds({ reportedVoters }: StartedPeer): readonly number[] | undefined {
  return reportedVoters && 'voters' in reportedVoters ? reportedVoters.voters : undefined;
}

export function identityOf(state: PeerState): EnsembleIdentity | undefined {
  if (state.kind === 'waiting') return state.peer.identity;
  return 'identity' in state ? state.identity : undefined;
}

/** Returns the current states, but keeps the previous reply of each peer that has gone silent if that reply `matters`. */
export function keepLastReplies(
  previous: PeerStates,
  current: PeerStates,
  matters: (state: PeerState) => boolean,
): PeerStates {
  const remembered = [...previous].filter(([id, state]) => isSilent(current.get(id)) && matters(state));
  return new Map([...current, ...remembered]);
}

/** True if the state says nothing about the peer's data. */
function isSilent(state: PeerState | undefined): boolean {
  if (state === undefined || state.kind === 'absent') return true;
  // A running peer that reports no voters does not report its identity either.
  return state.kind === 'running-without-quorum' && !state.reportedVoters;
}
