// Defines the possible results of the startup decision (decide.ts), and builds the decisions to wait.

import type { EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import type { ReportedConfiguration } from '../../zookeeper/startup-outcome.ts';
import { type Blocker, describeBlocker } from './blocker.ts';
import type { PeerStates } from './peer-state.ts';
import type { WaitingPeer } from './state.ts';

/** A decision that starts ZooKeeper. In every decision, `id` names the peer that caused it. */
export type StartDecision =
  /** Start and take part in the election. */
  | { readonly kind: 'start' }
  /** Start and sync with the ensemble that the peer is serving. */
  | {
      readonly kind: 'join';
      readonly id: number;
      /** The mode that the peer reports, such as `leader`. */
      readonly mode: string;
      readonly configuration?: ReportedConfiguration;
    }
  /** Vote with an empty volume, so that the peer, which has the data, can be elected. */
  | { readonly kind: 'vote-for-peer'; readonly id: number }
  /** Start a new ensemble from the data on this volume. */
  | { readonly kind: 'recover' };

/** A decision that changes the volume or the membership mode. The startup pipeline then runs again from its first stage. */
export type RerunPipelineDecision =
  | { readonly kind: 'switch-mode'; readonly mode: MembershipMode }
  /**
   * Commit to the recovery request by recording the new ensemble's identity. A restore also records `replacedEpoch`, the last
   * epoch whose writes it discards.
   */
  | { readonly kind: 'accept-recovery'; readonly replacedEpoch?: number | undefined }
  /** Record on this empty volume that its ensemble exists elsewhere, so that it never bootstraps one. */
  | { readonly kind: 'forbid-bootstrap' }
  /** Restore the backup that ZK_RESTORE_FROM names onto this empty volume. */
  | { readonly kind: 'restore-backup' }
  /** Move this volume's earlier data back, because the restore that replaced it has expired. */
  | { readonly kind: 'undo-restore' }
  /** Record in the recovery request which empty servers may vote. */
  | { readonly kind: 'authorize-voters'; readonly voters: readonly number[] }
  /** Record the identity of the recovered ensemble that this server joined while it was running. */
  | { readonly kind: 'adopt-identity'; readonly identity: EnsembleIdentity }
  /** Set this volume's data aside, because the peer is replacing the ensemble with a backup. */
  | { readonly kind: 'set-aside'; readonly id: number };

/** A decision that fails the startup. */
export type RejectDecision =
  /**
   * The peer is serving an ensemble with a different identity. `isSuperseded` is true if that ensemble has replaced this
   * volume's ensemble (evidence.ts). The volume is then marked as obsolete.
   */
  | {
      readonly kind: 'reject-identity';
      readonly id: number;
      readonly identity: EnsembleIdentity | undefined;
      readonly isSuperseded: boolean;
    }
  /**
   * One of the two servers ran standalone, and the peer's data prevails. For example, the ensemble was scaled down to the
   * peer, and this server now returns. The volume is marked as obsolete, because the peer may be down at the next startup.
   */
  | { readonly kind: 'superseded'; readonly id: number }
  /** This server ran standalone, and the peer has different data. */
  | { readonly kind: 'reject-standalone'; readonly id: number }
  /** The peer would bootstrap with a different member list. */
  | { readonly kind: 'reject-member-list'; readonly id: number };

export type Decision =
  | StartDecision
  | RerunPipelineDecision
  | RejectDecision
  /** Record that this server agrees to bootstrap, and which other voters have agreed (bootstrap.ts). Then decide again. */
  | { readonly kind: 'prepare-bootstrap'; readonly preparedVoters: readonly number[] }
  /** With `needsServedRecord`, the server reads that record while it waits (served-record.ts). */
  | { readonly kind: 'wait'; readonly waitingFor: readonly Blocker[]; readonly needsServedRecord?: true };

/** Returns a decision to wait, which reports the current state of these peers as the reason. */
export function waitFor(self: WaitingPeer, peers: PeerStates, ids: readonly number[]): Decision {
  return { kind: 'wait', waitingFor: ids.map((id) => describeBlocker(self, id, peers.get(id))) };
}

export function waitIfBlocked(blockers: readonly Blocker[]): Decision | undefined {
  return blockers.length > 0 ? { kind: 'wait', waitingFor: blockers } : undefined;
}

/** Waits until each peer has been queried once, so that a fast reply cannot hide a slower reply that forbids starting. */
export function waitForFirstReplies(
  self: WaitingPeer,
  peers: PeerStates,
  ids: readonly number[],
): Decision | undefined {
  return ids.every((id) => peers.has(id)) ? undefined : waitFor(self, peers, ids);
}
