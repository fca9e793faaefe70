// Defines the result of the startup decision: how a server enters its ensemble, and what it takes over from its peers.

import type { EnsembleIdentity } from './ensemble-id.ts';
import type { MemberList } from './member-list.ts';

/** The member list that a serving peer reports. */
export interface ReportedConfiguration extends MemberList {
  /** That peer's own initLimit. `StartupOutcome.initLimit` is the largest value among the peers. */
  readonly initLimit?: number | undefined;
  /** Set if the leader reported the list. Any newer list that was proposed before this epoch has been abandoned. */
  readonly leaderEpoch?: number | undefined;
}

export interface StartupOutcome {
  /**
   * - `bootstrapped`: the server forms a new, empty ensemble with its peers.
   * - `joined`: it enters an existing ensemble, which includes an ordinary restart.
   * - `voting-for-peer`: it has an empty volume but votes immediately, so that a peer with data can be elected leader.
   * - `recovered`: a new ensemble continues from the data on this volume.
   */
  readonly kind: 'bootstrapped' | 'joined' | 'voting-for-peer' | 'recovered';
  readonly identity?: EnsembleIdentity | undefined;
  /** The largest initLimit among the serving peers, for a server that is about to receive their data. */
  readonly initLimit?: number;
  readonly configuration?: ReportedConfiguration | undefined;
  /** In `kept` mode, the version of the peers' stored list, for a server that has no stored list yet. */
  readonly keptVersion?: bigint;
}
